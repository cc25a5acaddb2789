/* score_fit.c - tests the fit of `ccsim calibrate` on stored measurements. It calibrates on each base workload, and then
 * predicts the variants of that workload. It prints the points as CSV, and the score on stderr. README.md describes the
 * files.
 *
 *     score_fit [--cpus N] FOLDER [SQL_FOLDER]
 */
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/capacity/calibration/rate_fit.h"
#include "sim/experiments/analysis/warning.h"

enum { CLIENTS_MAX = 10000 };

static const char *const servers[] = {"mariadb", "mysql", "postgres"};

#define RESTORE "tests/curves/held_out/measure.sh"

/* The numbers of predictions within 15% and 30% of the measurement. */
struct fit_hits {
    int within_15, within_30;
};

struct fit_score {
    const char *folder, *server;
    int64_t stated_cpus; /* 0: the probe `burn` counts them */
    struct text sql_folder, errors;
    struct csv variants, probes, curves;
    int points;
    struct fit_hits fitted; /* predicted by the fit */
    struct fit_hits copied; /* copied from the base workload's curve */
};

static enum csv_type column_type(const char *name, size_t column, const void *context) {
    (void)column;
    (void)context;
    return strcmp(name, "clients") == 0 || strstr(name, "_s") != NULL ? CSV_NUMBER : CSV_TEXT;
}

static bool is_between(const struct cells *runs, size_t row, const char *column, double min, double max) {
    double value;
    return text_parse_number(cells_named(runs, row, column), &value) && value >= min && value <= max;
}

