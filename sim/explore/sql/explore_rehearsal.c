#include "sim/explore/sql/explore_rehearsal.h"

#include "sim/explore/sql/explore_blind_spots.h"
#include "sim/sql/show/sql_words.h"

struct explore_rehearsal {
    struct explore_participants *participants;
    struct sql_play_request request;
    struct sql_mistake *mistake;
    bool draws_high;
    bool knows_keys;
    const struct explore_range *misses; /* the range that draws its absent key, or NULL */
};

static int64_t draw(void *context, struct sql_client *client, int64_t low, int64_t high) {
    const struct explore_rehearsal *rehearsal = context;
    struct explore_ranges *ranges = &rehearsal->participants->ranges;
    const struct explore_range *range = explore_ranges_find(ranges, client->session.statement, low, high);
    if (!rehearsal->knows_keys) {
        explore_ranges_add(ranges, rehearsal->request.script, client->session.statement, low, high);
    } else if (range != NULL && range->keys.count > 0) {
        return range == rehearsal->misses ? range->absent : range->keys.items[0];
    }
    return rehearsal->draws_high ? high : low;
}

/* Plays the sessions of a bit set. If the set is empty, it only reads the keys of the rows after the set-up. */
static void play_sessions(struct explore_rehearsal *rehearsal, uint64_t sessions, struct sql_play *play) {
    struct sql_watcher watcher = {.context = rehearsal, .draws = draw};
    struct sql_play_request request = rehearsal->request;
    struct sql_player player;
    request.watcher = &watcher;
    bool has_begun = sql_player_begin(&player, play, &request, rehearsal->mistake);
    if (has_begun && sessions == 0) {
        explore_ranges_read_keys(&rehearsal->participants->ranges, &player);
        rehearsal->knows_keys = true;
    }

    for (size_t i = 0; i < request.script->sessions.count; i++) {
        if ((sessions >> i & 1) == 0) {
            continue;
        }
        const struct explore_lines *lines = &rehearsal->participants->roles[i].lines;
        for (size_t k = 0; k < lines->count && !rehearsal->mistake->found; k++) {
            sql_player_send(&player, lines->items[k].step);
        }
    }
    sql_player_end(&player, true);
}

/* Whether a statement fails or an invariant breaks when these sessions play. */
static bool fails(struct explore_rehearsal *rehearsal, uint64_t sessions) {
    struct sql_play play;
    bool has_fault = false;
    play_sessions(rehearsal, sessions, &play);
    for (size_t i = 0; i < play.events.count; i++) {
        const struct sql_play_event *event = &play.events.items[i];
        bool is_failure = event->kind == SQL_PLAY_DONE && play.statements.items[event->statement].code != NULL;
        if (is_failure || event->kind == SQL_PLAY_BROKEN) {
            has_fault = true;
        }
    }
    sql_play_free(&play);
    return has_fault;
}

/* Decides which variables also take a key without a row. A file has only a few of the rows that its ranges name. If a
 * missing row makes a session fail even alone, that is no fault of concurrency. */
static void choose_keys(struct explore_rehearsal *rehearsal) {
    /* High values may lead into branches with further ranges. The play without sessions then reads all their keys. */
    rehearsal->draws_high = true;
    (void)fails(rehearsal, UINT64_MAX);
    rehearsal->draws_high = false;
    (void)fails(rehearsal, 0);

    for (size_t i = 0; i < rehearsal->participants->ranges.count; i++) {
        struct explore_range *range = &rehearsal->participants->ranges.items[i];
        uint64_t session = UINT64_C(1) << range->statement->session;
        if (range->has_absent && !fails(rehearsal, session)) {
            rehearsal->misses = range;
            range->fails_if_absent = fails(rehearsal, session);
            range->has_absent = !range->fails_if_absent;
            rehearsal->misses = NULL;
        }
    }
}

static void begin_clause(struct text *out) {
    if (out->length > 0) {
        text_add(out, "; ");
    }
}

/* Names the first session whose last statement leaves a transaction open. The search never sees its changes. */
static void note_missing_commit(const struct sql_play *play, struct text *out) {
    uint64_t seen = 0;
    const char *name = NULL;
    for (size_t i = play->statements.count; i-- > 0;) {
        const struct sql_play_statement *record = &play->statements.items[i];
        int session = record->statement->session;
        const struct sql_script_session *own = &play->script->sessions.items[session];
        if (record->outcome != SQL_PLAY_SKIPPED && (seen >> session & 1) == 0) {
            seen |= UINT64_C(1) << session;
            if (record->outcome == SQL_PLAY_OK && record->stays_open && own->teardown.count == 0) {
                name = own->name;
            }
        }
    }

    if (name != NULL) {
        begin_clause(out);
        text_add(out, "%s ends without COMMIT, so invariants and serial orders ignore its last transaction", name);
    }
}

static void note_false_invariants(const struct sql_play *play, struct text *out) {
    for (size_t i = 0; i < play->script->invariants.count; i++) {
        if (play->truths[i].starts_false) {
            begin_clause(out);
            text_add(out, "the invariant \"%s\" is already false after the set-up",
                     play->script->invariants.items[i].name);
        }
    }
}

void explore_rehearse(struct explore_participants *participants, const struct sql_play_request *request,
                      struct explore_subject *subject, struct sql_mistake *mistake) {
    struct explore_rehearsal rehearsal = {.participants = participants, .request = *request, .mistake = mistake};
    struct sql_play play;
    play_sessions(&rehearsal, UINT64_MAX, &play);
    if (!mistake->found && participants->ranges.count > 0) {
        sql_play_free(&play);
        choose_keys(&rehearsal);
        play_sessions(&rehearsal, UINT64_MAX, &play);
    }

    if (!mistake->found) {
        text_add(&subject->heading, "%s", text_string(&play.heading));
        play.is_rehearsal = true;
        sql_notes_add_unmeasured(&play, &subject->note);
        note_missing_commit(&play, &subject->note);
        note_false_invariants(&play, &subject->note);
        sql_notes_add_omission(&play, &subject->omission);
        explore_blind_spots_add(&play, &subject->omission);
    }
    sql_play_free(&play);
}
