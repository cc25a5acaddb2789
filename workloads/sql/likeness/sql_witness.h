/* sql_witness.h - shows the fault of a rewrite: the calls, their statements, the row and its values. */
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
    VECTOR(struct sql_witness_row) rows;
    int64_t amounts[WITNESS_STATES]; /* of the measure */
    struct sql_arena arena;
};

/* Omits the calls before `call` without which `shows_fault` stays true. */
void sql_witness_shorten(struct sql_edition *version, size_t call, bool (*shows_fault)(void *context), void *context);

/* The measure belongs to `version`. For a race, `other` is the same version. */
struct sql_witness sql_witness_open(const struct sql_edition *version, const struct sql_edition *other,
                                    const struct sql_measure *measure);
/* Notes the rows of the running play. */
void sql_witness_take(struct sql_witness *witness, struct sql_edition *version, enum sql_witness_state state);
/* Adds a line with the row and its values, and frees the witness. The two phrases name the states. */
void sql_witness_close(struct sql_witness *witness, const char *expected, const char *found, struct text *out);

/* Adds words such as buy(id=7). */
void sql_witness_add_call(const struct sql_edition *version, size_t call, struct text *out);
/* Adds a sentence on the calls before `call` that are not omitted, if there are any. */
void sql_witness_add_earlier(const struct sql_edition *version, size_t call, struct text *out);
void sql_witness_add_place(const struct sql_edition *version, const struct sql_statement *statement, struct text *out);
/* Adds a line for each statement since the start of `call` that may explain the table. `names` has one for each client. */
void sql_witness_add_statements(const struct sql_edition *version, size_t call, const char *table,
                                const char *const *names, struct text *out);

#endif
