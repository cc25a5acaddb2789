#include "sim/experiments/analysis/bottleneck_curve.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/terminal.h"
#include "sim/core/exec/length.h"
#include "sim/experiments/analysis/long_scan.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/preload/preload.h"
#include "sim/experiments/results/own_file.h"
#include "sim/experiments/results/reload.h"
#include "sim/experiments/results/results.h"
#include "sim/experiments/table/summary_table.h"
#include "sim/system/jsonout.h"

enum { NO_AXIS = 0 }; /* column 0 holds the algorithm, so no curve runs along it */
enum { NAMES_LENGTH_MAX = 100 };
/* A sample is a short run that finds the hotspots. It covers SAMPLE_ATTEMPTS attempts, and SAMPLE_ATTEMPTS_EACH more
 * for each running transaction. */
#define SAMPLE_ATTEMPTS      2000
#define SAMPLE_ATTEMPTS_EACH 8
#define WHOLE_ATTEMPTS_MAX   30000 /* a longer run is never repeated as a whole */
#define SAMPLED_CURVES_MAX   100

#define HEADING "What limits the throughput"

/* ---- The verdict of one point ---- */

static void add_blame(struct blames *blames, enum blame_kind kind, const struct cells *waits, size_t row) {
    const char *words[BLAME_WORDS];
    for (int i = 0; i < BLAME_WORDS; i++) {
        words[i] = cells_named(waits, row, rows_waits_words[i]);
    }

    /* fmax turns the NaN of an empty cell into 0. */
    double count = fmax(rows_value(cells_named(waits, row, "count")), 0);
    double wait_ns = 1e6 * fmax(rows_value(cells_named(waits, row, "wait_ms")), 0);
    blames_add(blames, kind, words, count, wait_ns);
}

struct blames ceiling_blames(const struct cells *summary, size_t point, const struct cells *waits) {
    struct blames blames = {0};
    size_t keys = waits->rows > 0 ? cells_column(waits, "replication") : 0; /* `summary` may also hold runs.csv */
    for (size_t row = 1; row < waits->rows; row++) {
        if (!cells_same_point(waits, row, summary, point, keys)) {
            continue;
        }
        for (int kind = 0; kind < BLAME_KINDS; kind++) {
            if (strcmp(cells_named(waits, row, "kind"), blame_kind_names[kind]) == 0) {
                add_blame(&blames, (enum blame_kind)kind, waits, row);
            }
        }
    }

    blames_finish(&blames);
    return blames;
}

static double attempts_of(const struct limit_evidence *evidence) {
    return limit_metric(evidence, "commits") + limit_metric(evidence, "aborts") + limit_metric(evidence, "rollbacks");
}

static struct run_spec shortened(const struct limit_evidence *evidence, struct run_spec spec) {
    double wanted_attempts = SAMPLE_ATTEMPTS + SAMPLE_ATTEMPTS_EACH * limit_metric(evidence, "active_mean");
    double share_of_run = fmin(wanted_attempts / attempts_of(evidence), .5);

    if (length_is_automatic(&spec)) {
        spec.duration_ns = (int64_t)(1e9 * evidence->read(evidence->row, "sim_seconds"));
    }
    spec.finds_length = false;
    spec.duration_ns = (int64_t)((double)spec.duration_ns * share_of_run) + 1; /* never 0 */
    /* A burst is measured from its start. Any other sample gets a short warm-up. */
    spec.warmup_ns = spec.system.burst ? 0 : spec.duration_ns / 3;
    return spec;
}

