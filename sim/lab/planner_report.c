/* planner_report.c - prints the planner's answer: a summary sentence, a table of the points and their bottlenecks.
 * For an integer key it adds the sweep and the fitted scalability law. */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/terminal.h"
#include "sim/lab/metrics.h"
#include "sim/lab/planner_parts.h"
#include "sim/lab/report_grid.h"
#include "sim/lab/statistics.h"

enum { SHOWN_DIGITS = 4, LIST_INDENT = 4 };
#define WIDE .1 /* warn if the interval is wider than this share of the estimate */

/* --- words --- */

static void add_number(double value, struct text *out) {
    char number[32];
    text_add(out, "%s", isnan(value) ? "-" : text_number(number, statistics_round(value, SHOWN_DIGITS)));
}

static void add_percent(double share, struct text *out) {
    if (isnan(share)) {
        text_add(out, "-");
    } else {
        text_add(out, "%.1f%%", 100 * share);
    }
}

void planner_add_value(const struct planner *planner, double value, struct text *out) {
    static const char *const nouns[PLANNER_VARIABLES] = {"transactions a second", "terminals", "admitted at once",
                                                         "CPUs"};
    static const char *const one[PLANNER_VARIABLES] = {"transaction a second", "terminal", "admitted at once", "CPU"};
    add_number(value, out);
    text_add(out, " %s", (value == 1 ? one : nouns)[planner->request->vary]);
}

static double metric_of(const struct answer *answer, const char *name) {
    size_t count;
    const struct metric *all = metrics_all(&count);
    return answer->metrics[metric_find(name) - all];
}

static void add_objectives(const struct planner *planner, struct text *out) {
    for (size_t i = 0; i < planner->request->objective_count; i++) {
        text_add(out, "%s%s", i > 0 ? " and " : "", planner->request->objectives[i].text);
    }
}

/* Returns true if an earlier objective has the same metric, as with a lower and an upper limit. */
static bool is_repeated(const struct planner *planner, size_t objective) {
    const struct planner_objective *all = planner->request->objectives;
    size_t first = 0;
    while (all[first].metric != all[objective].metric) {
        first++;
    }
    return first < objective;
}

/* --- the summary sentence --- */

static bool starves(const struct answer *answer) { return answer->starvation.kind != STARVATION_NONE; }

/* Ranks two answers. An answer without starvation wins. Then the higher load wins, or fewer CPUs, or for mpl the
 * higher peak throughput. */
static bool is_better(const struct planner *planner, const struct answer *first, const struct answer *second) {
    if (starves(first) != starves(second)) {
        return starves(second);
    }
    double a = first->value, b = second->value;
    if (planner->request->vary == PLANNER_MPL) {
        a = first->rungs[first->peak].throughput;
        b = second->rungs[second->peak].throughput;
    }
    if (a != b) {
        return planner->request->vary == PLANNER_CPUS ? a < b : a > b;
    }
    return metric_of(first, "throughput_tps") > metric_of(second, "throughput_tps");
}

static const struct answer *best_but(const struct planner *planner, const struct answer *except) {
    const struct answer *best = NULL;
    for (size_t i = 0; i < planner->answers.count; i++) {
        const struct answer *answer = &planner->answers.items[i];
        if (answer != except && answer->found && (best == NULL || is_better(planner, answer, best))) {
            best = answer;
        }
    }
    return best;
}

bool planner_is_complete(const struct planner *planner) { return !planner->lost && !planner->refused; }

const struct answer *planner_best(const struct planner *planner) {
    return planner_is_complete(planner) ? best_but(planner, NULL) : NULL;
}

/* Returns the spare capacity of the configured system as a share. It is negative if the config has too much load or
 * too few CPUs. */
double planner_headroom(const struct planner *planner, const struct answer *answer) {
    if (!answer->found || answer->current <= 0) {
        return (double)NAN;
    }
    bool needed = planner->request->vary == PLANNER_CPUS;
    return (needed ? answer->current / answer->value : answer->value / answer->current) - 1;
}

