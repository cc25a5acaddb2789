/* test_sql_stages.c - a queue counts each job once, whatever else its worker does with the rows. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/core/base/random/random.h"
#include "sim/experiments/stats/metrics.h"
#include "tests/support/loaded_point.h"

#define LOCK                    " FOR UPDATE SKIP LOCKED"
#define PICK(test, rest)        "(SELECT id FROM job WHERE " test " ORDER BY id LIMIT " rest ")"
#define SET(change, test, rest) "UPDATE job SET " change " WHERE id IN " PICK(test, rest) ";\n"
#define DELETE(test, rest)      "DELETE FROM job WHERE id IN " PICK(test, rest) ";\n"
#define DELETE_OTHER(rest)      "DELETE FROM other WHERE id IN (SELECT id FROM other LIMIT " rest LOCK ");\n"
#define FINISH                  SET("state = 9", "state = 0", "1" LOCK)
#define IF_FOUND(sql)           " \\aset\n\\if :ROW_COUNT > 0\n" sql "\n\\endif\n"

#define POST       "\\set lane random(1, 2)\nINSERT INTO job (lane) VALUES (:lane);\n"
#define POST_BOTH  POST "INSERT INTO other (lane) VALUES (1);\n"
#define HISTORY    "INSERT INTO job (state) SELECT 9 FROM generate_series(1, 2000);\n"
#define OTHER_ROWS "INSERT INTO other (lane) SELECT 1 FROM generate_series(1, 2000);\n"
#define DUE        "ALTER TABLE job ADD due timestamptz DEFAULT now();\n"
#define BESIDE     "-- transaction beside\n\\sleep 10 ms\n"
#define WATCH      "-- watch work_backlog: SELECT count(*) FROM job WHERE state = 0\n"

struct queue {
    const char *setup, *post, *work;
    int workers;
};

/* `post` runs 100 times a second, and each worker pauses for 10 ms. `work` may end with the type BESIDE. */
static struct run_result run(struct queue queue) {
    const char *beside = strstr(queue.work, BESIDE) != NULL ? "beside = 1\n" : "";
    const char *purge = strstr(queue.work, "transaction purge") != NULL ? "purge = 1\n" : "";
    SCOPED_TEXT(config);
    text_add(&config,
             "[experiment]\nalgorithm = postgres\nwarmup = 0\nduration = 2s\n"
             "[rates]\npost = 100/s\n[clients]\nwork = %d\n%s%s[workload]\nname = sql\n[sql]\n"
             "CREATE TABLE job (id serial PRIMARY KEY, lane int DEFAULT 1, state int DEFAULT 0);\n"
             "CREATE INDEX ON job (state, id);\nCREATE TABLE other (id serial PRIMARY KEY, lane int);\n"
             "INSERT INTO job (state) VALUES (-1);\n%s\n"
             "-- transaction post\n%s\n-- transaction work\n\\sleep 10 ms\n%s",
             queue.workers, beside, purge, queue.setup, queue.post, queue.work);
    return loaded_point_run(config.bytes);
}

static double count_jobs(const struct run_result *result) {
    return fmax(metric_of_result(result, "jobs_tps"), 0) * result->sim_seconds;
}

