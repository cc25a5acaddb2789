#include "sim/cli/explore/explore_server.h"

#include <string.h>
#include <sys/param.h>

#include "sim/cli/on_flags.h"
#include "sim/cli/play/play_on.h"
#include "sim/cli/play/play_sessions.h"
#include "sim/experiments/run/runner.h"

enum { ORDERS_ALONE = 300, ORDERS_AFTER_MODEL = 100 };
#define ROUNDS_ALONE       200
#define ROUNDS_AFTER_MODEL 100
#define ROUNDS_OF_CURE     30
#define ROUND_FACTOR_MAX   100
/* Connections beside those of the sessions: two copies of a session, the backup, and the snapshot that holds purge
 * back. */
enum { FURTHER_CONNECTIONS = 4 };

static void report(const struct explore_arguments *arguments, const struct sql_mistake *mistake) {
    struct play_request request = arguments->play;
    request.show.json = arguments->json;
    play_sessions_report(&request, request.algorithms.items[0], mistake);
}

/* ---- Before the model's search ---- */

void explore_server_read(const void *text, enum sql_dialect dialect, struct sql_script *script,
                         struct sql_mistake *mistake) {
    const struct text *input = text;
    struct sql_place start = {.line = 1, .column = 1};
    (void)sql_script_read_verbatim(script, text_string(input), input->length, dialect, NULL, mistake);

    if (script->is_spec) {
        sql_refuse(mistake, start, "--on cannot play a spec of the isolation tester");
    } else if (script->steps.count == 0) {
        sql_refuse(mistake, start, SQL_NO_STEPS);
    } else if (script->sessions.count == SQL_SESSIONS_MAX) {
        /* A transaction type needs a free session for its second copy. */
        sql_refuse(mistake, start, "--on searches at most %d sessions", SQL_SESSIONS_MAX - 1);
    }
}

static int check_input(struct explore_arguments *arguments, const struct text *input, enum sql_dialect dialect) {
    struct sql_script script;
    struct sql_mistake mistake = {0};
    explore_server_read(input, dialect, &script, &mistake);
    if (mistake.found) {
        report(arguments, &mistake);
    }

    arguments->play.on.connections = script.sessions.count + FURTHER_CONNECTIONS;
    sql_script_free(&script);
    text_free(&mistake.message);
    return mistake.found ? EXIT_CODE_USAGE : EXIT_CODE_DONE;
}

int explore_server_prepare(struct explore_arguments *arguments, const struct text *input) {
    struct play_request *play = &arguments->play;
    enum sql_dialect dialect = server_order_dialect(&play->on);
    bool is_algorithm_given = play->algorithms.count > 0; /* before play_on_check_algorithm adds a default */
    if (!arguments->is_sql) {
        cli_bad_usage(play->command, "--on needs a file of SQL, but %s is in the short notation",
                      play_request_source(play));
    }

    play->on.skips_sync = true;
    play_on_check_algorithm(play, dialect);
    int status = check_input(arguments, input, dialect);

    /* The model depends on MariaDB's settings, and a mysql:// URL may lead to MariaDB too. A file of SQLite has
     * its own journal mode. */
    bool is_existing_server = strchr(play->on.word, ':') != NULL; /* a URL or env:NAME */
    bool may_be_mariadb = dialect == SQL_MARIADB || (dialect == SQL_MYSQL && is_existing_server);
    if (status == EXIT_CODE_DONE && (may_be_mariadb || (dialect == SQL_SQLITE && is_existing_server))) {
        struct server_target target;
        status = on_flags_open(&target, &play->on);
        if (status == EXIT_CODE_DONE) {
            dialect = target.driver->dialect;
            play_on_follow_server(play, &target);
        }
        server_close(&target);
    }
    if (!is_algorithm_given) {
        play->algorithms.items[0] = play_on_default_algorithm(play, input, dialect);
    }
    return server_interrupted() ? EXIT_CODE_INTERRUPTED : status;
}

