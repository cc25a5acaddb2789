/* schedule_flags.c - parses the flags at the end of a step, such as `:ro`, `:key:nowait` or the limit `:1`. */
#include "sim/schedules/notation/schedule_parser.h"

#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/text.h"

#define FIELD(name) offsetof(struct schedule_step, name)
static const struct schedule_flag {
    const char *name;
    const char *letters; /* the steps that accept the flag */
    size_t field;        /* the offset of the bool that it sets, unless it names a level */
    uint8_t level;       /* as in schedule_step.level */
} flags[] = {
    {"ro", "b", FIELD(read_only), 0},
    {"deferrable", "b", FIELD(deferrable), 0},
    {"immediate", "b", FIELD(immediate), 0},
    {"snapshot", "b", FIELD(snapshot), 0},
    {"ru", "b", 0, 1},
    {"rc", "b", 0, 2},
    {"rr", "b", 0, 3},
    {"si", "b", 0, 4},
    {"ser", "b", 0, 5},
    {"nowait", "us", FIELD(nowait), 0},
    {"skip", "us", FIELD(skip), 0},
    {"key", "s", FIELD(weak_lock), 0},
    {"nokey", "u", FIELD(weak_lock), 0},
    {"range", "rqus", FIELD(holds_range), 0},
};
enum { FLAG_COUNT = sizeof flags / sizeof flags[0] };

static bool is_among(const struct schedule_step *step, const char *letters) {
    return strchr(letters, SCHEDULE_LETTERS[step->kind]) != NULL;
}

static bool takes_limit(const struct schedule_step *step) { return is_among(step, "qus"); }

/* Reports an unknown flag, and lists the flags that the step allows. Always returns false. */
static bool refuse_flag(struct schedule_parser *parser, const struct schedule_step *step) {
    const char *start = parser->at;
    const char *end = schedule_find_any(start, parser->end, ": \t\r");
    size_t length = (size_t)MIN(end - start, SCHEDULE_NAME_MAX);
    SCOPED_TEXT(word);
    text_add_bytes(&word, start, length);
    parser->at += length;

    SCOPED_TEXT(list);
    const char *names[FLAG_COUNT];
    size_t count = 0;
    for (size_t i = 0; i < FLAG_COUNT; i++) {
        if (is_among(step, flags[i].letters)) {
            if (count > 0) {
                text_add(&list, ", ");
            }
            text_add(&list, "%s", flags[i].name);
            names[count++] = flags[i].name;
        }
    }
    if (takes_limit(step)) {
        text_add(&list, " or a limit");
    }

    char suggestion[64];
    text_suggestion(suggestion, sizeof suggestion, text_string(&word), names, count);
    schedule_mistake_at(parser, start, "`%s' is not a flag of this step. Use %s%s", text_string(&word),
                        text_string(&list), suggestion);
    return false;
}

static bool take_limit(struct schedule_parser *parser, struct schedule_step *step) {
    const char *start = parser->at;
    int64_t limit = 0;
    const char *name = parser->rows.items[parser->row_list.items[step->first_row]];
    bool names_rows = step->row_count > 1 || !schedule_upper(name[0]); /* a predicate begins with a capital */
    if (names_rows) {
        return schedule_fail(parser, start, "a limit needs a predicate, but this step names rows. Remove the limit");
    }
    if (step->limit > 0) {
        return schedule_fail(parser, start, "there is a limit already");
    }

    if (!schedule_integer(parser, "the limit", &limit)) {
        return false;
    }
    if (limit < 1 || limit > SCHEDULE_NUMBER_MAX) {
        return schedule_fail(parser, start, "a limit must be a number from 1 to %d", SCHEDULE_NUMBER_MAX);
    }
    step->limit = (uint32_t)limit;
    return true;
}

static bool set_flag(struct schedule_parser *parser, struct schedule_step *step, const struct schedule_flag *flag) {
    if (flag->level != 0) {
        if (step->level != 0) {
            return schedule_fail(parser, parser->at, "there is a level already");
        }
        step->level = flag->level;
    } else {
        bool *field = (bool *)((char *)step + flag->field);
        if (*field) {
            return schedule_fail(parser, parser->at, "%s is given twice", flag->name);
        }
        *field = true;
    }
    parser->at += strlen(flag->name);
    return true;
}

static bool take_flag(struct schedule_parser *parser, struct schedule_step *step) {
    if (takes_limit(step) && parser->at < parser->end && schedule_digit(*parser->at)) {
        return take_limit(parser, step);
    }
    const char *end = parser->at + schedule_name_length(parser);
    for (size_t i = 0; i < FLAG_COUNT; i++) {
        if (is_among(step, flags[i].letters) && schedule_word_is(parser->at, end, flags[i].name)) {
            return set_flag(parser, step, &flags[i]);
        }
    }
    return refuse_flag(parser, step);
}

bool schedule_take_flags(struct schedule_parser *parser, struct schedule_step *step) {
    while (is_among(step, "brqus") && parser->at < parser->end && *parser->at == ':') {
        parser->at++;
        const char *start = parser->at;
        if (!take_flag(parser, step)) {
            return false;
        }
        if (step->nowait && step->skip) {
            return schedule_fail(parser, start, "nowait and skip exclude each other");
        }
        if (step->immediate && (step->read_only || step->deferrable)) {
            return schedule_fail(parser, start,
                                 "immediate announces writes, so it cannot be combined with ro or deferrable");
        }
    }
    step->read_only = step->read_only || step->deferrable;
    return true;
}
