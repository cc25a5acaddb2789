/* rows.c - writes and reads CSV rows. Only cells before `replication` can be quoted, so a row of runs.csv is split
 * from its end without parsing quotes. */
#include "sim/experiments/csv/rows.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/digest.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"
#include "workloads/workload.h"

static const char *const audit_words[] = {
    [RUN_AUDIT_NONE] = "", [RUN_AUDIT_OK] = "ok", [RUN_AUDIT_UNDECIDED] = "undecided", [RUN_AUDIT_BROKEN] = "broken"};

static void separate(struct text *row) {
    if (row->length > 0) {
        text_add_bytes(row, ",", 1);
    }
}

void rows_quoted(struct text *row, const char *cell) {
    if (strpbrk(cell, ",\"\r\n") == NULL) {
        text_add_bytes(row, cell, strlen(cell));
        return;
    }

    text_add_bytes(row, "\"", 1);
    for (const char *p = cell; *p != '\0'; p++) {
        if (*p == '"') {
            text_add_bytes(row, "\"\"", 2);
        } else {
            text_add_bytes(row, p, 1);
        }
    }
    text_add_bytes(row, "\"", 1);
}

void rows_cell(struct text *row, const char *cell) {
    separate(row);
    rows_quoted(row, cell);
}

void rows_cell_number(struct text *row, double value) {
    char buffer[32];
    separate(row);
    text_number(buffer, value);
    text_add_bytes(row, buffer, strlen(buffer));
}

static void cell_whole(struct text *row, uint64_t value) {
    separate(row);
    text_add(row, "%" PRIu64, value);
}

/* A measured run has no digest. */
static void cell_digest(struct text *row, uint64_t digest, bool is_measured) {
    separate(row);
    if (!is_measured) {
        text_add(row, "%016" PRIx64, digest);
    }
}

void rows_point_header(const char *const *axes, size_t axis_count, struct text *row) {
    rows_cell(row, "algorithm");
    rows_cell(row, "workload");
    for (size_t i = 0; i < axis_count; i++) {
        rows_cell(row, axes[i]);
    }
}

void rows_place_header(const char *const *axes, size_t axis_count, struct text *row) {
    rows_point_header(axes, axis_count, row);
    text_add(row, ",replication,seed");
}

void rows_runs_header(const char *const *axes, size_t axis_count, struct text *row) {
    rows_place_header(axes, axis_count, row);
    text_add(row, ",sim_seconds");
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    for (size_t i = 0; i < count; i++) {
        rows_cell(row, metrics[i].name);
    }
    text_add(row, ",audit,digest\n");
}

void rows_summary_header(const char *const *axes, size_t axis_count, struct text *row) {
    rows_point_header(axes, axis_count, row);
    text_add(row, ",replications,seed,sim_seconds");
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    for (size_t i = 0; i < count; i++) {
        text_add(row, ",%s,%s_ci95", metrics[i].name, metrics[i].name);
    }
    text_add(row, ",audit,digest,starvation\n");
}

void rows_types_header(const char *const *axes, size_t axis_count, struct text *row) {
    rows_place_header(axes, axis_count, row);
    text_add(row, ",sim_seconds,type");
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    for (size_t i = 0; i < count; i++) {
        if (metrics[i].by_type) {
            rows_cell(row, metrics[i].name);
        }
    }
    text_add(row, "\n");
}

void rows_place_cells(const struct rows_place *place, struct text *row) {
    rows_cell(row, place->algorithm);
    rows_cell(row, place->workload);
    if (place->columns[0] != '\0') {
        text_add(row, ",%s", place->columns);
    }
    cell_whole(row, place->replication);
    cell_whole(row, place->seed);
}

void rows_add_lines(const struct text *place, const char *lines, size_t length, struct text *out) {
    const char *end = lines + length;
    for (const char *line = lines; line < end;) {
        const char *line_end = memchr(line, '\n', (size_t)(end - line));
        CHECK(line_end != NULL);
        const char *next = line_end + 1;

        text_add_bytes(out, place->bytes, place->length);
        text_add_bytes(out, ",", 1);
        text_add_bytes(out, line, (size_t)(next - line));
        line = next;
    }
}

