/* judge_view.c - decides view-serializability of the committed projection by an exhaustive search over the serial
 * orders.
 *
 * In an equivalent serial order, every read sees the same writer (or the initial row) as in the schedule, every row
 * has the same last write, and every scan finds the same rows. A transaction can run next if each row that it reads
 * has the required last writer. A read after the transaction's own write must see that write in the schedule too, or
 * no order exists. */
#include <string.h>

#include "sim/schedules/judge/judge_private.h"

/* Before the transaction runs, the last writer of `row` must be the writer of `seen`. For scans, see fits(). */
struct need {
    uint32_t row, seen, predicate;
};
struct result {
    uint32_t row, write;
};
struct view_member {
    VECTOR(struct need) needs;
    VECTOR(struct result) results; /* the transaction's last write of each row */
};

struct view_search {
    const struct operations *history;
    struct view_member members[JUDGE_VIEW_MAX];
    uint32_t *member_of; /* for each life: its index in `members`, or OPERATIONS_NONE */
    size_t count;
    uint32_t *now;  /* for each row: the latest write, in the schedule (collect) or in the serial order (place) */
    uint32_t *last; /* for each row: the last write in the whole schedule */
    uint32_t *own;  /* for each touch: the transaction's last write so far */
    bool possible;
};

static void add_need(struct view_search *view, uint32_t member, struct need wanted) {
    struct view_member *of = &view->members[member];
    if (of->needs.count > 0 && memcmp(&of->needs.items[of->needs.count - 1], &wanted, sizeof wanted) == 0) {
        return;
    }
    vector_push(&of->needs, wanted);
}

static bool same_writer(const struct operations *history, uint32_t a, uint32_t b) {
    if (a == OPERATIONS_NONE || b == OPERATIONS_NONE) {
        return a == b;
    }
    return history->ops[a].life == history->ops[b].life;
}

static void collect_read(struct view_search *view, const struct operation *op, uint32_t member) {
    uint32_t own = view->own[op->touch];
    uint32_t seen = view->now[op->row];
    if (own != OPERATIONS_NONE) {
        view->possible = view->possible && same_writer(view->history, own, seen);
    } else {
        add_need(view, member, (struct need){.row = op->row, .seen = seen, .predicate = SCHEDULE_NONE});
    }
}

/* Whether seeing the write `offered` is equivalent to seeing `wanted`. For a scan, both must match or both must not.
 * The read of a matching row is checked separately. */
static bool fits(const struct view_search *view, uint32_t row, uint32_t predicate, uint32_t wanted, uint32_t offered) {
    const struct operations *history = view->history;
    if (predicate == SCHEDULE_NONE || wanted == offered) {
        return same_writer(history, wanted, offered);
    }

    bool wanted_matches =
        operations_match(history, predicate, row, operations_image_of(history, row, wanted)) != OPERATIONS_NO;
    bool offered_matches =
        operations_match(history, predicate, row, operations_image_of(history, row, offered)) != OPERATIONS_NO;
    return wanted_matches == offered_matches;
}

/* own[row] is the scanning transaction's last write of the row. */
static void collect_scan(struct view_search *view, const struct operation *op, uint32_t member, const uint32_t *own) {
    for (uint32_t row = 0; row < view->history->schedule->row_count; row++) {
        if (own[row] != OPERATIONS_NONE) {
            view->possible = view->possible && fits(view, row, op->predicate, view->now[row], own[row]);
        } else {
            add_need(view, member, (struct need){.row = row, .seen = view->now[row], .predicate = op->predicate});
        }
    }
}

static void clear_writes(uint32_t *writes, size_t count) {
    for (size_t i = 0; i < count; i++) {
        writes[i] = OPERATIONS_NONE;
    }
}

/* Finds what each transaction must read, and what it leaves behind. */
static void collect(struct view_search *view) {
    const struct operations *history = view->history;
    size_t rows = history->schedule->row_count;
    /* For each member and row: its last write so far. */
    uint32_t *member_writes = mem_new(rows * view->count, sizeof *member_writes);
    clear_writes(member_writes, rows * view->count);

    for (uint32_t i = 0; i < history->op_count; i++) {
        const struct operation *op = &history->ops[i];
        uint32_t member = view->member_of[op->life];
        if (!operations_counts(history, op)) {
            continue;
        }
        if (op->kind == OPERATION_READ) {
            collect_read(view, op, member);
        } else if (op->kind == OPERATION_WRITE) {
            /* The write is now the latest of its row. Reads look up a member's own write by touch, and scans by
             * row. */
            view->now[op->row] = i;
            view->own[op->touch] = i;
            member_writes[member * rows + op->row] = i;
        } else if (op->kind == OPERATION_SCAN) {
            collect_scan(view, op, member, member_writes + member * rows);
        }
    }

    for (size_t m = 0; m < view->count; m++) {
        for (uint32_t row = 0; row < rows; row++) {
            if (member_writes[m * rows + row] != OPERATIONS_NONE) {
                vector_push(&view->members[m].results,
                            ((struct result){.row = row, .write = member_writes[m * rows + row]}));
            }
        }
    }

    /* Keep the final writes of the schedule. The search for an order then starts from the initial rows. */
    memcpy(view->last, view->now, rows * sizeof *view->last);
    clear_writes(view->now, rows);
    mem_free(member_writes);
}

