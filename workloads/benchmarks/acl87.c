/* acl87.c - the workload of a classic study: a transaction reads a few pages and then writes some of them.
 *
 * A transaction reads `reads_min` .. `reads_max` distinct pages, drawn uniformly. It writes each of them with
 * `write_probability`. All reads come before the writes, so read locks must be upgraded. configs/acl87_*.ini add the
 * rest of the paper's model: clients, a connection pool, disk and CPU costs, and deferred writes.
 *
 *   register `at`   next step
 *   at < reads      read page `at`
 *   at = reads + i  write page i, or skip it if it is only read. Commit after the last write
 *
 * Paper: Agrawal, Carey, Livny, "Concurrency control performance modeling: alternatives and implications", ACM TODS
 * 12(4), 1987.
 * Differs from the paper: pages have values, so that the audit can detect lost updates. Pages start at 0, and a
 * write stores the value read plus 1. Their sum must equal the number of committed writes. */
#include "workloads/program.h"

enum { READS_LIMIT = 64 };

struct acl87_options {
    int64_t rows, reads_min, reads_max;
    double write_probability, rollback;
};

struct acl87_state {
    struct acl87_options options;
    struct table *pages;
    uint64_t increments;
};

/* Each entry of `accesses` is a shifted key, plus ACCESS_WRITES if the transaction also writes that page. */
enum { ACCESS_WRITES = 1, ACCESS_KEY_SHIFT = 1 };

struct acl87_arguments {
    uint8_t reads, writes;
    uint8_t writes_end; /* 1 + the index of the last page to write; 0: no writes */
    bool rollback;
    uint32_t accesses[READS_LIMIT];
};

struct acl87_registers {
    uint64_t at;
    int64_t seen[READS_LIMIT];
};

#define FIELD(field) offsetof(struct acl87_options, field)
static const struct option option_rows[] = {
    {"rows", OPTION_COUNT, FIELD(rows), "1000", 1, PROGRAM_ROWS_MAX, NULL, 0, "number of pages in the database"},
    {"reads_min", OPTION_COUNT, FIELD(reads_min), "4", 1, READS_LIMIT, NULL, 0,
     "smallest number of pages that a transaction reads"},
    {"reads_max", OPTION_COUNT, FIELD(reads_max), "12", 1, READS_LIMIT, NULL, 0,
     "largest number of pages that a transaction reads. The number is uniform from reads_min to reads_max"},
    {"write_probability", OPTION_SHARE, FIELD(write_probability), "25%", 0, 0, NULL, 0,
     "probability that a transaction writes a page that it has read. The writes follow all reads"},
    {"rollback", OPTION_SHARE, FIELD(rollback), "0", 0, 0, NULL, 0,
     "share of the transactions that end with a rollback instead of a commit"},
};
static const struct option_table option_table = OPTION_TABLE(option_rows, struct acl87_options);

static bool acl87_check(const void *raw_options, struct text *error) {
    const struct acl87_options *options = raw_options;
    if (options->reads_min > options->reads_max) {
        text_add(error, "reads_min = %" PRId64 " is more than reads_max = %" PRId64, options->reads_min,
                 options->reads_max);
        return false;
    }
    if (options->reads_max > options->rows) {
        text_add(error, "reads_max = %" PRId64 " is more than rows = %" PRId64 ": a transaction's pages are distinct",
                 options->reads_max, options->rows);
        return false;
    }
    return true;
}

static void acl87_load(void *raw_state, const void *raw_options, struct store *store, struct stream *stream) {
    (void)stream;
    struct acl87_state *state = raw_state;
    state->options = *(const struct acl87_options *)raw_options;
    state->pages = store_add_table(store, "pages", PROGRAM_FIRST_KEY, state->options.rows, 0, /* absent */ false);
}

static void acl87_draw(void *raw_state, const struct draw *draw, void *raw_arguments) {
    const struct acl87_state *state = raw_state;
    const struct acl87_options *options = &state->options;
    struct acl87_arguments *arguments = raw_arguments;

    uint64_t rows[READS_LIMIT];
    uint64_t reads = (uint64_t)options->reads_min +
                     stream_below(draw->stream, (uint64_t)(options->reads_max - options->reads_min + 1));
    stream_distinct(draw->stream, (uint64_t)options->rows, rows, reads);
    arguments->rollback = stream_chance(draw->stream, options->rollback);
    arguments->reads = (uint8_t)reads;

    /* An access packs a key and a write flag. writes_end is the index behind the last access that writes. */
    arguments->writes = 0;
    arguments->writes_end = 0;
    for (size_t i = 0; i < reads; i++) {
        arguments->accesses[i] = (uint32_t)(rows[i] + PROGRAM_FIRST_KEY) << ACCESS_KEY_SHIFT;
        if (stream_chance(draw->stream, options->write_probability)) {
            arguments->accesses[i] |= ACCESS_WRITES;
            arguments->writes++;
            arguments->writes_end = (uint8_t)(i + 1);
        }
    }
}

