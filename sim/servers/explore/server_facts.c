#include "sim/servers/explore/server_facts.h"

#include <stdio.h>
#include <string.h>

#include "sim/explore/sql/explore_ddl.h"
#include "sim/explore/sql/explore_example.h"
#include "sim/explore/sql/explore_facts.h"
#include "sim/servers/driver/server_error.h"
#include "sim/servers/play/server_compare.h"

static bool is_among(const char *code, const char *codes) {
    char word[64];
    snprintf(word, sizeof word, " %s ", code);
    return strstr(codes, word) != NULL;
}

static bool is_syntax_error(const struct sql_play_statement *step) {
    return is_among(step->code, " 42601 1064 ") ||
           (is_among(step->code, " SQLITE_ERROR ") && strstr(step->message, "syntax error") != NULL);
}

static enum reason reason_of(const struct sql_play_statement *step) {
    enum reason reason;
    (void)server_error_judge(step->code, step->message, &reason);
    return reason;
}

/* Classifies a failed step. After an earlier error, a variable may have no value, so a syntax error is then no finding
 * of its own. */
static enum explore_kind kind_of(const struct sql_play_statement *step, bool has_failed) {
    bool lacks_variable = is_among(step->code, " SQLITE_ERROR ") && step->statement->splices.count > 0;
    if (has_failed && (is_among(step->code, " 25P02 psql ") || lacks_variable || is_syntax_error(step))) {
        return EXPLORE_CODE;
    }
    switch (reason_of(step)) {
    case REASON_DEADLOCK: return EXPLORE_DEADLOCK;
    case REASON_SSI_PIVOT:
    case REASON_WRITE_CONFLICT:
    case REASON_BUSY_SNAPSHOT: return EXPLORE_RETRY;
    default: return EXPLORE_ERROR;
    }
}

bool server_facts_have(const struct server_facts *facts, enum explore_kind kind, const char *name) {
    for (size_t i = 0; i < facts->count; i++) {
        if (facts->items[i].kind == kind && strcmp(facts->items[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

bool server_facts_have_fault(const struct server_facts *facts) {
    for (size_t i = 0; i < facts->count; i++) {
        if (explore_kind_is_unsafe(facts->items[i].kind)) {
            return true;
        }
    }
    return false;
}

static void add(struct sql_play *play, struct server_facts *facts, enum explore_kind kind, const char *name,
                size_t step) {
    if (!server_facts_have(facts, kind, name)) {
        sql_push(&play->arena, facts, ((struct server_fact){kind, name, &play->statements.items[step]}));
    }
}

struct server_facts server_facts_of(struct sql_play *play) {
    struct server_facts facts = {0};
    bool has_failed[SQL_SESSIONS_MAX] = {0};
    bool has_stopped[SQL_SESSIONS_MAX] = {0}; /* the session's DDL has given up. Its later errors follow from that */
    for (size_t i = 0; i < play->events.count; i++) {
        const struct sql_play_event *event = &play->events.items[i];
        if (event->kind == SQL_PLAY_BROKEN) {
            add(play, &facts, EXPLORE_BROKEN, play->script->invariants.items[event->first].name, event->statement);
        }
        const struct sql_play_wait *ddl = explore_ddl_ahead(play, event);
        if (ddl != NULL) {
            add(play, &facts, EXPLORE_QUEUE, play->script->sessions.items[ddl->session].name, event->statement);
        }
    }
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *step = &play->statements.items[i];
        if (step->outcome == SQL_PLAY_HANGS) {
            add(play, &facts, EXPLORE_HANG, "", i);
        } else if (step->outcome == SQL_PLAY_OK && step->statement->command == SQL_RETRY) {
            add(play, &facts, EXPLORE_RETRY, "\\retry", i);
        } else if (step->outcome == SQL_PLAY_FAILED) {
            enum explore_kind kind = kind_of(step, has_failed[step->statement->session]);
            kind = kind == EXPLORE_ERROR && explore_facts_is_handled(play, step) ? EXPLORE_CODE : kind;
            if (kind == EXPLORE_ERROR && has_stopped[step->statement->session]) {
                kind = EXPLORE_CODE;
            } else if (kind == EXPLORE_ERROR && explore_ddl_gives_up(play, step, reason_of(step))) {
                kind = EXPLORE_RETRY;
                has_stopped[step->statement->session] = true;
                add(play, &facts, EXPLORE_DDL_TIMEOUT, step->code, i);
            }
            add(play, &facts, EXPLORE_CODE, step->code, i);
            add(play, &facts, kind, kind == EXPLORE_DEADLOCK ? "" : step->code, i);
            has_failed[step->statement->session] = true;
        }
    }
    return facts;
}

bool server_facts_is_typo(const struct server_fact *fact, bool counts_names) {
    if (fact->kind != EXPLORE_ERROR) {
        return false;
    }
    bool is_unknown =
        is_among(fact->name, " 42P01 42702 42703 42704 42804 42883 3F000 1052 1054 1136 1146 1305 1318 ") ||
        (is_among(fact->name, " SQLITE_ERROR ") && strstr(fact->step->message, "transaction") == NULL);
    return is_syntax_error(fact->step) || (counts_names && is_unknown);
}

/* The set-up stays as it is written, because it may have the bodies of routines. */
void server_facts_add_example(const struct sql_play *play, struct text *out) {
    struct sql_script *script = play->script;
    struct sql_statements setup = script->setup;
    for (size_t i = 0; i < setup.count; i++) {
        const struct sql_statement *statement = setup.items[i];
        const char *text = statement->text + strspn(statement->text, " ");
        if (statement->is_meta || statement->gset != NULL) {
            text_add(out, "%s %s\n", text, statement->gset != NULL ? statement->gset : "");
        } else if (statement->is_copy) {
            text_add(out, "%s;\n%s\\.\n", text, statement->setting);
        } else if (*text != '\0') {
            bool has_body = sql_is_innodb(script->values.dialect) && strchr(text, ';') != NULL;
            text_add(out, has_body ? "DELIMITER ;;\n%s ;;\nDELIMITER ;\n" : "%s;\n", text);
        }
    }
    script->setup.count = 0;
    explore_example_add(play, "", 0, script->purges, out);
    script->setup = setup;
}

/* An example omits the dropped steps, and may add steps that set client_id. Returns the number of the other steps. */
static size_t keep_common_steps(struct sql_play *play) {
    size_t count = 0;
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *step = &play->statements.items[i];
        if (!step->is_dropped && strstr(step->statement->text, "\\set client_id ") == NULL) {
            play->statements.items[count++] = *step;
        }
    }
    return play->statements.count = count;
}

bool server_facts_are_predicted(struct sql_play *play, const struct explore_input *input, const struct text *example) {
    struct sql_script script;
    struct sql_play predicted = {0};
    struct sql_mistake mistake = {0};
    struct sql_play_request request = {
        .script = &script, .algorithm = input->algorithm, .options = input->options, .is_patient = true};
    bool agrees =
        sql_script_read(&script, text_string(example), example->length, play->script->values.dialect, &mistake) &&
        sql_play_run(&predicted, &request, &mistake) && keep_common_steps(&predicted) == keep_common_steps(play) &&
        server_compare_results(play, &predicted);
    sql_play_free(&predicted);
    sql_script_free(&script);
    text_free(&mistake.message);
    return agrees;
}
