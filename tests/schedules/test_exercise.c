/* test_exercise.c - compares the printed solutions with a naive solver, which reads the printed sheet and follows the
 * conventions word for word. It shares no code with the judge, the player or the algorithms. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/schedules/homework/exercise_answer.h"
#include "sim/schedules/homework/exercise_figure.h"
#include "tests/support/harness.h"

enum { TXNS = 7, STEPS = 80, LETTERS = 128 };

struct paper_step {
    char name[8], op, item; /* op: r, w, c, s(l), x(l), u */
    int txn;
};
struct paper {
    char label[32];
    struct paper_step steps[STEPS];
    int count, txns;
};
struct paper_result {
    bool yes, has_wait, edges[TXNS][TXNS];
    char exact[32]; /* the only right evidence; empty if it is an order, a cycle or nothing */
};

static bool asks(const struct paper *paper, const char *label) { return strcmp(paper->label, label) == 0; }

static int find(const struct paper *paper, char op, int txn, char item) {
    for (int i = 0; i < paper->count; i++) {
        const struct paper_step *s = &paper->steps[i];
        if (s->txn == txn && (op == 0 || (s->op == op && s->item == item))) {
            return i;
        }
    }
    return -1;
}
static int start_of(const struct paper *paper, int txn) { return find(paper, 0, txn, 0); }
static int commit_of(const struct paper *paper, int txn) { return find(paper, 'c', txn, 0); }

static bool conflict(const struct paper_step *a, const struct paper_step *b) {
    return a->txn != b->txn && a->item == b->item && strchr("rw", a->op) != NULL && strchr("rw", b->op) != NULL &&
           (a->op == 'w' || b->op == 'w');
}

static bool has_cycle(const struct paper_result *result) {
    struct paper_result closure = *result;
    bool found = false;
    for (int k = 1; k < TXNS; k++) {
        for (int i = 0; i < TXNS * TXNS; i++) {
            closure.edges[i / TXNS][i % TXNS] |= closure.edges[i / TXNS][k] && closure.edges[k][i % TXNS];
        }
        found |= closure.edges[k][k];
    }
    return found;
}

static void add_txn(struct paper_result *result, int txn) {
    size_t length = strlen(result->exact);
    snprintf(result->exact + length, sizeof result->exact - length, "%sT%d", length > 0 ? " " : "", txn);
}

/* Whether step `i` breaks the question's rule, given the earlier step `k`. */
static bool breaks(const struct paper *paper, int k, int i) {
    const struct paper_step *a = &paper->steps[k], *b = &paper->steps[i];
    if (asks(paper, "timestamps")) {
        return conflict(a, b) && a->txn > b->txn;
    }
    if (asks(paper, "two phases")) {
        bool clash = strchr("sx", a->op) != NULL && a->item == b->item && (a->op == 'x' || b->op == 'x');
        return strchr("sx", b->op) != NULL &&
               (a->txn == b->txn ? a->op == 'u' : clash && find(paper, 'u', a->txn, a->item) > i);
    }
    if (asks(paper, "strict")) {
        return conflict(a, b) && a->op == 'w' && commit_of(paper, a->txn) > i;
    }
    const struct paper_step *read = asks(paper, "cascadeless") ? b : a;
    if (read->op != 'r' || (asks(paper, "recoverable") && (b->op != 'c' || b->txn != a->txn))) {
        return false;
    }
    for (const struct paper_step *write = read; write-- > paper->steps;) {
        if (write->op == 'w' && write->item == read->item) {
            return commit_of(paper, write->txn) > i;
        }
    }
    return false;
}

static void find_breach(const struct paper *paper, struct paper_result *result) {
    result->yes = true;
    for (int i = 0; i < paper->count; i++) {
        for (int k = 0; k < i && result->yes; k++) {
            if (breaks(paper, k, i)) {
                result->yes = false;
                snprintf(result->exact, sizeof result->exact, "%s", paper->steps[i].name);
            }
        }
    }
}

