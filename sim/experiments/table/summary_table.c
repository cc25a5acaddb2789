/* summary_table.c - formats the summary table. All numbers in a column have the same decimals. A blank line separates the
 * values of the axis that changes least often. */
#include "sim/experiments/table/summary_table.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/text/terminal.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/starvation.h"
#include "sim/experiments/sweep/experiment.h"
#include "sim/experiments/table/grid.h"
#include "sim/experiments/table/percentile.h"

/* KIND_SPREAD is the half-width of the previous column. A KIND_COUNT column is hidden if all its values are 0. */
enum kind { KIND_TEXT, KIND_NUMBER, KIND_SPREAD, KIND_PERCENT, KIND_COUNT, KIND_EXACT_PERCENT };

enum { DECIMALS_MAX = 9, PIPE_WIDTH = 80 };

struct sheet {
    const struct cells *summary;
    bool in_words;          /* the table is for a document: headings are words, and all shares are percentages */
    bool is_brief;          /* to save room, omit the fairness, and the algorithm if it is the same in all rows */
    VECTOR(size_t) sources; /* for each column of the grid, its column in `summary` */
    size_t width, rows;
    size_t starvation; /* index of the column SUMMARY_STARVATION, or `width` if it is absent */
    bool has_marks;    /* a column of times marks the starved points */
    struct grid grid;
};

/* The metrics that the table shows after the axes. */
static const struct shown {
    const char *column;
    enum kind kind;
} shown[] = {
    {"throughput_tps", KIND_NUMBER},
    {"throughput_tps_ci95", KIND_SPREAD},
    {"abort_rate", KIND_PERCENT},
    {METRIC_WAIT_PER_COMMIT, KIND_NUMBER},
    {"response_p50_ms", KIND_NUMBER},
    {"response_p99_ms", KIND_NUMBER},
    {"fairness_jain", KIND_NUMBER},
    {"anomalies", KIND_COUNT},
    {"audit", KIND_TEXT},
};

static const char *cell_of(const struct sheet *sheet, size_t row, size_t cell) {
    return cells_at(sheet->summary, row, cell);
}

static size_t cell_named(const struct sheet *sheet, const char *name) { return cells_column(sheet->summary, name); }

static const char *workload_of(const struct sheet *sheet) { return cell_of(sheet, sheet->rows > 1 ? 1 : 0, 1); }

static void sheet_read(struct sheet *sheet, const struct cells *summary) {
    sheet->summary = summary;
    sheet->width = sheet->summary->width;
    sheet->rows = sheet->summary->rows;
    sheet->starvation = cell_named(sheet, SUMMARY_STARVATION);
}

static bool any_filled(const struct sheet *sheet, size_t cell) {
    for (size_t r = 1; r < sheet->rows && cell < sheet->width; r++) {
        if (cell_of(sheet, r, cell)[0] != '\0') {
            return true;
        }
    }
    return false;
}

static int decimals_of(const struct sheet *sheet, size_t cell) {
    double largest = 0;
    for (size_t r = 1; r < sheet->rows; r++) {
        double value = fabs(rows_value(cell_of(sheet, r, cell)));
        largest = isfinite(value) && value > largest ? value : largest;
    }
    int decimals = largest >= 1e5 ? 0 : largest >= 100 ? 1 : largest >= 10 ? 2 : 3;
    while (sheet->in_words && largest > 0 && largest < 0.01 && decimals < DECIMALS_MAX) {
        largest *= 10;
        decimals++;
    }
    return decimals;
}

static void cell_show(const char *cell, enum kind kind, int decimals, struct text *out) {
    double value = rows_value(cell);
    if (cell[0] == '\0') {
        text_add(out, "-");
    } else if (kind == KIND_TEXT || !isfinite(value)) {
        text_add(out, "%s", strcmp(cell, "inf") == 0 ? "unlimited" : cell);
    } else if (kind == KIND_PERCENT) {
        text_add(out, "%.*f%%", decimals > 3 ? decimals - 2 : 1, 100 * value);
    } else if (kind == KIND_EXACT_PERCENT) {
        text_add(out, "%.9g%%", 100 * value);
    } else {
        text_add(out, "%.*f", decimals, value);
    }
}

