/* storm.c - runs `ccsim storm`. A job is one world with one algorithm. A worker replies with a `struct found`,
 * followed by a description of any violations. */
#include "sim/storm/storm.h"

#include <inttypes.h>
#include <math.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/text/terminal.h"
#include "sim/core/exec/spec/geography.h"
#include "sim/experiments/config/own_file.h"
#include "sim/experiments/table/grid.h"
#include "sim/storm/storm_sql.h"
#include "sim/storm/storm_steps.h"
#include "sim/storm/storm_twin.h"
#include "sim/system/jsonout.h"
#include "sim/system/progress.h"
#include "sim/system/workers_in_order.h"

/* Every eighth world runs again to check determinism and the law of storm_twin.h.
 * A world normally takes milliseconds, so one that uses
 * WORLD_SECONDS_MAX of CPU time counts as hung. */
enum { REPEATED_ONE_IN = 8, VIOLATIONS_MAX = 20, WORLD_SECONDS_MAX = 60 };
/* Among this many worlds with several sites, the canary must contradict real time at least once. */
enum { SITE_WORLDS_ENOUGH = 100 };
#define WORLDS_ENDLESS (UINT64_C(1) << 40)

struct found {
    bool late; /* the world was not run, because the time was up */
    bool broken;
    bool repeated;
    bool has_sites, breaks_real_time;
    uint64_t commits, aborts, anomalies;
};

struct score {
    uint64_t worlds, commits, aborts, anomalies, repeated, violations;
    uint64_t cut_off;                       /* worlds of the canary that took too long to certify */
    uint64_t caught, first_caught;          /* worlds in which a check failed: their count, and the first one */
    uint64_t site_worlds, real_time_breaks; /* worlds with several sites; those that contradict real time */
    double first_seconds;
};

struct storm {
    const struct storm_request *request;
    struct timespec began;
    struct score *scores; /* one for each algorithm */
    uint64_t violations;
    json_t *reports; /* one object for each violation */
    bool shows_progress, progress_shown;
};

/* A canary is unsafe on purpose. The checks must catch it, which shows that they work. */
static bool is_canary(const struct cc_ops *algorithm) { return (algorithm->flags & CC_NO_CERTIFICATE) != 0; }

static const struct cc_ops *algorithm_of(const struct storm *storm, size_t job) {
    return storm->request->algorithms[job % storm->request->algorithm_count];
}

static struct score *score_of(const struct storm *storm, size_t job) {
    return &storm->scores[job % storm->request->algorithm_count];
}

static uint64_t world_of(const struct storm *storm, size_t job) {
    uint64_t first_world = storm->request->world > 0 ? storm->request->world : 1;
    return first_world + job / storm->request->algorithm_count;
}

static double seconds_since_start(const struct storm *storm) { return progress_seconds_since(&storm->began); }

/* Adds the command that runs this job again. */
static void add_replay(const struct storm *storm, size_t job, struct text *out) {
    const struct cc_ops *algorithm = algorithm_of(storm, job);
    text_add_shell_word(out, storm->request->program);
    text_add(out, " storm --seed %" PRIu64 " --world %" PRIu64 " --algorithm ", storm->request->seed,
             world_of(storm, job));
    text_add_shell_path(out, algorithm->file != NULL ? algorithm->file->path : algorithm->name);

    if (storm->request->workload.name != NULL) {
        text_add(out, " --workload ");
        text_add_shell_word(out, storm->request->workload.name);
    }
    if (storm->request->sql) {
        text_add(out, " --sql");
    }
    bool has_sites_flag = storm->request->sites != STORM_SITES_SOME;
    if (has_sites_flag) {
        text_add(out, " --sites %s", storm->request->sites == STORM_SITES_ONLY ? "only" : "never");
    }
    if (storm->request->settings == NULL) {
        return;
    }

    char *copy = mem_string(storm->request->settings);
    char *rest = NULL;
    for (char *word = strtok_r(copy, " ", &rest); word != NULL; word = strtok_r(NULL, " ", &rest)) {
        text_add(out, " --set ");
        text_add_shell_word(out, word);
    }
    mem_free(copy);
}

/* ---- In a worker: one run ---- */

static struct storm_subject subject_of(const struct storm *storm, size_t job) {
    return (struct storm_subject){.algorithm = algorithm_of(storm, job),
                                  .settings = storm->request->settings,
                                  .sites = storm->request->sites,
                                  .seed = storm->request->seed,
                                  .number = world_of(storm, job)};
}

static void draw_world(const struct storm *storm, size_t job, struct storm_world *world) {
    storm_workload_draw(&storm->request->workload, subject_of(storm, job), world);
}

