/* seats.c - the last seats of a train: customers read how many are left, decide, and book one.
 *
 * Each train has a row with its number of free seats. Bookings are never cancelled, so a sold-out train refuses all
 * further customers. A refusal is a rollback (metrics `rollbacks`, `rollback_mean_ms` and its percentiles).
 *
 *   stage   follows    next step
 *   BEGIN   -          read the train (for_update: and lock it)
 *   DECIDE  the read   roll back if no seat is free. Otherwise spend app_time, if any, and go to WRITE
 *   WRITE   app_time   take one seat, in the way that the option `booking` selects
 *   END     the write  commit, unless a rollback was drawn. If the write's condition failed:
 *                      roll back (conditional), or read again (version)
 *
 * With booking = version, the low VERSION_BITS bits of a row hold the free seats. The higher bits hold the version,
 * which each booking increments.
 * The first `seats` customers of a train have the type `in_time`, and the others `late`. First come, first served
 * would seat exactly the `in_time` customers.
 *
 * Invariant: no train is oversold, and free seats plus bookings equal the initial seats. booking = read_write needs
 * RR, which prevents a write between the read and the write. For the other methods RC is enough. */
#include "workloads/program.h"

#include <sys/param.h>

#include "sim/core/base/memory.h"

enum { VERSION_BITS = 20, SEATS_MAX = (1 << VERSION_BITS) - 1, TRAINS_MAX = 1000000, STALE_READS_MAX = 5 };
enum { ONE_VERSION = 1 << VERSION_BITS }; /* added to a row, it raises the version by 1 */

enum booking { BOOKING_READ_WRITE, BOOKING_CONDITIONAL, BOOKING_FOR_UPDATE, BOOKING_VERSION };

struct seats_options {
    int64_t trains, seats;
    int booking;
    struct distribution app_time;
    double theta, rollback;
};

struct seats_state {
    struct seats_options options;
    struct table *trains;
    struct zipf zipf; /* popularity of the trains */
    int64_t *asked;   /* for each train: number of customers so far */
    int64_t *sold;    /* for each train: number of committed bookings */
    int64_t bookings;
};

struct seats_arguments {
    uint32_t train;
    bool late, rollback;
};

enum stage { STAGE_BEGIN, STAGE_DECIDE, STAGE_WRITE, STAGE_END };

struct seats_registers {
    int64_t seen; /* the value read from the train's row */
    int32_t stage;
    int32_t stale_reads; /* consecutive reads that returned the same version again */
};

static const char *const booking_names[] = {
    OPTION_LABEL("read_write", "read-modify-write"), OPTION_LABEL("conditional", "a conditional UPDATE"),
    OPTION_LABEL("for_update", "FOR UPDATE"), OPTION_LABEL("version", "a version check"), NULL};

#define FIELD(field) offsetof(struct seats_options, field)
static const struct option option_rows[] = {
    {"trains", OPTION_COUNT, FIELD(trains), "1", 1, TRAINS_MAX, NULL, 0,
     "number of trains. Each customer tries to book a seat on one train"},
    {"seats", OPTION_COUNT, FIELD(seats), "100", 1, SEATS_MAX, NULL, 0,
     "number of seats per train. All are free at the start"},
    {"booking", OPTION_CHOICE, FIELD(booking), "read_write", 0, 0, booking_names, OPTION_HAS_LABELS,
     "how a seat is booked. read_write: read the number of free seats, then write that number minus 1. conditional: "
     "subtract 1 if a seat is left, in one UPDATE. for_update: read FOR UPDATE, then write. version: write if the "
     "row's version is unchanged, otherwise read again"},
    {"app_time", OPTION_DISTRIBUTION, FIELD(app_time), "0", 0, 0, NULL, 0,
     "time between seeing a free seat and booking it. It uses no server CPU, and locks stay held"},
    {"theta", OPTION_NUMBER, FIELD(theta), "0", 0, ZIPF_THETA_MAX, NULL, 0,
     "Zipf skew in the choice of trains. 0: uniform. Higher values put more load on the lowest ids. No effect with trains = 1"},
    {"rollback", OPTION_SHARE, FIELD(rollback), "0", 0, 0, NULL, 0,
     "share of the bookings that end with a rollback instead of a commit"},
};
static const struct option_table option_table = OPTION_TABLE(option_rows, struct seats_options);

