/* explore_candidate_group.c - one lock that stands for a group of rows, including the rows that do not exist yet.
 *
 * A transaction counts the riders of a van, and then adds one. No lock on the riders stops a second such transaction.
 * So both first lock the van's row, or take an advisory lock that is named after the van.
 *
 * A *group* is the rows of a table with equal values in some columns. Each read must stay within one group. A lock on
 * other columns could pass the search too, but only because the sessions of the file happen to have equal values. */
#include "sim/explore/cure/explore_candidate.h"

#include <string.h>

#include "sim/explore/cure/explore_join.h"

enum { GET_LOCK_TIMEOUT_S = 60, LOCK_NAME_BYTES = 20, LOCK_COLUMNS_MAX = 2 }; /* MySQL's names have up to 64 letters */

/* One use of the table. */
struct explore_access {
    const struct explore_statement *statement;
    struct explore_terms values; /* what it tests or inserts */
    enum {
        EXPLORE_ACCESS_WRITE,
        EXPLORE_ACCESS_LOOKUP, /* a read by a unique key */
        EXPLORE_ACCESS_SCAN
    } kind;
    bool has_unknown_key; /* another table chooses its rows */
};

/* A transaction that writes and uses the table, together with the reads before its BEGIN. */
struct explore_accessor {
    const struct explore_block *block;
    const struct explore_statement *last;
    SQL_LIST(struct explore_access);
};

struct explore_accessors {
    struct explore_draft *draft;
    const struct sql_relation *relation;
    SQL_LIST(struct explore_accessor);
    unsigned widest_kind; /* the highest kind of all accesses. The accesses of this kind decide what a group is */
};

/* ---- The uses of a table ---- */

static bool inserts_later(const struct explore_accessor *accessor, const struct explore_statement *write) {
    for (const struct explore_statement *statement = write + 1; statement <= accessor->last; statement++) {
        if (statement->outline->verb == SQL_INSERT && statement->outline->relation == write->outline->relation) {
            return true;
        }
    }
    return false;
}

static struct explore_access access_of(struct explore_draft *draft, const struct explore_accessor *accessor,
                                       const struct explore_statement *statement, const struct sql_table_use *use) {
    bool changes = use->mode == TABLE_RX;
    if (changes && statement->outline->verb == SQL_INSERT) {
        return (struct explore_access){
            .statement = statement, .values = statement->outline->sets, .kind = EXPLORE_ACCESS_WRITE};
    }

    /* A DELETE or an UPDATE before an INSERT relies on finding all rows, as a read does. */
    struct explore_outline outline = explore_outline_of_read(draft, statement, use->source);
    bool has_unknown_key = !explore_join_follow(draft, statement, &outline);
    struct explore_access access = {statement, outline.tests, EXPLORE_ACCESS_WRITE, has_unknown_key};
    if (!changes || inserts_later(accessor, statement)) {
        access.kind = outline.key != NULL ? EXPLORE_ACCESS_LOOKUP : EXPLORE_ACCESS_SCAN;
    }
    return access;
}

static void add_accessor(struct explore_accessors *accessors, struct explore_accessor accessor) {
    struct explore_draft *draft = accessors->draft;
    for (const struct explore_statement *statement = accessor.block->first; statement <= accessor.last; statement++) {
        for (size_t i = 0; i < statement->uses.count; i++) {
            if (explore_draft_relation(draft, statement->uses.items[i].source) != accessors->relation) {
                continue;
            }
            struct explore_access access = access_of(draft, &accessor, statement, &statement->uses.items[i]);
            sql_push(&draft->arena, &accessor, access);
            if (access.kind > accessors->widest_kind) {
                accessors->widest_kind = access.kind;
            }
        }
    }
    if (accessor.count > 0) {
        sql_push(&draft->arena, accessors, accessor);
    }
}

/* Lists the writing transactions that use the table. Returns whether they need a lock on groups of rows: one of them
 * reads the table, and some statement can add a row to the result of that read, or remove one. */
