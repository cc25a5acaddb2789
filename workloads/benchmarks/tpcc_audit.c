/* tpcc_audit.c - checks the committed rows against the consistency conditions of clause 3.3.2 that apply to the
 * simulated columns, and against the totals of the committed transactions.
 *
 *   condition                                                number  level needed
 *   W_YTD = sum of D_YTD, per warehouse                      1       RC: both are one-statement increments
 *   D_NEXT_O_ID - 1 = highest order number, per district     2       RC: a number taken twice is a duplicate key
 *   order numbers have no gaps                               2       RC
 *   numbers in new_orders have no gaps up to the last order  3       RC: only one Delivery can delete an order
 *   the number of lines matches the orders                   4, 6    RC
 *   sum of W_YTD = sum of H_AMOUNT                           8, 9    RC
 *   sum of C_BALANCE = amounts delivered - sum of H_AMOUNT   10      RC; access = read_write: SI
 *   sums of S_YTD and S_ORDER_CNT match the orders                   RC; access = read_write: SI
 *
 * Balances and stock are read and then written, as in the specification's programs. If the read takes no lock, SI is
 * needed to prevent a write in between. Lost updates are counted in the stock only. */
#include "workloads/benchmarks/tpcc.h"

#include <sys/param.h>

static void begin_finding(struct workload_audit *audit, enum level level) {
    if (audit->verdict == AUDIT_BROKEN) {
        text_add(&audit->message, "; ");
        audit->level = MIN(audit->level, (int)level);
    } else {
        audit->verdict = AUDIT_BROKEN;
        audit->level = (int)level;
    }
}

static void check_equal(struct workload_audit *audit, enum level level, const char *what, int64_t actual,
                        int64_t expected) {
    if (actual != expected) {
        begin_finding(audit, level);
        text_add(&audit->message, "%s %" PRId64 " instead of %" PRId64, what, actual, expected);
    }
}

static int64_t committed_value(const struct tpcc_state *state, struct table *table, int64_t key) {
    return store_committed(state->store, table, key, store_record(state->store, table, key))->value;
}

/* ---- Warehouses and districts ---- */

static int64_t district_value(const struct tpcc_state *state, int64_t district) {
    return committed_value(state, state->district, tpcc_district_key(district));
}

/* Reports the first warehouse whose takings differ from those of its districts. */
static void audit_warehouses(const struct tpcc_state *state, struct workload_audit *audit) {
    bool has_reported = false;
    for (int64_t warehouse = 0; warehouse < state->options.warehouses; warehouse++) {
        int64_t ytd = committed_value(state, state->warehouse, tpcc_warehouse_key(warehouse));
        int64_t sum = 0;
        for (int64_t i = 0; i < TPCC_DISTRICTS; i++) {
            sum += tpcc_district_ytd(district_value(state, warehouse * TPCC_DISTRICTS + i));
        }

        if (ytd != sum && !has_reported) {
            has_reported = true;
            begin_finding(audit, LEVEL_RC);
            text_add(&audit->message, "warehouse %" PRId64 " took in %" PRId64 ", its districts %" PRId64 " together",
                     warehouse + 1, ytd, sum);
        }
    }
}

/* Returns the first key in key .. last that has a committed row, or INT64_MAX if there is none. */
static int64_t first_committed(const struct tpcc_state *state, struct table *table, int64_t key, int64_t last) {
    for (;;) {
        struct record *record = store_next(state->store, table, key, NULL, &key);
        if (record == table->end || key > last) {
            return INT64_MAX;
        }
        if (!store_committed(state->store, table, key, record)->absent) {
            return key;
        }
        key++;
    }
}

/* Whether the district's highest order number is next - 1. */
static bool last_order_precedes(const struct tpcc_state *state, int64_t district, int64_t next) {
    int64_t last = TPCC_NEW + tpcc_queue_key(district, 0);
    if (!tpcc_is_loaded(state, next - 1)) {
        last += next - 1;
        if (first_committed(state, state->orders, last, last) != last) {
            return false;
        }
    }

    int64_t district_end = TPCC_NEW + tpcc_queue_key(district + 1, 0) - 1;
    return first_committed(state, state->orders, last + 1, district_end) == INT64_MAX;
}

/* Counts the order numbers from the district's oldest undelivered order up to next - 1. */
static int64_t queue_span(const struct tpcc_state *state, int64_t district, int64_t next) {
    int64_t base = tpcc_queue_key(district, 0);
    int64_t oldest_key = first_committed(state, state->new_orders, base, base + TPCC_ORDER_END - 1);
    if (oldest_key == INT64_MAX) {
        return 0;
    }
    return next - (oldest_key - base);
}

