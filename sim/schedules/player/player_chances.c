/* player_chances.c - plays a schedule, and finds out whether its outcome depends on what the schedule does not fix.
 *
 * The first play follows the rules of player.h, and notes the choices that it meets. Each such choice is then made
 * otherwise in a further play. The first play with another outcome gives the sentence in play->depends_on.
 *
 * The outcome is how the transactions end, what the steps return, and the final rows. Waits are not a part of it. The
 * search is not exhaustive, and a long schedule gets only one further play for each chance. Its pauses end early
 * if periodic timers pass thousands of waiters. */
#include "sim/schedules/player/player_chances.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/option/option.h"
#include "sim/schedules/player/player_private.h"

const char *const play_chance_names[PLAY_CHANCES] = {"pace", "purge", "wake_order"};
const char *const play_chance_titles[PLAY_CHANCES] = {"the pace of the steps", "the time of purge",
                                                      "the order in which waiters wake"};

enum { SHORT_STEPS_MAX = 200, RACES_MAX = 8, DIFFERENCES_MAX = 3 };

/* The time between two steps if a person types them. It is longer than the engines' delays before a deadlock search,
 * but shorter than their default timeouts. */
#define TYPING_NS INT64_C(4000000000)
#define HOUR_NS   INT64_C(3600000000000)

/* ---- The choices within a play ---- */

bool player_note_timers(struct player *player) {
    bool runs = player->driver.world.cc.waiting_first != NULL && agenda_any(&player->driver.world.agenda);
    player->has_timer |= runs;
    return runs;
}

/* ---- Outcomes in words ---- */

/* The differences between two plays, as a list of clauses for each. */
struct contrast {
    const struct play *plays[2];
    struct text lists[2];
    size_t count;
};

static void add_clause(struct text *list, const struct text *clause) {
    if (list->length > 0) {
        text_add(list, " and ");
    }
    text_add(list, "%s", text_string(clause));
}

/* Keeps the two clauses if they differ, and frees them. */
static void compare_clauses(struct contrast *contrast, struct text clauses[2]) {
    bool differ = strcmp(text_string(&clauses[0]), text_string(&clauses[1])) != 0;
    if (differ && contrast->count < DIFFERENCES_MAX) {
        add_clause(&contrast->lists[0], &clauses[0]);
        add_clause(&contrast->lists[1], &clauses[1]);
        contrast->count++;
    }
    text_free(&clauses[0]);
    text_free(&clauses[1]);
}

/* Returns a clause for each transaction, about its last end. */
static struct text *describe_ends(const struct play *play) {
    size_t count = play->schedule->txn_count;
    struct text *clauses = mem_new(count, sizeof *clauses);
    const struct play_end **ends = mem_new(count, sizeof(const struct play_end *));
    uint32_t *reasons = mem_new(count, sizeof *reasons);

    for (size_t i = 0; i < play->ends.count; i++) {
        ends[play->ends.items[i].txn] = &play->ends.items[i];
    }
    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        if (event->outcome == PLAY_ABORT && event->reason != REASON_NONE) {
            reasons[event->txn] = event->reason;
        }
    }

    for (size_t i = 0; i < count; i++) {
        text_add(&clauses[i], "T%" PRId64 " %s", play->schedule->txns[i],
                 ends[i] != NULL ? play_end_verbs[ends[i]->kind] : "never ends");
        if (ends[i] != NULL && ends[i]->kind == PLAY_ABORTED) {
            text_add(&clauses[i], " (%s)", reason_texts[reasons[i]].name);
        }
    }

    mem_free(ends);
    mem_free(reasons);
    return clauses;
}

static void compare_ends(struct contrast *contrast) {
    struct text *ends[] = {describe_ends(contrast->plays[0]), describe_ends(contrast->plays[1])};
    for (size_t i = 0; i < contrast->plays[0]->schedule->txn_count; i++) {
        compare_clauses(contrast, (struct text[]){ends[0][i], ends[1][i]});
    }
    mem_free(ends[0]);
    mem_free(ends[1]);
}

