/* test_parts.c - the laws for statements of several parts (cc.h, 11 to 13), and their reports to the certifier.
 *
 * Each of ROWS rows lies in a bucket, and an index has the entry bucket * ROWS + id for it. A third table is a stack. */
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/core/store/part.h"
#include "tests/support/runs.h"
#include "workloads/workload.h"

enum { ROWS = 6, BUCKETS = 5, TERMINALS = 5 };
enum job { JOB_MOVE, JOB_DUPLICATE, JOB_COUNT, JOB_COUNT_BACKWARDS, JOB_PUSH, JOB_POP, JOBS };

struct seen {
    uint64_t done[JOBS];
    uint64_t miscounts;     /* commits whose cursor did not meet each row once */
    uint64_t disorders;     /* a cursor returned a key outside its bounds */
    uint64_t lost_parts;    /* a write of a locked row's entry found nothing to change */
    uint64_t wrong_inserts; /* the insert of a duplicate failed, or returned a row */
    uint64_t wrong_entries, leftovers;
};
static struct seen seen;
static uint64_t jobs; /* a run draws the first `jobs` of enum job */

struct tables {
    struct table *rows, *index, *stack;
    struct part parts[TERMINALS + 1];
    struct step_extra extras[TERMINALS + 1];
};
struct arguments {
    int64_t job, id, bucket;
    uint64_t terminal;
};
struct registers {
    int64_t at, old, count, first, last;
    bool has_lost;
};
enum { AT_UNDO = 100, AT_FINISH_UNDONE, AT_AGAIN, AT_COMMIT };

static void load(void *state, const void *options, struct store *store, struct stream *stream) {
    (void)options, (void)stream;
    struct tables *tables = state;
    tables->rows = store_add_table(store, "rows", 0, ROWS, 0, false);
    tables->index = store_add_table(store, "index", ROWS, ROWS, 0, true); /* sparse keys lie on both sides */
    tables->stack = store_add_table(store, "stack", 0, 0, 0, true);
    for (int64_t id = 0; id < ROWS; id++) {
        store_set_initial(store, tables->index, id, id, false);
    }
}

static void draw(void *state, const struct draw *from, void *arguments) {
    (void)state;
    struct arguments *a = arguments;
    a->terminal = from->terminal;
    a->job = (int64_t)stream_below(from->stream, jobs);
    a->id = (int64_t)stream_below(from->stream, ROWS);
    a->bucket = (int64_t)stream_below(from->stream, BUCKETS);
}

static bool is_equal(const struct row_test *test, int64_t constant, int64_t id, int64_t value) {
    (void)test, (void)id;
    return value == constant;
}
static const struct row_test equal = {is_equal};

static void at_key(struct step *step, enum step_kind kind, struct table *table, int64_t key, int64_t operand) {
    step->kind = kind;
    step->table = table;
    step->first = step->last = key;
    step->operand = operand;
}

static void finish(struct registers *r, struct step *step) {
    *step = (struct step){.kind = STEP_FINISH};
    r->at = AT_COMMIT;
}

static void move(struct tables *t, const struct arguments *a, struct registers *r, const struct reply *reply,
                 struct step *step) {
    struct part *part = step->extra->part;
    r->has_lost |= r->at > 0 && reply->count != 1;
    part->latest = r->at > 1;
    switch (r->has_lost ? -1 : r->at++) {
    case 0: at_key(step, STEP_SELECT, t->rows, a->id, 0); break;
    case 1:
        at_key(step, STEP_SELECT, t->rows, a->id, 0);
        step->locking = LOCKING_UPDATE;
        part->located = true;
        break;
    case 2:
        r->old = reply->rows[0].value;
        at_key(step, STEP_UPDATE, t->rows, a->id, a->bucket);
        step->condition = (struct condition){.operator = CONDITION_CALL, .test = &equal, .constant = r->old};
        break;
    case 3: at_key(step, STEP_DELETE, t->index, r->old * ROWS + a->id, 0); break;
    case 4: at_key(step, STEP_INSERT, t->index, a->bucket * ROWS + a->id, a->id); break;
    default: finish(r, step);
    }
}

/* The next step of a cursor over r->first .. r->last. */
static void fetch(struct table *table, const struct registers *r, bool backwards, struct step *step) {
    at_key(step, STEP_SELECT, table, r->first, 0);
    step->last = r->last;
    step->scan = true;
    step->limit = 1;
    *step->extra->part = (struct part){.backwards = backwards, .continues = r->at > 1};
}