static bool find_accessors(struct explore_draft *draft, const struct sql_relation *relation,
                           struct explore_accessors *accessors) {
    *accessors = (struct explore_accessors){.draft = draft, .relation = relation};
    for (size_t i = 0; i < draft->blocks.count; i++) {
        const struct explore_block *block = &draft->blocks.items[i];
        bool reads_before_writer = block->late_begin != NULL;
        if (reads_before_writer) { /* both blocks count as one transaction, so go on to the writer's */
            i++;
        }
        if (draft->blocks.items[i].writes) {
            add_accessor(accessors, (struct explore_accessor){.block = block, .last = draft->blocks.items[i].last});
        }
    }

    /* Every kind of read ranks above a write, and widest_kind is the highest kind found. */
    bool is_never_read = accessors->widest_kind == EXPLORE_ACCESS_WRITE;
    if (is_never_read) {
        return false;
    }
    for (size_t i = 0; i < draft->statements.count; i++) {
        const struct explore_statement *statement = &draft->statements.items[i];
        /* Any change can move a row into or out of a scan. For a lookup by key, only an INSERT counts. */
        bool matters = accessors->widest_kind == EXPLORE_ACCESS_SCAN || statement->outline->verb == SQL_INSERT;
        if (matters && explore_statement_changes(draft, statement, relation)) {
            return true;
        }
    }
    return false;
}

/* ---- The group of a transaction ---- */

/* The latest place for the lock: before the first access, and outside its branches. */
static const struct explore_statement *latest_place(const struct explore_accessor *accessor) {
    const struct explore_statement *place = accessor->items[0].statement;
    while (place->branch != NULL && place->branch != accessor->block->first->branch) {
        place = place->branch;
    }
    return place;
}

/* The one value that the transaction gives the column, or NULL. It must stay the same from the lock to the end. */
static const struct explore_term *value_of(const struct explore_accessors *accessors,
                                           const struct explore_accessor *accessor, int column) {
    const struct explore_term *value = NULL;
    for (size_t i = 0; i < accessor->count; i++) {
        const struct explore_access *access = &accessor->items[i];
        const struct explore_term *own = explore_terms_find(&access->values, column);
        /* Only the accesses of the widest kind define the group. If there are scans, for example, a write need not
         * name the column. */
        if (own == NULL && access->kind < accessors->widest_kind) {
            continue;
        }
        bool differs = value != NULL && !explore_terms_have(accessors->draft, &access->values, value);
        if (own == NULL || own->is_list || differs) {
            return NULL;
        }
        value = own;
    }

    /* The lock's name uses the value, so its variables must be set before the lock is taken. */
    bool is_known =
        value != NULL && explore_term_is_known(accessors->draft, accessor->last, value, latest_place(accessor));
    return is_known ? value : NULL;
}

static bool has_values(const struct explore_accessors *accessors, const struct explore_accessor *accessor,
                       const struct sql_numbers *columns) {
    for (size_t i = 0; i < columns->count; i++) {
        if (value_of(accessors, accessor, columns->items[i]) == NULL) {
            return false;
        }
    }
    return true;
}

/* Whether each transaction that reads stays within one group. The search shows whether the others need the lock. */
static bool forms_groups(const struct explore_accessors *accessors, const struct sql_numbers *columns) {
    for (size_t i = 0; i < accessors->count; i++) {
        const struct explore_accessor *accessor = &accessors->items[i];
        for (size_t k = 0; k < accessor->count; k++) {
            if (accessor->items[k].kind == accessors->widest_kind && !has_values(accessors, accessor, columns)) {
                return false;
            }
        }
    }
    return true;
}

/* The lock comes first if it can, because an earlier read may fix the snapshot. */
static const struct explore_statement *place_of(const struct explore_accessors *accessors,
                                                const struct explore_accessor *accessor,
                                                const struct sql_numbers *columns) {
    for (size_t i = 0; i < columns->count; i++) {
        const struct explore_term *value = value_of(accessors, accessor, columns->items[i]);
        if (!explore_term_is_known(accessors->draft, accessor->last, value, accessor->block->first)) {
            return latest_place(accessor);
        }
    }
    return accessor->block->first;
}

static const char *words_of(const struct explore_accessors *accessors, const struct explore_accessor *accessor,
                            int column) {
    const struct explore_term *value = value_of(accessors, accessor, column);
    return explore_draft_words(accessors->draft, value->value, value->to);
}

/* ---- The parent row ---- */

static void lock_parent(const struct explore_accessors *accessors, const struct explore_accessor *accessor,
                        const struct sql_reference *reference, struct explore_edits *edits) {
    struct explore_draft *draft = accessors->draft;
    const char *columns = NULL, *where = NULL;
    for (size_t i = 0; i < reference->columns.count; i++) {
        const char *name = explore_draft_column(draft, reference->parent, reference->parent_columns.items[i]);
        const char *value = words_of(accessors, accessor, reference->columns.items[i]);
        columns = explore_draft_join(draft, columns, ", ", name);
        where = explore_draft_join(draft, where, " AND ", explore_draft_join(draft, name, " = ", value));
    }

    explore_edits_wrap(draft, edits, accessor->block);
    explore_edits_insert(draft, edits, place_of(accessors, accessor, &reference->columns), EXPLORE_SPOT_LOCK,
                         explore_candidate_lock_select(draft, accessor->block, reference->parent, columns, where));
}

