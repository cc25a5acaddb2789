/* test_lost_wakes.c - a run, a played schedule and a storm each report a planted lost wake-up, with the transaction and
 * what it waited for. */
#include <fnmatch.h>
#include <math.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/core/exec/spec/spec.h"
#include "sim/core/exec/world.h"
#include "sim/schedules/player/player.h"
#include "sim/storm/storm.h"
#include "tests/support/harness.h"

static const struct cc_ops *sound;
static struct cc_ops broken;
static const struct harness *real_harness;
static struct harness tapped;
static uint64_t forgotten_id;
static struct txn *stale_blocker;
static bool only_at_commit;

/* Drops the wake-ups of one attempt. Prints its name, which the report must repeat. */
static void forget_one_waiter(void *world, struct txn *txn) {
    bool fits = txn->state == TXN_WAITING && !txn->doomed && (!only_at_commit || actor_of(txn)->phase == PHASE_PREPARE);
    if (forgotten_id == 0 && fits) {
        forgotten_id = txn->id;
        fprintf(stderr, "T%d is forgotten\n", (int)attempt_serial(txn->id));
    }
    if (txn->id != forgotten_id) {
        real_harness->wake(world, txn);
    }
}

static void start_tapped(struct cc *cc) {
    if (sound->start != NULL) {
        sound->start(cc);
    }
    forgotten_id = 0;
    real_harness = cc->harness;
    tapped = *real_harness;
    tapped.wake = forget_one_waiter;
    cc->harness = &tapped;
}

static void plant(const char *algorithm, bool at_commit) {
    sound = cc_find(algorithm);
    broken = *sound;
    broken.start = start_tapped;
    only_at_commit = at_commit;
}

/* Runs `action` in a child process, which must fail and report the forgotten transaction. */
static void expect_report(int (*action)(const char *), const char *argument, const char *awaited) {
    FILE *output = tmpfile();
    assert_non_null(output);
    fflush(NULL);
    pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        signal(SIGABRT, SIG_DFL);
        dup2(fileno(output), STDOUT_FILENO);
        dup2(fileno(output), STDERR_FILENO);
        _exit(action(argument));
    }
    int status;
    char said[4096] = "", pattern[256];
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(pread(fileno(output), said, sizeof said - 1, 0) >= 0);
    fclose(output);
    const char *name = said + strcspn(said, "T");
    snprintf(pattern, sizeof pattern, "*lost wake-up: %.*s *has waited for %s since*bug in %s.*",
             (int)strcspn(name, " "), name, awaited, sound->name);
    if (status == 0 || fnmatch(pattern, said, 0) != 0) {
        fail_msg("%s: status %d, expected %s in:\n%s", sound->name, status, pattern, said);
    }
}

/* Conflicts are rare, so most terminals continue beside the forgotten transaction. */
static int run_bank(const char *settings) {
    struct spec spec;
    struct text error = {0};
    struct run_result result;
    if (!spec_open(&spec, sound->name, "bank") ||
        !spec_set(&spec, "workload.rows=300 cost.log_force=exp(2ms) cost.cpu_validate=100us duration=5s", &error) ||
        !spec_set(&spec, settings, &error)) {
        fputs(text_string(&error), stderr);
        return 0;
    }
    spec.run.algorithm = &broken;
    run_simulate(&spec.run, &result);
    return 0;
}

static void a_run_names_the_waiter_and_the_row(void **state) {
    (void)state;
    static const char *const names[] = {"2pl", "2pl-timeout", "wound-wait", "wait-depth", "mgl",        "si",
                                        "ssi", "mvcc-rc",     "to",         "mvto",       "occ-forward"};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        plant(names[i], false);
        expect_report(run_bank, "system.terminals=16", "row * of accounts");
    }
    plant("wait-die", false);
    expect_report(run_bank, "system.terminals=16 restart.delay=adaptive", "row * of accounts");
    plant("2pl", false);
    expect_report(run_bank, "system.terminals=16 algorithm.detect=period(10ms)", "row * of accounts");
    expect_report(run_bank, "system.terminals=16 algorithm.detect=after(100ms)", "row * of accounts");
    expect_report(run_bank, "system.arrival_rate=300/s", "row * of accounts");
}

