#include "sim/experiments/analysis/shortfall.h"

#include <math.h>
#include <string.h>
#include <strings.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/text/encoding.h"
#include "workloads/workload.h"

#define ERRORS_MAX       0.1 /* the tolerated shares of a type's transactions */
#define EMPTY_MAX        0.5
#define PARTIAL_MAX      0.8 /* high, because an UPDATE beside other writes may be optional */
#define PARTIAL_RISE_MAX 0.1
#define RISE_MAX         0.01 /* the tolerated loss of good transactions against another version */
#define SIGMAS           3    /* a smaller difference may be chance */
enum { EVENTS_MIN = 3, PRODUCED_MIN = 20, STATEMENT_BYTES_MAX = 80 };

/* ---- The evidence ---- */

/* Returns the number of types if none has this name. */
static size_t find_type(const struct shortfall_evidence *evidence, const char *name) {
    size_t at = 0;
    while (at < evidence->types.count && strcmp(evidence->types.items[at].name, name) != 0) {
        at++;
    }
    return at;
}

void shortfall_add_row(struct shortfall_evidence *evidence, const char *type, metric_reader *read, const void *row) {
    size_t at = find_type(evidence, type);
    if (at == evidence->types.count) {
        vector_push(&evidence->types, (struct shortfall_type){.name = type});
    }

    CHECK(evidence->types.items != NULL);
    struct shortfall_type *sum = &evidence->types.items[at];
    sum->seconds += read(row, "sim_seconds");
    sum->ended += read(row, "commits") + read(row, "rollbacks") + read(row, "gave_up");
    sum->changes += read(row, "changing_tps") * read(row, "sim_seconds");
    sum->errors += read(row, "errors");
    sum->empty += read(row, "empty_commits");
    sum->idle += read(row, "idle_commits");
    sum->gave_up += read(row, "gave_up");
    sum->dry_runs += read(row, "ran_dry");
}

struct shortfall_evidence shortfall_evidence_of_run(const struct run_spec *spec, const struct run_result *result) {
    struct shortfall_evidence evidence = {.blames = &result->blames, .is_burst = system_is_burst(&spec->system)};
    if (result->type_count == 0) {
        shortfall_add_row(&evidence, "", metric_of_result, result);
    }
    for (size_t t = 0; t < result->type_count; t++) {
        shortfall_add_row(&evidence, spec->workload->types.name(spec->workload_options, t), metric_of_result,
                          &result->types[t]);
    }
    return evidence;
}

/* Returns the type's largest entry of this kind, or NULL. Unless `cause` is NULL, the entry must have it. */
static const struct blame_entry *find_blame(const struct shortfall_evidence *evidence,
                                            const struct shortfall_type *type, enum blame_kind kind,
                                            const char *cause) {
    if (evidence->blames == NULL) {
        return NULL;
    }
    for (const struct blame_entry *entry = blames_next_of(evidence->blames, NULL, kind); entry != NULL;
         entry = blames_next_of(evidence->blames, entry, kind)) {
        char *const *words = entry->words;
        bool has_type =
            type->name[0] == '\0' || (words[BLAME_TYPE] != NULL && strcmp(words[BLAME_TYPE], type->name) == 0);
        bool has_cause = cause == NULL || (words[BLAME_CAUSE] != NULL && strcmp(words[BLAME_CAUSE], cause) == 0);
        if (has_type && has_cause) {
            return entry;
        }
    }
    return NULL;
}

/* Returns the same type in the other version, or NULL. A script's type has the name of its file, which differs
 * between the versions. Such a type is found by its position. */
static const struct shortfall_type *counterpart(const struct shortfall_evidence *evidence, size_t type,
                                                const struct shortfall_evidence *base) {
    if (base == NULL || base->types.items == NULL || evidence->types.items == NULL) {
        return NULL;
    }
    size_t at = find_type(base, evidence->types.items[type].name);
    if (at < base->types.count) {
        return &base->types.items[at];
    }
    bool is_renamed =
        type < base->types.count && find_type(evidence, base->types.items[type].name) == evidence->types.count;
    return is_renamed ? &base->types.items[type] : NULL;
}

/* ---- The rules ---- */

/* Stock runs out with errors, and a queue with empty commits. */
static bool shows_in_errors(enum shortfall_kind kind, const struct shortfall_type *type) {
    return kind == SHORTFALL_ERRORS || (kind == SHORTFALL_DRY && type->errors > type->empty);
}

