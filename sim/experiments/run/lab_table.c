/* lab_table.c - prints the results of a finished experiment. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/text/terminal.h"
#include "sim/core/cc/product.h"
#include "sim/experiments/report/report_types.h"
#include "sim/experiments/report/report_waits.h"
#include "sim/experiments/results/ceiling.h"
#include "sim/experiments/run/lab_private.h"
#include "sim/experiments/table/summary_table.h"

static void print_beside_table(const char *words, size_t indent) {
    SCOPED_TEXT(wrapped);
    terminal_add_wrapped(&wrapped, words, indent, summary_width());
    fputs(text_string(&wrapped), stdout);
}

/* Adds a line such as `postgres: PostgreSQL at READ COMMITTED; innodb-rr: MariaDB`, if the table shows a product. */
static void add_products(const struct lab *lab, struct text *out) {
    SCOPED_TEXT(all);
    SCOPED_TEXT(one);
    for (size_t i = 0; i < lab->facts->points && i < RESULTS_REPORT_POINTS; i++) {
        struct point point;
        experiment_point(lab->experiment, i, &point);
        text_clear(&one);
        text_add(&one, " %s: ", point.algorithm);
        product_describe(point.spec.algorithm, point.algorithm_options, &one);
        text_add(&one, ";");
        if (product_name(point.spec.algorithm, NULL) != NULL && strstr(text_string(&all), one.bytes) == NULL) {
            text_add(&all, "%s", one.bytes);
        }
        point_free(&point);
    }
    if (all.length > 0) {
        text_add(out, "%.*s\n", (int)all.length - 2, all.bytes + 1);
    }
}

/* Prints the title and a line such as `5 replications of 100 s after 20 s of warm-up, seed 1`. */
static void print_method(const struct lab *lab) {
    const struct experiment_facts *facts = lab->facts;
    uint32_t least = UINT32_MAX, most = 0;
    for (size_t i = 0; i < facts->points; i++) {
        least = lab->points[i].wanted < least ? lab->points[i].wanted : least;
        most = lab->points[i].wanted > most ? lab->points[i].wanted : most;
    }
    SCOPED_TEXT(out);
    text_add(&out, "%s\n%s, ", facts->title, lab->workload);
    summary_add_method(facts, least, most, &out);
    text_add(&out, "%s%s\n", most > 1 || facts->batches > 0 ? "; +- half the 95% confidence interval" : "",
             most == 1 && facts->batches > 0 ? ", from batches" : "");
    if (lab->request->server != NULL) {
        const struct manifest_measured *measured = &lab->request->server->facts;
        text_add(&out, "measured on %s%s\n", measured->server,
                 measured->has_existing_tables ? ", in existing tables" : "");
        if (measured->no_prediction != NULL) {
            text_add(&out, "no prediction: %s\n", measured->no_prediction);
        }
    } else {
        add_products(lab, &out);
    }
    text_add(&out, "\n");
    print_beside_table(text_string(&out), 0);
}

static int by_value(const void *left, const void *right) {
    double a = *(const double *)left, b = *(const double *)right;
    return (a > b) - (a < b);
}

/* Prints how much pairing the runs has narrowed the confidence intervals. */
static void print_narrower(struct lab *lab) {
    double *factors = lab->results.narrower.items;
    size_t count = lab->results.narrower.count;
    const struct lab_server *server = lab->request->server;
    bool has_same_transactions = server == NULL || !server->facts.has_existing_tables;
    if (count > 0 && has_same_transactions && !lab->request->verdict.compares_versions) {
        qsort(factors, count, sizeof *factors, by_value);
        double median = factors[count / 2];
        SCOPED_TEXT(out);
        text_add(&out,
                 "against %s: the difference in throughput, from pairs of runs with the same transactions. Without "
                 "pairing, the intervals would be %.3g times as wide (median of %zu points).\n\n",
                 lab->facts->compare, median, count);
        print_beside_table(text_string(&out), 2);
    }
}

static void print_causes(const struct lab *lab) {
    SCOPED_TEXT(path);
    SCOPED_TEXT(out);
    const struct cells *summary = &lab->results.report.cells;
    struct csv waits = {0};
    text_add(&path, "%s/%s", lab->folder, results_table_names[OUTCOME_WAITS]);
    char *content = results_have(&lab->results, OUTCOME_WAITS) ? outfile_load(path.bytes) : NULL;
    if (content == NULL || csv_parse(&waits, content, path.bytes)) {
        ceilings_add_wrapped(&(struct ceiling_source){lab->experiment, summary, &waits.cells}, &out);
        report_waits_add_lines(summary, &waits.cells, summary_width(), &out);
    }
    fputs(text_string(&out), stdout);
    csv_free(&waits);
    mem_free(content);
}

static void print_files(const struct lab *lab) {
    for (int i = 0; i < OUTCOME_TABLES; i++) {
        if (results_have(&lab->results, (enum outcome_table)i)) {
            printf("%s/%s\n", lab->folder, results_table_names[i]);
        }
    }
    if (lab->facts->compare != NULL) {
        printf("%s/compare.csv\n", lab->folder);
    }
    if (lab->results.prediction.path != NULL) {
        printf("%s\n", lab->results.prediction.path);
    }
    printf("%s/summary.csv\n%s/manifest.json\n", lab->folder, lab->folder);
}

static void add_types(const struct lab *lab, struct text *out) {
    const char *path = lab->results.tables[OUTCOME_TYPES].path;
    char *content = path != NULL && strcmp(lab->workload, "sql") == 0 ? outfile_load(path) : NULL;
    struct csv types = {0};
    if (content != NULL && csv_parse(&types, content, path)) {
        report_types_add_lines(&types.cells, &lab->results.report.cells, false, out);
    }
    csv_free(&types);
    mem_free(content);
}

static void print_simulated(const struct lab *lab) {
    SCOPED_TEXT(table);
    if (advice_add_failed_test(lab->facts, &table)) {
        print_beside_table(table.bytes, 0);
        text_clear(&table);
        text_add(&table, "\n");
    }
    summary_add(&lab->results.report.cells, false, &table);
    add_types(lab, &table);
    fputs(text_string(&table), stdout);
    if (lab->facts->points > RESULTS_REPORT_POINTS) {
        printf("... and %zu points more\n", lab->facts->points - RESULTS_REPORT_POINTS);
    }
    print_causes(lab);
    if (lab->verdict.lines.length > 0) {
        printf("\n%s", lab->verdict.lines.bytes);
    }
}

/* The table of a measurement comes from its folder, which also holds the prediction. */
static enum lab_exit print_summary(struct lab *lab) {
    enum lab_exit end = LAB_DONE;
    print_method(lab);
    if (lab->facts->is_live) {
        end = report_export(lab->folder, &(struct export_request){.format = EXPORT_TEXT});
    } else {
        print_simulated(lab);
    }
    printf("\n");
    print_narrower(lab);
    print_files(lab);
    return end;
}

enum lab_exit lab_print_table(struct lab *lab) {
    const struct export_request *table = &lab->request->table;
    if ((table->format == EXPORT_NONE ? print_summary(lab) : report_export(lab->folder, table)) != LAB_DONE) {
        return LAB_INCOMPLETE;
    }
    /* Flush the table first, so that the warnings follow it if both streams go to one log. */
    int error = fflush(stdout) != 0 ? errno : 0;
    advice_print(&lab->results.advice, lab->experiment, stderr);
    if (error != 0 && error != EPIPE) {
        fprintf(stderr, "ccsim: standard output: %s; the files are in %s\n", strerror(error), lab->folder);
        return LAB_INCOMPLETE;
    }
    return LAB_DONE;
}
