/* exercise_mark.c - compares an answer with the solution. Orders and cycles are tested against the solution's edges,
 * so every valid one is accepted. */
#include <string.h>

#include "sim/schedules/homework/exercise_answer.h"

const char *const exercise_mark_names[MARK_KINDS] = {"right", "partly", "wrong", "missing", "unclear"};

static int place_of(const struct exercise_txns *txns, int txn) {
    for (int i = 0; i < txns->count; i++) {
        if (txns->items[i] == txn) {
            return i;
        }
    }
    return -1;
}

static bool returns_to_start(const struct exercise_txns *txns) {
    return txns->count > 2 && txns->items[0] == txns->items[txns->count - 1];
}

/* These functions add a reason to `why` if the evidence is wrong. */

static void check_names(const struct exercise *exercise, const struct exercise_txns *txns, struct text *why) {
    for (int i = 0; i < txns->count; i++) {
        if (exercise_start_of(exercise, txns->items[i]) < 0) {
            text_add(why, "The schedule has no T%d.", txns->items[i]);
            return;
        }
    }
}

/* Adds the first fault of the student's order `txns` to `why`. edges[a][b] has the reason for an edge, or is empty. */
static void check_order(const struct exercise_solution *solution, const struct exercise_txns *txns, struct text *why) {
    for (int i = 0; i < solution->txns.count; i++) {
        if (place_of(txns, solution->txns.items[i]) < 0) {
            text_add(why, "The order lacks T%d.", solution->txns.items[i]);
            return;
        }
    }
    for (int i = 0; i < txns->count; i++) {
        bool occurs_earlier = place_of(txns, txns->items[i]) != i;
        if (occurs_earlier) {
            text_add(why, "The order has T%d twice.", txns->items[i]);
            return;
        }
    }

    for (int i = 0; i < txns->count; i++) {
        for (int k = i + 1; k < txns->count; k++) {
            int early = txns->items[i];
            int late = txns->items[k];
            bool opposes_edge = solution->evidence == EVIDENCE_ORDER && solution->edges[late][early][0] != '\0';
            if (opposes_edge) {
                text_add(why, "T%d must come before T%d: %s.", late, early, solution->edges[late][early]);
                return;
            }
            if (solution->evidence == EVIDENCE_COMMITS &&
                place_of(&solution->txns, late) < place_of(&solution->txns, early)) {
                text_add(why, "T%d commits before T%d.", late, early);
                return;
            }
        }
    }
}

static void check_cycle(const struct exercise_solution *solution, const struct exercise_txns *txns, struct text *why) {
    int count = returns_to_start(txns) ? txns->count - 1 : txns->count;
    if (count < 2) {
        text_add(why, "A cycle has at least two transactions.");
        return;
    }

    for (int i = 0; i < count; i++) {
        int from = txns->items[i];
        int to = txns->items[(i + 1) % count];
        if (solution->edges[from][to][0] == '\0') {
            text_add(why, "The graph has no edge T%d -> T%d.", from, to);
            return;
        }
    }
}

/* Whether the transactions from place `fixed` on have an order that completes a cycle. */
static bool has_cycle_order(const struct exercise_solution *solution, struct exercise_txns txns, int fixed) {
    int last = txns.items[fixed - 1];
    for (int i = fixed; i < txns.count; i++) {
        int next = txns.items[i];
        txns.items[i] = txns.items[fixed];
        txns.items[fixed] = next;
        if (solution->edges[last][next][0] != '\0' && has_cycle_order(solution, txns, fixed + 1)) {
            return true;
        }
    }
    return fixed == txns.count && solution->edges[last][txns.items[0]][0] != '\0';
}

static void check_aborted(const struct exercise_solution *solution, const struct exercise_txns *txns,
                          struct text *why) {
    for (int txn = 1; txn <= EXERCISE_TXNS_MAX; txn++) {
        bool aborts = place_of(&solution->txns, txn) >= 0;
        bool is_listed = place_of(txns, txn) >= 0;
        if (aborts != is_listed) {
            text_add(why, "T%d %s.", txn, aborts ? "aborts" : "commits");
            return;
        }
    }
}

static void check_step(const struct exercise *exercise, const struct exercise_solution *solution,
                       struct exercise_step step, struct text *why) {
    int index = exercise_find_step(exercise, step);
    if (index == solution->step) {
        return;
    }

    exercise_add_step(step, why);
    if (index < 0) {
        text_add(why, " is not in the schedule.");
    } else if (exercise->kind == ASK_INTENTION) {
        text_add(why, " is not the first request that waits.");
    } else if (index < solution->step) {
        text_add(why, " breaks no rule.");
    } else {
        text_add(why, " comes after the first step that breaks a rule.");
    }
}

