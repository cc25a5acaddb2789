/* doctors.c - the textbook example of write skew: a doctor may leave if another doctor of the shift stays on call.
 *
 * Each doctor has a row: 1 means on call, 0 means off call. The rows of a shift are adjacent, and all start at 1. A
 * leave transaction reads the shift and then takes its doctor off call. A return transaction puts its doctor on
 * call. A refused leave and a needless return roll back, so every commit changes the roster.
 *
 *   stage   follows    next step
 *   BEGIN   -          leave: read the shift. Return: put the doctor on call, if off call
 *   DECIDE  the read   roll back if the doctor is off call or alone. Otherwise app_time, if any, then WRITE
 *   WRITE   app_time   take the doctor off call
 *   END     the write  commit, unless no row changed or a rollback was drawn
 *
 * Invariant: after every commit, each shift has a doctor on call. It needs SER: two concurrent leaves can see each
 * other on call and write different rows. With access = for_update they lock the shift, and RC is enough.
 * The invariant is checked in commit order. That is valid because two leaves of one shift read each other's row, so
 * their serial order is their commit order. */
#include "workloads/program.h"

#include "sim/core/base/memory.h"

enum { DOCTORS_MAX = 1000, SHIFTS_MAX = 1000000 };
enum { OFF_CALL = 0, ON_CALL = 1 }; /* the values of a doctor's row */

enum access { ACCESS_READ, ACCESS_FOR_UPDATE };

struct doctors_options {
    int64_t shifts, doctors;
    double leave_fraction;
    int access;
    struct distribution app_time;
    double theta, rollback;
};

struct doctors_state {
    struct doctors_options options;
    struct table *doctors;
    struct zipf zipf;        /* popularity of the shifts */
    bool *off_call;          /* the committed state of each doctor */
    int64_t *off_call_count; /* for each shift: number of doctors off call */
    uint64_t abandoned;      /* number of commits that left a shift with no doctor on call */
    int64_t first_abandoned; /* the first shift that was left with no doctor on call */
};

struct doctors_arguments {
    bool leaves, rollback;
    uint32_t shift, doctor; /* both count from 0; `doctor` counts within the shift */
};

enum stage { STAGE_BEGIN, STAGE_DECIDE, STAGE_WRITE, STAGE_END };

struct doctors_registers {
    int64_t stage;
};

static const char *const access_names[] = {OPTION_LABEL("read", "plain reads"),
                                           OPTION_LABEL("for_update", "FOR UPDATE"), NULL};

#define FIELD(field) offsetof(struct doctors_options, field)
static const struct option option_rows[] = {
    {"shifts", OPTION_COUNT, FIELD(shifts), "10", 1, SHIFTS_MAX, NULL, 0, "number of shifts. Each has its own doctors"},
    {"doctors", OPTION_COUNT, FIELD(doctors), "2", 1, DOCTORS_MAX, NULL, 0, "number of doctors per shift"},
    {"leave_fraction", OPTION_SHARE, FIELD(leave_fraction), "50%", 0, 0, NULL, 0,
     "share of the transactions in which a doctor tries to go off call. In the others, a doctor returns"},
    {"access", OPTION_CHOICE, FIELD(access), "read", 0, 0, access_names, OPTION_HAS_LABELS,
     "how a leaving doctor reads the shift's roster. read: plain SELECT. for_update: SELECT FOR UPDATE. No effect with leave_fraction = 0"},
    {"app_time", OPTION_DISTRIBUTION, FIELD(app_time), "0", 0, 0, NULL, 0,
     "time between reading the roster and going off call. It uses no server CPU, and locks stay held. No effect with leave_fraction = 0"},
    {"theta", OPTION_NUMBER, FIELD(theta), "0", 0, ZIPF_THETA_MAX, NULL, 0,
     "Zipf skew in the choice of shifts. 0: uniform. Higher values put more load on the lowest ids"},
    {"rollback", OPTION_SHARE, FIELD(rollback), "0", 0, 0, NULL, 0,
     "share of the transactions that end with a rollback instead of a commit"},
};
static const struct option_table option_table = OPTION_TABLE(option_rows, struct doctors_options);