static bool has_cell(const struct cells *table, const char *column, const char *value) {
    for (size_t row = 1; row < table->rows; row++) {
        if (strcmp(cells_named(table, row, column), value) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_server(const char *name) {
    for (size_t i = 0; i < sizeof servers / sizeof *servers; i++) {
        if (strcmp(name, servers[i]) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_probe(const char *name) {
    for (enum rate_kind kind = 0; kind < RATE_KINDS; kind++) {
        struct rate_curve curve = {0};
        rate_curve_plan(&curve, kind, /*clients_max=*/0);
        if (strcmp(name, curve.name) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns why no fit can use this run, or NULL. */
static const char *find_fault(const struct fit_score *score, const struct csv *csv, size_t row) {
    const struct cells *runs = &csv->cells;
    if (!is_between(runs, row, "clients", 1, CLIENTS_MAX) || !is_between(runs, row, "commits_s", 0, 1e7) ||
        !is_between(runs, row, "rollbacks_s", 0, 1e7)) {
        return "expected 1 to 10,000 clients, and 0 to 10 million transactions a second";
    }
    if (!is_server(cells_named(runs, row, "server"))) {
        return "the server must be postgres, mysql or mariadb";
    }
    if (csv == &score->probes && !is_probe(cells_named(runs, row, "variant"))) {
        return "the variant must be one of the probes ping, cold, undo, hot, nap, clash and burn";
    }
    return NULL;
}

/* Prints a note on the rows of curves.csv whose variant or server is missing from variants.csv or probes.csv. This
 * is no error, because a test omits them there to score only a part. */
static void note_unused_curves(const struct fit_score *score) {
    const struct cells *runs = &score->curves.cells;
    size_t first = 0, count = 0;
    for (size_t row = 1; row < runs->rows; row++) {
        bool has_variant = has_cell(&score->variants.cells, "variant", cells_named(runs, row, "variant"));
        if (has_variant && has_cell(&score->probes.cells, "server", cells_named(runs, row, "server"))) {
            continue;
        }
        if (count == 0) {
            first = row;
        }
        count++;
    }

    if (count > 0) {
        fprintf(
            stderr,
            "%s/curves.csv:%zu: note: this row is skipped, because variants.csv lacks its variant, or probes.csv its server. Skipped rows: %zu\n",
            score->folder, score->curves.lines[first], count);
    }
}

static bool read_runs(const struct fit_score *score, struct csv *csv, const char *name) {
    struct csv_layout layout = {.header = RATE_HEADER, .required = 5, .type_of = column_type, .restore = RESTORE};
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", score->folder, name);
    if (csv_read(csv, path.bytes, &layout) != EXIT_CODE_DONE) {
        return false;
    }

    for (size_t row = 1; row < csv->cells.rows; row++) {
        const char *fault = find_fault(score, csv, row);
        if (fault != NULL) {
            fprintf(stderr, "%s:%zu: %s\n", path.bytes, csv->lines[row], fault);
            return false;
        }
    }
    return true;
}

static bool read_variants(struct fit_score *score) {
    struct csv *csv = &score->variants;
    struct csv_layout layout = {.header = "variant,file,variables,postgres,mysql,mariadb,cpus",
                                .required = 3,
                                .type_of = column_type,
                                .restore = RESTORE};
    SCOPED_TEXT(path);
    text_add(&path, "%s/variants.csv", score->folder);
    if (csv_read(csv, path.bytes, &layout) != EXIT_CODE_DONE) {
        return false;
    }

    for (size_t row = 1; row < csv->cells.rows; row++) {
        bool has_cpus = cells_named(&csv->cells, row, "cpus")[0] != '\0';
        if (has_cpus && !is_between(&csv->cells, row, "cpus", 1, RATE_CPUS_MAX)) {
            fprintf(stderr, "%s:%zu: expected 1 to %d CPUs, or an empty cell\n", path.bytes, csv->lines[row],
                    RATE_CPUS_MAX);
            return false;
        }
    }
    return true;
}

/* Adds a line KEY=VALUE for the variant's algorithm, its level, and each of its variables. */
static void add_settings(const struct fit_score *score, size_t row, struct text *lines) {
    text_add(lines, "algorithm=%s", score->server);
    const char *level = cells_named(&score->variants.cells, row, score->server);
    if (level[0] != '\0') {
        text_add(lines, "\nlevel=%s", level);
    }

    const char *variables = cells_named(&score->variants.cells, row, "variables");
    variables += strspn(variables, " ");
    while (*variables != '\0') {
        size_t length = strcspn(variables, " ");
        text_add(lines, "\nvariables.%.*s", (int)length, variables);
        variables += length;
        variables += strspn(variables, " ");
    }
}

/* Returns false after a failure, or if the variant was not measured on this server. */
static bool load_variant(struct fit_score *score, struct rate_fit *fit, size_t row, struct rate_curve *curve) {
    const struct cells *variants = &score->variants.cells;
    curve->name = cells_named(variants, row, "variant");
    rate_curve_read(curve, &score->curves.cells, score->server);
    if (curve->points.count == 0 || fit->end != EXIT_CODE_DONE) {
        return false;
    }

    SCOPED_TEXT(lines);
    add_settings(score, row, &lines);
    VECTOR(const char *) sets = {0};
    for (char *rest = lines.bytes; rest != NULL;) {
        vector_push(&sets, strsep(&rest, "\n"));
    }

    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", score->sql_folder.bytes, cells_named(variants, row, "file"));
    const char *file = path.bytes;
    struct experiment_request request = {.files = &file, .file_count = 1, .sets = sets.items, .set_count = sets.count};
    if (!rate_curve_load(curve, &request, fit->probes, &score->errors)) {
        text_add(&score->errors, "%s/variants.csv:%zu: this variant cannot be simulated\n", score->folder,
                 score->variants.lines[row]);
        fit->end = EXIT_CODE_USAGE;
    }
    vector_free(&sets);
    return fit->end == EXIT_CODE_DONE;
}

static void count_prediction(struct fit_hits *hits, double predicted, double measured) {
    double error = fabs(fmax(1, predicted) / fmax(1, measured) - 1);
    if (error <= .15) {
        hits->within_15++;
    }
    if (error <= .3) {
        hits->within_30++;
    }
}

static void count_points(struct fit_score *score, const struct rate_curve *curve, const struct rate_curve *base) {
    for (size_t i = 0; i < curve->points.count; i++) {
        const struct rate_point *point = &curve->points.items[i];
        double from_base = rate_curve_at(base, point->clients);
        if (score->points == 0) {
            printf("server,variant,clients,measured,fitted,base_curve\n");
        }
        printf("%s,%s,%" PRId64 ",%.1f,%.1f,%.1f\n", score->server, curve->name, point->clients, point->measured,
               point->simulated, from_base);

        score->points++;
        count_prediction(&score->fitted, point->simulated, point->measured);
        count_prediction(&score->copied, from_base, point->measured);
    }
}

/* The fit sees only the points that a calibration measures. */
static void fit_base(struct rate_fit *fit, const struct rate_curve *base) {
    struct rate_curve planned = {0};
    struct rate_curve seen = {.name = base->name, .setting = base->setting, .experiment = base->experiment};
    rate_curve_plan(&planned, RATE_OWN, base->points.items[base->points.count - 1].clients);
    for (size_t i = 0; i < base->points.count; i++) {
        for (size_t k = 0; k < planned.points.count; k++) {
            if (planned.points.items[k].clients == base->points.items[i].clients) {
                vector_push(&seen.points, base->points.items[i]);
            }
        }
    }

    rate_fit_workload(fit, &seen);
    rate_curve_free(&planned);
    seen.experiment = NULL; /* it belongs to `base` */
    rate_curve_free(&seen);
}

/* `fit` is a copy, because a variant may have its own number of CPUs. */
static enum exit_code score_variant(struct fit_score *score, struct rate_fit fit, size_t row,
                                    const struct rate_curve *base) {
    int64_t own_cpus = strtoll(cells_named(&score->variants.cells, row, "cpus"), NULL, 10);
    if (own_cpus > 0) {
        fit.cpus.count = own_cpus;
    }

    struct rate_curve curve = {0};
    if (load_variant(score, &fit, row, &curve)) {
        rate_fit_predict(&fit, &curve);
    }
    if (fit.end == EXIT_CODE_DONE) {
        count_points(score, &curve, base);
    }
    rate_curve_free(&curve);
    return fit.end;
}

/* Fits a copy of the server's costs to a base workload, and predicts the other variants of its file. */
static enum exit_code score_base(struct fit_score *score, struct rate_fit fit, size_t base_row) {
    struct rate_curve base = {0};
    if (!load_variant(score, &fit, base_row, &base)) {
        rate_curve_free(&base);
        return fit.end;
    }
    fit_base(&fit, &base);

    const struct cells *variants = &score->variants.cells;
    const char *file = cells_named(variants, base_row, "file");
    for (size_t row = 1; row < variants->rows; row++) {
        if (row != base_row && strcmp(cells_named(variants, row, "file"), file) == 0) {
            fit.end = score_variant(score, fit, row, &base);
        }
    }
    rate_curve_free(&base);
    return fit.end;
}

static enum exit_code fit_and_score(struct fit_score *score, struct rate_curve *probes) {
    struct rate_fit fit = {.probes = probes, .cpus.count = score->stated_cpus, .errors = &score->errors};
    rate_fit_server(&fit);
    if (fit.end != EXIT_CODE_DONE) {
        return fit.end;
    }

    SCOPED_TEXT(cpus);
    rate_cpus_describe(fit.cpus, &cpus);
    fprintf(stderr, "The %s server has %s.\n", score->server, cpus.bytes);
    bool uses_innodb = strcmp(score->server, "postgres") != 0;
    if (uses_innodb) {
        fprintf(stderr, "The predictions for hot rows are uncertain: " WARNING_INNODB_LOCKS_TEXT "\n");
    }

    /* Row 0 is the header. After a failure, fit.end makes score_base skip the remaining variants. */
    for (size_t row = 1; row < score->variants.cells.rows; row++) {
        const char *ending = strrchr(cells_named(&score->variants.cells, row, "variant"), '.');
        if (ending != NULL && strcmp(ending, ".base") == 0) {
            fit.end = score_base(score, fit, row);
        }
    }
    return fit.end;
}

/* Skips a server without probes. */
static enum exit_code score_server(struct fit_score *score) {
    enum { PROBE_KINDS = RATE_OWN }; /* all kinds before the user's SQL */
    struct rate_curve probes[PROBE_KINDS];
    int64_t planned_clients = 0; /* the points come from the file */
    bool is_on_server = false;
    rate_curve_load_probes(probes, score->server, planned_clients, is_on_server);

    size_t points = 0;
    for (int kind = 0; kind < PROBE_KINDS; kind++) {
        rate_curve_read(&probes[kind], &score->probes.cells, score->server);
        points += probes[kind].points.count;
    }

    enum exit_code end = EXIT_CODE_DONE;
    if (points > 0) {
        end = fit_and_score(score, probes);
    }
    for (int kind = 0; kind < PROBE_KINDS; kind++) {
        rate_curve_free(&probes[kind]);
    }
    return end;
}

static enum exit_code score_servers(struct fit_score *score) {
    if (!read_variants(score) || !read_runs(score, &score->probes, "probes.csv") ||
        !read_runs(score, &score->curves, "curves.csv")) {
        return EXIT_CODE_USAGE;
    }
    note_unused_curves(score);

    for (size_t i = 0; i < sizeof servers / sizeof *servers; i++) {
        score->server = servers[i];
        enum exit_code end = score_server(score);
        if (end != EXIT_CODE_DONE) {
            return end;
        }
    }

    if (score->points == 0) {
        fprintf(stderr,
                "%s/variants.csv:1: no server has probes, a variant NAME.base, and another variant of its file\n",
                score->folder);
        return EXIT_CODE_USAGE;
    }
    return EXIT_CODE_DONE;
}

static void print_hits(const char *method, struct fit_hits hits, int points) {
    fprintf(stderr, "The %s puts %d of %d points within 15%%, and %d within 30%%.\n", method, hits.within_15, points,
            hits.within_30);
}

/* Returns false if the arguments are wrong. */
static bool read_arguments(struct fit_score *score, int count, char **words) {
    if (count >= 2 && strcmp(words[0], "--cpus") == 0) {
        if (!text_parse_integer(words[1], &score->stated_cpus) || score->stated_cpus < 1) {
            return false;
        }
        count -= 2;
        words += 2;
    }
    if (count < 1 || count > 2) {
        return false;
    }

    score->folder = words[0];
    if (count == 2) {
        text_add(&score->sql_folder, "%s", words[1]);
    } else {
        text_add(&score->sql_folder, "%s/sql", score->folder);
    }
    return true;
}

int main(int argc, char **argv) {
    struct fit_score score = {0};
    if (!read_arguments(&score, argc - 1, argv + 1)) {
        fputs("usage: score_fit [--cpus N] FOLDER [SQL_FOLDER]\n", stderr);
        return EXIT_CODE_USAGE;
    }

    enum exit_code end = score_servers(&score);
    fflush(stdout);
    if (end == EXIT_CODE_DONE) {
        /* Compare the fit with a naive prediction, which copies the base workload's curve. */
        print_hits("fit", score.fitted, score.points);
        print_hits("base's curve", score.copied, score.points);
    }
    fputs(text_string(&score.errors), stderr);

    csv_free(&score.variants);
    csv_free(&score.probes);
    csv_free(&score.curves);
    text_free(&score.sql_folder);
    text_free(&score.errors);
    return (int)end;
}
