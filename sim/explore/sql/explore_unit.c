#include "sim/explore/sql/explore_unit.h"

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/sql/compile/sql_plan.h"
#include "sim/sql/read/sql_mention.h"

/* The bit of a result's first column. It also stands for a row count, and for the value of a condition. */
#define FIRST_ITEM UINT64_C(1)

/* ---- The columns of a table that a statement uses ---- */

static uint64_t columns_in(const struct sql_expr *expr, const struct sql_source *source) {
    uint64_t columns = 0;
    if (expr->op == SQL_REGISTER && expr->source == source) {
        columns = explore_unit_bit((size_t)expr->column);
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        columns |= columns_in(expr->args.items[i], source);
    }
    return columns;
}

/* How a statement searches one table. */
struct explore_search {
    bool happens, is_by_key, locks;
    uint64_t tested, used;
};

/* Sums up how the program's loops search one table: whether all go by key, whether any locks, and which columns they
 * test and use. */
static struct explore_search search_of(const struct sql_program *program, const struct sql_relation *relation) {
    struct explore_search search = {0};
    for (size_t i = 0; i < program->loops.count; i++) {
        const struct sql_loop *loop = program->loops.items[i];
        const struct sql_source *source = loop->source;
        if (source->relation != relation) {
            continue;
        }

        bool are_earlier_by_key = !search.happens || search.is_by_key;
        search.is_by_key = are_earlier_by_key && loop->way == SQL_BY_KEY;
        search.happens = true;
        search.locks |= source->strength == SQL_FOR_SHARE || sql_strength_is_exclusive(source->strength);

        for (size_t k = 0; k < loop->conditions.count; k++) {
            search.tested |= columns_in(loop->conditions.items[k], source);
        }
        if (program->query->limit != NULL) { /* the order then decides which rows are returned */
            for (size_t k = 0; k < program->query->order.count; k++) {
                search.tested |= columns_in(program->query->order.items[k].expr, source);
            }
        }

        for (size_t k = 0; k < relation->columns.count; k++) {
            if (source->is_read[k]) {
                search.used |= explore_unit_bit(k);
            }
        }
    }
    return search;
}

/* The columns of the result that are no plain columns of a table, such as count(*). */
static uint64_t computed_items(const struct sql_query *query) {
    uint64_t items = 0;
    for (size_t i = 0; i < query->items.count; i++) {
        const struct sql_expr *expr = query->items.items[i].expr;
        bool is_plain = expr->op == SQL_REGISTER && expr->source != NULL && expr->source->relation != NULL;
        if (!is_plain) {
            items |= explore_unit_bit(i);
        }
    }
    return items;
}

/* The columns of the result that come from these columns of the table. A computed one may come from any used column. */
static uint64_t items_from(const struct sql_program *read, const struct sql_relation *relation, uint64_t columns) {
    uint64_t items = 0;
    if ((search_of(read, relation).used & columns) != 0) {
        items = computed_items(read->query);
    }
    for (size_t i = 0; i < read->query->items.count; i++) {
        const struct sql_expr *expr = read->query->items.items[i].expr;
        if (expr->source != NULL && expr->source->relation == relation &&
            (columns_in(expr, expr->source) & columns) != 0) {
            items |= explore_unit_bit(i);
        }
    }
    return items;
}

/* The columns that a change sets. */
struct explore_change {
    uint64_t assigned;
    uint64_t constant; /* the columns whose new value does not depend on the old row */
    uint64_t inserted;
    uint64_t times; /* the table's timestamps. Their new values come from the clock, not from a read */
};

static struct explore_change change_of(const struct sql_query *query) {
    const struct sql_relation *relation = query->target->relation;
    struct explore_change change = {0};
    for (size_t i = 0; i < query->assignments.count; i++) {
        const struct sql_assignment *assignment = &query->assignments.items[i];
        uint64_t column = explore_unit_bit((size_t)assignment->column);
        change.assigned |= column;
        bool may_read_rows = assignment->expr->waits; /* it has a subquery, or a function that the session answers */
        if (columns_in(assignment->expr, query->target) == 0 && !may_read_rows) {
            change.constant |= column;
        }
    }

