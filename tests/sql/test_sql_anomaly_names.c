/* test_sql_anomaly_names.c - a schedule and the same steps in SQL get the same name for their anomaly.
 *
 * The judge names the first, and the certifier the second. Where two names fit, they may choose differently. */
#include <string.h>

#include "sim/core/base/random/random.h"
#include "sim/core/cc/cc.h"
#include "sim/core/cc/product.h"
#include "sim/schedules/judge/findings.h"
#include "sim/sql/play/sql_play.h"
#include "sim/sql/show/sql_words.h"
#include "tests/support/harness.h"
#include "tests/support/trial.h"

constexpr unsigned TXNS_MAX = 3;
constexpr uint64_t SCHEDULES = 600;

struct twin_steps {
    struct text schedule, sql;
    unsigned value, new_rows;
};

static void add_access(struct stream *stream, unsigned txn, bool has_scans, struct twin_steps *steps) {
    uint64_t kind = stream_below(stream, 20);
    unsigned row = (unsigned)stream_below(stream, 2);
    unsigned value = ++steps->value;
    if (has_scans && kind < 5) {
        text_add(&steps->schedule, "q%u(P) ", txn);
        text_add(&steps->sql, "T%u: SELECT * FROM t WHERE v > 5;\n", txn);
    } else if (has_scans && kind < 9) {
        unsigned new_row = steps->new_rows++;
        text_add(&steps->schedule, "i%u(%c,%u) ", txn, "abcdefghjklm"[new_row], value);
        text_add(&steps->sql, "T%u: INSERT INTO t VALUES (%u, %u);\n", txn, 3 + new_row, value);
    } else if (stream_below(stream, 2) == 0) {
        text_add(&steps->schedule, "r%u(%c) ", txn, "xy"[row]);
        text_add(&steps->sql, "T%u: SELECT * FROM t WHERE id = %u;\n", txn, row + 1);
    } else {
        text_add(&steps->schedule, "w%u(%c,%u) ", txn, "xy"[row], value);
        text_add(&steps->sql, "T%u: UPDATE t SET v = %u WHERE id = %u;\n", txn, value, row + 1);
    }
}

/* Two or three transactions of one to four accesses each. All of them commit. */
static struct twin_steps draw_steps(uint64_t seed) {
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = seed});
    struct twin_steps steps = {.value = 10};
    text_add(&steps.schedule, "init x=0 y=0\npred P: v>5\n");
    text_add(&steps.sql, "CREATE TABLE t (id int PRIMARY KEY, v int);\nINSERT INTO t VALUES (1, 0), (2, 0);\n");

    bool has_scans = stream_below(&stream, 3) == 0;
    unsigned txns = 2 + (unsigned)stream_below(&stream, TXNS_MAX - 1);
    uint64_t left[TXNS_MAX] = {0};
    for (unsigned i = 0; i < txns; i++) {
        left[i] = 2 + stream_below(&stream, 4);
        text_add(&steps.sql, "T%u: BEGIN;\n", i + 1);
    }

    for (unsigned live = txns; live > 0;) {
        unsigned i = (unsigned)stream_below(&stream, txns);
        if (left[i] == 0) {
            continue;
        }
        left[i]--;
        if (left[i] > 0) {
            add_access(&stream, i + 1, has_scans, &steps);
            continue;
        }
        text_add(&steps.schedule, "c%u ", i + 1);
        text_add(&steps.sql, "T%u: COMMIT;\n", i + 1);
        live--;
    }
    return steps;
}

/* Adds the name without its codes, or nothing if the play is serializable. */
static void add_name_of_schedule(const char *algorithm, const char *schedule, struct text *out) {
    struct trial_play trial;
    trial_open(&trial, algorithm, schedule);
    SCOPED_TEXT(name);
    if (findings_name_cycle(&trial.play.verdict, &name)) {
        name.bytes[strcspn(name.bytes, "(")] = '\0';
        text_add(out, "%s", text_trim(name.bytes));
    }
    trial_close(&trial);
}

static void add_name_of_sql(const char *algorithm, const struct text *file, struct text *out) {
    struct sql_script script;
    struct sql_mistake mistake = {0};
    struct sql_play_request request = {.script = &script, .algorithm = cc_find(algorithm)};
    assert_true(
        sql_script_read(&script, file->bytes, file->length, product_dialect(request.algorithm, NULL), &mistake));

    struct sql_play play;
    assert_true(sql_play_run(&play, &request, &mistake));
    sql_anomaly_add_name(&play, out);
    sql_play_free(&play);
    sql_script_free(&script);
}

static void nine_of_ten_anomalies_have_the_same_name(void **state) {
    (void)state;
    static const char *const algorithms[] = {"mvcc-rc", "si", "postgres-rc"};
    size_t anomalies = 0, same = 0;
    for (uint64_t seed = 1; seed <= SCHEDULES; seed++) {
        struct twin_steps steps = draw_steps(seed);
        for (size_t i = 0; i < sizeof algorithms / sizeof *algorithms; i++) {
            SCOPED_TEXT(of_schedule);
            SCOPED_TEXT(of_sql);
            add_name_of_schedule(algorithms[i], steps.schedule.bytes, &of_schedule);
            add_name_of_sql(algorithms[i], &steps.sql, &of_sql);
            if (of_schedule.length == 0 && of_sql.length == 0) {
                continue;
            }
            anomalies++;
            if (strcmp(text_string(&of_schedule), text_string(&of_sql)) == 0) {
                same++;
            }
        }
        text_free(&steps.schedule);
        text_free(&steps.sql);
    }

    if (anomalies < 100 || 10 * same < 9 * anomalies) {
        fail_msg("%zu of %zu anomalies have the same name", same, anomalies);
    }
}

static void a_skew_needs_the_reads_of_a_client(void **state) {
    (void)state;
    static const struct trial trials[] = {
        {"postgres-rc", "r1(x) w2(x,5) w2(y,5) c2 w1(y,7) c1", "found G-single; no A5A; no A5B"},
        {"mysql", "r1(x) w2(x,5) w2(y,5) c2 w1(y,7) c1", "found G-single; no A5A; no A5B"},
        {"postgres-rc", "w1(z,@x) w2(x,5) w2(y,5) c2 w1(x,@y) c1", "found A5A"},
        {"si", "init x=0\npred P: v>0\nq1(P) r2(x) i2(z,1) w1(x,5) c1 c2", "found G2; no A5B"},
        {"si", "init x=0\npred P: v>0\nr2(x) q1(P) i2(z,1) w1(x,5) c1 c2", "found G2; no A5B"},
    };
    TRIAL_TRY(trials);
}

static void a_cycle_gets_its_common_name(void **state) {
    (void)state;
    static const char *const cases[][3] = {
        {"si", "w1(y) r1(x) w2(x) c1 r2(y) c2", "write skew"}, /* T2's write is still private when T1 commits */
        {"mvcc-rc", "r1(y) w2(y,2) c2 w3(y,3) c3 w1(y,1) c1", "lost update"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(name);
        add_name_of_schedule(cases[i][0], cases[i][1], &name);
        assert_string_equal(text_string(&name), cases[i][2]);
    }
}

TEST_GROUP(sql_anomaly_names, cmocka_unit_test(a_cycle_gets_its_common_name),
           cmocka_unit_test(nine_of_ten_anomalies_have_the_same_name),
           cmocka_unit_test(a_skew_needs_the_reads_of_a_client))
