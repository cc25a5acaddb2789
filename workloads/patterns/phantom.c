/* phantom.c - a transaction adds up a key range several times, while other transactions insert and delete in it.
 *
 * The table is divided into groups of adjacent keys. Every key starts with a row. Inserts and deletes pick a random
 * key, so in the long run the share of keys with a row is insert_fraction. A delete of an absent row and an insert
 * of an existing row roll back.
 *
 *   stage  follows           next step
 *   BEGIN  -                 add up a group, insert, or delete, depending on the type
 *   AGAIN  a sum             commit after the last sum. Otherwise pause, if set, and go to PAUSE
 *   PAUSE  the pause         add up the group again
 *   END    insert or delete  commit, or roll back if there was no row to delete
 * The option `rollback` turns a share of the commits into rollbacks.
 *
 * Invariant: all sums of a committed transaction are equal. Row locks are not enough, because they do not keep new
 * rows out. It needs a snapshot (SI) or a range lock (SER). */
#include "workloads/program.h"

enum { REPEATS_MAX = 100, VALUE_MAX = 100, GROUP_MAX = 10000, GROUPS_MAX = 100000 };
enum { TYPE_SUM, TYPE_INSERT, TYPE_DELETE, TYPE_COUNT };

struct phantom_options {
    int64_t groups, keys, repeats;
    struct distribution pause;
    double sum_fraction, insert_fraction, theta, rollback;
};

struct phantom_state {
    struct phantom_options options;
    struct table *items;
    struct zipf zipf;            /* popularity of the groups */
    uint64_t sums, changed_sums; /* committed sum transactions: all, and those whose sums differed */
};

struct phantom_arguments {
    uint8_t type, value; /* `value` is the value of the row to insert */
    bool rollback;
    uint32_t group, item; /* the group and the key within it, both counted from 0 */
};

enum stage { STAGE_BEGIN, STAGE_SCANNED, STAGE_PAUSE, STAGE_END };

struct phantom_registers {
    int64_t sum, rows; /* result of the first scan */
    int32_t scans;     /* number of scans so far, including the current one */
    bool changed;
    uint8_t stage;
};

#define FIELD(field) offsetof(struct phantom_options, field)
static const struct option option_rows[] = {
    {"groups", OPTION_COUNT, FIELD(groups), "10", 1, GROUPS_MAX, NULL, 0,
     "number of groups of adjacent keys. A sum transaction adds up one group"},
    {"keys", OPTION_COUNT, FIELD(keys), "20", 1, GROUP_MAX, NULL, 0,
     "number of keys per group. Each key has a row at the start"},
    {"repeats", OPTION_COUNT, FIELD(repeats), "2", 1, REPEATS_MAX, NULL, 0,
     "number of times that a sum transaction adds up its group. No effect with sum_fraction = 0"},
    {"pause", OPTION_DISTRIBUTION, FIELD(pause), "0", 0, 0, NULL, 0,
     "application time between two sums of one transaction. It uses no server CPU, and locks and snapshots stay "
     "held. No effect with sum_fraction = 0"},
    {"sum_fraction", OPTION_SHARE, FIELD(sum_fraction), "50%", 0, 0, NULL, 0,
     "share of the transactions that add up a group; the others insert or delete a row"},
    {"insert_fraction", OPTION_SHARE, FIELD(insert_fraction), "50%", 0, 0, NULL, 0,
     "share of the writing transactions that insert a row. The others delete a row. No effect with sum_fraction = 100%"},
    {"theta", OPTION_NUMBER, FIELD(theta), "0", 0, ZIPF_THETA_MAX, NULL, 0,
     "Zipf skew in the choice of groups. 0: uniform. Higher values put more load on the lowest ids"},
    {"rollback", OPTION_SHARE, FIELD(rollback), "0", 0, 0, NULL, 0,
     "share of the transactions that end with a rollback instead of a commit"},
};
static const struct option_table option_table = OPTION_TABLE(option_rows, struct phantom_options);

static bool phantom_check(const void *raw_options, struct text *error) {
    const struct phantom_options *options = raw_options;
    if (!distribution_is_zero(&options->pause) && options->repeats == 1) {
        text_add(error, "pause has no effect with repeats = 1. Remove pause or raise repeats");
        return false;
    }
    return true;
}

