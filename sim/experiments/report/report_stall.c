#include "sim/experiments/report/report_stall.h"

#include <math.h>

#include "sim/core/base/text/encoding.h"
#include "sim/experiments/analysis/one_off.h"
#include "sim/experiments/report/report_holders.h"

constexpr size_t STATEMENT_BYTES_MAX = 120;
constexpr double SHOWN_SHARE_MIN = 0.05; /* of a further statement in the stall */

static void add_statement(const struct blame_entry *cause, struct text *out) {
    SCOPED_TEXT(words);
    text_add(&words, " behind %s: `", cause->words[BLAME_PLACE]);
    encoding_add_short(cause->words[BLAME_TEXT], STATEMENT_BYTES_MAX, &words);
    encoding_add_plain(words.bytes, out);
    text_add(out, "'");
}

/* The list begins with the longest stall. */
static void add_causes(const struct one_off_stall *stall, struct text *out) {
    const struct blames *waits = &stall->waits;
    const struct blame_entry *first = blames_next_of(waits, NULL, BLAME_STALL);
    bool has_one_cause = blames_share(waits, first) > 1 - SHOWN_SHARE_MIN;
    for (const struct blame_entry *cause = first; cause != NULL; cause = blames_next_of(waits, cause, BLAME_STALL)) {
        double share = blames_share(waits, cause);
        if (share < SHOWN_SHARE_MIN || cause->words[BLAME_PLACE] == NULL || cause->words[BLAME_TEXT] == NULL) {
            return;
        }
        if (!has_one_cause) {
            text_add(out, "%s", cause == first ? ": " : ", and ");
            one_off_add_time(share * stall->seconds, out);
        }
        add_statement(cause, out);
    }
}

static void add_prediction(const struct analysis *analysis, const struct one_off_stall *stall, struct text *out) {
    const struct cells *prediction = &analysis->prediction.cells;
    struct blames simulated = report_holders_simulated(analysis, stall->row);
    if (blames_next_of(&simulated, NULL, BLAME_STALL) != NULL) {
        size_t row = cells_find_point(prediction, &analysis->summary.cells, stall->row);
        double seconds = one_off_seconds(&simulated, cells_value(prediction, row, "replications"));
        if (seconds > 0 && isfinite(seconds)) {
            text_add(out, " The simulation predicted ");
            one_off_add_time(seconds, out);
            text_add(out, ".");
        }
    }
    blames_free(&simulated);
}

void report_stall_add_lines(const struct analysis *analysis, struct text *out) {
    const struct cells *summary = &analysis->summary.cells;
    if (!one_off_is_in(analysis)) {
        return;
    }

    for (size_t row = 1; row < summary->rows; row++) {
        struct one_off_stall stall = one_off_find(analysis, summary, row);
        if (stall.row == 0) {
            continue;
        }

        one_off_add_subject(&stall, cells_vary(summary, 0) ? cells_at(summary, row, 0) : NULL, out);
        one_off_add_length(analysis, &stall, out);
        add_causes(&stall, out);
        bool has_verdict = analysis_verdict(analysis)[0] != '\0'; /* it describes a failure in full */
        if (has_verdict) {
            one_off_add_fate(analysis, &stall, out);
        }
        text_add(out, ".");
        add_prediction(analysis, &stall, out);
        text_add(out, "\n");

        SCOPED_TEXT(failure);
        one_off_add_failure(analysis, &stall, &failure);
        if (failure.length > 0 && !has_verdict) {
            text_add(out, "%s.\n", failure.bytes);
        }
        blames_free(&stall.waits);
    }
}
