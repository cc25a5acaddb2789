/* sql_precedence.h - the operators of each product, and how tightly each binds. */
#ifndef CCSIM_SQL_READ_SQL_PRECEDENCE_H
#define CCSIM_SQL_READ_SQL_PRECEDENCE_H

#include "sim/sql/read/sql_grammar.h"

/* A higher level binds more tightly. These levels are the same in all products. */
enum { SQL_AT_OR = 1, SQL_AT_NOT = 4, SQL_AT_OPERAND = 9, SQL_AT_SIGN = 15 };

/* What follows the operator. */
enum sql_infix_form {
    SQL_INFIX_PLAIN,
    SQL_INFIX_COMPARISON,
    SQL_INFIX_IS,
    SQL_INFIX_NULL_TEST,
    SQL_INFIX_IN,
    SQL_INFIX_BETWEEN,
    SQL_INFIX_XOR
};

struct sql_infix {
    enum sql_infix_form form;
    enum sql_operator op;
    const char *function; /* for SQL_FUNCTION. NULL stands for the operator's own spelling */
    int level;            /* 0: there is no operator */
    size_t tokens;
    bool is_negated;
};

/* The operator at the cursor. It refuses an operator that only other products have. */
struct sql_infix sql_precedence_find(struct sql_parser *parser);
/* The dialect whose operators apply. The commands of a client have those of pgbench under every product. */
enum sql_dialect sql_precedence_dialect(const struct sql_parser *parser);
/* Refuses the `count` tokens at the cursor as an operator that the product lacks. */
void sql_precedence_refuse(struct sql_parser *parser, size_t count);

#endif
