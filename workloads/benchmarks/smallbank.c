/* smallbank.c - the SmallBank benchmark: each customer has a savings account and a checking account.
 *
 *   balance           reads both accounts of a customer
 *   deposit_checking  adds to a checking account
 *   transact_savings  reads a savings account, then deposits or withdraws. An overdraft rolls back
 *   amalgamate        reads and empties both accounts, and adds the money to another customer's checking account
 *   write_check       reads both accounts and debits checking, with a penalty of 1 if their total is too low
 *
 * A program is a list of at most five statements (`scripts`). The low COUNT_BITS bits of a row count its changes, so
 * the audit knows which version a transaction read. The higher bits hold the balance.
 *
 * Invariants
 *  1. The accounts hold what the committed transactions put into them. This needs RR, because amalgamate writes
 *     values computed from earlier reads.
 *  2. All transactions saw the same order of changes. This needs SER, or SI with write_check = promote. A cheque
 *     that missed a concurrent change of the savings is ordered before that change. A balance transaction must then
 *     not see the change without the cheque. SI allows this read-only anomaly, and smallbank_books.h detects it.
 *
 * Paper: Alomari, Cahill, Fekete, Röhm, "The cost of serializability on platforms that use snapshot isolation", ICDE
 * 2008.
 * Differs from the paper: customers are identified by number. The read-only lookup by name is left out. */
#include "workloads/benchmarks/smallbank_books.h"
#include "workloads/program.h"

enum {
    AMOUNT_MAX = 100,
    BALANCE_MAX = 10000,
    COUNT_BITS = 26,
    CUSTOMERS_MAX = 1000000,
    STATEMENTS_MAX = 5,
    OVERDRAFT_PENALTY = 1,
    UNLUCKY_DRAWS_MAX = 1000
};
#define UNIT (INT64_C(1) << COUNT_BITS) /* adding UNIT to a row's value raises its balance by 1 */
enum type { TYPE_BALANCE, TYPE_DEPOSIT, TYPE_TRANSACT, TYPE_AMALGAMATE, TYPE_CHECK, TYPE_COUNT };
enum write_check { WRITE_CHECK_PLAIN, WRITE_CHECK_PROMOTE };
enum { SAVINGS, CHECKING, ACCOUNTS };

struct smallbank_options {
    int64_t customers, balance, hot_customers;
    double hot_fraction;
    int64_t weights[TYPE_COUNT];
    int write_check;
    double rollback;
};

struct smallbank_state {
    struct smallbank_options options;
    struct table *tables[ACCOUNTS];
    uint64_t weight;            /* sum of the weights of all types */
    int64_t expected[ACCOUNTS]; /* the sum that each table must have after the commits so far */
    struct books books;
};

struct smallbank_arguments {
    uint8_t type;
    int16_t amount;
    bool rollback;
    uint32_t customer[2]; /* from 0; only amalgamate uses the second customer */
};

struct smallbank_registers {
    int64_t seen[ACCOUNTS]; /* the values read from the first customer's rows */
    int64_t at;             /* number of statements issued so far */
};

/* One statement of a program: it reads or changes an account of the first or second customer. */
struct smallbank_statement {
    bool changes;
    uint8_t account, customer;
};
struct script {
    struct smallbank_statement statements[STATEMENTS_MAX];
    int count;
};
enum { SCRIPT_CHECK_PROMOTE = TYPE_COUNT };
#define READ(account)             {false, (account), 0}
#define CHANGE(account, customer) {true, (account), (customer)}
static const struct script scripts[] = {
    [TYPE_BALANCE] = {{READ(SAVINGS), READ(CHECKING)}, 2},
    [TYPE_DEPOSIT] = {{CHANGE(CHECKING, 0)}, 1},
    [TYPE_TRANSACT] = {{READ(SAVINGS), CHANGE(SAVINGS, 0)}, 2},
    [TYPE_AMALGAMATE] = {{READ(SAVINGS), READ(CHECKING), CHANGE(SAVINGS, 0), CHANGE(CHECKING, 0), CHANGE(CHECKING, 1)},
                         5},
    [TYPE_CHECK] = {{READ(SAVINGS), READ(CHECKING), CHANGE(CHECKING, 0)}, 3},
    [SCRIPT_CHECK_PROMOTE] = {{READ(SAVINGS), READ(CHECKING), CHANGE(SAVINGS, 0), CHANGE(CHECKING, 0)}, 4},
};

