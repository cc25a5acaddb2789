/* shipped.h - finds the experiments and schedules that come with ccsim. They are found relative to the program, so an
 * installation can be moved. A file's name without its folder and extension identifies it: thrashing, last_seat.
 * The name of an SQL example keeps its extension: last_seat.sql. */
#ifndef CCSIM_CLI_SHIPPED_H
#define CCSIM_CLI_SHIPPED_H

#include <stddef.h>

enum shipped_kind { SHIPPED_EXPERIMENT = 1, SHIPPED_SCHEDULE = 2, SHIPPED_SQL = 4, SHIPPED_ANY = 7 };

struct shipped_file {
    enum shipped_kind kind;
    char *name, *path;
    char *question;        /* from the comment in the first line; may be empty */
    const char *file_name; /* the end of `path`: pool.ini */
    const char *relative;  /* the end of `path` below configs/: plan/pool.ini */
    const char *command;   /* the command that the file is written for: run, plan, trace or play */
    bool is_lesson;        /* the web page shows the file as a lesson */
};

struct shipped_list {
    struct shipped_file *items;
    size_t count, capacity;
};

/* Returns the files of these kinds, sorted by name and then by kind. The list is empty if none are installed. */
struct shipped_list shipped_list(unsigned kinds);
void shipped_list_free(struct shipped_list *list);

/* The message for an empty list. */
extern const char shipped_missing[];

/* Finds a file by any of its spellings: pool, pool.ini or configs/plan/pool.ini. Returns NULL if there is none. */
const struct shipped_file *shipped_find(const struct shipped_list *list, const char *word);

/* Returns the name in the list that is most similar to `word`, or NULL if none is similar. If `kinds` includes
 * experiments, the names of the workloads count too. */
const char *shipped_nearest(const struct shipped_list *list, unsigned kinds, const char *word);

/* Returns the path to read for a command's argument. The user's file WORD comes first, then the user's WORD.ini or
 * WORD.txt, then the shipped file. An unknown name is a usage error. Anything else, such as `-`, a written schedule or
 * a wrong path, is returned unchanged. Like argv, the result stays valid until the program ends. */
const char *shipped_resolve(const char *command, enum shipped_kind kind, const char *word);

/* Like shipped_resolve for an argument of run, plan or trace, which may also be a file of SQL. */
const char *shipped_resolve_config(const char *command, const char *word);

/* Whether ccsim has this experiment, or the current folder has NAME.ini. */
bool shipped_has_experiment(const char *name);

/* If WORD is no folder, returns the results of --workload WORD, or else results/WORD. Returns `word` if neither exists.
 * The result stays valid until the program ends. */
const char *shipped_results(const char *word);

/* Returns the value of the environment variable. If that is empty, returns the first of two paths that exists relative
 * to the program's folder, or NULL. Free the result with mem_free. */
char *shipped_locate(const char *variable, const char *first, const char *second);

#endif
