/* recording_reader.c - reads the fields of a line of a history file (recording_reader.h). */
#include "sim/core/certifier/replay/recording_reader.h"

#include <inttypes.h>
#include <string.h>

enum { TABLES_MAX = 65536 };

bool reader_fail(struct reader_state *state, const char *sentence) {
    text_add(state->error, "%s:%" PRIu64 ": %s", state->source, state->line, sentence);
    return false;
}

/* ---- Words ---- */

const char *reader_next_word(struct reader_state *state) {
    char *word = state->rest + strspn(state->rest, " \t");
    size_t length = strcspn(word, " \t");
    state->rest = word + length;
    if (word[length] != '\0') {
        word[length] = '\0';
        state->rest++;
    }
    return word;
}

bool reader_take_integer(struct reader_state *state, int64_t *value) {
    const char *word = reader_next_word(state);
    if (!text_parse_integer(word, value) || word[0] == '\0') {
        return reader_fail(state, "a whole number is missing or too large");
    }
    return true;
}

bool reader_take_number(struct reader_state *state, uint64_t *value, uint64_t max) {
    int64_t integer;
    if (!reader_take_integer(state, &integer)) {
        return false;
    }
    *value = (uint64_t)integer;
    if (integer < 0 || *value > max) {
        return reader_fail(state, "a number is out of range");
    }
    return true;
}

bool reader_take_uint32(struct reader_state *state, uint32_t *value) {
    uint64_t wide = 0;
    bool good = reader_take_number(state, &wide, UINT32_MAX);
    *value = (uint32_t)wide;
    return good;
}

bool reader_take_table(struct reader_state *state, uint16_t *table) {
    uint64_t wide = 0;
    bool good = reader_take_number(state, &wide, TABLES_MAX - 1);
    *table = (uint16_t)wide;
    return good;
}

bool reader_take_image(struct reader_state *state, int64_t *value, bool *absent) {
    const char *word = reader_next_word(state);
    *absent = strcmp(word, "-") == 0;
    *value = 0;
    if (*absent) {
        return true;
    }

    if (word[0] == '\0' || !text_parse_integer(word, value)) {
        return reader_fail(state, "a value is missing. Write a number, or - for an absent row");
    }
    return true;
}

bool reader_take_end(struct reader_state *state) {
    if (reader_next_word(state)[0] != '\0') {
        return reader_fail(state, "the line has too many fields");
    }
    return true;
}

/* ---- Attempts ---- */

struct recorded_attempt *reader_find_attempt(const struct reader_state *state, uint64_t id) {
    struct recorded_attempt *attempt;
    HASH_FIND(hh, state->attempts, &id, sizeof id, attempt);
    return attempt;
}

void reader_free_attempt(struct reader_state *state, struct recorded_attempt *attempt) {
    HASH_DEL(state->attempts, attempt);
    vector_free(&attempt->versions);
    for (struct recorded_attempt *next; attempt != NULL; attempt = next) {
        next = attempt->next_branch;
        mem_free(attempt);
    }
}

struct recorded_attempt *reader_find_branch(const struct recorded_attempt *attempt, uint32_t site) {
    struct recorded_attempt *branch = attempt->next_branch;
    while (branch != NULL && branch->site != site) {
        branch = branch->next_branch;
    }
    return branch;
}

bool reader_split_branch(struct reader_state *state) {
    char *separator = state->rest + strcspn(state->rest, " @");
    if (!state->verdict->distributed || *separator != '@') {
        return false;
    }
    *separator = ' ';
    return true;
}

/* Reads the ID of an attempt that must be in `phase`. Refuses ID@SITE, which names a branch. */
struct recorded_attempt *reader_take_whole(struct reader_state *state, enum reader_phase phase) {
    uint64_t id = 0;
    if (reader_split_branch(state)) {
        reader_fail(state, "this event belongs to the whole transaction. Remove @ and the site");
        return NULL;
    }
    if (!reader_take_number(state, &id, INT64_MAX)) {
        return NULL;
    }

    struct recorded_attempt *attempt = reader_find_attempt(state, id);
    bool is_unknown_or_aborted = attempt == NULL || attempt->node == NULL;
    if (is_unknown_or_aborted) {
        reader_fail(state, "the transaction has not begun or has already ended");
        return NULL;
    }
    if (phase == READER_COMMITTED && !attempt->committed) {
        reader_fail(state, "the transaction has not committed. Put this line after its `c' line");
        return NULL;
    }
    if (phase == READER_RUNNING && attempt->committed) {
        reader_fail(state, "the transaction has already committed");
        return NULL;
    }
    return attempt;
}

struct recorded_attempt *reader_take_member(struct reader_state *state, enum reader_phase phase) {
    bool is_branch = reader_split_branch(state);
    struct recorded_attempt *attempt = reader_take_whole(state, phase);
    uint32_t site = 0;
    if (attempt == NULL || !is_branch) {
        return attempt;
    }

    if (!reader_take_uint32(state, &site)) {
        return NULL;
    }
    struct recorded_attempt *branch = reader_find_branch(attempt, site);
    if (branch == NULL) {
        reader_fail(state, "the transaction has no branch at this site. Add a `branch' line");
    }
    return branch;
}

bool reader_take_statement(struct reader_state *state, const struct recorded_attempt *attempt, uint32_t *statement) {
    if (!reader_take_uint32(state, statement)) {
        return false;
    }
    if (*statement == 0 || *statement != attempt->statement) {
        return reader_fail(state, "that is not the transaction's current statement");
    }
    return true;
}

bool reader_take_writer(struct reader_state *state, uint64_t *writer) {
    if (!reader_take_number(state, writer, INT64_MAX)) {
        return false;
    }
    if (*writer > state->newest_id) {
        return reader_fail(state, "the writer has not begun");
    }
    return true;
}