static void column_add(struct sheet *sheet, size_t cell, const char *heading, const char *unit, enum kind kind) {
    bool filled = any_filled(sheet, cell);
    if (!filled && kind != KIND_TEXT) {
        return;
    }
    struct text title = {0};
    text_add(&title, "%s%s%s", heading, unit[0] != '\0' ? " " : "", unit);
    struct grid_column column = {.heading = title.bytes,
                                 .cells = mem_new(sheet->rows, sizeof(char *)),
                                 .words = cell == 0 || !filled,
                                 .attached = kind == KIND_SPREAD};
    int decimals = decimals_of(sheet, kind == KIND_SPREAD ? cell - 1 : cell);
    if (kind == KIND_SPREAD && label_is_share(cell_of(sheet, 0, cell - 1), workload_of(sheet))) {
        kind = KIND_PERCENT;
    }
    bool marked =
        kind == KIND_NUMBER && starvation_distorts(cell_of(sheet, 0, cell)) && any_filled(sheet, sheet->starvation);
    for (size_t r = 1; r < sheet->rows; r++) {
        const char *content = cell_of(sheet, r, cell);
        struct text text = {0};
        cell_show(content, kind, decimals, &text);
        if (marked) {
            text_add(&text, "%s", cell_of(sheet, r, sheet->starvation)[0] != '\0' ? "*" : " ");
        }
        column.cells[r - 1] = text.bytes;
        column.words = column.words || (content[0] != '\0' && isnan(rows_value(content)));
    }
    vector_push(&sheet->grid.columns, column);
    sheet->has_marks = sheet->has_marks || marked;
    vector_push(&sheet->sources, cell);
}

/* Adds the prediction of the metric in `cell`, in the format of its measured values. */
static void simulated_add(struct sheet *sheet, size_t cell) {
    SCOPED_TEXT(name);
    const char *metric = cell_of(sheet, 0, cell);
    text_add(&name, SUMMARY_SIMULATED "%s", metric);
    size_t simulated = cell_named(sheet, text_string(&name));
    if (any_filled(sheet, simulated)) {
        struct grid_column column = {
            .heading = mem_string("simulated"), .cells = mem_new(sheet->rows, sizeof(char *)), .attached = true};
        enum kind kind = label_is_share(metric, workload_of(sheet)) ? KIND_PERCENT : KIND_NUMBER;
        int decimals = decimals_of(sheet, cell);
        for (size_t r = 1; r < sheet->rows; r++) {
            struct text text = {0};
            cell_show(cell_of(sheet, r, simulated), kind, decimals, &text);
            column.cells[r - 1] = text.bytes;
        }
        vector_push(&sheet->grid.columns, column);
        vector_push(&sheet->sources, simulated);
    }
}

static size_t moves(const struct sheet *sheet, size_t cell) {
    size_t count = 0;
    for (size_t r = 2; r < sheet->rows; r++) {
        count += strcmp(cell_of(sheet, r, cell), cell_of(sheet, r - 1, cell)) != 0;
    }
    return count;
}

static bool any_counted(const struct sheet *sheet, size_t cell) {
    for (size_t r = 1; r < sheet->rows && cell < sheet->width; r++) {
        if (rows_value(cell_of(sheet, r, cell)) > 0) {
            return true;
        }
    }
    return false;
}

static void column_add_in_words(struct sheet *sheet, size_t cell, enum kind kind, enum kind kind_of_share) {
    const char *name = cell_of(sheet, 0, cell);
    SCOPED_TEXT(heading);
    label_add(name, workload_of(sheet), &heading);
    bool is_taken = false;
    for (size_t c = 0; c < sheet->grid.columns.count; c++) {
        is_taken = is_taken || strcmp(sheet->grid.columns.items[c].heading, text_string(&heading)) == 0;
    }
    column_add(sheet, cell, is_taken ? name : text_string(&heading), "",
               !any_filled(sheet, cell)                   ? KIND_TEXT
               : label_is_share(name, workload_of(sheet)) ? kind_of_share
                                                          : kind);
}

