/* sql_literal.h - reads the rows of a set-up's INSERTs as values, without a syntax tree for each row.
 *
 * This works if an INSERT ends with rows of plain literals. Its tree then has only *sample* rows, from which the compiler
 * takes the types. INSERTs with the same text up to VALUES, the same types and as many rows have the same *form*. They
 * share one tree, and so one program. Each keeps its own text and place. Whatever is unusual is left to the parser. */
#ifndef CCSIM_SQL_READ_SQL_LITERAL_H
#define CCSIM_SQL_READ_SQL_LITERAL_H

#include "sim/core/base/id_map.h"
#include "sim/core/base/memory.h"
#include "sim/sql/read/sql_reader.h"

struct sql_literal {
    int64_t value;
    enum sql_kind kind;
};

/* Starts as {0}. */
struct sql_literals {
    struct id_map forms; /* the first statement of each form */

    /* The INSERT that is being read. */
    VECTOR(int64_t) values;
    VECTOR(struct sql_literal) samples; /* the first row, and each row that brings a new type into a column */
    VECTOR(unsigned) kinds;             /* for each column, the set of its types so far */
    const char *first_row_end;
    struct sql_arena scratch;
};

/* Reads such an INSERT and its semicolon, if it ends its line and has no mark. Otherwise returns NULL, and leaves the lexer. */
struct sql_statement *sql_literals_read(struct sql_literals *literals, struct sql_reader *reader);
/* Call it after a statement that may change the meaning of a table's name. */
void sql_literals_forget_forms(struct sql_literals *literals);
void sql_literals_free(struct sql_literals *literals);

#endif
