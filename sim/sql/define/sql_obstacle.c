/* sql_obstacle.c - refuses the statements that use a skipped object (sql_skipped.h), directly or through a foreign
 * key.
 *
 * The set-up has milder rules than the sessions. It ignores a skipped constraint, because its rows are taken to be
 * valid. Its changes of a skipped table are left out, because no other statement may read that table. A program that
 * it runs, such as a DO block, is left out too. That program *spoils* each table that it may change, which means
 * that the table is skipped. ccsim cannot parse the program, so it searches the program's text for the names of
 * tables. */
#include <ctype.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/sql/define/sql_draft.h"
#include "sim/sql/read/sql_token.h"

enum { OBSTACLES_SHOWN = 5, REASON_BYTES_SHOWN = 120, CALLS_FOLLOWED = 4 };

/* ---- The list ---- */

/* The skipped object that hides the whole table or view, or NULL. */
static const struct sql_skipped *hiding(const struct sql_schema *schema, const char *qualifier, const char *name) {
    const struct sql_relation *relation = schema->skips.count > 0 ? sql_relation_find(schema, qualifier, name) : NULL;
    for (size_t i = 0; i < schema->skips.count; i++) {
        const struct sql_skipped *object = &schema->skips.items[i];
        if ((object->uses & SQL_USE_READ) != 0 && object->end.line == 0 && sql_same_name(object->table, name) &&
            (relation == NULL || object->relation == relation ||
             (object->relation == NULL &&
              (object->schema == relation->schema || sql_same_name(object->schema, qualifier))))) {
            return object;
        }
    }
    return NULL;
}

const struct sql_skipped *sql_obstacle_hiding(const struct sql_schema *schema, const struct sql_relation *relation) {
    return hiding(schema, relation->schema, relation->name);
}

/* Whether the text has the word, also in a string or a comment. */
static bool mentions(const char *text, const char *word) {
    for (const char *at = text; word != NULL && *word != '\0' && (at = strcasestr(at, word)) != NULL; at++) {
        int before = at > text ? (unsigned char)at[-1] : ' ', behind = (unsigned char)at[strlen(word)];
        if (!isalnum(before) && before != '_' && !isalnum(behind) && behind != '_') {
            return true;
        }
    }
    return false;
}

/* A program may change each table that it names, and by a cascade each child with rows. */
static void spoil(struct sql_draft *draft, const struct sql_skipped *cause, const char *text, int depth) {
    static const char *const boundless[] = {"execute",     "alter type", "alter database", "alter sequence",
                                            "alter index", "drop index", "setval"};
    for (size_t i = 0; i < sizeof boundless / sizeof *boundless; i++) {
        if (depth > CALLS_FOLLOWED || mentions(text, boundless[i])) {
            sql_refuse_unmodelled(draft->mistake, cause->place, "%s, and this one may change any table", cause->reason);
        }
    }
    for (size_t i = 0; i < draft->schema->relations.count; i++) {
        struct sql_relation *table = draft->schema->relations.items[i];
        bool is_child = table->parents.count > 0 && sql_draft_of(table)->has_rows;
        if (mentions(text, table->name) || (is_child && (mentions(text, "delete") || mentions(text, "update")))) {
            sql_obstacle_add(draft, (struct sql_skipped){"table", table->name, table->schema, table->name,
                                                         SQL_USE_TABLE, .place = cause->place, .reason = cause->reason,
                                                         .mistake_kind = cause->mistake_kind});
        }
    }
    for (size_t i = 0; i < draft->schema->skips.count && !draft->mistake->found; i++) {
        const struct sql_skipped *other = &draft->schema->skips.items[i];
        bool is_program = other->changes_rows || other->uses == SQL_USE_CALL || strcmp(other->kind, "view") == 0;
        if (is_program && other->program != text && mentions(text, other->table != NULL ? other->table : other->name)) {
            spoil(draft, cause, other->program, depth + 1);
        }
    }
}

