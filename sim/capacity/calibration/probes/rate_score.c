#include "sim/capacity/calibration/probes/rate_score.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/capacity/calibration/probes/rate_fit.h"
#include "sim/experiments/results/advice.h"

enum { CLIENTS_MAX = 10000 };

static const char *const servers[] = {"mariadb", "mysql", "postgres"};

struct rate_score {
    const char *folder, *server;
    int64_t stated_cpus;
    struct text sql_folder, errors;
    struct csv variants, probes, curves;
    /* The points within 15% and 30% of the measurement. [0]: predicted by the fit. [1]: copied from the base
     * workload's curve. */
    int points, within_15[2], within_30[2];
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

/* Returns why no fit can use this run, or NULL. */
static const char *find_fault(const struct rate_score *score, const struct csv *csv, size_t row) {
    const struct cells *runs = &csv->cells;
    if (!is_between(runs, row, "clients", 1, CLIENTS_MAX) || !is_between(runs, row, "commits_s", 0, 1e7) ||
        !is_between(runs, row, "rollbacks_s", 0, 1e7)) {
        return "expected 1 to 10,000 clients, and 0 to 10 million transactions a second";
    }
    if (!is_server(cells_named(runs, row, "server"))) {
        return "the server must be postgres, mysql or mariadb";
    }
    if (csv == &score->probes && !rate_curve_is_probe(cells_named(runs, row, "variant"))) {
        return "the variant must be one of the probes ping, cold, undo, hot, nap, clash and burn";
    }
    return NULL;
}

/* Leaving a variant or a server out of the other two files is the way to score only a part. */
static void note_unused_curves(const struct rate_score *score) {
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

static bool read_table(const struct rate_score *score, struct csv *csv, const char *name) {
    bool has_runs = csv != &score->variants;
    struct csv_layout layout = {.header = has_runs ? RATE_HEADER : "variant,file,variables,postgres,mysql,mariadb,cpus",
                                .required = has_runs ? 5 : 3,
                                .type_of = column_type,
                                .restore = "ccsim calibrate --on"};
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", score->folder, name);
    bool good = csv_read(csv, path.bytes, &layout) == EXIT_CODE_DONE;
    for (size_t row = 1; good && has_runs && row < csv->cells.rows; row++) {
        const char *fault = find_fault(score, csv, row);
        if (fault != NULL) {
            fprintf(stderr, "%s:%zu: %s\n", path.bytes, csv->lines[row], fault);
            good = false;
        }
    }

    for (size_t row = 1; good && !has_runs && row < csv->cells.rows; row++) {
        good =
            cells_named(&csv->cells, row, "cpus")[0] == '\0' || is_between(&csv->cells, row, "cpus", 1, RATE_CPUS_MAX);
        if (!good) {
            fprintf(stderr, "%s:%zu: expected 1 to %d CPUs, or an empty cell\n", path.bytes, csv->lines[row],
                    RATE_CPUS_MAX);
        }
    }
    return good;
}

/* Returns false after a failure, or if the variant was not measured on this server. */
static bool load_variant(struct rate_score *score, struct rate_fit *fit, size_t row, struct rate_curve *curve) {
    const struct cells *variants = &score->variants.cells;
    curve->name = cells_named(variants, row, "variant");
    rate_curve_read(curve, &score->curves.cells, score->server);
    if (curve->points.count == 0 || fit->end != EXIT_CODE_DONE) {
        return false;
    }
    SCOPED_TEXT(path);
    SCOPED_TEXT(lines);
    const char *level = cells_named(variants, row, score->server);
    text_add(&path, "%s/%s", score->sql_folder.bytes, cells_named(variants, row, "file"));
    text_add(&lines, "algorithm=%s%s%s", score->server, level[0] != '\0' ? "\nlevel=" : "", level);
    for (const char *at = cells_named(variants, row, "variables"); *(at += strspn(at, " ")) != '\0';
         at += strcspn(at, " ")) {
        text_add(&lines, "\nvariables.%.*s", (int)strcspn(at, " "), at);
    }
    VECTOR(const char *) sets = {0};
    for (char *rest = lines.bytes; rest != NULL;) {
        vector_push(&sets, strsep(&rest, "\n"));
    }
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

static void count_points(struct rate_score *score, const struct rate_curve *curve, const struct rate_curve *base) {
    for (size_t i = 0; i < curve->points.count; i++) {
        const struct rate_point *point = &curve->points.items[i];
        const double predicted[2] = {point->simulated, rate_curve_at(base, point->clients)};
        printf("%s%s,%s,%" PRId64 ",%.1f,%.1f,%.1f\n",
               score->points++ == 0 ? "server,variant,clients,measured,fitted,base_curve\n" : "", score->server,
               curve->name, point->clients, point->measured, predicted[0], predicted[1]);
        for (int method = 0; method < 2; method++) {
            double error = fabs(fmax(1, predicted[method]) / fmax(1, point->measured) - 1);
            score->within_15[method] += error <= .15;
            score->within_30[method] += error <= .3;
        }
    }
}

/* The fit sees only the points that a calibration measures. */
static void fit_base(struct rate_fit *fit, const struct rate_curve *base) {
    struct rate_curve planned = {0}, seen = {.name = base->name, .setting = base->setting};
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
    rate_curve_free(&seen);
}

static enum exit_code score_base(struct rate_score *score, struct rate_fit fit, size_t base_row) {
    const struct cells *variants = &score->variants.cells;
    struct rate_curve base = {0}, curve = {0};
    if (load_variant(score, &fit, base_row, &base)) {
        fit_base(&fit, &base);
        int64_t calibrated_cpus = fit.cpus.count;
        for (size_t row = 1; row < variants->rows; row++) {
            if (row != base_row &&
                strcmp(cells_named(variants, row, "file"), cells_named(variants, base_row, "file")) == 0 &&
                load_variant(score, &fit, row, &curve)) {
                int64_t own_cpus = strtoll(cells_named(variants, row, "cpus"), NULL, 10);
                fit.cpus.count = own_cpus > 0 ? own_cpus : calibrated_cpus;
                rate_fit_predict(&fit, &curve);
            }
            if (fit.end == EXIT_CODE_DONE) {
                count_points(score, &curve, &base);
            }
            rate_curve_free(&curve);
        }
    }
    rate_curve_free(&base);
    return fit.end;
}

static enum exit_code score_server(struct rate_score *score) {
    struct rate_curve probes[RATE_OWN];
    struct rate_fit fit = {.probes = probes, .cpus.count = score->stated_cpus, .errors = &score->errors};
    size_t points = 0;
    rate_curve_load_probes(probes, score->server, 0, false);
    for (int kind = 0; kind < RATE_OWN; kind++) {
        rate_curve_read(&probes[kind], &score->probes.cells, score->server);
        points += probes[kind].points.count;
    }
    if (points > 0) {
        rate_fit_server(&fit);
    }
    if (points > 0 && fit.end == EXIT_CODE_DONE) {
        SCOPED_TEXT(cpus);
        rate_cpus_describe(fit.cpus, &cpus);
        fprintf(stderr, "The %s server has %s.\n", score->server, cpus.bytes);
        if (strcmp(score->server, "postgres") != 0) {
            fprintf(stderr, "The predictions for hot rows are uncertain: " ADVICE_INNODB_LOCKS_TEXT "\n");
        }
    }

    for (size_t row = 1; points > 0 && row < score->variants.cells.rows; row++) {
        const char *ending = strrchr(cells_named(&score->variants.cells, row, "variant"), '.');
        if (ending != NULL && strcmp(ending, ".base") == 0) {
            fit.end = score_base(score, fit, row);
        }
    }
    for (int kind = 0; kind < RATE_OWN; kind++) {
        rate_curve_free(&probes[kind]);
    }
    return fit.end;
}

enum exit_code rate_score(const char *folder, const char *sql_folder, int64_t stated_cpus) {
    struct rate_score score = {.folder = folder, .stated_cpus = stated_cpus};
    text_add(&score.sql_folder, sql_folder != NULL ? "%s" : "%s/sql", sql_folder != NULL ? sql_folder : folder);
    bool good = read_table(&score, &score.variants, "variants.csv") &&
                read_table(&score, &score.probes, "probes.csv") && read_table(&score, &score.curves, "curves.csv");
    if (good) {
        note_unused_curves(&score);
    }

    enum exit_code end = good ? EXIT_CODE_DONE : EXIT_CODE_USAGE;
    for (size_t i = 0; end == EXIT_CODE_DONE && i < sizeof servers / sizeof *servers; i++) {
        score.server = servers[i];
        end = score_server(&score);
    }
    fflush(stdout);
    if (end == EXIT_CODE_DONE && score.points == 0) {
        fprintf(stderr,
                "%s/variants.csv:1: no server has probes, a variant NAME.base, and another variant of its file\n",
                folder);
        end = EXIT_CODE_USAGE;
    }
    for (int method = 0; end == EXIT_CODE_DONE && method < 2; method++) {
        fprintf(stderr, "The %s puts %d of %d points within 15%%, and %d within 30%%.\n",
                method == 0 ? "fit" : "base's curve", score.within_15[method], score.points, score.within_30[method]);
    }
    fputs(text_string(&score.errors), stderr);
    csv_free(&score.variants);
    csv_free(&score.probes);
    csv_free(&score.curves);
    text_free(&score.sql_folder);
    text_free(&score.errors);
    return end;
}
