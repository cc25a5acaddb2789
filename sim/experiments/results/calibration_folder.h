/* calibration_folder.h - the subfolder `calibration` of a results folder, which holds the fitted costs. */
#ifndef CCSIM_EXPERIMENTS_RESULTS_CALIBRATION_FOLDER_H
#define CCSIM_EXPERIMENTS_RESULTS_CALIBRATION_FOLDER_H

#include "sim/core/base/text/text.h"

#define CALIBRATION_FOLDER_COSTS "costs.ini"

/* Adds the path of the subfolder. `results` may be the folder of the simulated or of the measured results. */
void calibration_folder_add(const char *results, struct text *out);
/* Creates the folder, and sets the files of an earlier calibration aside, so that it never mixes two calibrations.
 * Returns false after a message. */
bool calibration_folder_clear(const char *folder, bool is_quiet);

#endif
