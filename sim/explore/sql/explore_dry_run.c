#include "sim/explore/sql/explore_dry_run.h"

#include "sim/explore/sql/explore_blind_spots.h"
#include "sim/sql/show/sql_words.h"

#define ALL_SESSIONS UINT64_MAX

struct explore_dry_run {
    struct explore_participants *participants;
    struct sql_play_request request;
    struct sql_mistake *mistake;
    bool draws_high;
    bool knows_keys;
    const struct explore_range *misses; /* the range that draws its absent key, or NULL */
};

static int64_t draw(void *context, struct sql_client *client, int64_t low, int64_t high) {
    const struct explore_dry_run *dry_run = context;
    struct explore_ranges *ranges = &dry_run->participants->ranges;
    const struct explore_range *range = explore_ranges_find(ranges, client->session.statement, low, high);
    if (!dry_run->knows_keys) {
        explore_ranges_add(ranges, dry_run->request.script, client->session.statement, low, high);
    } else if (range != NULL && range->keys.count > 0) {
        return range == dry_run->misses ? range->absent : range->keys.items[0];
    }
    return dry_run->draws_high ? high : low;
}

/* Plays the sessions of a bit set. If the set is empty, it only reads the keys of the rows after the set-up. */
static void play_sessions(struct explore_dry_run *dry_run, uint64_t sessions, struct sql_play *play) {
    struct sql_watcher watcher = {.context = dry_run, .draws = draw};
    struct sql_play_request request = dry_run->request;
    struct sql_player player;
    request.watcher = &watcher;
    bool has_begun = sql_player_begin(&player, play, &request, dry_run->mistake);
    if (has_begun && sessions == 0) {
        explore_ranges_read_keys(&dry_run->participants->ranges, &player);
        dry_run->knows_keys = true;
    }

    for (size_t i = 0; i < request.script->sessions.count; i++) {
        if ((sessions >> i & 1) == 0) {
            continue;
        }
        const struct explore_lines *lines = &dry_run->participants->roles[i].lines;
        for (size_t k = 0; k < lines->count && !dry_run->mistake->found; k++) {
            sql_player_send(&player, lines->items[k].step);
        }
    }
    sql_player_end(&player, /*concludes=*/true);
}

/* Whether a statement fails or an invariant breaks when these sessions play. */
static bool fails(struct explore_dry_run *dry_run, uint64_t sessions) {
    struct sql_play play;
    bool has_fault = false;
    play_sessions(dry_run, sessions, &play);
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
static void choose_keys(struct explore_dry_run *dry_run) {
    /* High values may lead into branches with further ranges. The play without sessions then reads all their keys. */
    dry_run->draws_high = true;
    (void)fails(dry_run, ALL_SESSIONS);
    dry_run->draws_high = false;
    (void)fails(dry_run, 0);

    for (size_t i = 0; i < dry_run->participants->ranges.count; i++) {
        struct explore_range *range = &dry_run->participants->ranges.items[i];
        uint64_t session = UINT64_C(1) << range->statement->session;
        if (range->has_absent && !fails(dry_run, session)) {
            dry_run->misses = range;
            range->fails_if_absent = fails(dry_run, session);
            range->has_absent = !range->fails_if_absent;
            dry_run->misses = NULL;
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
    uint64_t seen_sessions = 0;
    const char *name = NULL;
    /* The loop runs backwards, so it meets each session's last statement first. The earliest match sets `name`
     * last. */
    for (size_t i = play->statements.count; i-- > 0;) {
        const struct sql_play_statement *record = &play->statements.items[i];
        int session = record->statement->session;
        const struct sql_script_session *own = &play->script->sessions.items[session];
        bool is_last_of_session = record->outcome != SQL_PLAY_SKIPPED && (seen_sessions >> session & 1) == 0;
        if (is_last_of_session) {
            seen_sessions |= UINT64_C(1) << session;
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

void explore_dry_run_play(struct explore_participants *participants, const struct sql_play_request *request,
                          struct explore_subject *subject, struct sql_mistake *mistake) {
    struct explore_dry_run dry_run = {.participants = participants, .request = *request, .mistake = mistake};
    struct sql_play play;
    play_sessions(&dry_run, ALL_SESSIONS, &play);
    /* The first play has found the ranges of the random variables. Play again with keys that the rows have. */
    if (!mistake->found && participants->ranges.count > 0) {
        sql_play_free(&play);
        choose_keys(&dry_run);
        play_sessions(&dry_run, ALL_SESSIONS, &play);
    }

    if (!mistake->found) {
        text_add(&subject->heading, "%s", text_string(&play.heading));
        play.is_dry_run = true;
        sql_notes_add_unmeasured(&play, &subject->note);
        note_missing_commit(&play, &subject->note);
        note_false_invariants(&play, &subject->note);
        sql_notes_add_omission(&play, &subject->omission);
        explore_blind_spots_add(&play, &subject->omission);
    }
    sql_play_free(&play);
}
