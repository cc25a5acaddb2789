/* planner_report.c - prints the planner's answer: three lines, a table of the points and their bottlenecks.
 * Except for a rate it adds the sweep, and for clients, pools and CPUs the fitted scalability law. */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/text/terminal.h"
#include "sim/experiments/results/advice.h"
#include "sim/experiments/table/grid.h"

enum { LIST_INDENT = 4 };
#define WIDE .1 /* warn if the interval is wider than this share of the estimate */

/* --- tables --- */

static void add_percent(double share, struct text *out) {
    if (isnan(share)) {
        text_add(out, "-");
    } else {
        text_add(out, "%.1f%%", 100 * share);
    }
}

static struct text *cell(struct text *scratch) {
    text_clear(scratch);
    return scratch;
}

static void add_cell(struct grid_rows *table, const struct text *content) {
    grid_rows_add(table, text_string(content));
}

static void add_figure(double value, struct grid_rows *table) {
    SCOPED_TEXT(number);
    plan_add_number(value, &number);
    add_cell(table, &number);
}

/* Moves `prose` to `out`, wrapped. */
static void flush_prose(struct text *prose, size_t indent, size_t width, struct text *out) {
    terminal_add_wrapped(out, text_string(prose), indent, width);
    text_free(prose);
}

/* Returns true if the objective's metric needs an extra column in the table. */
static bool has_column(const struct plan *plan, size_t objective) {
    const char *name = plan->request->objectives[objective].name;
    return strcmp(name, "throughput_tps") != 0 && strcmp(name, "abort_rate") != 0 &&
           !plan_repeats_metric(plan, objective);
}

/* Returns true if some answer has both a lower and an upper limit. */
static bool shows_other_end(const struct plan *plan) {
    bool any = false;
    for (size_t i = 0; i < plan->answers.count; i++) {
        any = any || plan->answers.items[i].other_end > 0;
    }
    return any;
}

static void add_metric_heading(const struct objective *objective, struct grid_rows *table) {
    SCOPED_TEXT(heading);
    bool is_time = strcmp(metric_at(objective->of.metric)->unit, "ms") == 0;
    text_add(&heading, "%s%s", objective->label, is_time ? " ms" : "");
    add_cell(table, &heading);
}

static void add_heading(const struct plan *plan, struct grid_rows *table) {
    static const char *const behind[] = {"aborted", "CPU busy", "CPU useful", "limit"};
    grid_rows_add(table, "point");
    if (shows_other_end(plan)) {
        grid_rows_add(table, plan_wants_min(plan) ? "met up to" : "met from");
    }

    bool varies_time = plan->unit == UNIT_MS;
    const char *interval = varies_time ? "95% interval ms" : "95% interval";
    grid_rows_add(table, varies_time ? "plan with ms" : "plan with");
    grid_rows_add(table, varies_time ? "edge ms" : "edge");
    grid_rows_add(table, plan_is_whole(plan) ? "replications" : interval);
    if (plan->current > 0) {
        grid_rows_add(table, "headroom");
    }

    grid_rows_add(table, "commits/s");
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        if (has_column(plan, i)) {
            add_metric_heading(&plan->request->objectives[i], table);
        }
    }
    for (size_t i = 0; i < sizeof behind / sizeof behind[0]; i++) {
        grid_rows_add(table, behind[i]);
    }
    table->columns = table->cells.count;
    table->text_column = table->columns - 1;
}

static void add_edge(const struct plan *plan, const struct answer *answer, struct grid_rows *table,
                     struct text *scratch) {
    struct plan_rounded shown = plan_round(plan, answer);
    if (shows_other_end(plan)) {
        add_figure(shown.other_end > 0 ? shown.other_end : (double)NAN, table);
    }
    char number[32];
    grid_rows_add(table, answer->found ? text_number(number, shown.value) : "-");
    cell(scratch);
    if (answer->found) {
        text_add(scratch, "%s", !answer->open_end ? "" : plan_wants_min(plan) ? "<= " : ">= ");
    }
    plan_add_number(answer->found ? answer->estimate : (double)NAN, scratch);
    add_cell(table, scratch);
    cell(scratch);
    if (answer->found && !answer->open_end && (plan_is_whole(plan) || plan->facts->replications > 1)) {
        plan_add_number(answer->low, scratch);
        text_add(scratch, " .. ");
        plan_add_number(answer->high, scratch);
    } else {
        text_add(scratch, "-");
    }
    add_cell(table, scratch);

    if (plan->current <= 0) {
        return;
    }
    double headroom = plan_headroom(plan, answer);
    cell(scratch);
    if (!isnan(headroom)) {
        text_add(scratch, "%+.0f%%", 100 * headroom);
    } else {
        text_add(scratch, "-");
    }
    add_cell(table, scratch);
}

