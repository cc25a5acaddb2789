/* timeline.h - the output files of a traced run (sim/core/exec/measure/trace.h).
 *
 * - trace.csv has a line for each span and each end of an attempt. `on` is the awaited row, `waits_for` lists the
 *   blockers at the start of the wait, and `blocker` is the lane of the first one. Several sites add the columns `site`,
 *   `role` (coordinator or branch), `message` and `receiver` (a lane). Several algorithms add `algorithm`.
 * - trace.json holds a timeline_view, from which `ccsim plot` writes the two scripts for any size.
 * - timeline.gp draws a panel for each algorithm, with a lane for each client. It reads a hidden copy of trace.csv
 *   that also has the bars of work (timeline_work.h). With several sites, it draws each state instead of these bars.
 * - waits.dot is the wait-for graph at one instant. A dashed arrow in the waiter's colour passes the row, which has the
 *   blocker's colour. Cycles are drawn thick. Other waits within a row's queue are left out if a holder blocks too. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_TIMELINE_H
#define CCSIM_EXPERIMENTS_FIGURE_TIMELINE_H

#include <stdint.h>

#include "sim/core/base/text/text.h"
#include "sim/core/exec/measure/trace.h"
#include "sim/experiments/figure/timeline_work.h"
#include "sim/system/picture/picture.h"
#include "sim/system/release.h"

/* The heading of the pictures. */
struct timeline_words {
    const char *title;
    const char *premises; /* NULL in the folders of older versions */
    const char *changes;  /* the other settings of the command line (caption.h), or "" */
};

enum { TIMELINE_PANELS = 6 }; /* the largest number of algorithms */

/* The traces of several algorithms cover the same time. */
struct timeline_run {
    const char *algorithm;
    const struct trace *trace;
};

void timeline_csv(const struct timeline_run *runs, size_t count, struct text *out);
/* Returns for each edge of the wait-for graph whether it is part of a deadlock. The caller frees the array. */
bool *timeline_find_cycles(const struct trace *trace);
bool timeline_has_cycle(const struct trace *trace);
/* Adds the nodes and edges of the wait-for graph, in the language of dot. */
void timeline_graph(const struct trace *trace, struct text *out);

/* Returns the middle of the first period with the most waiting transactions. If no transaction waits, returns the
 * middle of the trace. */
int64_t timeline_busiest_ns(const struct trace *trace);

/* ---- timeline_folder.c: each function reports a failure on stderr ---- */

struct timeline_target {
    const char *folder;
    const char *config;                /* the path of the first input, or "" */
    const struct picture_style *style; /* of the pictures that the caller will draw; NULL: none */
};

/* Writes trace.csv and trace.json, in place of the folder's previous trace (file_set.h). */
bool timeline_store(const struct timeline_run *runs, size_t count, const struct timeline_words *words,
                    const struct timeline_target *target);
/* Writes timeline.gp and waits.dot from these two files. A folder without trace.json keeps its scripts. */
enum exit_code timeline_write_scripts(const char *folder, const struct picture_style *style, const char *names);
/* Runs both scripts. See picture_draw for `again` and `list`. */
bool timeline_draw(const char *folder, const struct picture_style *style, const char *again, FILE *list);

/* ---- timeline_script.c and timeline_dot.c ---- */

struct timeline_panel {
    const char *algorithm;
    int lanes;
    bool is_closed, has_sites;
    const char *lane_names[TIMELINE_LANES]; /* set only if the run has several sites */
    size_t spans[TRACE_WHAT_COUNT];         /* the number of spans of each kind */
    struct timeline_work work;

    const char *graph; /* from timeline_graph; "" if no transaction waits */
    double at_ms;      /* the instant of the graph */
    bool has_deadlock;
    int next_in_deadlock[TIMELINE_LANES]; /* the lane for which a deadlocked lane waits, or 0 */
};

struct timeline_view {
    struct canvas canvas;
    bool has_size; /* false: the wait-for graph is as large as it needs to be */
    struct timeline_words words;
    const char *names; /* replaces words in both pictures (figure_add_renamed), or NULL */
    double from_ms, to_ms;
    struct timeline_panel panels[TIMELINE_PANELS];
    size_t panel_count;
};
void timeline_script(const struct timeline_view *view, struct text *out);
void timeline_add_subtitle(const struct timeline_view *view, struct text *out);
const struct timeline_panel *timeline_graph_panel(const struct timeline_view *view);
void timeline_graph_script(const struct timeline_view *view, struct text *out);

#define TIMELINE_COLUMNS      "lane,transaction,attempt,what,from_ms,to_ms,on,waits_for,blocker,reason"
#define TIMELINE_SITE_COLUMNS ",site,role,message,receiver"
#define TIMELINE_PANEL_COLUMN ",algorithm"

/* Whether timeline_store and timeline_draw would replace only ccsim's own files. If not, they print a message. */
bool timeline_may_store(const char *folder);
bool timeline_may_draw(const char *folder, const struct picture_style *style);

#endif