static void add_interval(const struct planner *planner, const struct answer *answer, struct text *out) {
    if (answer->open_end) {
        text_add(out, " (the search ended there: extend it with %s)",
                 planner->request->vary == PLANNER_CPUS ? "--from" : "--to");
    } else if (!planner_is_whole(planner) && planner->facts->replications > 1) {
        text_add(out, " (the edge is at ");
        add_number(answer->estimate, out);
        text_add(out, ", 95%% interval ");
        add_number(answer->low, out);
        text_add(out, " to ");
        add_number(answer->high, out);
        text_add(out, ")");
    } else if (answer->low != answer->high) {
        text_add(out, " (");
        add_number(answer->low, out);
        text_add(out, " to ");
        add_number(answer->high, out);
        text_add(out, " in single replications)");
    }
}

/* Adds a phrase such as "2pl carries 98.2 transactions a second". If the objectives fail on both sides, it gives the
 * range: "2pl meets the objective with 60.1 to 98.2 transactions a second". */
static void add_carries(const struct planner *planner, const struct answer *answer, struct text *out) {
    static const char *const verbs[PLANNER_VARIABLES] = {"carries", "serves", "meets the objective with", "needs"};
    enum planner_variable vary = planner->request->vary;
    bool has_two_ends = answer->other_end > 0;
    double other = has_two_ends ? answer->other_end : vary == PLANNER_MPL ? planner->least : answer->value;
    text_add(out, "%s %s ", text_string(&answer->place), verbs[has_two_ends ? PLANNER_MPL : vary]);
    if (answer->open_end && !has_two_ends) {
        text_add(out, "%s ", vary == PLANNER_CPUS ? "no more than" : "at least");
    }
    if (other != answer->value) {
        add_number(fmin(other, answer->value), out);
        text_add(out, " to ");
    }
    planner_add_value(planner, fmax(other, answer->value), out);
    add_interval(planner, answer, out);
}

/* Adds the value that came closest: "2pl with 111 transactions a second (throughput_tps = 110.9)". */
static void add_closest(const struct planner *planner, const struct answer *answer, struct text *out) {
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    text_add(out, "%s with ", text_string(&answer->place));
    planner_add_value(planner, answer->value, out);
    if (isnan(answer->metrics[planner->request->objectives[answer->binding].metric])) {
        text_add(out, " (which it cannot keep up with)");
        return;
    }
    for (size_t i = 0; i < planner->request->objective_count; i++) {
        size_t metric = planner->request->objectives[i].metric;
        if (!is_repeated(planner, i)) {
            text_add(out, "%s%s = ", i > 0 ? ", " : " (", metrics[metric].name);
            add_number(answer->metrics[metric], out);
        }
    }
    text_add(out, ")");
}

static void add_nothing_found(const struct planner *planner, struct text *out) {
    bool found_once = false;
    for (size_t i = 0; i < planner->answers.count; i++) {
        found_once = found_once || planner->answers.items[i].found_once;
    }
    text_add(out, "Nothing that was tried meets ");
    add_objectives(planner, out);
    text_add(out, "%s", found_once ? " in every replication" : "");
    for (size_t i = 0; i < planner->answers.count; i++) {
        text_add(out, "%s", i > 0 ? ", " : "; closest: ");
        add_closest(planner, &planner->answers.items[i], out);
    }
    text_add(out, ".");
}

static void add_failures(const struct planner *planner, struct text *out) {
    text_add(out, "No recommendation, because runs failed.");
    for (size_t i = 0; i < planner->answers.count; i++) {
        const struct answer *answer = &planner->answers.items[i];
        if (answer->failed != NULL) {
            text_add(out, " %s has no answer: a run %s at %s=%.9g (%zu failed in all).", text_string(&answer->place),
                     answer->failed->outcome.end == PROBE_LOST ? "crashed" : "was stopped",
                     planner_keys[planner->request->vary], answer->failed->value, answer->failed_runs);
        }
    }
    text_add(out, " Remove the cause that the error messages give, or avoid these runs with --from, --to or --only.");
}

