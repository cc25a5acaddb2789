/* growth.c - finds work and memory that grow faster than the model, in the random worlds of `ccsim storm`.
 *
 *     growth work|memory|sql SEED FIRST_WORLD LAST_WORLD [ALGORITHM]
 *
 * The worlds take the algorithms in turn, unless one is named. The algorithm `canary` has a fault of each kind.
 * The algorithm `stall` never finishes a commit.
 *
 * Each world runs for a time T and for 4T. If something has grown, the world also runs for 16T and 64T, because a
 * buffer that fills or a periodic clean-up looks like growth at first. Only growth in all rounds is a fault.
 *
 *   work    A function's instructions grow if they double for each step of the model (probe.h) and each admitted
 *           transaction. A linear search through the past makes them four times as many. In every third world
 *           a reading transaction stays open, so that the past stays in memory.
 *   memory  The heap may grow in proportion to the rows and versions, and by a fixed size for each new row, version and
 *           transaction. Any excess grows if it doubles in each round. Histograms and vectors that follow a maximum
 *           grow more slowly.
 *   sql     Like work, but each world reads ranges in SQL and scans a few hot rows that never match. The keys of the odd
 *           worlds have gaps. It needs the name of an engine.
 *
 * One kind of world is left out, because tests/bench/README.md lists it as a limit: the work of `none` in an overloaded
 * system. All its transactions can depend on each other, so the certifier keeps them, and each dirty write revisits their scans.
 *
 * The steps bound each run, but one step may never end. So a world that uses 300 seconds of CPU time fails and ends the
 * test. CCSIM_GROWTH_SECONDS sets another limit. */
#include <inttypes.h>
#include <math.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

#include "sim/core/base/text/text.h"
#include "sim/core/exec/spec/spec.h"
#include "sim/storm/storm_world.h"
#include "tests/growth/probe.h"
#include "tests/growth/profile.h"
#include "workloads/sql/sql_load.h"

/* A pool that doubles late looks like a leak for one round, so the memory gets another. */
enum { WORK_ROUNDS = 3, MEMORY_ROUNDS = 4 };
enum { LONGER = 4, FORGETS_ONE_IN = 3, SLOWER_MAX = 16 };
enum { WORK_STEPS = 3000, MEMORY_STEPS = 20000, RANGES_STEPS = 3000 }; /* of the first run */
enum { ROW_BYTES = 1024, TXN_BYTES = 16384, NOISE_BYTES = 65536 };
enum { WORLD_SECONDS = 300 };
/* Shares of all instructions. A function below the first is ignored; this limit doubles in each round. Above the
 * second, the slow last round is skipped. */
#define SHARE_MIN     0.004
#define SHARE_CERTAIN 0.3

enum verdict { VERDICT_FLAT, VERDICT_GROWS, VERDICT_LEFT_OUT, VERDICT_ENDED };

/* ---- The canary: 2pl, but it remembers every commit and searches them ---- */

static VECTOR(uint64_t) canary_past;
static bool canary_searches;

static __attribute__((noinline)) void canary_search(void) {
    for (size_t i = 0; i < canary_past.count; i++) {
        (void)((volatile uint64_t *)canary_past.items)[i];
    }
}

static void canary_commit(struct cc *cc, struct txn *txn) {
    for (int i = 0; i < (canary_searches ? 1 : 8); i++) {
        vector_push(&canary_past, txn->id);
    }
    if (canary_searches) {
        canary_search();
    }
    cc_find("2pl")->commit(cc, txn);
}

static void stall_commit(struct cc *cc, struct txn *txn) {
    (void)cc;
    (void)txn;
    for (;;) {
        canary_search();
    }
}

static const struct cc_ops *find_algorithm(const char *name) {
    static struct cc_ops canary;
    canary = *cc_find("2pl");
    bool stalls = strcmp(name, "stall") == 0;
    canary.name = stalls ? "stall" : "canary";
    canary.commit = stalls ? stall_commit : canary_commit;
    canary.variant = NULL;
    return strcmp(name, canary.name) == 0 ? &canary : cc_find(name);
}

/* ---- The guard against hangs ---- */

