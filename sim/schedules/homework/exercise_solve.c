/* exercise_solve.c - asks the judge or the player, and reads the solution from the verdict or the record. */
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/cc/cc.h"
#include "sim/schedules/homework/exercise.h"
#include "sim/schedules/locks/lock_steps.h"
#include "sim/schedules/player/player.h"

/* How each question is solved: the algorithm and the options that match its conventions. A question without an
 * algorithm goes to the judge. */
static const struct exercise_method {
    enum judge_property property;
    const char *algorithm, *settings[2][2];
    const char *if_yes; /* the reason for a yes, for which the player records no cause */
} methods[ASK_KINDS] = {
    [ASK_SERIALIZABLE] = {.property = JUDGE_CONFLICT_SERIALIZABLE},
    [ASK_RECOVERABLE] = {.property = JUDGE_RECOVERABLE},
    [ASK_CASCADELESS] = {.property = JUDGE_CASCADELESS},
    [ASK_STRICT] = {.property = JUDGE_STRICT},
    /* The detector starts only when no step can run, so the record has the whole wait-for graph. */
    [ASK_DEADLOCK] = {.algorithm = "2pl", .settings = {{"detect", "after(1s)"}}},
    [ASK_TIMESTAMPS] = {.algorithm = "to",
                        .settings = {{"strict", "no"}, {"recoverable", "no"}},
                        .if_yes = "No step conflicts with an earlier step that has a larger timestamp"},
    [ASK_VALIDATION] =
        {.algorithm = "occ",
         .if_yes = "No transaction has read an item that another committed between its start and its validation"},
    [ASK_FIRST_COMMITTER] = {.algorithm = "si-fcw", .if_yes = "No two overlapping transactions write the same item"},
    [ASK_WRITE_SKEW] = {.algorithm = "si-fcw"},
    [ASK_WAIT_DIE] = {.algorithm = "wait-die", .if_yes = "Only younger transactions block a request"},
    [ASK_WOUND_WAIT] = {.algorithm = "wound-wait", .if_yes = "Only older transactions block a request"},
    [ASK_INTENTION] = {.algorithm = "2pl", .if_yes = "Each request is compatible with the locks that are held"},
};

/* Begins the transactions in the order of their numbers. Returns their count. */
static int add_begins(const struct exercise *exercise, struct text *out) {
    int added_begins = 0;
    for (int txn = 1; txn <= EXERCISE_TXNS_MAX; txn++) {
        if (exercise_start_of(exercise, txn) >= 0) {
            text_add(out, "b%d ", txn);
            added_begins++;
        }
    }
    return added_begins;
}

/* Gives each transaction its number as its timestamp. */
static void add_timestamp_line(const struct exercise *exercise, struct text *out) {
    text_add(out, "ts");
    for (int txn = 1; txn <= EXERCISE_TXNS_MAX; txn++) {
        if (exercise_start_of(exercise, txn) >= 0) {
            text_add(out, " T%d=%d", txn, txn);
        }
    }
    text_add(out, "\n");
}

/* Parses the first `count` steps. Returns the number of steps that it puts before them. */
static int parse(const struct exercise *exercise, int count, bool judges_locks, struct schedule_book *book) {
    SCOPED_TEXT(text);
    int added_begins = 0;
    if (exercise->kind == ASK_TIMESTAMPS) {
        added_begins = add_begins(exercise, &text);
    } else if (exercise_has_requests(exercise)) {
        add_timestamp_line(exercise, &text);
    }
    exercise_add_steps(exercise, count, &text);
    if (count < exercise->count) {
        text_add(&text, " b9 a9"); /* the judge would add commits to a schedule in which nothing ends */
    }

    struct schedule_header header = {.is_judged = judges_locks};
    schedule_parse(book, "exercise", text.bytes, text.length, &header);
    return added_begins;
}

static void push(struct exercise_txns *txns, int64_t txn) { txns->items[txns->count++] = (int)txn; }

static void take_order(const struct verdict *verdict, struct exercise_solution *solution) {
    for (size_t i = 0; i < verdict->order_count; i++) {
        if (i == 0 || verdict->order[i] != verdict->order[0]) {
            push(&solution->txns, verdict->order[i]);
        }
    }
}

static void explain_cycle(struct exercise_solution *solution) {
    const struct exercise_txns *cycle = &solution->txns;
    for (int i = 0; i < cycle->count; i++) {
        int from = cycle->items[i];
        int to = cycle->items[(i + 1) % cycle->count];
        if (i > 0) {
            text_add(&solution->reason, "; ");
        }
        text_add(&solution->reason, "T%d -> T%d: %s", from, to, solution->edges[from][to]);
    }
}