/* Adds the columns that identify a point: the algorithm, the workload if it varies, and the axes. */
static void keys_choose(struct sheet *sheet) {
    size_t end = cell_named(sheet, "replications");
    CHECK(end >= 2 && end < sheet->width);
    if (!sheet->is_brief || end == CELLS_FIRST_AXIS || moves(sheet, 0) > 0) {
        column_add(sheet, 0, "algorithm", "", KIND_TEXT);
    }
    if (moves(sheet, 1) > 0) {
        column_add(sheet, 1, "workload", "", KIND_TEXT);
    }
    for (size_t i = 2; i < end; i++) {
        const char *name = cell_of(sheet, 0, i);
        if (sheet->in_words) {
            column_add_in_words(sheet, i, KIND_TEXT, KIND_EXACT_PERCENT);
        } else {
            column_add(sheet, i, label_distinct(name, sheet->summary->cells, end),
                       label_is_share(name, workload_of(sheet)) ? "" : label_unit(name, workload_of(sheet)), KIND_TEXT);
        }
    }
    sheet->grid.keys = sheet->grid.columns.count;
}

static double count_of(const struct sheet *sheet, size_t row, const char *name) {
    return rows_value(cells_named(sheet->summary, row, name));
}

/* Adds the share of the ended transactions that gave up, if any did. */
static void gave_up_choose(struct sheet *sheet) {
    if (!any_counted(sheet, cell_named(sheet, "gave_up"))) {
        return;
    }
    struct grid_column column = {.heading = mem_string("gave up"), .cells = mem_new(sheet->rows, sizeof(char *))};
    for (size_t r = 1; r < sheet->rows; r++) {
        double gave_up = count_of(sheet, r, "gave_up");
        double percent = 100 * gave_up / (gave_up + count_of(sheet, r, "commits") + count_of(sheet, r, "rollbacks"));
        struct text text = {0};
        if (isnan(percent)) {
            text_add(&text, "-");
        } else {
            text_add(&text, "%.*f%%", percent > 0 && percent < 0.05 ? (int)ceil(-log10(percent)) : 1, percent);
        }
        column.cells[r - 1] = text.bytes;
    }
    vector_push(&sheet->grid.columns, column);
    vector_push(&sheet->sources, cell_named(sheet, "gave_up"));
}

/* The results of a burst come first. */
static void burst_choose(struct sheet *sheet) {
    size_t time = cell_named(sheet, "burst_s");
    if (any_filled(sheet, time)) {
        column_add(sheet, time, "all done", "s", KIND_NUMBER);
        column_add(sheet, time + 1, "+-", "", KIND_SPREAD);
        column_add(sheet, cell_named(sheet, "commits"), "succeeded", "", KIND_NUMBER);
    }
}

const char *summary_stored_metric(const struct cells *summary, const char *metric) {
    bool is_lacking = strcmp(metric, METRIC_WAIT_PER_COMMIT) == 0 && cells_are_empty(summary, metric);
    return is_lacking ? "wait_mean_ms" : metric;
}

static void metrics_choose(struct sheet *sheet) {
    burst_choose(sheet);
    for (size_t i = 0; i < sizeof shown / sizeof shown[0]; i++) {
        const char *name = summary_stored_metric(sheet->summary, shown[i].column);
        size_t cell = cell_named(sheet, name);
        if (cell == sheet->width || (shown[i].kind == KIND_COUNT && !any_counted(sheet, cell)) ||
            (shown[i].kind == KIND_TEXT && !any_filled(sheet, cell)) ||
            (sheet->is_brief && strcmp(shown[i].column, "fairness_jain") == 0)) {
            continue;
        }
        column_add(sheet, cell, label_heading(name), "", shown[i].kind);
        if (strcmp(shown[i].column, "abort_rate") == 0) {
            gave_up_choose(sheet);
        } else if (shown[i].kind == KIND_SPREAD) {
            simulated_add(sheet, cell - 1);
        }
    }
}

static void extras_choose(struct sheet *sheet) {
    for (size_t cell = cell_named(sheet, "digest") + 1; cell < sheet->width; cell++) {
        if (cell != sheet->starvation &&
            strncmp(cell_of(sheet, 0, cell), SUMMARY_SIMULATED, strlen(SUMMARY_SIMULATED)) != 0) {
            column_add(sheet, cell, cell_of(sheet, 0, cell), "", KIND_TEXT);
        }
    }
}

