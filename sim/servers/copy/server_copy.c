#include "sim/servers/copy/server_copy.h"

#include <inttypes.h>

#include "sim/servers/copy/server_dumper.h"
#include "sim/servers/copy/server_loader.h"
#include "sim/servers/target/server_scratch.h"
#include "sim/servers/target/server_source.h"
#include "sim/servers/target/server_statistics.h"
#include "sim/servers/target/server_template.h"

constexpr uint64_t TEMPLATE_KEY = 1;

/* ---- The first copy ---- */

static bool analyze_sqlite(const struct server_target *target, struct text *error) {
    struct server_link *link = server_connect_untimed(target, error);
    if (link == NULL) {
        return false;
    }

    bool good = server_statistics_update(target, link);
    if (!good) {
        text_add(error, "%s", text_string(&link->answer.message));
    }
    server_disconnect(link);
    return good;
}

static bool fill_scratch(const struct server_target *target, struct text *error) {
    struct server_source *source = target->source;
    if (target->driver == &server_sqlite) {
        return server_dumper_copy_sqlite(target, error) && analyze_sqlite(target, error);
    }

    source->dump = server_dumper_run(target, error);
    return source->dump != NULL &&
           server_loader_run(target, (struct server_load){.dump = source->dump, .is_first = true}, error);
}

/* A single run needs no restore. If it must be repeated after all, it loads the dump again, as --reload always does. */
static bool prepare_restore(const struct server_target *target, struct text *error) {
    struct server_source *source = target->source;
    bool only_uses_dump = source->dump != NULL && (target->order.has_one_run || target->order.reloads);
    if (only_uses_dump) {
        return true;
    }

    source->checksums = server_checksums_take(target);
    return sql_is_innodb(target->driver->dialect) || server_template_keep(target, TEMPLATE_KEY, error);
}

static void explain_failure(const struct server_target *target, const char *reason, struct text *error) {
    text_add(error, "cannot copy the database %s: %s", target->source->name.bytes,
             server_interrupted() ? "interrupted" : reason);
    const char *advice = server_dumper_advice(reason);
    if (*advice != '\0') {
        text_add(error, "\n%s", advice);
    }
}

bool server_copy_take(const struct server_target *target, struct text *error) {
    struct server_source *source = target->source;
    if (source->is_copied) {
        return true;
    }

    int64_t start_ns = server_now_ns();
    if (!target->order.quiet) {
        fprintf(stderr, "ccsim: copying the database %s (%" PRId64 " MB). ccsim only reads it.\n", source->name.bytes,
                source->size_mb);
    }
    if (source->hides_triggers) {
        fputs("ccsim: warning: your user lacks the right TRIGGER on the database, so the copy may lack triggers\n",
              stderr);
    }

    SCOPED_TEXT(reason);
    if (!fill_scratch(target, &reason) || !prepare_restore(target, &reason)) {
        explain_failure(target, text_string(&reason), error);
        return false;
    }

    source->is_unused = true;
    source->is_copied = true;
    if (!target->order.quiet) {
        fprintf(stderr, "ccsim: the copy took %.1f s. Each run starts from its rows.\n",
                (double)(server_now_ns() - start_ns) / 1e9);
    }
    return true;
}

/* ---- Further runs ---- */

/* Returns false if more than single tables must be restored. */
static bool restore_tables(const struct server_target *target) {
    struct server_names changed = {0};
    bool good = server_checksums_compare(&target->source->checksums, target, &changed);
    if (good && changed.count > 0) {
        SCOPED_TEXT(ignored);
        good =
            server_loader_run(target, (struct server_load){.dump = target->source->dump, .tables = &changed}, &ignored);
    }
    server_names_free(&changed);
    return good;
}

static bool restore_all(const struct server_target *target, struct text *error) {
    SCOPED_TEXT(memo);
    if (server_template_restore(target, TEMPLATE_KEY, &memo)) {
        return true;
    }
    if (target->source->dump == NULL) {
        text_add(error, "cannot write the copy of the database into the temporary folder again");
        return false;
    }
    return server_scratch_reset(target, error) &&
           server_loader_run(target, (struct server_load){.dump = target->source->dump}, error);
}

bool server_copy_restore(const struct server_target *target, struct text *error) {
    if (target->source->is_unused) {
        target->source->is_unused = false;
        return true;
    }
    if (!server_scratch_end_clients(target, error)) {
        return false;
    }
    return restore_tables(target) || restore_all(target, error);
}

bool server_copy_clear(const struct server_target *target, struct text *error) {
    target->source->is_unused = false;
    return server_scratch_reset(target, error);
}
