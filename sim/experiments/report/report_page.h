/* report_page.h - the report of an experiment: one HTML page without scripts that refers to no other file. */
#ifndef CCSIM_EXPERIMENTS_REPORT_REPORT_PAGE_H
#define CCSIM_EXPERIMENTS_REPORT_REPORT_PAGE_H

#include "sim/core/base/text/text.h"
#include "sim/experiments/results/folder.h"
#include "sim/system/release.h"

/* Adds the page for the results folder `path`. Draws the figures first if an SVG file is missing. Returns the exit code,
 * after a message on stderr. */
enum exit_code report_page_add(const char *path, struct text *out);

/* Adds the opening comment of a config as the sections "Question" and "Expected outcome". `changes` names the settings
 * in which the run differs from the config, and may be empty. */
void report_description_add(const char *description, const char *changes, struct text *out);

#endif
