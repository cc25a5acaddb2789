/* test_sql_jobs.c - the jobs and the waits that the model counts, against those that the rows of random queues keep.
 *
 * A job passes up to three stages, in one of two lanes. Its row has the time since which it is `ready`, and each claim adds
 * the wait to a column of its stage. The producer stops early, so the last values of the watches are those of the end. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/core/base/random/random.h"
#include "sim/experiments/stats/backlog.h"
#include "sim/experiments/stats/metrics.h"
#include "tests/support/loaded_point.h"

constexpr int JOBS = 200;
constexpr int SERVED = 120; /* the jobs that a stuck last stage takes */
constexpr int SECONDS = 12;

struct spelling {
    const char *algorithm, *moment, *now;
    const char *later;       /* behind a moment: adds :ms milliseconds */
    const char *since_ready; /* a format for a moment: the milliseconds from `ready` to it */
};

static const struct spelling spellings[] = {
    {"postgres", "timestamp", "clock_timestamp()", " + :ms * interval '1 ms'", "1000 * extract(epoch FROM %s - ready)"},
    {"mysql", "datetime(6)", "now(6)", " + INTERVAL (1000 * :ms) MICROSECOND",
     "timestampdiff(MICROSECOND, ready, %s) / 1000"}};

enum ending { ENDING_KEPT, ENDING_DELETED, ENDING_PURGED, ENDING_STUCK, ENDINGS };

struct queue {
    struct stream stream;
    const struct spelling *spelling;
    int stages, lanes;
    int delay_ms[2]; /* before each attempt, at least and at most */
    enum ending ending;
    struct text clients, sql;
};

static int draw(struct queue *queue, int low, int high) {
    int count = high - low + 1;
    return low + (int)stream_below(&queue->stream, (uint64_t)count);
}

static void add_since_ready(const struct queue *queue, const char *moment, struct text *out) {
    const char *format = queue->spelling->since_ready, *gap = strstr(format, "%s");
    text_add(out, "%.*s%s%s", (int)(gap - format), format, moment, gap + strlen("%s"));
}

/* ---- The load ---- */

/* With gap locks, a worker could wait between its reading of the clock and its commit. */
static void add_setup(struct queue *queue) {
    if (strcmp(queue->spelling->algorithm, "mysql") == 0) {
        text_add(&queue->sql, "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED;\n");
    }
    for (int table = 0; table < 2; table++) {
        text_add(&queue->sql,
                 "CREATE TABLE %s (id int PRIMARY KEY, lane int, state int, tries int DEFAULT 0, ready %s,\n"
                 "  w0 decimal(12, 3) DEFAULT 0, w1 decimal(12, 3) DEFAULT 0, w2 decimal(12, 3) DEFAULT 0);\n",
                 table == 0 ? "job" : "done", queue->spelling->moment);
    }
    text_add(&queue->sql, "CREATE INDEX job_next ON job (state, lane, ready);\n\\set n 0\n"
                          "INSERT INTO job (id, lane, state) VALUES (-1, 0, 8), (-2, 1, 8);\n");
}

/* Some transactions also add a draft, which is no job, or roll a job back. */
static void add_producer(struct queue *queue) {
    const struct spelling *spelling = queue->spelling;
    text_add(&queue->clients, "post = 1\n");
    text_add(&queue->sql,
             "-- transaction post\n\\set n :n + 1\n\\set ms random(%d, %d)\n\\set pause random(0, 20000)\n"
             "\\if :n <= %d\nINSERT INTO job (id, lane, state, ready) VALUES (:n, :n %% %d, 0, %s%s);\n",
             queue->delay_ms[0], queue->delay_ms[1], JOBS, queue->lanes, spelling->now, spelling->later);
    if (draw(queue, 0, 1) == 1) {
        text_add(&queue->sql, "INSERT INTO job (id, lane, state) VALUES (:n + 1000, 0, 8);\n");
    }
    if (draw(queue, 0, 1) == 1) {
        text_add(&queue->sql,
                 "BEGIN;\nINSERT INTO job (id, lane, state, ready) VALUES (:n + 2000, 0, 0, %s);\nROLLBACK;\n",
                 spelling->now);
    }
    text_add(&queue->sql, "\\endif\n\\sleep :pause us\n");
}

