/* sql_doubt.h - the rules that find differences from a server. Private to this folder.
 *
 * A *doubt* is a reason to think that a server searches a table in another way, and so takes other locks. ccsim's plan
 * follows a fixed rule (sql_plan.h), but a server also uses statistics and rewrites the statement. */
#ifndef CCSIM_SQL_CAVEAT_SQL_DOUBT_H
#define CCSIM_SQL_CAVEAT_SQL_DOUBT_H

#include "sim/sql/caveat/sql_caveat.h"
#include "sim/sql/compile/sql_select.h"

/* One search of a table by one statement. */
struct sql_doubt {
    const struct sql_evidence *evidence;
    const struct sql_sample *sample;
    const struct sql_loop *loop;
    const struct sql_source *source;
    const struct sql_query *query; /* the query whose FROM names the source */
    enum sql_dialect dialect;
};

/* The plan that has the search, or NULL if its query is a subquery that has become a join. */
static inline const struct sql_plan *sql_doubt_plan(const struct sql_doubt *doubt) {
    return doubt->query->emitted->plan;
}

/* A rule adds its sentence to the empty text `out` if it applies. Each list ends with NULL. */
typedef void sql_doubt_rule(const struct sql_doubt *doubt, struct text *out);
extern sql_doubt_rule *const sql_doubt_join_rules[];
extern sql_doubt_rule *const sql_doubt_index_rules[];
extern sql_doubt_rule *const sql_doubt_rewrite_rules[];
extern sql_doubt_rule *const sql_doubt_optimizer_rules[];
extern sql_doubt_rule *const sql_doubt_siread_rules[];
extern sql_doubt_rule *const sql_doubt_speed_rules[];

/* ---- sql_doubt.c ---- */

/* Adds the statement's first doubt to the empty text `out`. */
void sql_doubt_add(const struct sql_evidence *evidence, const struct sql_sample *sample, struct text *out);
/* Like sql_doubt_add, for a doubt about the statement's time under load. */
void sql_doubt_add_speed(const struct sql_evidence *evidence, const struct sql_sample *sample, struct text *out);
/* Whether the statement locks or changes the rows that the search finds. */
bool sql_doubt_locks_rows(const struct sql_doubt *doubt);
/* Whether the search locks or marks the rows that it passes, and not only those that match. */
bool sql_doubt_locks_path(const struct sql_doubt *doubt);
size_t sql_doubt_table_rows(const struct sql_doubt *doubt);
/* Whether the statement has read so little of a large table under load that no other plan can be much better. */
bool sql_doubt_is_narrow(const struct sql_doubt *doubt);
/* The statement's search of the query's table with this number, or NULL. */
const struct sql_loop *sql_doubt_loop_of(const struct sql_doubt *doubt, const struct sql_query *query, size_t number);
/* Whether an equality of the search fixes a column that the expression uses. */
bool sql_doubt_uses_key(const struct sql_loop *loop, const struct sql_expr *expr);
/* Whether the index is a secondary one, and the loop's conditions have an equality for each of its columns. */
bool sql_doubt_fixes_index(const struct sql_loop *loop, const struct sql_index *index);

/* "the primary key" or "the index by_num" */
void sql_doubt_add_index(const struct sql_index *index, struct text *out);
/* Adds the hint that selects the index. `index` is NULL for a scan of the table. */
void sql_doubt_add_hint(const struct sql_doubt *doubt, const struct sql_index *index, struct text *out);
/* Says that the server may prefer another index. */
void sql_doubt_add_rival(const struct sql_doubt *doubt, const struct sql_index *rival, struct text *out);
/* Says that the server may scan the table instead of the loop's index. */
void sql_doubt_add_scan(const struct sql_doubt *doubt, struct text *out);

/* ---- sql_doubt_siread.c ---- */

/* Whether the statement uses an index of a small table under load, and a scan would conflict with more writers. */
bool sql_doubt_reads_small_table(const struct sql_evidence *evidence, const struct sql_sample *sample);

/* ---- sql_ignored.c ---- */

/* Adds to the empty text `out` what the model leaves out of the statement. */
void sql_ignored_add(const struct sql_evidence *evidence, const struct sql_sample *sample, struct text *out);

/* ---- sql_disk.c, sql_contents.c and sql_bad_table.c: notes on the whole file ---- */

void sql_disk_add(const struct sql_evidence *evidence, struct text *out);
void sql_contents_add(const struct sql_evidence *evidence, struct text *out);
void sql_bad_table_add(const struct sql_evidence *evidence, struct text *out);

#endif