static int64_t guard_seconds = WORLD_SECONDS;
static const char *volatile guard_message;

static void guard_fail(int number) {
    (void)number;
    _exit(write(STDOUT_FILENO, guard_message, strlen(guard_message)) < 0 ? 2 : 1);
}

/* Ends the process with `message` after guard_seconds of CPU time. NULL stops the guard. */
static void guard_set(const char *message) {
    struct itimerval timer = {.it_value.tv_sec = message != NULL ? (time_t)guard_seconds : 0};
    guard_message = message != NULL ? message : "";
    if (signal(SIGPROF, guard_fail) == SIG_ERR || setitimer(ITIMER_PROF, &timer, NULL) != 0) {
        perror("setitimer");
        exit(2);
    }
}

/* ---- One world ---- */

struct trial {
    const struct run_spec *spec;
    bool is_work, is_sql;
    double step_seconds; /* if not 0, a transaction is forgotten, and this is the time of a step without it */
};

struct measurement {
    struct probe probe;
    struct profile profile; /* empty if memory is tested */
};

static double ratio(uint64_t after, uint64_t before) { return (double)(after + 1) / (double)(before + 1); }

/* The factor by which the model has done more. One kind of step can outgrow the others, as scans of a growing table do. */
static double model_growth(const struct probe *before, const struct probe *after) {
    double kinds = fmax(ratio(after->scanned, before->scanned), ratio(after->hops, before->hops));
    kinds = fmax(kinds, ratio(after->validated, before->validated));
    return fmax(ratio(after->steps, before->steps), kinds) * fmax(1, after->active_mean / before->active_mean);
}

/* Clears each function that has not grown in this and in every earlier round. Describes the largest of the remaining
 * functions, and returns its share, or 0. */
static double work_growth(const struct measurement *before, struct measurement *after, struct text *out) {
    double model = model_growth(&before->probe, &after->probe);
    struct profile_function worst = {0}, worst_before = {0};
    for (size_t i = 0; i < after->profile.functions.count; i++) {
        struct profile_function *function = &after->profile.functions.items[i];
        struct profile_function earlier = profile_find(&before->profile, function->name);
        function->cleared = earlier.cleared || function->instructions <= 2 * model * earlier.instructions;
        if (!function->cleared && function->instructions > worst.instructions) {
            worst = *function;
            worst_before = earlier;
        }
    }
    double share = worst.instructions / after->profile.instructions;
    text_add(out, "%s grows from %.1f to %.1f instructions a step, %.1f%% of all", worst.name,
             worst_before.instructions / (double)before->probe.steps, worst.instructions / (double)after->probe.steps,
             100 * share);
    return share;
}

/* Describes the growth of the heap. Returns the bytes that the model's growth does not explain. */
static double memory_growth(const struct probe *before, const struct probe *after, struct text *out) {
    uint64_t rows = after->rows_max - before->rows_max, live = after->live_max - before->live_max;
    text_add(out, "the heap grows from %" PRIu64 " to %" PRIu64 " KiB", before->bytes / 1024, after->bytes / 1024);
    text_add(out, ", for %" PRIu64 " more rows and versions and %" PRIu64 " more transactions", rows, live);
    double scaled = (double)before->bytes * ratio(after->rows_max, before->rows_max);
    return (double)after->bytes - scaled - (double)(rows * ROW_BYTES + live * TXN_BYTES);
}

static void measure(const struct trial *trial, uint64_t steps, struct measurement *measurement) {
    struct run_spec spec = *trial->spec;
    bool forgets = trial->step_seconds > 0;
    if (forgets) { /* the open transaction may block all others, and then only timers run */
        spec.duration_ns = 1 + (int64_t)((double)SLOWER_MAX * trial->step_seconds * (double)steps * 1e9);
    }
    canary_searches = trial->is_work;
    measurement->probe = probe_run(&spec, steps, forgets);
    vector_free(&canary_past);
    if (trial->is_work) {
        profile_read(&measurement->profile);
    }
}

