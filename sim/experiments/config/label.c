/* label.c - display names and units of result columns. */
#include "sim/experiments/config/label.h"

#include <math.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/option/option.h"
#include "sim/experiments/config/catalog.h"
#include "sim/experiments/config/short_key.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/stats/metrics.h"

/* Returns the unit in which option_column writes the option's values. */
static const char *option_unit(const struct option *option) {
    switch (option->type) {
    case OPTION_DURATION:
    case OPTION_DISTRIBUTION: return "ms";
    case OPTION_WORDS: return strcmp(option->name, "clock_offset") == 0 ? "ms" : "";
    case OPTION_CALL: return strcmp(option->name, "delay") == 0 ? "ms" : "";
    case OPTION_SIZE: return "bytes";
    case OPTION_SHARE: return "share";
    default: return "";
    }
}

const char *label_heading(const char *column) {
    static const char *const headings[][2] = {{"throughput_tps", "commits/s"}, {"throughput_tps_ci95", "+-"},
                                              {"abort_rate", "aborted"},       {METRIC_WAIT_PER_COMMIT, "wait ms"},
                                              {"response_p50_ms", "p50 ms"},   {"response_p99_ms", "p99 ms"},
                                              {"fairness_jain", "fairness"}};
    for (size_t i = 0; i < sizeof headings / sizeof headings[0]; i++) {
        if (strcmp(column, headings[i][0]) == 0) {
            return headings[i][1];
        }
    }
    return column;
}

const char *label_short(const char *column) {
    const char *dot = strrchr(column, '.');
    return dot != NULL ? dot + 1 : column;
}

const char *label_after_axis(const char *column, const char *words) {
    size_t length = strcspn(words, " =");
    const char *name = memchr(words, '.', length) != NULL ? column : label_short(column);
    const char *equals = words + length + strspn(words + length, " ");
    bool is_named = strlen(name) == length && strncmp(name, words, length) == 0;
    bool is_meant = *equals == '=' && (is_named || short_key_names(words, column));
    return is_meant ? equals + 1 + strspn(equals + 1, " ") : words;
}

/* Whether the column is clients.TYPE or rates.TYPE, which give one transaction type its own load. */
static bool is_own_load(const char *column) {
    return strncmp(column, "clients.", strlen("clients.")) == 0 || strncmp(column, "rates.", strlen("rates.")) == 0;
}

const char *label_distinct(const char *column, char *const *header, size_t count) {
    if (short_key_shown(column) != column) {
        return short_key_shown(column);
    }

    size_t alike = 0;
    for (size_t i = 0; i < count; i++) {
        bool has_same_name = strcmp(label_short(header[i]), label_short(column)) == 0 ||
                             strcmp(short_key_shown(header[i]), label_short(column)) == 0;
        if (strchr(header[i], '.') != NULL && has_same_name) {
            alike++;
        }
    }
    return alike > 1 || is_own_load(column) ? column : label_short(column);
}

struct label_meaning {
    const char *words; /* may be NULL */
    const char *unit;
    const char *subject; /* the table's or transaction type's name inside the column's name, up to a dot; or NULL */
};

static struct label_meaning option_meaning(const char *owner, const struct option_table *table, const char *key) {
    const struct option *option = table != NULL ? option_find(table, key) : NULL;
    return (struct label_meaning){label_words(owner, key), option != NULL ? option_unit(option) : "", NULL};
}

static struct label_meaning workload_meaning(const char *name, const char *key) {
    const struct workload_ops *workload = workload_find(name);
    struct label_meaning meaning = option_meaning(name, workload != NULL ? workload->options : NULL, key);
    meaning.words = meaning.words != NULL ? meaning.words : label_words("workload", key);
    return meaning;
}

/* A variant's name does not tell its algorithm, so the first algorithm with the key gives the unit. */
static struct label_meaning algorithm_meaning(const char *name, const char *key) {
    const struct cc_ops *algorithm = cc_find(name);
    for (size_t i = 0; algorithm == NULL && i < cc_registry_count; i++) {
        if (cc_registry[i]->options != NULL && option_find(cc_registry[i]->options, key) != NULL) {
            algorithm = cc_registry[i];
        }
    }
    return option_meaning("algorithm", algorithm != NULL ? algorithm->options : NULL, key);
}

