#include "sim/servers/explore/server_explore.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/terminal.h"
#include "sim/explore/sql/explore_ddl.h"
#include "sim/explore/sql/explore_facts.h"
#include "sim/explore/sql/explore_range.h"
#include "sim/servers/explore/server_backup.h"
#include "sim/servers/explore/server_facts.h"
#include "sim/servers/explore/server_orders.h"
#include "sim/servers/explore/server_rounds.h"
#include "sim/servers/explore/server_routines.h"
#include "sim/servers/explore/server_values.h"
#include "sim/sql/show/sql_show.h"

/* A prime. Steps of this size reach each combination of values once, and change all variables from play to play. */
#define STRIDE UINT64_C(2654435761)

enum { SHORT_SETUP = 20 }; /* a set-up of at most this many statements runs again for each order, without a backup */

/* ---- The script ---- */

static bool open_script(const struct server_explorer *explorer, const struct explore_input *input, const char *bytes,
                        size_t length, struct server_script *instance) {
    enum sql_dialect dialect = product_dialect(input->algorithm, input->options);
    *instance = (struct server_script){.target = explorer->target, .skips_statistics = !sql_is_innodb(dialect)};
    if (!sql_script_read_verbatim(&instance->script, bytes, length, dialect, NULL, &instance->mistake)) {
        return false;
    }
    if (explorer->mistake.found || server_interrupted()) {
        return false;
    }
    if (!server_script_load(instance, input->algorithm, input->options)) {
        return false;
    }

    server_routines_mark_steps(instance);
    instance->until_ns = server_now_ns() + explorer->limit_ns;
    return true;
}

static void close_script(struct server_explorer *explorer, struct server_script *instance) {
    if (instance->mistake.found && !explorer->mistake.found && !server_interrupted()) {
        sql_refuse(&explorer->mistake, instance->mistake.place, "%s", text_string(&instance->mistake.message));
        explorer->is_lost = instance->is_lost;
    }
    server_script_free(instance);
}

/* ---- One example ---- */

static void add_steps(const struct sql_play *play, struct text *out) {
    /* Suppresses the line that explains a missing prediction. */
    struct sql_remarks remarks = {.has_prediction = true};
    struct sql_show_view view = {.play = play, .remarks = &remarks, .width = terminal_width(stdout)};
    sql_show_start(&view, out);
    for (size_t i = 0; i < play->events.count; i++) {
        sql_show_event(&view, i, out);
    }
}

static bool shows(struct sql_play *play, const struct explore_input *input, const struct explore_finding *finding) {
    if (finding->kind == EXPLORE_UNSERIAL) {
        return server_facts_are_predicted(play, input, &finding->example);
    }
    struct server_facts facts = server_facts_of(play);
    return server_facts_have(&facts, finding->kind, finding->name);
}

struct server_sought {
    const struct explore_finding *finding;
    bool is_shown;
};

static bool seek_in_round(const struct server_rounds *rounds, struct sql_play *play) {
    struct server_sought *sought = rounds->context;
    sought->is_shown = shows(play, rounds->input, sought->finding);
    return sought->is_shown;
}

/* Tries to reproduce a finding on the server. The example may demand a pause inside a statement, which a real
 * server cannot make. So it is first played with whole statements. If that does not show the finding, it is
 * repeated in rounds with overlapping statements, one of which may meet the right moment. */
