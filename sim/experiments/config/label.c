/* label.c - display names and units of result columns. */
#include "sim/experiments/config/label.h"

#include <math.h>
#include <string.h>
#include <strings.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/option/option.h"
#include "sim/core/base/text/level_words.h"
#include "sim/core/store/level.h"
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
    static const struct {
        const char *column, *heading;
    } headings[] = {
        {"throughput_tps", "commits/s"},     {"throughput_tps_ci95", "+-"},  {"abort_rate", "aborted"},
        {METRIC_WAIT_PER_COMMIT, "wait ms"}, {"response_p50_ms", "p50 ms"},  {"response_p99_ms", "p99 ms"},
        {"response_p999_ms", "p99.9 ms"},    {"fairness_jain", "fairness"},  {"jobs_tps", "jobs/s"},
        {"job_growth_tps", "growth/s"},      {"job_wait_ms", "job wait ms"}, {"job_wait_p99_ms", "job p99 ms"}};
    for (size_t i = 0; i < sizeof headings / sizeof headings[0]; i++) {
        if (strcmp(column, headings[i].column) == 0) {
            return headings[i].heading;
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
    const char *equals = words + length + strspn(words + length, " ");
    if (*equals != '=') {
        return words;
    }

    bool has_section = memchr(words, '.', length) != NULL;
    const char *name = has_section ? column : label_short(column);
    bool is_named = strlen(name) == length && strncmp(name, words, length) == 0;
    if (!is_named && !short_key_names(words, column)) {
        return words;
    }

    const char *value = equals + 1;
    return value + strspn(value, " ");
}

static bool starts_with(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

/* Whether the column is clients.TYPE or rates.TYPE, which give one transaction type its own load. */
static bool is_own_load(const char *column) { return starts_with(column, "clients.") || starts_with(column, "rates."); }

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
    return (struct label_meaning){.words = label_words(owner, key), .unit = option != NULL ? option_unit(option) : ""};
}

static struct label_meaning workload_meaning(const char *name, const char *key) {
    const struct workload_ops *workload = workload_find(name);
    struct label_meaning meaning = option_meaning(name, workload != NULL ? workload->options : NULL, key);
    if (meaning.words == NULL) {
        meaning.words = label_words("workload", key);
    }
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

/* Returns the workload's own kind of section with this name, such as `table`, or NULL. */
static const struct workload_section *find_workload_section(const char *workload_name, const char *name) {
    const struct workload_ops *workload = workload_find(workload_name);
    if (workload == NULL || workload->config.sections == NULL) {
        return NULL;
    }
    for (const struct workload_section *section = workload->config.sections; section->name != NULL; section++) {
        if (strcmp(section->name, name) == 0) {
            return section;
        }
    }
    return NULL;
}

/* The meaning of a column that begins with `section` and a dot. `rest` follows the dot. */
static struct label_meaning section_meaning(const char *section, const char *rest, const char *workload_name) {
    const char *key = label_short(rest);
    const struct workload_section *own_section = find_workload_section(workload_name, section);
    if (own_section != NULL) {
        struct label_meaning meaning = option_meaning(section, own_section->options, key);
        if (key != rest) { /* SECTION.SUBJECT.KEY */
            meaning.subject = rest;
        }
        return meaning;
    }

    const char *unused_name;
    enum area area = catalog_area(section, &unused_name);
    if (area == AREA_WORKLOAD) {
        return workload_meaning(workload_name, key);
    }
    const struct option_table *table = catalog_options(area, /* algorithm */ NULL, /* workload */ NULL);
    if (table != NULL) {
        return option_meaning(section, table, key);
    }
    return algorithm_meaning(section, key);
}

static struct label_meaning metric_meaning(const char *name) {
    const struct metric *metric = metric_find(name);
    return (struct label_meaning){.words = label_words("metric", name), .unit = metric != NULL ? metric->unit : ""};
}

static struct label_meaning meaning_of(const char *column, const char *workload) {
    if (is_own_load(column)) {
        const char *words = starts_with(column, "clients.") ? "clients" : "arrivals per second";
        return (struct label_meaning){.words = words, .unit = "", .subject = label_short(column)};
    }
    if (starts_with(column, "variables.")) {
        return (struct label_meaning){.unit = ""}; /* it may share its name with an option */
    }
    if (starts_with(column, "weights.")) {
        return (struct label_meaning){.words = "weight", .unit = "", .subject = label_short(column)};
    }
    if (strchr(column, '.') == NULL) {
        return metric_meaning(column);
    }

    /* Each part is tried as the section, because an algorithm's name may precede a full key: `2pl.restart.delay`.
     * The last try counts, unless an earlier one finds a key of the form SECTION.SUBJECT.KEY. */
    struct label_meaning meaning = {.unit = ""};
    const char *rest = column;
    while (meaning.subject == NULL && strchr(rest, '.') != NULL) {
        SCOPED_TEXT(section);
        text_add_bytes(&section, rest, strcspn(rest, "."));
        rest += section.length + 1;
        meaning = section_meaning(text_string(&section), rest, workload != NULL ? workload : "");
    }

    if (meaning.words == NULL && metric_find(rest) != NULL) { /* TYPE.METRIC */
        meaning = metric_meaning(rest);
        meaning.subject = column;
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
    if (starts_with(words, "let ")) {
        words += strlen("let ");
    }

    for (; *words != '\0'; words++) {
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

void label_add_name(const char *key, const char *workload, struct text *out) {
    SCOPED_TEXT(name);
    short_key_add_name(short_key_shown(key), &name);
    for (size_t i = 0; i < name.length; i++) {
        if (name.bytes[i] == '_') {
            name.bytes[i] = ' ';
        }
    }

    /* The key's words have the right capitals, and name its table or transaction type. */
    SCOPED_TEXT(words);
    label_add_words(key, workload, &words);
    bool prefers_words =
        strcasecmp(text_string(&name), text_string(&words)) == 0 || meaning_of(key, workload).subject != NULL;
    text_add(out, "%s", text_string(prefers_words ? &words : &name));
}

void label_add_explained(const char *name, const char *column, const char *workload, struct text *out) {
    SCOPED_TEXT(words);
    label_add_words(column, workload, &words);
    const char *unit = label_unit(column, workload);
    if (strstr(text_string(&words), name) != NULL) {
        label_add(column, workload, out);
    } else if (is_measure(unit)) {
        text_add(out, "%s (%s, %s)", name, text_string(&words), unit);
    } else {
        text_add(out, "%s (%s)", name, text_string(&words));
    }
}

static const char *choice_in_table(const struct option_table *table, const char *key, const char *value) {
    const struct option *option = table != NULL ? option_find(table, key) : NULL;
    if (option == NULL) {
        return NULL;
    }

    size_t length;
    int level = level_words_find(value, &length);
    if ((option->flags & OPTION_LEVEL) != 0 && level >= 0) {
        return level_sql_names[level];
    }
    return option_label(option, value);
}

static const char *choice_in_workload(const struct workload_ops *workload, const char *key, const char *value) {
    const char *words = choice_in_table(workload->options, key, value);
    const struct workload_section *section = workload->config.sections;
    for (; words == NULL && section != NULL && section->name != NULL; section++) {
        words = choice_in_table(section->options, key, value);
    }
    return words;
}

/* A variant's name does not tell its algorithm, so the first option with this key and choice gives the words. */
const char *label_choice(const char *key, const char *value) {
    SCOPED_TEXT(setting);
    text_add(&setting, "%s=%s", key, value);
    const char *words = label_words("value", setting.bytes);

    for (size_t i = 0; words == NULL && i < catalog_section_count; i++) {
        words = choice_in_table(catalog_sections[i].options, key, value);
    }
    for (size_t i = 0; words == NULL && i < cc_registry_count; i++) {
        words = choice_in_table(cc_registry[i]->options, key, value);
    }
    for (size_t i = 0; words == NULL && i < workload_registry_count; i++) {
        words = choice_in_workload(workload_registry[i], key, value);
    }
    return words;
}

const char *label_shown(const char *cell) { return strcmp(cell, "inf") == 0 ? "unlimited" : cell; }

void label_add_cell(const char *column, const char *cell, struct text *out) {
    bool is_option = strchr(column, '.') != NULL && !starts_with(column, "variables.");
    SCOPED_TEXT(choice);
    text_add(&choice, "%.*s", (int)strcspn(cell, "("), cell);
    bool is_choice = is_option && label_choice(label_short(column), text_string(&choice)) != NULL;
    for (const char *at = label_shown(cell); *at != '\0'; at++) {
        text_add_bytes(out, is_choice && *at == '_' ? " " : at, 1);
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
        label_add_cell(column, cell, out);
    }
}

/* Adds a number with commas between its thousands. */
static void add_grouped(const char *number, struct text *out) {
    if (*number == '-') {
        text_add(out, "-");
        number++;
    }

    size_t whole_digits = strcspn(number, ".");
    for (size_t i = 0; i < whole_digits; i++) {
        if (i > 0 && (whole_digits - i) % 3 == 0) {
            text_add(out, ",");
        }
        text_add(out, "%c", number[i]);
    }
    text_add(out, "%s", number + whole_digits);
}

/* Adds a number in a form such as "2.5 million", "12,345" or "1234". */
void label_add_number(double value, struct text *out) {
    static const struct {
        double size;
        const char *word;
    } units[] = {{1e6, "million"}, {1e9, "billion"}, {1e12, "trillion"}};
    char digits[32];
    double size = fabs(value);

    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
        double unit = units[i].size;
        double hundredths = size / unit * 100;
        bool fits_two_decimals = fabs(hundredths - round(hundredths)) < 1e-6;
        if (size >= unit && size < 1000 * unit && fits_two_decimals) {
            text_add(out, "%s %s", text_number(digits, value / unit), units[i].word);
            return;
        }
    }

    text_number(digits, value);
    if (size >= 10000 && strchr(digits, 'e') == NULL) {
        add_grouped(digits, out);
    } else {
        text_add(out, "%s", digits);
    }
}
