/* explore_candidate_table.c - locks on whole tables, and on SQLite's whole database. */
#include "sim/explore/cure/explore_candidate.h"

#include <sys/param.h>

/* Whether a change of the statement locks rows of the table through a foreign key, to change or to check them. */
static bool locks_through_key(const struct explore_draft *draft, const struct explore_statement *statement,
                              const struct sql_relation *relation) {
    for (size_t i = 0; i < relation->children.count; i++) {
        if (explore_statement_changes(draft, statement, relation->children.items[i]->child)) {
            return true;
        }
    }
    for (size_t i = 0; i < relation->parents.count; i++) {
        const struct sql_relation *parent = relation->parents.items[i]->parent;
        if (explore_statement_changes(draft, statement, parent) ||
            explore_statement_cascades(draft, statement, parent)) {
            return true;
        }
    }
    return false;
}

/* The tables that a candidate may lock, in the order of their locks. */
struct explore_tables {
    SQL_LIST(const struct sql_relation *);
    bool follows_keys; /* a table that a foreign key reaches counts as written */
};

static enum explore_use block_use(struct explore_draft *draft, const struct explore_block *block,
                                  const struct sql_relation *relation, bool follows_keys) {
    enum explore_use strongest = EXPLORE_USE_NONE;
    for (const struct explore_statement *statement = block->first; statement <= block->last; statement++) {
        enum explore_use use = explore_statement_use(draft, statement, relation);
        if (follows_keys && use < EXPLORE_USE_WRITE && locks_through_key(draft, statement, relation)) {
            use = EXPLORE_USE_WRITE;
        }
        strongest = MAX(strongest, use);
    }
    return strongest;
}

/* Starts the block with a LOCK TABLE of the tables that it uses. Tables that no session changes need no lock. */
static void lock_in_postgres(struct explore_draft *draft, const struct explore_block *block,
                             const struct explore_tables *all, struct explore_edits *edits) {
    const char *tables = NULL;
    const char *mode = block->writes ? "EXCLUSIVE" : "SHARE";
    for (size_t k = 0; k < all->count; k++) {
        const struct sql_relation *relation = all->items[k];
        enum explore_use use = block_use(draft, block, relation, all->follows_keys);
        bool is_changed = false;
        for (size_t i = 0; i < draft->blocks.count; i++) {
            enum explore_use other = block_use(draft, &draft->blocks.items[i], relation, all->follows_keys);
            if (other == EXPLORE_USE_WRITE || other == EXPLORE_USE_DDL) {
                is_changed = true;
            }
        }
        if (use != EXPLORE_USE_NONE && is_changed) {
            tables = explore_draft_join(draft, tables, ", ", explore_draft_table(draft, relation));
            if (use == EXPLORE_USE_DDL) {
                mode = "ACCESS EXCLUSIVE";
            }
        }
    }

    if (tables != NULL) {
        explore_edits_wrap(draft, edits, block);
        explore_edits_insert(draft, edits, block->first, EXPLORE_SPOT_LOCK,
                             explore_draft_format(draft, "LOCK TABLE %s IN %s MODE", tables, mode));
    }
}

/* BEGIN would release the locks, so the transaction turns autocommit off instead (MySQL's manual, "LOCK TABLES and
 * UNLOCK TABLES Statements"). */
static void lock_in_innodb(struct explore_draft *draft, const struct explore_block *block,
                           const struct explore_tables *all, struct explore_edits *edits) {
    const char *tables = NULL;
    for (size_t k = 0; k < all->count; k++) {
        const struct sql_relation *relation = all->items[k];
        enum explore_use use = block_use(draft, block, relation, all->follows_keys);
        if (use != EXPLORE_USE_NONE) {
            tables = explore_draft_join(draft, tables, ", ", explore_draft_table(draft, relation));
            tables = explore_draft_join(draft, tables, " ", use == EXPLORE_USE_READ ? "READ" : "WRITE");
        }
    }
    if (tables == NULL) {
        return;
    }

    explore_edits_insert(draft, edits, block->first, EXPLORE_SPOT_LOCK,
                         explore_draft_join(draft, "LOCK TABLES", " ", tables));
    explore_edits_insert(draft, edits, block->last, EXPLORE_SPOT_BEHIND, "UNLOCK TABLES");
    if (block->begin != NULL) {
        explore_edits_replace(draft, edits, block->begin, block->begin->tokens, block->begin->stop,
                              "SET autocommit = 0");
        explore_edits_insert(draft, edits, block->last, EXPLORE_SPOT_BEHIND, "SET autocommit = 1");
    }
}

/* The savepoint stays if a ROLLBACK TO may need it. */
static void replace_savepoint(struct explore_draft *draft, const struct explore_block *block,
                              struct explore_edits *edits) {
    const struct explore_statement *begin = block->begin, *last = block->last;
    bool is_released = last->parsed->command == SQL_RELEASE;
    bool stays = !is_released;
    for (const struct explore_statement *statement = block->first; statement < last; statement++) {
        stays |= statement->parsed->command == SQL_ROLLBACK_TO;
    }

    if (stays) {
        explore_edits_insert(draft, edits, begin, EXPLORE_SPOT_BEGIN, "BEGIN IMMEDIATE");
    } else {
        explore_edits_replace(draft, edits, begin, begin->tokens, begin->stop, "BEGIN IMMEDIATE");
    }
    if (is_released) {
        explore_edits_replace(draft, edits, last, last->tokens, last->stop, "COMMIT");
    }
}

