#include "sim/experiments/sweep/sweep_sql.h"

#include <string.h>

#include "sim/experiments/preload/preload.h"
#include "sim/sql/host/sql_host.h"

#define DEFAULT_RUNS                                       \
    "[sweep]\nsystem.terminals = 1, 2, 4, 8, 16, 32, 64\n" \
    "[experiment]\nwarmup = 1s\nduration = 5s\nrun_length = auto\nreplications = 3\ncertify = yes\n"

const char *sweep_sql_default_runs(void) { return DEFAULT_RUNS; }

/* The files are read before the config has chosen its workload, so this cannot use experiment->workload. */
static const struct workload_files *files(void) { return &workload_find("sql")->files; }

bool sweep_sql_is_file(const char *name) { return files()->is_file(name); }

bool sweep_sql_is_alone(const struct experiment_request *request) {
    if (request->text != NULL) {
        return false;
    }
    for (size_t i = 0; i < request->file_count; i++) {
        if (!sweep_sql_is_file(request->files[i])) {
            return false;
        }
    }
    return true;
}

bool sweep_sql_is_used(const struct experiment *experiment) { return experiment->workload == workload_find("sql"); }

void sweep_sql_config(const struct experiment_request *request, size_t source, struct text *out) {
    if (source == 0 && sweep_sql_is_alone(request)) {
        struct workload_source *sql = mem_new(1, files()->source_size);
        SCOPED_TEXT(ignored); /* sweep_sql_read reports it */
        for (size_t i = 0; i < request->file_count; i++) {
            files()->add(sql, request->files[i], &ignored);
        }
        text_add(out, "%salgorithm = %s\n", DEFAULT_RUNS,
                 sql_host_algorithm(sql_script_dialect(text_string(&sql->text), sql->text.length)));
        files()->discard(sql);
        mem_free(sql);
    }
    text_add(out, "[workload]\nname = sql\n");
}

void sweep_sql_add_path(const char *path, struct text *out) {
    for (size_t i = 0; path[i] != '\0'; i++) {
        if (path[i] == ' ' || path[i] == '\\') {
            text_add(out, "\\");
        }
        text_add(out, "%c", path[i]);
    }
}

/* Reads a path as sweep_sql_add_path writes it. Returns the start of the next path. */
static const char *take_path(const char *at, struct text *path) {
    for (; *at != '\0' && *at != ' '; at++) {
        if (at[0] == '\\' && at[1] != '\0') {
            at++;
        }
        text_add_bytes(path, at, 1);
    }
    return at + strspn(at, " ");
}

static void free_source(struct workload_source *source) {
    if (source != NULL) {
        files()->discard(source);
        mem_free(source);
    }
}

static void start_empty_source(struct experiment *experiment) {
    free_source(experiment->sql);
    experiment->sql = mem_new(1, files()->source_size);
}

static bool is_embedded(const struct experiment *experiment) {
    return experiment->sql != NULL && experiment->sql->is_embedded;
}

void sweep_sql_embed(struct experiment *experiment, const char *path, const struct ini *ini) {
    start_empty_source(experiment);
    files()->embed(experiment->sql, path, ini->sql_line, &ini->sql);
}

void sweep_sql_echo(const struct experiment *experiment, struct text *out) {
    if (is_embedded(experiment)) {
        text_add(out, "\n[sql]\n%s", text_string(&experiment->sql->text));
    }
}

/* Returns the experiment's source for files, which replace a section [sql]. */
static struct workload_source *source_for_files(struct experiment *experiment) {
    if (is_embedded(experiment)) {
        bool is_verbatim = experiment->sql->is_verbatim;
        start_empty_source(experiment);
        experiment->sql->is_verbatim = is_verbatim;
    }
    return experiment->sql;
}

/* Returns the experiment's copy of a file. A new copy has no bytes yet. */
static struct text *copy_of(struct experiment *experiment, const char *name) {
    struct experiment_copies *copies = &experiment->copies;
    for (size_t i = 0; i < copies->count; i++) {
        if (strcmp(copies->items[i].name, name) == 0) {
            return &copies->items[i].content;
        }
    }
    vector_push(copies, ((struct experiment_copy){.name = mem_string(name)}));
    return &copies->items[copies->count - 1].content;
}

static void add_file(struct experiment *experiment, struct workload_source *source, const char *word,
                     struct place place, struct text *value) {
    SCOPED_TEXT(error);
    if (!files()->add_copy(source, word, copy_of(experiment, word), &error)) {
        mistakes_add(&experiment->mistakes, place, "%s", text_string(&error));
    }
    if (value->length > 0) {
        text_add(value, " ");
    }
    sweep_sql_add_path(word, value);
}