/* Returns the column by which rows are grouped, or sheet->width for none. Groups must average at least two rows. */
static size_t cell_of_groups(const struct sheet *sheet) {
    size_t end = cell_named(sheet, "replications"), best = sheet->width, least = sheet->rows;
    for (size_t i = 0; i < end; i++) {
        size_t count = moves(sheet, i);
        if (count > 0 && count < least && 2 * (count + 1) <= sheet->rows - 1) {
            least = count;
            best = i;
        }
    }
    return best;
}

static void rows_group(struct sheet *sheet) {
    size_t cell = cell_of_groups(sheet);
    sheet->grid.rows = sheet->rows - 1;
    sheet->grid.starts_group = mem_new(sheet->rows, sizeof(bool));
    for (size_t r = 2; r < sheet->rows && cell < sheet->width; r++) {
        sheet->grid.starts_group[r - 1] = strcmp(cell_of(sheet, r, cell), cell_of(sheet, r - 1, cell)) != 0;
    }
}

/* Adds the notes on starved points, one for each algorithm and reason. */
static void add_starvation_notes(const struct sheet *sheet, size_t width, struct text *out) {
    SCOPED_TEXT(notes);
    SCOPED_TEXT(note);
    bool has_times = false;
    size_t response = cell_named(sheet, "response_p50_ms");
    for (size_t r = 1; r < sheet->rows; r++) {
        const char *sentence = cell_of(sheet, r, sheet->starvation);
        text_clear(&note);
        text_add(&note, "\n* %s: %s.", cell_of(sheet, r, 0), sentence);
        if (sentence[0] != '\0' && strstr(text_string(&notes), note.bytes) == NULL) {
            text_add(&notes, "%s", note.bytes);
            has_times =
                has_times || (sheet->has_marks && response < sheet->width && cell_of(sheet, r, response)[0] != '\0');
        }
    }
    text_add(&notes, "\n%s", has_times ? "  The marked times omit the transactions that did not finish.\n" : "");
    terminal_add_wrapped(out, notes.bytes, 2, width);
}

/* Marks the percentiles from too few transactions, and adds their footnote. Returns whether there are any. */
static bool percentiles_mark(struct sheet *sheet, struct text *notes) {
    bool has_any = false;
    for (size_t c = sheet->grid.keys; c < sheet->grid.columns.count; c++) {
        for (size_t r = 1; r < sheet->rows; r++) {
            if (!percentile_lacks_samples(sheet->summary, r, sheet->sources.items[c])) {
                continue;
            }

            char **cell = &sheet->grid.columns.items[c].cells[r - 1];
            struct text marked = {0};
            text_add(&marked, PERCENTILE_MARK "%s", *cell);
            mem_free(*cell);
            *cell = marked.bytes;
            has_any = true;
        }
    }

    if (has_any) {
        text_add(notes, "\n" PERCENTILE_MARK " Too few transactions: " PERCENTILE_RULE "\n");
    }
    return has_any;
}

size_t summary_width(void) {
    size_t width = terminal_width(stdout);
    return width == TERMINAL_UNLIMITED ? PIPE_WIDTH : width;
}

void summary_add(const struct cells *summary, bool is_measured, struct text *out) {
    struct sheet sheet = {.is_brief = is_measured};
    size_t width = summary_width();
    sheet_read(&sheet, summary);
    keys_choose(&sheet);
    metrics_choose(&sheet);
    extras_choose(&sheet);
    rows_group(&sheet);

    SCOPED_TEXT(note);
    percentiles_mark(&sheet, &note);
    grid_add(&sheet.grid, width, out);
    if (any_filled(&sheet, sheet.starvation)) {
        add_starvation_notes(&sheet, width, out);
    }
    terminal_add_wrapped(out, text_string(&note), 2, width);

    grid_free(&sheet.grid);
    vector_free(&sheet.sources);
}

/* ---- Tables for documents ---- */

