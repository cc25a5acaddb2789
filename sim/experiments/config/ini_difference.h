/* ini_difference.h - names the settings in which two configs differ. */
#ifndef CCSIM_EXPERIMENTS_CONFIG_INI_DIFFERENCE_H
#define CCSIM_EXPERIMENTS_CONFIG_INI_DIFFERENCE_H

#include "sim/core/base/text/text.h"

/* Takes the texts of two valid configs. Adds an indented line for each of the first few differences. */
void ini_difference_add(const char *first_config, const char *second_config, struct text *out);

#endif