void rows_types_cells(const struct workload_ops *workload, const void *options, const struct run_result *result,
                      struct text *lines) {
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    for (size_t type = 0; type < result->type_count; type++) {
        SCOPED_TEXT(row);
        rows_cell_number(&row, result->sim_seconds);
        rows_cell(&row, workload->types.name(options, type));
        for (size_t i = 0; i < count; i++) {
            if (metrics[i].by_type) {
                rows_cell_number(&row, metrics[i].get(&result->types[type], metrics[i].argument));
            }
        }
        text_add(lines, "%s\n", text_string(&row));
    }
}

void rows_runs_cells(const struct run_result *result, struct text *row) {
    rows_cell_number(row, result->sim_seconds);
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    for (size_t i = 0; i < count; i++) {
        rows_cell_number(row, metrics[i].get(result, metrics[i].argument));
    }
    rows_cell(row, audit_words[result->audit]);
    cell_digest(row, result->digest, result->is_measured);
    text_add_bytes(row, "\n", 1);
}

enum { CELLS_BESIDE_METRICS = ROWS_RUN_METRICS + 2 /* audit and digest */ };

struct rows_run rows_run_read(const char *text) {
    size_t cell_count;
    metrics_all(&cell_count);
    cell_count += CELLS_BESIDE_METRICS;
    struct rows_run row = {.bytes = mem_string(text), .cells = mem_new(cell_count, sizeof(char *))};

    size_t length = strlen(row.bytes);
    CHECK(length > 0 && row.bytes[length - 1] == '\n');
    row.bytes[length - 1] = '\0';

    /* Cut the cells off from the end, because the first ones may be quoted. */
    for (size_t i = cell_count; i > 0; i--) {
        char *comma = strrchr(row.bytes, ',');
        CHECK(comma != NULL);
        *comma = '\0';
        row.cells[i - 1] = comma + 1;
    }
    return row;
}

void rows_run_free(struct rows_run *run) {
    mem_free(run->bytes);
    mem_free(run->cells);
}

double rows_runs_metric(const char *cells, size_t length, size_t metric) {
    const char *from = cells, *end = cells + length;
    for (size_t i = 0; i <= metric; i++) { /* skip sim_seconds and the earlier metrics; none is quoted */
        from = memchr(from, ',', (size_t)(end - from));
        CHECK(from != NULL);
        from++;
    }

    SCOPED_TEXT(cell);
    text_add_bytes(&cell, from, strcspn(from, ",\n"));
    return rows_value(text_string(&cell));
}

static int audit_of(const char *word) {
    int audit = RUN_AUDIT_BROKEN;
    while (audit > RUN_AUDIT_NONE && strcmp(word, audit_words[audit]) != 0) {
        audit--;
    }
    return audit;
}

/* Returns the mean of column `cell` over the rows in which it is defined. `half_width` may be NULL. */
static double mean_of(const struct rows_run *rows, size_t count, size_t cell, double *values, double *half_width) {
    size_t defined = 0;
    for (size_t r = 0; r < count; r++) {
        double value = rows_value(rows[r].cells[cell]);
        if (!isnan(value)) {
            values[defined++] = value;
        }
    }

    if (half_width != NULL) {
        *half_width = statistics_half_width95(values, defined);
    }
    return statistics_mean(values, defined);
}

/* Adds the mean and the half-width of each metric. */
static void metric_cells(const struct rows_run *rows, size_t count, const struct rows_batches *batches,
                         struct text *row) {
    size_t metric_count;
    const struct metric *metrics = metrics_all(&metric_count);
    double *values = mem_new(count, sizeof *values);
    for (size_t i = 0; i < metric_count; i++) {
        double half_width;
        rows_cell_number(row, mean_of(rows, count, ROWS_RUN_METRICS + i, values, &half_width));
        if (count == 1 && batches != NULL) {
            half_width = rows_batches_half_width(batches, metrics[i].name);
        }
        rows_cell_number(row, half_width);
    }
    mem_free(values);
}