static const struct {
    struct queue queue;
    double jobs; /* for each commit of `post` */
    bool has_wait;
} counts[] = {
    /* Stages, lanes and tables. */
    {{"", POST, SET("state = state + 1", "state = 0", "1" LOCK) SET("state = state + 1", "state = 1", "1" LOCK), 3},
     1,
     true},
    {{"", POST, DELETE("state = 0 AND lane = 1", "1" LOCK) SET("state = 9", "state = 0 AND lane = 2", "1" LOCK), 3},
     1,
     true},
    {{"", POST, DELETE("state = 0", "1" LOCK) FINISH, 1}, 1, true},
    {{"", POST_BOTH, FINISH DELETE_OTHER("1"), 3}, 2, true},
    {{OTHER_ROWS, POST, DELETE_OTHER("1") FINISH, 3}, 1, true},
    {{"", POST, DELETE("lane = 1", "1" LOCK) BESIDE DELETE("lane = 2", "9" LOCK), 2}, 1, true},
    {{"", POST, SET("state = 9", "state = 0", "99") BESIDE SET("state = 9", "state = 0", "99"), 1}, 1, true},
    /* A narrow claim is an alternative to a wide one only if its jobs leave the wide WHERE. */
    {{"", POST, SET("state = 3", "state = 0 AND lane > 1", "1" LOCK) FINISH, 3}, 1, true},
    {{"", POST, SET("state = 3", "state = 0 AND lane > 1", "1" LOCK) SET("state = 4", "state IN (0, 1)", "1" LOCK), 3},
     1,
     true},
    {{"", POST, DELETE("state IN (0, 1)", "9" LOCK) "\\sleep 20 ms\n" SET("state = 1", "state = 0", "9" LOCK), 1},
     1,
     true},
    {{"", POST,
      SET("state = 3", "state = 0 AND lane > 1", "1" LOCK) SET("state = 4", "state NOT IN (3, 4, -1)", "1" LOCK), 3},
     1,
     true},
    {{"", POST,
      SET("state = 1, lane = lane + 1", "state = 0 AND lane < 9", "9" LOCK)
          DELETE("state IN (0, 1) AND lane < 9", "9" LOCK),
      1},
     1,
     true},
    {{"", POST,
      SET("state = 1, lane = 0", "state = 0 AND lane < 9", "9" LOCK) DELETE("state IN (0, 1) AND lane < 9", "9" LOCK),
      1},
     1,
     true},
    {{DUE, POST,
      SET("due = now() + interval '1 hour'", "due <= now() AND lane = 1", "9" LOCK) DELETE("due <= now()", "9" LOCK),
      1},
     1,
     true},
    {{DUE, POST,
      SET("lane = 3, due = now() + interval '5 ms'", "due <= now() AND state = 0 AND lane < 3", "9" LOCK)
          SET("state = 1", "due <= now() AND state = 0", "9" LOCK),
      1},
     1,
     true},
    /* Purged rows. */
    {{"", POST, FINISH BESIDE DELETE("state = 9", "3" LOCK), 3}, 1, true},
    {{HISTORY, POST, FINISH BESIDE DELETE("state = 9", "3" LOCK), 3}, 1, false},
    {{HISTORY, POST, FINISH DELETE("state = 9", "3" LOCK), 3}, 1, false},
    {{HISTORY WATCH, POST, FINISH DELETE("state = 9", "3" LOCK), 3}, 1, true},
    {{WATCH, POST_BOTH, DELETE_OTHER("9") FINISH, 3}, 1, true},
    {{OTHER_ROWS, POST_BOTH, FINISH DELETE_OTHER("3"), 3}, 1, false},
    {{"", POST,
      "UPDATE job SET state = 9 WHERE id = " PICK("state = 0", "1" LOCK) " RETURNING id" IF_FOUND(
          "INSERT INTO other (lane) VALUES (1), (1), (1);") DELETE_OTHER("9"),
      3},
     1,
     true},
    {{HISTORY, POST,
      "SELECT id FROM job WHERE state = 0 LIMIT 1" IF_FOUND(
          "UPDATE job SET state = 1 WHERE id = :id;") "DELETE FROM job WHERE state = 9;",
      1},
     0.85,
     true},
    /* Lost races. Without BEGIN, the lock ends with its query. */
    {{"", POST, SET("state = 9", "state = 0", "1"), 12}, 1, true},
    {{"", POST,
      "SELECT id FROM job WHERE state = 0 LIMIT 1" LOCK IF_FOUND(
          "\\sleep 2 ms\nUPDATE job SET state = 9 WHERE id = :id;"),
      8},
     1,
     true},
    /* Half of the posted rows are no jobs, so they confirm no count. Only a claim that can lose a race needs that. */
    {{"", POST, SET("state = 9", "state = 0 AND lane = 1", "1"), 2}, 0, false},
    {{"", POST, SET("state = 9", "state = 0 AND lane = 1", "1"), 1}, 0.5, true},
    {{"", POST, SET("state = 9", "state = 0 AND lane = 1", "1" LOCK), 2}, 0.5, true},
    {{"", POST, DELETE("state = 0 AND lane = 1", "1"), 2}, 0.5, true},
    {{"", POST, "UPDATE job SET state = 9 WHERE state = 0 AND id = " PICK("state = 0 AND lane = 1", "1") ";", 2},
     0.5,
     true},
    {{WATCH, POST, SET("state = 9", "state = 0 AND lane = 1", "1" LOCK) DELETE("state = 9", "1" LOCK), 2}, 0.5, true},
};

