/* storm_option.c - draws and prints values for each type of option. */
#include "sim/storm/storm_option.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/option/option_value.h"

enum { CHOICE_BYTES = 128 };

/* ---- Drawing ---- */

/* Draws a count. Its upper bound is random too, so small values are more frequent. */
static int64_t draw_count(const struct option *option, struct stream *stream) {
    int64_t low = (int64_t)option->min;
    int64_t high = low + (INT64_C(1) << stream_below(stream, 7));
    if (option->max > 0 && option->max < (double)high) {
        high = (int64_t)option->max;
    }
    return storm_between(stream, low, high);
}

static void draw_duration(struct stream *stream, struct text *out) {
    int64_t max_us = INT64_C(10) << stream_below(stream, 9);
    int64_t mean_us = storm_between(stream, 1, max_us);
    text_add(out, "%" PRId64 "us", mean_us);
}

static void draw_distribution(bool may_be_zero, struct stream *stream, struct text *out) {
    static const char *const calls[] = {"", "exp(", "uniform(0, ", "erlang(3, "};
    uint64_t call = stream_below(stream, sizeof calls / sizeof calls[0]);
    if (storm_chance(stream, 0.4) && may_be_zero) {
        text_add(out, "0");
        return;
    }

    text_add(out, "%s", calls[call]);
    draw_duration(stream, out);
    if (call > 0) {
        text_add(out, ")");
    }
}

/* Draws one of 0, 0.001, .. 1. */
static double draw_fraction(struct stream *stream) { return (double)stream_below(stream, 1001) / 1000; }

/* Draws a number within the option's bounds. The minimum is frequent, because it usually switches a feature off. */
static double draw_number(const struct option *option, struct stream *stream) {
    double low = option->min;
    double high = option->max > low ? option->max : low + 1;
    bool lowest = storm_chance(stream, 0.3);
    double fraction = draw_fraction(stream);
    return lowest ? low : low + fraction * (high - low);
}

static double draw_share(struct stream *stream) {
    double kind = stream_unit(stream);
    double fraction = draw_fraction(stream);
    if (kind < 0.3) {
        return 0;
    }
    if (kind < 0.4) {
        return 1;
    }
    return fraction;
}

static const char *unlimited_word(const struct option *option) {
    return (option->flags & OPTION_MAY_BE_NEVER) != 0 ? "never" : "unlimited";
}

static void add_number(double value, struct text *out) {
    char number[32];
    text_add(out, "%s", text_number(number, value));
}

/* `kind` is what the choice declares: duration, number, count, distribution. */
static void draw_argument(const char *kind, struct stream *stream, struct text *out) {
    if (strcmp(kind, "duration") == 0) {
        draw_duration(stream, out);
    } else if (strcmp(kind, "distribution") == 0) {
        draw_distribution(/* may_be_zero */ true, stream, out);
    } else {
        text_add(out, "%" PRId64, storm_between(stream, 1, 8));
    }
}

static const char *draw_choice(const struct option *option, struct stream *stream) {
    size_t count = 0;
    while (option->choices[count] != NULL) {
        count++;
    }
    const char *choice = option->choices[stream_below(stream, count)];
    CHECK(choice != NULL);
    return choice;
}

/* Draws a choice and its arguments: `period(duration)` may give `period(40us)`, and a bare `duration` gives `40us`. */
static void draw_call(const struct option *option, struct stream *stream, struct text *out) {
    const char *choice = draw_choice(option, stream);
    if (strcmp(choice, "duration") == 0 || strcmp(choice, "distribution") == 0) {
        draw_argument(choice, stream, out);
        return;
    }

    char copy[CHOICE_BYTES];
    CHECK(strlen(choice) < sizeof copy);
    snprintf(copy, sizeof copy, "%s", choice);
    char *name;
    char *kinds[OPTION_CALL_ARGUMENTS];
    int arguments = text_split_call(copy, &name, kinds, OPTION_CALL_ARGUMENTS);

    text_add(out, "%s", name);
    for (int i = 0; i < arguments; i++) {
        text_add(out, "%s", i == 0 ? "(" : ", ");
        draw_argument(kinds[i], stream, out);
    }
    if (arguments > 0) {
        text_add(out, ")");
    }
}

/* Adds a random value as text. Returns false if the option keeps its default. */
bool storm_option_draw(const struct option *option, struct stream *stream, struct text *out) {
    /* Every option uses this draw. Moving it below the return would change the world that a seed gives. */
    bool wants_unlimited = storm_chance(stream, 0.5);
    if (option->flags & OPTION_OPTIONAL) {
        return false;
    }
    bool may_be_unlimited = (option->flags & (OPTION_MAY_BE_UNLIMITED | OPTION_MAY_BE_NEVER)) != 0;
    if (wants_unlimited && may_be_unlimited) {
        text_add(out, "%s", unlimited_word(option));
        return true;
    }

    switch (option->type) {
    case OPTION_BOOL: text_add(out, "%s", storm_chance(stream, 0.5) ? "yes" : "no"); return true;
    case OPTION_COUNT:
    case OPTION_SIZE: text_add(out, "%" PRId64, draw_count(option, stream)); return true;
    case OPTION_NUMBER: add_number(draw_number(option, stream), out); return true;
    case OPTION_SHARE: add_number(draw_share(stream), out); return true;
    case OPTION_DURATION: draw_duration(stream, out); return true;
    case OPTION_DISTRIBUTION: draw_distribution(/* may_be_zero */ option->min <= 0, stream, out); return true;
    case OPTION_CHOICE: text_add(out, "%s", draw_choice(option, stream)); return true;
    case OPTION_CALL: draw_call(option, stream, out); return true;
    case OPTION_NAME:
    case OPTION_WORDS:
    case OPTION_TEXT:
    case OPTION_PROFILE: return false;
    }
    return false;
}

