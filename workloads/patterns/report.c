/* report.c - short updates run during a long report. It shows what a long reader costs: its snapshot keeps old
 * versions alive, or its locks block updates. With neither, the report is wrong.
 *
 * An update moves 1 .. 100 between two accounts with two increments. It takes the lower key first, so updates alone
 * never deadlock. A report adds up all accounts in key order, `chunk` accounts per statement, with a pause between
 * statements. In a closed system the first `reporters` clients run only reports, and the others only updates. In
 * an open system a share of the arrivals are reports.
 *
 *   stage   follows        next step
 *   BEGIN   -              report: read the first chunk. Update: change the first account
 *   READ    a chunk        commit after the last chunk. Otherwise pause, if set, and go to PAUSE
 *   PAUSE   the pause      read the next chunk
 *   SECOND  first change   change the second account
 *   END     second change  commit
 * The option `rollback` turns a share of the commits into rollbacks.
 *
 * Invariants
 *  1. The total of all accounts never changes. RC is enough, because each increment is one statement.
 *  2. Every committed report saw that total. This needs a consistent view of all accounts (SI). */
#include "workloads/patterns/ledger.h"
#include "workloads/program.h"

#include <sys/param.h>

enum { INITIAL_BALANCE = 1000, AMOUNT_MAX = 100 };
enum { TYPE_UPDATE, TYPE_REPORT, TYPE_COUNT };

struct report_options {
    int64_t rows, chunk;
    struct distribution pause;
    int64_t reporters;
    double report_fraction;
    bool deferrable;
    double theta, rollback;
};

struct report_state {
    struct report_options options;
    struct table *accounts;
    struct zipf zipf; /* popularity of the accounts */
    struct ledger ledger;
};

struct report_arguments {
    bool is_report, rollback;
    int8_t gain; /* added to the first account and subtracted from the second */
    uint32_t account[2];
};

enum { FIRST_ACCOUNT, SECOND_ACCOUNT }; /* in the order of access */
enum stage { STAGE_BEGIN, STAGE_READ, STAGE_PAUSE, STAGE_SECOND, STAGE_END };

struct report_registers {
    int64_t sum, rows_read; /* total and number of the accounts read so far */
    int64_t stage;
};

#define FIELD(field) offsetof(struct report_options, field)
static const struct option option_rows[] = {
    {"rows", OPTION_COUNT, FIELD(rows), "10000", 2, PROGRAM_ROWS_MAX, NULL, 0,
     "number of accounts. Each starts with a balance of 1000"},
    {"chunk", OPTION_COUNT, FIELD(chunk), "1000", 1, PROGRAM_ROWS_MAX, NULL, OPTION_MAY_BE_UNLIMITED,
     "number of accounts that a report reads in one statement. unlimited: all accounts"},
    {"pause", OPTION_DISTRIBUTION, FIELD(pause), "0", 0, 0, NULL, 0,
     "application time between two statements of a report. Use it to make reports longer"},
    {"reporters", OPTION_COUNT, FIELD(reporters), "1", 0, 1e6, NULL, 0,
     "how many of the clients run reports. The other clients run updates. No effect with an open system"},
    {"report_fraction", OPTION_SHARE, FIELD(report_fraction), "1%", 0, 0, NULL, 0,
     "in an open system: share of the transactions that are reports. No effect with a closed system"},
    {"deferrable", OPTION_BOOL, FIELD(deferrable), "no", 0, 0, NULL, 0,
     "whether reports are DEFERRABLE, so that they wait for a safe snapshot instead of risking an abort. No effect with a closed system and reporters = 0"},
    {"theta", OPTION_NUMBER, FIELD(theta), "0", 0, ZIPF_THETA_MAX, NULL, 0,
     "Zipf skew in the choice of accounts to update. 0: uniform. Higher values put more load on the lowest ids"},
    {"rollback", OPTION_SHARE, FIELD(rollback), "0", 0, 0, NULL, 0,
     "share of the transactions that end with a rollback instead of a commit"},
};
static const struct option_table option_table = OPTION_TABLE(option_rows, struct report_options);

static bool report_check(const void *raw_options, struct text *error) {
    const struct report_options *options = raw_options;
    if (!distribution_is_zero(&options->pause) && options->chunk >= options->rows) {
        text_add(error,
                 "pause has no effect with rows = %" PRId64 ", because a report is one statement. Set a smaller chunk",
                 options->rows);
        return false;
    }
    return true;
}

