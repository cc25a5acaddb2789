/* drawing_look.c - the names and colours of a figure's groups (look.h). */
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/core/cc/cc.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/figure/drawing.h"

const char *drawing_shown(const char *value) { return strcmp(value, "inf") == 0 ? "unlimited" : value; }

bool drawing_add_given_name(const struct figure *figure, const char *column, const char *value, struct text *out) {
    char *names = mem_string(figure != NULL && figure->names != NULL ? figure->names : "");
    bool found = false;
    for (char *rest = names; rest != NULL && !found;) {
        char *name = strsep(&rest, "|");
        const char *key = label_after_axis(column, text_trim(strsep(&name, ":")));
        found = strcmp(key, drawing_shown(value)) == 0 && name != NULL;
        text_add(out, "%s", found ? text_trim(name) : "");
    }
    mem_free(names);
    return found;
}

void drawing_add_algorithm(const char *name, struct text *out) {
    const struct cc_ops *algorithm = cc_find(name);
    if (algorithm != NULL) {
        text_add(out, "%s (%s)", look_of(algorithm).title, name);
    } else {
        text_add(out, "%s", name);
    }
}

/* A flag such as --level gives each algorithm an axis of its own, with the same name and the same values. Returns whether one of `others` is such a twin of the column. */
static bool has_twin(const struct cells *data, size_t column, const size_t *others, size_t count) {
    for (size_t k = 0; k < count; k++) {
        bool is_twin = strcmp(label_short(cells_at(data, 0, column)), label_short(cells_at(data, 0, others[k]))) == 0;
        for (size_t row = 1; is_twin && row < data->rows; row++) {
            is_twin = strcmp(cells_at(data, row, column), cells_at(data, row, others[k])) == 0;
        }
        if (is_twin) {
            return true;
        }
    }
    return false;
}

void drawing_add_label(const struct figure *figure, const struct cells *data, const size_t *columns, size_t count,
                       size_t row, bool is_brief, struct text *label) {
    for (size_t k = 0; k < count; k++) {
        size_t column = columns[k];
        if (has_twin(data, column, columns, k)) {
            continue;
        }

        const char *name = cells_at(data, 0, column), *value = cells_at(data, row, column);
        bool is_algorithm = strcmp(name, "algorithm") == 0;
        text_add(label, "%s", k > 0 ? ", " : "");
        if (drawing_add_given_name(figure, name, value, label)) {
            continue;
        }
        if (is_algorithm && !is_brief) {
            drawing_add_algorithm(value, label);
            continue;
        }
        if (!is_algorithm && strcmp(name, "workload") != 0) {
            bool stands_for_twins = has_twin(data, column, &columns[k + 1], count - k - 1);
            const char *key = stands_for_twins ? label_short(name) : label_distinct(name, data->cells, data->width);
            for (const char *at = key; *at != '\0'; at++) {
                text_add_bytes(label, *at == '_' ? " " : at, 1);
            }
            text_add(label, " ");
        }
        label_add_value(name, cells_at(data, row, 1), value, label);
    }
}

/* Returns the algorithm of a variant, or NULL. */
static const struct cc_ops *variant_type(const struct figure *figure, const char *name) {
    for (size_t i = 0; i < figure->variant_count; i++) {
        if (strcmp(figure->variants[i].name, name) == 0) {
            return figure->variants[i].type;
        }
    }
    return NULL;
}

static enum look_hue least_used(const size_t *uses, size_t first) {
    size_t best = first;
    for (size_t i = first; i < first + LOOK_HUES; i++) {
        best = uses[i % LOOK_HUES] < uses[best] ? i % LOOK_HUES : best;
    }
    return (enum look_hue)best;
}

struct drawing_look *drawing_looks(const struct figure *figure, const struct cells *data, const size_t *rows,
                                   size_t count, bool by_algorithm) {
    enum { ALGORITHMS, VARIANTS, OTHERS, ROUNDS };
    struct drawing_look *looks = mem_new(count + 1, sizeof *looks);
    bool *has_look = mem_new(count + 1, sizeof *has_look);
    size_t uses[LOOK_HUES] = {0};
    /* Readers take blue and amber for locking and optimistic control if a figure names algorithms. */
    size_t first_free = figure_is_stacked(figure->kind) ? LOOK_GREEN : by_algorithm ? LOOK_INK : LOOK_BLUE;
    for (int round = 0; round < ROUNDS; round++) {
        for (size_t i = 0; i < count; i++) {
            const char *name = by_algorithm ? cells_at(data, rows[i], 0) : "";
            const struct cc_ops *ops = round == ALGORITHMS ? cc_find(name) : variant_type(figure, name);
            size_t twin = 0; /* a group with the same algorithm or variant */
            while (twin < i && !(by_algorithm && has_look[twin] && strcmp(cells_at(data, rows[twin], 0), name) == 0)) {
                twin++;
            }
            bool may_share = round == ALGORITHMS && figure->kind != FIGURE_MAP && !figure->is_standard;
            bool has_own = ops != NULL && (may_share || uses[look_of(ops).hue] == 0);
            if (!has_look[i] && (twin < i || has_own || round == OTHERS)) {
                looks[i].hue = twin < i ? looks[twin].hue : has_own ? look_of(ops).hue : least_used(uses, first_free);
                looks[i].repeat = uses[looks[i].hue]++;
                has_look[i] = true;
            }
        }
    }
    mem_free(has_look);
    return looks;
}