/* The state is the stage, 7 while a worker has the job, 8 for a row that is no job, and 9 at the end. */
static void add_worker(struct queue *queue, int stage, int lane) {
    const struct spelling *spelling = queue->spelling;
    bool is_last = stage == queue->stages - 1;
    int clients = draw(queue, 3, 5), failing = 3 * draw(queue, 0, 1);
    text_add(&queue->clients, "work%d%d = %d\n", stage, lane, clients);

    SCOPED_TEXT(waits);
    text_add(&waits, "state = %d AND lane = %d", stage, lane);
    if (queue->delay_ms[1] > 0) {
        text_add(&waits, " AND ready <= %s", spelling->now);
    }
    text_add(&queue->sql, "-- queue job for work%d%d: %s\n", stage, lane, waits.bytes);
    text_add(&queue->sql,
             "-- transaction work%d%d\n\\set ms random(%d, %d)\n\\set luck random(1, 10)\nBEGIN;\n"
             "SELECT id FROM job WHERE %s AND id <= %d ORDER BY ready LIMIT 1 FOR UPDATE SKIP LOCKED \\aset\n"
             "\\if :ROW_COUNT = 0\nCOMMIT;\n\\sleep %d ms\n\\else\n",
             stage, lane, queue->delay_ms[0], queue->delay_ms[1], waits.bytes,
             is_last && queue->ending == ENDING_STUCK ? SERVED : JOBS, draw(queue, 20, 200));

    /* The worker either holds its lock while it works, or commits its claim first. */
    bool holds_lock = draw(queue, 0, 1) == 1;
    int work_ms = draw(queue, 1, 20);
    text_add(&queue->sql, "\\sleep %d ms\nUPDATE job SET state = 7, w%d = w%d + ", holds_lock ? work_ms : 0, stage,
             stage);
    add_since_ready(queue, spelling->now, &queue->sql);
    text_add(&queue->sql, " WHERE id = :id;\n\\if :luck = 1\nROLLBACK;\n\\else\n");
    if (!holds_lock) {
        text_add(&queue->sql, "COMMIT;\n\\sleep %d ms\nBEGIN;\n", work_ms);
    }
    text_add(
        &queue->sql,
        "UPDATE job SET state = CASE WHEN id %% 10 < %d AND tries = %d THEN %d ELSE %d END,\n"
        "  tries = CASE WHEN id %% 10 < %d AND tries = %d THEN tries + 1 ELSE %d END, ready = %s%s WHERE id = :id;\n",
        failing, 2 * stage, stage, is_last ? 9 : stage + 1, failing, 2 * stage, 2 * stage + 2, spelling->now,
        spelling->later);
    if (is_last && queue->ending == ENDING_DELETED) {
        text_add(&queue->sql, "INSERT INTO done SELECT * FROM job WHERE id = :id AND state = 9;\n"
                              "DELETE FROM job WHERE id = :id AND state = 9;\n");
    }
    text_add(&queue->sql, "COMMIT;\n\\endif\n\\endif\n");
}

static void add_purge(struct queue *queue) {
    text_add(&queue->clients, "purge = 1\n");
    text_add(&queue->sql,
             "-- transaction purge\nSELECT id FROM job WHERE state = 9 LIMIT 1 \\aset\n\\if :ROW_COUNT > 0\n"
             "INSERT INTO done SELECT * FROM job WHERE id = :id;\nDELETE FROM job WHERE id = :id;\n"
             "\\else\n\\sleep 100 ms\n\\endif\n");
}

/* ---- What the rows have kept ---- */

/* Adds the watches NAME_sum and NAME_p99 for the waits in the stages from `first` to `last`. A lane of -1 means all. */
static void add_watches(struct queue *queue, const char *name, int first, int last, int lane) {
    SCOPED_TEXT(end);
    text_add(&end, "CAST('2026-12-01 12:00:%02d' AS %s)", SECONDS, queue->spelling->moment);
    SCOPED_TEXT(wait);
    for (int stage = first; stage <= last; stage++) {
        text_add(&wait, "w%d + ", stage);
    }
    text_add(&wait, "CASE WHEN state BETWEEN %d AND %d THEN ", first, last);
    add_since_ready(queue, end.bytes, &wait);
    text_add(&wait, " ELSE 0 END");

    SCOPED_TEXT(rows);
    bool are_kept = queue->ending == ENDING_KEPT || queue->ending == ENDING_STUCK;
    text_add(&rows, "%s WHERE state <> 8 AND %d IN (lane, -1)", are_kept ? "job" : "done", lane);
    int count = lane < 0 ? JOBS : JOBS / queue->lanes;
    text_add(&queue->sql, "-- watch %s_sum: SELECT sum(%s) FROM %s\n", name, wait.bytes, rows.bytes);
    text_add(&queue->sql, "-- watch %s_p99: SELECT %s AS w FROM %s ORDER BY w DESC LIMIT 1 OFFSET %d\n", name,
             wait.bytes, rows.bytes, count / 100);
    if (lane < 0) {
        text_add(&queue->sql, "-- watch finished: SELECT count(*) FROM %s AND state = 9\n", rows.bytes);
    }
}