static void doctors_load(void *raw_state, const void *raw_options, struct store *store, struct stream *stream) {
    (void)stream;
    struct doctors_state *state = raw_state;
    state->options = *(const struct doctors_options *)raw_options;

    int64_t shifts = state->options.shifts;
    int64_t rows = shifts * state->options.doctors;
    state->doctors = store_add_table(store, "doctors", PROGRAM_FIRST_KEY, rows, ON_CALL, /* absent */ false);
    zipf_init(&state->zipf, (uint64_t)shifts, state->options.theta);
    state->off_call = mem_new((size_t)rows, sizeof *state->off_call);
    state->off_call_count = mem_new((size_t)shifts, sizeof *state->off_call_count);
}

static void doctors_unload(void *raw_state) {
    struct doctors_state *state = raw_state;
    mem_free(state->off_call);
    mem_free(state->off_call_count);
}

static void doctors_draw(void *raw_state, const struct draw *draw, void *raw_arguments) {
    const struct doctors_state *state = raw_state;
    const struct doctors_options *options = &state->options;
    struct doctors_arguments *arguments = raw_arguments;
    arguments->shift = (uint32_t)zipf_draw(&state->zipf, draw->stream);
    arguments->doctor = (uint32_t)stream_below(draw->stream, (uint64_t)options->doctors);
    arguments->rollback = stream_chance(draw->stream, options->rollback);
    arguments->leaves = stream_chance(draw->stream, options->leave_fraction);
}

static int64_t first_of_shift(const struct doctors_state *state, const struct doctors_arguments *arguments) {
    return PROGRAM_FIRST_KEY + arguments->shift * state->options.doctors;
}

static void write_doctor(const struct doctors_state *state, const struct doctors_arguments *arguments, int64_t status,
                         struct doctors_registers *registers, struct step *step) {
    step_update(step, state->doctors, first_of_shift(state, arguments) + arguments->doctor, VALUE_SET, status);
    if (status == ON_CALL) {
        step->condition = (struct condition){.operator = CONDITION_EQ, .constant = OFF_CALL};
    }
    step->last_lock = true;
    registers->stage = STAGE_END;
}

static void begin(const struct doctors_state *state, const struct doctors_arguments *arguments,
                  struct doctors_registers *registers, struct step *step) {
    if (!arguments->leaves) {
        write_doctor(state, arguments, ON_CALL, registers, step);
        return;
    }

    bool locked = state->options.access == ACCESS_FOR_UPDATE;
    step_select(step, state->doctors, first_of_shift(state, arguments), locked ? LOCKING_UPDATE : LOCKING_NONE);
    step->last += state->options.doctors - 1;
    step->scan = true;
    registers->stage = STAGE_DECIDE;
}

/* Whether this doctor and at least one other doctor are on call. */
static bool may_leave(const struct doctors_state *state, const struct doctors_arguments *arguments,
                      const struct reply *reply) {
    int64_t key = first_of_shift(state, arguments) + arguments->doctor;
    for (int64_t i = 0; i < reply->count; i++) {
        if (reply->rows[i].key == key && reply->rows[i].value == ON_CALL) {
            return reply_sum(reply) > 1;
        }
    }
    return false;
}

static void decide(const struct doctors_state *state, const struct doctors_arguments *arguments,
                   struct doctors_registers *registers, const struct reply *reply, struct step *step) {
    if (!may_leave(state, arguments, reply)) {
        step_end_rollback(step);
    } else if (!distribution_is_zero(&state->options.app_time)) {
        registers->stage = STAGE_WRITE;
        step_think(step, &state->options.app_time);
    } else {
        write_doctor(state, arguments, OFF_CALL, registers, step);
    }
}

static void doctors_next(void *raw_state, const void *raw_arguments, void *raw_registers, const struct reply *reply,
                         struct step *step) {
    const struct doctors_state *state = raw_state;
    const struct doctors_arguments *arguments = raw_arguments;
    struct doctors_registers *registers = raw_registers;

    if (registers->stage != STAGE_BEGIN && reply->status == REPLY_ERROR) {
        step_end_rollback(step);
        return;
    }

    switch ((enum stage)registers->stage) {
    case STAGE_BEGIN: begin(state, arguments, registers, step); break;
    case STAGE_DECIDE: decide(state, arguments, registers, reply, step); break;
    case STAGE_WRITE: write_doctor(state, arguments, OFF_CALL, registers, step); break;
    case STAGE_END: step_end(step, arguments->rollback || reply->count == 0); break;
    }
}

