/* sql_statistics.h - what the rows of a load say about the size of its pages, and about the width of its searches. */
#ifndef CCSIM_SQL_KEY_SQL_STATISTICS_H
#define CCSIM_SQL_KEY_SQL_STATISTICS_H

#include "sim/sql/data/sql_schema.h"

struct store;

/* PostgreSQL's page of 8 kB, without its header and the links of a B-tree. */
enum { SQL_PAGE_BYTES = 8192 - 24 - 16 };

/* Divides all tables and indexes into pages with PostgreSQL's layout (sim/core/store/pages.h). Call it after the set-up. */
void sql_statistics_build_pages(struct sql_schema *schema, struct store *store, int64_t page_bytes);

/* A smaller table says too little about the data, and is cheap under any plan. */
enum { SQL_LARGE_ROWS = 1000 };

/* Sets the `initial_entries` of each index. Call it after the set-up. Returns whether a table is large. */
bool sql_statistics_open(struct sql_schema *schema, struct store *store);
void sql_statistics_close(struct sql_schema *schema);

/* What a search demands of one column. */
struct sql_term {
    enum sql_operator op; /* only in a range: as for sql_key_bound */
    bool is_literal;
    int64_t value; /* of a literal */
};
struct sql_terms {
    SQL_LIST(struct sql_term);
};
bool sql_terms_are_literal(const struct sql_terms *terms);

/* The entries that one search reads. `equal` fixes the first columns, and `range` bounds the next one with literals.
 * It counts the entries of literals. For variables, it takes the mean over their values other than NULL.
 * The first answer to a question stays, so a plan does not change during a run. */
double sql_statistics_entries(struct sql_schema *schema, struct sql_index *index, const struct sql_terms *equal,
                              const struct sql_terms *range);

#endif