static void propose_parent(const struct explore_accessors *accessors, const struct sql_reference *reference,
                           struct explore_candidates *out) {
    if (!forms_groups(accessors, &reference->columns)) {
        return;
    }

    struct explore_candidate candidate = {.kinds = EXPLORE_CURE_PRELOCK};
    candidate.title =
        explore_draft_format(accessors->draft, "lock the parent row in %s first", reference->parent->name);
    for (size_t i = 0; i < accessors->count; i++) {
        if (has_values(accessors, &accessors->items[i], &reference->columns)) {
            lock_parent(accessors, &accessors->items[i], reference, &candidate.edits);
        }
    }
    explore_candidates_add(accessors->draft, out, candidate);
}

void explore_candidate_parents(struct explore_draft *draft, struct explore_candidates *out) {
    for (const struct sql_relation **relation = draft->relations; *relation != NULL; relation++) {
        struct explore_accessors accessors;
        if (draft->dialect == SQL_SQLITE || !find_accessors(draft, *relation, &accessors)) {
            continue;
        }
        for (size_t i = 0; i < (*relation)->parents.count; i++) {
            propose_parent(&accessors, (*relation)->parents.items[i], out);
        }
    }
}

/* ---- Advisory locks ---- */

/* Equal values must give equal names. That rules out 1.0 and 1.00. */
static bool can_name_lock(const struct explore_draft *draft, const struct sql_type *type) {
    bool is_padded = draft->dialect == SQL_POSTGRES && type->is_fixed;
    return type->kind == SQL_INTEGER || (type->kind == SQL_TEXT && !is_padded);
}

static bool is_collated(const struct explore_accessors *accessors, int column) {
    return sql_is_innodb(accessors->draft->dialect) && accessors->relation->columns.items[column].type.kind == SQL_TEXT;
}

static bool is_indexed(const struct sql_relation *relation, int column) {
    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        for (size_t k = 0; k < index->declared; k++) {
            if (index->columns.items[k] == column) {
                return true;
            }
        }
    }
    return false;
}

/* Whether all transactions that give the column a value give it the same one, without a variable. */
static bool is_constant(const struct explore_accessors *accessors, int column) {
    const char *first = NULL;
    for (size_t i = 0; i < accessors->count; i++) {
        const struct explore_term *value = value_of(accessors, &accessors->items[i], column);
        if (value == NULL) {
            continue;
        }
        for (const struct sql_token *token = value->value; token < value->to; token++) {
            if (token->kind == SQL_TOKEN_VARIABLE) {
                return false;
            }
        }

        const char *words = words_of(accessors, &accessors->items[i], column);
        if (first != NULL && strcmp(first, words) != 0) {
            return false;
        }
        first = words;
    }
    return true;
}

static bool are_constant(const struct explore_accessors *accessors, const struct sql_numbers *columns) {
    for (size_t i = 0; i < columns->count; i++) {
        if (!is_constant(accessors, columns->items[i])) {
            return false;
        }
    }
    return true;
}

static bool has_unknown_key(const struct explore_accessors *accessors) {
    for (size_t i = 0; i < accessors->count; i++) {
        for (size_t k = 0; k < accessors->items[i].count; k++) {
            const struct explore_access *access = &accessors->items[i].items[k];
            if (access->kind == accessors->widest_kind && access->has_unknown_key) {
                return true;
            }
        }
    }
    return false;
}

/* If an index finds the group, its columns name the lock. The other tests are filters, such as `live = 1`. */
static struct sql_numbers find_group_columns(const struct explore_accessors *accessors) {
    const struct sql_relation *relation = accessors->relation;
    struct sql_numbers indexed = {0}, others = {0};
    bool uses_index = false;
    for (size_t i = 0; i < relation->shown.count; i++) {
        int column = relation->shown.items[i];
        if (!forms_groups(accessors, &(struct sql_numbers){.items = &column, .count = 1})) {
            continue;
        }

        struct sql_numbers *columns = &others;
        if (is_indexed(relation, column)) {
            uses_index = true;
            columns = &indexed;
        }
        if (columns->count < LOCK_COLUMNS_MAX &&
            can_name_lock(accessors->draft, &relation->columns.items[column].type)) {
            sql_push(&accessors->draft->arena, columns, column);
        }
    }

    /* An index on a filter must not turn the name into a constant. */
    bool indexes_filter = indexed.count > 0 && are_constant(accessors, &indexed) && !are_constant(accessors, &others);
    return uses_index && !indexes_filter ? indexed : others;
}

