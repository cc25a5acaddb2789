/* recording_reader.h - the state of the reader of history files. Private to the certifier.
 *
 * A function reader_take_* consumes fields of the current line. For an invalid field, it adds a message to the error and
 * returns false or NULL. */
#ifndef CCSIM_CORE_CERTIFIER_REPLAY_RECORDING_READER_H
#define CCSIM_CORE_CERTIFIER_REPLAY_RECORDING_READER_H

#include "sim/core/base/memory.h"
#include "sim/core/certifier/recording.h"
#include "sim/core/certifier/replay/lineage.h"

#define uthash_malloc(size)      mem_new(1, size)
#define uthash_free(block, size) mem_free(block)
#include <uthash.h>

/* A version that the attempt installs if it commits. */
struct pending_version {
    int64_t key;
    uint64_t under;
    uint16_t table;
};

/* An attempt or a branch. A committed attempt is freed at its end. `node` is NULL after an abort. */
struct recorded_attempt {
    uint64_t id, begin_seq; /* begin_seq is the number of commits before the attempt began */
    VECTOR(struct pending_version) versions;
    struct node *node;
    struct recorded_attempt *whole, *next_branch; /* the attempt, which starts the list of its branches */
    uint32_t site;
    bool committed, answered;
    uint32_t statement;
    uint32_t resumed_in; /* the statement of its latest `resumed` line */
    int64_t last_key;    /* the key of the current statement's latest read */
    bool read_any, descends, undone;
    bool passed_rows; /* the statement passed over rows, and its scan has no `q` line yet */
    bool left_out;    /* the attempt passed over rows that cannot be judged */
    UT_hash_handle hh;
};

struct reader_state {
    struct certifier *certifier;
    struct recorded_attempt *attempts; /* a uthash table, keyed by id */
    struct lineage *lineage;
    uint64_t commits;
    struct recording_verdict *verdict;
    bool sealed, ended; /* the lines `sealed` and `eof` were read */
    bool level_asked;   /* the caller chose the level, so an `excused` line is ignored */
    struct text *error;
    const char *source;
    uint64_t line, newest_id;
    bool held_to_other; /* the caller's level differs from the level in the file */
    int64_t now_ns;
    char *rest; /* the unread part of the line */
};

/* Adds "source:line: sentence" to the error, and returns false. */
bool reader_fail(struct reader_state *state, const char *sentence);
const char *reader_next_word(struct reader_state *state);
bool reader_take_integer(struct reader_state *state, int64_t *value);
bool reader_take_number(struct reader_state *state, uint64_t *value, uint64_t max);
bool reader_take_uint32(struct reader_state *state, uint32_t *value);
bool reader_take_table(struct reader_state *state, uint16_t *table);
bool reader_take_image(struct reader_state *state, int64_t *value, bool *absent);
bool reader_take_end(struct reader_state *state);
struct recorded_attempt *reader_find_attempt(const struct reader_state *state, uint64_t id);
void reader_free_attempt(struct reader_state *state, struct recorded_attempt *attempt);
struct recorded_attempt *reader_find_branch(const struct recorded_attempt *attempt, uint32_t site);
/* Whether the next word is ID@SITE. If so, makes two words of it. */
bool reader_split_branch(struct reader_state *state);

enum reader_phase { READER_RUNNING, READER_COMMITTED };

/* Reads the ID of an attempt that is in this phase and has not ended. */
struct recorded_attempt *reader_take_whole(struct reader_state *state, enum reader_phase phase);
/* Like reader_take_whole, but also accepts a branch. */
struct recorded_attempt *reader_take_member(struct reader_state *state, enum reader_phase phase);
bool reader_take_statement(struct reader_state *state, const struct recorded_attempt *attempt, uint32_t *statement);
bool reader_take_writer(struct reader_state *state, uint64_t *writer);

/* ---- recording_sites.c: format 2 ---- */
bool reader_take_real_time(struct reader_state *state); /* the third line */
/* Reads an event that format 1 does not have, or reports an unknown event. */
bool reader_take_distributed_event(struct reader_state *state, const char *word);

#endif