static void report_load(void *raw_state, const void *raw_options, struct store *store, struct stream *stream) {
    (void)stream;
    struct report_state *state = raw_state;
    state->options = *(const struct report_options *)raw_options;
    int64_t rows = state->options.rows;
    state->accounts = store_add_table(store, "accounts", PROGRAM_FIRST_KEY, rows, INITIAL_BALANCE, /* absent */ false);
    state->ledger.total = rows * INITIAL_BALANCE;
    zipf_init(&state->zipf, (uint64_t)rows, state->options.theta);
}

static void report_draw(void *raw_state, const struct draw *draw, void *raw_arguments) {
    const struct report_state *state = raw_state;
    const struct report_options *options = &state->options;
    struct report_arguments *arguments = raw_arguments;

    uint64_t pair[2]; /* payer, payee */
    draw_distinct(&state->zipf, draw->stream, pair, 2);
    int amount = (int)(1 + stream_below(draw->stream, AMOUNT_MAX));
    /* The account with the lower key comes first. `gain` is added to it, and subtracted from the other. */
    bool payer_first = pair[0] < pair[1];
    arguments->account[0] = (uint32_t)(MIN(pair[0], pair[1]) + PROGRAM_FIRST_KEY);
    arguments->account[1] = (uint32_t)(MAX(pair[0], pair[1]) + PROGRAM_FIRST_KEY);
    arguments->gain = (int8_t)(payer_first ? -amount : amount);

    arguments->rollback = stream_chance(draw->stream, options->rollback);
    bool arrives_as_report = stream_chance(draw->stream, options->report_fraction);
    bool is_closed_system = draw->terminal > 0;
    if (is_closed_system) {
        arguments->is_report = draw->terminal <= (uint64_t)options->reporters;
    } else {
        arguments->is_report = arrives_as_report;
    }
}

/* Returns the last key of the next chunk, after `read` accounts have been read. */
static int64_t last_of_chunk(const struct report_options *options, int64_t read) {
    int64_t size = MIN(options->chunk, options->rows - read);
    return PROGRAM_FIRST_KEY + read + size - 1;
}

static void read_next_chunk(const struct report_state *state, struct report_registers *registers, struct step *step) {
    int64_t last = last_of_chunk(&state->options, registers->rows_read);
    *step = (struct step){.kind = STEP_SELECT,
                          .table = state->accounts,
                          .first = PROGRAM_FIRST_KEY + registers->rows_read,
                          .last = last,
                          .scan = true};

    registers->rows_read = last - PROGRAM_FIRST_KEY + 1;
    step->last_lock = registers->rows_read == state->options.rows;
    registers->stage = STAGE_READ;
}

static void change_account(const struct report_state *state, const struct report_arguments *arguments, int which,
                           struct step *step) {
    step_update(step, state->accounts, arguments->account[which], VALUE_ADD,
                which == FIRST_ACCOUNT ? arguments->gain : -arguments->gain);
    step->last_lock = which == SECOND_ACCOUNT;
}

static void report_next(void *raw_state, const void *raw_arguments, void *raw_registers, const struct reply *reply,
                        struct step *step) {
    const struct report_state *state = raw_state;
    const struct report_arguments *arguments = raw_arguments;
    struct report_registers *registers = raw_registers;

    if (registers->stage != STAGE_BEGIN && reply->status == REPLY_ERROR) {
        step_end_rollback(step);
        return;
    }

    switch ((enum stage)registers->stage) {
    case STAGE_BEGIN:
        if (arguments->is_report) {
            read_next_chunk(state, registers, step);
        } else {
            registers->stage = STAGE_SECOND;
            change_account(state, arguments, FIRST_ACCOUNT, step);
        }
        break;
    case STAGE_READ:
        registers->sum += reply_sum(reply);
        if (registers->rows_read == state->options.rows) {
            step_end(step, arguments->rollback);
        } else if (!distribution_is_zero(&state->options.pause)) {
            registers->stage = STAGE_PAUSE;
            step_think(step, &state->options.pause);
        } else {
            read_next_chunk(state, registers, step);
        }
        break;
    case STAGE_PAUSE: read_next_chunk(state, registers, step); break;
    case STAGE_SECOND:
        registers->stage = STAGE_END;
        change_account(state, arguments, SECOND_ACCOUNT, step);
        break;
    case STAGE_END: step_end(step, arguments->rollback); break;
    }
}