/* Checks that the order numbers have no gaps. They are unique, so it is enough to compare their count with the
 * highest number. */
static void audit_numbers(const struct tpcc_state *state, struct workload_audit *audit) {
    int64_t orders = 0, queued = 0;
    bool has_reported = false;
    for (int64_t i = 0; i < state->options.warehouses * TPCC_DISTRICTS; i++) {
        int64_t next = tpcc_next_order(district_value(state, i));
        orders += next - 1; /* order numbers start at 1 */
        queued += queue_span(state, i, next);
        if (!last_order_precedes(state, i, next) && !has_reported) {
            has_reported = true;
            begin_finding(audit, LEVEL_RC);
            text_add(&audit->message,
                     "the next order of district %" PRId64 " of warehouse %" PRId64 " is %" PRId64
                     ", which does not follow its last order",
                     i % TPCC_DISTRICTS + 1, i / TPCC_DISTRICTS + 1, next);
        }
    }

    if (state->orders->committed_rows != orders) {
        begin_finding(audit, LEVEL_RC);
        text_add(&audit->message, "the number of orders is %" PRId64 " where the districts count %" PRId64,
                 state->orders->committed_rows, orders);
    }
    if (state->new_orders->committed_rows != queued) {
        begin_finding(audit, LEVEL_RC);
        text_add(&audit->message, "%" PRId64 " orders await delivery, but their numbers span %" PRId64,
                 state->new_orders->committed_rows, queued);
    }
}

/* ---- Table sums, compared with the totals of the committed transactions ---- */

static void audit_rows(const struct tpcc_state *state, struct workload_audit *audit) {
    const struct tpcc_books *books = &state->books;
    int64_t districts = state->options.warehouses * TPCC_DISTRICTS;
    int64_t loaded = districts * state->customers;

    check_equal(audit, LEVEL_RC, "the number of orders is", state->orders->committed_rows,
                loaded + (int64_t)books->orders);
    check_equal(audit, LEVEL_RC, "the number of order lines is", state->order_lines->committed_rows,
                loaded * TPCC_LOADED_LINES + (int64_t)books->lines);
    check_equal(audit, LEVEL_RC, "the number of undelivered orders is", state->new_orders->committed_rows,
                districts * state->undelivered + (int64_t)books->orders - (int64_t)books->deliveries);

    check_equal(audit, LEVEL_RC, "history adds up to", state->history->committed_sum, (int64_t)books->paid);
    check_equal(audit, LEVEL_RC, "the warehouses took in", state->warehouse->committed_sum,
                districts * TPCC_DISTRICT_YTD + (int64_t)books->paid);
}

static void audit_stock(const struct tpcc_state *state, enum level level, struct workload_audit *audit) {
    int64_t expected = (int64_t)(state->books.lines * TPCC_LINE_ONE + state->books.quantity);
    int64_t missing = expected - state->stock->committed_sum;
    audit->lost_updates_known = true;
    audit->lost_updates = missing > 0 ? (uint64_t)(missing / TPCC_LINE_ONE) : 0;

    if (missing != 0) {
        begin_finding(audit, level);
        text_add(&audit->message,
                 "the stock records %" PRId64 " orders of %" PRId64 " pieces instead of %" PRId64 " of %" PRId64,
                 state->stock->committed_sum / TPCC_LINE_ONE, state->stock->committed_sum % TPCC_LINE_ONE,
                 expected / TPCC_LINE_ONE, expected % TPCC_LINE_ONE);
    }
}

void tpcc_audit(const void *raw_state, const struct store *store, struct workload_audit *audit) {
    const struct tpcc_state *state = raw_state;
    const struct tpcc_books *books = &state->books;
    enum level level = state->options.access == TPCC_READ_WRITE ? LEVEL_SI : LEVEL_RC;
    CHECK(store == state->store);
    audit->verdict = AUDIT_OK;
    audit->level = (int)level;

    audit_warehouses(state, audit);
    audit_numbers(state, audit);
    audit_rows(state, audit);

    int64_t customers = state->options.warehouses * TPCC_DISTRICTS * state->customers;
    check_equal(audit, level, "the customers' balances add up to", state->customer->committed_sum,
                customers * TPCC_BALANCE + books->credited - (int64_t)books->paid);
    audit_stock(state, level, audit);
}
