/* sql_block.c - reads the plain DO blocks of a set-up. sql_parse_skip.c skips all others.
 *
 * A block is plain if each of its statements has no effect in ccsim, like GRANT, or is DDL that only avoids a duplicate:
 *
 *   BEGIN CREATE TYPE ..; EXCEPTION WHEN duplicate_object THEN NULL; END
 *   BEGIN IF NOT EXISTS (SELECT FROM pg_constraint WHERE conname = 'c') THEN ALTER TABLE t ADD CONSTRAINT c ..; END IF; END */
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/sql/read/sql_grammar.h"
#include "sim/sql/read/sql_reader.h"

static const char ignored_statements[] =
    "grant|revoke|comment|raise|null|end|create role|create user|alter role|alter user|"
    "create extension|create schema|alter default privileges";

/* Recognizes IF NOT EXISTS (SELECT .. FROM pg_type WHERE typname = 'mood') THEN CREATE TYPE mood: the condition
 * searches the catalog for the name that the DDL creates. */
static bool tests_existence(struct sql_reader *reader, const struct sql_token *condition, const struct sql_token *ddl) {
    size_t opening_tokens = sql_phrase_at(condition, "if not exists (");
    if (opening_tokens == 0) {
        return false;
    }
    const struct sql_token *bracket = condition + opening_tokens - 1;
    const struct sql_token *then = sql_behind_brackets(bracket);
    const struct sql_token *kind = sql_phrase_find(ddl, "type|constraint|column|index|trigger|policy|;");
    bool has_further_condition = then + 1 != ddl;
    if (has_further_condition || kind->kind != SQL_TOKEN_WORD) {
        return false;
    }

    const struct sql_token *name = kind + 1;
    if (name->kind != SQL_TOKEN_END && sql_token_is(name + 1, ".")) {
        name += 2; /* behind its schema */
    }

    const char *text = sql_arena_string(reader->arena, condition->start, (size_t)(ddl->start - condition->start));
    SCOPED_TEXT(quoted);
    text_add(&quoted, "'%s'", sql_token_text(reader->arena, name, SQL_POSTGRES));
    bool is_quoted = strcasestr(text, quoted.bytes) != NULL;
    bool reads_catalog = strcasestr(text, "pg_") != NULL || strcasestr(text, "information_schema") != NULL;
    return is_quoted && reads_catalog;
}

static bool executes_grant_or_revoke(const struct sql_token *execute) {
    const struct sql_token *command = execute + sql_phrase_at(execute, "execute format (|execute");
    return strncasecmp(command->start, "'grant ", strlen("'grant ")) == 0 ||
           strncasecmp(command->start, "'revoke ", strlen("'revoke ")) == 0;
}

static void add_ddl(struct sql_reader *reader, const struct sql_token *first, const struct sql_token *end,
                    struct sql_statements *out) {
    struct sql_lexer text = {.at = first->start, .place = first->place, .dialect = reader->lexer.dialect};
    struct sql_statement *ddl = sql_reader_parse(reader, text, end->start);
    if (ddl != NULL) {
        sql_push(reader->arena, out, ddl);
    }
}

/* Returns whether the DO block is plain: it has only DDL that is sure to be tried, and statements that ccsim
 * ignores. With `out`, it also parses the DDL. */
static bool read_body(struct sql_reader *reader, const struct sql_token *token, struct sql_statements *out) {
    /* Only the first DDL behind a BEGIN or an IF NOT EXISTS is sure to be tried. */
    bool allows_ddl = false;
    /* After a branch or a loop that ccsim cannot decide, no DDL is sure to run. */
    bool has_unknown_branch = false;

    while (token->kind != SQL_TOKEN_END) {
        const struct sql_token *last = sql_phrase_find(token, ";"); /* the last token that this round handles */
        if (sql_token_is(token, "declare")) {
            allows_ddl = true;
            last = sql_phrase_find(token, "begin");
        } else if (sql_phrase_at(token, "begin|else")) {
            allows_ddl = true;
            has_unknown_branch |= sql_token_is(token, "else");
            last = token;
        } else if (sql_phrase_at(token, "if|elsif|for|foreach|exception|when")) {
            last = sql_phrase_find(token, "then|loop");
            allows_ddl = last->kind != SQL_TOKEN_END && tests_existence(reader, token, last + 1);
            if (!allows_ddl && !sql_phrase_at(token, "exception|when")) {
                has_unknown_branch = true;
            }
        } else if (sql_phrase_at(token, "execute")) {
            if (!executes_grant_or_revoke(token)) {
                return false;
            }
        } else if (!sql_phrase_at(token, ignored_statements)) {
            if (!sql_phrase_at(token, "create|alter") || !allows_ddl || has_unknown_branch) {
                return false;
            }
            allows_ddl = false;
            if (out != NULL) {
                add_ddl(reader, token, last, out);
            }
        }

        if (last->kind == SQL_TOKEN_END) {
            break;
        }
        token = last + 1;
    }
    return true;
}

bool sql_block_read(struct sql_reader *reader, struct sql_lexer text, struct sql_statements *out) {
    struct sql_lexer ahead = text;
    struct sql_token first = sql_token_next(&ahead);
    struct sql_token body = sql_token_next(&ahead);
    if (!sql_token_is(&first, "do") || body.kind != SQL_TOKEN_STRING || *body.start != '$') {
        return false;
    }

    size_t quote_length = strlen("$$") + strcspn(body.start + 1, "$"); /* of $tag$ */
    sql_lexer_skip(&text, body.start + quote_length);
    text.end = body.start + body.length - quote_length;

    VECTOR(struct sql_token) tokens = {0};
    vector_push(&tokens, first); /* sql_phrase_find needs a token before the body */
    struct sql_token token;
    do {
        token = sql_token_next(&text);
        sql_token_make_hash_symbol(&token, &text);
        if (token.kind != SQL_TOKEN_COMMENT) {
            vector_push(&tokens, token);
        }
    } while (token.kind != SQL_TOKEN_END);

    const struct sql_token *body_tokens = &tokens.items[1];

    /* The first pass only tests the block, so that no DDL of another kind of block is parsed. */
    bool is_plain = read_body(reader, body_tokens, /*out=*/NULL);
    if (is_plain) {
        reader->parse.is_conditional_ddl = true;
        read_body(reader, body_tokens, out);
        reader->parse.is_conditional_ddl = false;
    }
    vector_free(&tokens);
    return is_plain;
}
