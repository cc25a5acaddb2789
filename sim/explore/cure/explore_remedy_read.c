/* explore_remedy_read.c - FOR UPDATE on reads, and SKIP LOCKED on claims.
 *
 * The reads are locked in groups: those that differ only in their values, those of one table, and all. */
#include "sim/explore/cure/explore_remedy.h"
#include "sim/sql/compile/sql_bind.h"
#include "sim/sql/compile/sql_plan.h"
#include "sim/sql/compile/sql_select.h"
#include "sim/sql/read/sql_grammar.h"

/* A SELECT whose first source is a table. It may be a subquery. */
struct explore_read {
    const struct explore_block *block;
    const struct explore_part *part;
    const struct sql_query *query;
    const struct sql_relation *relation;
};

struct explore_reads {
    SQL_LIST(struct explore_read);
    struct explore_draft *draft;
    struct explore_read at; /* the block and the part that are being searched */
};

static void find_in_query(struct explore_reads *reads, const struct sql_query *query);

static void find_in_expr(void *context, struct sql_expr *expr) {
    for (size_t i = 0; i < expr->args.count; i++) {
        find_in_expr(context, expr->args.items[i]);
    }
    find_in_query(context, expr->query);
}

/* It skips the parts of a UNION, which cannot be locked. */
static void find_in_query(struct explore_reads *reads, const struct sql_query *query) {
    if (query == NULL) {
        return;
    }
    struct explore_read read = reads->at;
    read.query = query;
    if (query->verb == SQL_SELECT && query->sources.count > 0 &&
        (read.relation = explore_draft_relation(reads->draft, query->sources.items[0])) != NULL) {
        sql_push(&reads->draft->arena, reads, read);
    }
    for (size_t i = 0; i < query->with.count; i++) {
        find_in_query(reads, query->with.items[i].query);
    }
    for (size_t i = 0; i < query->sources.count; i++) {
        find_in_query(reads, query->sources.items[i]->query);
    }
    find_in_query(reads, query->input);
    if (query->where != NULL) {
        find_in_expr(reads, query->where);
    }
    sql_query_walk(query, find_in_expr, reads);
}

static bool has_aggregate(const struct sql_expr *expr) {
    struct sql_expr call = *expr; /* the test changes it */
    bool found = expr->op == SQL_FUNCTION && sql_group_knows(SQL_STANDARD, &call);
    for (size_t i = 0; i < expr->args.count && !found; i++) {
        found = has_aggregate(expr->args.items[i]);
    }
    return found;
}

static bool groups(const struct sql_query *query) {
    bool found = query->distinct || query->group.count > 0 || query->having != NULL;
    for (size_t i = 0; i < query->items.count && !found; i++) {
        found = has_aggregate(query->items.items[i].expr);
    }
    return found;
}

/* ---- One read ---- */

/* Whether the product accepts a locking clause on the query itself. */
static bool takes_clause(const struct explore_draft *draft, const struct explore_read *read) {
    if (draft->dialect == SQL_ORACLE && (read->query != read->part->statement->query || read->query->limit != NULL)) {
        return false;
    }
    return sql_is_innodb(draft->dialect) || draft->dialect == SQL_SQLSERVER || !groups(read->query);
}

/* Locks the rows in a statement of its own before the read. */
static void lock_before(struct explore_draft *draft, const struct explore_read *read, struct explore_edits *edits) {
    const struct sql_source *source = read->query->sources.items[0];
    const struct sql_token *where = explore_token_find(explore_part_token(read->part, source->place), "where");
    const char *condition =
        read->query->where != NULL ? explore_draft_words(draft, where + 1, explore_clause_end(where)) : NULL;
    explore_edits_insert(
        draft, edits, read->part, EXPLORE_SPOT_BEFORE,
        explore_remedy_lock(draft, read->relation, explore_remedy_from(draft, source), condition, false));
}

static void add_hint(struct explore_draft *draft, const struct explore_read *read, bool skips,
                     struct explore_edits *edits) {
    const struct sql_token *at =
        explore_token_find(explore_part_token(read->part, read->query->sources.items[0]->place),
                           "with (|where|,|join|inner|left|cross|group by|order by");
    const char *hints = skips ? "UPDLOCK, READPAST" : "UPDLOCK";
    if (!sql_token_is(at, "with")) {
        explore_edits_replace(draft, edits, read->part, at, at, explore_draft_format(draft, "WITH (%s)", hints));
    } else if (read->query->sources.items[0]->strength != SQL_FOR_UPDATE || skips) {
        hints = read->query->sources.items[0]->strength == SQL_FOR_UPDATE ? "READPAST" : hints;
        explore_edits_replace(draft, edits, read->part, at + 1, at + 2, explore_draft_format(draft, "(%s, ", hints));
    }
}