/* Checks the run and adds one line to `wrong` for each violation. */
static void judge(const struct run_spec *spec, const struct run_result *result, struct found *found,
                  struct text *wrong) {
    bool promises = !is_canary(spec->algorithm);
    bool audit_broken = result->audit == RUN_AUDIT_BROKEN && result->audit_promised;
    found->broken = result->promise_broken || audit_broken;

    if (result->promise_broken && promises) {
        text_add(wrong, "breaks what it promises: %s\n", text_string(&result->witness));
    }
    if (audit_broken && promises) {
        text_add(wrong, "breaks the invariant of %s: %s\n", spec->workload->name, text_string(&result->audit_message));
    }

    if (result->status != RUN_OK) {
        text_add(wrong, "did not finish: %s\n", text_string(&result->message));
    } else if (!result->quiescent && !result->burst_ended) {
        text_add(wrong, "did not finish in %g simulated seconds\n", result->sim_seconds);
    }
}

static uint64_t aborts_of(const struct run_result *result) {
    uint64_t sum = 0;
    for (int i = 0; i < REASON_COUNT; i++) {
        sum += result->aborts_by_reason[i];
    }
    return sum;
}

static void repeat(const struct run_spec *spec, const struct run_result *first, struct text *wrong) {
    struct run_spec again = *spec;
    struct run_result result;
    again.certify = false;
    run_simulate(&again, &result);

    if (result.digest != first->digest || result.events != first->events) {
        text_add(wrong,
                 "gives a different result when it is repeated: digests %016" PRIx64 " and %016" PRIx64 ", %" PRIu64
                 " and %" PRIu64 " events\n",
                 first->digest, result.digest, first->events, result.events);
    }
    run_result_free(&result);
}

static struct found play_sql(const struct storm *storm, size_t job, struct text *wrong) {
    struct storm_subject subject = subject_of(storm, job);
    struct storm_sql_outcome outcome = storm_sql_play(&subject, wrong);
    return (struct found){
        .broken = outcome.broken, .commits = outcome.commits, .aborts = outcome.aborts, .anomalies = outcome.anomalies};
}

/* Unless the user has chosen the workload, each world is followed by the SQL world of the same number. */
static void add_sql_violations(const struct storm *storm, size_t job, struct text *wrong) {
    const struct storm_request *request = storm->request;
    bool wants_sql = request->workload.name == NULL && request->sites != STORM_SITES_ONLY;
    if (wrong->length > 0 || !wants_sql || !storm_sql_admits(algorithm_of(storm, job))) {
        return;
    }

    play_sql(storm, job, wrong);
    if (wrong->length > 0) {
        text_add(wrong, "  With --sql, the replay prints the statements.\n");
    }
}

/* Simulates and judges the job's world. Adds a line to `wrong` for each violation. */
static struct found run_world(const struct storm *storm, size_t job, struct text *wrong) {
    struct storm_world world;
    SCOPED_TEXT(replay);
    draw_world(storm, job, &world);
    add_replay(storm, job, &replay);
    world.spec.certify = true;
    world.spec.replay = text_string(&replay);

    struct run_result result;
    run_simulate(&world.spec, &result);
    struct found found = {.commits = result.commits, .aborts = aborts_of(&result), .anomalies = result.anomalies};
    found.has_sites = geography_count(&world.spec) > 1;
    found.breaks_real_time = found.has_sites && result.stale_reads + result.causal_reverses > 0;
    judge(&world.spec, &result, &found, wrong);
    bool has_witness = result.promise_broken && !is_canary(world.spec.algorithm);
    if (has_witness && storm->request->world > 0) {
        storm_steps_add(&world.spec, text_string(&result.witness), wrong);
    } else if (has_witness) {
        text_add(wrong, "  The replay prints the statements of these transactions.\n");
    }

    /* A sample of the worlds runs again, to check that the result is reproducible. */
    if (world_of(storm, job) % REPEATED_ONE_IN == 0) {
        found.repeated = true;
        repeat(&world.spec, &result, wrong);
        storm_twin_check(&world, wrong);
    }

    run_result_free(&result);
    storm_world_free(&world);
    return found;
}

/* Ends this worker with SIGPROF after so much CPU time; 0 removes the limit. A suspended process uses none. */
static void limit_cpu_time(int seconds) {
    struct itimerval timer = {.it_value.tv_sec = seconds};
    setitimer(ITIMER_PROF, &timer, NULL);
}

