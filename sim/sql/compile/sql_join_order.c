/* sql_join_order.c - lets a join begin with a later table if that is clearly narrower (sql_estimate.h).
 *
 * An ORM names the wanted table first, and filters on a later one. So each table is tried as the first, and the narrowest
 * search always comes next. Whole orders are compared, because one row of a parent can lead to very many children. */
#include <math.h>

#include "sim/sql/compile/sql_bind.h"
#include "sim/sql/compile/sql_estimate.h"

struct join {
    struct sql_unit *unit;
    struct sql_query *query;
    const struct sql_sources *sources;
    struct sql_exprs conditions; /* of WHERE and of the inner joins */
    uint64_t all, outer_joined;  /* bits of sources */
};

/* The first sources of an order. */
struct join_order {
    struct sql_source *sources[SQL_SOURCES_MAX];
    size_t count;
    uint64_t bits;
    struct sql_work work;
};

static bool rejects_missing_row(const struct sql_exprs *conditions, const struct sql_source *source) {
    for (size_t i = 0; i < conditions->count; i++) {
        if (sql_simplify_needs_row(conditions->items[i], source)) {
            return true;
        }
    }
    return false;
}

/* With `converts`, a LEFT JOIN is an inner join if WHERE or a later inner join rejects its missing row. */
static struct join join_of(struct sql_unit *unit, struct sql_query *query, const struct sql_sources *sources,
                           const struct sql_exprs *conditions, bool converts) {
    struct join join = {.unit = unit, .query = query, .sources = sources};
    for (size_t i = 0; i < conditions->count; i++) {
        sql_simplify_fold(unit, conditions->items[i], &join.conditions);
    }

    for (size_t i = sources->count; i-- > 0;) {
        const struct sql_source *source = sources->items[i];
        join.all |= source->bit;
        bool is_converted = converts && source->relation != NULL && rejects_missing_row(&join.conditions, source);
        if (source->left && !is_converted) {
            join.outer_joined |= source->bit;
        } else {
            sql_expr_split(unit->arena, source->on, &join.conditions);
        }
    }
    return join;
}

/* The work of the order if the source comes next. */
static struct sql_work work_with(const struct join *join, const struct join_order *order, struct sql_source *source) {
    struct sql_loop loop = {.source = source};
    if ((join->outer_joined & source->bit) != 0) {
        sql_expr_split(join->unit->arena, source->on, &loop.conditions);
    } else {
        for (size_t i = 0; i < join->conditions.count; i++) {
            uint64_t missing = join->conditions.items[i]->uses & join->all & ~order->bits;
            if (missing == source->bit) {
                sql_push(join->unit->arena, &loop.conditions, join->conditions.items[i]);
            }
        }
    }

    sql_loop_choose_index(join->unit, &loop);
    return sql_estimate_loop(join->unit, join->query, order->count > 0 ? &order->work : NULL, &loop);
}

static void append(const struct join *join, struct join_order *order, struct sql_source *source) {
    order->work = work_with(join, order, source);
    order->sources[order->count++] = source;
    order->bits |= source->bit;
}

/* A LEFT JOIN follows the sources that its ON names. */
static bool may_come_next(const struct join *join, const struct join_order *order, const struct sql_source *source) {
    if ((order->bits & source->bit) != 0) {
        return false;
    }
    if ((join->outer_joined & source->bit) == 0) {
        return true;
    }
    return order->count > 0 && (source->on->uses & join->all & ~order->bits & ~source->bit) == 0;
}

/* Returns NULL if the order is complete. */
static struct sql_source *narrowest_next(const struct join *join, const struct join_order *order) {
    struct sql_source *narrowest = NULL;
    double rows_min = 0;
    for (size_t i = 0; i < join->sources->count; i++) {
        struct sql_source *source = join->sources->items[i];
        if (!may_come_next(join, order, source)) {
            continue;
        }
        double rows = work_with(join, order, source).read.high;
        if (narrowest == NULL || rows < rows_min) {
            narrowest = source;
            rows_min = rows;
        }
    }
    return narrowest;
}

bool sql_join_order_is_fixed(const struct sql_query *query, const struct sql_sources *sources,
                             const struct sql_work *written) {
    bool locks = query->verb != SQL_SELECT;
    for (size_t i = 0; i < sources->count; i++) {
        locks |= sources->items[i]->strength != SQL_UNLOCKED;
    }
    return sql_sources_have_hint(sources) || (locks && written->limit > 0);
}

/* Completes the order from `next` on. Returns false as soon as it cannot beat both `written` and `best`. */
static bool complete(const struct join *join, struct join_order *order, struct sql_source *next,
                     const struct sql_work *written, const struct sql_work *best) {
    for (; next != NULL; next = narrowest_next(join, order)) {
        append(join, order, next);
        if (order->work.read.high >= best->read.high || !sql_estimate_is_narrower(&order->work, written)) {
            return false;
        }
    }
    return true;
}

/* Returns the narrowest order that clearly beats `written`, or an empty one. The queries in FROM stay in front. */
static struct join_order find_rival(const struct join *join, const struct sql_work *written) {
    struct join_order best = {.work.read.high = (double)INFINITY};
    if (sql_join_order_is_fixed(join->query, join->sources, written)) {
        return best;
    }

    struct join_order start = {0};
    for (size_t i = 0; i < join->sources->count; i++) {
        if (sql_source_is_joined_query(join->sources->items[i])) {
            append(join, &start, join->sources->items[i]);
        }
    }

    for (size_t i = 0; i < join->sources->count; i++) {
        struct join_order order = start;
        struct sql_source *first = join->sources->items[i];
        if (may_come_next(join, &order, first) && complete(join, &order, first, written, &best.work)) {
            best = order;
        }
    }
    return best;
}

static struct sql_work written_work(struct sql_unit *unit, struct sql_query *query, const struct sql_sources *sources,
                                    const struct sql_exprs *conditions) {
    struct join join = join_of(unit, query, sources, conditions, /*converts=*/false);
    struct join_order order = {.work.found = {1, 1}};
    for (size_t i = 0; i < sources->count; i++) {
        append(&join, &order, sources->items[i]);
    }
    return order.work;
}

void sql_join_order_choose(struct sql_unit *unit, struct sql_query *query, struct sql_sources *sources,
                           const struct sql_exprs *conditions) {
    bool has_large_table = false;
    for (size_t i = 0; i < sources->count; i++) {
        has_large_table |= sql_estimate_is_large(unit, sources->items[i]);
    }
    if (sources->count < 2 || !has_large_table) {
        return;
    }

    struct sql_work written = written_work(unit, query, sources, conditions);
    struct join join = join_of(unit, query, sources, conditions, /*converts=*/true);
    struct join_order rival = find_rival(&join, &written);
    for (size_t i = 0; i < rival.count; i++) {
        sources->items[i] = rival.sources[i];
        sources->items[i]->left = (join.outer_joined & rival.sources[i]->bit) != 0;
    }
}

struct sql_work sql_join_order_work(struct sql_unit *unit, struct sql_query *query,
                                    const struct sql_exprs *conditions) {
    struct sql_work written = written_work(unit, query, &query->sources, conditions);
    struct join join = join_of(unit, query, &query->sources, conditions, /*converts=*/true);
    struct join_order rival = find_rival(&join, &written);
    return rival.count > 0 ? rival.work : written;
}
