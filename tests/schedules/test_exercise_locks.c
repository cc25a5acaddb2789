/* test_exercise_locks.c - compares the printed solutions on lock requests with a naive lock manager. It follows the
 * conventions of the sheet word for word, and has no queues. It checks the answer and each row of the lock table. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/schedules/homework/exercise_figure.h"
#include "tests/support/harness.h"

enum { TXNS = 7, STEPS = 32, LETTERS = 128 };

struct desk_step {
    char name[16], mode[4]; /* the mode of a commit is "c" */
    int txn, item;
    bool is_tried;
};
struct desk {
    struct desk_step steps[STEPS];
    int count;
    enum exercise_topic topic;
    const char *held[TXNS][LETTERS];
    const struct desk_step *waiting[TXNS];
    bool is_used[LETTERS], is_aborted[TXNS], has_waited;
};

static bool blocks(const struct desk *desk, int holder, const struct desk_step *step) {
    if (holder == step->txn || desk->held[holder][step->item] == NULL) {
        return false;
    }
    char pair[16];
    snprintf(pair, sizeof pair, " %s+%s ", desk->held[holder][step->item], step->mode);
    return strstr(" IS+IS IS+IX IS+S IS+SIX IX+IS IX+IX S+IS S+S SIX+IS ", pair) == NULL;
}

static void finish(struct desk *desk, int txn, bool aborts) {
    memset(desk->held[txn], 0, sizeof desk->held[txn]);
    desk->waiting[txn] = NULL;
    desk->is_aborted[txn] = aborts;
}

static void grant(struct desk *desk) {
    for (int txn = 1; txn < TXNS; txn++) {
        const struct desk_step *step = desk->waiting[txn];
        for (int holder = 1; step != NULL && holder < TXNS; holder++) {
            step = blocks(desk, holder, step) ? NULL : step;
        }
        if (step != NULL) {
            desk->held[txn][step->item] = step->mode;
            desk->waiting[txn] = NULL;
        }
    }
}

/* Returns the word that the row of the step must have. `named` gets a transaction that the row must name, if any. */
static const char *try_step(struct desk *desk, const struct desk_step *step, int *named) {
    if (step->item == 0) {
        finish(desk, step->txn, false);
        return "commits";
    }
    const char *word = "granted";
    desk->waiting[step->txn] = step;
    for (int holder = 1; holder < TXNS; holder++) {
        if (!blocks(desk, holder, step)) {
            continue;
        }
        *named = holder;
        if (desk->topic == EXERCISE_WAIT_DIE && holder < step->txn) {
            finish(desk, step->txn, true);
            return "dies";
        }
        if (desk->topic == EXERCISE_WOUND_WAIT && holder > step->txn) {
            finish(desk, holder, true);
            word = "wounds";
        } else {
            desk->has_waited = true;
            word = "waits";
        }
    }
    return word;
}

/* Removes the tags of a page. A cell begins with |, and a waiting request with ?. */
static void strip(char *page) {
    char *out = page;
    for (const char *at = page; *at != '\0'; at++) {
        int sign = *at != '<' ? *at : strncmp(at, "<td>", 4) == 0 ? '|' : strncmp(at, "<i ", 3) == 0 ? '?' : 0;
        at += *at == '<' ? strcspn(at, ">") : 0;
        if (sign != 0) {
            *out++ = (char)sign;
        }
    }
    *out = '\0';
}

static void check_cell(const struct desk *desk, int item, const char *cell) {
    size_t length = 0;
    for (int txn = 1; txn < TXNS; txn++) {
        char lock[32];
        if (desk->held[txn][item] != NULL) {
            length += (size_t)snprintf(lock, sizeof lock, "T%d %s ", txn, desk->held[txn][item]);
            assert_non_null(strstr(cell, lock));
        }
        if (desk->waiting[txn] != NULL && desk->waiting[txn]->item == item) {
            length += (size_t)snprintf(lock, sizeof lock, "?T%d %s ", txn, desk->waiting[txn]->mode);
            assert_non_null(strstr(cell, lock));
        }
    }
    assert_int_equal(strlen(cell), length);
}

static void check_row(struct desk *desk, struct desk_step *step, char **page) {
    char *row;
    do {
        row = strsep(page, "\n");
    } while (*row++ != '|' || strstr(row, "|postponed|") != NULL || strstr(row, "|skipped|") != NULL);
    assert_int_equal(strtol(strsep(&row, "|"), NULL, 10), step - desk->steps + 1);
    assert_string_equal(strsep(&row, "|"), step->name);
    int named = 0;
    const char *outcome = strsep(&row, "|");
    assert_ptr_equal(strstr(outcome, try_step(desk, step, &named)), outcome);
    assert_true(named == 0 || strchr(outcome, '0' + named) != NULL);
    step->is_tried = true;
    grant(desk);
    for (int item = 'A'; item <= 'Z'; item++) {
        if (desk->is_used[item]) {
            check_cell(desk, item, strsep(&row, "|"));
        }
    }
}

static void read_steps(struct desk *desk, char *line) {
    while (line != NULL) {
        struct desk_step *step = &desk->steps[desk->count++];
        const char *name = strsep(&line, " "), *number = strpbrk(name, "123456");
        snprintf(step->name, sizeof step->name, "%s", name);
        snprintf(step->mode, sizeof step->mode, "%.*s", (int)(number - name), name);
        step->txn = *number - '0';
        step->item = number[1] == '(' ? number[2] : 0;
        desk->is_used[step->item] = true;
    }
}

