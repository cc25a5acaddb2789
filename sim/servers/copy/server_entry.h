/* server_entry.h - reads the output of pg_dump, mysqldump or mariadb-dump, one entry at a time.
 *
 * The dump may exceed the memory, and its routines may be in any language. So the reader parses no SQL, and relies on
 * the layout that these programs write:
 *
 * - A comment heads each object, and names it.
 * - A value in a row has no line break. So a statement with rows ends where a line ends with a semicolon.
 * - A definition of MySQL ends where a line ends with the delimiter. One of PostgreSQL ends at the next heading. */
#ifndef CCSIM_SERVERS_COPY_SERVER_ENTRY_H
#define CCSIM_SERVERS_COPY_SERVER_ENTRY_H

#include <stdio.h>

#include "sim/core/base/text/text.h"
#include "sim/sql/data/sql_dialect.h"

/* The rows of one COPY are split into entries of about this size. */
constexpr size_t SERVER_ENTRY_BATCH_BYTES = 1 << 22;

struct server_entry {
    /* The caller sets these two, and leaves the rest zero. */
    FILE *file;
    enum sql_dialect dialect;

    struct text sql;
    struct text rows; /* the data of COPY */
    bool is_data;     /* it only loads rows */
    /* From the latest heading. Both are empty in the head of the dump, which makes the settings for all entries. */
    struct text
        type; /* PostgreSQL's words, such as "TABLE DATA". For MySQL, "TABLE", or "OTHER" for views and routines */
    struct text name; /* for MySQL, a table or a sequence in backquotes. The table's triggers have its name too */

    /* The reader's own state. */
    char *line;
    size_t line_length, line_capacity;
    bool keeps_line; /* `line` belongs to the next entry */
    bool is_in_copy;
    bool has_double_delimiter;
};

/* Reads the next entry. Returns false at the end of the file, or after an error, which ferror then tells. */
[[nodiscard]] bool server_entry_read(struct server_entry *entry);
void server_entry_free(struct server_entry *entry); /* leaves the file open */

#endif
