/* recording_sites.c - reads the lines that only the history of a distributed run has (docs/lookup/history-format.md). */
#include <string.h>

#include "sim/core/certifier/replay/recording_reader.h"

bool reader_take_real_time(struct reader_state *state) {
    const char *name = "";
    if (strcmp(reader_next_word(state), "real-time") == 0) {
        name = reader_next_word(state);
    }

    int promise = 0;
    while (promise < CERTIFIER_REAL_TIMES && strcmp(name, certifier_real_time_names[promise]) != 0) {
        promise++;
    }
    if (promise == CERTIFIER_REAL_TIMES) {
        return reader_fail(state,
                           "the third line must be `real-time', one of none fresh strict, and a number of nanoseconds");
    }

    uint64_t lookback_ns = 0;
    if (!reader_take_number(state, &lookback_ns, INT64_MAX)) {
        return false;
    }

    /* A level that the caller chose also replaces the file's promise about real time. */
    state->verdict->real_time = state->level_asked ? CERTIFIER_ANY_TIME : (enum certifier_real_time)promise;
    certifier_distribute(state->certifier, state->verdict->real_time, (int64_t)lookback_ns);
    return reader_take_end(state);
}

static bool event_branch(struct reader_state *state) {
    if (!reader_split_branch(state)) {
        return reader_fail(state, "the site is missing. Write ID@SITE");
    }
    struct recorded_attempt *attempt = reader_take_whole(state, READER_RUNNING);
    uint32_t site = 0;
    if (attempt == NULL || !reader_take_uint32(state, &site)) {
        return false;
    }
    if (reader_find_branch(attempt, site) != NULL) {
        return reader_fail(state, "the transaction already has a branch at this site");
    }

    struct recorded_attempt *branch = mem_new(1, sizeof *branch);
    *branch = (struct recorded_attempt){.id = attempt->id,
                                        .begin_seq = attempt->begin_seq,
                                        .node = certifier_branch(state->certifier, attempt->node, site),
                                        .whole = attempt,
                                        .next_branch = attempt->next_branch,
                                        .site = site};
    attempt->next_branch = branch;
    return true;
}

static bool event_past(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_whole(state, READER_RUNNING);
    if (attempt == NULL) {
        return false;
    }
    certifier_read_past(state->certifier, attempt->node);
    return true;
}

static bool event_visible(struct reader_state *state) {
    struct recorded_attempt *branch = reader_take_member(state, READER_COMMITTED);
    if (branch == NULL) {
        return false;
    }
    if (branch->whole == branch) {
        return reader_fail(state, "the site is missing. Write ID@SITE");
    }
    certifier_publish(state->certifier, branch->node);
    return true;
}

static bool event_answer(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_whole(state, READER_COMMITTED);
    if (attempt == NULL) {
        return false;
    }
    if (attempt->answered) {
        return reader_fail(state, "the transaction has already been answered");
    }
    attempt->answered = true;
    certifier_answer(state->certifier, attempt->node);
    return true;
}

static bool event_end(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_whole(state, READER_COMMITTED);
    if (attempt == NULL) {
        return false;
    }
    certifier_end(state->certifier, attempt->node);
    reader_free_attempt(state, attempt);
    return true;
}

bool reader_take_distributed_event(struct reader_state *state, const char *word) {
    static const struct {
        const char *word;
        bool (*take)(struct reader_state *state);
    } events[] = {{"branch", event_branch},
                  {"past", event_past},
                  {"visible", event_visible},
                  {"answer", event_answer},
                  {"end", event_end}};

    if (state->verdict->distributed) {
        for (size_t i = 0; i < sizeof events / sizeof events[0]; i++) {
            if (strcmp(word, events[i].word) == 0) {
                return events[i].take(state) && reader_take_end(state);
            }
        }
    }
    return reader_fail(state, "unknown event. See docs/lookup/history-format.md");
}
