/* sql_prose.h - tells SQL from English in a comment. The parser cannot decide that, because the query of a watch or an
 * invariant may use all the SQL of a real server. */
#ifndef CCSIM_SQL_READ_SQL_PROSE_H
#define CCSIM_SQL_READ_SQL_PROSE_H

bool sql_prose_has_operator(const char *line);
/* Whether the line has an article, an ellipsis, or a row of names that no query would have. */
bool sql_prose_is_likely(const char *line);
/* Whether the comment `-- ...` continues the query whose last line ends at `query_end`. */
bool sql_prose_continues_query(const char *query_end, const char *comment);
/* Whether the comment stands right below an unfinished query, and begins like a clause. */
bool sql_prose_resembles_clause(const char *query_end, const char *comment);

#endif