    for (size_t i = 0; i < relation->columns.count; i++) {
        bool is_given_by_insert = query->verb == SQL_INSERT && query->inserted[i] >= 0;
        if (is_given_by_insert) {
            change.inserted |= explore_unit_bit(i);
        }
        if (relation->columns.items[i].type.kind == SQL_TIMESTAMP) {
            change.times |= explore_unit_bit(i);
        }
    }

    if (query->conflict == SQL_CONFLICT_REPLACES) {
        change.assigned = change.inserted;
        change.constant = change.inserted;
    }
    return change;
}

/* The change with this number among those in WITH and the statement itself, or NULL. */
static const struct sql_query *change_at(const struct sql_play_statement *record, size_t number) {
    if (record->outcome != SQL_PLAY_OK || record->program == NULL) {
        return NULL;
    }
    const struct sql_query *query = record->program->query;
    if (number < query->changes.count) {
        return query->changes.items[number];
    }
    return number == query->changes.count && sql_query_changes(query) ? query : NULL;
}

static bool is_read(const struct sql_play_statement *record) {
    return record->outcome == SQL_PLAY_OK && record->program != NULL && record->program->loops.count > 0 &&
           change_at(record, 0) == NULL;
}

bool explore_unit_has_written(const struct sql_play_statement *record) {
    const struct sql_query *query = change_at(record, 0);
    if (query == NULL) {
        return false;
    }

    bool has_found_row = record->count > 0 || record->matched > 0;
    bool is_in_with = query != record->program->query;
    bool is_unconditional_upsert = query->conflict == SQL_CONFLICT_UPDATES && query->conditions.count == 0;
    return has_found_row || is_in_with || is_unconditional_upsert;
}

static bool change_outdates(const struct sql_query *change, const struct sql_play_statement *read, uint64_t needed) {
    const struct sql_relation *relation = change->target->relation;
    struct explore_search search = search_of(read->program, relation);
    if (!search.happens) {
        return false;
    }

    bool has_its_row = search.is_by_key && read->rows.count > 0 && computed_items(read->program->query) == 0;
    bool may_add_row = change->verb == SQL_INSERT && !has_its_row;
    if (may_add_row || change->verb == SQL_DELETE) {
        return true;
    }

    uint64_t assigned = change_of(change).assigned;
    return (assigned & search.tested) != 0 || (items_from(read->program, relation, assigned) & needed) != 0;
}

bool explore_unit_outdates(const struct sql_play_statement *write, const struct sql_play_statement *read,
                           uint64_t needed) {
    if (!explore_unit_has_written(write)) {
        return false;
    }
    for (size_t i = 0; change_at(write, i) != NULL; i++) {
        if (change_outdates(change_at(write, i), read, needed)) {
            return true;
        }
    }
    return false;
}

/* ---- One read and one write ---- */

/* The columns of a read's result that reach a write through variables. */
struct explore_flow {
    uint64_t values, branches;
    uint64_t creations; /* through the condition of a branch that inserts a row and fetches its id */
};

/* Whether the condition `where` has `conjunct` between its ANDs. Both may be NULL. */
static bool has_condition(const struct sql_expr *where, const struct sql_expr *conjunct) {
    if (where == NULL || conjunct == NULL) {
        return false;
    }
    if (where->op == SQL_AND) {
        for (size_t i = 0; i < where->args.count; i++) {
            if (has_condition(where->args.items[i], conjunct)) {
                return true;
            }
        }
    }
    return sql_expr_equal(where, conjunct);
}

/* Whether the session reads the same columns again before the write: with the same condition, or with a lock on the row
 * that it writes. */
static bool is_read_again(const struct sql_play_statement *read, const struct sql_play_statement *write,
                          const struct sql_relation *relation, uint64_t columns) {
    columns &= search_of(read->program, relation).used;
    if (columns == 0) {
        return false;
    }

    for (const struct sql_play_statement *later = read + 1; later < write; later++) {
        if (later->statement->session != read->statement->session || !is_read(later)) {
            continue;
        }
        struct explore_search search = search_of(later->program, relation);
        bool has_all_columns = (columns & ~search.used) == 0;
        if (!has_all_columns) {
            continue;
        }

        const struct sql_expr *later_where = later->statement->query->where;
        const struct sql_expr *write_where = write->statement->query->where;
        bool covers_target =
            !search.is_by_key || has_condition(write_where, later_where) || has_condition(later_where, write_where);
        bool locks_target = search.locks && covers_target;
        if (locks_target || has_condition(read->statement->query->where, later_where)) {
            return true;
        }
    }
    return false;
}

