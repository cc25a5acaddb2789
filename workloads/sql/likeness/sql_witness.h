/* sql_witness.h - shows a race or the fault of a rewrite: the calls, their statements, the row and its values. */
#ifndef CCSIM_WORKLOADS_SQL_LIKENESS_SQL_WITNESS_H
#define CCSIM_WORKLOADS_SQL_LIKENESS_SQL_WITNESS_H

#include "workloads/sql/likeness/sql_edition.h"

enum sql_witness_state { WITNESS_BEFORE, WITNESS_EXPECTED, WITNESS_FOUND, WITNESS_STATES };

struct sql_witness_row {
    const char *name, *value;   /* such as "id = 7" and "99" */
    int counts[WITNESS_STATES]; /* how many more such rows each state has than the set-up */
};

struct sql_witness {
    const struct sql_measure *measure; /* it differs between the expected state and the found one */
    struct sql_names naming;           /* the columns that name a row */
    bool has_only_sum;                 /* the rows are chosen by chance, as shards are */
    bool is_brief;                     /* long names and values are cut */
    VECTOR(struct sql_witness_row) rows;
    int64_t amounts[WITNESS_STATES]; /* of the measure */
    struct sql_arena arena;
};

/* Omits the calls before `call` without which `shows_fault` stays true. */
void sql_witness_shorten(struct sql_edition *version, size_t call, bool (*shows_fault)(void *context), void *context);

/* sql_witness_row.c has the next three functions.
 * The measure belongs to `version`. For a race, `other` is the same version. */
struct sql_witness sql_witness_open(const struct sql_edition *version, const struct sql_edition *other,
                                    const struct sql_measure *measure);
/* Notes the rows of the running play. */
void sql_witness_take(struct sql_witness *witness, struct sql_edition *version, enum sql_witness_state state);
/* Adds a sentence with the row and its values, and frees the witness. The two phrases name the states. */
void sql_witness_close(struct sql_witness *witness, const char *expected, const char *found, struct text *out);

/* Cuts a long list such as "a=1, b=2" behind an item, or else between two characters. */
void sql_witness_add_briefly(const char *list, struct text *out);
/* Adds words such as buy(id=7). */
void sql_witness_add_call(const struct sql_edition *version, size_t call, struct text *out);
/* Adds a sentence on the calls before `call` that are not omitted, if there are any. */
void sql_witness_add_earlier(const struct sql_edition *version, size_t call, struct text *out);
void sql_witness_add_place(const struct sql_edition *version, const struct sql_statement *statement, struct text *out);
/* Adds the two calls of the running overlap, and a value that both have read, such as the key of a job. */
void sql_witness_add_pair(const struct sql_edition *version, size_t call, struct text *out);
/* Adds a sentence if the version has a shortage. */
void sql_witness_add_shortage(const struct sql_edition *version, struct text *out);
/* Returns whether the trace lacks calls that matter, and adds the cause. `owner` names the version, or is "". */
bool sql_witness_add_missing_calls(const struct sql_edition *version, const char *owner, struct text *out);
/* Adds a line for each statement of the running overlap that may explain the table. */
void sql_witness_add_statements(const struct sql_edition *version, size_t call, const char *table, struct text *out);
/* The same for one call of both versions, without the statements that both have run with the same result. */
void sql_witness_add_other_statements(const struct sql_edition *old, const struct sql_edition *new, size_t call,
                                      const char *table, struct text *out);

#endif
