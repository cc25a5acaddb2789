#include "sim/experiments/analysis/one_off.h"

#include <math.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/analysis/point_rows.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/stats/load_change.h"

constexpr size_t TITLE_STATEMENT_BYTES = 48;
constexpr double SAME_SHARE = 0.9;      /* points whose stalls differ less get one number */
constexpr double WHOLE_SHARE = 0.7;     /* of the waiting in a total outage. The rest allows for chance */
constexpr double THINKING_SHARE = 0.57; /* random think times can lower that waiting to this share */

bool one_off_is_in(const struct analysis *analysis) {
    const struct cells *waits = &analysis->waits.cells;
    size_t column = waits->rows > 1 ? cells_column(waits, "kind") : waits->width;
    for (size_t row = 1; row < waits->rows && column < waits->width; row++) {
        if (strcmp(cells_at(waits, row, column), blame_kind_names[BLAME_STALL]) == 0) {
            return true;
        }
    }
    return false;
}

/* The sums of all entries of this kind. */
static struct blame_entry sum_of(const struct blames *blames, enum blame_kind kind) {
    struct blame_entry sum = {0};
    for (const struct blame_entry *entry = blames_next_of(blames, NULL, kind); entry != NULL;
         entry = blames_next_of(blames, entry, kind)) {
        sum.count += entry->count;
        sum.wait_ns += entry->wait_ns;
    }
    return sum;
}

double one_off_seconds(const struct blames *blames, double runs) {
    if (blames_next_of(blames, NULL, BLAME_STALL) == NULL) {
        return (double)NAN;
    }
    return sum_of(blames, BLAME_STALL).wait_ns / 1e9 / runs;
}

static bool has_same_algorithm(const struct cells *rows, size_t a, size_t b) {
    return strcmp(cells_at(rows, a, 0), cells_at(rows, b, 0)) == 0;
}

/* Returns false if the settings of this row of the summary are unknown. Otherwise, free the point. */
static bool find_point(const struct analysis *analysis, size_t row, struct point *point) {
    if (analysis->marks[row].point == SIZE_MAX) {
        return false;
    }
    experiment_point(analysis->experiment, analysis->marks[row].point, point);
    return true;
}

/* Whether this row of a table of the types belongs to a one-off. */
static bool is_of_one_off(const struct analysis *analysis, const struct cells *types, size_t row) {
    struct point point;
    if (!find_point(analysis, point_index_find(&analysis->index, (struct cells_row){types, row}), &point)) {
        return false;
    }
    bool is_one_off = load_change_is_one_off(&point.spec, cells_named(types, row, "type"));
    point_free(&point);
    return is_one_off;
}

enum percentile_doubt one_off_percentile_doubt(const struct analysis *analysis, const struct cells *table, size_t row,
                                               size_t column) {
    enum percentile_doubt doubt = percentile_doubt(table, row, column);
    if (doubt == PERCENTILE_SOUND || !one_off_is_in(analysis)) {
        return doubt;
    }
    bool lacks_samples = doubt == PERCENTILE_FEW && !is_of_one_off(analysis, table, row);
    return lacks_samples ? doubt : PERCENTILE_SOUND;
}

static bool starts_too_late(const struct analysis *analysis, size_t row) {
    struct point point;
    if (!find_point(analysis, row, &point)) {
        return false;
    }
    int64_t start_ns;
    bool is_late = load_change_last_one_off(&point.spec, &start_ns) != NULL && start_ns >= point.spec.duration_ns;
    point_free(&point);
    return is_late;
}

/* Whether the transactions have waited far less than they would in a total outage of the same length. */
static bool is_partial(const struct analysis *analysis, const struct one_off_stall *stall) {
    struct point point;
    if (stall->seconds == 0 || !find_point(analysis, stall->row, &point)) {
        return false;
    }
    const struct cells_row *means = &(struct cells_row){&analysis->summary.cells, stall->row};
    double runs = cells_read_value(means, "replications");
    double tps = cells_read_value(means, "throughput_tps");

    /* In an outage, the waiters pile up at the usual rate, until no client or connection is left. */
    double half_stall_s = stall->seconds * runs / (double)sum_of(&stall->waits, BLAME_STALL).count / 2;
    double waiters = (double)demand_of(&point.spec).clients + demand_last_rate(&point.spec) * half_stall_s;
    waiters = fmin(waiters, tps * half_stall_s);
    if (point.spec.system.mpl != OPTION_UNLIMITED) {
        waiters = fmin(waiters, (double)point.spec.system.mpl);
    }
    if (demand_of(&point.spec).clients > 0 && point.spec.system.think_time.takes_time) {
        waiters *= THINKING_SHARE;
    }
    point_free(&point);

    double waited_s = sum_of(&stall->waits, BLAME_STATEMENT).wait_ns / 1e9 / runs;
    double queued_s = fmax(cells_read_value(means, "admission_mean_ms") / 1e3 * cells_read_value(means, "commits"), 0);
    double timed_out_s = fmax(cells_read_value(means, "aborts_timeout"), 0) * half_stall_s;
    return waited_s + queued_s + timed_out_s < WHOLE_SHARE * waiters * stall->seconds;
}

struct one_off_stall one_off_find(const struct analysis *analysis, const struct cells *rows, size_t first) {
    const struct cells *summary = &analysis->summary.cells;
    struct one_off_stall longest = {.least_s = (double)INFINITY};
    for (size_t row = 1; row < first; row++) {
        if (has_same_algorithm(rows, row, first)) {
            return longest;
        }
    }