static void phantom_load(void *raw_state, const void *raw_options, struct store *store, struct stream *stream) {
    (void)stream;
    struct phantom_state *state = raw_state;
    state->options = *(const struct phantom_options *)raw_options;
    const struct phantom_options *options = &state->options;
    state->items = store_add_table(store, "items", PROGRAM_FIRST_KEY, options->groups * options->keys, VALUE_MAX / 2,
                                   /* absent */ false);
    zipf_init(&state->zipf, (uint64_t)options->groups, options->theta);
}

static void phantom_draw(void *raw_state, const struct draw *draw, void *raw_arguments) {
    const struct phantom_state *state = raw_state;
    const struct phantom_options *options = &state->options;
    struct phantom_arguments *arguments = raw_arguments;

    arguments->group = (uint32_t)zipf_draw(&state->zipf, draw->stream);
    arguments->item = (uint32_t)stream_below(draw->stream, (uint64_t)options->keys);
    arguments->value = (uint8_t)(1 + stream_below(draw->stream, VALUE_MAX));
    arguments->rollback = stream_chance(draw->stream, options->rollback);

    bool sums = stream_chance(draw->stream, options->sum_fraction);
    bool inserts = stream_chance(draw->stream, options->insert_fraction);
    if (sums) {
        arguments->type = TYPE_SUM;
    } else if (inserts) {
        arguments->type = TYPE_INSERT;
    } else {
        arguments->type = TYPE_DELETE;
    }
}

static int64_t first_of_group(const struct phantom_state *state, const struct phantom_arguments *arguments) {
    return PROGRAM_FIRST_KEY + arguments->group * state->options.keys;
}

/* Only the last scan sets last_lock. A repeated scan may need a new gap lock if a row after the group was inserted
 * or deleted. */
static void scan_group(const struct phantom_state *state, const struct phantom_arguments *arguments,
                       struct phantom_registers *registers, struct step *step) {
    step_select(step, state->items, first_of_group(state, arguments), LOCKING_NONE);
    step->last += state->options.keys - 1;
    step->scan = true;
    registers->scans++;
    step->last_lock = registers->scans == state->options.repeats;
    registers->stage = STAGE_SCANNED;
}

static void begin(const struct phantom_state *state, const struct phantom_arguments *arguments,
                  struct phantom_registers *registers, struct step *step) {
    if (arguments->type == TYPE_SUM) {
        scan_group(state, arguments, registers, step);
        return;
    }

    step_update(step, state->items, first_of_group(state, arguments) + arguments->item, VALUE_SET, arguments->value);
    step->kind = arguments->type == TYPE_INSERT ? STEP_INSERT : STEP_DELETE;
    step->last_lock = true;
    registers->stage = STAGE_END;
}

static void compare_sum(struct phantom_registers *registers, const struct reply *reply) {
    int64_t sum = reply_sum(reply);
    if (registers->scans == 1) {
        registers->sum = sum;
        registers->rows = reply->count;
    } else if (sum != registers->sum || reply->count != registers->rows) {
        registers->changed = true;
    }
}

static void phantom_next(void *raw_state, const void *raw_arguments, void *raw_registers, const struct reply *reply,
                         struct step *step) {
    const struct phantom_state *state = raw_state;
    const struct phantom_arguments *arguments = raw_arguments;
    struct phantom_registers *registers = raw_registers;

    if (registers->stage != STAGE_BEGIN && reply->status == REPLY_ERROR) {
        step_end_rollback(step);
        return;
    }

    switch ((enum stage)registers->stage) {
    case STAGE_BEGIN: begin(state, arguments, registers, step); break;
    case STAGE_SCANNED:
        compare_sum(registers, reply);
        if (registers->scans == state->options.repeats) {
            step_end(step, arguments->rollback);
        } else if (!distribution_is_zero(&state->options.pause)) {
            registers->stage = STAGE_PAUSE;
            step_think(step, &state->options.pause);
        } else {
            scan_group(state, arguments, registers, step);
        }
        break;
    case STAGE_PAUSE: scan_group(state, arguments, registers, step); break;
    case STAGE_END: {
        bool changed_no_row = reply->count == 0;
        step_end(step, arguments->rollback || changed_no_row);
        break;
    }
    }
}