static void run_job(void *context, size_t job, struct text *answer) {
    struct storm *storm = context;
    struct found found = {0};
    SCOPED_TEXT(wrong);

    limit_cpu_time(WORLD_SECONDS_MAX); /* on_worker_death reports a hung worker */
    if (seconds_since_start(storm) >= storm->request->seconds) {
        found.late = true;
    } else if (storm->request->sql) {
        found = play_sql(storm, job, &wrong);
    } else {
        found = run_world(storm, job, &wrong);
        add_sql_violations(storm, job, &wrong);
    }
    limit_cpu_time(0);

    text_add_bytes(answer, (const char *)&found, sizeof found);
    text_add(answer, "%s", text_string(&wrong));
}

/* ---- In the caller: what was found ---- */

static void clear_progress(struct storm *storm) {
    if (storm->progress_shown) {
        fprintf(stderr, "\r\033[K");
        storm->progress_shown = false;
    }
}

static void show_progress(void *context) {
    struct storm *storm = context;
    if (storm->shows_progress) {
        uint64_t worlds = storm->scores[storm->request->algorithm_count - 1].worlds;
        fprintf(stderr, "\r\033[K%" PRIu64 " worlds, %.0f s", worlds, seconds_since_start(storm));
        fflush(stderr);
        storm->progress_shown = true;
    }
}

static void report(struct storm *storm, size_t job, const char *wrong) {
    SCOPED_TEXT(replay);
    storm->violations++;
    score_of(storm, job)->violations++;

    clear_progress(storm);
    add_replay(storm, job, &replay);
    fprintf(stderr, "world %" PRIu64 ": %s %s  replay: %s\n", world_of(storm, job), algorithm_of(storm, job)->name,
            wrong, text_string(&replay));

    json_t *entry = json_object();
    json_object_set_new(entry, "world", json_integer((json_int_t)world_of(storm, job)));
    json_object_set_new(entry, "algorithm", json_string(algorithm_of(storm, job)->name));
    json_object_set_new(entry, "messages", jsonout_lines(wrong));
    json_object_set_new(entry, "replay", jsonout_string(text_string(&replay)));
    json_array_append_new(storm->reports, entry);
}

static void count_world(const struct storm *storm, struct score *score, const struct found *found) {
    score->worlds++;
    score->commits += found->commits;
    score->aborts += found->aborts;
    score->anomalies += found->anomalies;

    if (found->repeated) {
        score->repeated++;
    }
    if (found->has_sites) {
        score->site_worlds++;
    }
    if (found->breaks_real_time) {
        score->real_time_breaks++;
    }

    if (found->broken) {
        if (score->caught == 0) {
            score->first_caught = score->worlds;
            score->first_seconds = seconds_since_start(storm);
        }
        score->caught++;
    }
}

/* Returns whether the storm continues. */
static bool take_answer(void *context, size_t job, const char *answer, size_t length) {
    struct storm *storm = context;
    struct found found;
    memcpy(&found, answer, sizeof found);
    if (found.late) {
        return false;
    }
    count_world(storm, score_of(storm, job), &found);

    SCOPED_TEXT(wrong);
    text_add_bytes(&wrong, answer + sizeof found, length - sizeof found);
    if (wrong.length > 0) {
        report(storm, job, text_string(&wrong));
    }
    return storm->violations < VIOLATIONS_MAX;
}

static void on_worker_death(void *context, size_t job, int wait_status) {
    struct storm *storm = context;
    int signal_number = WIFSIGNALED(wait_status) ? WTERMSIG(wait_status) : 0;
    struct score *score = score_of(storm, job);
    score->worlds++;
    bool timed_out = signal_number == SIGPROF;
    if (timed_out && is_canary(algorithm_of(storm, job))) {
        /* Not a violation: without concurrency control, the dependency graph can be too dense to certify in time. */
        score->cut_off++;
        return;
    }

    SCOPED_TEXT(wrong);
    if (timed_out) {
        text_add(&wrong, "was not done after %d seconds of CPU time\n", WORLD_SECONDS_MAX);
    } else if (signal_number != 0) {
        text_add(&wrong, "crashed: %s\n", strsignal(signal_number));
    } else {
        text_add(&wrong, "ended its process with code %d\n", WEXITSTATUS(wait_status));
    }
    report(storm, job, text_string(&wrong));
}

/* ---- The summary ---- */

static void show_sql_world(const struct storm *storm) {
    SCOPED_TEXT(text);
    for (size_t i = 0; i < storm->request->algorithm_count; i++) {
        struct storm_subject subject = subject_of(storm, i);
        storm_sql_tell(&subject, &text);
        text_add(&text, "\n");
    }
    fputs(text_string(&text), stdout);
    fflush(stdout);
}