struct server_replay server_explore_example(struct server_explorer *explorer, const struct explore_input *input,
                                            const struct explore_finding *finding, uint64_t rounds_max) {
    struct server_replay replay = {.proof = SERVER_NOT_PLAYED};
    bool was_found_in_round = finding->round > 0;
    if (was_found_in_round) { /* a round cannot be repeated */
        replay = (struct server_replay){.proof = SERVER_CONFIRMED, .rounds = finding->round};
        text_add(&replay.steps, "%s", text_string(&finding->steps));
        return replay;
    }

    struct server_script instance;
    struct server_play play = {
        .is_explored = true, .skips_tables = finding->kind != EXPLORE_UNSERIAL, .is_ddl = explore_ddl_is_migration};
    if (open_script(explorer, input, text_string(&finding->example), finding->example.length, &instance) &&
        server_play_run(&play, &instance, input->algorithm)) {
        add_steps(&play.record, &replay.steps);
        struct server_sought sought = {.finding = finding, .is_shown = shows(&play.record, input, finding)};
        bool depends_on_timing = instance.script.paces.count > 0 || instance.script.purges;

        /* A round holds the purge back, and does not see a short wait. */
        bool suits_rounds = finding->rules.variant != EXPLORE_LATE_PURGE && finding->kind != EXPLORE_QUEUE;
        if (!sought.is_shown && depends_on_timing && suits_rounds) {
            struct server_rounds rounds = {.instance = &instance,
                                           .input = input,
                                           .progress = explorer->progress,
                                           .rounds_max = rounds_max,
                                           .reads_tables = !play.skips_tables,
                                           .judge = seek_in_round,
                                           .context = &sought};
            server_rounds_play(&rounds);
            replay.rounds = rounds.count;
        }

        if (sought.is_shown) {
            replay.proof = SERVER_CONFIRMED;
        } else {
            replay.proof = depends_on_timing ? SERVER_NOT_TESTABLE : SERVER_NOT_REPRODUCED;
        }
    }
    sql_play_free(&play.record);
    close_script(explorer, &instance);
    return replay;
}

/* ---- The orders ---- */

struct server_search {
    const struct explore_input *input;
    bool compares;
    int64_t reserved_ns; /* the end of the time limit that is kept for the rounds */
    struct server_survey *survey;
    struct server_script instance;
    struct server_orders orders;
    struct server_values values;
    struct sql_arena arena; /* has the steps of all plays, because the interpreter knows a statement by its address */
};

/* Orders by kind, and then by name. */
static int compare_to_fact(const struct explore_finding *finding, const struct server_fact *fact) {
    if (finding->kind != fact->kind) {
        return (int)finding->kind - (int)fact->kind;
    }
    return strcmp(finding->name, fact->name);
}

/* Adds the finding if it is new. The findings stay sorted. */
static struct explore_finding *finding_of(struct explore_findings *findings, const struct server_fact *fact) {
    size_t at = 0;
    while (at < findings->count && compare_to_fact(&findings->items[at], fact) < 0) {
        at++;
    }
    if (at < findings->count && compare_to_fact(&findings->items[at], fact) == 0) {
        return &findings->items[at];
    }

    struct explore_finding finding = {
        .kind = fact->kind, .name = mem_string(fact->name), .types = mem_string(""), .switches = UINT32_MAX};
    size_t later_count = findings->count - at;
    vector_push(findings, finding);
    memmove(&findings->items[at + 1], &findings->items[at], later_count * sizeof finding);
    findings->items[at] = finding;
    return &findings->items[at];
}

/* If a session changes the schema, a name may be unknown in only some orders. That is then a finding, not a typing
 * mistake, except in the first session of the first order. */
static bool must_know_names(const struct server_search *search, const struct server_fact *fact) {
    if (!search->orders.has_ddl) {
        return true;
    }
    return search->survey->answer.orders == 0 && fact->step->statement->session == 0;
}

static void count_retries(struct explore_answer *answer, const struct sql_play *play) {
    for (size_t i = 0; i < play->statements.count; i++) {
        SCOPED_TEXT(name);
        enum explore_kind kind = explore_facts_of_retry(play, &play->statements.items[i], &name);
        if (kind != EXPLORE_KINDS) {
            finding_of(&answer->findings, &(struct server_fact){.kind = kind, .name = name.bytes})->orders++;
        }
    }
}

