/* lab_rounds.c - chooses the warm-up (warmup = auto) and the number of replications (precision) of each point.
 *
 * The pilots (pilot.h) run first and are stored in the journal like runs. Each point then gets `replications` runs.
 * While its interval is too wide, a further round adds the number of runs that its variance predicts. A round adds
 * at least one run and at most doubles their number, up to `replications_max`.
 *
 * Rounds are few and large, because each test of the interval is a chance to stop too early, and workers are idle at
 * the end of a round. Decisions use the rounded values in the rows, so stored runs lead to the same decisions. */
#include <errno.h>
#include <math.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/run/lab_private.h"

/* --- shards --- */

bool lab_deals_points(const struct lab *lab) {
    return lab->facts->precision > 0 || lab->facts->warmup_ns == OPTION_AUTO;
}

uint32_t *lab_deal(const struct lab *lab, uint32_t count) {
    return shard_deal(lab_deals_points(lab) ? lab->facts->points : lab->jobs, count);
}

uint32_t lab_shard_of(const struct lab *lab, const uint32_t *shards, size_t job) {
    return shards[lab_deals_points(lab) ? lab_point_of(lab, job) : job];
}

/* --- pilots --- */

static uint64_t pilot_key(const struct lab *lab, size_t point) { return experiment_run_key(lab->experiment, point, 0); }

static bool take_pilot(struct lab *lab, size_t point, const struct outcome *outcome) {
    struct lab_point *it = &lab->points[point];
    it->has_pilot = pilot_read(outcome->sentence.bytes, outcome->sentence.length, &it->pilot);
    if (it->has_pilot && !it->pilot.settled) {
        advice_unsettled(&lab->results.advice, point, (double)it->pilot.length_ns / 1e9);
    }
    return it->has_pilot;
}

void lab_find_pilots(struct lab *lab) {
    SCOPED_TEXT(found);
    struct outcome outcome;
    for (size_t point = 0; point < lab->facts->points && lab->facts->warmup_ns == OPTION_AUTO; point++) {
        if (lab->points[point].is_mine && lab_find(lab, point, pilot_key(lab, point), &found, &outcome)) {
            take_pilot(lab, point, &outcome);
        }
    }
}

static void simulate_pilot(void *context, size_t number, struct text *out) {
    const struct lab *lab = context;
    struct point point;
    struct pilot pilot;
    SCOPED_TEXT(words);
    experiment_point(lab->experiment, lab->round.points[number], &point);
    pilot_run(&point.spec, &pilot);
    pilot_add(&pilot, &words);
    outcome_add(&(struct outcome){.sentence = {text_string(&words), words.length}}, out);
    point_free(&point);
}

static bool pilot_done(void *context, size_t number, const char *bytes, size_t length) {
    struct lab *lab = context;
    size_t point = lab->round.points[number];
    struct outcome outcome;
    CHECK(outcome_read(bytes, length, &outcome) && take_pilot(lab, point, &outcome));
    return lab_keep(lab, point, pilot_key(lab, point), bytes, length);
}

/* Ignores a crashed pilot. Each run of the point repeats the pilot, and the crash is reported then. */
static void pilot_lost(void *context, size_t number, int wait_status) {
    (void)context;
    (void)number;
    (void)wait_status;
}

enum workers_end lab_run_pilots(struct lab *lab) {
    if (lab->facts->warmup_ns != OPTION_AUTO) {
        return WORKERS_DONE;
    }
    VECTOR(size_t) points = {0};
    bool *met = mem_new(lab->facts->points, sizeof *met);
    for (size_t i = 0; i < lab->todo.count; i++) {
        size_t point = lab_point_of(lab, lab->todo.items[i]);
        if (!met[point] && !lab->points[point].has_pilot) {
            vector_push(&points, point);
        }
        met[point] = true;
    }
    mem_free(met);
    lab->round.points = points.items;
    lab->round.count = points.count;
    enum workers_end end = points.count > 0 ? lab_work(lab, simulate_pilot, pilot_done, pilot_lost) : WORKERS_DONE;
    vector_free(&points);
    lab->round.points = NULL;
    return end;
}

/* --- precision --- */

uint32_t lab_replications_wanted(const struct experiment_facts *facts, const double *values, size_t stride,
                                 uint32_t has) {
    double *known = mem_new(has, sizeof *known);
    size_t defined = 0;
    for (size_t r = 0; r < has; r++) {
        if (!isnan(values[r * stride])) {
            known[defined++] = values[r * stride];
        }
    }
    double mean = statistics_mean(known, defined), half_width = statistics_half_width95(known, defined);
    mem_free(known);
    if (defined == 0 || (defined > 1 && advice_is_precise(mean, half_width, facts->precision))) {
        return has;
    }
    double needed = defined > 1 ? advice_replications(mean, half_width, has, facts->precision) : 2.0 * has;
    double most = facts->replications_most < 2 * (int64_t)has ? (double)facts->replications_most : 2.0 * has;
    needed = needed > has + 1.0 ? needed : has + 1.0;
    return (uint32_t)(needed < most ? needed : most);
}

bool lab_extend(struct lab *lab, bool *more) {
    bool good = true;
    *more = false;
    for (size_t point = 0; point < lab->facts->points && lab->values != NULL && good; point++) {
        struct lab_point *it = &lab->points[point];
        uint32_t before = it->wanted;
        if (!it->is_mine || it->settled < it->wanted) {
            continue;
        }
        it->wanted = lab_replications_wanted(lab->facts, &lab->values[point], lab->facts->points, before);
        *more = *more || it->wanted > before;
        for (size_t r = before; r < it->wanted && good; r++) {
            good = lab_want(lab, r * lab->facts->points + point);
        }
    }
    return good;
}