static uint64_t phantom_remaining(const void *raw_state, const void *raw_arguments, const void *raw_registers) {
    const struct phantom_state *state = raw_state;
    const struct phantom_arguments *arguments = raw_arguments;
    const struct phantom_registers *registers = raw_registers;
    if (arguments->type == TYPE_SUM) {
        return (uint64_t)((state->options.repeats - registers->scans) * state->options.keys);
    }
    return registers->stage == STAGE_BEGIN ? 1 : 0;
}

static enum declaration phantom_declares(const void *raw_state, const void *raw_arguments) {
    (void)raw_state;
    return ((const struct phantom_arguments *)raw_arguments)->type == TYPE_SUM ? DECLARES_READ_ONLY : DECLARES_NOTHING;
}

static const char *const type_names[] = {"sum", "insert", "delete"};

static size_t phantom_type_count(const void *raw_options) {
    (void)raw_options;
    return TYPE_COUNT;
}

static const char *phantom_type_name(const void *raw_options, size_t type) {
    (void)raw_options;
    return type_names[type];
}

static bool phantom_is_drawn(const void *raw_options, size_t type, bool is_open) {
    (void)is_open;
    const struct phantom_options *options = raw_options;
    if (type == TYPE_SUM) {
        return options->sum_fraction > 0;
    }
    double share_of_writes = type == TYPE_INSERT ? options->insert_fraction : 1 - options->insert_fraction;
    return options->sum_fraction < 1 && share_of_writes > 0;
}

static size_t phantom_type_of(const void *raw_state, const void *raw_arguments) {
    (void)raw_state;
    return ((const struct phantom_arguments *)raw_arguments)->type;
}

static size_t phantom_footprint(const void *raw_state, const void *raw_arguments, struct footprint_item *out,
                                size_t capacity) {
    const struct phantom_state *state = raw_state;
    const struct phantom_arguments *arguments = raw_arguments;
    struct footprint footprint = {.items = out, .capacity = capacity};

    int64_t first = first_of_group(state, arguments);
    if (arguments->type == TYPE_SUM) {
        footprint_add(&footprint,
                      (struct footprint_item){
                          .table = state->items, .key = first, .last = first + state->options.keys - 1, .scan = true});
    } else {
        footprint_add_row(&footprint, state->items, first + arguments->item,
                          arguments->type == TYPE_INSERT ? FOOTPRINT_INSERT : FOOTPRINT_WRITE);
    }
    return footprint.count;
}

static void phantom_committed(void *raw_state, const void *raw_arguments, const void *raw_registers) {
    struct phantom_state *state = raw_state;
    const struct phantom_arguments *arguments = raw_arguments;
    const struct phantom_registers *registers = raw_registers;

    if (arguments->type == TYPE_SUM) {
        state->sums++;
    }
    if (registers->changed) {
        state->changed_sums++;
    }
}

static void phantom_audit(const void *raw_state, const struct store *store, struct workload_audit *audit) {
    (void)store;
    const struct phantom_state *state = raw_state;
    audit->level = LEVEL_SI;
    audit->verdict = state->changed_sums == 0 ? AUDIT_OK : AUDIT_BROKEN;
    if (state->changed_sums > 0) {
        text_add(&audit->message, "%" PRIu64 " of %" PRIu64 " committed sums had changed when they were repeated",
                 state->changed_sums, state->sums);
    }
}

const struct workload_ops workload_phantom = {
    .name = "phantom",
    .summary = "transactions that add up a key range repeatedly, while other transactions insert and delete in it",
    .options = &option_table,
    .state_size = sizeof(struct phantom_state),
    .arguments_size = sizeof(struct phantom_arguments),
    .registers_size = sizeof(struct phantom_registers),
    .load = phantom_load,
    .draw = phantom_draw,
    .next = phantom_next,
    .audit = phantom_audit,
    .check = phantom_check,
    .types = {.count = phantom_type_count,
              .name = phantom_type_name,
              .of = phantom_type_of,
              .is_drawn = phantom_is_drawn},
    .requests = {.declares = phantom_declares},
    .future = {.remaining = phantom_remaining, .tells_last_lock = true},
    .footprint = {.list = phantom_footprint},
    .events = {.committed = phantom_committed},
};
