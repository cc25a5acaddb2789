/* selection.c - finds the axis and the cell that each word of a selection means. */
#include "sim/experiments/config/selection.h"

#include <math.h>
#include <string.h>
#include <strings.h>

#include "sim/experiments/config/short_key.h"
#include "sim/experiments/csv/rows.h"

/* Returns the word's number as a cell would have it, or NaN. Cells have times in ms, and shares as fractions. */
static double number_of(const char *word) {
    double number = 0;
    if (text_parse_number(word, &number) || text_parse_share(word, &number)) {
        return number;
    }
    int64_t ns = 0;
    if (text_parse_duration(word, &ns)) {
        return (double)ns / 1e6;
    }
    return (double)NAN;
}

bool selection_is_value(const char *cell, const char *word) {
    bool is_unlimited = strcmp(cell, "inf") == 0 && strcasecmp(word, "unlimited") == 0;
    if (is_unlimited || strcasecmp(cell, word) == 0) {
        return true;
    }
    double number = number_of(word);
    return fabs(rows_value(cell) - number) <= 1e-9 * fabs(number);
}

/* A column's own name takes precedence over an alias: `connections` is system.connections if that is an axis. */
static bool names_column(const struct cells *data, const char *key, const char *name) {
    for (size_t column = 0; column < cells_keys(data); column++) {
        if (short_key_is_name(key, cells_at(data, 0, column))) {
            return short_key_is_name(key, name);
        }
    }
    return short_key_describes(key, name);
}

/* Returns the column's largest number, or NULL if it has none. */
static const char *largest_cell(const struct cells *data, size_t column) {
    const char *largest = NULL;
    for (size_t row = 1; row < data->rows; row++) {
        double value = rows_value(cells_at(data, row, column));
        if (!isnan(value) && (largest == NULL || value > rows_value(largest))) {
            largest = cells_at(data, row, column);
        }
    }
    return largest;
}

/* Returns the number of axes that have the value `word`, and sets *term to the last match. `key` restricts the
 * search unless it is NULL. */
static size_t term_find(const struct cells *data, const char *key, const char *word, struct selection_term *term) {
    if (data->rows == 0 || *word == '\0') {
        return 0;
    }

    size_t found = 0;
    for (size_t column = 0; column < data->width; column++) {
        const char *name = cells_at(data, 0, column);
        bool is_after_axes = strcmp(name, "replications") == 0 || strcmp(name, "replication") == 0;
        if (is_after_axes) {
            break;
        }
        if (key != NULL && !names_column(data, key, name)) {
            continue;
        }

        const char *largest = key != NULL && strcmp(word, "max") == 0 ? largest_cell(data, column) : NULL;
        for (size_t row = 1; row < data->rows; row++) {
            if (selection_is_value(cells_at(data, row, column), largest != NULL ? largest : word)) {
                *term = (struct selection_term){column, cells_at(data, row, column)};
                found++;
                break;
            }
        }
    }
    return found;
}

/* Cuts off the next word, which may be empty. A blank or comma inside brackets belongs to the word. */
static char *word_cut(char **rest) {
    char *word = *rest;
    char *at = word;
    for (int depth = 0; *at != '\0'; at++) {
        if (depth <= 0 && strchr(", \t\n", *at) != NULL) {
            break;
        }
        if (*at == '(') {
            depth++;
        } else if (*at == ')') {
            depth--;
        }
    }

    *rest = *at != '\0' ? at + 1 : NULL;
    *at = '\0';
    return word;
}

/* Turns `key = value` into `key=value`. */
static void close_up_equals(char *words) {
    char *out = words;
    for (const char *at = words; *at != '\0'; at++) {
        if (*at == ' ' || *at == '\t') {
            bool precedes_equals = at[strspn(at, " \t")] == '=';
            bool follows_equals = out > words && out[-1] == '=';
            if (precedes_equals || follows_equals) {
                continue;
            }
        }
        *out++ = *at;
    }
    *out = '\0';
}

/* Reports a value that no axis has, or that several have. `key` is NULL if the user wrote none before the value. */
static void report_value(const char *key, const char *value, size_t axes, struct text *error) {
    SCOPED_TEXT(typed);
    if (key != NULL) {
        text_add(&typed, "%s=", key);
    }
    text_add(&typed, "%s", value);

    if (axes > 1) {
        text_add(error, "several axes have the value `%s`: write section.key=VALUE", typed.bytes);
    } else {
        text_add(error, "no point has `%s`", typed.bytes);
    }
}

/* Adds a term for each value in a list such as `occ, cpus=4,8`. Returns false if a value is not on exactly one
 * axis. The other values are still added. */
bool selection_add(struct selection *selection, const struct cells *data, const char *words, struct text *error) {
    char *copy = mem_string(words);
    close_up_equals(copy);

    const char *key = NULL;
    bool good = true;
    for (char *rest = copy; rest != NULL;) {
        char *word = word_cut(&rest);
        if (*word == '\0') {
            continue;
        }
        bool has_key = strchr(word, '=') != NULL;
        if (has_key) {
            key = strsep(&word, "=");
        }

        /* A value without a key is sought under the previous key, as in `cpus=4,8`, and then on all axes. */
        struct selection_term term = {0};
        size_t matching_axes = term_find(data, key, word, &term);
        if (matching_axes == 0 && !has_key) {
            matching_axes = term_find(data, /* key */ NULL, word, &term);
        }

        if (matching_axes == 1) {
            vector_push(&selection->terms, term);
        } else if (good) { /* only the first mistake is reported */
            report_value(has_key ? key : NULL, word, matching_axes, error);
            good = false;
        }
    }

    mem_free(copy);
    return good;
}

bool selection_mentions(const struct selection *selection, size_t column) {
    for (size_t i = 0; i < selection->terms.count; i++) {
        if (selection->terms.items[i].column == column) {
            return true;
        }
    }
    return false;
}

static bool has_term(const struct selection *selection, size_t column, const char *cell) {
    for (size_t i = 0; i < selection->terms.count; i++) {
        const struct selection_term *term = &selection->terms.items[i];
        if (term->column == column && strcmp(term->cell, cell) == 0) {
            return true;
        }
    }
    return false;
}

bool selection_has(const struct selection *selection, const struct cells *data, size_t row) {
    for (size_t i = 0; i < selection->terms.count; i++) {
        size_t column = selection->terms.items[i].column;
        if (column >= data->width || !has_term(selection, column, cells_at(data, row, column))) {
            return false;
        }
    }
    return true;
}

struct cells selection_rows(const struct selection *selection, const struct cells *all) {
    struct cells data = {.cells = mem_new(all->rows * all->width + 1, sizeof *data.cells), .width = all->width};
    for (size_t row = 0; row < all->rows; row++) {
        if (row == 0 || selection_has(selection, all, row)) {
            memcpy(&data.cells[data.rows * data.width], &all->cells[row * all->width], all->width * sizeof *data.cells);
            data.rows++;
        }
    }

    if (data.rows == 1 && all->rows > 1) {
        data.rows = 0;
    }
    return data;
}
