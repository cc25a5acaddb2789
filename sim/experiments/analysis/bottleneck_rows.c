/* bottleneck_rows.c - finds the rows that cause most of a loss. SQL has them in waits.csv, and a built-in workload in the
 * hotspots of a sample. */
#include <stdio.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/text.h"
#include "sim/experiments/analysis/bottleneck.h"

constexpr double MAJORITY = .5;
constexpr double HOT_FROM = .1; /* of the waits for rows, or of the aborts. So at most ten rows are hot */
constexpr double ALONE_FROM =
    .75; /* convention: a row is named alone if it costs three times as much as the other hot rows */
constexpr double ABORTS_FROM = 2. / 3; /* such a row has twice as many aborts as all other causes together */
constexpr size_t NAME_BYTES_MAX = 60;

/* ---- Rows of SQL ---- */

/* The kind of the waits that waits.csv lists under this name, or AWAITS_ROW if the name is that of a row or a table. */
static enum awaited_kind kind_of(const struct blame_entry *entry) {
    const char *name = entry->words[BLAME_CAUSE];
    for (int kind = 0; kind < AWAITS_KINDS && name != NULL; kind++) {
        if (awaited_names[kind] != NULL && strcmp(name, awaited_names[kind]) == 0) {
            return (enum awaited_kind)kind;
        }
    }
    return AWAITS_ROW;
}

const struct blame_entry *bottleneck_hottest_lock(const struct blames *blames) {
    const struct blame_entry *entry = NULL;
    while ((entry = blames_next_of(blames, entry, BLAME_ROW)) != NULL) {
        if (kind_of(entry) == AWAITS_ROW || kind_of(entry) == AWAITS_DATABASE) {
            return entry;
        }
    }
    return NULL;
}

static bool names_one_row(const struct blame_entry *entry) {
    const char *name = entry != NULL ? entry->words[BLAME_CAUSE] : NULL;
    return name != NULL && strcmp(name, BLAME_OTHER_ROWS) != 0 && strcmp(name, BLAME_NO_ROW) != 0;
}

void bottleneck_read_blames(const struct blames *blames, struct bottleneck_evidence *evidence) {
    evidence->sql_row = "";
    const struct blame_entry *hottest = bottleneck_hottest_lock(blames);
    if (names_one_row(hottest)) {
        evidence->sql_row = hottest->words[BLAME_CAUSE];
        evidence->sql_row_share = blames_share(blames, hottest);
    }
    const struct blame_entry *aborting = blames_next_of(blames, NULL, BLAME_ABORT_ROW);
    const struct blame_entry *second = aborting != NULL ? blames_next_of(blames, aborting, BLAME_ABORT_ROW) : NULL;
    bool has_rival = names_one_row(second) && blames_share(blames, second) >= HOT_FROM;
    if (names_one_row(aborting) && !has_rival) {
        evidence->sql_abort_row = aborting->words[BLAME_CAUSE];
        evidence->sql_abort_share = blames_share(blames, aborting);
    }

    for (const struct blame_entry *entry = blames_next(blames, NULL); entry != NULL;
         entry = blames_next(blames, entry)) {
        if (entry->kind == BLAME_ROW && kind_of(entry) != AWAITS_ROW) {
            evidence->sql_kind_shares[kind_of(entry)] += blames_share(blames, entry);
        }

        /* A sample would miss a jam that begins late in a run. */
        const char *cause = entry->words[BLAME_CAUSE];
        if (entry->kind == BLAME_HOLDING && cause != NULL && strcmp(cause, BLAME_IN_DEADLOCK) == 0) {
            evidence->sql_deadlock_share += blames_share(blames, entry);
        }
    }
}

/* A name that is too long is cut, and ends with dots. */
static struct bottleneck_rows sql_row(const char *name, double share) {
    SCOPED_TEXT(plain);
    encoding_add_plain(name, &plain);
    size_t length = encoding_prefix_length(text_string(&plain), plain.length, NAME_BYTES_MAX);

    struct bottleneck_rows rows = {.are_hot = ROWS_ONE, .share = share};
    snprintf(rows.name, sizeof rows.name, "%.*s%s", (int)length, text_string(&plain),
             length < plain.length ? "..." : "");
    return rows;
}