static uint64_t report_remaining(const void *raw_state, const void *raw_arguments, const void *raw_registers) {
    const struct report_state *state = raw_state;
    const struct report_arguments *arguments = raw_arguments;
    const struct report_registers *registers = raw_registers;
    if (arguments->is_report) {
        return (uint64_t)(state->options.rows - registers->rows_read);
    }
    if (registers->stage == STAGE_BEGIN) {
        return 2;
    }
    return registers->stage == STAGE_SECOND ? 1 : 0;
}

static enum declaration report_declares(const void *raw_state, const void *raw_arguments) {
    const struct report_state *state = raw_state;
    const struct report_arguments *arguments = raw_arguments;
    if (!arguments->is_report) {
        return DECLARES_NOTHING;
    }
    return state->options.deferrable ? DECLARES_DEFERRABLE : DECLARES_READ_ONLY;
}

static size_t report_type_count(const void *raw_options) {
    (void)raw_options;
    return TYPE_COUNT;
}

static const char *report_type_name(const void *raw_options, size_t type) {
    (void)raw_options;
    return type == TYPE_REPORT ? "report" : "update";
}

static bool report_is_drawn(const void *raw_options, size_t type, bool is_open) {
    const struct report_options *options = raw_options;
    double share = type == TYPE_REPORT ? options->report_fraction : 1 - options->report_fraction;
    return is_open && share > 0;
}

static size_t report_type_of(const void *raw_state, const void *raw_arguments) {
    (void)raw_state;
    return ((const struct report_arguments *)raw_arguments)->is_report ? TYPE_REPORT : TYPE_UPDATE;
}

static size_t report_footprint(const void *raw_state, const void *raw_arguments, struct footprint_item *out,
                               size_t capacity) {
    const struct report_state *state = raw_state;
    const struct report_arguments *arguments = raw_arguments;
    struct footprint footprint = {.items = out, .capacity = capacity};

    if (!arguments->is_report) {
        footprint_add_row(&footprint, state->accounts, arguments->account[0], FOOTPRINT_WRITE);
        footprint_add_row(&footprint, state->accounts, arguments->account[1], FOOTPRINT_WRITE);
        return footprint.count;
    }

    int64_t listed = 0;
    while (listed < state->options.rows) {
        struct footprint_item chunk = {.table = state->accounts,
                                       .key = PROGRAM_FIRST_KEY + listed,
                                       .last = last_of_chunk(&state->options, listed),
                                       .scan = true};
        footprint_add(&footprint, chunk);
        listed += chunk.last - chunk.key + 1;
    }
    return footprint.count;
}

static void report_committed(void *raw_state, const void *raw_arguments, const void *raw_registers) {
    struct report_state *state = raw_state;
    const struct report_arguments *arguments = raw_arguments;
    const struct report_registers *registers = raw_registers;
    if (!arguments->is_report) {
        return;
    }
    ledger_count_sum(&state->ledger, registers->sum);
}

static void report_audit(const void *raw_state, const struct store *store, struct workload_audit *audit) {
    (void)store;
    const struct report_state *state = raw_state;
    ledger_audit(&state->ledger, state->accounts->committed_sum, LEVEL_RC, "reports", audit);
}

const struct workload_ops workload_report = {
    .name = "report",
    .summary = "short updates that run while a long report adds up all rows",
    .options = &option_table,
    .state_size = sizeof(struct report_state),
    .arguments_size = sizeof(struct report_arguments),
    .registers_size = sizeof(struct report_registers),
    .load = report_load,
    .draw = report_draw,
    .next = report_next,
    .audit = report_audit,
    .check = report_check,
    .types = {.count = report_type_count, .name = report_type_name, .of = report_type_of, .is_drawn = report_is_drawn},
    .requests = {.marks_returning = true, .declares = report_declares},
    .future = {.remaining = report_remaining, .tells_last_lock = true},
    .footprint = {.list = report_footprint},
    .events = {.committed = report_committed},
};
