/* sql_path.h - PostgreSQL's search_path and MySQL's USE. Private to this folder.
 *
 * ccsim writes the schema into each name before anything runs, so no later stage knows of a path. A statement may run
 * under several paths, for example behind an \if. sql_path.c finds them, and sql_resolve.c refuses a name on which
 * they disagree. */
#ifndef CCSIM_SQL_DEFINE_SQL_PATH_H
#define CCSIM_SQL_DEFINE_SQL_PATH_H

#include "sim/sql/define/sql_draft.h"

/* The paths that are possible at a statement. The set is empty if the statement cannot be reached. */
struct sql_path_set {
    SQL_LIST(const struct sql_search_path *);
};

struct sql_path_walk {
    struct sql_draft *draft;
    struct sql_script *script;
    bool is_active;                       /* false if the script's product has no search path */
    const struct sql_search_path *log_in; /* the latest path for later sessions, or NULL */
    const char *database; /* from the latest USE of the set-up. NULL once the sessions may choose their own */
    struct sql_names created_schemas;
    struct sql_names spellings; /* of the schemas that exist or that a statement has named */
    struct sql_path_session *setup, *sessions;
};

struct sql_path_walk sql_path_begin(struct sql_draft *draft, struct sql_script *script);
/* Lets the sessions inherit the last path of the set-up. */
void sql_path_start_sessions(struct sql_path_walk *walk);
/* Notes the statement's effect on the path of its session. Call it in the order of the file. */
void sql_path_follow(struct sql_path_walk *walk, const struct sql_statement *statement);
struct sql_path_set sql_path_current(const struct sql_path_walk *walk, int session);
/* Refuses the name of a schema if an earlier name differs from it only in case. */
void sql_path_check_spelling(struct sql_path_walk *walk, const char *name, const struct sql_statement *statement);

/* Gives a schema to the names of the statement that have none. Call it before its DDL is applied. */
void sql_resolve_statement(struct sql_path_walk *walk, struct sql_statement *statement);

#endif
