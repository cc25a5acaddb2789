/* explore_remedy_table.c - an index in place of a scan of the whole table, and locks on whole tables. */
#include <ctype.h>
#include <string.h>

#include "sim/base/text/encoding.h"
#include "sim/explore/cure/explore_remedy.h"
#include "sim/sql/compile/sql_plan.h"
#include "sim/sql/define/sql_define.h"
#include "sim/sql/read/sql_grammar.h"

/* ---- Indexes ---- */

enum { INDEXED_TEXT_MAX = 768 }; /* characters: InnoDB's longest key with utf8mb4 */

/* The column of the loop's table that the condition compares with other values, or NULL. */
static const struct sql_column *compared_column(const struct explore_draft *draft, const struct sql_loop *loop,
                                                const struct sql_expr *condition, bool is_range) {
    enum sql_operator op = condition->op;
    bool fits = is_range ? op >= SQL_LT && op <= SQL_GE : op == SQL_EQ || op == SQL_IN || op == SQL_IS_NULL;
    const struct sql_column *column = NULL;
    for (size_t i = 0; fits && i < condition->args.count; i++) {
        const struct sql_expr *argument = condition->args.items[i];
        if (argument->op == SQL_REGISTER && argument->source == loop->source && column == NULL) {
            column = &loop->source->relation->columns.items[argument->column];
        } else {
            fits = (argument->uses & loop->source->bit) == 0;
        }
    }
    if (!fits || column == NULL || column->is_internal || column->type.kind == SQL_OPAQUE) {
        return NULL;
    }
    bool is_long =
        column->type.kind == SQL_TEXT && (column->type.length == 0 || column->type.length > INDEXED_TEXT_MAX);
    return is_long && (sql_is_innodb(draft->dialect) || draft->dialect == SQL_SQLSERVER) ? NULL : column;
}

/* A short name that needs no quotes. */
static const char *plain_name(struct explore_draft *draft, const char *words) {
    enum { NAME_BYTES = 50 };
    char *name = sql_arena_string(&draft->arena, words, encoding_prefix_length(words, strlen(words), NAME_BYTES));
    for (char *at = name; *at != '\0';) {
        size_t letter = encoding_letter_length(at, strlen(at));
        if (letter == 0 && !(at == name ? isalpha((unsigned char)*at) : isalnum((unsigned char)*at))) {
            *at = '_';
        }
        at += letter > 0 ? letter : 1;
    }
    return name;
}

/* The index has the columns of the equalities, and then one with a range. */
static void propose_index(struct explore_draft *draft, const struct sql_loop *loop, const struct explore_part *last_ddl,
                          struct explore_remedy *all, struct explore_remedies *out) {
    const struct sql_relation *relation = loop->source->relation;
    const char *columns = NULL, *name = relation->name;
    bool *is_used = sql_arena_new(&draft->arena, relation->columns.count, sizeof(bool));
    for (size_t i = 0, count = loop->filters.count; i < 2 * count; i++) {
        bool is_range = i >= count;
        const struct sql_column *column =
            compared_column(draft, loop, loop->filters.items[is_range ? i - count : i], is_range);
        if (column != NULL && !is_used[column - relation->columns.items]) {
            is_used[column - relation->columns.items] = true;
            columns = explore_draft_join(draft, columns, ", ", explore_draft_name(draft, column->name));
            name = explore_draft_join(draft, name, "_", column->name);
            if (is_range) {
                break;
            }
        }
    }
    if (columns != NULL) {
        const char *on = explore_draft_format(draft, "%s (%s)", explore_draft_table(draft, relation), columns);
        const char *create = explore_draft_format(draft, "CREATE INDEX %s_idx ON %s", plain_name(draft, name), on);
        struct explore_remedy one = {.kind = EXPLORE_REMEDY_INDEX,
                                     .title = explore_draft_format(draft, "add an index on %s", on),
                                     .is_long_shot = true};
        size_t known = all->edits.count;
        explore_edits_insert(draft, &one.edits, last_ddl, EXPLORE_SPOT_BEHIND, create);
        explore_edits_insert(draft, &all->edits, last_ddl, EXPLORE_SPOT_BEHIND, create);
        all->title = known == all->edits.count ? all->title
                     : known == 0              ? one.title
                                               : explore_draft_join(draft, all->title, " and on ", on);
        explore_remedies_add(draft, out, one);
    }
}

