/* explore_schedule.c - plays the orders of a schedule in the short notation for the search (README.md).
 *
 * A playout makes three choices: when purge runs, the order of the steps, and which woken waiter runs first. Without
 * the rule `purges`, purge runs after each step, as in `play`. With that rule, purge runs earlier or later. */
#include "sim/explore/schedule/explore_schedule.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/digest.h"
#include "sim/core/cc/cc.h"
#include "sim/core/cc/product.h"
#include "sim/explore/schedule/explore_history.h"
#include "sim/explore/schedule/explore_notation.h"
#include "sim/explore/search/explore_subject.h"
#include "sim/schedules/player/player.h"
#include "sim/schedules/player/player_chances.h"
#include "sim/schedules/show/play_refusal.h"
#include "sim/schedules/show/play_statements.h"

enum { MARK_RACE = EXPLORE_MARK_FIRST }; /* some order has a race between waiters */
enum { RACES_MAX = 62 };                 /* with the two other choices, a choice has at most 64 values */

struct explore_schedule {
    struct explore_subject subject; /* must come first */
    struct schedule_book book;
    const struct cc_ops *algorithm;
    void *options;
    struct explore_order order;
    enum explore_merging merging;
    bool has_purge;
    uint64_t *states; /* the state after each step of the latest order */
};

/* ---- The facts of a played schedule ---- */

/* Classifies an abort or a failed statement. EXPLORE_RETRY is a serialization failure, after which a retry can succeed.
 * EXPLORE_CODE means that only the error code is recorded. */
static enum explore_kind kind_of_failure(const struct play *play, const struct play_event *event) {
    switch (event->reason) {
    case REASON_DEADLOCK: return EXPLORE_DEADLOCK;
    case REASON_EARLIER_ERROR: return EXPLORE_CODE;
    case REASON_TIMEOUT:
    case REASON_BUSY:
    case REASON_DUPLICATE:
    case REASON_READ_ONLY: return EXPLORE_ERROR;
    case REASON_NOWAIT: { /* an algorithm such as no-wait aborts without a request for NOWAIT */
        bool is_asked = event->step != PLAY_NONE && play->schedule->steps[event->step].nowait;
        return is_asked || play->algorithm->engine != NULL ? EXPLORE_ERROR : EXPLORE_RETRY;
    }
    default: return EXPLORE_RETRY;
    }
}

static void note_events(const struct play *play, struct explore_playout *playout) {
    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        if (event->kind == PLAY_DEADLOCK) {
            explore_note(playout, EXPLORE_DEADLOCK, "");
        } else if (event->reason != REASON_NONE) {
            const struct engine_error *error = play_sql_error(play, event->step, event->reason);
            const char *code = error != NULL ? error->code : reason_texts[event->reason].name;
            enum explore_kind kind = kind_of_failure(play, event);
            explore_note(playout, kind, kind == EXPLORE_DEADLOCK ? "" : code);
            explore_note(playout, EXPLORE_CODE, code);
        }
    }
}

/* A cycle of blind writes may still be view-serializable. A serial order then gives the same results. */
static bool is_unserial(const struct verdict *verdict) {
    if (verdict->anomalies[ANOMALY_G1A].found || verdict->anomalies[ANOMALY_G1B].found) {
        return true;
    }
    return verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_NO &&
           verdict_answer(verdict, JUDGE_VIEW_SERIALIZABLE) != JUDGE_YES;
}

/* The unnamed table is called t, unless another table has that name. */
static const char *table_name(const struct schedule *schedule, size_t table) {
    if (table != 0) {
        return schedule->tables[table];
    }
    for (size_t i = 1; i < schedule->table_count; i++) {
        if (strcmp(schedule->tables[i], "t") == 0) {
            return "";
        }
    }
    return "t";
}

/* Adds the final rows as JSON: {"t":[["x",1],["y",2]]}. play->by_id lists the rows table by table.
 * Names have only letters, digits and underscores, so they need no escapes. */
static void add_final(const struct play *play, struct text *out) {
    const struct schedule *schedule = play->schedule;
    text_add(out, "{");

    size_t i = 0;
    while (i < schedule->row_count) {
        uint8_t table = schedule->rows[play->by_id[i]].table;
        if (i > 0) {
            text_add(out, ",");
        }
        text_add(out, "\"%s\":[", table_name(schedule, table));

        const char *separator = "";
        for (; i < schedule->row_count && schedule->rows[play->by_id[i]].table == table; i++) {
            uint32_t row = play->by_id[i];
            if (play->final[row].present) {
                text_add(out, "%s[\"%s\",%" PRId64 "]", separator, schedule->rows[row].name, play->final[row].value);
                separator = ",";
            }
        }
        text_add(out, "]");
    }
    text_add(out, "}");
}

