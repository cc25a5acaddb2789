#include "tests/support/rewrites.h"

#include <stdio.h>
#include <string.h>

#include "sim/core/exec/spec/spec.h"
#include "tests/support/runs.h"
#include "workloads/workload.h"

struct attached_sql {
    struct spec spec;
    struct workload_source *source;
    struct text sql;
};

static void open_version(struct attached_sql *version, const char *algorithm) {
    SCOPED_TEXT(error);
    assert_true(spec_open(&version->spec, algorithm, "sql"));
    assert_true(spec_set(&version->spec, "system.terminals=2 cost.round_trip=1ms", &error));
    const struct workload_files *files = &version->spec.run.workload->files;
    version->source = mem_new(1, files->source_size);
    files->embed(version->source, "test.ini", 1, &version->sql);
    if (!files->attach(version->spec.workload_options, version->source, &version->spec.run, &error)) {
        fail_msg("%s", text_string(&error));
    }
}

static void close_version(struct attached_sql *version) {
    const struct workload_ops *workload = version->spec.run.workload;
    workload->config.discard(version->spec.workload_options);
    spec_close(&version->spec);
    workload->files.discard(version->source);
    mem_free(version->source);
    text_free(&version->sql);
}

struct likeness rewrites_compare(const char *algorithm, const char *pair) {
    const char *old_mark = strstr(pair, "== old\n"), *new_mark = strstr(pair, "== new\n");
    const char *old_sql = old_mark + strlen("== old\n"), *new_sql = new_mark + strlen("== new\n");
    struct attached_sql old = {0}, new = {0};
    text_add(&old.sql, "%.*s%.*s", (int)(old_mark - pair), pair, (int)(new_mark - old_sql), old_sql);
    text_add(&new.sql, "%.*s%s", (int)(old_mark - pair), pair, new_sql);

    open_version(&old, algorithm);
    open_version(&new, algorithm);
    struct likeness likeness = old.spec.run.workload->files.compare(&old.spec.run, &new.spec.run);
    close_version(&old);
    close_version(&new);
    /* cppcheck-suppress returnDanglingLifetime ; a likeness owns its text */
    return likeness;
}

struct likeness rewrites_find_race(const char *algorithm, const char *sql) {
    struct attached_sql version = {0};
    text_add(&version.sql, "%s", sql);
    open_version(&version, algorithm);
    struct likeness likeness = version.spec.run.workload->files.compare(/*old_spec=*/NULL, &version.spec.run);
    close_version(&version);
    /* cppcheck-suppress returnDanglingLifetime ; a likeness owns its text */
    return likeness;
}

struct likeness rewrites_compare_file(const char *path) {
    char pair[8192] = "";
    FILE *file = fopen(path, "r");
    assert_non_null(file);
    assert_in_range(fread(pair, 1, sizeof pair - 1, file), 1, sizeof pair - 2);
    fclose(file);
    return rewrites_compare(strstr(pair, "InnoDB") != NULL ? "mysql" : "postgres", pair);
}