static void add_starvation(const struct planner *planner, struct text *out) {
    bool unfair = false;
    for (size_t i = 0; i < planner->answers.count; i++) {
        const struct answer *answer = &planner->answers.items[i];
        if (starves(answer)) {
            text_add(out, " Warning: under %s with ", text_string(&answer->place));
            planner_add_value(planner, answer->value, out);
            text_add(out, ", ");
            starvation_add_sentence(&answer->starvation, out);
            text_add(out, ".");
            unfair = unfair || (answer->found && answer->starvation.kind == STARVATION_ONE_TERMINAL);
        }
    }
    if (unfair) {
        text_add(out, " Response times cover only the commits. To exclude such points, add --slo 'fairness_jain>0.9'.");
    }
}

static void add_recommendation(const struct planner *planner, struct text *out) {
    const struct answer *best = planner_best(planner);
    if (best == NULL) {
        add_nothing_found(planner, out);
        return;
    }
    add_carries(planner, best, out);
    text_add(out, " with ");
    add_objectives(planner, out);
    if (best->limit_count > 0) {
        text_add(out, "; the limit is the %s, ", best->limits[0].name);
        add_number(best->limits[0].ms, out);
        text_add(out, " ms per commit");
    } else {
        text_add(out, "; nothing queues or waits there");
    }
    if (best->current > 0 && planner->request->vary != PLANNER_CPUS) {
        text_add(out, "; that is %.2f times the %g of the config", best->value / best->current, best->current);
    }
    const struct answer *next = best_but(planner, best);
    if (next != NULL) {
        text_add(out, "; next, ");
        add_carries(planner, next, out);
    } else if (planner->answers.count > 1) {
        text_add(out, "; no other point meets the objective");
    }
    text_add(out, ".");
}

void planner_add_sentence(const struct planner *planner, struct text *out) {
    if (planner_is_complete(planner)) {
        add_recommendation(planner, out);
    } else {
        add_failures(planner, out);
    }
    add_starvation(planner, out);
}

/* --- tables --- */

static struct text *cell(struct text *scratch) {
    text_clear(scratch);
    return scratch;
}

static void add_cell(struct grid_rows *table, const struct text *content) {
    grid_rows_add(table, text_string(content));
}

/* Moves `prose` to `out`, wrapped. */
static void flush_prose(struct text *prose, size_t indent, size_t width, struct text *out) {
    terminal_add_wrapped(out, text_string(prose), indent, width);
    text_free(prose);
}

/* Returns true if the objective's metric needs an extra column in the table. */
static bool has_column(const struct planner *planner, size_t objective) {
    size_t count, metric = planner->request->objectives[objective].metric;
    const char *name = metrics_all(&count)[metric].name;
    return strcmp(name, "throughput_tps") != 0 && strcmp(name, "abort_rate") != 0 && !is_repeated(planner, objective);
}

/* Returns true if some answer has both a lower and an upper limit. */
static bool shows_other_end(const struct planner *planner) {
    bool any = false;
    for (size_t i = 0; i < planner->answers.count; i++) {
        any = any || planner->answers.items[i].other_end > 0;
    }
    return any;
}

static void add_heading(const struct planner *planner, struct grid_rows *table) {
    static const char *const before[] = {"plan with", "edge", "95% interval", "headroom", "commits/s"};
    static const char *const behind[] = {"aborted", "CPU busy", "CPU useful", "limit"};
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    grid_rows_add(table, "point");
    if (shows_other_end(planner)) {
        grid_rows_add(table, planner_wants_least(planner) ? "met up to" : "met from");
    }
    for (size_t i = 0; i < sizeof before / sizeof before[0]; i++) {
        bool whole = i == 2 && planner_is_whole(planner);
        grid_rows_add(table, whole ? "replications" : before[i]);
    }
    for (size_t i = 0; i < planner->request->objective_count; i++) {
        if (has_column(planner, i)) {
            grid_rows_add(table, metrics[planner->request->objectives[i].metric].name);
        }
    }
    for (size_t i = 0; i < sizeof behind / sizeof behind[0]; i++) {
        grid_rows_add(table, behind[i]);
    }
    table->columns = table->cells.count;
    table->text_column = table->columns - 1;
}