/* ---- On the server ---- */

/* Plays the orders of the input on the server. `cure` is the title of a cure, or "" for the user's file. The
 * server's answer replaces `answer` if it is unsafe, or if the model has refused the file. Returns whether it did. */
static bool play_and_overrule(struct explore_server *server, struct server_explorer *explorer,
                              const struct explore_input *input, const char *cure, struct explore_answer *answer) {
    bool model_refuses = server->refusal.length > 0;
    bool is_cure = cure[0] != '\0';
    struct server_effort effort = {.orders = ORDERS_AFTER_MODEL, .rounds = ROUNDS_AFTER_MODEL, .compares = true};
    if (model_refuses) {
        effort = (struct server_effort){.orders = ORDERS_ALONE, .rounds = ROUNDS_ALONE};
    } else if (is_cure) {
        effort.rounds = ROUNDS_OF_CURE;
    }
    effort.rounds *= server->round_factor;

    struct server_survey survey;
    server_explore_orders(explorer, input, effort, &survey);
    vector_push(&server->samples, explore_server_describe(&survey, cure));

    bool replaces = model_refuses || explore_is_unsafe(&survey.answer);
    if (replaces) {
        explore_answer_free(answer);
        *answer = survey.answer;
    } else {
        explore_answer_free(&survey.answer);
    }
    text_free(&survey.bounds);
    return replaces;
}

static void play_file(struct explore_server *server, struct server_explorer *explorer, struct explore_result *result) {
    if (explore_is_unsafe(&result->answer)) {
        /* Play one order first, so that errors are reported with the lines of the user's file. */
        struct server_survey survey;
        server_explore_orders(explorer, &result->input, (struct server_effort){.orders = 1}, &survey);
        explore_answer_free(&survey.answer);
        text_free(&survey.bounds);
    } else {
        server->gives_answer = play_and_overrule(server, explorer, &result->input, "", &result->answer);
    }
}

static void play_examples(struct explore_server *server, struct server_explorer *explorer,
                          const struct explore_result *result) {
    for (size_t i = 0; i < explore_show_count(&result->answer); i++) {
        const struct explore_finding *finding = explore_show_at(&result->answer, i);
        struct explore_replay replay = {.finding = finding};
        replay.is_warning = finding->kind == EXPLORE_QUEUE || finding->rules.variant == EXPLORE_COPY;
        replay.played =
            server_explore_example(explorer, &result->input, finding, ROUNDS_AFTER_MODEL * server->round_factor);
        vector_push(&server->replays, replay);
    }
}

/* A cure that fails moves to the end of the list, and the next cure is played. */
static void play_cures(struct explore_server *server, struct server_explorer *explorer,
                       const struct explore_result *result, struct explore_cures *cures) {
    while (cures->list.count > 0 && explore_is_cured(&cures->list.items[0].answer)) {
        struct explore_cure cure = cures->list.items[0];
        struct explore_input input = result->input;
        void *options = explore_cure_apply(&cure, &input);
        bool fails_on_server = play_and_overrule(server, explorer, &input, text_string(&cure.title), &cure.answer);
        mem_free(options);
        if (!fails_on_server) {
            return;
        }

        /* The cure now has the server's findings. Mark the kinds that the original file does not have. */
        mem_free(cure.is_new);
        cure.is_new = mem_new(cure.answer.findings.count, sizeof *cure.is_new);
        for (size_t i = 0; i < cure.answer.findings.count; i++) {
            cure.is_new[i] = explore_find(&result->answer, cure.answer.findings.items[i].kind) == NULL;
        }

        memmove(cures->list.items, cures->list.items + 1, (cures->list.count - 1) * sizeof cure);
        cures->list.items[cures->list.count - 1] = cure;
    }
}

