/* ownership.h - recognises the files that ccsim wrote, so that no command replaces any other file.
 *
 * The content decides, not the name. The tests therefore also hold for the files of earlier versions, and an input is
 * protected under each of its names, because no input has the content of its command's output. */
#ifndef CCSIM_SYSTEM_OWNERSHIP_H
#define CCSIM_SYSTEM_OWNERSHIP_H

#include "sim/core/base/text/text.h"
#include "sim/system/release.h"

enum ownership_kind {
    OWNERSHIP_MANIFEST,
    OWNERSHIP_TABLE,
    OWNERSHIP_PLAN_TABLE,
    OWNERSHIP_TRACE_TABLE,
    OWNERSHIP_TRACE_VIEW,
    OWNERSHIP_PICTURE, /* any picture of gnuplot or dot; picture_allows also asks for the seal */
    OWNERSHIP_SCRIPT,  /* of a picture, also after an edit */
    OWNERSHIP_PAGE,
    OWNERSHIP_HISTORY,
    OWNERSHIP_CALIBRATION,
    OWNERSHIP_SHEET,  /* a sheet of exercises or solutions */
    OWNERSHIP_EXAMPLE /* an example that `ccsim explore` has saved */
};

/* Whether `path` leads to a regular file that has the marks of this kind. */
bool ownership_holds(const char *path, enum ownership_kind kind);

/* Whether a file of this kind may be written to `path`: nothing is there, or an empty file, or ccsim's own file. If
 * not, adds a message without a line end to `error`. */
bool ownership_allows(const char *path, enum ownership_kind kind, struct text *error);
/* Like ownership_allows for FOLDER/NAME, with the message on stderr. */
bool ownership_check(const char *folder, const char *name, enum ownership_kind kind);
/* Adds the message of ownership_allows, and returns false. */
bool ownership_refuse(const char *path, struct text *error);
/* Writes the whole file, if ownership_allows does. Prints the reason of a failure on stderr. */
enum exit_code ownership_save(const char *path, enum ownership_kind kind, const struct text *content);

/* Whether the two paths lead to one file. */
bool ownership_same_file(const char *one, const char *other);

#endif