static double last_value(const struct run_result *result, const char *name, const char *suffix) {
    SCOPED_TEXT(wanted);
    text_add(&wanted, "%s%s", name, suffix);
    double value = (double)NAN;
    for (size_t i = 0; i < result->watched.count; i++) {
        if (strcmp(result->watched.items[i].name, wanted.bytes) == 0) {
            value = result->watched.items[i].value;
        }
    }
    return value;
}

struct figures {
    double jobs, mean_ms, p99_ms;
};

static struct figures figures_of_rows(const struct run_result *result, const char *name, double jobs) {
    return (struct figures){jobs, last_value(result, name, "_sum") / jobs, last_value(result, name, "_p99")};
}

/* The rows read the clock a little before their commit. */
static bool agrees(const char *name, const struct run_result *result, struct figures rows) {
    struct figures model = {metric_of_result(result, "jobs_tps") * SECONDS, metric_of_result(result, "job_wait_ms"),
                            metric_of_result(result, "job_wait_p99_ms")};
    bool agrees = fabs(model.jobs - rows.jobs) < 1e-6 &&
                  fabs(model.mean_ms - rows.mean_ms) < 0.1 + rows.mean_ms / 500 &&
                  fabs(model.p99_ms - rows.p99_ms) < 0.1 + rows.p99_ms / 250;
    if (!agrees) {
        print_error("%s: the model has %g jobs, %g ms and a p99 of %g ms. The rows have %g, %g and %g\n", name,
                    model.jobs, model.mean_ms, model.p99_ms, rows.jobs, rows.mean_ms, rows.p99_ms);
    }
    return agrees;
}

/* A type has the figures of its line. The load has the jobs that got through, and the longest wait of a line or of all. */
static bool agrees_with_rows(const struct queue *queue, const struct run_result *result) {
    int finished = queue->ending == ENDING_STUCK ? SERVED : JOBS;
    bool all_agree = last_value(result, "finished", "") == finished;
    struct figures load = figures_of_rows(result, "all", finished);
    for (int line = 0; line < queue->stages * queue->lanes; line++) {
        SCOPED_TEXT(name);
        text_add(&name, "line%d", line);
        int jobs = line / queue->lanes == queue->stages - 1 ? finished : JOBS;
        struct figures rows = figures_of_rows(result, name.bytes, (double)jobs / queue->lanes);
        all_agree &= agrees(name.bytes, &result->types[1 + line], rows);
        load.mean_ms = fmax(load.mean_ms, rows.mean_ms);
        load.p99_ms = fmax(load.p99_ms, rows.p99_ms);
    }
    return agrees("the load", result, load) && all_agree;
}

static void add_config(struct queue *queue, uint64_t seed, struct text *config) {
    stream_open_one(&queue->stream, seed, 0);
    queue->spelling = &spellings[draw(queue, 0, 1)];
    queue->stages = draw(queue, 1, 3);
    queue->lanes = draw(queue, 1, 2);
    queue->ending = (enum ending)draw(queue, 0, ENDINGS - 1);
    queue->delay_ms[0] = 300 * draw(queue, 0, 1);
    queue->delay_ms[1] = queue->delay_ms[0] + 400 * draw(queue, 0, 1);

    add_setup(queue);
    add_watches(queue, "all", 0, queue->stages - 1, /*lane=*/-1);
    add_producer(queue);
    for (int line = 0; line < queue->stages * queue->lanes; line++) {
        SCOPED_TEXT(name);
        text_add(&name, "line%d", line);
        int stage = line / queue->lanes, lane = line % queue->lanes;
        add_worker(queue, stage, lane);
        add_watches(queue, name.bytes, stage, stage, lane);
    }
    if (queue->ending == ENDING_PURGED) {
        add_purge(queue);
    }

    text_add(
        config,
        "[experiment]\nalgorithm = %s\nwarmup = 0\nduration = %ds\nseed = %" PRIu64 "\n"
        "[cost]\nround_trip = 1us\nlog_force = 0\ncpu_statement = 0\ncpu_join = 0\ncpu_message = 0\n[clients]\n%s[workload]\nname = sql\n[sql]\n%s",
        queue->spelling->algorithm, SECONDS, seed, queue->clients.bytes, queue->sql.bytes);
}

