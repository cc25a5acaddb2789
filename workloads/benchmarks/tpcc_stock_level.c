/* tpcc_stock_level.c - Stock-Level (clause 2.8): counts the items of a district's last 20 orders whose stock is
 * below a threshold. The specification joins lines and stock in one statement. This program reads the lines first,
 * then the stock.
 *
 *   stage     next step
 *   BEGIN     read the district's next order number
 *   DISTRICT  read the lines of the initial orders among the last 20, if any
 *   OLD       read the lines of the new orders among the last 20, if any
 *   LINES     read the stock of all their items in one statement, or commit if there are no lines
 *   READ      commit */
#include "workloads/benchmarks/tpcc.h"

#include <sys/param.h>

enum stock_stage { STOCK_BEGIN, STOCK_DISTRICT, STOCK_OLD, STOCK_LINES, STOCK_READ };

static int64_t first_order(const struct tpcc_registers *registers) {
    return registers->order > TPCC_LEVEL_ORDERS ? registers->order - TPCC_LEVEL_ORDERS : 1;
}

/* Scans the lines of the orders first .. last. The range must not mix initial and new orders, whose keys are far
 * apart. */
static void read_lines(const struct tpcc_run *run, int64_t first, int64_t last) {
    *run->step = (struct step){.kind = STEP_SELECT,
                               .table = run->state->order_lines,
                               .first = tpcc_line_key(run->state, run->arguments->district, first, 0),
                               .last = tpcc_line_key(run->state, run->arguments->district, last, 0) +
                                       tpcc_last_line(run->state, last),
                               .scan = true};
}

static void read_new_lines(const struct tpcc_run *run) {
    int64_t first = first_order(run->registers);
    int64_t first_new = run->state->customers + 1;
    run->registers->stage = STOCK_LINES;
    read_lines(run, MAX(first, first_new), run->registers->order - 1);
}

static void read_old_lines(const struct tpcc_run *run) {
    run->registers->order = tpcc_next_order(reply_value(run->reply));
    int64_t first = first_order(run->registers);
    int64_t last = run->registers->order - 1;
    int64_t last_loaded = run->state->customers;

    if (first > last_loaded) {
        read_new_lines(run);
    } else if (last > last_loaded) {
        run->registers->stage = STOCK_OLD;
        read_lines(run, first, last_loaded);
    } else {
        run->registers->stage = STOCK_LINES;
        read_lines(run, first, last);
    }
}

static void note_sold(const struct tpcc_run *run) {
    struct tpcc_registers *registers = run->registers;
    for (int64_t i = 0; i < run->reply->count; i++) {
        const struct reply_row *row = &run->reply->rows[i];
        int64_t item = tpcc_line_item(run->state, row->key, row->value);
        CHECK(registers->sold_count < TPCC_SOLD_MAX);
        registers->sold[registers->sold_count++] = tpcc_stock_key(run->state, run->arguments->warehouse, item);
    }
}

/* Sorts the keys of the sold items, and removes duplicates. A bit for each item is much faster than comparisons. */
static void sort_sold(const struct tpcc_run *run) {
    struct tpcc_registers *registers = run->registers;
    int64_t first_key = tpcc_stock_key(run->state, run->arguments->warehouse, /*item=*/0);
    uint64_t is_sold[TPCC_ITEMS / 64 + 1] = {0};
    for (int i = 0; i < registers->sold_count; i++) {
        int64_t item = registers->sold[i] - first_key;
        is_sold[item / 64] |= UINT64_C(1) << item % 64;
    }

    registers->sold_count = 0;
    for (int64_t word = 0; word <= run->state->items / 64; word++) {
        for (uint64_t bits = is_sold[word]; bits != 0; bits &= bits - 1) {
            registers->sold[registers->sold_count++] = first_key + word * 64 + __builtin_ctzll(bits);
        }
    }
}

static void read_stock(const struct tpcc_run *run) {
    struct tpcc_registers *registers = run->registers;
    sort_sold(run);
    if (registers->sold_count == 0) {
        step_end_commit(run->step);
        return;
    }

    registers->stage = STOCK_READ;
    registers->extra = (struct step_extra){.keys = registers->sold, .key_count = registers->sold_count};
    step_select(run->step, run->state->stock, registers->sold[0], LOCKING_NONE);
    run->step->extra = &registers->extra;
    run->step->last_lock = true;
}

static void count_low(const struct tpcc_run *run) {
    for (int64_t i = 0; i < run->reply->count; i++) {
        const struct reply_row *row = &run->reply->rows[i];
        if (tpcc_quantity(row->key, row->value) < run->arguments->threshold) {
            run->registers->low++;
        }
    }
    step_end_commit(run->step);
}

void tpcc_stock_level(const struct tpcc_run *run) {
    struct tpcc_registers *registers = run->registers;
    switch ((enum stock_stage)registers->stage) {
    case STOCK_BEGIN:
        registers->stage = STOCK_DISTRICT;
        step_select(run->step, run->state->district, tpcc_district_key(run->arguments->district), LOCKING_NONE);
        break;
    case STOCK_DISTRICT: read_old_lines(run); break;
    case STOCK_OLD:
        note_sold(run);
        read_new_lines(run);
        break;
    case STOCK_LINES:
        note_sold(run);
        read_stock(run);
        break;
    case STOCK_READ: count_low(run); break;
    }
}
