/* selection.c - finds the axis and the cell that each word of a selection means. */
#include "sim/experiments/config/selection.h"

#include <math.h>
#include <string.h>
#include <strings.h>

#include "sim/experiments/config/short_key.h"
#include "sim/experiments/csv/rows.h"

/* Whether the cell holds the value as a config spells it. Cells have times in ms, and shares as fractions. */
static bool is_value(const char *cell, const char *word) {
    double number = 0;
    int64_t ns = 0;
    if (strcasecmp(cell, word) == 0 || (strcmp(cell, "inf") == 0 && strcasecmp(word, "unlimited") == 0)) {
        return true;
    }
    if (!text_parse_number(word, &number) && !text_parse_share(word, &number)) {
        number = text_parse_duration(word, &ns) ? (double)ns / 1e6 : (double)NAN;
    }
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

/* Returns the number of axes that have the value. `key` restricts the search unless it is NULL. */
static size_t term_find(const struct cells *data, const char *key, const char *word, struct selection_term *term) {
    size_t found = 0;
    for (size_t column = 0; data->rows > 0 && column < data->width; column++) {
        const char *name = cells_at(data, 0, column);
        if (strcmp(name, "replications") == 0 || strcmp(name, "replication") == 0) {
            break;
        }
        bool is_meant = key == NULL || names_column(data, key, name);
        for (size_t row = 1; is_meant && row < data->rows; row++) {
            if (is_value(cells_at(data, row, column), word)) {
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
    char *word = *rest, *at = word;
    for (int depth = 0; *at != '\0' && (depth > 0 || strchr(", \t\n", *at) == NULL); at++) {
        depth += (*at == '(') - (*at == ')');
    }
    *rest = *at != '\0' ? at + 1 : NULL;
    *at = '\0';
    return word;
}

/* Turns `key = value` into `key=value`. */
static void close_up_equals(char *words) {
    char *out = words;
    for (const char *at = words; *at != '\0'; at++) {
        bool is_beside = at[strspn(at, " \t")] == '=' || (out > words && out[-1] == '=');
        if (!is_beside || (*at != ' ' && *at != '\t')) {
            *out++ = *at;
        }
    }
    *out = '\0';
}

bool selection_add(struct selection *selection, const struct cells *data, const char *words, struct text *error) {
    char *copy = mem_string(words);
    close_up_equals(copy);
    const char *key = NULL;
    bool good = true;
    for (char *rest = copy; rest != NULL;) {
        char *word = word_cut(&rest);
        bool has_key = strchr(word, '=') != NULL;
        key = has_key ? strsep(&word, "=") : key;
        struct selection_term term = {0};
        size_t found = *word != '\0' ? term_find(data, key, word, &term) : 0;
        if (found == 0 && !has_key && *word != '\0') {
            found = term_find(data, NULL, word, &term);
        }
        if (found == 1) {
            vector_push(&selection->terms, term);
        } else if (good && (has_key || *word != '\0')) {
            text_add(error,
                     found > 1 ? "several axes have the value `%s%s%s`: write section.key=VALUE"
                               : "no point has `%s%s%s`",
                     has_key ? key : "", has_key ? "=" : "", word);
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

bool selection_has(const struct selection *selection, const struct cells *data, size_t row) {
    const struct selection_term *terms = selection->terms.items;
    bool has = true;
    for (size_t i = 0; has && i < selection->terms.count; i++) {
        size_t column = terms[i].column;
        has = false;
        for (size_t k = 0; column < data->width && k < selection->terms.count; k++) {
            has |= terms[k].column == column && strcmp(cells_at(data, row, column), terms[k].cell) == 0;
        }
    }
    return has;
}
