/* lab_runs.c - looks up or computes each run of an experiment and reports failures.
 *
 * A worker receives a job number and returns the outcome as text. The parent process stores the outcome in the
 * journal before it uses it. */
#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/core/base/assertion.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/preload/preload.h"
#include "sim/experiments/run/lab_history.h"
#include "sim/experiments/run/lab_private.h"
#include "sim/system/workers.h"
#include "workloads/workload.h"

enum { MESSAGES_MOST = 20 };

static uint64_t replication_of(const struct lab *lab, size_t job) {
    int64_t only = lab->request->only_replication;
    return only > 0 ? (uint64_t)only : job / lab->facts->points + 1;
}

size_t lab_point_of(const struct lab *lab, size_t job) { return job % lab->facts->points; }

int lab_workers(const struct lab *lab) { return lab->request->workers > 0 ? lab->request->workers : workers_default(); }

/* Adds the command that repeats this run. It writes to a subfolder, so that the results are not overwritten. */
static void add_replay(const struct lab *lab, size_t job, struct text *out) {
    text_add(out, "%s", lab->request->command);
    experiment_select(lab->experiment, lab_point_of(lab, job), out);
    text_add(out, " --only replication=%" PRIu64 "%s -o ", replication_of(lab, job),
             lab->request->server != NULL ? "" : " --fresh");
    text_add_shell_word(out, lab->folder);
    text_add(out, "/replay");
}

void lab_add_command(const struct lab *lab, struct shard shard, struct text *out) {
    text_add(out, "%s%s", lab->request->command, lab->request->selection);
    if (lab->request->only_replication > 0) {
        text_add(out, " --only replication=%" PRId64, lab->request->only_replication);
    }
    if (shard.count > 0) {
        text_add(out, " --shard %" PRIu32 "/%" PRIu32, shard.number, shard.count);
    }
    picture_add_flags(&lab->request->style, out);
    if (lab->request->folder != NULL) {
        text_add(out, " -o ");
        text_add_shell_word(out, lab->request->folder);
    }
}

/* --- in a worker --- */

/* Returns the point's warm-up. If its pilot crashed, the pilot is repeated here as part of the run. */
static int64_t warmup_of(const struct lab *lab, const struct point *point) {
    const struct lab_point *known = &lab->points[point->number];
    return known->has_pilot ? known->pilot.warmup_ns : pilot_warmup_ns(&point->spec);
}

static void run_job(void *context, size_t number, struct text *out) {
    struct lab *lab = context;
    size_t job = lab->todo.items[lab->round.first + number];
    struct point point;
    struct run_result result = {0};
    SCOPED_TEXT(replay);
    add_replay(lab, job, &replay);
    experiment_point(lab->experiment, lab_point_of(lab, job), &point);
    point.spec.replication = replication_of(lab, job);
    point.spec.replay = text_string(&replay);
    point.spec.warmup_ns = warmup_of(lab, &point);
    struct lab_history history;
    point.spec.history = lab_history_open(&history, lab->request->history);
    if (lab->request->server != NULL) {
        lab_measure(lab, job, &point, &result, out);
    } else {
        preload_simulate(&point.spec, &result);
    }
    lab_history_close(&history, result.status == RUN_OK);
    verdict_pack_run(&lab->request->verdict, &point.spec, &result, out);
    lab_add_outcome(&point, &result, lab->facts->histograms, out);
    run_result_free(&result);
    point_free(&point);
}

/* --- in the parent process --- */

/* Starts a line with `ccsim: algorithm=occ replication=2: `. */
static void print_run(struct lab *lab, size_t job) {
    SCOPED_TEXT(words);
    experiment_tell(lab->experiment, lab_point_of(lab, job), &words);
    progress_clear(&lab->progress);
    fprintf(stderr, "ccsim:%s", text_string(&words));
    fprintf(stderr, " replication=%" PRIu64 ": ", replication_of(lab, job));
}

/* Starts a message. Returns false after MESSAGES_MOST messages. */
static bool message_begin(struct lab *lab, size_t job) {
    lab->messages++;
    if (lab->messages > MESSAGES_MOST) {
        return false;
    }
    print_run(lab, job);
    return true;
}

static void print_note(struct lab *lab, size_t job, const struct outcome_section *note) {
    lab->notes++;
    if (lab->notes <= MESSAGES_MOST) {
        print_run(lab, job);
        fprintf(stderr, "%.*s\n", (int)note->length, note->bytes);
    }
}

