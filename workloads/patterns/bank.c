/* bank.c - transfers between accounts: the textbook example of atomicity.
 *
 * A transfer moves 1 .. 100 between two different accounts. It accesses the payer first, or the lower id first
 * (option `order`). An audit transaction reads all accounts in key order, in one statement. With theta > 0, account
 * 1 is the most popular.
 *
 *   stage         follows        next step
 *   BEGIN         -              audit: read all accounts. Transfer: read the first account (increment: update it)
 *   READ_SECOND   first read     read the second account
 *   DECIDE        second read    roll back a refused overdraft. Otherwise spend app_time, or else write the first account
 *   WRITE_FIRST   app_time       write the first account
 *   WRITE_SECOND  first write    write the second account, or roll back a refused overdraft (increment only)
 *   AUDIT         audit's scan   commit, unless a rollback was drawn
 *   END           second write   commit, unless a rollback was drawn or an overdraft refused (increment only)
 *
 * Invariants
 *  1. The total of all accounts never changes. One-statement increments need only RC, which prevents dirty writes. A
 *     read followed by a write needs SI, which prevents a write in between.
 *  2. Every committed audit saw that total. This needs a consistent view of all accounts (SI). */
#include "workloads/patterns/ledger.h"
#include "workloads/program.h"

enum { INITIAL_BALANCE = 1000, AMOUNT_MAX = 100, UNLUCKY_DRAWS_MAX = 1000 };

enum order { ORDER_RANDOM, ORDER_BY_ID };
enum access { ACCESS_FOR_UPDATE, ACCESS_READ_WRITE, ACCESS_INCREMENT };
enum overdraft { OVERDRAFT_ALLOWED, OVERDRAFT_REFUSED };

struct bank_options {
    int64_t rows;
    int order, access, overdraft;
    struct distribution app_time;
    double audit_fraction, theta, rollback;
};

struct bank_state {
    struct bank_options options;
    struct table *accounts;
    struct zipf zipf; /* popularity of the accounts; set if theta is not 0 */
    struct ledger ledger;
};

struct bank_arguments {
    bool is_audit, rollback;
    int8_t amount;
    uint8_t payer_index; /* index of the payer in `account` */
    uint32_t account[2]; /* the two accounts, in the order in which the transfer accesses them */
};

enum { FIRST_ACCOUNT, SECOND_ACCOUNT }; /* in the order of access */
enum stage {
    STAGE_BEGIN,
    STAGE_READ_SECOND,
    STAGE_DECIDE,
    STAGE_WRITE_FIRST,
    STAGE_WRITE_SECOND,
    STAGE_AUDIT,
    STAGE_END
};

struct bank_registers {
    int64_t seen[2]; /* the balances read; an audit keeps its total in seen[0] */
    int64_t stage;
};

static const char *const order_names[] = {OPTION_LABEL("random", "a random lock order"),
                                          OPTION_LABEL("by_id", "a fixed lock order"), NULL};
static const char *const access_names[] = {OPTION_LABEL("for_update", "FOR UPDATE"),
                                           OPTION_LABEL("read_write", "read-modify-write"),
                                           OPTION_LABEL("increment", "atomic increments"), NULL};
static const char *const overdraft_names[] = {OPTION_LABEL("allowed", "overdrafts"),
                                              OPTION_LABEL("refused", "no overdrafts"), NULL};

