/* Memory does not grow with the length of a run: a run ten times longer has the same peak, for every algorithm and with
 * rows that come and go. Each run is a process of its own, so that the peak is its own. */
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/core/base/memory.h"
#include "sim/core/cc/cc.h"
#include "tests/support/runs.h"
#include "tests/support/selection.h"

/* The kernel counts resident pages in batches for each processor, so differences up to NOISE_KIB mean nothing. The runs
 * are long enough to show a leak of LEAK_BYTES at each commit. */
enum { NOISE_KIB = 768, LEAK_BYTES = 48 };

struct load {
    const char *workload, *settings;
    int seconds; /* of the shorter run */
};

#define HOT_ROW \
    "system.cpus=8 cost.log_force=1ms restart.delay=exp(2ms) workload.rows=1000 workload.write_fraction=0.5 "
#define BANK "system.cpus=4 cost.cpu_access=exp(1ms) restart.delay=exp(5ms) workload.rows=50 "

/* The second load of each pair is for `make check-long` and for selected algorithms.
 * The first needs fewer accesses for each commit. */
static const struct load hot_row[] = {{"hot_row", HOT_ROW "system.terminals=3 workload.accesses=2", 8},
                                      {"hot_row", HOT_ROW "system.terminals=32", 30}};
static const struct load bank[] = {{"bank", BANK "system.terminals=6 workload.audit_fraction=0.01", 3},
                                   {"bank", BANK "system.terminals=16 workload.audit_fraction=0.05", 30}};

static long peak_kib(const struct cc_ops *algorithm, const struct load *load, int seconds) {
    struct spec spec;
    struct text settings = {0}, error = {0};
    /* Engines take seconds to resolve a deadlock. A short run must include that work too. */
    const char *prompt = load->seconds < 30 ? runs_prompt(algorithm->name) : "";
    text_add(&settings, "%s %s warmup=0s duration=%ds", load->settings, prompt, seconds);
    assert_true(spec_open(&spec, algorithm->name, load->workload) && spec_set(&spec, text_string(&settings), &error));
    spec.run.algorithm = algorithm;
    pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        struct run_result result;
        run_simulate(&spec.run, &result);
        _exit(result.status == RUN_OK && result.commits > 0 ? 0 : 1);
    }
    spec_close(&spec);
    text_free(&settings);
    struct rusage usage;
    int status;
    assert_int_equal(wait4(child, &status, 0, &usage), child);
    assert_true(WIFEXITED(status) && WEXITSTATUS(status) == 0);
    return usage.ru_maxrss;
}

static long growth_kib(const struct cc_ops *algorithm, const struct load *load) {
    long brief = peak_kib(algorithm, load, load->seconds);
    return peak_kib(algorithm, load, 10 * load->seconds) - brief;
}

/* The short suite gives each algorithm one of the two workloads: `half` is 0 or 1. */
static void expect_flat(const struct load loads[2], size_t half) {
#ifdef __SANITIZE_ADDRESS__
    skip(); /* the sanitizer keeps the frames of returned functions, so its own memory grows */
#endif
    bool is_full_size = test_long() || selection_is_partial();
    const struct load *load = &loads[is_full_size];
    SELECTION_EACH (i) {
        if (!is_full_size && i % 2 != half) {
            continue;
        }
        long growth = growth_kib(cc_registry[i], load);
        print_message("%s: %ld KiB\n", cc_registry[i]->name, growth);
        if (growth > NOISE_KIB) {
            fail_msg("%s, %s: a run ten times longer needs %ld KiB more", cc_registry[i]->name, load->workload, growth);
        }
    }
}

static void hot_row_is_flat(void **state) {
    (void)state;
    expect_flat(hot_row, 0);
}

static void bank_is_flat(void **state) {
    (void)state;
    expect_flat(bank, 1);
}

static void *volatile leaked;

static void commit_and_leak(struct cc *cc, struct txn *txn) {
    leaked = mem_new(1, LEAK_BYTES);
    cc_find("2pl")->commit(cc, txn);
}

static void a_leak_at_each_commit_is_caught(void **state) {
    (void)state;
    struct cc_ops leaking = *cc_find("2pl");
    leaking.commit = commit_and_leak;
    long on_hot_row = growth_kib(&leaking, hot_row), on_bank = growth_kib(&leaking, bank);
    print_message("the leak takes %ld and %ld KiB\n", on_hot_row, on_bank);
    assert_true(on_hot_row > NOISE_KIB && on_bank > NOISE_KIB);
}

TEST_GROUP(flat_memory, cmocka_unit_test(hot_row_is_flat), cmocka_unit_test(bank_is_flat),
           cmocka_unit_test(a_leak_at_each_commit_is_caught))
