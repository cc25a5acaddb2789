/* floor_sqlite.c - the floor of executing SQL: a file of tests/bench/sql on SQLite, in memory, with prepared statements.
 * Usage: floor_sqlite FILE; prints transactions per second of processor time, without the set-up.
 *
 * It reads only what these files use. A transaction type has one statement on each line, \set, \gset, and \if without
 * nesting. Variables are integers. An expression has at most one comparison, and no parentheses. */
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/random/random.h"
#include "tests/bench/stopwatch.h"

enum { TYPES_MAX = 16, LINES_MAX = 128, VARIABLES_MAX = 64, PLACES_MAX = 16 };

struct line {
    enum { LINE_SQL, LINE_SET, LINE_IF, LINE_ELSE, LINE_ENDIF } kind;
    const char *expression;
    sqlite3_stmt *statement;
    int64_t *inputs[PLACES_MAX], *outputs[PLACES_MAX]; /* variables; NULL ends each list */
};

static struct type {
    int64_t weight;
    int count;
    struct line lines[LINES_MAX];
} types[TYPES_MAX];
static struct {
    char name[32];
    int64_t value;
} variables[VARIABLES_MAX];
static sqlite3 *database;
static struct stream stream;

/* ---- Expressions. Each function moves `at` past the text that it reads. ---- */

static bool consume(const char **at, const char *word) {
    *at += strspn(*at, " ");
    bool found = strncmp(*at, word, strlen(word)) == 0;
    *at += found ? strlen(word) : 0;
    return found;
}

static int64_t *variable(const char **at) {
    size_t length = strspn(*at, "abcdefghijklmnopqrstuvwxyz_"), i = 0;
    CHECK(length < sizeof variables->name);
    while (*variables[i].name != '\0' &&
           (strncmp(variables[i].name, *at, length) != 0 || variables[i].name[length] != '\0')) {
        i++;
        CHECK(i < VARIABLES_MAX);
    }
    memcpy(variables[i].name, *at, length);
    *at += length;
    return &variables[i].value;
}

static int64_t number(const char **at) {
    char *end;
    int64_t value = strtoll(*at, &end, 10);
    CHECK_MSG(end != *at, "not a number: %s", end);
    *at = end + strspn(end, ",)");
    return value;
}

static int64_t term(const char **at) {
    if (consume(at, "random(")) {
        int64_t low = number(at), high = number(at);
        return low + (int64_t)stream_below(&stream, (uint64_t)(high - low + 1));
    }
    return consume(at, ":") ? *variable(at) : number(at);
}

static int64_t sum(const char **at) {
    int64_t value = term(at);
    value = consume(at, "*") ? value * term(at) : consume(at, "%") ? value % term(at) : value;
    return consume(at, "+") ? value + sum(at) : value;
}

static int64_t evaluate(const char *at) {
    int64_t value = sum(&at);
    return consume(&at, "<=")   ? value <= sum(&at)
           : consume(&at, ">=") ? value >= sum(&at)
           : consume(&at, "<")  ? value < sum(&at)
                                : value;
}

/* ---- Statements ---- */

static void check_status(int status, int expected) { CHECK_MSG(status == expected, "%s", sqlite3_errmsg(database)); }

/* SQLite has this function only from version 3.44 on. */
static void concat(sqlite3_context *context, int count, sqlite3_value **values) {
    sqlite3_str *text = sqlite3_str_new(database);
    for (int i = 0; i < count; i++) {
        sqlite3_str_appendall(text, (const char *)sqlite3_value_text(values[i]));
    }
    sqlite3_result_text(context, sqlite3_str_finish(text), -1, sqlite3_free);
}

