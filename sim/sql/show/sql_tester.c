/* sql_tester.c - lists the permutations of a spec, and plays one of them (sql_tester.h).
 *
 * A spec without permutations asks for every order in which each session keeps the order of its own steps. Such an
 * order is a sequence of session numbers. The sequences are listed in lexicographic order. */
#include "sim/sql/show/sql_tester.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/store/reason.h"
#include "sim/sql/show/sql_words.h"

/* ---- All orders ---- */

/* The number of orders, or a number above the limit. It is the factorial of all steps, divided by the factorial of
 * each session's steps. */
static uint64_t count_orders(const struct sql_script *script) {
    uint64_t orders = 1, in_session = 0;
    for (size_t i = 0; i < script->spec_steps.count && orders <= SQL_TESTER_PERMUTATIONS_MAX; i++) {
        bool continues = i > 0 && script->spec_steps.items[i].session == script->spec_steps.items[i - 1].session;
        in_session = continues ? in_session + 1 : 1;
        orders = orders * (i + 1) / in_session;
    }
    return orders;
}

static void swap(int *a, int *b) {
    int kept = *a;
    *a = *b;
    *b = kept;
}

/* Makes the next sequence in lexicographic order. Returns false after the last. */
static bool next_order(int *turns, size_t count) {
    /* The descending tail is already in its last order. */
    size_t tail = count - 1;
    while (tail > 0 && turns[tail - 1] >= turns[tail]) {
        tail--;
    }
    if (tail == 0) {
        return false;
    }

    /* The item before the tail gets the next larger value, and the tail starts again in ascending order. */
    size_t larger = count - 1;
    while (turns[larger] <= turns[tail - 1]) {
        larger--;
    }
    swap(&turns[tail - 1], &turns[larger]);
    for (size_t last = count - 1; tail < last; tail++, last--) {
        swap(&turns[tail], &turns[last]);
    }
    return true;
}

/* If the spec has no permutation, gives it all orders of its steps. Returns false after a mistake. */
bool sql_tester_complete(struct sql_script *script, struct sql_mistake *mistake) {
    size_t count = script->spec_steps.count;
    if (script->permutations.count > 0 || count == 0) {
        return true;
    }
    if (count_orders(script) > SQL_TESTER_PERMUTATIONS_MAX) {
        sql_refuse(mistake, (struct sql_place){1, 1},
                   "the steps of this spec have more than %d orders. Write the permutations that you need",
                   SQL_TESTER_PERMUTATIONS_MAX);
        return false;
    }

    /* An order lists the session of each turn: 0 1 0 runs a step of session 0, one of 1, and the second step of 0. */
    int *turns = mem_new(count, sizeof *turns);
    size_t *next = mem_new(script->sessions.count, sizeof *next); /* the next step of each session */
    for (size_t i = 0; i < count; i++) {
        turns[i] = script->spec_steps.items[i].session;
        CHECK(i == 0 || turns[i - 1] <= turns[i]); /* the spec's own order is the first one */
    }

    do {
        struct sql_permutation permutation = {0};
        for (size_t i = count; i-- > 0;) { /* backwards, so that each session's first step remains */
            next[script->spec_steps.items[i].session] = i;
        }
        for (size_t i = 0; i < count; i++) {
            int session = turns[i];
            sql_push(&script->arena, &permutation, next[session]);
            next[session]++;
        }
        sql_push(&script->arena, &script->permutations, permutation);
    } while (next_order(turns, count));

    mem_free(next);
    mem_free(turns);
    return true;
}

/* ---- One order ---- */

static void add_step(struct sql_play_step *steps, size_t *count, const struct sql_statements *statements) {
    steps[(*count)++] = (struct sql_play_step){.statements = statements->items, .count = statements->count};
}

bool sql_tester_play(struct sql_tester_run *run, struct sql_play_request request, struct sql_mistake *mistake) {
    const struct sql_script *script = request.script;
    size_t setups_and_teardowns = 2 * script->sessions.count;
    struct sql_play_step *steps = mem_new(setups_and_teardowns + run->permutation->count, sizeof *steps);
    size_t count = 0;
    for (size_t i = 0; i < script->sessions.count; i++) {
        if (script->sessions.items[i].setup.count > 0) {
            add_step(steps, &count, &script->sessions.items[i].setup);
        }
    }

    run->first = count; /* the index of the permutation's first step */
    for (size_t i = 0; i < run->permutation->count; i++) {
        add_step(steps, &count, &script->spec_steps.items[run->permutation->items[i]].statements);
    }

    request.teardown = count; /* the index of the first teardown */
    for (size_t i = 0; i < script->sessions.count; i++) {
        if (script->sessions.items[i].teardown.count > 0) {
            add_step(steps, &count, &script->sessions.items[i].teardown);
        }
    }

    request.steps = steps;
    request.step_count = count;
    request.as_tester = true;
    bool good = sql_play_run(&run->play, &request, mistake);
    mem_free(steps);
    return good;
}

void sql_tester_add_names(const struct sql_tester_run *run, struct text *out) {
    for (size_t i = 0; i < run->permutation->count; i++) {
        text_add(out, " %s", run->play.script->spec_steps.items[run->permutation->items[i]].name);
    }
}

static const char *step_name(const struct sql_tester_run *run, size_t step) {
    if (step < run->first) {
        return "a setup";
    }
    if (step >= run->first + run->permutation->count) {
        return "a teardown";
    }
    return run->play.script->spec_steps.items[run->permutation->items[step - run->first]].name;
}

void sql_tester_add_summary(const struct sql_tester_run *run, struct text *out) {
    const struct sql_play *play = &run->play;
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *statement = &play->statements.items[i];
        const char *name = step_name(run, statement->step);
        if (statement->waited) {
            text_add(out, "%s %s; ", name, statement->outcome == SQL_PLAY_HANGS ? "waits forever" : "waits");
        }
        if (statement->outcome == SQL_PLAY_FAILED && statement->failure.reason != REASON_EARLIER_ERROR) {
            text_add(out, "%s fails with %s (%s); ", name, statement->code, statement->message);
        }
    }

    text_add(out, "serializable: ");
    sql_words_add_verdict(play, out);
}

void sql_tester_add_note(const struct sql_tester_run *run, struct text *out) {
    struct sql_play any_order = run->play;
    any_order.is_dry_run = true;

    SCOPED_TEXT(note);
    sql_notes_add_unmeasured(&any_order, &note);
    if (note.length > 0) {
        text_add(out, "note: ");
        encoding_add_plain(note.bytes, out);
        text_add(out, "\n");
    }
}