/* The meaning of a column that begins with `section` and a dot. `rest` follows the dot. */
static struct label_meaning section_meaning(const char *section, const char *rest, const char *workload_name) {
    const struct workload_ops *workload = workload_find(workload_name);
    const char *key = label_short(rest), *name;
    for (size_t i = 0;
         workload != NULL && workload->config.sections != NULL && workload->config.sections[i].name != NULL; i++) {
        if (strcmp(workload->config.sections[i].name, section) == 0) {
            struct label_meaning meaning = option_meaning(section, workload->config.sections[i].options, key);
            meaning.subject = key != rest ? rest : NULL;
            return meaning;
        }
    }
    enum area area = catalog_area(section, &name);
    if (area == AREA_WORKLOAD) {
        return workload_meaning(workload_name, key);
    }
    const struct option_table *table = catalog_options(area, NULL, NULL);
    return table != NULL ? option_meaning(section, table, key) : algorithm_meaning(section, key);
}

static struct label_meaning meaning_of(const char *column, const char *workload) {
    if (is_own_load(column)) {
        return (struct label_meaning){column[0] == 'c' ? "clients" : "arrivals per second", "", label_short(column)};
    }
    const char *whole = column;
    const struct metric *metric = metric_find(column);
    struct label_meaning meaning = {label_words("metric", column), metric != NULL ? metric->unit : "", NULL};
    /* An algorithm's name may precede a full key: `2pl.restart.delay`. */
    for (const char *dot; meaning.subject == NULL && (dot = strchr(column, '.')) != NULL; column = dot + 1) {
        char *section = mem_string(column);
        section[dot - column] = '\0';
        meaning = section_meaning(section, dot + 1, workload != NULL ? workload : "");
        mem_free(section);
    }
    metric =
        meaning.words == NULL && strncmp(whole, "variables.", strlen("variables.")) != 0 ? metric_find(column) : NULL;
    if (metric != NULL && column != whole) { /* TYPE.METRIC */
        return (struct label_meaning){label_words("metric", column), metric->unit, whole};
    }
    return meaning;
}

const char *label_unit(const char *column, const char *workload) { return meaning_of(column, workload).unit; }

bool label_is_share(const char *column, const char *workload) {
    return strcmp(label_unit(column, workload), "share") == 0;
}

/* Whether the unit is that of a time, a size or a rate. */
static bool is_measure(const char *unit) {
    return strcmp(unit, "ms") == 0 || strcmp(unit, "s") == 0 || strcmp(unit, "bytes") == 0 || strchr(unit, '/') != NULL;
}

void label_add_words(const char *column, const char *workload, struct text *out) {
    struct label_meaning meaning = meaning_of(column, workload);
    const char *words = meaning.words != NULL ? meaning.words : label_short(column);
    for (words += strncmp(words, "let ", 4) == 0 ? 4 : 0; *words != '\0'; words++) {
        text_add_bytes(out, *words == '_' ? " " : words, 1);
    }
    if (meaning.subject != NULL) {
        text_add(out, " of %.*s", (int)strcspn(meaning.subject, "."), meaning.subject);
    }
}

void label_add(const char *column, const char *workload, struct text *out) {
    const char *unit = label_unit(column, workload);
    label_add_words(column, workload, out);
    if (is_measure(unit)) {
        text_add(out, " (%s)", unit);
    }
}

void label_add_value(const char *column, const char *workload, const char *cell, struct text *out) {
    const char *unit = label_unit(column, workload);
    double value = rows_value(cell);
    if (isfinite(value) && label_is_share(column, workload)) {
        text_add(out, "%.10g%%", 100 * value);
    } else if (isfinite(value) && is_measure(unit)) {
        text_add(out, "%s %s", cell, unit);
    } else {
        text_add(out, "%s", strcmp(cell, "inf") == 0 ? "unlimited" : cell);
    }
}

void label_add_number(double value, struct text *out) {
    static const char *const words[] = {"million", "billion", "trillion"};
    char digits[32];
    double size = fabs(value);
    for (int i = 0; i < 3; i++) {
        double unit = pow(1000, i + 2), hundredths = size / unit * 100;
        if (size >= unit && size < 1000 * unit && fabs(hundredths - round(hundredths)) < 1e-6) {
            text_add(out, "%s %s", text_number(digits, value / unit), words[i]);
            return;
        }
    }
    const char *at = text_number(digits, value);
    bool is_grouped = size >= 10000 && strchr(at, 'e') == NULL;
    for (size_t left = strcspn(at, "."); *at != '\0'; at++) {
        left -= left > 0;
        text_add(out, "%c%s", *at, is_grouped && *at != '-' && left > 0 && left % 3 == 0 ? "," : "");
    }
}
