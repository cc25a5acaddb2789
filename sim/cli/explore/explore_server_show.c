/* explore_server_show.c - the server's part of the answer, as text and as JSON (explore_server.h). */
#include <inttypes.h>
#include <stdio.h>

#include "sim/cli/explore/explore_server.h"
#include "sim/cli/play/play_sessions.h"
#include "sim/experiments/run/runner.h"

#define NEVER_TRIED \
    "other plans, more sessions, and a comparison with serial orders. So only an invariant shows a lost update."

static const char *const proofs[] = {[SERVER_NOT_PLAYED] = "not played",
                                     [SERVER_CONFIRMED] = "confirmed",
                                     [SERVER_NOT_REPRODUCED] = "not reproduced",
                                     [SERVER_NOT_TESTABLE] = "not testable"};

static bool was_used(const struct explore_server *server) { return server->version.length > 0; }

static const char *limits_of(const struct explore_server_sample *sample) {
    if (sample->rounds > 0) {
        return "A round meets a race inside a statement only by chance. Not tried: " NEVER_TRIED;
    }
    return "Not tried: switches inside statements, " NEVER_TRIED;
}

static void add_rounds(uint64_t rounds, struct text *out) {
    text_add(out, "%" PRIu64 " round%s with the sessions at the same time", rounds, text_plural(rounds));
}

/* Describes the survey in the empty text `out`. A round runs all sessions at the same time, in no fixed order. */
static void add_sentence(const struct server_survey *survey, struct text *out) {
    const struct explore_answer *answer = &survey->answer;
    if (answer->orders == 0) {
        text_add(out, "no order was played");
    } else if (!explore_is_unsafe(answer)) {
        text_add(out, "no fault in ");
        if (answer->has_all_orders && answer->orders > 1) {
            text_add(out, "all ");
        }
        text_add(out, "%" PRIu64 " order%s of whole statements", answer->orders, text_plural(answer->orders));
        if (survey->rounds > 0) {
            text_add(out, ", nor in ");
            add_rounds(survey->rounds, out);
        }
    }

    for (size_t i = 0; i < explore_show_count(answer); i++) {
        if (out->length > 0) {
            text_add(out, "; ");
        }
        explore_show_finding(answer, &answer->findings.items[i], out);
    }

    if (survey->is_stopped) {
        text_add(out, " (%s)", server_interrupted() ? "interrupted" : "stopped by --time-limit");
    } else if (!answer->has_all_orders) {
        text_add(out, " (a sample, few switches first)");
    }
    if (survey->differences > 0 && !explore_is_unsafe(answer)) {
        text_add(out, "; but the results of %" PRIu64 " differ from the model's, so its verdict may not hold here",
                 survey->differences);
    }
}

struct explore_server_sample explore_server_describe(const struct server_survey *survey, const char *cure) {
    struct explore_server_sample sample = {.orders = survey->answer.orders,
                                           .rounds = survey->rounds,
                                           .differences = survey->differences,
                                           .has_all_orders = survey->answer.has_all_orders,
                                           .is_unsafe = explore_is_unsafe(&survey->answer)};
    text_add(&sample.cure, "%s", cure);
    text_add(&sample.bounds, "%s", text_string(&survey->bounds));
    add_sentence(survey, &sample.sentence);
    return sample;
}

/* ---- Text ---- */

static void print_line(const char *start, const char *end) {
    struct text line = {0};
    text_add(&line, "%s%s", start, end);
    play_sessions_flush_line(stdout, &line, "");
}

