/* sql_caveat.h - the notes that say where a real server may differ from an answer.
 *
 * A play, a search and a timed run each describe what they have seen as *evidence*, so all three give the same notes.
 * A note appears only if the evidence can meet the difference. */
#ifndef CCSIM_SQL_CAVEAT_SQL_CAVEAT_H
#define CCSIM_SQL_CAVEAT_SQL_CAVEAT_H

#include "sim/sql/session/sql_session.h"

/* One statement of a session. */
struct sql_sample {
    const struct sql_statement *statement;
    const struct sql_program *program; /* NULL if the statement is no query, or has not run */
    int level;                         /* enum level, by the product's name for it */
    size_t rows;                       /* how many rows the statement has returned or changed */
    size_t rows_read;                  /* under load: how many rows and index entries it has read; 0: unknown */
    bool waited, is_victim;
    size_t number;    /* the step with SQL_COVERS_ONE_ORDER, or else the line */
    const char *file; /* the file of that line if there are several files, or NULL */
};

struct sql_table_size {
    const struct sql_relation *relation;
    size_t rows;
};

/* What the answer is about. */
enum sql_coverage { SQL_COVERS_ONE_ORDER, SQL_COVERS_ALL_ORDERS, SQL_COVERS_LOAD };

struct sql_evidence {
    struct sql_server *server; /* it has run the set-up */
    enum sql_coverage coverage;
    bool has_product;    /* the algorithm models a real server */
    bool always_flushes; /* as in struct run_spec */
    bool has_failure;    /* the engine has failed a statement */
    bool has_deadlock;
    bool ends_with_zone, ends_with_whole_float; /* the final rows have a timestamptz, or a float such as 3.0 */
    VECTOR(struct sql_sample) samples;
    VECTOR(struct sql_table_size) sizes;
    bool has_doubtful_plan; /* sql_caveat_add sets it if a note says that another plan would take another time */
    bool reads_small_table; /* sql_caveat_add sets it under load if PostgreSQL may scan a table in place of its index */
};

/* Adds the notes, each behind a semicolon unless `out` is empty. Frees the lists of the evidence. */
void sql_caveat_add(struct sql_evidence *evidence, struct text *out);
/* Adds one note in the same way. */
void sql_caveat_add_sentence(const char *words, struct text *out);

#endif
