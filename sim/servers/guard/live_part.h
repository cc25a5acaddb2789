/* live_part.h - divides a statement into all that the server may run because of it.
 *
 * A plain statement is one part. A DO block, a routine or a trigger also has a part for each statement and condition of
 * its body. EXECUTE adds the parts of the SQL in its string. */
#ifndef CCSIM_SERVERS_GUARD_LIVE_PART_H
#define CCSIM_SERVERS_GUARD_LIVE_PART_H

#include "sim/servers/guard/live_words.h"

enum live_part_kind {
    LIVE_PART_STATEMENT,
    LIVE_PART_EXPRESSION, /* a condition, a declaration or an assignment in a body */
    LIVE_PART_UNREADABLE  /* SQL that exists only at run time, or a body in another language */
};

struct live_part {
    enum live_part_kind kind;
    struct live_words words; /* at least one */
    bool is_dynamic;         /* it stands in the string of an EXECUTE */
    bool is_template;        /* names and values are put into this text at run time */
};

struct live_parts {
    SQL_LIST(struct live_part);
};

/* `words` are a statement, or the body of a routine. The result lives in their arena. */
struct live_parts live_parts_of(const struct live_words *words);

#endif
