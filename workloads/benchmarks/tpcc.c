/* tpcc.c - TPC-C: a wholesale supplier with warehouses of ten districts each. Clause numbers refer to the
 * Transaction Processing Performance Council's Benchmark C, Standard Specification, Revision 5.11 (2010).
 *
 *   New-Order     takes a number from its district, inserts an order of 5 to 15 lines, and updates the stock
 *   Payment       updates a warehouse, a district and a customer
 *   Order-Status  reads a customer's last order
 *   Delivery      takes the oldest order of each district from the queue and bills it
 *   Stock-Level   reads the stock of recently sold items
 * Warehouse and district rows are hot. Payment writes both. New-Order reads the warehouse and writes the district.
 *
 * tpcc.h describes the tables. tpcc_draw.c draws the arguments. tpcc_order.c, tpcc_customer.c and tpcc_stock_level.c
 * contain the programs. tpcc_audit.c checks the invariants.
 *
 * Differs from the specification:
 *  - Constant columns and columns that are never read are not stored. Amounts are whole dollars.
 *  - Initial orders have 10 lines, and no entry in customer_orders.
 *  - All districts start with the same last names and the same assignment of orders to customers.
 *  - The table history has a key: the client and the transaction's number.
 *  - Delivery is not deferred. It is one transaction for all ten districts.
 *  - A type's keying time and think time both pass before the transaction.
 *  - Response times have no limits. Types are drawn independently, not from a shuffled deck. */
#include "workloads/benchmarks/tpcc.h"

#include <sys/param.h>

#include "sim/core/store/reason.h"

enum { UNDELIVERED_TENTHS = 3, ITEMS_MIN = 100, CUSTOMERS_MIN = 10 };
#define LINE_AMOUNT_MAX 9999
#define THINK_MEANS_MAX 10

static const char *const access_names[] = {OPTION_LABEL("for_update", "FOR UPDATE"),
                                           OPTION_LABEL("read_write", "read-modify-write"),
                                           OPTION_LABEL("returning", "UPDATE RETURNING"), NULL};
static const char *const order_names[] = {OPTION_LABEL("random", "a random lock order"),
                                          OPTION_LABEL("by_key", "a fixed lock order"), NULL};
static const char *const type_names[TPCC_TYPES] = {"new_order", "payment", "order_status", "delivery", "stock_level"};

