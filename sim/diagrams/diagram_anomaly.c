/* diagram_anomaly.c - chooses the name that the picture of a schedule gives to its anomaly.
 *
 * The patterns P2 and P3 also occur in correct plays, and beside cycles that they do not cause. So "fuzzy read" and
 * "phantom" name a cycle only if one of its transactions has repeated a read and got another result. P0 and P1 state what
 * a step did, so they are true even if the result is correct. */
#include <string.h>

#include "sim/diagrams/diagram.h"
#include "sim/schedules/judge/findings.h"
#include "sim/schedules/player/player.h"

/* ---- Repeated reads ---- */

static const struct play_row *find_row(const struct play_step *step, uint32_t row) {
    for (size_t i = 0; i < step->rows.count; i++) {
        if (step->rows.items[i].row == row && !step->rows.items[i].absent) {
            return &step->rows.items[i];
        }
    }
    return NULL;
}

static bool names_row(const struct schedule *schedule, const struct schedule_step *step, uint32_t row) {
    for (uint32_t i = 0; i < step->row_count; i++) {
        if (schedule->row_list[step->first_row + i] == row) {
            return true;
        }
    }
    return false;
}

/* Whether the reader may have changed the row itself between its two reads, or has restarted. */
static bool is_own_change(const struct play *play, size_t first, size_t second, uint32_t row) {
    const struct schedule *schedule = play->schedule;
    for (size_t i = first + 1; i < second; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        if (step->txn != schedule->steps[first].txn || judge_returns_rows(step)) {
            continue;
        }
        bool undoes = step->kind == SCHEDULE_ROLLBACK_TO || play->steps[i].restarts;
        if (undoes || names_row(schedule, step, row) || find_row(&play->steps[i], row) != NULL) {
            return true;
        }
    }
    return false;
}

/* Returns P2 if the two reads saw different values of a row, P3 if one predicate matched different rows, and otherwise
 * ANOMALY_COUNT. */
static enum anomaly_name compare_reads(const struct play *play, size_t first, size_t second) {
    const struct schedule_step *steps = play->schedule->steps;
    bool is_same_scan = steps[first].predicate != SCHEDULE_NONE && steps[first].predicate == steps[second].predicate;
    bool are_complete = !play->steps[first].partial && !play->steps[second].partial;

    for (uint32_t row = 0; row < play->schedule->row_count; row++) {
        const struct play_row *before = find_row(&play->steps[first], row);
        const struct play_row *after = find_row(&play->steps[second], row);
        bool has_new_value = before != NULL && after != NULL && before->value != after->value;
        bool is_phantom = is_same_scan && are_complete && (before == NULL) != (after == NULL);
        if ((has_new_value || is_phantom) && !is_own_change(play, first, second, row)) {
            return is_phantom ? ANOMALY_P3 : ANOMALY_P2;
        }
    }
    return ANOMALY_COUNT;
}

static bool is_read_in_cycle(const struct play *play, size_t index) {
    const struct schedule_step *step = &play->schedule->steps[index];
    if (!judge_returns_rows(step) || play->steps[index].outcome != PLAY_OK) {
        return false;
    }
    for (size_t i = 0; i < play->verdict.order_count; i++) {
        if (play->verdict.order[i] == play->schedule->txns[step->txn]) {
            return true;
        }
    }
    return false;
}

static enum anomaly_name find_changed_read(const struct play *play) {
    const struct schedule *schedule = play->schedule;
    for (size_t second = 0; second < schedule->step_count; second++) {
        for (size_t first = 0; first < second; first++) {
            bool is_same_txn = schedule->steps[first].txn == schedule->steps[second].txn;
            if (!is_same_txn || !is_read_in_cycle(play, first) || !is_read_in_cycle(play, second)) {
                continue;
            }
            enum anomaly_name name = compare_reads(play, first, second);
            if (name != ANOMALY_COUNT) {
                return name;
            }
        }
    }
    return ANOMALY_COUNT;
}

/* ---- The names ---- */

/* Replaces the general name of a G-single cycle, if a repeated read shows the cycle. */
static void rename_cycle(struct diagram_panel *panel, const struct play *play, struct text *witness) {
    const struct judge_finding *cycle = &play->verdict.anomalies[ANOMALY_G_SINGLE];
    bool is_general = strcmp(panel->anomaly.bytes, anomaly_texts[ANOMALY_G_SINGLE].title) == 0;
    if (!is_general || cycle->members != play->verdict.cycle_members) {
        return;
    }
    enum anomaly_name name = find_changed_read(play);
    if (name == ANOMALY_COUNT) {
        return;
    }

    text_clear(&panel->anomaly);
    anomaly_add_title(name, &panel->anomaly);
    text_clear(witness);
    text_add(witness, "%s (%s): %s", panel->anomaly.bytes, anomaly_texts[ANOMALY_G_SINGLE].name,
             text_string(&cycle->witness));
}

static void name_dirty_access(struct diagram_panel *panel, const struct verdict *verdict, struct text *witness) {
    enum anomaly_name name = verdict->anomalies[ANOMALY_P1].found ? ANOMALY_P1 : ANOMALY_P0;
    if (!verdict->anomalies[name].found) {
        return;
    }
    text_add(&panel->dirty_access, "a ");
    anomaly_add_title(name, &panel->dirty_access);
    anomaly_add_name(name, witness);
    text_add(witness, ": %s", text_string(&verdict->anomalies[name].witness));
}

void diagram_name_anomaly(struct diagram_panel *panel, const struct play *play) {
    SCOPED_TEXT(witness);
    findings_add_first_anomaly(&play->verdict, &panel->anomaly, &witness);
    if (panel->anomaly.length > 0) {
        rename_cycle(panel, play, &witness);
    } else {
        name_dirty_access(panel, &play->verdict, &witness);
    }
    diagram_capitalize(&witness);
    diagram_add_sentence("", &witness, &panel->witness);
}
