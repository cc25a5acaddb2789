#include "sim/experiments/csv/cells.h"

#include <string.h>

#include "sim/core/base/hash_table.h"
#include "sim/core/base/text/text.h"
#include "sim/experiments/csv/rows.h"

size_t cells_column(const struct cells *data, const char *name) {
    size_t column = 0;
    while (column < data->width && strcmp(cells_at(data, 0, column), name) != 0) {
        column++;
    }
    return column;
}

const char *cells_named(const struct cells *data, size_t row, const char *name) {
    size_t column = cells_column(data, name);
    return column < data->width ? cells_at(data, row, column) : "";
}

double cells_number(const struct cells *data, size_t row, size_t column) {
    return rows_value(column < data->width ? cells_at(data, row, column) : "");
}

bool cells_are_empty(const struct cells *data, const char *name) {
    size_t column = cells_column(data, name);
    if (column == data->width) {
        return true;
    }
    for (size_t row = 1; row < data->rows; row++) {
        if (cells_at(data, row, column)[0] != '\0') {
            return false;
        }
    }
    return true;
}

bool cells_vary(const struct cells *data, size_t column) {
    for (size_t row = 2; row < data->rows && column < data->width; row++) {
        if (strcmp(cells_at(data, row, column), cells_at(data, 1, column)) != 0) {
            return true;
        }
    }
    return false;
}

double cells_read_value(const void *row, const char *name) {
    const struct cells_row *at = row;
    return rows_value(cells_named(at->file, at->row, name));
}

int cells_compare_points(const struct cells *a, size_t a_row, const struct cells *b, size_t b_row, size_t keys) {
    for (size_t column = 0; column < keys; column++) {
        int order = strcmp(cells_at(a, a_row, column), cells_at(b, b_row, column));
        if (order != 0) {
            return order;
        }
    }
    return 0;
}

bool cells_same_point(const struct cells *a, size_t a_row, const struct cells *b, size_t b_row, size_t keys) {
    return keys <= a->width && cells_compare_points(a, a_row, b, b_row, keys) == 0;
}

size_t cells_find_point(const struct cells *file, const struct cells *summary, size_t row) {
    size_t keys = cells_keys(summary);
    size_t found = 0;
    while (found < file->rows && !cells_same_point(file, found, summary, row, keys)) {
        found++;
    }
    return found;
}

struct cells_value {
    struct text key; /* the cells, each with its terminator */
    UT_hash_handle hh;
};

/* Gives rows the same number if they agree in the columns: the cells a, b, a, c get 0, 1, 0, 2. */
size_t *cells_number_values(const struct cells *data, const size_t *columns, size_t count) {
    size_t *numbers = mem_new(data->rows + 1, sizeof *numbers);
    if (count == 0) {
        return numbers;
    }

    struct cells_value *values = mem_new(data->rows + 1, sizeof *values);
    struct cells_value *index = NULL;
    size_t distinct = 0;
    for (size_t row = 1; row < data->rows; row++) {
        /* The row's key is built in the first unused item, and stays there if it is new. */
        struct cells_value *value = &values[distinct];
        text_clear(&value->key);
        for (size_t i = 0; i < count; i++) {
            const char *cell = cells_at(data, row, columns[i]);
            text_add_bytes(&value->key, cell, strlen(cell) + 1); /* the terminator separates the cells */
        }

        struct cells_value *found;
        HASH_FIND(hh, index, value->key.bytes, (unsigned)value->key.length, found);
        if (found == NULL) {
            HASH_ADD_KEYPTR(hh, index, value->key.bytes, (unsigned)value->key.length, value);
            found = value;
            distinct++;
        }
        numbers[row] = (size_t)(found - values);
    }

    HASH_CLEAR(hh, index);
    for (size_t i = 0; i <= distinct; i++) { /* the first unused item may hold a key too */
        text_free(&values[i].key);
    }
    mem_free(values);
    return numbers;
}

bool cells_follow(const struct cells *data, size_t column, size_t leader) {
    size_t *alone = cells_number_values(data, &leader, 1);
    size_t *together = cells_number_values(data, (size_t[]){leader, column}, 2);
    bool follows = true;
    for (size_t row = 1; row < data->rows && follows; row++) {
        follows = alone[row] == together[row];
    }
    mem_free(alone);
    mem_free(together);
    return follows;
}
