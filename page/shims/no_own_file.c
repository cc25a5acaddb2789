/* no_own_file.c - the page loads no algorithm from a user's file. bottleneck_curve.c needs these functions only for such an
 * algorithm. */
#include "sim/experiments/results/own_file.h"
#include "sim/system/jsonout.h"

bool own_file_is_stand_in(const struct cc_ops *ops) {
    (void)ops;
    return false;
}

json_t *jsonout_string(const char *words) { return json_string(words); }

/* Always fails, because the page has no stored verdicts to read. */
int json_unpack(json_t *root, const char *fmt, ...) {
    (void)root, (void)fmt;
    return -1;
}