void explore_remedy_indexes(struct explore_draft *draft, struct explore_remedies *out) {
    /* Elsewhere a scan locks no row that it only passes, so an index seldom helps. */
    bool scans_lock = sql_is_innodb(draft->dialect) || draft->dialect == SQL_SQLSERVER;
    struct explore_remedy all = {.kind = EXPLORE_REMEDY_INDEX, .is_long_shot = !scans_lock};
    const struct explore_part *last_ddl = NULL;
    for (size_t i = 0; i < draft->parts.count && draft->dialect != SQL_SQLITE; i++) {
        const struct explore_part *part = &draft->parts.items[i];
        last_ddl = part->statement->session < 0 ? part : last_ddl;
        for (size_t k = 0; last_ddl != NULL && part->program != NULL && k < part->program->loops.count; k++) {
            const struct sql_loop *loop = part->program->loops.items[k];
            if (loop->source->relation != NULL && (loop->way == SQL_BY_ALL || loop->way == SQL_BY_ORDER)) {
                propose_index(draft, loop, last_ddl, &all, out);
            }
        }
    }
    explore_remedies_add(draft, out, all);
}

/* ---- Table locks ---- */

enum explore_use { EXPLORE_USE_NONE, EXPLORE_USE_READ, EXPLORE_USE_WRITE, EXPLORE_USE_DDL };

static enum explore_use use_of(const struct explore_draft *draft, const struct explore_part *part,
                               const struct sql_relation *relation) {
    const struct sql_statement *statement = part->statement;
    enum explore_use use = EXPLORE_USE_NONE;
    for (size_t i = 0; i < part->uses.count; i++) {
        const struct sql_table_use *named = &part->uses.items[i];
        if (explore_draft_relation(draft, named->source) == relation && use != EXPLORE_USE_WRITE) {
            use = named->mode == TABLE_RX || named->strength > SQL_FOR_SHARE ? EXPLORE_USE_WRITE : EXPLORE_USE_READ;
        }
    }
    for (size_t i = 0; statement->command == SQL_TRUNCATE && i < statement->tables.count; i++) {
        use = sql_same_name(statement->tables.items[i].name, relation->name) ? EXPLORE_USE_DDL : use;
    }
    bool defines = statement->command == SQL_DEFINE && sql_define_target(draft->schema, statement) == relation;
    return defines ? EXPLORE_USE_DDL : use;
}

static enum explore_use block_use(const struct explore_draft *draft, const struct explore_block *block,
                                  const struct sql_relation *relation) {
    enum explore_use most = EXPLORE_USE_NONE;
    for (const struct explore_part *part = block->first; part <= block->last; part++) {
        enum explore_use use = use_of(draft, part, relation);
        most = use > most ? use : most;
    }
    return most;
}