static void explain_order(struct exercise_solution *solution) {
    struct text *reason = &solution->reason;
    for (int from = 1; from <= EXERCISE_TXNS_MAX; from++) {
        for (int to = 1; to <= EXERCISE_TXNS_MAX; to++) {
            if (solution->edges[from][to][0] != '\0') {
                text_add(reason, reason->length > 0 ? "; " : "Every order that follows these edges is right. ");
                text_add(reason, "T%d -> T%d: %s", from, to, solution->edges[from][to]);
            }
        }
    }
}

/* Lists the edges of the cycle, or else all edges. */
static void explain_edges(struct exercise_solution *solution) {
    if (solution->evidence == EVIDENCE_CYCLE) {
        explain_cycle(solution);
    } else if (solution->evidence == EVIDENCE_ORDER) {
        explain_order(solution);
    }
}

static void set_answer(const struct exercise *exercise, bool yes, struct exercise_solution *solution) {
    solution->yes = yes;
    solution->evidence = yes ? exercise_questions[exercise->kind].if_yes : exercise_questions[exercise->kind].if_no;
}

/* ---- The judge ---- */

static void take_conflict(int64_t from, int64_t to, const char *steps, void *user) {
    struct exercise_solution *solution = user;
    int first_pair = (int)strcspn(steps, ",");
    snprintf(solution->edges[from][to], sizeof solution->edges[from][to], "%.*s", first_pair, steps);
}

static void take_graph(const struct schedule *schedule, struct exercise_solution *solution) {
    struct verdict verdict;
    CHECK(judge(&verdict, schedule));
    take_order(&verdict, solution);
    verdict_free(&verdict);
    judge_each_conflict(schedule, take_conflict, solution);
    explain_edges(solution);
}

/* Whether the first `count` steps have the property. Adds the judge's sentence to `reason`, unless that is NULL. */
static bool has_property(const struct exercise *exercise, int count, struct text *reason) {
    struct schedule_book book = {0};
    struct verdict verdict;
    parse(exercise, count, /*judges_locks=*/false, &book);
    CHECK(book.mistake_count == 0 && judge(&verdict, &book.schedules[0]));

    enum judge_property property = methods[exercise->kind].property;
    bool holds = verdict.properties[property] == JUDGE_YES;
    if (reason != NULL) {
        text_add(reason, "%s", text_string(&verdict.reasons[property]));
    }
    verdict_free(&verdict);
    schedule_book_free(&book);
    return holds;
}

/* The transaction that has last written the item of step `read` before that step, or 0. */
static int writer_before(const struct exercise *exercise, int read) {
    for (int i = read - 1; i >= 0; i--) {
        if (exercise->steps[i].action == ACT_WRITE && exercise->steps[i].item == exercise->steps[read].item) {
            return exercise->steps[i].txn;
        }
    }
    return 0;
}

static bool has_committed_by(const struct exercise *exercise, int txn, int step) {
    int commit = exercise_find_step(exercise, (struct exercise_step){.action = ACT_COMMIT, .txn = (uint8_t)txn});
    return commit >= 0 && commit <= step;
}

/* The judge explains the first read whose transaction commits too early, but the answer is the first such commit. */
static void explain_early_commit(const struct exercise *exercise, struct exercise_solution *solution) {
    int reader = exercise->steps[solution->step].txn;
    for (int i = 0; i < solution->step; i++) {
        struct exercise_step step = exercise->steps[i];
        if (step.action != ACT_READ || step.txn != reader) {
            continue;
        }

        int writer = writer_before(exercise, i);
        if (writer != 0 && !has_committed_by(exercise, writer, solution->step)) {
            text_clear(&solution->reason);
            text_add(&solution->reason, "T%d read %c from T%d and committed before T%d did", reader, step.item, writer,
                     writer);
            return;
        }
    }
}

static void solve_recovery(const struct exercise *exercise, struct exercise_solution *solution) {
    set_answer(exercise, has_property(exercise, exercise->count, &solution->reason), solution);
    if (solution->yes) {
        return;
    }

    /* The offending step ends the shortest prefix that lacks the property. */
    while (has_property(exercise, solution->step + 1, NULL)) {
        solution->step++;
    }
    if (exercise->kind == ASK_RECOVERABLE) {
        explain_early_commit(exercise, solution);
    }
}