/* Whether the transaction can run after the set `placed`. It must read from the right writers, and it must not
 * overwrite a row's final write. */
static bool can_run(const struct view_search *view, const struct view_member *member, unsigned placed) {
    const struct operations *history = view->history;
    for (size_t i = 0; i < member->results.count; i++) {
        uint32_t last = view->last[member->results.items[i].row];
        uint32_t last_writer = view->member_of[history->ops[last].life];
        if ((placed & (1U << last_writer)) != 0) {
            return false;
        }
    }

    for (size_t i = 0; i < member->needs.count; i++) {
        const struct need *wanted = &member->needs.items[i];
        if (!fits(view, wanted->row, wanted->predicate, wanted->seen, view->now[wanted->row])) {
            return false;
        }
    }
    return true;
}

/* Installs the member's writes in view->now, and keeps the replaced ones in their stead. */
static void swap_writes(struct view_search *view, struct view_member *member) {
    for (size_t i = 0; i < member->results.count; i++) {
        struct result *result = &member->results.items[i];
        uint32_t before = view->now[result->row];
        view->now[result->row] = result->write;
        result->write = before;
    }
}

/* Tries to extend the order with the transactions outside the bit set `placed`. Recurses at most JUDGE_VIEW_MAX
 * levels deep. */
static bool place(struct view_search *view, unsigned placed, uint32_t *order, size_t depth) {
    if (depth == view->count) {
        return true; /* can_run has ensured that each row ends with its final write */
    }

    for (uint32_t m = 0; m < view->count; m++) {
        struct view_member *member = &view->members[m];
        bool is_placed = (placed & (1U << m)) != 0;
        if (is_placed || !can_run(view, member, placed)) {
            continue;
        }

        swap_writes(view, member);
        order[depth] = m;
        bool found = place(view, placed | 1U << m, order, depth + 1);
        swap_writes(view, member); /* undoes the first swap */
        if (found) {
            return true;
        }
    }
    return false;
}

static void add_order(const struct view_search *view, const uint32_t *order, struct text *out) {
    for (size_t i = 0; i < view->count; i++) {
        for (uint32_t life = 0; life < view->history->life_count; life++) {
            if (view->member_of[life] == order[i]) {
                text_add(out, " ");
                judge_add_life(view->history, life, out);
            }
        }
    }
}

static void search_orders(struct view_search *view, struct verdict *verdict) {
    uint32_t order[JUDGE_VIEW_MAX];
    struct text *reason = &verdict->reasons[JUDGE_VIEW_SERIALIZABLE];
    bool found = false;
    if (view->possible) {
        found = place(view, /*placed=*/0, order, /*depth=*/0);
    }
    verdict->properties[JUDGE_VIEW_SERIALIZABLE] = found ? JUDGE_YES : JUDGE_NO;
    if (!found) {
        text_add(reason, "no serial order has the same reads and the same last writes");
        return;
    }

    add_order(view, order, &verdict->view_order);
    const char *names = text_string(&verdict->view_order); /* begins with a blank */
    if (view->count == 0) {
        text_add(reason, "nothing committed");
    } else if (view->count == 1) {
        text_add(reason, "only%s committed", names);
    } else {
        text_add(reason,
                 "in the serial order%s, every read sees the same writer and every row has the same last writer",
                 names);
    }
}

void judge_view(const struct operations *history, struct verdict *verdict) {
    struct view_search view = {.history = history, .possible = true};
    size_t rows = history->schedule->row_count;
    if (verdict->committed > JUDGE_VIEW_MAX) {
        verdict->properties[JUDGE_VIEW_SERIALIZABLE] = JUDGE_OPEN;
        text_add(&verdict->reasons[JUDGE_VIEW_SERIALIZABLE],
                 "more than %d transactions committed, too many to try all orders", JUDGE_VIEW_MAX);
        return;
    }

    view.member_of = mem_new(history->life_count, sizeof *view.member_of);
    view.now = mem_new(rows, sizeof *view.now);
    view.last = mem_new(rows, sizeof *view.last);
    view.own = mem_new(history->touch_count, sizeof *view.own);
    for (size_t i = 0; i < history->life_count; i++) {
        view.member_of[i] = OPERATIONS_NONE;
        if (history->lives[i].state == OPERATIONS_COMMITTED) {
            view.member_of[i] = (uint32_t)view.count++;
        }
    }
    clear_writes(view.now, rows);
    clear_writes(view.own, history->touch_count);

    collect(&view);
    search_orders(&view, verdict);

    for (size_t m = 0; m < view.count; m++) {
        vector_free(&view.members[m].needs);
        vector_free(&view.members[m].results);
    }
    mem_free(view.member_of);
    mem_free(view.now);
    mem_free(view.last);
    mem_free(view.own);
}