/* Tables that no session changes need no lock. */
static void lock_in_postgres(struct explore_draft *draft, const struct explore_block *block,
                             struct explore_edits *edits) {
    const char *tables = NULL, *mode = block->writes ? "EXCLUSIVE" : "SHARE";
    for (const struct sql_relation **relation = explore_remedy_relations(draft); *relation != NULL; relation++) {
        enum explore_use use = block_use(draft, block, *relation);
        bool is_changed = false;
        for (size_t i = 0; i < draft->blocks.count; i++) {
            is_changed |= block_use(draft, &draft->blocks.items[i], *relation) > EXPLORE_USE_READ;
        }
        if (use != EXPLORE_USE_NONE && is_changed) {
            tables = explore_draft_join(draft, tables, ", ", explore_draft_table(draft, *relation));
            mode = use == EXPLORE_USE_DDL ? "ACCESS EXCLUSIVE" : mode;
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
                           struct explore_edits *edits) {
    const char *tables = NULL;
    for (const struct sql_relation **relation = explore_remedy_relations(draft); *relation != NULL; relation++) {
        enum explore_use use = block_use(draft, block, *relation);
        if (use != EXPLORE_USE_NONE) {
            tables = explore_draft_join(draft, tables, ", ", explore_draft_table(draft, *relation));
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

static void begin_immediate(struct explore_draft *draft, const struct explore_block *block,
                            struct explore_edits *edits) {
    const struct explore_part *begin = block->begin;
    if (begin != NULL && !begin->statement->traits.immediate && !begin->statement->traits.exclusive) {
        explore_edits_replace(draft, edits, begin, begin->tokens, begin->stop, "BEGIN IMMEDIATE");
    } else if (block->is_loose && block->queries > 1) {
        explore_edits_insert(draft, edits, block->first, EXPLORE_SPOT_BEGIN, "BEGIN IMMEDIATE");
        explore_edits_insert(draft, edits, block->last, EXPLORE_SPOT_COMMIT, "COMMIT");
    }
}

/* Without a busy_timeout, a statement of SQLite fails instead of waiting. */
static bool add_timeouts(struct explore_draft *draft, struct explore_edits *edits) {
    size_t before = edits->count;
    for (int session = 0; session < (int)draft->script.sessions.count; session++) {
        const struct explore_part *first = NULL;
        bool has_timeout = false;
        for (size_t i = 0; i < draft->parts.count; i++) {
            const struct sql_statement *statement = draft->parts.items[i].statement;
            if (statement->session == session) {
                first = first != NULL ? first : &draft->parts.items[i];
                has_timeout |= statement->command == SQL_SETTING && sql_same_name(statement->name, "busy_timeout");
            }
        }
        if (first != NULL && !has_timeout) {
            explore_edits_insert(draft, edits, first, EXPLORE_SPOT_SETTING, "PRAGMA busy_timeout = 5000");
        }
    }
    return edits->count > before;
}

/* With `is_wide`, the readers lock too. In SQLite, all sessions then wait for locks. */
static void propose_locks(struct explore_draft *draft, bool is_wide, struct explore_remedies *out) {
    struct explore_remedy remedy = {.kind = EXPLORE_REMEDY_TABLES, .is_long_shot = is_wide};
    remedy.title = is_wide ? "lock the tables first, in a fixed order, also to read them"
                           : "lock the tables first, in a fixed order";
    for (size_t i = 0; i < draft->blocks.count; i++) {
        const struct explore_block *block = &draft->blocks.items[i];
        if (draft->dialect == SQL_POSTGRES && (block->writes || is_wide)) {
            lock_in_postgres(draft, block, &remedy.edits);
        } else if (sql_is_innodb(draft->dialect) && (block->writes || is_wide)) {
            lock_in_innodb(draft, block, &remedy.edits);
        } else if (draft->dialect == SQL_SQLITE && block->writes) {
            begin_immediate(draft, block, &remedy.edits);
            remedy.title = "start the writers with BEGIN IMMEDIATE";
        }
    }
    if (draft->dialect == SQL_SQLITE && is_wide) {
        const char *title = remedy.edits.count > 0 ? remedy.title : NULL;
        remedy.title = add_timeouts(draft, &remedy.edits)
                           ? explore_draft_join(draft, title, ", and ", "set a busy_timeout")
                           : remedy.title;
    }
    explore_remedies_add(draft, out, remedy);
}

void explore_remedy_tables(struct explore_draft *draft, struct explore_remedies *out) {
    propose_locks(draft, false, out);
    propose_locks(draft, true, out);
}