static void solve_locks(const struct exercise *exercise, const struct schedule *schedule,
                        struct exercise_solution *solution) {
    struct lock_verdict verdict = {0};
    lock_steps_judge(&verdict, schedule);
    uint32_t conflict = verdict.broken_at[LOCK_RULE_NO_CONFLICT];
    uint32_t late = verdict.broken_at[LOCK_RULE_TWO_PHASE];
    bool conflicts_first = conflict != 0 && (late == 0 || conflict < late);
    enum lock_rule first = conflicts_first ? LOCK_RULE_NO_CONFLICT : LOCK_RULE_TWO_PHASE;

    solution->is_unfit = verdict.broken_at[LOCK_RULE_WELL_FORMED] != 0;
    set_answer(exercise, conflict == 0 && late == 0, solution);
    if (!solution->yes) {
        solution->step = (int)verdict.broken_at[first] - 1;
        text_add(&solution->reason, "%s", text_string(&verdict.reasons[first]));
    }
    lock_verdict_free(&verdict);
}

/* ---- The player ---- */

static void play_with(const struct exercise_method *method, const struct schedule *schedule, unsigned records,
                      struct play *play) {
    const struct cc_ops *algorithm = cc_find(method->algorithm);
    void *options = NULL;
    if (method->settings[0][0] != NULL) {
        options = options_new(algorithm->options, NULL);
    }
    for (size_t i = 0; i < 2 && method->settings[i][0] != NULL; i++) {
        struct text error = {0};
        CHECK(option_parse(option_find(algorithm->options, method->settings[i][0]), method->settings[i][1], options,
                           &error));
    }

    play_record(play, schedule, algorithm, options, records);
    mem_free(options);
}

int exercise_play(const struct exercise *exercise, struct schedule_book *book, struct play *play) {
    int added_begins = parse(exercise, exercise->count, /*judges_locks=*/false, book);
    CHECK(book->mistake_count == 0);

    /* The judge answers the question on two phases, so it has no algorithm of its own. */
    enum exercise_kind kind = exercise->kind == ASK_TWO_PHASE ? ASK_DEADLOCK : exercise->kind;
    play_with(&methods[kind], &book->schedules[0], PLAY_RECORD_STORY, play);
    return added_begins;
}

/* Lists the aborted transactions, but under timestamp ordering only the first. The play has `added_begins` begin steps
 * before the steps of the exercise. */
static void take_aborts(const struct exercise *exercise, const struct play *play, int added_begins,
                        struct exercise_solution *solution) {
    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        bool has_first_rejection = exercise->kind == ASK_TIMESTAMPS && solution->txns.count > 0;
        if (event->outcome != PLAY_ABORT || has_first_rejection) {
            continue;
        }
        solution->step = (int)event->step - added_begins;
        struct exercise_step step = exercise->steps[solution->step];
        push(&solution->txns, step.txn);

        const struct play_grounds *grounds = &event->grounds;
        if (event->reason == REASON_TS_LATE) {
            /* event->cause is not used here, because it refers to begin steps that the student does not see. */
            const char *wanted = step.action == ACT_WRITE ? "write" : "read";
            const char *done = grounds->rival_wrote ? "wrote" : "read";
            text_add(&solution->reason, "T%d wants to %s %c, which T%d %s with a larger timestamp", step.txn, wanted,
                     step.item, (int)grounds->rival, done);
        } else {
            if (solution->reason.length > 0) {
                text_add(&solution->reason, " ");
            }
            text_add(&solution->reason, "%.*sT%d aborts.", (int)grounds->length, text_string(&event->cause), step.txn);
        }
    }
    set_answer(exercise, solution->txns.count == 0, solution);
}

static void take_dependencies(const struct exercise *exercise, const struct play *play,
                              struct exercise_solution *solution) {
    set_answer(exercise, play->verdict.properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_YES, solution);
    take_order(&play->verdict, solution);
    solution->is_unfit = play->verdict.committed != play->schedule->txn_count;

    for (size_t i = 0; i < play->conflicts.count; i++) {
        const struct judge_conflict *edge = &play->conflicts.items[i];
        const char *first = text_string(&edge->ops[0]);
        const char *second = text_string(&edge->ops[1]);
        char *cause = solution->edges[edge->from][edge->to];
        if (strcmp(edge->kind, "wr") == 0) {
            snprintf(cause, sizeof solution->edges[0][0], "%s sees %s", second, first);
        } else {
            snprintf(cause, sizeof solution->edges[0][0], "%s does not see %s", first, second);
        }
    }
    explain_edges(solution);
}

/* Adds a wait to the reason and to the wait-for graph. */
static void add_wait(struct exercise_step step, const struct play_numbers *holders,
                     struct exercise_solution *solution) {
    if (solution->has_wait) {
        text_add(&solution->reason, "; ");
    }
    solution->has_wait = true;
    exercise_add_step(step, &solution->reason);
    text_add(&solution->reason, " waits for ");
    play_add_numbers(holders, &solution->reason);

    for (size_t i = 0; i < holders->count; i++) {
        snprintf(solution->edges[step.txn][holders->items[i]], sizeof solution->edges[0][0], "%c", step.item);
    }
}