static void count(struct tables *t, const struct arguments *a, struct registers *r, const struct reply *reply,
                  struct step *step) {
    bool backwards = a->job == JOB_COUNT_BACKWARDS;
    if (r->at++ == 0) {
        r->first = -1;
        r->last = ROWS * BUCKETS;
    } else if (reply->count == 0) {
        finish(r, step);
        return;
    } else {
        int64_t key = reply->rows[0].key;
        seen.disorders += key < r->first || key > r->last;
        *(backwards ? &r->last : &r->first) = backwards ? key - 1 : key + 1;
        r->count++;
    }
    fetch(t->index, r, backwards, step);
}

/* Inserts a new row and undoes that. Then it meets a duplicate twice, in two snapshots. */
static void duplicate(struct tables *t, const struct arguments *a, struct registers *r, const struct reply *reply,
                      struct step *step) {
    switch (r->at++) {
    case 0:
        at_key(step, STEP_INSERT, t->rows, ROWS + (int64_t)a->terminal, 0);
        step->flags |= STEP_MARK;
        break;
    case 1: *step = (struct step){.kind = STEP_UNDO, .operand = 1}; break;
    case 2:
    case 4: at_key(step, STEP_INSERT, t->rows, a->id, BUCKETS); break;
    case 3:
        seen.wrong_inserts += reply->count != 0;
        *step = (struct step){.kind = STEP_FINISH, .operand = 1};
        break;
    default: finish(r, step);
    }
}

/* Finds the top with a backward scan. Pushes leave holes, so that two of them conflict only through the scan. */
static void stack(struct tables *t, const struct arguments *a, struct registers *r, const struct reply *reply,
                  struct step *step) {
    int64_t at = r->at++;
    if (at == 0) {
        r->last = INT64_MAX - 1;
        fetch(t->stack, r, true, step);
    } else if (at == 1) {
        r->old = reply->count > 0 ? reply->rows[0].key : 0;
        *step = (struct step){.kind = STEP_FINISH, .operand = 1};
    } else if (at == 2 && a->job == JOB_PUSH) {
        at_key(step, STEP_INSERT, t->stack, r->old + 1 + a->id, 0);
    } else if (at == 2 && r->old > 0) {
        at_key(step, STEP_DELETE, t->stack, r->old, 0);
    } else {
        finish(r, step);
    }
}

static void next(void *state, const void *arguments, void *registers, const struct reply *reply, struct step *step) {
    struct tables *t = state;
    const struct arguments *a = arguments;
    struct registers *r = registers;
    seen.wrong_inserts += reply->status == REPLY_ERROR && reply->reason == REASON_DUPLICATE;
    r->at = reply->status == REPLY_AGAIN ? AT_UNDO : r->at;
    if (reply->status == REPLY_ERROR) {
        *step = (struct step){.kind = STEP_RETRY};
    } else if (r->at == AT_UNDO || r->at == AT_FINISH_UNDONE) {
        *step = (struct step){.kind = r->at++ == AT_UNDO ? STEP_UNDO : STEP_FINISH};
    } else if (r->at == AT_COMMIT) {
        *step = (struct step){.kind = STEP_COMMIT};
    } else {
        if (r->at == AT_AGAIN) {
            *r = (struct registers){0};
        }
        t->parts[a->terminal] = (struct part){0};
        t->extras[a->terminal] = (struct step_extra){.part = &t->parts[a->terminal]};
        *step = (struct step){.flags = STEP_PART, .extra = &t->extras[a->terminal]};
        (a->job == JOB_MOVE        ? move
         : a->job == JOB_DUPLICATE ? duplicate
         : a->job >= JOB_PUSH      ? stack
                                   : count)(t, a, r, reply, step);
    }
}

static void committed(void *state, const void *arguments, const void *registers) {
    (void)state;
    const struct arguments *a = arguments;
    const struct registers *r = registers;
    seen.done[a->job]++;
    seen.lost_parts += r->has_lost;
    seen.miscounts += (a->job == JOB_COUNT || a->job == JOB_COUNT_BACKWARDS) && r->count != ROWS;
}

static void audit(const void *state, const struct store *store, struct workload_audit *result) {
    (void)result;
    const struct tables *t = state;
    struct store *open = (struct store *)(uintptr_t)store;
    seen.leftovers = (uint64_t)t->rows->committed_rows - ROWS;
    seen.wrong_entries = t->index->committed_rows != ROWS;
    for (int64_t id = 0; id < ROWS; id++) {
        int64_t key = store_committed(open, t->rows, id, store_record(open, t->rows, id))->value * ROWS + id;
        struct record *entry = store_record(open, t->index, key);
        seen.wrong_entries += store_committed(open, t->index, key, entry)->absent;
        store_release(open, t->index, key, entry);
    }
}

