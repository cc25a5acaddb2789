#include "tests/support/toy_server.h"

#include <math.h>

#include "sim/core/exec/arrivals.h"

/* The truth is computed in rounds, each with at least so many transactions and stalls. */
enum { ROUNDS_MAX = 16, ROUND_TRANSACTIONS = 10000, ROUND_STALLS = 8 };

struct toy_run {
    const struct toy_server *server;
    struct stream stream;
    double free_s;  /* when the row becomes free */
    double stall_s; /* when the next stall begins */
    double slowness;
    double change_s; /* when the speed changes next */
    size_t clients;
    double starts_s[TOY_CLIENTS_MAX]; /* a heap: when each client starts its next transaction */
};

static void start(struct toy_run *run, const struct toy_server *server, size_t clients, struct stream_key key) {
    *run = (struct toy_run){.server = server, .clients = clients, .stall_s = (double)INFINITY};
    key.purpose = STREAM_PROGRAM;
    stream_open(&run->stream, &key);
    if (server->stall_s > 0) {
        run->stall_s = server->stall_gap_s * stream_unit(&run->stream);
    }

    /* These are the ends of exponential think times, in rising order. */
    double at_s = 0;
    for (size_t i = 0; i < clients; i++) {
        at_s += server->think_s * stream_exponential(&run->stream) / (double)(clients - i);
        run->starts_s[i] = at_s;
    }
}

static void replace_first_start(struct toy_run *run, double start_s) {
    size_t hole = 0;
    for (size_t child = 1; child < run->clients; child = 2 * hole + 1) {
        if (child + 1 < run->clients && run->starts_s[child + 1] < run->starts_s[child]) {
            child++;
        }
        if (start_s <= run->starts_s[child]) {
            break;
        }
        run->starts_s[hole] = run->starts_s[child];
        hole = child;
    }
    run->starts_s[hole] = start_s;
}

/* Runs the next transaction, and returns the time of its commit. */
static double serve(struct toy_run *run, double at_s) {
    const struct toy_server *server = run->server;
    double now_s = at_s > run->free_s ? at_s : run->free_s;
    while (run->stall_s <= now_s) {
        now_s = fmax(now_s, run->stall_s + server->stall_s);
        run->stall_s += server->stall_gap_s * (.5 + stream_unit(&run->stream));
    }
    if (now_s >= run->change_s) {
        run->slowness = 1 + server->noise * (2 * stream_unit(&run->stream) - 1);
        run->change_s = now_s + 1;
    }

    double work = 1 - server->random_share + server->random_share * stream_exponential(&run->stream);
    now_s += server->hold_s * work * run->slowness;
    run->free_s = now_s;
    if (stream_unit(&run->stream) < server->slow_share) {
        now_s += server->slow_s;
    }

    if (run->clients > 0) {
        replace_first_start(run, now_s + server->think_s * stream_exponential(&run->stream));
    }
    return now_s;
}

void toy_server_measure(const void *server, const struct run_spec *spec, struct run_result *result,
                        struct runner_remarks *remarks) {
    (void)remarks;
    struct toy_run run;
    struct arrivals arrivals;
    start(&run, server, (size_t)spec->system.terminals,
          (struct stream_key){.seed = spec->seed, .replication = spec->replication});
    arrivals_open(&arrivals, spec);

    int64_t end_ns = spec->warmup_ns + spec->duration_ns;
    for (int64_t at_ns = 0;;) {
        if (run.clients > 0) {
            at_ns = (int64_t)(run.starts_s[0] * 1e9);
        } else {
            at_ns = arrivals_next_ns(&arrivals, at_ns);
        }
        if (at_ns >= end_ns) {
            break;
        }

        int64_t commit_ns = (int64_t)(serve(&run, (double)at_ns / 1e9) * 1e9) + 1;
        if (run.clients == 0 && at_ns >= spec->warmup_ns) {
            result->arrivals++;
        }
        if (commit_ns >= end_ns) {
            histogram_record(&result->unfinished, end_ns - at_ns);
        } else if (commit_ns >= spec->warmup_ns) {
            histogram_record(&result->response, commit_ns - at_ns);
            result->response_sum_ns += (double)(commit_ns - at_ns);
            result->commits++;
        }
    }

    result->is_measured = true;
    result->sim_seconds = (double)spec->duration_ns / 1e9;
    result->terminals = run.clients;
    if (run.clients == 0) {
        result->live_change = (int64_t)result->arrivals - (int64_t)result->commits;
        result->live_after = result->live_change;
    }
}

bool toy_server_meets(const struct toy_server *server, double load, double quantile, double limit_s) {
    size_t clients = 0;
    if (server->think_s > 0) {
        clients = (size_t)fmin(ceil(load), TOY_CLIENTS_MAX);
    } else if (load * server->hold_s >= 1) {
        return false;
    }
    struct toy_run run;
    start(&run, server, clients, (struct stream_key){0});

    double count = 0;
    double slow = 0;
    double sum_s = 0;
    double at_s = 0;
    double used = 0; /* the share of the objective's allowance */
    for (int round = 1; round <= ROUNDS_MAX; round++) {
        while (count < round * ROUND_TRANSACTIONS || at_s < round * ROUND_STALLS * server->stall_gap_s) {
            if (clients > 0) {
                at_s = run.starts_s[0];
            } else {
                at_s += stream_exponential(&run.stream) / load;
            }

            double response_s = serve(&run, at_s) - at_s;
            count++;
            sum_s += response_s;
            if (response_s >= limit_s) {
                slow++;
            }
        }

        used = slow / count / (1 - quantile);
        if (quantile == 0) {
            used = sum_s / count / limit_s;
        }
        bool is_clear = fabs(log(used)) > 4. / round;
        if (is_clear && round > 1) {
            break;
        }
    }
    return used <= 1;
}