#define FIELD(field) offsetof(struct tpcc_options, field)
static const struct option option_rows[] = {
    {"warehouses", OPTION_COUNT, FIELD(warehouses), "1", 1, TPCC_WAREHOUSES_MAX, NULL, 0,
     "number of warehouses, each with 10 districts. Clients are assigned to them round-robin"},
    {"scale", OPTION_SHARE, FIELD(scale), "100%", 0, 0, NULL, 0,
     "size of the tables, as a share of TPC-C's 100,000 items and 3,000 customers and orders per district. At "
     "least 100 items and 10 customers remain"},
    {"payment", OPTION_SHARE, FIELD(payment), "43%", 0, 0, NULL, 0,
     "share of Payment transactions. New-Order gets the share that the other four types leave"},
    {"order_status", OPTION_SHARE, FIELD(order_status), "4%", 0, 0, NULL, 0,
     "share of Order-Status transactions, which read a customer's last order"},
    {"delivery", OPTION_SHARE, FIELD(delivery), "4%", 0, 0, NULL, 0,
     "share of Delivery transactions, which deliver the oldest order of each district"},
    {"stock_level", OPTION_SHARE, FIELD(stock_level), "4%", 0, 0, NULL, 0,
     "share of Stock-Level transactions, which read the stock of recently sold items"},
    {"access", OPTION_CHOICE, FIELD(access), "for_update", 0, 0, access_names, OPTION_HAS_LABELS,
     "how a row is read before it is written. for_update: SELECT FOR UPDATE. read_write: plain SELECT, as in "
     "TPC-C's sample programs, so locks are upgraded. returning: one statement reads and writes"},
    {"order", OPTION_CHOICE, FIELD(order), "random", 0, 0, order_names, OPTION_HAS_LABELS,
     "order in which a New-Order processes its lines. random: unsorted. by_key: by the key of the stock row"},
    {"by_name", OPTION_SHARE, FIELD(by_name), "60%", 0, 0, NULL, 0,
     "share of the Payment and Order-Status transactions that look up the customer by last name. They read all "
     "customers with that name. No effect with payment = 0 and order_status = 0"},
    {"remote_lines", OPTION_SHARE, FIELD(remote_lines), "1%", 0, 0, NULL, 0,
     "share of order lines that another warehouse supplies, if there is one. No effect with warehouses = 1"},
    {"remote_payments", OPTION_SHARE, FIELD(remote_payments), "15%", 0, 0, NULL, 0,
     "share of payments by another warehouse's customer, if there is one. No effect with warehouses = 1. No effect with payment = 0"},
    {"rollback", OPTION_SHARE, FIELD(rollback), "1%", 0, 0, NULL, 0,
     "share of the New-Order transactions that roll back because their last item does not exist"},
    {"keying_time", OPTION_DURATION, FIELD(keying_time_ns), "0", 0, 1e6, NULL, 0,
     "time that a client spends on typing before a New-Order. The times of the other transaction types are in "
     "proportion to it. TPC-C specifies 18s, which gives 3s for Payment and 2s for the rest. No effect with an open "
     "system"},
    {"think_time", OPTION_DURATION, FIELD(think_time_ns), "0", 0, 1e6, NULL, 0,
     "mean think time before a New-Order, added to keying_time. The time is exponentially distributed, and at most "
     "ten times the mean. TPC-C specifies 12s, which gives 12s for Payment, 10s for Order-Status and 5s for the "
     "rest. No effect with an open system"},
};
static const struct option_table option_table = OPTION_TABLE(option_rows, struct tpcc_options);

static bool tpcc_check(const void *raw_options, struct text *error) {
    const struct tpcc_options *options = raw_options;
    double others = options->payment + options->order_status + options->delivery + options->stock_level;
    if (others > 1 + 1e-9) {
        text_add(error, "payment, order_status, delivery and stock_level are more than 100%% together");
        return false;
    }
    return true;
}

/* ---- The tables at the start ---- */

static int64_t scaled(double scale, int64_t full, int64_t min) {
    int64_t count = (int64_t)(scale * (double)full + 0.5);
    return MAX(count, min);
}

static struct table *add_table(struct store *store, const char *name, int64_t rows, int64_t value) {
    return store_add_table(store, name, PROGRAM_FIRST_KEY, rows, value, /* absent */ false);
}

static void add_tables(struct tpcc_state *state, struct store *store) {
    int64_t warehouses = state->options.warehouses;
    int64_t districts = warehouses * TPCC_DISTRICTS;
    int64_t customers = districts * state->customers;
    int64_t next_order = state->customers + 1; /* each customer of a district has one initial order */

    state->warehouse = add_table(store, "warehouse", warehouses, TPCC_DISTRICTS * TPCC_DISTRICT_YTD);
    /* A district's value packs its next order number above its year-to-date takings. */
    state->district = add_table(store, "district", districts, next_order * TPCC_ORDER_ONE + TPCC_DISTRICT_YTD);
    state->customer = add_table(store, "customer", customers, TPCC_BALANCE);
    state->item = add_table(store, "item", state->items, 0);
    state->stock = add_table(store, "stock", warehouses * state->items, 0);
    state->orders = add_table(store, "orders", customers, 0);
    state->customer_orders = add_table(store, "customer_orders", /* rows */ 0, /* value */ 0);
    state->new_orders = add_table(store, "new_orders", /* rows */ 0, /* value */ 0);
    state->order_lines = add_table(store, "order_lines", customers * TPCC_LOADED_LINES, 0);
    state->history = add_table(store, "history", /* rows */ 0, /* value */ 0);

    /* The latest orders of each district start as undelivered. */
    for (int64_t district = 0; district < districts; district++) {
        for (int64_t order = next_order - state->undelivered; order < next_order; order++) {
            store_set_initial(store, state->new_orders, tpcc_queue_key(district, order), 0, /* absent */ false);
        }
    }
}

