/* program.h - helpers for workloads: common steps, random draws, and the audit of counters.
 *
 * Each step_* function overwrites the whole step, so no field of the previous step survives. The statements wait for
 * locked rows (PATIENCE_BLOCK). They can still fail, through a lock timeout or a busy database. Most programs then
 * roll back, like an application without an error handler. */
#ifndef CCSIM_WORKLOADS_PROGRAM_H
#define CCSIM_WORKLOADS_PROGRAM_H

#include <inttypes.h>
#include <stdint.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/random/random.h"
#include "sim/core/base/random/zipf.h"
#include "sim/core/base/text/text.h"
#include "sim/core/store/level.h"
#include "sim/core/store/store.h"
#include "workloads/workload.h"

/* Keys of the built-in workloads start at 1. Each live transaction stores its arguments, so they are packed: a key
 * and two flags must fit in 32 bits. */
#define PROGRAM_ROWS_MAX 1000000000
enum { PROGRAM_FIRST_KEY = 1 };
static_assert(PROGRAM_ROWS_MAX < UINT32_MAX >> 2, "a key and two flags fit 32 bits");

static inline void step_select(struct step *step, struct table *table, int64_t key, enum step_locking locking) {
    *step = (struct step){.kind = STEP_SELECT, .table = table, .first = key, .last = key, .locking = locking};
}

static inline void step_update(struct step *step, struct table *table, int64_t key, enum step_value value,
                               int64_t operand) {
    *step = (struct step){
        .kind = STEP_UPDATE, .table = table, .first = key, .last = key, .value = value, .operand = operand};
}

/* Fills a plain read, or an update that adds 1. Needs no branch, which the CPU would often mispredict. */
static inline void step_read_or_increment(struct step *step, struct table *table, int64_t key, bool increment) {
    enum step_kind kind = increment ? STEP_UPDATE : STEP_SELECT;
    enum step_value value = increment ? VALUE_ADD : VALUE_SET;
    int64_t operand = increment ? 1 : 0;
    *step = (struct step){.kind = kind, .table = table, .first = key, .last = key, .value = value, .operand = operand};
}

/* `think` must outlive the transaction, so keep it in the workload's state. */
static inline void step_think(struct step *step, const struct distribution *think) {
    *step = (struct step){.kind = STEP_THINK, .think = think};
}

static inline void step_end(struct step *step, bool rollback) {
    *step = (struct step){.kind = rollback ? STEP_ROLLBACK : STEP_COMMIT};
}

static inline void step_end_commit(struct step *step) { *step = (struct step){.kind = STEP_COMMIT}; }
static inline void step_end_rollback(struct step *step) { *step = (struct step){.kind = STEP_ROLLBACK}; }

/* Returns the value of the reply's only row. */
static inline int64_t reply_value(const struct reply *reply) {
    CHECK(reply->status == REPLY_OK && reply->count == 1 && !reply->lacks_value);
    return reply->rows[0].value;
}

static inline int64_t reply_sum(const struct reply *reply) {
    int64_t sum = 0;
    for (int64_t i = 0; i < reply->count; i++) {
        sum += reply->rows[i].value;
    }
    return sum;
}

/* Draws `count` distinct ranks, unsorted. `count` is at most ZIPF_DISTINCT_MAX. `zipf` may be uniform. */
static inline void draw_distinct(const struct zipf *zipf, struct stream *stream, uint64_t *ranks, size_t count) {
    if (zipf->theta > 0) {
        zipf_distinct(zipf, stream, ranks, count);
    } else {
        stream_distinct(stream, zipf->n, ranks, count);
    }
}

/* Returns true with the given probability. Always consumes one random number, even for 0 or 1, so that changing a
 * share changes no other draw. */
static inline bool stream_chance(struct stream *stream, double probability) {
    return stream_unit(stream) < probability;
}

/* An integer form of stream_chance, for many draws with the same probability p: stream_chance(stream, p) equals
 * stream_whole(stream) < chance_limit(p). */
static inline uint64_t stream_whole(struct stream *stream) { return stream_bits(stream) >> 11; }
static inline uint64_t chance_limit(double probability) {
    double limit = probability * 0x1p53;
    int64_t whole = (int64_t)limit;
    if ((double)whole < limit) {
        whole++;
    }
    return (uint64_t)whole;
}

/* ---- Helpers for audits ---- */

static inline const struct record *dense_record(const struct table *table, int64_t key) {
    return (const struct record *)(const void *)(table->dense + (size_t)(key - table->first_key) * table->stride);
}

/* Call it before you add a finding to the message. It puts a semicolon behind an earlier finding. */
static inline void audit_separate_finding(struct workload_audit *audit) {
    if (audit->message.length > 0) {
        text_add(&audit->message, "; ");
    }
}

/* Audits a table of counters that start at 0: their sum must equal the number of committed increments. `level` is
 * the isolation level that guarantees this. */
static inline void audit_increments(struct workload_audit *audit, const struct table *table, uint64_t increments,
                                    enum level level) {
    int64_t missing = (int64_t)increments - table->committed_sum;
    audit->level = (int)level;
    audit->lost_updates_known = true;
    audit->lost_updates = missing > 0 ? (uint64_t)missing : 0;
    audit->verdict = missing == 0 ? AUDIT_OK : AUDIT_BROKEN;

    if (missing > 0) {
        text_add(&audit->message,
                 "%" PRId64 " of %" PRIu64 " committed increments were lost: the rows of %s add up to %" PRId64,
                 missing, increments, table->name, table->committed_sum);
    } else if (missing < 0) {
        text_add(&audit->message,
                 "the rows of %s add up to %" PRId64 ", %" PRId64 " more than the %" PRIu64
                 " increments that were committed",
                 table->name, table->committed_sum, -missing, increments);
    }
}

#endif
