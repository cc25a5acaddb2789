#include "sim/capacity/calibration/rate_curve.h"

#include <gsl/gsl_statistics_double.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/host/sql_host.h"
#include "sim/system/picture/picture.h"
#include "workloads/sql/sql_load.h"

#define INCREMENT "UPDATE probe SET n = n + 1 WHERE id = :id;\n"
#define PAIRS     "SELECT count(*) FROM probe a CROSS JOIN probe b WHERE a.id + b.id < a.n;\n"

static const struct {
    const char *name, *label, *sql;
    int rows, clients[5];
} kinds[RATE_KINDS] = {
    [RATE_PING] = {"ping", "SELECT 1", "SELECT 1;\n", 1, {1, 8}},
    [RATE_COLD] = {"cold", "1,000 rows", "BEGIN;\n" INCREMENT "COMMIT;\n", 1000, {1, 2, 8, 128}},
    [RATE_UNDO] = {"undo", "rollback", "BEGIN;\n" INCREMENT "ROLLBACK;\n", 1000, {1}},
    [RATE_HOT] = {"hot", "hot row", "BEGIN;\n" INCREMENT "COMMIT;\n", 1, {2, 8, 32, 128}},
    [RATE_NAP] = {"nap", "pause of 1 ms", "BEGIN;\n" INCREMENT "\\sleep 1 ms\nCOMMIT;\n", 1, {1, 8, 64}},
    [RATE_CLASH] =
        {"clash", "deadlocks", "BEGIN;\nSELECT n FROM probe WHERE id = :id;\n" INCREMENT "COMMIT;\n", 1, {8, 64}},
    [RATE_BURN] = {"burn", "computation", PAIRS, 200, {1, 8, 32, 128}},
    [RATE_OWN] = {"own", "your SQL", NULL, 0, {1, 8, 32, 128}},
};

void rate_curve_plan(struct rate_curve *curve, enum rate_kind kind, int64_t clients_max) {
    curve->name = kinds[kind].name;
    int64_t last = 0;
    for (const int *clients = kinds[kind].clients; *clients > 0 && last < clients_max; clients++) {
        last = MIN(*clients, clients_max);
        vector_push(&curve->points, ((struct rate_point){.clients = last}));
    }
}

static void add_probe_config(enum rate_kind kind, const char *server, struct text *out) {
    text_add(out, "defaults = none\n"); /* the fit finds all costs */
    text_add(out,
             "[experiment]\nalgorithm = %s\n" RATE_SYSTEM RATE_LOG "terminals = 1\n[workload]\nname = sql\n[sql]\n"
             "CREATE TABLE probe (id int PRIMARY KEY, n bigint NOT NULL);\nINSERT INTO probe VALUES (1, 0)",
             server);
    for (int id = 2; id <= kinds[kind].rows; id++) {
        text_add(out, ", (%d, 0)", id);
    }
    text_add(out, ";\n-- transaction probe\n\\set id random(1, %d)\n%s", kinds[kind].rows, kinds[kind].sql);
}

static struct experiment *load_probe(enum rate_kind kind, const char *server, bool is_on_server) {
    SCOPED_TEXT(config);
    add_probe_config(kind, server, &config);
    const char *name = "the calibration's probe";
    const char *level = "level=serializable";
    struct experiment_request request = {
        .files = &name, .file_count = 1, .text = config.bytes, .is_on_server = is_on_server};
    if (kind == RATE_CLASH) {
        request.sets = &level;
        request.set_count = 1;
    }

    SCOPED_TEXT(errors);
    struct experiment *experiment = experiment_load(&request, &errors);
    CHECK(experiment != NULL);
    return experiment;
}