/* Simulates a replication again and counts its hotspots. Returns false if that sample is unlike the stored runs. */
static bool sample(const struct limit_evidence *evidence, struct run_spec spec, uint64_t replication,
                   struct run_result *result) {
    if (own_file_is_stand_in(spec.algorithm)) {
        return false;
    }

    /* Deadlocks may be rare and last for seconds, so the start of a run does not show what they cost. */
    bool repeats_whole_run = limit_deadlock_victims(evidence) > 0 && attempts_of(evidence) <= WHOLE_ATTEMPTS_MAX;
    if (!repeats_whole_run) {
        spec = shortened(evidence, spec);
    }
    spec.series_ns = 0;
    spec.batches = 0;
    spec.replication = replication;
    spec.certify = false;
    spec.asks_hotspots = true;
    preload_simulate(&spec, result);

    double blocked = result->blocked_area_ns / (result->sim_seconds * 1e9);
    double stored_blocked = limit_metric(evidence, "blocked_mean");
    double relative_speed = (double)result->commits / result->sim_seconds / limit_metric(evidence, "throughput_tps");
    bool has_similar_speed = relative_speed > .5 && relative_speed < 2;
    /* The slack of one transaction lets a point with hardly any blocking pass. */
    bool blocks_enough = blocked + 1 > stored_blocked / 2;
    return result->status == RUN_OK && has_similar_speed && blocks_enough;
}

static bool same_cell(const struct cells *summary, size_t column, size_t row, size_t other) {
    return strcmp(cells_at(summary, row, column), cells_at(summary, other, column)) == 0;
}

static bool are_on_one_curve(const struct cells *summary, size_t axis, size_t row, size_t other) {
    size_t keys = cells_keys(summary);
    for (size_t column = 0; column < keys; column++) {
        if (column != axis && !same_cell(summary, column, row, other)) {
            return false;
        }
    }
    return true;
}

/* How strongly the throughput has grown with the clients since the curve's previous point (limit_evidence.growth). 1
 * means in proportion to the clients, and 0 not at all. NaN means that there is no previous point. */
static double growth_of(const struct cells *summary, size_t own_row) {
    size_t axis = cells_column(summary, "system.terminals");
    /* The swept keys are the first columns. A missing column has a number beyond them. */
    bool has_fixed_terminals = axis >= cells_keys(summary);
    if (has_fixed_terminals) {
        return (double)NAN;
    }

    double terminals = rows_value(cells_at(summary, own_row, axis));
    double previous_terminals = 0;
    size_t previous = 0;
    for (size_t row = 1; row < summary->rows; row++) {
        double other = rows_value(cells_at(summary, row, axis));
        bool is_closer = other < terminals && other > previous_terminals;
        if (is_closer && are_on_one_curve(summary, axis, row, own_row)) {
            previous = row;
            previous_terminals = other;
        }
    }
    bool is_first_of_curve = previous == 0;
    if (is_first_of_curve) {
        return (double)NAN;
    }

    double tps = rows_value(cells_named(summary, own_row, "throughput_tps"));
    double previous_tps = rows_value(cells_named(summary, previous, "throughput_tps"));
    return (tps / previous_tps - 1) / (terminals / previous_terminals - 1);
}

/* Adds the name of the row of SQL with the longest waits, and returns its share. Returns 0 if there is no such row. */
static double add_hottest_row(const struct blames *blames, struct text *out) {
    const struct blame_entry *hottest = blames_next_of(blames, NULL, BLAME_ROW);
    const char *name = hottest != NULL ? hottest->words[BLAME_CAUSE] : NULL;
    if (name == NULL || strcmp(name, BLAME_OTHER_ROWS) == 0) {
        return 0;
    }
    encoding_add_plain(name, out);
    return blames_share(blames, hottest);
}

static struct limit_verdict judge_with_samples(struct limit_evidence evidence, const struct run_spec *spec,
                                               bool may_sample) {
    enum { FIRST_REPLICATION = 1, SECOND_REPLICATION };
    struct run_result first = {0}, second = {0};
    if (may_sample && limit_needs_hotspots(&evidence, spec)) {
        bool is_typical = sample(&evidence, *spec, FIRST_REPLICATION, &first);
        if (is_typical) {
            evidence.hotspots = first.hotspots;
            evidence.hotspots_commits = (double)first.commits;
        }
    }
    struct limit_verdict verdict = limit_judge(&evidence, spec);

    /* Transactions can pile up at any row by chance. A hot row is hot in a second replication too. */
    bool names_hot_rows = verdict.cause == CAUSE_HOT_ROW || verdict.cause == CAUSE_HOT_ROWS;
    bool rows_come_from_sample = evidence.sql_row == NULL;
    if (names_hot_rows && rows_come_from_sample) {
        bool is_typical = sample(&evidence, *spec, SECOND_REPLICATION, &second);
        evidence.rows_change = is_typical && !limit_same_rows(first.hotspots, second.hotspots);
        verdict = limit_judge(&evidence, spec);
    }

    if (may_sample && limit_may_be_scan(&verdict)) {
        struct long_scan scan = long_scan_find(spec);
        limit_name_scan(&evidence, spec, scan.words, scan.ms, &verdict);
    }

    run_result_free(&second);
    run_result_free(&first);
    return verdict;
}

