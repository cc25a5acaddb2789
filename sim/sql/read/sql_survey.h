/* sql_survey.h - tells from the statements of a file whether it prepares the tables or works on them.
 *
 * The file is split as for a real server, and each statement is judged by its tokens. So a simulation and a measurement
 * get the same answer, also for SQL that the model lacks. Comments and quoted texts do not count. */
#ifndef CCSIM_SQL_READ_SQL_SURVEY_H
#define CCSIM_SQL_READ_SQL_SURVEY_H

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"

/* A file has the highest purpose of its statements. So a seed with an UPDATE of its generated rows is still a seed. */
enum sql_purpose {
    SQL_PURPOSE_NONE,      /* there is no statement */
    SQL_PURPOSE_EITHER,    /* both seeds and scripts have it: BEGIN, SET, DELETE without WHERE */
    SQL_PURPOSE_UPKEEP,    /* ANALYZE, VACUUM, TRUNCATE, DROP, PRAGMA, setval() */
    SQL_PURPOSE_CONSTANTS, /* inserts constants */
    SQL_PURPOSE_WORK,      /* reads or changes rows, or inserts variables or random values */
    SQL_PURPOSE_OBJECTS,   /* ALTER, GRANT, or CREATE of a function or the like */
    SQL_PURPOSE_INDEXES,   /* creates an index */
    SQL_PURPOSE_BULK,      /* fills a table from a series, a loop or COPY */
    SQL_PURPOSE_TABLES,    /* creates a permanent table */
    SQL_PURPOSE_CLIENT     /* only a client does it: \set with a random value, :client_id, \sleep */
};

struct sql_survey {
    enum sql_purpose purpose;
    bool lists_rows;        /* it inserts several rows of constants into one table */
    VECTOR(uint64_t) names; /* digests of the names of the objects that the file creates or fills */
};

/* If the text has a mistake, the statements above it decide. */
struct sql_survey sql_survey_make(const struct text *text);
size_t sql_survey_shared_names(const struct sql_survey *a, const struct sql_survey *b);
void sql_survey_free(struct sql_survey *survey);

static inline bool sql_purpose_fills(enum sql_purpose purpose) {
    return purpose == SQL_PURPOSE_CONSTANTS || purpose == SQL_PURPOSE_BULK;
}
static inline bool sql_purpose_prepares(enum sql_purpose purpose) {
    return purpose > SQL_PURPOSE_EITHER && purpose != SQL_PURPOSE_WORK && purpose != SQL_PURPOSE_CLIENT;
}

#endif