static const char *limit_of(const struct answer *answer) {
    if (answer->failed != NULL) {
        return "unknown: runs failed";
    }
    if (!answer->found) {
        return answer->found_once ? "objective not met in every replication" : "objective not met";
    }
    if (answer_starves(answer)) {
        return starvation_fact(answer->starvation.kind);
    }
    if (answer_ends_in_deadlocks(answer)) {
        return "overload with deadlocks";
    }
    const struct limit *limit = answer_limit(answer);
    return limit != NULL ? limit->name : "none";
}

static void add_row(const struct plan *plan, const struct answer *answer, struct grid_rows *table) {
    SCOPED_TEXT(scratch);
    add_cell(table, &answer->label);
    add_edge(plan, answer, table, &scratch);
    add_figure(answer_metric(answer, "throughput_tps"), table);
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        if (has_column(plan, i)) {
            add_figure(answer->metrics[plan->request->objectives[i].slot], table);
        }
    }
    static const char *const shares[] = {"abort_rate", "cpu_utilization", "cpu_useful"};
    for (size_t i = 0; i < sizeof shares / sizeof shares[0]; i++) {
        add_percent(answer_metric(answer, shares[i]), cell(&scratch));
        add_cell(table, &scratch);
    }
    grid_rows_add(table, limit_of(answer));
}

/* Warns about the first answer whose confidence interval is too wide. */
static void add_warning(const struct plan *plan, struct text *out) {
    for (size_t i = 0; i < plan->answers.count; i++) {
        const struct answer *answer = &plan->answers.items[i];
        if (!answer->found || plan_is_whole(plan) || answer->high - answer->low <= WIDE * answer->estimate) {
            continue;
        }

        double needed = advice_replications_to_narrow(answer->estimate, answer->high - answer->estimate,
                                                      (size_t)plan->facts->replications, WIDE / 2);
        text_add(out,
                 "\nThe interval of %s is wider than %.0f%%: more replications or longer runs narrow it, such as "
                 "--replications %.0f.\n",
                 text_string(&answer->label), 100 * WIDE, needed);
        return;
    }
}

static void add_limits(const struct answer *answer, struct text *out) {
    text_add(out, "  %s: ", text_string(&answer->label));
    if (answer->failed != NULL) {
        text_add(out, "%s\n", limit_of(answer));
        return;
    }
    for (size_t i = 0; i < answer->limits.count; i++) {
        text_add(out, "%s%s ", i > 0 ? "; " : "", answer->limits.items[i].name);
        plan_add_number(answer->limits.items[i].ms, out);
        text_add(out, " ms");
    }
    text_add(out, "%s\n", answer->limits.count == 0 ? "nothing queues or waits" : "");
}

/* --- the sweep and the fitted scalability law --- */

/* Turns rounding noise around zero into 0. */
static double tidy(double value) { return fabs(value) < 1e-9 ? 0 : value; }

static char sign_of(double value) { return tidy(value) < 0 ? '-' : '+'; }