/* In an overloaded system, the backlog grows with the time. */
static bool is_overloaded_none(const struct run_spec *spec, const struct probe *before, const struct probe *after) {
    enum { BACKLOG_MIN = 100 };
    bool backlog_grows = before->live_max >= BACKLOG_MIN && after->live_max > 2 * before->live_max;
    return backlog_grows && strcmp(spec->algorithm->name, "none") == 0;
}

/* Adds a line to `out` for each round. */
static enum verdict examine(struct trial trial, bool forgets, struct text *out) {
    static struct measurement runs[2];
    bool is_work = trial.is_work;
    uint64_t steps = trial.is_sql ? RANGES_STEPS : is_work ? WORK_STEPS : MEMORY_STEPS;
    double least = is_work ? SHARE_MIN : (double)NOISE_BYTES;
    measure(&trial, steps, &runs[0]);
    if (forgets && runs[0].probe.complete) {
        text_add(out, "  a reading transaction stays open\n");
        trial.step_seconds = runs[0].probe.seconds / (double)steps;
        measure(&trial, steps, &runs[0]);
    }
    int rounds = is_work ? WORK_ROUNDS : MEMORY_ROUNDS;
    for (int round = 0; round < rounds; round++) {
        struct measurement *before = &runs[round % 2], *after = &runs[1 - round % 2];
        steps *= LONGER;
        measure(&trial, steps, after);
        if (!after->probe.complete) {
            return VERDICT_ENDED;
        }
        text_add(out, "  from %.3g s to %.3g s, ", before->probe.seconds, after->probe.seconds);
        double growth = is_work ? work_growth(before, after, out) : memory_growth(&before->probe, &after->probe, out);
        text_add(out, "\n");
        if (growth <= least) {
            return VERDICT_FLAT;
        }
        if (is_work && is_overloaded_none(trial.spec, &before->probe, &after->probe)) {
            return VERDICT_LEFT_OUT;
        }
        if (is_work && round > 0 && growth > SHARE_CERTAIN) {
            break;
        }
        least = 2 * (is_work ? least : growth);
    }
    return VERDICT_GROWS;
}

struct ranges {
    struct sql_bundle bundle;
    struct sql_load_options options;
};

/* Most transactions read rows that a concurrent one changes, so the certifier keeps many commits and often searches. */
static void ranges_open(struct spec *spec, struct ranges *ranges, const struct storm_subject *subject) {
    struct text sql = {0}, error = {0};
    int stride = 1 + (int)(subject->number % 2);
    text_add(&sql,
             "CREATE TABLE note (id int PRIMARY KEY, rating int);\n"
             "CREATE INDEX by_rating ON note (rating);\n"
             "CREATE TABLE counter (id int PRIMARY KEY, hits int);\n"
             "INSERT INTO note SELECT %d * g, g FROM generate_series(1, 400) AS g(g);\n"
             "INSERT INTO counter VALUES (1, 0), (2, 0);\n"
             "-- transaction browse, weight %d\n"
             "\\set from %d * random(1, 380)\n\\set id %d * random(1, 400)\n"
             "BEGIN;\n"
             "SELECT sum(rating) FROM note WHERE id BETWEEN :from AND :from + %d * 20;\n"
             "UPDATE note SET rating = rating + 1 WHERE id = :id;\n"
             "COMMIT;\n"
             "-- transaction count\n"
             "\\set id random(1, 2)\n\\set n random(1, 1000000)\n"
             "SELECT id FROM counter WHERE hits + :n = 0;\n"
             "UPDATE counter SET hits = hits + 1 WHERE id = :id;\n",
             stride, subject->number % FORGETS_ONE_IN == 0 ? 1 : 4, stride, stride, stride);
    *ranges = (struct ranges){0};
    sql_bundle_embed(&ranges->bundle.source, "ranges", 1, &sql);
    if (!spec_open(spec, subject->algorithm->name, "bank") ||
        !spec_set(spec, "duration=100000s system.terminals=24 cost.round_trip=100us cost.log_force=400us", &error) ||
        !workload_sql.files.attach(&ranges->options, &ranges->bundle.source, &spec->run, &error)) {
        fprintf(stderr, "cannot run SQL under %s. %s\n", subject->algorithm->name, text_string(&error));
        exit(2);
    }
    spec->run.seed = subject->seed;
    spec->run.workload = &workload_sql;
    spec->run.workload_options = &ranges->options;
    text_free(&sql);
}