static void add_need(struct explore_dependency *dependencies, struct explore_dependency *read, uint32_t write,
                     uint64_t needed) {
    if (needed == 0) {
        return;
    }
    read->needed |= needed;
    read->write = write;
    if (read->miss > 0 && !dependencies[read->miss].is_result_used) {
        dependencies[read->miss].is_ignored = true;
    }
}

/* How a write relates to an earlier statement of its session, on the table that it changes. */
struct explore_overlap {
    const struct sql_play_statement *read, *write;
    const struct sql_relation *relation;
    struct explore_search search; /* of the read */
    struct explore_change change; /* of the write */
    bool is_upsert;               /* the write is an upsert, and the read has searched by key */
    /* Sets of the table's columns. */
    uint64_t tested;   /* by the write */
    uint64_t decisive; /* they decide the read's result, and the write inserts them or sets them to constants */
    /* Sets of the columns of the read's result. */
    uint64_t overwritten; /* the write sets them to constants */
    uint64_t retested;    /* the write both tests and assigns them */
};

/* Relates the change `query` of a write to an earlier read of its session. All sets are bit sets: an *item* is a
 * column of the read's result, and items_from maps the table's columns to items. `claimed` has the table's columns
 * that the read tested and the session has changed since. */
static struct explore_overlap overlap_of(const struct sql_play_statement *read, const struct sql_play_statement *write,
                                         const struct sql_query *query, uint64_t claimed) {
    const struct sql_relation *relation = query->target->relation;
    struct explore_search search = search_of(read->program, relation);
    struct explore_change change = change_of(query);
    struct explore_overlap overlap = {.read = read,
                                      .write = write,
                                      .relation = relation,
                                      .search = search,
                                      .change = change,
                                      .is_upsert = query->conflict != SQL_CONFLICT_FAILS && search.is_by_key,
                                      .tested = search_of(write->program, relation).tested};

    uint64_t computed = computed_items(read->program->query);
    /* A computed result, such as a sum, may depend on any column that the read uses. */
    uint64_t deciding = computed != 0 ? search.used : search.tested;
    overlap.decisive = (change.constant | change.inserted) & deciding;

    /* Overwriting a timestamp or a claimed column is harmless. So is overwriting a tested column if the read returned
     * a list of candidate rows, because such a list may shrink. */
    uint64_t harmless = change.times | claimed;
    bool is_one_plain_row = read->rows.count == 1 && computed == 0;
    if (!is_one_plain_row || overlap.is_upsert) {
        harmless |= search.tested;
    }
    overlap.overwritten = items_from(read->program, relation, change.constant & ~harmless);

    if (overlap.is_upsert) {
        overlap.retested = UINT64_MAX; /* all columns */
    } else {
        overlap.retested = items_from(read->program, relation, overlap.tested & change.assigned) & ~computed;
    }
    return overlap;
}

/* Records that the result of the earlier write `from` reaches the write `to`. */
static void link_to_write(struct explore_dependency *dependencies, size_t from, uint32_t to,
                          const struct explore_overlap *overlap, struct explore_flow flow) {
    dependencies[from].is_result_used = true;
    if (!explore_unit_has_written(overlap->write) || overlap->is_upsert) {
        return;
    }

    if (explore_unit_has_written(overlap->read)) {
        add_need(dependencies, &dependencies[from], to, overlap->overwritten & flow.values);
    } else if (overlap->search.happens) {
        add_need(dependencies, &dependencies[from], to, FIRST_ITEM);
    }
}

/* The columns of the read's result that have decided whether the write runs. */
static uint64_t deciding_items(const struct explore_overlap *overlap, struct explore_flow flow) {
    uint64_t items = flow.branches & ~overlap->retested;
    bool needs_rows = !overlap->is_upsert && (overlap->decisive & ~overlap->tested) != 0;
    if (needs_rows) { /* the first column tells the rows apart */
        items |= FIRST_ITEM | items_from(overlap->read->program, overlap->relation, overlap->decisive);
    }
    return items;
}

