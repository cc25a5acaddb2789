/* folder.h - clears a results folder of the files that new results make outdated.
 *
 * The manifest in the folder says which files belong to the previous results. No other file is touched. outdated.h
 * decides which of them are set aside. */
#ifndef CCSIM_EXPERIMENTS_RESULTS_FOLDER_H
#define CCSIM_EXPERIMENTS_RESULTS_FOLDER_H

#include "sim/core/base/text/text.h"

#define REPORT_PAGE_NAME "report.html"

/* Whether new results would replace only ccsim's own files. `manifest` is the text of the new manifest. Returns false
 * with a message about the first other file. */
bool folder_accepts(const char *name, const char *manifest, struct text *error);

/* Whether the results need `path` for their folder, a file of the manifest, a journal or the data of a figure. */
bool folder_needs(const char *name, const char *manifest, const char *path);

/* Whether `path` is a table.csv that the manifest beside it lists. Any other table.csv is the user's. */
bool folder_owns_table(const char *path);

/* Whether new results get a table.csv. They do not if the user has a file of that name, or wants the name for `csv`,
 * which may be NULL. */
bool folder_gets_table(const char *name, const char *csv);

/* Clears the folder of outdated files and reports on stderr which were set aside. Call it just before the new files
 * get their final names. `manifest` is the text of the new manifest, and `summary_path` is the path of the new
 * summary. With `holds_draft`, the folder's results are a part of the new ones. `place` is a folder in set-aside/
 * that receives the files, or NULL for a new one. Returns false with a message if a file cannot be moved, or if
 * folder_accepts fails. */
bool folder_prepare(const char *name, const char *manifest, const char *summary_path, bool holds_draft,
                    const char *place, struct text *error);

#endif
