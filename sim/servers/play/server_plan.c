#include "sim/servers/play/server_plan.h"

#include <stdio.h>
#include <string.h>

#include "sim/servers/play/server_compare.h"
#include "sim/sql/compile/sql_plan.h"
#include "sim/sql/show/sql_words.h"

/* One statement, and the sentence about its plan. */
struct server_plan_check {
    const struct sql_program *program;
    struct text words;
};

static bool is_index(const struct sql_index *index, const char *name) {
    return strcmp(name, "PRIMARY") == 0                ? index->primary || index->is_internal
           : strstr(name, "sqlite_autoindex_") == name ? index->unique
                                                       : sql_same_name(index->name, name);
}

/* The server reads a table through `index`, or all of it if that is NULL. `table` may be an alias. */
static void check_scan(struct server_plan_check *check, const char *table, const char *index) {
    const struct sql_loop *other = NULL;
    for (size_t i = 0; i < check->program->loops.count; i++) {
        const struct sql_loop *loop = check->program->loops.items[i];
        const struct sql_relation *relation = loop->source->relation;
        if (relation == NULL || !(sql_same_name(loop->source->alias, table) || sql_same_name(relation->name, table))) {
            continue;
        }
        /* In InnoDB and SQLite, a walk along the primary key is a scan of the table. */
        const struct sql_index *used = loop->way != SQL_BY_ALL ? loop->index : sql_rows_of(relation);
        bool reads_all = loop->way == SQL_BY_ALL || (loop->way == SQL_BY_ORDER && sql_holds_rows(used));
        if (index == NULL ? reads_all : is_index(used, index)) {
            return;
        }
        other = loop;
    }
    if (other == NULL || check->words.length > 0) {
        return;
    }
    const char *name = other->source->relation->name;
    if (index == NULL) {
        text_add(&check->words, "the server scans all of %s, but ccsim ", name);
    } else {
        text_add(&check->words, "the server reads %s through %s, but ccsim ", name, index);
    }
    text_add(&check->words, other->way == SQL_BY_ALL ? "scans the table" : "uses ");
    if (other->way != SQL_BY_ALL) {
        sql_words_add_index(other->index, &check->words);
    }
}

static const char *member(const json_t *node, const char *key) { return json_string_value(json_object_get(node, key)); }

/* `table` is that of the nearest scan above the node. A bitmap names its index below its table. */
/* NOLINTNEXTLINE(misc-no-recursion): Jansson limits the depth */
static void check_postgres_node(struct server_plan_check *check, const json_t *node, const char *table) {
    const char *index = member(node, "Index Name"), *type = member(node, "Node Type");
    table = member(node, "Relation Name") != NULL ? member(node, "Relation Name") : table;
    if (table != NULL && (index != NULL || (type != NULL && strcmp(type, "Seq Scan") == 0))) {
        check_scan(check, table, index);
    }
    const json_t *children = json_object_get(node, "Plans");
    for (size_t i = 0; i < json_array_size(children); i++) {
        check_postgres_node(check, json_array_get(children, i), table);
    }
}

static void check_postgres(struct server_plan_check *check, const struct server_answer *answer) {
    json_t *plans = json_loads(server_cell(answer, 1, 0), 0, NULL);
    check_postgres_node(check, json_object_get(json_array_get(plans, 0), "Plan"), NULL);
    json_decref(plans);
}

static const char *cell_named(const struct server_answer *answer, size_t row, const char *name) {
    for (size_t i = 0; i < answer->columns; i++) {
        if (strcmp(server_cell(answer, 0, i), name) == 0) {
            return server_cell(answer, row, i);
        }
    }
    return NULL;
}

static void check_innodb(struct server_plan_check *check, const struct server_answer *answer) {
    for (size_t row = 1; row <= server_rows(answer); row++) {
        const char *table = cell_named(answer, row, "table"), *type = cell_named(answer, row, "type");
        const char *kind = cell_named(answer, row, "select_type"), *index = cell_named(answer, row, "key");
        if (table != NULL && type != NULL && strcmp(kind, "INSERT") != 0 && strcmp(kind, "REPLACE") != 0) {
            bool reads_all = index == NULL || (strcmp(type, "index") == 0 && strcmp(index, "PRIMARY") == 0);
            check_scan(check, table, reads_all ? NULL : index);
        }
    }
}

/* A line is "SCAN t", or "SEARCH t USING INDEX by_name (name=?)". */
static void check_sqlite(struct server_plan_check *check, const struct server_answer *answer) {
    for (size_t row = 1; row <= server_rows(answer); row++) {
        const char *line = server_cell(answer, row, answer->columns - 1), *named = strstr(line, " INDEX ");
        char table[128], index[128] = "PRIMARY";
        if (sscanf(line, "SCAN %127s", table) == 1 || sscanf(line, "SEARCH %127s", table) == 1) {
            bool has_index = named != NULL ? sscanf(named, " INDEX %127[^ (]", index) == 1 : line[1] == 'E';
            check_scan(check, table, has_index ? index : NULL);
        }
    }
}

void server_plan_follow_hint(const struct server_script *live, struct server_link *link, const char *sql, bool begins) {
    static const char *const switches[] = {"enable_indexscan", "enable_bitmapscan"};
    if (sql == NULL || link->driver != &server_postgres) {
        return;
    }
    const char *hint = strstr(sql, "/*+");
    if (hint == NULL || strcasestr(hint, "SeqScan") == NULL) {
        return;
    }

    SCOPED_TEXT(sets);
    for (size_t i = 0; i < sizeof switches / sizeof *switches; i++) {
        const char *value = begins ? "off" : server_state_value(&live->inherited, switches[i]);
        text_add(&sets, "SET %s = %s;", switches[i], value != NULL ? value : "DEFAULT");
    }
    (void)server_run(link, sets.bytes); /* after an error, the rollback undoes the SET */
}

void server_plan_compare(struct server_play *play, struct server_script *live, const struct sql_play *predicted,
                         struct sql_remarks *remarks) {
    enum sql_dialect dialect = live->script.values.dialect;
    const char *explain = dialect == SQL_POSTGRES ? "EXPLAIN (FORMAT JSON) @"
                          : dialect == SQL_SQLITE ? "EXPLAIN QUERY PLAN @"
                                                  : "EXPLAIN FORMAT=TRADITIONAL @";
    for (uint32_t step = 0; step < predicted->statements.count && !server_interrupted(); step++) {
        const struct sql_play_statement *model = sql_words_statement(predicted, step);
        struct server_plan_check check = {.program = model->program};
        server_plan_follow_hint(live, live->link, play->sent[step], true);
        /* EXPLAIN fails for a statement that needs a table or a variable of its session. Such a step gets no remark. */
        if (model->program != NULL && model->program->loops.count > 0 && play->sent[step] != NULL &&
            (remarks->differences > 0 || sql_notes_plan_matters(predicted, model)) &&
            server_ask(live->link, explain, play->sent[step]) && server_rows(&live->link->answer) > 0) {
            (dialect == SQL_POSTGRES ? check_postgres
             : dialect == SQL_SQLITE ? check_sqlite
                                     : check_innodb)(&check, &live->link->answer);
            server_compare_remark(&play->record, remarks, step, true, &check.words);
        }
        server_plan_follow_hint(live, live->link, play->sent[step], false);
    }
}