static void count_play(struct server_search *search, struct sql_play *play, uint32_t switches) {
    struct explore_answer *answer = &search->survey->answer;
    struct server_facts facts = server_facts_of(play);
    bool has_kind[EXPLORE_KINDS] = {0};
    for (size_t i = 0; i < facts.count; i++) {
        const struct server_fact *fact = &facts.items[i];
        if (server_facts_is_typo(fact, must_know_names(search, fact))) {
            sql_refuse(&search->instance.mistake, fact->step->statement->place, "the server says: %s %s", fact->name,
                       fact->step->message);
        }

        struct explore_finding *finding = finding_of(&answer->findings, fact);
        finding->orders++;

        /* An order counts once for each kind, even if it has several facts of that kind. */
        if (!has_kind[fact->kind]) {
            has_kind[fact->kind] = true;
            answer->orders_with[fact->kind]++;
        }

        /* The order with the fewest switches becomes the example. */
        if (explore_kind_is_listed(fact->kind) && switches < finding->switches) {
            finding->switches = switches;
            finding->is_serial = switches == 0;
            text_clear(&finding->example);
            server_facts_add_example(play, &finding->example);
        }
    }
    count_retries(answer, play);
    answer->orders++;

    /* The model refuses a statement that needs the column of DDL which has timed out. */
    if (search->compares && !has_kind[EXPLORE_DDL_TIMEOUT]) {
        SCOPED_TEXT(example);
        /* With this flag, the example would list the steps in the order in which they ran. The comparison needs
         * them in the order of the record. */
        play->was_patient = false;
        server_facts_add_example(play, &example);
        if (!server_facts_are_predicted(play, search->input, &example)) {
            search->survey->differences++;
        }
    }
}

/* Plays the order once, and counts its findings. Returns false if the play has failed. */
static bool play_order(struct server_search *search, struct server_interleaving *order) {
    struct sql_script *script = &search->instance.script;
    const struct sql_script original = *script; /* the order replaces its sessions and steps during the play */
    struct server_play play = {.is_explored = true,
                               .skips_tables = !search->compares,
                               .is_ddl = explore_ddl_is_migration,
                               .draws = server_values_draw,
                               .host = &search->values};

    /* `digits` is a number that encodes this play's random values (server_values_draw), so each play of the order
     * gets another one. Each draw multiplies `combinations` by its number of candidates. */
    search->values.digits = order->seed + order->plays * STRIDE;
    search->values.combinations = 1;
    server_orders_arrange(&search->orders, order, &search->arena);

    bool is_played = server_play_run(&play, &search->instance, search->input->algorithm);
    if (is_played) {
        order->plays++;
        order->combinations = MAX(order->combinations, search->values.combinations);
        count_play(search, &play.record, order->switches);
    }

    sql_play_free(&play.record);
    script->sessions = original.sessions;
    script->steps = original.steps;
    return is_played;
}

/* Whether the time limit allows another order. After a fault, no time is reserved for rounds. */
static bool may_play_order(const struct server_search *search) {
    bool needs_rounds = !explore_is_unsafe(&search->survey->answer);
    if (needs_rounds && server_now_ns() >= search->instance.until_ns - search->reserved_ns) {
        return false;
    }
    return server_script_goes_on(&search->instance);
}

static bool restore_rows(struct server_search *search, struct server_backup *backup) {
    bool is_fresh = search->survey->answer.orders == 0;
    if (is_fresh || server_backup_restore(backup)) {
        return true;
    }
    return server_script_load(&search->instance, search->input->algorithm, search->input->options);
}

static void play_orders(struct server_search *search, size_t orders_max, struct progress *progress) {
    struct explore_answer *answer = &search->survey->answer;
    struct server_script *instance = &search->instance;
    struct server_backup backup = {0};

    /* A backup saves repeating a long set-up or copy, but it cannot undo DDL. */
    bool is_slow = instance->script.setup.count > SHORT_SETUP || instance->target->order.existing_tables;
    if (is_slow && !search->orders.has_ddl && orders_max > 1) {
        server_backup_take(&backup, instance);
    }

    search->survey->is_stopped = false;
    struct server_interleaving *order = server_orders_next(&search->orders);
    while (order != NULL && answer->orders < orders_max) {
        if (progress_begin_line(progress)) {
            fprintf(stderr, "%s: order %" PRIu64 " of at most %zu", text_string(&instance->target->version),
                    answer->orders + 1, orders_max);
        }
        if (!may_play_order(search) || !restore_rows(search, &backup) || !play_order(search, order)) {
            search->survey->is_stopped = true;
            break;
        }
        order = server_orders_next(&search->orders);
    }

    answer->has_all_orders = order == NULL && !search->orders.is_cut;
    progress_clear(progress);
    server_backup_free(&backup);
}

