#include "sim/servers/explore/server_facts.h"

#include <string.h>

#include "sim/explore/sql/explore_ddl.h"
#include "sim/explore/sql/explore_example.h"
#include "sim/explore/sql/explore_facts.h"
#include "sim/servers/driver/server_error.h"
#include "sim/servers/play/server_compare.h"

static bool has_code(const struct sql_play_statement *step, const char *code) { return strcmp(step->code, code) == 0; }

static bool is_syntax_error(const struct sql_play_statement *step) {
    if (has_code(step, "SQLITE_ERROR")) {
        return strstr(step->message, "syntax error") != NULL;
    }
    return has_code(step, "42601") || has_code(step, "1064"); /* PostgreSQL's code, and MySQL's */
}

/* Whether the failed step does not fit the schema: it has an unknown or ambiguous name, or values that do not match. */
static bool is_schema_error(const struct sql_play_statement *step) {
    static const char *const codes[] = {"42P01", "42702", "42703", "42704", "42804", "42883", "3F000",
                                        "1052",  "1054",  "1136",  "1146",  "1305",  "1318"};
    for (size_t i = 0; i < sizeof codes / sizeof *codes; i++) {
        if (has_code(step, codes[i])) {
            return true;
        }
    }
    return has_code(step, "SQLITE_ERROR") && strstr(step->message, "transaction") == NULL;
}

/* After an error, the transaction may be aborted, \gset may find no row, and a variable may have no value. */
static bool may_follow_from_error(const struct sql_play_statement *step) {
    bool is_aborted = has_code(step, "25P02");
    bool has_failed_gset = has_code(step, "psql");
    bool lacks_variable = has_code(step, "SQLITE_ERROR") && step->statement->splices.count > 0;
    return is_aborted || has_failed_gset || lacks_variable || is_syntax_error(step);
}

static enum reason reason_of(const struct sql_play_statement *step) {
    enum reason reason;
    (void)server_error_judge(step->code, step->message, step->source, &reason);
    return reason;
}

/* Classifies a failed step. The consequence of an earlier error is no finding of its own. */
static enum explore_kind kind_of(const struct sql_play_statement *step, bool has_failed) {
    if (has_failed && may_follow_from_error(step)) {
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

/* What the earlier steps of a session have done. */
struct server_failures {
    bool has_failed;
    bool has_stopped; /* the session's DDL has given up. Its later errors follow from that */
};

static void add_failure(struct sql_play *play, struct server_facts *facts, size_t number,
                        struct server_failures *session) {
    const struct sql_play_statement *step = &play->statements.items[number];
    enum explore_kind kind = kind_of(step, session->has_failed);
    if (kind == EXPLORE_ERROR) {
        if (explore_facts_is_handled(play, step) || session->has_stopped) {
            kind = EXPLORE_CODE;
        } else if (explore_ddl_gives_up(play, step, reason_of(step))) {
            kind = EXPLORE_RETRY;
            session->has_stopped = true;
            add(play, facts, EXPLORE_DDL_TIMEOUT, step->code, number);
        }
    }

    const char *name = kind == EXPLORE_DEADLOCK ? "" : step->code;
    add(play, facts, EXPLORE_CODE, step->code, number);
    add(play, facts, kind, name, number);
    session->has_failed = true;
}

struct server_facts server_facts_of(struct sql_play *play) {
    struct server_facts facts = {0};
    for (size_t i = 0; i < play->events.count; i++) {
        const struct sql_play_event *event = &play->events.items[i];
        if (event->kind == SQL_PLAY_BROKEN) {
            size_t invariant = event->first;
            add(play, &facts, EXPLORE_BROKEN, play->script->invariants.items[invariant].name, event->statement);
        }
        const struct sql_play_wait *waiting_ddl = explore_ddl_ahead(play, event);
        if (waiting_ddl != NULL) {
            add(play, &facts, EXPLORE_QUEUE, play->script->sessions.items[waiting_ddl->session].name, event->statement);
        }
    }

    struct server_failures failures[SQL_SESSIONS_MAX] = {0};
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *step = &play->statements.items[i];
        if (step->outcome == SQL_PLAY_HANGS) {
            add(play, &facts, EXPLORE_HANG, "", i);
        } else if (step->outcome == SQL_PLAY_OK && step->statement->command == SQL_RETRY) {
            add(play, &facts, EXPLORE_RETRY, "\\retry", i);
        } else if (step->outcome == SQL_PLAY_FAILED) {
            add_failure(play, &facts, i, &failures[step->statement->session]);
        }
    }
    return facts;
}

bool server_facts_is_typo(const struct server_fact *fact, bool counts_names) {
    if (fact->kind != EXPLORE_ERROR) {
        return false;
    }
    if (is_syntax_error(fact->step)) {
        return true;
    }
    return counts_names && is_schema_error(fact->step);
}

/* Adds the statement as it is written, because it may have the body of a routine. */
static void add_setup_statement(const struct sql_statement *statement, enum sql_dialect dialect, struct text *out) {
    const char *text = statement->text + strspn(statement->text, " ");
    if (statement->gset != NULL) {
        text_add(out, "%s %s\n", text, statement->gset);
    } else if (statement->is_meta) {
        text_add(out, "%s \n", text);
    } else if (statement->is_copy) {
        text_add(out, "%s;\n%s\\.\n", text, statement->setting);
    } else if (sql_is_innodb(dialect) && strchr(text, ';') != NULL) {
        text_add(out, "DELIMITER ;;\n%s ;;\nDELIMITER ;\n", text);
    } else if (*text != '\0') {
        text_add(out, "%s;\n", text);
    }
}

void server_facts_add_example(const struct sql_play *play, struct text *out) {
    struct sql_script *script = play->script;
    struct sql_statements setup = script->setup;
    for (size_t i = 0; i < setup.count; i++) {
        add_setup_statement(setup.items[i], script->values.dialect, out);
    }

    /* Hide the set-up, so that it is not added twice. */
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
    play->statements.count = count;
    return count;
}

bool server_facts_are_predicted(struct sql_play *play, const struct explore_input *input, const struct text *example) {
    struct sql_script script;
    struct sql_play predicted = {0};
    struct sql_mistake mistake = {0};
    struct sql_play_request request = {
        .script = &script, .algorithm = input->algorithm, .options = input->options, .is_patient = true};

    bool agrees = false;
    bool is_read =
        sql_script_read(&script, text_string(example), example->length, play->script->values.dialect, &mistake);
    if (is_read && sql_play_run(&predicted, &request, &mistake)) {
        size_t predicted_steps = keep_common_steps(&predicted);
        size_t measured_steps = keep_common_steps(play);
        agrees = predicted_steps == measured_steps && server_compare_results(play, &predicted);
    }

    sql_play_free(&predicted);
    sql_script_free(&script);
    text_free(&mistake.message);
    return agrees;
}
