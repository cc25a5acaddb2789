/* script_use.h - how the scripts use their tables and columns. The assumed schema and the generated rows follow
 * from these uses (table_setup.h). */
#ifndef CCSIM_CAPACITY_CALIBRATION_PGBENCH_SCRIPT_USE_H
#define CCSIM_CAPACITY_CALIBRATION_PGBENCH_SCRIPT_USE_H

#include "sim/capacity/calibration/pgbench/script_value.h"
#include "sim/capacity/calibration/pgbench/tool/pgbench_file.h"
#include "sim/sql/data/sql_schema.h"

enum use_kind {
    USE_SEARCH,  /* a statement reads the table. It has no column */
    USE_MENTION, /* the column only has to exist */
    USE_UPDATE,
    USE_INSERT,
    USE_ORDER,  /* the first column of ORDER BY */
    USE_TEST,   /* the comparison `column op value`. A foreign key counts as a test on its parent table */
    USE_ARBITER /* the column is named in ON CONFLICT, which looks for the inserted value */
};

struct column_use {
    enum use_kind kind;
    const char *column; /* NULL in an INSERT without a list of columns */
    size_t position;    /* the column's position in an INSERT without a list of columns */
    enum sql_operator op;
    struct script_value value;
    const struct sql_source *source; /* the uses of one search have the same source. NULL for a CHECK */
    const struct pgbench_command *command;
};

struct table_use {
    const char *schema, *name;
    const struct sql_relation *relation; /* NULL without a schema, or if the schema lacks the table */
    const struct pgbench_script *script; /* the first script that uses the table */
    size_t line;
    bool deletes;
    VECTOR(struct column_use) uses;
    /* The table's rows. */
    int64_t rows; /* -1: not known yet */
    bool is_estimate;
    struct text size;        /* `rows` as SQL */
    const char *server_name; /* as the server spells it, or NULL */
    const char *folded_key;  /* the key column that is taken modulo the table's size: see table_setup.h */
    int64_t first_key;
};

struct script_uses {
    VECTOR(struct table_use) tables;
    bool has_queue;                             /* a script deletes rows, or locks the first rows of a search */
    const struct pgbench_script *nowait_script; /* the first use of NOWAIT, or NULL */
    size_t nowait_line;
};

/* Also completes the scripts' commands. `defines` are NAME=VALUE. `definition` is the script of `schema`; both may be
 * NULL. */
void script_use_find(struct script_uses *uses, struct pgbench_scripts *scripts, const struct sql_names *defines,
                     struct sql_script *definition, const struct sql_schema *schema);
void script_use_find_without_schema(struct script_uses *uses, struct pgbench_scripts *scripts,
                                    const struct sql_names *defines);
/* The value of the last of the `defines` with this name, or NULL. */
const char *script_use_define(const struct sql_names *defines, const char *name);
void script_use_free(struct script_uses *uses);

#endif