/* Makes the transaction lock the name of its group, such as concat('riders/', :van). */
static void add_advisory_lock(const struct explore_accessors *accessors, const struct explore_accessor *accessor,
                              const struct sql_numbers *columns, struct explore_edits *edits) {
    struct explore_draft *draft = accessors->draft;
    const char *table = explore_candidate_plain_name(draft, accessors->relation->name, LOCK_NAME_BYTES);
    const char *values = NULL;
    for (size_t i = 0; i < columns->count; i++) {
        const char *value = words_of(accessors, accessor, columns->items[i]);
        if (is_collated(accessors, columns->items[i])) { /* 'a' may equal 'A ', and a text may be too long for a name */
            value = explore_draft_format(draft, "left(md5(lower(rtrim(%s))), %d)", value, LOCK_NAME_BYTES);
        }
        values = explore_draft_join(draft, values, ", '/', ", value);
    }
    const char *name = explore_draft_format(draft, "'%s'", table);
    if (values != NULL) {
        name = explore_draft_format(draft, "concat('%s/', %s)", table, values);
    }

    const struct explore_statement *place = place_of(accessors, accessor, columns);
    if (draft->dialect == SQL_POSTGRES) {
        /* This lock ends with its transaction, so the block must be one transaction. */
        explore_edits_wrap(draft, edits, accessor->block);
        explore_edits_insert(draft, edits, place, EXPLORE_SPOT_LOCK,
                             explore_draft_format(draft, "SELECT pg_advisory_xact_lock(hashtext(%s))", name));
        return;
    }
    explore_edits_insert(draft, edits, place, EXPLORE_SPOT_LOCK,
                         explore_draft_format(draft, "SELECT GET_LOCK(%s, %d)", name, GET_LOCK_TIMEOUT_S));
    explore_edits_insert(draft, edits, accessor->last, EXPLORE_SPOT_BEHIND,
                         explore_draft_format(draft, "SELECT RELEASE_LOCK(%s)", name));
}

/* Without columns, the whole table is one group. */
static void propose_advisory(const struct explore_accessors *accessors, const struct sql_numbers *columns,
                             struct explore_candidates *out) {
    struct explore_draft *draft = accessors->draft;
    const struct sql_relation *relation = accessors->relation;
    if (draft->dialect != SQL_POSTGRES && !sql_is_innodb(draft->dialect)) {
        return;
    }

    struct explore_candidate candidate = {.kinds = EXPLORE_CURE_ADVISORY_LOCK};
    const char *names = NULL;
    for (size_t i = 0; i < columns->count; i++) {
        names = explore_draft_join(draft, names, " and ", relation->columns.items[columns->items[i]].name);
    }
    if (names != NULL) {
        candidate.title = explore_draft_format(draft, "take an advisory lock for each %s of %s", names, relation->name);
    } else {
        candidate.title = explore_draft_format(draft, "take one advisory lock for all of %s", relation->name);
    }

    candidate.advice = "The lock stops only code that takes it too.";
    if (sql_is_innodb(draft->dialect)) {
        explore_candidate_advise(draft, &candidate,
                                 "Go on only if GET_LOCK returns 1, and release the lock after an error too.");
    }
    for (size_t i = 0; i < columns->count; i++) {
        if (is_collated(accessors, columns->items[i])) {
            explore_candidate_advise(draft, &candidate,
                                     "If the collation ignores accents, remove them from the lock's name.");
        }
    }

    for (size_t i = 0; i < accessors->count; i++) {
        if (has_values(accessors, &accessors->items[i], columns)) {
            add_advisory_lock(accessors, &accessors->items[i], columns, &candidate.edits);
        }
    }
    explore_candidates_add(draft, out, candidate);
}

void explore_candidate_advisory_groups(struct explore_draft *draft, struct explore_candidates *out) {
    for (const struct sql_relation **relation = draft->relations; *relation != NULL; relation++) {
        struct explore_accessors accessors;
        if (!find_accessors(draft, *relation, &accessors)) {
            continue;
        }

        /* If a join hides the key, the lock would be named by constant filters, and so would block every group. */
        struct sql_numbers columns = find_group_columns(&accessors);
        if (!has_unknown_key(&accessors) || !are_constant(&accessors, &columns)) {
            propose_advisory(&accessors, &columns, out);
        }
    }
}

void explore_candidate_advisory_tables(struct explore_draft *draft, struct explore_candidates *out) {
    for (const struct sql_relation **relation = draft->relations; *relation != NULL; relation++) {
        struct explore_accessors accessors;
        if (find_accessors(draft, *relation, &accessors)) {
            propose_advisory(&accessors, &(struct sql_numbers){0}, out);
        }
    }
}