/* Like judge_with_samples, for an algorithm from a file. Each verdict is found once, and stored with the file. */
static struct limit_verdict judge_own(struct limit_evidence evidence, const struct run_spec *spec, bool may_sample) {
    const struct cells_row *at = evidence.row;
    SCOPED_TEXT(key);
    for (size_t column = 0; column < cells_keys(at->file); column++) {
        text_add(&key, "%s%s", column > 0 ? "," : "", cells_at(at->file, at->row, column));
    }

    json_t *limits = spec->algorithm->file->limits;
    const char *cause = "", *place = "", *share = "";
    if (json_unpack(json_object_get(limits, key.bytes), "[sss]", &cause, &place, &share) == 0) {
        for (int i = 0; i < LIMIT_CAUSES; i++) {
            if (limit_words[i].key != NULL && strcmp(limit_words[i].key, cause) == 0) {
                struct limit_verdict stored = {.cause = (enum limit_cause)i, .share = rows_value(share)};
                snprintf(stored.place, sizeof stored.place, "%s", place);
                return stored;
            }
        }
    }

    struct limit_verdict verdict = judge_with_samples(evidence, spec, may_sample);
    char digits[32];
    json_object_set_new(limits, key.bytes,
                        json_pack("[sos]", limit_words[verdict.cause].key, jsonout_string(verdict.place),
                                  text_number(digits, verdict.share)));
    return verdict;
}

static struct limit_verdict judge(const struct ceiling_source *source, size_t row, const struct point *point,
                                  bool may_sample) {
    struct cells_row at = {source->summary, row};
    struct limit_evidence evidence = {
        .read = cells_read_value, .row = &at, .algorithm = point->algorithm, .growth = growth_of(source->summary, row)};

    SCOPED_TEXT(sql_row);
    struct blames blames = ceiling_blames(source->summary, row, source->waits);
    bool has_sql_waits = blames_next(&blames, NULL) != NULL;
    if (has_sql_waits) {
        evidence.sql_row_share = add_hottest_row(&blames, &sql_row);
        evidence.sql_row = text_string(&sql_row);
    }
    blames_free(&blames);

    struct limit_verdict verdict;
    if (point->spec.algorithm->file != NULL) {
        verdict = judge_own(evidence, &point->spec, may_sample);
    } else {
        verdict = judge_with_samples(evidence, &point->spec, may_sample);
    }

    /* After a failed calibration, do not promise that more load would help. The server may have a limit that the model
     * lacks. */
    bool lacks_load = verdict.cause == CAUSE_CLIENTS || verdict.cause == CAUSE_ARRIVALS;
    if (lacks_load && advice_test_has_failed(experiment_facts(source->experiment))) {
        verdict.cause = CAUSE_UNCLEAR;
    }
    verdict.remedy = limit_remedy(verdict.cause, &point->spec);
    return verdict;
}

/* ---- The curves ---- */

static bool is_numeric_axis(const struct cells *summary, size_t column) {
    if (column < CELLS_FIRST_AXIS || column >= cells_keys(summary)) {
        return false;
    }
    for (size_t row = 1; row < summary->rows; row++) {
        if (isnan(rows_value(cells_at(summary, row, column)))) {
            return false;
        }
    }
    return true;
}

static bool is_varied_axis(const struct cells *summary, size_t column) {
    if (!is_numeric_axis(summary, column)) {
        return false;
    }
    for (size_t row = 2; row < summary->rows; row++) {
        if (!same_cell(summary, column, row, 1)) {
            return true;
        }
    }
    return false;
}

