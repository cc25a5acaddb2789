/* ycsb.c - a key-value workload: transactions read, update, scan and insert rows, with optional Zipf skew.
 *
 * Each of a transaction's requests is a scan or an insert with the given shares, and otherwise a read or an update.
 * Keys are drawn from the initial rows, and the lowest keys are the most popular. A scan covers 1 .. scan_length
 * keys from its drawn key. An insert takes its key from a sequence that starts after the last row. As in a database,
 * an abort does not return the number.
 *
 *   stage    follows             next step
 *   REQUEST  a finished request  the next request. After the last one: commit, unless a rollback was drawn
 *   SEEN     an update's read    write the value read plus 1 (update = read_write)
 *
 * Invariants
 *  1. All rows start at 0, so their sum is the number of committed updates, unless updates are blind. One-statement
 *     increments need RC. A read followed by a write needs SI.
 *  2. The number of rows equals the initial rows plus the committed inserts.
 *
 * Papers: Cooper, Silberstein, Tam, Ramakrishnan, Sears (Yahoo! Cloud Serving Benchmark, SoCC 2010). Requests are
 * grouped into transactions as in Yu, Bezerra, Pavlo, Devadas, Stonebraker (VLDB 2014).
 * Differs from the benchmark: the Zipf draw is exact. */
#include "workloads/program.h"

enum { REQUESTS_MAX = 256, SCAN_LENGTH_MAX = 10000 };
static_assert((int)REQUESTS_MAX <= (int)ZIPF_DISTINCT_MAX, "a transaction's rows are drawn at once");

enum update { UPDATE_INCREMENT, UPDATE_READ_WRITE, UPDATE_BLIND };
enum order { ORDER_RANDOM, ORDER_BY_KEY };

struct ycsb_options {
    int64_t rows, requests;
    double read_fraction;
    int update;
    double scan_fraction;
    int64_t scan_length;
    double insert_fraction, theta;
    bool distinct;
    int order;
    double rollback;
};

/* A request is packed as key << 2 | kind, so requests sort by key. Inserts have no key yet and sort last. NO_REQUEST
 * ends the list. */
enum kind { KIND_READ, KIND_UPDATE, KIND_SCAN, KIND_INSERT };
enum { NO_REQUEST = 0, KIND_BITS = 2, KIND_MASK = (1 << KIND_BITS) - 1 };
#define INSERT_REQUEST UINT32_MAX
static_assert((INSERT_REQUEST & KIND_MASK) == KIND_INSERT, "all bits set are an insert behind every key");

/* Thresholds for a request's two random draws. The first draw gives a scan if it is below `scan`, or else an insert
 * if it is below `insert`. Otherwise the second draw gives a read if it is below `read`, or else an update. */
struct kind_limits {
    uint64_t scan, insert, read;
};

struct ycsb_state {
    struct table *usertable;
    enum kind last_plain;      /* request kinds up to this one are a single read or increment */
    int64_t next_key;          /* key of the next insert */
    uint64_t updates, inserts; /* totals of the committed transactions */
    struct kind_limits limits;
    struct ycsb_options options;
    struct zipf zipf; /* popularity of the loaded rows */
};

struct ycsb_arguments {
    uint16_t updates, inserts; /* number of updates and inserts in the transaction */
    bool rollback;
    int64_t blind_value;
    uint32_t requests[REQUESTS_MAX + 1];
    uint16_t lengths[REQUESTS_MAX]; /* number of keys of each scan; unused for other requests */
};

enum stage { STAGE_REQUEST, STAGE_SEEN };

struct ycsb_registers {
    int64_t seen;     /* the value of the row to be updated */
    uint32_t request; /* index of the current request */
    uint32_t stage;
};

static const char *const update_names[] = {OPTION_LABEL("increment", "atomic increments"),
                                           OPTION_LABEL("read_write", "read-modify-write"),
                                           OPTION_LABEL("blind", "blind writes"), NULL};
static const char *const order_names[] = {OPTION_LABEL("random", "a random lock order"),
                                          OPTION_LABEL("by_key", "a fixed lock order"), NULL};

