/* finding.c - parses and evaluates a sentence in one pass. */
#include "sim/experiments/config/finding.h"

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
static double fail(struct finding_reader *finding, const char *what, const char *words, size_t length) {
    if (!finding->failed) {
        text_add(finding->error, "%s `%.*s`", what, (int)length, words);
    }
    finding->failed = true;
    return (double)NAN;
}

static bool take(struct finding_reader *finding, const char *token) {
    finding->at += strspn(finding->at, " \t\n");
    if (finding->failed || strncmp(finding->at, token, strlen(token)) != 0) {
        return false;
    }
    finding->at += strlen(token);
    return true;
}

static double fail_here(struct finding_reader *finding, const char *what) {
    const char *rest = *finding->at != '\0' ? finding->at : "the end";
    return fail(finding, what, rest, strlen(rest));
}

static double value_at(struct finding_reader *finding, const char *metric, const char *point) {
    const struct cells *summary = finding->summary;
    struct selection selection = {0};
    finding->failed = !selection_add(&selection, summary, point, finding->error);

    size_t column = cells_column(summary, metric);
    SCOPED_TEXT(half_width_name);
    text_add(&half_width_name, "%s_ci95", metric);
    size_t matches = 0;
    for (size_t row = 1; row < summary->rows; row++) {
        if (column < summary->width && selection_has(&selection, summary, row)) {
            finding->mean = rows_value(cells_at(summary, row, column));
            finding->half_width = rows_value(cells_named(summary, row, half_width_name.bytes));
            matches++;
        }
    }
    vector_free(&selection.terms);

    if (matches > 1) {
        return fail(finding, "several points match", point, strlen(point));
    }
    return matches == 1 ? finding->mean : (double)NAN;
}

/* Reads up to the bracket that closes the point. The point's values may have brackets of their own. */
static void read_point(struct finding_reader *finding, struct text *point) {
    for (int depth = 0; *finding->at != '\0'; finding->at++) {
        if (*finding->at == ')' && depth == 0) {
            return;
        }
        if (*finding->at == '(') {
            depth++;
        } else if (*finding->at == ')') {
            depth--;
        }
        text_add_bytes(point, finding->at, 1);
    }
}

/* Reads `metric(point)`. */
static double read_metric(struct finding_reader *finding) {
    size_t length = strspn(finding->at, "abcdefghijklmnopqrstuvwxyz0123456789_");
    if (length == 0) {
        return fail_here(finding, "expected a number or a metric at");
    }

    SCOPED_TEXT(metric);
    text_add_bytes(&metric, finding->at, length);
    finding->at += length;
    if (metric_find(text_string(&metric)) == NULL) {
        fail(finding, "there is no metric", metric.bytes, length);
    } else if (!take(finding, "(")) {
        fail(finding, "a point such as (occ, 8) must follow", metric.bytes, length);
    }

    SCOPED_TEXT(point);
    read_point(finding, &point);
    if (!take(finding, ")")) {
        return fail_here(finding, "expected ) at");
    }

    if (finding->summary == NULL) {
        return 1; /* any number will do for a check of the syntax */
    }
    return value_at(finding, metric.bytes, text_string(&point));
}

static double read_sum(struct finding_reader *finding);

static double read_factor(struct finding_reader *finding) {
    if (take(finding, "-")) {
        return -read_factor(finding);
    }
    if (take(finding, "(")) {
        double value = read_sum(finding);
        if (!take(finding, ")")) {
            return fail_here(finding, "expected ) at");
        }
        return value;
    }

    size_t length = strspn(finding->at, "0123456789.");
    if (length == 0) {
        return read_metric(finding);
    }

    SCOPED_TEXT(digits);
    double value = 0;
    text_add_bytes(&digits, finding->at, length);
    if (!text_parse_number(digits.bytes, &value)) {
        value = fail_here(finding, "expected a number at");
    }
    finding->at += length;
    if (take(finding, "%")) {
        value /= 100;
    }
    return value;
}