void rate_curve_load_probes(struct rate_curve *curves, const char *server, int64_t clients_max, bool is_on_server) {
    for (enum rate_kind kind = 0; kind < RATE_OWN; kind++) {
        struct rate_curve *curve = &curves[kind];
        *curve = (struct rate_curve){.experiment = load_probe(kind, server, is_on_server)};
        experiment_point(curve->experiment, 0, &curve->setting);

        /* PostgreSQL's reads take no locks, so the probe for deadlocks would not deadlock there. */
        bool is_skipped = kind == RATE_CLASH && strcmp(server, "postgres") == 0;
        rate_curve_plan(curve, kind, is_skipped ? 0 : clients_max);
    }
}

static enum sql_dialect dialect_of(const struct point *point) {
    return product_dialect(point->spec.algorithm, point->algorithm_options);
}

/* A type with its own clients or rate gets its weight from the file instead, so that all clients run the same mix.
 * A type that runs once is left out. */
static void replace_own_loads_by_weights(struct sql_load_options *options) {
    for (size_t i = 0; i < options->types.count; i++) {
        struct source_type *type = &options->types.items[i];
        type->rules = (struct type_rules){0};
        if (type->load.is_own) {
            bool runs = type->load.clients > 0 || type->load.per_second > 0;
            *type = options->outline->types.items[i];
            if (!runs) {
                type->weight = 0;
            } else if (type->weight == 0) {
                type->weight = 1;
            }
        }
    }
}

/* Takes the first point of the experiment that runs SQL on the same database product as `probe`. */
bool rate_curve_load(struct rate_curve *curve, const struct experiment_request *request, const struct rate_curve *probe,
                     struct text *errors) {
    struct experiment_request with_plans = *request;
    with_plans.may_add_plans = true; /* the fit chooses between them */
    struct experiment *experiment = experiment_load(&with_plans, errors);
    if (experiment == NULL) {
        return false;
    }

    for (size_t i = 0; i < experiment_facts(experiment)->points; i++) {
        experiment_point(experiment, i, &curve->setting);
        if (curve->setting.spec.workload == &workload_sql &&
            dialect_of(&curve->setting) == dialect_of(&probe->setting)) {
            curve->experiment = experiment;
            replace_own_loads_by_weights(curve->setting.workload_options);
            return true;
        }
        point_free(&curve->setting);
    }

    text_add(errors, "no algorithm of the experiment models this server\n");
    experiment_free(experiment);
    return false;
}

struct run_spec rate_curve_spec(const struct rate_curve *curve, const struct rate_curve *probe, int64_t clients,
                                int64_t duration_ns) {
    struct run_spec spec = curve->setting.spec;
    spec.system = probe->setting.spec.system;
    spec.system.terminals = clients;
    spec.replication = 1;
    spec.warmup_ns = duration_ns / 3;
    spec.duration_ns = duration_ns;
    spec.finds_length = false;
    spec.series_ns = 0;
    spec.batches = 0;
    spec.certify = false;
    return spec;
}

static void read_drivers(struct rate_curve *curve, const struct cells *runs, size_t row) {
    curve->is_remote = strcmp(cells_named(runs, row, "remote"), "yes") == 0;
    int64_t drivers = strtoll(cells_named(runs, row, "drivers"), NULL, 10);
    if (drivers > 1 && drivers <= SYSTEM_DRIVERS_MAX) {
        curve->setting.spec.system.drivers = drivers;
    }
}

/* Returns the clients of the run in this row, or 0 if it belongs to another curve or server. */
static int64_t clients_in(const struct rate_curve *curve, const struct cells *runs, const char *server, size_t row) {
    if (strcmp(cells_named(runs, row, "server"), server) != 0 ||
        strcmp(cells_named(runs, row, "variant"), curve->name) != 0) {
        return 0;
    }
    return strtoll(cells_named(runs, row, "clients"), NULL, 10);
}

/* Returns the curve's lowest number of clients above `previous`, or INT64_MAX. */
static int64_t next_clients(const struct rate_curve *curve, const struct cells *runs, const char *server,
                            int64_t previous) {
    int64_t next = INT64_MAX;
    for (size_t row = 1; row < runs->rows; row++) {
        int64_t clients = clients_in(curve, runs, server, row);
        if (clients > previous) {
            next = MIN(next, clients);
        }
    }
    return next;
}