static void prepare(struct line *line, const char *at) {
    if (consume(&at, "\\set ")) {
        line->outputs[0] = variable(&at);
        line->kind = LINE_SET;
        line->expression = at;
    } else if (consume(&at, "\\")) {
        line->kind = consume(&at, "if ") ? LINE_IF : consume(&at, "else") ? LINE_ELSE : LINE_ENDIF;
        line->expression = at;
    } else {
        const char *gset = strstr(at, "\\gset");
        check_status(sqlite3_prepare_v2(database, at, gset ? (int)(gset - at) : -1, &line->statement, NULL), SQLITE_OK);
        int inputs = sqlite3_bind_parameter_count(line->statement);
        int outputs = gset ? sqlite3_column_count(line->statement) : 0;
        CHECK(inputs < PLACES_MAX && outputs < PLACES_MAX);
        for (int i = 0; i < inputs; i++) {
            at = sqlite3_bind_parameter_name(line->statement, i + 1) + 1;
            line->inputs[i] = variable(&at);
        }
        for (int i = 0; i < outputs; i++) {
            at = sqlite3_column_name(line->statement, i);
            line->outputs[i] = variable(&at);
        }
    }
}

static void execute(const struct line *line) {
    int status;
    for (int i = 0; line->inputs[i] != NULL; i++) {
        sqlite3_bind_int64(line->statement, i + 1, *line->inputs[i]);
    }
    while ((status = sqlite3_step(line->statement)) == SQLITE_ROW) {
        for (int i = 0; line->outputs[i] != NULL; i++) {
            *line->outputs[i] = sqlite3_column_int64(line->statement, i);
        }
    }
    check_status(status, SQLITE_DONE);
    sqlite3_reset(line->statement);
}

static void run(const struct type *type) {
    bool skips = false;
    for (const struct line *line = type->lines; line < type->lines + type->count; line++) {
        if (line->kind == LINE_SQL && !skips) {
            execute(line);
        } else if (line->kind == LINE_SET && !skips) {
            *line->outputs[0] = evaluate(line->expression);
        } else if (line->kind >= LINE_IF) {
            skips = line->kind == LINE_IF ? !evaluate(line->expression) : line->kind == LINE_ELSE && !skips;
        }
    }
}

/* Runs the set-up, prepares the types, and returns the sum of their weights. The lines point into `text`. */
static int64_t load(char *text) {
    char *rest = strstr(text, "\n-- transaction ");
    CHECK(rest != NULL);
    *rest++ = '\0';
    check_status(sqlite3_exec(database, text, NULL, NULL, NULL), SQLITE_OK);
    int64_t weights = 0;
    int count = 0;
    for (const char *at; (at = strsep(&rest, "\n")) != NULL;) {
        if (consume(&at, "-- transaction ")) {
            CHECK(count < TYPES_MAX);
            weights += types[count++].weight = strtoll(strrchr(at, ' '), NULL, 10);
        } else if (*at != '-' && *at != '\0') {
            CHECK(count > 0 && types[count - 1].count < LINES_MAX);
            prepare(&types[count - 1].lines[types[count - 1].count++], at);
        }
    }
    return weights;
}

int main(int argc, char **argv) {
    char *text = NULL;
    size_t size = 0;
    FILE *file = argc == 2 ? fopen(argv[1], "r") : NULL;
    if (file == NULL || getdelim(&text, &size, '\0', file) <= 0 || fclose(file) != 0) {
        fprintf(stderr, "usage: floor_sqlite FILE\n");
        return 2;
    }
    stream_open(&stream, &(struct stream_key){.seed = 1, .purpose = STREAM_TEST});
    sqlite3_config(SQLITE_CONFIG_SINGLETHREAD);
    sqlite3_open(":memory:", &database);
    sqlite3_create_function(database, "concat", -1, SQLITE_UTF8 | SQLITE_DETERMINISTIC, NULL, concat, NULL, NULL);
    int64_t weights = load(text), count = 0;
    double start = stopwatch_seconds();
    /* Reading the stopwatch is a system call, so it happens only once in 64 transactions. */
    for (; count % 64 != 0 || stopwatch_seconds() < start + 3; count++) {
        const struct type *type = types;
        for (int64_t draw = (int64_t)stream_below(&stream, (uint64_t)weights); draw >= type->weight; type++) {
            draw -= type->weight;
        }
        run(type);
    }
    printf("%.0f\n", (double)count / (stopwatch_seconds() - start));
    return 0;
}