static void find_aborts(const struct paper *paper, char own, struct paper_result *result) {
    bool aborted[TXNS] = {0};
    for (int i = 0; i < paper->count; i++) {
        int txn = paper->steps[i].txn;
        for (int k = 0; paper->steps[i].op == 'c' && k < i; k++) {
            const struct paper_step *write = &paper->steps[k];
            int commit = commit_of(paper, write->txn);
            aborted[txn] |= write->op == 'w' && !aborted[write->txn] && commit < i && commit > start_of(paper, txn) &&
                            find(paper, own, txn, write->item) >= 0;
        }
        if (aborted[txn]) {
            add_txn(result, txn);
        }
    }
    result->yes = result->exact[0] == '\0';
}

/* Always runs the earliest step that can run. Afterwards, the edges are the remaining waits. */
static void run_locks(const struct paper *paper, struct paper_result *result) {
    bool done[STEPS] = {0};
    for (bool has_run = true; has_run;) {
        bool blocked[TXNS] = {0};
        has_run = false;
        memset(result->edges, 0, sizeof result->edges);
        for (int i = 0; i < paper->count && !has_run; i++) {
            const struct paper_step *step = &paper->steps[i];
            if (done[i] || blocked[step->txn]) {
                continue;
            }
            for (int k = 0; k < paper->count; k++) {
                int holder = paper->steps[k].txn;
                if (done[k] && !done[commit_of(paper, holder)] && conflict(&paper->steps[k], step)) {
                    result->has_wait = blocked[step->txn] = result->edges[step->txn][holder] = true;
                }
            }
            has_run = done[i] = !blocked[step->txn];
            if (has_run && step->op == 'c') {
                add_txn(result, step->txn);
            }
        }
    }
    result->yes = has_cycle(result);
    if (result->yes) {
        result->exact[0] = '\0';
    }
}

static struct paper_result solve(const struct paper *paper) {
    struct paper_result result = {0};
    for (int i = 0; i < paper->count; i++) {
        for (int k = 0; k < paper->count; k++) {
            const struct paper_step *a = &paper->steps[i], *b = &paper->steps[k];
            if (conflict(a, b) && asks(paper, "dependency graph")) {
                assert_true(a->op != b->op);
                result.edges[a->txn][b->txn] |= a->op == 'w' ? commit_of(paper, a->txn) < start_of(paper, b->txn)
                                                             : commit_of(paper, b->txn) > start_of(paper, a->txn);
            } else if (conflict(a, b) && i < k) {
                result.edges[a->txn][b->txn] = true;
            }
        }
    }
    if (asks(paper, "precedence graph") || asks(paper, "dependency graph")) {
        result.yes = !has_cycle(&result);
    } else if (asks(paper, "wait-for graph")) {
        run_locks(paper, &result);
    } else if (asks(paper, "backward validation") || asks(paper, "first committer")) {
        find_aborts(paper, asks(paper, "first committer") ? 'w' : 'r', &result);
    } else {
        find_breach(paper, &result);
    }
    return result;
}

static bool wants_cycle(const struct paper *paper, bool yes) {
    return strstr(paper->label, "graph") != NULL && yes == asks(paper, "wait-for graph");
}
static bool wants_order(const struct paper *paper, bool yes) {
    return yes && (asks(paper, "precedence graph") || asks(paper, "dependency graph") || asks(paper, "two phases"));
}

/* `digits` are transactions. A cycle does not repeat its first one. */
static bool is_valid(const struct paper *paper, const struct paper_result *result, const char *digits) {
    int count = (int)strlen(digits);
    bool is_cycle = wants_cycle(paper, result->yes), valid = is_cycle ? count > 1 : count == paper->txns;
    for (int i = 0; i < count; i++) {
        valid &= !is_cycle || result->edges[digits[i] - '0'][digits[(i + 1) % count] - '0'];
        for (int k = 0; k < i && !is_cycle; k++) {
            valid &= digits[i] != digits[k] && !result->edges[digits[i] - '0'][digits[k] - '0'];
        }
    }
    return valid;
}