static void begin_immediate(struct explore_draft *draft, const struct explore_block *block,
                            struct explore_edits *edits) {
    const struct explore_statement *begin = block->begin;
    if (begin != NULL && begin->parsed->command == SQL_SAVEPOINT) {
        replace_savepoint(draft, block, edits);
    } else if (begin != NULL && !begin->parsed->traits.immediate && !begin->parsed->traits.exclusive) {
        explore_edits_replace(draft, edits, begin, begin->tokens, begin->stop, "BEGIN IMMEDIATE");
    } else if (block->late_begin != NULL) {
        explore_edits_wrap(draft, edits, block);
    } else if (block->is_autocommit && block->queries > 1) {
        explore_edits_insert(draft, edits, block->first, EXPLORE_SPOT_BEGIN, "BEGIN IMMEDIATE");
        explore_edits_insert(draft, edits, block->last, EXPLORE_SPOT_COMMIT, "COMMIT");
    }
}

static bool sets_timeout(const struct sql_statements *statements, int session) {
    for (size_t i = 0; i < statements->count; i++) {
        const struct sql_statement *parsed = statements->items[i];
        if (parsed->session == session && parsed->command == SQL_SETTING &&
            sql_same_name(parsed->name, "busy_timeout")) {
            return true;
        }
    }
    return false;
}

/* Without a busy_timeout, a statement of SQLite fails instead of waiting. */
static void add_timeouts(struct explore_draft *draft, struct explore_edits *edits) {
    if (sets_timeout(&draft->script.setup, /*session=*/-1)) {
        return;
    }
    for (int i = 0; i < (int)draft->script.sessions.count; i++) {
        if (draft->sessions[i].first < draft->sessions[i].end && !sets_timeout(&draft->script.steps, i)) {
            explore_edits_insert(draft, edits, draft->sessions[i].first, EXPLORE_SPOT_SETTING,
                                 "PRAGMA busy_timeout = 5000");
        }
    }
}

void explore_candidate_immediate(struct explore_draft *draft, struct explore_candidates *out) {
    struct explore_candidate candidate = {.kinds = EXPLORE_CURE_IMMEDIATE,
                                          .title = "start the writers with BEGIN IMMEDIATE"};
    if (draft->dialect != SQL_SQLITE) {
        return;
    }
    for (size_t i = 0; i < draft->blocks.count; i++) {
        bool reads_before_writer = draft->blocks.items[i].late_begin != NULL;
        if (draft->blocks.items[i].writes || reads_before_writer) {
            begin_immediate(draft, &draft->blocks.items[i], &candidate.edits);
        }
    }
    explore_candidates_add(draft, out, candidate);

    struct explore_candidate with_timeout = {.kinds = candidate.kinds, .title = "set a busy_timeout"};
    if (candidate.edits.count > 0) {
        with_timeout.title = explore_draft_join(draft, candidate.title, ", and ", with_timeout.title);
    }
    explore_edits_add_all(draft, &with_timeout.edits, &candidate.edits);
    add_timeouts(draft, &with_timeout.edits);
    explore_candidates_add(draft, out, with_timeout);
}

static void propose_locks(struct explore_draft *draft, const struct explore_tables *all, bool has_readers,
                          struct explore_candidates *out) {
    struct explore_candidate candidate = {.kinds = EXPLORE_CURE_LOCK_TABLES,
                                          .is_speculative = has_readers || all->follows_keys};
    candidate.title = has_readers ? "lock the tables first, in a fixed order, also to read them"
                                  : "lock the tables first, in a fixed order";
    for (size_t i = 0; i < draft->blocks.count; i++) {
        const struct explore_block *block = &draft->blocks.items[i];
        if (!block->writes && !has_readers) {
            continue;
        }
        if (draft->dialect == SQL_POSTGRES) {
            lock_in_postgres(draft, block, all, &candidate.edits);
        } else if (sql_is_innodb(draft->dialect)) {
            lock_in_innodb(draft, block, all, &candidate.edits);
        }
    }
    explore_candidates_add(draft, out, candidate);
}

void explore_candidate_tables(struct explore_draft *draft, struct explore_candidates *out) {
    struct explore_tables named = {0};
    for (const struct sql_relation **relation = draft->relations; *relation != NULL; relation++) {
        sql_push(&draft->arena, &named, *relation);
    }
    propose_locks(draft, &named, /*has_readers=*/false, out);
    propose_locks(draft, &named, /*has_readers=*/true, out);

    struct explore_tables reached = {.follows_keys = true};
    for (size_t i = 0; i < draft->schema->relations.count; i++) {
        sql_push(&draft->arena, &reached, draft->schema->relations.items[i]);
    }
    propose_locks(draft, &reached, /*has_readers=*/false, out);
    propose_locks(draft, &reached, /*has_readers=*/true, out);
}