static void the_model_agrees_with_the_rows(void **state) {
    (void)state;
    uint64_t cases = test_long() ? 300 : 24;
    print_message("seeds %" PRIu64 " to %" PRIu64 "\n", test_seed(1), test_seed(cases));
    for (uint64_t number = 1; number <= cases; number++) {
        struct queue queue = {0};
        SCOPED_TEXT(config);
        add_config(&queue, test_seed(number), &config);

        struct loaded_point loaded;
        struct run_result result;
        loaded_point_open(&loaded, config.bytes);
        loaded.point.spec.needs_watches = true;
        run_simulate(&loaded.point.spec, &result);
        if (result.status != RUN_OK || !agrees_with_rows(&queue, &result)) {
            fprintf(stderr, "%s", config.bytes);
            fail_msg("seed %" PRIu64 " %s", test_seed(number), text_string(&result.message));
        }

        run_result_free(&result);
        loaded_point_close(&loaded);
        text_free(&queue.clients);
        text_free(&queue.sql);
    }
}

/* The last job goes in the warm-up, but the pause behind it ends in the measured time. */
static void a_line_has_matched_if_its_jobs_went_in_the_warm_up(void **state) {
    (void)state;
    struct run_result result = loaded_point_run(
        "[experiment]\nalgorithm = postgres\nwarmup = 1s\nduration = 2s\n[cost]\nround_trip = 1ms\n"
        "[rates]\nsend = 10/s\n[clients]\nwork = 1\n[workload]\nname = sql\n[sql]\n"
        "CREATE TABLE job (id serial PRIMARY KEY, due int);\nINSERT INTO job (due) VALUES (1), (1);\n"
        "-- queue job: due = 1\n-- transaction send\nINSERT INTO job (due) VALUES (0);\n-- transaction work\n"
        "DELETE FROM job WHERE id = (SELECT id FROM job WHERE due = 1 LIMIT 1);\n\\sleep 600 ms\n");
    const struct run_backlog *queue = &result.jobs.queues[0];
    assert_true(queue->rows[JOB_BY_CLAIMS] == 1 && queue->count.taken == 0);
    assert_false(backlog_is_unmatched(queue));
    run_result_free(&result);
}

/* ---- Queueing theory ---- */

/* A job waits with Erlang's probability C, and then for an exponential time with the rate of the spare capacity. */
static void four_workers_have_the_p99_of_m_m_4(void **state) {
    (void)state;
    const double arrivals_tps = 60, service_tps = 25, busy = arrivals_tps / service_tps;
    double all_busy = pow(busy, 4) / 24 / (1 - busy / 4);
    double waits = all_busy / (1 + busy + pow(busy, 2) / 2 + pow(busy, 3) / 6 + all_busy);
    double p99_ms = 1e3 * log(waits / 0.01) / (4 * service_tps - arrivals_tps);

    SCOPED_TEXT(config);
    text_add(
        &config,
        "[experiment]\nalgorithm = postgres\nwarmup = 2s\nduration = %ds\ncertify = no\n[cost]\nround_trip = 2us\ncpu_join = 0\nlog_force = 0\n"
        "[rates]\nsend = 60/s\n[clients]\nwork = 4\n[workload]\nname = sql\n[sql]\n"
        "CREATE TABLE job (id serial PRIMARY KEY);\n-- transaction send\nINSERT INTO job DEFAULT VALUES;\n"
        "-- transaction work\n"
        "DELETE FROM job WHERE id = (SELECT id FROM job ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED);\n"
        "\\if :ROW_COUNT > 0\n\\set us int(-40000 * ln(random(1, 1000000) / 1000000.0))\n\\sleep :us us\n"
        "\\else\n\\sleep 4 ms\n\\endif\n",
        test_long() ? 2000 : 500);
    struct run_result result = loaded_point_run(config.bytes);
    assert_near(metric_of_result(&result, "job_wait_p99_ms"), p99_ms, 0.1 * p99_ms);
    run_result_free(&result);
}

TEST_GROUP(sql_jobs, cmocka_unit_test(the_model_agrees_with_the_rows),
           cmocka_unit_test(a_line_has_matched_if_its_jobs_went_in_the_warm_up),
           cmocka_unit_test(four_workers_have_the_p99_of_m_m_4))
