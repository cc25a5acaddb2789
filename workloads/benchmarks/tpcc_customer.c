/* tpcc_customer.c - Payment and Order-Status (clauses 2.5 and 2.6). Both look up a customer by number or by last
 * name. The statements have the same order as in the specification's sample programs. */
#include "workloads/benchmarks/tpcc.h"

/* A lookup by name scans all customers with that name, whose rows are adjacent. take_customer picks the middle one. */
static void read_customer(const struct tpcc_run *run, enum step_locking locking) {
    const struct tpcc_state *state = run->state;
    const struct tpcc_arguments *arguments = run->arguments;
    int64_t first = arguments->by_name ? state->first_of_name[arguments->customer] : (int64_t)arguments->customer;
    step_select(run->step, state->customer, tpcc_customer_key(state, arguments->customer_district, first), locking);
    if (arguments->by_name) {
        int64_t last = state->first_of_name[arguments->customer + 1] - 1;
        run->step->scan = true;
        run->step->last = tpcc_customer_key(state, arguments->customer_district, last);
    }
}

static void take_customer(const struct tpcc_run *run) {
    const struct reply *reply = run->reply;
    CHECK(reply->count > 0);
    const struct reply_row *row = &reply->rows[(reply->count - 1) / 2];
    run->registers->customer =
        (uint32_t)(row->key - tpcc_customer_key(run->state, run->arguments->customer_district, 0));
    run->registers->seen = row->value;
}

/* ---- Payment ----
 *
 *   stage      next step
 *   BEGIN      add the amount to the warehouse
 *   WAREHOUSE  add the amount to the district
 *   DISTRICT   read the customer. Skipped with access = returning if the lookup is by number
 *   CUSTOMER   write the balance read minus the amount (returning: subtract in one statement)
 *   PAID       insert a history row
 *   END        commit */
enum payment_stage { PAYMENT_BEGIN, PAYMENT_WAREHOUSE, PAYMENT_DISTRICT, PAYMENT_CUSTOMER, PAYMENT_PAID, PAYMENT_END };

static void pay(const struct tpcc_run *run, int64_t place) {
    const struct tpcc_arguments *arguments = run->arguments;
    int64_t key = tpcc_customer_key(run->state, arguments->customer_district, place);
    run->registers->stage = PAYMENT_PAID;
    if (run->state->options.access == TPCC_RETURNING) {
        step_update(run->step, run->state->customer, key, VALUE_ADD, -arguments->amount);
    } else {
        step_update(run->step, run->state->customer, key, VALUE_SET, run->registers->seen - arguments->amount);
    }
}

/* A stage is named after the statement whose reply has just arrived. */
void tpcc_payment(const struct tpcc_run *run) {
    const struct tpcc_arguments *arguments = run->arguments;
    const struct tpcc_state *state = run->state;
    struct tpcc_registers *registers = run->registers;
    int access = state->options.access;

    switch ((enum payment_stage)registers->stage) {
    case PAYMENT_BEGIN:
        registers->stage = PAYMENT_WAREHOUSE;
        step_update(run->step, state->warehouse, tpcc_warehouse_key(arguments->warehouse), VALUE_ADD,
                    arguments->amount);
        break;
    case PAYMENT_WAREHOUSE:
        registers->stage = PAYMENT_DISTRICT;
        step_update(run->step, state->district, tpcc_district_key(arguments->district), VALUE_ADD, arguments->amount);
        break;
    case PAYMENT_DISTRICT:
        if (access == TPCC_RETURNING && !arguments->by_name) {
            pay(run, arguments->customer);
        } else {
            registers->stage = PAYMENT_CUSTOMER;
            read_customer(run, access == TPCC_FOR_UPDATE ? LOCKING_UPDATE : LOCKING_NONE);
        }
        break;
    case PAYMENT_CUSTOMER:
        take_customer(run);
        pay(run, registers->customer);
        break;
    case PAYMENT_PAID:
        registers->stage = PAYMENT_END;
        /* An INSERT has the fields of an UPDATE, so fill it as one and change the kind. */
        step_update(run->step, state->history, arguments->history, VALUE_SET, arguments->amount);
        run->step->kind = STEP_INSERT;
        run->step->last_lock = true;
        break;
    case PAYMENT_END: step_end_commit(run->step); break;
    }
}