typedef bool column_test(const struct cells *summary, size_t column);

static const char *first_load_key(const struct cells *summary, column_test *passes) {
    static const char *const loads[] = {"system.terminals", "system.arrival_rate", "system.mpl"};
    for (size_t i = 0; i < sizeof loads / sizeof loads[0]; i++) {
        if (passes(summary, cells_column(summary, loads[i]))) {
            return loads[i];
        }
    }
    return NULL;
}

const char *ceilings_load_key(const struct cells *summary) { return first_load_key(summary, is_numeric_axis); }

static size_t axis_of_figures(const struct ceiling_source *source) {
    const struct experiment_facts *facts = experiment_facts(source->experiment);
    for (size_t i = 0; i < facts->figure_count; i++) {
        const char *x = facts->figures[i].x;
        if (x != NULL && is_varied_axis(source->summary, cells_column(source->summary, x))) {
            return cells_column(source->summary, x);
        }
    }
    return NO_AXIS;
}

/* Returns the column along which the curves run, or NO_AXIS. `*load` receives the column that measures the load. */
static size_t find_axis(const struct ceiling_source *source, const char *wanted, size_t *load) {
    const struct cells *summary = source->summary;
    const char *key = wanted != NULL ? wanted : first_load_key(summary, is_varied_axis);

    /* If the load does not vary, the curves follow a figure's x, and the time per commit measures the load. */
    *load = cells_column(summary, "in_system_ms");
    bool has_time_per_commit = *load < summary->width;
    if (key == NULL && has_time_per_commit && axis_of_figures(source) != NO_AXIS) {
        return axis_of_figures(source);
    }

    if (key == NULL) {
        key = ceilings_load_key(summary);
    }
    if (key == NULL) {
        return NO_AXIS;
    }
    *load = cells_column(summary, key);
    return is_numeric_axis(summary, *load) ? *load : NO_AXIS;
}

static size_t most_loaded_row(const struct cells *summary, size_t load) {
    size_t top = 1;
    for (size_t row = 1; row < summary->rows; row++) {
        double highest = rows_value(cells_at(summary, top, load));
        if (isnan(highest) || rows_value(cells_at(summary, row, load)) > highest) {
            top = row;
        }
    }
    return top;
}

/* Returns a row with the largest value of the axis, or with the smallest if the row `top` has the largest. */
static size_t far_row(const struct cells *summary, size_t axis, size_t top) {
    size_t largest = most_loaded_row(summary, axis);
    if (!same_cell(summary, axis, largest, top)) {
        return largest;
    }

    size_t smallest = top;
    for (size_t row = 1; row < summary->rows; row++) {
        if (cells_number(summary, row, axis) < cells_number(summary, smallest, axis)) {
            smallest = row;
        }
    }
    return smallest;
}

/* Judges each row that has the same value of the axis as the row `at`. Without an axis, each row is a curve. */
static struct ceiling_list curves_judge(const struct ceiling_source *source, size_t axis, size_t at) {
    struct ceiling_list curves = {0};
    for (size_t row = 1; row < source->summary->rows; row++) {
        if (axis == NO_AXIS || same_cell(source->summary, axis, row, at)) {
            vector_push(&curves, ((struct ceiling){.row = row, .verdict.share = (double)NAN}));
        }
    }

    bool may_sample = curves.count <= SAMPLED_CURVES_MAX;
    size_t next_point = 0;
    for (size_t i = 0; i < curves.count; i++) {
        struct ceiling *curve = &curves.items[i];
        struct point point;
        if (reload_find_point(source->summary, curve->row, source->experiment, &next_point, &point)) {
            curve->verdict = judge(source, curve->row, &point, may_sample);
            point_free(&point);
        }
    }
    return curves;
}

struct ceilings ceilings_find(const struct ceiling_source *source, const char *axis) {
    struct ceilings ceilings = {.summary = source->summary};
    if (source->experiment == NULL) {
        return ceilings;
    }
    const struct experiment_facts *facts = experiment_facts(source->experiment);
    /* A verdict needs the metrics of a simulation, and a table that has all points. */
    if (facts->points == 0 || facts->points > RESULTS_REPORT_POINTS || facts->is_on_server) {
        return ceilings;
    }

