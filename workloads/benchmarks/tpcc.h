/* tpcc.h - the tables, options and transaction state of the workload tpcc. tpcc.c describes the workload.
 *
 * Each row of the specification is one row here, with one lock. Columns that change are packed into the row's value.
 * Constant columns are computed from the key. Columns that are never read are left out.
 * A customer's "place" is its index in the district when the customers are sorted by last name.
 *
 *   table            key                          value
 *   warehouse        warehouse                    W_YTD
 *   district         district                     D_NEXT_O_ID << 36 | D_YTD
 *   customer         district, place by name      C_BALANCE
 *   item             item                         none: prices are functions of the key
 *   stock            warehouse, item              S_ORDER_CNT << 32 | S_YTD; S_QUANTITY follows from key and S_YTD
 *   orders           district, order              C_ID's place + 1 << 16 | O_OL_CNT << 8 | O_CARRIER_ID
 *   customer_orders  district, customer, -order   O_ID: the index in which a customer's last order is found
 *   new_orders       district, order              none
 *   order_lines      district, order, line        OL_I_ID + 1 << 16 | OL_QUANTITY << 8 | whether OL_DELIVERY_D is set
 *   history          client, number             H_AMOUNT
 *
 * Initial ("loaded") orders and their 10 lines start with the value 0. Their customer, items and amounts are computed
 * from the key, and Delivery adds the carrier and the date. They have dense keys and take no memory until first use.
 * New orders have sparse keys above them. Amounts are whole dollars. */
#ifndef CCSIM_WORKLOADS_BENCHMARKS_TPCC_H
#define CCSIM_WORKLOADS_BENCHMARKS_TPCC_H

#include "workloads/program.h"

enum {
    TPCC_DISTRICTS = 10, /* per warehouse */
    TPCC_ITEMS = 100000,
    TPCC_CUSTOMERS = 3000, /* per district */
    TPCC_NAMES = 1000,
    TPCC_LINES_MAX = 15,
    TPCC_LINES_MIN = 5,
    TPCC_LOADED_LINES = 10,
    TPCC_LEVEL_ORDERS = 20, /* number of recent orders that Stock-Level examines */
    TPCC_SOLD_MAX = TPCC_LEVEL_ORDERS * TPCC_LINES_MAX,
    TPCC_DISTRICT_YTD = 30000,
    TPCC_BALANCE = -10,
    TPCC_STAGES_MAX = 11,
    TPCC_WAREHOUSES_MAX = 10000
};

enum { TPCC_ORDER_BITS = 27, TPCC_LINE_BITS = 4 };
#define TPCC_ORDER_END (INT64_C(1) << TPCC_ORDER_BITS)
#define TPCC_NEW       (INT64_C(1) << 60) /* keys of new orders and lines begin here */
#define TPCC_ORDER_ONE (INT64_C(1) << 36) /* adds 1 to D_NEXT_O_ID in a district's value */
#define TPCC_LINE_ONE  (INT64_C(1) << 32) /* adds 1 to S_ORDER_CNT in a stock value */
#define TPCC_QUANTITY  8                  /* bit offset of OL_QUANTITY and of O_OL_CNT */
#define TPCC_REST      16                 /* bit offset of a line's item and of an order's customer */
#define TPCC_BYTE      255

enum tpcc_access { TPCC_FOR_UPDATE, TPCC_READ_WRITE, TPCC_RETURNING };
enum tpcc_order { TPCC_ORDER_RANDOM, TPCC_ORDER_BY_KEY };
enum tpcc_type { TPCC_NEW_ORDER, TPCC_PAYMENT, TPCC_ORDER_STATUS, TPCC_DELIVERY, TPCC_STOCK_LEVEL, TPCC_TYPES };

struct tpcc_options {
    int64_t warehouses;
    double scale, payment, order_status, delivery, stock_level;
    int access, order;
    double by_name, remote_lines, remote_payments, rollback;
    int64_t keying_time_ns, think_time_ns;
};

/* Parameters of TPC-C's non-uniform distribution NURand (clause 2.1.6), shifted to the range 0 .. n-1. Its constant
 * A is one less than a power of two. */