/* Applies DROP, DISABLE or ENABLE. An object without a name stands for all of its kind on its table. */
static void switch_objects(struct sql_draft *draft, const struct sql_skipped *change) {
    struct sql_skips *skips = &draft->schema->skips;
    for (size_t i = skips->count; i-- > 0;) {
        struct sql_skipped *known = &skips->items[i], again = *known;
        bool is_meant = strcmp(known->kind, change->kind) == 0 &&
                        (change->name == NULL || sql_same_name(known->name, change->name)) &&
                        (change->table == NULL || known->relation == change->relation);
        if (is_meant && change->action == SQL_SKIP_ENDS && known->end.line == 0) {
            known->end = change->place;
        } else if (is_meant && change->action == SQL_SKIP_RESUMES && known->end.line > 0) {
            known->kind = "disabled trigger";
            again.place = change->place;
            again.end.line = 0;
            sql_push(draft->arena, skips, again);
        }
    }
}

void sql_obstacle_add(struct sql_draft *draft, struct sql_skipped object) {
    object.program = draft->statement->text;
    if (object.table != NULL && strcmp(object.kind, "view") != 0) {
        object.relation = sql_relation_find(draft->schema, object.schema, object.table);
    }
    if (object.action == SQL_SKIP_ENDS || object.action == SQL_SKIP_RESUMES) {
        switch_objects(draft, &object);
    } else if (object.action != SQL_SKIP_ALTERS) {
        sql_push(draft->arena, &draft->schema->skips, object);
    }
    if (object.action == SQL_SKIP_RUNS) {
        spoil(draft, &object, object.program, 0);
    }
}

bool sql_obstacle_excuse(struct sql_draft *draft, struct sql_skipped object) {
    if (!draft->mistake->found || !draft->may_skip) {
        return false;
    }
    sql_skipped_take(&object, draft->arena, draft->mistake);
    sql_obstacle_add(draft, object);
    return true;
}

bool sql_obstacle_excuse_table(struct sql_draft *draft, const struct sql_relation *relation) {
    if (!draft->mistake->found || !draft->may_skip) {
        return false;
    }

    struct sql_skipped table = {"table", relation->name, relation->schema, relation->name, .uses = SQL_USE_TABLE};
    sql_skipped_take(&table, draft->arena, draft->mistake);
    const struct sql_skipped *known = sql_obstacle_hiding(draft->schema, relation);
    if (known == NULL || strcmp(known->kind, table.kind) != 0) {
        sql_obstacle_add(draft, table);
    }
    return true;
}

bool sql_define_skips(const struct sql_schema *schema, const struct sql_statement *statement) {
    const struct sql_definition *definition = statement->definition;
    const struct sql_source *target = statement->query != NULL ? statement->query->target : NULL;
    if (definition != NULL && (definition->kind == SQL_ALTER_TABLE || definition->kind == SQL_CREATE_INDEX)) {
        return hiding(schema, definition->schema, definition->name) != NULL;
    }
    const struct sql_skipped *object = target != NULL ? hiding(schema, target->schema, target->name) : NULL;
    return object != NULL && strcmp(object->kind, "view") != 0; /* a change of a view reaches its tables */
}

/* ---- Uses ---- */

struct obstacle_search {
    const struct sql_schema *schema;
    const struct sql_statement *statement;
    bool is_setup;
    VECTOR(const struct sql_skipped *) found;
    VECTOR(const struct sql_reference *) followed[2]; /* the keys that a deletion followed, and those of an update */
    struct sql_place place;                           /* of the first statement with an obstacle */
    struct text message;
};

/* What a statement does to a relation. */
struct access {
    const struct sql_relation *relation;
    unsigned uses;
    const struct sql_query *query;     /* NULL: a foreign key leads here */
    const struct sql_numbers *columns; /* the columns that a cascade sets */
};

