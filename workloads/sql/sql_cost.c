#include "workloads/sql/sql_cost.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/option/option.h"
#include "sim/sql/read/sql_plain.h"

static const struct option cost_option = {"cost", OPTION_DISTRIBUTION, 0, "0", 0, 0, NULL, 0, "cost of a statement"};

/* `statement` is NULL if the comment stands behind none. */
static void read_cost(struct sql_script *script, const struct sql_token *comment, const struct sql_statement *statement,
                      struct sql_cost *costs, struct sql_mistake *mistake) {
    struct sql_cost *cost = statement != NULL ? &costs[statement->place.line] : NULL;
    const char *rest = sql_plain_after_key(comment->start, "cost:");
    char *value = sql_arena_string(&script->arena, rest, (size_t)(comment->start + comment->length - rest));
    SCOPED_TEXT(error);
    struct distribution time;
    bool is_time = option_parse(&cost_option, text_trim(value), &time, &error);
    if (is_time && (cost == NULL || cost->statement != NULL)) {
        sql_refuse(mistake, comment->place,
                   "a cost stands behind a statement of a type, on its line, and each has at most one");
    } else if (is_time) {
        *cost = (struct sql_cost){statement, time};
    } else if (cost != NULL) { /* a comment that follows no statement may be ordinary text */
        sql_refuse(mistake, comment->place, "%s", text_string(&error));
    }
}

struct sql_cost *sql_cost_read(struct sql_script *script, const struct text *text, struct sql_mistake *mistake) {
    if (mistake->found || strcasestr(text->bytes, "cost") == NULL) {
        return NULL;
    }
    const struct sql_statements *steps = &script->steps;
    struct sql_cost *costs =
        sql_arena_new(&script->arena, steps->items[steps->count - 1]->place.line + 1, sizeof *costs);
    struct sql_lexer lexer = {text->bytes, text->bytes + text->length, {1, 1}, script->values.dialect};
    size_t begun = 0;
    bool found = false;
    uint32_t line = 0; /* of the token before */
    for (struct sql_token token; (token = sql_token_next(&lexer)).kind != SQL_TOKEN_END; line = lexer.place.line) {
        while (begun < steps->count && steps->items[begun]->place.line <= token.place.line) {
            begun++;
        }
        if (token.kind == SQL_TOKEN_COMMENT && sql_plain_after_key(token.start, "cost:") != NULL) {
            read_cost(script, &token, begun > 0 && token.place.line == line ? steps->items[begun - 1] : NULL, costs,
                      mistake);
            found = true;
        }
    }
    return found ? costs : NULL;
}

void sql_cost_raise(struct sql_cost *costs, const struct sql_script *script, double share) {
    for (size_t i = 0; costs != NULL && share != 0 && i < script->steps.count; i++) {
        struct sql_cost *cost = &costs[script->steps.items[i]->place.line];
        if (cost->statement == script->steps.items[i]) {
            cost->time = distribution_scaled(&cost->time, 1 + share);
        }
    }
}

void sql_charges_pay(struct sql_charges *charges, struct step *step) {
    CHECK(charges->holds || charges->due.count > 0);
    if (!charges->holds) {
        charges->held = *step;
    }
    charges->holds = charges->due.count > 0;
    *step = charges->held;
    if (charges->holds) {
        *step = (struct step){.kind = STEP_THINK, .think = &charges->due.items[--charges->due.count]->time};
    }
}
