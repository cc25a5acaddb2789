/* no_own_file.c - the page loads no algorithm from a user's file. bottleneck_curve.c needs these functions only for such an
 * algorithm. */
#include "sim/system/jsonout.h"

json_t *jsonout_string(const char *words) { return json_string(words); }

/* Always fails, because the page has no stored verdicts to read. */
int json_unpack(json_t *root, const char *fmt, ...) {
    (void)root, (void)fmt;
    return -1;
}
