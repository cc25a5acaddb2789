#include "sim/experiments/analysis/overload.h"

#include <string.h>

bool overload_spoils(const char *metric) { return strncmp(metric, "response", strlen("response")) == 0; }

bool overload_is_job_wait(const char *metric) { return strncmp(metric, "job_wait", strlen("job_wait")) == 0; }

bool overload_hides(const struct mark *mark, const char *metric) {
    if (overload_is_job_wait(metric)) {
        return mark->jobs.observed == JOBS_BEHIND;
    }
    return mark->kind == MARK_OVERLOAD && overload_spoils(metric);
}

bool overload_hides_predicted(const struct cells *prediction, size_t row, const char *metric) {
    if (row >= prediction->rows) {
        return false;
    }
    if (overload_is_job_wait(metric)) {
        return strstr(cells_named(prediction, row, "starvation"), mark_fact(MARK_BEHIND)) != NULL;
    }
    return overload_spoils(metric) &&
           strstr(cells_named(prediction, row, "starvation"), mark_fact(MARK_OVERLOAD)) != NULL;
}