static struct bottleneck_rows find_in_sql(const struct bottleneck_evidence *evidence, enum loss_kind kind) {
    if (kind == LOSS_ABORTS) {
        bool is_hot = evidence->sql_abort_row != NULL && evidence->sql_abort_share >= ABORTS_FROM;
        return is_hot ? sql_row(evidence->sql_abort_row, evidence->sql_abort_share) : (struct bottleneck_rows){0};
    }
    if (evidence->sql_row_share >= MAJORITY) {
        return sql_row(evidence->sql_row, evidence->sql_row_share);
    }
    return (struct bottleneck_rows){0};
}

/* ---- Rows of a sample ---- */

static const struct hot_rows *sketch_of(const struct hotspots *hotspots, enum loss_kind kind) {
    if (kind == LOSS_ABORTS) {
        return &hotspots->aborts;
    }
    return kind == LOSS_VALIDATION ? &hotspots->validations : &hotspots->locks;
}

/* The weight that the row certainly has, or 0 if the row is not hot. */
static double hot_weight_of(const struct hot_rows *sketch, const struct hot_row *row) {
    double certain = (double)(row->weight - row->error);
    return certain >= HOT_FROM * hot_rows_weight(sketch) ? certain : 0;
}

static struct bottleneck_rows sampled_row(const struct hot_row *row, double share) {
    struct bottleneck_rows rows = {.are_hot = ROWS_ONE, .share = share};
    if (row->key == INT64_MAX) {
        snprintf(rows.name, sizeof rows.name, "the gap at the end of %s", row->table);
    } else {
        snprintf(rows.name, sizeof rows.name, "row %lld of %s", (long long)row->key, row->table);
    }
    return rows;
}

static struct bottleneck_rows find_in_sample(const struct hotspots *hotspots, enum loss_kind kind) {
    const struct hot_rows *sketch = sketch_of(hotspots, kind);
    const struct hot_row *worst = hot_rows_worst(sketch);
    if (worst == NULL || worst->weight == 0) {
        return (struct bottleneck_rows){0};
    }

    /* The lock waits without a row are a loss of their own. */
    double all = hot_rows_weight(sketch);
    if (kind != LOSS_ROWS) {
        all += (double)sketch->elsewhere;
    }
    double worst_share = hot_weight_of(sketch, worst) / all;
    double hot_share = 0;
    for (int i = 0; i < sketch->count; i++) {
        hot_share += hot_weight_of(sketch, &sketch->items[i]) / all;
    }

    /* By chance, retries pile up on one of two equal rows. So a row is named only if no other row is hot. */
    if (kind == LOSS_ABORTS) {
        bool is_alone = worst_share >= ABORTS_FROM && worst_share == hot_share;
        return is_alone ? sampled_row(worst, worst_share) : (struct bottleneck_rows){0};
    }
    if (hot_share < MAJORITY) {
        return (struct bottleneck_rows){0};
    }
    if (worst_share < ALONE_FROM * hot_share) {
        return (struct bottleneck_rows){.are_hot = ROWS_SEVERAL, .share = hot_share};
    }
    return sampled_row(worst, worst_share);
}

struct bottleneck_rows bottleneck_find_rows(const struct bottleneck_evidence *evidence, enum loss_kind kind) {
    if (evidence->sql_row != NULL) { /* the keys of a sample mean nothing to a user of SQL */
        return find_in_sql(evidence, kind);
    }
    if (evidence->hotspots == NULL || evidence->rows_change) {
        return (struct bottleneck_rows){0};
    }
    return find_in_sample(evidence->hotspots, kind);
}

bool bottleneck_same_rows(const struct hotspots *hotspots, const struct hotspots *other, enum loss_kind kind) {
    const struct hot_rows *sketch = sketch_of(hotspots, kind);
    const struct hot_row *worst = hot_rows_worst(sketch_of(other, kind));
    if (worst == NULL) {
        return false;
    }

    for (int i = 0; i < sketch->count; i++) {
        const struct hot_row *row = &sketch->items[i];
        if (row->key == worst->key && strcmp(row->table, worst->table) == 0) {
            return hot_weight_of(sketch, row) > 0;
        }
    }
    return false;
}
