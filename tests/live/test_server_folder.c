/* The sweep of temporary folders, while other processes create and remove theirs. */
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/servers/target/server_folder.h"
#include "sim/servers/target/server_process.h"
#include "tests/support/harness.h"

enum { OWNERS = 4, FOLDERS_PER_OWNER = 500 };

static int leftovers;

/* The sweep also visits /tmp, whose leftovers do not count. */
static void count_leftover(const char *work) {
    if (strstr(work, test_directory()) != NULL) {
        leftovers++;
    }
    server_process_stop_orphan(work);
}

/* Removes each of its folders, except the last one. */
static void run_owner(void) {
    struct server_folder folder = {0};
    struct text error = {0};
    for (int i = 0; i < FOLDERS_PER_OWNER; i++) {
        server_folder_remove(&folder);
        if (!server_folder_create(&folder, /* for_server */ false, &error)) {
            _exit(EXIT_FAILURE);
        }
    }
    _exit(EXIT_SUCCESS);
}

static void finds_only_the_folders_of_dead_owners(void **state) {
    (void)state;
    assert_int_equal(setenv("TMPDIR", test_directory(), /* overwrite */ 1), 0);
    for (int i = 0; i < OWNERS; i++) {
        pid_t owner = fork();
        assert_true(owner >= 0);
        if (owner == 0) {
            run_owner();
        }
    }

    int running = OWNERS;
    while (running > 0) {
        int status = 0;
        if (waitpid(-1, &status, WNOHANG) > 0) {
            assert_int_equal(status, 0);
            running--;
        }
        server_folder_sweep(count_leftover);
    }
    assert_int_equal(leftovers, OWNERS);
}

TEST_GROUP(server_folder, cmocka_unit_test(finds_only_the_folders_of_dead_owners))