/* Replaces `txns` with the cycle of the first deadlock, if there is one. */
static void take_first_deadlock(const struct play *play, struct exercise_txns *txns) {
    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        if (event->kind == PLAY_DEADLOCK) {
            txns->count = 0;
            for (uint32_t k = 0; k < event->count; k++) {
                push(txns, play->schedule->txns[play->cycles.items[event->first + k]]);
            }
            return;
        }
    }
}

/* Textbooks differ on the order of a lock's queue, and on the order in which transactions resume. A schedule is unfit
 * if two requests wait for one item, or if one commit ends two waits. */
static void take_waits(const struct exercise *exercise, const struct play *play, struct exercise_solution *solution) {
    char awaited[EXERCISE_TXNS_MAX + 1] = {0}; /* for each transaction: the item that it waits for, or 0 */
    int resumed_since_commit = 0;
    /* The first timer starts the deadlock detector. The wait-for graph is complete by then. */
    for (size_t i = 0; i < play->events.count && play->events.items[i].kind != PLAY_TIMER; i++) {
        const struct play_event *event = &play->events.items[i];
        struct exercise_step step = exercise->steps[event->step];
        if (event->kind == PLAY_WAITS || event->kind == PLAY_LATE_WAITS) {
            bool item_has_waiter = memchr(awaited, step.item, sizeof awaited) != NULL;
            solution->is_unfit |= item_has_waiter;
            awaited[step.txn] = step.item;
            add_wait(step, &event->waits_for, solution);
        } else if (event->kind == PLAY_RESUMED) {
            resumed_since_commit++;
            solution->is_unfit |= resumed_since_commit > 1;
            awaited[step.txn] = 0;
            /* Remove the wait-for edges that start at this transaction. */
            memset(solution->edges[step.txn], 0, sizeof solution->edges[0]);
        } else if (event->kind != PLAY_PUT_OFF && step.action == ACT_COMMIT) {
            resumed_since_commit = 0;
            /* Remove the wait-for edges that lead to it. */
            for (int waiter = 1; waiter <= EXERCISE_TXNS_MAX; waiter++) {
                solution->edges[waiter][step.txn][0] = '\0';
            }
            push(&solution->txns, step.txn);
        }
    }

    bool has_deadlock = play->cycles.count > 0;
    set_answer(exercise, has_deadlock, solution);
    if (!solution->yes && solution->has_wait) {
        text_add(&solution->reason, ". The waits form no cycle, and the transactions commit in the order given");
    }
    take_first_deadlock(play, &solution->txns); /* its cycle, if any, replaces the order of commits */
}

/* Textbooks differ on whether a waiter blocks later requests. A schedule is unfit if it requests an awaited item. */
static void take_victims(const struct exercise *exercise, const struct play *play, struct exercise_solution *solution) {
    char awaited[EXERCISE_TXNS_MAX + 1] = {0}; /* for each transaction: the item that it waits for, or 0 */
    struct exercise_step request = {0};        /* the latest request, which causes the aborts that follow it */
    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        int txn = (int)play->schedule->txns[event->txn];
        if (event->kind == PLAY_RESUMED || event->kind == PLAY_KILLED) {
            awaited[txn] = 0;
        } else if (event->kind != PLAY_PUT_OFF && event->outcome != PLAY_SKIP) {
            request = exercise->steps[event->step];
            bool requests_awaited_item = request.item != 0 && memchr(awaited, request.item, sizeof awaited) != NULL;
            solution->is_unfit |= requests_awaited_item;
            if (event->outcome == PLAY_WAIT) {
                awaited[txn] = request.item;
                solution->has_wait |= event->waits_for.count > 0;
            }
        }

        if (event->outcome == PLAY_ABORT) {
            if (solution->txns.count > 0) {
                text_add(&solution->reason, "; ");
            }
            text_add(&solution->reason, "T%d %s ", txn, txn == request.txn ? "dies at" : "is wounded by");
            exercise_add_step(request, &solution->reason);
            push(&solution->txns, txn);
        }
    }
    set_answer(exercise, solution->txns.count == 0, solution);
}