#define FIELD(field) offsetof(struct ycsb_options, field)
static const struct option option_rows[] = {
    {"rows", OPTION_COUNT, FIELD(rows), "100000", 1, PROGRAM_ROWS_MAX, NULL, 0, "number of rows at the start"},
    {"requests", OPTION_COUNT, FIELD(requests), "16", 1, REQUESTS_MAX, NULL, 0,
     "number of requests (reads, updates, scans and inserts) per transaction"},
    {"read_fraction", OPTION_SHARE, FIELD(read_fraction), "50%", 0, 0, NULL, 0,
     "share of reads among the requests that neither scan nor insert; the others update"},
    {"update", OPTION_CHOICE, FIELD(update), "increment", 0, 0, update_names, OPTION_HAS_LABELS,
     "how a row is updated. increment: in one statement. read_write: a read, then a write, which upgrades the "
     "lock. blind: a write without a read"},
    {"scan_fraction", OPTION_SHARE, FIELD(scan_fraction), "0", 0, 0, NULL, 0,
     "share of the requests that read a range"},
    {"scan_length", OPTION_COUNT, FIELD(scan_length), "100", 1, SCAN_LENGTH_MAX, NULL, 0,
     "largest number of keys in a scan. The length is uniform from 1 to this number. No effect with scan_fraction = 0"},
    {"insert_fraction", OPTION_SHARE, FIELD(insert_fraction), "0", 0, 0, NULL, 0,
     "share of the requests that append a new row to the table. Only scans read these rows"},
    {"theta", OPTION_NUMBER, FIELD(theta), "0", 0, ZIPF_THETA_MAX, NULL, 0,
     "Zipf skew in the choice of rows. 0: uniform. Higher values put more load on the lowest ids"},
    {"distinct", OPTION_BOOL, FIELD(distinct), "yes", 0, 0, NULL, 0,
     "whether the requests of a transaction use distinct keys. For a scan, only its first key counts"},
    {"order", OPTION_CHOICE, FIELD(order), "random", 0, 0, order_names, OPTION_HAS_LABELS,
     "order of a transaction's requests. random: unsorted. by_key: ascending keys, inserts last"},
    {"rollback", OPTION_SHARE, FIELD(rollback), "0", 0, 0, NULL, 0,
     "share of the transactions that end with a rollback instead of a commit"},
};
static const struct option_table option_table = OPTION_TABLE(option_rows, struct ycsb_options);

static bool ycsb_check(const void *raw_options, struct text *error) {
    const struct ycsb_options *options = raw_options;
    if (options->distinct && options->requests > options->rows) {
        text_add(error, "requests = %" PRId64 " is more than rows = %" PRId64 ", but distinct = yes", options->requests,
                 options->rows);
        return false;
    }
    if (options->scan_fraction + options->insert_fraction > 1) {
        text_add(error, "scan_fraction and insert_fraction are more than 100%% together");
        return false;
    }
    return true;
}

/* Without scans, the array `lengths` is not needed. */
static size_t ycsb_arguments_used(const void *raw_options) {
    const struct ycsb_options *options = raw_options;
    if (options->scan_fraction > 0) {
        return sizeof(struct ycsb_arguments);
    }
    return offsetof(struct ycsb_arguments, requests) + ((size_t)options->requests + 1) * sizeof(uint32_t);
}

static void ycsb_load(void *raw_state, const void *raw_options, struct store *store, struct stream *stream) {
    (void)stream;
    struct ycsb_state *state = raw_state;
    state->options = *(const struct ycsb_options *)raw_options;

    int64_t rows = state->options.rows;
    state->usertable = store_add_table(store, "usertable", PROGRAM_FIRST_KEY, rows, 0, /* absent */ false);
    state->next_key = PROGRAM_FIRST_KEY + rows;
    zipf_init(&state->zipf, (uint64_t)rows, state->options.theta);

    const struct ycsb_options *options = &state->options;
    state->last_plain = options->update == UPDATE_INCREMENT ? KIND_UPDATE : KIND_READ;
    state->limits = (struct kind_limits){.scan = chance_limit(options->scan_fraction),
                                         .insert = chance_limit(options->scan_fraction + options->insert_fraction),
                                         .read = chance_limit(options->read_fraction)};
}

/* ---- Drawing ---- */

