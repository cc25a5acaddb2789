/* tpcc_draw.c - draws the initial data and the arguments of the five transaction types.
 *
 * The type is drawn first, from one random number. The later draws depend on the type, but no share changes their
 * number. NURand (clause 2.1.6) ORs a small random number into a large one, which makes some results more popular.
 * Its constant A shrinks in proportion to the option `scale`. */
#include "workloads/benchmarks/tpcc.h"

enum { ITEM_A = 8191, CUSTOMER_A = 1023, NAME_A = 255 }; /* NURand's constant A at full scale */
enum { QUANTITY_MAX = 10, PAYMENT_MAX = 5000, CARRIERS = 10, THRESHOLD_MIN = 10, THRESHOLD_MAX = 20 };
/* A history key holds the transaction's number in its low bits, then the resends, and then the terminal. */
enum { HISTORY_NUMBER_BITS = 33, HISTORY_RESEND_BITS = 7 };

static inline uint64_t draw_between(struct stream *stream, uint64_t min, uint64_t max) {
    return min + stream_below(stream, max - min + 1);
}

uint64_t nurand_draw(const struct nurand *nurand, struct stream *stream) {
    uint64_t small = stream_below(stream, nurand->a + 1);
    uint64_t large = nurand->x + stream_below(stream, nurand->n);
    return ((small | large) + nurand->c) % nurand->n;
}

/* ---- Once, at the start ---- */

/* Scales NURand's constant A to a range of n: returns the largest 2^k - 1 with A / n <= a_full / n_full, but at
 * least 1. */
static uint64_t scaled(uint64_t a_full, int64_t n, int64_t n_full) {
    uint64_t a = a_full;
    while (a > 1 && a * (uint64_t)n_full > a_full * (uint64_t)n) {
        a /= 2;
    }
    return a;
}

static struct nurand nurand_of(uint64_t a, uint64_t x, int64_t n, int64_t n_full, struct stream *stream) {
    struct nurand nurand = {.a = scaled(a, n, n_full), .x = x, .n = (uint64_t)n};
    nurand.c = stream_below(stream, nurand.a + 1);
    return nurand;
}

static void shuffle(uint16_t *numbers, int64_t count, struct stream *stream) {
    for (int64_t i = 0; i < count; i++) {
        uint64_t j = stream_below(stream, (uint64_t)i + 1);
        numbers[i] = numbers[j];
        numbers[j] = (uint16_t)i;
    }
}

/* Clause 2.1.6.1: NURand's constant C for last names must differ between load and run by 65 to 119, but not by 96 or
 * 112. */
static bool is_far(uint64_t one, uint64_t other) {
    uint64_t delta = one > other ? one - other : other - one;
    return delta >= 65 && delta <= 119 && delta != 96 && delta != 112;
}

static void draw_constants(struct tpcc_state *state, struct stream *stream) {
    state->draw_item = nurand_of(ITEM_A, 1, state->items, TPCC_ITEMS, stream);
    state->draw_customer = nurand_of(CUSTOMER_A, 1, state->customers, TPCC_CUSTOMERS, stream);
    state->draw_name = nurand_of(NAME_A, 0, state->names, TPCC_NAMES, stream);
}

/* Gives each last name to one customer, and random names to the remaining customers (clause 4.3.3.1). Then sorts the
 * customers by name. Customers with the same name are in random order. */
