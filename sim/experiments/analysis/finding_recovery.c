/* finding_recovery.c - a sentence about the points that do not recover from a change of the load. */
#include <math.h>
#include <string.h>

#include "sim/experiments/analysis/finding.h"
#include "sim/experiments/analysis/phrase.h"
#include "sim/experiments/analysis/recovery_rows.h"

enum { NAMED_POINTS_MAX = 2 }; /* more names do not fit into a title */

static bool is_known(const struct cells *rows, size_t row) {
    return recovery_rows_say(rows, row, "yes") || recovery_rows_say(rows, row, "draining") ||
           recovery_rows_say(rows, row, "no");
}

/* A prediction follows its measurement. */
static bool is_prediction(const struct cells *rows, size_t row) {
    return strcmp(cells_named(rows, row, "source"), cells_named(rows, 1, "source")) != 0;
}

static void add_point(const struct cells *rows, size_t row, struct text *out) {
    text_add(out, "%s", phrase_algorithm(cells_at(rows, row, 0)));
    for (size_t column = 1; column < cells_keys(rows); column++) {
        if (cells_vary(rows, column)) {
            const char *cell = cells_at(rows, row, column);
            text_add(out, " ");
            phrase_add_condition(phrase_of_column(/*experiment=*/NULL, rows, row, column), &cell, 1, out);
        }
    }
}

static const char *change_noun(const struct cells *rows) {
    bool has_several_kinds = cells_vary(rows, cells_column(rows, "change"));
    return has_several_kinds ? "change of load" : cells_named(rows, 1, "change");
}

static void add_change(const struct cells *rows, struct text *out) {
    text_add(out, "After a %s", change_noun(rows));
    if (cells_value(rows, 1, "change_s") > 0 && !cells_vary(rows, cells_column(rows, "change_s"))) {
        text_add(out, " of %g s", cells_value(rows, 1, "change_s"));
    }
    text_add(out, ", ");
}

void finding_add_recovery(const struct cells *rows, struct text *out) {
    size_t points = 0, failed = 0, overloaded = 0, giving_up = 0, unknown = 0;
    double longest_s = 0;
    const char *adverb = "";
    SCOPED_TEXT(names);
    for (size_t row = 1; row < rows->rows; row++) {
        if (is_prediction(rows, row)) {
            continue;
        }
        if (!is_known(rows, row)) {
            unknown++;
        }

        points++;
        longest_s = fmax(longest_s, cells_value(rows, row, "recovery_s"));
        if (recovery_rows_say(rows, row, "no")) {
            text_add(&names, "%s", failed > 0 ? " and " : "");
            add_point(rows, row, &names);
            failed++;
            if (cells_value(rows, row, "recovered_runs") > 0) {
                adverb = " always";
            }
            if (cells_value(rows, row, "overloaded_runs") > 0) {
                overloaded++;
            }
            if (cells_value(rows, row, "gave_up_share") > 0) {
                giving_up++;
            }
        }
    }
    if (points == 0 || (unknown > 0 && failed == 0)) {
        return;
    }

    if (failed > 0 && failed <= NAMED_POINTS_MAX && overloaded == failed) {
        text_add(out, "%s %s overloaded even before the %s", names.bytes, failed == 1 ? "is" : "are",
                 change_noun(rows));
        return;
    }

    add_change(rows, out);
    if (failed > NAMED_POINTS_MAX) {
        text_add(out, "%zu of %zu cases do not%s recover", failed, points, adverb);
    } else if (failed > 0) {
        text_add(out, "%s %s not%s recover", names.bytes, failed == 1 ? "does" : "do", adverb);
    } else if (longest_s == 0) {
        text_add(out, "%s recovers at once", points == 1 ? cells_at(rows, 1, 0) : "every case");
    } else if (points == 1) {
        text_add(out, "%s recovers in about %g s", cells_at(rows, 1, 0), recovery_rows_round(longest_s));
    } else {
        text_add(out, "every case recovers within about %g s", recovery_rows_round(longest_s));
    }
    if (giving_up > 0) {
        text_add(out, giving_up == failed ? ": requests give up" : ", partly because requests give up");
    }
}

void finding_add_agreement(const struct cells *rows, struct text *out) {
    size_t pairs = 0, right = 0;
    for (size_t row = 2; row < rows->rows; row++) {
        if (!is_prediction(rows, row) || !is_known(rows, row) || !is_known(rows, row - 1)) {
            continue;
        }
        pairs++;
        if (recovery_rows_say(rows, row, "no") == recovery_rows_say(rows, row - 1, "no")) {
            right++;
        }
    }
    if (pairs > 0) {
        text_add(out, "The simulation predicted the outcome in %zu of %zu case%s.\n", right, pairs, text_plural(pairs));
    }
}
