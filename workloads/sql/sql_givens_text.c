/* sql_givens_text.c - writes the values of variables into SQL, so that its saved examples and cures need no flags. */
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/sql/read/sql_plain.h"
#include "sim/sql/read/sql_token.h"
#include "workloads/sql/sql_branches.h"
#include "workloads/sql/sql_givens.h"

struct givens_writer {
    struct sql_pgbench pgbench; /* comes first */
    const struct sql_givens *variables;
    struct sql_script script;
    struct sql_statements disabled;
    struct sql_lexer rest; /* of the old text */
    struct text out;
    bool has_changed;
};

static bool has_no_line(const struct sql_pgbench *pgbench, uint32_t line) {
    (void)pgbench, (void)line;
    return false;
}

static bool is_given(const struct sql_pgbench *pgbench, const char *name) {
    return sql_givens_have(((const struct givens_writer *)pgbench)->variables, name);
}

static const char *start_of(struct sql_lexer rest, const struct sql_statement *statement) {
    struct sql_place place = statement->place;
    while (rest.at < rest.end && (rest.place.line < place.line || rest.place.column < place.column)) {
        sql_lexer_skip(&rest, rest.at + 1);
    }
    return rest.at;
}

static void copy_up_to(struct givens_writer *writer, const char *end) {
    text_add_bytes(&writer->out, writer->rest.at, (size_t)(end - writer->rest.at));
    sql_lexer_skip(&writer->rest, end);
}

/* Keeps only the line breaks. */
static void drop_up_to(struct givens_writer *writer, const char *end) {
    uint32_t line = writer->rest.place.line;
    sql_lexer_skip(&writer->rest, end);
    for (; line < writer->rest.place.line; line++) {
        text_add(&writer->out, "\n");
    }
    writer->has_changed = true;
}

/* A given value comes from no line of the text. */
static bool has_given_value(const struct sql_statement *statement) {
    return statement->command == SQL_ASSIGN && statement->query != NULL && statement->query->place.line == 0;
}

static void add_assignment(struct givens_writer *writer, const struct sql_statement *statement) {
    const char *name = writer->script.variables.items[statement->stores.items[0]];
    if (*name == '@') {
        text_add(&writer->out, "SET %s = ", name);
    } else {
        text_add(&writer->out, "\\set %s ", name + strspn(name, ":"));
    }
    sql_literal_add(&writer->script.values, statement->query->items.items[0].expr->value, SQL_UNKNOWN, &writer->out);
    writer->has_changed = true;
}

static void write_statement(struct givens_writer *writer, const struct sql_statement *statement) {
    if (has_given_value(statement)) {
        copy_up_to(writer, start_of(writer->rest, statement));
        add_assignment(writer, statement);
        drop_up_to(writer, writer->rest.at + strlen(statement->text));
    }
}

/* The first values share the line of the first statement. Returns the position of that statement. */
static size_t write_first_values(struct givens_writer *writer) {
    const struct sql_statements *setup = &writer->script.setup;
    size_t count = 0;
    while (count < setup->count && setup->items[count]->place.line == 0) {
        count++;
    }

    bool has_own_setup = count < setup->count;
    if (has_own_setup) {
        copy_up_to(writer, start_of(writer->rest, setup->items[count]));
    }
    for (size_t i = 0; i < count; i++) {
        add_assignment(writer, setup->items[i]);
        text_add(&writer->out, has_own_setup ? "; " : ";\n");
    }
    return count;
}

static void write_setup(struct givens_writer *writer) {
    const struct sql_statements *setup = &writer->script.setup;
    size_t dropped = 0;
    for (size_t i = write_first_values(writer); i < setup->count; i++) {
        const struct sql_statement *statement = setup->items[i];
        if (dropped == writer->disabled.count || writer->disabled.items[dropped] != statement) {
            write_statement(writer, statement);
            continue;
        }

        /* Skipped SQL also loses its semicolon or its rows. At least an \endif follows it. */
        copy_up_to(writer, start_of(writer->rest, statement));
        if (statement->text[0] == '\\') {
            drop_up_to(writer, writer->rest.at + strlen(statement->text));
        } else {
            drop_up_to(writer, start_of(writer->rest, setup->items[i + 1]));
        }
        dropped++;
    }
}

static void write_script(struct givens_writer *writer) {
    /* If a branch depends on a query, a server decides it, or the model refuses it. */
    struct sql_mistake undecided = {0};
    sql_branches_decide(&writer->script, &writer->disabled, &undecided);
    if (undecided.found) {
        writer->disabled.count = 0;
    }
    text_free(&undecided.message);

    write_setup(writer);
    for (size_t i = 0; i < writer->script.steps.count; i++) {
        write_statement(writer, writer->script.steps.items[i]);
    }
    copy_up_to(writer, writer->rest.end);
}

void sql_givens_write(const struct sql_givens *variables, struct text *sql, struct sql_mistake *mistake) {
    SCOPED_TEXT(plain);
    sql_plain_add(text_string(sql), sql->length, &plain);
    const char *bytes = text_string(&plain);

    /* Reading a dump takes long, and most SQL needs no change. */
    if (variables->count == 0 && !sql_givens_mentions_default(bytes) && strstr(bytes, "\\if") == NULL) {
        return;
    }

    struct givens_writer writer = {.pgbench = {.has_line = has_no_line, .defines = is_given, .is_given = is_given},
                                   .variables = variables,
                                   .rest = {.at = bytes, .end = bytes + plain.length, .place = {1, 1}}};
    enum sql_dialect shown = sql_script_dialect(bytes, plain.length);
    sql_script_read_verbatim(&writer.script, bytes, plain.length, shown == SQL_STANDARD ? SQL_POSTGRES : shown,
                             &writer.pgbench, mistake);
    if (writer.script.is_spec) {
        sql_refuse(mistake, (struct sql_place){0}, "a spec has no variables");
    }
    if (!mistake->found && sql_givens_apply(variables, &writer.script, mistake)) {
        write_script(&writer);
    }

    if (writer.has_changed) {
        text_clear(sql);
        text_add_bytes(sql, writer.out.bytes, writer.out.length);
    }
    mistake->found &= variables->count > 0;
    text_free(&writer.out);
    sql_script_free(&writer.script);
}