static void add_clause(struct explore_draft *draft, const struct explore_read *read, bool skips,
                       struct explore_edits *edits) {
    const struct sql_query *query = read->query;
    const struct sql_token *start = explore_part_token(read->part, query->sources.items[0]->place);
    const struct sql_token *end = explore_token_find(start, "on conflict|on duplicate key|returning");
    const struct sql_token *old = explore_token_find(start, "for update|for no key|for share|for key share|lock in");
    size_t weak = sql_phrase_at(old, "for share|for key share|lock in share mode");
    if (weak > 0) {
        explore_edits_replace(draft, edits, read->part, old, old + weak, "FOR UPDATE");
    }
    if (query->locking.strength == SQL_UNLOCKED) {
        bool has_outer = false; /* PostgreSQL cannot lock the right side of a LEFT JOIN */
        for (size_t i = 0; i < query->sources.count; i++) {
            has_outer |= query->sources.items[i]->left && draft->dialect == SQL_POSTGRES;
        }
        const char *of = has_outer ? explore_draft_name(draft, query->sources.items[0]->alias) : "";
        explore_edits_replace(
            draft, edits, read->part, end, end,
            explore_draft_format(draft, "FOR UPDATE%s%s%s", has_outer ? " OF " : "", of, skips ? " SKIP LOCKED" : ""));
    } else if (skips) {
        end = explore_token_find(old, "limit|into|on conflict|on duplicate key|returning");
        explore_edits_replace(draft, edits, read->part, end, end, "SKIP LOCKED");
    }
}

static void lock_read(struct explore_draft *draft, const struct explore_read *read, bool skips,
                      struct explore_edits *edits) {
    size_t before = edits->count;
    bool has_clause = takes_clause(draft, read);
    if (draft->dialect == SQL_SQLSERVER) {
        add_hint(draft, read, skips, edits);
    } else if (has_clause) {
        add_clause(draft, read, skips, edits);
    } else if (read->query->sources.count == 1 && !skips && read->part->statement->command == SQL_QUERY) {
        lock_before(draft, read, edits);
    }
    if (edits->count > before && (read->block->queries > 1 || !has_clause)) {
        explore_edits_wrap(draft, edits, read->block);
    }
}

/* ---- Groups of reads ---- */

static bool are_alike(const struct explore_read *a, const struct explore_read *b) {
    const struct sql_token *x = explore_part_token(a->part, a->query->place);
    const struct sql_token *y = explore_part_token(b->part, b->query->place);
    for (; x < a->part->stop && y < b->part->stop; x++, y++) {
        if (!explore_tokens_are_alike(x, y)) {
            return false;
        }
    }
    return x == a->part->stop && y == b->part->stop;
}

/* Whether the read takes the first rows that it finds, and any others would do. */
static bool is_claim(const struct explore_read *read) {
    const struct sql_program *program = read->part->program;
    for (size_t i = 0; program != NULL && i < program->loops.count; i++) {
        const struct sql_loop *loop = program->loops.items[i];
        struct sql_place place = read->query->sources.items[0]->place;
        if (loop->way == SQL_BY_KEY && loop->source->place.line == place.line &&
            loop->source->place.column == place.column) {
            return false;
        }
    }
    return read->block->writes && read->query->limit != NULL && read->query->where != NULL && !groups(read->query) &&
           read->query->locking.patience == SQL_WAIT && read->query->sources.items[0]->patience == SQL_WAIT;
}

enum explore_group { EXPLORE_GROUP_CLAIMS, EXPLORE_GROUP_ALIKE, EXPLORE_GROUP_TABLE, EXPLORE_GROUP_ALL };

static bool belongs(enum explore_group group, const struct explore_read *model, const struct explore_read *read) {
    switch (group) {
    case EXPLORE_GROUP_CLAIMS: return read->relation == model->relation && is_claim(read);
    case EXPLORE_GROUP_ALIKE: return are_alike(model, read);
    case EXPLORE_GROUP_TABLE: return read->relation == model->relation && read->block->writes;
    default: return read->block->writes;
    }
}

static void propose(const struct explore_reads *reads, enum explore_group group, const struct explore_read *model,
                    struct explore_remedies *out) {
    struct explore_draft *draft = reads->draft;
    struct explore_remedy remedy = {.kind = EXPLORE_REMEDY_READ, .is_long_shot = group == EXPLORE_GROUP_ALIKE};
    bool skips = group == EXPLORE_GROUP_CLAIMS;
    for (size_t i = 0; i < reads->count; i++) {
        if (belongs(group, model, &reads->items[i])) {
            lock_read(draft, &reads->items[i], skips, &remedy.edits);
        }
    }
    const char *clause = draft->dialect == SQL_SQLSERVER ? (skips ? "UPDLOCK and READPAST" : "UPDLOCK")
                                                         : (skips ? "FOR UPDATE SKIP LOCKED" : "FOR UPDATE");
    remedy.title = explore_draft_format(draft, "%s %s with %s", skips ? "claim rows of" : "read",
                                        group == EXPLORE_GROUP_ALL ? "all tables" : model->relation->name, clause);
    if (group == EXPLORE_GROUP_ALIKE) {
        remedy.title =
            explore_draft_format(draft, "%s, as in line %u", remedy.title, (unsigned)model->query->place.line);
    }
    explore_remedies_add(draft, out, remedy);
}

void explore_remedy_reads(struct explore_draft *draft, struct explore_remedies *out) {
    struct explore_reads reads = {.draft = draft};
    for (size_t i = 0; i < draft->blocks.count && draft->dialect != SQL_SQLITE; i++) {
        const struct explore_block *block = reads.at.block = &draft->blocks.items[i];
        bool may_lock = block->begin == NULL || !block->begin->statement->traits.read_only;
        for (reads.at.part = block->first; may_lock && reads.at.part <= block->last; reads.at.part++) {
            find_in_query(&reads, reads.at.part->statement->query);
        }
    }
    for (int group = EXPLORE_GROUP_CLAIMS; group <= EXPLORE_GROUP_ALL; group++) {
        for (size_t i = 0; i < reads.count; i++) {
            propose(&reads, (enum explore_group)group, &reads.items[i], out);
        }
    }
}
