#include "sim/servers/explore/live_rounds.h"

#include <inttypes.h>
#include <stdio.h>

#include "sim/core/base/digest.h"
#include "sim/explore/sql/explore_ddl.h"
#include "sim/servers/explore/live_facts.h"

#define ROUND_NS (LIVE_SECOND_NS / 5) /* the rounds end after `most` times this duration */

enum { HEAD_START_PERIOD = 3 }; /* each third round plays its first steps in order */
enum live_choice { CHOICE_ORDER, CHOICE_VALUES, CHOICE_HEAD_START };

/* A number that looks random, but depends only on the round. */
static uint64_t choose(const struct live_rounds *rounds, enum live_choice choice) {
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

static bool restore_rows(struct live_rounds *rounds) {
    return live_backup_restore(&rounds->backup) ||
           live_script_load(rounds->live, rounds->input->algorithm, rounds->input->options);
}

static bool play_steps(struct live_rounds *rounds, size_t overlapping_steps, struct live_play *play) {
    *play = (struct live_play){
        .is_explored = true, .skips_tables = !rounds->reads_tables, .overlapping_steps = overlapping_steps};
    if (rounds->orders != NULL) {
        play->draws = live_values_draw;
        play->host = rounds->values;
        rounds->values->digits = choose(rounds, CHOICE_VALUES);
    }
    return live_play_run(play, rounds->live, rounds->input->algorithm);
}

static bool has_fault(struct live_play *play) {
    struct live_facts facts = live_facts_of(&play->record);
    return live_facts_have_fault(&facts);
}

/* Restored rows can differ from those of a fresh set-up: a lease that the set-up has granted may have expired. The same
 * steps then fail without any overlap, too. */
static bool is_backup_stale(struct live_rounds *rounds) {
    struct live_play control = {0};
    bool is_stale = !live_backup_restore(&rounds->backup) || !play_steps(rounds, 0, &control) || has_fault(&control);
    sql_play_free(&control.record);
    return is_stale;
}

/* Returns whether a further round is needed. */
static bool play_round(struct live_rounds *rounds) {
    size_t overlapping_steps = rounds->live->script.steps.count;
    if ((rounds->count + 1) % HEAD_START_PERIOD == 0 && overlapping_steps > 2) {
        overlapping_steps = 2 + (size_t)(choose(rounds, CHOICE_HEAD_START) % (overlapping_steps - 2));
    }

    struct live_play play;
    bool goes_on = play_steps(rounds, overlapping_steps, &play);
    if (goes_on && rounds->backup.link != NULL && has_fault(&play) && is_backup_stale(rounds)) {
        live_backup_free(&rounds->backup);
    } else if (goes_on) {
        rounds->count++;
        goes_on = !rounds->judge(rounds, &play.record);
    }
    sql_play_free(&play.record);
    return goes_on;
}

static bool arrange_and_play(struct live_rounds *rounds) {
    struct sql_script *script = &rounds->live->script;
    const struct sql_script written = *script;
    if (rounds->orders != NULL) {
        size_t order = (size_t)(choose(rounds, CHOICE_ORDER) % rounds->orders->list.count);
        live_orders_arrange(rounds->orders, &rounds->orders->list.items[order], &script->arena);
    }

    bool goes_on = play_round(rounds);
    script->sessions = written.sessions;
    script->steps = written.steps;
    return goes_on;
}

void live_rounds_play(struct live_rounds *rounds) {
    struct live_script *live = rounds->live;
    if (rounds->most == 0 || !live_script_goes_on(live) || !restore_rows(rounds)) {
        return;
    }
    if (!has_ddl(&live->script)) {
        live_backup_take(&rounds->backup, live);
    }

    int64_t until_ns = live_now_ns() + (int64_t)rounds->most * ROUND_NS;
    while (arrange_and_play(rounds) && rounds->count < rounds->most) {
        if (live_now_ns() >= until_ns || !live_script_goes_on(live) || !restore_rows(rounds)) {
            break;
        }
        if (progress_begin_line(rounds->progress)) {
            fprintf(stderr, "%s: round %" PRIu64 " of at most %" PRIu64, text_string(&live->target->version),
                    rounds->count + 1, rounds->most);
        }
    }
    progress_clear(rounds->progress);
    live_backup_free(&rounds->backup);
}
