/* sql_bad_table.c - the note on a table that ccsim creates, but that a server rejects (sql_doubt.h).
 *
 * The rules cover the common mistakes in keys, not all that a server checks. Each rule returns the fault, or NULL. */
#include "sim/sql/caveat/sql_doubt.h"
#include "sim/sql/compile/sql_invalid.h"

static const char mistyped_reference[] = "a foreign key whose type differs from its parent's";

static const struct sql_column *child_column(const struct sql_reference *key, size_t position) {
    return &key->child->columns.items[key->columns.items[position]];
}

static struct sql_type parent_type(const struct sql_reference *key, size_t position) {
    return key->parent->columns.items[key->parent_columns.items[position]].type;
}

/* ---- MySQL and MariaDB ---- */

static bool begins_index(const struct sql_relation *relation, int column) {
    for (size_t i = 0; i < relation->indexes.count; i++) {
        if (relation->indexes.items[i]->columns.items[0] == column) {
            return true;
        }
    }
    return false;
}

static const char *auto_increment_fault(const struct sql_relation *relation) {
    for (size_t i = 0; i < relation->shown.count; i++) {
        int column = relation->shown.items[i];
        if (relation->columns.items[column].sequence == NULL) {
            continue;
        }
        if (column != sql_serial_of(relation)) {
            return "two AUTO_INCREMENT columns";
        }
        if (!begins_index(relation, column)) {
            return "no key that begins with its AUTO_INCREMENT column";
        }
    }
    return NULL;
}

/* TEXT, BLOB and their longer forms. */
static bool is_long_text(struct sql_type type) {
    bool is_enum_or_set = type.labels != 0 || type.members != 0;
    bool is_short_binary = type.bytes > 0 && type.bytes < UINT16_MAX;
    bool has_length = type.length > 0 || type.is_fixed || is_short_binary;
    return type.kind == SQL_TEXT && !has_length && !is_enum_or_set;
}

static const char *innodb_index_fault(const struct sql_index *index, enum sql_dialect dialect) {
    /* MariaDB shortens or hashes a long key by itself, except for the primary key. */
    bool needs_length = dialect == SQL_MYSQL || index->primary;
    if (!needs_length || index->prefix > 0) {
        return NULL;
    }

    for (size_t i = 0; i < index->declared; i++) {
        const struct sql_column *column = &index->relation->columns.items[index->columns.items[i]];
        if (is_long_text(column->type) && !column->is_internal) {
            return "a key on a text without a length";
        }
    }
    return NULL;
}

static const char *innodb_reference_fault(const struct sql_reference *key) {
    bool sets_null = key->on_delete == SQL_SET_NULL || key->on_update == SQL_SET_NULL;
    for (size_t i = 0; i < key->columns.count; i++) {
        struct sql_type child = child_column(key, i)->type;
        struct sql_type parent = parent_type(key, i);
        if (child.kind != parent.kind || child.bits != parent.bits || child.is_unsigned != parent.is_unsigned) {
            return mistyped_reference;
        }
        if (sets_null && child_column(key, i)->not_null) {
            return "SET NULL for a column that is NOT NULL";
        }
    }
    return NULL;
}

static const char *innodb_fault(const struct sql_relation *relation, enum sql_dialect dialect) {
    const char *fault = auto_increment_fault(relation);
    for (size_t i = 0; i < relation->indexes.count && fault == NULL; i++) {
        fault = innodb_index_fault(relation->indexes.items[i], dialect);
    }
    for (size_t i = 0; i < relation->parents.count && fault == NULL; i++) {
        fault = innodb_reference_fault(relation->parents.items[i]);
    }
    return fault;
}

/* ---- PostgreSQL ---- */

static bool share_schema(const struct sql_relation *a, const struct sql_relation *b) {
    return a->schema == b->schema || sql_same_name(a->schema, b->schema);
}

/* All tables of a schema share the names of their indexes. */
static const char *postgres_index_fault(const struct sql_schema *schema, const struct sql_index *index) {
    if (index->is_internal) {
        return NULL;
    }

    for (size_t i = 0; i < schema->relations.count; i++) {
        const struct sql_relation *other = schema->relations.items[i];
        if (other == index->relation || !share_schema(other, index->relation)) {
            continue;
        }
        for (size_t k = 0; k < other->indexes.count; k++) {
            if (sql_same_name(other->indexes.items[k]->name, index->name)) {
                return "an index whose name another table uses";
            }
        }
    }
    return NULL;
}

static const char *postgres_reference_fault(const struct sql_reference *key) {
    for (size_t i = 0; i < key->columns.count; i++) {
        enum sql_kind child = child_column(key, i)->type.kind;
        enum sql_kind parent = parent_type(key, i).kind;
        bool widens_integer = child == SQL_INTEGER && parent == SQL_DECIMAL;
        bool are_moments = sql_kind_is_moment(child) && sql_kind_is_moment(parent);
        if (child != parent && !widens_integer && !are_moments) {
            return mistyped_reference;
        }
    }
    return NULL;
}

static const char *postgres_fault(const struct sql_schema *schema, const struct sql_relation *relation) {
    const char *fault = NULL;
    for (size_t i = 0; i < relation->indexes.count && fault == NULL; i++) {
        fault = postgres_index_fault(schema, relation->indexes.items[i]);
    }
    for (size_t i = 0; i < relation->parents.count && fault == NULL; i++) {
        fault = postgres_reference_fault(relation->parents.items[i]);
    }
    return fault;
}

/* ---- The note ---- */

void sql_bad_table_add(const struct sql_evidence *evidence, struct text *out) {
    const struct sql_schema *schema = evidence->server->schema;
    enum sql_dialect dialect = schema->values->dialect;
    if (!sql_invalid_applies(evidence->server->script->shown, dialect)) {
        return;
    }

    for (size_t i = 0; i < schema->relations.count; i++) {
        const struct sql_relation *relation = schema->relations.items[i];
        bool is_used = sql_rows_of(relation)->table != NULL;
        if (!is_used) {
            continue;
        }

        const char *fault = NULL;
        if (sql_is_innodb(dialect)) {
            fault = innodb_fault(relation, dialect);
        } else if (dialect == SQL_POSTGRES) {
            fault = postgres_fault(schema, relation);
        }

        if (fault != NULL) {
            sql_caveat_add_sentence("the server may reject the table", out);
            text_add(out, " %s, because it has %s", relation->name, fault);
            return;
        }
    }
}