    size_t load_column;
    ceilings.axis = find_axis(source, axis, &load_column);
    size_t top = ceilings.axis != NO_AXIS ? most_loaded_row(source->summary, load_column) : 0;
    ceilings.curves = curves_judge(source, ceilings.axis, top);

    /* A low load has no limit, but another setting can have a different limit at each end. */
    if (ceilings.axis != NO_AXIS && ceilings.axis != load_column) {
        ceilings.far_end = curves_judge(source, ceilings.axis, far_row(source->summary, ceilings.axis, top));
    }
    return ceilings;
}

static void parse_written(const struct outfile *file, struct csv *csv) {
    SCOPED_TEXT(content);
    if (file->temporary != NULL && outfile_load_bytes(file->temporary, &content)) {
        text_add_bytes(&content, text_string(&file->buffer), file->buffer.length);
        csv_parse(csv, text_string(&content), file->path);
    }
}

static void judge_along(const struct ceiling_source *source, const char *axis) {
    struct ceilings ceilings = ceilings_find(source, axis);
    ceilings_free(&ceilings);
}

void ceilings_remember(const struct experiment *experiment, const struct results *results) {
    struct csv summary = {0}, waits = {0};
    parse_written(&results->summary, &summary);
    parse_written(&results->tables[OUTCOME_WAITS], &waits);

    /* These are the axes that tables, --json and figures ask for. */
    if (summary.cells.rows > 1) {
        struct ceiling_source source = {.experiment = experiment, .summary = &summary.cells, .waits = &waits.cells};
        judge_along(&source, NULL);
        judge_along(&source, ceilings_load_key(&summary.cells));
        size_t axis = axis_of_figures(&source);
        if (axis != NO_AXIS) {
            judge_along(&source, cells_at(&summary.cells, 0, axis));
        }
    }
    csv_free(&summary);
    csv_free(&waits);
}

void ceilings_free(struct ceilings *ceilings) {
    vector_free(&ceilings->curves);
    vector_free(&ceilings->far_end);
}

/* ---- The words ---- */

void ceiling_add_sentence(const struct limit_verdict *verdict, double share_max, struct text *out) {
    const struct limit_words *words = &limit_words[verdict->cause];
    text_add(out, "%s", words->name);
    if (verdict->place[0] != '\0') {
        text_add(out, " (%s)", verdict->place);
    }
    text_add(out, ".");

    /* The share stands between `before` and `after`: "They are 95-99% busy." */
    bool has_share = words->after != NULL;
    if (has_share) {
        text_add(out, " %s%.0f", words->before, round(100 * verdict->share));
        if (round(100 * share_max) > round(100 * verdict->share)) {
            text_add(out, "-%.0f", round(100 * share_max));
        }
        text_add(out, "%%%s.", words->after);
    } else if (words->before[0] != '\0') {
        text_add(out, " %s.", words->before);
    }

    if (verdict->remedy != NULL) {
        text_add(out, " %s.", verdict->remedy);
    }
}

char *ceiling_label(const struct limit_verdict *verdict) {
    const struct limit_words *words = &limit_words[verdict->cause];
    struct text label = {0};
    if (verdict->cause == CAUSE_SERIAL_LOG) {
        text_add(&label, "limit: one commit for each log flush");
    } else if (words->after != NULL) {
        enum limit_cause shown = verdict->cause == CAUSE_MANY_ROWS ? CAUSE_LOCKS : verdict->cause;
        const char *name = limit_words[shown].name;
        text_add(&label, "limit: %s,\n%.0f%%%s", name, round(100 * verdict->share), words->after);
    } else if (verdict->cause != CAUSE_UNCLEAR) {
        text_add(&label, "no limit yet");
    }
    return label.bytes;
}

static bool same_verdict(const struct ceiling *a, const struct ceiling *b) {
    return a->verdict.cause == b->verdict.cause && strcmp(a->verdict.place, b->verdict.place) == 0 &&
           a->verdict.remedy == b->verdict.remedy;
}

