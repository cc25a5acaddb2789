/* sentence.c - parses and evaluates a sentence in one pass. */
#include "sim/experiments/config/sentence.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/experiments/config/label.h"
#include "sim/experiments/config/selection.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/stats/metrics.h"

struct finding_reader {
    const char *at;
    const struct cells *summary; /* NULL: only the syntax is checked */
    struct text *error;
    bool failed, is_noise;
    size_t conditions;
    double mean, half_width; /* the mean and the confidence half-width of the metric that was read last */
};

/* Only the first failure is reported. */
static double fail(struct finding_reader *reader, const char *what, const char *words, size_t length) {
    if (!reader->failed) {
        text_add(reader->error, "%s `%.*s`", what, (int)length, words);
    }
    reader->failed = true;
    return (double)NAN;
}

static bool take(struct finding_reader *reader, const char *token) {
    reader->at += strspn(reader->at, " \t\n");
    if (reader->failed || strncmp(reader->at, token, strlen(token)) != 0) {
        return false;
    }
    reader->at += strlen(token);
    return true;
}

static double fail_here(struct finding_reader *reader, const char *what) {
    const char *rest = *reader->at != '\0' ? reader->at : "the end";
    return fail(reader, what, rest, strlen(rest));
}

/* Returns the metric's mean at a point such as `occ, 8`, or NaN if no row matches. Several rows must agree, as those of
 * an algorithm that a varied setting does not affect. Also leaves the mean and its half-width in the reader. The caller
 * has checked that the reader has not failed. */
static double value_at(struct finding_reader *reader, const char *metric, const char *point) {
    const struct cells *summary = reader->summary;
    struct selection selection = {0};
    reader->failed = !selection_add(&selection, summary, point, reader->error);

    size_t column = cells_column(summary, metric);
    bool has_metric = column < summary->width;
    SCOPED_TEXT(half_width_name);
    text_add(&half_width_name, "%s_ci95", metric);
    const char *mean = NULL;
    bool is_ambiguous = false;
    for (size_t row = 1; row < summary->rows; row++) {
        if (has_metric && selection_has(&selection, summary, row)) {
            is_ambiguous |= mean != NULL && strcmp(mean, cells_at(summary, row, column)) != 0;
            mean = cells_at(summary, row, column);
            reader->mean = rows_value(mean);
            reader->half_width = rows_value(cells_named(summary, row, half_width_name.bytes));
        }
    }
    vector_free(&selection.terms);

    if (is_ambiguous) {
        return fail(reader, "several points match", point, strlen(point));
    }
    return mean != NULL ? reader->mean : (double)NAN;
}

/* Reads up to the bracket that closes the point. The point's values may have brackets of their own. */
static void read_point(struct finding_reader *reader, struct text *point) {
    for (int depth = 0; *reader->at != '\0'; reader->at++) {
        if (*reader->at == ')' && depth == 0) {
            return;
        }
        if (*reader->at == '(') {
            depth++;
        } else if (*reader->at == ')') {
            depth--;
        }
        text_add_bytes(point, reader->at, 1);
    }
}

/* Reads `metric(point)`. */
static double read_metric(struct finding_reader *reader) {
    size_t length = strspn(reader->at, "abcdefghijklmnopqrstuvwxyz0123456789_");
    if (length == 0) {
        return fail_here(reader, "expected a number or a metric at");
    }

    SCOPED_TEXT(metric);
    text_add_bytes(&metric, reader->at, length);
    reader->at += length;
    if (metric_find(text_string(&metric)) == NULL) {
        fail(reader, "there is no metric", metric.bytes, length);
    } else if (!take(reader, "(")) {
        fail(reader, "a point such as (occ, 8) must follow", metric.bytes, length);
    }

    SCOPED_TEXT(point);
    read_point(reader, &point);
    /* After a failure above, take() matches nothing, so the function returns here. Only the first error is
     * reported. */
    if (!take(reader, ")")) {
        return fail_here(reader, "expected ) at");
    }

    if (reader->summary == NULL) {
        return 1; /* any number will do for a check of the syntax */
    }
    return value_at(reader, metric.bytes, text_string(&point));
}

static double read_sum(struct finding_reader *reader);

static double read_factor(struct finding_reader *reader) {
    if (take(reader, "-")) {
        return -read_factor(reader);
    }
    if (take(reader, "(")) {
        double value = read_sum(reader);
        if (!take(reader, ")")) {
            return fail_here(reader, "expected ) at");
        }
        return value;
    }

    size_t length = strspn(reader->at, "0123456789.");
    if (length == 0) {
        return read_metric(reader);
    }

    SCOPED_TEXT(digits);
    double value = 0;
    text_add_bytes(&digits, reader->at, length);
    if (!text_parse_number(digits.bytes, &value)) {
        value = fail_here(reader, "expected a number at");
    }
    reader->at += length;
    if (take(reader, "%")) {
        value /= 100;
    }
    return value;
}

