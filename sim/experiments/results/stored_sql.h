/* stored_sql.h - the files of SQL, as manifests and journals store them.
 *
 * A file with transactions is stored whole. A file that has only set-up, such as a dump, is stored by its name, its size
 * and its SHA-256, so that results can be published without its rows. sweep/sweep_stand_in.h replaces such a file.
 * Releases before 3.0.0 stored every file whole, and a merge of their shards still does. */
#ifndef CCSIM_EXPERIMENTS_RESULTS_STORED_SQL_H
#define CCSIM_EXPERIMENTS_RESULTS_STORED_SQL_H

#include <jansson.h>

#include "sim/experiments/sweep/experiment.h"

struct stored_sql {
    struct sql_copies files;
    json_t *stand_in; /* for experiment_request.stand_in. NULL if all files are stored whole */
};

/* Returns the array `sql_files`. */
json_t *stored_sql_files_json(const struct experiment *experiment);

/* Read the fields `sql_files` and `sql_stand_in`, which may be NULL or empty. Free the result with stored_sql_free. */
struct stored_sql stored_sql_read(const json_t *files, json_t *stand_in);
struct stored_sql stored_sql_parse(const char *files, const char *stand_in);
void stored_sql_free(struct stored_sql *sql);

/* If every file of the set-up exists with its stored digest, reads these files and drops the stand-in. */
void stored_sql_find_setup(struct stored_sql *sql);
/* Whether the user's file of a stored script now has another text. */
bool stored_sql_has_changed_script(const struct stored_sql *sql);
/* Returns the name of a file that both have with different contents, or NULL. */
const char *stored_sql_find_difference(const struct stored_sql *sql, const struct stored_sql *other);

#endif