static void print_limits(const struct explore_server *server, const struct server_order *order, bool lacks_cure) {
    const struct explore_server_sample *of_file = &server->samples.items[0];
    bool model_refuses = server->refusal.length > 0;

    printf("\n");
    /* The server gives the answer only if the model has refused the file, or has missed a fault. */
    if (model_refuses) {
        print_line("The server played the orders, because the model refuses ", server->refusal.bytes);
    } else if (of_file->rounds > 0) {
        print_line("The model finds no fault here. ",
                   "The server may use another query plan: compare it with `ccsim play --on'.");
    } else {
        print_line("The model finds no fault here. ", "Add --save DIR, and play the example to see where they differ.");
    }

    if (of_file->bounds.length > 0) {
        print_line(of_file->bounds.bytes, "");
    }
    print_line(limits_of(of_file), "");

    if (lacks_cure) {
        const char *advice = "";
        if (order->existing_tables) {
            advice = " To get cures, give the tables and a few rows as a set-up, without --existing-tables.";
        } else if (model_refuses) {
            advice = " To get cures, use only SQL that the model accepts. For example, delete a CREATE TRIGGER, and "
                     "write the trigger's statements after each statement that fires it.";
        }
        print_line("--fix has no cure, because cures come from the model. Test your own change or another --level "
                   "with this command.",
                   advice);
    }
}

static void print_replay(const struct explore_replay *replay, size_t number) {
    if (replay->played.proof == SERVER_NOT_PLAYED) {
        return;
    }

    printf("\nFinding %zu (%s", number, explore_show_kind(replay->finding->kind));
    if (replay->played.proof != SERVER_CONFIRMED) {
        printf("; not reproduced in this second play");
    }
    printf("), %s", replay->played.steps.bytes);
}

int explore_server_print_answer(const struct explore_server *server, const struct explore_arguments *arguments,
                                const struct explore_result *result) {
    const struct explore_server_sample *sample = &server->samples.items[0];
    const char *verdict = sample->orders > 0 ? "Played" : "No answer";
    if (sample->is_unsafe) {
        verdict = "Not safe";
    }

    struct text line = {0};
    text_add(&line, "%s on %s", verdict, server->version.bytes);
    if (server->level != NULL) {
        text_add(&line, " at %s", server->level);
    }
    text_add(&line, ": %s.", sample->sentence.bytes);
    play_sessions_flush_line(stdout, &line, "");
    if (arguments->requires_safe && !sample->is_unsafe) {
        print_line("--require safe fails, ", "because a server alone cannot show that the file is safe.");
    }
    if (arguments->quiet) {
        return EXIT_CODE_DONE;
    }

    size_t chosen = arguments->example; /* counts from 1; 0 without --example */
    if (chosen == 0 && sample->is_unsafe) {
        chosen = 1;
    }
    for (size_t i = 0; i < server->replays.count; i++) {
        if (chosen == i + 1 || chosen == EXPLORE_ALL_EXAMPLES) {
            print_replay(&server->replays.items[i], i + 1);
        }
    }

    explore_show_advice(result, &line);
    if (line.length > 0) {
        printf("\n");
        play_sessions_flush_line(stdout, &line, "");
    }

    print_limits(server, &arguments->play.on, arguments->fixes && explore_needs_cure(&result->answer));
    if (chosen != EXPLORE_ALL_EXAMPLES && chosen > server->replays.count) {
        fflush(stdout);
        fprintf(stderr, "%s: --example: there is no finding %zu\n", arguments->play.command, chosen);
        return EXIT_CODE_USAGE;
    }
    return EXIT_CODE_DONE;
}

static const char *reason_of(const struct explore_replay *replay) {
    if (replay->played.proof == SERVER_NOT_REPRODUCED) {
        return ". Add --save DIR, and play the example to see the difference";
    }
    if (replay->played.proof != SERVER_NOT_TESTABLE) {
        return "";
    }

    const struct explore_rules *rules = &replay->finding->rules;
    if (rules->purges || rules->variant == EXPLORE_LATE_PURGE) {
        return ", because it needs a purge at the right time";
    }
    if (rules->grain == EXPLORE_WAKES) {
        return ", because it needs a certain order of wake-ups";
    }
    return ", because it needs a switch inside a statement";
}