static void take_first_wait(const struct exercise *exercise, const struct play *play,
                            struct exercise_solution *solution) {
    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        if (event->kind == PLAY_WAITS) {
            solution->has_wait = true;
            solution->step = (int)event->step;
            struct exercise_step step = exercise->steps[event->step];
            text_add(&solution->reason, "T%d cannot lock %c, which is held in an incompatible mode by ", step.txn,
                     step.item);
            play_add_numbers(&event->waits_for, &solution->reason);
            break;
        }
    }
    set_answer(exercise, !solution->has_wait, solution);
}

static void solve_by_play(const struct exercise *exercise, const struct schedule *schedule, int added_begins,
                          bool explains, struct exercise_solution *solution) {
    struct play play;
    bool needs_story = explains && exercise->kind == ASK_WRITE_SKEW;
    play_with(&methods[exercise->kind], schedule, needs_story ? PLAY_RECORD_STORY : 0, &play);

    if (exercise->kind == ASK_DEADLOCK) {
        take_waits(exercise, &play, solution);
    } else if (exercise->kind == ASK_WRITE_SKEW) {
        take_dependencies(exercise, &play, solution);
    } else if (exercise->kind == ASK_INTENTION) {
        take_first_wait(exercise, &play, solution);
    } else if (exercise_has_requests(exercise)) {
        take_victims(exercise, &play, solution);
    } else {
        take_aborts(exercise, &play, added_begins, solution);
    }

    if (solution->evidence == EVIDENCE_NONE) {
        text_add(&solution->reason, "%s", methods[exercise->kind].if_yes);
    }
    play_free(&play);
}

/* ---- Solutions ---- */

static void solve(const struct exercise *exercise, bool explains, struct exercise_solution *solution) {
    *solution = (struct exercise_solution){0};
    struct schedule_book book = {0};
    bool judges_locks = exercise->kind == ASK_TWO_PHASE;
    int added_begins = parse(exercise, exercise->count, judges_locks, &book);

    if (book.mistake_count > 0) {
        solution->is_unfit = true;
    } else if (methods[exercise->kind].algorithm != NULL) {
        solve_by_play(exercise, &book.schedules[0], added_begins, explains, solution);
    } else if (exercise->kind == ASK_TWO_PHASE) {
        solve_locks(exercise, &book.schedules[0], solution);
        if (explains && solution->yes) {
            take_graph(&book.schedules[0], solution);
        }
    } else if (exercise->kind == ASK_SERIALIZABLE) {
        set_answer(exercise, has_property(exercise, exercise->count, /*reason=*/NULL), solution);
        take_graph(&book.schedules[0], solution);
    } else {
        solve_recovery(exercise, solution);
    }
    schedule_book_free(&book);
}

bool exercise_is_yes(const struct exercise *exercise) {
    if (methods[exercise->kind].algorithm == NULL && exercise->kind != ASK_TWO_PHASE) {
        return has_property(exercise, exercise->count, /*reason=*/NULL);
    }
    struct exercise_solution solution;
    solve(exercise, /*explains=*/false, &solution);
    text_free(&solution.reason);
    return solution.yes;
}

bool exercise_is_fit(const struct exercise *exercise) {
    struct exercise_solution solution;
    solve(exercise, /*explains=*/false, &solution);
    text_free(&solution.reason);
    return !solution.is_unfit;
}

void exercise_solve(const struct exercise *exercise, struct exercise_solution *solution) {
    solve(exercise, /*explains=*/true, solution);
    struct text *reason = &solution->reason;
    struct exercise_step step;
    if (reason->length > 0 && exercise_read_step(reason->bytes, &step) == 0) {
        reason->bytes[0] = (char)toupper((unsigned char)reason->bytes[0]);
    }
    if (reason->length > 0 && reason->bytes[reason->length - 1] != '.') {
        text_add(reason, ".");
    }
}

void exercise_add_answer(const struct exercise *exercise, const struct exercise_solution *solution, struct text *out) {
    text_add(out, solution->yes ? "yes" : "no");
    if (solution->evidence != EVIDENCE_NONE) {
        text_add(out, ", ");
    }
    exercise_add_evidence(exercise, solution, out);
}

void exercise_add_evidence(const struct exercise *exercise, const struct exercise_solution *solution,
                           struct text *out) {
    if (solution->evidence == EVIDENCE_STEP) {
        exercise_add_step(exercise->steps[solution->step], out);
        return;
    }
    if (solution->evidence == EVIDENCE_NONE) {
        return;
    }

    bool is_cycle = solution->evidence == EVIDENCE_CYCLE;
    for (int i = 0; i < solution->txns.count; i++) {
        if (i > 0) {
            text_add(out, is_cycle ? " -> " : " ");
        }
        text_add(out, "T%d", solution->txns.items[i]);
    }
    if (is_cycle) {
        text_add(out, " -> T%d", solution->txns.items[0]);
    }
}