static const char *const type_names[] = {"balance", "deposit_checking", "transact_savings", "amalgamate",
                                         "write_check"};
static const char *const write_check_names[] = {OPTION_LABEL("plain", "plain cheques"),
                                                OPTION_LABEL("promote", "cheques that write both accounts"), NULL};

#define FIELD(field) offsetof(struct smallbank_options, field)
#define WEIGHT(type, name, does) \
    {name,                       \
     OPTION_COUNT,               \
     FIELD(weights[type]),       \
     "1",                        \
     0,                          \
     1000000,                    \
     NULL,                       \
     0,                          \
     "relative frequency of the transactions that " does}
static const struct option option_rows[] = {
    {"customers", OPTION_COUNT, FIELD(customers), "18000", 2, CUSTOMERS_MAX, NULL, 0,
     "number of customers. Each has a savings account and a checking account"},
    {"balance", OPTION_COUNT, FIELD(balance), "1000", 0, BALANCE_MAX, NULL, 0,
     "initial balance of each account. Deposits, withdrawals and cheques are for 1 to 100"},
    {"hot_customers", OPTION_COUNT, FIELD(hot_customers), "1000", 0, CUSTOMERS_MAX, NULL, 0,
     "number of popular customers. They get hot_fraction of the transactions. 0: all are equally popular"},
    {"hot_fraction", OPTION_SHARE, FIELD(hot_fraction), "90%", 0, 0, NULL, 0,
     "probability that a transaction picks one of the hot_customers instead of another customer. No effect with hot_customers = 0"},
    WEIGHT(TYPE_BALANCE, "balances", "read both accounts of a customer"),
    WEIGHT(TYPE_DEPOSIT, "deposits", "add to a checking account"),
    WEIGHT(TYPE_TRANSACT, "transacts", "add to a savings account or take from it"),
    WEIGHT(TYPE_AMALGAMATE, "amalgamates", "move all of a customer's money to another's checking account"),
    WEIGHT(TYPE_CHECK, "checks", "take a cheque from a checking account, with a penalty if funds are too low"),
    {"write_check", OPTION_CHOICE, FIELD(write_check), "plain", 0, 0, write_check_names, OPTION_HAS_LABELS,
     "which rows a cheque writes. plain: the checking account. promote: also the savings account, with an "
     "unchanged balance, which makes this workload serializable under snapshot isolation. No effect with checks = 0"},
    {"rollback", OPTION_SHARE, FIELD(rollback), "0", 0, 0, NULL, 0,
     "share of the transactions that end with a rollback instead of a commit"},
};
static const struct option_table option_table = OPTION_TABLE(option_rows, struct smallbank_options);

static bool smallbank_check(const void *raw_options, struct text *error) {
    const struct smallbank_options *options = raw_options;
    int64_t weight = 0;
    for (int type = 0; type < TYPE_COUNT; type++) {
        weight += options->weights[type];
    }
    if (weight == 0) {
        text_add(error, "balances, deposits, transacts, amalgamates and checks are all 0. Set at least one above 0");
        return false;
    }

    if (options->hot_customers > options->customers) {
        text_add(error, "hot_customers = %" PRId64 " is more than customers = %" PRId64, options->hot_customers,
                 options->customers);
        return false;
    }
    return true;
}

static void smallbank_load(void *raw_state, const void *raw_options, struct store *store, struct stream *stream) {
    (void)stream;
    static const char *const names[] = {"savings", "checking"};
    struct smallbank_state *state = raw_state;
    state->options = *(const struct smallbank_options *)raw_options;
    const struct smallbank_options *options = &state->options;

    for (int i = 0; i < ACCOUNTS; i++) {
        state->tables[i] = store_add_table(store, names[i], PROGRAM_FIRST_KEY, options->customers,
                                           options->balance * UNIT, /* absent */ false);
        state->expected[i] = options->customers * options->balance * UNIT;
    }

    for (int type = 0; type < TYPE_COUNT; type++) {
        state->weight += (uint64_t)options->weights[type];
    }
    books_open(&state->books, (size_t)options->customers);
}