static void a_run_finds_waits_at_the_begin_and_the_commit(void **state) {
    (void)state;
    static const char *const names[] = {"2pl-basic", "occ", "silo"};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        plant(names[i], true);
        expect_report(run_bank, "system.terminals=16 workload.rows=30", "permission to commit");
    }
    plant("2pl-conservative", false);
    expect_report(run_bank, "system.terminals=16", "permission to begin");
}

static void commit_and_remember(struct cc *cc, struct txn *txn) {
    stale_blocker = forgotten_id == 0 ? txn : stale_blocker;
    sound->commit(cc, txn);
}

static void list_stale_blocker(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t most) {
    if (waiting->id == forgotten_id) {
        vector_push(out, stale_blocker);
    } else {
        cc_blockers(sound, cc, waiting, out, most);
    }
}

/* The blocker's terminal starts its next transaction in the same instant, so the pointer looks live afterwards. */
static void a_pointer_to_an_ended_blocker_hides_nothing(void **state) {
    (void)state;
    plant("to", false);
    broken.commit = commit_and_remember;
    broken.blockers = list_stale_blocker;
    expect_report(run_bank, "system.terminals=8 workload.rows=1000", "row * of accounts");
}

static int storm(const char *settings) {
    const struct cc_ops *algorithm = &broken;
    struct storm_request request = {.program = "ccsim",
                                    .algorithms = &algorithm,
                                    .algorithm_count = 1,
                                    .settings = settings,
                                    .seed = 1,
                                    .worlds_max = 80,
                                    .seconds = (double)INFINITY,
                                    .workers = 1};
    return storm_run(&request) == EXIT_CODE_BROKEN;
}

static void a_storm_names_the_waiter(void **state) {
    (void)state;
    plant("2pl", false);
    expect_report(storm, "detect=period(1ms)", "*");
    plant("wait-die", false);
    expect_report(storm, NULL, "*");
    plant("2pl-basic", true);
    expect_report(storm, NULL, "permission to commit");
}

static void a_play_names_the_waiter_its_step_and_its_blocker(void **state) {
    (void)state;
    static const char *const cases[][3] = {
        {"2pl", "w7(x) r4(x) c7 r3(y) c3 c4", "T4 waits at r4(x) for T7,"},
        {"2pl-timeout", "w1(x) w2(x) c1 c2", "T2 waits at w2(x) for T1,"},
        {"wound-wait", "r1(y) w2(x) w3(x) c2 w1(x) c1 c3", "T3 waits at w3(x) for T2,"},
        {"to", "w1(x) r2(x) a1 c2", "T2 waits at r2(x) for T1,"},
        {"2pl-basic", "w1(x) r2(x) c2 c1", "T2 waits at c2 for T1,"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct schedule_book book = {0};
        struct play play;
        plant(cases[i][0], false);
        schedule_parse(&book, "case", cases[i][1], strlen(cases[i][1]), NULL);
        play_record(&play, &book.schedules[0], &broken, NULL, 0);
        assert_contains(text_string(&play.lost_wake), cases[i][2]);
        play_free(&play);
        play_record(&play, &book.schedules[0], sound, NULL, 0);
        assert_string_equal(text_string(&play.lost_wake), "");
        play_free(&play);
        schedule_book_free(&book);
    }
}

TEST_GROUP(lost_wakes, cmocka_unit_test(a_run_names_the_waiter_and_the_row),
           cmocka_unit_test(a_run_finds_waits_at_the_begin_and_the_commit),
           cmocka_unit_test(a_pointer_to_an_ended_blocker_hides_nothing), cmocka_unit_test(a_storm_names_the_waiter),
           cmocka_unit_test(a_play_names_the_waiter_its_step_and_its_blocker))
