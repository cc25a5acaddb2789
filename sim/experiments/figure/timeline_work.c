#include "sim/experiments/figure/timeline_work.h"

#include <string.h>

#include "sim/experiments/csv/rows.h"

const char *const timeline_fate_words[TIMELINE_FATES] = {"useful", "aborted", "unknown"};

/* Adjacent spans of work of one attempt. */
struct work_bar {
    size_t first_row, last_row;
    enum timeline_fate fate;
};

/* A row of 0 means that there is none, because that row is the header. */
struct work_lane {
    VECTOR(struct work_bar) bars;
    size_t settled; /* the number of bars before the latest end */
    size_t latest_row, end_row;
};

bool timeline_work_includes(enum trace_what what) {
    return what == TRACE_RUN || what == TRACE_QUEUE || what == TRACE_CLIENT || what == TRACE_LOG;
}

static enum trace_what what_of(const struct cells *spans, size_t row) {
    const char *word = cells_named(spans, row, "what");
    enum trace_what what = TRACE_THINK;
    while (what < TRACE_WHAT_COUNT && strcmp(trace_words[what], word) != 0) {
        what++;
    }
    return what;
}

static bool have_same(const struct cells *spans, const char *column, size_t row, size_t other) {
    return strcmp(cells_named(spans, row, column), cells_named(spans, other, column)) == 0;
}

static bool have_same_attempt(const struct cells *spans, size_t row, size_t other) {
    return have_same(spans, "transaction", row, other) && have_same(spans, "attempt", row, other);
}

static void take_work(struct work_lane *lane, const struct cells *spans, size_t row) {
    if (lane->bars.count > 0) {
        struct work_bar *last = &lane->bars.items[lane->bars.count - 1];
        if (last->last_row == lane->latest_row && have_same_attempt(spans, last->last_row, row)) {
            last->last_row = row;
            return;
        }
    }

    struct work_bar bar = {.first_row = row, .last_row = row, .fate = TIMELINE_UNKNOWN};
    bool follows_its_end = lane->end_row > 0 && have_same_attempt(spans, lane->end_row, row);
    if (follows_its_end) {
        bar.fate = what_of(spans, lane->end_row) == TRACE_ABORT ? TIMELINE_ABORTED : TIMELINE_USEFUL;
    }
    vector_push(&lane->bars, bar);
}

/* Ends an attempt of the transaction in `row`. */
static void settle(struct work_lane *lane, const struct cells *spans, size_t row, struct timeline_end end) {
    for (; lane->settled < lane->bars.count; lane->settled++) {
        struct work_bar *bar = &lane->bars.items[lane->settled];
        if (!have_same(spans, "transaction", bar->first_row, row)) {
            continue;
        }

        double attempt = cells_value(spans, bar->first_row, "attempt");
        bool was_retried = attempt > 0 && attempt < end.attempt;
        bar->fate = end.is_abort || was_retried ? TIMELINE_ABORTED : TIMELINE_USEFUL;
    }
}

static void take_row(struct work_lane *lane, const struct cells *spans, size_t row) {
    enum trace_what what = what_of(spans, row);
    if (timeline_work_includes(what)) {
        take_work(lane, spans, row);
    } else if (what == TRACE_COMMIT || what == TRACE_ROLLBACK || what == TRACE_ABORT) {
        struct timeline_end end = {.attempt = cells_value(spans, row, "attempt"), .is_abort = what == TRACE_ABORT};
        bool wastes_sequence = strcmp(cells_named(spans, row, "on"), TRACE_SEQUENCE) == 0;
        while (wastes_sequence && lane->settled > 0 &&
               have_same(spans, "transaction", lane->bars.items[lane->settled - 1].first_row, row)) {
            lane->settled--;
        }
        settle(lane, spans, row, end);
        lane->end_row = row;
    }
    lane->latest_row = row;
}

static void add_bar(const struct work_bar *bar, const struct cells *spans, struct text *out) {
    for (size_t column = 0; column < spans->width; column++) {
        const char *name = cells_at(spans, 0, column);
        if (strcmp(name, "what") == 0) {
            rows_quoted(out, timeline_fate_words[bar->fate]);
        } else if (strcmp(name, "to_ms") == 0) {
            rows_quoted(out, cells_at(spans, bar->last_row, column));
        } else {
            rows_quoted(out, cells_at(spans, bar->first_row, column));
        }
        text_add(out, "%s", column + 1 < spans->width ? "," : "\n");
    }
}

void timeline_work_add(struct timeline_work *work, const struct cells *spans, struct text *out) {
    struct work_lane lanes[TIMELINE_LANES] = {0};
    for (size_t row = 1; row < spans->rows; row++) {
        double lane = cells_value(spans, row, "lane");
        bool is_drawn = lane >= 1 && lane <= (double)TIMELINE_LANES;
        if (is_drawn && strcmp(cells_named(spans, row, "algorithm"), work->algorithm) == 0) {
            take_row(&lanes[(size_t)lane - 1], spans, row);
        }
    }

    for (size_t i = 0; i < TIMELINE_LANES; i++) {
        struct work_lane *lane = &lanes[i];
        if (work->later_ends[i].attempt > 0) {
            settle(lane, spans, lane->latest_row, work->later_ends[i]);
        }
        for (size_t bar = 0; bar < lane->bars.count; bar++) {
            add_bar(&lane->bars.items[bar], spans, out);
            work->bars[lane->bars.items[bar].fate]++;
        }
        vector_free(&lane->bars);
    }
}