struct nurand {
    uint64_t a, x, n, c;
};
uint64_t nurand_draw(const struct nurand *nurand, struct stream *stream);

struct tpcc_books { /* totals of the committed transactions, for the audit */
    uint64_t orders, lines, quantity, paid, deliveries;
    int64_t credited;
};

struct tpcc_state {
    struct tpcc_options options;
    struct table *warehouse, *district, *customer, *item, *stock, *orders, *customer_orders, *new_orders, *order_lines,
        *history;
    struct store *store;
    int64_t items, customers, names; /* `customers` is per district; each customer has one initial order */
    int64_t undelivered;             /* number of initial orders per district that start undelivered (the newest) */
    struct nurand draw_item, draw_customer, draw_name;
    uint16_t place_of_id[TPCC_CUSTOMERS]; /* maps C_ID - 1 to the customer's index in last-name order */
    /* The customer of each initial order, and the reverse map. Orders count from 0 here. Customers are indices in
     * last-name order. */
    uint16_t customer_of_order[TPCC_CUSTOMERS], order_of_customer[TPCC_CUSTOMERS];
    uint16_t first_of_name[TPCC_NAMES + 1]; /* for each last name: the index of its first customer */
    struct tpcc_books books;
};

struct tpcc_line {
    uint32_t item; /* from 0; state->items stands for an item that does not exist */
    uint16_t supplier;
    uint8_t quantity;
};

/* The drawn input of a transaction. Orders count from 1. Warehouses, districts, customers and items count from 0.
 * Districts are numbered across all warehouses, and customers in last-name order. */
struct tpcc_arguments {
    uint8_t type, line_count, carrier, threshold;
    bool by_name, fails; /* fails: the order's last item does not exist */
    uint16_t amount, warehouse;
    uint32_t district, customer_district;
    uint32_t customer; /* the customer's index in last-name order; with by_name: the number of a last name */
    int64_t history;   /* key of the history row that a Payment inserts */
    struct tpcc_line lines[TPCC_LINES_MAX];
};

struct tpcc_registers {
    int64_t seen;      /* the value read from the row that is written next */
    int64_t order;     /* number of the current order */
    int64_t credited;  /* total that this Delivery has added to customers' balances */
    uint32_t customer; /* the customer's place in the order of last names */
    uint8_t stage, at; /* at: the current line of a New-Order, or district of a Delivery */
    uint8_t deliveries;
    uint16_t sold_count, low; /* number of recently sold items: all, and those with low stock */
    struct step_extra extra;
    int64_t sold[TPCC_SOLD_MAX]; /* stock keys of the recently sold items */
};

/* The input and output of the five programs below. Each starts at stage 0 and fills `step`. tpcc_next handles failed
 * statements, so the programs never see one. */
struct tpcc_run {
    struct tpcc_state *state;
    const struct tpcc_arguments *arguments;
    struct tpcc_registers *registers;
    const struct reply *reply; /* not used at stage 0 */
    struct step *step;
};
void tpcc_new_order(const struct tpcc_run *run);
void tpcc_payment(const struct tpcc_run *run);
void tpcc_order_status(const struct tpcc_run *run);
void tpcc_delivery(const struct tpcc_run *run);
void tpcc_stock_level(const struct tpcc_run *run);

/* Lists the accesses of a Payment. Returns FOOTPRINT_UNKNOWN for the other types, whose accesses depend on their reads. */
size_t tpcc_footprint(const void *raw_state, const void *raw_arguments, struct footprint_item *out, size_t capacity);

void tpcc_draw_init(struct tpcc_state *state, struct stream *stream);
void tpcc_draw(void *raw_state, const struct draw *draw, void *raw_arguments);
void tpcc_audit(const void *raw_state, const struct store *store, struct workload_audit *audit);

/* ---- Keys ---- */

