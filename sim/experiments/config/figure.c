#include "sim/experiments/config/figure.h"

#include <ctype.h>

#include "sim/experiments/config/label.h"
#include "sim/experiments/config/selection.h"

const char *const figure_sources[] = {"summary", "series", "histograms", "types", "watches", "compare", NULL};

bool figure_has_usual_metrics(const struct figure *figure) {
    if (!figure_is_overview(figure) || figure->source != FIGURE_SUMMARY) {
        return false;
    }
    return figure->added_metric != NULL || strcmp(figure->y, FIGURE_OVERVIEW_Y) == 0 ||
           strcmp(figure->y, FIGURE_OVERVIEW_ARRIVALS_Y) == 0;
}

const char *figure_missing_response(const struct figure *figure) {
    bool is_overview = figure_is_overview(figure) && figure->source == FIGURE_SUMMARY;
    if (is_overview && strcmp(figure->y, FIGURE_OVERVIEW_Y) == 0) {
        return "response_mean_ms";
    }
    return NULL;
}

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

static bool add_name(const char *entries, const char *column, const char *value, struct text *out) {
    const char *shown = label_shown(value);
    SCOPED_TEXT(names); /* KEY: NAME | KEY: NAME */
    text_add(&names, "%s", entries);
    for (char *rest = names.bytes; rest != NULL;) {
        char *entry = strsep(&rest, "|");
        char *colon = strchr(entry, ':');
        if (colon == NULL) {
            continue;
        }

        *colon = '\0';
        const char *key = label_after_axis(column, text_trim(entry)); /* `cpus=8` becomes `8` */
        bool is_of_axis = column[0] != '\0';
        if (strcmp(key, shown) == 0 || (is_of_axis && selection_is_value(value, key))) {
            text_add(out, "%s", text_trim(colon + 1));
            return true;
        }
    }
    return false;
}

bool figure_add_given_name(const struct figure *figure, const char *column, const char *value, struct text *out) {
    return figure != NULL && figure->names != NULL && add_name(figure->names, column, value, out);
}

static bool is_in_word(char character) { return isalnum((unsigned char)character) || (unsigned char)character > 127; }

/* Adds the name of the longest phrase at the start of `words` that has one. Returns the phrase's length, or 0. */
static size_t add_name_of_phrase(const char *names, const char *words, struct text *out) {
    for (size_t length = strlen(words); length > 0; length--) {
        SCOPED_TEXT(phrase);
        text_add_bytes(&phrase, words, length);
        if (!is_in_word(words[length]) && add_name(names, /* column */ "", text_string(&phrase), out)) {
            return length;
        }
    }
    return 0;
}

void figure_add_renamed(const char *names, const char *words, struct text *out) {
    for (const char *at = words; *at != '\0';) {
        bool starts_word = at == words || !is_in_word(at[-1]);
        size_t length = 0;
        if (names != NULL && starts_word) {
            length = add_name_of_phrase(names, at, out);
        }
        if (length == 0) {
            length = 1;
            text_add_bytes(out, at, length);
        }
        at += length;
    }
}
