/* idle.c - transactions that access no data. This null workload tests everything except concurrency control.
 *
 * A transaction pauses `statements` times and commits. With statements = 0, the clients need a think time, or no
 * simulated time passes. There is no invariant. */
#include "workloads/program.h"

struct idle_options {
    int64_t statements;
    struct distribution think;
    double rollback;
};

struct idle_state {
    struct idle_options options;
};

struct idle_arguments {
    bool rollback;
};

struct idle_registers {
    int64_t done;
};

#define FIELD(field) offsetof(struct idle_options, field)
static const struct option option_rows[] = {
    {"statements", OPTION_COUNT, FIELD(statements), "0", 0, 1e9, NULL, 0,
     "number of steps per transaction. Each step is only a pause"},
    {"think", OPTION_DISTRIBUTION, FIELD(think), "0", 0, 0, NULL, 0,
     "duration of each step of a transaction. No effect with statements = 0"},
    {"rollback", OPTION_SHARE, FIELD(rollback), "0", 0, 0, NULL, 0,
     "share of the transactions that end with a rollback instead of a commit"},
};
static const struct option_table option_table = OPTION_TABLE(option_rows, struct idle_options);

static void idle_load(void *raw_state, const void *raw_options, struct store *store, struct stream *stream) {
    (void)store;
    (void)stream;
    struct idle_state *state = raw_state;
    state->options = *(const struct idle_options *)raw_options;
}

static void idle_draw(void *raw_state, const struct draw *draw, void *raw_arguments) {
    const struct idle_state *state = raw_state;
    struct idle_arguments *arguments = raw_arguments;
    arguments->rollback = stream_chance(draw->stream, state->options.rollback);
}

static void idle_next(void *raw_state, const void *raw_arguments, void *raw_registers, const struct reply *reply,
                      struct step *step) {
    (void)reply;
    const struct idle_state *state = raw_state;
    const struct idle_arguments *arguments = raw_arguments;
    struct idle_registers *registers = raw_registers;
    if (registers->done < state->options.statements) {
        registers->done++;
        step_think(step, &state->options.think);
    } else {
        step_end(step, arguments->rollback);
    }
}

static uint64_t idle_remaining(const void *raw_state, const void *raw_arguments, const void *raw_registers) {
    (void)raw_state;
    (void)raw_arguments;
    (void)raw_registers;
    return 0;
}

static size_t idle_footprint(const void *raw_state, const void *raw_arguments, struct footprint_item *out,
                             size_t capacity) {
    (void)raw_state;
    (void)raw_arguments;
    (void)out;
    (void)capacity;
    return 0;
}

static void idle_audit(const void *raw_state, const struct store *store, struct workload_audit *audit) {
    (void)raw_state;
    (void)store;
    audit->verdict = AUDIT_NONE;
}

const struct workload_ops workload_idle = {
    .name = "idle",
    .summary = "transactions that touch no data: the null workload, for testing",
    .options = &option_table,
    .state_size = sizeof(struct idle_state),
    .arguments_size = sizeof(struct idle_arguments),
    .registers_size = sizeof(struct idle_registers),
    .load = idle_load,
    .draw = idle_draw,
    .next = idle_next,
    .audit = idle_audit,
    .future = {.remaining = idle_remaining},
    .footprint = {.list = idle_footprint},
};
