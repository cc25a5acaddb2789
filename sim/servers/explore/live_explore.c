#include "sim/servers/explore/live_explore.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/terminal.h"
#include "sim/explore/sql/explore_range.h"
#include "sim/servers/explore/live_backup.h"
#include "sim/servers/explore/live_facts.h"
#include "sim/servers/explore/live_orders.h"
#include "sim/servers/explore/live_values.h"
#include "sim/sql/show/sql_show.h"

/* A prime. Steps of this size reach each combination of values once, and change all variables from play to play. */
#define STRIDE UINT64_C(2654435761)

enum { SHORT_SETUP = 20 }; /* a set-up of at most this many statements runs again for each order, without a backup */

/* ---- The script ---- */

static bool open_script(const struct live_explorer *explorer, const struct explore_input *input, const char *bytes,
                        size_t length, struct live_script *live) {
    enum sql_dialect dialect = product_dialect(input->algorithm, input->options);
    *live = (struct live_script){.target = explorer->target, .skips_statistics = !sql_is_innodb(dialect)};
    bool good = sql_script_read_verbatim(&live->script, bytes, length, dialect, NULL, &live->mistake) &&
                !explorer->mistake.found && !live_interrupted() &&
                live_script_load(live, input->algorithm, input->options);
    live->until_ns = live_now_ns() + explorer->limit_ns;
    return good;
}

static void close_script(struct live_explorer *explorer, struct live_script *live) {
    if (live->mistake.found && !explorer->mistake.found && !live_interrupted()) {
        sql_refuse(&explorer->mistake, live->mistake.place, "%s", text_string(&live->mistake.message));
        explorer->is_lost = live->is_lost;
    }
    live_script_free(live);
}

/* ---- One example ---- */

/* A real server cannot pause inside a statement, as the example may demand. The whole statements may still show the
 * finding. */
enum live_proof live_explore_example(struct live_explorer *explorer, const struct explore_input *input,
                                     const struct explore_finding *finding, struct text *steps) {
    struct live_script live;
    struct live_play play = {.is_explored = true, .skips_tables = finding->kind != EXPLORE_UNSERIAL};
    enum live_proof proof = LIVE_NOT_PLAYED;
    if (open_script(explorer, input, text_string(&finding->example), finding->example.length, &live) &&
        live_play_run(&play, &live, input->algorithm)) {
        /* Suppresses the line that explains a missing prediction. */
        struct sql_remarks remarks = {.has_prediction = true};
        struct sql_show_view view = {.play = &play.record, .remarks = &remarks, .width = terminal_width(stdout)};
        sql_show_start(&view, steps);
        for (size_t i = 0; i < play.record.events.count; i++) {
            sql_show_event(&view, i, steps);
        }
        struct live_facts facts = live_facts_of(&play.record);
        bool is_shown = finding->kind == EXPLORE_UNSERIAL
                            ? live_facts_are_predicted(&play.record, input, &finding->example)
                            : live_facts_have(&facts, finding->kind, finding->name);
        bool is_paced = live.script.paces.count > 0 || live.script.purges;
        proof = is_shown ? LIVE_CONFIRMED : is_paced ? LIVE_NOT_TESTABLE : LIVE_NOT_REPRODUCED;
    }
    sql_play_free(&play.record);
    close_script(explorer, &live);
    return proof;
}

/* ---- The orders ---- */

struct live_search {
    const struct explore_input *input;
    bool compares;
    struct live_survey *survey;
    struct live_script live;
    struct live_orders orders;
    struct live_values values;
    struct sql_arena arena; /* has the steps of all plays, because the interpreter knows a statement by its address */
};

/* Adds the finding if it is new. The findings stay sorted. */
static struct explore_finding *finding_of(struct explore_findings *findings, const struct live_fact *fact) {
    size_t at = 0;
    for (; at < findings->count; at++) {
        struct explore_finding *known = &findings->items[at];
        int order = known->kind != fact->kind ? (int)known->kind - (int)fact->kind : strcmp(known->name, fact->name);
        if (order == 0) {
            return known;
        }
        if (order > 0) {
            break;
        }
    }
    struct explore_finding finding = {
        .kind = fact->kind, .name = mem_string(fact->name), .types = mem_string(""), .switches = UINT32_MAX};
    vector_push(findings, finding);
    memmove(&findings->items[at + 1], &findings->items[at], (findings->count - 1 - at) * sizeof finding);
    findings->items[at] = finding;
    return &findings->items[at];
}

