#include "tests/engines/real_workload.h"

#include <err.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

enum { ROWS = 200, DRAWN_ROWS = 100, HOT_ROW = ROWS };

#define THINK_MS         20
#define FIRST_BACKOFF_MS 10
#define LAST_BACKOFF_MS  1000

/* The engines have no range locks, so a worker searches for a job key by key, from `first_job` on. */
static _Atomic uint32_t first_job = 1, last_row = ROWS;

/* ---- Statements. Each ends with the round trip of the next statement, or of the commit. ---- */

static void round_trip(struct real_client *client) {
    real_client_sleep(client, real_client_exponential(client, client->point->workload->round_trip_ms));
}

static int32_t read_row(struct real_client *client, enum real_access access, uint32_t row) {
    int32_t value = 0;
    real_client_access(client, access, row, &value);
    real_client_work(client, real_client_uniform(client, 0.5, 1.5));
    round_trip(client);
    return value;
}

static void write_row(struct real_client *client, uint32_t row, int32_t value) {
    real_client_access(client, REAL_WRITE, row, &value);
    round_trip(client);
}

/* ---- Attempts ---- */

static bool update_hot_row(struct real_client *client) {
    write_row(client, HOT_ROW, read_row(client, REAL_READ_FOR_UPDATE, HOT_ROW) + 1);
    for (int i = 1; i < REAL_ACCESSES; i++) {
        read_row(client, REAL_READ, client->rows[i]);
    }
    return real_client_finish(client);
}

static bool transfer(struct real_client *client) {
    int32_t payer = read_row(client, REAL_READ_FOR_UPDATE, client->rows[0]);
    int32_t payee = read_row(client, REAL_READ_FOR_UPDATE, client->rows[1]);
    write_row(client, client->rows[0], payer - 1);
    write_row(client, client->rows[1], payee + 1);
    return real_client_finish(client);
}

static void do_job(struct real_client *client) {
    real_client_sleep(client, real_client_uniform(client, 18, 22));
    round_trip(client);
}

/* Each worker replaces its job, so a job that was done twice leaves a row too many. Beside consumers, the engine must
 * number the new rows: Berkeley DB's queue can lose a row that arrives after one with a higher number. */
static bool post_job_and_finish(struct real_client *client) {
    round_trip(client);
    if (!client->has_conflict) {
        enum real_access access = client->point->workload->consumes ? REAL_APPEND : REAL_WRITE;
        real_client_access(client, access, ++last_row, &(int32_t){0});
        round_trip(client);
    }
    return real_client_finish(client);
}

static bool take_first_job(struct real_client *client) {
    int32_t state = 0;
    uint32_t job = first_job;
    while (real_client_access(client, REAL_READ_FOR_UPDATE, job, &state) == REAL_MISSING) {
        job++;
    }

    state = 1;
    real_client_access(client, REAL_WRITE, job, &state);
    do_job(client);
    real_client_access(client, REAL_DELETE, job, &state);
    if (!post_job_and_finish(client)) {
        return false;
    }
    first_job = job + 1;
    return true;
}

static bool take_unlocked_job(struct real_client *client) {
    int32_t state = 0;
    if (real_client_access(client, REAL_CONSUME, /*row=*/1, &state) == REAL_MISSING) {
        errx(1, "all %d jobs are taken", ROWS);
    }
    do_job(client);
    return post_job_and_finish(client);
}

const struct real_workload *real_workload_find(const char *name) {
    static const struct real_workload workloads[] = {
        {.name = "hot_row", .round_trip_ms = 0.1, .gain = 1, .attempt = update_hot_row},
        {.name = "bank", .round_trip_ms = 2, .attempt = transfer},
        {.name = "job_queue", .round_trip_ms = 0.1, .attempt = take_first_job},
        {.name = "skip_locked", .round_trip_ms = 0.1, .consumes = true, .attempt = take_unlocked_job},
    };
    for (size_t i = 0; i < sizeof workloads / sizeof *workloads; i++) {
        if (strcmp(workloads[i].name, name) == 0) {
            return &workloads[i];
        }
    }
    return NULL;
}

/* ---- A client ---- */

static void run_transaction(struct real_client *client) {
    const struct real_point *point = client->point;
    double backoff_ms = FIRST_BACKOFF_MS;
    while (real_now_ms() < point->until_ms) {
        round_trip(client);
        real_client_begin(client);
        bool has_committed = point->workload->attempt(client);

        double now_ms = real_now_ms();
        bool is_measured = now_ms >= point->from_ms && now_ms < point->until_ms;
        if (is_measured && has_committed) {
            client->commits++;
        } else if (is_measured) {
            client->aborts++;
        }
        if (has_committed) {
            client->all_commits++;
            return;
        }

        if (point->backs_off) {
            real_client_sleep(client, real_client_uniform(client, 0, backoff_ms));
            backoff_ms = fmin(2 * backoff_ms, LAST_BACKOFF_MS);
        } else {
            real_client_sleep(client, real_client_exponential(client, point->delay_ms));
        }
    }
}

void *real_workload_run(void *argument) {
    struct real_client *client = argument;
    while (real_now_ms() < client->point->until_ms) {
        real_client_sleep(client, real_client_exponential(client, THINK_MS));
        do {
            for (int i = 0; i < REAL_ACCESSES; i++) {
                client->rows[i] = 1 + (uint32_t)((double)DRAWN_ROWS * erand48(client->rng));
            }
        } while (client->rows[0] == client->rows[1]);
        run_transaction(client);
    }
    return NULL;
}

/* ---- The data ---- */

void real_workload_fill(const struct real_point *point) {
    struct real_client client = {.point = point};
    real_client_begin(&client);
    for (uint32_t row = 1; row <= ROWS; row++) {
        real_client_access(&client, REAL_WRITE, row, &(int32_t){0});
    }
    if (!real_client_finish(&client)) {
        errx(1, "cannot fill the table");
    }
}

void real_workload_check(const struct real_point *point, long commits) {
    struct real_client client = {.point = point};
    long rows = 0, sum = 0;
    real_client_begin(&client);
    for (uint32_t row = 1; row <= last_row; row++) {
        int32_t value = 0;
        if (real_client_access(&client, REAL_READ, row, &value) == REAL_OK) {
            rows++;
            sum += value;
        }
    }

    long expected_sum = commits * point->workload->gain;
    if (!real_client_finish(&client) || rows != ROWS || sum != expected_sum) {
        errx(1, "the data is wrong: %ld rows with the sum %ld, and not %d with %ld", rows, sum, ROWS, expected_sum);
    }
}
