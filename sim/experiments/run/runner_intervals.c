/* runner_intervals.c - prints and records the intervals of a measured run while it lasts. The worker does both. */
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "sim/core/base/text/encoding.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/run/runner_private.h"
#include "sim/experiments/stats/trend.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "sim/experiments/table/summary_table.h"

enum { REPORT_GAP_MIN_NS = 1000000000 }; /* shorter intervals are handled together */

bool runner_rewrites_interval(const struct runner *runner) {
    return runner->facts->has_default_series && runner_wants_brief(runner->request) && isatty(STDERR_FILENO);
}

static double throughput_tps(const struct run_sample *from, const struct run_sample *to) {
    return 1e9 * (double)(to->commits - from->commits) / (double)(to->time_ns - from->time_ns);
}

static double aborted_percent(const struct run_sample *from, const struct run_sample *to) {
    double commits = (double)(to->commits - from->commits);
    double aborts = (double)(to->aborts - from->aborts);
    return aborts > 0 ? 100 * aborts / (commits + aborts) : 0;
}

static void rewrite_line(const struct runner_intervals *intervals, const struct run_sample *from,
                         const struct run_sample *to) {
    SCOPED_TEXT(line);
    text_add(&line, "%g s: %.1f commits/s, %.1f%% aborted,", (double)to->time_ns / 1e9, throughput_tps(from, to),
             aborted_percent(from, to));
    if (to->commits > from->commits) {
        text_add(&line, " p99 %.2f ms,", (double)to->recent_p99_ns / 1e6);
    }
    text_add(&line, " run %" PRIu64 " of", intervals->point->spec.replication);
    experiment_tell(intervals->runner->experiment, intervals->point->number, &line);

    /* A line that wraps could not be overwritten. */
    size_t length = encoding_prefix_length(line.bytes, line.length, summary_width() - 1);
    fprintf(stderr, "\r\033[K%.*s", (int)length, line.bytes);
}

static void print_heading(const struct runner_intervals *intervals) {
    const struct point *point = intervals->point;
    SCOPED_TEXT(lines);
    text_add(&lines, "ccsim: measuring");
    experiment_tell(intervals->runner->experiment, point->number, &lines);
    text_add(&lines, " replication=%" PRIu64 "\n%9s %10s %8s %9s", point->spec.replication, "time", "commits/s",
             "aborted", "p99 ms");

    struct source_facts source = sweep_sql_facts(&point->spec);
    for (size_t i = 0; i < source.watch_count; i++) {
        SCOPED_TEXT(name);
        encoding_add_plain(source.watches[i], &name);
        text_add(&lines, " %12s", text_string(&name));
    }
    fprintf(stderr, "%s\n", lines.bytes);
}

/* The line describes the latest interval, and has the latest value of each watch. */
static void print_line(const struct runner_intervals *intervals, const struct run_result *recent,
                       const struct run_sample *from, const struct run_sample *to) {
    SCOPED_TEXT(line);
    text_add(&line, "%7g s %10.1f %7.1f%%", (double)to->time_ns / 1e9, throughput_tps(from, to),
             aborted_percent(from, to));
    if (to->commits > from->commits) {
        text_add(&line, " %9.2f", (double)to->recent_p99_ns / 1e6);
    } else {
        text_add(&line, " %9s", "-");
    }

    struct source_facts source = sweep_sql_facts(&intervals->point->spec);
    for (size_t i = 0; i < source.watch_count; i++) {
        char number[32];
        const char *value =
            text_number(number, trend_of_watch(&recent->watched, source.watches[i]).figures[TREND_LAST]);
        text_add(&line, " %12s", value[0] != '\0' ? value : "-");
    }
    fprintf(stderr, "%s\n", line.bytes);
}

/* If the journal cannot be written, the parent finds that out at the end of the run. */
static void record(const struct runner_intervals *intervals, const struct run_result *recent,
                   const struct run_samples *series) {
    SCOPED_TEXT(totals);
    SCOPED_TEXT(rows);
    SCOPED_TEXT(whole);
    struct outcome outcome;
    const bool with_histograms = false;
    runner_add_outcome(intervals->point, recent, with_histograms, &totals);
    outcome_read(totals.bytes, totals.length, &outcome);

    rows_series_cells_from(series, intervals->samples_done, &rows);
    outcome.tables[OUTCOME_SERIES] = (struct outcome_section){text_string(&rows), rows.length};
    outcome_add(&outcome, &whole);
    runner_record_interval(intervals->runner, intervals->job, &whole);
}

/* Records all intervals since the last report, and prints only the latest. done_ns, samples_done and watched_done
 * say where the last report ended. */
void runner_observe_interval(void *context, const struct run_result *result) {
    static const struct run_sample run_start = {0};
    struct runner_intervals *intervals = context;
    const struct run_samples *series = &result->samples;
    const struct run_sample *latest = &series->items[series->count - 1];
    if (latest->time_ns - intervals->done_ns < REPORT_GAP_MIN_NS) {
        return;
    }

    /* This copy has the run's totals, as if it ended now, but only the new values of the watches.
     * Its samples and batches are emptied, so that a report does not repeat the earlier ones. record() takes the
     * new samples from `series`. */
    struct run_result recent = *result;
    recent.commits_first_half = (uint64_t)trend_commits_until(series, latest->time_ns / 2);
    recent.samples.count = 0;
    recent.batches.count = 0;
    if (intervals->watched_done > 0) {
        recent.watched.items += intervals->watched_done;
        recent.watched.count -= intervals->watched_done;
    }

    bool is_first = intervals->samples_done == 0;
    /* The parent learns the server's settings only after the run, so the worker records them. */
    if (is_first && intervals->runner->measured.settings.length == 0) {
        text_add(&intervals->runner->measured.settings, "%s", intervals->remarks->settings);
        runner_record_facts(intervals->runner);
    }
    record(intervals, &recent, series);

    const struct run_sample *previous = series->count > 1 ? latest - 1 : &run_start;
    if (runner_rewrites_interval(intervals->runner)) {
        rewrite_line(intervals, previous, latest);
    } else if (!intervals->runner->request->quiet) {
        if (is_first) {
            print_heading(intervals);
        }
        print_line(intervals, &recent, previous, latest);
    }

    intervals->done_ns = latest->time_ns;
    intervals->samples_done = series->count;
    intervals->watched_done = result->watched.count;
}
