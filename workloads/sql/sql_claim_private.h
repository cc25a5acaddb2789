/* sql_claim_private.h - the picks and the writes of one transaction type, as sql_claim.c has read them. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_CLAIM_PRIVATE_H
#define CCSIM_WORKLOADS_SQL_SQL_CLAIM_PRIVATE_H

#include "workloads/sql/sql_claim.h"

/* How a value differs between the transactions of a type. */
enum variation {
    VARIATION_NONE, /* a literal, or a variable of the set-up or the config. A watch has the same value */
    VARIATION_OWN,  /* only the client has the value, as with client_id */
    VARIATION_DRAWN /* it is random, or comes from a query */
};

/* A query that picks rows. It is a claim if the type takes them. */
struct pick {
    struct sql_claim claim;
    struct sql_exprs tests;       /* the parts of the WHERE between the ANDs */
    bool is_indirect;             /* an outer query picks from these rows, and may have further tests */
    bool skips_rows;              /* it has OFFSET or HAVING, so it leaves rows of its WHERE alone */
    bool locks;                   /* it has FOR UPDATE, or is a write itself */
    bool is_copy;                 /* see struct job_role */
    const struct sql_token *verb; /* of the first write that takes its rows */
};

struct claim_reader {
    struct sql_clauses *clauses;
    const struct sql_script *script;
    enum variation *variations; /* for each variable of the script */
    const char *watch;          /* the user's count of the backlog, or NULL. Only the tables that it names are queues */
    struct pick *watched;       /* the rows that the user's watch counts, or NULL if there is no such watch */
    struct sql_claims claims;
    struct {
        SQL_LIST(struct pick);
    } picks; /* one for each claim */
    struct {
        SQL_LIST(struct sql_write);
    } writes; /* all of the type */
};

/* ---- sql_claim_tests.c ---- */

enum test_result { TEST_UNKNOWN, TEST_PASSES, TEST_FAILS };

/* Applies the test to a row whose column has this value. The result is unknown unless the value is a literal. */
enum test_result sql_test_apply(const struct sql_expr *test, const char *column, const struct sql_expr *value);
bool sql_pick_has_test(const struct pick *pick, const struct sql_expr *test);
/* Whether no row that passes the test can be picked. */
bool sql_pick_excludes(const struct pick *pick, const struct sql_expr *test);
/* Whether each row of `narrow` is a row of `wide` too. */
bool sql_pick_lies_within(const struct pick *narrow, const struct pick *wide);

/* ---- sql_claim.c ---- */

bool sql_pick_sets_column_of(const struct claim_reader *reader, const struct sql_token *verb,
                             const struct sql_expr *test);
/* Whether the pick's write deletes its rows, or sets a column of the test. */
bool sql_pick_changes(const struct claim_reader *reader, const struct pick *pick, const struct sql_expr *test);
/* Whether each job that `narrow` takes is a row of `wide`, and then leaves its WHERE. */
bool sql_pick_drains(const struct claim_reader *reader, const struct pick *narrow, const struct pick *wide);
/* Whether no job passes both claims. */
bool sql_picks_are_alternatives(const struct claim_reader *reader, const struct pick *a, const struct pick *b);
bool sql_picks_insert_into(const struct claim_reader *reader, const char *table);
struct claim_reader sql_picks_read(struct sql_clauses *clauses, size_t type);

#endif
