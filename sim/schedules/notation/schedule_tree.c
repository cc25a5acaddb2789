/* schedule_tree.c - the hierarchy of locks: the header line `tree Book: B4 B9` names a parent and its children. */
#include "sim/schedules/notation/schedule_cells.h"

enum { TREE_DEPTH_MAX = 32 };

/* Returns the number of the name in parser->tree_names. */
static uint32_t add_node(struct schedule_parser *parser, struct cell name) {
    uint32_t number = names_add(&parser->tree_names, name.at, (size_t)(name.end - name.at));
    if (number == parser->parents.count) {
        vector_push(&parser->parents, SCHEDULE_NONE);
    }
    return number;
}

static void add_children(struct schedule_parser *parser, const char *at, const char *separators, uint32_t parent) {
    for (const char *end; at < parser->end; at = end + 1) {
        end = schedule_find_any(at, parser->end, separators);
        uint32_t child = add_node(parser, cell_trimmed(at, end));
        if (child != parent) {
            parser->parents.items[child] = parent;
        }
    }
}

static bool is_node_name(struct cell name) {
    ptrdiff_t length = name.end - name.at;
    return length > 0 && length <= SCHEDULE_NAME_MAX && schedule_after_long_name(name.at, name.end) == name.end;
}

static void remove_children(struct schedule_parser *parser, uint32_t parent) {
    for (size_t i = 0; i < parser->parents.count; i++) {
        if (parser->parents.items[i] == parent) {
            parser->parents.items[i] = SCHEDULE_NONE;
        }
    }
}

void schedule_tree_line(struct schedule_parser *parser) {
    schedule_skip_blanks(parser);
    size_t length = (size_t)(parser->end - parser->at);
    const char *colon = memmem(parser->at, length, ": ", 2); /* a name can contain a colon */
    if (colon == NULL) {
        colon = memchr(parser->at, ':', length);
    }
    if (colon == NULL || !is_node_name(cell_trimmed(parser->at, colon))) {
        schedule_mistake_at(parser, parser->at, "expected a parent, `:' and its children, as in `tree Book: B4 B9'");
        return;
    }

    size_t known = parser->parents.count;
    uint32_t parent = add_node(parser, cell_trimmed(parser->at, colon));
    /* A new line replaces the earlier children of its parent. */
    bool is_known = parent < known;
    if (is_known) {
        remove_children(parser, parent);
    }

    /* Without a comma, `Row 7` is one child or two. Both readings are entered, and the steps name only one of them. */
    add_children(parser, colon + 1, ",", parent);
    if (memchr(colon, ',', (size_t)(parser->end - colon)) == NULL) {
        add_children(parser, colon + 1, " \t", parent);
    }
}

/* Returns the name of the row's parent, or NULL. */
static const char *parent_of(const struct schedule_parser *parser, const char *row) {
    uint32_t node = names_find(&parser->tree_names, row, strlen(row));
    bool has_parent = node != NAMES_NONE && parser->parents.items[node] != SCHEDULE_NONE;
    return has_parent ? parser->tree_names.items[parser->parents.items[node]] : NULL;
}

void schedule_add_ancestors(struct schedule_parser *parser) {
    bool has_no_tree = parser->parents.count == 0;
    if (has_no_tree) {
        return;
    }

    /* The loop also visits the rows that it adds. */
    for (size_t i = 0; i < parser->rows.count; i++) {
        const char *parent = parent_of(parser, parser->rows.items[i]);
        if (parent == NULL) {
            continue;
        }

        size_t known = parser->rows.count;
        names_add(&parser->rows, parent, strlen(parent));
        bool is_new = parser->rows.count > known;
        if (is_new && names_find(&parser->predicates, parent, strlen(parent)) != NAMES_NONE) {
            schedule_mistake(parser->book, parser->source, parser->first_line, /*column=*/1,
                             "%s was read as a predicate, but a `tree' line names it as a parent. Rename one of them",
                             parent);
        }
    }
}

void schedule_assign_parents(struct schedule_parser *parser, struct schedule *schedule) {
    schedule->has_tree = parser->parents.count > 0;
    if (!schedule->has_tree) {
        return;
    }

    for (size_t i = 0; i < schedule->row_count; i++) {
        const char *name = schedule->rows[i].name;
        const char *above = parent_of(parser, name);
        if (above != NULL) {
            schedule->rows[i].parent = names_find(&parser->rows, above, strlen(above));
            schedule->rows[schedule->rows[i].parent].has_children = true;
        } else if (names_find(&parser->tree_names, name, strlen(name)) == NAMES_NONE) {
            schedule_warn(parser, SCHEDULE_WARN_NO_PARENT, schedule->line, /*column=*/1,
                          "no `tree' line names %s, so it has no parent. If the names of children contain blanks, "
                          "separate them with commas.",
                          name);
        }

        int depth = 1;
        for (; above != NULL; above = parent_of(parser, above)) {
            depth++;
            if (depth > TREE_DEPTH_MAX) {
                schedule_mistake(parser->book, parser->source, schedule->line, /*column=*/1,
                                 "the `tree' lines form a cycle above %s, or have more than %d levels", name,
                                 TREE_DEPTH_MAX);
                return;
            }
        }
    }
}
