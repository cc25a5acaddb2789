#include "sim/experiments/analysis/verdict_work.h"

#include <string.h>

#include "sim/experiments/analysis/bottleneck_curve.h"
#include "sim/experiments/analysis/point_rows.h"

/* The results of one point. */
struct verdict_side {
    struct point point;
    struct csv runs, types;
    struct blames blames;
    struct shortfall_evidence evidence;
};

static void side_load(struct verdict_side *side, const struct verdict_state *verdict, size_t point) {
    experiment_point(verdict->results->experiment, point, &side->point);
    side->runs = verdict_runs_of(verdict, point);
    side->types = verdict_rows_of(verdict, OUTCOME_TYPES, point);
    side->blames = (struct blames){0};
    if (side->runs.cells.rows > 1) {
        side->blames = rows_waits_blames(&side->runs.cells, 1, &verdict->waits.cells);
    }

    side->evidence = mark_shortfall_evidence(&side->runs.cells, &side->types.cells);
    side->evidence.blames = &side->blames;
    side->evidence.objectives = verdict->request->objectives;
    side->evidence.objective_count = verdict->request->objective_count;
}

static void side_free(struct verdict_side *side) {
    vector_free(&side->evidence.types);
    blames_free(&side->blames);
    csv_free(&side->types);
    csv_free(&side->runs);
    point_free(&side->point);
}

bool verdict_work_is_done(const struct verdict_state *verdict, size_t point, struct text *reason) {
    struct verdict_side side;
    side_load(&side, verdict, point);
    struct shortfall shortfall = shortfall_judge(&side.evidence, NULL);
    if (shortfall.kind != SHORTFALL_NONE) {
        shortfall_describe(&shortfall, reason);
    }
    side_free(&side);
    return shortfall.kind == SHORTFALL_NONE;
}

void verdict_work_require(struct verdict_state *verdict, size_t point) {
    struct verdict_side side;
    side_load(&side, verdict, point);
    struct shortfall shortfall = shortfall_judge(&side.evidence, NULL);

    /* A test of an invariant often sells out or provokes conflicts on purpose. It only needs some changes. */
    if (shortfall.kind != SHORTFALL_NONE && shortfall.kind != SHORTFALL_GAVE_UP) {
        bool has_invariant = !cells_are_empty(&side.runs.cells, "audit");
        bool has_changes = shortfall.kind == SHORTFALL_DRY || shortfall.type->changes > 0;
        if (!has_invariant || !has_changes) {
            SCOPED_TEXT(reason);
            shortfall_describe(&shortfall, &reason);
            verdict_note(verdict, point, "doing the work", VERDICT_MISSED, reason.bytes);
        }
    }
    side_free(&side);
}

static void add_throughput(const struct verdict_side *side, struct text *out) {
    const struct cells *runs = &side->runs.cells;
    double sum = 0;
    for (size_t row = 1; row < runs->rows; row++) {
        sum += cells_number(runs, row, cells_column(runs, "throughput_tps"));
    }
    objective_add_amount(metric_number("throughput_tps"), sum / (double)(runs->rows - 1), out);
}

static void add_shortfall(const struct verdict_side *side, const struct shortfall *shortfall, struct text *out) {
    text_add(out, "In %s, ", side->point.algorithm);
    shortfall_describe(shortfall, out);
    text_add(out, ".\n");
}

struct verdict_work verdict_work_compare(const struct verdict_state *verdict, size_t point, size_t base) {
    struct verdict_side own, other;
    side_load(&own, verdict, point);
    side_load(&other, verdict, base);
    struct shortfall of_own = shortfall_judge(&own.evidence, &other.evidence);
    struct shortfall of_base = shortfall_judge(&other.evidence, &own.evidence);

    /* A cure for empty commits or for giving up is a real gain, so such a baseline is valid. */
    struct verdict_work work = {.compares_changes = shortfall_is_emptier(&own.evidence, &other.evidence) ||
                                                    shortfall_is_emptier(&other.evidence, &own.evidence),
                                .is_flattered = of_own.kind != SHORTFALL_NONE,
                                .is_base_flattered = of_base.kind == SHORTFALL_DRY ||
                                                     of_base.kind == SHORTFALL_ERRORS ||
                                                     of_base.kind == SHORTFALL_UNMATCHED};

    if (work.compares_changes) {
        text_add(&work.lines, "With the commits that changed no row, the throughput is ");
        add_throughput(&own, &work.lines);
        text_add(&work.lines, " against ");
        add_throughput(&other, &work.lines);
        text_add(&work.lines, ".\n");
    }
    if (work.is_flattered) {
        add_shortfall(&own, &of_own, &work.lines);
    }
    if (work.is_base_flattered) {
        add_shortfall(&other, &of_base, &work.lines);
    }

    side_free(&own);
    side_free(&other);
    return work;
}

const char *verdict_work_word(const struct verdict_work *work, const char *word) {
    bool is_still_slower = strcmp(word, "slower") == 0;
    if (work->is_base_flattered || (work->is_flattered && !is_still_slower)) {
        return "not comparable";
    }
    return word;
}

void verdict_work_overrule(const struct verdict_work *work, enum verdict_result *result, struct text *reason) {
    if (work->is_flattered || work->is_base_flattered) {
        *result = work->is_flattered ? VERDICT_MISSED : VERDICT_UNDECIDED;
        text_clear(reason);
        text_add(reason, "the %s version left work undone", work->is_flattered ? "new" : "old");
    }
}
