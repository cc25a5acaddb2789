#include "sim/experiments/report/report_types.h"

#include <string.h>

#include "sim/experiments/analysis/type_summary.h"
#include "sim/experiments/old_formats/old_wait.h"
#include "sim/experiments/report/markup.h"

static bool has_own_types(const struct cells *types) {
    const char *workload = types->rows > 1 ? cells_named(types, 1, "workload") : "";
    return strcmp(workload, "sql") == 0 || strcmp(workload, "mix") == 0;
}

void report_types_add_lines(const struct report_folder *folder, const struct summary_brief *brief, struct text *out) {
    const struct cells *types = &folder->analysis->types.cells;
    struct csv summary = {0};
    if (has_own_types(types) && type_summary_make(types, &folder->table.cells, &summary)) {
        text_add(out, "\nEach transaction type");
        if (manifest_is_measured(&folder->analysis->manifest)) {
            text_add(out, ", as measured");
        }
        text_add(out, ":\n");

        if (brief != NULL) {
            summary_table_add_brief(folder->analysis, &summary.cells, *brief, out);
        } else {
            const bool is_narrow = true; /* like the table of a measurement */
            summary_table_add(folder->analysis, &summary.cells, is_narrow, out);
        }
    }
    csv_free(&summary);
}

void report_types_add_html(const struct report_folder *folder, const struct summary_columns *wanted, struct text *out) {
    const struct cells *types = &folder->analysis->types.cells;
    struct summary_columns columns = {0};
    for (size_t i = 0; i < wanted->count; i++) {
        /* A half-width follows its metric, and is shown if types.csv has that metric. */
        bool is_spread = i > 0 && strstr(wanted->items[i], SUMMARY_SPREAD) != NULL;
        const char *name = old_wait_metric(types, wanted->items[i]);
        const char *metric = is_spread ? wanted->items[i - 1] : name;
        bool types_have_metric = cells_column(types, metric) < types->width;
        if (types_have_metric) {
            vector_push(&columns, name);
        }
    }

    struct csv summary = {0};
    if (has_own_types(types) && type_summary_make(types, &folder->table.cells, &summary)) {
        struct summary_table shown = summary_table_new(folder->analysis, &summary.cells, &columns);
        markup_add_table(MARKUP_HTML, &shown, "Each transaction type at the same points.", out);
        summary_table_free(&shown);
    }
    vector_free(&columns);
    csv_free(&summary);
}