static void add_name(const struct sql_skipped *object, struct text *out) {
    bool is_own = object->table == NULL || sql_same_name(object->table, object->name);
    text_add(out, "the %s%s%s%s%s", object->kind, object->name != NULL ? " " : "",
             object->name != NULL ? object->name : "", is_own ? "" : " of ", is_own ? "" : object->table);
}

static void report(struct obstacle_search *search, const struct sql_skipped *object) {
    for (size_t i = 0; i < search->found.count; i++) {
        const struct sql_skipped *known = search->found.items[i];
        if (known == object || ((known->uses & SQL_USE_READ) != 0 && sql_same_name(known->table, object->table))) {
            return;
        }
    }
    vector_push(&search->found, object);
    search->place = search->found.count == 1 ? search->statement->place : search->place;
    if (search->found.count > OBSTACLES_SHOWN) {
        return;
    }
    if (search->found.count == 1) {
        text_add(&search->message, "this statement uses ");
    } else {
        text_add(&search->message, ". Line %u uses ", (unsigned)search->statement->place.line);
    }
    add_name(object, &search->message);
    int length = (int)(strlen(object->reason) - object->advice_length);
    text_add(&search->message, " (line %u: %.*s)", (unsigned)object->place.line,
             length < REASON_BYTES_SHOWN ? length : REASON_BYTES_SHOWN, object->reason);
}

/* Whether the statement has the word, or with `is_call`, calls it. */
static bool has_word(const struct obstacle_search *search, const char *word, bool is_call) {
    const char *text = search->statement->text;
    if (word == NULL || text == NULL || strcasestr(text, word) == NULL) {
        return false;
    }
    struct sql_lexer lexer = {text, text + strlen(text), .dialect = search->schema->values->dialect};
    struct sql_token before = {0}, token = sql_token_next(&lexer);
    while (token.kind != SQL_TOKEN_END) {
        struct sql_token next = sql_token_next(&lexer), bare = token;
        if (token.kind == SQL_TOKEN_NAME) {
            bare = (struct sql_token){SQL_TOKEN_WORD, token.start + 1, token.length - 2, token.place};
        }
        if (sql_token_is(&bare, word) && (!is_call || (sql_token_is(&next, "(") && !sql_token_is(&before, "into")))) {
            return true;
        }
        before = token;
        token = next;
    }
    return false;
}

static bool sets(const struct access *access, const char *name) {
    int number = sql_column_find(access->relation, name);
    const struct sql_column *column = number >= 0 ? &access->relation->columns.items[number] : NULL;
    bool found = column != NULL && (column->generated != NULL || column->on_update != NULL);
    for (size_t i = 0; access->query != NULL && i < access->query->assignments.count; i++) {
        found |= sql_same_name(access->query->assignments.items[i].name, name);
    }
    return found || (access->columns != NULL && sql_numbers_have(access->columns, access->columns->count, number));
}

static bool sets_key(const struct access *access, const struct sql_numbers *columns) {
    bool found = false;
    for (size_t i = 0; (access->uses & SQL_USE_UPDATE) != 0 && i < columns->count; i++) {
        found |= sets(access, access->relation->columns.items[columns->items[i]].name);
    }
    return found;
}

static bool needs_default(const struct obstacle_search *search, const struct sql_query *query, const char *column) {
    if (query == NULL || !sql_query_changes(query)) {
        return false;
    }
    const struct sql_query *input = query->verb == SQL_INSERT ? query->input : NULL;
    bool is_empty = input != NULL && input->rows.count > 0 && input->rows.items[0].count == 0;
    return is_empty || (input != NULL && query->columns.count > 0 && !sql_names_have(&query->columns, column)) ||
           has_word(search, "default", false);
}