static double read_product(struct finding_reader *finding) {
    double value = read_factor(finding);
    while (true) {
        if (take(finding, "*")) {
            value *= read_factor(finding);
        } else if (take(finding, "/")) {
            double divisor = read_factor(finding);
            value = divisor != 0 ? value / divisor : (double)NAN;
        } else {
            return value;
        }
    }
}

static double read_sum(struct finding_reader *finding) {
    double value = read_product(finding);
    while (true) {
        if (take(finding, "+")) {
            value += read_product(finding);
        } else if (take(finding, "-")) {
            value -= read_product(finding);
        } else {
            return value;
        }
    }
}

/* Reads one side of a comparison. Its half-width is NaN unless the side is the mean of one metric. */
static double read_side(struct finding_reader *finding, double *half_width) {
    finding->mean = (double)NAN;
    double value = read_sum(finding);
    *half_width = value == finding->mean ? finding->half_width : (double)NAN;
    return value;
}

/* A comparison with a missing value is false. So is < or > between two means that differ only by noise. */
static bool read_condition(struct finding_reader *finding) {
    finding->conditions++;
    double left_width;
    double left = read_side(finding, &left_width);

    bool accepts_less = take(finding, "<");
    bool accepts_greater = false;
    if (!accepts_less) {
        accepts_greater = take(finding, ">");
    }
    bool accepts_equal = take(finding, "=");
    if (!accepts_less && !accepts_greater && !accepts_equal) {
        fail_here(finding, "expected <, > or = at");
        return false;
    }

    double right_width;
    double right = read_side(finding, &right_width);
    double difference = left - right;
    bool is_within_noise = difference * difference < left_width * left_width + right_width * right_width;
    if (is_within_noise && !accepts_equal) {
        finding->is_noise = true;
        return false;
    }

    if (left < right) {
        return accepts_less;
    }
    if (left > right) {
        return accepts_greater;
    }
    return accepts_equal && left == right;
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
static void read_braces(struct finding_reader *finding, struct text *out) {
    const char *start = finding->at;
    finding->at++;

    const char *problem = NULL;
    if (take(finding, "if ")) {
        if (!read_condition(finding)) {
            problem = finding->is_noise ? "the difference is within the noise in" : "the results do not meet";
        }
    } else {
        double value = read_sum(finding);
        if (isfinite(value)) {
            add_rounded(value, out);
        } else {
            problem = "the results have no value for";
        }
    }

    if (!take(finding, "}")) {
        fail_here(finding, "expected } at");
    } else if (problem != NULL && finding->summary != NULL) {
        fail(finding, problem, start, (size_t)(finding->at - start));
    }
}

static char *read_sentence(struct finding_reader *finding) {
    SCOPED_TEXT(out);
    while (!finding->failed && *finding->at != '\0') {
        if (*finding->at == '{') {
            read_braces(finding, &out);
        } else {
            text_add_bytes(&out, *finding->at == '\n' ? " " : finding->at, 1);
            finding->at++;
        }
    }

    if (finding->failed) {
        return NULL;
    }
    if (out.length == 0) {
        return mem_string("");
    }
    return mem_string(text_trim(out.bytes));
}

bool finding_check(const char *pattern, bool is_claim, struct text *error) {
    struct finding_reader finding = {.at = pattern, .error = error};
    mem_free(read_sentence(&finding));
    if (!finding.failed && is_claim && finding.conditions == 0) {
        text_add(error, "a claim needs a condition that checks it, such as {if commits(occ, 8) > commits(2pl, 8)}. "
                        "A title or a caption needs none");
        return false;
    }
    return !finding.failed;
}

char *finding_fill(const char *pattern, const struct cells *summary, struct text *reason) {
    struct finding_reader finding = {.at = pattern, .summary = summary, .error = reason};
    return read_sentence(&finding);
}