static void smallbank_unload(void *raw_state) { books_close(&((struct smallbank_state *)raw_state)->books); }

/* ---- Drawing ---- */

static uint32_t draw_customer(const struct smallbank_options *options, struct stream *stream) {
    bool hot = stream_chance(stream, options->hot_fraction);
    if (options->hot_customers == 0 || options->hot_customers == options->customers) {
        return (uint32_t)stream_below(stream, (uint64_t)options->customers);
    }
    if (hot) {
        return (uint32_t)stream_below(stream, (uint64_t)options->hot_customers);
    }

    uint64_t cold_customers = (uint64_t)(options->customers - options->hot_customers);
    return (uint32_t)((uint64_t)options->hot_customers + stream_below(stream, cold_customers));
}

/* Draws two different customers. If the second draw keeps hitting the first customer, takes the next customer by
 * number. */
static void draw_pair(const struct smallbank_options *options, struct stream *stream, uint32_t pair[2]) {
    pair[0] = draw_customer(options, stream);
    for (int i = 0; i < UNLUCKY_DRAWS_MAX; i++) {
        pair[1] = draw_customer(options, stream);
        if (pair[1] != pair[0]) {
            return;
        }
    }
    pair[1] = (pair[0] + 1) % (uint32_t)options->customers;
}

static uint8_t draw_type(const struct smallbank_state *state, struct stream *stream) {
    const int64_t *weights = state->options.weights;
    int64_t rest = (int64_t)(stream_unit(stream) * (double)state->weight);
    uint8_t type = 0;
    while (rest >= weights[type]) {
        rest -= weights[type];
        type++;
    }
    return type;
}

static void smallbank_draw(void *raw_state, const struct draw *draw, void *raw_arguments) {
    const struct smallbank_state *state = raw_state;
    const struct smallbank_options *options = &state->options;
    struct smallbank_arguments *arguments = raw_arguments;

    draw_pair(options, draw->stream, arguments->customer);
    int amount = (int)(1 + stream_below(draw->stream, AMOUNT_MAX));
    bool withdraws = stream_chance(draw->stream, 0.5);
    arguments->rollback = stream_chance(draw->stream, options->rollback);
    arguments->type = draw_type(state, draw->stream);

    bool is_withdrawal = arguments->type == TYPE_TRANSACT && withdraws;
    arguments->amount = (int16_t)(is_withdrawal ? -amount : amount);
}

/* ---- Running ---- */

static int64_t row_version(int64_t row) { return row & (UNIT - 1); }
static int64_t row_balance(int64_t row) { return (row - row_version(row)) / UNIT; }

static const struct script *script_of(const struct smallbank_state *state,
                                      const struct smallbank_arguments *arguments) {
    bool promote = arguments->type == TYPE_CHECK && state->options.write_check == WRITE_CHECK_PROMOTE;
    return &scripts[promote ? (int)SCRIPT_CHECK_PROMOTE : arguments->type];
}

static int64_t seen_total(const struct smallbank_registers *registers) {
    return row_balance(registers->seen[SAVINGS]) + row_balance(registers->seen[CHECKING]);
}

/* Returns the change of the packed row: the amount, plus 1 for the change counter. A row's value is its balance
 * times UNIT, plus the number of its changes. */
static int64_t row_gain(const struct smallbank_arguments *arguments, const struct smallbank_registers *registers,
                        const struct smallbank_statement *statement) {
    int64_t gain = 0;
    switch ((enum type)arguments->type) {
    case TYPE_BALANCE: break;
    case TYPE_DEPOSIT:
    case TYPE_TRANSACT: gain = arguments->amount; break;
    case TYPE_AMALGAMATE:
        if (statement->customer == 0) { /* the first customer gives all to the second */
            gain = -row_balance(registers->seen[statement->account]);
        } else {
            gain = seen_total(registers);
        }
        break;
    case TYPE_CHECK:
        /* With write_check = promote, the savings are written too, but keep their balance. */
        if (statement->account == CHECKING) {
            int penalty = seen_total(registers) < arguments->amount ? OVERDRAFT_PENALTY : 0;
            gain = -(arguments->amount + penalty);
        }
        break;
    case TYPE_COUNT: CHECK(false);
    }
    return gain * UNIT + 1;
}

