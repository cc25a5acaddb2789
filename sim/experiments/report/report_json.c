#include "sim/experiments/report/report_json.h"

#include <math.h>
#include <string.h>

#include "sim/experiments/csv/rows.h"
#include "sim/system/jsonout.h"

static json_t *cell_value(const char *column, const char *cell) {
    if (*cell == '\0') {
        return json_null();
    }

    /* A digest or the name of a variant may look like a number. */
    bool is_name =
        strcmp(column, "algorithm") == 0 || strcmp(column, "compared_to") == 0 || strcmp(column, "digest") == 0;
    double number = rows_value(cell);
    if (is_name || !isfinite(number)) {
        return jsonout_string(cell);
    }

    int64_t integer;
    return text_parse_integer(cell, &integer) ? json_integer(integer) : json_real(number);
}

static json_t *row_of(const struct cells *file, size_t row, size_t width) {
    json_t *object = json_object();
    for (size_t column = 0; column < width; column++) {
        const char *name = cells_at(file, 0, column);
        json_object_set_new(object, name, cell_value(name, cells_at(file, row, column)));
    }
    return object;
}

/* Prints the first `width` columns. Only one row at a time is held as JSON, because a sweep can have a million. */
static void print_rows(const char *field, const struct cells *file, size_t width) {
    printf(", \"%s\": [", field);
    for (size_t row = 1; row < file->rows; row++) {
        json_t *object = row_of(file, row, width);
        fputs(row > 1 ? ", " : "", stdout);
        json_dumpf(object, stdout, JSONOUT_FLAGS);
        json_decref(object);
    }
    putchar(']');
}

/* Each object has the columns that identify the point, and says what limits its throughput. */
static json_t *limits_of(const struct report_folder *folder) {
    const struct cells *summary = &folder->analysis->summary.cells;
    struct bottlenecks bottlenecks = analysis_bottlenecks(folder->analysis, bottlenecks_load_key(summary));
    json_t *limits = json_array();
    for (size_t i = 0; i < bottlenecks.curves.count; i++) {
        const struct bottleneck_curve *curve = &bottlenecks.curves.items[i];
        json_t *object = row_of(summary, curve->row, cells_keys(summary));
        SCOPED_TEXT(sentence);
        double share = curve->bottleneck.share;
        bottleneck_add_sentence(&curve->bottleneck, &curve->bottleneck, &sentence);

        json_object_set_new(object, "limit", json_string(bottleneck_words[curve->bottleneck.cause].key));
        json_object_set_new(object, "share", isnan(share) ? json_null() : json_real(round(1e4 * share) / 1e4));
        json_object_set_new(object, "sentence", jsonout_string(text_string(&sentence)));
        json_array_append_new(limits, object);
    }
    bottlenecks_free(&bottlenecks);
    return limits;
}

static void print_facts(const struct report_folder *folder) {
    const struct stored_manifest *manifest = &folder->analysis->manifest;
    SCOPED_TEXT(warnings);
    text_add(&warnings, "%s", text_string(&folder->analysis->caveats));
    for (size_t i = 0; i < folder->analysis->notes.count; i++) {
        const struct note *note = &folder->analysis->notes.items[i];
        if (note_is_on_numbers(note)) {
            text_add(&warnings, "%s\n", text_string(&note->sentence));
        }
    }

    json_t *facts =
        json_pack("{ss ss so sI sI so}", "title", manifest->title, "command", manifest->command, "folder",
                  jsonout_string(folder->analysis->path), "runs", (json_int_t)manifest->runs, "runs_finished",
                  (json_int_t)manifest->runs_finished, "warnings", jsonout_lines(text_string(&warnings)));
    json_object_set_new(facts, "notes", notes_json(&folder->analysis->notes));
    SCOPED_TEXT(finding);
    finding_add(folder->analysis, (struct finding_view){0}, &finding);
    json_object_set_new(facts, "finding", finding.length > 0 ? jsonout_string(finding.bytes) : json_null());
    json_object_set_new(facts, "limits", limits_of(folder));
    if (manifest_is_measured(manifest)) {
        json_object_set(facts, "measured", manifest->measured.object);
    }
    if (manifest->verdict != NULL) {
        json_object_set(facts, "verdict", manifest->verdict);
    }

    json_dumpf(facts, stdout, JSON_EMBED);
    json_decref(facts);
}

void report_json_print(const struct report_folder *folder) {
    putchar('{');
    print_facts(folder);
    print_rows("points", &folder->table.cells, cells_column(&folder->table.cells, SUMMARY_STARVATION) + 1);
    print_rows("comparisons", &folder->analysis->compare.cells, folder->analysis->compare.cells.width);
    if (manifest_is_measured(&folder->analysis->manifest)) {
        print_rows("simulated_points", &folder->analysis->prediction.cells, folder->analysis->prediction.cells.width);
    }
    if (folder->analysis->recovery.cells.rows > 0) {
        print_rows("recovery", &folder->analysis->recovery.cells, folder->analysis->recovery.cells.width);
    }
    puts("}");
}
