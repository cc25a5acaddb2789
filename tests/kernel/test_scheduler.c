/* test_scheduler.c - the scheduler against closed forms, and its run queue against a linear search. */
#include "sim/core/kernel/scheduler.h"

#include "sim/core/base/random/distribution.h"
#include "sim/core/kernel/run_queue.h"
#include "tests/support/harness.h"

#define MS      INT64_C(1000000)
#define TICK_NS (4 * MS)
#define ENDLESS (1000000 * MS)

enum { JOBS = 128 };

struct host {
    struct agenda agenda;
    struct station cpus;
    struct station_job jobs[JOBS];
};

static void host_open(struct host *host, int64_t cpus, int64_t wake_ns, int64_t move_ns) {
    agenda_init(&host->agenda, JOBS);
    station_init(&host->cpus, &host->agenda, cpus);
    scheduler_attach(&host->cpus, (struct scheduler_settings){TICK_NS, wake_ns, move_ns, 1});
    for (uint32_t slot = 0; slot < JOBS; slot++) {
        host->jobs[slot] = (struct station_job){.slot = slot};
    }
}

static void host_close(struct host *host) {
    station_free(&host->cpus);
    agenda_free(&host->agenda);
}

/* Returns the slot of the next job that ends, or AGENDA_NONE at the limit. */
static uint32_t next_end(struct host *host, int64_t limit_ns) {
    uint32_t slot;
    while ((slot = agenda_next(&host->agenda, limit_ns)) != AGENDA_NONE) {
        if (scheduler_finish(&host->jobs[slot])) {
            scheduler_continue(host->cpus.scheduler);
            return slot;
        }
    }
    host->agenda.now_ns = limit_ns;
    return AGENDA_NONE;
}

static void endless_jobs_get_equal_shares(void **state) {
    (void)state;
    for (int64_t cpus = 1; cpus <= 16; cpus *= 4) {
        struct host host;
        host_open(&host, cpus, 0, 0);
        for (int i = 0; i < 5 * cpus; i++) {
            station_join(&host.cpus, &host.jobs[i], ENDLESS);
        }

        next_end(&host, 10001 * MS);
        for (int i = 0; i < 5 * cpus; i++) {
            assert_near(station_got_ns(&host.jobs[i]), 2000 * MS, TICK_NS);
        }
        host_close(&host);
    }
}

/* The jobs that stay all began on the same CPU. */
static void no_cpu_stays_idle_beside_a_long_queue(void **state) {
    (void)state;
    for (int staying = 3; staying <= 16; staying++) {
        struct host host;
        host_open(&host, 8, 0, 0);
        for (int i = 0; i < 8 * staying; i++) {
            station_join(&host.cpus, &host.jobs[i], ENDLESS);
        }
        for (int i = 0; i < 8 * staying; i++) {
            if (i % 8 != 5) {
                station_leave(&host.jobs[i]);
            }
        }
        assert_int_equal(host.cpus.busy, 1);

        next_end(&host, TICK_NS);
        assert_int_equal(host.cpus.busy, staying < 8 ? staying : 8);
        assert_int_equal(host.cpus.busy + station_queued(&host.cpus), staying);
        host_close(&host);
    }
}

/* Returns the mean response time in ms, for Poisson arrivals of jobs that all need 200 ms. */
static double mean_response_ms(int64_t cpus, double load) {
    enum { ARRIVALS = 40000 };
    struct host host;
    struct stream stream;
    struct distribution gap = distribution_exponential((int64_t)(200e6 / load / (double)cpus));
    host_open(&host, cpus, 0, 0);
    stream_open(&stream, &(struct stream_key){.seed = 1, .purpose = STREAM_TEST});

    int64_t arrived_ns[JOBS] = {0}, sum_ns = 0;
    for (int i = 0; i < ARRIVALS; i++) {
        int64_t due_ns = host.agenda.now_ns + distribution_draw(&gap, &stream);
        for (uint32_t slot = next_end(&host, due_ns); slot != AGENDA_NONE; slot = next_end(&host, due_ns)) {
            sum_ns += host.agenda.now_ns - arrived_ns[slot];
        }

        int unused = 0;
        while (host.jobs[unused].at != NULL) {
            unused++;
        }
        arrived_ns[unused] = due_ns;
        station_join(&host.cpus, &host.jobs[unused], 200 * MS);
    }
    host_close(&host);
    return (double)sum_ns / (double)ARRIVALS / 1e6;
}

