#include "workloads/sql/sql_cost.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/option/option.h"
#include "sim/sql/read/sql_plain.h"

static const struct option cost_option = {"cost", OPTION_DISTRIBUTION, 0, "0", 0, 0, NULL, 0, "cost of a statement"};

/* Parses a comment such as `-- cost: exp(2ms)`. `statement` is the statement before it on its line, or NULL. */
static void read_cost(struct sql_script *script, const struct sql_token *comment, const struct sql_statement *statement,
                      struct sql_cost *costs, struct sql_mistake *mistake) {
    const char *rest = sql_plain_after_key(comment->start, "cost:");
    char *value = sql_arena_string(&script->arena, rest, (size_t)(comment->start + comment->length - rest));

    SCOPED_TEXT(error);
    struct distribution time;
    if (!option_parse(&cost_option, text_trim(value), &time, &error)) {
        if (statement != NULL) { /* a comment that follows no statement may be ordinary text */
            sql_refuse(mistake, comment->place, "%s", text_string(&error));
        }
        return;
    }

    bool has_cost_already = statement != NULL && costs[statement->place.line].statement != NULL;
    if (statement == NULL || has_cost_already) {
        sql_refuse(mistake, comment->place,
                   "a cost stands behind a statement of a type, on its line, and each has at most one");
        return;
    }
    costs[statement->place.line] = (struct sql_cost){.statement = statement, .time = time};
}

/* Returns the costs from the comments `-- cost:`, indexed by line. Returns NULL if there are none. */
struct sql_cost *sql_cost_read(struct sql_script *script, const struct text *text, struct sql_mistake *mistake) {
    if (mistake->found || strcasestr(text->bytes, "cost") == NULL) {
        return NULL;
    }

    const struct sql_statements *steps = &script->steps;
    uint32_t last_line = steps->items[steps->count - 1]->place.line;
    struct sql_cost *costs = sql_arena_new(&script->arena, last_line + 1, sizeof *costs);
    bool found = false;

    struct sql_lexer lexer = {.at = text->bytes,
                              .end = text->bytes + text->length,
                              .place = {.line = 1, .column = 1},
                              .dialect = script->values.dialect};
    const struct sql_statement *latest = NULL; /* the last statement that begins on the token's line or above it */
    size_t next_step = 0;
    uint32_t previous_line = 0; /* the line on which the previous token ends */
    for (struct sql_token token = sql_token_next(&lexer); token.kind != SQL_TOKEN_END; token = sql_token_next(&lexer)) {
        while (next_step < steps->count && steps->items[next_step]->place.line <= token.place.line) {
            latest = steps->items[next_step];
            next_step++;
        }

        if (token.kind == SQL_TOKEN_COMMENT && sql_plain_after_key(token.start, "cost:") != NULL) {
            bool stands_alone = token.place.line != previous_line;
            read_cost(script, &token, stands_alone ? NULL : latest, costs, mistake);
            found = true;
        }
        previous_line = lexer.place.line;
    }
    return found ? costs : NULL;
}

bool sql_cost_is_any_spread(const struct sql_cost *costs, const struct sql_script *script) {
    for (size_t i = 0; i < script->steps.count; i++) {
        if (distribution_is_spread(&costs[script->steps.items[i]->place.line].time)) {
            return true;
        }
    }
    return false;
}

void sql_cost_raise(struct sql_cost *costs, const struct sql_script *script, double share) {
    if (costs == NULL || share == 0) {
        return;
    }

    for (size_t i = 0; i < script->steps.count; i++) {
        struct sql_cost *cost = &costs[script->steps.items[i]->place.line];
        if (cost->statement == script->steps.items[i]) {
            cost->time = distribution_scaled(&cost->time, 1 + share);
        }
    }
}

void sql_charges_pay(struct sql_charges *charges, struct step *step) {
    CHECK(charges->holds || charges->due.count > 0);
    if (charges->due.count == 0) {
        *step = charges->held;
        charges->holds = false;
        return;
    }

    if (!charges->holds) {
        charges->held = *step;
        charges->holds = true;
    }

    charges->due.count--;
    const struct sql_cost *cost = charges->due.items[charges->due.count];
    *step = (struct step){.kind = STEP_THINK, .think = &cost->time};
}