/* Records what the write `write_index` needs from the read `read_index`. `flow` has the columns of the read's result
 * that reach the write through variables: as values, or through the condition of an \if. */
static void link_to_read(struct explore_dependency *dependencies, size_t read_index, uint32_t write_index,
                         const struct explore_overlap *overlap, struct explore_flow flow) {
    struct explore_dependency *of_read = &dependencies[read_index];
    bool depends = (flow.values | flow.branches | overlap->decisive | overlap->overwritten) != 0;
    dependencies[write_index].depends |= depends;
    if (overlap->is_upsert) {
        of_read->retested |= overlap->retested;
    }
    if (!explore_unit_has_written(overlap->write)) {
        if (depends) {
            of_read->miss = write_index;
        }
        return;
    }

    /* A session claims a row by changing a column that it has tested, as a worker claims a job. Its further work on
     * that row is no part of the unit. */
    const struct explore_change *change = &overlap->change;
    bool is_claimed = of_read->claimed != 0;
    uint64_t needed = is_claimed ? 0 : flow.values;
    if (!is_read_again(overlap->read, overlap->write, overlap->relation, change->assigned | change->inserted)) {
        if (!is_claimed) {
            needed |= deciding_items(overlap, flow);
        }
        if (overlap->overwritten != 0) {
            needed |= overlap->overwritten;
            of_read->is_overwritten = true;
        }
    }
    add_need(dependencies, of_read, write_index, needed);
    of_read->retested |= overlap->retested & flow.branches;

    /* Note the columns that this write claims, for the later writes of the session. */
    uint64_t changed_items = items_from(overlap->read->program, overlap->relation, change->assigned);
    bool changes_branch = (changed_items & flow.branches) != 0;
    uint64_t claiming = changes_branch ? overlap->search.used : overlap->search.tested;
    of_read->claimed |= change->assigned & claiming;
}

/* ---- The flow of variables ---- */

enum { FEEDS_VALUE = 1, FEEDS_BRANCH = 2, FEEDS_CREATION = 4 };

static void want_inputs(const struct sql_play_statement *record, uint8_t how, uint8_t *wanted) {
    if (record->program == NULL) {
        return;
    }
    for (size_t i = 0; i < record->program->inputs.count; i++) {
        wanted[record->program->inputs.items[i].variable] |= how;
    }
}

struct explore_table_names {
    VECTOR(const char *) names;
};

static bool has_table(const struct explore_table_names *tables, const char *name) {
    for (size_t i = 0; i < tables->names.count; i++) {
        if (sql_same_name(tables->names.items[i], name)) {
            return true;
        }
    }
    return false;
}

/* Whether the statement changes or searches one of the tables. */
static bool uses_any(const struct sql_program *program, const struct explore_table_names *tables) {
    for (size_t i = 0; i < program->loops.count; i++) {
        const struct sql_relation *relation = program->loops.items[i]->source->relation;
        if (relation != NULL && has_table(tables, relation->name)) {
            return true;
        }
    }
    return program->query->target != NULL && has_table(tables, program->query->target->name);
}

/* The state of a backward slice, which goes from a write to the start of its session. */
struct explore_slice {
    const struct sql_play *play;
    uint8_t *wanted;    /* for each variable: how its value reaches the write */
    int closed_depth;   /* the depth in branches that end before the write */
    bool closed_matter; /* those branches assign a wanted variable, or can end the script */
    VECTOR(const struct sql_play_statement *) closed_fetches; /* their queries that store a wanted variable */
    struct explore_table_names closed_inserts;                /* the tables into which they insert */
    struct explore_table_names created; /* those tables, for all branches so far that fetch only from their new rows */
};

static bool fetches_other_value(const struct explore_slice *slice) {
    for (size_t i = 0; i < slice->closed_fetches.count; i++) {
        const struct sql_play_statement *fetch = slice->closed_fetches.items[i];
        bool uses_same_table = fetch->program != NULL && uses_any(fetch->program, &slice->closed_inserts);
        if (!uses_same_table &&
            !sql_mentions_generated_key(fetch->statement->text, slice->play->script->values.dialect)) {
            return true;
        }
    }
    return false;
}

