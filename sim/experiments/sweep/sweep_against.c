/* sweep_against.c - turns `--against` into two variants of the experiment's algorithm, and a comparison of them.
 *
 * The result is an ordinary config, so the stored results need to know nothing of the flag. */
#include <ctype.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/experiments/sweep/sweep.h"
#include "sim/experiments/sweep/sweep_sql.h"

enum { NAME_BYTES_MAX = 24 };

/* Adds the file's name without its folder and ending, if a variant can have that name. */
static void add_name(const struct experiment *experiment, const char *path, struct text *name) {
    const char *slash = strrchr(path, '/');
    const char *stem = slash != NULL ? slash + 1 : path;
    const char *dot = strrchr(stem, '.');
    size_t length = strspn(stem, "abcdefghijklmnopqrstuvwxyz0123456789_-");
    if (stem + length != dot || length > NAME_BYTES_MAX || !isalpha((unsigned char)stem[0])) {
        return;
    }

    const char *unused;
    text_add_bytes(name, stem, length);
    bool is_taken =
        sweep_algorithm(experiment, name->bytes) != NULL || catalog_area(name->bytes, &unused) != AREA_UNKNOWN;
    if (is_taken) {
        text_clear(name);
    }
}

static void set_default_title(struct experiment *experiment, const char *title) {
    bool has_placeholder = strpbrk(title, "{}") != NULL;
    bool is_usable = !has_placeholder && strlen(title) < OPTION_TEXT_SIZE;
    if (is_usable && sweep_find(experiment, "experiment", "title") == NULL) {
        sweep_put(experiment, "experiment", "title", title, sweep_default_place());
    }
}

/* Says in a note and in the title for which files `file1` and `file2` stand. */
static void explain_numbers(struct experiment *experiment, const char *replaced, const char *file) {
    SCOPED_TEXT(words);
    text_add(&words, "file1 is ");
    encoding_add_plain(replaced, &words);
    text_add(&words, ", and file2 is ");
    encoding_add_plain(file, &words);
    mistakes_add(&experiment->notes, sweep_default_place(), "%s", words.bytes);
    set_default_title(experiment, words.bytes);
}

static void choose_names(struct experiment *experiment, const char *replaced, const char *file, struct text *base,
                         struct text *other) {
    if (file == NULL) {
        text_add(base, "first");
        text_add(other, EXPERIMENT_SECOND_SERVER);
        return;
    }

    if (replaced[0] == '\0') {
        text_add(base, "before");
        text_add(other, "after");
        return;
    }

    add_name(experiment, replaced, base);
    add_name(experiment, file, other);
    if (base->length == 0 || other->length == 0 || strcmp(base->bytes, other->bytes) == 0) {
        /* Such names as `old` and `new` could contradict the names of the files. */
        text_clear(base);
        text_clear(other);
        text_add(base, "file1");
        text_add(other, "file2");
        explain_numbers(experiment, replaced, file);
    }
}

static void explain_version(struct experiment *experiment, const struct sweep_sql_version *version, const char *file) {
    SCOPED_TEXT(sentence);
    if (version->replaced.length == 0) {
        text_add(&sentence, "the version `after` adds %s to the set-up of `before`", file);
    } else {
        text_add(&sentence, "the second version has %s in place of %s in its %s", file, version->replaced.bytes,
                 version->changes_setup ? "set-up" : "load");
    }
    sweep_sql_note(experiment, sentence.bytes);
}

/* Adds the section [algorithm NAME]. `algorithm` may itself be a variant, whose settings are then copied. */
static void add_variant(struct experiment *experiment, const char *name, const char *algorithm) {
    const struct variant *original = sweep_variant(experiment, algorithm);
    const char *original_section = original != NULL ? original->section : "";
    struct text header = {0};
    text_add(&header, "algorithm %s", name);

    struct sweep_section section = {.area = AREA_VARIANT, .header = header.bytes, .place = sweep_default_place()};
    struct variant variant = {.name = header.bytes + strlen("algorithm "),
                              .section = header.bytes,
                              .ops = sweep_algorithm(experiment, algorithm)};
    vector_push(&experiment->sections, section);
    vector_push(&experiment->variants, variant);

    sweep_put(experiment, header.bytes, "type", variant.ops->name, sweep_default_place());
    for (size_t i = 0; i < experiment->settings.count; i++) {
        struct setting setting = experiment->settings.items[i]; /* a copy, because sweep_put may move the array */
        if (strcmp(setting.section, original_section) == 0) {
            sweep_put(experiment, header.bytes, setting.key, setting.value, setting.place);
        }
    }
}

/* Makes the experiment run both variants, with `base` as the baseline of the comparison. */
static void set_method(struct experiment *experiment, const char *base, const char *other) {
    SCOPED_TEXT(both);
    text_add(&both, "%s %s", base, other);
    bool is_swept = sweep_find(experiment, "sweep", "algorithm") != NULL;
    sweep_put(experiment, is_swept ? "sweep" : "experiment", "algorithm", both.bytes, sweep_default_place());
    sweep_put(experiment, "experiment", "compare", base, sweep_default_place());

    SCOPED_TEXT(title);
    text_add(&title, "%s against %s", other, base);
    set_default_title(experiment, title.bytes);
}