/* Reads the next exercise of a sheet in Markdown, and returns the text after it. */
static const char *read_paper(const char *at, struct paper *paper) {
    *paper = (struct paper){0};
    at = strstr(at, "**Exercise ");
    assert_int_equal(sscanf(strchr(at, '('), "(%31[^)]", paper->label), 1);
    for (at = strchr(at, '`') + 1; at[-1] != '`' || paper->count == 0; at += strcspn(at, " `") + 1) {
        struct paper_step *step = &paper->steps[paper->count++];
        snprintf(step->name, sizeof step->name, "%.*s", (int)strcspn(at, " `"), at);
        const char *number = strpbrk(step->name, "123456");
        step->op = step->name[0];
        step->txn = *number - '0';
        step->item = number[1] == '(' ? number[2] : '\0';
        paper->txns = step->txn > paper->txns ? step->txn : paper->txns;
    }
    return at;
}

static const char *check_solution(const char *at, const struct paper *paper, const struct paper_result *result) {
    char line[80], digits[16] = "";
    at = strstr(at, "\n**") + 3;
    snprintf(line, sizeof line, "%.*s", (int)(strstr(at, ".**") - at), at);
    assert_int_equal(strstr(line, ". yes") != NULL, result->yes);
    const char *evidence = strchr(line, ',') != NULL ? strchr(line, ',') + 2 : "";
    if (!wants_cycle(paper, result->yes) && !wants_order(paper, result->yes)) {
        assert_string_equal(evidence, result->exact);
        if (*evidence >= 'a') { /* the reason begins with the transaction of the step */
            assert_int_equal(strstr(at, ".** T")[strlen(".** T")], *strpbrk(evidence, "123456"));
        }
        return at;
    }
    for (size_t count = 0; (evidence = strchr(evidence, 'T')) != NULL;) {
        digits[count++] = *++evidence;
    }
    if (wants_cycle(paper, result->yes)) {
        assert_int_equal(digits[0], digits[strlen(digits) - 1]);
        digits[strlen(digits) - 1] = '\0';
    }
    assert_true(is_valid(paper, result, digits));
    return at;
}

static void check_not_trivial(const struct paper *paper, const struct paper_result *result) {
    bool conflicts[TXNS] = {0}, overlaps[TXNS] = {0}, is_near_miss = false;
    for (int i = 0; i < paper->count; i++) {
        for (int k = 0; k < paper->count; k++) {
            const struct paper_step *a = &paper->steps[i], *b = &paper->steps[k];
            conflicts[a->txn] |= conflict(a, b);
            if (a->txn != b->txn && start_of(paper, a->txn) < k && k < i) {
                overlaps[a->txn] = overlaps[b->txn] = true;
            }
        }
        if (i > 0 && (paper->steps[i].txn != paper->steps[i - 1].txn || asks(paper, "two phases"))) {
            struct paper other = *paper;
            other.steps[i] = paper->steps[i - 1];
            other.steps[i - 1] = paper->steps[i];
            is_near_miss = is_near_miss || solve(&other).yes != result->yes;
        }
    }
    for (int txn = 1; txn <= paper->txns; txn++) {
        assert_true(conflicts[txn] && overlaps[txn]);
    }
    assert_true(asks(paper, "wait-for graph") ? is_near_miss && result->has_wait : is_near_miss || !result->yes);
}

/* Adds the schedule with names in order of first appearance. */
static void add_renamed(const struct paper *paper, struct text *out) {
    char names[LETTERS] = {0}, next = 'a';
    for (int i = 0; i < paper->count; i++) {
        const struct paper_step *step = &paper->steps[i];
        char *txn = &names[step->txn], *item = &names[(int)step->item];
        *txn = *txn != 0 ? *txn : next++;
        *item = *item != 0 ? *item : next++;
        text_add(out, "%c%c%c", step->op, *txn, *item);
    }
}

static struct exercise_sheet drawn(uint64_t seed, int count, int txns, int accesses) {
    unsigned topics = (1U << (txns == 2 ? EXERCISE_SNAPSHOTS : EXERCISE_WAIT_DIE)) - 1;
    struct exercise_sheet sheet = {0};
    struct text error = {0};
    assert_true(exercise_draw(&(struct exercise_request){seed, topics, count, txns, accesses}, &sheet, &error));
    assert_int_equal(sheet.count, count);
    return sheet;
}