static void add_edge(const struct planner *planner, const struct answer *answer, struct grid_rows *table,
                     struct text *scratch) {
    if (shows_other_end(planner)) {
        add_number(answer->other_end > 0 ? answer->other_end : (double)NAN, cell(scratch));
        add_cell(table, scratch);
    }
    add_number(answer->found ? answer->value : (double)NAN, cell(scratch));
    add_cell(table, scratch);
    cell(scratch);
    if (answer->found) {
        text_add(scratch, "%s", !answer->open_end ? "" : planner->request->vary == PLANNER_CPUS ? "<= " : ">= ");
    }
    add_number(answer->found ? answer->estimate : (double)NAN, scratch);
    add_cell(table, scratch);
    cell(scratch);
    if (answer->found && !answer->open_end && (planner_is_whole(planner) || planner->facts->replications > 1)) {
        add_number(answer->low, scratch);
        text_add(scratch, " .. ");
        add_number(answer->high, scratch);
    } else {
        text_add(scratch, "-");
    }
    add_cell(table, scratch);
    double headroom = planner_headroom(planner, answer);
    cell(scratch);
    if (!isnan(headroom)) {
        text_add(scratch, "%+.0f%%", 100 * headroom);
    } else {
        text_add(scratch, "-");
    }
    add_cell(table, scratch);
}

static const char *limit_of(const struct answer *answer) {
    if (!answer->found) {
        return answer->failed != NULL ? "unknown: runs failed" : "objective not met";
    }
    if (starves(answer)) {
        return starvation_fact(answer->starvation.kind);
    }
    return answer->limit_count > 0 ? answer->limits[0].name : "none";
}

static void add_row(const struct planner *planner, const struct answer *answer, struct grid_rows *table) {
    struct text scratch = {0};
    add_cell(table, &answer->place);
    add_edge(planner, answer, table, &scratch);
    add_number(metric_of(answer, "throughput_tps"), cell(&scratch));
    add_cell(table, &scratch);
    for (size_t i = 0; i < planner->request->objective_count; i++) {
        if (has_column(planner, i)) {
            add_number(answer->metrics[planner->request->objectives[i].metric], cell(&scratch));
            add_cell(table, &scratch);
        }
    }
    static const char *const shares[] = {"abort_rate", "cpu_utilization", "cpu_useful"};
    for (size_t i = 0; i < sizeof shares / sizeof shares[0]; i++) {
        add_percent(metric_of(answer, shares[i]), cell(&scratch));
        add_cell(table, &scratch);
    }
    grid_rows_add(table, limit_of(answer));
    text_free(&scratch);
}

/* Warns about the first answer whose confidence interval is too wide. */
static void add_warning(const struct planner *planner, struct text *out) {
    for (size_t i = 0; i < planner->answers.count; i++) {
        const struct answer *answer = &planner->answers.items[i];
        if (answer->found && !planner_is_whole(planner) && answer->high - answer->low > WIDE * answer->estimate) {
            text_add(out,
                     "\nThe interval of %s is wider than %.0f%%: more replications or longer runs narrow it, such as "
                     "--set experiment.replications=%" PRId64 ".\n",
                     text_string(&answer->place), 100 * WIDE, 2 * planner->facts->replications);
            return;
        }
    }
}

static void add_limits(const struct answer *answer, struct text *out) {
    text_add(out, "  %s: ", text_string(&answer->place));
    if (answer->failed != NULL) {
        text_add(out, "%s\n", limit_of(answer));
        return;
    }
    for (size_t i = 0; i < answer->limit_count; i++) {
        text_add(out, "%s%s ", i > 0 ? "; " : "", answer->limits[i].name);
        add_number(answer->limits[i].ms, out);
        text_add(out, " ms");
    }
    text_add(out, "%s\n", answer->limit_count == 0 ? "nothing queues or waits" : "");
}

/* --- the sweep and the fitted scalability law --- */

/* Turns rounding noise around zero into 0. */
static double tidy(double value) { return fabs(value) < 1e-9 ? 0 : value; }

