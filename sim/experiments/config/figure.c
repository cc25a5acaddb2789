#include "sim/experiments/config/figure.h"

#include "sim/experiments/config/label.h"

const char *const figure_sources[] = {"summary", "series", "histograms", "types", "watches", "compare", NULL};

void figure_add_title(const struct figure *figure, const char *experiment_title, struct text *out) {
    text_add(out, "%s", figure->title);
    if (!figure->is_standard || figure_is_overview(figure) || strcmp(figure->title, experiment_title) != 0) {
        return;
    }

    if (figure->watch != NULL) {
        text_add(out, ": %s", figure->watch);
    } else if (figure->source == FIGURE_TYPES) {
        text_add(out, ": each transaction type");
    } else if (figure->source == FIGURE_COMPARE) {
        text_add(out, ": relative throughput");
    } else if (figure->source == FIGURE_HISTOGRAMS) {
        text_add(out, ": distribution of the %s times", figure->x);
    } else if (figure->kind == FIGURE_MAP) {
        text_add(out, ": the %s ", figure->lowest ? "lowest" : "highest");
        label_add_words(figure->value, NULL, out);
    } else if (figure_is_time_by_cause(figure)) {
        text_add(out, ": the time by cause");
    } else if (strchr(figure->y, ' ') == NULL) {
        text_add(out, ": ");
        label_add_words(figure->y, NULL, out);
    }
    if (figure->source == FIGURE_SERIES) {
        text_add(out, " over time");
    }
}

bool figure_add_given_name(const struct figure *figure, const char *column, const char *value, struct text *out) {
    if (figure == NULL || figure->names == NULL) {
        return false;
    }

    const char *shown = strcmp(value, "inf") == 0 ? "unlimited" : value;
    SCOPED_TEXT(names); /* KEY: NAME | KEY: NAME */
    text_add(&names, "%s", figure->names);
    for (char *rest = names.bytes; rest != NULL;) {
        char *entry = strsep(&rest, "|");
        char *colon = strchr(entry, ':');
        if (colon == NULL) {
            continue;
        }

        *colon = '\0';
        const char *key = label_after_axis(column, text_trim(entry)); /* `cpus=8` becomes `8` */
        if (strcmp(key, shown) == 0) {
            text_add(out, "%s", text_trim(colon + 1));
            return true;
        }
    }
    return false;
}