static bool is_used(const struct obstacle_search *search, const struct sql_skipped *object,
                    const struct access *access) {
    const struct sql_query *query = access->query;
    unsigned uses = object->uses & access->uses;
    bool is_set = object->columns.count == 0;
    for (size_t i = 0; (uses & SQL_USE_UPDATE) != 0 && i < object->columns.count; i++) {
        is_set |= sets(access, object->columns.items[i]);
    }
    uses &= is_set ? ~0u : ~(unsigned)SQL_USE_UPDATE;
    if ((object->uses & SQL_USE_DEFAULT) != 0) {
        return (access->uses & (SQL_USE_INSERT | SQL_USE_UPDATE)) != 0 && needs_default(search, query, object->column);
    }
    uint32_t line = search->statement->place.line;
    if (object->end.line > 0 && (object->end.line < line || !object->changes_rows)) {
        return false;
    }
    if (object->changes_rows) { /* InnoDB's cascades fire no triggers */
        return uses != 0 && (query != NULL || !sql_is_innodb(search->schema->values->dialect)) &&
               object->place.line <= line;
    }
    if (search->is_setup) {
        return (uses & SQL_USE_READ) != 0;
    }
    /* A type may have a default and checks of its own, so each INSERT uses the column. */
    bool is_filled = (access->uses & SQL_USE_INSERT) != 0 && strcmp(object->kind, "column") == 0;
    return uses != 0 || is_filled ||
           ((object->uses & SQL_USE_NAME) != 0 && query != NULL && has_word(search, object->column, false));
}

static bool follow(struct obstacle_search *search, const struct sql_reference *reference, bool updates) {
    for (size_t i = 0; i < search->followed[updates].count; i++) {
        if (search->followed[updates].items[i] == reference) {
            return false;
        }
    }
    vector_push(&search->followed[updates], reference);
    return true;
}

static void visit(struct obstacle_search *search, struct access access) {
    for (size_t i = 0; i < search->schema->skips.count; i++) {
        const struct sql_skipped *object = &search->schema->skips.items[i];
        if (object->relation == access.relation && is_used(search, object, &access)) {
            report(search, object);
        }
        for (size_t k = 0; object->uses == SQL_USE_SEQUENCE && k < access.relation->columns.count; k++) {
            const struct sql_column *column = &access.relation->columns.items[k];
            if (column->sequence != NULL && sql_same_name(column->sequence->name, object->name) &&
                needs_default(search, access.query, column->name)) {
                report(search, object);
            }
        }
    }
    for (size_t i = 0; i < access.relation->children.count; i++) {
        const struct sql_reference *key = access.relation->children.items[i];
        for (int updates = 0; updates < 2; updates++) {
            bool is_reached = updates ? sets_key(&access, &key->parent_columns)
                                      : (access.uses & (SQL_USE_DELETE | SQL_USE_TRUNCATE)) != 0;
            enum sql_action action = updates ? key->on_update : key->on_delete;
            unsigned change = !sql_action_cascades(action)       ? 0
                              : updates || action != SQL_CASCADE ? SQL_USE_UPDATE
                                                                 : SQL_USE_DELETE;
            if (is_reached && follow(search, key, updates)) {
                visit(search, (struct access){key->child, SQL_USE_READ | change, NULL, &key->columns});
            }
        }
    }
}

static void visit_named(struct obstacle_search *search, const char *qualifier, const char *name, struct access access) {
    const struct sql_skipped *object = name != NULL ? hiding(search->schema, qualifier, name) : NULL;
    access.relation = name != NULL ? sql_relation_find(search->schema, qualifier, name) : NULL;
    if (object != NULL) {
        report(search, object);
    } else if (access.relation != NULL) {
        visit(search, access);
    }
}

static void visit_query(void *context, const struct sql_query *query) {
    unsigned change = query->verb == SQL_INSERT ? SQL_USE_INSERT : query->verb == SQL_DELETE ? SQL_USE_DELETE : 0;
    change |= query->assignments.count > 0 ? SQL_USE_UPDATE : 0;
    change |= query->conflict == SQL_CONFLICT_REPLACES ? SQL_USE_DELETE : 0;
    for (size_t i = 0; i < query->sources.count; i++) {
        const struct sql_source *source = query->sources.items[i];
        bool is_target = query->target == NULL || query->target == source;
        visit_named(context, source->schema, source->name,
                    (struct access){.uses = SQL_USE_READ | (is_target ? change : 0), .query = query});
    }
}