static void check_sheet(uint64_t seed, int count, int txns, int accesses) {
    struct exercise_sheet sheet = drawn(seed, count, txns, accesses);
    struct text questions = {0}, solutions = {0}, seen = {0}, shape = {0};
    exercise_sheet_write(&sheet, EXERCISE_MARKDOWN, &questions);
    exercise_sheet_write_solutions(&sheet, EXERCISE_MARKDOWN, "", &solutions);
    const char *question = questions.bytes, *solution = solutions.bytes;
    int yes = 0, changes = 0;
    for (int i = 0, last = 0; i < count; i++) {
        struct paper paper;
        question = read_paper(question, &paper);
        struct paper_result result = solve(&paper);
        assert_int_equal(paper.txns, txns);
        solution = check_solution(solution, &paper, &result);
        check_not_trivial(&paper, &result);
        text_clear(&shape);
        text_add(&shape, "<");
        add_renamed(&paper, &shape);
        text_add(&shape, ">");
        assert_null(strstr(text_string(&seen), shape.bytes));
        text_add(&seen, "%s", shape.bytes);
        yes += result.yes;
        changes += result.yes != last;
        last = result.yes;
    }
    assert_true(abs(2 * yes - count) <= 3);
    assert_in_range(changes, count / 4, 3 * count / 4); /* neither sorted nor alternating */
    vector_free(&sheet);
    text_free(&questions);
    text_free(&solutions);
    text_free(&seen);
    text_free(&shape);
}

static void solutions_agree_with_the_naive_solver(void **state) {
    (void)state;
    for (uint64_t seed = test_seed(1); seed <= test_seed(test_long() ? 2 : 1); seed++) {
        check_sheet(seed, test_long() ? 600 : 140, 3, 8);
        check_sheet(seed, test_long() ? 200 : 56, 4, 10);
        check_sheet(seed, test_long() ? 150 : 50, 2, 6);
        check_sheet(seed, test_long() ? 50 : 21, 6, 20);
    }
}

static enum exercise_mark mark_of(const struct exercise *exercise, const char *text) {
    struct exercise copy = *exercise;
    copy.number = 1;
    struct exercise_answer answer = {0};
    struct exercise_solution solution;
    struct text why = {0};
    exercise_answers_read(&(struct exercise_sheet){&copy, 1, 1}, "answers", text, &answer, &why);
    exercise_solve(exercise, &solution);
    enum exercise_mark mark = exercise_mark(exercise, &solution, &answer, &why);
    assert_true(mark == MARK_MISSING || (why.length == 0) == (mark == MARK_RIGHT));
    text_free(&solution.reason);
    text_free(&why);
    return mark;
}

static bool is_right_list(const struct paper *paper, const struct paper_result *result, const char *digits) {
    if (wants_cycle(paper, result->yes) || wants_order(paper, result->yes)) {
        return is_valid(paper, result, digits);
    }
    bool is_right = strlen(digits) == (strlen(result->exact) + 1) / 3;
    for (size_t i = 0; is_right && digits[i] != '\0'; i++) {
        is_right = asks(paper, "wait-for graph") ? result->exact[3 * i + 1] == digits[i]
                                                 : strchr(result->exact, digits[i]) != NULL;
    }
    return is_right;
}

/* Marks every list of different transactions that begins with `digits`. */
static void mark_lists(const struct exercise *exercise, const struct paper *paper, const struct paper_result *result,
                       const char *digits) {
    for (int txn = 1; txn <= paper->txns; txn++) {
        if (strchr(digits, '0' + txn) != NULL) {
            continue;
        }
        char longer[16];
        snprintf(longer, sizeof longer, "%.8s%c", digits, '0' + txn);
        struct text answer = {0};
        text_add(&answer, "1. %s", result->yes ? "yes" : "no");
        for (const char *digit = longer; *digit != '\0'; digit++) {
            text_add(&answer, " T%c", *digit);
        }
        assert_int_equal(mark_of(exercise, answer.bytes),
                         is_right_list(paper, result, longer) ? MARK_RIGHT : MARK_PARTLY);
        text_free(&answer);
        mark_lists(exercise, paper, result, longer);
    }
}

