/* diagram_schedule.c - turns the play of a schedule in the short notation into a panel of a diagram. */
#include <inttypes.h>

#include "sim/diagrams/diagram.h"
#include "sim/experiments/figure/drawing.h"
#include "sim/schedules/judge/findings.h"
#include "sim/schedules/show/play.h"

/* The lanes stand in the order of the transactions' numbers. */
static int lane_of(const struct schedule *schedule, int64_t number) {
    int lane = 0;
    for (size_t i = 0; i < schedule->txn_count; i++) {
        if (schedule->txns[i] < number) {
            lane++;
        }
    }
    return lane;
}

static enum diagram_kind kind_of_event(const struct play *play, const struct play_event *event) {
    if (event->kind == PLAY_KILLED || event->outcome == PLAY_ABORT) {
        return DIAGRAM_ROLLS_BACK;
    }
    if (event->kind == PLAY_PUT_OFF || event->outcome == PLAY_SKIP) {
        return DIAGRAM_IDLE;
    }
    if (event->outcome == PLAY_WAIT) {
        bool wounds_all_blockers = event->wounds.count > 0 && event->waits_for.count == 0;
        return wounds_all_blockers ? DIAGRAM_RUNS : DIAGRAM_WAITS;
    }
    if (event->kind == PLAY_BACK || event->outcome == PLAY_ERROR) {
        return DIAGRAM_RUNS;
    }
    if (play_step_kind(play, event->step) == SCHEDULE_ROLLBACK) {
        return DIAGRAM_ROLLS_BACK;
    }
    return play_step_commits(play, event->step) ? DIAGRAM_COMMITS : DIAGRAM_RUNS;
}

static void add_event(struct diagram_panel *panel, const struct play *play, const struct play_event *event) {
    const struct schedule *schedule = play->schedule;
    struct diagram_line *line = diagram_add_line(panel, event->during, lane_of(schedule, schedule->txns[event->txn]));
    line->kind = kind_of_event(play, event);
    line->is_error = event->kind == PLAY_KILLED || event->outcome == PLAY_ABORT || event->outcome == PLAY_ERROR;
    for (size_t i = 0; line->kind == DIAGRAM_WAITS && i < event->waits_for.count; i++) {
        line->blockers |= 1U << lane_of(schedule, event->waits_for.items[i]);
    }

    if (event->kind != PLAY_KILLED) {
        play_add_op(play, event->step, &line->action);
    }
    if (!line->is_error) {
        play_add_result(play, event, &line->result);
        return;
    }
    text_add(&line->result, "%s", line->kind == DIAGRAM_ROLLS_BACK ? "aborted" : "fails");
    diagram_add_reason(event->reason, &line->result);
    line->is_victim = event->reason == REASON_DEADLOCK;
    diagram_add_cause(line, &event->cause);
}

static void add_deadlock(const struct diagram *diagram, struct diagram_panel *panel, const struct play *play,
                         const struct play_event *event) {
    const struct schedule *schedule = play->schedule;
    const uint32_t *cycle = play->cycles.items + event->first;
    for (uint32_t i = 0; i < event->count; i++) {
        int waiter = lane_of(schedule, schedule->txns[cycle[i]]);
        int blocker = lane_of(schedule, schedule->txns[cycle[(i + 1) % event->count]]);
        diagram_add_deadlock_edge(diagram, panel, event->during, waiter, blocker);
    }
}

/* P0 and P1 state what a step did, so they are true even if the result is correct. The text lists P0 first. */
static void add_dirty_access(struct diagram_panel *panel, const struct verdict *verdict, struct text *witness) {
    enum anomaly_name name = verdict->anomalies[ANOMALY_P0].found ? ANOMALY_P0 : ANOMALY_P1;
    if (!verdict->anomalies[name].found) {
        return;
    }
    text_add(&panel->dirty_access, "a ");
    anomaly_add_title(name, &panel->dirty_access);
    anomaly_add_name(name, witness);
    text_add(witness, ": %s", text_string(&verdict->anomalies[name].witness));
}

static void add_anomaly(struct diagram_panel *panel, const struct verdict *verdict) {
    SCOPED_TEXT(witness);
    findings_add_first_anomaly(verdict, &panel->anomaly, &witness);
    if (panel->anomaly.length == 0) {
        add_dirty_access(panel, verdict, &witness);
    }
    drawing_capitalize(&witness);
    diagram_add_sentence("", &witness, &panel->witness);
}

static void add_outcome(const struct play *play, struct diagram_panel *panel) {
    SCOPED_TEXT(answer);
    play_add_serial(play, &answer);
    diagram_add_verdict(panel, &answer);
    add_anomaly(panel, &play->verdict);

    SCOPED_TEXT(rows);
    play_add_final(play, &rows);
    diagram_add_fact(panel, "At the end", &rows);
    for (enum play_chance chance = 0; chance < PLAY_CHANCES; chance++) {
        if (play->depends_on[chance].length > 0) {
            SCOPED_TEXT(title);
            text_add(&title, "%s", play_chance_titles[chance]);
            diagram_add_sentence("The outcome depends on ", &title, &panel->facts);
        }
    }
}

static void add_predicate(struct diagram *diagram, const struct schedule_predicate *predicate) {
    SCOPED_TEXT(tests);
    if (predicate->condition.operator == CONDITION_TRUE) {
        text_add(&tests, "every row");
    } else {
        schedule_add_tests(predicate, &tests);
    }
    diagram_add_premise(diagram, predicate->name, &tests);
}

static void add_timestamps(struct diagram *diagram, const struct schedule *schedule) {
    int64_t of_lane[DIAGRAM_LANES_MAX] = {0};
    for (size_t i = 0; i < schedule->txn_count; i++) {
        of_lane[lane_of(schedule, schedule->txns[i])] = schedule->timestamps[i];
    }

    SCOPED_TEXT(list);
    for (int lane = 0; lane < diagram->lane_count; lane++) {
        text_add(&list, "%s%s=%" PRId64, lane > 0 ? " " : "", text_string(&diagram->lanes[lane]), of_lane[lane]);
    }
    diagram_add_premise(diagram, "Timestamps", &list);
}

static void add_start(struct diagram *diagram, const struct play *play) {
    const struct schedule *schedule = play->schedule;
    for (size_t i = 0; i < schedule->txn_count; i++) {
        text_add(&diagram->lanes[lane_of(schedule, schedule->txns[i])], "T%" PRId64, schedule->txns[i]);
    }
    if (!schedule->has_only_locks) {
        SCOPED_TEXT(rows);
        play_add_initial(play, &rows);
        diagram_add_premise(diagram, "At the start", &rows);
    }
    for (size_t i = 0; i < schedule->predicate_count; i++) {
        add_predicate(diagram, &schedule->predicates[i]);
    }
    if (schedule->timestamps != NULL) {
        add_timestamps(diagram, schedule);
    }
}

void diagram_add_play(struct diagram *diagram, const struct play *play) {
    struct diagram_panel *panel =
        diagram_add_panel(diagram, play->algorithm, &play->heading, play->schedule->txn_count, play->step_count);
    if (panel == NULL) {
        return;
    }
    if (diagram->panels.count == 1) {
        add_start(diagram, play);
    }

    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        if (event->kind == PLAY_DEADLOCK) {
            add_deadlock(diagram, panel, play, event);
        } else if (event->txn != PLAY_NONE) {
            add_event(panel, play, event);
        }
    }
    if (!play->schedule->has_only_locks) {
        add_outcome(play, panel);
    }
}
