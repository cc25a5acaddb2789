/* rows_waits.c - the rows of waits.csv: the statements and rows that cause waits and aborts (blame.h). */
#include <math.h>
#include <string.h>

#include "sim/experiments/csv/cells.h"
#include "sim/experiments/csv/rows.h"

static const char *const text_columns[BLAME_WORDS] = {"place",           "statement", "other_place",
                                                      "other_statement", "cause",     "type"};

void rows_waits_header(const char *const *axes, size_t axis_count, struct text *row) {
    rows_place_header(axes, axis_count, row);
    rows_cell(row, "kind");
    for (int i = 0; i < BLAME_TYPE; i++) {
        rows_cell(row, text_columns[i]);
    }
    text_add(row, ",count,wait_ms,share,%s\n", text_columns[BLAME_TYPE]);
}

void rows_waits_cells(const struct blames *blames, struct text *lines) {
    for (const struct blame_entry *blame = blames_next(blames, NULL); blame != NULL;
         blame = blames_next(blames, blame)) {
        SCOPED_TEXT(row);
        rows_cell(&row, blame_kind_names[blame->kind]);
        for (int i = 0; i < BLAME_TYPE; i++) {
            rows_cell(&row, blame->words[i] != NULL ? blame->words[i] : "");
        }
        rows_cell_number(&row, blame->count);
        rows_cell_number(&row, blame->wait_ns / 1e6);
        rows_cell_number(&row, blames_share(blames, blame));
        rows_cell(&row, blame->words[BLAME_TYPE] != NULL ? blame->words[BLAME_TYPE] : "");
        text_add(lines, "%s\n", text_string(&row));
    }
}

static void add_blame(struct blames *blames, enum blame_kind kind, const struct cells *waits, size_t row) {
    const char *words[BLAME_WORDS];
    for (int i = 0; i < BLAME_WORDS; i++) {
        words[i] = cells_named(waits, row, text_columns[i]);
    }

    /* fmax turns the NaN of an empty cell into 0. */
    double count = fmax(rows_value(cells_named(waits, row, "count")), 0);
    double wait_ns = 1e6 * fmax(rows_value(cells_named(waits, row, "wait_ms")), 0);
    blames_add(blames, kind, words, count, wait_ns);
}

struct blames rows_waits_blames(const struct cells *summary, size_t point, const struct cells *waits) {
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