static void describe_step(const struct play *play, size_t index, struct text *out) {
    const struct play_step *step = &play->steps[index];
    const struct schedule_step *written = &play->schedule->steps[index];
    text_add(out, "%.*s ", (int)written->length, written->text);

    if (step->outcome == PLAY_ABORT || step->outcome == PLAY_ERROR) {
        text_add(out, "fails (%s)", reason_texts[step->reason].name);
    } else if (step->outcome != PLAY_OK) {
        text_add(out, step->outcome == PLAY_WAIT ? "never finishes" : "is skipped");
    } else if (step->has_rows) {
        text_add(out, step->rows.count > 0 ? "reads" : "reads nothing");
        for (size_t i = 0; i < step->rows.count; i++) {
            text_add(out, " %s=%" PRId64, play->schedule->rows[step->rows.items[i].row].name,
                     step->rows.items[i].value);
        }
    } else if (step->has_count) {
        text_add(out, "changes %" PRId64 " row%s", step->count, text_plural((uint64_t)step->count));
    } else {
        text_add(out, "succeeds");
    }
}

static void describe_row(const struct play *play, size_t row, struct text *out) {
    text_add(out, "%s ends ", play->schedule->rows[row].name);
    if (play->final[row].present) {
        text_add(out, "as %" PRId64, play->final[row].value);
    } else {
        text_add(out, "absent");
    }
}

static void compare_each(struct contrast *contrast, size_t count,
                         void (*describe)(const struct play *play, size_t index, struct text *out)) {
    for (size_t i = 0; i < count && contrast->count < DIFFERENCES_MAX; i++) {
        struct text clauses[2] = {0};
        describe(contrast->plays[0], i, &clauses[0]);
        describe(contrast->plays[1], i, &clauses[1]);
        compare_clauses(contrast, clauses);
    }
}

/* Lists the differences between two plays. If transactions end differently, only that is listed, because the other
 * differences follow from it. */
static struct contrast contrast_of(const struct play *first, const struct play *second) {
    struct contrast contrast = {.plays = {first, second}};
    compare_ends(&contrast);
    if (contrast.count == 0) {
        compare_each(&contrast, first->written_count, describe_step);
        compare_each(&contrast, first->schedule->row_count, describe_row);
    }
    return contrast;
}

static void contrast_free(struct contrast *contrast) {
    text_free(&contrast->lists[0]);
    text_free(&contrast->lists[1]);
}

/* ---- Further plays ---- */

struct replay {
    struct play *first;
    const void *options;
    bool is_short;
};

/* Whether the option detect=wait gives the outcome of the slow play, so that the user can see that play. */
static bool is_like_detect_wait(const struct replay *replay, const struct play *slow) {
    const struct option_table *table = slow->algorithm->options;
    const struct option *detect = table != NULL ? option_find(table, "detect") : NULL;
    if (detect == NULL || !replay->is_short) {
        return false;
    }

    void *options = options_new(table, replay->options);
    SCOPED_TEXT(error);
    bool is_like = false;
    if (option_parse(detect, "wait", options, &error)) {
        struct play play;
        (void)player_play(&play, slow->schedule, slow->algorithm, options, /*records=*/0,
                          &(struct player_assumption){0});
        struct contrast contrast = contrast_of(slow, &play);
        is_like = contrast.count == 0;
        contrast_free(&contrast);
        play_free(&play);
    }
    mem_free(options);
    return is_like;
}

static void add_condition(const struct replay *replay, const struct play *other, struct player_assumption assumption,
                          struct text *out) {
    if (assumption.pause_ns > 0) {
        char number[32];
        text_add(out, "the steps are %s s apart", text_number(number, (double)assumption.pause_ns / 1e9));
        if (is_like_detect_wait(replay, other)) {
            text_add(out, " (like --set detect=wait)");
        }
    } else if (assumption.driver.purge == PURGE_LATE) {
        text_add(out, "purge falls behind");
    } else if (assumption.driver.purge == PURGE_AT_ONCE) {
        text_add(out, "purge runs before the waiters wake");
    } else {
        text_add(out, "a later waiter runs first");
    }
}

/* Plays the schedule again under another assumption about a chance, such as the time of purge. If the outcome differs,
 * describes both outcomes. One such description for each chance is enough. */
static void try_assumption(const struct replay *replay, enum play_chance chance, struct player_assumption assumption) {
    static const char *const beginnings[PLAY_CHANCES] = {[PLAY_PACE] = "Without pauses",
                                                         [PLAY_PURGE] = "If purge runs after each step",
                                                         [PLAY_WAKE_ORDER] = "In the order of their waits"};
    struct text *out = &replay->first->depends_on[chance];
    struct play other;
    bool is_known_to_depend = out->length > 0;
    if (is_known_to_depend) {
        return;
    }

    (void)player_play(&other, replay->first->schedule, replay->first->algorithm, replay->options,
                      PLAY_RECORD_FEW_BLOCKERS, &assumption);
    struct contrast contrast = contrast_of(replay->first, &other);
    if (contrast.count > 0) {
        text_add(out, "%s. %s, as shown, %s. If ", play_chance_titles[chance], beginnings[chance],
                 text_string(&contrast.lists[0]));
        add_condition(replay, &other, assumption, out);
        text_add(out, ", %s", text_string(&contrast.lists[1]));
    }

    contrast_free(&contrast);
    play_free(&other);
}