static inline int64_t tpcc_warehouse_key(int64_t warehouse) { return PROGRAM_FIRST_KEY + warehouse; }
static inline int64_t tpcc_district_key(int64_t district) { return PROGRAM_FIRST_KEY + district; }
static inline int64_t tpcc_item_key(int64_t item) { return PROGRAM_FIRST_KEY + item; }
static inline int64_t tpcc_customer_key(const struct tpcc_state *state, int64_t district, int64_t place) {
    return PROGRAM_FIRST_KEY + district * state->customers + place;
}
static inline int64_t tpcc_stock_key(const struct tpcc_state *state, int64_t warehouse, int64_t item) {
    return PROGRAM_FIRST_KEY + warehouse * state->items + item;
}
static inline bool tpcc_is_loaded(const struct tpcc_state *state, int64_t order) { return order <= state->customers; }
/* Returns an order's key in new_orders. The same formula serves initial and new orders. */
static inline int64_t tpcc_queue_key(int64_t district, int64_t order) { return district << TPCC_ORDER_BITS | order; }
static inline int64_t tpcc_order_key(const struct tpcc_state *state, int64_t district, int64_t order) {
    if (tpcc_is_loaded(state, order)) {
        return PROGRAM_FIRST_KEY + district * state->customers + order - 1;
    }
    return TPCC_NEW + tpcc_queue_key(district, order);
}
static inline int64_t tpcc_line_key(const struct tpcc_state *state, int64_t district, int64_t order, int64_t line) {
    if (tpcc_is_loaded(state, order)) {
        return PROGRAM_FIRST_KEY + (district * state->customers + order - 1) * TPCC_LOADED_LINES + line;
    }
    return TPCC_NEW + (tpcc_queue_key(district, order) << TPCC_LINE_BITS) + line;
}
static inline int64_t tpcc_last_line(const struct tpcc_state *state, int64_t order) {
    return tpcc_is_loaded(state, order) ? TPCC_LOADED_LINES - 1 : (1 << TPCC_LINE_BITS) - 1;
}
/* Returns a key of customer_orders. A customer's latest order has the lowest key. */
static inline int64_t tpcc_index_key(const struct tpcc_state *state, int64_t district, int64_t place, int64_t order) {
    return ((district * state->customers + place) << TPCC_ORDER_BITS) + (TPCC_ORDER_END - 1 - order);
}

/* ---- Columns computed from a key and a value ---- */

enum { TPCC_SALT_PRICE = 1, TPCC_SALT_QUANTITY, TPCC_SALT_ITEM, TPCC_SALT_AMOUNT };

/* Hashes a key to 0 .. n-1. Replaces a column that the specification fills with random values at load time. */
static inline int64_t tpcc_fixed(int64_t key, uint64_t salt, int64_t n) {
    return (int64_t)(random_mix((uint64_t)key ^ random_mix(salt)) % (uint64_t)n);
}
static inline int64_t tpcc_price(int64_t item) { return 1 + tpcc_fixed(item, TPCC_SALT_PRICE, 100); }

/* S_QUANTITY starts at 10 .. 100 and falls with each order. It gains 91 whenever it would drop below 10. So it can
 * be computed from S_YTD modulo 91. */
static inline int64_t tpcc_quantity(int64_t key, int64_t stock) {
    enum { QUANTITY_MIN = 10, REFILL = 91 };
    int64_t ytd = stock & (TPCC_LINE_ONE - 1);
    int64_t above_min = (tpcc_fixed(key, TPCC_SALT_QUANTITY, REFILL) - ytd) % REFILL;
    if (above_min < 0) {
        above_min += REFILL;
    }
    return QUANTITY_MIN + above_min;
}

static inline int64_t tpcc_next_order(int64_t district) { return district / TPCC_ORDER_ONE; }
static inline int64_t tpcc_district_ytd(int64_t district) { return district % TPCC_ORDER_ONE; }

int64_t tpcc_order_customer(const struct tpcc_state *state, int64_t order, int64_t value);
int64_t tpcc_line_item(const struct tpcc_state *state, int64_t key, int64_t value);
int64_t tpcc_line_amount(const struct tpcc_state *state, int64_t order, int64_t key, int64_t value);

#endif