/* Adds the median of the runs with this number of clients. */
static void read_point(struct rate_curve *curve, const struct cells *runs, const char *server, int64_t clients) {
    bool rolls_back = strcmp(curve->name, kinds[RATE_UNDO].name) == 0;
    const char *column = rolls_back ? "rollbacks_s" : "commits_s";
    VECTOR(double) rates = {0};
    for (size_t row = 1; row < runs->rows; row++) {
        if (clients_in(curve, runs, server, row) == clients) {
            read_drivers(curve, runs, row);
            vector_push(&rates, strtod(cells_named(runs, row, column), NULL));
        }
    }

    struct rate_point point = {.clients = clients, .measured = gsl_stats_median(rates.items, 1, rates.count)};
    vector_push(&curve->points, point);
    vector_free(&rates);
}

void rate_curve_read(struct rate_curve *curve, const struct cells *runs, const char *server) {
    curve->points.count = 0;
    int64_t clients = next_clients(curve, runs, server, 0);
    while (clients != INT64_MAX) {
        read_point(curve, runs, server, clients);
        clients = next_clients(curve, runs, server, clients);
    }
}

double rate_curve_at(const struct rate_curve *curve, int64_t clients) {
    for (size_t i = 0; i < curve->points.count; i++) {
        if (curve->points.items[i].clients == clients) {
            return curve->points.items[i].measured;
        }
    }
    return 0;
}

static void add_rows(const struct rate_curve *curve, struct text *data) {
    for (size_t i = 0; i < curve->points.count; i++) {
        const struct rate_point *point = &curve->points.items[i];
        text_add(data, "%s,%" PRId64 ",%.1f,", curve->name, point->clients, point->measured);
        if (point->simulated > 0) {
            text_add(data, "%.1f", point->simulated);
        }
        text_add(data, "\n");
    }
}

/* Plots the measurements as points, and the simulation as a line of the same colour. */
static void add_plots(const struct rate_curve *curve, int kind, struct text *script) {
    if (curve->points.count == 0) {
        return;
    }

    int colour = kind + 1;
    text_add(script, "data using 2:(strcol(1) eq '%s' ? $3 : NaN) pointtype 7 linecolor %d title '%s', ", curve->name,
             colour, kinds[kind].label);
    if (curve->points.items[0].simulated > 0) {
        text_add(script, "data using 2:(strcol(1) eq '%s' ? $4 : NaN) with lines linewidth 2 linecolor %d notitle, ",
                 curve->name, colour);
    }
}

void rate_curve_draw(const struct rate_curve *curves, const char *folder) {
    SCOPED_TEXT(script);
    SCOPED_TEXT(data);
    struct canvas canvas = picture_canvas(&(struct picture_style){0});
    picture_head(&canvas, "fit", "fit", &script);
    text_add(&data, "variant,clients,measured,simulated\n");
    text_add(&script, "set title 'The calibration: points are measured, and lines are fitted to them' font bold\n"
                      "set logscale x 2\nset logscale y\nset border 3\nset tics nomirror\nset key outside\n"
                      "set xlabel 'clients'\nset ylabel 'transactions per second'\nplot [0.8:160] ");

    for (int kind = RATE_OWN; kind >= 0; kind--) {
        add_rows(&curves[kind], &data);
        add_plots(&curves[kind], kind, &script);
    }
    text_add(&script, "\n");

    if (picture_write(folder, "fit.csv", &data) && picture_write_script(folder, "fit.gp", &script)) {
        picture_draw(&(struct picture_job){.program = PICTURE_GNUPLOT,
                                           .folder = folder,
                                           .name = "fit",
                                           .format = "svg",
                                           .again = "gnuplot fit.gp, in that folder"});
    }
}

void rate_curve_free(struct rate_curve *curve) {
    if (curve->experiment != NULL) {
        point_free(&curve->setting);
    }
    experiment_free(curve->experiment);
    vector_free(&curve->points);
    *curve = (struct rate_curve){0};
}
