/* sql_doubt.c - applies the rules to each search of a statement, and has the tests that they share (sql_doubt.h). */
#include "sim/sql/caveat/sql_doubt.h"

#include "sim/sql/key/sql_statistics.h"

bool sql_doubt_locks_rows(const struct sql_doubt *doubt) {
    return doubt->source->strength != SQL_UNLOCKED || doubt->query->target == doubt->source;
}

bool sql_doubt_locks_path(const struct sql_doubt *doubt) {
    if (doubt->sample->level == LEVEL_SER) {
        return true;
    }
    const struct sql_query *top = doubt->sample->program->query;
    bool is_locking_read = sql_doubt_locks_rows(doubt) || sql_query_changes(top) || top->is_of_command;
    return sql_is_innodb(doubt->dialect) && is_locking_read;
}

size_t sql_doubt_table_rows(const struct sql_doubt *doubt) {
    for (size_t i = 0; i < doubt->evidence->sizes.count; i++) {
        if (doubt->evidence->sizes.items[i].relation == doubt->source->relation) {
            return doubt->evidence->sizes.items[i].rows;
        }
    }
    return 0;
}

bool sql_doubt_is_narrow(const struct sql_doubt *doubt) {
    enum { FEW_ROWS = 200 }; /* 100 rows and their entries */
    size_t read = doubt->sample->rows_read;
    return read > 0 && read <= FEW_ROWS && sql_doubt_table_rows(doubt) >= SQL_LARGE_ROWS;
}

const struct sql_loop *sql_doubt_loop_of(const struct sql_doubt *doubt, const struct sql_query *query, size_t number) {
    if (number >= query->sources.count) {
        return NULL;
    }

    const struct sql_program *program = doubt->sample->program;
    for (size_t i = 0; i < program->loops.count; i++) {
        const struct sql_loop *loop = program->loops.items[i];
        if (loop->source == query->sources.items[number] && loop->source->relation != NULL) {
            return loop;
        }
    }
    return NULL;
}

bool sql_doubt_uses_key(const struct sql_loop *loop, const struct sql_expr *expr) {
    for (size_t i = 0; i < loop->equal.count; i++) {
        if (sql_expr_uses_column(expr, loop->source, loop->equal.items[i].column)) {
            return true;
        }
    }
    return false;
}

static bool has_equality(const struct sql_loop *loop, int column) {
    for (size_t i = 0; i < loop->conditions.count; i++) {
        const struct sql_expr *test = loop->conditions.items[i];
        bool fixes_value = test->op == SQL_EQ || test->op == SQL_IS_NULL;
        if (fixes_value && sql_expr_uses_column(test, loop->source, column)) {
            return true;
        }
    }
    return false;
}

bool sql_doubt_fixes_index(const struct sql_loop *loop, const struct sql_index *index) {
    for (size_t i = 0; i < index->declared; i++) {
        if (!has_equality(loop, index->columns.items[i])) {
            return false;
        }
    }
    return !index->is_pending && !sql_holds_rows(index);
}

/* ---- Phrases ---- */

void sql_doubt_add_index(const struct sql_index *index, struct text *out) {
    if (index->primary) {
        text_add(out, "the primary key");
    } else {
        text_add(out, "the index %s", index->name);
    }
}

void sql_doubt_add_hint(const struct sql_doubt *doubt, const struct sql_index *index, struct text *out) {
    bool is_innodb = sql_is_innodb(doubt->dialect);
    if (is_innodb && index == NULL) {
        text_add(out, "USE INDEX ()");
    } else if (is_innodb) {
        text_add(out, "FORCE INDEX (%s)", index->primary ? "PRIMARY" : index->name);
    } else if (index == NULL) {
        text_add(out, "/*+ SeqScan(%s) */", doubt->source->alias);
    } else {
        text_add(out, "/*+ IndexScan(%s %s) */", doubt->source->alias, index->name);
    }
}