/* Returns the longest timeout that the user has set, or 0. Timeouts above an hour are ignored. */
static int64_t chosen_timeout_ns(const struct replay *replay) {
    static const char *const names[] = {"lock_timeout", "busy_timeout", "for_update_wait"};
    const struct option_table *table = replay->first->algorithm->options;
    if (table == NULL || replay->options == NULL) {
        return 0;
    }

    int64_t longest_ns = 0;
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const struct option *option = option_find(table, names[i]);
        if (option == NULL || option->type != OPTION_DURATION) {
            continue;
        }

        int64_t timeout_ns;
        memcpy(&timeout_ns, (const char *)replay->options + option->offset, sizeof timeout_ns);
        bool is_default = option_is(table, replay->options, names[i], option->fallback);
        if (!is_default && timeout_ns <= HOUR_NS) {
            longest_ns = MAX(longest_ns, timeout_ns);
        }
    }
    return longest_ns;
}

/* Whether the time between steps can change the outcome. For an algorithm that models no real engine, it can do so only
 * if waits time out. */
static bool has_pace(const struct cc_ops *algorithm) {
    if (algorithm->engine != NULL || algorithm->distributed != NULL) {
        return true;
    }
    return algorithm->options != NULL && option_find(algorithm->options, "lock_timeout") != NULL;
}

static void try_paces(const struct replay *replay) {
    int64_t timeout_ns = chosen_timeout_ns(replay);
    try_assumption(replay, PLAY_PACE, (struct player_assumption){.pause_ns = TYPING_NS});
    if (timeout_ns > TYPING_NS && replay->is_short) {
        try_assumption(replay, PLAY_PACE, (struct player_assumption){.pause_ns = timeout_ns});
    }
}

/* A delete leaves a record for purge, and so does an update of an indexed value. */
bool player_has_purge(const struct schedule *schedule, const struct cc_ops *algorithm) {
    bool leaves_records = schedule->has_value_index;
    for (size_t i = 0; i < schedule->step_count; i++) {
        leaves_records |= schedule->steps[i].kind == SCHEDULE_DELETE;
    }
    return leaves_records && algorithm->engine != NULL && algorithm->engine->idle != NULL;
}

static void try_wake_orders(const struct replay *replay, struct player_choices met) {
    try_assumption(replay, PLAY_WAKE_ORDER, (struct player_assumption){.driver.place = UINT32_MAX});
    if (!replay->is_short) {
        return;
    }

    for (uint32_t race = 1; race <= met.races && race <= RACES_MAX; race++) {
        for (uint32_t place = 1; place < met.width; place++) {
            try_assumption(replay, PLAY_WAKE_ORDER,
                           (struct player_assumption){.driver.place = place, .driver.only_race = race});
        }
    }
}

void play_record(struct play *play, const struct schedule *schedule, const struct cc_ops *algorithm,
                 const void *options, unsigned records) {
    struct player_choices choices = player_play(play, schedule, algorithm, options, records,
                                                &(struct player_assumption){.verdict = PLAYER_WHOLE_VERDICT});
    struct replay replay = {.first = play, .options = options, .is_short = schedule->step_count <= SHORT_STEPS_MAX};
    bool has_lost_wake = play->lost_wake.length > 0;
    if ((records & PLAY_RECORD_CHANCES) == 0 || has_lost_wake) {
        return;
    }

    /* Play again under other assumptions, to see whether the outcome depends on timing. */
    if (choices.has_timer && has_pace(algorithm)) {
        try_paces(&replay);
    }
    if (player_has_purge(schedule, play->algorithm)) {
        try_assumption(&replay, PLAY_PURGE, (struct player_assumption){.driver.purge = PURGE_LATE});
        if (replay.is_short) {
            try_assumption(&replay, PLAY_PURGE, (struct player_assumption){.driver.purge = PURGE_AT_ONCE});
        }
    }
    if (choices.races > 0) {
        try_wake_orders(&replay, choices);
    }
}
