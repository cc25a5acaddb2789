/* file_set.h - replaces the files of a plan or of a trace, by the rule of outdated.h.
 *
 * These files have fixed names, and may share their folder with a run. So they have a small hidden manifest of their
 * own, .NAME.ccsim.json, whose digests show the user's edits. Without it, all files of the previous set are kept.
 * A file belongs to the previous set if that manifest lists it, or if its content shows that ccsim wrote it. */
#ifndef CCSIM_EXPERIMENTS_RESULTS_FILE_SET_H
#define CCSIM_EXPERIMENTS_RESULTS_FILE_SET_H

#include "sim/core/base/text/text.h"
#include "sim/system/ownership.h"

enum { FILE_SET_TABLES = 4, FILE_SET_FIGURES = 2 };

/* A file with numbers, such as a CSV file or the page of a plan. */
struct file_set_table {
    const char *name;
    enum ownership_kind kind;
};

struct file_set_figure {
    const char *name, *script;
};

/* All files that a command can write. Unused entries have no name. */
struct file_set_layout {
    const char *name; /* "plan" */
    struct file_set_table tables[FILE_SET_TABLES];
    struct file_set_figure figures[FILE_SET_FIGURES];
    bool can_be_plotted;
};

/* The new files. */
struct file_set {
    const struct file_set_layout *layout;
    const char *folder;
    const char *config;                           /* the path of the first input, or "" */
    const struct text *contents[FILE_SET_TABLES]; /* NULL: the new set lacks this table */
    unsigned formats;                             /* in which the caller will draw the figures (picture.h) */
    bool is_measured;
    bool is_partial; /* some runs have failed, so the previous files may be better */
};

/* Whether the table with this index may be written. If a user's file has its name, says so on stderr. */
[[nodiscard]] bool file_set_may_write(const struct file_set_layout *layout, const char *folder, size_t table);

/* Clears the folder of the previous set, and writes the tables, each of which file_set_may_write must allow. The caller
 * then draws the figures. Returns false with a message on stderr. If a table cannot be written, the folder is unchanged. */
[[nodiscard]] bool file_set_write(const struct file_set *set);

#endif