static void tpcc_load(void *raw_state, const void *raw_options, struct store *store, struct stream *stream) {
    struct tpcc_state *state = raw_state;
    state->options = *(const struct tpcc_options *)raw_options;
    state->store = store;
    state->items = scaled(state->options.scale, TPCC_ITEMS, ITEMS_MIN);
    state->customers = scaled(state->options.scale, TPCC_CUSTOMERS, CUSTOMERS_MIN);
    state->names = scaled(state->options.scale, TPCC_NAMES, state->customers / 3);
    state->undelivered = state->customers * UNDELIVERED_TENTHS / 10;
    tpcc_draw_init(state, stream);
    add_tables(state, store);
}

/* Returns the order's customer, as an index in last-name order. A new order stores this index + 1. An initial order
 * stores 0, and its customer is looked up by the order's number. */
int64_t tpcc_order_customer(const struct tpcc_state *state, int64_t order, int64_t value) {
    int64_t place = (value >> TPCC_REST) - 1;
    CHECK(place < state->customers);
    if (place >= 0) {
        return place;
    }

    CHECK(tpcc_is_loaded(state, order));
    return state->customer_of_order[order - 1];
}

int64_t tpcc_line_item(const struct tpcc_state *state, int64_t key, int64_t value) {
    int64_t item = (value >> TPCC_REST) - 1;
    return item >= 0 ? item : tpcc_fixed(key, TPCC_SALT_ITEM, state->items);
}

/* Lines of initial orders have the amount 0 if they start as delivered, otherwise a random amount (clause 4.3.3.1). */
int64_t tpcc_line_amount(const struct tpcc_state *state, int64_t order, int64_t key, int64_t value) {
    if (!tpcc_is_loaded(state, order)) {
        int64_t item = (value >> TPCC_REST) - 1;
        int64_t quantity = (value >> TPCC_QUANTITY) & TPCC_BYTE;
        return tpcc_price(item) * quantity;
    }

    bool starts_delivered = order <= state->customers - state->undelivered;
    if (starts_delivered) {
        return 0;
    }
    return 1 + tpcc_fixed(key, TPCC_SALT_AMOUNT, LINE_AMOUNT_MAX);
}

/* ---- The programs ---- */

/* Returns keying time plus think time. The options apply to New-Order. The other types are scaled as in clause
 * 5.2.5.7. */
static int64_t tpcc_pause(const void *raw_state, const void *raw_arguments, struct stream *think) {
    static const int64_t keying[TPCC_TYPES] = {18, 3, 2, 2, 2};
    static const int64_t thinking[TPCC_TYPES] = {12, 12, 10, 5, 5};
    const struct tpcc_options *options = &((const struct tpcc_state *)raw_state)->options;
    enum tpcc_type type = ((const struct tpcc_arguments *)raw_arguments)->type;

    int64_t pause_ns = options->keying_time_ns * keying[type] / keying[TPCC_NEW_ORDER];
    if (options->think_time_ns > 0) {
        double units = stream_exponential(think);
        if (units > THINK_MEANS_MAX) {
            units = THINK_MEANS_MAX;
        }
        int64_t mean_ns = options->think_time_ns * thinking[type] / thinking[TPCC_NEW_ORDER];
        pause_ns += (int64_t)(units * (double)mean_ns + 0.5);
    }
    return pause_ns;
}

/* Two New-Orders can take the same order number if they read it without a lock. The second gets a duplicate key and
 * retries. */
