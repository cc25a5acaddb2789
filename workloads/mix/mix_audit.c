/* mix_audit.c - checks the invariants of a mix at the end of a run, using the committed rows and the commit counts. */
#include "sim/core/base/wrap.h"
#include "workloads/mix/mix.h"

#include <sys/param.h>

#include "sim/core/store/key_order.h"

struct extremes {
    int64_t min, max;
    bool any;
};

static void include_record(struct extremes *extremes, const struct table *table, const struct record *record,
                           int64_t key) {
    int64_t value;
    if (store_committed_value(table, record, key, &value)) {
        extremes->min = MIN(extremes->min, value);
        extremes->max = MAX(extremes->max, value);
        extremes->any = true;
    }
}

static struct extremes find_extremes(const struct table *table) {
    struct extremes extremes = {.min = INT64_MAX, .max = INT64_MIN};
    for (int64_t i = 0; i < table->rows; i++) {
        include_record(&extremes, table, dense_record(table, table->first_key + i), table->first_key + i);
    }

    struct key_node *node = table->sparse != NULL ? key_order_from(table->sparse, INT64_MIN) : NULL;
    for (; node != NULL; node = node->links.next) {
        include_record(&extremes, table, key_node_record(node), node->key);
    }
    return extremes;
}

/* Returns false for the minimum or maximum of an empty table. */
static bool measure(const struct table *table, enum mix_measure what, int64_t *value) {
    switch (what) {
    case MIX_SUM: *value = table->committed_sum; return true;
    case MIX_COUNT: *value = table->committed_rows; return true;
    case MIX_COMMITS:
    case MIX_MIN:
    case MIX_MAX: break;
    }

    struct extremes extremes = find_extremes(table);
    *value = what == MIX_MIN ? extremes.min : extremes.max;
    return extremes.any;
}

static void check_invariant(const struct mix_invariant *invariant, const struct store *store, const uint64_t *commits,
                            struct workload_audit *audit) {
    int64_t total = 0;
    for (size_t i = 0; i < invariant->term_count; i++) {
        const struct mix_invariant_term *term = &invariant->terms[i];
        int64_t value = 0;
        /* term->of is the index of a transaction type for commits(), and of a table for all other measures. */
        if (term->measure == MIX_COMMITS) {
            value = (int64_t)commits[term->of];
        } else if (!measure(&store->tables[term->of], term->measure, &value)) {
            return; /* an empty table has no minimum or maximum that could break the invariant */
        }
        total = wrap_add(total, wrap_multiply(term->sign, value));
    }

    struct condition wanted = {.operator = invariant->operator, .constant = invariant->constant};
    if (!condition_holds(&wanted, /* id */ 0, total)) {
        audit->verdict = AUDIT_BROKEN;
        audit_separate_finding(audit);
        text_add(&audit->message, "%s: %s is %" PRId64 ", not %s %" PRId64, invariant->name, invariant->text, total,
                 condition_signs[invariant->operator], invariant->constant);
    }
}

void mix_audit(const struct mix *mix, const struct store *store, const uint64_t *commits,
               struct workload_audit *audit) {
    audit->verdict = mix->invariants.count > 0 ? AUDIT_OK : AUDIT_NONE;
    audit->level = mix->level;
    for (size_t i = 0; i < mix->invariants.count; i++) {
        check_invariant(&mix->invariants.items[i], store, commits, audit);
    }
}