/* A narrow table must not hide that an algorithm produced wrong data or lost transactions. */
static void faults_choose(struct sheet *sheet) {
    size_t anomalies = cell_named(sheet, "anomalies"), audit = cell_named(sheet, "audit");
    bool has_anomalies = false, has_gave_up = false, is_broken = false;
    for (size_t c = 0; c < sheet->sources.count; c++) {
        has_gave_up = has_gave_up || sheet->sources.items[c] == cell_named(sheet, "gave_up");
        has_anomalies =
            has_anomalies || strncmp(cell_of(sheet, 0, sheet->sources.items[c]), "anomal", strlen("anomal")) == 0;
    }
    for (size_t r = 1; r < sheet->rows && audit < sheet->width; r++) {
        is_broken = is_broken || strcmp(cell_of(sheet, r, audit), "broken") == 0;
    }
    if (!has_gave_up) {
        gave_up_choose(sheet);
    }
    if (!has_anomalies && any_counted(sheet, anomalies)) {
        column_add(sheet, anomalies, "anomalies", "", KIND_COUNT);
    }
    if (is_broken) {
        column_add(sheet, audit, "audit", "", KIND_TEXT);
    }
}

/* A table without times carries the footnote marks in its first column. */
static void algorithms_mark(struct sheet *sheet) {
    for (size_t r = 1; r < sheet->rows && !sheet->has_marks; r++) {
        char **cell = &sheet->grid.columns.items[0].cells[r - 1];
        struct text marked = {0};
        text_add(&marked, "%s%s", *cell, cell_of(sheet, r, sheet->starvation)[0] != '\0' ? "*" : "");
        mem_free(*cell);
        *cell = marked.bytes;
    }
}

static void add_csv(const struct sheet *sheet, struct text *out) {
    for (size_t r = 0; r < sheet->rows; r++) {
        for (size_t c = 0; c < sheet->sources.count; c++) {
            rows_quoted(out, cell_of(sheet, r, sheet->sources.items[c]));
            text_add(out, "%c", c + 1 < sheet->sources.count ? ',' : '\n');
        }
    }
}

struct summary_table summary_table_new(const struct cells *summary, const struct summary_columns *columns) {
    struct summary_table table = {0};
    struct sheet sheet = {.in_words = true};
    sheet_read(&sheet, summary);
    keys_choose(&sheet);
    for (size_t i = 0; i < columns->count; i++) {
        size_t cell = cell_named(&sheet, columns->items[i]);
        if (strstr(columns->items[i], SUMMARY_SPREAD) != NULL) {
            column_add(&sheet, cell, "±", "", KIND_SPREAD);
            table.has_spread = table.has_spread || any_filled(&sheet, cell);
            simulated_add(&sheet, cell - 1);
        } else {
            column_add_in_words(&sheet, cell, KIND_NUMBER, KIND_PERCENT);
        }
    }
    faults_choose(&sheet);
    if (columns->with_extras) {
        extras_choose(&sheet);
    }
    rows_group(&sheet);
    if (any_filled(&sheet, sheet.starvation)) {
        algorithms_mark(&sheet);
        add_starvation_notes(&sheet, TERMINAL_UNLIMITED, &table.notes);
        vector_push(&sheet.sources, sheet.starvation);
    }
    table.lacks_samples = percentiles_mark(&sheet, &table.notes);
    add_csv(&sheet, &table.csv);
    table.grid = sheet.grid;
    vector_free(&sheet.sources);
    return table;
}

void summary_table_free(struct summary_table *table) {
    grid_free(&table->grid);
    text_free(&table->notes);
    text_free(&table->csv);
}

/* ---- Phrases ---- */

void summary_add_method(const struct experiment_facts *facts, double least, double most, struct text *out) {
    if (least < most) {
        text_add(out, "%.0f to ", least);
    }
    text_add(out, "%.0f replication%s", most, most == 1 ? "" : "s");
    if (facts == NULL) {
        return;
    }
    char number[32];
    text_add(out, " of %s s after ", text_number(number, (double)facts->duration_ns / 1e9));
    if (facts->warmup_ns == OPTION_AUTO) {
        text_add(out, "an automatic warm-up");
    } else {
        text_add(out, "%s s of warm-up", text_number(number, (double)facts->warmup_ns / 1e9));
    }
    if (facts->longer_above > 0) {
        text_add(out, " (longer above %" PRId64 " clients)", facts->longer_above);
    }
    text_add(out, ", seed %" PRIu64, facts->seed);
}
