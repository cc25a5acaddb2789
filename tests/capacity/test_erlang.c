/* test_erlang.c - plans for random loads without conflicts, against queueing theory.
 *
 * A pool of c connections or workers with exponential service times is M/M/c under arrivals (Erlang's C formula), and the
 * machine-repairman model under thinking clients (Kleinrock, Queueing Systems, vol. 1, sections 3.5 and 3.10).
 * The formulas count time in mean service times. A long test plans 100 loads. */
#include <gsl/gsl_cdf.h>
#include <jansson.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/random/random.h"
#include "sim/core/base/text/text.h"
#include "tests/support/harness.h"

enum question { ASK_RATE, ASK_POOL, ASK_CLIENTS, ASK_WORKERS, QUESTIONS };

struct queue_load {
    enum question question;
    double service_s;
    double pool, rate, clients, think;
    double limit;
    int percentile;
};

/* ---- The share of the responses that take longer than t ---- */

static double open_tail(double pool, double rate, double t) {
    if (rate >= pool) {
        return 1;
    }
    double erlang_b = 1;
    for (int n = 1; n <= (int)pool; n++) {
        erlang_b = rate * erlang_b / (n + rate * erlang_b);
    }
    double erlang_c = erlang_b / (1 - rate / pool * (1 - erlang_b));
    double spare = pool - rate;
    return (1 - erlang_c) * exp(-t) + erlang_c * (spare * exp(-t) - exp(-spare * t)) / (spare - 1);
}

/* The request waits for `ahead` others to finish, and is then served. */
static double tail_behind(double ahead, double pool, double t) {
    if (ahead <= 0) {
        return exp(-t);
    }
    if (pool == 1) {
        return gsl_cdf_gamma_Q(t, ahead + 1, 1);
    }
    double in_service = exp(ahead * log(pool / (pool - 1)) - t + log(gsl_cdf_gamma_P((pool - 1) * t, ahead, 1)));
    return gsl_cdf_gamma_Q(pool * t, ahead, 1) + in_service;
}

/* A request sees the steady state of the other clients. */
static double closed_tail(double pool, int clients, double think, double t) {
    double *logarithms = mem_new((size_t)clients, sizeof *logarithms);
    double highest = 0;
    for (int n = 1; n < clients; n++) {
        logarithms[n] = logarithms[n - 1] + log((clients - n) / think / fmin(n, pool));
        highest = fmax(highest, logarithms[n]);
    }

    double all = 0, slow = 0;
    for (int n = 0; n < clients; n++) {
        double weight = exp(logarithms[n] - highest);
        if (weight > 1e-12) {
            all += weight;
            slow += weight * tail_behind(n - pool + 1, pool, t);
        }
    }
    mem_free(logarithms);
    return slow / all;
}

static bool holds(const struct queue_load *load, double value, double limit) {
    double allowed = 1 - load->percentile / 100.0;
    switch (load->question) {
    case ASK_RATE: return open_tail(load->pool, value * load->service_s, limit) <= allowed;
    case ASK_CLIENTS: return closed_tail(load->pool, (int)value, load->think, limit) <= allowed;
    default: return open_tail(value, load->rate, limit) <= allowed;
    }
}

/* Whether the exact answer is at most 10%, or one connection, worker or client, away. */
static bool is_close(const struct queue_load *load, double value) {
    switch (load->question) {
    case ASK_RATE: return !holds(load, value / 0.9, load->limit);
    case ASK_CLIENTS: return !holds(load, fmax(floor(value / 0.9), value + 1) + 1, load->limit);
    default: return !holds(load, fmin(ceil(value / 1.1), value - 1) - 1, load->limit);
    }
}

/* ---- The plans ---- */

static double draw_between(struct stream *stream, double low, double high) {
    return low * pow(high / low, stream_unit(stream));
}

