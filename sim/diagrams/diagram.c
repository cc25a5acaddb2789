/* diagram.c - collects the lines of a diagram, and judges them: the fate of each lane, and the worst event. */
#include "sim/diagrams/diagram.h"

#include <ctype.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/cc/cc.h"
#include "sim/experiments/figure/drawing.h"

/* ---- Building a panel ---- */

struct diagram_panel *diagram_add_panel(struct diagram *diagram, const struct cc_ops *algorithm,
                                        const struct text *heading, size_t lanes, size_t steps) {
    if (lanes > DIAGRAM_LANES_MAX || steps > DIAGRAM_STEPS_MAX) {
        diagram->is_too_large = true;
        return NULL;
    }
    diagram->lane_count = (int)lanes;
    diagram->step_count = (uint32_t)steps;

    struct diagram_panel *panel = vector_add(&diagram->panels);
    *panel = (struct diagram_panel){.algorithm = algorithm->name, .last_step = (uint32_t)steps - 1};
    const char *product = strstr(text_string(heading), ": ");
    if (algorithm->engine != NULL && product != NULL) {
        text_add(&panel->heading, "%s", product + strlen(": ")); /* it includes the isolation level */
    } else {
        drawing_add_algorithm(algorithm->name, &panel->heading);
    }
    return panel;
}

struct diagram_line *diagram_add_line(struct diagram_panel *panel, uint32_t step, int lane) {
    struct diagram_line *line = vector_add(&panel->lines);
    step = MIN(step, panel->last_step); /* timers can fire after the last step */
    *line = (struct diagram_line){.step = step, .lane = lane, .in_cycle = panel->closing[lane]};
    panel->closing[lane] = 0;
    return line;
}

/* Returns the lane's latest line before the line `end`, or NULL. Lines that did not run do not count. */
static struct diagram_line *latest_line(const struct diagram_panel *panel, int lane, size_t end) {
    for (size_t i = end; i-- > 0;) {
        if (panel->lines.items[i].lane == lane && panel->lines.items[i].kind != DIAGRAM_IDLE) {
            return &panel->lines.items[i];
        }
    }
    return NULL;
}

static bool leaves_open(const struct diagram_line *line) {
    return line != NULL && (line->kind == DIAGRAM_RUNS || line->kind == DIAGRAM_WAITS);
}

bool diagram_is_open(const struct diagram_panel *panel, int lane) {
    return leaves_open(latest_line(panel, lane, panel->lines.count));
}

void diagram_add_deadlock_edge(const struct diagram *diagram, struct diagram_panel *panel, uint32_t step, int waiter,
                               int blocker) {
    /* A player reports a deadlock before the event of the step that closes the cycle. */
    struct diagram_line *line = latest_line(panel, waiter, panel->lines.count);
    if (line == NULL || line->kind != DIAGRAM_WAITS) {
        panel->closing[waiter] |= 1U << blocker;
        return;
    }

    /* A waiter can get a new blocker without an event of its own. */
    if ((line->blockers & 1U << blocker) == 0) {
        line = diagram_add_line(panel, step, waiter);
        line->kind = DIAGRAM_WAITS;
        line->blockers = 1U << blocker;
        text_add(&line->result, "now waits for %s", text_string(&diagram->lanes[blocker]));
    }
    line->in_cycle |= 1U << blocker;
}

/* The words are short, so that they can wrap in a narrow lane. */
void diagram_add_reason(enum reason reason, struct text *out) {
    static const char *const words[REASON_TEXTS] = {
        [REASON_DEADLOCK] = "deadlock",
        [REASON_TIMEOUT] = "lock timeout",
        [REASON_NOWAIT] = "may not wait",
        [REASON_WAIT_DIE] = "too young to wait",
        [REASON_WOUNDED] = "wounded",
        [REASON_TS_LATE] = "timestamp too old",
        [REASON_VALIDATION] = "failed validation",
        [REASON_WRITE_CONFLICT] = "write conflict",
        [REASON_SSI_PIVOT] = "possible cycle",
        [REASON_CASCADE] = "cascading abort",
        [REASON_BUSY] = "database busy",
        [REASON_DEPTH] = "wait chain too long",
        [REASON_DUPLICATE] = "duplicate key",
        [REASON_EXCLUSION] = "possible cycle",
        [REASON_BUSY_SNAPSHOT] = "outdated snapshot",
        [REASON_RETRY_SERIALIZABLE] = "outdated read",
        [REASON_WRITE_TOO_OLD] = "write too old",
        [REASON_READ_ONLY] = "read-only",
        [REASON_EARLIER_ERROR] = "earlier error",
    };
    if (words[reason] != NULL) {
        text_add(out, ": %s", words[reason]);
    }
}

static void add_list(const char *label, const struct text *list, struct text *out) {
    enum { LIST_BYTES_MAX = 160 };
    if (list->length > 0) {
        text_add(out, "%s: ", label);
        encoding_add_short(text_string(list), LIST_BYTES_MAX, out);
    }
}

void diagram_add_premise(struct diagram *diagram, const char *label, const struct text *list) {
    if (diagram->premises.length > 0 && list->length > 0) {
        text_add(&diagram->premises, ". ");
    }
    add_list(label, list, &diagram->premises);
}

void diagram_add_fact(struct diagram_panel *panel, const char *label, const struct text *list) {
    SCOPED_TEXT(fact);
    add_list(label, list, &fact);
    diagram_add_sentence("", &fact, &panel->facts);
}

