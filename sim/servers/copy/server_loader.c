#include "sim/servers/copy/server_loader.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/servers/copy/server_definition.h"
#include "sim/servers/target/server_source.h"
#include "sim/servers/target/server_statistics.h"
#include "sim/system/progress.h"

struct server_loader {
    const struct server_target *target;
    struct server_load load;
    struct server_link *link;
    struct server_entry entry;
    bool has_full_pages; /* PostgreSQL: tables were loaded, and leave_room has not yet followed */
    struct progress progress;
    struct text *error;
};

static bool fail(const struct server_loader *loader, const struct server_link *link, const char *object) {
    text_add(loader->error, "the server says: %s %s", link->answer.code, text_string(&link->answer.message));
    if (*object != '\0') {
        text_add(loader->error, ", for %s", object);
    }
    return false;
}

/* ---- The state of a database in use ---- */

/* A dump leaves full pages. Each update then moves its row, and at SERIALIZABLE such moves cause aborts that the source
 * does not have. So each table is written again with as much free space as it has in the source. */
static bool rewrite_tables(const struct server_target *target, struct server_link *link) {
    static const char query[] =
        "SELECT format(command, key, greatest(10, own * share)::int, own) FROM json_each_text($sizes$@$sizes$) "
        "JOIN pg_class c ON c.oid = to_regclass(key), "
        "LATERAL (SELECT pg_relation_size(c.oid) / nullif(value::float8, 0) AS share, coalesce((SELECT option_value::int "
        "FROM pg_options_to_table(reloptions) WHERE option_name = 'fillfactor'), 100) AS own) t, "
        "unnest(ARRAY['ALTER TABLE %s SET (fillfactor = %s)', 'VACUUM FULL %s', 'ALTER TABLE %s SET (fillfactor = %3$s)']) "
        "WITH ORDINALITY u (command, place) WHERE share > 0 AND share < 0.99 AND pg_has_role(relowner, 'USAGE') "
        "ORDER BY key, place";

    /* COPY extends a table in advance, and the VACUUM of this step gives those pages back. */
    return server_statistics_update(target, link) && server_names_run_each(link, query, target->source->sizes.bytes);
}

/* The dump changes the settings of its connection, so this work gets another one. */
static bool work_aside(const struct server_loader *loader,
                       bool (*work)(const struct server_target *target, struct server_link *link)) {
    struct server_link *link = server_connect_untimed(loader->target, loader->error);
    bool good = link != NULL && (work(loader->target, link) || fail(loader, link, ""));
    server_disconnect(link);
    return good;
}

/* It runs before the indexes exist, so that they are built only once. */
static bool leave_room(struct server_loader *loader) {
    if (!loader->has_full_pages) {
        return true;
    }
    loader->has_full_pages = false;
    return work_aside(loader, rewrite_tables);
}

static bool update_statistics(const struct server_loader *loader) {
    const struct server_names *tables = loader->load.tables;
    if (tables == NULL) {
        return work_aside(loader, server_statistics_update);
    }

    for (size_t i = 0; i < tables->count; i++) {
        if (!server_statistics_update_in_mysql(loader->link, tables->items[i])) {
            return fail(loader, loader->link, tables->items[i]);
        }
    }
    return true;
}

/* ---- Entries ---- */

static bool send_data(struct server_loader *loader) {
    loader->has_full_pages = loader->target->driver == &server_postgres;
    loader->link->copy_data = text_string(&loader->entry.rows);
    bool good = server_run(loader->link, loader->entry.sql.bytes);
    loader->link->copy_data = NULL;
    return good || fail(loader, loader->link, text_string(&loader->entry.name));
}

static void note_lack(struct server_loader *loader, const struct server_definition *definition, const char *reason) {
    if (loader->load.is_first && definition->need == SERVER_OPTIONAL) {
        progress_clear(&loader->progress);
        fprintf(stderr, "ccsim: note: the copy lacks %s: %s\n", text_string(&definition->name), reason);
    }
}

static bool send_definition(struct server_loader *loader, const struct server_definition *definition) {
    const char *name = text_string(&definition->name);
    if (definition->may_lead_back && definition->need == SERVER_NEEDED) {
        text_add(loader->error, "%s may reach another database, whose rows would change for good",
                 *name != '\0' ? name : "a statement of the dump");
        return false;
    }
    if (definition->may_lead_back) {
        note_lack(loader, definition, "it may reach another database");
        return true;
    }

    struct server_link *link = loader->link;
    if (loader->entry.sql.length == 0 || server_run(link, loader->entry.sql.bytes)) {
        return true;
    }
    if (definition->need == SERVER_NEEDED || server_link_blames_system(link)) {
        return fail(loader, link, name);
    }
    note_lack(loader, definition, text_string(&link->answer.message));
    return true;
}

static bool is_wanted(const struct server_loader *loader) {
    const struct server_names *tables = loader->load.tables;
    bool is_in_head = loader->entry.type.length == 0;
    if (tables == NULL || is_in_head) {
        return true;
    }

    for (size_t i = 0; i < tables->count; i++) {
        if (strcmp(tables->items[i], text_string(&loader->entry.name)) == 0) {
            return true;
        }
    }
    return false;
}

static bool send_entry(struct server_loader *loader) {
    if (loader->entry.is_data) {
        return send_data(loader);
    }
    if (!leave_room(loader)) {
        return false;
    }

    struct server_definition definition = server_definition_adapt(loader->target, &loader->entry);
    bool good = send_definition(loader, &definition);
    text_free(&definition.name);
    return good;
}

static void show_progress(struct server_loader *loader) {
    struct stat dump;
    if (progress_begin_line(&loader->progress) && fstat(fileno(loader->entry.file), &dump) == 0) {
        fprintf(stderr, "loading the copy: %.0f%%", 100.0 * (double)ftello(loader->entry.file) / (double)dump.st_size);
    }
}

static bool send_entries(struct server_loader *loader) {
    bool is_postgres = loader->target->driver == &server_postgres;
    if (is_postgres && !server_run(loader->link, "SET synchronous_commit = off")) {
        return fail(loader, loader->link, "");
    }

    while (server_entry_read(&loader->entry)) {
        if (is_wanted(loader) && !send_entry(loader)) {
            return false;
        }
        show_progress(loader);
    }
    if (ferror(loader->entry.file)) {
        text_add(loader->error, "cannot read the dump from its temporary file");
        return false;
    }
    return leave_room(loader) && update_statistics(loader);
}

/* Each run has its own process, and all of them share the position in the file. So a load needs a new buffer. */
static FILE *reopen(FILE *dump, struct text *error) {
    int descriptor = dup(fileno(dump));
    FILE *file = lseek(descriptor, 0, SEEK_SET) == 0 ? fdopen(descriptor, "r") : NULL;
    if (file == NULL) {
        text_add(error, "cannot read the dump from its temporary file: %s", strerror(errno));
        close(descriptor);
    }
    return file;
}

bool server_loader_run(const struct server_target *target, struct server_load load, struct text *error) {
    FILE *file = reopen(load.dump, error);
    if (file == NULL) {
        return false;
    }

    struct server_loader loader = {.target = target,
                                   .load = load,
                                   .link = server_connect_untimed(target, error),
                                   .entry = {.file = file, .dialect = target->driver->dialect},
                                   .error = error};
    progress_start(&loader.progress, 0, target->order.quiet || !load.is_first);
    bool good = loader.link != NULL && send_entries(&loader);

    progress_clear(&loader.progress);
    server_disconnect(loader.link);
    server_entry_free(&loader.entry);
    fclose(file);
    return good;
}
