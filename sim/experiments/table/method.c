#include "sim/experiments/table/method.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"

enum { LENGTH_DIGITS = 3 };

/* The rounded lengths of the points, in seconds. */
struct method_lengths {
    double shortest, longest;
};

static struct method_lengths lengths_of(const struct cells *summary) {
    size_t column = cells_column(summary, "sim_seconds");
    struct method_lengths lengths = {(double)NAN, (double)NAN};
    for (size_t row = 1; row < summary->rows; row++) {
        double seconds = statistics_round(cells_number(summary, row, column), LENGTH_DIGITS);
        lengths.shortest = fmin(lengths.shortest, seconds);
        lengths.longest = fmax(lengths.longest, seconds);
    }
    return lengths;
}

bool method_has_unequal_lengths(const struct cells *summary) {
    struct method_lengths lengths = lengths_of(summary);
    return lengths.shortest < lengths.longest && cells_are_empty(summary, "burst_s");
}

void method_add_count_warning(const struct cells *summary, const char *columns, struct text *out) {
    SCOPED_TEXT(names);
    text_add(&names, "%s", columns);
    for (char *rest = names.bytes; rest != NULL;) {
        const char *name = strsep(&rest, " ");
        const char *dot = strrchr(name, '.'); /* the metric may follow the name of a type */
        const struct metric *metric = metric_find(dot != NULL ? dot + 1 : name);
        if (metric != NULL && metric_is_count(metric) && method_has_unequal_lengths(summary)) {
            text_add(
                out,
                "The runs have different lengths, so their counts do not compare. Give all runs the same duration.\n");
            return;
        }
    }
}

static void add_given_length(const struct experiment_facts *facts, struct text *out) {
    char number[32];
    text_add(out, " of %s s after ", text_number(number, (double)facts->duration_ns / 1e9));
    if (facts->warmup_ns == OPTION_AUTO) {
        text_add(out, "an automatic warm-up");
    } else {
        text_add(out, "%s s of warm-up", text_number(number, (double)facts->warmup_ns / 1e9));
    }

    if (facts->longer_above > 0) {
        text_add(out, " (longer above %" PRId64 " clients)", facts->longer_above);
    }
}

void method_add_lengths(const struct cells *summary, struct text *out) {
    struct method_lengths lengths = lengths_of(summary);
    char number[32];
    if (lengths.shortest < lengths.longest) {
        text_add(out, "%s to ", text_number(number, lengths.shortest));
    }
    text_add(out, "%s s", text_number(number, lengths.longest));
}

void method_add(const struct experiment_facts *facts, const struct cells *summary, double replications_min,
                double replications_max, struct text *out) {
    if (replications_min < replications_max) {
        text_add(out, "%.0f to ", replications_min);
    }
    text_add(out, "%.0f replication%s", replications_max, replications_max == 1 ? "" : "s");
    if (facts == NULL) {
        return;
    }

    struct method_lengths lengths = lengths_of(summary);
    double usual = statistics_round((double)facts->duration_ns / 1e9, LENGTH_DIGITS);
    if (facts->finds_length && (lengths.shortest < usual || lengths.longest > usual)) {
        text_add(out, " of automatic length (");
        method_add_lengths(summary, out);
        text_add(out, " on average)");
    } else {
        add_given_length(facts, out);
    }
    text_add(out, ", seed %" PRIu64, facts->seed);
}
