/* option.h - the declaration of options.
 *
 * A module lists its options in one table: name, type, field, default, bounds, choices and help. The parser, `ccsim
 * help`, docs/lookup/options.md, the manifest and the fuzzing dictionary all use this table. Defaults are written as a user
 * would type them and are parsed, so they always agree with the documentation. */
#ifndef CCSIM_CORE_BASE_OPTION_OPTION_H
#define CCSIM_CORE_BASE_OPTION_OPTION_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/random/distribution.h"
#include "sim/core/base/text/text.h"

enum option_type {
    OPTION_BOOL,         /* yes, no                                   -> bool */
    OPTION_COUNT,        /* whole number; `unlimited` if allowed      -> int64_t, OPTION_UNLIMITED */
    OPTION_NUMBER,       /* decimal number                            -> double */
    OPTION_SHARE,        /* 35% or 0.35, within 0..1                  -> double */
    OPTION_SIZE,         /* bytes, KiB, MiB                           -> int64_t */
    OPTION_DURATION,     /* with unit                                 -> int64_t nanoseconds */
    OPTION_DISTRIBUTION, /* a duration or a distribution of durations -> struct distribution */
    OPTION_CHOICE,       /* one of `choices`                          -> int: its index */
    OPTION_TEXT,         /* anything                                  -> char [OPTION_TEXT_SIZE] */
    OPTION_CALL,         /* one of `choices`, some with arguments     -> struct option_call */
    OPTION_PROFILE,      /* a rate, or `rate duration, rate duration` -> struct option_profile */
    OPTION_NAME,         /* one of `choices`, or the name of a site   -> char [OPTION_NAME_SIZE] */
    OPTION_WORDS         /* a list that the option's module parses    -> char [OPTION_WORDS_SIZE] */
};

#define OPTION_UNLIMITED INT64_MAX
#define OPTION_AUTO      (-1)
enum { OPTION_TEXT_SIZE = 512, OPTION_NAME_SIZE = 32, OPTION_WORDS_SIZE = 4096, OPTION_CALL_ARGUMENTS = 3 };
/* The largest number of parts in a rate profile: enough for a week in steps of 5 minutes. */
enum { OPTION_PROFILE_PERIODS = 2016 };

/* The value of an OPTION_CALL: a choice and its arguments. A choice such as "backoff(duration, number, duration)"
 * names the type of each argument: duration, number, count or distribution. If the bare word "distribution" is among
 * the choices, the option also accepts any duration or distribution. */
struct option_call {
    int choice;
    int64_t integer[OPTION_CALL_ARGUMENTS]; /* duration (ns) and count arguments, by position */
    double number[OPTION_CALL_ARGUMENTS];   /* number arguments, by position */
    struct distribution distribution;       /* a distribution, given as an argument or as the whole value */
};

/* OPTION_PROFILE: a Poisson rate that changes at given times; the last part lasts for ever. */
struct option_profile {
    int count; /* number of parts; 0: the option is not set */
    struct {
        double per_second;
        int64_t duration_ns;
    } period[OPTION_PROFILE_PERIODS];
};

/* Room for one value of any type. */
union option_any {
    int64_t integer;
    double number;
    struct distribution distribution;
    struct option_call call;
    struct option_profile profile;
    char text[OPTION_WORDS_SIZE];
};

enum option_flag {
    OPTION_MAY_BE_UNLIMITED = 1, /* a count or a duration accepts `unlimited` */
    OPTION_REQUIRED = 2,         /* no default: `fallback` is an example for the documentation */
    OPTION_MAY_BE_NEVER = 8,     /* an OPTION_COUNT accepts `never`, stored as OPTION_UNLIMITED */
    OPTION_MAY_BE_AUTO = 16,     /* an OPTION_DURATION accepts `auto`, stored as OPTION_AUTO */
    OPTION_MAY_BE_OFF = 64,      /* `off` is another spelling of 0 */
    OPTION_LEVEL = 128,          /* the choices are isolation levels, in any spelling (level_words.h) */
    OPTION_WORK = 256,           /* a cost that a retry keeps with restart.keeps_times (kept_times.h) */
    OPTION_PER_JOB = 512,        /* a time of a workload that is the same in each attempt, even without keeps_times */
    OPTION_HAS_LABELS = 1024,    /* every entry of `choices` is an OPTION_LABEL */
    OPTION_OPTIONAL = 4,         /* no default; the field stays zero if the option is not set */
    /* Set this flag on every new option. At its default, the option is then left out of the key of a run. A shard names
     * its runs only by their keys, so the shards of earlier releases merge only as long as their keys stay. */
    OPTION_ADDED = 32
};

