#include "sim/explore/cure/explore_meaning.h"

#include <string.h>

#include "sim/core/base/digest.h"
#include "sim/explore/sql/explore_range.h"

enum {
    REPEATS_MAX = 3, /* in an order of up to this length, a session may run again, and so meet its own rows */
    LENGTH_MAX = 6,
    SAMPLES = 8,       /* a file with random variables plays each order with this many sets of values */
    WORK_MAX = 500000, /* counted in compared rows. The shortest orders come first */
    PLAY_WORK = 200
};

/* ---- Comparing two plays ---- */

static bool is_generated(const struct sql_column *column) {
    bool has_computed_default = column->fallback != NULL && column->fallback->op == SQL_FUNCTION;
    return column->sequence != NULL || column->type.kind == SQL_UUID || has_computed_default;
}

static bool holds_generated_key(const struct sql_relation *relation, int column) {
    for (size_t i = 0; i < relation->parents.count; i++) {
        const struct sql_reference *reference = relation->parents.items[i];
        if (reference->columns.items[0] == column &&
            is_generated(&reference->parent->columns.items[reference->parent_columns.items[0]])) {
            return true;
        }
    }
    return is_generated(&relation->columns.items[column]);
}

/* An upsert draws a key even if it inserts no row. With `shifts_keys`, all later keys may therefore differ. */
static bool may_differ(const struct sql_relation *relation, size_t position, bool shifts_keys) {
    if (relation == NULL || position >= relation->shown.count) {
        return false;
    }
    int column = relation->shown.items[position];
    return relation->columns.items[column].sequence != NULL || (shifts_keys && holds_generated_key(relation, column));
}

/* Digests the printed values of the rows, because two scripts store the same value under different handles.
 * `relation` may be NULL. */
static uint64_t digest_rows(const struct sql_play *play, const struct sql_play_rows *rows,
                            const struct sql_relation *relation, bool shifts_keys) {
    uint64_t digest = 0;
    SCOPED_TEXT(row);
    for (size_t i = 0; i < rows->count; i++) {
        text_clear(&row);
        for (size_t k = 0; k < rows->columns.count; k++) {
            enum sql_kind kind = rows->columns.items[k].type.kind;
            int64_t value = rows->values[i * rows->columns.count + k];
            bool is_stable = kind != SQL_TIMESTAMP && !may_differ(relation, k, shifts_keys);
            if (value == SQL_NULL || is_stable) {
                sql_literal_add(&play->script->values, value, kind, &row);
            }
            text_add_bytes(&row, ",", 1);
        }
        digest += digest_add(text_digest(0, text_string(&row)), 0);
    }
    return digest;
}

static uint64_t digest_tables(const struct sql_play *play, bool shifts_keys) {
    uint64_t digest = 0;
    for (size_t i = 0; i < play->tables.count; i++) {
        const struct sql_play_table *table = &play->tables.items[i];
        digest = digest_add(digest, digest_rows(play, &table->rows, table->relation, shifts_keys));
    }
    return digest;
}

static size_t count_outcomes(const struct sql_play *play, enum sql_play_outcome outcome) {
    size_t count = 0;
    for (size_t i = 0; i < play->statements.count; i++) {
        if (play->statements.items[i].outcome == outcome) {
            count++;
        }
    }
    return count;
}

/* ---- Each session alone ---- */

static bool is_removed(const struct explore_edits *edits, const struct sql_statement *statement) {
    for (size_t i = 0; i < edits->count; i++) {
        const struct explore_edit *edit = &edits->items[i];
        if (edit->spot == EXPLORE_SPOT_REMOVE && strcmp(edit->statement->parsed->text, statement->text) == 0) {
            return true;
        }
    }
    return false;
}

static bool returns(const struct sql_play *play, uint64_t digest) {
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_rows *rows = &play->statements.items[i].rows;
        if (rows->columns.count > 0 && digest_rows(play, rows, NULL, false) == digest) {
            return true;
        }
    }
    return false;
}

static bool agree(const struct sql_play *before, const struct sql_play *after, const struct explore_edits *edits) {
    const bool shifts_keys = false;
    if (count_outcomes(after, SQL_PLAY_FAILED) > count_outcomes(before, SQL_PLAY_FAILED) ||
        digest_tables(before, shifts_keys) != digest_tables(after, shifts_keys)) {
        return false;
    }

    for (size_t i = 0; i < before->statements.count; i++) {
        const struct sql_play_statement *record = &before->statements.items[i];
        if (record->rows.columns.count == 0 || is_removed(edits, record->statement)) {
            continue;
        }
        if (!returns(after, digest_rows(before, &record->rows, NULL, shifts_keys))) {
            return false;
        }
    }
    return true;
}

