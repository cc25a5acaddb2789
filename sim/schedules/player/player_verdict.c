/* player_verdict.c - the verdict on a played schedule.
 *
 * Serializability and Adya's anomalies follow from the versions that were read and installed, as in a timed run.
 * Strictness and the phenomena are defined by the order of steps on one version of each row. Where that order describes
 * what happened, they come from judging play->ran. Without concurrency control the whole verdict comes from there,
 * so that it equals the verdict of `ccsim check`. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/cc/product.h"
#include "sim/core/exec/walker/certify.h"
#include "sim/schedules/judge/judge_versions.h"
#include "sim/schedules/player/player_private.h"

static struct judge_conflicts *wanted_conflicts(struct play *play) { return play->has_story ? &play->conflicts : NULL; }

/* ---- By versions ---- */

static struct versions_op op_of(const struct schedule *schedule, const struct history_event *event) {
    bool is_in_write = !judge_returns_rows(&schedule->steps[event->step]) && !event->source;
    return (struct versions_op){.life = event->life,
                                .row = event->row,
                                .write = event->kind == HISTORY_INSTALL,
                                .other = event->other,
                                .predicate = event->scan ? schedule->steps[event->step].predicate : VERSIONS_NONE,
                                .matched = event->matched,
                                .narrowed = event->narrowed,
                                .is_in_write = is_in_write,
                                .absent = event->absent,
                                .value = event->value,
                                .statement = event->written_in,
                                .step = event->step};
}

/* The reads of a step that was aborted, or that still waits, were never returned. */
static bool is_judged_access(const struct play *play, const struct history_event *event) {
    if (event->kind != HISTORY_READ || event->dropped) {
        return event->kind == HISTORY_INSTALL;
    }
    return play->steps[event->step].outcome == PLAY_OK || play->steps[event->step].outcome == PLAY_ERROR;
}

/* Whether the read gave the step `writer` the old value from which it computed the new one. */
static bool is_source(const struct schedule *schedule, const struct history_event *read, uint32_t writer) {
    enum schedule_form form = judge_source_of(&schedule->steps[writer], read->row);
    if (form == SCHEDULE_LAST_READ) {
        return judge_returns_rows(&schedule->steps[read->step]) && read->matched;
    }
    if (form == SCHEDULE_ANY || read->step != writer) {
        return false;
    }
    return form == SCHEDULE_INSIDE ? read->source : !read->source;
}

bool player_is_undone(const struct player *player, uint32_t write, uint32_t until) {
    const struct play *play = player->play;
    const struct schedule_step *steps = play->schedule->steps;
    for (uint32_t i = player->links[write].next; i < until; i = player->links[i].next) {
        if (steps[i].kind == SCHEDULE_ROLLBACK_TO && steps[i].target < write && play->steps[i].outcome == PLAY_OK) {
            return true;
        }
    }
    return false;
}

/* Whether the installed value was computed from the version that it follows, possibly in several steps. Walks back
 * through the attempt's events on the row: from a write to the read that gave its value, and, if that read saw the
 * attempt's own write, on to that write. */
static bool builds_on_predecessor(const struct player *player, size_t index) {
    const struct history_event *history = player->history.items;
    const struct history_event *install = &history[index];
    uint32_t write_step = install->step; /* the step whose source is sought; PLAY_NONE: the attempt's previous write */
    for (size_t i = install->earlier_on_row; i != HISTORY_NO_EVENT; i = history[i].earlier_on_row) {
        const struct history_event *event = &history[i];
        if (write_step == PLAY_NONE) {
            if (event->kind == HISTORY_WRITE && !player_is_undone(player, event->step, install->step)) {
                write_step = event->step;
            }
            continue;
        }

        bool ignores_old_value = judge_source_of(&player->schedule->steps[write_step], install->row) == SCHEDULE_ANY;
        if (ignores_old_value) {
            return false;
        }

        if (history_is_read(event) && event->step <= write_step && is_source(player->schedule, event, write_step)) {
            if (event->kind == HISTORY_READ) {
                uint32_t writer_of_read = event->other;
                uint32_t writer_of_predecessor = install->other;
                return writer_of_read == writer_of_predecessor;
            }
            write_step = PLAY_NONE; /* the source is the attempt's own version */
        }
    }
    return false;
}

