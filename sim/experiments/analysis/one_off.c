#include "sim/experiments/analysis/one_off.h"

#include <math.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/experiments/analysis/point_rows.h"
#include "sim/experiments/csv/rows.h"

constexpr size_t TITLE_STATEMENT_BYTES = 48;
constexpr double SAME_SHARE = 0.9; /* points whose stalls differ less get one number */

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

double one_off_seconds(const struct blames *blames, double runs) {
    const struct blame_entry *entry = blames_next_of(blames, NULL, BLAME_STALL);
    double sum_ns = entry != NULL ? 0 : (double)NAN;
    for (; entry != NULL; entry = blames_next_of(blames, entry, BLAME_STALL)) {
        sum_ns += entry->wait_ns;
    }
    return sum_ns / 1e9 / runs;
}

static bool has_same_algorithm(const struct cells *rows, size_t a, size_t b) {
    return strcmp(cells_at(rows, a, 0), cells_at(rows, b, 0)) == 0;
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
        if (point == 0 || !has_same_algorithm(rows, row, first)) {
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
        if (analysis->marks[row].point == SIZE_MAX || !has_same_algorithm(summary, row, stall->row)) {
            continue;
        }

        struct point point;
        experiment_point(analysis->experiment, analysis->marks[row].point, &point);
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
    for (size_t row = 1; row < rows->rows; row++) {
        struct one_off_stall stall = one_off_find(analysis, rows, row);
        if (stall.row == 0) {
            continue;
        }

        if (!has_several) {
            text_add(out, "The traffic ");
        } else if (out->length == 0) {
            text_add(out, "With %s, the traffic ", cells_at(rows, row, 0));
        } else {
            text_add(out, ". With %s, it ", cells_at(rows, row, 0));
        }
        one_off_add_length(analysis, &stall, out);
        if (!has_several) {
            add_cause(&stall, out);
        }
        one_off_add_fate(analysis, &stall, out);
        blames_free(&stall.waits);
    }
}
