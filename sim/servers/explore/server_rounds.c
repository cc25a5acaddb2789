#include "sim/servers/explore/server_rounds.h"

#include <inttypes.h>
#include <stdio.h>

#include "sim/core/base/digest.h"
#include "sim/explore/sql/explore_ddl.h"
#include "sim/servers/explore/server_facts.h"

#define ROUND_NS (SERVER_SECOND_NS / 5) /* the rounds end after `rounds_max` times this duration */

enum { HEAD_START_PERIOD = 3 }; /* each third round plays its first steps in order */
enum { OVERLAP_MIN = 2 };       /* steps */
enum server_choice { CHOICE_ORDER, CHOICE_VALUES, CHOICE_HEAD_START };

/* A number that looks random, but depends only on the round. */
static uint64_t choose(const struct server_rounds *rounds, enum server_choice choice) {
    return digest_add(digest_add(digest_add(1, rounds->count), choice), 0) >> 16;
}

static bool has_ddl(const struct sql_script *script) {
    for (size_t i = 0; i < script->steps.count; i++) {
        if (explore_ddl_is_migration(script, script->steps.items[i])) {
            return true;
        }
    }
    return false;
}

static bool restore_rows(struct server_rounds *rounds) {
    return server_backup_restore(&rounds->backup) ||
           server_script_load(rounds->instance, rounds->input->algorithm, rounds->input->options);
}

static bool play_steps(struct server_rounds *rounds, size_t overlapping_steps, struct server_play *play) {
    *play = (struct server_play){
        .is_explored = true, .skips_tables = !rounds->reads_tables, .overlapping_steps = overlapping_steps};
    if (rounds->orders != NULL) {
        play->draws = server_values_draw;
        play->host = rounds->values;
        rounds->values->digits = choose(rounds, CHOICE_VALUES);
    }
    return server_play_run(play, rounds->instance, rounds->input->algorithm);
}

static bool has_fault(struct server_play *play) {
    struct server_facts facts = server_facts_of(&play->record);
    return server_facts_have_fault(&facts);
}

/* Restored rows can differ from those of a fresh set-up: a lease that the set-up has granted may have expired. The same
 * steps then fail without any overlap, too. */
static bool is_backup_stale(struct server_rounds *rounds) {
    struct server_play control = {0};
    bool is_stale = !server_backup_restore(&rounds->backup) || !play_steps(rounds, 0, &control) || has_fault(&control);
    sql_play_free(&control.record);
    return is_stale;
}

/* Returns whether a further round is needed. */
static bool play_round(struct server_rounds *rounds) {
    size_t overlapping_steps = rounds->instance->script.steps.count;
    bool has_head_start = (rounds->count + 1) % HEAD_START_PERIOD == 0;
    if (has_head_start && overlapping_steps > OVERLAP_MIN) {
        size_t choices = overlapping_steps - OVERLAP_MIN;
        overlapping_steps = OVERLAP_MIN + (size_t)(choose(rounds, CHOICE_HEAD_START) % choices);
    }

    struct server_play play;
    if (!play_steps(rounds, overlapping_steps, &play)) {
        sql_play_free(&play.record);
        return false;
    }

    /* A fault that comes from the backup does not count. The round is then repeated after a fresh set-up. */
    bool goes_on = true;
    bool uses_backup = rounds->backup.link != NULL;
    if (uses_backup && has_fault(&play) && is_backup_stale(rounds)) {
        server_backup_free(&rounds->backup);
    } else {
        rounds->count++;
        bool is_decided = rounds->judge(rounds, &play.record);
        goes_on = !is_decided;
    }
    sql_play_free(&play.record);
    return goes_on;
}

static bool arrange_and_play(struct server_rounds *rounds) {
    struct sql_script *script = &rounds->instance->script;
    const struct sql_script written = *script;
    if (rounds->orders != NULL) {
        size_t order = (size_t)(choose(rounds, CHOICE_ORDER) % rounds->orders->list.count);
        server_orders_arrange(rounds->orders, &rounds->orders->list.items[order], &script->arena);
    }

    bool goes_on = play_round(rounds);
    script->sessions = written.sessions;
    script->steps = written.steps;
    return goes_on;
}

void server_rounds_play(struct server_rounds *rounds) {
    struct server_script *instance = rounds->instance;
    if (rounds->rounds_max == 0 || !server_script_goes_on(instance) || !restore_rows(rounds)) {
        return;
    }
    if (!has_ddl(&instance->script)) { /* a backup cannot undo DDL */
        server_backup_take(&rounds->backup, instance);
    }

    int64_t until_ns = server_now_ns() + (int64_t)rounds->rounds_max * ROUND_NS;
    while (true) {
        bool needs_further_round = arrange_and_play(rounds);
        if (!needs_further_round || rounds->count >= rounds->rounds_max) {
            break;
        }
        if (server_now_ns() >= until_ns || !server_script_goes_on(instance) || !restore_rows(rounds)) {
            break;
        }
        if (progress_begin_line(rounds->progress)) {
            fprintf(stderr, "%s: round %" PRIu64 " of at most %" PRIu64, text_string(&instance->target->version),
                    rounds->count + 1, rounds->rounds_max);
        }
    }
    progress_clear(rounds->progress);
    server_backup_free(&rounds->backup);
}