static double read_product(struct finding_reader *reader) {
    double value = read_factor(reader);
    while (true) {
        if (take(reader, "*")) {
            value *= read_factor(reader);
        } else if (take(reader, "/")) {
            double divisor = read_factor(reader);
            value = divisor != 0 ? value / divisor : (double)NAN;
        } else {
            return value;
        }
    }
}

static double read_sum(struct finding_reader *reader) {
    double value = read_product(reader);
    while (true) {
        if (take(reader, "+")) {
            value += read_product(reader);
        } else if (take(reader, "-")) {
            value -= read_product(reader);
        } else {
            return value;
        }
    }
}

/* Reads one side of a comparison. Its half-width is NaN unless the side is the mean of one metric. */
static double read_side(struct finding_reader *reader, double *half_width) {
    reader->mean = (double)NAN;
    double value = read_sum(reader);
    *half_width = value == reader->mean ? reader->half_width : (double)NAN;
    return value;
}

/* A comparison with a missing value is false. So is < or > between two means that differ only by noise. */
static bool read_condition(struct finding_reader *reader) {
    reader->conditions++;
    double left_width;
    double left = read_side(reader, &left_width);

    bool accepts_less = take(reader, "<");
    bool accepts_greater = false;
    if (!accepts_less) {
        accepts_greater = take(reader, ">");
    }
    bool accepts_equal = take(reader, "=");
    if (!accepts_less && !accepts_greater && !accepts_equal) {
        fail_here(reader, "expected <, > or = at");
        return false;
    }

    double right_width;
    double right = read_side(reader, &right_width);
    if (sentence_is_noise(left - right, left_width, right_width) && !accepts_equal) {
        reader->is_noise = true;
        return false;
    }

    if (left < right) {
        return accepts_less;
    }
    if (left > right) {
        return accepts_greater;
    }
    return accepts_equal && left == right; /* they still differ if one is NaN */
}

/* Rounds to two digits, or to a whole number between 100 and 1000. A share just below 100% must not become "100%". */
static void add_rounded(double value, struct text *out) {
    double size = fabs(value);
    if (size >= 99.5 && size < 100) {
        label_add_number(trunc(value * 10) / 10, out);
        return;
    }

    bool has_three_digits = size >= 100 && size < 1000;
    double unit = 1;
    if (size != 0 && !has_three_digits) {
        unit = pow(10, floor(log10(size)) - 1);
    }
    label_add_number(round(value / unit) * unit, out);
}

/* Reads `{if CONDITION}` or `{FORMULA}`. */
static void read_braces(struct finding_reader *reader, struct text *out) {
    const char *start = reader->at;
    reader->at++;

    const char *problem = NULL;
    if (take(reader, "if ")) {
        if (!read_condition(reader)) {
            problem = reader->is_noise ? "the difference is within the noise in" : "the results do not meet";
        }
    } else {
        double value = read_sum(reader);
        if (isfinite(value)) {
            add_rounded(value, out);
        } else {
            problem = "the results have no value for";
        }
    }

    bool has_results = reader->summary != NULL;
    if (!take(reader, "}")) {
        fail_here(reader, "expected } at");
    } else if (problem != NULL && has_results) {
        fail(reader, problem, start, (size_t)(reader->at - start));
    }
}

static char *read_sentence(struct finding_reader *reader) {
    SCOPED_TEXT(out);
    while (!reader->failed && *reader->at != '\0') {
        if (*reader->at == '{') {
            read_braces(reader, &out);
        } else {
            text_add_bytes(&out, *reader->at == '\n' ? " " : reader->at, 1);
            reader->at++;
        }
    }

    if (reader->failed) {
        return NULL;
    }
    if (out.length == 0) {
        return mem_string("");
    }
    return mem_string(text_trim(out.bytes));
}

bool sentence_check(const char *pattern, bool is_claim, struct text *error) {
    struct finding_reader reader = {.at = pattern, .error = error};
    mem_free(read_sentence(&reader));
    if (!reader.failed && is_claim && reader.conditions == 0) {
        text_add(error, "a claim needs a condition that checks it, such as {if commits(occ, 8) > commits(2pl, 8)}. "
                        "A title or a caption needs none");
        return false;
    }
    return !reader.failed;
}

char *sentence_fill(const char *pattern, const struct cells *summary, struct text *reason) {
    struct finding_reader reader = {.at = pattern, .summary = summary, .error = reason};
    return read_sentence(&reader);
}
