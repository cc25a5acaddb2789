/* diagram.h - the picture of a play, as textbooks draw a schedule: a lane for each transaction, and time runs down.
 *
 * The two players keep different records, so diagram_schedule.c and diagram_sql.c turn them into the same lines.
 * diagram_script.c knows only these lines. Each algorithm has a panel, and a step has the same height in all panels.
 *
 * The timeline of a trace (timeline.h) cannot serve here, because a play has no times, and its steps need their text. */
#ifndef CCSIM_DIAGRAMS_DIAGRAM_H
#define CCSIM_DIAGRAMS_DIAGRAM_H

#include "sim/core/base/memory.h"
#include "sim/core/store/reason.h"
#include "sim/system/picture/canvas.h"

struct cc_ops;
struct play;
struct sql_play;

enum { DIAGRAM_LANES_MAX = 16, DIAGRAM_STEPS_MAX = 200 };

enum diagram_kind {
    DIAGRAM_RUNS,
    DIAGRAM_WAITS,
    DIAGRAM_COMMITS,
    DIAGRAM_ROLLS_BACK, /* also an abort */
    DIAGRAM_IDLE        /* the step is put off, is skipped, or finds no transaction to end */
};

/* One event of one transaction. */
struct diagram_line {
    uint32_t step; /* the latest step that was issued, from 0 */
    int lane;
    enum diagram_kind kind;
    bool is_error, is_victim;    /* the step fails; a deadlock is the reason */
    struct text action, result;  /* such as "w1(y)" and "waits for T2" */
    struct text rows;            /* the rows that an SQL statement returns, unless `result` shows them */
    struct text cause;           /* explains an error */
    unsigned blockers, in_cycle; /* bit sets of lanes. A wait for a lane of `in_cycle` is part of a deadlock */
};

struct diagram_panel {
    const char *algorithm;
    struct text heading;
    VECTOR(struct diagram_line) lines;
    struct text anomaly;      /* such as "write skew". Empty if the result is correct */
    struct text dirty_access; /* such as "a dirty read", if the result is correct despite it */
    struct text witness;      /* explains the anomaly or the dirty access */
    struct text verdict;
    struct text facts; /* the final rows, and the caveats */
    uint32_t last_step;
    unsigned closing[DIAGRAM_LANES_MAX]; /* `in_cycle` for the next line of each lane */
};

/* Start with {0}, and add plays of the same steps. */
struct diagram {
    struct text lanes[DIAGRAM_LANES_MAX]; /* their names */
    int lane_count;
    uint32_t step_count;
    VECTOR(struct diagram_panel) panels;
    struct text premises; /* the line under the title */
    bool is_too_large;
};

void diagram_add_play(struct diagram *diagram, const struct play *play);         /* diagram_schedule.c */
void diagram_add_sql_play(struct diagram *diagram, const struct sql_play *play); /* diagram_sql.c */
void diagram_free(struct diagram *diagram);

/* diagram_script.c: adds the commands for gnuplot that follow picture_head. Returns false if the steps do not fit in a
 * readable font. */
bool diagram_script(const struct diagram *diagram, const struct canvas *canvas, const char *title, struct text *out);

/* ---- Building a panel ---- */

/* `heading` is that of the play. Returns NULL if the play is too large. */
struct diagram_panel *diagram_add_panel(struct diagram *diagram, const struct cc_ops *algorithm,
                                        const struct text *heading, size_t lanes, size_t steps);
struct diagram_line *diagram_add_line(struct diagram_panel *panel, uint32_t step, int lane);
/* Whether the lane is in a transaction after the lines so far. */
bool diagram_is_open(const struct diagram_panel *panel, int lane);
void diagram_add_deadlock_edge(const struct diagram *diagram, struct diagram_panel *panel, uint32_t step, int waiter,
                               int blocker);
/* Adds a text such as ": write conflict". */
void diagram_add_reason(enum reason reason, struct text *out);
/* Both functions add "LABEL: LIST", unless the list is empty. A long list is cut short. */
void diagram_add_premise(struct diagram *diagram, const char *label, const struct text *list);
void diagram_add_fact(struct diagram_panel *panel, const char *label, const struct text *list);
/* Adds `lead` and `words` as a new line that ends in a full stop. Adds nothing if `words` is empty. */
void diagram_add_sentence(const char *lead, const struct text *words, struct text *out);
void diagram_add_cause(struct diagram_line *line, const struct text *cause);
/* Adds the line "Serializable? Yes." It changes the first letter of `answer`. */
void diagram_add_verdict(struct diagram_panel *panel, struct text *answer);

/* ---- Judging a panel ---- */

enum diagram_fate { DIAGRAM_NO_TRANSACTION, DIAGRAM_COMMITTED, DIAGRAM_ROLLED_BACK, DIAGRAM_UNFINISHED };
struct diagram_state {
    enum diagram_fate fate; /* how the lane's current transaction will end */
    bool waits;
};
/* The state of a lane beside the line `index`, which may belong to another lane. */
struct diagram_state diagram_state_at(const struct diagram_panel *panel, int lane, size_t index);
/* Explains the panel's anomaly, or else its worst error, or else its dirty access. The text may be empty. */
const char *diagram_explanation(const struct diagram_panel *panel);
/* Fills the empty `out` with the worst event of each panel: "Write skew under si; a deadlock under 2pl". */
void diagram_add_finding(const struct diagram *diagram, struct text *out);

#endif