static void the_jobs_are_the_posted_rows(void **state) {
    (void)state;
    bool all_pass = true;
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) {
        struct run_result result = run(counts[i].queue);
        double jobs = count_jobs(&result) / (double)result.types[0].commits;
        bool has_wait = !isnan(metric_of_result(&result, "job_wait_ms"));
        if (fabs(jobs - counts[i].jobs) > 0.1 || has_wait != counts[i].has_wait) {
            print_error("case %zu has %g jobs and %s wait:\n%s\n", i, jobs, has_wait ? "a" : "no",
                        counts[i].queue.work);
            all_pass = false;
        }
        run_result_free(&result);
    }
    assert_true(all_pass);
}

/* ---- Random queues ---- */

static int draw(struct stream *stream, int low, int high) {
    int count = high - low + 1;
    return low + (int)stream_below(stream, (uint64_t)count);
}

/* Adds a claim that moves rows to another state, in one statement or in two. */
static void types_on_one_table_count_a_backlog_and_a_job_once(void **state) {
    (void)state;
    /* Each of the two workers takes 32 of the 100 jobs a second. */
    struct run_result shared =
        run((struct queue){"", POST, "\\sleep 20 ms\n" FINISH BESIDE "\\sleep 20 ms\n" FINISH, 1});
    assert_near(metric_of_result(&shared, "jobs_tps"), 63, 3);
    run_result_free(&shared);

    /* The second worker serves only one lane, so the two backlogs overlap. A purge takes the same jobs again. */
    struct run_result purged = run(
        (struct queue){"", POST,
                       "\\sleep 20 ms\n" FINISH "-- transaction purge\n\\sleep 10 ms\n" DELETE("state = 9", "9" LOCK)
                           BESIDE "\\sleep 20 ms\n" SET("state = 9", "state = 0 AND lane = 1", "1" LOCK),
                       1});
    double worked_tps = metric_of_result(&purged.types[1], "jobs_tps") + metric_of_result(&purged.types[3], "jobs_tps");
    assert_near(metric_of_result(&purged, "jobs_tps") / worked_tps, 1, 0.05);
    run_result_free(&purged);
}