/* Adds to `why` what is wrong with the answer's evidence. Adds nothing if it is right. */
static void check_evidence(const struct exercise *exercise, const struct exercise_solution *solution,
                           const struct exercise_answer *answer, struct text *why) {
    static const char *const names[] = {[EVIDENCE_ORDER] = "serial order",
                                        [EVIDENCE_CYCLE] = "cycle",
                                        [EVIDENCE_STEP] = "step",
                                        [EVIDENCE_COMMITS] = "order of commits",
                                        [EVIDENCE_ABORTED] = "list of aborted transactions"};

    if (solution->evidence == EVIDENCE_NONE) {
        return;
    }
    bool is_given = solution->evidence == EVIDENCE_STEP ? answer->has_step : answer->txns.count > 0;
    if (!is_given) {
        text_add(why, "The %s is missing.", names[solution->evidence]);
        return;
    }
    if (solution->evidence == EVIDENCE_STEP) {
        check_step(exercise, solution, answer->step, why);
        return;
    }

    check_names(exercise, &answer->txns, why);
    bool names_unknown_txn = why->length > 0;
    if (names_unknown_txn) {
        return;
    }

    /* "A cycle between T1, T2 and T3" gives no order, so any order of them may form the cycle. */
    bool can_be_reordered = answer->txns.count > 2 && answer->txns.count <= EXERCISE_TXNS_MAX;
    bool is_set = answer->is_unordered && can_be_reordered && !returns_to_start(&answer->txns);
    if (solution->evidence == EVIDENCE_CYCLE && is_set) {
        if (!has_cycle_order(solution, answer->txns, /*fixed=*/1)) {
            text_add(why, "These transactions form no cycle.");
        }
    } else if (solution->evidence == EVIDENCE_CYCLE) {
        check_cycle(solution, &answer->txns, why);
    } else if (solution->evidence == EVIDENCE_ABORTED) {
        check_aborted(solution, &answer->txns, why);
    } else {
        check_order(solution, &answer->txns, why);
    }
}

/* An answer without yes or no means the one whose evidence it gives. */
static bool means_yes(const struct exercise_question *question, const struct exercise_answer *answer) {
    if (answer->says_yes || answer->says_no) {
        return answer->says_yes;
    }

    bool gives_cycle = answer->says_cycle || returns_to_start(&answer->txns);
    if (question->if_yes == EVIDENCE_CYCLE) {
        return gives_cycle;
    }
    if (question->if_no == EVIDENCE_CYCLE) {
        return !gives_cycle;
    }
    return question->if_yes == EVIDENCE_ORDER && !answer->has_step;
}

static const char *doubt_about(const struct exercise *exercise, const struct exercise_solution *solution,
                               const struct exercise_answer *answer) {
    if (answer->says_yes && answer->says_no) {
        return "it says both yes and no";
    }
    bool has_evidence = answer->has_step || answer->txns.count > 0;
    if (!answer->says_yes && !answer->says_no && !has_evidence) {
        return "it has no yes, no, transaction or step";
    }

    bool context_decides = answer->says_yes || returns_to_start(&answer->txns) || exercise->kind == ASK_DEADLOCK;
    if (answer->says_no_cycle && !context_decides) {
        return "`no cycle' can mean yes or no";
    }
    if (answer->denies_fault && !answer->says_yes && !has_evidence) {
        return "its `no' may mean that nothing goes wrong";
    }
    if (answer->has_more_steps && !solution->yes && exercise_find_step(exercise, answer->step) != solution->step) {
        return "it names several steps, and the first is wrong";
    }
    return answer->doubt;
}

/* A student may list the edges first, and draw the conclusion afterwards. */
static bool may_conclude_later(const struct exercise_answer *answer, bool yes, enum exercise_mark mark) {
    if (answer->denies_fault && mark == MARK_WRONG && answer->has_later_evidence) {
        return true; /* "no aborts" above a list lacks a comma */
    }
    if (answer->says_yes || answer->says_no) {
        return mark == MARK_PARTLY && answer->has_later_evidence;
    }

    bool contradicts_later = yes ? answer->later_no : answer->later_yes;
    bool may_correct_later = mark != MARK_RIGHT && answer->has_later_evidence;
    return contradicts_later || may_correct_later;
}

enum exercise_mark exercise_mark(const struct exercise *exercise, const struct exercise_solution *solution,
                                 const struct exercise_answer *answer, struct text *why) {
    bool is_unanswered = answer->line == 0;
    if (is_unanswered) {
        return MARK_MISSING;
    }

    bool yes = means_yes(&exercise_questions[exercise->kind], answer);
    bool has_verdict = answer->says_yes || answer->says_no;
    const char *doubt = doubt_about(exercise, solution, answer);
    SCOPED_TEXT(fault);
    enum exercise_mark mark = MARK_WRONG;
    if (doubt == NULL && yes == solution->yes) {
        check_evidence(exercise, solution, answer, &fault);
        if (fault.length == 0) {
            mark = MARK_RIGHT;
        } else if (has_verdict) {
            mark = MARK_PARTLY;
        }
    }
    if (doubt == NULL && may_conclude_later(answer, yes, mark)) {
        doubt = "its conclusion may follow its first list or step";
    }

    if (doubt != NULL) {
        mark = MARK_UNCLEAR;
        text_add(why, "Read line %d yourself: %s. ", answer->line, doubt);
    } else if (fault.length > 0) {
        text_add(why, "%s ", fault.bytes);
    }
    if (mark != MARK_RIGHT) {
        text_add(why, "Solution: ");
        exercise_add_answer(exercise, solution, why);
        text_add(why, ".");
    }
    if (mark == MARK_WRONG && solution->reason.length > 0) {
        text_add(why, " %s", solution->reason.bytes);
    }
    return mark;
}