static bool is_worth_a_retry(const struct tpcc_arguments *arguments, const struct reply *reply) {
    return arguments->type == TPCC_NEW_ORDER && reply->reason == REASON_DUPLICATE;
}

static void tpcc_next(void *raw_state, const void *raw_arguments, void *raw_registers, const struct reply *reply,
                      struct step *step) {
    static void (*const programs[TPCC_TYPES])(const struct tpcc_run *) = {
        tpcc_new_order, tpcc_payment, tpcc_order_status, tpcc_delivery, tpcc_stock_level};
    struct tpcc_run run = {
        .state = raw_state, .arguments = raw_arguments, .registers = raw_registers, .reply = reply, .step = step};
    if (reply != NULL && reply->status == REPLY_ERROR) {
        *step = (struct step){.kind = is_worth_a_retry(run.arguments, reply) ? STEP_RETRY : STEP_ROLLBACK};
    } else {
        programs[run.arguments->type](&run);
    }
}

/* Estimated rows left to access, by type and stage. tpcc_remaining adds the later lines of a New-Order and the later
 * districts of a Delivery. A row counts until it is written. The estimate assumes one customer per name, ten lines
 * per order, and a different item in each line. */
static const uint16_t rows_left[TPCC_TYPES][TPCC_STAGES_MAX] = {
    [TPCC_NEW_ORDER] = {9, 8, 7, 7, 6, 5, 4, 3, 2, 2, 1},
    [TPCC_PAYMENT] = {4, 3, 2, 2, 1},
    [TPCC_ORDER_STATUS] = {13, 12, 11, 10},
    [TPCC_DELIVERY] = {13, 13, 12, 12, 11, 1},
    [TPCC_STOCK_LEVEL] = {401, 400, 300, 200},
};
enum { ROWS_PER_LINE = 3, ROWS_PER_DELIVERY = 13 };

static uint64_t tpcc_remaining(const void *raw_state, const void *raw_arguments, const void *raw_registers) {
    (void)raw_state;
    const struct tpcc_arguments *arguments = raw_arguments;
    const struct tpcc_registers *registers = raw_registers;

    int64_t left = rows_left[arguments->type][registers->stage];
    if (arguments->type == TPCC_NEW_ORDER) {
        left += ROWS_PER_LINE * (arguments->line_count - 1 - registers->at);
    } else if (arguments->type == TPCC_DELIVERY) {
        left += ROWS_PER_DELIVERY * (TPCC_DISTRICTS - 1 - registers->at);
    }
    return (uint64_t)left;
}

/* A transaction writes a row twice only if it is a New-Order that orders the same item twice. */
static bool tpcc_writes_again(const void *raw_state, const void *raw_arguments, const void *raw_registers,
                              const struct table *table, int64_t key) {
    const struct tpcc_state *state = raw_state;
    const struct tpcc_arguments *arguments = raw_arguments;
    const struct tpcc_registers *registers = raw_registers;
    if (table != state->stock) {
        return false;
    }

    for (int i = registers->at + 1; i < arguments->line_count; i++) {
        if (tpcc_stock_key(state, arguments->lines[i].supplier, arguments->lines[i].item) == key) {
            return true;
        }
    }
    return false;
}

static enum declaration tpcc_declares(const void *raw_state, const void *raw_arguments) {
    (void)raw_state;
    enum tpcc_type type = ((const struct tpcc_arguments *)raw_arguments)->type;
    return type == TPCC_ORDER_STATUS || type == TPCC_STOCK_LEVEL ? DECLARES_READ_ONLY : DECLARES_NOTHING;
}

static size_t tpcc_type_count(const void *raw_options) {
    (void)raw_options;
    return TPCC_TYPES;
}

static const char *tpcc_type_name(const void *raw_options, size_t type) {
    (void)raw_options;
    return type_names[type];
}