static int64_t access_key(uint32_t access) { return access >> ACCESS_KEY_SHIFT; }
static bool access_writes(uint32_t access) { return (access & ACCESS_WRITES) != 0; }

/* Skips the pages that are only read; false if no write is left. */
static bool next_write(const struct acl87_state *state, const struct acl87_arguments *arguments,
                       struct acl87_registers *registers, struct step *step) {
    while (registers->at - arguments->reads < arguments->writes_end) {
        uint64_t i = registers->at - arguments->reads;
        registers->at++;
        if (access_writes(arguments->accesses[i])) {
            step_update(step, state->pages, access_key(arguments->accesses[i]), VALUE_SET, registers->seen[i] + 1);
            step->last_lock = i + 1 == arguments->writes_end;
            return true;
        }
    }
    return false;
}

/* Reads all pages first, and then writes some of them. */
static void acl87_next(void *raw_state, const void *raw_arguments, void *raw_registers, const struct reply *reply,
                       struct step *step) {
    const struct acl87_state *state = raw_state;
    const struct acl87_arguments *arguments = raw_arguments;
    struct acl87_registers *registers = raw_registers;

    bool has_reply = registers->at > 0;
    if (has_reply && reply->status == REPLY_ERROR) {
        step_end_rollback(step);
        return;
    }

    bool follows_read = has_reply && registers->at <= arguments->reads;
    if (follows_read) {
        registers->seen[registers->at - 1] = reply_value(reply);
    }

    if (registers->at < arguments->reads) {
        step_select(step, state->pages, access_key(arguments->accesses[registers->at]), LOCKING_NONE);
        registers->at++;
        /* The final read takes the transaction's last lock, unless a write follows. */
        step->last_lock = registers->at == arguments->reads && arguments->writes == 0;
        return;
    }

    bool has_write = next_write(state, arguments, registers, step);
    if (!has_write) {
        step_end(step, arguments->rollback);
    }
}

/* Counts the pages that the transaction still has to read or write. */
static uint64_t acl87_remaining(const void *raw_state, const void *raw_arguments, const void *raw_registers) {
    (void)raw_state;
    const struct acl87_arguments *arguments = raw_arguments;
    const struct acl87_registers *registers = raw_registers;

    uint64_t remaining = 0;
    for (size_t i = 0; i < arguments->reads; i++) {
        bool will_read = i >= registers->at;
        bool will_write = access_writes(arguments->accesses[i]) && arguments->reads + i >= registers->at;
        if (will_read || will_write) {
            remaining++;
        }
    }
    return remaining;
}

static size_t acl87_footprint(const void *raw_state, const void *raw_arguments, struct footprint_item *out,
                              size_t capacity) {
    const struct acl87_state *state = raw_state;
    const struct acl87_arguments *arguments = raw_arguments;
    struct footprint footprint = {.items = out, .capacity = capacity};
    for (size_t i = 0; i < arguments->reads; i++) {
        bool writes = access_writes(arguments->accesses[i]);
        footprint_add_row(&footprint, state->pages, access_key(arguments->accesses[i]),
                          writes ? FOOTPRINT_WRITE : FOOTPRINT_READ);
    }
    return footprint.count;
}

static void acl87_committed(void *raw_state, const void *raw_arguments, const void *raw_registers) {
    (void)raw_registers;
    struct acl87_state *state = raw_state;
    state->increments += ((const struct acl87_arguments *)raw_arguments)->writes;
}

static void acl87_audit(const void *raw_state, const struct store *store, struct workload_audit *audit) {
    (void)store;
    const struct acl87_state *state = raw_state;
    audit_increments(audit, state->pages, state->increments, LEVEL_SI);
}

const struct workload_ops workload_acl87 = {
    .name = "acl87",
    .summary = "transactions that read a few pages and then write some of them (Agrawal, Carey and Livny, 1987)",
    .options = &option_table,
    .state_size = sizeof(struct acl87_state),
    .arguments_size = sizeof(struct acl87_arguments),
    .registers_size = sizeof(struct acl87_registers),
    .load = acl87_load,
    .draw = acl87_draw,
    .next = acl87_next,
    .audit = acl87_audit,
    .check = acl87_check,
    .future = {.remaining = acl87_remaining, .tells_last_lock = true},
    .footprint = {.list = acl87_footprint},
    .events = {.committed = acl87_committed},
};