/* Processor sharing has the mean response time of M/M/k for any service times. FIFO would give 350 and 259 ms. */
static void long_jobs_see_processor_sharing(void **state) {
    (void)state;
    assert_near(mean_response_ms(1, .6), 200 / (1 - .6), 20);
    assert_near(mean_response_ms(2, .6), 200 / (1 - .6 * .6), 15);
}

static void a_driver_does_one_job_after_another(void **state) {
    (void)state;
    struct host host;
    host_open(&host, 4, 0, 0);
    for (int i = 0; i < 4; i++) {
        scheduler_join_driver(&host.cpus, &host.jobs[i], 3 * MS);
    }
    station_leave(&host.jobs[1]);
    station_leave(&host.jobs[3]);
    scheduler_join_driver(&host.cpus, &host.jobs[4], 3 * MS);

    for (int i = 0; i < 3; i++) {
        assert_int_equal(next_end(&host, ENDLESS), 2 * i);
        assert_int_equal(host.agenda.now_ns, 3 * MS * (i + 1));
    }
    host_close(&host);
}

/* The slots 0 and 2 both belong to the first CPU. */
static void waking_and_moving_take_time(void **state) {
    (void)state;
    struct host host;
    host_open(&host, 2, 10, 300);
    next_end(&host, MS);
    station_join(&host.cpus, &host.jobs[0], MS);
    station_join(&host.cpus, &host.jobs[2], MS);

    assert_int_equal(next_end(&host, ENDLESS), 0);
    assert_int_equal(host.agenda.now_ns, 2 * MS + 10);
    assert_int_equal(next_end(&host, ENDLESS), 2);
    assert_int_equal(host.agenda.now_ns, 2 * MS + 310);
    host_close(&host);
}

static void the_queue_chooses_the_least_time_and_keeps_lags(void **state) {
    (void)state;
    struct run_queue queue = {0};
    struct run_queue_entry entries[JOBS] = {0};
    bool is_queued[JOBS] = {0};
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = 2, .purpose = STREAM_TEST});

    for (int64_t now_ns = 0; now_ns < 5000 * MS; now_ns += (int64_t)stream_below(&stream, MS)) {
        uint64_t i = stream_below(&stream, JOBS);
        if (is_queued[i]) {
            run_queue_remove(&queue, &entries[i], now_ns, TICK_NS);
        } else {
            run_queue_add(&queue, &entries[i], now_ns);
            int64_t lag_ns = queue.sum_ns / queue.length - entries[i].time_ns;
            assert_near(lag_ns, entries[i].lag_ns, 2);
        }
        is_queued[i] = !is_queued[i];

        run_queue_choose(&queue, now_ns);
        for (int k = 0; k < JOBS; k++) {
            assert_true(!is_queued[k] || queue.running->time_ns <= entries[k].time_ns);
        }
    }
    run_queue_free(&queue);
}

TEST_GROUP(scheduler, cmocka_unit_test(endless_jobs_get_equal_shares),
           cmocka_unit_test(no_cpu_stays_idle_beside_a_long_queue), cmocka_unit_test(long_jobs_see_processor_sharing),
           cmocka_unit_test(a_driver_does_one_job_after_another), cmocka_unit_test(waking_and_moving_take_time),
           cmocka_unit_test(the_queue_chooses_the_least_time_and_keeps_lags))
