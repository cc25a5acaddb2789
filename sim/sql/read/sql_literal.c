#include "sim/sql/read/sql_literal.h"

#include "sim/core/base/digest.h"

/* ---- The text ---- */

static bool take(struct sql_lexer *lexer, char symbol) {
    const char *at = lexer->at + strspn(lexer->at, " \t\n");
    if (*at != symbol) {
        return false;
    }
    sql_lexer_skip(lexer, at + 1);
    return true;
}

/* Moves behind INSERT INTO s.t (a, b) VALUES. */
static bool take_head(struct sql_lexer *lexer) {
    struct sql_token token = sql_token_next(lexer);
    if (!sql_token_is(&token, "insert") && !sql_token_is(&token, "replace")) {
        return false;
    }

    while (!sql_token_is(&token, "values")) {
        if (take(lexer, ',') || take(lexer, '.') || take(lexer, '(') || take(lexer, ')')) {
            continue;
        }
        token = sql_token_next(lexer);
        if (token.kind != SQL_TOKEN_WORD && token.kind != SQL_TOKEN_NAME) {
            return false;
        }
    }
    return true;
}

/* The parser has the rules for exponents, hexadecimal digits and the ends of the range. */
static bool read_number(struct sql_values *values, const char *start, const char *end, struct sql_literal *literal) {
    size_t length = (size_t)(end - start);
    if (strspn(start, "-.0123456789") != length) {
        return false;
    }

    literal->value = sql_number(values, start, length);
    if (literal->value == SQL_NULL) {
        values->failure = (struct sql_failure){0};
        return false;
    }
    literal->kind = sql_is_integer(literal->value) ? SQL_INTEGER : SQL_DECIMAL;
    return literal->kind == SQL_INTEGER || memchr(start, '.', length) != NULL;
}

static bool read_literal(struct sql_literals *literals, struct sql_reader *reader, struct sql_lexer *lexer,
                         struct sql_literal *literal) {
    struct sql_values *values = reader->parse.values;
    struct sql_token token = sql_token_next(lexer);
    *literal = (struct sql_literal){.value = SQL_NULL, .kind = SQL_UNKNOWN};
    if (token.kind == SQL_TOKEN_STRING && *token.start == '\'') {
        if (!reader->is_verbatim) {
            const char *text = sql_token_text(&literals->scratch, &token, lexer->dialect);
            literal->value = sql_text(values, text, strlen(text));
        }
        return true;
    }

    if (token.kind == SQL_TOKEN_NUMBER ||
        (sql_token_is(&token, "-") && sql_token_next(lexer).kind == SQL_TOKEN_NUMBER)) {
        return read_number(values, token.start, lexer->at, literal);
    }
    if (sql_token_is(&token, "true") || sql_token_is(&token, "false")) {
        *literal = (struct sql_literal){.value = sql_token_is(&token, "true"), .kind = SQL_BOOLEAN};
        return true;
    }
    return sql_token_is(&token, "null");
}

static bool read_row(struct sql_literals *literals, struct sql_reader *reader, struct sql_lexer *lexer) {
    if (!take(lexer, '(')) {
        return false;
    }

    bool is_first = literals->values.count == 0;
    bool has_new_kind = false;
    size_t width = 0;
    do {
        if (is_first) {
            vector_push(&literals->kinds, 0u);
        }
        struct sql_literal literal;
        if (width == literals->kinds.count || !read_literal(literals, reader, lexer, &literal)) {
            return false;
        }
        vector_push(&literals->values, literal.value);
        vector_push(&literals->samples, literal);

        unsigned *kinds = &literals->kinds.items[width++];
        has_new_kind |= (*kinds & 1u << literal.kind) == 0;
        *kinds |= 1u << literal.kind;
    } while (take(lexer, ','));

    if (!has_new_kind) {
        literals->samples.count -= width;
    }
    return width == literals->kinds.count && take(lexer, ')');
}

/* Reads (1, 'a'), (2, 'b'), and stops behind the last bracket. */
static bool read_rows(struct sql_literals *literals, struct sql_reader *reader, struct sql_lexer *lexer) {
    literals->values.count = literals->samples.count = literals->kinds.count = 0;
    bool is_good = read_row(literals, reader, lexer);
    literals->first_row_end = lexer->at;
    while (is_good && take(lexer, ',')) {
        is_good = read_row(literals, reader, lexer);
    }
    return is_good;
}

