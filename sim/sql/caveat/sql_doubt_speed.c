/* sql_doubt_speed.c - where a server may well choose a plan that takes a very different time (sql_doubt.h).
 *
 * The pairs either_key and queue_index of tests/curves/changes show both cases. */
#include "sim/sql/caveat/sql_doubt.h"

static void add_indexed_or(const struct sql_doubt *doubt, struct text *out) {
    if (sql_loop_has_indexed_or(doubt->loop, doubt->dialect)) {
        text_add(
            out,
            "ccsim scans %s for an OR, but a server may choose another plan, with an index for each branch. Measure it with --on",
            doubt->source->relation->name);
    }
}

static void add_ordered_rival(const struct sql_doubt *doubt, struct text *out) {
    if (doubt->loop->ordered_rival == NULL) {
        return;
    }
    text_add(out, "ccsim uses ");
    sql_doubt_add_index(doubt->loop->index, out);
    text_add(out, ", but a server may choose another plan, and scan ");
    sql_doubt_add_index(doubt->loop->ordered_rival, out);
    text_add(out, " up to the LIMIT. Measure it with --on");
}

sql_doubt_rule *const sql_doubt_speed_rules[] = {add_indexed_or, add_ordered_rival, NULL};
