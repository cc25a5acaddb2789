/* sql_fixture.h - what the plays of one script share: the schema, the rows of the set-up, the compiled statements, and the
 * results of the invariants. A play without a fixture has one of its own.
 *
 * The first play runs the set-up. Each later play begins by undoing the one before it. */
#ifndef CCSIM_SQL_PLAY_SQL_FIXTURE_H
#define CCSIM_SQL_PLAY_SQL_FIXTURE_H

#include "sim/core/exec/spec/spec.h"
#include "sim/sql/play/sql_undo.h"
#include "sim/sql/session/sql_session.h"

/* The result of an invariant for one state of the committed rows. */
struct sql_finding {
    uint64_t digest; /* a digest of the committed rows and of the invariant's number */
    bool is_known, holds;
};

enum { SQL_FINDINGS = 4096 };

struct sql_fixture {
    const struct sql_script *script; /* NULL before the first play */
    struct sql_mistake mistake;      /* a mistake in the schema or the set-up. Each play reports it */
    struct spec spec; /* holds the algorithm's options as the script needs them. The first play sets it */
    struct text heading;
    struct sql_schema schema;
    struct text image;        /* a copy of the schema's state after the set-up */
    struct sql_server loaded; /* the server as the set-up left it */
    bool *starts_false;       /* for each invariant */
    struct sql_undo undo;
    struct sql_differences differences; /* scratch space for sql_undo_compare */
    struct sql_finding *findings;       /* a cache, indexed by digest. A new result replaces the one in its slot */
};

/* Defines the schema, or returns it to its state after the set-up. Returns false after a mistake. */
bool sql_fixture_enter(struct sql_fixture *fixture, struct sql_script *script, struct sql_mistake *mistake);
/* sql_server_load for a server on the fixture's schema. The fixture frees all of the server except `metadata`. */
void sql_fixture_load(struct sql_fixture *fixture, struct sql_server *server, struct store *store);
/* sql_server_holds for script->invariants[number]. */
bool sql_fixture_holds(struct sql_fixture *fixture, struct sql_server *server, size_t number);

#endif