/* A path in a config starts at the config's folder. */
static void add_named(struct experiment *experiment, struct workload_source *source,
                      const struct experiment_request *request, const struct setting *setting, struct text *value) {
    bool is_in_file = setting->place.source < request->file_count && request->text == NULL;
    const char *config = is_in_file ? request->files[setting->place.source] : "";
    const char *slash = strrchr(config, '/');
    size_t folder_length = slash != NULL ? (size_t)(slash + 1 - config) : 0;

    for (const char *at = setting->value; *at != '\0';) {
        SCOPED_TEXT(path);
        if (*at != '/') {
            text_add_bytes(&path, config, folder_length);
        }
        at = take_path(at, &path);
        add_file(experiment, source, text_string(&path), setting->place, value);
    }
}

bool sweep_sql_needs_files(const struct experiment *experiment) {
    if (!sweep_sql_is_used(experiment)) {
        return false;
    }
    return !is_embedded(experiment) || sweep_sql_differs_by_variant(experiment);
}

static struct place place_of_file_key(const struct experiment *experiment) {
    const struct setting *named = sweep_find(experiment, "workload", "file");
    return named != NULL ? named->place : sweep_default_place();
}

/* `paths` lists the SQL files among the arguments. If there are none, reads the files that workload.file names. Then
 * sets that key to the files that were read. */
static void resolve_file_key(struct experiment *experiment, const struct experiment_request *request,
                             struct text *paths) {
    const struct setting *file_key = sweep_find(experiment, "workload", "file");
    struct place place = place_of_file_key(experiment);
    bool is_set_by_flag = file_key != NULL && !sweep_is_in_file(experiment, place);
    if (paths->length == 0 && file_key != NULL) {
        add_named(experiment, source_for_files(experiment), request, file_key, paths);
    } else if (is_set_by_flag && strcmp(file_key->value, text_string(paths)) != 0) {
        mistakes_add(&experiment->mistakes, place,
                     "workload.file conflicts with the argument %s. Name the SQL in only one way", text_string(paths));
    }

    const struct setting *swept = sweep_find(experiment, "sweep", "workload.file");
    if (swept != NULL) {
        mistakes_add(&experiment->mistakes, swept->place,
                     "workload.file cannot be swept. Compare two files with --against");
    } else if (paths->length > 0) {
        sweep_put(experiment, "workload", "file", text_string(paths), place);
    } else if (!is_embedded(experiment)) {
        mistakes_add(&experiment->mistakes, place, "[workload] needs `file`, or the config a section [sql]");
    }
}

void sweep_sql_read(struct experiment *experiment, const struct experiment_request *request) {
    if (experiment->sql == NULL) {
        start_empty_source(experiment);
    }
    experiment->sql->is_verbatim = request->is_on_server; /* the model need not accept SQL for a real server */

    for (size_t i = 0; request->copies != NULL && i < request->copies->count; i++) {
        const struct experiment_copy *given = &request->copies->items[i];
        text_add_bytes(copy_of(experiment, given->name), text_string(&given->content), given->content.length);
    }

    SCOPED_TEXT(paths);
    for (size_t i = 0; i < request->file_count; i++) {
        if (request->text == NULL && sweep_sql_is_file(request->files[i])) {
            add_file(experiment, source_for_files(experiment), request->files[i], (struct place){.source = i}, &paths);
        }
    }

    bool has_sql = files()->path(experiment->sql, 0) != NULL;
    if (sweep_sql_is_used(experiment)) {
        resolve_file_key(experiment, request, &paths);
    } else if (has_sql) {
        mistakes_add(&experiment->mistakes, place_of_file_key(experiment),
                     "SQL needs the workload sql, but another workload is named");
    }

    /* Keep the file arguments. If the model refuses the SQL, its message suggests a command with these files and
     * --on. */
    if (!request->has_server) {
        text_add(&experiment->sql->arguments, "%s", request->files[0]);
        for (size_t i = 1; i < request->file_count; i++) {
            text_add(&experiment->sql->arguments, " %s", request->files[i]);
        }
    }
    experiment->is_sql_alone = sweep_sql_is_alone(request);
}

/* ---- Variants with their own files ---- */

static void add_own_source(const struct experiment *experiment, struct variant *variant) {
    variant->sql = mem_new(1, files()->source_size);
    variant->sql->is_verbatim = experiment->sql->is_verbatim;
}

static void set_own_files(struct experiment *experiment, const struct variant *variant, const struct text *paths,
                          struct place place) {
    if (experiment->sql->arguments.length > 0) {
        text_add(&variant->sql->arguments, "%s", text_string(paths));
    }
    sweep_put(experiment, variant->section, "workload.file", text_string(paths), place);
}

void sweep_sql_read_variants(struct experiment *experiment, const struct experiment_request *request) {
    if (!sweep_sql_is_used(experiment)) {
        return;
    }

    for (size_t i = 0; i < experiment->variants.count; i++) {
        struct variant *variant = &experiment->variants.items[i];
        const struct setting *named = sweep_find(experiment, variant->section, "workload.file");
        if (named != NULL && named->value[0] != '\0') {
            SCOPED_TEXT(paths);
            add_own_source(experiment, variant);
            add_named(experiment, variant->sql, request, named, &paths);
            set_own_files(experiment, variant, &paths, named->place);
        }
    }
}

