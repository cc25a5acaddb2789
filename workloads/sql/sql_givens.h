/* sql_givens.h - gives the variables of a script the user's values, or pgbench's defaults.
 *
 * A variable starts with its given value, which also replaces each assignment to it before its first use. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_GIVENS_H
#define CCSIM_WORKLOADS_SQL_SQL_GIVENS_H

#include "sim/sql/read/sql_script.h"

/* A variable or a weight from the config. */
struct sql_given {
    char *name, *value;
};
struct sql_givens {
    struct sql_given *items;
    size_t count, capacity;
};

bool sql_givens_have(const struct sql_givens *variables, const char *name);
bool sql_givens_has_default(const char *name);
bool sql_givens_mentions_default(const char *sql);
void sql_givens_free(struct sql_givens *givens);

/* The first values become new statements at the top of the set-up, in line 0. Returns false if a variable is unknown. */
bool sql_givens_apply(const struct sql_givens *variables, struct sql_script *script, struct sql_mistake *mistake);
/* Gives the steps of a script another value of a variable that has been applied. Returns that value. */
int64_t sql_givens_apply_to_steps(struct sql_script *script, const struct sql_given *given);
/* Whether a statement of the files' set-up reads the variable, or stores a result in it. */
bool sql_givens_set_up_names(const struct sql_script *script, size_t variable);

/* sql_givens_text.c: applies the values to the text itself, and decides the branches of its set-up. The lines keep their
 * numbers. Only a text with given variables can have a mistake here, because the caller reads it again. */
void sql_givens_write(const struct sql_givens *variables, struct text *sql, struct sql_mistake *mistake);

#endif
