/* sql_pieces.h - joins the files of a project into one text, and leads from its lines back to the files.
 *
 * The set-up of all files comes first, and then their load. */
#ifndef CCSIM_SQL_PROJECT_SQL_PIECES_H
#define CCSIM_SQL_PROJECT_SQL_PIECES_H

#include "sim/sql/project/sql_project.h"
#include "sim/sql/read/sql_script.h"

/* A file, or consecutive lines of a file that has been split. */
struct sql_piece {
    char *path;
    size_t argument;       /* the number of the project's file that has or includes these lines */
    uint32_t lines_before; /* the number of lines before them in the joined text */
    uint32_t lines_above;  /* the number of lines above them in their file, which may be a config */
    bool is_load, is_script;
    bool has_mark;          /* they begin a script, so the line before them is a generated `-- transaction NAME` */
    bool is_declared_setup; /* by the user, or by a migration tool */
    bool is_later_setup;    /* the whole file is set-up, and is not the first one */
    bool is_history;        /* the file seems to be a migration, so a dump can replace it */
    bool hides_tables;      /* as in the survey of the file */
    unsigned own_settings;  /* as in the project's file */
};

struct sql_pieces {
    struct sql_piece *items;
    size_t count, capacity;
    uint32_t lines; /* of the joined text */
};

/* `pieces` is empty. Its lines count from the first line that is added to `out`. */
void sql_pieces_join(struct sql_pieces *pieces, const struct sql_project *project, struct text *out);
/* Reads one file with its includes, and gives it no role. `content` is the file's bytes, or NULL. Returns false after an
 * error. */
bool sql_pieces_read(struct sql_pieces *pieces, const char *path, const struct text *content, struct text *out,
                     struct text *error);
void sql_pieces_free(struct sql_pieces *pieces);

/* Returns the piece of a line of the joined text. The generated mark above a script belongs to that script. */
const struct sql_piece *sql_pieces_at(const struct sql_pieces *pieces, uint32_t line);
/* Turns a line of the joined text into the line of its file, and returns that file's path. */
const char *sql_pieces_locate(const struct sql_pieces *pieces, uint32_t *line);
/* Lets the messages about the script cite the lines of its files. `pieces` may be NULL. */
void sql_pieces_attach(const struct sql_pieces *pieces, struct sql_script *script);
/* If a migration may have caused the mistake, adds the command that dumps the database of the mistake's server. */
void sql_pieces_advise_dump(const struct sql_pieces *pieces, const struct sql_mistake *mistake, struct text *out);
/* The same for a mistake on a real server, which names no server. */
void sql_pieces_advise_dump_of(const struct sql_pieces *pieces, const struct sql_mistake *mistake,
                               enum sql_dialect product, struct text *out);

#endif
