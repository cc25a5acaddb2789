/* schedule_schema.c - the database tables of a schedule: the header lines `table u: k P` and `index v`, and the step
 * `l1(u,AX)`. Rows and predicates that no `table` line lists are in table 0, which has no name. */
#include "sim/schedules/notation/schedule_parser.h"

#include <string.h>

static uint8_t find_table(const struct schedule_parser *parser, const char *name, size_t length) {
    for (uint8_t i = 1; i <= parser->named_tables; i++) {
        if (strlen(parser->table_names[i]) == length && memcmp(parser->table_names[i], name, length) == 0) {
            return i;
        }
    }
    return 0;
}

uint8_t schedule_group_of(const struct schedule_parser *parser, const struct schedule_groups *groups,
                          const char *name) {
    uint32_t number = names_find(&parser->setting_names, name, strlen(name));
    return number < groups->count ? groups->items[number] : 0;
}

uint8_t schedule_home_of(const struct schedule_parser *parser, const char *name) {
    return schedule_group_of(parser, &parser->homes, name);
}

/* --- header lines --- */

/* Reads `u:`, and declares the table if it is new. */
static bool take_table(struct schedule_parser *parser, uint8_t *table) {
    schedule_skip_blanks(parser);
    const char *name = parser->at;
    size_t length = schedule_name_length(parser);
    const char *colon = schedule_after_blanks(name + length, parser->end);
    if (length == 0 || colon == parser->end || *colon != ':') {
        return schedule_fail(parser, colon, "expected the table's name and `:', as in `table u: k P'");
    }
    if (length > SCHEDULE_NAME_MAX) {
        return schedule_fail(parser, name, "names have at most %d bytes", SCHEDULE_NAME_MAX);
    }

    *table = find_table(parser, name, length);
    bool is_new = *table == 0; /* not found: table 0 is the default table, which has no name */
    if (is_new) {
        if (parser->named_tables == SCHEDULE_TABLES_MAX - 1) {
            return schedule_fail(parser, name, "at most %d tables can be declared", SCHEDULE_TABLES_MAX - 1);
        }
        *table = ++parser->named_tables;
        parser->table_names[*table] = schedule_keep(parser->book, name, length);
    }

    parser->at = schedule_after_blanks(colon + 1, parser->end);
    return true;
}

void schedule_members_line(struct schedule_parser *parser) {
    uint8_t table = 0;
    if (take_table(parser, &table)) {
        schedule_read_members(parser, &parser->homes, table, "a row or predicate");
    }
}

void schedule_read_members(struct schedule_parser *parser, struct schedule_groups *groups, uint8_t group,
                           const char *what) {
    /* The former members return to the default group, 0. */
    for (size_t i = 0; i < groups->count; i++) {
        if (groups->items[i] == group) {
            groups->items[i] = 0;
        }
    }

    while (parser->at < parser->end) {
        size_t length = schedule_name_length(parser);
        if (length == 0) {
            schedule_mistake_at(parser, parser->at, "expected the name of %s. Values belong in an init line", what);
            return;
        }

        uint32_t number = names_add(&parser->setting_names, parser->at, length);
        while (groups->count <= number) {
            vector_push(groups, 0);
        }
        groups->items[number] = group;
        parser->at = schedule_after_separators(parser->at + length, parser->end);
    }
}

void schedule_index_line(struct schedule_parser *parser) {
    schedule_skip_blanks(parser);
    parser->has_value_index = parser->at < parser->end && *parser->at == 'v';
    const char *rest = parser->has_value_index ? parser->at + 1 : parser->at;
    if (schedule_after_blanks(rest, parser->end) != parser->end) {
        schedule_mistake_at(parser, parser->at,
                            "only the value can get an index. Write `index v', or `index' to remove it");
    }
}

/* --- steps --- */

bool schedule_locks_table(const struct schedule_parser *parser, const struct schedule_head *head) {
    struct schedule_parser ahead = {.at = schedule_after_blanks(head->end, parser->end), .end = parser->end};
    if (!schedule_word_is(head->word, head->word_end, "l") || !schedule_begins_with(ahead.at, ahead.end, "([")) {
        return false;
    }
    ahead.at = schedule_after_blanks(ahead.at + 1, ahead.end);
    return find_table(parser, ahead.at, schedule_name_length(&ahead)) != 0;
}

bool schedule_take_table_lock(struct schedule_parser *parser, struct schedule_step *step) {
    size_t length = schedule_name_length(parser);
    step->table = find_table(parser, parser->at, length);
    parser->at = schedule_after_blanks(parser->at + length, parser->end);
    if (parser->at < parser->end && *parser->at == ',') {
        parser->at = schedule_after_blanks(parser->at + 1, parser->end);
        const char *end = parser->at + schedule_name_length(parser);
        for (step->table_mode = 0; step->table_mode < (uint8_t)TABLE_MODES; step->table_mode++) {
            if (schedule_word_is(parser->at, end, table_mode_names[step->table_mode])) {
                parser->at = end;
                return true;
            }
        }
    }
    return schedule_fail(parser, parser->at, "expected `,' and a lock mode: AS RS RX SUX S SRX X AX");
}

static void assign_table(struct schedule_parser *parser, const struct schedule *schedule, struct schedule_step *step) {
    const char *problem = NULL;
    if (step->predicate != SCHEDULE_NONE) {
        const struct schedule_predicate *predicate = &schedule->predicates[step->predicate];
        step->table = predicate->table;
        if (step->conditional && schedule_is_filter(&predicate->also)) {
            problem = "has three tests, counting if=. Use at most two besides the bounds on the id";
        }
    }

    for (uint32_t i = 0; i < step->row_count; i++) {
        uint8_t table = schedule->rows[schedule->row_list[step->first_row + i]].table;
        if (i > 0 && table != step->table) {
            problem = "names rows of different tables. Write one step for each table";
        }
        step->table = table;
    }

    if (problem != NULL) {
        schedule_mistake(parser->book, parser->source, step->line, step->column, "%.*s %s", (int)step->length,
                         step->text, problem);
    }
}

void schedule_assign_tables(struct schedule_parser *parser, struct schedule *schedule) {
    memcpy(schedule->tables, parser->table_names, sizeof schedule->tables);
    schedule->table_count = (size_t)parser->named_tables + 1;
    schedule->has_value_index = parser->has_value_index;
    for (size_t i = 0; i < schedule->step_count; i++) {
        assign_table(parser, schedule, &schedule->steps[i]);
    }
}