static void judge_history(const struct player *player, bool without_skews, struct verdict *verdict) {
    struct versions_life *lives = mem_new(player->lives.count, sizeof *lives);
    struct versions_op *ops = mem_new(player->history.count, sizeof *ops);
    uint32_t count = 0;
    for (size_t i = 0; i < player->lives.count; i++) {
        const struct history_life *life = &player->lives.items[i];
        lives[i] = (struct versions_life){.txn = life->txn,
                                          .attempt = life->attempt,
                                          .committed = life->committed,
                                          .begin = VERSIONS_NONE,
                                          .first = VERSIONS_NONE,
                                          .end = VERSIONS_NONE};
    }

    for (size_t i = 0; i < player->history.count; i++) {
        const struct history_event *event = &player->history.items[i];
        struct versions_life *life = &lives[event->life];
        if (life->begin == VERSIONS_NONE) {
            life->begin = count;
        }
        if (is_judged_access(player->play, event)) {
            if (life->first == VERSIONS_NONE) {
                life->first = count;
            }
            ops[count] = op_of(player->schedule, event);
            ops[count].builds = event->kind == HISTORY_INSTALL && builds_on_predecessor(player, i);
            count++;
        } else if (event->kind == HISTORY_END) {
            life->ended = true;
            life->end = count;
        }
    }

    struct versions_history history = {.schedule = player->schedule,
                                       .lives = lives,
                                       .life_count = player->lives.count,
                                       .ops = ops,
                                       .op_count = count,
                                       .without_skews = without_skews,
                                       .conflicts = wanted_conflicts(player->play)};
    judge_versions(verdict, &history);
    mem_free(ops);
    mem_free(lives);
}

/* ---- By the order of the steps ---- */

/* Header lines declare all rows and predicates, so that each name keeps its meaning and scans see every row. */
static void add_names(const struct schedule *played, struct text *out) {
    if (played->row_count > 0) {
        text_add(out, "init");
        for (size_t i = 0; i < played->row_count; i++) {
            text_add(out, " %s=0", played->rows[i].name);
        }
        text_add(out, "\n");
    }

    for (size_t i = 0; i < played->predicate_count; i++) {
        text_add(out, "pred %s: true\n", played->predicates[i].name);
    }
    for (size_t i = 1; i < played->table_count; i++) {
        text_add(out, "table %s:\n", played->tables[i]);
    }
}

/* Copies the tables, ids, initial values and conditions from the schedule that was played. */
static void copy_declarations(const struct schedule *played, struct schedule *schedule) {
    for (size_t i = 0; i < schedule->row_count; i++) {
        CHECK(strcmp(played->rows[i].name, schedule->rows[i].name) == 0);
        schedule->rows[i].table = played->rows[i].table;
        schedule->rows[i].id = played->rows[i].id;
        schedule->rows[i].present = played->rows[i].present;
        schedule->rows[i].value = played->rows[i].value;
    }

    for (size_t i = 0; i < schedule->predicate_count; i++) {
        size_t k = 0;
        while (strcmp(played->predicates[k].name, schedule->predicates[i].name) != 0) {
            k++;
        }
        char *name = schedule->predicates[i].name;
        schedule->predicates[i] = played->predicates[k];
        schedule->predicates[i].name = name;
    }
}

/* Judges play->ran, the line "as it ran". Returns false if it is too large to judge.
 *
 * The line is parsed again on purpose. Its steps are not the written steps: for example, a private write appears at its
 * commit, with a constant value. The judge needs a complete schedule of these steps, with their texts, rows and
 * savepoints, and the parser already builds one. The verdict then also concerns exactly the line that the user reads. */
static bool judge_order(const struct play *play, struct verdict *verdict, struct judge_conflicts *conflicts) {
    struct schedule_book book = {0};
    SCOPED_TEXT(text);
    add_names(play->schedule, &text);
    text_add_bytes(&text, play->ran.bytes, play->ran.length);
    schedule_parse(&book, "what ran", text.bytes, text.length, &(struct schedule_header){.has_long_names = true});
    if (book.is_too_large) {
        schedule_book_free(&book);
        return false;
    }
    CHECK(book.mistake_count == 0 && book.count == 1);

    copy_declarations(play->schedule, &book.schedules[0]);
    /* With lock steps, the verdict names each step by its number in the written schedule, from 1. */
    book.schedules[0].has_lock_steps = play->schedule->has_lock_steps;
    for (size_t i = 0; i < play->ran_steps.count; i++) {
        book.schedules[0].steps[i].number = play->ran_steps.items[i] + 1;
    }

    bool has_added_commits = play->step_count > play->written_count;
    bool judged = judge_with_conflicts(verdict, &book.schedules[0], has_added_commits, conflicts);
    caveats_free(&verdict->caveats); /* they describe play->ran, not the schedule that was played */
    schedule_book_free(&book);
    return judged;
}

static void swap_findings(struct judge_finding *a, struct judge_finding *b) {
    struct judge_finding other = *a;
    *a = *b;
    *b = other;
}

/* Judges the steps in the order in which they ran (play->ran). Takes from that verdict the phenomena, and the
 * properties from "recoverable" to "rigorous". Returns false if the schedule is too large to judge. */
