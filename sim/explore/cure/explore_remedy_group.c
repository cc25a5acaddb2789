/* explore_remedy_group.c - one lock that stands for a group of rows, including the rows that do not exist yet.
 *
 * A transaction counts the riders of a van, and then adds one. No lock on the riders stops a second such transaction.
 * So both first lock the van's row, or take an advisory lock that is named after the van.
 *
 * A *group* is the rows of a table with equal values in some columns. Each read must stay within one group. A lock on
 * other columns could pass the search too, but only because the sessions of the file happen to have equal values. */
#include "sim/explore/cure/explore_remedy.h"

enum { GET_LOCK_TIMEOUT_S = 60, LOCK_NAME_BYTES = 20, LOCK_COLUMNS_MAX = 2 }; /* MySQL's names have up to 64 letters */

/* One use of the table. */
struct explore_visit {
    const struct explore_passage *passage;
    struct explore_terms values; /* what it tests or inserts */
    enum {
        EXPLORE_VISIT_WRITE,
        EXPLORE_VISIT_LOOKUP, /* a read by a unique key */
        EXPLORE_VISIT_SCAN
    } kind;
};

/* A transaction that writes and uses the table, together with the reads before its BEGIN. */
struct explore_visitor {
    const struct explore_block *block;
    const struct explore_passage *last;
    SQL_LIST(struct explore_visit);
};

struct explore_visitors {
    struct explore_draft *draft;
    const struct sql_relation *relation;
    SQL_LIST(struct explore_visitor);
    unsigned widest; /* the highest kind of all visits. The visits of this kind decide what a group is */
};

/* ---- The uses of a table ---- */

static bool inserts_later(const struct explore_visitor *visitor, const struct explore_passage *write) {
    for (const struct explore_passage *passage = write + 1; passage <= visitor->last; passage++) {
        if (passage->outline->verb == SQL_INSERT && passage->outline->relation == write->outline->relation) {
            return true;
        }
    }
    return false;
}

static struct explore_visit visit_of(struct explore_draft *draft, const struct explore_visitor *visitor,
                                     const struct explore_passage *passage, const struct sql_table_use *use) {
    bool changes = use->mode == TABLE_RX;
    if (changes && passage->outline->verb == SQL_INSERT) {
        return (struct explore_visit){passage, passage->outline->sets, EXPLORE_VISIT_WRITE};
    }

    /* A DELETE or an UPDATE before an INSERT relies on finding all rows, as a read does. */
    struct explore_outline outline = explore_outline_of_read(draft, passage, use->source);
    struct explore_visit visit = {passage, outline.tests, EXPLORE_VISIT_WRITE};
    if (!changes || inserts_later(visitor, passage)) {
        visit.kind = outline.key != NULL ? EXPLORE_VISIT_LOOKUP : EXPLORE_VISIT_SCAN;
    }
    return visit;
}

static void add_visitor(struct explore_visitors *visitors, struct explore_visitor visitor) {
    struct explore_draft *draft = visitors->draft;
    for (const struct explore_passage *passage = visitor.block->first; passage <= visitor.last; passage++) {
        for (size_t i = 0; i < passage->uses.count; i++) {
            if (explore_draft_relation(draft, passage->uses.items[i].source) != visitors->relation) {
                continue;
            }
            struct explore_visit visit = visit_of(draft, &visitor, passage, &passage->uses.items[i]);
            sql_push(&draft->arena, &visitor, visit);
            if (visit.kind > visitors->widest) {
                visitors->widest = visit.kind;
            }
        }
    }
    if (visitor.count > 0) {
        sql_push(&draft->arena, visitors, visitor);
    }
}

/* Returns whether the table needs a lock on groups: a writer reads it, and a row can enter or leave what it has read. */
static bool find_visitors(struct explore_draft *draft, const struct sql_relation *relation,
                          struct explore_visitors *visitors) {
    *visitors = (struct explore_visitors){.draft = draft, .relation = relation};
    for (size_t i = 0; i < draft->blocks.count; i++) {
        const struct explore_block *block = &draft->blocks.items[i];
        if (block->late_begin != NULL) { /* these reads and the next block count as one transaction */
            i++;
        }
        if (draft->blocks.items[i].writes) {
            add_visitor(visitors, (struct explore_visitor){.block = block, .last = draft->blocks.items[i].last});
        }
    }

    if (visitors->widest == EXPLORE_VISIT_WRITE) {
        return false;
    }
    for (size_t i = 0; i < draft->passages.count; i++) {
        const struct explore_passage *passage = &draft->passages.items[i];
        bool matters = visitors->widest == EXPLORE_VISIT_SCAN || passage->outline->verb == SQL_INSERT;
        if (matters && explore_passage_changes(draft, passage, relation)) {
            return true;
        }
    }
    return false;
}

/* ---- The group of a transaction ---- */