static void seats_load(void *raw_state, const void *raw_options, struct store *store, struct stream *stream) {
    (void)stream;
    struct seats_state *state = raw_state;
    state->options = *(const struct seats_options *)raw_options;
    int64_t trains = state->options.trains;
    state->trains =
        store_add_table(store, "trains", PROGRAM_FIRST_KEY, trains, state->options.seats, /* absent */ false);
    zipf_init(&state->zipf, (uint64_t)trains, state->options.theta);
    state->asked = mem_new((size_t)trains, sizeof *state->asked);
    state->sold = mem_new((size_t)trains, sizeof *state->sold);
}

static void seats_unload(void *raw_state) {
    struct seats_state *state = raw_state;
    mem_free(state->asked);
    mem_free(state->sold);
}

static void seats_draw(void *raw_state, const struct draw *draw, void *raw_arguments) {
    struct seats_state *state = raw_state;
    const struct seats_options *options = &state->options;
    struct seats_arguments *arguments = raw_arguments;
    arguments->train = (uint32_t)zipf_draw(&state->zipf, draw->stream);
    arguments->rollback = stream_chance(draw->stream, options->rollback);

    state->asked[arguments->train]++;
    arguments->late = state->asked[arguments->train] > options->seats;
}

static int64_t seats_left(const struct seats_state *state, int64_t row) {
    return state->options.booking == BOOKING_VERSION ? row & SEATS_MAX : row;
}

/* Under innodb-rr, a plain read returns the outdated version forever. Only a locking read ends that loop. */
static void read_train(const struct seats_state *state, const struct seats_arguments *arguments,
                       struct seats_registers *registers, struct step *step) {
    bool locked = state->options.booking == BOOKING_FOR_UPDATE || registers->stale_reads >= STALE_READS_MAX;
    step_select(step, state->trains, arguments->train + PROGRAM_FIRST_KEY, locked ? LOCKING_UPDATE : LOCKING_NONE);
    registers->stage = STAGE_DECIDE;
}

/* booking = version does not set last_lock, because a failed write is followed by another read. The row's value is
 * the number of free seats. With booking = version, its high bits hold a version too. */
static void write_train(const struct seats_state *state, const struct seats_arguments *arguments,
                        struct seats_registers *registers, struct step *step) {
    int64_t key = arguments->train + PROGRAM_FIRST_KEY;
    registers->stage = STAGE_END;

    switch ((enum booking)state->options.booking) {
    case BOOKING_READ_WRITE:
    case BOOKING_FOR_UPDATE:
        step_update(step, state->trains, key, VALUE_SET, registers->seen - 1);
        step->last_lock = true;
        break;
    case BOOKING_CONDITIONAL:
        step_update(step, state->trains, key, VALUE_ADD, -1);
        step->condition = (struct condition){.operator = CONDITION_GE, .constant = 1};
        step->last_lock = true;
        break;
    case BOOKING_VERSION:
        step_update(step, state->trains, key, VALUE_SET, registers->seen - 1 + ONE_VERSION);
        step->condition = (struct condition){.operator = CONDITION_EQ, .constant = registers->seen};
        break;
    }
}

static void decide(const struct seats_state *state, const struct seats_arguments *arguments,
                   struct seats_registers *registers, struct step *step) {
    if (seats_left(state, registers->seen) < 1) {
        step_end_rollback(step);
    } else if (!distribution_is_zero(&state->options.app_time)) {
        registers->stage = STAGE_WRITE;
        step_think(step, &state->options.app_time);
    } else {
        write_train(state, arguments, registers, step);
    }
}

static void seats_next(void *raw_state, const void *raw_arguments, void *raw_registers, const struct reply *reply,
                       struct step *step) {
    const struct seats_state *state = raw_state;
    const struct seats_arguments *arguments = raw_arguments;
    struct seats_registers *registers = raw_registers;

    if (registers->stage != STAGE_BEGIN && reply->status == REPLY_ERROR) {
        step_end_rollback(step);
        return;
    }

    switch ((enum stage)registers->stage) {
    case STAGE_BEGIN: read_train(state, arguments, registers, step); break;
    case STAGE_DECIDE:
        /* A snapshot may return the outdated version again and again. read_train then switches to a locking read. */
        if (reply_value(reply) == registers->seen) {
            registers->stale_reads++;
        } else {
            registers->stale_reads = 0;
        }
        registers->seen = reply_value(reply);
        decide(state, arguments, registers, step);
        break;
    case STAGE_WRITE: write_train(state, arguments, registers, step); break;
    case STAGE_END: {
        bool condition_failed = reply->count == 0;
        if (condition_failed && state->options.booking == BOOKING_VERSION) {
            read_train(state, arguments, registers, step);
        } else {
            step_end(step, arguments->rollback || condition_failed);
        }
        break;
    }
    }
}

