/* sql_statistics.h - what the rows of a load say about the size of its pages. */
#ifndef CCSIM_SQL_KEY_SQL_STATISTICS_H
#define CCSIM_SQL_KEY_SQL_STATISTICS_H

#include "sim/sql/data/sql_schema.h"

struct store;

/* PostgreSQL's page of 8 kB, without its header and the links of a B-tree. */
enum { SQL_PAGE_BYTES = 8192 - 24 - 16 };

/* Divides all tables and indexes into pages with PostgreSQL's layout (sim/core/store/pages.h). Call it after the set-up. */
void sql_statistics_build_pages(struct sql_schema *schema, struct store *store, int64_t page_bytes);

#endif
