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
    bool found = !finding->failed && strncmp(finding->at, token, strlen(token)) == 0;
    finding->at += found ? strlen(token) : 0;
    return found;
}

static double fail_here(struct finding_reader *finding, const char *what) {
    return fail(finding, what, *finding->at != '\0' ? finding->at : "the end",
                *finding->at != '\0' ? strlen(finding->at) : 7);
}

static double value_at(struct finding_reader *finding, const char *metric, const char *point) {
    const struct cells *summary = finding->summary;
    struct selection selection = {0};
    finding->failed = !selection_add(&selection, summary, point, finding->error);
    size_t column = cells_column(summary, metric), count = 0;
    double value = (double)NAN;
    SCOPED_TEXT(spread);
    text_add(&spread, "%s_ci95", metric);
    for (size_t row = 1; column < summary->width && row < summary->rows; row++) {
        if (selection_has(&selection, summary, row)) {
            value = finding->mean = rows_value(cells_at(summary, row, column));
            finding->half_width = rows_value(cells_named(summary, row, spread.bytes));
            count++;
        }
    }
    vector_free(&selection.terms);
    return count > 1 ? fail(finding, "several points match", point, strlen(point)) : value;
}

/* Reads `metric(point)`. */
static double read_metric(struct finding_reader *finding) {
    size_t length = strspn(finding->at, "abcdefghijklmnopqrstuvwxyz0123456789_");
    if (length == 0) {
        return fail_here(finding, "expected a number or a metric at");
    }
    SCOPED_TEXT(metric);
    SCOPED_TEXT(point);
    text_add_bytes(&metric, finding->at, length);
    finding->at += length;
    if (metric_find(text_string(&metric)) == NULL) {
        fail(finding, "there is no metric", metric.bytes, length);
    } else if (!take(finding, "(")) {
        fail(finding, "a point such as (occ, 8) must follow", metric.bytes, length);
    }
    for (int depth = 0; *finding->at != '\0' && (depth > 0 || *finding->at != ')'); finding->at++) {
        depth += (*finding->at == '(') - (*finding->at == ')');
        text_add_bytes(&point, finding->at, 1);
    }
    double value = !take(finding, ")")        ? fail_here(finding, "expected ) at")
                   : finding->summary != NULL ? value_at(finding, metric.bytes, text_string(&point))
                                              : 1;
    return value;
}

static double read_sum(struct finding_reader *finding);

static double read_factor(struct finding_reader *finding) {
    if (take(finding, "-")) {
        return -read_factor(finding);
    }
    if (take(finding, "(")) {
        double value = read_sum(finding);
        return take(finding, ")") ? value : fail_here(finding, "expected ) at");
    }
    size_t length = strspn(finding->at, "0123456789.");
    if (length == 0) {
        return read_metric(finding);
    }
    SCOPED_TEXT(digits);
    double value = 0;
    text_add_bytes(&digits, finding->at, length);
    value = text_parse_number(digits.bytes, &value) ? value : fail_here(finding, "expected a number at");
    finding->at += length;
    return take(finding, "%") ? value / 100 : value;
}

static double read_product(struct finding_reader *finding) {
    double value = read_factor(finding);
    for (bool times; (times = take(finding, "*")) || take(finding, "/");) {
        double factor = read_factor(finding);
        value = times ? value * factor : factor != 0 ? value / factor : (double)NAN;
    }
    return value;
}

static double read_sum(struct finding_reader *finding) {
    double value = read_product(finding);
    for (bool plus; (plus = take(finding, "+")) || take(finding, "-");) {
        value += plus ? read_product(finding) : -read_product(finding);
    }
    return value;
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
    double left_width, right_width = (double)NAN, left = read_side(finding, &left_width);
    bool less = take(finding, "<"), more = !less && take(finding, ">"), equal = take(finding, "=");
    double right =
        less || more || equal ? read_side(finding, &right_width) : fail_here(finding, "expected <, > or = at");
    finding->conditions++;
    if (!equal && (left - right) * (left - right) < left_width * left_width + right_width * right_width) {
        finding->is_noise = true;
        return false;
    }
    return (less && left < right) || (more && left > right) || (equal && left == right);
}

/* Rounds to two digits, or to a whole number between 100 and 1000. A share just below 100% must not become "100%". */
static void add_rounded(double value, struct text *out) {
    double size = fabs(value), unit = size == 0 || (size >= 100 && size < 1000) ? 1 : pow(10, floor(log10(size)) - 1);
    label_add_number(size >= 99.5 && size < 100 ? trunc(value * 10) / 10 : round(value / unit) * unit, out);
}

static void read_braces(struct finding_reader *finding, struct text *out) {
    const char *start = finding->at++;
    bool is_condition = take(finding, "if ");
    double value = is_condition ? read_condition(finding) : read_sum(finding);
    if (!take(finding, "}")) {
        fail_here(finding, "expected } at");
    } else if (finding->summary != NULL && (is_condition ? value == 0 : !isfinite(value))) {
        fail(finding,
             finding->is_noise ? "the difference is within the noise in"
             : is_condition    ? "the results do not meet"
                               : "the results have no value for",
             start, (size_t)(finding->at - start));
    } else if (!is_condition && isfinite(value)) {
        add_rounded(value, out);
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
    char *sentence = finding->failed ? NULL : mem_string(out.length > 0 ? text_trim(out.bytes) : "");
    return sentence;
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