static void add_key(const struct cells *summary, size_t row, size_t column, struct text *out) {
    const char *name = cells_at(summary, 0, column);
    const char *workload = cells_at(summary, row, 1);
    if (column >= CELLS_FIRST_AXIS) {
        text_add(out, "%s=", label_distinct(name, summary->cells, cells_keys(summary)));
        label_add_value(name, workload, cells_at(summary, row, column), out);
    } else {
        text_add(out, "%s", cells_at(summary, row, column));
    }
}

/* Whether `other` has the cells of `curve` in all columns that are `kept`. */
static bool is_covered(const struct ceilings *ceilings, const struct ceiling *curve, const struct ceiling *other,
                       const bool *kept) {
    size_t keys = cells_keys(ceilings->summary);
    for (size_t column = 0; column < keys; column++) {
        if (kept[column] && !same_cell(ceilings->summary, column, curve->row, other->row)) {
            return false;
        }
    }
    return true;
}

static bool covers_only_equals(const struct ceilings *ceilings, const struct ceiling *curve, const bool *kept) {
    for (size_t i = 0; i < ceilings->curves.count; i++) {
        const struct ceiling *other = &ceilings->curves.items[i];
        if (!same_verdict(curve, other) && is_covered(ceilings, curve, other, kept)) {
            return false;
        }
    }
    return true;
}

static bool has_one_algorithm(const struct ceilings *ceilings) {
    for (size_t row = 2; row < ceilings->summary->rows; row++) {
        if (strcmp(cells_at(ceilings->summary, row, 0), cells_at(ceilings->summary, 1, 0)) != 0) {
            return false;
        }
    }
    return true;
}

/* Adds a name for the curve, without the keys on which its verdict does not depend. Marks the curves that it names. */
static void add_name(const struct ceilings *ceilings, const struct ceiling *curve, bool *named, struct text *out) {
    /* Drop the keys from the last one on. A key stays if the name would otherwise cover a curve with another verdict. */
    size_t keys = cells_keys(ceilings->summary);
    bool *kept = mem_new(keys, sizeof *kept);
    memset(kept, true, keys * sizeof *kept);
    for (size_t column = keys; column-- > 0;) {
        kept[column] = false;
        if (!covers_only_equals(ceilings, curve, kept)) {
            kept[column] = true;
        }
    }

    size_t start = out->length;
    for (size_t column = 0; column < keys; column++) {
        if (kept[column]) {
            if (out->length > start) {
                text_add(out, " ");
            } else if (column > 0 && !has_one_algorithm(ceilings)) {
                text_add(out, "all with ");
            }
            add_key(ceilings->summary, curve->row, column, out);
        }
    }
    bool needs_no_key = out->length == start;
    if (needs_no_key) {
        enum { FIRST_DATA_ROW = 1, ALGORITHM_COLUMN = 0 };
        const char *first_algorithm = cells_at(ceilings->summary, FIRST_DATA_ROW, ALGORITHM_COLUMN);
        text_add(out, "%s", has_one_algorithm(ceilings) ? first_algorithm : "all curves");
    }

    for (size_t i = 0; i < ceilings->curves.count; i++) {
        if (!named[i] && is_covered(ceilings, curve, &ceilings->curves.items[i], kept)) {
            named[i] = true;
        }
    }
    mem_free(kept);
}

/* Adds one line for all curves that have the verdict of curve `first`, and marks them as named. */
static void add_line(const struct ceilings *ceilings, size_t first, bool *named, struct text *out) {
    const struct ceiling *curves = ceilings->curves.items;
    struct limit_verdict verdict = curves[first].verdict;
    double share_max = verdict.share;
    SCOPED_TEXT(names);
    size_t count = 0, first_name_length = 0;

    for (size_t i = first; i < ceilings->curves.count; i++) {
        if (!same_verdict(&curves[first], &curves[i])) {
            continue;
        }
        /* The sentence gives the range of the shares, from verdict.share to share_max. */
        verdict.share = fmin(verdict.share, curves[i].verdict.share);
        share_max = fmax(share_max, curves[i].verdict.share);
        count++;

        if (!named[i] && names.length <= NAMES_LENGTH_MAX) {
            if (i > first) {
                text_add(&names, ", ");
            }
            add_name(ceilings, &curves[i], named, &names);
            if (i == first) {
                first_name_length = names.length;
            }
        }
        named[i] = true;
    }

    if (names.length > NAMES_LENGTH_MAX && count > 1) {
        const char *noun = ceilings->axis == NO_AXIS ? "points" : "curves";
        text_add(out, "%zu %s, such as %.*s: ", count, noun, (int)first_name_length, names.bytes);
    } else {
        text_add(out, "%s: ", names.bytes);
    }
    ceiling_add_sentence(&verdict, share_max, out);
    text_add(out, "\n");
}