static void message_replay(const struct lab *lab, size_t job) {
    SCOPED_TEXT(replay);
    add_replay(lab, job, &replay);
    fprintf(stderr, "  replay: %s\n", text_string(&replay));
}

static bool is_open(const struct results *results) { return results->slots != NULL; }

/* Records a stored or computed outcome and reports its failures. Returns false on a write error. */
static bool settle(struct lab *lab, size_t job, const struct outcome *outcome) {
    struct lab_point *point = &lab->points[lab_point_of(lab, job)];
    bool has_note = outcome->sentence.length > 0 && !point->is_noted;
    bool has_failed = outcome->broken || outcome->refused;
    if (has_note && !has_failed) {
        point->is_noted = true;
        print_note(lab, job, &outcome->sentence);
    } else if (has_failed && message_begin(lab, job)) {
        point->is_noted = true;
        fprintf(stderr, "%.*s\n", (int)outcome->sentence.length, outcome->sentence.bytes);
        if (outcome->broken) {
            message_replay(lab, job);
        }
    }
    lab->broken = lab->broken || outcome->broken;
    lab->refused += outcome->refused;
    point->settled++;
    if (lab->values != NULL) {
        const struct outcome_section *cells = &outcome->tables[OUTCOME_RUNS];
        size_t metric = lab->facts->precision_metric;
        lab->values[job] = outcome->refused ? (double)NAN : rows_runs_metric(cells->bytes, cells->length, metric);
    }
    if (!is_open(&lab->results)) {
        return true;
    }
    if (!outcome->refused) {
        return results_row(&lab->results, job, outcome, &lab->error);
    }
    if (!lab_keep_unfinished(lab, job)) {
        results_missing(&lab->results, job);
    }
    return true;
}

static bool run_done(void *context, size_t number, const char *bytes, size_t length) {
    struct lab *lab = context;
    size_t job = lab->todo.items[lab->round.first + number];
    size_t head = verdict_take_run(&lab->verdict, lab_point_of(lab, job), bytes);
    struct outcome outcome;
    CHECK(outcome_read(bytes + head, length - head, &outcome));
    if (!lab_keep(lab, lab_point_of(lab, job), lab->keys[job], bytes + head, length - head)) {
        return false;
    }
    lab->computed++;
    lab->progress.work_done += experiment_work(lab->experiment, lab_point_of(lab, job));
    return settle(lab, job, &outcome);
}

/* A failed server leaves the run missing. A server that stays away, or a mistake in the SQL of the first run, ends the
 * experiment, because the other runs would fail too. */
static bool measurement_done(void *context, size_t number, const char *bytes, size_t length) {
    struct lab *lab = context;
    size_t job = lab->todo.items[lab->round.first + number];
    bool is_lost;
    size_t head = lab_take_remarks(lab, job, bytes, &is_lost);
    head += verdict_take_run(&lab->verdict, lab_point_of(lab, job), bytes + head);
    struct outcome outcome;
    CHECK(outcome_read(bytes + head, length - head, &outcome));

    lab->computed++;
    bool good =
        settle(lab, job, &outcome) && (outcome.refused || lab_record_run(lab, job, bytes + head, length - head));
    if (is_lost) {
        lab->refused--;
        lab->lost = true;
    }

    bool is_first_refused = lab->refused > 0 && lab->results.finished == lab->measured.unfinished;
    return good && !is_first_refused && lab->measured.outage != LAB_OUTAGE_LASTS;
}

static void run_lost(void *context, size_t number, int wait_status) {
    struct lab *lab = context;
    size_t job = lab->todo.items[lab->round.first + number];
    lab->computed++;
    lab->lost = true;
    if (is_open(&lab->results) && !lab_keep_unfinished(lab, job)) {
        results_missing(&lab->results, job);
    }
    if (message_begin(lab, job)) {
        if (WIFSIGNALED(wait_status)) {
            fprintf(stderr, "its worker crashed (signal %d, %s); the other runs go on\n", WTERMSIG(wait_status),
                    strsignal(WTERMSIG(wait_status)));
        } else {
            fprintf(stderr, "its worker ended with exit code %d; the other runs go on\n", WEXITSTATUS(wait_status));
        }
        message_replay(lab, job);
    }
}

static void run_tick(void *context) {
    struct lab *lab = context;
    progress_show(&lab->progress, lab->computed - lab->round.computed_before);
}

