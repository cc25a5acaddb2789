/* starvation.c - detects starvation from the metrics of a run or a point.
 *
 * If client i makes the share p(i) of the commits, Jain's index times the number of clients is 1 / sum p(i)^2.
 * This is the effective number of clients that commit. The largest share is at least the inverse of this number. */
#include "sim/experiments/stats/starvation.h"

#include <string.h>

#include "sim/experiments/stats/metrics.h"

#define EFFECTIVE_TERMINALS_MAX 1.25 /* up to this value, one client makes at least 80% of the commits */
enum { COMMITS_MIN = 20 };           /* with fewer commits, one client may make them all by chance */

static bool starts_with(const char *text, const char *start) { return strncmp(text, start, strlen(start)) == 0; }

static const char *most_frequent_abort(starvation_reader *read, const void *row) {
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    const char *reason = NULL;
    double most = 0;
    for (size_t i = 0; i < count; i++) {
        double aborts = starts_with(metrics[i].name, "aborts_") ? read(row, metrics[i].name) : 0;
        if (aborts > most) {
            most = aborts;
            reason = metrics[i].name + strlen("aborts_");
        }
    }
    return reason;
}

static enum starvation_cause cause_of(starvation_reader *read, const void *row) {
    double aborts = read(row, "aborts"), active = read(row, "active_mean");
    if (read(row, "rollbacks") > aborts) {
        return STARVATION_ROLLED_BACK;
    }
    if (aborts > 0) {
        return STARVATION_ABORTED;
    }
    if (read(row, "blocked_mean") > active / 3) {
        return STARVATION_BLOCKED;
    }
    return active > 0 ? STARVATION_UNFINISHED : STARVATION_IDLE;
}

struct starvation starvation_judge(starvation_reader *read, const void *row, double terminals) {
    terminals = terminals > 0 ? terminals : read(row, "system.terminals");
    double commits = read(row, "commits"), effective = read(row, "fairness_jain") * terminals;
    bool one_terminal = terminals >= 2 && commits >= COMMITS_MIN && effective <= EFFECTIVE_TERMINALS_MAX;
    if (commits <= 0 || one_terminal) {
        return (struct starvation){one_terminal ? STARVATION_ONE_TERMINAL : STARVATION_NO_COMMITS, cause_of(read, row),
                                   most_frequent_abort(read, row), false};
    }
    return (struct starvation){.kind = STARVATION_NONE};
}

void starvation_judge_replication(struct starvation *point, starvation_reader *read, const void *run,
                                  double terminals) {
    struct starvation found = starvation_judge(read, run, terminals);
    /* An idle replication does not count as starved: under a light load, a run may have no transactions. */
    if (point->kind == STARVATION_NONE && found.kind != STARVATION_NONE && found.cause != STARVATION_IDLE) {
        *point = found;
        point->partial = true;
    }
}

const char *starvation_fact(enum starvation_kind kind) {
    return kind == STARVATION_NO_COMMITS ? "nothing committed" : "one client made nearly all commits";
}

void starvation_add_reason(const struct starvation *starvation, struct text *out) {
    static const char *const predicates[] = {
        [STARVATION_ABORTED] = "were aborted again and again",
        [STARVATION_ROLLED_BACK] = "were rolled back by their programs",
        [STARVATION_BLOCKED] = "stayed blocked",
        [STARVATION_UNFINISHED] = "did not finish in the measured time",
        [STARVATION_IDLE] = "did not start in the measured time",
    };
    text_add(out, "%stransactions %s", starvation->kind == STARVATION_ONE_TERMINAL ? "the other clients' " : "",
             predicates[starvation->cause]);
    if (starvation->cause == STARVATION_ABORTED && starvation->abort_reason != NULL) {
        text_add(out, " (%s)", starvation->abort_reason);
    }
}

void starvation_add_sentence(const struct starvation *starvation, struct text *out) {
    text_add(out, "%s%s, because ", starvation_fact(starvation->kind),
             starvation->partial ? " in some replications" : "");
    starvation_add_reason(starvation, out);
}

bool starvation_distorts(const char *column) {
    if (strcmp(column, METRIC_WAIT_PER_COMMIT) == 0) {
        return false;
    }
    return starts_with(column, "response_") || starts_with(column, "wait_") || starts_with(column, "admission_");
}