#define FIELD(field) offsetof(struct bank_options, field)
static const struct option option_rows[] = {
    {"rows", OPTION_COUNT, FIELD(rows), "1000", 2, PROGRAM_ROWS_MAX, NULL, 0,
     "number of accounts. Each starts with a balance of 1000"},
    {"order", OPTION_CHOICE, FIELD(order), "random", 0, 0, order_names, OPTION_HAS_LABELS,
     "order in which a transfer accesses its two accounts. random: the payer first. by_id: the lower id first"},
    {"access", OPTION_CHOICE, FIELD(access), "for_update", 0, 0, access_names, OPTION_HAS_LABELS,
     "how a transfer changes its accounts. for_update: read both FOR UPDATE, then write. read_write: plain reads, "
     "then writes, which upgrade the locks. increment: one UPDATE for each account"},
    {"app_time", OPTION_DISTRIBUTION, FIELD(app_time), "0", 0, 0, NULL, 0,
     "application time between the reads and the writes of a transfer. It uses no server CPU, and locks stay held"},
    {"overdraft", OPTION_CHOICE, FIELD(overdraft), "allowed", 0, 0, overdraft_names, OPTION_HAS_LABELS,
     "whether a balance may fall below zero. refused: a transfer rolls back if the payer has too little"},
    {"audit_fraction", OPTION_SHARE, FIELD(audit_fraction), "0", 0, 0, NULL, 0,
     "share of the transactions that are audits, which add up all accounts. The others are transfers"},
    {"theta", OPTION_NUMBER, FIELD(theta), "0", 0, ZIPF_THETA_MAX, NULL, 0,
     "Zipf skew in the choice of accounts. 0: uniform. Higher values put more load on the lowest ids"},
    {"rollback", OPTION_SHARE, FIELD(rollback), "0", 0, 0, NULL, 0,
     "share of the transactions that end with a rollback instead of a commit"},
};
static const struct option_table option_table = OPTION_TABLE(option_rows, struct bank_options);

static bool bank_check(const void *raw_options, struct text *error) {
    const struct bank_options *options = raw_options;
    if (!distribution_is_zero(&options->app_time) && options->access == ACCESS_INCREMENT) {
        text_add(
            error,
            "app_time has no effect with access = increment, which is one statement. Remove app_time or change access");
        return false;
    }
    return true;
}

static void bank_load(void *raw_state, const void *raw_options, struct store *store, struct stream *stream) {
    (void)stream;
    struct bank_state *state = raw_state;
    state->options = *(const struct bank_options *)raw_options;

    int64_t rows = state->options.rows;
    state->accounts = store_add_table(store, "accounts", PROGRAM_FIRST_KEY, rows, INITIAL_BALANCE, /* absent */ false);
    state->ledger.total = rows * INITIAL_BALANCE;
    if (state->options.theta > 0) {
        zipf_init(&state->zipf, (uint64_t)rows, state->options.theta);
    }
}

/* Draws two different accounts. With skew, the second draw is repeated until it differs from the first. After too
 * many tries, it falls back to the most popular other account. */
static void draw_pair(const struct bank_state *state, struct stream *stream, uint64_t pair[2]) {
    if (state->options.theta <= 0) {
        stream_distinct(stream, (uint64_t)state->options.rows, pair, 2);
        return;
    }

    pair[0] = zipf_draw(&state->zipf, stream);
    for (int i = 0; i < UNLUCKY_DRAWS_MAX; i++) {
        pair[1] = zipf_draw(&state->zipf, stream);
        if (pair[1] != pair[0]) {
            return;
        }
    }
    pair[1] = pair[0] == 0 ? 1 : 0;
}

static void bank_draw(void *raw_state, const struct draw *draw, void *raw_arguments) {
    const struct bank_state *state = raw_state;
    const struct bank_options *options = &state->options;
    struct bank_arguments *arguments = raw_arguments;

    uint64_t pair[2]; /* the payer's and the payee's account */
    draw_pair(state, draw->stream, pair);
    arguments->amount = (int8_t)(1 + stream_below(draw->stream, AMOUNT_MAX));
    arguments->rollback = stream_chance(draw->stream, options->rollback);
    arguments->is_audit = stream_chance(draw->stream, options->audit_fraction);

    uint32_t payer = (uint32_t)(pair[0] + PROGRAM_FIRST_KEY);
    uint32_t payee = (uint32_t)(pair[1] + PROGRAM_FIRST_KEY);
    if (options->order == ORDER_BY_ID && payee < payer) {
        arguments->account[0] = payee;
        arguments->account[1] = payer;
        arguments->payer_index = 1;
    } else {
        arguments->account[0] = payer;
        arguments->account[1] = payee;
        arguments->payer_index = 0;
    }
}

/* Returns the amount that the transfer adds to arguments->account[which]. */
static int64_t account_gain(const struct bank_arguments *arguments, int which) {
    return which == arguments->payer_index ? -arguments->amount : arguments->amount;
}

