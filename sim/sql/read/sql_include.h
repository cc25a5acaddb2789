/* sql_include.h - reads a file of SQL, and the files that it includes with psql's \i and \ir. */
#ifndef CCSIM_SQL_READ_SQL_INCLUDE_H
#define CCSIM_SQL_READ_SQL_INCLUDE_H

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"

/* Consecutive lines of one file, after sql_plain_add. */
struct sql_excerpt {
    char *path;
    uint32_t lines_above; /* in its file */
    struct text text;
    bool lacks_semicolon; /* the file ends here, and so does its last statement */
};
struct sql_excerpts {
    struct sql_excerpt *items;
    size_t count, capacity;
};

/* The caller keeps a copy of each file. A file is opened only if its copy has no bytes yet. */
struct sql_copies {
    struct text *(*find)(void *context, const char *name); /* the result is valid until the next call */
    void *context;
};

/* Appends the excerpts in the order in which psql would run them. `name` is that of the file's copy. Returns false
 * after an error. */
bool sql_include_read(const char *path, const char *name, struct sql_copies copies, struct sql_excerpts *out,
                      struct text *error);
/* Appends the lines of `whole` from `start` up to `end`. */
void sql_excerpts_add(struct sql_excerpts *excerpts, const struct sql_excerpt *whole, const char *start,
                      const char *end);
void sql_excerpts_free(struct sql_excerpts *excerpts);
uint32_t sql_include_count_lines(const char *start, const char *end);
/* The path without its folder. */
const char *sql_include_file_name(const char *path);

#endif
