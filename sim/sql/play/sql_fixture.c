#include "sim/sql/play/sql_fixture.h"

#include "sim/core/base/assertion.h"
#include "sim/core/base/digest.h"
#include "sim/sql/data/sql_time.h"
#include "sim/sql/define/sql_define.h"
#include "sim/sql/play/sql_play.h"

struct sql_fixture *sql_fixture_new(void) { return mem_new(1, sizeof(struct sql_fixture)); }

void sql_fixture_free(struct sql_fixture *fixture) {
    if (fixture != NULL) {
        sql_undo_free(&fixture->undo);
        sql_server_free(&fixture->loaded);
        sql_define_free(&fixture->schema);
        text_free(&fixture->mistake.message);
        spec_close(&fixture->spec);
        text_free(&fixture->heading);
        mem_free(fixture->starts_false);
        text_free(&fixture->image);
        vector_free(&fixture->differences);
        mem_free(fixture->findings);
        mem_free(fixture);
    }
}

static void copy_mistake(const struct sql_mistake *from, struct sql_mistake *to) {
    if (from->found) {
        sql_refuse_as(to, from->kind, from->place, "%s", text_string(&from->message));
    }
}

bool sql_fixture_enter(struct sql_fixture *fixture, struct sql_script *script, struct sql_mistake *mistake) {
    CHECK(fixture->script == NULL || fixture->script == script);
    if (fixture->script == NULL) {
        fixture->script = script;
        (void)sql_define(&fixture->schema, script, &fixture->mistake);
    } else if (!fixture->mistake.found) {
        sql_rewind(&fixture->schema, &fixture->image);
    }
    copy_mistake(&fixture->mistake, mistake);
    return !fixture->mistake.found;
}

void sql_fixture_load(struct sql_fixture *fixture, struct sql_server *server, struct store *store) {
    bool has_run_setup = fixture->loaded.programs != NULL;
    if (has_run_setup) {
        sql_server_follow(server, &fixture->loaded, store);
        sql_undo_lend(&fixture->undo, store);
        return;
    }

    sql_server_load(server, store);
    sql_server_check(server);
    copy_mistake(server->mistake, &fixture->mistake);

    const struct sql_script *script = fixture->script;
    fixture->starts_false = mem_new(script->invariants.count, sizeof *fixture->starts_false);
    for (size_t i = 0; i < script->invariants.count && !server->mistake->found; i++) {
        fixture->starts_false[i] = sql_server_starts_false(server, &script->invariants.items[i]);
    }

    fixture->loaded = *server;
    fixture->loaded.metadata = (struct sql_metadata){0}; /* each play owns its metadata locks */
    sql_rewind_keep(&fixture->schema, &fixture->image);
    sql_undo_open(&fixture->undo, &fixture->schema, store);
}

/* ---- Invariants ---- */

/* Returns a digest of how the committed rows differ from the set-up. It leaves out keys that are labels
 * (sql_label.h), because they depend on the order of the play. The row's value contains those columns anyway. */
static uint64_t digest_of_state(struct sql_fixture *fixture, const struct sql_server *server) {
    uint64_t sum = server->shape;
    for (size_t i = 0; i < fixture->undo.count; i++) {
        const struct sql_saved_table *saved = &fixture->undo.tables[i];
        if (saved->table.owner != NULL) {
            continue;
        }

        sql_undo_compare(saved, server->store, &fixture->differences);
        for (size_t k = 0; k < fixture->differences.count; k++) {
            const struct sql_difference *row = &fixture->differences.items[k];
            uint64_t digest = digest_add(digest_add(0, i), saved->table.has_labels ? 0 : (uint64_t)row->key);
            digest = digest_add(digest_add(digest, (uint64_t)row->value), 0);
            sum += row->is_new ? digest : -digest;
        }
    }
    return sum;
}

bool sql_fixture_holds(struct sql_fixture *fixture, struct sql_server *server, size_t number) {
    uint64_t digest = digest_add(digest_add(0, digest_of_state(fixture, server)), number);
    if (fixture->findings == NULL) {
        fixture->findings = mem_new(SQL_FINDINGS, sizeof *fixture->findings);
    }

    struct sql_finding *finding = &fixture->findings[digest % SQL_FINDINGS];
    if (!finding->is_known || finding->digest != digest) {
        const struct sql_invariant *invariant = &fixture->script->invariants.items[number];
        bool holds = sql_server_holds(server, invariant);
        bool lasts = !server->mistake->found && !sql_time_is_read(invariant->statement->text);
        *finding = (struct sql_finding){.digest = digest, .is_known = lasts, .holds = holds};
    }
    return finding->holds;
}