/* ---- Printing ---- */

static void tell_distribution(const struct distribution *distribution, struct text *out) {
    switch (distribution->kind) {
    case DISTRIBUTION_CONSTANT: text_add(out, "%" PRId64 "ns", distribution->mean_ns); return;
    case DISTRIBUTION_EXPONENTIAL: text_add(out, "exp(%" PRId64 "ns)", distribution->mean_ns); return;
    case DISTRIBUTION_UNIFORM:
        text_add(out, "uniform(%" PRId64 "ns,%" PRId64 "ns)", distribution->low_ns, distribution->high_ns);
        return;
    case DISTRIBUTION_ERLANG:
        text_add(out, "erlang(%d,%" PRId64 "ns)", distribution->stages, distribution->mean_ns);
        return;
    case DISTRIBUTION_LOGNORMAL: break; /* never drawn */
    }
    text_add(out, "lognormal");
}

/* Prints a choice with its arguments: `period(duration)` may give `period(40000ns)`. */
static void tell_call(const struct option *option, const struct option_call *call, struct text *out) {
    char copy[CHOICE_BYTES];
    snprintf(copy, sizeof copy, "%s", option->choices[call->choice]);
    if (strcmp(copy, "distribution") == 0) {
        tell_distribution(&call->distribution, out);
        return;
    }
    if (strcmp(copy, "duration") == 0) {
        text_add(out, "%" PRId64 "ns", call->integer[0]);
        return;
    }

    char *name;
    char *kinds[OPTION_CALL_ARGUMENTS];
    int arguments = text_split_call(copy, &name, kinds, OPTION_CALL_ARGUMENTS);

    text_add(out, "%s", name);
    for (int i = 0; i < arguments; i++) {
        text_add(out, "%s", i == 0 ? "(" : ",");
        if (strcmp(kinds[i], "number") == 0) {
            add_number(call->number[i], out);
        } else if (strcmp(kinds[i], "duration") == 0) {
            text_add(out, "%" PRId64 "ns", call->integer[i]);
        } else {
            text_add(out, "%" PRId64, call->integer[i]);
        }
    }
    if (arguments > 0) {
        text_add(out, ")");
    }
}

static void tell_profile(const struct option_profile *profile, struct text *out) {
    for (int i = 0; i < profile->count; i++) {
        if (i > 0) {
            text_add(out, ",");
        }
        add_number(profile->period[i].per_second, out);
        text_add(out, "/s");
    }
}

static void tell_integer(const struct option *option, int64_t value, struct text *out) {
    if (value == OPTION_UNLIMITED) {
        text_add(out, "%s", unlimited_word(option));
    } else if (option->type == OPTION_DURATION) {
        text_add(out, "%" PRId64 "ns", value);
    } else {
        text_add(out, "%" PRId64, value);
    }
}

static void tell_value(const struct option *option, const void *value, struct text *out) {
    switch (option->type) {
    case OPTION_BOOL: text_add(out, "%s", *(const bool *)value ? "yes" : "no"); return;
    case OPTION_COUNT:
    case OPTION_SIZE:
    case OPTION_DURATION: tell_integer(option, *(const int64_t *)value, out); return;
    case OPTION_NUMBER:
    case OPTION_SHARE: add_number(*(const double *)value, out); return;
    case OPTION_DISTRIBUTION: tell_distribution(value, out); return;
    case OPTION_CHOICE: text_add(out, "%s", option->choices[*(const int *)value]); return;
    case OPTION_CALL: tell_call(option, value, out); return;
    case OPTION_NAME:
    case OPTION_WORDS:
    case OPTION_TEXT: text_add(out, "%s", (const char *)value); return;
    case OPTION_PROFILE: tell_profile(value, out); return;
    }
}

void storm_option_tell(const struct option_table *table, const void *values, const char *prefix, struct text *out) {
    if (table == NULL) {
        return;
    }

    void *defaults = mem_new(1, table->size);
    options_default(table, defaults);
    for (size_t i = 0; i < table->count; i++) {
        const struct option *option = &table->options[i];
        SCOPED_TEXT(default_value);
        SCOPED_TEXT(value);
        tell_value(option, (const char *)defaults + option->offset, &default_value);
        tell_value(option, (const char *)values + option->offset, &value);
        if (strcmp(text_string(&default_value), text_string(&value)) != 0) {
            text_add(out, " %s.%s=%s", prefix, option->name, text_string(&value));
        }
    }
    mem_free(defaults);
}
