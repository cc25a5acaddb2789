/* sql_project.h - the SQL files of a timed run, and which of them are set-up and which are load.
 *
 * The first rule that applies to a file decides:
 *
 * 1. In a file with lines `-- transaction NAME`, the statements above the first such line are set-up.
 * 2. A file with a weight is a *script*: one transaction type, which is named after the file.
 * 3. The first file is set-up.
 * 4. A file that prepares the tables (sql_survey.h) is set-up, unless it is the last file and no other is load.
 * 5. Any other file is a script. */
#ifndef CCSIM_SQL_READ_SQL_PROJECT_H
#define CCSIM_SQL_READ_SQL_PROJECT_H

#include "sim/sql/read/sql_include.h"

struct sql_project_file {
    char *word; /* PATH or PATH@WEIGHT */
    char *path;
    const char *weight; /* the end of `word`: @WEIGHT, or empty */
    char *type;         /* the name that it has as a script */
    bool is_weighted;   /* it has a weight. The caller also sets this if the config gives `type` a load */
    bool is_script;
    struct sql_excerpts setup, load;
};

struct sql_project {
    struct sql_project_file *items;
    size_t count, capacity;
};

/* Whether a word of the command line names a file of SQL. */
bool sql_project_is_file(const char *word);
/* Reads and appends a file. Returns false after an error, but appends the file even then. */
bool sql_project_add(struct sql_project *project, const char *word, struct sql_copies copies, struct text *error);
/* Applies the rules above, after the last file has been added. Returns false after an error. */
bool sql_project_divide(struct sql_project *project, struct text *error);
/* Adds one line that names the set-up and the load. Adds nothing if the order and the weights leave no choice. */
void sql_project_describe(const struct sql_project *project, struct text *out);
void sql_project_free(struct sql_project *project);

/* Where a new file goes in the second version of a project. */
struct sql_project_change {
    size_t position;
    bool is_added; /* it goes before the file at `position`. Otherwise it replaces that file */
    bool is_setup;
    const char *weight; /* to append to its word */
};
/* A file of load replaces the last such file. A file of set-up replaces its counterpart, or else extends the set-up.
 * The new file is the last of `files`, and was added after sql_project_divide. */
struct sql_project_change sql_project_place(const struct sql_project *files);

#endif