/* An entry of `choices` with the words that name it in a sentence, after "with": "a FIFO lock queue". Words that end in a
 * blank are followed by the argument of the call. Empty words leave the choice to the general wording, as in "no index".
 * The words stand behind the end of the choice's string, so the entry is still an ordinary string with the choice. */
#define OPTION_LABEL(choice, words) (choice "\0=" words)

struct option {
    const char *name;
    enum option_type type;
    size_t offset;              /* byte offset of the option's field in the struct of values */
    const char *fallback;       /* the default, written as a user would type it */
    double min, max;            /* bounds; in seconds for a DURATION or the mean of a DISTRIBUTION. Both 0: none */
    const char *const *choices; /* NULL-terminated, for CHOICE, CALL and NAME */
    unsigned flags;
    const char *help; /* starts in lower case, unless the first word is a name */
};

struct option_table {
    const struct option *options;
    size_t count;
    size_t size; /* size in bytes of the struct that holds the values */
};
/* Initialises a struct option_table from an array of options and the type of the struct that holds their values. */
#define OPTION_TABLE(array, values_type) {(array), sizeof(array) / sizeof(array)[0], sizeof(values_type)}

/* Sets every option that has a default. The struct must be zeroed before. Aborts if a default does not parse: that is
 * a bug in a table. */
void options_default(const struct option_table *table, void *values);
/* Returns a copy of `values`, or the defaults if `values` is NULL. Returns NULL if `table` is. Free it with mem_free. */
void *options_new(const struct option_table *table, const void *values);

/* Parses `text` into the option's field in `values`. If the text is invalid, returns false and leaves the field
 * unchanged. It then adds one sentence without a full stop to `error`, such as "`5` has no unit (ns, us, ms, s, min,
 * h)". */
bool option_parse(const struct option *option, const char *text, void *values, struct text *error);

enum option_assignment { OPTION_ASSIGNED, OPTION_NO_VALUE, OPTION_UNKNOWN_KEY, OPTION_BAD_VALUE };
/* Applies the text `KEY=VALUE` to `values`. If `owner` is not NULL, the key may also be written as OWNER.KEY. A NULL table
 * has no keys. Only OPTION_BAD_VALUE adds a sentence to `error`, as option_parse does. */
enum option_assignment option_assign(const struct option_table *table, const char *owner, const char *setting,
                                     void *values, struct text *error);

/* Returns a value of the option, or a list of values, in the standard spelling (spelling.h): `True` becomes `yes`.
 * Values of OPTION_TEXT stay unchanged. option_parse accepts every spelling. Free the result with mem_free. */
char *option_spelling(const struct option *option, const char *text);

/* Adds the value `text` as result files show it: durations in ms, shares as fractions, sizes in bytes, `unlimited`
 * as inf, and everything else as typed. `text` must be valid. */
void option_column(const struct option *option, const char *text, struct text *out);
/* Whether a spreadsheet would evaluate the text. A CSV file has such a text between single quotes. */
bool option_is_formula(const char *text);

/* Returns `digest` (digest.h) with the name and value of every option added, except options with OPTION_ADDED that have
 * their default. Different values practically never give the same digest. Stored results are found by this number: keep
 * the order of the options and of the choices of an option, and append new ones at the end. */
uint64_t option_digest(const struct option_table *table, const void *values, uint64_t digest);

/* Whether the named option equals the parsed `text`. Example: option_is(table, values, "victim", "youngest"). */
bool option_is(const struct option_table *table, const void *values, const char *name, const char *text);

/* The option of that name, or NULL. */
const struct option *option_find(const struct option_table *table, const char *name);

/* Returns the words of the choice's OPTION_LABEL, or NULL. `choice` has no arguments. */
const char *option_label(const struct option *option, const char *choice);

/* Adds the option's type as the documentation shows it, such as "yes or no" or "wait | period(duration)". */
void option_type_name(const struct option *option, struct text *out);

/* Adds the option's bounds, if it has any: "1 .. 1000000", "1us or more". */
void option_bounds(const struct option *option, struct text *out);

#endif
