/* server_loop.c - the driver's event loop, which waits for answers and timers with epoll.
 *
 * A link stays registered between its statements, so a statement needs no call of epoll_ctl. The timeout of epoll_wait
 * counts whole milliseconds, and epoll_pwait2 needs glibc 2.35. So a timerfd ends the wait. */
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <sys/timerfd.h>

#include "sim/servers/measure/server_bench.h"

enum { EVENTS_MAX = 256, NO_EVENTS = 0, NO_TIMEOUT = -1 };

_Static_assert(POLLIN == EPOLLIN && POLLOUT == EPOLLOUT && POLLPRI == EPOLLPRI, "a link's events suit epoll too");

static void fail(struct server_bench *bench) {
    bench->instance.is_lost = true;
    bench->instance.has_shortage = true;
    sql_refuse(&bench->instance.mistake, (struct sql_place){0}, "the driver cannot wait for its connections: %s",
               strerror(errno));
}

/* Makes epoll report these events of the descriptor. With no events, it reports nothing, not even a lost connection. */
static void subscribe(struct server_bench *bench, struct server_source *source, int descriptor, short events) {
    if (events == source->events) {
        return;
    }

    int operation = EPOLL_CTL_MOD;
    if (source->events == 0) {
        operation = EPOLL_CTL_ADD;
    } else if (events == 0) {
        operation = EPOLL_CTL_DEL;
    }
    source->events = events;

    /* A library closes the descriptor of a lost connection, which also removes it. */
    struct epoll_event event = {.events = (uint32_t)events, .data.ptr = source};
    if (epoll_ctl(bench->loop.epoll, operation, descriptor, &event) != 0 && operation != EPOLL_CTL_DEL) {
        fail(bench);
    }
}

void server_loop_await(struct server_bench *bench, struct server_source *source, const struct server_link *link) {
    subscribe(bench, source, link->descriptor, link->events);
}

void server_loop_open(struct server_bench *bench) {
    struct server_loop *loop = &bench->loop;
    *loop = (struct server_loop){.epoll = epoll_create1(EPOLL_CLOEXEC), .alarm_ns = SERVER_NEVER};
    loop->timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
    if (loop->epoll < 0 || loop->timer < 0) {
        fail(bench);
        return;
    }
    subscribe(bench, &loop->timer_source, loop->timer, POLLIN);
    subscribe(bench, &loop->wake_up_source, bench->drivers.processes.items[bench->driver].wake_up, POLLIN);
}

/* ---- Timers ---- */

static int64_t next_due_ns(const struct server_bench *bench) {
    int64_t due_ns = MIN(bench->end_ns, bench->due_ns);
    due_ns = MIN(due_ns, bench->sampler.due_ns);
    due_ns = MIN(due_ns, bench->tally.interval_end_ns); /* a stalled run has no other event */
    if (bench->free != NULL) {
        due_ns = MIN(due_ns, bench->arrival_ns);
    }
    return due_ns;
}

/* Setting a timerfd also clears its last expiry, so the loop never reads it. */
static void set_alarm(struct server_bench *bench, int64_t due_ns) {
    if (due_ns == bench->loop.alarm_ns) {
        return;
    }
    bench->loop.alarm_ns = due_ns;

    int64_t clock_ns = bench->origin_ns + due_ns;
    struct itimerspec alarm = {
        .it_value = {.tv_sec = (time_t)(clock_ns / SERVER_SECOND_NS), .tv_nsec = (long)(clock_ns % SERVER_SECOND_NS)}};
    if (timerfd_settime(bench->loop.timer, TFD_TIMER_ABSTIME, &alarm, NULL) != 0) {
        fail(bench);
    }
}

static void fire_timers(struct server_bench *bench, int64_t now_ns) {
    bench->due_ns = SERVER_NEVER;
    for (size_t i = 0; i < bench->users.count; i++) {
        struct server_user *user = bench->users.items[i];
        if (user->due_ns <= now_ns) {
            bool has_slept = user->phase == SERVER_RUNNING || user->phase == SERVER_BACKING_OFF;
            if (has_slept && server_bench_is_in_window(bench, user->due_ns)) {
                bench->tally.report.head.late_ns += (double)(now_ns - user->due_ns);
            }
            server_user_advance(bench, user);
        }
        bench->due_ns = MIN(bench->due_ns, user->due_ns);
    }
}

/* ---- Answers ---- */

static void serve_connection(struct server_bench *bench, struct server_connection *connection) {
    struct server_link *link = connection->link;
    if (!connection->is_busy) {
        /* The server has sent a notice or has closed the connection. The next statement will find that. */
        subscribe(bench, &connection->source, link->descriptor, NO_EVENTS);
        return;
    }
    if (!link->driver->resume(link)) {
        server_loop_await(bench, &connection->source, link);
        return;
    }

    connection->is_busy = false;
    connection->latest.user->due_ns = 0;
    server_user_advance(bench, connection->latest.user);
}

static void serve(struct server_bench *bench, const struct epoll_event *events, int count) {
    struct server_sampler *sampler = &bench->sampler;
    bool is_sampler_ready = false;
    for (int i = 0; i < count; i++) {
        struct server_source *source = events[i].data.ptr;
        if (source == &sampler->source) {
            is_sampler_ready = true;
        } else if (source == &bench->loop.wake_up_source) {
            /* The first driver has a new sample of the lock waits, or the run stops. Reading the signal does not block. */
            server_bench_await_wake_up(bench);
            server_sampler_charge(bench);
        } else if (source != &bench->loop.timer_source) {
            struct server_connection *connection = events[i].data.ptr; /* its first member is the source */
            serve_connection(bench, connection);
        }
    }

    int64_t now_ns = server_bench_now_ns(bench);
    if (bench->due_ns <= now_ns) {
        fire_timers(bench, now_ns);
    }
    server_users_admit(bench);
    server_tally_catch_up(bench, now_ns);

    if (is_sampler_ready && !sampler->is_busy) {
        /* No query is under way, so this is a notice or a lost connection. */
        subscribe(bench, &sampler->source, sampler->link->descriptor, NO_EVENTS);
    } else if (is_sampler_ready || sampler->due_ns <= now_ns) {
        server_sampler_advance(bench);
    }
}

void server_loop_run(struct server_bench *bench) {
    while (!bench->instance.mistake.found && !bench->drivers.shared->is_stopped) {
        int64_t now_ns = server_bench_now_ns(bench);
        if (now_ns >= bench->end_ns) {
            return;
        }

        int timeout_ms = 0;
        int64_t due_ns = next_due_ns(bench);
        if (due_ns > now_ns) {
            set_alarm(bench, due_ns);
            bool has_alarm = !bench->instance.mistake.found; /* set_alarm records its failure there */
            timeout_ms = has_alarm ? NO_TIMEOUT : 0;
        }

        struct epoll_event events[EVENTS_MAX];
        int count = epoll_wait(bench->loop.epoll, events, EVENTS_MAX, timeout_ms);
        if (count >= 0) {
            serve(bench, events, count);
        } else if (errno != EINTR) {
            fail(bench);
        }
    }
}