static void read_account(const struct bank_state *state, const struct bank_arguments *arguments, int which,
                         struct step *step) {
    bool locked = state->options.access == ACCESS_FOR_UPDATE;
    step_select(step, state->accounts, arguments->account[which], locked ? LOCKING_UPDATE : LOCKING_NONE);
}

static void write_account(const struct bank_state *state, const struct bank_arguments *arguments,
                          const struct bank_registers *registers, int which, struct step *step) {
    int64_t gain = account_gain(arguments, which);
    if (state->options.access == ACCESS_INCREMENT) {
        step_update(step, state->accounts, arguments->account[which], VALUE_ADD, gain);
        if (state->options.overdraft == OVERDRAFT_REFUSED && which == arguments->payer_index) {
            step->condition = (struct condition){.operator = CONDITION_GE, .constant = arguments->amount};
        }
    } else {
        step_update(step, state->accounts, arguments->account[which], VALUE_SET, registers->seen[which] + gain);
    }
    step->last_lock = which == SECOND_ACCOUNT;
}

static void begin(const struct bank_state *state, const struct bank_arguments *arguments,
                  struct bank_registers *registers, struct step *step) {
    if (arguments->is_audit) {
        registers->stage = STAGE_AUDIT;
        *step = (struct step){.kind = STEP_SELECT,
                              .table = state->accounts,
                              .first = PROGRAM_FIRST_KEY,
                              .last = PROGRAM_FIRST_KEY + state->options.rows - 1,
                              .scan = true,
                              .last_lock = true};
    } else if (state->options.access == ACCESS_INCREMENT) {
        registers->stage = STAGE_WRITE_SECOND;
        write_account(state, arguments, registers, FIRST_ACCOUNT, step);
    } else {
        registers->stage = STAGE_READ_SECOND;
        read_account(state, arguments, FIRST_ACCOUNT, step);
    }
}

/* Chooses the next step after both balances have been read. */
static void decide(const struct bank_state *state, const struct bank_arguments *arguments,
                   struct bank_registers *registers, struct step *step) {
    const struct bank_options *options = &state->options;
    if (options->overdraft == OVERDRAFT_REFUSED && registers->seen[arguments->payer_index] < arguments->amount) {
        step_end_rollback(step);
    } else if (!distribution_is_zero(&options->app_time)) {
        registers->stage = STAGE_WRITE_FIRST;
        step_think(step, &options->app_time);
    } else {
        registers->stage = STAGE_WRITE_SECOND;
        write_account(state, arguments, registers, FIRST_ACCOUNT, step);
    }
}

/* Whether the last update skipped the payer's account because its balance was too low. */
static bool overdraft_was_refused(const struct bank_state *state, const struct bank_arguments *arguments, int which,
                                  const struct reply *reply) {
    const struct bank_options *options = &state->options;
    bool tests_balance = options->access == ACCESS_INCREMENT && options->overdraft == OVERDRAFT_REFUSED &&
                         which == arguments->payer_index;
    return tests_balance && reply->count == 0;
}

static void bank_next(void *raw_state, const void *raw_arguments, void *raw_registers, const struct reply *reply,
                      struct step *step) {
    const struct bank_state *state = raw_state;
    const struct bank_arguments *arguments = raw_arguments;
    struct bank_registers *registers = raw_registers;

    if (registers->stage != STAGE_BEGIN && reply->status == REPLY_ERROR) {
        step_end_rollback(step);
        return;
    }

    switch ((enum stage)registers->stage) {
    case STAGE_BEGIN: begin(state, arguments, registers, step); break;
    case STAGE_READ_SECOND:
        registers->seen[0] = reply_value(reply);
        registers->stage = STAGE_DECIDE;
        read_account(state, arguments, SECOND_ACCOUNT, step);
        break;
    case STAGE_DECIDE:
        registers->seen[1] = reply_value(reply);
        decide(state, arguments, registers, step);
        break;
    case STAGE_WRITE_FIRST:
        registers->stage = STAGE_WRITE_SECOND;
        write_account(state, arguments, registers, FIRST_ACCOUNT, step);
        break;
    case STAGE_WRITE_SECOND:
        if (overdraft_was_refused(state, arguments, FIRST_ACCOUNT, reply)) {
            step_end_rollback(step);
            break;
        }
        registers->stage = STAGE_END;
        write_account(state, arguments, registers, SECOND_ACCOUNT, step);
        break;
    case STAGE_AUDIT:
        registers->seen[0] = reply_sum(reply); /* bank_committed checks this total */
        step_end(step, arguments->rollback);
        break;
    case STAGE_END:
        step_end(step, arguments->rollback || overdraft_was_refused(state, arguments, SECOND_ACCOUNT, reply));
        break;
    }
}