static void show_world(const struct storm *storm) {
    for (size_t i = 0; i < storm->request->algorithm_count; i++) {
        struct storm_world world;
        SCOPED_TEXT(text);
        draw_world(storm, i, &world);
        storm_world_tell(&world, &text);
        if (world.point != NULL) {
            text_add(&text, "; the workload is that of the config's point");
            experiment_tell(storm->request->workload.config, world.point->number, &text);
        }
        text_add(&text, "\n");
        terminal_print_wrapped(stdout, text_string(&text), 2);
        storm_world_free(&world);
    }
    printf("\n");
    fflush(stdout);
}

static void show_table(const struct storm *storm) {
    static const char *const headings[] = {"algorithm", "promises",  "worlds",    "transactions",
                                           "aborts",    "anomalies", "violations"};
    enum { PROMISES_COLUMN = 1 };
    struct grid_rows table = {.columns = sizeof headings / sizeof headings[0], .text_column = PROMISES_COLUMN};
    SCOPED_TEXT(text);
    for (size_t i = 0; i < table.columns; i++) {
        grid_rows_add(&table, headings[i]);
    }

    for (size_t i = 0; i < storm->request->algorithm_count; i++) {
        const struct score *score = &storm->scores[i];
        const struct cc_ops *algorithm = storm->request->algorithms[i];
        const uint64_t counts[] = {score->worlds, score->commits, score->aborts, score->anomalies, score->violations};
        grid_rows_add(&table, algorithm->name);
        grid_rows_add(&table, is_canary(algorithm) ? "nothing" : level_names[algorithm->level]);
        for (size_t k = 0; k < sizeof counts / sizeof counts[0]; k++) {
            text_add(&text, "%" PRIu64, counts[k]);
            grid_rows_add(&table, text_string(&text));
            text_clear(&text);
        }
    }

    grid_rows_end(&table, terminal_width(stdout), &text);
    fputs(text_string(&text), stdout);
}

static void add_totals(const struct storm *storm, struct text *out) {
    uint64_t repeated = 0;
    for (size_t i = 0; i < storm->request->algorithm_count; i++) {
        repeated += storm->scores[i].repeated;
    }
    text_add(out, "\n%" PRIu64 " violation%s in %.1f s; %" PRIu64 " %s repeated\n", storm->violations,
             text_plural(storm->violations), seconds_since_start(storm), repeated,
             repeated == 1 ? "run was" : "runs were");
    if (storm->violations >= VIOLATIONS_MAX) {
        text_add(out, "stopped early: too many violations\n");
    }
}

/* Returns false if the check of real time has missed a canary in too many worlds. */
static bool add_real_time_catches(const char *name, const struct score *score, struct text *out) {
    if (score->real_time_breaks > 0) {
        text_add(out,
                 "%s contradicted real time, as expected, in %" PRIu64 " of %" PRIu64 " world%s with several sites\n",
                 name, score->real_time_breaks, score->site_worlds, text_plural(score->site_worlds));
    } else if (score->site_worlds >= SITE_WORLDS_ENOUGH) {
        text_add(out, "%s was NOT caught by the check of real time in any of %" PRIu64 " worlds with several sites\n",
                 name, score->site_worlds);
        return false;
    }
    return true;
}

/* Tells how often the checks have caught a canary. Returns false if they never did, except with --world or
 * --workload: the user's workload may have no conflicts. A canary is an algorithm that is unsafe on purpose. */
static bool add_catches(const struct storm_request *request, const char *name, const struct score *score,
                        struct text *out) {
    if (score->caught > 0) {
        text_add(out,
                 "%s was caught, as expected, in %" PRIu64 " of %" PRIu64 " world%s, first in number %" PRIu64
                 ", after %.2f s\n",
                 name, score->caught, score->worlds, text_plural(score->worlds), score->first_caught,
                 score->first_seconds);
        return true;
    }

    bool replays_one_world = request->world > 0;
    if (replays_one_world) {
        return true;
    }
    if (request->workload.name != NULL) {
        text_add(
            out,
            "%s is unsafe on purpose but was not caught: this workload has too few conflicts to test an algorithm\n",
            name);
        return true;
    }

    text_add(out, "%s is unsafe on purpose but was NOT caught in %" PRIu64 " world%s\n", name, score->worlds,
             text_plural(score->worlds));
    return false;
}

