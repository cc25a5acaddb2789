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
    if (strcmp(name, "PRIMARY") == 0) {
        return index->primary || index->is_internal;
    }
    if (strstr(name, "sqlite_autoindex_") == name) {
        return index->unique;
    }
    return sql_same_name(index->name, name);
}

static bool reads_table(const struct sql_loop *loop, const char *table) {
    const struct sql_relation *relation = loop->source->relation;
    if (relation == NULL) {
        return false;
    }
    return sql_same_name(loop->source->alias, table) || sql_same_name(relation->name, table);
}

/* In InnoDB and SQLite, a walk along the primary key is a scan of the table. */
static bool reads_like_server(const struct sql_loop *loop, const char *index) {
    if (loop->way == SQL_BY_ALL) {
        return index == NULL || is_index(sql_rows_of(loop->source->relation), index);
    }
    if (index == NULL) {
        return loop->way == SQL_BY_ORDER && sql_holds_rows(loop->index);
    }
    return is_index(loop->index, index);
}

static void describe_difference(const struct sql_loop *loop, const char *index, struct text *out) {
    const char *name = loop->source->relation->name;
    if (index == NULL) {
        text_add(out, "the server scans all of %s", name);
    } else {
        text_add(out, "the server reads %s through %s", name, index);
    }

    if (loop->way == SQL_BY_ALL) {
        text_add(out, ", but ccsim scans the table");
    } else {
        text_add(out, ", but ccsim uses ");
        sql_words_add_index(loop->index, out);
    }
}

/* The server reads a table through `index`, or all of it if that is NULL. `table` may be an alias. */
static void check_scan(struct server_plan_check *check, const char *table, const char *index) {
    const struct sql_loop *differing = NULL;
    for (size_t i = 0; i < check->program->loops.count; i++) {
        const struct sql_loop *loop = check->program->loops.items[i];
        if (!reads_table(loop, table)) {
            continue;
        }
        if (reads_like_server(loop, index)) {
            return;
        }
        differing = loop;
    }

    bool is_first_difference = differing != NULL && check->words.length == 0;
    if (is_first_difference) {
        describe_difference(differing, index, &check->words);
    }
}

static const char *member(const json_t *node, const char *key) { return json_string_value(json_object_get(node, key)); }

/* `table` is that of the nearest scan above the node. A bitmap names its index below its table. */
/* NOLINTNEXTLINE(misc-no-recursion): Jansson limits the depth */
static void check_postgres_node(struct server_plan_check *check, const json_t *node, const char *table) {
    const char *own_table = member(node, "Relation Name");
    if (own_table != NULL) {
        table = own_table;
    }

    const char *index = member(node, "Index Name");
    const char *type = member(node, "Node Type");
    bool is_sequential = type != NULL && strcmp(type, "Seq Scan") == 0;
    bool is_scan = index != NULL || is_sequential;
    if (table != NULL && is_scan) {
        check_scan(check, table, index);
    }

    const json_t *children = json_object_get(node, "Plans");
    for (size_t i = 0; i < json_array_size(children); i++) {
        check_postgres_node(check, json_array_get(children, i), table);
    }
}

static void check_postgres(struct server_plan_check *check, const struct server_answer *answer) {
    json_t *plans = json_loads(server_first_value(answer), 0, NULL);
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
        const char *table = cell_named(answer, row, "table");
        const char *type = cell_named(answer, row, "type");
        if (table == NULL || type == NULL) {
            continue;
        }
        const char *kind = cell_named(answer, row, "select_type");
        if (strcmp(kind, "INSERT") == 0 || strcmp(kind, "REPLACE") == 0) {
            continue;
        }

        const char *index = cell_named(answer, row, "key");
        bool walks_primary_key = index != NULL && strcmp(type, "index") == 0 && strcmp(index, "PRIMARY") == 0;
        check_scan(check, table, walks_primary_key ? NULL : index);
    }
}

/* A line is "SCAN t", or "SEARCH t USING INDEX by_name (name=?)". */
static void check_sqlite(struct server_plan_check *check, const struct server_answer *answer) {
    for (size_t row = 1; row <= server_rows(answer); row++) {
        const char *line = server_cell(answer, row, answer->columns - 1);
        char table[128];
        bool is_scan = sscanf(line, "SCAN %127s", table) == 1;
        bool is_search = sscanf(line, "SEARCH %127s", table) == 1;
        if (!is_scan && !is_search) {
            continue;
        }

        const char *index_clause = strstr(line, " INDEX ");
        if (index_clause == NULL) {
            /* A search without an index uses the primary key. NULL stands for a scan of the whole table. */
            check_scan(check, table, is_search ? "PRIMARY" : NULL);
            continue;
        }

        char index[128];
        bool has_name = sscanf(index_clause, " INDEX %127[^ (]", index) == 1;
        check_scan(check, table, has_name ? index : NULL);
    }
}

void server_plan_follow_hint(const struct server_script *instance, struct server_link *link, const char *sql,
                             bool begins) {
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
        const char *value = begins ? "off" : server_state_value(&instance->inherited, switches[i]);
        text_add(&sets, "SET %s = %s;", switches[i], value != NULL ? value : "DEFAULT");
    }
    (void)server_run(link, sets.bytes); /* after an error, the rollback undoes the SET */
}

/* EXPLAIN fails for a statement that needs a table or a variable of its session. Such a step gets no remark. */
static void check_plan(struct server_plan_check *check, struct server_link *link, enum sql_dialect dialect,
                       const char *sql) {
    if (dialect == SQL_POSTGRES) {
        if (server_ask(link, "EXPLAIN (FORMAT JSON) @", sql) && server_rows(&link->answer) > 0) {
            check_postgres(check, &link->answer);
        }
    } else if (dialect == SQL_SQLITE) {
        if (server_ask(link, "EXPLAIN QUERY PLAN @", sql)) {
            check_sqlite(check, &link->answer);
        }
    } else if (server_ask(link, "EXPLAIN FORMAT=TRADITIONAL @", sql)) {
        check_innodb(check, &link->answer);
    }
}

static bool needs_check(const struct sql_play *predicted, const struct sql_play_statement *model,
                        const struct sql_remarks *remarks) {
    if (model->program == NULL || model->program->loops.count == 0) {
        return false;
    }
    return remarks->differences > 0 || sql_notes_plan_matters(predicted, model);
}

void server_plan_compare(struct server_play *play, struct server_script *instance, const struct sql_play *predicted,
                         struct sql_remarks *remarks) {
    for (uint32_t step = 0; step < predicted->statements.count && !server_interrupted(); step++) {
        const struct sql_play_statement *model = sql_words_statement(predicted, step);
        const char *sql = play->sent[step];

        server_plan_follow_hint(instance, instance->link, sql, /* begins */ true);
        if (sql != NULL && needs_check(predicted, model, remarks)) {
            struct server_plan_check check = {.program = model->program};
            check_plan(&check, instance->link, instance->script.values.dialect, sql);
            server_compare_add_plan_remark(&play->record, remarks, step, &check.words);
            text_free(&check.words);
        }
        server_plan_follow_hint(instance, instance->link, sql, /* begins */ false);
    }
}
