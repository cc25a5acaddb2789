/* rows_waits.c - the rows of waits.csv: the statements and rows that cause waits and aborts (blame.h). */
#include "sim/experiments/csv/rows.h"

const char *const rows_waits_words[BLAME_WORDS] = {"place",           "statement", "other_place",
                                                   "other_statement", "cause",     "type"};

void rows_waits_header(const char *const *axes, size_t axis_count, struct text *row) {
    rows_place_header(axes, axis_count, row);
    rows_cell(row, "kind");
    for (int i = 0; i < BLAME_TYPE; i++) {
        rows_cell(row, rows_waits_words[i]);
    }
    text_add(row, ",count,wait_ms,share,%s\n", rows_waits_words[BLAME_TYPE]);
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
