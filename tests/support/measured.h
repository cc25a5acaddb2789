/* measured.h - reads the cases of tests/sql/cases, which were measured on real servers. */
#ifndef CCSIM_TESTS_SUPPORT_MEASURED_H
#define CCSIM_TESTS_SUPPORT_MEASURED_H

#include <jansson.h>

#include "sim/core/base/text/text.h"

/* Visits every `stride`-th case, or all cases in a long test. The visitor may change the case. */
void measured_visit(size_t stride, void (*visit)(json_t *measured, void *context), void *context);
/* Adds the case as a file of SQL. */
void measured_add_file(const json_t *measured, struct text *out);
const struct cc_ops *measured_algorithm(const json_t *measured);

#endif