void diagram_add_sentence(const char *lead, const struct text *words, struct text *out) {
    if (words->length == 0) {
        return;
    }
    bool has_stop = words->bytes[words->length - 1] == '.';
    text_add(out, "%s%s%s%s", out->length > 0 ? "\n" : "", lead, words->bytes, has_stop ? "" : ".");
}

void diagram_add_cause(struct diagram_line *line, const struct text *cause) {
    const char *lead = line->kind == DIAGRAM_ROLLS_BACK ? "Cause of the abort: " : "Cause of the error: ";
    diagram_add_sentence(lead, cause, &line->cause);
}

void diagram_add_verdict(struct diagram_panel *panel, struct text *answer) {
    drawing_capitalize(answer);
    diagram_add_sentence("Serializable? ", answer, &panel->verdict);
}

/* ---- Judging a panel ---- */

struct diagram_state diagram_state_at(const struct diagram_panel *panel, int lane, size_t index) {
    const struct diagram_line *own = &panel->lines.items[index];
    const struct diagram_line *latest = latest_line(panel, lane, index + 1);
    if (latest != own && !leaves_open(latest)) {
        return (struct diagram_state){.fate = DIAGRAM_NO_TRANSACTION};
    }

    struct diagram_state state = {.fate = DIAGRAM_UNFINISHED, .waits = latest->kind == DIAGRAM_WAITS};
    for (const struct diagram_line *line = latest; line < panel->lines.items + panel->lines.count; line++) {
        if (line->lane != lane) {
            continue;
        }
        if (line->kind == DIAGRAM_COMMITS) {
            state.fate = DIAGRAM_COMMITTED;
            break;
        }
        if (line->kind == DIAGRAM_ROLLS_BACK) {
            state.fate = DIAGRAM_ROLLED_BACK;
            break;
        }
    }
    return state;
}

/* From the mildest to the worst. Only an anomaly is worse. A dirty access ranks between a wait and an error. */
enum severity { SEVERITY_NONE, SEVERITY_WAIT, SEVERITY_ERROR, SEVERITY_ABORT, SEVERITY_DEADLOCK };
static const char *const severity_words[] = {"no wait", "a wait", "an error", "an abort", "a deadlock"};

static enum severity severity_of(const struct diagram_line *line) {
    if (line->in_cycle != 0 || line->is_victim) {
        return SEVERITY_DEADLOCK;
    }
    if (line->is_error) {
        return line->kind == DIAGRAM_ROLLS_BACK ? SEVERITY_ABORT : SEVERITY_ERROR;
    }
    return line->kind == DIAGRAM_WAITS ? SEVERITY_WAIT : SEVERITY_NONE;
}

/* Returns the first of the worst lines, or NULL if there is none. */
static const struct diagram_line *worst_line(const struct diagram_panel *panel, bool among_errors) {
    const struct diagram_line *worst = NULL;
    for (size_t i = 0; i < panel->lines.count; i++) {
        const struct diagram_line *line = &panel->lines.items[i];
        if (among_errors && !line->is_error) {
            continue;
        }
        if (worst == NULL || severity_of(line) > severity_of(worst)) {
            worst = line;
        }
    }
    return worst;
}

static const char *finding_of(const struct diagram_panel *panel) {
    if (panel->anomaly.length > 0) {
        return panel->anomaly.bytes;
    }
    const struct diagram_line *worst = worst_line(panel, /*among_errors=*/false);
    enum severity severity = worst != NULL ? severity_of(worst) : SEVERITY_NONE;
    if (severity <= SEVERITY_WAIT && panel->dirty_access.length > 0) {
        return panel->dirty_access.bytes;
    }
    return severity_words[severity];
}

const char *diagram_explanation(const struct diagram_panel *panel) {
    if (panel->anomaly.length > 0) {
        return text_string(&panel->witness);
    }
    const struct diagram_line *worst = worst_line(panel, /*among_errors=*/true);
    return text_string(worst != NULL ? &worst->cause : &panel->witness);
}

void diagram_add_finding(const struct diagram *diagram, struct text *out) {
    bool *is_named = mem_new(diagram->panels.count, sizeof *is_named);
    for (size_t i = 0; i < diagram->panels.count; i++) {
        if (is_named[i]) {
            continue;
        }
        const char *finding = finding_of(&diagram->panels.items[i]);
        text_add(out, "%s%s under %s", i > 0 ? "; " : "", finding, diagram->panels.items[i].algorithm);
        for (size_t k = i + 1; k < diagram->panels.count; k++) {
            if (strcmp(finding_of(&diagram->panels.items[k]), finding) == 0) {
                text_add(out, ", %s", diagram->panels.items[k].algorithm);
                is_named[k] = true;
            }
        }
    }
    drawing_capitalize(out);
    mem_free(is_named);
}

void diagram_free(struct diagram *diagram) {
    for (size_t i = 0; i < diagram->panels.count; i++) {
        struct diagram_panel *panel = &diagram->panels.items[i];
        for (size_t k = 0; k < panel->lines.count; k++) {
            text_free(&panel->lines.items[k].action);
            text_free(&panel->lines.items[k].result);
            text_free(&panel->lines.items[k].rows);
            text_free(&panel->lines.items[k].cause);
        }
        vector_free(&panel->lines);
        text_free(&panel->heading);
        text_free(&panel->anomaly);
        text_free(&panel->dirty_access);
        text_free(&panel->verdict);
        text_free(&panel->facts);
        text_free(&panel->witness);
    }
    for (int i = 0; i < diagram->lane_count; i++) {
        text_free(&diagram->lanes[i]);
    }
    vector_free(&diagram->panels);
    text_free(&diagram->premises);
}