/* A flag has priority. */
static void set_default(struct experiment *experiment, const char *key, const char *value) {
    const struct setting *setting = sweep_find(experiment, "experiment", key);
    if (setting == NULL || sweep_is_in_file(experiment, setting->place)) {
        sweep_put(experiment, "experiment", key, value, sweep_default_place());
    }
}

static void set_default_ms(struct experiment *experiment, const char *key, int ns) {
    SCOPED_TEXT(value);
    text_add(&value, "%dms", ns / 1000000);
    set_default(experiment, key, value.bytes);
}

/* A generated config has three replications, which give a wide interval. Any other number is the user's choice. */
static void set_pairs(struct experiment *experiment, const struct experiment_against *against) {
    const struct setting *replications = sweep_find(experiment, "experiment", "replications");
    bool is_config_generated = experiment->is_sql_alone || sweep_find(experiment, "experiment", "fitted_to") != NULL;
    bool is_from_config = replications != NULL && sweep_is_in_file(experiment, replications->place);
    if (!is_config_generated || !is_from_config || strcmp(replications->value, "3") != 0) {
        return;
    }

    /* Each possible round widens the interval, so the limit on the pairs is only just above what the time allows. */
    bool has_given_time = sweep_find(experiment, "experiment", "compare_time") != NULL;
    if (against->has_short_turns) {
        set_default_ms(experiment, "warmup", EXPERIMENT_TURN_WARMUP_NS);
        set_default_ms(experiment, "duration", EXPERIMENT_TURN_NS);
        set_default(experiment, "replications", "20");
        set_default(experiment, "replications_max", has_given_time ? "640" : "80");
        set_default(experiment, "compare_time", "78s");
        return;
    }

    set_default(experiment, "replications", "5");
    if (against->limits_loss) {
        set_default(experiment, "replications_max", has_given_time ? "160" : "40");
        set_default(experiment, "compare_time", "5min");
    }
}

static void add_variants(struct experiment *experiment, const struct experiment_against *against,
                         const struct sweep_sql_version *version, const char *algorithm) {
    SCOPED_TEXT(base);
    SCOPED_TEXT(other);
    choose_names(experiment, text_string(&version->replaced), against->file, &base, &other);
    if (sweep_variant(experiment, base.bytes) != NULL || sweep_variant(experiment, other.bytes) != NULL) {
        mistakes_add(&experiment->mistakes, sweep_default_place(),
                     "--against needs the names %s and %s, but a variant has one of them", base.bytes, other.bytes);
        return;
    }

    add_variant(experiment, base.bytes, algorithm);
    add_variant(experiment, other.bytes, against->algorithm != NULL ? against->algorithm : algorithm);
    if (against->file != NULL) {
        struct variant *other_variant = &experiment->variants.items[experiment->variants.count - 1];
        sweep_sql_give_files(experiment, other_variant, version->files.bytes);
    }
    if (version->needs_note) {
        explain_version(experiment, version, against->file);
    }
    set_method(experiment, base.bytes, other.bytes);
    set_pairs(experiment, against);
}

static void add_comparison(struct experiment *experiment, const struct experiment_against *against,
                           const char *algorithm) {
    struct sweep_sql_version version = {0};
    if (against->file != NULL) {
        version = sweep_sql_version_with(experiment, against->file);
    }
    if (experiment->mistakes.count == 0) {
        add_variants(experiment, against, &version, algorithm);
    }
    text_free(&version.files);
    text_free(&version.replaced);
}

void sweep_take_against(struct experiment *experiment, const struct experiment_against *against) {
    bool already_compares_servers = against->is_server && sweep_variant(experiment, EXPERIMENT_SECOND_SERVER) != NULL &&
                                    sweep_find(experiment, "experiment", "compare") != NULL;
    if (!experiment_against_is_set(against) || already_compares_servers || experiment->mistakes.count > 0) {
        return;
    }
    if (!sweep_sql_is_used(experiment)) {
        mistakes_add(&experiment->mistakes, sweep_default_place(),
                     "--against compares SQL, and this experiment has none. To compare algorithms, add --compare NAME");
        return;
    }

    struct catalog_names algorithms = {0};
    sweep_add_algorithms(experiment, &algorithms);
    if (sweep_sql_differs_by_variant(experiment)) {
        mistakes_add(&experiment->mistakes, sweep_default_place(),
                     "--against cannot be used with variants that have their own files");
    } else if (algorithms.count == 1) {
        add_comparison(experiment, against, algorithms.items[0]);
    } else if (algorithms.count > 1) {
        mistakes_add(&experiment->mistakes, sweep_default_place(),
                     "--against needs one algorithm. Choose it, as in -a %s", algorithms.items[0]);
    }
    catalog_names_free(&algorithms);
}