static void draw_ranks(const struct ycsb_state *state, struct stream *stream, uint64_t *ranks, size_t count) {
    if (!state->options.distinct) {
        for (size_t i = 0; i < count; i++) {
            ranks[i] = zipf_draw(&state->zipf, stream);
        }
    } else {
        draw_distinct(&state->zipf, stream, ranks, count);
    }
}

/* Always uses two random numbers, so that changing a share changes no other draw. */
static inline enum kind draw_kind(const struct kind_limits *limits, struct stream *stream) {
    uint64_t first = stream_whole(stream);
    uint64_t second = stream_whole(stream);
    if (__builtin_expect(first < limits->insert, 0)) {
        return first < limits->scan ? KIND_SCAN : KIND_INSERT;
    }
    return second < limits->read ? KIND_READ : KIND_UPDATE;
}

static void sort_requests(uint32_t *requests, size_t count) {
    for (size_t i = 1; i < count; i++) {
        uint32_t request = requests[i];
        size_t j = i;
        for (; j > 0 && requests[j - 1] > request; j--) {
            requests[j] = requests[j - 1];
        }
        requests[j] = request;
    }
}

static enum kind request_kind(uint32_t request) { return (enum kind)(request & KIND_MASK); }
static int64_t request_key(uint32_t request) { return request >> KIND_BITS; }

static void draw_requests(const struct ycsb_state *state, struct stream *stream, struct ycsb_arguments *arguments) {
    const struct ycsb_options *options = &state->options;
    const struct table *usertable = state->usertable;
    const struct kind_limits limits = state->limits;
    size_t count = (size_t)options->requests;

    uint64_t ranks[REQUESTS_MAX]; /* the rows, counted from 0, which is the most popular */
    draw_ranks(state, stream, ranks, count);
    arguments->rollback = stream_chance(stream, options->rollback);

    struct stream local = *stream; /* a local copy can stay in CPU registers */
    uint32_t updates = 0, inserts = 0;
    for (size_t i = 0; i < count; i++) {
        enum kind kind = draw_kind(&limits, &local);
        store_prefetch_dense(usertable, ranks[i]);
        /* A request packs its key above its kind. An insert gets its key only when it runs. */
        uint32_t request = (uint32_t)(ranks[i] + PROGRAM_FIRST_KEY) << KIND_BITS | kind;
        arguments->requests[i] = kind == KIND_INSERT ? INSERT_REQUEST : request;

        /* These additions compile without a branch. An `if` on the random kind would often be mispredicted. */
        updates += kind == KIND_UPDATE ? 1 : 0;
        inserts += kind == KIND_INSERT ? 1 : 0;
    }
    *stream = local;

    arguments->requests[count] = NO_REQUEST;
    arguments->updates = (uint16_t)updates;
    arguments->inserts = (uint16_t)inserts;
}

/* Draws the scan lengths last, because their number depends on scan_fraction. */
static void ycsb_draw(void *raw_state, const struct draw *draw, void *raw_arguments) {
    const struct ycsb_state *state = raw_state;
    const struct ycsb_options *options = &state->options;
    struct ycsb_arguments *arguments = raw_arguments;
    size_t count = (size_t)options->requests;

    draw_requests(state, draw->stream, arguments);
    arguments->blind_value = (int64_t)draw->number; /* a blind update writes the transaction's number */
    if (options->order == ORDER_BY_KEY) {
        sort_requests(arguments->requests, count);
    }

    if (options->scan_fraction == 0) {
        return;
    }
    for (size_t i = 0; i < count; i++) {
        if (request_kind(arguments->requests[i]) == KIND_SCAN) {
            arguments->lengths[i] = (uint16_t)(1 + stream_below(draw->stream, (uint64_t)options->scan_length));
        }
    }
}

/* ---- Running ---- */

/* Prefetches the requests' rows. The placeholder key of an insert lies outside the initial rows. */
static void ycsb_prefetch(const void *raw_state, const void *raw_arguments) {
    const struct ycsb_state *state = raw_state;
    const uint32_t *request = ((const struct ycsb_arguments *)raw_arguments)->requests;
    for (; *request != NO_REQUEST; request++) {
        store_prefetch_next(state->usertable, request_key(*request));
    }
}