/* Adds the findings that no order has shown. The first fault ends the rounds. */
static bool count_round(const struct server_rounds *rounds, struct sql_play *play) {
    struct explore_answer *answer = rounds->context;
    struct server_facts facts = server_facts_of(play);
    for (size_t i = 0; i < facts.count; i++) {
        struct explore_finding *finding = finding_of(&answer->findings, &facts.items[i]);
        if (explore_kind_is_listed(finding->kind) && finding->example.length == 0) {
            finding->round = rounds->count;
            add_steps(play, &finding->steps);
            text_add(&finding->example,
                     "-- These statements must overlap, so use `ccsim explore --on`, not `ccsim play`.\n");
            server_facts_add_example(play, &finding->example);
        }
    }
    return explore_is_unsafe(answer);
}

static void play_rounds(struct server_search *search, uint64_t rounds_max, struct progress *progress) {
    struct server_survey *survey = search->survey;
    bool has_rivals = search->instance.script.sessions.count > 1 || search->orders.types.count > 0;
    if (!has_rivals || survey->answer.orders == 0 || explore_is_unsafe(&survey->answer)) {
        return;
    }

    struct server_rounds rounds = {.instance = &search->instance,
                                   .input = search->input,
                                   .orders = &search->orders,
                                   .values = &search->values,
                                   .progress = progress,
                                   .rounds_max = rounds_max,
                                   .judge = count_round,
                                   .context = &survey->answer};
    server_rounds_play(&rounds);
    survey->rounds = rounds.count;
    survey->is_stopped |= rounds.count < rounds_max && !server_script_goes_on(&search->instance);
}

static void print_notes(const struct server_script *instance) {
    server_script_print_notes(instance);
    for (size_t i = 0; i < instance->script.invariants.count; i++) {
        if (instance->starts_false[i]) {
            fprintf(stderr, "ccsim: note: on the server, the invariant \"%s\" is already false after the set-up.\n",
                    instance->script.invariants.items[i].name);
        }
    }
}

static void describe_bounds(const struct server_search *search, struct text *out) {
    if (search->orders.types.count > 2) {
        text_add(out, "Transaction types run in pairs, and different ones in threes.");
    } else if (search->orders.types.count > 0) {
        text_add(out, "Transaction types run in pairs.");
    }

    if (search->values.words.length > 0) {
        if (out->length > 0) {
            text_add(out, " ");
        }
        text_add(out, "Values: %s.", search->values.words.bytes + strlen("; "));
    }
}

void server_explore_orders(struct server_explorer *explorer, const struct explore_input *input,
                           struct server_effort effort, struct server_survey *survey) {
    struct server_search search = {.input = input, .compares = effort.compares, .survey = survey};
    if (effort.rounds > 0) {
        search.reserved_ns = explorer->limit_ns / 4; /* the last quarter is for the rounds */
    }
    search.values.count = input->values > 0 ? input->values : EXPLORE_VALUES_DEFAULT;

    *survey = (struct server_survey){.is_stopped = true}; /* until play_orders begins */
    if (open_script(explorer, input, input->bytes, input->length, &search.instance)) {
        bool is_first_search = explorer->level == NULL;
        if (is_first_search) {
            explorer->level = level_sql_names[search.instance.level];
            print_notes(&search.instance);
        }
        server_orders_init(&search.orders, &search.instance.script, effort.orders);
        server_values_read_keys(&search.values, &search.instance);
        play_orders(&search, effort.orders, explorer->progress);

        SCOPED_TEXT(message);
        uint32_t line = explore_find_unpassed_retry(&survey->answer, &message);
        if (line > 0) {
            sql_refuse(&search.instance.mistake, (struct sql_place){.line = line, .column = 1}, "%s", message.bytes);
        } else {
            play_rounds(&search, effort.rounds, explorer->progress);
        }
    }
    describe_bounds(&search, &survey->bounds);

    close_script(explorer, &search.instance);
    server_orders_free(&search.orders);
    vector_free(&search.values.keys);
    text_free(&search.values.words);
    sql_arena_free(&search.arena);
}
