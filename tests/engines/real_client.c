#include "tests/engines/real_client.h"

#include <math.h>
#include <stdlib.h>
#include <time.h>

#define PREEMPTION_MS 0.02 /* a longer step of the clock means that another thread has run */

double real_now_ms(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec * 1e3 + (double)now.tv_nsec / 1e6;
}

double real_client_uniform(struct real_client *client, double low_ms, double high_ms) {
    return client->point->scale * (low_ms + (high_ms - low_ms) * erand48(client->rng));
}

double real_client_exponential(struct real_client *client, double mean_ms) {
    return client->point->scale * mean_ms * -log(1 - erand48(client->rng));
}

/* With sleeping work, a sleep makes up for a late one, because many points share the machine. With real work, a late
 * sleep is a wait for a CPU, which belongs to the measurement. */
void real_client_sleep(struct real_client *client, double ms) {
    if (client->has_conflict || ms <= 0) {
        return;
    }

    double start_ms = real_now_ms();
    double end_ms = fmin(start_ms + ms - client->late_ms, client->point->until_ms);
    if (end_ms > start_ms) {
        struct timespec end = {.tv_sec = (time_t)(end_ms / 1e3), .tv_nsec = (long)(fmod(end_ms, 1e3) * 1e6)};
        clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL);
    }
    if (!client->point->burns) {
        client->late_ms = real_now_ms() - end_ms;
    }
}

/* Asking the kernel for the thread's CPU time would make the scheduler check its time slice at each call. */
static void burn(double ms, double until_ms) {
    double before_ms = real_now_ms();
    while (ms > 0 && before_ms < until_ms) {
        double now_ms = real_now_ms();
        if (now_ms - before_ms < PREEMPTION_MS) {
            ms -= now_ms - before_ms;
        }
        before_ms = now_ms;
    }
}

/* Books the imaginary CPU that is free first. Returns the time until the work is done. */
static double book_cpu(int cpus, double ms) {
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    static double free_at_ms[REAL_CPUS_MAX];

    pthread_mutex_lock(&mutex);
    int first = 0;
    for (int cpu = 1; cpu < cpus; cpu++) {
        if (free_at_ms[cpu] < free_at_ms[first]) {
            first = cpu;
        }
    }
    double end_ms = fmax(free_at_ms[first], real_now_ms()) + ms;
    free_at_ms[first] = end_ms;
    pthread_mutex_unlock(&mutex);
    return end_ms - real_now_ms();
}

void real_client_work(struct real_client *client, double ms) {
    const struct real_point *point = client->point;
    if (client->has_conflict) {
        return;
    }
    if (point->burns) {
        burn(ms, point->until_ms);
    } else if (point->cpus > 0) {
        real_client_sleep(client, book_cpu(point->cpus, ms));
    } else {
        real_client_sleep(client, ms);
    }
}

void real_client_begin(struct real_client *client) {
    client->txn = client->point->engine->begin(client->point->engine);
}

/* All time inside an access counts as a wait. */
enum real_status real_client_access(struct real_client *client, enum real_access access, uint32_t row, int32_t *value) {
    const struct real_point *point = client->point;
    if (client->has_conflict) {
        return REAL_CONFLICT;
    }

    double start_ms = fmax(real_now_ms(), point->from_ms);
    enum real_status status = point->engine->access(client->txn, access, row, value);
    client->wait_ms += fmax(fmin(real_now_ms(), point->until_ms) - start_ms, 0);
    client->has_conflict = status == REAL_CONFLICT;
    return status;
}

bool real_client_finish(struct real_client *client) {
    if (client->has_conflict) {
        client->point->engine->abort(client->txn);
        client->has_conflict = false;
        return false;
    }
    return client->point->engine->commit(client->txn);
}