static enum verdict test_world(char **argv, const struct storm_subject *subject, struct trial trial) {
    struct spec spec;
    struct ranges ranges;
    struct storm_world world;
    struct text replay = {0}, report = {0}, stalled = {0};
    if (trial.is_sql) {
        ranges_open(&spec, &ranges, subject);
        world = (struct storm_world){
            .spec = spec.run, .algorithm_options = spec.algorithm_options, .workload_options = &ranges.options};
    } else {
        storm_world_draw(&world, subject);
    }
    trial.spec = &world.spec;
    text_add_shell_word(&replay, argv[0]);
    text_add(&replay, " %s %" PRIu64 " %" PRIu64 " %" PRIu64 " %s", argv[1], subject->seed, subject->number,
             subject->number, subject->algorithm->name);
    world.spec.replay = text_string(&replay);
    bool forgets = trial.is_work && subject->number % FORGETS_ONE_IN == 0;
    text_add(&stalled, "world %" PRIu64 " of seed %" PRIu64 " exceeds %" PRId64 " s of CPU time\n  repeat: %s\n",
             subject->number, subject->seed, guard_seconds, text_string(&replay));
    guard_set(text_string(&stalled));
    enum verdict verdict = examine(trial, forgets, &report);
    guard_set(NULL);
    if (verdict == VERDICT_GROWS) {
        text_add(&report, "  ");
        storm_world_tell(&world, &report);
        printf("%s grows in world %" PRIu64 " of seed %" PRIu64 ":\n%s\n  repeat: %s\n", argv[1], subject->number,
               subject->seed, text_string(&report), text_string(&replay));
        fflush(stdout);
    }
    text_free(&replay);
    text_free(&report);
    text_free(&stalled);
    if (trial.is_sql) {
        workload_sql.config.discard(&ranges.options);
        sql_bundle_free(&ranges.bundle.source);
        spec_close(&spec);
    } else {
        storm_world_free(&world);
    }
    return verdict;
}

int main(int argc, char **argv) {
    int64_t seed, first, last;
    bool is_sql = argc == 6 && strcmp(argv[1], "sql") == 0;
    bool is_work = is_sql || (argc > 1 && strcmp(argv[1], "work") == 0);
    const struct cc_ops *named = argc == 6 ? find_algorithm(argv[5]) : NULL;
    if ((argc != 5 && named == NULL) || (!is_work && strcmp(argv[1], "memory") != 0) ||
        !text_parse_integer(argv[2], &seed) || !text_parse_integer(argv[3], &first) ||
        !text_parse_integer(argv[4], &last) || first < 1 || last < first) {
        fprintf(stderr, "usage: %s work|memory|sql SEED FIRST_WORLD LAST_WORLD [ALGORITHM]\n", argv[0]);
        return 2;
    }
    const char *seconds = getenv("CCSIM_GROWTH_SECONDS");
    if (seconds != NULL && (!text_parse_integer(seconds, &guard_seconds) || guard_seconds < 1)) {
        fprintf(stderr, "CCSIM_GROWTH_SECONDS must be a positive whole number\n");
        return 2;
    }
    if (is_work) {
        profile_start(argv);
    }
    int counts[VERDICT_ENDED + 1] = {0};
    for (uint64_t number = (uint64_t)first; number <= (uint64_t)last; number++) {
        struct storm_subject subject = {.algorithm = named != NULL ? named : cc_registry[number % cc_registry_count],
                                        .seed = (uint64_t)seed,
                                        .number = number,
                                        .sites = STORM_SITES_SOME};
        counts[test_world(argv, &subject, (struct trial){.is_work = is_work, .is_sql = is_sql})]++;
    }
    printf("%d worlds are flat, %d grow, %d ended early, %d are left out\n", counts[VERDICT_FLAT],
           counts[VERDICT_GROWS], counts[VERDICT_ENDED], counts[VERDICT_LEFT_OUT]);
    return counts[VERDICT_GROWS] > 0 || counts[VERDICT_FLAT] + counts[VERDICT_LEFT_OUT] == 0;
}
