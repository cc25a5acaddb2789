/* fuzz_sql.c - libFuzzer: a text is refused with a message, or it plays to the end as an SQL file. A play loses no
 * wake-up, its indexes agree with their tables, and it can be shown in every form. */
#include "sim/base/assertion.h"
#include "sim/cc/cc.h"
#include "sim/play/sql_show/sql_show.h"

enum { SCREEN_WIDTH = 100 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void show(const struct sql_play *play) {
    struct sql_show_view view = {.play = play, .as_story = play->events.count % 2 == 0, .width = SCREEN_WIDTH};
    struct sql_mistake mistake = {0};
    struct text out = {0};
    sql_show_start(&view, &out);
    for (size_t i = 0; i < play->events.count; i++) {
        sql_show_event(&view, i, &out);
    }
    sql_show_end(&view, &out);
    sql_show_dot(play, &out);
    json_decref(sql_show_json(play));
    CHECK(play->script->is_spec || sql_show_export(play, &out, &mistake) != mistake.found);
    text_free(&mistake.message);
    text_free(&out);
}

static void play_under(const char *bytes, size_t size, const struct cc_ops *algorithm) {
    struct sql_script script;
    struct sql_mistake mistake = {0};
    bool is_good = sql_script_read(&script, bytes, size, sql_play_dialect(algorithm, NULL), &mistake);
    if (is_good && script.steps.count > 0) {
        struct sql_play play;
        struct sql_play_request request = {.script = &script, .algorithm = algorithm, .records_locks = true};
        is_good = sql_play_run(&play, &request, &mistake);
        if (is_good) {
            CHECK(play.audit.length == 0 && play.lost_wake.length == 0);
            show(&play);
        }
        sql_play_free(&play);
    }
    CHECK(is_good != mistake.found);
    CHECK(is_good || (mistake.message.length > 0 && mistake.place.line <= size + 1));
    sql_script_free(&script);
    text_free(&mistake.message);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    const char *bytes = (const char *)data;
    sql_script_is_sql("fuzz", bytes, size);
    play_under(bytes, size, cc_find(sql_is_innodb(sql_script_dialect(bytes, size)) ? "mysql" : "postgres"));
    play_under(bytes, size, cc_registry[size % cc_registry_count]);
    return 0;
}
