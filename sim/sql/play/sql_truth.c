#include "sim/sql/play/sql_truth.h"

void sql_truth_begin(struct sql_play *play, const bool *starts_false) {
    size_t count = play->script->invariants.count;
    play->truths = sql_arena_new(&play->arena, count + 1, sizeof *play->truths);
    for (size_t i = 0; i < count; i++) {
        if (starts_false[i]) {
            play->truths[i] = (struct sql_play_truth){.starts_false = true, .was_never_true = true, .is_false = true};
        }
    }
}

bool sql_truth_record(struct sql_play *play, size_t invariant, bool holds) {
    struct sql_play_truth *truth = &play->truths[invariant];
    bool breaks = !holds && !truth->is_false;
    truth->is_false = !holds;
    if (holds) {
        truth->was_never_true = false;
    }
    return breaks;
}

void sql_truth_end(struct sql_play *play) {
    if (play->statements.count == 0) {
        return;
    }

    uint32_t last = (uint32_t)play->statements.count - 1;
    const struct sql_play_statement *record = &play->statements.items[last];
    for (uint32_t i = 0; i < play->script->invariants.count; i++) {
        if (play->truths[i].was_never_true) {
            struct sql_play_event event = {.kind = SQL_PLAY_BROKEN,
                                           .during = record->step,
                                           .statement = last,
                                           .session = record->statement->session,
                                           .first = i};
            sql_push(&play->arena, &play->events, event);
        }
    }
}