static void play_all(struct explore_server *server, struct server_explorer *explorer, struct explore_result *result,
                     struct explore_cures *cures) {
    play_file(server, explorer, result);
    if (explorer->mistake.found) {
        return;
    }
    if (server->gives_answer) { /* the model's cures do not address the server's findings */
        explore_cures_free(cures);
        *cures = (struct explore_cures){0};
    }

    play_examples(server, explorer, result);
    play_cures(server, explorer, result, cures);
    if (explorer->mistake.found) {
        explorer->mistake.place = (struct sql_place){0};
        text_add(&explorer->mistake.message, " (in an example or a cure)");
    }
}

static int admit(const struct explore_arguments *arguments, const struct explore_input *input,
                 struct server_target *target) {
    struct server_script on_server = {.target = target};
    (void)sql_script_read_verbatim(&on_server.script, input->bytes, input->length, target->driver->dialect, NULL,
                                   &on_server.mistake);

    int status = EXIT_CODE_DONE;
    if (!server_script_admit(&on_server, target, &arguments->play.files)) {
        report(arguments, &on_server.mistake);
        status = on_server.is_lost ? EXIT_CODE_INCOMPLETE : EXIT_CODE_USAGE;
    }
    server_script_free(&on_server);
    return status;
}

/* SQLite runs one writing statement at a time, so its orders have all races. */
static uint64_t round_factor_of(const struct explore_arguments *arguments, const struct server_target *target) {
    if (arguments->keeps_statements || target->driver == &server_sqlite) {
        return 0;
    }
    double minutes = MAX(arguments->limit_seconds / 60, 1);
    return (uint64_t)MIN(minutes, ROUND_FACTOR_MAX);
}

int explore_server_run(struct explore_server *server, const struct explore_arguments *arguments,
                       struct explore_result *result, struct explore_cures *cures) {
    struct explore_subject *subject = result->subject;
    if (explore_show_is_refused(result)) {
        /* The server may accept SQL that the model refuses. So keep the message as a note, and clear the mistake. */
        struct sql_mistake refusal = {.place = {subject->line, subject->column}, .message = subject->mistake};
        if (arguments->play.on.existing_tables) {
            text_add(&server->refusal, "%s", text_string(&refusal.message));
        } else {
            play_sessions_add_mistake(&arguments->play, &refusal, &server->refusal);
        }
        text_clear(&subject->mistake);
    }

    struct server_target target;
    struct progress progress;
    double limit_seconds = MIN(arguments->limit_seconds, 1e9); /* so that the nanoseconds fit into 64 bits */
    struct server_explorer explorer = {
        .target = &target, .progress = &progress, .limit_ns = (int64_t)(limit_seconds * 1e9)};
    progress_start(&progress, 0, arguments->quiet);

    int status = on_flags_open(&target, &arguments->play.on);
    if (status == EXIT_CODE_DONE) {
        status = admit(arguments, &result->input, &target);
    }
    if (status == EXIT_CODE_DONE) {
        text_add(&server->version, "%s", text_string(&target.version));
        server->round_factor = round_factor_of(arguments, &target);
        play_all(server, &explorer, result, cures);
        server->level = explorer.level;
    }
    server_close(&target);

    if (explorer.mistake.found) {
        report(arguments, &explorer.mistake);
        text_free(&explorer.mistake.message);
        return explorer.is_lost ? EXIT_CODE_INCOMPLETE : EXIT_CODE_USAGE;
    }
    return server_interrupted() ? EXIT_CODE_INTERRUPTED : status;
}

void explore_server_free(struct explore_server *server) {
    for (size_t i = 0; i < server->replays.count; i++) {
        text_free(&server->replays.items[i].played.steps);
    }
    for (size_t i = 0; i < server->samples.count; i++) {
        text_free(&server->samples.items[i].cure);
        text_free(&server->samples.items[i].sentence);
        text_free(&server->samples.items[i].bounds);
    }
    vector_free(&server->replays);
    vector_free(&server->samples);
    text_free(&server->version);
    text_free(&server->refusal);
}
