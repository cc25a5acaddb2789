#include "sim/servers/measure/server_turns.h"

#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "sim/core/base/digest.h"
#include "sim/core/exec/length.h"
#include "sim/core/exec/spec/spec.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "sim/servers/guard/server_words.h"
#include "sim/servers/measure/server_measure.h"
#include "sim/sql/host/sql_host.h"
#include "sim/system/workers.h"
#include "workloads/sql/sql_load.h"

enum {
    TRIAL_TURNS = 5, /* the length of a trial. It is above PostgreSQL's deadlock timer */
    TURN_COMMITS_MIN = 40,
    RESPONSE_MAX_NS = 500000000,
    SET_UP_MAX_NS = 1000000000
};

/* ---- The SQL ---- */

/* Returns the position of the table's name if the words insert or delete rows at `at`. Otherwise it returns 0. */
static size_t resized_table(const struct server_words *words, size_t at) {
    size_t name = SERVER_SKIP(words, at, "insert into", "insert ignore into", "replace into", "delete from");
    if (name == at) {
        return 0;
    }
    bool has_schema = SERVER_HAS(words, name + 1, ".");
    return has_schema ? name + 2 : name;
}

static struct server_words words_of(struct sql_script *script, size_t step) {
    const struct sql_statement *statement = script->steps.items[step];
    return server_words_split(&script->arena, statement->text, statement->place, script->values.dialect);
}

/* Whether the load names the table elsewhere than as the target of an INSERT. */
static bool is_searched(struct sql_script *script, const char *table) {
    for (size_t step = 0; step < script->steps.count; step++) {
        struct server_words words = words_of(script, step);
        for (size_t at = 0; at < words.count; at++) {
            bool is_qualified = SERVER_HAS(&words, at - 1, ".");
            bool is_target = SERVER_HAS(&words, is_qualified ? at - 3 : at - 1, "into");
            if (!is_target && strcasecmp(server_words_text(&words, at), table) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* A table that only receives rows, such as a history, hardly slows a run down. */
static bool searches_resized_table(struct sql_script *script) {
    for (size_t step = 0; step < script->steps.count; step++) {
        struct server_words words = words_of(script, step);
        for (size_t at = 0; at < words.count; at++) {
            size_t name = resized_table(&words, at);
            if (name > 0 && is_searched(script, server_words_text(&words, name))) {
                return true;
            }
        }
    }
    return false;
}

static bool changes_over_time(const struct run_spec *spec) {
    if (!length_has_constant_load(spec) || spec->system.start_within_ns > 0 || sweep_sql_facts(spec).watch_count > 0) {
        return true;
    }

    const struct sql_load_options *options = spec->workload_options;
    struct sql_script script = {0};
    struct sql_mistake mistake = {0};
    sql_bundle_read(options->bundle, product_dialect(spec->algorithm, spec->algorithm_options), &options->variables,
                    &script, &mistake);
    bool changes = mistake.found || searches_resized_table(&script);
    sql_script_free(&script);
    return changes;
}

/* ---- The trial ---- */

static bool has_slow_retries(const struct run_spec *spec, const struct run_result *result) {
    uint64_t aborts = 0;
    for (int reason = 0; reason < REASON_COUNT; reason++) {
        aborts += result->aborts_by_reason[reason];
    }

    const struct option_call *delay = spec_restart_delay(spec);
    bool has_backoff = delay->choice != RESTART_DISTRIBUTION;
    return result->aborts_by_reason[REASON_DEADLOCK] > 0 || (aborts > 0 && has_backoff);
}

static bool fits_in_turn(const struct run_result *result) {
    for (size_t type = 0; type < result->type_count; type++) {
        bool is_rare = result->types[type].commits + result->types[type].rollbacks < TRIAL_TURNS;
        if (is_rare) {
            return false;
        }
    }

    int64_t longest_ns = MAX(result->response.max_ns, result->unfinished.max_ns);
    return result->commits >= (uint64_t)TRIAL_TURNS * TURN_COMMITS_MIN && longest_ns < RESPONSE_MAX_NS;
}

static bool passes_trial(const struct server_target *target, struct run_spec spec) {
    spec.warmup_ns = EXPERIMENT_TURN_WARMUP_NS;
    spec.duration_ns = (int64_t)TRIAL_TURNS * EXPERIMENT_TURN_NS;

    struct run_result result = {0};
    struct runner_remarks remarks = {0};
    int64_t began_ns = server_now_ns();
    server_measure(target, &spec, &result, &remarks);
    int64_t set_up_ns = server_now_ns() - began_ns - spec.warmup_ns - spec.duration_ns;

    bool passes = result.status == RUN_OK && set_up_ns < SET_UP_MAX_NS && fits_in_turn(&result) &&
                  !has_slow_retries(&spec, &result);
    text_free(&remarks.warnings);
    run_result_free(&result);
    return passes;
}

struct server_turns {
    const struct experiment *experiment;
    const struct server_request *request;
    size_t passed;
};

/* Runs in a worker, and answers only if the point suits short turns. The highest load comes first, because it fails most often. */
static void try_point(void *context, size_t job, struct text *answer) {
    const struct server_turns *turns = context;
    struct point point;
    experiment_point(turns->experiment, experiment_facts(turns->experiment)->points - 1 - job, &point);
    point.spec.seed = digest_add(point.spec.seed, job); /* in place, the tables keep the keys that a trial inserts */

    const struct server_request *request = turns->request;
    bool is_second = request->second != NULL && strcmp(point.algorithm, EXPERIMENT_SECOND_SERVER) == 0;
    if (!changes_over_time(&point.spec) && passes_trial(is_second ? request->second : request->target, point.spec)) {
        text_add(answer, "passed");
    }
    point_free(&point);
}

static bool take_trial(void *context, size_t job, const char *answer, size_t length) {
    (void)job;
    (void)answer;
    struct server_turns *turns = context;
    if (length > 0) {
        turns->passed++;
    }
    return length > 0;
}

/* A lost trial has not passed. */
static void lose_trial(void *context, size_t job, int wait_status) {
    (void)context;
    (void)job;
    (void)wait_status;
}

enum workers_end server_turns_try(const struct experiment *experiment, const struct server_request *request,
                                  bool *may_be_short) {
    struct server_turns turns = {.experiment = experiment, .request = request};
    struct workers_order order = {.jobs = experiment_facts(experiment)->points,
                                  .workers = 1,
                                  .context = &turns,
                                  .run = try_point,
                                  .done = take_trial,
                                  .lost = lose_trial};
    enum workers_end end = workers_run(&order);
    *may_be_short = turns.passed == order.jobs;
    return end;
}
