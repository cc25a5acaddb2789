/* sql_plain.h - turns saved or pasted SQL into the text that its author saw.
 *
 * Every reader of SQL passes its bytes through sql_plain_add. So the marks in comments need to know only ASCII blanks,
 * and the SQL that ccsim writes back is valid on a server. */
#ifndef CCSIM_SQL_READ_SQL_PLAIN_H
#define CCSIM_SQL_READ_SQL_PLAIN_H

#include "sim/core/base/text/text.h"
#include "sim/sql/read/sql_token.h"

/* Appends the text with \n at each line's end, straight quotes and ASCII blanks, and without invisible characters.
 * Inside quotes and in the data of COPY, only the line ends change. Each line keeps its number. UTF-16 becomes UTF-8,
 * and the prose around the fences of Markdown becomes comments. */
void sql_plain_add(const char *bytes, size_t length, struct text *out);

/* If the terminated text begins with a comment such as `-- KEY`, returns what follows the key and its blanks. Otherwise
 * returns NULL. Case and blanks do not matter. `key` ends with a colon or a blank. */
const char *sql_plain_after_key(const char *text, const char *key);

#endif