static uint64_t seats_remaining(const void *raw_state, const void *raw_arguments, const void *raw_registers) {
    (void)raw_state;
    (void)raw_arguments;
    const struct seats_registers *registers = raw_registers;
    return registers->stage == STAGE_END ? 0 : 1;
}

static size_t seats_footprint(const void *raw_state, const void *raw_arguments, struct footprint_item *out,
                              size_t capacity) {
    const struct seats_state *state = raw_state;
    const struct seats_arguments *arguments = raw_arguments;
    struct footprint footprint = {.items = out, .capacity = capacity};
    footprint_add_row(&footprint, state->trains, arguments->train + PROGRAM_FIRST_KEY, FOOTPRINT_WRITE);
    return footprint.count;
}

enum type { TYPE_IN_TIME, TYPE_LATE, TYPE_COUNT };
static const char *const type_names[] = {"in_time", "late"};

static size_t seats_type_count(const void *raw_options) {
    (void)raw_options;
    return TYPE_COUNT;
}

static const char *seats_type_name(const void *raw_options, size_t type) {
    (void)raw_options;
    return type_names[type];
}

static size_t seats_type_of(const void *raw_state, const void *raw_arguments) {
    (void)raw_state;
    return ((const struct seats_arguments *)raw_arguments)->late ? TYPE_LATE : TYPE_IN_TIME;
}

static void seats_committed(void *raw_state, const void *raw_arguments, const void *raw_registers) {
    (void)raw_registers;
    struct seats_state *state = raw_state;
    const struct seats_arguments *arguments = raw_arguments;
    state->sold[arguments->train]++;
    state->bookings++;
}

/* The number of bookings according to the rows. */
static int64_t seats_taken(const struct seats_state *state) {
    const struct seats_options *options = &state->options;
    int64_t change = state->trains->committed_sum - options->trains * options->seats;
    int64_t change_per_booking = options->booking == BOOKING_VERSION ? ONE_VERSION - 1 : -1;
    return change / change_per_booking;
}

static void seats_audit(const void *raw_state, const struct store *store, struct workload_audit *audit) {
    (void)store;
    const struct seats_state *state = raw_state;
    const struct seats_options *options = &state->options;

    int64_t oversold_seats = 0, oversold_trains = 0;
    for (int64_t i = 0; i < options->trains; i++) {
        if (state->sold[i] > options->seats) {
            oversold_seats += state->sold[i] - options->seats;
            oversold_trains++;
        }
    }

    int64_t taken = seats_taken(state);
    audit->verdict = AUDIT_OK;
    /* The weakest level at which this way of booking loses no update. */
    audit->level = options->booking == BOOKING_READ_WRITE ? LEVEL_RR : LEVEL_RC;
    audit->lost_updates_known = true;
    audit->lost_updates = (uint64_t)MAX(state->bookings - taken, 0);

    if (oversold_seats > 0) {
        audit->verdict = AUDIT_BROKEN;
        text_add(&audit->message, "%" PRId64 " of %" PRId64 " trains sold %" PRId64 " seats more than they have",
                 oversold_trains, options->trains, oversold_seats);
    }
    if (taken != state->bookings) {
        audit->verdict = AUDIT_BROKEN;
        audit_separate_finding(audit);
        text_add(&audit->message, "%" PRId64 " bookings were committed, but %" PRId64 " seats are taken",
                 state->bookings, taken);
    }
}

const struct workload_ops workload_seats = {
    .name = "seats",
    .summary = "customers read how many seats of a train are left, decide, and book one",
    .options = &option_table,
    .state_size = sizeof(struct seats_state),
    .arguments_size = sizeof(struct seats_arguments),
    .registers_size = sizeof(struct seats_registers),
    .load = seats_load,
    .draw = seats_draw,
    .next = seats_next,
    .audit = seats_audit,
    .unload = seats_unload,
    .types = {.count = seats_type_count, .name = seats_type_name, .of = seats_type_of},
    .future = {.remaining = seats_remaining, .tells_last_lock = true},
    .footprint = {.list = seats_footprint},
    .events = {.committed = seats_committed},
};
