/* sql_pace.c - reads the comments that begin with `pace:` (struct sql_pace).
 *
 * A pace such as `-- pace: T1 pauses after 4 steps` lets another session run in the middle of a statement. A file
 * needs it to replay a race inside statements, such as one that `ccsim explore` has found. */
#include <string.h>
#include <strings.h>

#include "sim/sql/read/sql_reader.h"

enum { STEP_DIGITS_MAX = 9 };

/* Moves *at behind the words, and behind the blanks that follow. */
static bool take(const char **at, const char *words) {
    const char *rest = *at;
    while (*words != '\0') {
        size_t length = strcspn(words, " ");
        if (strcspn(rest, " \t") != length || strncasecmp(rest, words, length) != 0) {
            return false;
        }
        rest = sql_behind_blanks(rest + length);
        words = sql_behind_blanks(words + length);
    }
    *at = rest;
    return true;
}

static bool take_steps(const char **at, uint32_t *steps) {
    size_t digits = strspn(*at, "0123456789");
    if (digits > STEP_DIGITS_MAX) {
        return false;
    }
    for (size_t i = 0; i < digits; i++) {
        *steps = *steps * 10 + (uint32_t)((*at)[i] - '0');
    }
    if (*steps == 0) {
        return false;
    }

    *at = sql_behind_blanks(*at + digits);
    return take(at, "steps") || take(at, "step");
}

/* Reads all that follows the session's name. Returns false if it has no known form. */
static bool read_action(const char *at, struct sql_pace *pace) {
    pace->goes_on = take(&at, "goes on");
    if (pace->goes_on && *at == '\0') {
        return true;
    }

    const char *before_steps = pace->goes_on ? "for" : "pauses after";
    if (!take(&at, before_steps) || !take_steps(&at, &pace->steps)) {
        return false;
    }
    return *at == '\0';
}

void sql_pace_read(struct sql_reader *reader, const char *text, struct sql_place place) {
    const char *name = sql_behind_blanks(text);
    const char *at = name;
    if (take(&at, "purge keeps up") && *at == '\0') {
        reader->script->purges = true;
        return;
    }
    if (take(&at, "purge catches up") && *at == '\0') {
        struct sql_pace purge = {
            .position = reader->script->steps.count, .session = SQL_PACE_PURGE, .goes_on = true, .place = place};
        sql_push(reader->arena, &reader->script->paces, purge);
        return;
    }

    size_t length = strcspn(name, " \t");
    struct sql_pace pace = {.position = reader->script->steps.count, .place = place};
    if (!read_action(sql_behind_blanks(name + length), &pace)) {
        sql_refuse(reader->mistake, place,
                   "write `-- pace:` and one of `T1 pauses after 4 steps`, `T1 goes on`, `T1 goes on for 3 steps`, "
                   "`purge catches up` and `purge keeps up`");
    }
    pace.name = sql_arena_string(reader->arena, name, length);
    sql_push(reader->arena, &reader->script->paces, pace);
}

/* A session goes on with a statement above the pace, and pauses in a statement below it. */
static bool has_statement(const struct sql_script *script, const struct sql_pace *pace) {
    size_t first = pace->goes_on ? 0 : pace->position;
    size_t end = pace->goes_on ? pace->position : script->steps.count;
    for (size_t i = first; i < end; i++) {
        if (script->steps.items[i]->session == pace->session) {
            return true;
        }
    }
    return false;
}

void sql_pace_find_sessions(struct sql_reader *reader) {
    struct sql_script *script = reader->script;
    for (size_t i = 0; i < script->paces.count && !reader->mistake->found; i++) {
        struct sql_pace *pace = &script->paces.items[i];
        if (pace->session == SQL_PACE_PURGE) {
            continue;
        }

        /* Search for the session with this name. sql_pace_read has left pace->session at 0. */
        size_t session_count = script->sessions.count;
        while ((size_t)pace->session < session_count &&
               !sql_same_name(script->sessions.items[pace->session].name, pace->name)) {
            pace->session++;
        }

        if ((size_t)pace->session == session_count) {
            sql_refuse(reader->mistake, pace->place, "the file has no session %s", pace->name);
        } else if (!has_statement(script, pace)) {
            sql_refuse(reader->mistake, pace->place, "%s has no statement %s this line", pace->name,
                       pace->goes_on ? "above" : "below");
        }
    }
}
