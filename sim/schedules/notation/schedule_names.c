/* schedule_names.c - decides which capital names of a schedule are predicates.
 *
 * The decision depends on the whole schedule, so the steps are first read as if every name were a row. A capital name
 * is a predicate if a header declares it, a q step reads it, or a step gives it a limit. It is also a predicate if the
 * schedule names rows in lower case and has no lock steps, unless an init or id line lists it as a row. Every other name is a row. */
#include "sim/schedules/notation/schedule_parser.h"

#include <string.h>

enum role {
    ROLE_ROW,
    ROLE_PREDICATE,
    ROLE_INFERRED, /* a predicate only because other names are in lower case */
    ROLE_REFUSED   /* a predicate for which a mistake has been reported */
};

struct meaning {
    enum role role;
    uint32_t number; /* the name's index among the rows or among the predicates */
};

const struct schedule_predicate *schedule_declared(const struct schedule_parser *parser, const char *name) {
    uint32_t number = names_find(&parser->setting_names, name, strlen(name));
    if (number == NAMES_NONE) {
        return NULL;
    }

    for (size_t i = 0; i < parser->declared.count; i++) {
        if (parser->declared.items[i].name == parser->setting_names.items[number]) {
            return &parser->declared.items[i];
        }
    }
    return NULL;
}

static bool has_id(const struct schedule_parser *parser, const char *name) {
    uint32_t number = names_find(&parser->setting_names, name, strlen(name));
    return number < parser->ids.count && parser->ids.items[number].name != NULL;
}

static bool has_lower_case_name(const struct names *names) {
    for (size_t i = 0; i < names->count; i++) {
        if (names->items[i][0] >= 'a' && names->items[i][0] <= 'z') {
            return true;
        }
    }
    return false;
}

/* Decides for each name whether it is a row, which is the default, or a predicate. ROLE_INFERRED is an undeclared
 * predicate: a name in upper case among rows in lower case. */
static void assign_roles(struct schedule_parser *parser, struct meaning *meanings) {
    bool case_decides = !parser->has_lock_steps && has_lower_case_name(&parser->rows);
    for (size_t i = 0; i < parser->rows.count; i++) {
        const char *name = parser->rows.items[i];
        if (!schedule_upper(name[0])) {
            continue;
        }
        /* The rows with initial values come first in parser->rows. */
        bool is_listed_row = i < parser->inits.count || has_id(parser, name);
        if (schedule_declared(parser, name) != NULL) {
            meanings[i].role = ROLE_PREDICATE;
        } else if (case_decides && !is_listed_row) {
            meanings[i].role = ROLE_INFERRED;
        }
    }

    for (size_t i = 0; i < parser->steps.count; i++) {
        const struct schedule_step *step = &parser->steps.items[i];
        if (step->kind == SCHEDULE_QUERY || step->limit > 0) {
            meanings[parser->row_list.items[step->first_row]].role = ROLE_PREDICATE;
        }
    }

    for (size_t i = 0; i < parser->inits.count; i++) {
        if (meanings[i].role != ROLE_ROW) {
            schedule_mistake(parser->book, parser->source, parser->first_line, /*column=*/1,
                             "%s is both a predicate and a row with an initial value. Rename one of them",
                             parser->rows.items[i]);
            meanings[i].role = ROLE_ROW;
        }
    }
}

/* Replaces *row, the number of a name, with the number of its row. Reports a mistake if the name is no row. */
static void need_row(struct schedule_parser *parser, const struct schedule_step *step, struct meaning *meanings,
                     uint32_t *row) {
    struct meaning *meaning = &meanings[*row];
    const char *name = parser->rows.items[*row];
    *row = meaning->number;

    if (meaning->role == ROLE_INFERRED) {
        schedule_mistake(parser->book, parser->source, step->line, step->column,
                         "%.*s is ambiguous: %s can be a row or a predicate, because other rows are in lower case. "
                         "Write all rows in the same case. Only q, u and s read a predicate",
                         (int)step->length, step->text, name);
    } else if (meaning->role == ROLE_PREDICATE) {
        schedule_mistake(parser->book, parser->source, step->line, step->column,
                         "%.*s needs a row, but %s is a predicate. Name a row, or read the predicate with q%s(%s)",
                         (int)step->length, step->text, name, parser->txns.items[step->txn], name);
    }

    if (meaning->role != ROLE_ROW) {
        meaning->role = ROLE_REFUSED; /* each name is reported once */
    }
}

/* Replaces the numbers of the step's names with those of its rows or its predicate. */
static void resolve_step(struct schedule_parser *parser, struct schedule_step *step, struct meaning *meanings) {
    bool may_have_predicate = step->row_count == 1 && step->kind != SCHEDULE_READ && step->kind != SCHEDULE_INSERT;
    if (may_have_predicate) {
        uint32_t first = parser->row_list.items[step->first_row];
        const char *name = parser->rows.items[first];
        if (meanings[first].role != ROLE_ROW) {
            step->predicate = meanings[first].number;
            step->row_count = 0;
        }
        if (meanings[first].role != ROLE_ROW && strpbrk(name, ".: ") != NULL) {
            schedule_mistake(
                parser->book, parser->source, step->line, step->column,
                "%s was read as a predicate, but only the name of a row may contain dots, colons or blanks", name);
        } else if (meanings[first].role == ROLE_INFERRED) {
            schedule_warn(parser, SCHEDULE_WARN_INFERRED, step->line, step->column,
                          "%s was read as a predicate that matches every row, because the rows are in lower case. If "
                          "it is a row, write it in lower case too. Otherwise declare it: --pred '%s: true'.",
                          name, name);
        }
    }

    for (uint32_t i = 0; i < step->row_count; i++) {
        need_row(parser, step, meanings, &parser->row_list.items[step->first_row + i]);
    }
    if (step->value.row != SCHEDULE_NONE) {
        need_row(parser, step, meanings, &step->value.row);
    }
}

/* In X1(A B), a comma may be missing. */
static void warn_of_comma(struct schedule_parser *parser, const char *name) {
    const char *blank = strchr(name, ' ');
    if (blank == NULL) {
        return;
    }

    bool begins_with_row = names_find(&parser->rows, name, (size_t)(blank - name)) != NAMES_NONE;
    bool ends_with_row = names_find(&parser->rows, blank + 1, strlen(blank + 1)) != NAMES_NONE;
    if (begins_with_row || ends_with_row) {
        schedule_warn(parser, SCHEDULE_WARN_COMMA, parser->first_line, /*column=*/1,
                      "`%s' was read as the name of one row. If it is not, put a comma between its parts.", name);
    }
}

void schedule_resolve_names(struct schedule_parser *parser) {
    struct meaning *meanings = mem_new(parser->rows.count, sizeof *meanings);
    struct names rows = {0};
    assign_roles(parser, meanings);

    for (size_t i = 0; i < parser->rows.count; i++) {
        const char *name = parser->rows.items[i];
        warn_of_comma(parser, name);
        struct names *names = meanings[i].role == ROLE_ROW ? &rows : &parser->predicates;
        meanings[i].number = names_add(names, name, strlen(name));
    }
    for (size_t i = 0; i < parser->steps.count; i++) {
        resolve_step(parser, &parser->steps.items[i], meanings);
    }

    names_free(&parser->rows);
    parser->rows = rows;
    mem_free(meanings);
}