static void the_marker_accepts_exactly_the_valid_lists_and_steps(void **state) {
    (void)state;
    struct exercise_sheet sheet = drawn(5, 70, 4, 10);
    struct text questions = {0};
    exercise_sheet_write(&sheet, EXERCISE_MARKDOWN, &questions);
    const char *question = questions.bytes;
    for (const struct exercise *exercise = sheet.items; exercise < sheet.items + sheet.count; exercise++) {
        struct paper paper;
        question = read_paper(question, &paper);
        struct paper_result result = solve(&paper);
        bool wants_list = wants_cycle(&paper, result.yes) || wants_order(&paper, result.yes) || result.exact[0] == 'T';
        assert_int_equal(mark_of(exercise, result.yes ? "1 no" : "1 yes"), MARK_WRONG);
        assert_int_equal(mark_of(exercise, result.yes ? "1 yes" : "1 no"),
                         wants_list || result.exact[0] != '\0' ? MARK_PARTLY : MARK_RIGHT);
        if (wants_list) {
            mark_lists(exercise, &paper, &result, "");
        }
        for (int i = 0; !wants_list && !result.yes && i < paper.count; i++) {
            char answer[32];
            snprintf(answer, sizeof answer, "1 no %s", paper.steps[i].name);
            assert_int_equal(mark_of(exercise, answer),
                             strcmp(paper.steps[i].name, result.exact) == 0 ? MARK_RIGHT : MARK_PARTLY);
        }
    }
    vector_free(&sheet);
    text_free(&questions);
}

static void every_format_is_read_back(void **state) {
    (void)state;
    struct exercise_sheet sheet = drawn(2, 21, 5, 16);
    for (int format = 0; format < EXERCISE_FORMATS; format++) {
        struct text text = {0}, error = {0};
        struct exercise_sheet copy = {0};
        exercise_sheet_write(&sheet, (enum exercise_format)format, &text);
        assert_true(exercise_sheet_read(&copy, "sheet", text.bytes, &error));
        assert_int_equal(copy.count, sheet.count);
        for (size_t i = 0; i < sheet.count; i++) {
            assert_int_equal(copy.items[i].kind, sheet.items[i].kind);
            assert_int_equal(copy.items[i].count, sheet.items[i].count);
            assert_memory_equal(copy.items[i].steps, sheet.items[i].steps,
                                (size_t)sheet.items[i].count * sizeof(struct exercise_step));
        }
        vector_free(&copy);
        text_free(&text);
    }
    vector_free(&sheet);
}

#define ORDER    "Exercise 1 (precedence graph)\nr1(z) r2(x) w1(x) w3(x)"
#define CYCLE    "Exercise 1 (precedence graph)\nr1(x) w2(x) w3(x) w3(y) r1(y)"
#define DIRTY    "Exercise 1 (cascadeless)\nw1(x) r2(x) c1 c2"
#define CLEAN    "Exercise 1 (cascadeless)\nw1(x) r2(y) c1 r2(x) c2"
#define DEADLOCK "Exercise 1 (wait-for graph)\nr1(x) r2(y) w1(y) w2(x) c1 c2"
#define WAIT     "Exercise 1 (wait-for graph)\nr1(x) r2(y) w1(y) c1 c2"
#define COMMIT   "Exercise 1 (backward validation)\nw1(x) w2(x) w3(x) c1 c2 c3"
#define DIES     "Exercise 1 (wait-die)\nS1(A) S2(A) X3(A) c1 c2 c3"
#define WOUNDS   "Exercise 1 (wound-wait)\nS2(A) X1(A) c1 c2"
#define MODES    "Exercise 1 (intention locks)\nIX1(A) IS2(A) SIX3(A) c1 c2 c3"
#define ABORT    "Exercise 1 (first committer)\nw1(x) w2(x) c1 c2"

