#include "tests/support/played.h"

#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/sql/play/sql_play.h"
#include "sim/sql/show/sql_words.h"
#include "tests/support/harness.h"

static void add_play(const struct sql_play *play, struct text *out) {
    const struct sql_play_rows *rows = &play->statements.items[play->statements.count - 1].rows;
    text_add(out, "rows: ");
    for (size_t i = 0; i < rows->count * rows->columns.count; i++) {
        text_add(out, "<");
        sql_literal_add(&play->script->values, rows->values[i], SQL_UNKNOWN, out);
        text_add(out, ">");
    }

    SCOPED_TEXT(notes);
    sql_notes_add_unmeasured(play, &notes);
    text_add(out, " notes: [%s]", text_string(&notes));
}

static void add_answer(const char *tables, const struct played_answer *test, struct text *out) {
    SCOPED_TEXT(file);
    text_add(&file, "%s%s\n", tables, test->sql);
    struct sql_script script;
    struct sql_mistake mistake = {0};
    struct sql_play_request request = {.script = &script, .algorithm = cc_find(test->algorithm)};
    if (sql_script_read(&script, file.bytes, file.length, product_dialect(request.algorithm, NULL), &mistake)) {
        struct sql_play play;
        if (sql_play_run(&play, &request, &mistake)) {
            add_play(&play, out);
        }
        sql_play_free(&play);
    }

    if (mistake.found) {
        text_add(out, "%u: %s", (unsigned)mistake.place.line, text_string(&mistake.message));
    }
    text_free(&mistake.message);
    sql_script_free(&script);
}

void played_check(const char *tables, const struct played_answer *cases, size_t count) {
    size_t failures = 0;
    for (size_t i = 0; i < count; i++) {
        SCOPED_TEXT(answer);
        add_answer(tables, &cases[i], &answer);
        if (strstr(text_string(&answer), cases[i].expected) == NULL) {
            print_error("%s: %s\n=> %s\n", cases[i].algorithm, cases[i].sql, text_string(&answer));
            failures++;
        }
    }
    assert_int_equal(failures, 0);
}
