/* page_orders.c - searches all orders for the page, as `ccsim explore` does.
 *
 * A search ends after a number of playouts, not after a time. So its answer is the same on every computer. */
#include <string.h>
#include <sys/param.h>

#include "page/wasm/page.h"
#include "sim/core/base/assertion.h"
#include "sim/core/cc/cc.h"
#include "sim/explore/costs/explore_config.h"
#include "sim/explore/cure/explore_level.h"
#include "sim/explore/schedule/explore_schedule.h"
#include "sim/explore/show/explore_show.h"
#include "sim/explore/show/explore_show_cures.h"
#include "sim/explore/sql/explore_sql.h"
#include "sim/sql/read/sql_script.h"
#include "sim/sql/show/sql_show.h"

/* The most tiles (one for each order) at one isolation level; more would be too small to click. */
enum { TILES_MAX = 100 };
enum { CURE_BUDGETS = 4 }; /* all cures together get this many times the playouts of one search */

struct page_exploration {
    bool is_sql;
    uint64_t playouts; /* the most playouts that one search may make */
    struct explore_input input;
};

static char *answer_with(json_t *(*work)(struct page_exploration *), const char *text, char *algorithms, char *options,
                         uint32_t playouts) {
    struct page_request request = {0};
    page_request_read(&request, algorithms, options);

    char *answer;
    if (request.error.length > 0 || request.choices.count == 0) {
        answer = page_answer(json_pack("{s:o}", "error", sql_show_string(text_string(&request.error))));
    } else {
        const struct page_choice *choice = request.choices.items;
        struct page_exploration search = {
            .is_sql = sql_script_is_sql("editor", text, strlen(text)),
            .playouts = playouts,
            .input = {
                .bytes = text, .length = strlen(text), .algorithm = choice->algorithm, .options = choice->options}};
        answer = page_answer(work(&search));
    }

    page_request_free(&request);
    return answer;
}

static struct explore_result result_of(const struct page_exploration *search, const struct explore_input *input,
                                       struct explore_request request, uint64_t playouts) {
    struct explore_result result = {.input = *input, .request = request};
    result.subject = search->is_sql ? explore_sql_new(input) : explore_schedule_new(input);
    struct explore *running = explore_new(result.subject, request);
    if (explore_advance(running, playouts) != EXPLORE_REFUSED) {
        explore_conclude(running, &result.answer);
    }
    explore_free(running);
    return result;
}

static void free_result(struct explore_result *result) {
    explore_answer_free(&result->answer);
    result->subject->free(result->subject);
}

static json_t *result_json(const struct explore_result *result) {
    const struct explore_subject *subject = result->subject;
    if (!explore_show_is_refused(result)) {
        return explore_show_json(result);
    }
    return json_pack("{s:s, s:s?, s:i, s:i, s:o}", "algorithm", result->input.algorithm->name, "level",
                     explore_show_level(&result->input), "line", (int)subject->line, "column", (int)subject->column,
                     "error", sql_show_string(text_string(&subject->mistake)));
}

/* ---- The map ---- */

static json_t *tile_json(const struct explore_tile *tile, bool needs_file) {
    json_t *kinds = json_array();
    json_t *turns = json_array();
    for (enum explore_kind kind = 0; kind <= EXPLORE_RETRY; kind++) {
        if ((tile->kinds >> kind & 1) != 0) {
            json_array_append_new(kinds, json_string(explore_show_kind(kind)));
        }
    }

    for (size_t i = 0; i < tile->turns.count; i++) {
        const struct explore_turn *turn = &tile->turns.items[i];
        json_array_append_new(turns,
                              json_pack("{s:i, s:o, s:o}", "number", turn->number, "session",
                                        sql_show_string(turn->session), "statement", sql_show_string(turn->statement)));
    }
    return json_pack("{s:o, s:I, s:o, s:o, s:b}", "kinds", kinds, "orders", (json_int_t)tile->orders, "turns", turns,
                     "example", sql_show_string(text_string(&tile->example)), "needsExample", needs_file);
}