/* Calls explore_note for each fact. The play must have a verdict. */
static void note_outcome(const struct play *play, struct explore_playout *playout) {
    SCOPED_TEXT(words);
    note_events(play, playout);
    for (size_t i = 0; i < play->step_count; i++) {
        if (play->steps[i].outcome == PLAY_WAIT) {
            explore_note(playout, EXPLORE_HANG, "");
        }
    }
    if (play->judged && is_unserial(&play->verdict)) {
        explore_note(playout, EXPLORE_UNSERIAL, "");
    }

    if (play->lost_wake.length > 0) {
        explore_note(playout, EXPLORE_BUG, text_string(&play->lost_wake));
    }
    bool is_broken = play->promise_broken || (play->levels_broken && !play->promise_waived);
    if (is_broken && (play->algorithm->flags & CC_NO_CERTIFICATE) == 0) {
        text_add(&words, "%s breaks the isolation level that it promises.", play->algorithm->name);
        explore_note(playout, EXPLORE_BUG, text_string(&words));
        text_clear(&words);
    }

    bool has_usable_values = play->bad_value.length == 0;
    if (has_usable_values) {
        add_final(play, &words);
        explore_note(playout, EXPLORE_FINAL, text_string(&words));
    } else if (play->schedule->with_init) {
        explore_note(playout, EXPLORE_ERROR, "bad_value");
    } else {
        explore_note(playout, EXPLORE_CAVEAT,
                     "the final states omit the orders in which a formula has no usable result. "
                     "The rows start at 0, so add an `init' line");
    }

    for (size_t i = 0; i < play->verdict.caveats.count; i++) {
        const struct caveat *caveat = &play->verdict.caveats.items[i];
        if (caveat->kind == CAVEAT_MODEL_DIFFERENCE) {
            explore_note(playout, EXPLORE_CAVEAT, text_string(&caveat->sentence));
        }
    }
}

/* ---- A playout ---- */

static struct player_choices play_order(const struct explore_schedule *self, struct driver_assumption assumption,
                                        struct play *play) {
    return player_play(play, &self->order.schedule, self->algorithm, self->options, PLAY_RECORD_FEW_BLOCKERS,
                       &(struct player_assumption){.driver = assumption, .verdict = PLAYER_BRIEF_VERDICT});
}

/* Lets the search make the choices that were predicted. Returns false if the rest of the playout is known. */
static bool choose_order(const struct explore_schedule *self, struct explore_playout *playout) {
    for (size_t i = 0; i < self->order.forks.count; i++) {
        const struct explore_fork *fork = &self->order.forks.items[i];
        int choice = explore_choose(playout, self->states[fork->step], fork->options);
        if (choice < 0) {
            return false;
        }
        CHECK(choice == fork->choice);
    }
    return true;
}

/* The first waiter wins every race, or the last waiter wins every race, or a later waiter wins one race. Returns false
 * if the rest of the playout is known. */
static bool choose_winner(struct explore_playout *playout, struct player_choices contests, uint64_t *state,
                          struct driver_assumption *assumption) {
    enum { FIRST_WINS_ALL, LAST_WINS_ALL, FIRST_SINGLE_RACE };
    int choice = explore_choose_value(playout, *state, FIRST_SINGLE_RACE + (int)MIN(contests.races, RACES_MAX));
    *state = digest_add(*state, (uint64_t)choice);
    if (choice < FIRST_SINGLE_RACE) {
        assumption->place = choice == LAST_WINS_ALL ? UINT32_MAX : 0;
        return choice >= 0;
    }

    int later_waiter = 0;
    if (contests.width > 2) {
        later_waiter = explore_choose_value(playout, *state, (int)contests.width - 1);
    }
    *state = digest_add(*state, (uint64_t)later_waiter);
    assumption->only_race = (uint32_t)(choice - FIRST_SINGLE_RACE) + 1;
    assumption->place = (uint32_t)later_waiter + 1;
    return later_waiter >= 0;
}

