/* rate_score.h - tests the fit on stored measurements. It calibrates on each base workload, and then predicts the
 * variants of that workload. */
#ifndef CCSIM_CAPACITY_CALIBRATION_PROBES_RATE_SCORE_H
#define CCSIM_CAPACITY_CALIBRATION_PROBES_RATE_SCORE_H

#include <stdint.h>

#include "sim/system/release.h"

/* Prints the points as CSV, and the score on stderr. `sql_folder` is NULL for FOLDER/sql. With
 * `stated_cpus` = 0, the CPUs are counted. */
enum exit_code rate_score(const char *folder, const char *sql_folder, int64_t stated_cpus);

#endif
