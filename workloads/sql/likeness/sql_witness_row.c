/* sql_witness_row.c - finds the row that shows a fault, and states its values. */
#include <stdlib.h>
#include <string.h>

#include "sim/sql/key/sql_key.h"
#include "workloads/sql/likeness/sql_witness.h"

static bool can_name_row(const struct sql_edition *version, const struct sql_edition *other,
                         const struct sql_relation *relation, const char *column) {
    const struct sql_measure total = {.kind = MEASURE_TOTAL, .relation = relation, .column = column};
    const struct sql_measure *own = sql_measure_find(version, &total), *others = sql_measure_find(other, &total);
    return own != NULL && others != NULL && own->is_steady && others->is_steady &&
           sql_edition_writes(version, "updates", relation->name, column) ==
               sql_edition_writes(other, "updates", relation->name, column);
}

struct sql_witness sql_witness_open(const struct sql_edition *version, const struct sql_edition *other,
                                    const struct sql_measure *measure) {
    struct sql_witness witness = {.measure = measure, .is_brief = version->is_single};
    const struct sql_relation *relation = measure->relation;
    const struct sql_index *key = sql_measure_key(relation);
    bool is_updated_row = version == other && sql_measure_is_updated(version, measure);
    bool uses_key = key != NULL && measure->kind != MEASURE_ROWS;
    for (size_t i = 0; uses_key && i < key->declared; i++) {
        const char *column = relation->columns.items[key->columns.items[i]].name;
        uses_key = (is_updated_row || can_name_row(version, other, relation, column)) &&
                   !sql_same_name(column, measure->column);
        sql_push(&witness.arena, &witness.naming, column);
    }
    if (uses_key) {
        witness.has_only_sum = measure->kind == MEASURE_TOTAL && measure->is_number;
        return witness;
    }

    /* The generated key of a new row says nothing, so the other values name the row. */
    witness.naming.count = 0;
    for (size_t i = 0; i < relation->shown.count; i++) {
        const char *column = relation->columns.items[relation->shown.items[i]].name;
        if (can_name_row(version, other, relation, column) && !sql_same_name(column, measure->column)) {
            sql_push(&witness.arena, &witness.naming, column);
        }
    }
    return witness;
}

void sql_witness_take(struct sql_witness *witness, struct sql_edition *version, enum sql_witness_state state) {
    const struct sql_measure *measure = sql_measure_find(version, witness->measure);
    const struct sql_relation *relation = measure->relation;
    sql_measure_take(version, version->now);
    witness->amounts[state] = (int64_t)(witness->measure->start + version->now[measure - version->measures.items]);

    const struct sql_differences *changes = sql_measure_changes(version, relation);
    for (size_t i = 0; i < changes->count; i++) {
        int64_t cells[SQL_COLUMNS_MAX + 2 * SQL_KEY_COLUMNS_MAX];
        sql_row_unpack(&version->script.values, relation, changes->items[i].key, changes->items[i].value, cells);
        SCOPED_TEXT(name);
        SCOPED_TEXT(value);
        for (size_t k = 0; k < witness->naming.count; k++) {
            int cell = sql_column_find(relation, witness->naming.items[k]);
            text_add(&name, "%s%s = ", k > 0 ? ", " : "", witness->naming.items[k]);
            sql_literal_add(&version->script.values, cells[cell], relation->columns.items[cell].type.kind, &name);
        }
        if (measure->kind != MEASURE_ROWS) {
            sql_literal_add(&version->script.values, cells[measure->cell],
                            relation->columns.items[measure->cell].type.kind, &value);
        }

        struct sql_witness_row row = {.name = sql_arena_string(&witness->arena, text_string(&name), name.length),
                                      .value = sql_arena_string(&witness->arena, text_string(&value), value.length)};
        row.counts[state] = changes->items[i].is_new ? 1 : -1;
        vector_push(&witness->rows, row);
    }
}

static int compare_rows(const void *left, const void *right) {
    const struct sql_witness_row *a = left, *b = right;
    int order = strcmp(a->name, b->name);
    return order != 0 ? order : strcmp(a->value, b->value);
}

static void merge_equal_rows(struct sql_witness *witness) {
    struct sql_witness_row *rows = witness->rows.items;
    qsort(rows, witness->rows.count, sizeof *rows, compare_rows);
    size_t count = 0;
    for (size_t i = 0; i < witness->rows.count; i++) {
        if (count == 0 || compare_rows(&rows[count - 1], &rows[i]) != 0) {
            rows[count++] = rows[i];
            continue;
        }
        for (int state = 0; state < WITNESS_STATES; state++) {
            rows[count - 1].counts[state] += rows[i].counts[state];
        }
    }
    witness->rows.count = count;
}