/* Amalgamate overwrites the accounts that it empties. All other changes are increments. */
static void fill_step(const struct smallbank_state *state, const struct smallbank_arguments *arguments,
                      const struct smallbank_registers *registers, const struct smallbank_statement *statement,
                      struct step *step) {
    struct table *table = state->tables[statement->account];
    int64_t key = arguments->customer[statement->customer] + PROGRAM_FIRST_KEY;

    if (!statement->changes) {
        step_select(step, table, key, LOCKING_NONE);
    } else if (arguments->type == TYPE_AMALGAMATE && statement->customer == 0) {
        step_update(step, table, key, VALUE_SET,
                    registers->seen[statement->account] + row_gain(arguments, registers, statement));
    } else {
        step_update(step, table, key, VALUE_ADD, row_gain(arguments, registers, statement));
    }
}

static void smallbank_next(void *raw_state, const void *raw_arguments, void *raw_registers, const struct reply *reply,
                           struct step *step) {
    const struct smallbank_state *state = raw_state;
    const struct smallbank_arguments *arguments = raw_arguments;
    struct smallbank_registers *registers = raw_registers;
    const struct script *script = script_of(state, arguments);

    bool has_reply = registers->at > 0;
    if (has_reply) {
        if (reply->status == REPLY_ERROR) {
            step_end_rollback(step);
            return;
        }
        const struct smallbank_statement *previous = &script->statements[registers->at - 1];
        if (!previous->changes) {
            registers->seen[previous->account] = reply_value(reply);
        }
    }

    /* transact_savings has read the balance in its first statement, and refuses an overdraft. */
    bool is_about_to_transact = arguments->type == TYPE_TRANSACT && registers->at == 1;
    if (is_about_to_transact && row_balance(registers->seen[SAVINGS]) + arguments->amount < 0) {
        step_end_rollback(step);
        return;
    }
    if (registers->at == script->count) {
        step_end(step, arguments->rollback);
        return;
    }

    fill_step(state, arguments, registers, &script->statements[registers->at], step);
    registers->at++;
    step->last_lock = registers->at == script->count;
}

/* Counts the distinct rows of the remaining statements. */
static uint64_t smallbank_remaining(const void *raw_state, const void *raw_arguments, const void *raw_registers) {
    const struct smallbank_state *state = raw_state;
    const struct smallbank_arguments *arguments = raw_arguments;
    const struct script *script = script_of(state, arguments);
    const struct smallbank_registers *registers = raw_registers;

    unsigned rows = 0; /* one bit for each account of the two customers */
    for (int64_t i = registers->at; i < script->count; i++) {
        const struct smallbank_statement *statement = &script->statements[i];
        rows |= 1u << (statement->customer * ACCOUNTS + statement->account);
    }
    return (uint64_t)__builtin_popcount(rows);
}

static enum declaration smallbank_declares(const void *raw_state, const void *raw_arguments) {
    (void)raw_state;
    return ((const struct smallbank_arguments *)raw_arguments)->type == TYPE_BALANCE ? DECLARES_READ_ONLY
                                                                                     : DECLARES_NOTHING;
}

static size_t smallbank_type_count(const void *raw_options) {
    (void)raw_options;
    return TYPE_COUNT;
}

static const char *smallbank_type_name(const void *raw_options, size_t type) {
    (void)raw_options;
    return type_names[type];
}

static bool smallbank_is_drawn(const void *raw_options, size_t type, bool is_open) {
    (void)is_open;
    const struct smallbank_options *options = raw_options;
    return options->weights[type] > 0;
}

static size_t smallbank_type_of(const void *raw_state, const void *raw_arguments) {
    (void)raw_state;
    return ((const struct smallbank_arguments *)raw_arguments)->type;
}

static size_t smallbank_footprint(const void *raw_state, const void *raw_arguments, struct footprint_item *out,
                                  size_t capacity) {
    const struct smallbank_state *state = raw_state;
    const struct smallbank_arguments *arguments = raw_arguments;
    const struct script *script = script_of(state, arguments);

    struct footprint footprint = {.items = out, .capacity = capacity};
    for (int i = 0; i < script->count; i++) {
        const struct smallbank_statement *statement = &script->statements[i];
        footprint_add_row(&footprint, state->tables[statement->account],
                          arguments->customer[statement->customer] + PROGRAM_FIRST_KEY,
                          statement->changes ? FOOTPRINT_WRITE : FOOTPRINT_READ);
    }
    return footprint.count;
}

