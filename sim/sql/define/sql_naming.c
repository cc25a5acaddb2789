/* sql_naming.c - the names that the products give to constraints and indexes. Errors print them, and ON CONFLICT and
 * FORCE INDEX refer to them. SQL Server and Oracle make up random names; they get those of PostgreSQL. */
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/sql/define/sql_draft.h"

enum { POSTGRES_NAME_MAX = 63 };

static const char *keep(struct sql_draft *draft, const struct text *text) {
    return sql_arena_string(draft->arena, text_string(text), text->length);
}

static const char *numbered(struct sql_draft *draft, const char *before, const char *middle, int number) {
    SCOPED_TEXT(name);
    text_add(&name, "%s%s%d", before, middle, number);
    return keep(draft, &name);
}

static bool is_taken(const struct sql_relation *relation, const char *name) {
    bool found = false;
    for (size_t i = 0; i < relation->indexes.count; i++) {
        found |= sql_same_name(relation->indexes.items[i]->name, name);
    }
    for (size_t i = 0; i < relation->checks.count; i++) {
        found |= sql_same_name(relation->checks.items[i].name, name);
    }
    for (size_t i = 0; i < relation->parents.count; i++) {
        found |= sql_same_name(relation->parents.items[i]->name, name);
    }
    return found;
}

/* Builds table_middle_label. Like PostgreSQL, it shortens the longer of the first two parts until the name fits. */
const char *sql_naming_join(struct sql_draft *draft, const char *table, const char *middle, const char *label) {
    size_t table_length = strlen(table);
    size_t middle_length = strlen(middle);
    size_t underscores = middle_length > 0 ? 2 : 1;
    size_t room = POSTGRES_NAME_MAX - strlen(label) - underscores;
    while (table_length + middle_length > room) {
        if (table_length > middle_length) {
            table_length--;
        } else {
            middle_length--;
        }
    }

    SCOPED_TEXT(name);
    /* A cut must not split a multibyte character. */
    text_add_bytes(&name, table, encoding_prefix_length(table, strlen(table), table_length));
    if (middle_length > 0) {
        text_add(&name, "_");
        text_add_bytes(&name, middle, encoding_prefix_length(middle, strlen(middle), middle_length));
    }
    text_add(&name, "_%s", label);
    return keep(draft, &name);
}

/* Sets *name to the only column of an expression, or to "" if it has several. */
static void find_only_column(const struct sql_expr *expr, const char **name) {
    if (expr->op == SQL_COLUMN) {
        bool is_only = *name == NULL || sql_same_name(*name, expr->name);
        *name = is_only ? expr->name : "";
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        find_only_column(expr->args.items[i], name);
    }
}

static const char *only_column(const struct sql_expr *expr) {
    const char *name = NULL;
    find_only_column(expr, &name);
    return name != NULL ? name : "";
}

const char *sql_naming_expression(struct sql_draft *draft, const struct sql_expr *expr) {
    const char *function = expr->op == SQL_FUNCTION ? expr->name : "expression";
    const char *column = only_column(expr);
    SCOPED_TEXT(name);
    text_add(&name, "%s(%s)", function, *column != '\0' ? column : "...");
    return keep(draft, &name);
}

/* Examples: orders_pkey, orders_customer_id_fkey, and orders_total_check1 if orders_total_check is taken. */
static const char *postgres_name(struct sql_draft *draft, const struct sql_relation *relation,
                                 const struct sql_constraint *constraint) {
    static const char *const labels[] = {[SQL_PRIMARY_KEY] = "pkey",
                                         [SQL_UNIQUE_KEY] = "key",
                                         [SQL_PLAIN_INDEX] = "idx",
                                         [SQL_FOREIGN_KEY] = "fkey",
                                         [SQL_CHECK] = "check"};

    SCOPED_TEXT(middle);
    if (constraint->kind == SQL_CHECK) {
        text_add(&middle, "%s", only_column(constraint->expr));
    } else if (constraint->kind != SQL_PRIMARY_KEY) {
        for (size_t i = 0; i < constraint->keys.count; i++) {
            const struct sql_expr *key = constraint->keys.items[i];
            bool has_name = key->op == SQL_COLUMN || key->op == SQL_FUNCTION;
            if (i > 0) {
                text_add(&middle, "_");
            }
            text_add(&middle, "%s", has_name ? key->name : "expr");
        }
    }

    const char *label = draft->statement->definition->kind == SQL_CREATE_INDEX ? "idx" : labels[constraint->kind];
    const char *name = sql_naming_join(draft, relation->name, text_string(&middle), label);
    for (int number = 1; is_taken(relation, name); number++) {
        name = sql_naming_join(draft, relation->name, text_string(&middle), numbered(draft, label, "", number));
    }
    return name;
}