static const struct option_table no_options = {NULL, 0, 1};
static const struct workload_ops workload = {.name = "parts",
                                             .options = &no_options,
                                             .state_size = sizeof(struct tables),
                                             .arguments_size = sizeof(struct arguments),
                                             .registers_size = sizeof(struct registers),
                                             .load = load,
                                             .draw = draw,
                                             .next = next,
                                             .audit = audit,
                                             .events.committed = committed};

static struct run_result run_parts(const char *algorithm, const char *settings, uint64_t job_count) {
    jobs = job_count;
    struct spec spec;
    struct text all = {0}, error = {0};
    assert_true(spec_open(&spec, algorithm, "bank"));
    text_add(
        &all,
        "system.terminals=%d system.cpus=3 cost.cpu_access=exp(1ms) restart.delay=exp(20ms) certify=yes duration=%ds %s %s",
        TERMINALS, test_long() ? 80 : 8, runs_prompt(algorithm), settings);
    if (!spec_set(&spec, text_string(&all), &error)) {
        fail_msg("%s", text_string(&error));
    }
    spec.run.workload = &workload;
    seen = (struct seen){0};
    struct run_result result;
    run_simulate(&spec.run, &result);
    spec_close(&spec);
    text_free(&all);
    text_free(&error);
    return result;
}

static bool reads_snapshots(const struct cc_ops *ops) {
    static const char *const names[] = {"mvcc-rc", "oracle", "sqlserver-rcsi", "cockroachdb", "tidb"};
    bool found = ops->level >= LEVEL_SI;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        found |= strncmp(ops->name, names[i], strlen(names[i])) == 0;
    }
    return found;
}

/* Returns the law that the algorithm breaks, or NULL. */
static const char *broken_law(const struct cc_ops *ops, const char *settings) {
    struct run_result result = run_parts(ops->name, settings, JOBS);
    bool is_idle = result.status != RUN_OK, is_broken = result.promise_broken;
    for (int job = 0; job < JOBS; job++) {
        is_idle |= seen.done[job] < 5;
    }
    if (is_broken) {
        print_message("%s\n", text_string(&result.witness));
    }
    run_result_free(&result);
    return is_idle                                      ? "commits too little"
           : is_broken                                  ? "breaks its promise"
           : seen.disorders > 0                         ? "leaves the bounds of a cursor"
           : seen.miscounts > 0 && reads_snapshots(ops) ? "changes its snapshot between parts"
           : seen.lost_parts + seen.wrong_entries > 0   ? "does not write the latest version"
           : seen.wrong_inserts > 0                     ? "does not leave a duplicate to the program"
           : seen.leftovers > 0                         ? "keeps an undone part"
                                                        : NULL;
}

static int report(const struct cc_ops *ops, const char *settings) {
    const char *law = broken_law(ops, settings);
    if (law != NULL) {
        print_message("%s %s %s\n", ops->name, settings, law);
    }
    return law != NULL;
}

/* These engines rely on the order of steps that their executors keep. `ccsim storm --sql` tests them. */
static bool needs_executor(const struct cc_ops *ops) {
    return ops->engine != NULL &&
           (strcmp(ops->engine->name, "PostgreSQL") == 0 || strcmp(ops->engine->name, "InnoDB") == 0);
}

static void every_algorithm_keeps_the_laws(void **state) {
    (void)state;
    int faults = 0;
    for (size_t i = 0; i < cc_registry_count; i++) {
        if ((cc_registry[i]->flags & (CC_NEEDS_FOOTPRINT | CC_NO_CERTIFICATE)) == 0 &&
            !needs_executor(cc_registry[i])) {
            faults += report(cc_registry[i], "");
        }
    }
    faults += report(cc_find("2pl"), "algorithm.phantoms=predicate");
    assert_int_equal(faults, 0);
}

/* The rows stay locked, so only the ranges of the backward scans close cycles. */
static void cursors_are_certified(void **state) {
    (void)state;
    struct run_result result = run_parts("lock-rr", "", JOBS);
    assert_true(result.anomalies > 0 && !result.promise_broken);
    run_result_free(&result);
    assert_non_null(broken_law(cc_find("none"), ""));
}

/* The row may change between the part that finds it and the part that locks it, and between two checks of its key. */
static void finding_and_checking_are_no_anomalies(void **state) {
    (void)state;
    struct run_result result = run_parts("mvcc-rc", "", JOB_DUPLICATE + 1);
    assert_true(result.waits > 100);
    assert_int_equal(result.anomalies, 0);
    run_result_free(&result);
}

TEST_GROUP(parts, cmocka_unit_test(finding_and_checking_are_no_anomalies),
           cmocka_unit_test(every_algorithm_keeps_the_laws), cmocka_unit_test(cursors_are_certified))