static uint64_t doctors_remaining(const void *raw_state, const void *raw_arguments, const void *raw_registers) {
    const struct doctors_state *state = raw_state;
    const struct doctors_arguments *arguments = raw_arguments;
    const struct doctors_registers *registers = raw_registers;

    switch ((enum stage)registers->stage) {
    case STAGE_BEGIN: return arguments->leaves ? (uint64_t)state->options.doctors : 1;
    case STAGE_DECIDE:
    case STAGE_WRITE: return 1;
    case STAGE_END: break;
    }
    return 0;
}

enum type { TYPE_LEAVE, TYPE_RETURN, TYPE_COUNT };
static const char *const type_names[] = {"leave", "return"};

static size_t doctors_type_count(const void *raw_options) {
    (void)raw_options;
    return TYPE_COUNT;
}

static const char *doctors_type_name(const void *raw_options, size_t type) {
    (void)raw_options;
    return type_names[type];
}

static bool doctors_is_drawn(const void *raw_options, size_t type, bool is_open) {
    (void)is_open;
    const struct doctors_options *options = raw_options;
    return type == TYPE_LEAVE ? options->leave_fraction > 0 : options->leave_fraction < 1;
}

static size_t doctors_type_of(const void *raw_state, const void *raw_arguments) {
    (void)raw_state;
    return ((const struct doctors_arguments *)raw_arguments)->leaves ? TYPE_LEAVE : TYPE_RETURN;
}

static size_t doctors_footprint(const void *raw_state, const void *raw_arguments, struct footprint_item *out,
                                size_t capacity) {
    const struct doctors_state *state = raw_state;
    const struct doctors_arguments *arguments = raw_arguments;
    struct footprint footprint = {.items = out, .capacity = capacity};

    int64_t first = first_of_shift(state, arguments);
    if (arguments->leaves) {
        bool locked = state->options.access == ACCESS_FOR_UPDATE;
        footprint_add(&footprint, (struct footprint_item){.table = state->doctors,
                                                          .key = first,
                                                          .last = first + state->options.doctors - 1,
                                                          .scan = true,
                                                          .use = locked ? FOOTPRINT_LOCK : FOOTPRINT_READ});
    }
    footprint_add_row(&footprint, state->doctors, first + arguments->doctor, FOOTPRINT_WRITE);
    return footprint.count;
}

static void doctors_committed(void *raw_state, const void *raw_arguments, const void *raw_registers) {
    (void)raw_registers;
    struct doctors_state *state = raw_state;
    const struct doctors_arguments *arguments = raw_arguments;

    int64_t doctors = state->options.doctors;
    bool *off_call = &state->off_call[arguments->shift * doctors + arguments->doctor];
    if (arguments->leaves && !*off_call) {
        state->off_call_count[arguments->shift]++;
    } else if (!arguments->leaves && *off_call) {
        state->off_call_count[arguments->shift]--;
    }
    *off_call = arguments->leaves;

    bool leaves_nobody_on_call = arguments->leaves && state->off_call_count[arguments->shift] == doctors;
    if (leaves_nobody_on_call) {
        if (state->abandoned == 0) {
            state->first_abandoned = arguments->shift;
        }
        state->abandoned++;
    }
}

static void doctors_audit(const void *raw_state, const struct store *store, struct workload_audit *audit) {
    (void)store;
    const struct doctors_state *state = raw_state;
    audit->level = state->options.access == ACCESS_FOR_UPDATE ? LEVEL_RC : LEVEL_SER;
    audit->verdict = state->abandoned == 0 ? AUDIT_OK : AUDIT_BROKEN;
    if (state->abandoned > 0) {
        text_add(&audit->message, "%" PRIu64 " time%s a shift was left with no doctor on call, shift %" PRId64 " first",
                 state->abandoned, text_plural(state->abandoned), state->first_abandoned + 1);
    }
}

const struct workload_ops workload_doctors = {
    .name = "doctors",
    .summary = "write skew: a doctor goes off call if another doctor of the shift stays on call",
    .options = &option_table,
    .state_size = sizeof(struct doctors_state),
    .arguments_size = sizeof(struct doctors_arguments),
    .registers_size = sizeof(struct doctors_registers),
    .load = doctors_load,
    .draw = doctors_draw,
    .next = doctors_next,
    .audit = doctors_audit,
    .unload = doctors_unload,
    .types = {.count = doctors_type_count,
              .name = doctors_type_name,
              .of = doctors_type_of,
              .is_drawn = doctors_is_drawn},
    .future = {.remaining = doctors_remaining, .tells_last_lock = true},
    .footprint = {.list = doctors_footprint},
    .events = {.committed = doctors_committed},
};