/* A mark later in the line would move the statement into a session. */
static bool ends_unmarked_line(struct sql_reader *reader, struct sql_lexer lexer) {
    for (;;) {
        const char *rest = sql_behind_blanks(lexer.at);
        if (*rest == '\n' || rest == lexer.end) {
            return true;
        }
        struct sql_token token = sql_token_next(&lexer);
        if (token.kind != SQL_TOKEN_COMMENT || sql_mark_in_comment(reader, &token).form != SQL_MARK_NONE) {
            return false;
        }
    }
}

/* ---- Forms ---- */

static uint64_t form_id(const struct sql_literals *literals, const char *head, const char *head_end) {
    uint64_t id = digest_add(digest_add(0, literals->values.count), literals->kinds.count);
    for (const char *at = head; at < head_end; at++) {
        id = digest_add(id, (unsigned char)*at);
    }
    for (size_t i = 0; i < literals->samples.count; i++) {
        id = digest_add(id, literals->samples.items[i].kind);
    }
    return id | 1; /* the map has no id 0 */
}

/* The parser reads up to the end of the first row, and the other samples are added. Returns NULL if the rows are not
 * the INSERT's whole input. */
static struct sql_statement *parse_form(const struct sql_literals *literals, struct sql_reader *reader) {
    struct sql_statement *statement = sql_reader_parse(reader, reader->lexer, literals->first_row_end);
    if (statement == NULL || reader->is_verbatim) {
        return statement;
    }
    struct sql_query *input = statement->query != NULL ? statement->query->input : NULL;
    if (input == NULL || input->verb != SQL_ROWS || input->rows.count != 1 ||
        input->rows.items[0].count != literals->kinds.count) {
        return NULL;
    }

    for (size_t i = literals->kinds.count; i < literals->samples.count; i++) {
        if (i % literals->kinds.count == 0) {
            sql_push(reader->arena, &input->rows, (struct sql_exprs){0});
        }
        struct sql_expr *sample = sql_expr_new(reader->arena, SQL_VALUE, input->place);
        sample->value = literals->samples.items[i].value;
        sample->type.kind = literals->samples.items[i].kind;
        sql_push(reader->arena, &input->rows.items[input->rows.count - 1], sample);
    }
    input->data = sql_arena_new(reader->arena, 1, sizeof *input->data);
    return statement;
}

static struct sql_statement *statement_of_form(struct sql_literals *literals, struct sql_reader *reader, uint64_t id) {
    struct id_entry *form = id_map_find_or_add(&literals->forms, id);
    if (form->item == NULL) {
        form->item = parse_form(literals, reader);
        return form->item;
    }

    struct sql_statement *repeat = sql_arena_copy(reader->arena, form->item, sizeof *repeat);
    repeat->place = reader->lexer.place;
    repeat->is_repeat = true;
    return repeat;
}

struct sql_statement *sql_literals_read(struct sql_literals *literals, struct sql_reader *reader) {
    struct sql_lexer lexer = reader->lexer;
    const char *start = lexer.at;
    if (reader->parse.splices || reader->delimiter != NULL || !take_head(&lexer)) {
        return NULL;
    }
    const char *head_end = lexer.at;
    if (!read_rows(literals, reader, &lexer)) {
        return NULL;
    }
    const char *end = lexer.at;
    if (!take(&lexer, ';') || !ends_unmarked_line(reader, lexer)) {
        return NULL;
    }

    struct sql_statement *statement = statement_of_form(literals, reader, form_id(literals, start, head_end));
    if (statement == NULL) {
        return NULL;
    }
    statement->text = sql_arena_string(reader->arena, start, (size_t)(end - start));
    if (!reader->is_verbatim) {
        size_t count = literals->values.count;
        statement->data.items = sql_arena_copy(reader->arena, literals->values.items, count * sizeof(int64_t));
        statement->data.count = count;
    }
    reader->lexer = lexer;
    return statement;
}

void sql_literals_forget_forms(struct sql_literals *literals) {
    id_map_free(&literals->forms);
    literals->forms = (struct id_map){0};
}

void sql_literals_free(struct sql_literals *literals) {
    id_map_free(&literals->forms);
    vector_free(&literals->values);
    vector_free(&literals->samples);
    vector_free(&literals->kinds);
    sql_arena_free(&literals->scratch);
}
