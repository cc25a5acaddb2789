#include "sim/storm/storm_steps.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/core/certifier/recording.h"

enum { WORDS_MAX = 12, STEPS_MAX = 200 };

/* The words of a line of the history. Missing words are empty. */
struct event {
    const char *words[WORDS_MAX];
};

struct steps {
    const char *witness;
    VECTOR(char *) tables;
    double time_ms;
    size_t count;
};

/* With several sites, an attempt's id may have the form ID@SITE. */
static bool is_named(const char *witness, const char *id) {
    for (const char *at = strchr(witness, 'T'); at != NULL; at = strchr(at + 1, 'T')) {
        size_t digits = strspn(at + 1, "0123456789");
        if (digits > 0 && digits == strcspn(id, "@") && strncmp(at + 1, id, digits) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_kind(const struct event *event, const char *kind) { return strcmp(event->words[0], kind) == 0; }

static const char *table_name(const struct steps *steps, const char *number) {
    size_t table = strtoul(number, NULL, 10);
    return table < steps->tables.count ? steps->tables.items[table] : number;
}

static void add_read(const struct steps *steps, const struct event *event, struct text *out) {
    enum { TABLE = 3, KEY, WRITER };
    const char *const *words = event->words;
    text_add(out, "reads %s %s", table_name(steps, words[TABLE]), words[KEY]);
    if (is_kind(event, "n")) {
        text_add(out, ": no row");
    } else if (strcmp(words[WRITER], "0") == 0) {
        text_add(out, ": the initial version");
    } else {
        text_add(out, ": the version of T%s", words[WRITER]);
    }
}

static void add_write(const struct steps *steps, const struct event *event, struct text *out) {
    enum { TABLE = 2, KEY, BEFORE = 7, AFTER };
    const char *const *words = event->words;
    const char *table = table_name(steps, words[TABLE]);
    if (strcmp(words[AFTER], "-") == 0) {
        text_add(out, "installs its delete of %s %s", table, words[KEY]);
    } else if (strcmp(words[BEFORE], "-") == 0) {
        text_add(out, "installs its insert of %s %s = %s", table, words[KEY], words[AFTER]);
    } else {
        text_add(out, "installs %s %s = %s, which was %s", table, words[KEY], words[AFTER], words[BEFORE]);
    }
}

static void add_scan(const struct steps *steps, const struct event *event, struct text *out) {
    enum { TABLE = 3, FIRST, LAST, SUBJECT, OPERATOR, MODULUS, CONSTANT };
    const char *const *words = event->words;
    text_add(out, "has scanned %s %s..%s", table_name(steps, words[TABLE]), words[FIRST], words[LAST]);
    if (strcmp(words[OPERATOR], "true") == 0) {
        return;
    }

    text_add(out, " for %s", words[SUBJECT]);
    if (strcmp(words[MODULUS], "0") != 0) {
        text_add(out, " %% %s", words[MODULUS]);
    }
    text_add(out, " %s %s", words[OPERATOR], words[CONSTANT]);
}

/* Adds nothing for the events that only the certifier needs. */
static void add_action(const struct steps *steps, const struct event *event, struct text *out) {
    const char *statement = event->words[2];
    if (is_kind(event, "b")) {
        text_add(out, "begins");
    } else if (is_kind(event, "s")) {
        text_add(out, "starts statement %s", statement);
    } else if (is_kind(event, "r") || is_kind(event, "n")) {
        add_read(steps, event, out);
    } else if (is_kind(event, "q")) {
        add_scan(steps, event, out);
    } else if (is_kind(event, "set")) {
        text_add(out, "writes %s %s", table_name(steps, event->words[3]), event->words[4]);
    } else if (is_kind(event, "i")) {
        add_write(steps, event, out);
    } else if (is_kind(event, "f")) {
        text_add(out, "fails in statement %s", statement);
    } else if (is_kind(event, "u") || is_kind(event, "g")) {
        text_add(out, "rolls back to before statement %s", statement);
    } else if (is_kind(event, "c")) {
        text_add(out, "commits");
    } else if (is_kind(event, "a")) {
        text_add(out, "aborts");
    }
}

static void take_line(struct steps *steps, char *line, struct text *out) {
    struct event event;
    for (size_t i = 0; i < WORDS_MAX; i++) {
        event.words[i] = line != NULL ? strsep(&line, " ") : "";
    }

    if (is_kind(&event, "table")) {
        vector_push(&steps->tables, mem_string(event.words[2]));
    } else if (is_kind(&event, "t")) {
        steps->time_ms = strtod(event.words[1], NULL) / 1e6;
    } else if (is_named(steps->witness, event.words[1])) {
        SCOPED_TEXT(action);
        add_action(steps, &event, &action);
        if (action.length > 0 && ++steps->count <= STEPS_MAX) {
            text_add(out, "  %10.3f ms  T%s %s\n", steps->time_ms, event.words[1], action.bytes);
        }
    }
}

void storm_steps_add(const struct run_spec *spec, const char *witness, struct text *out) {
    struct run_spec recorded = *spec;
    recorded.history = tmpfile();
    if (recorded.history == NULL) {
        text_add(out, "  The statements cannot be listed without a temporary file.\n");
        return;
    }
    struct run_result result;
    run_simulate(&recorded, &result);
    run_result_free(&result);

    text_add(out, "  The statements of these transactions:\n");
    rewind(recorded.history);
    struct steps steps = {.witness = witness};
    char line[RECORDING_LINE_BYTES];
    uint64_t number = 0;
    while (recording_next_line(recorded.history, line, &number) > 0) {
        take_line(&steps, line, out);
    }
    if (steps.count > STEPS_MAX) {
        text_add(out, "  ... and %zu more steps\n", steps.count - STEPS_MAX);
    }

    fclose(recorded.history);
    for (size_t i = 0; i < steps.tables.count; i++) {
        mem_free(steps.tables.items[i]);
    }
    vector_free(&steps.tables);
}
