#include "sim/experiments/sweep/sweep_fitted.h"

#include "sim/experiments/sweep/sweep.h"

static void add_copy(struct catalog_names *words, const char *word) {
    char *copy = mem_string(word);
    vector_push(&words->own, copy);
    vector_push(words, copy);
}

static void keep_line(struct sweep_fitted *fitted, const struct experiment *experiment, const char *section,
                      const char *key) {
    SCOPED_TEXT(set);
    text_add(&set, "%s.%s", section, key);
    const char *axis_key = strcmp(key, "algorithm") == 0 ? key : set.bytes;
    const struct setting *axis = sweep_find(experiment, "sweep", axis_key);
    const struct setting *setting = axis != NULL ? axis : sweep_find(experiment, section, key);
    bool is_kept = !sweep_is_default(axis) || sweep_is_chosen(setting);
    if (!is_kept || setting->place.origin == FROM_FLAG) {
        return;
    }

    text_add(&set, "=%s", setting->value);
    add_copy(&fitted->sets, set.bytes);
    text_add(&fitted->arguments, " --set ");
    text_add_shell_word(&fitted->arguments, set.bytes);
}

void sweep_fitted_add(struct sweep_fitted *fitted, const struct experiment *experiment, const char *path) {
    struct experiment_request *request = &fitted->request;
    for (size_t i = 0; i < request->file_count; i++) {
        vector_push(&fitted->files, request->files[i]);
    }
    add_copy(&fitted->files, path);
    text_add(&fitted->arguments, " ");
    text_add_shell_path(&fitted->arguments, path);

    for (size_t i = 0; i < request->set_count; i++) {
        vector_push(&fitted->sets, request->sets[i]);
    }
    struct ini ini = {0};
    struct mistakes ignored = {0}; /* loading the request reports them */
    ini_read(&ini, path, /*source=*/0, &ignored);
    for (size_t i = 0; i < ini.entries.count; i++) {
        const struct ini_entry *entry = &ini.entries.items[i];
        keep_line(fitted, experiment, ini.sections.items[entry->section].name, entry->key);
    }
    mistakes_free(&ignored);
    ini_free(&ini);

    request->files = fitted->files.items;
    request->file_count = fitted->files.count;
    request->sets = fitted->sets.items;
    request->set_count = fitted->sets.count;
}

void sweep_fitted_free(struct sweep_fitted *fitted) {
    text_free(&fitted->arguments);
    catalog_names_free(&fitted->files);
    catalog_names_free(&fitted->sets);
}
