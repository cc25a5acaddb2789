/* outdated.h - the rule for the files that new results make outdated. It serves runs, plans and traces.
 *
 * A file is replaced or deleted only if nobody has edited it, and this program can compute it again. Any other outdated
 * file moves to set-aside/N. docs/reference/results.md states the rule for users.
 *
 * The caller knows which files belong to the previous results. It names each of them between outdated_open and
 * outdated_close, just before the new files get their final names. A file that does not exist is skipped. */
#ifndef CCSIM_EXPERIMENTS_RESULTS_OUTDATED_H
#define CCSIM_EXPERIMENTS_RESULTS_OUTDATED_H

#include <jansson.h>

#include "sim/core/base/text/text.h"

/* How the previous results compare with the new ones. */
struct outdated_facts {
    const char *noun;                          /* a plural for the messages, such as "results" */
    const char *previous_config, *next_config; /* the path of the first input, or "" */
    const char *other_version;                 /* NULL if the previous results come from this program's source */
    bool is_measured;                          /* the previous results come from a server */
    bool must_be_kept;                         /* for another reason, all previous files are set aside */
    bool has_same_config, has_same_numbers;
    bool can_be_plotted; /* `ccsim plot` draws the figures of the new results */
};

enum outdated_cause {
    OUTDATED_REPEATED, /* the same numbers: the figures stay */
    OUTDATED_CHANGED,
    /* With the following causes, all previous files are set aside. */
    OUTDATED_OTHER_SOURCE,
    OUTDATED_OTHER_CONFIG,
    OUTDATED_MEASURED,
    OUTDATED_KEPT
};

struct outdated {
    const char *folder;
    const struct outdated_facts *facts;
    enum outdated_cause cause;
    struct text place;           /* the folder in set-aside/, once it exists */
    struct text tables, figures; /* the names of the files that were set aside */
    struct text *error;
    bool has_failed; /* further calls do nothing */
};

/* Whether the file differs from its digest in the manifest, which may be NULL. A file without a digest counts as edited. */
bool outdated_is_edited(const char *folder, const json_t *manifest, const char *file);

/* `place` is a folder in set-aside/ that receives the files, or NULL for a new one. */
struct outdated outdated_open(const char *folder, const struct outdated_facts *facts, const char *place,
                              struct text *error);

/* Clears a file with numbers. `is_written` says that the new results have a file of that name. */
void outdated_clear_table(struct outdated *outdated, const char *file, bool is_edited, bool is_written);
/* Clears a file that shows the previous results. With `is_replaced`, it is unedited and will be drawn again. */
void outdated_clear_picture(struct outdated *outdated, const char *file, bool is_replaced);
/* Clears the script of a figure, or the hidden data that it reads. An edited script stays, to draw the new results. */
void outdated_clear_script(struct outdated *outdated, const char *file, bool is_edited);
/* Sets a file or a folder aside in any case, without a message. */
void outdated_set_aside(struct outdated *outdated, const char *file);

/* Reports on stderr what was set aside. Returns false if a file could not be cleared. `error` then has the message. */
[[nodiscard]] bool outdated_close(struct outdated *outdated);

#endif