bool lab_want(struct lab *lab, size_t job) {
    SCOPED_TEXT(found);
    struct outcome outcome;
    bool good = true;
    lab->keys[job] = experiment_run_key(lab->experiment, lab_point_of(lab, job), replication_of(lab, job));

    /* A stored run has neither its history nor the histograms that objectives need. */
    bool may_reuse = lab->request->history == NULL && lab->request->verdict.objective_count == 0;
    if (may_reuse && lab_find(lab, lab_point_of(lab, job), lab->keys[job], &found, &outcome)) {
        lab->known++;
        good = settle(lab, job, &outcome);
    } else {
        vector_push(&lab->todo, job);
    }
    return good;
}

bool lab_look_up(struct lab *lab, const uint32_t *shards) {
    size_t points = lab->facts->points;
    bool is_one = lab->request->only_replication > 0, good = true, more = true;
    size_t jobs = is_one ? points : points * (size_t)lab->facts->replications;
    lab->keys = mem_new(lab->jobs, sizeof *lab->keys);
    lab->points = mem_new(points, sizeof *lab->points);
    lab->values = lab->facts->precision > 0 && !is_one ? mem_new(lab->jobs, sizeof *lab->values) : NULL;
    for (size_t job = 0; job < jobs; job++) {
        bool is_mine = shards == NULL || lab_shard_of(lab, shards, job) == lab->request->shard.number;
        struct lab_point *point = &lab->points[lab_point_of(lab, job)];
        point->is_mine = point->is_mine || is_mine;
        point->wanted += is_mine;
    }
    lab_find_pilots(lab);
    for (size_t job = 0; job < jobs && good; job++) {
        if (shards == NULL || lab_shard_of(lab, shards, job) == lab->request->shard.number) {
            good = lab_want(lab, job);
        }
    }
    while (good && more) {
        good = lab_extend(lab, &more);
    }
    return good;
}

enum workers_end lab_work(struct lab *lab, void (*run)(void *context, size_t number, struct text *answer),
                          bool (*done)(void *context, size_t number, const char *answer, size_t length),
                          void (*lost)(void *context, size_t number, int wait_status)) {
    struct workers_order order = {.jobs = lab->round.count,
                                  .workers = lab_workers(lab),
                                  .context = lab,
                                  .run = run,
                                  .done = done,
                                  .lost = lost,
                                  .tick = run_tick};
    lab->round.computed_before = lab->computed;
    bool prints_intervals = lab->request->server != NULL && lab->facts->series_ns > 0;
    progress_start(&lab->progress, order.jobs, lab->request->quiet || prints_intervals);
    for (size_t i = 0; i < order.jobs && lab->round.points == NULL; i++) {
        lab->progress.work +=
            experiment_work(lab->experiment, lab_point_of(lab, lab->todo.items[lab->round.first + i]));
    }
    if (lab->request->server != NULL) {
        lab->progress.verb = "measured";
        lab->progress.run_seconds = (double)(lab->facts->warmup_ns + lab->facts->duration_ns) / 1e9;
    } else if (lab->request->summary != NULL) {
        lab->progress.verb = "simulated";
    }
    enum workers_end end = workers_run(&order);
    int failure = errno;
    progress_clear(&lab->progress);
    if (lab->notes > MESSAGES_MOST) {
        fprintf(stderr, "ccsim: ... and %zu notes more\n", lab->notes - MESSAGES_MOST);
    }
    errno = failure;
    return end;
}

static enum workers_end compute_rounds(struct lab *lab) {
    enum workers_end end = lab_run_pilots(lab);
    lab->round.first = 0;
    while (end == WORKERS_DONE && lab->round.first < lab->todo.count) {
        bool more = true;
        lab->round.count = lab->todo.count - lab->round.first;
        if (lab->request->server != NULL && lab->facts->compare != NULL) {
            lab_alternate(lab);
        }

        end = lab_work(lab, run_job, lab->request->server != NULL ? measurement_done : run_done, run_lost);
        lab->round.first = lab->todo.count;
        while (end == WORKERS_DONE && more && lab->todo.count == lab->round.first) {
            end = lab_extend(lab, &more) ? WORKERS_DONE : WORKERS_STOPPED;
        }
    }
    return end;
}

enum workers_end lab_compute(struct lab *lab) {
    enum workers_end end = compute_rounds(lab);
    int failure = errno;
    if (lab->messages > MESSAGES_MOST) {
        fprintf(stderr, "ccsim: ... and %zu messages more\n", lab->messages - MESSAGES_MOST);
    }
    errno = failure;
    return end;
}
