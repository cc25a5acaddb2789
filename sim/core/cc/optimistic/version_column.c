/* version-column - optimistic locking as applications implement it, on top of lock-rc.
 *
 * The application reads a row with a token and writes it with UPDATE ... WHERE token = the token read. If the token
 * has changed, no row matches, and the transaction restarts. There are three kinds of token:
 *   version      a counter that every change increments. No update is lost.
 *   timestamp    the time of the last change, rounded down. Of two edits in one interval, one may be lost.
 *   value        the old value. A change that was reverted in the meantime (ABA) goes unnoticed.
 * The token comes from the attempt's first read of the row, and only the first write checks it. A write without an
 * earlier read, such as an increment in one statement, needs no check.
 *
 * For an absent row, only its absence is compared. Timestamps are commit times. No time passes in `ccsim play`, so
 * all edits there have the same timestamp.
 *
 * Invariants: see sim/core/kit/locking/locking.h. With token = version, a write replaces the version that was read first.
 * Paper: none. Object-relational mappers work this way. Unlike Kung and Robinson (1981), it validates only written
 * rows, at the time of the write. */
#include <sys/param.h>

#include "sim/core/cc/cc.h"
#include "sim/core/kit/locking/duration.h"
#include "sim/core/kit/txn/cause.h"

enum token { TOKEN_VERSION, TOKEN_TIMESTAMP, TOKEN_VALUE };
struct version_column_options {
    struct duration_options duration;
    struct option_call token;
};

static const char *const token_choices[] = {OPTION_LABEL("version", "a version counter"),
                                            OPTION_LABEL("timestamp(duration)", "timestamps rounded to "),
                                            OPTION_LABEL("value", "a comparison of values"), NULL};
static const struct option options[] = {
    {.name = "token",
     .type = OPTION_CALL,
     .offset = offsetof(struct version_column_options, token),
     .fallback = "version",
     .choices = token_choices,
     .flags = OPTION_HAS_LABELS,
     .help = "what a write compares to detect a change since the read. version: a counter. timestamp: the time of "
             "the last change, rounded down to this resolution. value: the value of the row"},
    DEADLOCK_OPTIONS(struct version_column_options, duration.deadlock, "youngest"),
};
static const struct option_table table = OPTION_TABLE(options, struct version_column_options);

/* Values of row->note: whether the row existed when its token was read into row->mark. */
enum noted { NOTED_ABSENT = 1, NOTED_PRESENT = 2 };

struct version_head {
    struct lock_head lock;
    int64_t changed_ns; /* time of the last committed change; 0 for an absent row */
};

static struct version_head *head_of(struct record *record) { return record_tail(record); }

static uint64_t token_of(struct cc *cc, struct record *record, const struct version *version) {
    const struct option_call *token = &((const struct version_column_options *)cc->options)->token;
    if (version->absent) {
        return 0;
    }

    int64_t resolution_ns = MAX(token->integer[0], 1);
    switch (token->choice) {
    case TOKEN_TIMESTAMP: return (uint64_t)(head_of(record)->changed_ns / resolution_ns);
    case TOKEN_VALUE: return (uint64_t)version->value;
    default: return version->stamp;
    }
}

static enum noted noted_of(const struct version *version) { return version->absent ? NOTED_ABSENT : NOTED_PRESENT; }

static enum cc_status version_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                                   enum patience patience, struct version **seen) {
    enum cc_status status = locking_read(cc, txn, row, intent, patience, seen);
    row->claimed = CLAIMED_NOT; /* version_claim must run: it compares the token */
    if (status == CC_OK && row->own == NULL && row->note == 0) {
        row->note = (uint8_t)noted_of(*seen);
        row->mark = token_of(cc, row->record, *seen);
    }
    return status;
}

/* Whether the row's token is unchanged since the read. `base` is committed, because the transaction holds X. */
static bool is_as_read(struct cc *cc, const struct row *row, const struct version *base) {
    bool was_read = row->note != 0;
    if (!was_read) {
        return true;
    }
    return row->note == noted_of(base) && row->mark == token_of(cc, row->record, base);
}

static enum cc_status version_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                    enum patience patience, struct version **base) {
    uint32_t number = txn_row_number(txn, row);
    enum cc_status status = locking_claim(cc, txn, row, change, patience, base);
    if (status != CC_OK) {
        return status;
    }

    row = &txn->rows.items[number]; /* the array may have moved */
    bool is_first_write = txn_change_writes(change) && row->own == NULL;
    if (is_first_write && !is_as_read(cc, row, *base)) {
        txn_explain(cc, txn, /* other */ 0, CAUSE_CHANGED, row);
        return txn_refuse(txn, REASON_VALIDATION);
    }
    return CC_OK;
}

static void version_commit(struct cc *cc, struct txn *txn) {
    for (size_t i = 0; i < txn->writes.count; i++) {
        const struct row *row = txn_written_row(txn, i);
        head_of(row->record)->changed_ns = row->own->absent ? 0 : cc->harness->now(cc->harness->world);
    }
    locking_commit(cc, txn);
}

const struct cc_ops cc_version_column = {
    .name = "version-column",
    .family = CC_FAMILY_OPTIMISTIC,
    .summary = "optimistic locking in the application, on lock-rc: a write checks that the row is still as it was read",
    .paper = "none",
    .levels = 1u << LEVEL_RC,
    .level = LEVEL_RC,
    .options = &table,
    .record_size = sizeof(struct version_head),
    .state_size = sizeof(struct locking),
    .start = duration_start,
    .stop = locking_stop,
    .begin = locking_begin,
    .range = locking_range,
    .read = version_read,
    .claim = version_claim,
    .statement_end = locking_statement_end,
    .rollback = locking_rollback,
    .commit = version_commit,
    .release = locking_release,
    .abort = locking_abort,
    .timer = duration_timer,
    .blockers = locking_blockers,
    .vanished = lock_forget_row,
};
