/* plan_folder.h - writes the files of a plan.
 *
 * The page holds the whole answer, so the command fails without it. If a user's file has the name of a CSV file or of the
 * slide, the command says so and still succeeds. A missing slide is a failure only with --format. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_FOLDER_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_FOLDER_H

#include "sim/capacity/plan/answer/plan.h"

/* Fails before the search if the page could not be written after it. `folder` may be NULL. */
bool plan_open_folder(const char *folder);
/* Replaces the folder's previous plan (file_set.h). Needs the probes of each answer's curve. Returns false with a message. */
bool plan_write_folder(const struct plan *plan);

#endif