static inline void finish_request(const struct ycsb_arguments *arguments, struct ycsb_registers *registers,
                                  struct step *step) {
    registers->request++;
    uint32_t next = arguments->requests[registers->request];
    step->last_lock = next == NO_REQUEST;
    step->next_key = (uint32_t)request_key(next);
}

static void begin_range_or_insert(struct ycsb_state *state, const struct ycsb_arguments *arguments,
                                  struct ycsb_registers *registers, struct step *step) {
    int64_t key = request_key(arguments->requests[registers->request]);
    if (request_kind(arguments->requests[registers->request]) == KIND_SCAN) {
        step_select(step, state->usertable, key, LOCKING_NONE);
        step->scan = true;
        step->last = key + arguments->lengths[registers->request] - 1;
    } else {
        step_update(step, state->usertable, state->next_key++, VALUE_SET, 0);
        step->kind = STEP_INSERT;
    }
    finish_request(arguments, registers, step);
}

/* Fills the next step of an update with update = read_write or blind. */
static void next_of_update(const struct ycsb_state *state, const struct ycsb_arguments *arguments,
                           struct ycsb_registers *registers, const struct reply *reply, struct step *step) {
    int64_t key = request_key(arguments->requests[registers->request]);
    if (registers->stage == STAGE_SEEN) {
        registers->seen = reply_value(reply);
        registers->stage = STAGE_REQUEST;
        step_update(step, state->usertable, key, VALUE_SET, registers->seen + 1);
        finish_request(arguments, registers, step);
    } else if (state->options.update == UPDATE_BLIND) {
        step_update(step, state->usertable, key, VALUE_SET, arguments->blind_value);
        finish_request(arguments, registers, step);
    } else {
        step_select(step, state->usertable, key, LOCKING_NONE);
        registers->stage = STAGE_SEEN;
    }
}

static inline bool is_read_or_increment(const struct ycsb_state *state, enum kind kind) {
    return kind <= state->last_plain;
}

static void ycsb_next(void *raw_state, const void *raw_arguments, void *raw_registers, const struct reply *reply,
                      struct step *step) {
    struct ycsb_state *state = raw_state;
    const struct ycsb_arguments *arguments = raw_arguments;
    struct ycsb_registers *registers = raw_registers;
    struct table *usertable = state->usertable;
    uint32_t request = arguments->requests[registers->request];
    enum kind kind = request_kind(request);

    if (__builtin_expect(reply->status == REPLY_ERROR, 0)) {
        step_end_rollback(step);
    } else if (__builtin_expect(request == NO_REQUEST, 0)) {
        step_end(step, arguments->rollback);
    } else if (__builtin_expect(is_read_or_increment(state, kind), 1)) {
        step_read_or_increment(step, usertable, request_key(request), /* increments */ kind == KIND_UPDATE);
        finish_request(arguments, registers, step);
    } else if (kind == KIND_UPDATE) {
        next_of_update(state, arguments, registers, reply, step);
    } else {
        begin_range_or_insert(state, arguments, registers, step);
    }
}

/* A list of plain accesses exists only if all requests are reads or increments of distinct rows. */
static void ycsb_lists(const void *raw_state, struct plain_list *list) {
    const struct ycsb_state *state = raw_state;
    const struct ycsb_options *options = &state->options;
    if (options->distinct && state->last_plain == KIND_UPDATE && state->limits.insert == 0) {
        *list = (struct plain_list){.table = state->usertable,
                                    .accesses_at = offsetof(struct ycsb_arguments, requests),
                                    .position_at = offsetof(struct ycsb_registers, request),
                                    .key_shift = KIND_BITS};
    }
}

/* Counts the rows of the unfinished requests. A scan counts as all keys of its range. */
static uint64_t ycsb_remaining(const void *raw_state, const void *raw_arguments, const void *raw_registers) {
    const struct ycsb_state *state = raw_state;
    const struct ycsb_arguments *arguments = raw_arguments;
    const struct ycsb_registers *registers = raw_registers;
    uint64_t rows = 0;
    for (int64_t i = registers->request; i < state->options.requests; i++) {
        rows += request_kind(arguments->requests[i]) == KIND_SCAN ? arguments->lengths[i] : 1;
    }
    return rows;
}