bool explore_meaning_holds_alone(const struct explore_draft *before, const struct explore_draft *after,
                                 const struct explore_edits *edits) {
    for (size_t i = 0; i < before->script.sessions.count; i++) {
        int own = explore_draft_find_session(after, before->script.sessions.items[i].name);
        if (own < 0 || !agree(&before->sessions[i].play, &after->sessions[own].play, edits)) {
            return false;
        }
    }
    return true;
}

/* ---- The serial orders ---- */

struct explore_version {
    struct explore_draft *draft;
    struct sql_fixture *fixture;
};

struct explore_series {
    struct explore_version before, after;
    unsigned kinds;
    const char *order[LENGTH_MAX]; /* the names of the sessions */
    size_t length;
    size_t position; /* in `order`, of the session that is running */
    uint64_t sample;
    struct explore_ranges ranges; /* of the random variables of `before` */
    bool knows_ranges;
    size_t work;
};

/* Draws one of the values that the search tries. The user's file and the cured file get the same value, whatever
 * they have drawn before. */
static int64_t draw(void *context, struct sql_client *client, int64_t low, int64_t high) {
    struct explore_series *series = context;
    const struct sql_statement *statement = client->session.statement;
    if (!series->knows_ranges) { /* find_ranges is still collecting them */
        if (statement->command == SQL_ASSIGN) {
            explore_ranges_add(&series->ranges, &series->before.draft->script, statement, low, high);
        }
        return low;
    }

    for (size_t i = 0; i < series->ranges.count; i++) {
        const struct explore_range *range = &series->ranges.items[i];
        if (range->low != low || range->high != high || strcmp(range->statement->text, statement->text) != 0) {
            continue;
        }
        if (series->sample == 0) { /* the first sample makes all sessions use the same row */
            return range->keys.count > 0 ? range->keys.items[0] : low;
        }
        int64_t values[EXPLORE_VALUES_MAX];
        int count = explore_ranges_values(&series->ranges, range, values);
        /* A hash replaces a random stream, so that earlier draws do not matter. */
        uint64_t choice = digest_add(digest_add(digest_add(0, series->sample), series->position), i);
        return values[choice % (uint64_t)count];
    }
    return low;
}

static void hold_clock(void *context, struct sql_client *client) {
    const struct explore_series *series = context;
    explore_draft_hold_clock(&client->session, series->position);
}

static void send_session(struct sql_player *player, const struct explore_draft *draft, const char *name,
                         const struct sql_mistake *mistake) {
    int session = explore_draft_find_session(draft, name);
    const struct sql_statements *steps = &draft->script.steps;
    for (size_t i = 0; i < steps->count && !mistake->found; i++) {
        if (steps->items[i]->session == session) {
            sql_player_send(player, (struct sql_play_step){&steps->items[i], 1});
        }
    }
}

/* Plays the sessions of series->order one after the other, and returns whether none has an error. With
 * series->length 0, it only runs the set-up and reads the existing keys into series->ranges. Free the play in either
 * case. */
static bool play_order(struct explore_series *series, const struct explore_version *version, struct sql_play *play) {
    struct explore_draft *draft = version->draft;
    const struct sql_watcher watcher = {.context = series, .runs = hold_clock, .draws = draw};
    const struct sql_play_request request = {.script = &draft->script,
                                             .algorithm = draft->input->algorithm,
                                             .options = draft->input->options,
                                             .fixture = version->fixture,
                                             .watcher = &watcher};
    struct sql_mistake mistake = {0};
    struct sql_player player;

    bool has_begun = sql_player_begin(&player, play, &request, &mistake);
    if (has_begun && series->length == 0) {
        explore_ranges_read_keys(&series->ranges, &player);
    }
    for (series->position = 0; series->position < series->length; series->position++) {
        send_session(&player, draft, series->order[series->position], &mistake);
    }
    sql_player_end(&player, /*concludes=*/true);
    text_free(&mistake.message);
    return !mistake.found && count_outcomes(play, SQL_PLAY_FAILED) == 0;
}