static void visit_statement(struct obstacle_search *search, const struct sql_statement *statement) {
    const struct sql_definition *definition = statement->definition;
    search->statement = statement;
    search->followed[0].count = search->followed[1].count = 0;
    if (search->is_setup && (statement->query == NULL || sql_define_skips(search->schema, statement))) {
        return;
    }
    sql_reach_queries(statement->query, visit_query, search);
    struct access access = {.uses = SQL_USE_READ | (statement->command == SQL_TRUNCATE ? SQL_USE_TRUNCATE : 0)};
    for (size_t i = 0; i < statement->tables.count; i++) {
        visit_named(search, statement->tables.items[i].schema, statement->tables.items[i].name, access);
    }
    if (definition != NULL) {
        visit_named(search, definition->schema, definition->name, access);
    }
    for (size_t i = 0; i < search->schema->skips.count; i++) {
        const struct sql_skipped *object = &search->schema->skips.items[i];
        if (object->uses == SQL_USE_CALL
                ? !search->is_setup && has_word(search, object->name, true)
                : object->uses == SQL_USE_SEQUENCE && mentions(statement->text, object->name)) {
            report(search, object);
        }
    }
}

static void refuse(struct obstacle_search *search, struct sql_mistake *mistake) {
    /* A typing error is reported at the object's own line. */
    const struct sql_skipped *first = search->found.items[0];
    if (first->mistake_kind != SQL_MISTAKE_UNMODELLED) {
        sql_refuse_as(mistake, first->mistake_kind, first->place, "%s", first->reason);
        return;
    }
    if (search->found.count > OBSTACLES_SHOWN) {
        text_add(&search->message, ". The statements use %zu more such objects", search->found.count - OBSTACLES_SHOWN);
    }
    sql_refuse_unmodelled(mistake, search->place, "%s", "");
    text_add(&mistake->message, "%s", text_string(&search->message));
}

void sql_obstacle_check(struct sql_draft *draft, const struct sql_script *script) {
    struct obstacle_search search = {.schema = draft->schema};
    if (draft->schema->skips.count == 0 || script->steps.count == 0) {
        return;
    }
    for (size_t i = 0; i < script->steps.count; i++) {
        visit_statement(&search, script->steps.items[i]);
    }
    for (size_t i = 0; i < script->invariants.count; i++) {
        visit_statement(&search, script->invariants.items[i].statement);
    }
    search.is_setup = true;
    for (size_t i = 0; i < script->setup.count; i++) {
        visit_statement(&search, script->setup.items[i]);
    }
    if (search.found.count > 0) {
        refuse(&search, draft->mistake);
    }
    vector_free(&search.found);
    vector_free(&search.followed[0]);
    vector_free(&search.followed[1]);
    text_free(&search.message);
}

void sql_define_add_note(const struct sql_schema *schema, const char *separator, struct text *out) {
    size_t count = 0;
    SCOPED_TEXT(names);
    for (size_t i = 0; i < schema->skips.count; i++) {
        const struct sql_skipped *object = &schema->skips.items[i];
        if (object->end.line == 0 && (i == 0 || object->reason != object[-1].reason) &&
            ++count <= 3) { /* a foreign key has two entries */
            text_add(&names, "%s", count > 1 ? ", " : "");
            add_name(object, &names);
        }
    }
    if (count > 0) {
        text_add(out, "%sccsim skipped %zu object%s that it does not model and no statement uses: %s", separator, count,
                 count == 1 ? "" : "s", text_string(&names));
    }
    if (count > 3) {
        text_add(out, " and %zu more", count - 3);
    }
}