static void add_heading(const struct ceilings *ceilings, size_t row, struct text *out) {
    const struct cells *summary = ceilings->summary;
    text_add(out, HEADING);
    if (ceilings->axis == cells_column(summary, "system.terminals")) {
        const char *clients = cells_at(summary, row, ceilings->axis);
        text_add(out, " with %s client%s", clients, strcmp(clients, "1") == 0 ? "" : "s");
    } else if (ceilings->axis != NO_AXIS) {
        text_add(out, " at ");
        add_key(summary, row, ceilings->axis, out);
    }
    text_add(out, ":\n");
}

static bool has_clear_cause(const struct ceilings *ceilings) {
    for (size_t i = 0; i < ceilings->curves.count; i++) {
        if (ceilings->curves.items[i].verdict.cause != CAUSE_UNCLEAR) {
            return true;
        }
    }
    return false;
}

static void add_verdicts(const struct ceilings *ceilings, struct text *out) {
    if (!has_clear_cause(ceilings)) {
        return;
    }

    add_heading(ceilings, ceilings->curves.items[0].row, out);
    bool *named = mem_new(ceilings->curves.count, sizeof *named);
    for (size_t i = 0; i < ceilings->curves.count; i++) {
        if (!named[i] && ceilings->curves.items[i].verdict.cause != CAUSE_UNCLEAR) {
            add_line(ceilings, i, named, out);
        }
    }
    mem_free(named);
}

static bool has_other_limit_at_far_end(const struct ceilings *ceilings) {
    for (size_t i = 0; i < ceilings->far_end.count; i++) {
        const struct ceiling *far = &ceilings->far_end.items[i];
        bool is_limited = limit_words[far->verdict.cause].after != NULL;
        for (size_t k = 0; is_limited && k < ceilings->curves.count; k++) {
            const struct ceiling *near = &ceilings->curves.items[k];
            if (near->verdict.cause != far->verdict.cause &&
                are_on_one_curve(ceilings->summary, ceilings->axis, near->row, far->row)) {
                return true;
            }
        }
    }
    return false;
}

void ceilings_add(const struct ceilings *ceilings, struct text *out) {
    add_verdicts(ceilings, out);
    if (has_other_limit_at_far_end(ceilings)) {
        struct ceilings far_end = {.summary = ceilings->summary, .axis = ceilings->axis, .curves = ceilings->far_end};
        add_verdicts(&far_end, out);
    }
}

void ceilings_add_list(const struct ceilings *ceilings, struct text *out) {
    SCOPED_TEXT(lines);
    SCOPED_TEXT(indented);
    ceilings_add(ceilings, &lines);
    for (const char *at = text_string(&lines); *at != '\0'; at += strcspn(at, "\n") + 1) {
        bool is_heading = strncmp(at, HEADING, strlen(HEADING)) == 0;
        text_add(&indented, "%s%.*s\n", is_heading ? "" : "  ", (int)strcspn(at, "\n"), at);
    }
    terminal_add_wrapped(out, text_string(&indented), 4, summary_width());
}

void ceilings_add_wrapped(const struct ceiling_source *source, struct text *out) {
    struct ceilings ceilings = ceilings_find(source, NULL);
    if (has_clear_cause(&ceilings) || has_other_limit_at_far_end(&ceilings)) {
        text_add(out, "\n");
        ceilings_add_list(&ceilings, out);
    }
    ceilings_free(&ceilings);
}
