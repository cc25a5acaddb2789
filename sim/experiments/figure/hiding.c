#include "sim/experiments/figure/hiding.h"

#include "sim/experiments/config/selection.h"

static const char separators[] = ", \t\n";

static bool list_has(const char *list, const char *word, size_t length) {
    for (const char *at = list; *at != '\0'; at += strspn(at, separators)) {
        size_t its_length = strcspn(at, separators);
        if (its_length == length && strncmp(at, word, length) == 0) {
            return true;
        }
        at += its_length;
    }
    return false;
}

bool hiding_has_metric(const struct figure *figure, const char *metric) {
    return figure->hide != NULL && list_has(figure->hide, metric, strlen(metric));
}

static bool select_values(const struct figure *figure, const struct cells *data, struct selection *selection,
                          struct text *error) {
    if (figure->hide == NULL || data->rows == 0) {
        return true;
    }

    SCOPED_TEXT(values);
    text_add(&values, "%s", figure->hide);
    for (char *at = values.bytes; *at != '\0'; at += strspn(at, separators)) {
        size_t length = strcspn(at, separators);
        bool is_metric = figure->kind != FIGURE_MAP && list_has(figure->y, at, length);
        if (is_metric) {
            memset(at, ' ', length);
        }
        at += length;
    }
    return selection_add(selection, data, values.bytes, error);
}

bool hiding_check(const struct figure *figure, const struct cells *data, struct text *error) {
    struct selection selection = {0};
    bool good = select_values(figure, data, &selection, error);
    vector_free(&selection.terms);
    return good;
}

bool *hiding_find_rows(const struct figure *figure, const struct cells *data) {
    struct selection selection = {0};
    SCOPED_TEXT(ignored_error); /* `only` may have removed a hidden value */
    select_values(figure, data, &selection, &ignored_error);

    bool *hidden = mem_new(data->rows + 1, sizeof *hidden);
    for (size_t row = 1; row < data->rows; row++) {
        hidden[row] = selection.terms.count > 0 && selection_has(&selection, data, row);
    }
    vector_free(&selection.terms);
    return hidden;
}