static const struct {
    const char *sheet, *answer;
    enum exercise_mark mark;
} cases[] = {
    {ORDER, "1) Yes: T2, T1, T3.", MARK_RIGHT},
    {ORDER, "1 T2->T1->T3", MARK_RIGHT},
    {ORDER, "yes T2T1T3", MARK_RIGHT},
    {ORDER, "\xef\xbc\x91\xef\xbc\x8eyes T2 T1 T\xef\xbc\x93", MARK_RIGHT},
    {ORDER,
     "\xef\xbb\xbf"
     "1;y;2 1 3\r\n",
     MARK_RIGHT},
    {ORDER, "Name: Ann\n1 May\nExercise 1 (precedence graph):\nyes\n$T_2 \\to T_{1} \\to T_3$\nT1!", MARK_RIGHT},
    {ORDER, "| 1 | yes | T\xe2\x82\x82 \xe2\x86\x92 T\xe2\x82\x81 \xe2\x86\x92 T\xe2\x82\x83 |", MARK_RIGHT},
    {ORDER, "1. yes, no cycle: T2 then T1 then T3 because T2 reads x first", MARK_RIGHT},
    {ORDER, "1. yes T2 T1 T3 (the graph has no cycle)", MARK_RIGHT},
    {ORDER, "1. no cycle, so yes: T2 T1 T3", MARK_RIGHT},
    {ORDER, "1. no cycle: T2 T1 T3", MARK_UNCLEAR},
    {ORDER, "1. yes T2 T1 T3 or T1 T2 T3", MARK_UNCLEAR},
    {ORDER, "1. yes T3 <- T1 <- T2", MARK_UNCLEAR},
    {ORDER, "1. yes T2 T1 T3\n1. no T1 T2", MARK_UNCLEAR},
    {ORDER, "1. yes/no", MARK_UNCLEAR},
    {ORDER, "1. yes T2 T1 T33", MARK_PARTLY},
    {ORDER, "1. yes T2 T1 T3 T2", MARK_PARTLY},
    {ORDER, "1.", MARK_MISSING},
    {CYCLE, "1. No, cycle T1,T3,T1", MARK_RIGHT},
    {CYCLE, "1. no cycle T1 T3 T1", MARK_RIGHT},
    {CYCLE, "Q1: not serializable: T1->T2, T2->T3, T3->T1", MARK_RIGHT},
    {CYCLE, "1 T3 T1 T3", MARK_RIGHT},
    {CYCLE, "1 cycle T1 T3", MARK_RIGHT},
    {CYCLE, "1 no, T1 <-> T3", MARK_RIGHT},
    {CYCLE, "1 T1 T3", MARK_WRONG},
    {CYCLE, "1 no T1 T3 T2 T1", MARK_PARTLY},
    {DIRTY, "1. No, R2[X] reads what T1 wrote in w1(x)", MARK_RIGHT},
    {DIRTY, "1. no, step 2", MARK_RIGHT},
    {DIRTY, "1. r_2(x)", MARK_RIGHT},
    {DIRTY, "1. no, w1(x) is read by r2(x)", MARK_UNCLEAR},
    {CLEAN, "1. yes, T2 does not read x until T1 has committed", MARK_RIGHT},
    {DEADLOCK, "1. Deadlock: T1 waits for T2, T2 waits for T1", MARK_RIGHT},
    {WAIT, "1. no deadlock, c2 c1", MARK_RIGHT},
    {ABORT, "1. No, T2 aborts because T1 commits first", MARK_RIGHT},
    {ABORT, "1. No, only T2 commits", MARK_PARTLY},
    {ABORT, "1. no aborts", MARK_WRONG},
    {ABORT, "1. no aborts\nT2", MARK_UNCLEAR},
    {COMMIT, "1. No aborts", MARK_RIGHT},
    {COMMIT, "1. No rollback", MARK_RIGHT},
    {COMMIT, "1. All commit, no waits", MARK_RIGHT},
    {COMMIT, "1. There are no rollbacks.", MARK_RIGHT},
    {DIES, "1. T1 waits, T3 dies", MARK_RIGHT},
    {DIES, "1. T1 waits for T2, T3 dies", MARK_RIGHT},
    {DIES, "1. T3 waits, T1 dies", MARK_WRONG},
    {DIES, "1. T1 waits for T2 and T3 dies", MARK_UNCLEAR},
    {ABORT, "1. no aborted\nT2", MARK_RIGHT},
    {ABORT, "1. All commit?\nno, T2", MARK_RIGHT},
    {CLEAN, "1. No step breaks the rule", MARK_UNCLEAR},
    {CYCLE, "1. It isn't serializable: T1 T3", MARK_RIGHT},
    {CLEAN, "1. Is the schedule cascadeless? If not, give the first\nstep that breaks the rule.\nyes", MARK_RIGHT},
    {DIRTY, "1. W1(x), R2(x), C1, C2\nno r2(x)", MARK_RIGHT},
    {ORDER, "Answer,Exercise\n\"yes, T2, T1, T3\",1", MARK_RIGHT},
    {ORDER, ";Student;Exercise no.;Order\n0;2718;1;2 1 3", MARK_RIGHT},
    {ORDER, "| Name | Answer | # |\n|-|-|-|\n| No | yes T2 T1 T3 | 1 |", MARK_RIGHT},
    {ORDER, "Exercise sheet, Ann\n1. 2, 1, 3", MARK_RIGHT},
    {ABORT, "1. No, T1 commits and T2 aborts", MARK_RIGHT},
    {COMMIT, "1. all commit", MARK_RIGHT},
    {COMMIT, "All three transactions will commit.", MARK_RIGHT},
    {COMMIT, "1. T1, T2 and T3 all commit because nothing is read", MARK_RIGHT},
    {COMMIT, "1. No transaction is aborted", MARK_RIGHT},
    {COMMIT, "1. aborted: none", MARK_RIGHT},
    {COMMIT, "1. not all commit", MARK_WRONG},
    {COMMIT, "1. T1 and T2 commit", MARK_UNCLEAR},
    {COMMIT, "1. T1 and T2 commit, T3 aborts", MARK_WRONG},
    {DIES, "1. T1 and T2 commit, T3 aborts", MARK_RIGHT},
    {DIES, "1. committed: T1, T2; aborted: T3", MARK_RIGHT},
    {DIES, "1. T3 dies, the others commit", MARK_RIGHT},
    {DIES, "1. T3 does not commit", MARK_RIGHT},
    {DIES, "1. all commit except T3", MARK_RIGHT},
    {DIES, "1. no abort T3", MARK_RIGHT},
    {DIES, "1. T3 dies at X3(A)", MARK_RIGHT},
    {DIES, "1. all commit", MARK_WRONG},
    {DIES, "1. no, T1 and T3 commit, T2 aborts", MARK_PARTLY},
    {DIES, "1. T3 commits, T3 aborts", MARK_UNCLEAR},
    {DIES, "1. T1 waits, and then all commit", MARK_UNCLEAR},
    {WOUNDS, "1. T1 wounds T2", MARK_RIGHT},
    {WOUNDS, "1. no, T2 is wounded by T1", MARK_RIGHT},
    {WOUNDS, "1. T2 wounds T1", MARK_WRONG},
    {MODES, "1. no, six3(a) waits for T1", MARK_RIGHT},
    {MODES, "1. no, IS2(A)", MARK_PARTLY},
    {MODES, "1. all requests are granted", MARK_WRONG},
    {CYCLE, "1. no, {T1, T3, T2}", MARK_RIGHT},
    {CYCLE, "1. no, $\\{T_1, T_3, T_2\\}$", MARK_RIGHT},
    {CYCLE, "1. T1, T3, T2 form a cycle", MARK_RIGHT},
    {CYCLE, "1. no, {T1, T2}", MARK_PARTLY},
    {CYCLE, "1. no, {T1 -> T3 -> T2}", MARK_PARTLY},
    {CYCLE, "1. no, \\textbf{T1, T3, T2}", MARK_PARTLY},
    {ORDER, "1. Edges: T2->T1, T2->T3, T1->T3. No cycle.\nSo yes, T2 T1 T3", MARK_UNCLEAR},
    {ORDER, "1. yes, edges T2->T1, T2->T3, T1->T3. So the order is T2 T1 T3", MARK_UNCLEAR},
    {ORDER, "1. Edges: T2->T1, T1->T3\nSo it is not serializable", MARK_UNCLEAR},
    {ORDER, "1. T2 T1 T3 (no cycle)\nSo yes", MARK_RIGHT},
    {ORDER, "1. yes T1 T2 T3 because T1 starts\nThanks!", MARK_PARTLY},
    {ORDER, "1. no T1 T2 T1\nT1 reads z", MARK_WRONG},
    {CLEAN, "Exercise 1\ncascadeless", MARK_UNCLEAR},
    {CYCLE, "1. No: T1 -rw-> T3 -wr-> T1", MARK_RIGHT},
    {WAIT, "1. There is no deadlock; T2 commits first, followed by T1", MARK_RIGHT},
    {WAIT, "1. No deadlock: T1 commits, T2 first", MARK_UNCLEAR},
    {WAIT, "1. No deadlock: T2 waits for T1", MARK_UNCLEAR},
    {ORDER, "1.12.2026\n1st May 2026\nStudent no. 4\n1. yes T2 T1 T3", MARK_RIGHT},
    {ORDER, "1.2 1 3", MARK_RIGHT},
    {ORDER, "1.000e+00 2.000e+00 1.000e+00 3.000e+00", MARK_RIGHT},
    {ORDER, "Order;Exercise\n2,13E+02;1,00E+00", MARK_RIGHT},
    {ORDER, "1.0,yes,2.0,1.0,3.0", MARK_RIGHT},
    {ORDER, "1. yes T2 T1 T3\n1.0e+01 T3\n1.2e1 T3\n1.5e+00 T3\n1e99999999999999999999 T3", MARK_RIGHT},
};