/* Gives the variant the experiment's SQL files, with `path` in place of the last one. */
void sweep_sql_replace_last(struct experiment *experiment, struct variant *variant, const char *path) {
    add_own_source(experiment, variant);
    SCOPED_TEXT(paths);
    SCOPED_TEXT(last);
    text_add(&last, "%s", path);

    if (!is_embedded(experiment)) {
        /* Keep all files but the last, which stays in `word`. */
        SCOPED_TEXT(word);
        const char *rest = take_path(sweep_find(experiment, "workload", "file")->value, &word);
        while (*rest != '\0') {
            add_file(experiment, variant->sql, text_string(&word), sweep_default_place(), &paths);
            text_clear(&word);
            rest = take_path(rest, &word);
        }

        /* The new script keeps the @weight of the old one, unless it has its own. */
        if (strchr(path, '@') == NULL) {
            /* `word` is like `old.sql@3`, so the weight is what follows the path. */
            const char *weight = text_string(&word) + strlen(sweep_sql_last_path(experiment));
            text_add(&last, "%s", weight);
        }
    }

    add_file(experiment, variant->sql, last.bytes, sweep_default_place(), &paths);
    set_own_files(experiment, variant, &paths, sweep_default_place());
}

const char *sweep_sql_last_path(const struct experiment *experiment) {
    size_t last = 0;
    while (files()->path(experiment->sql, last + 1) != NULL) {
        last++;
    }
    return files()->path(experiment->sql, last);
}

struct workload_source *sweep_sql_of(const struct experiment *experiment, const char *algorithm) {
    const struct variant *variant = sweep_variant(experiment, algorithm);
    return variant != NULL && variant->sql != NULL ? variant->sql : experiment->sql;
}

bool sweep_sql_differs_by_variant(const struct experiment *experiment) {
    for (size_t i = 0; i < experiment->variants.count; i++) {
        if (experiment->variants.items[i].sql != NULL) {
            return true;
        }
    }
    return false;
}

/* ---- Mistakes and trials ---- */

/* Reports an error of the form `PATH:LINE: message`. Returns false unless PATH is a file of the source. */
static bool report_in(struct experiment *experiment, const struct workload_source *source, const char *error) {
    if (source == NULL) {
        return false;
    }

    for (size_t i = 0; files()->path(source, i) != NULL; i++) {
        const char *path = files()->path(source, i);
        size_t path_length = strlen(path);
        if (strncmp(error, path, path_length) != 0 || error[path_length] != ':') {
            continue;
        }

        /* A mistake is printed behind the name of its source. So split the error, and add PATH:LINE to the sources. */
        size_t last_colon = path_length + strspn(error + path_length, ":0123456789") - 1;
        struct text name = {0};
        text_add_bytes(&name, error, last_colon);
        vector_push(&experiment->sources, name.bytes);

        const char *message = error + last_colon + strlen(": ");
        mistakes_add(&experiment->mistakes, (struct place){.source = experiment->sources.count - 1}, "%s", message);
        return true;
    }
    return false;
}

bool sweep_sql_report(struct experiment *experiment, const char *error) {
    if (report_in(experiment, experiment->sql, error)) {
        return true;
    }
    for (size_t i = 0; i < experiment->variants.count; i++) {
        if (report_in(experiment, experiment->variants.items[i].sql, error)) {
            return true;
        }
    }
    return false;
}

struct source_facts sweep_sql_facts(const struct run_spec *spec) {
    const struct workload_files *own = &spec->workload->files;
    if (own->facts == NULL) {
        return (struct source_facts){.text = ""};
    }
    return own->facts(spec->workload_options);
}

/* Simulates one client that runs each type `rounds` times. The result is empty if the SQL cannot be simulated. */
struct run_result sweep_sql_try(const struct run_spec *spec, size_t rounds, source_miss *miss, void *context) {
    void *options = options_new(spec->workload->options, spec->workload_options);
    struct run_spec trial = *spec;
    trial.workload_options = options;
    trial.system.terminals = 1;
    trial.system.arrival_rate.count = 0; /* a closed system */
    trial.transactions_max = rounds * spec->workload->types.count(options);
    trial.warmup_ns = 0;
    trial.series_ns = 0;
    trial.batches = 0;

    struct run_result result = {0};
    if (spec->workload->files.make_trial(options, miss, context)) {
        if (miss != NULL) {
            run_simulate(&trial, &result); /* lint: run_simulate, a fork would call `miss` in another process */
        } else {
            preload_simulate(&trial, &result);
        }
    }
    mem_free(options);
    return result;
}

void sweep_sql_free(struct experiment *experiment) {
    experiment_copies_free(&experiment->copies);
    free_source(experiment->sql);
    for (size_t i = 0; i < experiment->variants.count; i++) {
        free_source(experiment->variants.items[i].sql);
    }
}