/* Reports on the algorithms that promise nothing. Returns false if a check has missed one. */
static bool add_canaries(const struct storm *storm, struct text *out) {
    const struct storm_request *request = storm->request;
    bool good = true;
    for (size_t i = 0; i < request->algorithm_count; i++) {
        const struct score *score = &storm->scores[i];
        if (!is_canary(request->algorithms[i]) || score->worlds == 0) {
            continue;
        }

        const char *name = request->algorithms[i]->name;
        if (score->cut_off > 0) {
            text_add(out, "%s was cut off after %d s in %" PRIu64 " worlds\n", name, WORLD_SECONDS_MAX, score->cut_off);
        }
        if (!add_catches(request, name, score, out)) {
            good = false;
        }
        bool has_random_workloads = request->workload.name == NULL;
        if (has_random_workloads && !add_real_time_catches(name, score, out)) {
            good = false;
        }
    }
    return good;
}

static json_t *score_json(const struct cc_ops *algorithm, const struct score *score) {
    const char *promise = is_canary(algorithm) ? NULL : level_names[algorithm->level];
    json_t *object = json_pack("{ss ss?}", "algorithm", algorithm->name, "promises", promise);
    json_object_set_new(object, "worlds", json_integer((json_int_t)score->worlds));
    json_object_set_new(object, "transactions", json_integer((json_int_t)score->commits));
    json_object_set_new(object, "aborts", json_integer((json_int_t)score->aborts));
    json_object_set_new(object, "anomalies", json_integer((json_int_t)score->anomalies));
    json_object_set_new(object, "violations", json_integer((json_int_t)score->violations));
    json_object_set_new(object, "caught", json_integer((json_int_t)score->caught));
    return object;
}

static void print_json(const struct storm *storm, bool passed) {
    json_t *scores = json_array();
    for (size_t i = 0; i < storm->request->algorithm_count; i++) {
        json_array_append_new(scores, score_json(storm->request->algorithms[i], &storm->scores[i]));
    }
    jsonout_print(json_pack("{sI sb so sO}", "seed", (json_int_t)storm->request->seed, "passed", passed, "algorithms",
                            scores, "violations", storm->reports));
}

static enum exit_code exit_code(enum workers_end end, bool good) {
    if (end == WORKERS_INTERRUPTED) {
        return EXIT_CODE_INTERRUPTED;
    }
    if (end == WORKERS_NO_PROCESS) {
        return EXIT_CODE_INCOMPLETE;
    }
    return good ? EXIT_CODE_DONE : EXIT_CODE_BROKEN;
}

static enum exit_code show_summary(const struct storm *storm, enum workers_end end) {
    SCOPED_TEXT(summary);
    add_totals(storm, &summary);
    bool checks_work = add_canaries(storm, &summary);
    enum exit_code code = exit_code(end, checks_work && storm->violations == 0);

    if (storm->request->json) {
        print_json(storm, /* passed */ code == EXIT_CODE_DONE);
    } else {
        show_table(storm);
        terminal_print_wrapped(stdout, text_string(&summary), 2);
    }
    return code;
}

/* ---- The whole storm ---- */

static void show_heading(const struct storm *storm) {
    if (storm->request->world == 0) {
        printf("seed %" PRIu64 "\n\n", storm->request->seed);
        fflush(stdout);
    } else if (storm->request->sql) {
        show_sql_world(storm);
    } else {
        show_world(storm);
    }
}

static uint64_t world_count(const struct storm_request *request) {
    if (request->world > 0) {
        return 1;
    }
    if (request->worlds_max == 0) {
        return WORLDS_ENDLESS;
    }
    return MIN(request->worlds_max, WORLDS_ENDLESS);
}

enum exit_code storm_run(const struct storm_request *request) {
    CHECK(request->algorithm_count > 0);
    struct storm storm = {.request = request, .reports = json_array(), .shows_progress = isatty(STDERR_FILENO)};
    storm.scores = mem_new(request->algorithm_count, sizeof *storm.scores);
    clock_gettime(CLOCK_MONOTONIC, &storm.began);
    if (!request->json) {
        show_heading(&storm);
    }

    struct workers_order order = {.jobs = (size_t)world_count(request) * request->algorithm_count,
                                  .workers = request->workers > 0 ? request->workers : workers_default(),
                                  .context = &storm,
                                  .run = run_job,
                                  .done = take_answer,
                                  .lost = on_worker_death,
                                  .tick = show_progress};

    /* A storm that only the clock ends differs from run to run anyway, and should not wait for a slow world. */
    enum workers_end end = request->worlds_max > 0 ? workers_run_in_order(&order) : workers_run(&order);
    clear_progress(&storm);
    if (end == WORKERS_NO_PROCESS) {
        fprintf(stderr, "ccsim storm: cannot start a process\n");
    }

    enum exit_code code = show_summary(&storm, end);
    json_decref(storm.reports);
    mem_free(storm.scores);
    return code;
}
