/* sql_contents.c - the notes on values that the model stores or prints in its own way (sql_doubt.h). */
#include <string.h>

#include "sim/sql/caveat/sql_doubt.h"
#include "sim/sql/read/sql_mention.h"

/* ---- bytea ---- */

static bool is_bytea(struct sql_type type) { return type.kind == SQL_TEXT && type.keeps_case; }

/* Whether the statement reads a bytea of the table, or an index compares one. */
static bool source_uses_bytea(const struct sql_source *source) {
    if (source == NULL || source->relation == NULL) {
        return false;
    }

    const struct sql_relation *relation = source->relation;
    for (size_t i = 0; i < relation->columns.count; i++) {
        if (!is_bytea(relation->columns.items[i].type)) {
            continue;
        }
        bool check_may_read = relation->checks.count > 0;
        if (source->is_read[i] || check_may_read) {
            return true;
        }
    }

    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        for (size_t k = 0; k < index->declared; k++) {
            if (is_bytea(relation->columns.items[index->columns.items[k]].type)) {
                return true;
            }
        }
    }
    return false;
}

static bool may_use_bytea(const struct sql_evidence *evidence) {
    /* The invariants are not examined here, so assume that they read a bytea. */
    if (evidence->server->script->invariants.count > 0) {
        return true;
    }

    for (size_t i = 0; i < evidence->samples.count; i++) {
        const struct sql_sample *sample = &evidence->samples.items[i];
        const struct sql_program *program = sample->program;
        if (program == NULL) {
            continue;
        }
        if (sql_mentions(sample->statement->text, SQL_POSTGRES, "bytea") || source_uses_bytea(program->query->target)) {
            return true;
        }
        for (size_t k = 0; k < program->loops.count; k++) {
            if (source_uses_bytea(program->loops.items[k]->source)) {
                return true;
            }
        }
    }
    return false;
}

/* ---- Sequences ---- */

/* The evidence shows only one order, or the start of a run. So each sequence gets a reserve of further numbers. */
static bool may_reach_maxvalue(const struct sql_evidence *evidence) {
    const struct sql_schema *schema = evidence->server->schema;
    int64_t limit = evidence->server->script->values.lowest_maxvalue;
    if (limit == 0) {
        return false;
    }

    double reserve = evidence->coverage == SQL_COVERS_LOAD ? 1e8 : 1e3;
    for (size_t i = 0; i < schema->sequences.count; i++) {
        const struct sql_sequence *sequence = schema->sequences.items[i];
        if ((double)sequence->next + reserve * (double)sequence->step > (double)limit) {
            return true;
        }
    }
    return false;
}

/* ---- Printed results ---- */

/* MySQL gives all values of a column the same digits behind the point, and SQLite prints a whole float as 3.0. */
static bool may_have_other_zeros(const struct sql_query *query, size_t column, enum sql_dialect dialect) {
    const struct sql_expr *expr = query->items.items[column].expr;
    if (expr->type.kind != SQL_DECIMAL) {
        return false;
    }
    if (query->verb == SQL_UNION && sql_is_innodb(dialect)) {
        return true;
    }

    if (expr->source != NULL && expr->source->query != NULL) {
        return may_have_other_zeros(expr->source->query, (size_t)expr->column, dialect);
    }
    bool rounds_to_digits = expr->op == SQL_FUNCTION && sql_same_name(expr->name, "round") && expr->args.count == 2;
    if (dialect == SQL_MYSQL && rounds_to_digits) {
        struct sql_type rounded = expr->args.items[0]->type;
        return rounded.has_scale && expr->args.items[1]->value > rounded.scale;
    }
    return dialect == SQL_SQLITE;
}

static void add_spellings(const struct sql_evidence *evidence, struct text *out) {
    enum sql_dialect dialect = evidence->server->script->values.dialect;
    bool has_zone = evidence->ends_with_zone;
    bool has_other_zeros = evidence->ends_with_whole_float && dialect == SQL_SQLITE;
    for (size_t i = 0; i < evidence->samples.count; i++) {
        const struct sql_sample *sample = &evidence->samples.items[i];
        if (sample->program == NULL || sample->rows == 0 || sample->statement->is_meta) {
            continue;
        }
        const struct sql_query *query = sample->program->query;
        for (size_t k = 0; k < query->items.count; k++) {
            struct sql_type type = query->items.items[k].expr->type;
            has_zone |= type.kind == SQL_TIMESTAMP && type.form != SQL_FORM_ZONELESS;
            has_other_zeros |= may_have_other_zeros(query, k, dialect);
        }
    }

    if (has_zone && dialect == SQL_POSTGRES) {
        sql_caveat_add_sentence("ccsim prints a timestamptz without +00", out);
    }
    if (has_other_zeros) {
        sql_caveat_add_sentence("the server may print other zeros, such as 3.0 for 3", out);
    }
}

void sql_contents_add(const struct sql_evidence *evidence, struct text *out) {
    bool has_plain_bytea = (sql_values_guesses(&evidence->server->script->values) & SQL_GUESSES_BYTEA) != 0;
    if (has_plain_bytea && may_use_bytea(evidence)) {
        sql_caveat_add_sentence("ccsim keeps a bytea as it is written, so 'a' does not equal '\\x61'", out);
    }
    if (may_reach_maxvalue(evidence)) {
        sql_caveat_add_sentence("ccsim ignores the MAXVALUE of a sequence", out);
    }
    if (evidence->coverage == SQL_COVERS_ONE_ORDER) {
        add_spellings(evidence, out);
    }
}
