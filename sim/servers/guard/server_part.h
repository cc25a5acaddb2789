/* server_part.h - divides a statement into all that the server may run because of it.
 *
 * A plain statement is one part. A DO block, a routine or a trigger also has a part for each statement and condition of
 * its body. EXECUTE adds the parts of the SQL in its string. */
#ifndef CCSIM_SERVERS_GUARD_SERVER_PART_H
#define CCSIM_SERVERS_GUARD_SERVER_PART_H

#include "sim/servers/guard/server_words.h"

enum server_part_kind {
    SERVER_PART_STATEMENT,
    SERVER_PART_EXPRESSION, /* a condition, a declaration or an assignment in a body */
    SERVER_PART_UNREADABLE  /* SQL that exists only at run time, or a body in another language */
};

struct server_part {
    enum server_part_kind kind;
    struct server_words words; /* at least one */
    bool is_dynamic;           /* it stands in the string of an EXECUTE */
    bool is_template;          /* names and values are put into this text at run time */
};

struct server_parts {
    SQL_LIST(struct server_part);
};

/* `words` are a statement, or the body of a routine. The result lives in their arena. */
struct server_parts server_parts_of(const struct server_words *words);

#endif