static void add_law(const struct answer *answer, struct text *out) {
    const struct usl *usl = &answer->usl;
    if (answer->failed != NULL) {
        text_add(out, "  %s: no law is fitted, because runs failed (?)\n", text_string(&answer->place));
        return;
    }
    if (isnan(answer->rungs[answer->peak].throughput)) {
        text_add(out, "  %s: overloaded at every value that was tried\n", text_string(&answer->place));
        return;
    }
    text_add(out, "  %s: most throughput, ", text_string(&answer->place));
    add_number(answer->rungs[answer->peak].throughput, out);
    text_add(out, "/s, at %g; knee at %g; ", answer->rungs[answer->peak].value, answer->rungs[answer->knee].value);
    if (!answer->fitted) {
        text_add(out, "no law can be fitted to %zu values\n", answer->rung_count);
        return;
    }
    text_add(out, "X(N) = %.4g N / (1 + %.4g (N - 1) + %.4g N (N - 1))", usl->c, tidy(usl->a), tidy(usl->b));
    const char *before = ", which does not hold at N =";
    for (size_t i = 0; i < answer->rung_count; i++) {
        if (usl_misses(usl, &answer->sweep[i])) {
            text_add(out, "%s %g", before, answer->sweep[i].n);
            before = "";
        }
    }
    double peak;
    text_add(out, " (off by up to %.0f%%)", 100 * usl->miss_most);
    if (usl_peak(usl, answer->sweep, answer->rung_count, &peak)) {
        text_add(out, "; by the law the peak is %.4g at N = %.3g\n", usl_at(usl, peak), peak);
    } else {
        text_add(out, "; the law gives no reliable peak among the N = %g .. %g that were tried\n", usl->n_least,
                 usl->n_most);
    }
}

static void add_sweep(const struct planner *planner, size_t width, struct text *out) {
    struct grid_rows table = {.columns = planner->answers.count + 1};
    struct text scratch = {0}, prose = {0};
    text_add(&prose, "\nCommits/s over %s (* meets the objective), and the universal scalability law:\n",
             planner_keys[planner->request->vary]);
    grid_rows_add(&table, "N");
    for (size_t i = 0; i < planner->answers.count; i++) {
        add_cell(&table, &planner->answers.items[i].place);
    }
    for (size_t r = 0; r < planner->rung_count; r++) {
        text_add(cell(&scratch), "%g", planner->rungs[r]);
        add_cell(&table, &scratch);
        for (size_t i = 0; i < planner->answers.count; i++) {
            const struct rung *rung = &planner->answers.items[i].rungs[r];
            add_number(rung->throughput, cell(&scratch));
            text_add(&scratch, "%s", rung->failed ? " ?" : rung->met ? " *" : "  ");
            add_cell(&table, &scratch);
        }
    }
    flush_prose(&prose, 0, width, out);
    grid_rows_end(&table, width, out);
    for (size_t i = 0; i < planner->answers.count; i++) {
        add_law(&planner->answers.items[i], &prose);
    }
    flush_prose(&prose, LIST_INDENT, width, out);
    text_free(&scratch);
}

void planner_add_report(const struct planner *planner, size_t width, struct text *out) {
    const struct experiment_facts *facts = planner->facts;
    char warmup[64] = "an automatic warm-up";
    if (facts->warmup_ns != OPTION_AUTO) {
        snprintf(warmup, sizeof warmup, "%g s of warm-up", (double)facts->warmup_ns / 1e9);
    }
    struct text prose = {0};
    planner_add_sentence(planner, &prose);
    text_add(&prose, "\n\n%s\nvaried: %s, %g to %g; %" PRId64 " replication%s of %g s after %s, seed %" PRIu64 "%s\n\n",
             facts->title, planner_keys[planner->request->vary], planner->least, planner->most, facts->replications,
             facts->replications == 1 ? "" : "s", (double)facts->duration_ns / 1e9, warmup, facts->seed,
             facts->replications == 1 ? "; no interval from one replication: --set experiment.replications=5" : "");
    struct grid_rows table = {0};
    add_heading(planner, &table);
    for (size_t i = 0; i < planner->answers.count; i++) {
        add_row(planner, &planner->answers.items[i], &table);
    }
    flush_prose(&prose, 0, width, out);
    grid_rows_end(&table, width, out);
    add_warning(planner, &prose);
    text_add(&prose, "\nTime lost per commit at the planned value, largest first (the parts overlap):\n");
    flush_prose(&prose, 0, width, out);
    for (size_t i = 0; i < planner->answers.count; i++) {
        add_limits(&planner->answers.items[i], &prose);
    }
    flush_prose(&prose, LIST_INDENT, width, out);
    if (planner_is_whole(planner)) {
        add_sweep(planner, width, out);
    }
}