static void add_law(const struct plan *plan, const struct answer *answer, struct text *out) {
    const struct usl *usl = &answer->usl;
    if (answer->failed != NULL) {
        text_add(out, "  %s: no law is fitted, because runs failed (?)\n", text_string(&answer->label));
        return;
    }
    if (isnan(answer->sweep[answer->peak].throughput)) {
        text_add(out, "  %s: overloaded at every value that was tried\n", text_string(&answer->label));
        return;
    }
    if (answer->flat_to > 0) {
        enum planner_variable vary = plan->request->vary;
        text_add(out, "  %s: %g to %g %s give the same throughput, so the curve has no peak and no knee\n",
                 text_string(&answer->label), answer->flat_from, answer->flat_to,
                 vary == PLANNER_MPL    ? "connections"
                 : vary == PLANNER_CPUS ? "CPUs"
                                        : "clients");
        return;
    }
    text_add(out, "  %s: most throughput, ", text_string(&answer->label));
    plan_add_number(answer->sweep[answer->peak].throughput, out);
    text_add(out, "/s, at %g; knee at %g; ", answer->sweep[answer->peak].value, answer->sweep[answer->knee].value);
    if (!answer->fitted) {
        text_add(out, "no law can be fitted to %zu values\n", answer->sweep_count);
        return;
    }
    text_add(out, "X(N) = %.4g N / (1 %c %.4g (N - 1) %c %.4g N (N - 1))", usl->c, sign_of(usl->a), fabs(tidy(usl->a)),
             sign_of(usl->b), fabs(tidy(usl->b)));
    const char *before = ", which does not hold at N =";
    for (size_t i = 0; i < answer->sweep_count; i++) {
        if (usl_misses(usl, &answer->usl_points[i])) {
            text_add(out, "%s %g", before, answer->usl_points[i].n);
            before = "";
        }
    }
    double peak;
    text_add(out, " (off by up to %.0f%%)", 100 * usl->miss_max);
    if (usl_peak(usl, answer->usl_points, answer->sweep_count, &peak)) {
        text_add(out, "; by the law the peak is %.4g at N = %.3g\n", usl_at(usl, peak), peak);
    } else {
        text_add(out, "; the law gives no reliable peak among the N = %g .. %g that were tried\n", usl->n_least,
                 usl->n_max);
    }
}

static void add_sweep(const struct plan *plan, size_t width, struct text *out) {
    struct grid_rows table = {.columns = plan->answers.count + 1};
    SCOPED_TEXT(scratch);
    struct text prose = {0};
    bool has_law = plan->request->vary != PLANNER_OTHER;
    const struct objective *first = plan->request->objectives;
    /* In an open system, all pools that keep up have the same throughput. */
    bool is_fixed = plan->request->vary == PLANNER_MPL && !plan->is_closed;
    text_add(&prose, "\n%s over %s (* meets the objective):\n", is_fixed ? first->name : "Commits/s",
             short_key_shown(plan->key));
    grid_rows_add(&table, has_law ? "N" : plan->unit == UNIT_MS ? "ms" : "value");
    for (size_t i = 0; i < plan->answers.count; i++) {
        add_cell(&table, &plan->answers.items[i].label);
    }
    for (size_t r = 0; r < plan->sweep_count; r++) {
        text_add(cell(&scratch), "%g", plan->sweep_values[r]);
        add_cell(&table, &scratch);
        for (size_t i = 0; i < plan->answers.count; i++) {
            const struct value_summary *summary = &plan->answers.items[i].sweep[r];
            plan_add_number(is_fixed ? plan_mean(plan, i, summary->value, first->slot) : summary->throughput,
                            cell(&scratch));
            text_add(&scratch, "%s", summary->failed ? " ?" : summary->met ? " *" : "  ");
            add_cell(&table, &scratch);
        }
    }
    flush_prose(&prose, 0, width, out);
    grid_rows_end(&table, width, out);
    for (size_t i = 0; i < plan->answers.count && has_law; i++) {
        add_law(plan, &plan->answers.items[i], &prose);
    }
    flush_prose(&prose, LIST_INDENT, width, out);
}

static void add_basis(const struct plan *plan, struct text *out) {
    const struct answer *best = plan_best(plan);
    if (best == NULL) {
        return;
    }
    text_add(out, "\nAssumed");
    if (plan->answers.count > 1) {
        text_add(out, " for %s", text_string(&best->label));
    }
    text_add(out, ": ");
    plan_add_assumptions(plan, best, out);
    if (plan->effects.count > 0) {
        text_add(out, "\nSensitivity: ");
        plan_add_effects(plan, best, out);
    }
    text_add(out, "\n");
}

