/* no_verdict.c - the page compares no versions of a file, so no title states a verdict. */
#include "sim/experiments/analysis/finding.h"

void finding_add_verdict(const struct analysis *analysis, const struct cells *rows, struct text *out) {
    (void)analysis, (void)rows, (void)out;
}