/* The latest place for the lock: before the first visit, and outside its branches. */
static const struct explore_passage *latest_place(const struct explore_visitor *visitor) {
    const struct explore_passage *place = visitor->items[0].passage;
    while (place->branch != NULL && place->branch != visitor->block->first->branch) {
        place = place->branch;
    }
    return place;
}

/* The one value that the transaction gives the column, or NULL. It must stay the same from the lock to the end. */
static const struct explore_term *value_of(const struct explore_visitors *visitors,
                                           const struct explore_visitor *visitor, int column) {
    const struct explore_term *value = NULL;
    for (size_t i = 0; i < visitor->count; i++) {
        const struct explore_visit *visit = &visitor->items[i];
        const struct explore_term *own = explore_terms_find(&visit->values, column);
        if (own == NULL && visit->kind < visitors->widest) {
            continue;
        }
        bool differs = value != NULL && !explore_terms_have(visitors->draft, &visit->values, value);
        if (own == NULL || own->is_list || differs) {
            return NULL;
        }
        value = own;
    }

    bool is_known =
        value != NULL && explore_term_is_known(visitors->draft, visitor->last, value, latest_place(visitor));
    return is_known ? value : NULL;
}

static bool has_values(const struct explore_visitors *visitors, const struct explore_visitor *visitor,
                       const struct sql_numbers *columns) {
    for (size_t i = 0; i < columns->count; i++) {
        if (value_of(visitors, visitor, columns->items[i]) == NULL) {
            return false;
        }
    }
    return true;
}

/* Whether each transaction that reads stays within one group. The search shows whether the others need the lock. */
static bool forms_groups(const struct explore_visitors *visitors, const struct sql_numbers *columns) {
    for (size_t i = 0; i < visitors->count; i++) {
        const struct explore_visitor *visitor = &visitors->items[i];
        for (size_t k = 0; k < visitor->count; k++) {
            if (visitor->items[k].kind == visitors->widest && !has_values(visitors, visitor, columns)) {
                return false;
            }
        }
    }
    return true;
}

/* The lock comes first if it can, because an earlier read may fix the snapshot. */
static const struct explore_passage *place_of(const struct explore_visitors *visitors,
                                              const struct explore_visitor *visitor,
                                              const struct sql_numbers *columns) {
    for (size_t i = 0; i < columns->count; i++) {
        const struct explore_term *value = value_of(visitors, visitor, columns->items[i]);
        if (!explore_term_is_known(visitors->draft, visitor->last, value, visitor->block->first)) {
            return latest_place(visitor);
        }
    }
    return visitor->block->first;
}

static const char *words_of(const struct explore_visitors *visitors, const struct explore_visitor *visitor,
                            int column) {
    const struct explore_term *value = value_of(visitors, visitor, column);
    return explore_draft_words(visitors->draft, value->value, value->to);
}

/* ---- The parent row ---- */

static void lock_parent(const struct explore_visitors *visitors, const struct explore_visitor *visitor,
                        const struct sql_reference *reference, struct explore_edits *edits) {
    struct explore_draft *draft = visitors->draft;
    const char *columns = NULL, *where = NULL;
    for (size_t i = 0; i < reference->columns.count; i++) {
        const char *name = explore_draft_column(draft, reference->parent, reference->parent_columns.items[i]);
        const char *value = words_of(visitors, visitor, reference->columns.items[i]);
        columns = explore_draft_join(draft, columns, ", ", name);
        where = explore_draft_join(draft, where, " AND ", explore_draft_join(draft, name, " = ", value));
    }

    explore_edits_wrap(draft, edits, visitor->block);
    explore_edits_insert(draft, edits, place_of(visitors, visitor, &reference->columns), EXPLORE_SPOT_LOCK,
                         explore_remedy_lock_select(draft, visitor->block, reference->parent, columns, where));
}

static void propose_parent(const struct explore_visitors *visitors, const struct sql_reference *reference,
                           struct explore_remedies *out) {
    if (!forms_groups(visitors, &reference->columns)) {
        return;
    }

    struct explore_remedy remedy = {.kinds = EXPLORE_CURE_PRELOCK};
    remedy.title = explore_draft_format(visitors->draft, "lock the parent row in %s first", reference->parent->name);
    for (size_t i = 0; i < visitors->count; i++) {
        if (has_values(visitors, &visitors->items[i], &reference->columns)) {
            lock_parent(visitors, &visitors->items[i], reference, &remedy.edits);
        }
    }
    explore_remedies_add(visitors->draft, out, remedy);
}

void explore_remedy_parents(struct explore_draft *draft, struct explore_remedies *out) {
    for (const struct sql_relation **relation = draft->relations; *relation != NULL; relation++) {
        struct explore_visitors visitors;
        if (draft->dialect == SQL_SQLITE || !find_visitors(draft, *relation, &visitors)) {
            continue;
        }
        for (size_t i = 0; i < (*relation)->parents.count; i++) {
            propose_parent(&visitors, (*relation)->parents.items[i], out);
        }
    }
}

