/* sql_like.c - CREATE TABLE .. LIKE: gives a new table the columns, indexes and checks that another table has now.
 *
 * Each part is turned back into an alteration, so it passes the same tests as a written one. No product copies foreign
 * keys, triggers or rows. */
#include <string.h>

#include "sim/sql/define/sql_draft.h"

struct table_copy {
    struct sql_draft *draft;
    struct sql_relation *source, *target;
    struct sql_place place;
    unsigned parts; /* of enum sql_copied */
};

static bool includes(const struct table_copy *copy, enum sql_copied part) { return (copy->parts & part) != 0; }

static bool is_listed(const struct sql_numbers *columns, int column) {
    return sql_numbers_have(columns, columns->count, column);
}

static struct sql_expr *copy_node(const struct table_copy *copy, const struct sql_expr *expr) {
    return sql_arena_copy(copy->draft->arena, expr, sizeof *expr);
}

/* ---- Columns ---- */

/* An identity or AUTO_INCREMENT gets a new sequence. A serial column only has a default that names a sequence, so its
 * copy draws from the same sequence. */
static void copy_column(const struct table_copy *copy, int number) {
    const struct sql_column *column = &copy->source->columns.items[number];
    const struct sql_draft_relation *source = sql_draft_of(copy->source);
    struct sql_column_definition definition = {.name = column->name,
                                               .type = column->type,
                                               .not_null = column->not_null,
                                               .is_rowid = is_listed(&source->integer_columns, number)};
    if (includes(copy, SQL_COPIES_GENERATED)) {
        definition.generated = column->generated;
    }
    if (includes(copy, SQL_COPIES_DEFAULTS)) {
        definition.fallback = column->fallback;
        definition.on_update = column->on_update;
    }

    bool is_innodb = sql_is_innodb(copy->draft->dialect) || sql_is_innodb(sql_draft_written(copy->draft));
    bool is_identity = column->sequence != NULL && (is_innodb || is_listed(&source->identity_columns, number));
    if (is_identity && includes(copy, SQL_COPIES_IDENTITY)) {
        definition.is_serial = true;
        definition.is_identity = true;
        definition.is_always = column->sequence->is_always;
        definition.start = is_innodb ? 1 : column->sequence->start;
        definition.step = column->sequence->step;
    }

    sql_alter(copy->draft, copy->target,
              &(struct sql_alteration){.kind = SQL_ADD_COLUMN, .place = copy->place, .column = definition});
    if (!is_identity && includes(copy, SQL_COPIES_DEFAULTS) && !copy->draft->mistake->found) {
        copy->target->columns.items[copy->target->columns.count - 1].sequence = column->sequence;
    }
}

/* ---- Indexes and checks ---- */

static void add_constraint(const struct table_copy *copy, struct sql_constraint constraint) {
    /* In InnoDB, the index of a foreign key may repeat the name of a written index, and is then left out. */
    struct sql_alteration alteration = {
        .kind = SQL_ADD_CONSTRAINT, .place = copy->place, .is_optional = true, .constraint = constraint};
    sql_alter(copy->draft, copy->target, &alteration);
}

/* The written key has the old name of a column that was renamed since. */
static struct sql_expr *present_key(const struct table_copy *copy, struct sql_index *index, size_t position) {
    struct sql_expr *written = sql_draft_index_of(index)->keys.items[position];
    int number = index->columns.items[position];
    if (number < 0) {
        return written;
    }

    struct sql_expr *column = sql_expr_new(copy->draft->arena, SQL_COLUMN, copy->place);
    column->name = copy->source->columns.items[number].name;
    if (written->op == SQL_COLUMN) {
        return column;
    }
    struct sql_expr *prefix = sql_expr_of(copy->draft->arena, SQL_FUNCTION, column, written->args.items[1]);
    prefix->name = written->name;
    return prefix;
}

static void copy_index(const struct table_copy *copy, struct sql_index *index) {
    struct sql_draft *draft = copy->draft;
    const struct sql_draft_index *original = sql_draft_index_of(index);
    struct sql_constraint constraint = {.kind = SQL_PLAIN_INDEX,
                                        .descending = index->descending,
                                        .moves_nulls = index->moves_nulls,
                                        .expr = index->where};
    for (size_t i = 0; i < index->declared; i++) {
        struct sql_expr *key = present_key(copy, index, i);
        sql_push(draft->arena, &constraint.keys, key);
    }
    if (index->unique) {
        constraint.kind = index->primary ? SQL_PRIMARY_KEY : SQL_UNIQUE_KEY;
    }

    /* InnoDB keeps the names. PostgreSQL makes new ones from the keys as they were written. They end with _idx
     * unless the index is a constraint. */
    constraint.name = index->name;
    if (!sql_is_innodb(draft->dialect)) {
        struct sql_constraint written = {.kind = original->is_constraint ? constraint.kind : SQL_PLAIN_INDEX,
                                         .keys = original->keys};
        constraint.name = sql_naming_default(draft, copy->target, &written);
    }

    size_t position = copy->target->indexes.count;
    add_constraint(copy, constraint);
    if (position < copy->target->indexes.count) {
        struct sql_draft_index *made = sql_draft_index_of(copy->target->indexes.items[position]);
        made->is_implicit = original->is_implicit;
        made->is_constraint = original->is_constraint;
        made->is_late = draft->dialect == SQL_POSTGRES; /* it follows the table's own indexes */
    }
}