static bool tpcc_is_drawn(const void *raw_options, size_t type, bool is_open) {
    (void)is_open;
    const struct tpcc_options *options = raw_options;
    double others = options->payment + options->order_status + options->delivery + options->stock_level;
    const double shares[TPCC_TYPES] = {1 - others, options->payment, options->order_status, options->delivery,
                                       options->stock_level};
    return shares[type] > 1e-12; /* the sum has a rounding error */
}

static size_t tpcc_type_of(const void *raw_state, const void *raw_arguments) {
    (void)raw_state;
    return ((const struct tpcc_arguments *)raw_arguments)->type;
}

static bool tpcc_has_footprints(const void *raw_options) {
    return ((const struct tpcc_options *)raw_options)->payment >= 1;
}

/* The arguments name all warehouses of a transaction. The table item is only read, so it needs no partition. */
static size_t tpcc_partition_keys(const void *raw_state, const void *raw_arguments, int64_t *keys) {
    static_assert(1 + TPCC_LINES_MAX <= PARTITION_KEYS_MAX, "each line may have its own warehouse");
    (void)raw_state;
    const struct tpcc_arguments *arguments = raw_arguments;

    size_t count = 0;
    keys[count++] = arguments->warehouse;
    if (arguments->type == TPCC_PAYMENT) {
        keys[count++] = arguments->customer_district / TPCC_DISTRICTS;
    } else if (arguments->type == TPCC_NEW_ORDER) {
        for (int i = 0; i < arguments->line_count; i++) {
            keys[count++] = arguments->lines[i].supplier;
        }
    }
    return count;
}

static void tpcc_committed(void *raw_state, const void *raw_arguments, const void *raw_registers) {
    struct tpcc_books *books = &((struct tpcc_state *)raw_state)->books;
    const struct tpcc_arguments *arguments = raw_arguments;
    const struct tpcc_registers *registers = raw_registers;

    switch ((enum tpcc_type)arguments->type) {
    case TPCC_NEW_ORDER:
        books->orders++;
        books->lines += arguments->line_count;
        for (int i = 0; i < arguments->line_count; i++) {
            books->quantity += arguments->lines[i].quantity;
        }
        break;
    case TPCC_PAYMENT:
        books->paid += arguments->amount;
        /* A district's value holds its takings (D_YTD) below TPCC_ORDER_ONE, and its next order number above. The
         * takings must not carry into that number. */
        CHECK_MSG(books->paid < TPCC_ORDER_ONE / 2, "a district's D_YTD has run out of room");
        break;
    case TPCC_DELIVERY:
        books->deliveries += registers->deliveries;
        books->credited += registers->credited;
        break;
    case TPCC_ORDER_STATUS:
    case TPCC_STOCK_LEVEL:
    case TPCC_TYPES: break;
    }
}

const struct workload_ops workload_tpcc = {
    .name = "tpcc",
    .summary = "orders, payments and deliveries of a wholesale supplier: TPC-C's five types of transaction",
    .options = &option_table,
    .state_size = sizeof(struct tpcc_state),
    .arguments_size = sizeof(struct tpcc_arguments),
    .registers_size = sizeof(struct tpcc_registers),
    .load = tpcc_load,
    .draw = tpcc_draw,
    .next = tpcc_next,
    .audit = tpcc_audit,
    .check = tpcc_check,
    .types = {.count = tpcc_type_count, .name = tpcc_type_name, .of = tpcc_type_of, .is_drawn = tpcc_is_drawn},
    .requests = {.marks_returning = true, .declares = tpcc_declares},
    .future = {.remaining = tpcc_remaining, .writes_again = tpcc_writes_again, .tells_last_lock = true},
    .footprint = {.list = tpcc_footprint, .is_known = tpcc_has_footprints, .partition_keys = tpcc_partition_keys},
    .events = {.pause = tpcc_pause, .committed = tpcc_committed},
};