static void give_names(struct tpcc_state *state, struct stream *stream) {
    uint16_t name_of_id[TPCC_CUSTOMERS] = {0};
    uint16_t count_of_name[TPCC_NAMES] = {0};
    for (int64_t id = 0; id < state->customers; id++) {
        uint16_t name = (uint16_t)id;
        if (id >= state->names) {
            name = (uint16_t)nurand_draw(&state->draw_name, stream);
        }
        name_of_id[id] = name;
        count_of_name[name]++;
    }

    /* A counting sort: the customers with one name get the places from first_of_name[name] on. */
    for (int64_t name = 0; name < state->names; name++) {
        state->first_of_name[name + 1] = (uint16_t)(state->first_of_name[name] + count_of_name[name]);
    }

    uint16_t shuffled_ids[TPCC_CUSTOMERS] = {0};
    uint16_t placed[TPCC_NAMES] = {0};
    shuffle(shuffled_ids, state->customers, stream);
    for (int64_t i = 0; i < state->customers; i++) {
        uint16_t id = shuffled_ids[i];
        uint16_t name = name_of_id[id];
        state->place_of_id[id] = (uint16_t)(state->first_of_name[name] + placed[name]);
        placed[name]++;
    }
}

/* Gives the run another constant C for last names than the load had. A scaled-down range keeps its constant. */
static void redraw_name_constant(struct nurand *names, struct stream *stream) {
    if (names->a != NAME_A) {
        return;
    }

    uint64_t of_load = names->c;
    do {
        names->c = stream_below(stream, names->a + 1);
    } while (!is_far(names->c, of_load));
}

void tpcc_draw_init(struct tpcc_state *state, struct stream *stream) {
    draw_constants(state, stream);
    give_names(state, stream);
    redraw_name_constant(&state->draw_name, stream);

    shuffle(state->customer_of_order, state->customers, stream);
    for (int64_t i = 0; i < state->customers; i++) {
        state->order_of_customer[state->customer_of_order[i]] = (uint16_t)i;
    }
}

/* ---- For each transaction ---- */

static enum tpcc_type draw_type(const struct tpcc_options *options, struct stream *stream) {
    double at = stream_unit(stream);
    const double shares[] = {options->payment, options->order_status, options->delivery, options->stock_level};
    for (int i = 0; i < TPCC_TYPES - 1; i++) {
        if (at < shares[i]) {
            return (enum tpcc_type)(TPCC_PAYMENT + i);
        }
        at -= shares[i];
    }
    return TPCC_NEW_ORDER;
}

/* In a closed system each client has a fixed warehouse, and for Stock-Level also a fixed district. In all other
 * cases they are drawn. */
static void draw_home(const struct tpcc_state *state, const struct draw *draw, struct tpcc_arguments *arguments) {
    uint64_t warehouses = (uint64_t)state->options.warehouses;
    uint64_t warehouse = stream_below(draw->stream, warehouses);
    uint64_t district = stream_below(draw->stream, TPCC_DISTRICTS);

    if (draw->terminal > 0) {
        warehouse = (draw->terminal - 1) % warehouses;
        if (arguments->type == TPCC_STOCK_LEVEL) {
            district = (draw->terminal - 1) / warehouses % TPCC_DISTRICTS;
        }
    }

    arguments->warehouse = (uint16_t)warehouse;
    arguments->district = (uint32_t)(warehouse * TPCC_DISTRICTS + district);
}

/* Returns another warehouse with probability `remote`, if there is one. Otherwise returns the home warehouse. */
static uint64_t draw_warehouse(const struct tpcc_state *state, const struct tpcc_arguments *arguments, double remote,
                               struct stream *stream) {
    uint64_t warehouses = (uint64_t)state->options.warehouses;
    bool is_remote = stream_chance(stream, remote);
    if (warehouses == 1) {
        return arguments->warehouse;
    }

    uint64_t distance = draw_between(stream, 1, warehouses - 1);
    if (!is_remote) {
        return arguments->warehouse;
    }
    return (arguments->warehouse + distance) % warehouses;
}

static uint32_t draw_customer_place(const struct tpcc_state *state, struct stream *stream) {
    return state->place_of_id[nurand_draw(&state->draw_customer, stream)];
}

static void draw_customer(const struct tpcc_state *state, struct stream *stream, struct tpcc_arguments *arguments) {
    uint32_t place = draw_customer_place(state, stream);
    uint32_t name = (uint32_t)nurand_draw(&state->draw_name, stream);
    arguments->by_name = stream_chance(stream, state->options.by_name);
    arguments->customer = arguments->by_name ? name : place;
}