static uint64_t bank_remaining(const void *raw_state, const void *raw_arguments, const void *raw_registers) {
    const struct bank_state *state = raw_state;
    const struct bank_arguments *arguments = raw_arguments;
    const struct bank_registers *registers = raw_registers;

    switch ((enum stage)registers->stage) {
    case STAGE_BEGIN: return arguments->is_audit ? (uint64_t)state->options.rows : 2;
    case STAGE_READ_SECOND:
    case STAGE_DECIDE:
    case STAGE_WRITE_FIRST: return 2;
    case STAGE_WRITE_SECOND: return 1;
    case STAGE_AUDIT:
    case STAGE_END: break;
    }
    return 0;
}

enum type { TYPE_TRANSFER, TYPE_AUDIT };
static const char *const type_names[] = {"transfer", "audit"};

static size_t bank_type_count(const void *raw_options) {
    return ((const struct bank_options *)raw_options)->audit_fraction > 0 ? 2 : 1;
}

static const char *bank_type_name(const void *raw_options, size_t type) {
    (void)raw_options;
    return type_names[type];
}

static bool bank_type_is_off(const void *raw_options, size_t type) {
    return type == TYPE_TRANSFER && ((const struct bank_options *)raw_options)->audit_fraction >= 1;
}

static size_t bank_type_of(const void *raw_state, const void *raw_arguments) {
    (void)raw_state;
    return ((const struct bank_arguments *)raw_arguments)->is_audit ? TYPE_AUDIT : TYPE_TRANSFER;
}

static size_t bank_footprint(const void *raw_state, const void *raw_arguments, struct footprint_item *out,
                             size_t capacity) {
    const struct bank_state *state = raw_state;
    const struct bank_arguments *arguments = raw_arguments;
    struct footprint footprint = {.items = out, .capacity = capacity};

    if (arguments->is_audit) {
        footprint_add(&footprint, (struct footprint_item){.table = state->accounts,
                                                          .key = PROGRAM_FIRST_KEY,
                                                          .last = PROGRAM_FIRST_KEY + state->options.rows - 1,
                                                          .scan = true});
        return footprint.count;
    }

    for (int i = 0; i < 2; i++) {
        footprint_add_row(&footprint, state->accounts, arguments->account[i], FOOTPRINT_WRITE);
    }
    return footprint.count;
}

static void bank_committed(void *raw_state, const void *raw_arguments, const void *raw_registers) {
    struct bank_state *state = raw_state;
    const struct bank_arguments *arguments = raw_arguments;
    const struct bank_registers *registers = raw_registers;
    if (!arguments->is_audit) {
        return;
    }
    ledger_count_sum(&state->ledger, registers->seen[0]);
}

static void bank_audit(const void *raw_state, const struct store *store, struct workload_audit *audit) {
    (void)store;
    const struct bank_state *state = raw_state;
    enum level transfer_level = state->options.access == ACCESS_INCREMENT ? LEVEL_RC : LEVEL_SI;
    ledger_audit(&state->ledger, state->accounts->committed_sum, (int)transfer_level, "audits", audit);
}

const struct workload_ops workload_bank = {
    .name = "bank",
    .summary = "transfers between accounts, and audits that add up all accounts",
    .options = &option_table,
    .state_size = sizeof(struct bank_state),
    .arguments_size = sizeof(struct bank_arguments),
    .registers_size = sizeof(struct bank_registers),
    .load = bank_load,
    .draw = bank_draw,
    .next = bank_next,
    .audit = bank_audit,
    .check = bank_check,
    .types = {.count = bank_type_count, .name = bank_type_name, .of = bank_type_of, .is_off = bank_type_is_off},
    .requests = {.marks_returning = true},
    .future = {.remaining = bank_remaining, .tells_last_lock = true},
    .footprint = {.list = bank_footprint},
    .events = {.committed = bank_committed},
};