size_t tpcc_footprint(const void *raw_state, const void *raw_arguments, struct footprint_item *out, size_t capacity) {
    const struct tpcc_state *state = raw_state;
    const struct tpcc_arguments *arguments = raw_arguments;
    struct footprint footprint = {.items = out, .capacity = capacity};
    /* The other types learn some of their keys from the rows that they read. */
    if (arguments->type != TPCC_PAYMENT) {
        return FOOTPRINT_UNKNOWN;
    }

    footprint_add_row(&footprint, state->warehouse, tpcc_warehouse_key(arguments->warehouse), FOOTPRINT_WRITE);
    footprint_add_row(&footprint, state->district, tpcc_district_key(arguments->district), FOOTPRINT_WRITE);

    /* A district's customers are stored sorted by last name, and a place is an index in that order.
     * arguments->customer is such a place. With by_name, it is the number of a last name instead. */
    int64_t place = arguments->customer;
    if (arguments->by_name) {
        int64_t first = state->first_of_name[arguments->customer];
        int64_t last = state->first_of_name[arguments->customer + 1] - 1;
        bool locked = state->options.access == TPCC_FOR_UPDATE;
        place = (first + last) / 2; /* the middle customer with that name pays */
        footprint_add(&footprint,
                      (struct footprint_item){.table = state->customer,
                                              .key = tpcc_customer_key(state, arguments->customer_district, first),
                                              .last = tpcc_customer_key(state, arguments->customer_district, last),
                                              .use = locked ? FOOTPRINT_LOCK : FOOTPRINT_READ,
                                              .scan = true});
    }

    footprint_add_row(&footprint, state->customer, tpcc_customer_key(state, arguments->customer_district, place),
                      FOOTPRINT_WRITE);
    footprint_add_row(&footprint, state->history, arguments->history, FOOTPRINT_INSERT);
    return footprint.count;
}

/* ---- Order-Status ----
 *
 *   stage     next step
 *   BEGIN     read the customer
 *   CUSTOMER  look up the customer's latest order in customer_orders
 *   LAST      read that order, or the customer's initial order if none was found
 *   ORDER     read the order's lines
 *   LINES     commit */
enum status_stage { STATUS_BEGIN, STATUS_CUSTOMER, STATUS_LAST, STATUS_ORDER, STATUS_LINES };

static void find_last_order(const struct tpcc_run *run) {
    const struct tpcc_state *state = run->state;
    take_customer(run);
    run->registers->stage = STATUS_LAST;
    *run->step = (struct step){
        .kind = STEP_SELECT,
        .table = state->customer_orders,
        .first = tpcc_index_key(state, run->arguments->customer_district, run->registers->customer, TPCC_ORDER_END - 1),
        .last = tpcc_index_key(state, run->arguments->customer_district, run->registers->customer, 0),
        .scan = true,
        .limit = 1};
}

static void read_lines(const struct tpcc_run *run) {
    int64_t first = tpcc_line_key(run->state, run->arguments->customer_district, run->registers->order, 0);
    run->registers->stage = STATUS_LINES;
    *run->step = (struct step){.kind = STEP_SELECT,
                               .table = run->state->order_lines,
                               .first = first,
                               .last = first + tpcc_last_line(run->state, run->registers->order),
                               .scan = true,
                               .last_lock = true};
}

/* A stage is named after the statement whose reply has just arrived. */
void tpcc_order_status(const struct tpcc_run *run) {
    const struct tpcc_state *state = run->state;
    struct tpcc_registers *registers = run->registers;

    switch ((enum status_stage)registers->stage) {
    case STATUS_BEGIN:
        registers->stage = STATUS_CUSTOMER;
        read_customer(run, LOCKING_NONE);
        break;
    case STATUS_CUSTOMER: find_last_order(run); break;
    case STATUS_LAST:
        if (run->reply->count > 0) {
            registers->order = run->reply->rows[0].value;
        } else {
            /* The customer has only the initial order. The array counts orders from 0. */
            registers->order = 1 + state->order_of_customer[registers->customer];
        }
        registers->stage = STATUS_ORDER;
        step_select(run->step, state->orders,
                    tpcc_order_key(state, run->arguments->customer_district, registers->order), LOCKING_NONE);
        break;
    case STATUS_ORDER: read_lines(run); break;
    case STATUS_LINES: step_end_commit(run->step); break;
    }
}
