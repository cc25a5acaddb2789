/* test_poller.c - the poller's contract. `make check-posix` runs these tests with the portable poller. */
#include "sim/system/poller.h"

#include <poll.h>
#include <unistd.h>

#include "sim/servers/driver/server_wait.h"
#include "sim/system/platform.h"
#include "tests/support/harness.h"

enum { READ_END, WRITE_END };

static struct poller *poller; /* a poller is never freed */
static void *ready[POLLER_READY_MAX];

static void open_poller(void) {
    if (poller == NULL) {
        poller = poller_new();
    }
    assert_non_null(poller);
}

static int ready_now(void) {
    int64_t now_ns = server_now_ns();
    return poller_wait(poller, now_ns, now_ns, ready);
}

static void watch_new_pipe(int ends[2]) {
    assert_true(platform_pipe(ends));
    assert_true(poller_watch(poller, ends[READ_END], 0, POLLIN, ends));
}

static void close_pipe(const int ends[2]) {
    assert_true(poller_watch(poller, ends[READ_END], POLLIN, 0, NULL));
    close(ends[READ_END]);
    close(ends[WRITE_END]);
}

static void only_a_watched_and_ready_descriptor_is_reported(void **state) {
    (void)state;
    open_poller();
    int silent[2], written[2];
    watch_new_pipe(silent);
    watch_new_pipe(written);
    assert_int_equal(ready_now(), 0);

    assert_int_equal(write(written[WRITE_END], "x", 1), 1);
    assert_int_equal(ready_now(), 1);
    assert_ptr_equal(ready[0], written);

    assert_true(poller_watch(poller, written[READ_END], POLLIN, 0, NULL));
    assert_int_equal(ready_now(), 0);
    close_pipe(silent);
    close_pipe(written);
}

static void a_closed_descriptor_does_not_hide_the_others(void **state) {
    (void)state;
    open_poller();
    int lost[2], written[2];
    watch_new_pipe(lost);
    watch_new_pipe(written);
    assert_int_equal(write(written[WRITE_END], "x", 1), 1);
    close(lost[READ_END]);

    assert_in_range(ready_now(), 0, 1); /* this call may only notice the closed descriptor */
    assert_int_equal(ready_now(), 1);
    assert_ptr_equal(ready[0], written);
    close(lost[WRITE_END]);
    close_pipe(written);
}

static void a_full_list_starves_no_descriptor(void **state) {
    (void)state;
    open_poller();
    enum { PIPES = POLLER_READY_MAX + 10 };
    int pipes[PIPES][2];
    for (int i = 0; i < PIPES; i++) {
        watch_new_pipe(pipes[i]);
        assert_int_equal(write(pipes[i][WRITE_END], "x", 1), 1);
    }

    bool is_reported[PIPES] = {false};
    for (int round = 0; round < 2; round++) {
        assert_int_equal(ready_now(), POLLER_READY_MAX);
        for (int i = 0; i < POLLER_READY_MAX; i++) {
            int (*ends)[2] = ready[i];
            is_reported[ends - pipes] = true;
        }
    }
    for (int i = 0; i < PIPES; i++) {
        assert_true(is_reported[i]);
        close_pipe(pipes[i]);
    }
}

/* A poller that did not sleep would need thousands of calls. A slow machine needs fewer. */
static void a_wait_sleeps_until_it_is_due(void **state) {
    (void)state;
    open_poller();
    int64_t due_ns = server_now_ns() + SERVER_SECOND_NS / 50;
    int calls = 0;
    for (int64_t now_ns = server_now_ns(); now_ns < due_ns; now_ns = server_now_ns()) {
        assert_int_equal(poller_wait(poller, now_ns, due_ns, ready), 0);
        calls++;
    }
    assert_in_range(calls, 0, 20);
}

TEST_GROUP(poller, cmocka_unit_test(only_a_watched_and_ready_descriptor_is_reported),
           cmocka_unit_test(a_closed_descriptor_does_not_hide_the_others),
           cmocka_unit_test(a_full_list_starves_no_descriptor), cmocka_unit_test(a_wait_sleeps_until_it_is_due))