static void add_example(const struct play *play, struct driver_assumption assumption, struct text *out) {
    if (assumption.purge != PURGE_AFTER_STEP) {
        text_add(out, "# This finding needs a purge that %s. `play' purges after each step.\n",
                 assumption.purge == PURGE_LATE ? "falls behind" : "runs before the waiters wake");
    }
    if (assumption.place > 0) {
        text_add(out,
                 "# This finding needs a later waiter to run first. `play' wakes them in the order of their waits.\n");
    }
    explore_notation_add(play, out);
}

static void note_turns(const struct explore_order *order, struct explore_playout *playout) {
    const struct schedule *schedule = &order->schedule;
    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        bool goes_with_next = step->kind == SCHEDULE_BEGIN && i + 1 < schedule->step_count && step[1].txn == step->txn;
        if (!goes_with_next) {
            SCOPED_TEXT(name);
            text_add(&name, "T%" PRId64, schedule->txns[step->txn]);
            explore_note_turn(playout, (int)order->steps.items[order->origins[i]].txn, name.bytes, step->text,
                              step->length);
        }
    }
}

/* Reports the states of a played order to the search, which may choose another `assumption`. Returns whether the final
 * state is new. */
static bool report_states(struct explore_schedule *self, struct explore_playout *playout, const struct play *play,
                          struct player_choices contests, struct driver_assumption *assumption) {
    /* If woken waiters race, this play shows only one winner. Orders that are equal here may differ with another
     * winner. So a pass that tries other winners merges states only before the first race. */
    bool tries_wakes = playout->rules.grain != EXPLORE_ORDERS;
    uint32_t steps_before_race = contests.calm_steps;
    uint32_t merged_steps = tries_wakes ? steps_before_race : UINT32_MAX;
    self->states[0] = digest_add(0, assumption->purge);
    explore_history_states(&self->order, play, self->merging, merged_steps, self->states);
    if (!choose_order(self, playout)) {
        return false;
    }

    uint64_t state = self->states[play->step_count];
    if (tries_wakes && contests.races > 0) {
        if (!choose_winner(playout, contests, &state, assumption)) {
            return false;
        }
    }
    return explore_ends(playout, state);
}

/* Plays the order that the playout's path chooses. The first `choices_made` entries of the path have already chosen
 * when purge runs, and are skipped. */
static void playout_orders(struct explore_schedule *self, struct explore_playout *playout,
                           struct driver_assumption assumption, size_t choices_made) {
    if (playout->path_count > choices_made) {
        explore_order_follow(&self->order, playout->path + choices_made, playout->path_count - choices_made);
    } else {
        explore_order_follow(&self->order, /*path=*/NULL, /*path_count=*/0);
    }

    struct play play;
    struct player_choices contests = play_order(self, assumption, &play);
    if (contests.races > 0) {
        explore_mark(playout, MARK_RACE);
    }

    bool is_new = report_states(self, playout, &play, contests, &assumption);
    if (is_new) {
        /* In the play above, the first waiter won each race. The search may have chosen a later one since. */
        bool has_other_winner = assumption.place > 0;
        if (has_other_winner) {
            play_free(&play);
            (void)play_order(self, assumption, &play);
        }
        note_outcome(&play, playout);
        bool is_too_large = !play.judged && play.ran.length > 0;
        if (is_too_large && self->subject.mistake.length == 0) {
            self->subject.line = self->book.schedules[0].line;
            self->subject.column = 1;
            text_add(&self->subject.mistake, "the schedule is too large to judge. Use fewer steps, rows or predicates");
        }
    }

    if (playout->example != NULL) {
        add_example(&play, assumption, playout->example);
    }
    if (playout->turns != NULL) {
        note_turns(&self->order, playout);
    }
    play_free(&play);
}

static bool play_playout(struct explore_subject *subject, struct explore_playout *playout) {
    struct explore_schedule *self = (struct explore_schedule *)subject;
    if (self->has_purge) {
        explore_mark(playout, EXPLORE_MARK_GARBAGE);
    }

    if (playout->rules.purges && self->has_purge) {
        int choice = explore_choose_value(playout, 0, 2);
        if (choice >= 0) {
            struct driver_assumption assumption = {.purge = choice == 0 ? PURGE_LATE : PURGE_AT_ONCE};
            playout_orders(self, playout, assumption, /*choices_made=*/1);
        }
    } else if (playout->rules.grain == EXPLORE_ORDERS || explore_is_marked(playout, MARK_RACE)) {
        playout_orders(self, playout, (struct driver_assumption){0}, /*choices_made=*/0);
    } else {
        (void)explore_ends(playout, 0); /* this pass would repeat the first one */
    }
    return subject->mistake.length == 0;
}