static const char *metric_of(enum shortfall_kind kind, const struct shortfall_type *type) {
    if (kind == SHORTFALL_GAVE_UP) {
        return "gave_up";
    }
    return shows_in_errors(kind, type) ? "errors" : "empty_commits";
}

static double count_of(enum shortfall_kind kind, const struct shortfall_type *type) {
    if (kind == SHORTFALL_GAVE_UP) {
        return type->gave_up;
    }
    return shows_in_errors(kind, type) ? type->errors : type->empty - type->idle;
}

static bool is_accepted(enum shortfall_kind kind, const struct shortfall_evidence *evidence,
                        const struct shortfall_type *type) {
    for (size_t i = 0; i < evidence->objective_count; i++) {
        const struct objective *objective = &evidence->objectives[i];
        const char *named = objective->of.type;
        bool covers_type = named[0] == '\0' || type->name[0] == '\0' || strcasecmp(named, type->name) == 0;
        if (covers_type && objective_is_on(objective, metric_of(kind, type))) {
            return true;
        }
    }

    /* A burst is often a rush for a few seats, which most clients must lose. */
    return evidence->is_burst && type->changes > 0 && kind != SHORTFALL_GAVE_UP;
}

static bool has_risen(double count, double ended, double base_count, double base_ended) {
    double pooled = (count + base_count) / (ended + base_ended);
    double noise = SIGMAS * sqrt(pooled * (1 - pooled) * (1 / ended + 1 / base_ended));
    double base_share = base_count / base_ended;
    return count / ended - base_share > fmax(noise, RISE_MAX * (1 - base_share));
}

static bool exceeds_limit(enum shortfall_kind kind, const struct shortfall_type *type) {
    double count = count_of(kind, type);
    if (kind == SHORTFALL_EMPTY) { /* a load that deletes and inserts random keys lies right at the limit */
        return count > EMPTY_MAX * type->ended + SIGMAS * sqrt(EMPTY_MAX * (1 - EMPTY_MAX) * type->ended);
    }

    /* One or two events say little about a rare type. */
    bool is_chance = type->name[0] != '\0' && count < (double)EVENTS_MIN && count < type->ended;
    double limit = kind == SHORTFALL_ERRORS ? ERRORS_MAX : OBJECTIVE_GIVE_UP_MAX;
    return count > limit * type->ended && !is_chance;
}

static bool exceeds_base(enum shortfall_kind kind, const struct shortfall_type *type,
                         const struct shortfall_type *base) {
    /* A try-lock has many empty commits, and may still change more rows. */
    if (kind == SHORTFALL_EMPTY && type->changes / type->seconds > base->changes / base->seconds) {
        return false;
    }
    bool never_works = count_of(kind, type) == type->ended && exceeds_limit(kind, type);
    return never_works || has_risen(count_of(kind, type), type->ended, count_of(kind, base), base->ended);
}

/* Returns an UPDATE whose keys miss all rows, or the poll of a worker that never finds the jobs of its producer. */
static const struct blame_entry *find_unmatched(const struct shortfall_evidence *evidence,
                                                const struct shortfall_type *type) {
    double produced = 0;
    for (size_t i = 0; i < evidence->types.count; i++) {
        produced += evidence->types.items[i].changes;
    }
    bool ignores_jobs = type->idle == type->ended && produced >= (double)PRODUCED_MIN;
    return find_blame(evidence, type, BLAME_UNMATCHED, ignores_jobs ? NULL : BLAME_MISSING_KEY);
}

static double partial_commits(const struct shortfall_evidence *evidence, const struct shortfall_type *type) {
    const struct blame_entry *entry = find_blame(evidence, type, BLAME_PARTIAL, NULL);
    return entry != NULL ? entry->count : 0;
}