/* Steps back over an \if or an \elif, and returns how its condition reaches the write. */
static struct explore_flow pass_condition(struct explore_slice *slice) {
    if (slice->closed_depth == 0 || slice->closed_matter || fetches_other_value(slice)) {
        return (struct explore_flow){.branches = FIRST_ITEM};
    }
    if (slice->closed_fetches.count == 0) {
        return (struct explore_flow){0};
    }

    for (size_t i = 0; i < slice->closed_inserts.names.count; i++) {
        vector_push(&slice->created.names, slice->closed_inserts.names.items[i]);
    }
    return (struct explore_flow){.creations = FIRST_ITEM};
}

/* Steps back over a command, which may begin or end a closed branch. */
static void pass_command(struct explore_slice *slice, enum sql_command command) {
    if (command == SQL_ENDIF) {
        slice->closed_depth++;
    } else if (command == SQL_IF && slice->closed_depth > 0) {
        slice->closed_depth--;
    }

    if (slice->closed_depth == 0) {
        slice->closed_matter = false;
        slice->closed_fetches.count = 0;
        slice->closed_inserts.names.count = 0;
    } else if (command == SQL_RETRY) {
        slice->closed_matter = true;
    }
}

static bool uses_no_table(const struct sql_play_statement *record) {
    if (record->statement->command == SQL_ASSIGN) {
        return true;
    }
    const struct sql_program *program = record->program;
    return program != NULL && program->loops.count == 0 && program->query->target == NULL;
}

/* Whether the variable has a constant value unless `fetch` runs. The fetch then replaces no lookup of an id. */
static bool replaces_default(const struct sql_play *play, const struct sql_statement *fetch, size_t variable) {
    bool has_default = false;
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_statement *other = play->statements.items[i].statement;
        if (other->place.line == fetch->place.line || other->session != fetch->session) {
            continue;
        }

        for (size_t k = 0; k < other->stores.count; k++) {
            if (other->stores.items[k] != variable) {
                continue;
            }
            if (!uses_no_table(&play->statements.items[i])) {
                return false;
            }
            has_default |= strchr(other->text, ':') == NULL; /* a variable may hold the result of a lookup */
        }
    }
    return has_default;
}

/* One step of the walk back from a write. A variable is *wanted* if its value reaches that write. If the statement
 * stores a column of its result in a wanted variable, the column is added to `flow`. The variable is then no longer
 * wanted, because its earlier value was overwritten here. */
static void pass_stores(struct explore_slice *slice, const struct sql_script *script,
                        const struct sql_play_statement *record, struct explore_flow *flow) {
    const struct sql_statement *statement = record->statement;
    for (size_t i = 0; i < statement->stores.count; i++) {
        uint8_t *uses = &slice->wanted[statement->stores.items[i]];
        if ((*uses & FEEDS_VALUE) != 0) {
            flow->values |= explore_unit_bit(i);
        }
        if ((*uses & FEEDS_BRANCH) != 0) {
            flow->branches |= explore_unit_bit(i);
        }
        if ((*uses & FEEDS_CREATION) != 0) {
            flow->creations |= explore_unit_bit(i);
        }
        /* A closed branch is an \if that ends before the write. Its condition matters if the branch sets a wanted
         * variable. */
        if (*uses != 0 && slice->closed_depth > 0) {
            if (statement->command == SQL_ASSIGN ||
                replaces_default(slice->play, statement, statement->stores.items[i])) {
                slice->closed_matter = true;
            } else {
                vector_push(&slice->closed_fetches, record);
            }
        }
        *uses = 0;
    }

    bool uses_row_count_variable = script->row_count != SIZE_MAX;
    bool sets_row_count = uses_row_count_variable && !sql_command_is_client(statement->command);
    if (sets_row_count && slice->wanted[script->row_count] != 0) {
        /* A row count has no column, so it uses the first bit. */
        if (slice->wanted[script->row_count] == FEEDS_CREATION) {
            flow->creations |= FIRST_ITEM;
        } else {
            flow->branches |= FIRST_ITEM;
        }
        slice->wanted[script->row_count] = 0;
    }
}