/* `page` begins with the schedule of a solution. Returns its yes or no. */
static bool check_solution(enum exercise_topic topic, char **page) {
    struct desk desk = {.topic = topic};
    read_steps(&desk, strsep(page, "\n"));
    char *answer = strsep(page, "\n");
    for (int i = 0; i < desk.count; i++) {
        struct desk_step *step = &desk.steps[i];
        if (step->is_tried || desk.waiting[step->txn] != NULL || desk.is_aborted[step->txn]) {
            continue;
        }
        if (topic == EXERCISE_INTENTION && step->item >= 'K') {
            assert_non_null(
                strstr(desk.held[step->txn][step->item < 'M' ? 'A' : 'B'], *step->mode == 'X' ? "IX" : "I"));
        }
        check_row(&desk, step, page);
        if (topic == EXERCISE_INTENTION && desk.has_waited) {
            assert_string_equal(strsep(&answer, ".") + strlen("No, because of "), step->name);
            return false;
        }
        i = -1;
    }
    assert_true(desk.has_waited || topic == EXERCISE_INTENTION);
    bool yes = strcmp(strsep(&answer, "."), "Yes") == 0;
    const char *aborted = yes ? "" : strsep(&answer, ".");
    assert_true(yes || strchr(aborted, 'T') != NULL);
    for (int txn = 1; txn < TXNS; txn++) {
        assert_null(desk.waiting[txn]);
        assert_int_equal(strchr(aborted, '0' + txn) != NULL, desk.is_aborted[txn]);
    }
    return yes;
}

static void check_sheet(uint64_t seed, int count, int txns, int requests) {
    struct exercise_sheet sheet = {0};
    struct text html = {0}, error = {0};
    assert_true(exercise_draw(&(struct exercise_request){seed, 7U << EXERCISE_WAIT_DIE, count, txns, requests}, &sheet,
                              &error));
    exercise_sheet_write_solutions(&sheet, EXERCISE_HTML, "", &html);
    strip(html.bytes);
    char *page = html.bytes;
    int yes = 0;
    for (int i = 0; i < count; i++) {
        page = strstr(page, "?\n") + 2;
        yes += check_solution(exercise_questions[sheet.items[i].kind].topic, &page);
        for (int k = 0; k < i; k++) {
            assert_memory_not_equal(sheet.items[i].steps, sheet.items[k].steps,
                                    (i - k < 14 ? 2 : 3) * sizeof(struct exercise_step));
        }
    }
    assert_true(abs(2 * yes - count) <= 3);
    vector_free(&sheet);
    text_free(&html);
}

static void lock_tables_agree_with_the_naive_lock_manager(void **state) {
    (void)state;
    for (uint64_t seed = test_seed(1); seed <= test_seed(test_long() ? 3 : 1); seed++) {
        check_sheet(seed, test_long() ? 300 : 90, 3, 8);
        check_sheet(seed, test_long() ? 150 : 30, 4, 12);
        check_sheet(seed, test_long() ? 50 : 14, 2, 6);
        check_sheet(seed, test_long() ? 50 : 6, 6, 20);
    }
}

static void half_of_the_locking_faults_or_more_are_late_locks(void **state) {
    (void)state;
    struct exercise_sheet sheet = {0};
    struct text error = {0};
    assert_true(exercise_draw(&(struct exercise_request){1, 1U << EXERCISE_LOCKING, 200, 3, 8}, &sheet, &error));
    int late = 0;
    for (size_t i = 0; i < sheet.count; i++) {
        struct exercise_solution solution;
        exercise_solve(&sheet.items[i], &solution);
        late += strstr(text_string(&solution.reason), "after it has released") != NULL;
        text_free(&solution.reason);
    }
    assert_in_range(late, 50, 75); /* of 100 */
    vector_free(&sheet);
}

static void tables_show_edges_locks_and_timestamps(void **state) {
    (void)state;
    static const char *const tables[][2] = {
        {"Exercise 1 (precedence graph)\nr2(x) w1(x)", "edge|because\nT2 -> T1|r2(x) before w1(x)\n"},
        {"Exercise 1 (timestamps)\nr2(x) w3(y) w1(x) r3(x)",
         "|request|answer|x|y\n1|r2(x)|accepted|<2> / 0|0 / 0\n"
         "2|w3(y)|accepted|2 / 0|0 / <3>\n3|w1(x)|<rejected>: 1 is less than R-TS|2 / 0|0 / 3\n"},
        {"Exercise 1 (wait-for graph)\nr2(x) w1(x) c1 c2",
         "|request|answer|locks on x\n1|r2(x)|granted|[T2 S] \n"
         "2|w1(x)|<waits> for T2|[T2 S] {T1 X} \n3|c1|postponed|[T2 S] {T1 X} \n4|c2|commits; T1 gets x|[T1 X] \n3|c1|commits|\n"},
        {"Exercise 1 (two phases)\nsl2(x) r2(x) u2(x) xl2(x) w2(x)",
         "|request|answer|locks on x\n1|sl2(x)|granted|[T2 S] \n"
         "3|u2(x)|released|\n4|xl2(x)|<too late>: after a release|[T2 X] \n"}};
    for (size_t i = 0; i < sizeof tables / sizeof tables[0]; i++) {
        struct exercise_sheet sheet = {0};
        struct exercise_solution solution;
        assert_true(exercise_sheet_read(&sheet, "sheet", tables[i][0], &(struct text){0}));
        exercise_solve(sheet.items, &solution);
        struct exercise_table table = exercise_table_of(sheet.items, &solution);
        assert_string_equal(table.rows.bytes, tables[i][1]);
        text_free(&table.rows);
        text_free(&solution.reason);
        vector_free(&sheet);
    }
}

TEST_GROUP(exercise_locks, cmocka_unit_test(half_of_the_locking_faults_or_more_are_late_locks),
           cmocka_unit_test(tables_show_edges_locks_and_timestamps),
           cmocka_unit_test(lock_tables_agree_with_the_naive_lock_manager))
