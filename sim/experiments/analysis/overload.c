#include "sim/experiments/analysis/overload.h"

#include <string.h>

bool overload_spoils(const char *metric) { return strncmp(metric, "response", strlen("response")) == 0; }

bool overload_hides(const struct mark *mark, const char *metric) {
    return mark->kind == MARK_OVERLOAD && overload_spoils(metric);
}

bool overload_hides_predicted(const struct cells *prediction, size_t row, const char *metric) {
    if (row >= prediction->rows || !overload_spoils(metric)) {
        return false;
    }
    return strstr(cells_named(prediction, row, "starvation"), mark_fact(MARK_OVERLOAD)) != NULL;
}
