/* real_driver.c - measures one point on a real engine, checks its data, and prints the result as CSV. */
#include <argp.h>
#include <err.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>

#include "tests/engines/real_workload.h"

enum { CLIENTS_MAX = 128 };
enum {
    KEY_ENGINE = 256,
    KEY_WORKLOAD,
    KEY_CLIENTS,
    KEY_WORK,
    KEY_CPUS,
    KEY_SCALE,
    KEY_DELAY,
    KEY_WARMUP,
    KEY_DURATION
};

static const struct argp_option options[] = {
    {"engine", KEY_ENGINE, "NAME", 0, "rocksdb-occ, rocksdb-version, rocksdb-2pl, rocksdb-si or berkeley-2pl", 0},
    {"workload", KEY_WORKLOAD, "NAME", 0, "hot_row, bank, job_queue, or on Berkeley DB skip_locked", 0},
    {"clients", KEY_CLIENTS, "N", 0, "number of threads (default: 1)", 0},
    {"work", KEY_WORK, "burn|sleep", 0, "whether work on a row takes CPU time (default: burn)", 0},
    {"cpus", KEY_CPUS, "N", 0, "imaginary CPUs for sleeping work (default: 0, which is unlimited)", 0},
    {"scale", KEY_SCALE, "FACTOR", 0, "multiplies the workload's times and the delay (default: 1)", 0},
    {"delay", KEY_DELAY, "MS|backoff", 0, "mean pause before a retry (default: 30)", 0},
    {"warmup", KEY_WARMUP, "SECONDS", 0, "time before the measurement (default: 0)", 0},
    {"duration", KEY_DURATION, "SECONDS", 0, "measured time (default: 1)", 0},
    {0}};

static const struct real_engine *find_engine(const char *name) {
    static const struct real_engine *const engines[] = {&real_rocksdb_occ, &real_rocksdb_version, &real_rocksdb_2pl,
                                                        &real_rocksdb_si, &real_berkeley_2pl};
    for (size_t i = 0; i < sizeof engines / sizeof *engines; i++) {
        if (strcmp(engines[i]->name, name) == 0) {
            return engines[i];
        }
    }
    return NULL;
}

static double read_number(const char *word, double low, double high) {
    char *end;
    double number = strtod(word, &end);
    if (end == word || *end != '\0' || !(number >= low && number <= high)) {
        errx(2, "`%s' is no number from %g to %g", word, low, high);
    }
    return number;
}

static error_t read_option(int key, char *word, struct argp_state *state) {
    struct real_point *point = state->input;
    switch (key) {
    case KEY_ENGINE: point->engine = find_engine(word); break;
    case KEY_WORKLOAD: point->workload = real_workload_find(word); break;
    case KEY_CLIENTS: point->clients = (int)read_number(word, 1, CLIENTS_MAX); break;
    case KEY_CPUS: point->cpus = (int)read_number(word, 0, REAL_CPUS_MAX); break;
    case KEY_SCALE: point->scale = read_number(word, 0.01, 1000); break;
    case KEY_WARMUP: point->warmup_s = read_number(word, 0, 3600); break;
    case KEY_DURATION: point->duration_s = read_number(word, 0.01, 3600); break;
    case KEY_WORK:
        point->burns = strcmp(word, "burn") == 0;
        if (!point->burns && strcmp(word, "sleep") != 0) {
            argp_error(state, "--work is burn or sleep");
        }
        break;
    case KEY_DELAY:
        point->backs_off = strcmp(word, "backoff") == 0;
        if (!point->backs_off) {
            point->delay_ms = read_number(word, 0, 60000);
        }
        break;
    case ARGP_KEY_END:
        if (point->engine == NULL || point->workload == NULL) {
            argp_error(state, "name a known --engine and a known --workload");
        } else if (point->workload->consumes && !point->engine->can_consume) {
            argp_error(state, "%s cannot skip locked rows", point->engine->name);
        }
        break;
    default: return ARGP_ERR_UNKNOWN;
    }
    return 0;
}

/* Returns the sums of the clients' counts. */
static struct real_client run_clients(struct real_point *point) {
    static struct real_client clients[CLIENTS_MAX];
    unsigned short seeds[3] = {1, 2, 3};
    point->from_ms = real_now_ms() + 1e3 * point->warmup_s;
    point->until_ms = point->from_ms + 1e3 * point->duration_s;
    for (int i = 0; i < point->clients; i++) {
        clients[i].point = point;
        for (int k = 0; k < 3; k++) {
            clients[i].rng[k] = (unsigned short)nrand48(seeds);
        }
        if (pthread_create(&clients[i].thread, NULL, real_workload_run, &clients[i]) != 0) {
            errx(1, "cannot start %d threads", point->clients);
        }
    }

    struct real_client sum = {0};
    for (int i = 0; i < point->clients; i++) {
        pthread_join(clients[i].thread, NULL);
        sum.commits += clients[i].commits;
        sum.aborts += clients[i].aborts;
        sum.all_commits += clients[i].all_commits;
        sum.wait_ms += clients[i].wait_ms;
    }
    return sum;
}

int main(int argc, char **argv) {
    struct real_point point = {.clients = 1, .burns = true, .scale = 1, .delay_ms = 30, .duration_s = 1};
    argp_err_exit_status = 2;
    argp_parse(&(struct argp){.options = options, .parser = read_option}, argc, argv, 0, NULL, &point);
    prctl(PR_SET_TIMERSLACK, 1); /* Linux would otherwise add 50 microseconds to each sleep */

    point.engine->open();
    real_workload_fill(&point);
    struct real_client sum = run_clients(&point);
    real_workload_check(&point, sum.all_commits);

    double commits = (double)sum.commits, aborts = (double)sum.aborts;
    printf("throughput_tps,abort_rate,wait_per_commit_ms\n%.3f,%.4f,%.1f\n", commits / point.duration_s,
           aborts / fmax(aborts + commits, 1), sum.wait_ms / fmax(commits, 1));
    _Exit(fflush(stdout) == 0 ? 0 : 1); /* the table is in memory, and needs no closing */
}