/* Returns a row that is more frequent in `state` than in `other`, or NULL. Unless `name` is NULL, the row has that name. */
static const struct sql_witness_row *find_extra(const struct sql_witness *witness, enum sql_witness_state state,
                                                enum sql_witness_state other, const char *name) {
    for (size_t i = 0; i < witness->rows.count; i++) {
        const struct sql_witness_row *row = &witness->rows.items[i];
        if (row->counts[state] > row->counts[other] && (name == NULL || strcmp(row->name, name) == 0)) {
            return row;
        }
    }
    return NULL;
}

/* Returns a name or a value as the witness shows it. */
static const char *shown(struct sql_witness *witness, const char *words) {
    if (!witness->is_brief) {
        return words;
    }
    SCOPED_TEXT(brief);
    sql_witness_add_briefly(words, &brief);
    return sql_arena_string(&witness->arena, text_string(&brief), brief.length);
}

static void add_row_counts(struct sql_witness *witness, const char *expected, const char *found, struct text *out) {
    const int64_t *counts = witness->amounts;
    text_add(out, "%s had %lld row%s. It has %lld %s, but %lld %s.", witness->measure->relation->name,
             (long long)counts[WITNESS_BEFORE], text_plural((uint64_t)counts[WITNESS_BEFORE]),
             (long long)counts[WITNESS_EXPECTED], expected, (long long)counts[WITNESS_FOUND], found);

    bool has_more = counts[WITNESS_FOUND] > counts[WITNESS_EXPECTED];
    const struct sql_witness_row *extra = find_extra(witness, WITNESS_FOUND, WITNESS_EXPECTED, NULL);
    const struct sql_witness_row *missing = find_extra(witness, WITNESS_EXPECTED, WITNESS_FOUND, NULL);
    const struct sql_witness_row *row = has_more ? extra : missing;
    if (row != NULL && witness->naming.count > 0) {
        text_add(out, " The row (%s) is %s.", shown(witness, row->name), has_more ? "extra" : "missing");
    }
}

static void add_values(struct sql_witness *witness, const char *expected, const char *found, struct text *out) {
    const char *table = witness->measure->relation->name, *column = witness->measure->column;
    const struct sql_witness_row *right = find_extra(witness, WITNESS_EXPECTED, WITNESS_FOUND, NULL);
    const struct sql_witness_row *extra = find_extra(witness, WITNESS_FOUND, WITNESS_EXPECTED, NULL);
    if (witness->has_only_sum || right == NULL || extra == NULL) {
        if (witness->measure->kind != MEASURE_TOTAL || !witness->measure->is_number) {
            text_add(out, "The values of %s.%s belong to other rows %s.", table, column, found);
            return;
        }
        text_add(out, "The sum of %s.%s was %.15g. It is %.15g %s, but %.15g %s.", table, column,
                 (double)witness->amounts[WITNESS_BEFORE] / (double)MEASURE_UNIT,
                 (double)witness->amounts[WITNESS_EXPECTED] / (double)MEASURE_UNIT, expected,
                 (double)witness->amounts[WITNESS_FOUND] / (double)MEASURE_UNIT, found);
        return;
    }

    const struct sql_witness_row *wrong = find_extra(witness, WITNESS_FOUND, WITNESS_EXPECTED, right->name);
    if (wrong == NULL) {
        text_add(out, "%s has the row (%s = %s, %s) %s, but (%s = %s, %s) %s.", table, column,
                 shown(witness, right->value), shown(witness, right->name), expected, column,
                 shown(witness, extra->value), shown(witness, extra->name), found);
        return;
    }

    const struct sql_witness_row *before = find_extra(witness, WITNESS_BEFORE, WITNESS_EXPECTED, right->name);
    if (before == NULL) {
        before = find_extra(witness, WITNESS_BEFORE, WITNESS_FOUND, right->name);
    }
    text_add(out, "%s.%s", table, column);
    if (witness->naming.count > 0) {
        text_add(out, " in the row (%s)", shown(witness, right->name));
    }
    if (before != NULL && !witness->is_brief) {
        text_add(out, " was %s. It", shown(witness, before->value));
    }
    text_add(out, " is %s %s, but %s %s.", shown(witness, right->value), expected, shown(witness, wrong->value), found);
}

void sql_witness_close(struct sql_witness *witness, const char *expected, const char *found, struct text *out) {
    merge_equal_rows(witness);
    if (witness->measure->kind == MEASURE_ROWS) {
        add_row_counts(witness, expected, found, out);
    } else {
        add_values(witness, expected, found, out);
    }
    vector_free(&witness->rows);
    sql_arena_free(&witness->arena);
}
