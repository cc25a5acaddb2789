#include "sim/experiments/analysis/point_rows.h"

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/table/summary_table.h"

/* Returns the means of each transaction type, and sets `*count`. Free the array with mem_free. */
static struct mark_type *types_average(const struct cells *types, size_t *count) {
    size_t column = cells_column(types, "type");
    *count = 0;
    bool lacks_column = column == types->width;
    if (lacks_column) {
        return NULL;
    }

    struct mark_type *means = mem_new(types->rows, sizeof *means);
    double *runs = mem_new(types->rows, sizeof *runs);
    /* Number the distinct values of this one column from 0 on. `means` holds sums until the division below. */
    size_t *type_of_row = cells_number_values(types, &column, 1);
    for (size_t row = 1; row < types->rows; row++) {
        struct mark_type *sum = &means[type_of_row[row]];
        if (sum->name == NULL) {
            sum->name = cells_at(types, row, column);
            (*count)++;
        }

        struct cells_row run = {types, row};
        sum->ended += cells_read_value(&run, "commits") + cells_read_value(&run, "rollbacks");
        sum->aborts += cells_read_value(&run, "aborts");
        sum->waits += cells_read_value(&run, "waits");
        runs[type_of_row[row]]++;
    }

    for (size_t i = 0; i < *count; i++) {
        means[i].ended /= runs[i];
        means[i].aborts /= runs[i];
        means[i].waits /= runs[i];
    }
    mem_free(type_of_row);
    mem_free(runs);
    return means;
}

struct shortfall_evidence mark_shortfall_evidence(const struct cells *runs, const struct cells *types) {
    struct shortfall_evidence evidence = {.is_burst = runs->rows > 1 && !cells_are_empty(runs, "burst_s")};
    const struct cells *file = types->rows > 1 ? types : runs;
    for (size_t row = 1; row < file->rows; row++) {
        shortfall_add_row(&evidence, cells_named(file, row, "type"), cells_read_value, &(struct cells_row){file, row});
    }
    return evidence;
}

/* Giving up has a mark of its own, because it does not inflate the throughput. */
static bool has_shortfall(const struct cells *runs, const struct cells *types, const struct blames *blames) {
    struct shortfall_evidence evidence = mark_shortfall_evidence(runs, types);
    evidence.blames = blames;
    enum shortfall_kind kind = shortfall_judge(&evidence, NULL).kind;
    vector_free(&evidence.types);
    return kind != SHORTFALL_NONE && kind != SHORTFALL_GAVE_UP;
}

/* A short round has few commits at a slow point. That matters only if the error exceeds the accuracy of the method. */
static bool is_usual_in_short_rounds(const struct mark *mark, const struct experiment *experiment) {
    const double error_max = 0.2;
    return experiment_facts(experiment)->fit_cost != FIT_COST_NONE && mark_is_short(mark->kind) &&
           mark->severity <= error_max;
}

void mark_point(struct advice_point *point, const struct experiment *experiment, const struct cells *runs,
                const struct cells *types, const struct blames *blames) {
    struct mark_evidence evidence = {.read = cells_read_value, .means = &point->means};
    struct point settings = {0};
    bool is_known_point = point->number != SIZE_MAX;
    if (is_known_point) {
        experiment_point(experiment, point->number, &settings);
        evidence.spec = &settings.spec;
    }

    /* The evidence takes each run as an opaque pointer for its reader. Row 0 is the header. */
    struct cells_row *rows = mem_new(runs->rows + 1, sizeof *rows);
    const void **addresses = mem_new(runs->rows + 1, sizeof *addresses);
    for (size_t row = 1; row < runs->rows; row++) {
        rows[row] = (struct cells_row){runs, row};
        addresses[evidence.run_count++] = &rows[row];
    }
    evidence.runs = addresses;
    struct mark_type *type_means = types_average(types, &evidence.type_count);
    evidence.types = type_means;
    evidence.has_shortfall = has_shortfall(runs, types, blames);
    if (blames == NULL) {
        const char *mark = cells_named(point->means.file, point->means.row, SUMMARY_STARVATION);
        evidence.has_shortfall |= strstr(mark, mark_fact(MARK_SHORTFALL)) != NULL;
    }

    point->mark = mark_judge(&evidence);
    if (is_known_point && is_usual_in_short_rounds(&point->mark, experiment)) {
        point->mark = (struct mark){.kind = MARK_NONE};
    }

    mem_free(type_means);
    mem_free(addresses);
    mem_free(rows);
    if (evidence.spec != NULL) {
        point_free(&settings);
    }
}