static inline bool sorts_after(const struct tpcc_line *line, const struct tpcc_line *other) {
    if (line->supplier != other->supplier) {
        return line->supplier > other->supplier;
    }
    return line->item > other->item;
}

static void sort_lines(struct tpcc_line *lines, int count) {
    for (int i = 1; i < count; i++) {
        struct tpcc_line line = lines[i];
        int j = i;
        for (; j > 0 && sorts_after(&lines[j - 1], &line); j--) {
            lines[j] = lines[j - 1];
        }
        lines[j] = line;
    }
}

static void draw_new_order(const struct tpcc_state *state, struct stream *stream, struct tpcc_arguments *arguments) {
    arguments->customer = draw_customer_place(state, stream);
    arguments->fails = stream_chance(stream, state->options.rollback);
    arguments->line_count = (uint8_t)draw_between(stream, TPCC_LINES_MIN, TPCC_LINES_MAX);

    for (int i = 0; i < arguments->line_count; i++) {
        struct tpcc_line *line = &arguments->lines[i];
        line->item = (uint32_t)nurand_draw(&state->draw_item, stream);
        line->supplier = (uint16_t)draw_warehouse(state, arguments, state->options.remote_lines, stream);
        line->quantity = (uint8_t)draw_between(stream, 1, QUANTITY_MAX);
        store_prefetch(state->stock, tpcc_stock_key(state, line->supplier, line->item));
    }

    /* In an order that fails, the last line names an item that does not exist. That line stays last. */
    int valid_lines = arguments->line_count;
    if (arguments->fails) {
        valid_lines--;
        arguments->lines[valid_lines].item = (uint32_t)state->items;
    }
    if (state->options.order == TPCC_ORDER_BY_KEY) {
        sort_lines(arguments->lines, valid_lines);
    }
}

static void draw_payment(const struct tpcc_state *state, const struct draw *draw, struct tpcc_arguments *arguments) {
    struct stream *stream = draw->stream;
    draw_customer(state, stream, arguments);
    arguments->amount = (uint16_t)draw_between(stream, 1, PAYMENT_MAX);

    uint64_t warehouse = draw_warehouse(state, arguments, state->options.remote_payments, stream);
    uint64_t district = stream_below(stream, TPCC_DISTRICTS);
    arguments->customer_district =
        warehouse == arguments->warehouse ? arguments->district : (uint32_t)(warehouse * TPCC_DISTRICTS + district);

    /* Each send of a request adds a row of its own. */
    uint64_t sender = draw->terminal << HISTORY_RESEND_BITS | draw->resends;
    arguments->history = (int64_t)(sender << HISTORY_NUMBER_BITS | draw->number);
}

void tpcc_draw(void *raw_state, const struct draw *draw, void *raw_arguments) {
    const struct tpcc_state *state = raw_state;
    struct tpcc_arguments *arguments = raw_arguments;
    arguments->type = (uint8_t)draw_type(&state->options, draw->stream);
    draw_home(state, draw, arguments);
    arguments->customer_district = arguments->district;

    switch ((enum tpcc_type)arguments->type) {
    case TPCC_NEW_ORDER: draw_new_order(state, draw->stream, arguments); break;
    case TPCC_PAYMENT: draw_payment(state, draw, arguments); break;
    case TPCC_ORDER_STATUS: draw_customer(state, draw->stream, arguments); break;
    case TPCC_DELIVERY: arguments->carrier = (uint8_t)draw_between(draw->stream, 1, CARRIERS); break;
    case TPCC_STOCK_LEVEL:
        arguments->threshold = (uint8_t)draw_between(draw->stream, THRESHOLD_MIN, THRESHOLD_MAX);
        break;
    case TPCC_TYPES: break;
    }
}
