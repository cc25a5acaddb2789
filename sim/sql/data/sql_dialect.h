/* sql_dialect.h - the products whose SQL ccsim knows, and the facts about their data that all folders need. */
#ifndef CCSIM_SQL_DATA_SQL_DIALECT_H
#define CCSIM_SQL_DATA_SQL_DIALECT_H

#include <stdbool.h>

/* SQL_STANDARD serves the algorithms that model no product. Its values and texts are those of PostgreSQL. */
enum sql_dialect { SQL_STANDARD, SQL_POSTGRES, SQL_MYSQL, SQL_MARIADB, SQL_SQLITE, SQL_SQLSERVER, SQL_ORACLE };

static inline bool sql_is_innodb(enum sql_dialect dialect) { return dialect == SQL_MYSQL || dialect == SQL_MARIADB; }

static inline bool sql_has_postgres_values(enum sql_dialect dialect) {
    return dialect == SQL_STANDARD || dialect == SQL_POSTGRES;
}

/* Whether NULL follows all other values in an index and in ORDER BY. Otherwise it precedes them. */
static inline bool sql_nulls_last(enum sql_dialect dialect) {
    return sql_has_postgres_values(dialect) || dialect == SQL_ORACLE;
}

/* Whether the default collation ignores the case of letters. */
static inline bool sql_ignores_case(enum sql_dialect dialect) {
    return sql_is_innodb(dialect) || dialect == SQL_SQLSERVER;
}

/* Whether the default collation ignores blanks at the end of a text (PAD SPACE). */
static inline bool sql_pads_texts(enum sql_dialect dialect) {
    return dialect == SQL_MARIADB || dialect == SQL_SQLSERVER;
}

#endif