static bool take_from_order(struct play *play) {
    struct verdict as_ran;
    struct verdict *verdict = &play->verdict;
    if (!judge_order(play, &as_ran, /*conflicts=*/NULL)) {
        return false;
    }

    for (enum judge_property p = JUDGE_RECOVERABLE; p < JUDGE_PROPERTIES; p++) {
        verdict->properties[p] = as_ran.properties[p];
        text_clear(&verdict->reasons[p]);
        text_add(&verdict->reasons[p], "%s", text_string(&as_ran.reasons[p]));
        verdict->otherwise[p] = as_ran.otherwise[p];
        as_ran.otherwise[p] = (struct text){0};
    }

    /* play->ran shows a private write as a constant, and so hides whether it built on the old value. A lost update
     * (P4) then counts only if the verdict on the versions has found one too. */
    bool shows_sources = (play->algorithm->flags & CC_PRIVATE_WRITES) == 0;
    for (enum anomaly_name name = ANOMALY_P0; name < ANOMALY_G0; name++) { /* the phenomena */
        bool is_ruled_out = name == ANOMALY_P4 && !shows_sources && !verdict->anomalies[name].found;
        if (!is_ruled_out) {
            swap_findings(&verdict->anomalies[name], &as_ran.anomalies[name]);
        }
    }
    if (shows_sources) {
        swap_findings(&verdict->stale_read, &as_ran.stale_read);
    }

    verdict_free(&as_ran);
    return true;
}

/* Whether another transaction wrote a row that a statement had read, between the statement's events `before` and
 * `after`. `first` is the statement's first event. */
static bool is_overtaken(const struct player *player, size_t first, size_t before, size_t after) {
    const struct history_event *history = player->history.items;
    for (size_t i = before + 1; i < after; i++) {
        if (history[i].kind != HISTORY_WRITE) {
            continue;
        }
        for (size_t k = first; k <= before; k++) {
            if (history[k].life == history[before].life && history[k].kind == HISTORY_READ &&
                history[k].row == history[i].row) {
                return true;
            }
        }
    }
    return false;
}

/* With several sites, the two parts of w1(x,@y) can have different statement numbers. */
static bool is_same_statement(const struct player *player, const struct history_event *a,
                              const struct history_event *b) {
    return player->play->has_sites ? a->step == b->step : a->statement == b->statement;
}

/* The first and the last event so far of an attempt's latest statement. */
struct statement_events {
    bool exists;
    size_t first, last;
};

/* Whether a row that a step had read was changed before the step was over. */
static bool has_overtaken_step(const struct player *player) {
    const struct history_event *history = player->history.items;
    struct statement_events *statements = mem_new(player->lives.count, sizeof *statements);
    bool found = false;
    for (size_t i = 0; i < player->history.count; i++) {
        const struct history_event *event = &history[i];
        if (!history_is_read(event) && event->kind != HISTORY_WRITE) {
            continue;
        }

        struct statement_events *statement = &statements[event->life];
        bool continues = statement->exists && is_same_statement(player, &history[statement->last], event);
        if (!continues) {
            *statement = (struct statement_events){.exists = true, .first = i};
        } else if (is_overtaken(player, statement->first, statement->last, i)) {
            found = true;
            break;
        }
        statement->last = i;
    }

    mem_free(statements);
    return found;
}

/* ---- Caveats ---- */

static void note_unfinished(struct player *player, uint32_t number) {
    const struct txn *txn = &player->txns[number].actor->txn;
    SCOPED_TEXT(names);
    if (player_waits(txn)) {
        struct play_numbers blockers = {0};
        player_list_blockers(player, txn, /*is_brief=*/true, &blockers);
        play_add_numbers(&blockers, &names);
        vector_free(&blockers);
    }
    caveats_note_unfinished(&player->play->verdict.caveats, player->schedule->txns[number], names.bytes);
}

/* NOWAIT and SKIP LOCKED are flags of such reads. */
static bool has_locking_read(const struct schedule *schedule) {
    for (size_t i = 0; i < schedule->step_count; i++) {
        if (schedule->steps[i].kind == SCHEDULE_UPDATE_LOCK || schedule->steps[i].kind == SCHEDULE_SHARE_LOCK) {
            return true;
        }
    }
    return false;
}

static void note_locking_clauses(struct play *play) {
    if (product_dialect(play->algorithm, play->options) == SQL_SQLITE && has_locking_read(play->schedule)) {
        text_add(caveats_note(&play->verdict.caveats, CAVEAT_MODEL_DIFFERENCE, /*txn=*/0),
                 "the real SQLite has no locking clauses. In the model, FOR UPDATE locks like a write, "
                 "and FOR SHARE like a read");
    }
}

