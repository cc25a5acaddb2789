/* report_json.h - prints the summary of a results folder as one JSON object (docs/lookup/json.md). */
#ifndef CCSIM_EXPERIMENTS_REPORT_REPORT_JSON_H
#define CCSIM_EXPERIMENTS_REPORT_REPORT_JSON_H

#include "sim/experiments/report/report_folder.h"

void report_json_print(const struct report_folder *folder);

#endif