static const char *range_unit(const struct plan *plan) {
    if (plan_is_rate(plan)) {
        return "/s";
    }
    return plan->unit == UNIT_MS ? " ms" : "";
}

static void add_simulated(const struct plan *plan, size_t width, struct text *out) {
    const struct experiment_facts *facts = plan->facts;
    char warmup[64] = "an automatic warm-up";
    if (facts->warmup_ns != OPTION_AUTO) {
        snprintf(warmup, sizeof warmup, "%g s of warm-up", (double)facts->warmup_ns / 1e9);
    }
    struct text prose = {0};
    text_add(&prose, "%s\nvaried: %s, %g to %g%s; %" PRId64 " replication%s of %g s after %s, seed %" PRIu64 "%s\n\n",
             facts->title, short_key_shown(plan->key), plan->min, plan->max, range_unit(plan), facts->replications,
             facts->replications == 1 ? "" : "s", (double)facts->duration_ns / 1e9, warmup, facts->seed,
             facts->replications == 1 ? "; no interval from one replication: --replications 5" : "");
    struct grid_rows table = {0};
    add_heading(plan, &table);
    for (size_t i = 0; i < plan->answers.count; i++) {
        add_row(plan, &plan->answers.items[i], &table);
    }
    flush_prose(&prose, 0, width, out);
    grid_rows_end(&table, width, out);
    add_warning(plan, &prose);
    text_add(&prose, "\nTime lost per commit at the planned value, the main cause first (the parts overlap):\n");
    flush_prose(&prose, 0, width, out);
    for (size_t i = 0; i < plan->answers.count; i++) {
        add_limits(&plan->answers.items[i], &prose);
    }
    flush_prose(&prose, LIST_INDENT, width, out);
    if (plan->sweep_count > 0) {
        add_sweep(plan, width, out);
    }

    add_basis(plan, &prose);
    flush_prose(&prose, 0, width, out);
}

static void add_measured(const struct plan *plan, size_t width, struct text *out) {
    const struct planner_request *request = plan->request;
    struct grid_rows table = {0};
    grid_rows_add(&table, short_key_shown(plan->key));
    grid_rows_add(&table, "seconds");
    grid_rows_add(&table, "commits/s");
    for (size_t k = 0; k < request->objective_count; k++) {
        add_metric_heading(&request->objectives[k], &table);
    }
    grid_rows_add(&table, "objective");
    table.columns = table.cells.count;
    table.text_column = table.columns - 1;
    for (size_t i = 0; i < plan->readings.count; i++) {
        const struct confirm_run *run = &plan->confirm.runs.items[i];
        char verdict[32];
        add_figure(run->value, &table);
        add_figure(run->duration_s, &table);
        add_figure(run->throughput, &table);
        for (size_t k = 0; k < request->objective_count; k++) {
            add_figure(plan->readings.items[i].outcome.metrics[request->objectives[k].slot], &table);
        }
        snprintf(verdict, sizeof verdict, "%s%s", plan_verdict_of(plan, i), run->is_check ? " (check)" : "");
        grid_rows_add(&table, verdict);
    }
    text_add(out, "Measured on the server, in this order:\n");
    grid_rows_end(&table, width, out);
}

void plan_add_details(const struct plan *plan, size_t width, struct text *out) {
    (plan->request->server != NULL ? add_measured : add_simulated)(plan, width, out);
}

void plan_add_report(const struct plan *plan, size_t width, struct text *out) {
    struct plan_words words = plan_words_new(plan);
    struct text prose = {0};
    text_add(&prose, "%s\n%s\n%s\n", words.number.bytes, words.limit.bytes, words.certainty.bytes);
    flush_prose(&prose, 2, width, out);
    text_add(&prose, "\n");
    if (words.notes.length > 0) {
        text_add(&prose, "%s\n\n", text_trim(words.notes.bytes));
    }
    flush_prose(&prose, 0, width, out);
    plan_add_details(plan, width, out);
    plan_words_free(&words);
}
