#include "sim/experiments/analysis/coarse_lock.h"

#include <stdio.h>

#include "sim/core/base/text/encoding.h"

#define CURED_FROM 0.05
/* The mean of a run whose table grows is about a tenth of the abort rate at its start. */
#define GROWTH_FROM 0.005

static void copy_name(char name[COARSE_LOCK_NAME_SIZE], const struct blame_entry *entry) {
    SCOPED_TEXT(plain);
    encoding_add_plain(entry->words[BLAME_CAUSE] != NULL ? entry->words[BLAME_CAUSE] : "", &plain);
    size_t length = encoding_prefix_length(text_string(&plain), plain.length, COARSE_LOCK_NAME_SIZE - 1);
    snprintf(name, COARSE_LOCK_NAME_SIZE, "%.*s", (int)length, text_string(&plain));
}

static const struct blame_entry *larger(const struct blame_entry *largest, const struct blame_entry *entry) {
    return largest == NULL || entry->count > largest->count ? entry : largest;
}

struct coarse_lock coarse_lock_find(const struct blames *blames) {
    const struct blame_entry *cause = NULL, *grown = NULL;
    double aborts = 0, explained = 0;
    for (const struct blame_entry *at = blames_next(blames, NULL); at != NULL; at = blames_next(blames, at)) {
        switch (at->kind) {
        case BLAME_FAILURE: aborts += at->count; break;
        case BLAME_GROWN_TABLE: grown = larger(grown, at); break;
        case BLAME_INDEX_PAGE:
        case BLAME_LAST_PAGE:
        case BLAME_WHOLE_TABLE:
            explained += at->count;
            cause = larger(cause, at);
            break;
        default: break;
        }
    }
    if (cause == NULL || explained <= aborts / 2) {
        return (struct coarse_lock){0};
    }

    struct coarse_lock lock = {.is_found = true, .kind = cause->kind};
    copy_name(lock.name, cause);
    if (cause->kind == BLAME_INDEX_PAGE && grown != NULL && grown->count >= cause->count / 2) {
        copy_name(lock.grown_table, grown);
    }
    return lock;
}

bool coarse_lock_matters(const struct coarse_lock *lock, double abort_rate) {
    return lock->is_found && abort_rate >= CURED_FROM;
}

bool coarse_lock_growth_matters(const struct coarse_lock *lock, double abort_rate) {
    return lock->grown_table[0] != '\0' && abort_rate >= GROWTH_FROM;
}

void coarse_lock_add_cure(const struct coarse_lock *lock, struct text *out) {
    if (lock->kind == BLAME_WHOLE_TABLE) {
        text_add(out,
                 "A scan or a read of many rows marks all of %s, so it conflicts with every write there. Read fewer "
                 "rows, through an index. A small table also needs SET enable_seqscan = off.",
                 lock->name);
        return;
    }

    if (lock->kind == BLAME_LAST_PAGE) {
        text_add(out, "Rising keys conflict because they share the last page of %s.", lock->name);
    } else {
        text_add(out, "Different keys conflict because they share pages of %s.", lock->name);
    }
    text_add(out, " If the search only looks for a duplicate, leave that to a unique constraint. Otherwise use READ "
                  "COMMITTED, and let each writer first take a pg_advisory_xact_lock on a key that covers the whole "
                  "search, such as the account or the room.");
}

void coarse_lock_add_growth(const struct coarse_lock *lock, struct text *out) {
    text_add(out, "%s grows by half or more, so its aborts fall during a run. Fill it to its real size in the set-up",
             lock->grown_table);
}