/* ---- Bookkeeping and audit ---- */

static void record_order(struct smallbank_state *state, const struct smallbank_arguments *arguments,
                         const struct smallbank_registers *registers) {
    uint32_t savings = (uint32_t)row_version(registers->seen[SAVINGS]);
    uint32_t checking = (uint32_t)row_version(registers->seen[CHECKING]);

    if (arguments->type == TYPE_BALANCE) {
        books_observe(&state->books, arguments->customer[0],
                      (struct observed){.savings = savings, .checking = checking});
    } else if (arguments->type == TYPE_AMALGAMATE || arguments->type == TYPE_CHECK) {
        bool writes_savings = script_of(state, arguments) != &scripts[TYPE_CHECK];
        struct judged judged = {
            .number = checking + 1, .from = writes_savings ? savings + 1 : savings, .before = savings + 1};
        books_judge(&state->books, arguments->customer[0], judged);
    }
}

static void smallbank_committed(void *raw_state, const void *raw_arguments, const void *raw_registers) {
    struct smallbank_state *state = raw_state;
    const struct smallbank_arguments *arguments = raw_arguments;
    const struct smallbank_registers *registers = raw_registers;
    const struct script *script = script_of(state, arguments);

    for (int i = 0; i < script->count; i++) {
        const struct smallbank_statement *statement = &script->statements[i];
        if (statement->changes) {
            state->expected[statement->account] += row_gain(arguments, registers, statement);
        }
    }
    record_order(state, arguments, registers);
}

static void smallbank_audit(const void *raw_state, const struct store *store, struct workload_audit *audit) {
    (void)store;
    const struct smallbank_state *state = raw_state;
    bool promote = state->options.write_check == WRITE_CHECK_PROMOTE;
    audit->verdict = AUDIT_OK;
    /* The weakest level that rules out a contradiction. Promoting the cheque's read to a write makes SI enough. */
    audit->level = promote ? LEVEL_SI : LEVEL_SER;

    if (state->books.contradictions > 0) {
        audit->verdict = AUDIT_BROKEN;
        text_add(&audit->message,
                 "%" PRIu64 " time%s a cheque and a balance query contradict each other: no serial order explains both",
                 state->books.contradictions, text_plural(state->books.contradictions));
    }

    int64_t savings_surplus = state->tables[SAVINGS]->committed_sum - state->expected[SAVINGS];
    int64_t checking_surplus = state->tables[CHECKING]->committed_sum - state->expected[CHECKING];
    if (savings_surplus != 0 || checking_surplus != 0) {
        audit_separate_finding(audit);
        text_add(&audit->message,
                 "the savings accounts hold %" PRId64 " more than was put into them, the checking accounts %" PRId64,
                 row_balance(savings_surplus), row_balance(checking_surplus));
        audit->verdict = AUDIT_BROKEN;
        audit->level = LEVEL_RR; /* the weakest level that keeps the sums right */
    }
}

const struct workload_ops workload_smallbank = {
    .name = "smallbank",
    .summary = "customers with savings and checking accounts: five kinds of short transactions",
    .options = &option_table,
    .state_size = sizeof(struct smallbank_state),
    .arguments_size = sizeof(struct smallbank_arguments),
    .registers_size = sizeof(struct smallbank_registers),
    .load = smallbank_load,
    .draw = smallbank_draw,
    .next = smallbank_next,
    .audit = smallbank_audit,
    .check = smallbank_check,
    .unload = smallbank_unload,
    .types = {.count = smallbank_type_count,
              .name = smallbank_type_name,
              .of = smallbank_type_of,
              .is_drawn = smallbank_is_drawn},
    .requests = {.marks_returning = true, .declares = smallbank_declares},
    .future = {.remaining = smallbank_remaining, .tells_last_lock = true},
    .footprint = {.list = smallbank_footprint},
    .events = {.committed = smallbank_committed},
};