static void answers_are_read_as_people_type_them(void **state) {
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct exercise_sheet sheet = {0};
        struct text error = {0};
        assert_true(exercise_sheet_read(&sheet, "sheet", cases[i].sheet, &error));
        enum exercise_mark mark = mark_of(&sheet.items[0], cases[i].answer);
        if (mark != cases[i].mark) {
            fail_msg("`%s' is marked %s", cases[i].answer, exercise_mark_names[mark]);
        }
        vector_free(&sheet);
    }
}

static void graphs_have_the_edges_of_the_naive_solver(void **state) {
    (void)state;
    struct exercise_sheet sheet = drawn(3, 70, 4, 10);
    struct text questions = {0}, svg = {0};
    exercise_sheet_write(&sheet, EXERCISE_MARKDOWN, &questions);
    const char *question = questions.bytes;
    for (const struct exercise *exercise = sheet.items; exercise < sheet.items + sheet.count; exercise++) {
        struct paper paper;
        question = read_paper(question, &paper);
        struct paper_result result = solve(&paper), shown = {0};
        if (!wants_cycle(&paper, result.yes) && !wants_order(&paper, result.yes)) {
            continue;
        }
        struct exercise_solution solution;
        exercise_solve(exercise, &solution);
        text_clear(&svg);
        exercise_graph_add(exercise, &solution, EXERCISE_HTML, &svg);
        int from = 0, thick = 0;
        for (const char *at = svg.bytes; *at != '\0'; at++) { /* each corner of the square is followed by its edges */
            from += strncmp(at, "<circle", 7) == 0;
            thick += strncmp(at, "width=\"1.8", 10) == 0;
            if (strncmp(at, "rotate(", 7) == 0) {
                long ahead = 1 + (strtol(at + 7, NULL, 10) + 730 - 90L * (from - 1)) % 360 / 45;
                assert_in_range(ahead, 1, 3);
                shown.edges[from][1 + (from - 1 + ahead) % 4] = true;
            }
        }
        assert_memory_equal(shown.edges, result.edges, sizeof shown.edges);
        assert_int_equal(thick, wants_cycle(&paper, result.yes) ? solution.txns.count : 0);
        text_free(&solution.reason);
    }
    vector_free(&sheet);
    text_free(&questions);
    text_free(&svg);
}

TEST_GROUP(exercise, cmocka_unit_test(graphs_have_the_edges_of_the_naive_solver),
           cmocka_unit_test(solutions_agree_with_the_naive_solver),
           cmocka_unit_test(the_marker_accepts_exactly_the_valid_lists_and_steps),
           cmocka_unit_test(every_format_is_read_back), cmocka_unit_test(answers_are_read_as_people_type_them))
