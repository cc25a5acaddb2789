/* sql_include.h - reads a file of SQL, and the files that it includes with psql's \i and \ir.
 *
 * A file ends where its own tool ends it: at \q, or at the mark below which a migration is undone. */
#ifndef CCSIM_SQL_PROJECT_SQL_INCLUDE_H
#define CCSIM_SQL_PROJECT_SQL_INCLUDE_H

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"

/* Consecutive lines of one file, after sql_plain_add. */
struct sql_excerpt {
    char *path;
    uint32_t lines_above; /* in its file */
    struct text text;
    bool lacks_semicolon; /* the file ends here, and so does its last statement */
    bool is_migration;    /* its file has a mark of a migration tool */
};
struct sql_excerpts {
    struct sql_excerpt *items;
    size_t count, capacity;
};

/* The bytes of the files that have been read. A file is opened only if it has no copy yet. */
struct sql_copy {
    char *name;
    struct text content;
    bool is_stored; /* results hold its content. Otherwise they hold the next two members, which are set on demand */
    size_t size;
    char sha256[64 + 1];
};
struct sql_copies {
    struct sql_copy *items;
    size_t count, capacity;
    unsigned denied_rights; /* the bits of a file's mode that a file with these copies must not have */
};

/* A new copy has no bytes. The result is valid until the next call. */
struct text *sql_copies_find(struct sql_copies *copies, const char *name);
/* Appends a copy of each file of `given`. */
void sql_copies_add_all(struct sql_copies *copies, const struct sql_copies *given);
/* Denies the copies to all users who may not read this file. */
void sql_copies_restrict(struct sql_copies *copies, const char *path);
/* Takes the denied rights from an open file, before the copies are written to it. */
void sql_copies_protect(const struct sql_copies *copies, int descriptor);
void sql_copies_free(struct sql_copies *copies);

/* Appends the excerpts in the order in which psql would run them. `name` is that of the file's copy: its path,
 * and its weight if it has one. Returns false after an error. */
bool sql_include_read(const char *path, const char *name, struct sql_copies *copies, struct sql_excerpts *out,
                      struct text *error);
/* Appends the lines of `whole` from `start` up to `end`. */
void sql_excerpts_add(struct sql_excerpts *excerpts, const struct sql_excerpt *whole, const char *start,
                      const char *end);
void sql_excerpts_free(struct sql_excerpts *excerpts);
uint32_t sql_include_count_lines(const char *start, const char *end);
/* The path without its folder. */
const char *sql_include_file_name(const char *path);

#endif
