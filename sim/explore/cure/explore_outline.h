/* explore_outline.h - the clauses of a statement on one table, as ranges of its tokens, and the origin of its variables.
 *
 * A candidate copies and replaces the user's own words, and the parser's trees do not say where an expression ends. */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_OUTLINE_H
#define CCSIM_EXPLORE_CURE_EXPLORE_OUTLINE_H

#include "sim/explore/cure/explore_draft.h"

/* A condition between ANDs, an assignment, an inserted value, or an entry of a list. */
struct explore_term {
    const struct sql_token *from, *to;
    int column; /* the column's number if the term is `column = value` or `column IN (values)`. Otherwise -1 */
    const struct sql_token *value; /* the first token of the value, which ends at `to` */
    bool is_list;
};
struct explore_terms {
    SQL_LIST(struct explore_term);
};

/* The column's token in a test that has a column. The operator stands between it and the value. */
static inline const struct sql_token *explore_term_name(const struct explore_term *test) { return test->value - 2; }

/* The tokens of a test's values, without the brackets of a list. */
static inline struct explore_term explore_term_values(const struct explore_term *test) {
    if (test->is_list) {
        return (struct explore_term){.from = test->value + 1, .to = test->to - 1};
    }
    return (struct explore_term){.from = test->value, .to = test->to};
}

struct explore_outline {
    const struct sql_source *source;
    const struct sql_relation *relation; /* NULL if the statement has no table, or joins several */
    enum sql_verb verb;
    const struct sql_token *where, *end; /* the WHERE clause. Without one, both are at its place */
    struct explore_terms tests;
    struct explore_terms sets;   /* the assignments of an UPDATE, or the values of an INSERT of one row */
    const struct sql_index *key; /* a unique index for whose columns the tests give values; or NULL */
    bool is_one_row;             /* `key` has one value for each column */
};

const struct explore_outline *explore_outline_of(struct explore_draft *draft,
                                                 const struct explore_statement *statement);
/* The outline of a SELECT inside the statement. */
struct explore_outline explore_outline_of_read(struct explore_draft *draft, const struct explore_statement *statement,
                                               const struct sql_source *source);
/* Sets `key` and `is_one_row` from the tests. */
void explore_outline_find_key(struct explore_outline *outline);
/* Whether a later statement names the only row that `read` returns. */
bool explore_outline_is_same_row(struct explore_draft *draft, const struct explore_statement *read,
                                 const struct explore_statement *write);
/* Compares the constants with which two statements name one row each of a table. 0: the rows may be the same. */
int explore_outline_compare_keys(struct explore_draft *draft, const struct explore_outline *a,
                                 const struct explore_outline *b);
/* Whether the statement assigns a column that the term names. */
bool explore_outline_sets(struct explore_draft *draft, const struct explore_outline *write,
                          const struct explore_term *term);

/* The entries between the commas. */
struct explore_terms explore_terms_split(struct explore_draft *draft, const struct sql_token *from,
                                         const struct sql_token *to);
/* The parts of a condition between its ANDs. Their columns are those of `relation`, whatever their qualifiers. */
struct explore_terms explore_tests_split(struct explore_draft *draft, const struct sql_relation *relation,
                                         const struct sql_token *from, const struct sql_token *to);
/* NULL if no term gives the column a value. */
const struct explore_term *explore_terms_find(const struct explore_terms *terms, int column);
/* Whether one of the terms says the same as `term`, which may be NULL. */
bool explore_terms_have(struct explore_draft *draft, const struct explore_terms *terms,
                        const struct explore_term *term);

/* The column that gets the value at this position of an INSERT's rows, or -1. */
int explore_inserted_column(const struct sql_query *insert, const struct sql_relation *relation, size_t position);
/* The column that the token names, or -1. */
int explore_token_column(struct explore_draft *draft, const struct sql_relation *relation,
                         const struct sql_token *token);
/* The statement that last sets a variable of `statement`. NULL if there is none, or if the token is no variable. */
const struct explore_statement *explore_token_origin(struct explore_draft *draft,
                                                     const struct explore_statement *statement,
                                                     const struct sql_token *token);
/* Whether a variable among these tokens of `statement` comes from `read`, also by way of other variables. */
bool explore_tokens_depend(struct explore_draft *draft, const struct explore_statement *statement,
                           const struct sql_token *from, const struct sql_token *to,
                           const struct explore_statement *read);
/* Whether the variables in the value of a term of `statement` are all set before the statement `start`. */
bool explore_term_is_known(struct explore_draft *draft, const struct explore_statement *statement,
                           const struct explore_term *term, const struct explore_statement *start);
/* These tokens of `statement` as an expression on the row of `read`: columns replace the variables that come from `read`.
 * `prefix` replaces the qualifier of each column. Returns NULL if the row does not give the value. */
const char *explore_tokens_on_row(struct explore_draft *draft, const struct explore_statement *statement,
                                  const struct sql_token *from, const struct sql_token *to,
                                  const struct explore_statement *read, const char *prefix);

#endif