/* The reason for the worst finding of each kind, by the name of that kind. */
static json_t *why_json(const struct explore_result *result) {
    json_t *object = json_object();
    for (size_t i = 0; i < explore_show_count(&result->answer); i++) {
        const struct explore_finding *finding = explore_show_at(&result->answer, i);
        if (finding->kind != EXPLORE_RETRY && json_object_get(object, explore_show_kind(finding->kind)) == NULL) {
            struct explore_story story;
            SCOPED_TEXT(why);
            explore_story_tell(&story, &result->input, finding, SIZE_MAX);
            explore_show_why(finding, &story, &why);
            const char *harm = explore_show_harm(result, finding);
            if (harm != NULL) {
                text_add(&why, " %s", harm);
            }
            json_object_set_new(object, explore_show_kind(finding->kind), sql_show_string(text_string(&why)));
            explore_story_free(&story);
        }
    }
    return object;
}

/* Describes the search at one level, and frees the result. For a schedule, each tile needs its own file,
 * because another order of the steps is another schedule. */
static json_t *level_json(const struct page_exploration *search, struct explore_result *result, bool is_main) {
    json_t *object = result_json(result);
    json_t *tiles = json_array();
    bool needs_file = !search->is_sql || result->subject->has_values;
    for (size_t i = 0; i < result->answer.map.count; i++) {
        json_array_append_new(tiles, tile_json(&result->answer.map.items[i], needs_file));
    }

    json_object_set_new(object, "why", is_main && search->is_sql ? why_json(result) : json_null());
    json_object_set_new(object, "stopped", json_boolean(!result->answer.has_all_stages));
    json_object_set_new(object, "tiles", tiles);
    json_object_set_new(object, "main", json_boolean(is_main));
    json_object_set_new(object, "sets_level", json_boolean(result->subject->sets_level));
    free_result(result);
    return object;
}

static json_t *map_json(struct page_exploration *search) {
    const struct explore_request request = {.map_size = TILES_MAX, .needs_proof = true};
    struct explore_result first = result_of(search, &search->input, request, search->playouts);
    unsigned others = explore_level_others(&first.input, first.subject);
    enum level own = explore_level_default(&first.input);

    json_t *levels = json_array();
    for (enum level level = 0; level < LEVEL_COUNT; level++) {
        json_t *band;
        if (level == own) {
            band = level_json(search, &first, /*is_main=*/true);
        } else if ((others >> level & 1) != 0) {
            struct explore_input input = search->input;
            void *options = explore_level_apply(&input, explore_level_flags_for(&input, level));
            struct explore_result other = result_of(search, &input, request, search->playouts);
            band = level_json(search, &other, /*is_main=*/false);
            mem_free(options);
        } else {
            continue;
        }

        json_object_set_new(band, "title", others != 0 ? json_string(level_sql_names[level]) : json_null());
        json_array_append_new(levels, band);
    }
    return json_pack("{s:b, s:o}", "sql", search->is_sql, "levels", levels);
}

char *page_orders(const char *text, char *algorithms, char *options, uint32_t playouts) {
    return answer_with(map_json, text, algorithms, options, playouts);
}

/* ---- The cures ---- */

static bool search_cure(void *context, const struct explore_input *input, struct explore_request request,
                        struct explore_answer *answer) {
    struct page_exploration *search = context;
    struct explore_result result = result_of(search, input, request, search->playouts + 1);
    bool is_accepted = !explore_show_is_refused(&result);
    *answer = result.answer;
    search->playouts -= MIN(answer->playouts, search->playouts);
    result.subject->free(result.subject);
    return is_accepted;
}

static json_t *cures_json(struct page_exploration *search) {
    struct explore_result result = result_of(search, &search->input, (struct explore_request){0}, search->playouts);
    struct explore_cures cures = {0};
    struct explore_config config = {0};

    search->playouts *= CURE_BUDGETS;
    if (explore_needs_cure(&result.answer)) {
        explore_cures_find(&result.input, search->is_sql, result.request, &result.answer, search_cure, search, &cures);
    }
    if (search->is_sql && cures.list.count > 0) {
        struct text error = {0};
        CHECK(explore_config_load(&config, &result.input, NULL, NULL, &error));
        explore_config_measure(&config, result.input, &cures);
    }

    json_t *object = result_json(&result);
    explore_show_cures_add_json(&cures, text_string(&config.sentence), object);
    explore_config_free(&config);
    explore_cures_free(&cures);
    free_result(&result);
    return object;
}

char *page_cures(const char *text, char *algorithms, char *options, uint32_t playouts) {
    return answer_with(cures_json, text, algorithms, options, playouts);
}