/* Adds the line of summary.csv for one point. `runs` are its lines of runs.csv. */
void rows_summary_row(const char *const *runs, size_t count, const struct rows_batches *batches, struct text *row) {
    CHECK(count >= 1);
    size_t metric_count;
    metrics_all(&metric_count);
    size_t audit_cell = ROWS_RUN_METRICS + metric_count;
    size_t digest_cell = audit_cell + 1;

    struct rows_run *rows = mem_new(count, sizeof *rows);
    int worst_audit = RUN_AUDIT_NONE;
    uint64_t digest = 0;
    for (size_t r = 0; r < count; r++) {
        rows[r] = rows_run_read(runs[r]);
        int audit = audit_of(rows[r].cells[audit_cell]);
        worst_audit = MAX(worst_audit, audit);
        digest = digest_add(digest, strtoull(rows[r].cells[digest_cell], NULL, 16));
    }

    double *values = mem_new(count, sizeof *values); /* scratch space for mean_of */
    /* A run on a real server has no digest. */
    bool is_measured = rows[0].cells[digest_cell][0] == '\0';
    const char *point_cells = rows[0].bytes;
    text_add(row, "%s,%zu,%s", point_cells, count, rows[0].cells[ROWS_RUN_SEED]);
    rows_cell_number(row, mean_of(rows, count, ROWS_RUN_SIM_SECONDS, values, /* half_width */ NULL));
    metric_cells(rows, count, batches, row);
    rows_cell(row, audit_words[worst_audit]);
    cell_digest(row, digest, is_measured);
    text_add(row, ",\n"); /* the cell `starvation` stays empty until rows_summary_mark */

    for (size_t r = 0; r < count; r++) {
        rows_run_free(&rows[r]);
    }
    mem_free(rows);
    mem_free(values);
}

void rows_summary_mark(const char *words, struct text *row) {
    row->length -= strlen("\n");
    rows_quoted(row, words);
    text_add(row, "\n");
}

void rows_recovery_header(const char *const *axes, size_t axis_count, struct text *row) {
    rows_point_header(axes, axis_count, row);
    text_add(row, ",replications,source,change,change_s,before_tps,end_tps,recovers,recovered_runs,recovery_s,"
                  "backlog_growth_tps,overloaded_runs,gave_up_share\n");
}

/* Unquotes the cell at `from` in place; returns the separator that ends it (',', '\n' or the terminator). */
static char *cell_end(char *from) {
    if (*from != '"') {
        return from + strcspn(from, ",\r\n");
    }

    char *to = from;
    for (char *p = from + 1; *p != '\0'; p++) {
        if (p[0] == '"' && p[1] == '"') {
            p++; /* a doubled quote stands for one */
        } else if (*p == '"') {
            *to = '\0';
            return p + 1;
        }
        *to++ = *p;
    }
    *to = '\0'; /* no closing quote: the cell extends to the end */
    return to;
}

/* Splits one record in place, and counts even the cells beyond `room`. Returns the next record, or NULL. */
char *rows_split(char *record, char **cells, size_t room, size_t *count) {
    *count = 0;
    char *next = record;
    char separator = ',';
    while (separator == ',') {
        char *end = cell_end(next);
        separator = *end;
        *end = '\0';
        if (*count < room) {
            cells[*count] = next;
        }
        (*count)++;
        next = end + 1;
    }

    if (separator == '\0') {
        return NULL;
    }
    if (separator == '\r' && *next == '\n') {
        next++;
    }
    return *next != '\0' ? next : NULL;
}

double rows_value(const char *cell) {
    double value;
    if (strcmp(cell, "inf") == 0) {
        return (double)INFINITY;
    }
    return text_parse_number(cell, &value) ? value : (double)NAN;
}