static void count_play(struct live_search *search, struct sql_play *play, uint32_t switches) {
    struct explore_answer *answer = &search->survey->answer;
    struct live_facts facts = live_facts_of(play);
    bool has_kind[EXPLORE_KINDS] = {0};
    for (size_t i = 0; i < facts.count; i++) {
        const struct live_fact *fact = &facts.items[i];
        /* If a session changes the schema, a name may be unknown in only some orders. That is then a finding, not a
         * typing mistake. */
        if (live_facts_is_typo(fact, !search->orders.has_ddl ||
                                         (answer->orders == 0 && fact->step->statement->session == 0))) {
            sql_refuse(&search->live.mistake, fact->step->statement->place, "the server says: %s %s", fact->name,
                       fact->step->message);
        }
        struct explore_finding *finding = finding_of(&answer->findings, fact);
        finding->orders++;
        answer->orders_with[fact->kind] += !has_kind[fact->kind];
        has_kind[fact->kind] = true;
        if (fact->kind <= EXPLORE_RETRY && switches < finding->switches) {
            finding->switches = switches;
            finding->is_serial = switches == 0;
            text_clear(&finding->example);
            live_facts_add_example(play, &finding->example);
        }
    }
    answer->orders++;
    if (search->compares) {
        struct text example = {0};
        play->was_patient = false; /* this example must keep the order of the record */
        live_facts_add_example(play, &example);
        search->survey->differences += !live_facts_are_predicted(play, search->input, &example);
        text_free(&example);
    }
}

static bool play_order(struct live_search *search, struct live_interleaving *order) {
    struct sql_script *script = &search->live.script, written = *script;
    struct live_play play = {
        .is_explored = true, .skips_tables = !search->compares, .draws = live_values_draw, .host = &search->values};
    search->values.digits = order->seed + order->plays * STRIDE;
    search->values.combinations = 1;
    live_orders_arrange(&search->orders, order, &search->arena);
    bool good = live_play_run(&play, &search->live, search->input->algorithm);
    if (good) {
        order->plays++;
        order->combinations = MAX(order->combinations, search->values.combinations);
        count_play(search, &play.record, order->switches);
    }
    sql_play_free(&play.record);
    script->sessions = written.sessions;
    script->steps = written.steps;
    return good;
}

static void play_orders(struct live_search *search, size_t most, struct progress *progress) {
    struct explore_answer *answer = &search->survey->answer;
    struct live_script *live = &search->live;
    struct live_backup backup = {0};
    if (live->script.setup.count > SHORT_SETUP && !search->orders.has_ddl && most > 1) {
        live_backup_take(&backup, live);
    }
    struct live_interleaving *order;
    bool good = true;
    while ((order = live_orders_next(&search->orders)) != NULL && good && answer->orders < most) {
        if (progress_begin_line(progress)) {
            fprintf(stderr, "%s: order %" PRIu64 " of at most %zu", text_string(&live->target->version),
                    answer->orders + 1, most);
        }
        good = live_script_goes_on(live) &&
               (answer->orders == 0 || live_backup_restore(&backup) ||
                live_script_load(live, search->input->algorithm, search->input->options)) &&
               play_order(search, order);
    }
    answer->has_all_orders = order == NULL && !search->orders.is_cut;
    search->survey->is_stopped = !good;
    progress_clear(progress);
    live_backup_free(&backup);
}

static void print_notes(const struct live_script *live) {
    live_script_print_notes(live);
    for (size_t i = 0; i < live->script.invariants.count; i++) {
        if (live->starts_false[i]) {
            fprintf(stderr, "ccsim: note: on the server, the invariant \"%s\" is already false after the set-up.\n",
                    live->script.invariants.items[i].name);
        }
    }
}

void live_explore_orders(struct live_explorer *explorer, const struct explore_input *input, size_t most, bool compares,
                         struct live_survey *survey) {
    struct live_search search = {.input = input, .compares = compares, .survey = survey};
    search.values.count = input->values > 0 ? input->values : EXPLORE_VALUES_DEFAULT;
    *survey = (struct live_survey){.is_stopped = true};
    if (open_script(explorer, input, input->bytes, input->length, &search.live)) {
        if (explorer->level == NULL) {
            explorer->level = level_sql_names[search.live.level];
            print_notes(&search.live);
        }
        live_orders_init(&search.orders, &search.live.script, most);
        live_values_read_keys(&search.values, &search.live);
        play_orders(&search, most, explorer->progress);
    }
    if (search.orders.types.count > 0) {
        text_add(&survey->bounds, "Transaction types run in pairs%s.",
                 search.orders.types.count > 2 ? ", and different ones in threes" : "");
    }
    if (search.values.words.length > 0) {
        text_add(&survey->bounds, "%sValues:%s.", survey->bounds.length > 0 ? " " : "", search.values.words.bytes + 1);
    }
    close_script(explorer, &search.live);
    live_orders_free(&search.orders);
    vector_free(&search.values.keys);
    text_free(&search.values.words);
    sql_arena_free(&search.arena);
}