static struct queue_load draw_load(struct stream *stream, enum question question) {
    struct queue_load load = {.question = question, .percentile = stream_unit(stream) < 0.7 ? 99 : 95};
    load.service_s = draw_between(stream, 100e-6, 60);
    load.pool = round(draw_between(stream, 1, test_long() ? 2000 : 200));
    load.rate = 0.93 * load.pool;
    load.think = draw_between(stream, 1, fmin(1000, 8000 / load.pool));
    double unloaded = -log(1 - load.percentile / 100.0);
    load.limit = unloaded * draw_between(stream, 1.2, question == ASK_CLIENTS ? 3 : 20);
    return load;
}

static void add_question(const struct queue_load *load, struct text *command) {
    if (load->question == ASK_WORKERS) {
        text_add(command, " --vary workers --job-rate %.6f --work-time 'exp(%.9fs)'", load->rate / load->service_s,
                 load->service_s);
        return;
    }

    text_add(command, " --set 'transaction.serve.steps=r(Item a) think(exp(%.9fs))'", load->service_s);
    if (load->question == ASK_RATE) {
        text_add(command, " --pool %g", load->pool);
    } else if (load->question == ASK_POOL) {
        text_add(command, " --vary pool --rate %.6f", load->rate / load->service_s);
    } else {
        text_add(command, " --vary clients --pool %g --think-time 'exp(%.9fs)'", load->pool,
                 load->think * load->service_s);
    }
}

static double plan_value(const struct queue_load *load) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/queue.ini", test_directory());
    FILE *file = fopen(path.bytes, "w");
    assert_non_null(file);
    fputs("[cost]\ncpu_access = 0\n[experiment]\ncertify = no\n", file);
    if (load->question == ASK_WORKERS) {
        fputs("algorithm = 2pl\n[workload]\nname = job_queue\nclaim = skip_locked\n", file);
    } else {
        fputs("algorithm = none\n[workload]\nname = mix\n"
              "[table Item]\nrows = 1000\n[transaction serve]\nlet a = uniform(Item)\nsteps = r(Item a)\n",
              file);
    }
    assert_int_equal(fclose(file), 0);

    SCOPED_TEXT(command);
    text_add(&command, "%s plan %s --json -q --p%d %.9fs", test_program(), path.bytes, load->percentile,
             load->limit * load->service_s);
    add_question(load, &command);
    FILE *pipe = popen(command.bytes, "r");
    assert_non_null(pipe);
    json_t *answer = json_loadf(pipe, 0, NULL);
    assert_int_equal(pclose(pipe), 0);

    double value = json_number_value(json_object_get(answer, "value"));
    json_decref(answer);
    if (value <= 0 || !holds(load, value, 1.05 * load->limit)) {
        fail_msg("%s: %g misses the objective by over 5%%", command.bytes, value);
    }
    if (!is_close(load, value)) {
        print_message("# %s: %g is over 10%% too cautious\n", command.bytes, value);
    }
    return value;
}

static void the_formulas_agree(void **state) {
    (void)state;
    assert_near(open_tail(1, 0.5, 4), exp(-2), 1e-12); /* the response time of M/M/1 is exponential */
    assert_near(closed_tail(3, 25000, 10000, 6), open_tail(3, 2.5, 6), 1e-3);
}

static void plans_are_safe_and_close(void **state) {
    (void)state;
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = test_seed(1), .purpose = STREAM_TEST});
    int loads = test_long() ? 24 : 12;
    int close = 0;
    for (int i = 0; i < loads; i++) {
        struct queue_load load = draw_load(&stream, (enum question)(i % QUESTIONS));
        if (is_close(&load, plan_value(&load))) {
            close++;
        }
    }
    print_message("# %d of %d plans are within 10%%\n", close, loads);
    assert_true(close >= loads * 9 / 10);
}

TEST_GROUP(erlang, cmocka_unit_test(the_formulas_agree), cmocka_unit_test(plans_are_safe_and_close))