/* `other` is another version, or NULL. */
static struct shortfall judge_type(enum shortfall_kind kind, const struct shortfall_evidence *evidence, size_t position,
                                   const struct shortfall_evidence *other) {
    const struct shortfall_type *type = &evidence->types.items[position];
    const struct shortfall_type *base = counterpart(evidence, position, other);
    struct shortfall found = {.kind = kind, .type = type, .share = count_of(kind, type) / type->ended};
    if (kind != SHORTFALL_GAVE_UP) {
        found.statement = find_blame(evidence, type, shows_in_errors(kind, type) ? BLAME_ROLLBACK : BLAME_EMPTY, NULL);
    }

    bool applies;
    if (kind == SHORTFALL_DRY) {
        applies = type->dry_runs > 0;
    } else if (kind == SHORTFALL_UNMATCHED) {
        found.statement = find_unmatched(evidence, type);
        applies = found.statement != NULL;
    } else if (kind == SHORTFALL_PARTIAL) {
        double count = partial_commits(evidence, type);
        found.statement = find_blame(evidence, type, BLAME_PARTIAL, NULL);
        found.share = count / type->ended;
        applies = found.share > PARTIAL_MAX && count >= (double)BLAME_UNMATCHED_MIN;
        if (base != NULL) {
            double base_count = partial_commits(other, base);
            found.base_share = base_count / base->ended;
            applies = found.share > found.base_share + PARTIAL_RISE_MAX &&
                      has_risen(count, type->ended, base_count, base->ended);
        }
    } else if (base != NULL && base->ended > 0) {
        found.base_share = count_of(kind, base) / base->ended;
        applies = exceeds_base(kind, type, base);
    } else {
        applies = exceeds_limit(kind, type);
    }
    return applies && !is_accepted(kind, evidence, type) ? found : (struct shortfall){0};
}

struct shortfall shortfall_judge(const struct shortfall_evidence *evidence, const struct shortfall_evidence *base) {
    for (enum shortfall_kind kind = SHORTFALL_NONE + 1; kind < SHORTFALL_KINDS; kind++) {
        for (size_t i = 0; i < evidence->types.count; i++) {
            struct shortfall found = judge_type(kind, evidence, i, base);
            if (found.kind != SHORTFALL_NONE) {
                return found;
            }
        }
    }
    return (struct shortfall){0};
}

bool shortfall_is_emptier(const struct shortfall_evidence *evidence, const struct shortfall_evidence *base) {
    for (size_t i = 0; i < evidence->types.count; i++) {
        const struct shortfall_type *type = &evidence->types.items[i];
        const struct shortfall_type *other = counterpart(evidence, i, base);
        if (other != NULL && has_risen(type->empty, type->ended, other->empty, other->ended)) {
            return true;
        }
        if (other == NULL && type->empty > RISE_MAX * type->ended) {
            return true;
        }
    }
    return false;
}

/* ---- The words ---- */

static void add_statement(const struct blame_entry *entry, struct text *out) {
    SCOPED_TEXT(words);
    text_add(&words, ", at %s", entry->words[BLAME_PLACE]);
    if (entry->words[BLAME_CAUSE] != NULL) {
        text_add(&words, " (%s)", entry->words[BLAME_CAUSE]);
    }
    text_add(&words, ": `");
    encoding_add_short(entry->words[BLAME_TEXT], STATEMENT_BYTES_MAX, &words);
    text_add(&words, "'");
    encoding_add_plain(words.bytes, out);
}

void shortfall_describe(const struct shortfall *shortfall, struct text *out) {
    static const char *const predicates[SHORTFALL_KINDS] = {
        [SHORTFALL_DRY] = "ran out of rows to change", [SHORTFALL_ERRORS] = "ended in an error",
        [SHORTFALL_UNMATCHED] = "never found a row",   [SHORTFALL_PARTIAL] = "found no row to update",
        [SHORTFALL_EMPTY] = "changed no row",          [SHORTFALL_GAVE_UP] = "gave up",
    };
    if (shortfall->kind != SHORTFALL_DRY && shortfall->kind != SHORTFALL_UNMATCHED) {
        text_add(out, "%.3g%% ", 100 * shortfall->share);
        if (shortfall->base_share > 0) {
            text_add(out, "(against %.3g%%) ", 100 * shortfall->base_share);
        }
        text_add(out, "of ");
    }
    text_add(out, "the transactions%s", shortfall->type->name[0] != '\0' ? " of " : "");
    encoding_add_plain(shortfall->type->name, out);
    text_add(out, " %s", predicates[shortfall->kind]);
    if (shortfall->statement != NULL) {
        add_statement(shortfall->statement, out);
    }

    if (shortfall->kind == SHORTFALL_DRY) {
        text_add(out, ". Give the set-up more rows");
    } else {
        text_add(out, ". If that is intended, set an objective on %s", metric_of(shortfall->kind, shortfall->type));
    }
}