/* Steps back over a statement, and returns how its result reaches the write. Its inputs are then wanted alike. */
static struct explore_flow pass_statement(struct explore_slice *slice, const struct sql_script *script,
                                          const struct sql_play_statement *record) {
    struct explore_flow flow = {0};
    enum sql_command command = record->statement->command;
    if (command == SQL_IF || command == SQL_ELIF) {
        flow = pass_condition(slice);
    }
    pass_command(slice, command);
    if (record->outcome == SQL_PLAY_OK) {
        pass_stores(slice, script, record, &flow);
    }

    const struct sql_query *query = record->statement->query;
    if (slice->closed_depth > 0 && query != NULL && query->verb == SQL_INSERT) {
        vector_push(&slice->closed_inserts.names, query->target->name);
    }

    /* A branch that creates a missing row and fetches its id gives the same id as if the row had existed. So its
     * condition counts only if it comes from another table. */
    if (flow.creations != 0 && record->program != NULL && !uses_any(record->program, &slice->created)) {
        if (record->program->loops.count > 0) {
            flow.branches |= flow.creations;
        } else {
            want_inputs(record, FEEDS_CREATION, slice->wanted);
        }
    }

    if (flow.values != 0) {
        want_inputs(record, FEEDS_VALUE, slice->wanted);
    }
    if (flow.branches != 0) {
        want_inputs(record, FEEDS_BRANCH, slice->wanted);
    }
    return flow;
}

/* Goes back from the write `write_index` through its session. `wanted` is room for a byte for each variable. */
static void follow_back(const struct sql_play *play, struct explore_dependency *dependencies, uint32_t write_index,
                        const struct sql_query *query, uint8_t *wanted) {
    const struct sql_play_statement *write = &play->statements.items[write_index];
    memset(wanted, 0, play->script->variables.count);
    want_inputs(write, FEEDS_VALUE, wanted);

    struct explore_slice slice = {.play = play, .wanted = wanted};
    bool is_at_start = write->begins_call;
    for (size_t earlier = write_index; !is_at_start && earlier-- > 0;) {
        const struct sql_play_statement *record = &play->statements.items[earlier];
        if (record->statement->session != write->statement->session) {
            continue;
        }
        is_at_start = record->begins_call;
        struct explore_flow flow = pass_statement(&slice, play->script, record);
        bool reaches_write = (flow.values | flow.branches) != 0;
        /* An earlier write counts too if its result reaches this write. A statement is a write if it has a first
         * change. */
        bool is_used_write = reaches_write && change_at(record, 0) != NULL;
        if (!is_used_write && !is_read(record)) {
            continue;
        }

        struct explore_overlap overlap = overlap_of(record, write, query, dependencies[earlier].claimed);
        if (is_used_write) {
            link_to_write(dependencies, earlier, write_index, &overlap, flow);
        } else {
            link_to_read(dependencies, earlier, write_index, &overlap, flow);
        }
    }

    vector_free(&slice.closed_fetches);
    vector_free(&slice.closed_inserts.names);
    vector_free(&slice.created.names);
}

static bool is_contested(const struct sql_play *play, const struct sql_play_statement *read, uint64_t needed) {
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *other = &play->statements.items[i];
        if (other->statement->session != read->statement->session && explore_unit_outdates(other, read, needed)) {
            return true;
        }
    }
    return false;
}

struct explore_dependency *explore_unit_dependencies(const struct sql_play *play) {
    const struct sql_play_statement *records = play->statements.items;
    size_t count = play->statements.count;
    struct explore_dependency *dependencies = mem_new(count + 1, sizeof *dependencies);

    uint8_t *wanted = mem_new(play->script->variables.count + 1, 1);
    for (uint32_t i = 0; i < count; i++) {
        for (size_t k = 0; change_at(&records[i], k) != NULL; k++) {
            follow_back(play, dependencies, i, change_at(&records[i], k), wanted);
        }
    }
    mem_free(wanted);

    for (size_t i = 0; i < count; i++) {
        dependencies[i].is_contested =
            dependencies[i].write > 0 && is_contested(play, &records[i], dependencies[i].needed);
    }
    return dependencies;
}
