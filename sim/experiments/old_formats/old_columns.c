#include "sim/experiments/old_formats/old_columns.h"

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/stats/metrics.h"

/* Journals of version 0.1.0 do not name their columns. This list must never change. */
static const char columns_of_0_1_0[] =
    "sim_seconds,throughput_tps,commits,aborts,rollbacks,abort_rate,restarts_per_commit,wait_mean_ms,"
    "wait_p50_ms,wait_p95_ms,wait_p99_ms,response_mean_ms,response_p50_ms,response_p95_ms,response_p99_ms,"
    "response_max_ms,admission_mean_ms,waits,lost_updates,blocked_mean,active_mean,cpu_utilization,cpu_useful,"
    "fairness_jain,gave_up,aborts_deadlock,aborts_timeout,aborts_nowait,aborts_wait_die,aborts_wounded,"
    "aborts_ts_late,aborts_validation,aborts_write_conflict,aborts_ssi_pivot,aborts_cascade,aborts_busy,"
    "aborts_depth,aborts_duplicate,aborts_exclusion,false_positives,rollback_mean_ms,rollback_p50_ms,"
    "rollback_p99_ms,deadlocks,partial_rollbacks,statements_kept,lock_upgrades,escalations,versions_mean,"
    "versions_max,versions_dead_mean,versions_dead_max,versions_walked,chain_length_mean,chain_length_max,"
    "chain_length_scan_mean,versions_removed,vacuums,anomalies,levels_broken,anomalies_g0,anomalies_g1a,"
    "anomalies_g1b,anomalies_g1c,anomalies_g_single,anomalies_g2_item,anomalies_g2,anomalies_lost_update,"
    "anomalies_write_skew,anomalies_phantom,unrecoverable,warmup_s,drift,backlog_growth_tps,audit,digest\n"
    "sim_seconds,type,throughput_tps,commits,aborts,rollbacks,abort_rate,restarts_per_commit,wait_mean_ms,"
    "wait_p50_ms,wait_p95_ms,wait_p99_ms,response_mean_ms,response_p50_ms,response_p95_ms,response_p99_ms,"
    "response_max_ms,admission_mean_ms,waits,gave_up,aborts_deadlock,aborts_timeout,aborts_nowait,"
    "aborts_wait_die,aborts_wounded,aborts_ts_late,aborts_validation,aborts_write_conflict,aborts_ssi_pivot,"
    "aborts_cascade,aborts_busy,aborts_depth,aborts_duplicate,aborts_exclusion,rollback_mean_ms,rollback_p50_ms,"
    "rollback_p99_ms,deadlocks\n"
    "time_s,throughput_tps,commits,aborts,rollbacks,abort_rate,waits,wait_mean_ms,response_mean_ms,"
    "blocked_mean,active_mean,versions_mean,versions_dead_mean\n"
    "metric,below_ms,count,share_below\n"
    "time_s,throughput_tps,commits,aborts,rollbacks,abort_rate,waits,wait_mean_ms,response_mean_ms,"
    "blocked_mean,active_mean,versions_mean,versions_dead_mean\n";

enum { COLUMNS_MAX = 1024 };

struct line {
    char *cells[COLUMNS_MAX];
    size_t count;
};

/* Splits the next line of `*rest` in place. After the last line, the count is 0. False if the line is too wide. */
static bool line_take(struct line *line, char **rest) {
    line->count = 0;
    if (*rest != NULL) {
        *rest = rows_split(*rest, line->cells, COLUMNS_MAX, &line->count);
    }
    return line->count <= COLUMNS_MAX;
}

/* The index of the name, or names->count. The search starts at `guess`, because most columns keep their place. */
static size_t line_find(const struct line *names, const char *name, size_t guess) {
    for (size_t i = 0; i < names->count; i++) {
        if (strcmp(names->cells[(guess + i) % names->count], name) == 0) {
            return (guess + i) % names->count;
        }
    }
    return names->count;
}

/* Returns NAN if the row lacks the column. */
static double value_of(const struct line *row, const struct line *names, const char *name) {
    size_t column = line_find(names, name, 0);
    return rows_value(column < row->count ? row->cells[column] : "");
}

/* Adds the cell of a column that the stored row lacks. */
static void add_missing_cell(const struct line *row, const struct line *names, const char *column, struct text *out) {
    if (strncmp(column, "aborts_", strlen("aborts_")) == 0) {
        text_add(out, "0"); /* a version without this abort reason never used it */
    } else if (strcmp(column, METRIC_WAIT_PER_COMMIT) == 0) {
        char buffer[32];
        double blocked = value_of(row, names, "blocked_mean");
        double wait_ms = metric_wait_per_commit_ms(blocked, value_of(row, names, "throughput_tps"));
        rows_quoted(out, text_number(buffer, wait_ms));
    }
}

static void convert_row(const struct line *row, const struct line *from, const struct line *to, struct text *out) {
    size_t guess = 0;
    for (size_t i = 0; i < to->count; i++) {
        size_t source = line_find(from, to->cells[i], guess);
        guess = source + 1;

        if (source < row->count) {
            rows_quoted(out, row->cells[source]);
        } else {
            add_missing_cell(row, from, to->cells[i], out);
        }
        text_add_bytes(out, i + 1 < to->count ? "," : "\n", 1);
    }
}

static bool convert_table(struct outcome_section table, const struct line *from, const struct line *to,
                          struct text *out) {
    if (table.length == 0) {
        return true;
    }

    SCOPED_TEXT(copy);
    text_add_bytes(&copy, table.bytes, table.length);
    for (char *rest = copy.bytes; rest != NULL;) {
        struct line row;
        if (!line_take(&row, &rest) || row.count != from->count) {
            return false;
        }
        convert_row(&row, from, to, out);
    }
    return true;
}

/* `from` and `to` have a line of column names for each table. They are split in place. */
static bool convert_tables(const struct outcome *outcome, char *from, char *to, struct text tables[OUTCOME_TABLES]) {
    for (int i = 0; i < OUTCOME_TABLES; i++) {
        struct line from_names, to_names;
        if (!line_take(&from_names, &from) || !line_take(&to_names, &to)) {
            return false;
        }
        if (!convert_table(outcome->tables[i], &from_names, &to_names, &tables[i])) {
            return false;
        }
    }
    return true;
}

bool old_columns_convert(const struct outcome *outcome, const char *from, const char *to, struct text *out) {
    char *from_copy = mem_string(from[0] != '\0' ? from : columns_of_0_1_0);
    char *to_copy = mem_string(to);
    struct text tables[OUTCOME_TABLES] = {{0}};
    bool good = convert_tables(outcome, from_copy, to_copy, tables);

    if (good) {
        struct outcome converted = *outcome;
        for (int i = 0; i < OUTCOME_TABLES; i++) {
            converted.tables[i] = (struct outcome_section){text_string(&tables[i]), tables[i].length};
        }
        outcome_add(&converted, out);
    }

    for (int i = 0; i < OUTCOME_TABLES; i++) {
        text_free(&tables[i]);
    }
    mem_free(from_copy);
    mem_free(to_copy);
    return good;
}
