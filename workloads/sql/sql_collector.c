#include "workloads/sql/sql_collector.h"

#include "sim/core/base/assertion.h"
#include "sim/core/store/key_order.h"
#include "sim/core/store/pages.h"
#include "sim/sql/key/sql_key.h"
#include "sim/sql/key/sql_label.h"

/* A collection visits every row. So a larger database may gather more garbage first, which keeps the work per freed
 * byte constant. */
enum { GARBAGE_BYTES = 128 << 10, GARBAGE_BYTES_FOR_ROW = 8 };
/* While a grace period lasts, the collector skips clients / CLIENTS_PER_PAUSE attempts between two checks. */
enum { CLIENTS_PER_PAUSE = 16 };

typedef void index_visitor(struct sql_values *values, struct sql_index *index);

static void visit_indexes(const struct sql_schema *schema, index_visitor *visit) {
    for (size_t i = 0; i < schema->relations.count; i++) {
        const struct sql_relation *relation = schema->relations.items[i];
        for (size_t k = 0; k < relation->indexes.count && relation->indexes.items[k]->table != NULL; k++) {
            visit(schema->values, relation->indexes.items[k]);
        }
    }
}

/* ---- Marks ---- */

static void unmark_labels(struct sql_values *values, struct sql_index *index) {
    (void)values;
    sql_labels_unmark(index->labels);
}

/* Marks a stored value as used. In an index, the value of an entry is the key of its row. */
static void keep_value(struct sql_values *values, const struct sql_index *index, int64_t value) {
    if (index->table->owner == NULL) {
        sql_row_keep(values, index->relation, value);
    } else {
        sql_label_keep(index->relation->indexes.items[0]->labels, value);
    }
}

static void keep_record(struct sql_values *values, const struct sql_index *index, const struct record *record) {
    if (record_is_settled(record)) {
        keep_value(values, index, settled_value(record));
    }
    for (const struct version *version = record_newest(record); version != NULL; version = version->older) {
        keep_value(values, index, version->value);
    }
}

static void keep_versions(struct sql_values *values, struct sql_index *index) {
    const struct table *table = index->table;
    if (table->owner != NULL && !table->owner->has_labels) {
        return;
    }

    for (int64_t key = table->first_key; table_is_dense(table, key); key++) {
        const struct record *record = store_dense_record(table, key);
        if (record->newest == NULL) {
            keep_value(values, index, table_initial_value(table, key));
        }
        keep_record(values, index, record);
    }

    for (struct key_node *node = key_order_from(table->sparse, INT64_MIN); node != NULL; node = node->links.next) {
        keep_record(values, index, key_node_record(node));
    }
}

/* A sequence that has passed the largest integer holds a decimal. */
static void keep_sequences(struct sql_values *values, struct sql_index *index) {
    for (size_t i = 0; i < index->relation->columns.count; i++) {
        const struct sql_sequence *sequence = index->relation->columns.items[i].sequence;
        if (sequence != NULL) {
            sql_value_keep(values, sequence->next);
        }
    }
}

static void keep_variables(const struct sql_server *server, const int64_t *variables) {
    for (size_t i = 0; i < server->script->variables.count; i++) {
        sql_value_keep(server->schema->values, variables[i]);
    }
}

static void keep_clients(const struct sql_collection *collector) {
    const struct sql_server *server = collector->server;
    keep_variables(server, server->variables);
    for (size_t i = 0; i < collector->request_starts->count; i++) {
        keep_variables(server, collector->request_starts->items[i].variables);
    }
    for (size_t i = 0; i < server->metadata.tickets.count; i++) {
        sql_value_keep(server->schema->values, server->metadata.tickets.items[i].name);
    }
    for (size_t i = 0; i < collector->terminals->count; i++) {
        sql_bookmark_keep(&collector->terminals->items[i]->bookmark, &collector->terminals->items[i]->session);
    }
}

/* ---- Stages ---- */

static void sweep_labels(struct sql_values *values, struct sql_index *index) {
    /* A leaf keeps its bound after the entry with that key is gone. */
    const struct pages *pages = index->table->pages;
    for (size_t i = 0; pages != NULL && i < pages->leaves.count; i++) {
        sql_label_keep(index->labels, pages->leaves.items[i].first);
    }
    sql_labels_sweep(values, index->labels, index->table->sparse);
}

static void schedule_next_collection(struct sql_collection *collector) {
    CHECK(collector->stage == SQL_RESTS || collector->stage == SQL_AWAITS_CERTIFIER);
    const struct store *store = collector->server->store;
    collector->stage = SQL_RESTS;
    collector->due_bytes = 2 * collector->server->schema->values->bytes + GARBAGE_BYTES;
    for (int i = 0; i < store->table_count; i++) {
        collector->due_bytes += (size_t)store->tables[i].committed_rows * GARBAGE_BYTES_FOR_ROW;
    }
}

static void enter(struct sql_collection *collector, enum sql_collector_stage stage) {
    collector->stage = stage;
    collector->since_ns = *collector->run->now_ns;
}

static inline bool is_due(const struct sql_collection *collector) {
    if (collector->pace == SQL_COLLECTS_WHEN_DUE) {
        return collector->server->schema->values->bytes >= collector->due_bytes;
    }
    return collector->pace == SQL_COLLECTS_ALWAYS;
}

static inline bool grace_period_has_ended(struct sql_collection *collector) {
    if (collector->pause > 0) {
        collector->pause--;
        return false;
    }
    if (collector->run->runs_since(collector->run, collector->since_ns)) {
        collector->pause = collector->terminals->count / CLIENTS_PER_PAUSE;
        return false;
    }
    return true;
}

/* Advances a mark-and-sweep collection of values by at most one stage. Running attempts may hold copies of unmarked
 * values, so the stages wait for grace periods. One ends when all attempts that ran at its start have ended. */
void sql_collector_advance(struct sql_collection *collector) {
    const struct sql_schema *schema = collector->server->schema;
    bool is_first_call = collector->due_bytes == 0;
    if (is_first_call) {
        schedule_next_collection(collector);
    }

    switch (collector->stage) {
    case SQL_RESTS:
        if (is_due(collector)) {
            sql_values_unmark(schema->values);
            visit_indexes(schema, unmark_labels);
            enter(collector, SQL_AWAITS_WRITERS);
        }
        break;
    case SQL_AWAITS_WRITERS:
        if (grace_period_has_ended(collector)) {
            /* A value that was written before the marks were cleared is now in the store, or is undone. So marking
             * the stored versions misses none. */
            visit_indexes(schema, keep_versions);
            enter(collector, SQL_AWAITS_READERS);
        }
        break;
    case SQL_AWAITS_READERS:
        if (grace_period_has_ended(collector)) {
            /* No running attempt has read an unmarked value. */
            enter(collector, SQL_AWAITS_OVERLAPS);
        }
        break;
    case SQL_AWAITS_OVERLAPS:
        if (grace_period_has_ended(collector)) {
            /* No running attempt overlaps one that has read such a value. */
            enter(collector, SQL_AWAITS_CERTIFIER);
        }
        break;
    case SQL_AWAITS_CERTIFIER:
        if (!collector->run->remembers(collector->run, collector->since_ns)) {
            /* The certifier has dropped those attempts too. */
            keep_clients(collector);
            visit_indexes(schema, keep_sequences);
            visit_indexes(schema, sweep_labels);
            sql_values_sweep(schema->values);
            schedule_next_collection(collector);
        }
        break;
    }
}