/* The highest N among the foreign keys that are named TABLE_ibfk_N, or 0. */
static int highest_reference_number(const struct sql_relation *relation) {
    SCOPED_TEXT(stem);
    text_add(&stem, "%s_ibfk_", relation->name);
    int highest = 0;
    for (size_t i = 0; i < relation->parents.count; i++) {
        const char *name = relation->parents.items[i]->name;
        int64_t number = 0;
        bool is_numbered =
            strncmp(name, stem.bytes, stem.length) == 0 && text_parse_integer(name + stem.length, &number);
        if (is_numbered && number > highest && number < INT32_MAX) {
            highest = (int)number;
        }
    }
    return highest;
}

static const char *innodb_name(struct sql_draft *draft, struct sql_relation *relation,
                               const struct sql_constraint *constraint) {
    struct sql_draft_relation *own = sql_draft_of(relation);
    if (constraint->kind == SQL_PRIMARY_KEY) {
        return "PRIMARY";
    }
    if (constraint->kind == SQL_FOREIGN_KEY) {
        /* ALTER TABLE continues after the highest number in use. */
        if (own->creation != draft->statement) {
            own->unnamed_references = highest_reference_number(relation);
        }
        own->unnamed_references++;
        return numbered(draft, relation->name, "_ibfk_", own->unnamed_references);
    }

    if (constraint->kind == SQL_CHECK && draft->dialect == SQL_MYSQL) {
        own->unnamed_checks++;
        return numbered(draft, relation->name, "_chk_", own->unnamed_checks);
    }
    /* MariaDB names the CHECK of a column after that column, and numbers the others. */
    if (constraint->kind == SQL_CHECK && constraint->is_inline && *only_column(constraint->expr) != '\0') {
        SCOPED_TEXT(name);
        text_add(&name, "%s.%s", relation->name, only_column(constraint->expr));
        return keep(draft, &name);
    }
    if (constraint->kind == SQL_CHECK) {
        own->unnamed_checks++;
        return numbered(draft, "CONSTRAINT", "_", own->unnamed_checks);
    }

    /* An index is named after its first column: email, email_2, email_3. */
    const struct sql_expr *key = constraint->keys.items[0];
    /* The parser stores the prefix key `name(10)` as the call left(name, 10). */
    bool is_prefix = key->op == SQL_FUNCTION && sql_same_name(key->name, "left");
    bool is_column = key->op == SQL_COLUMN || is_prefix;
    const char *stem = is_column ? only_column(key) : "functional_index";
    const char *name = stem;
    for (int number = 2; is_taken(relation, name); number++) {
        name = numbered(draft, stem, "_", number);
    }
    return name;
}

const char *sql_naming_default(struct sql_draft *draft, struct sql_relation *relation,
                               const struct sql_constraint *constraint) {
    if (sql_is_innodb(draft->dialect)) {
        return innodb_name(draft, relation, constraint);
    }
    if (draft->dialect == SQL_SQLITE && constraint->kind == SQL_UNIQUE_KEY) {
        struct sql_draft_relation *own = sql_draft_of(relation);
        own->unnamed_keys++;
        SCOPED_TEXT(name);
        text_add(&name, "sqlite_autoindex_%s_%d", relation->name, own->unnamed_keys);
        return keep(draft, &name);
    }
    return postgres_name(draft, relation, constraint);
}