void explore_server_print_tests(const struct explore_server *server, bool quiet) {
    if (was_used(server)) {
        if (!quiet) {
            printf("\n");
        }
        printf("On %s:\n", server->version.bytes);
    }

    struct text line = {0};
    for (size_t i = 0; i < server->replays.count; i++) {
        const struct explore_replay *replay = &server->replays.items[i];
        text_add(&line, "%s %zu (%s): %s%s.", replay->is_warning ? "Warning" : "Finding", i + 1,
                 explore_show_kind(replay->finding->kind), proofs[replay->played.proof], reason_of(replay));
        if (replay->played.rounds > 0) {
            text_add(&line, replay->played.proof == SERVER_CONFIRMED ? " That took " : " It did not occur in ");
            add_rounds(replay->played.rounds, &line);
            text_add(&line, ".");
        }
        play_sessions_flush_line(stdout, &line, "  ");
    }

    for (size_t i = 0; i < server->samples.count; i++) {
        const struct explore_server_sample *sample = &server->samples.items[i];
        if (sample->is_unsafe) {
            /* This is a cure. If the file itself fails, explore_server_print_answer prints the answer instead. */
            text_add(&line, "The cure \"%s\" fails, so it is not offered", sample->cure.bytes);
        } else {
            text_add(&line, sample->cure.length > 0 ? "The first cure" : "The file");
        }
        text_add(&line, ": %s.", sample->sentence.bytes);
        play_sessions_flush_line(stdout, &line, "  ");
    }
}

/* ---- JSON ---- */

static json_t *string_or_null(const struct text *text) {
    return text->length > 0 ? sql_show_string(text->bytes) : json_null();
}

void explore_server_add_json(const struct explore_server *server, json_t *object) {
    if (!was_used(server)) {
        return;
    }

    /* In this order, the three lists match the replays one by one. The joined array shares their elements, so the
     * loop changes `object`. */
    json_t *findings = json_array();
    json_array_extend(findings, json_object_get(object, "findings"));
    json_array_extend(findings, json_object_get(object, "queues"));
    json_array_extend(findings, json_object_get(object, "warnings"));
    for (size_t i = 0; i < server->replays.count; i++) {
        const struct explore_replay *replay = &server->replays.items[i];
        json_t *finding = json_array_get(findings, i);
        json_object_set_new(finding, "on_server", json_string(proofs[replay->played.proof]));
        json_object_set_new(finding, "rounds", json_integer((json_int_t)replay->played.rounds));
    }
    json_decref(findings);

    json_t *played = json_array();
    for (size_t i = 0; i < server->samples.count; i++) {
        const struct explore_server_sample *sample = &server->samples.items[i];
        json_array_append_new(played,
                              json_pack("{so so so sb sb sI sI sI}", "cure", string_or_null(&sample->cure), "sentence",
                                        string_or_null(&sample->sentence), "bounds", string_or_null(&sample->bounds),
                                        "unsafe", sample->is_unsafe, "all_orders", sample->has_all_orders, "orders",
                                        (json_int_t)sample->orders, "rounds", (json_int_t)sample->rounds, "differences",
                                        (json_int_t)sample->differences));
    }

    json_object_set_new(object, "server", string_or_null(&server->version));
    if (server->level != NULL) {
        json_object_set_new(object, "level", json_string(server->level));
    }
    json_object_set_new(object, "answered_by", json_string(server->gives_answer ? "server" : "model"));
    json_object_set_new(object, "refusal", string_or_null(&server->refusal));
    json_object_set_new(object, "played", played);

    if (server->gives_answer) { /* the first sample is that of the user's file */
        json_object_set_new(object, "switch", json_string("statements"));
        json_object_set_new(object, "sentence", string_or_null(&server->samples.items[0].sentence));
        json_object_set_new(object, "bounds", string_or_null(&server->samples.items[0].bounds));
        json_object_set_new(object, "note", json_string(limits_of(&server->samples.items[0])));
    }
}