void sql_doubt_add_rival(const struct sql_doubt *doubt, const struct sql_index *rival, struct text *out) {
    text_add(out, "ccsim uses ");
    sql_doubt_add_index(doubt->loop->index, out);
    text_add(out, ". The server may prefer ");
    sql_doubt_add_index(rival, out);
    text_add(out, ", and lock other rows. To see that plan, write ");
    sql_doubt_add_hint(doubt, rival, out);
}

void sql_doubt_add_scan(const struct sql_doubt *doubt, struct text *out) {
    text_add(
        out,
        "ccsim uses the index %s. If the statement reads much of %s, the server scans the whole table. To see that plan, write ",
        doubt->loop->index->name, doubt->source->relation->name);
    sql_doubt_add_hint(doubt, NULL, out);
}

/* ---- Which rules apply ---- */

static bool takes_locks(const struct sql_sample *sample) {
    const struct sql_program *program = sample->program;
    for (size_t i = 0; i < program->loops.count; i++) {
        const struct sql_source *source = program->loops.items[i]->source;
        bool is_target = source->home != NULL && source->home->target == source;
        if (source->strength != SQL_UNLOCKED || is_target) {
            return true;
        }
    }
    return sample->waited || sample->level == LEVEL_SER || sql_query_changes(program->query) ||
           program->query->is_of_command;
}

/* PostgreSQL locks the same rows under each plan. Their order shows only in a wait, in a failure, or under a LIMIT.
 * Its SIREAD locks do depend on the plan. */
static bool may_show(const struct sql_doubt *doubt) {
    if (doubt->dialect != SQL_POSTGRES || doubt->evidence->coverage != SQL_COVERS_ONE_ORDER) {
        return true;
    }
    bool picks_any_rows = doubt->query->limit != NULL && doubt->query->order.count == 0;
    return doubt->sample->waited || doubt->evidence->has_failure || doubt->sample->level == LEVEL_SER || picks_any_rows;
}

static void apply(sql_doubt_rule *const *rules, bool (*matters)(const struct sql_doubt *), struct sql_doubt doubt,
                  struct text *out) {
    const struct sql_program *program = doubt.sample->program;
    for (size_t i = 0; i < program->loops.count; i++) {
        doubt.loop = program->loops.items[i];
        doubt.source = doubt.loop->source;
        doubt.query = doubt.source->home;
        if (doubt.source->relation == NULL || doubt.query == NULL || !matters(&doubt)) {
            continue;
        }

        for (size_t k = 0; rules[k] != NULL && out->length == 0; k++) {
            rules[k](&doubt, out);
        }
    }
}

void sql_doubt_add(const struct sql_evidence *evidence, const struct sql_sample *sample, struct text *out) {
    enum sql_dialect dialect = evidence->server->script->values.dialect;
    bool has_row_locks = evidence->has_product && dialect != SQL_SQLITE;
    if (!has_row_locks || sample->program == NULL || !takes_locks(sample)) {
        return;
    }

    struct sql_doubt doubt = {.evidence = evidence, .sample = sample, .dialect = dialect};
    apply(sql_doubt_join_rules, may_show, doubt, out);
    apply(sql_doubt_index_rules, may_show, doubt, out);
    if (sql_is_innodb(dialect)) {
        apply(sql_doubt_rewrite_rules, sql_doubt_locks_path, doubt, out);
        apply(sql_doubt_optimizer_rules, sql_doubt_locks_path, doubt, out);
    }
    if (dialect == SQL_POSTGRES) {
        apply(sql_doubt_siread_rules, sql_doubt_locks_path, doubt, out);
    }
}

static bool may_be_slow(const struct sql_doubt *doubt) {
    return doubt->evidence->coverage == SQL_COVERS_LOAD && !sql_doubt_is_narrow(doubt);
}

void sql_doubt_add_speed(const struct sql_evidence *evidence, const struct sql_sample *sample, struct text *out) {
    if (evidence->has_product && sample->program != NULL) {
        struct sql_doubt doubt = {
            .evidence = evidence, .sample = sample, .dialect = evidence->server->script->values.dialect};
        apply(sql_doubt_speed_rules, may_be_slow, doubt, out);
    }
}
