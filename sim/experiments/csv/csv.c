/* csv.c - splits, sorts and joins the cells of a CSV text that ccsim made. */
#include "sim/experiments/csv/csv.h"

#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/sort.h"
#include "sim/core/base/text/encoding.h"
#include "sim/experiments/csv/rows.h"

enum { CELLS_MAX = 2048 };

static bool split(struct csv *csv, const char *path) {
    VECTOR(char *) cells = {0};
    bool good = true;
    size_t byte_order_mark_length = encoding_mark_length(csv->content, strlen(csv->content));
    char *next = csv->content + byte_order_mark_length;
    while (next != NULL) {
        char *record[CELLS_MAX];
        size_t count;
        next = rows_split(next, record, CELLS_MAX, &count);
        bool is_header = csv->cells.rows == 0;
        if (is_header) {
            csv->cells.width = count;
        }
        csv->cells.rows++;

        if (count != csv->cells.width || count > CELLS_MAX) {
            fprintf(stderr, "ccsim: %s: record %zu has %zu cells, its header has %zu\n", path, csv->cells.rows, count,
                    csv->cells.width);
            good = false;
            break;
        }
        for (size_t i = 0; i < count; i++) {
            vector_push(&cells, record[i]);
        }
    }

    csv->cells.cells = cells.items;
    return good;
}

bool csv_parse(struct csv *csv, const char *text, const char *path) {
    *csv = (struct csv){.content = mem_string(text)};
    return split(csv, path);
}

void csv_push(struct text *content, const char *cell) { text_add_bytes(content, cell, strlen(cell) + 1); }

void csv_push_cells(struct text *content, const struct cells *file, size_t row, size_t count) {
    for (size_t column = 0; column < count; column++) {
        csv_push(content, cells_at(file, row, column));
    }
}

void csv_take(struct csv *csv, struct text *content, size_t rows) {
    VECTOR(char *) cells = {0};
    for (size_t at = 0; at < content->length; at += strlen(content->bytes + at) + 1) {
        vector_push(&cells, content->bytes + at);
    }
    CHECK(rows > 0 && cells.count % rows == 0);

    mem_free(csv->content);
    mem_free(csv->cells.cells);
    csv->content = content->bytes;
    csv->cells = (struct cells){.cells = cells.items, .width = cells.count / rows, .rows = rows};
    *content = (struct text){0};
}

void csv_add(const struct cells *cells, struct text *out) {
    for (size_t i = 0; i < cells->rows * cells->width; i++) {
        rows_quoted(out, cells->cells[i]);
        bool ends_row = (i + 1) % cells->width == 0;
        text_add_bytes(out, ends_row ? "\n" : ",", 1);
    }
}

static int compare_numbers(double a, double b) {
    if (a < b) {
        return -1;
    }
    return a > b ? 1 : 0;
}

static int by_rank(const void *left, const void *right) {
    const struct csv_rank *a = left, *b = right;
    if (a->first != b->first) {
        return compare_numbers(a->first, b->first);
    }
    return compare_numbers(a->second, b->second);
}

char **csv_sorted(const struct cells *cells, struct csv_rank *ranks) {
    sort_stable(ranks, cells->rows - 1, sizeof *ranks, by_rank);
    char **sorted = mem_new(cells->rows * cells->width, sizeof *sorted);
    for (size_t row = 0; row < cells->rows; row++) {
        size_t source = row > 0 ? ranks[row - 1].row : 0; /* the header stays first */
        memcpy(&sorted[row * cells->width], &cells->cells[source * cells->width], cells->width * sizeof *sorted);
    }
    return sorted;
}

void csv_free(struct csv *csv) {
    mem_free(csv->cells.cells);
    mem_free(csv->content);
    mem_free(csv->lines);
}