/* PostgreSQL copies the indexes in the order of their creation, and CREATE TABLE creates its primary key first. */
static void copy_indexes(const struct table_copy *copy) {
    struct sql_index *first = sql_constraint_primary(copy->source);
    if (first != NULL && !sql_draft_index_of(first)->is_late) {
        copy_index(copy, first);
    } else {
        first = NULL;
    }

    for (size_t i = 0; i < copy->source->indexes.count && !copy->draft->mistake->found; i++) {
        if (copy->source->indexes.items[i] != first) {
            copy_index(copy, copy->source->indexes.items[i]);
        }
    }
}

/* MySQL makes new names. MariaDB does so for the CHECK of a column, whose name has the form table.column. */
static void copy_check(const struct table_copy *copy, struct sql_check check) {
    /* A check is identified by the address of its expression. */
    struct sql_constraint constraint = {.kind = SQL_CHECK, .expr = copy_node(copy, check.expr)};
    constraint.is_inline = copy->draft->dialect == SQL_MARIADB && strchr(check.name, '.') != NULL;
    if (copy->draft->dialect != SQL_MYSQL && !constraint.is_inline) {
        constraint.name = check.name;
    }
    add_constraint(copy, constraint);
}

/* ---- What ccsim has skipped in the source ---- */

static bool passes_on(const struct table_copy *copy, const struct sql_skipped *object) {
    if (strcmp(object->kind, "default") == 0) {
        return includes(copy, SQL_COPIES_DEFAULTS);
    }
    if (strcmp(object->kind, "check") == 0) {
        return includes(copy, SQL_COPIES_CHECKS);
    }
    if (strcmp(object->kind, "index") == 0) {
        return includes(copy, SQL_COPIES_INDEXES);
    }
    return strcmp(object->kind, "column") == 0 || strcmp(object->kind, "generated column") == 0;
}

static void copy_skipped(const struct table_copy *copy) {
    const struct sql_skips *skips = &copy->draft->schema->skips;
    size_t count = skips->count; /* the loop appends */
    for (size_t i = 0; i < count; i++) {
        struct sql_skipped object = skips->items[i];
        if (object.relation == copy->source && object.end.line == 0 && passes_on(copy, &object)) {
            object.schema = copy->target->schema;
            object.table = copy->target->name;
            sql_obstacle_add(copy->draft, object);
        }
    }
}

/* ---- The table ---- */

/* Returns NULL after a mistake. */
static struct sql_relation *find_source(struct sql_draft *draft, const struct sql_alteration *like) {
    /* The new table is the last one, and may have the source's name in another schema. */
    struct sql_schema earlier = *draft->schema;
    earlier.relations.count--;

    const char *qualifier = like->schema != NULL ? like->schema : draft->home;
    const struct sql_skipped *cause =
        sql_obstacle_hiding(&earlier, &(struct sql_relation){.schema = qualifier, .name = like->name});
    if (cause != NULL) {
        sql_refuse_as(draft->mistake, cause->mistake_kind, like->place, "it copies %s, and %s", like->name,
                      cause->reason);
        return NULL;
    }

    struct sql_relation *source = sql_relation_find(&earlier, qualifier, like->name);
    if (source == NULL) {
        sql_refuse(draft->mistake, like->place, "there is no table %s", like->name);
    }
    return source;
}

void sql_like_copy(struct sql_draft *draft, struct sql_relation *relation, const struct sql_alteration *like) {
    /* The source's columns could depend on the order of the sessions. */
    if (draft->is_in_session) {
        sql_refuse_unmodelled(draft->mistake, like->place,
                              "CREATE TABLE with LIKE is not modelled in a session, only in the set-up");
        return;
    }
    struct sql_relation *source = find_source(draft, like);
    if (source == NULL) {
        return;
    }

    const struct table_copy copy = {
        .draft = draft, .source = source, .target = relation, .place = like->place, .parts = like->copied};
    for (size_t i = 0; i < source->shown.count && !draft->mistake->found; i++) {
        copy_column(&copy, source->shown.items[i]);
    }
    if (includes(&copy, SQL_COPIES_INDEXES) && !draft->mistake->found) {
        copy_indexes(&copy);
    }
    for (size_t i = 0; includes(&copy, SQL_COPIES_CHECKS) && i < source->checks.count; i++) {
        copy_check(&copy, source->checks.items[i]);
    }
    copy_skipped(&copy);
}