/* ---- Advisory locks ---- */

/* Equal values must give equal names. That rules out 1.0 and 1.00, and the collations of MySQL. */
static bool has_one_spelling(const struct explore_draft *draft, const struct sql_type *type) {
    bool is_plain_text = draft->dialect == SQL_POSTGRES && type->kind == SQL_TEXT && !type->is_fixed;
    return type->kind == SQL_INTEGER || is_plain_text;
}

static struct sql_numbers find_group_columns(const struct explore_visitors *visitors) {
    const struct sql_relation *relation = visitors->relation;
    struct sql_numbers columns = {0};
    for (size_t i = 0; i < relation->shown.count && columns.count < LOCK_COLUMNS_MAX; i++) {
        int column = relation->shown.items[i];
        if (has_one_spelling(visitors->draft, &relation->columns.items[column].type) &&
            forms_groups(visitors, &(struct sql_numbers){.items = &column, .count = 1})) {
            sql_push(&visitors->draft->arena, &columns, column);
        }
    }
    return columns;
}

static void lock_name(const struct explore_visitors *visitors, const struct explore_visitor *visitor,
                      const struct sql_numbers *columns, struct explore_edits *edits) {
    struct explore_draft *draft = visitors->draft;
    const char *table = explore_remedy_plain_name(draft, visitors->relation->name, LOCK_NAME_BYTES);
    const char *values = NULL;
    for (size_t i = 0; i < columns->count; i++) {
        values = explore_draft_join(draft, values, ", '/', ", words_of(visitors, visitor, columns->items[i]));
    }
    const char *name = explore_draft_format(draft, "'%s'", table);
    if (values != NULL) {
        name = explore_draft_format(draft, "concat('%s/', %s)", table, values);
    }

    const struct explore_passage *place = place_of(visitors, visitor, columns);
    if (draft->dialect == SQL_POSTGRES) {
        explore_edits_wrap(draft, edits, visitor->block);
        explore_edits_insert(draft, edits, place, EXPLORE_SPOT_LOCK,
                             explore_draft_format(draft, "SELECT pg_advisory_xact_lock(hashtext(%s))", name));
        return;
    }
    explore_edits_insert(draft, edits, place, EXPLORE_SPOT_LOCK,
                         explore_draft_format(draft, "SELECT GET_LOCK(%s, %d)", name, GET_LOCK_TIMEOUT_S));
    explore_edits_insert(draft, edits, visitor->last, EXPLORE_SPOT_BEHIND,
                         explore_draft_format(draft, "SELECT RELEASE_LOCK(%s)", name));
}

/* Without columns, the whole table is one group. */
static void propose_advisory(const struct explore_visitors *visitors, const struct sql_numbers *columns,
                             struct explore_remedies *out) {
    struct explore_draft *draft = visitors->draft;
    const struct sql_relation *relation = visitors->relation;
    if (draft->dialect != SQL_POSTGRES && !sql_is_innodb(draft->dialect)) {
        return;
    }

    struct explore_remedy remedy = {.kinds = EXPLORE_CURE_ADVISORY_LOCK};
    const char *names = NULL;
    for (size_t i = 0; i < columns->count; i++) {
        names = explore_draft_join(draft, names, " and ", relation->columns.items[columns->items[i]].name);
    }
    if (names != NULL) {
        remedy.title = explore_draft_format(draft, "take an advisory lock for each %s of %s", names, relation->name);
    } else {
        remedy.title = explore_draft_format(draft, "take one advisory lock for all of %s", relation->name);
    }

    remedy.advice = "The lock stops only code that takes it too.";
    if (sql_is_innodb(draft->dialect)) {
        explore_remedy_advise(draft, &remedy,
                              "Go on only if GET_LOCK returns 1, and release the lock after an error too.");
    }

    for (size_t i = 0; i < visitors->count; i++) {
        if (has_values(visitors, &visitors->items[i], columns)) {
            lock_name(visitors, &visitors->items[i], columns, &remedy.edits);
        }
    }
    explore_remedies_add(draft, out, remedy);
}

void explore_remedy_advisory_groups(struct explore_draft *draft, struct explore_remedies *out) {
    for (const struct sql_relation **relation = draft->relations; *relation != NULL; relation++) {
        struct explore_visitors visitors;
        if (find_visitors(draft, *relation, &visitors)) {
            struct sql_numbers columns = find_group_columns(&visitors);
            propose_advisory(&visitors, &columns, out);
        }
    }
}

void explore_remedy_advisory_tables(struct explore_draft *draft, struct explore_remedies *out) {
    for (const struct sql_relation **relation = draft->relations; *relation != NULL; relation++) {
        struct explore_visitors visitors;
        if (find_visitors(draft, *relation, &visitors)) {
            propose_advisory(&visitors, &(struct sql_numbers){0}, out);
        }
    }
}
