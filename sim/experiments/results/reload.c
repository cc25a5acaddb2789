#include "sim/experiments/results/reload.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/text/encoding.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/old_formats/old_wait.h"
#include "sim/experiments/results/results.h"
#include "workloads/workload.h"

static const struct reload_kind {
    const char *name;
    results_header *header;
    bool has_many_rows; /* the table can have several rows for one run or point */
} kinds[] = {{"summary", rows_summary_header, false},      {"runs", rows_runs_header, false},
             {"compare", rows_compare_header, false},      {"series", rows_series_header, true},
             {"histograms", rows_histograms_header, true}, {"waits", rows_waits_header, true},
             {"prediction", rows_summary_header, false},   {"types", rows_types_header, true},
             {"watches", rows_watches_header, true},       {"recovery", rows_recovery_header, true}};

static enum csv_type type_of(const char *name, size_t column, const void *context) {
    static const char *const texts[] = {"algorithm",       "workload", "compared_to", "metric",     "audit",
                                        "digest",          "kind",     "place",       "statement",  "other_place",
                                        "other_statement", "cause",    "type",        "starvation", "watch",
                                        "source",          "change",   "recovers"};
    const struct stored_manifest *manifest = context;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        if (strcmp(name, texts[i]) == 0) {
            return CSV_TEXT;
        }
    }
    return column < CELLS_FIRST_AXIS + manifest->axes.count ? CSV_AXIS : CSV_NUMBER;
}

/* ---- The points ---- */

/* The key of a point is the text of its first cells, in a form that survives a spreadsheet. */
struct reload_key {
    char *text;
    size_t point;
};

struct reload_points {
    struct csv table;        /* a row for each point, without a header */
    struct reload_key *keys; /* sorted by their text */
    bool has_twins;          /* two points have the same cells */
};

static void key_make(const struct cells *cells, size_t row, size_t width, struct text *key) {
    text_clear(key);
    for (size_t column = 0; column < width; column++) {
        const char *cell = cells_at(cells, row, column);
        char buffer[32];
        double number = rows_value(cell);
        if (isfinite(number)) {
            cell = text_number(buffer, number);
        } else if (strcasecmp(cell, "true") == 0) {
            cell = "yes";
        } else if (strcasecmp(cell, "false") == 0) {
            cell = "no";
        }
        text_add(key, "%s\n", cell);
    }
}

static int by_text(const void *left, const void *right) {
    return strcmp(((const struct reload_key *)left)->text, ((const struct reload_key *)right)->text);
}

/* Adds the first cells of each point as a result file has them. `ending` follows them in each row. */
static void add_points(const struct experiment *experiment, const char *ending, struct text *rows) {
    for (size_t i = 0; i < experiment_facts(experiment)->points; i++) {
        struct point point;
        experiment_point(experiment, i, &point);
        rows_quoted(rows, point.algorithm);
        text_add(rows, ",%s", point.spec.workload->name);
        if (experiment_facts(experiment)->axes > 0) {
            text_add(rows, ",");
        }
        text_add(rows, "%s%s", text_string(&point.columns), ending);
        point_free(&point);
    }
}

struct csv reload_empty_summary(const struct experiment *experiment) {
    SCOPED_TEXT(table);
    text_add(&table, "algorithm,workload");
    for (size_t i = 0; i < experiment_facts(experiment)->axes; i++) {
        text_add(&table, ",");
        rows_quoted(&table, experiment_axis(experiment, i));
    }
    text_add(&table, ",replications\n");
    add_points(experiment, ",0\n", &table);

    struct csv summary = {0};
    bool is_valid = csv_parse(&summary, text_string(&table), "the points");
    CHECK(is_valid);
    return summary;
}

/* Builds the first cells of each point as a result file has them, and a sorted index of their keys. */
static void points_make(struct reload_points *points, const struct experiment *experiment) {
    SCOPED_TEXT(rows);
    size_t count = experiment_facts(experiment)->points;
    add_points(experiment, "\n", &rows);
    bool is_valid = csv_parse(&points->table, text_string(&rows), "the points");
    CHECK(is_valid && points->table.cells.rows == count);

    points->keys = mem_new(count, sizeof *points->keys);
    for (size_t i = 0; i < count; i++) {
        struct text key = {0};
        key_make(&points->table.cells, i, points->table.cells.width, &key);
        points->keys[i] = (struct reload_key){.text = key.bytes, .point = i};
    }

    qsort(points->keys, count, sizeof *points->keys, by_text);
    for (size_t i = 1; i < count; i++) {
        if (strcmp(points->keys[i - 1].text, points->keys[i].text) == 0) {
            points->has_twins = true; /* two points have the same cells */
        }
    }
}

static void points_free(struct reload_points *points) {
    for (size_t i = 0; i < points->table.cells.rows; i++) {
        mem_free(points->keys[i].text);
    }
    mem_free(points->keys);
    csv_free(&points->table);
}