static void note_caveats(struct player *player) {
    struct play *play = player->play;
    for (size_t i = 0; i < player->history.count; i++) {
        const struct history_event *event = &player->history.items[i];
        if (event->kind == HISTORY_CAVEAT && !event->dropped && player->lives.items[event->life].committed) {
            caveats_note_step(&play->verdict.caveats, event->caveat, play->schedule, event->step);
        }
    }

    bool has_added_commits = play->step_count > play->written_count;
    if (has_added_commits) {
        caveats_note_assumed_commits(&play->verdict.caveats);
    }
    for (uint32_t i = 0; i < play->schedule->txn_count; i++) {
        if (player->txns[i].state == PLAYER_LIVE) {
            note_unfinished(player, i);
        }
    }

    bool has_bad_value = play->bad_value.length > 0;
    if (has_bad_value) {
        struct text *sentence = caveats_note(&play->verdict.caveats, CAVEAT_UNSPECIFIED_VALUE, /*txn=*/0);
        text_add(sentence, "%s", text_string(&play->bad_value));
        if (!play->schedule->with_init) {
            text_add(sentence, ". All rows start at 0, unless an `init' line or --init gives their values");
        }
    }
}

/* ---- The certificate ---- */

/* Copies the certifier's witness, and replaces its attempt ids with the schedule's transaction numbers. */
static void add_witness(const struct player *player, const char *at, struct text *out) {
    while (*at != '\0') {
        bool is_attempt = at[0] == 'T' && at[1] >= '1' && at[1] <= '9';
        if (is_attempt) {
            char *rest;
            uint64_t serial = strtoull(at + 1, &rest, 10);
            text_add(out, "T%" PRId64, player->schedule->txns[player->lives.items[serial - 1].txn]);
            at = rest;
        } else {
            text_add_bytes(out, at, 1);
            at++;
        }
    }
}

static bool has_mixed_levels(const struct player *player) {
    const struct world *world = &player->driver.world;
    for (size_t i = 0; i < player->schedule->step_count; i++) {
        const struct schedule_step *step = &player->schedule->steps[i];
        if (step->level != 0 && world->promises[step->level - 1] != world->level) {
            return true;
        }
    }
    return false;
}

static void take_certificate(struct player *player) {
    struct play *play = player->play;
    const struct run_result *result = &player->driver.result;
    certify_close(&player->driver.world);

    play->mixed = has_mixed_levels(player);
    play->promise_broken = result->promise_broken;
    play->promise_waived = result->promise_waived;
    play->levels_broken = result->levels_broken > 0;
    play->false_positives = result->false_positives;
    for (unsigned flaw = 0; flaw < FLAW_COUNT; flaw++) {
        if (result->anomalies_by_name[flaw] > 0) {
            play->flaws |= 1u << flaw;
        }
    }
    add_witness(player, text_string(&result->witness), &play->witness);

    if (result->waivers != 0) {
        waivers_describe(result->waivers, caveats_note(&play->verdict.caveats, CAVEAT_WAIVED_LEVEL, /*txn=*/0));
    }
    if (result->differences != 0) {
        differences_describe(result->differences,
                             caveats_note(&play->verdict.caveats, CAVEAT_MODEL_DIFFERENCE, /*txn=*/0));
    }
}

/* ---- The whole verdict ---- */

/* An obsolete write leaves no version, and so no dependency. The order of the timestamps puts it before the write that
 * hides it. */
static void order_by_timestamps(const struct player *player, struct verdict *verdict) {
    size_t count = 0;
    for (size_t i = 0; i < player->lives.count && count < verdict->order_count; i++) {
        if (player->lives.items[i].committed) {
            verdict->order[count++] = player->schedule->txns[player->lives.items[i].txn];
        }
    }
}

static bool judge_play(const struct player *player, bool is_brief) {
    struct play *play = player->play;
    if ((player->ops.flags & CC_NO_CERTIFICATE) != 0) {
        return judge_order(play, &play->verdict, wanted_conflicts(play));
    }

    bool has_order = !play->is_multiversion && !player->read_below_write && !has_overtaken_step(player);
    judge_history(player, has_order, &play->verdict);
    bool is_serializable = play->verdict.properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_YES;
    if (is_serializable && (player->ops.flags & CC_SKIPS_OBSOLETE) != 0) {
        order_by_timestamps(player, &play->verdict);
    }

    if (has_order && !is_brief) {
        return take_from_order(play);
    }
    return true;
}

void player_judge(struct player *player, bool is_brief) {
    player_account(player);
    if (player->play->ran.length > 0 && !player->schedule->has_only_locks) {
        player->play->judged = judge_play(player, is_brief);
    }
    note_caveats(player);
    note_locking_clauses(player->play);
    take_certificate(player);
}