    for (size_t row = first; row < rows->rows; row++) {
        size_t point = point_index_find(&analysis->index, (struct cells_row){rows, row});
        if (point == 0 || !has_same_algorithm(rows, row, first) || starts_too_late(analysis, point)) {
            continue;
        }

        struct blames waits = rows_waits_blames(summary, point, &analysis->waits.cells);
        double seconds = one_off_seconds(&waits, cells_value(summary, point, "replications"));
        longest.least_s = fmin(longest.least_s, seconds);
        if (seconds >= longest.seconds) {
            blames_free(&longest.waits);
            longest.row = point;
            longest.seconds = seconds;
            longest.waits = waits;
        } else {
            blames_free(&waits);
        }
    }
    longest.is_partial = is_partial(analysis, &longest);
    return longest;
}

/* ---- The words ---- */

void one_off_add_time(double seconds, struct text *out) {
    if (seconds >= 0.9995) {
        text_add(out, "%.1f s", seconds);
    } else {
        text_add(out, seconds >= 0.001 ? "%.0f ms" : "%.1g ms", 1e3 * seconds);
    }
}

/* Returns the first failure among the points of the stall's algorithm. Unless `out` is NULL, describes it there. */
static struct shortfall_type find_failure(const struct analysis *analysis, const struct one_off_stall *stall,
                                          struct text *out) {
    const struct cells *summary = &analysis->summary.cells;
    struct point_index types = point_index_new(&analysis->types.cells, cells_keys(summary));
    struct shortfall_type failed = {0};
    for (size_t row = 1; row < summary->rows && failed.name == NULL; row++) {
        struct point point;
        if (!has_same_algorithm(summary, row, stall->row) || !find_point(analysis, row, &point)) {
            continue;
        }

        struct point_rows rows = {.types.cells = point_index_rows(&types, (struct cells_row){summary, row}),
                                  .blames = rows_waits_blames(summary, row, &analysis->waits.cells)};
        struct shortfall_evidence work = point_rows_work(&rows, &point.spec);
        struct shortfall found = shortfall_find(SHORTFALL_ONE_OFF, &work);
        if (found.kind != SHORTFALL_NONE) {
            failed = *found.type;
            if (out != NULL) {
                shortfall_describe(&found, out);
            }
        }
        vector_free(&work.types);
        point_rows_free(&rows);
        point_free(&point);
    }
    point_index_free(&types);
    return failed;
}

void one_off_add_subject(const struct one_off_stall *stall, const char *algorithm, struct text *out) {
    if (algorithm == NULL) {
        text_add(out, stall->is_partial ? "Part of the traffic " : "The traffic ");
    } else {
        text_add(out, "With %s, %sthe traffic ", algorithm, stall->is_partial ? "part of " : "");
    }
}

void one_off_add_length(const struct analysis *analysis, const struct one_off_stall *stall, struct text *out) {
    if (stall->seconds == 0) {
        text_add(out, "did not stall");
        return;
    }

    struct shortfall_type failed = find_failure(analysis, stall, /*out=*/NULL);
    text_add(out, "stalled for ");
    if (failed.ended < failed.runs) {
        text_add(out, "at least ");
    } else if (stall->least_s < SAME_SHARE * stall->seconds) {
        text_add(out, "up to ");
    }
    one_off_add_time(stall->seconds, out);
}

void one_off_add_failure(const struct analysis *analysis, const struct one_off_stall *stall, struct text *out) {
    find_failure(analysis, stall, out);
}

static void add_cause(const struct one_off_stall *stall, struct text *out) {
    const struct blame_entry *cause = blames_next_of(&stall->waits, NULL, BLAME_STALL);
    if (stall->seconds > 0 && cause->words[BLAME_TEXT] != NULL) {
        SCOPED_TEXT(plain);
        encoding_add_plain(cause->words[BLAME_TEXT], &plain);
        text_add(out, " behind ");
        encoding_add_short(text_string(&plain), TITLE_STATEMENT_BYTES, out);
    }
}

void one_off_add_fate(const struct analysis *analysis, const struct one_off_stall *stall, struct text *out) {
    struct shortfall_type failed = find_failure(analysis, stall, /*out=*/NULL);
    if (failed.name != NULL) {
        text_add(out, ", and ");
        encoding_add_plain(failed.name, out);
        text_add(out, " %s", shortfall_fate(&failed));
    }
}

void one_off_add_title(const struct analysis *analysis, const struct cells *rows, struct text *out) {
    if (!one_off_is_in(analysis)) {
        return;
    }

    bool has_several = cells_vary(rows, 0);
    bool follows_whole = false; /* the previous sentence is about the whole traffic */
    for (size_t row = 1; row < rows->rows; row++) {
        struct one_off_stall stall = one_off_find(analysis, rows, row);
        if (stall.row == 0) {
            continue;
        }

        text_add(out, "%s", out->length > 0 ? ". " : "");
        if (follows_whole && !stall.is_partial) {
            text_add(out, "With %s, it ", cells_at(rows, row, 0));
        } else {
            one_off_add_subject(&stall, has_several ? cells_at(rows, row, 0) : NULL, out);
        }
        follows_whole = !stall.is_partial;
        one_off_add_length(analysis, &stall, out);
        if (!has_several) {
            add_cause(&stall, out);
        }
        one_off_add_fate(analysis, &stall, out);
        blames_free(&stall.waits);
    }
}