/* Returns the number of the row's point, or the number of points. */
static size_t point_of(const struct reload_points *points, const struct cells *cells, size_t row) {
    SCOPED_TEXT(key);
    key_make(cells, row, points->table.cells.width, &key);
    struct reload_key wanted = {.text = key.bytes};
    const struct reload_key *found =
        bsearch(&wanted, points->keys, points->table.cells.rows, sizeof *points->keys, by_text);
    return found != NULL ? found->point : points->table.cells.rows;
}

/* A user may rename an algorithm for the legend. Such a row differs from a point only in its first cell. */
static bool is_renamed(const struct reload_points *points, const struct cells *cells, size_t row) {
    const char *algorithm = cells_at(cells, row, 0);
    if (algorithm[0] == '\0') {
        return false;
    }

    SCOPED_TEXT(key);
    key_make(cells, row, points->table.cells.width, &key);
    const char *other_cells = strchr(text_string(&key), '\n');
    for (size_t i = 0; i < points->table.cells.rows; i++) {
        if (strcmp(strchr(points->keys[i].text, '\n'), other_cells) == 0) {
            return true;
        }
    }
    return false;
}

/* ---- The order of the rows ---- */

/* In a row's csv_rank, `first` is its replication and `second` is its point. The header has no rank. */

/* Replaces an axis cell that a spreadsheet has spelled differently, such as TRUE. */
static void spelling_restore(struct csv *csv, const struct reload_points *points, const struct csv_rank *ranks) {
    struct cells *cells = &csv->cells;
    const struct cells *known = &points->table.cells;
    struct text content = {0};
    for (size_t row = 0; row < cells->rows; row++) {
        size_t point = row > 0 ? (size_t)ranks[row - 1].second : known->rows;
        for (size_t column = 0; column < cells->width; column++) {
            if (point < known->rows && column < known->width) {
                csv_push(&content, cells_at(known, point, column));
            } else {
                csv_push(&content, cells_at(cells, row, column));
            }
        }
    }
    csv_take(csv, &content, cells->rows);
}

/* Ranks each row after the header. Returns false after a message if a row belongs to no point. */
static bool ranks_find(const struct csv *csv, const struct reload_points *points, const char *path, const char *restore,
                       struct csv_rank *ranks) {
    const struct cells *cells = &csv->cells;
    size_t replication_column = cells_column(cells, "replication");
    for (size_t row = 1; row < cells->rows; row++) {
        size_t point = point_of(points, cells, row);
        bool is_unknown = point == points->table.cells.rows;
        /* A user may have renamed an algorithm for the legend. Such a row is accepted, and ranks behind all points. */
        if (is_unknown && !is_renamed(points, cells, row)) {
            fprintf(stderr, "ccsim: %s:%zu: the experiment has no point with", path, csv->lines[row]);
            for (size_t column = 0; column < points->table.cells.width; column++) {
                SCOPED_TEXT(value);
                encoding_add_plain(cells_at(cells, row, column), &value);
                fprintf(stderr, " %s=%s", cells_at(cells, 0, column), text_string(&value));
            }
            fprintf(stderr, ". Remove the row, or restore the file: %s\n", restore);
            return false;
        }

        bool has_replications = replication_column < cells->width;
        double replication = has_replications ? rows_value(cells_at(cells, row, replication_column)) : 0;
        ranks[row - 1] =
            (struct csv_rank){.first = isnan(replication) ? 0 : replication, .second = (double)point, .row = row};
    }
    return true;
}

/* An unknown algorithm may be a typing error, which splits a curve. `ranks` must be in the file's order. */
static void note_renamed(const struct csv *csv, const struct csv_rank *ranks, size_t points, const char *path) {
    for (size_t row = 1; row < csv->cells.rows; row++) {
        bool has_known_point = ranks[row - 1].second < (double)points;
        if (!has_known_point) {
            SCOPED_TEXT(name);
            encoding_add_plain(cells_at(&csv->cells, row, 0), &name);
            fprintf(stderr,
                    "ccsim: %s:%zu: note: the experiment has no algorithm `%s', so its rows get their own curve\n",
                    path, csv->lines[row], text_string(&name));
            return;
        }
    }
}

/* Returns false after a message if two rows have the same point and replication. `ranks` must be sorted. */
static bool is_each_once(const struct csv *csv, const struct csv_rank *ranks, size_t points, const char *path) {
    for (size_t i = 1; i + 1 < csv->cells.rows; i++) {
        bool is_repeated = ranks[i].first == ranks[i - 1].first && ranks[i].second == ranks[i - 1].second;
        bool has_known_point = ranks[i].second < (double)points;
        if (is_repeated && has_known_point) {
            fprintf(stderr, "ccsim: %s:%zu: the row repeats the point of line %zu. Remove one of them\n", path,
                    csv->lines[ranks[i].row], csv->lines[ranks[i - 1].row]);
            return false;
        }
    }
    return true;
}