#define SECOND            "-- transaction purge\n\\sleep 160 ms\n"
#define THIRD             BESIDE "\\sleep 110 ms\n"
#define FIRST             "\\sleep 200 ms\n"
#define MOVE(from, to)    SET("state = " #to, "state = " #from, "99" LOCK)
#define FLAGS             "ALTER TABLE job ADD a int DEFAULT 0;\nALTER TABLE job ADD b int DEFAULT 0;\n"
#define RAISE(flag, test) SET(#flag " = 1", #flag " = 0" test, "99" LOCK)
#define PUT_BACK          "UPDATE job SET state = 0 WHERE id = 2;\n"
#define OWN(from, to)                                   \
    SET("a = 1", "a = 0 AND state = " #from, "99" LOCK) \
    "UPDATE job SET a = 0, state = " #to " WHERE a = 1 AND state = " #from ";\n"

static const char by_update[] = "\\set id random(2, 2000)\nUPDATE job SET state = 0 WHERE id = :id;\n";
static const char half[] = "\\set state random(-1, 0)\nINSERT INTO job (state) VALUES (:state);\n";
static const struct {
    const char *setup, *post, *work;
    double jobs;  /* for each commit of `post` */
    size_t waits; /* the job waits for this many of the workers, in the order of the file */
} passages[] = {
    /* In turn. */
    {"", POST, FIRST MOVE(0, 1) THIRD MOVE(1, 2), 1, 2},
    {"", POST, FIRST MOVE(1, 2) THIRD MOVE(0, 1), 1, 2},
    {"", POST, FIRST SET("state = '1'", "state = 0", "99") THIRD MOVE(1, 2), 1, 2},
    {HISTORY, by_update, FIRST MOVE(0, 1) THIRD MOVE(1, 2), 1, 2},
    {"", half, FIRST MOVE(0, 1) THIRD MOVE(1, 2), 0.5, 2},
    {"", half, FIRST MOVE(0, 1) SECOND MOVE(1, 2) THIRD MOVE(2, 3), 0.5, 3},
    {"", half, FIRST MOVE(0, 1) SECOND MOVE(1, 2) THIRD MOVE(7, 0), 0.5, 2},
    {FLAGS, half, FIRST OWN(0, 1) THIRD OWN(1, 2), 0.5, 2},
    {"", POST,
     FIRST MOVE(0, 1)
         THIRD MOVE(2, 3) "-- transaction purge\n\\sleep 5 ms\nUPDATE job SET state = 2 WHERE state = 1;\n",
     1, 2},
    {"", POST,
     FIRST "INSERT INTO other (lane) SELECT 1 FROM job WHERE state = 0;\n" MOVE(0, 1) THIRD DELETE_OTHER("99"), 1, 2},
    {"", POST, FIRST MOVE(0, 1) THIRD SET("state = 2", "state = 1", "3"), 0.25, 2},
    /* Independent consumers. */
    {FLAGS, POST, FIRST RAISE(a, "") THIRD RAISE(b, ""), 1, 1},
    {FLAGS, half, FIRST MOVE(0, 1) SECOND RAISE(a, " AND state = 1") THIRD RAISE(b, " AND state = 1"), 0.5, 2},
    {FLAGS, POST, FIRST RAISE(a, " AND state = 0") PUT_BACK THIRD RAISE(b, " AND state = 0") PUT_BACK, 1, 1},
    /* Side by side. */
    {"", half, FIRST MOVE(0, 1) THIRD MOVE(-1, 2), 1, 1},
    {"", POST,
     FIRST SET("state = 1", "state = 0 AND lane = 1", "99" LOCK)
         THIRD SET("state = 1", "state IN (0, 5) AND lane = 2", "99" LOCK),
     1, 1},
    {"", POST,
     FIRST SET("state = 1", "state = 0 AND lane = 1", "99" LOCK)
         THIRD SET("state = 2", "state = 0 AND lane <> 1", "99" LOCK),
     1, 1},
    {FLAGS, POST,
     FIRST SET("state = 1", "state = 0 AND lane = 1 AND a < 5",
               "99" LOCK) "UPDATE job SET a = a + 1 WHERE id = 2;\n" THIRD SET("state = 1",
                                                                               "state = 0 AND lane = 2 AND a < 3",
                                                                               "99" LOCK),
     1, 1},
    {FLAGS, POST,
     FIRST SET("state = 1", "state = 0 AND lane IN (1, 7) AND a < 5",
               "99" LOCK) "UPDATE job SET a = a + 1 WHERE id = 2;\n" THIRD SET("state = 1",
                                                                               "state = 0 AND lane IN (2, 8) AND a < 3",
                                                                               "99" LOCK),
     1, 1},
    {FLAGS, POST,
     FIRST SET("state = 1", "state = 0 AND lane <= 1 AND a < 5",
               "99" LOCK) "UPDATE job SET a = a + 1 WHERE id = 2;\n" THIRD SET("state = 1",
                                                                               "state = 0 AND lane > 1 AND a < 3",
                                                                               "99" LOCK),
     1, 1},
    {FLAGS, POST,
     FIRST SET("state = 1", "state = 0 AND lane IN (1, 7) AND a < 5",
               "99" LOCK) "UPDATE job SET a = a + 1 WHERE id = 2;\n" THIRD
         SET("state = 1", "state = 0 AND lane NOT IN (1, 7) AND a < 3", "99" LOCK),
     1, 1},
    /* The clock moves on, so the job soon passes the test of the next type. */
    {DUE, POST,
     FIRST SET("state = 1, due = now()", "state = 0", "99" LOCK)
         THIRD SET("state = 2", "state = 1 AND due < now()", "99" LOCK),
     1, 2},
    /* Equal backlogs in two lanes, and in two tables with one reaper. */
    {"", "INSERT INTO job (lane) VALUES (1), (2);\n",
     FIRST DELETE("lane = 1", "99" LOCK) BESIDE FIRST DELETE("lane = 2", "99" LOCK), 2, 1},
    {"", POST_BOTH,
     FIRST MOVE(0, 1) THIRD
     "DELETE FROM other WHERE id IN (SELECT id FROM other WHERE lane >= 0 LIMIT 99);\n"
     "-- transaction purge\n\\sleep 1 s\nUPDATE job SET state = 0 WHERE state = 7;\nUPDATE other SET lane = 0 WHERE lane = -1;\n",
     2, 1},
    /* One worker fills two tables. */
    {"CREATE TABLE copy (id serial PRIMARY KEY);\n", POST,
     FIRST "INSERT INTO other (lane) SELECT 1 FROM job WHERE state = 0;\n"
           "INSERT INTO copy SELECT id FROM job WHERE state = 0;\n" MOVE(0, 1) SECOND DELETE_OTHER("99") THIRD
     "DELETE FROM copy WHERE id IN (SELECT id FROM copy ORDER BY id LIMIT 99" LOCK ");\n",
     1, 2},
};

static void the_sql_says_which_types_a_job_passes_in_turn(void **state) {
    (void)state;
    bool all_pass = true;
    for (size_t i = 0; i < sizeof passages / sizeof *passages; i++) {
        struct run_result result = run((struct queue){passages[i].setup, passages[i].post, passages[i].work, 1});
        double sum_ms = 0;
        for (size_t type = 1; type <= passages[i].waits; type++) {
            sum_ms += metric_of_result(&result.types[type], "job_wait_ms");
        }
        double jobs = count_jobs(&result) / (double)result.types[0].commits;
        double wait_ms = metric_of_result(&result, "job_wait_ms");
        bool is_right = fabs(jobs - passages[i].jobs) < 0.15 && fabs(wait_ms - sum_ms) < 1;
        if (!is_right) {
            print_error("case %zu has %g jobs, and waits %g ms for %g ms\n", i, jobs, wait_ms, sum_ms);
            all_pass = false;
        }
        run_result_free(&result);
    }
    assert_true(all_pass);
}

static double wait_ms_of(const struct run_result *result) { return metric_of_result(result, "job_wait_ms"); }

static void a_type_that_puts_few_jobs_back_adds_no_wait(void **state) {
    (void)state;
    struct run_result result = run((struct queue){
        FLAGS, POST, FIRST MOVE(0, 1) THIRD SET("state = 0, a = 1", "state = 1 AND a = 0 AND id % 10 = 0", "99" LOCK),
        1});
    assert_true(fabs(wait_ms_of(&result) - wait_ms_of(&result.types[1])) < 1);
    run_result_free(&result);
}

static void types_with_one_claim_share_their_wait(void **state) {
    (void)state;
    struct run_result result = run((struct queue){"", POST, FIRST MOVE(0, 1) THIRD MOVE(0, 1), 1});
    assert_true(wait_ms_of(&result) < 55); /* the quicker type alone leaves a job for half of its pause */
    assert_true(fabs(wait_ms_of(&result.types[1]) - wait_ms_of(&result.types[2])) < 1);
    run_result_free(&result);

    /* With the same claim, the form of a written watch does not matter. */
    const char *watch = "-- watch work_backlog: SELECT (SELECT count(*) FROM job WHERE state = 0)\n";
    result = run((struct queue){watch, POST, FIRST MOVE(0, 1) THIRD MOVE(0, 1), 1});
    assert_true(wait_ms_of(&result) < 55);
    run_result_free(&result);

    result = run((struct queue){"", POST, FIRST DELETE("lane = 1", "99" LOCK) THIRD DELETE("lane = 2", "99" LOCK), 1});
    assert_true(wait_ms_of(&result) > 80); /* a lane has only its own type */
    run_result_free(&result);
}

static void a_narrow_claim_shortens_the_wait_of_a_wide_one(void **state) {
    (void)state;
#define LANE         " AND lane = 1"
#define TAKE(test)   SET("state = 1", "state = 0" test, "99" LOCK)
#define KIND         " AND CASE lane WHEN 1 THEN 'bulk' ELSE 'mail' END"
#define COUNT(query) "-- watch work_backlog: SELECT " query "\n"
    static const struct {
        const char *setup, *work;
        bool is_shortened;
    } cases[] = {
        {"", FIRST TAKE("") BESIDE TAKE(LANE), true},
        {"", FIRST DELETE("state = 0", "99" LOCK) BESIDE DELETE("state = 0" LANE, "99" LOCK), true},
        {FLAGS, FIRST TAKE("") BESIDE RAISE(a, " AND state = 0" LANE), false}, /* it leaves the jobs in the backlog */
        /* A list of lanes is wider only if it has the narrow claim's lane. */
        {"", FIRST TAKE(" AND lane IN (1, 2)") BESIDE TAKE(LANE), true},
        {"", FIRST TAKE(" AND lane IN (2, 3)") BESIDE TAKE(LANE), false},
        {"", FIRST TAKE(" AND lane IN (0, 2)") BESIDE TAKE(LANE), false}, /* the 0 is that of another column */
        /* So is a range or a negation. */
        {"", FIRST TAKE(" AND lane >= 0") BESIDE TAKE(LANE), true},
        {"", FIRST TAKE(" AND lane <= 5") BESIDE TAKE(" AND lane < 2"), true},
        {"", FIRST TAKE(" AND lane >= 1") BESIDE TAKE(" AND lane > 1"), true},
        {"", FIRST TAKE(" AND lane > 1") BESIDE TAKE(LANE), false},
        {"", FIRST TAKE(" AND lane >= 2") BESIDE TAKE(" AND lane < 2"), false},
        {"", FIRST TAKE(" AND lane <> 7") BESIDE TAKE(LANE), true},
        {"", FIRST TAKE(" AND lane <> 1") BESIDE TAKE(" AND lane <> 2"), false},
        {"", FIRST TAKE(" AND lane NOT IN (7, 8)") BESIDE TAKE(LANE), true},
        {"", FIRST TAKE(" AND lane NOT IN (1, 8)") BESIDE TAKE(LANE), false},
        {"", FIRST TAKE(" AND lane IN (2, 3)") BESIDE TAKE(" AND lane < 2"), false},
        {"", FIRST TAKE(KIND " <> 'sms'") BESIDE TAKE(KIND " = 'bulk'"), true},
        {"", FIRST TAKE(KIND " <> 'bulk'") BESIDE TAKE(KIND " <> 'mail'"), false},
        /* A written watch decides which jobs the backlog has. */
        {WATCH, FIRST TAKE("") BESIDE TAKE(LANE), true},
        {COUNT("count(j.id)::int waiting FROM job j WHERE j.state = 0"), FIRST TAKE("") BESIDE TAKE(LANE), true},
        {COUNT("count(*) FROM job WHERE state = 0 AND lane = 2"), FIRST TAKE("") BESIDE TAKE(LANE), false},
        {COUNT("count(*) FILTER (WHERE lane = 2) FROM job WHERE state = 0"), FIRST TAKE("") BESIDE TAKE(LANE), false},
        {COUNT("sum(CASE lane WHEN 2 THEN 1 ELSE 0 END) FROM job WHERE state = 0"), FIRST TAKE("") BESIDE TAKE(LANE),
         false},
        {COUNT("(SELECT count(*) FROM job WHERE state = 0 AND lane = 2)"), FIRST TAKE("") BESIDE TAKE(LANE), false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        /* Half of the jobs wait 105 ms for the slow type. The other half wait as long, or 5 ms. */
        struct run_result result = run((struct queue){cases[i].setup, POST, cases[i].work, 1});
        assert_near(wait_ms_of(&result.types[1]), cases[i].is_shortened ? 55 : 105, 20);
        run_result_free(&result);
    }
}

static void a_filter_on_the_taken_rows_makes_their_count_doubtful(void **state) {
    (void)state;
    static const struct {
        const char *outer;
        bool shows_jobs;
    } cases[] = {
        {"INSERT INTO other (lane) SELECT lane FROM d WHERE lane = 1", false},
        {"SELECT d.id FROM d JOIN job ON job.id = 1 WHERE d.lane = 1", false},
        {"SELECT id FROM d WHERE lane > 0", true}, /* the posted rows confirm the count */
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(work);
        text_add(&work, "WITH d AS (UPDATE job SET state = 1 WHERE id IN %s RETURNING id, lane) %s;\n",
                 PICK("state = 0", "9" LOCK), cases[i].outer);
        struct run_result result = run((struct queue){"", POST, work.bytes, 1});
        assert_near(count_jobs(&result), cases[i].shows_jobs ? (double)result.types[0].commits : 0, 5);
        assert_true(isnan(wait_ms_of(&result)) != cases[i].shows_jobs);
        run_result_free(&result);
    }

    /* A WHERE that only fetches further data needs no confirmation, so the worker may have one of two lanes. */
#define FETCH(outer)                                                                  \
    "WITH d AS (UPDATE job SET state = 1 WHERE id IN " PICK("state = 0 AND lane = 1", \
                                                            "9" LOCK) " RETURNING id) " outer ";\n"
    static const char *const fetches[] = {FETCH("SELECT d.id FROM d, job WHERE job.id = 1"),
                                          FETCH("SELECT * FROM job WHERE id IN (SELECT id FROM d)")};
    for (size_t i = 0; i < sizeof fetches / sizeof *fetches; i++) {
        struct run_result result = run((struct queue){"", POST, fetches[i], 1});
        assert_near(count_jobs(&result), (double)result.types[0].commits / 2, 20);
        run_result_free(&result);
    }
}

/* Only a server can run the function, so this test sets the tie itself. */
static void a_stored_function_leaves_the_wait_undecided(void **state) {
    (void)state;
    struct run_result result = run((struct queue){FLAGS, POST, FIRST RAISE(a, "") THIRD RAISE(b, ""), 1});
    assert_true(metric_of_result(&result, "job_wait_ms") > 0);
    result.types[1].jobs.ties.unknown = job_ties_bit(2);
    assert_true(isnan(metric_of_result(&result, "job_wait_ms")));
    run_result_free(&result);
}

static void add_stage(struct stream *stream, int from, int to, struct text *work) {
    const char *lock = draw(stream, 0, 1) == 1 ? LOCK : "";
    if (draw(stream, 0, 1) == 1) {
        text_add(work, SET("state = %d", "state = %d", "%d%s"), to, from, draw(stream, 1, 4), lock);
    } else {
        text_add(work, "SELECT id FROM job WHERE state = %d LIMIT 1%s", from, lock);
        text_add(work, IF_FOUND("\\sleep %d ms\nUPDATE job SET state = %d WHERE id = :id;"), draw(stream, 0, 9), to);
    }
}

/* The finished rows of the set-up are no jobs, so the limit omits them. */
static void no_more_jobs_are_taken_than_posted_seeded_or_put_back(void **state) {
    (void)state;
    double all_jobs = 0, all_rows = 0;
    for (uint64_t number = 1; number <= 30; number++) {
        struct stream stream;
        stream_open_one(&stream, test_seed(number), 0);
        SCOPED_TEXT(setup);
        SCOPED_TEXT(post);
        SCOPED_TEXT(work);

        int seeded = 40 * draw(&stream, 0, 1), stages = draw(&stream, 1, 3), tables = draw(&stream, 1, 2);
        text_add(&setup, "INSERT INTO job (state) SELECT 0 FROM generate_series(1, %d);\n", seeded);
        text_add(&setup, "%s%s", draw(&stream, 0, 1) == 1 ? HISTORY : "", draw(&stream, 0, 2) == 0 ? WATCH : "");
        text_add(&post, "%s", tables == 2 ? POST_BOTH : POST);
        for (int stage = 0; stage < stages; stage++) {
            add_stage(&stream, stage, stage + 1 < stages ? stage + 1 : 9, &work);
        }
        text_add(&work, "%s", tables == 2 ? DELETE_OTHER("1") : "");

        int ending = draw(&stream, 0, 4);
        int puts_back = 0;
        if (ending == 0) {
            text_add(&work, DELETE("state = 9", "%d" LOCK), draw(&stream, 1, 20));
        } else if (ending == 1) {
            add_stage(&stream, 9, 10, &work);
        } else if (ending == 2) {
            text_add(&work, BESIDE DELETE("state = 9", "%d" LOCK), draw(&stream, 1, 20));
        } else if (ending == 3) {
            puts_back = 1; /* at most one row for each commit */
            text_add(&post, "UPDATE job SET state = 0 WHERE id = (SELECT max(id) FROM job WHERE state = 9);\n");
        }

        struct run_result result = run((struct queue){setup.bytes, post.bytes, work.bytes, draw(&stream, 1, 8)});
        /* A transaction of `post` may be unfinished at the end. */
        double posts = (double)result.types[0].commits + 1;
        double rows = posts * (tables + puts_back) + seeded, jobs = count_jobs(&result);
        run_result_free(&result);
        if (jobs > rows) {
            fail_msg("seed %" PRIu64 ": %g jobs from %g rows\n%s%s%s", test_seed(number), jobs, rows, setup.bytes,
                     post.bytes, work.bytes);
        }
        all_jobs += jobs;
        all_rows += rows;
    }
    assert_true(all_jobs > all_rows / 2);
}

TEST_GROUP(sql_stages, cmocka_unit_test(a_filter_on_the_taken_rows_makes_their_count_doubtful),
           cmocka_unit_test(the_jobs_are_the_posted_rows),
           cmocka_unit_test(types_on_one_table_count_a_backlog_and_a_job_once),
           cmocka_unit_test(the_sql_says_which_types_a_job_passes_in_turn),
           cmocka_unit_test(a_type_that_puts_few_jobs_back_adds_no_wait),
           cmocka_unit_test(types_with_one_claim_share_their_wait),
           cmocka_unit_test(a_narrow_claim_shortens_the_wait_of_a_wide_one),
           cmocka_unit_test(a_stored_function_leaves_the_wait_undecided),
           cmocka_unit_test(no_more_jobs_are_taken_than_posted_seeded_or_put_back))
