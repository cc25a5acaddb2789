/* dialect.h - the database products that ccsim models, and the error that each reports for a reason (reason.h).
 *
 * The engines, the schedules and SQL share these facts. product_dialect (sim/core/cc/product.h) gives the dialect of an
 * algorithm. */
#ifndef CCSIM_CORE_STORE_DIALECT_H
#define CCSIM_CORE_STORE_DIALECT_H

#include "sim/core/store/reason.h"

/* SQL_STANDARD serves the algorithms that model no engine. In SQL, its values and texts are those of PostgreSQL. */
enum sql_dialect {
    SQL_STANDARD,
    SQL_POSTGRES,
    SQL_MYSQL,
    SQL_MARIADB,
    SQL_SQLITE,
    SQL_SQLSERVER,
    SQL_ORACLE,
    SQL_DIALECTS
};

static inline bool sql_is_innodb(enum sql_dialect dialect) { return dialect == SQL_MYSQL || dialect == SQL_MARIADB; }

struct engine_error {
    enum reason reason;
    const char *code;
    const char *text; /* for a step of a schedule, and for `ccsim help` */
    /* The text for an SQL statement, or NULL if that is `text` too. sql_errors.c fills in fields such as {table}. */
    const char *sql_text;
};

struct dialect {
    const char *name;                  /* such as "PostgreSQL" */
    const struct engine_error *errors; /* ends with REASON_NONE. The first error with a reason applies */
};
extern const struct dialect dialect_table[SQL_DIALECTS];

/* PostgreSQL's error for a write conflict if the other transaction has deleted the row. */
extern const struct engine_error dialect_postgres_deleted;

/* Returns NULL if the product has no error for this reason. SQL_STANDARD has no errors. */
const struct engine_error *dialect_error(enum sql_dialect dialect, enum reason reason);

#endif