/* ---- The subject ---- */

static void free_subject(struct explore_subject *subject) {
    struct explore_schedule *self = (struct explore_schedule *)subject;
    explore_order_close(&self->order);
    schedule_book_free(&self->book);
    mem_free(self->options);
    mem_free(self->states);
    text_free(&subject->heading);
    text_free(&subject->note);
    text_free(&subject->bounds);
    text_free(&subject->mistake);
    mem_free(self);
}

static struct play_refusal refusal_of(const struct explore_schedule *self) {
    const struct schedule_book *book = &self->book;
    struct play_refusal refusal = {.line = 1, .column = 1};

    if (book->mistake_count > 0) {
        refusal = (struct play_refusal){.line = book->mistakes[0].line, .column = book->mistakes[0].column};
        text_add(&refusal.sentence, "%s", book->mistakes[0].sentence);
    } else if (book->count > 1) {
        refusal.line = book->schedules[1].line;
        text_add(&refusal.sentence, "a second schedule begins here, but explore takes only one. To continue the first "
                                    "one, indent this line");
    } else if (book->schedules[0].has_lock_steps || book->schedules[0].has_validation) {
        refusal.line = book->schedules[0].line;
        text_add(&refusal.sentence,
                 "explore takes neither lock steps nor validation steps. Remove them, or use `ccsim play'");
    } else if (book->schedules[0].timestamps != NULL) {
        refusal.line = book->schedules[0].line;
        text_add(&refusal.sentence, "explore takes the timestamps from the order of the begins. Remove the `ts' line");
    } else if (book->schedules[0].txn_count > EXPLORE_ORDER_TXNS_MAX) {
        refusal.line = book->schedules[0].line;
        text_add(&refusal.sentence, "explore takes at most %d transactions", EXPLORE_ORDER_TXNS_MAX);
    } else {
        refusal = play_refusal_of(&book->schedules[0], self->algorithm, self->options);
    }
    return refusal;
}

/* Fills in the subject's heading, and its notes on what the search does not cover. */
static void describe(struct explore_schedule *self, const struct schedule *schedule) {
    struct explore_subject *subject = &self->subject;
    bool has_multi_row_step = false, leaves_rows_out = false;
    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        subject->sets_level |= step->level != 0;
        has_multi_row_step |=
            step->row_count > 1 || step->predicate != SCHEDULE_NONE || step->value.form == SCHEDULE_INSIDE;
        leaves_rows_out |= step->skip || step->limit > 0 || step->kind == SCHEDULE_ROLLBACK_TO;
    }

    if (has_multi_row_step) {
        text_add(&subject->bounds, "No transaction runs between the rows of one step, unless that step waits.");
    }
    if (leaves_rows_out) {
        if (has_multi_row_step) {
            text_add(&subject->bounds, " ");
        }
        text_add(&subject->bounds,
                 "Rows that SKIP LOCKED, a limit or a rollback to a savepoint leaves out may not be judged.");
    }

    const struct cc_ops *variant = cc_variant(self->algorithm, self->options);
    driver_add_heading(variant, self->options, &subject->heading);
    product_add_caveat(product_name(variant, self->options), &subject->note);
}

struct explore_subject *explore_schedule_new(const struct explore_input *input) {
    struct explore_schedule *self = mem_new(1, sizeof *self);
    self->algorithm = input->algorithm;
    self->options = options_new(input->algorithm->options, input->options);
    schedule_parse(&self->book, SCHEDULE_ARGUMENT, input->bytes, input->length, /*header=*/NULL);

    struct play_refusal refusal = refusal_of(self);
    self->subject = (struct explore_subject){.play = play_playout,
                                             .free = free_subject,
                                             .line = refusal.line,
                                             .column = refusal.column,
                                             .mistake = refusal.sentence};

    bool is_accepted = refusal.sentence.length == 0;
    if (is_accepted) {
        const struct schedule *schedule = &self->book.schedules[0];
        const struct cc_ops *variant = cc_variant(self->algorithm, self->options);
        describe(self, schedule);
        explore_order_open(&self->order, schedule);
        self->merging = explore_history_merging(schedule, variant, self->options);
        self->has_purge = player_has_purge(schedule, variant);
        self->states = mem_new(self->order.steps.count + 1, sizeof *self->states);
    }
    return &self->subject;
}
