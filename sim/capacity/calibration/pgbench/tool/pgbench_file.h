/* pgbench_file.h - reads a pgbench script with the SQL reader. */
#ifndef CCSIM_CAPACITY_CALIBRATION_PGBENCH_TOOL_PGBENCH_FILE_H
#define CCSIM_CAPACITY_CALIBRATION_PGBENCH_TOOL_PGBENCH_FILE_H

#include "sim/core/base/memory.h"
#include "sim/sql/project/sql_pieces.h"
#include "sim/sql/read/sql_script.h"

/* A script has one command for each row of the latency table of `pgbench -r`, in the same order. */
struct pgbench_command {
    const struct sql_statement *statement;
    size_t line;
    bool inside;     /* the command lies between BEGIN and COMMIT, or is one of them. Other SQL commits by itself */
    bool think_time; /* a \sleep before the first or after the last SQL command, outside of any \if */
    /* script_use.h sets these. */
    bool has_table, changes_rows;
    double sleep_ms;    /* the mean time that a sleep asks for; NaN: unknown */
    size_t config_line; /* the command's line in the config that was generated last */
};

struct pgbench_script {
    char *path, *name; /* `name` is that of the transaction type */
    char *plain;       /* the text for pgbench, or NULL if the file has exactly these bytes (sql_plain.h) */
    int64_t weight;
    bool branches, rolls_back;
    struct sql_script *sql;
    VECTOR(struct pgbench_command) commands;
};

struct pgbench_scripts {
    struct pgbench_script *items;
    size_t count, capacity;
};

/* Returns the text of tpcb-like, simple-update or select-only, and NULL for any other name. */
const char *pgbench_builtin(const char *name);

/* Adds the script `argument`: a file or the name of a standard script, with an optional weight as in `a.sql@3`.
 * `defines` are NAME=VALUE. On failure, it adds "FILE:LINE: message" to `errors`. */
void pgbench_file_add(struct pgbench_scripts *scripts, const char *argument, const struct sql_names *defines,
                      struct text *errors);
void pgbench_file_free(struct pgbench_scripts *scripts);
/* Appends a file of SQL with its includes. */
bool pgbench_file_load(const char *path, struct sql_pieces *pieces, struct text *out, struct text *errors);

/* Whether the command goes to the server. */
static inline bool pgbench_is_sql(const struct pgbench_command *command) { return !command->statement->is_meta; }

#endif