static bool ycsb_writes_again(const void *raw_state, const void *raw_arguments, const void *raw_registers,
                              const struct table *table, int64_t key) {
    (void)table;
    const struct ycsb_options *options = &((const struct ycsb_state *)raw_state)->options;
    const struct ycsb_arguments *arguments = raw_arguments;
    const struct ycsb_registers *registers = raw_registers;
    if (options->distinct) {
        return false;
    }

    for (int64_t i = registers->request; i < options->requests; i++) {
        if (request_kind(arguments->requests[i]) == KIND_UPDATE && request_key(arguments->requests[i]) == key) {
            return true;
        }
    }
    return false;
}

static bool ycsb_has_footprints(const void *raw_options) {
    return ((const struct ycsb_options *)raw_options)->insert_fraction == 0;
}

/* A transaction with an insert has no footprint, because the insert gets its key only when it runs. */
static size_t ycsb_footprint(const void *raw_state, const void *raw_arguments, struct footprint_item *out,
                             size_t capacity) {
    const struct ycsb_state *state = raw_state;
    const struct ycsb_arguments *arguments = raw_arguments;

    struct footprint footprint = {.items = out, .capacity = capacity};
    for (int64_t i = 0; i < state->options.requests; i++) {
        struct footprint_item item = {.table = state->usertable, .key = request_key(arguments->requests[i])};
        item.last = item.key;
        switch (request_kind(arguments->requests[i])) {
        case KIND_READ: break;
        case KIND_UPDATE: item.use = FOOTPRINT_WRITE; break;
        case KIND_SCAN:
            item.scan = true;
            item.last += arguments->lengths[i] - 1;
            break;
        case KIND_INSERT: return FOOTPRINT_UNKNOWN;
        }
        footprint_add(&footprint, item);
    }
    return footprint.count;
}

static void ycsb_committed(void *raw_state, const void *raw_arguments, const void *raw_registers) {
    (void)raw_registers;
    struct ycsb_state *state = raw_state;
    const struct ycsb_arguments *arguments = raw_arguments;
    state->updates += arguments->updates;
    state->inserts += arguments->inserts;
}

static void ycsb_audit(const void *raw_state, const struct store *store, struct workload_audit *audit) {
    (void)store;
    const struct ycsb_state *state = raw_state;
    const struct ycsb_options *options = &state->options;

    audit->verdict = AUDIT_OK;
    /* audit->level is the weakest isolation level that guarantees what is checked. */
    audit->level = LEVEL_RC;
    if (options->update != UPDATE_BLIND) { /* blind writes leave no sum to check */
        audit_increments(audit, state->usertable, state->updates,
                         options->update == UPDATE_INCREMENT ? LEVEL_RC : LEVEL_SI);
    }

    int64_t expected = options->rows + (int64_t)state->inserts;
    int64_t rows = state->usertable->committed_rows;
    if (rows != expected) {
        audit->verdict = AUDIT_BROKEN;
        audit->level = LEVEL_RC;
        audit_separate_finding(audit);
        text_add(&audit->message, "usertable has %" PRId64 " rows instead of %" PRId64, rows, expected);
    }
}

const struct workload_ops workload_ycsb = {
    .name = "ycsb",
    .summary = "transactions that read, update, scan and insert rows. Some rows can be more popular than others",
    .options = &option_table,
    .state_size = sizeof(struct ycsb_state),
    .arguments_size = sizeof(struct ycsb_arguments),
    .registers_size = sizeof(struct ycsb_registers),
    .load = ycsb_load,
    .draw = ycsb_draw,
    .next = ycsb_next,
    .audit = ycsb_audit,
    .check = ycsb_check,
    .requests = {.marks_returning = true},
    .future = {.remaining = ycsb_remaining, .writes_again = ycsb_writes_again, .tells_last_lock = true},
    .footprint = {.list = ycsb_footprint, .is_known = ycsb_has_footprints},
    .events = {.committed = ycsb_committed},
    .speed = {.arguments_used = ycsb_arguments_used, .prefetch = ycsb_prefetch, .lists = ycsb_lists},
};