/* Sorts the rows by replication, then by point. */
static bool rows_order(struct csv *csv, const struct reload_source *source, const struct reload_kind *kind,
                       const char *path) {
    struct reload_points points = {0};
    points_make(&points, source->experiment);
    if (points.has_twins) { /* a row's cells do not tell its point, so the rows keep their order */
        points_free(&points);
        return true;
    }

    struct csv_rank *ranks = mem_new(csv->cells.rows, sizeof *ranks);
    bool good = ranks_find(csv, &points, path, source->manifest->restore, ranks);
    if (good) {
        note_renamed(csv, ranks, points.table.cells.rows, path);
        spelling_restore(csv, &points, ranks);
        /* csv_sorted also sorts `ranks`. So it must follow spelling_restore, which needs them in the file's order,
         * and precede is_each_once, which needs them sorted. */
        char **sorted = csv_sorted(&csv->cells, ranks);
        mem_free(csv->cells.cells);
        csv->cells.cells = sorted;
        if (!kind->has_many_rows) {
            good = is_each_once(csv, ranks, points.table.cells.rows, path);
        }
    }

    mem_free(ranks);
    points_free(&points);
    return good;
}

static bool has_same_axes(const struct reload_source *source) {
    if (source->experiment == NULL || experiment_facts(source->experiment)->axes != source->manifest->axes.count) {
        return false;
    }
    for (size_t i = 0; i < source->manifest->axes.count; i++) {
        if (strcmp(experiment_axis(source->experiment, i), source->manifest->axes.items[i]) != 0) {
            return false;
        }
    }
    return true;
}

static enum exit_code wait_derive(struct csv *csv, const struct reload_source *source, const char *name) {
    struct csv runs = {0};
    enum exit_code end = EXIT_CODE_DONE;
    if (strcmp(name, "summary") == 0) {
        end = reload_optional(&runs, source, "runs");
    }
    if (end == EXIT_CODE_DONE) {
        old_wait_add(csv, &runs.cells);
    }
    csv_free(&runs);
    return end;
}

enum exit_code reload_table(struct csv *csv, const struct reload_source *source, const char *name) {
    bool is_loaded = csv->content != NULL;
    if (is_loaded) {
        return EXIT_CODE_DONE;
    }

    const struct reload_kind *kind = kinds;
    while (strcmp(kind->name, name) != 0) {
        kind++;
        CHECK(kind < kinds + sizeof kinds / sizeof kinds[0]);
    }

    const struct stored_manifest *manifest = source->manifest;
    SCOPED_TEXT(path);
    SCOPED_TEXT(header);
    text_add(&path, "%s/%s.csv", source->folder, name);
    kind->header((const char *const *)manifest->axes.items, manifest->axes.count, &header);
    /* A file must have the columns that name a point (algorithm, workload and axes), and at least one more. */
    struct csv_layout layout = {.header = text_string(&header),
                                .required = CELLS_FIRST_AXIS + manifest->axes.count + 1,
                                .type_of = type_of,
                                .context = manifest,
                                .may_be_empty = strcmp(name, "compare") == 0, /* the baseline may have run alone */
                                .rows_max = kind->has_many_rows ? 0 : source->points_max,
                                .restore = manifest->restore};
    enum exit_code end = csv_read(csv, text_string(&path), &layout);
    if (end != EXIT_CODE_DONE) {
        return end;
    }

    if (has_same_axes(source) && !rows_order(csv, source, kind, text_string(&path))) {
        return EXIT_CODE_USAGE;
    }
    if (old_wait_is_derivable(&csv->cells)) {
        return wait_derive(csv, source, name);
    }
    return EXIT_CODE_DONE;
}

enum exit_code reload_optional(struct csv *csv, const struct reload_source *source, const char *name) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s.csv", source->folder, name);
    if (access(text_string(&path), F_OK) != 0) {
        return EXIT_CODE_DONE;
    }
    return reload_table(csv, source, name);
}

static bool is_point(const struct cells *summary, size_t row, const struct point *point) {
    if (cells_keys(summary) < CELLS_FIRST_AXIS) {
        return false;
    }

    SCOPED_TEXT(axes);
    for (size_t column = CELLS_FIRST_AXIS; column < cells_keys(summary); column++) {
        if (column > CELLS_FIRST_AXIS) {
            text_add(&axes, ",");
        }
        rows_quoted(&axes, cells_at(summary, row, column));
    }
    return strcmp(cells_at(summary, row, 0), point->algorithm) == 0 &&
           strcmp(cells_at(summary, row, 1), point->spec.workload->name) == 0 &&
           strcmp(text_string(&axes), text_string(&point->columns)) == 0;
}

bool reload_find_point(const struct cells *summary, size_t row, const struct experiment *experiment, size_t *next,
                       struct point *point) {
    if (experiment == NULL) {
        return false;
    }

    while (*next < experiment_facts(experiment)->points) {
        experiment_point(experiment, *next, point);
        (*next)++;
        if (is_point(summary, row, point)) {
            return true;
        }
        point_free(point);
    }
    return false;
}