static void find_ranges(struct explore_series *series) {
    const struct sql_script *script = &series->before.draft->script;
    struct sql_play play;
    series->length = 1;
    for (size_t i = 0; i < script->sessions.count; i++) {
        series->order[0] = script->sessions.items[i].name;
        (void)play_order(series, &series->before, &play);
        sql_play_free(&play);
    }

    series->length = 0;
    (void)play_order(series, &series->before, &play);
    sql_play_free(&play);
    series->knows_ranges = true;
}

static int64_t count_updated_rows(const struct sql_play *play) {
    int64_t count = 0;
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *record = &play->statements.items[i];
        if (record->has_count && record->statement->query->verb == SQL_UPDATE) {
            count += record->count;
        }
    }
    return count;
}

static bool leave_same_rows(const struct explore_series *series, const struct sql_play *old,
                            const struct sql_play *new) {
    /* A transaction of a spec can stay open until the teardown. Such an order is not serial. */
    if (count_outcomes(old, SQL_PLAY_HANGS) > 0 || count_outcomes(new, SQL_PLAY_HANGS) > 0) {
        return true;
    }

    /* A log lacks the application's test, so its later session writes in any case. The new condition is meant to stop
     * that write, and the cure's advice says so. */
    if ((series->kinds & EXPLORE_CURE_RECHECK) != 0 && count_updated_rows(new) < count_updated_rows(old)) {
        return true;
    }

    bool shifts_keys = (series->kinds & EXPLORE_CURE_UPSERT) != 0;
    return digest_tables(old, shifts_keys) == digest_tables(new, shifts_keys);
}

static bool keeps_sample(struct explore_series *series) {
    struct sql_play old = {0}, new = {0};
    bool is_kept = true;
    if (play_order(series, &series->before, &old)) {
        bool has_no_error = play_order(series, &series->after, &new);
        is_kept = has_no_error && leave_same_rows(series, &old, &new);
    }

    series->work += PLAY_WORK;
    for (size_t i = 0; i < old.tables.count; i++) {
        series->work += old.tables.items[i].rows.count;
    }
    sql_play_free(&old);
    sql_play_free(&new);
    return is_kept;
}

static bool keeps_order(struct explore_series *series) {
    uint64_t samples = series->ranges.count > 0 ? SAMPLES : 1;
    for (series->sample = 0; series->sample < samples && series->work < WORK_MAX; series->sample++) {
        if (!keeps_sample(series)) {
            return false;
        }
    }
    return true;
}

/* Tests each way to complete an order that has `count` sessions so far. `used` is the bit set of these sessions. */
static bool keeps_orders(struct explore_series *series, size_t count, uint64_t used) {
    if (count == series->length) {
        return keeps_order(series);
    }

    const struct explore_draft *draft = series->before.draft;
    for (size_t i = 0; i < draft->script.sessions.count && series->work < WORK_MAX; i++) {
        uint64_t bit = UINT64_C(1) << i;
        bool may_repeat = series->length <= REPEATS_MAX && !draft->sessions[i].is_migration && !draft->script.is_spec;
        if ((used & bit) != 0 && !may_repeat) {
            continue;
        }
        series->order[count] = draft->script.sessions.items[i].name;
        if (!keeps_orders(series, count + 1, used | bit)) {
            return false;
        }
    }
    return true;
}

bool explore_meaning_holds_in_series(struct explore_draft *before, struct explore_draft *after, unsigned kinds,
                                     struct text *advice) {
    struct explore_series series = {.before = {before, sql_fixture_new()},
                                    .after = {after, sql_fixture_new()},
                                    .kinds = kinds,
                                    .ranges.values = EXPLORE_VALUES_DEFAULT};
    find_ranges(&series);

    bool holds = true;
    /* Compare both files in the serial orders of one session, then of two, and so on. */
    for (series.length = 1; series.length <= LENGTH_MAX; series.length++) {
        if (!keeps_orders(&series, /*count=*/0, /*used=*/0)) {
            holds = false;
            break;
        }
    }

    bool has_skipped_orders = series.work >= WORK_MAX || before->script.sessions.count > LENGTH_MAX;
    if (has_skipped_orders) {
        if (advice->length > 0) {
            text_add(advice, " ");
        }
        text_add(advice, "Only the shorter serial orders were compared with those of your file.");
    }

    explore_ranges_free(&series.ranges);
    sql_fixture_free(series.before.fixture);
    sql_fixture_free(series.after.fixture);
    return holds;
}
