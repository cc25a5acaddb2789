/* test_server_machine.c - names the disturbances that a made-up /proc shows. */
#include "sim/servers/measure/server_machine.h"

#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <sys/stat.h>

#include "tests/support/harness.h"

static FILE *create_file(const char *folder, const char *name) {
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/%s", test_directory(), folder);
    mkdir(path, 0700);
    snprintf(path, sizeof path, "%s/%s/%s", test_directory(), folder, name);
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    return file;
}

static void write_file(const char *folder, const char *name, const char *content) {
    FILE *file = create_file(folder, name);
    fputs(content, file);
    fclose(file);
}

/* One CPU has had 1,000 ticks. A process and its ended children have used 120 of them. */
static struct disturbances judge(int idle, int stolen, const char *program, int flags, bool is_local) {
    FILE *file = create_file(".", "stat");
    fprintf(file, "cpu  9 9 9 9999 9 9 9 9 0 0\ncpu%d %d 0 0 %d 0 0 0 %d 0 0\nintr 5\n", sched_getcpu(),
            1000 - idle - stolen, idle, stolen);
    fclose(file);

    file = create_file("99999999", "stat");
    fprintf(file, "99999999 (%s) R 0 7 7 0 -1 %d 1 1 1 1 30 30 30 30 20 0 1\n", program, flags);
    fclose(file);

    struct server_machine after = server_machine_read(test_directory(), test_directory());
    return server_machine_judge(&(struct server_machine){0}, &after, is_local);
}

static void assert_only(struct disturbances found, enum disturbance expected) {
    for (enum disturbance kind = 0; kind < DISTURBANCE_KINDS; kind++) {
        assert_int_equal(found.has[kind], kind == expected);
    }
}

static void names_each_disturbance(void **state) {
    (void)state;
    write_file("2", "stat", "2 (kthreadd) S 0 0 0 0 -1 2129984 0 0 0 0 0 0 0 0\n");
    assert_only(judge(500, 150, "postgres", 0, true), DISTURBANCE_HOST);
    assert_only(judge(500, 50, "a) b", 0, true), DISTURBANCE_PROGRAMS);
    assert_only(judge(50, 0, "mysqld", 0, true), DISTURBANCE_DRIVER);
}

static void the_kernel_and_a_remote_server_disturb_nothing(void **state) {
    (void)state;
    assert_only(judge(50, 0, "kworker/0:1", 0x200040, false), DISTURBANCE_KINDS);
}

static void a_container_hides_programs_and_has_a_quota(void **state) {
    (void)state;
    write_file("2", "stat", "");
    assert_only(judge(500, 0, "postgres", 0, true), DISTURBANCE_OUTSIDE);
    assert_false(judge(500, 0, "sh", 0, true).has[DISTURBANCE_OUTSIDE]); /* the server is outside */

    write_file("self", "cgroup", "0::/pod/box\n");
    write_file("pod", "cpu.stat", "usage_usec 9\nnr_periods 100\nnr_throttled 20\n");
    assert_only(judge(850, 0, "postgres", 0, true), DISTURBANCE_QUOTA);
    write_file("pod", "cpu.stat", "nr_periods 100\nnr_throttled 5\n");
    assert_only(judge(850, 0, "postgres", 0, true), DISTURBANCE_KINDS);
}

static void a_system_without_proc_is_not_called_quiet(void **state) {
    (void)state;
    struct server_machine machine = server_machine_read(NULL, NULL);
    assert_only(server_machine_judge(&machine, &machine, true), DISTURBANCE_UNKNOWN);
}

TEST_GROUP(server_machine, cmocka_unit_test(names_each_disturbance),
           cmocka_unit_test(a_system_without_proc_is_not_called_quiet),
           cmocka_unit_test(a_container_hides_programs_and_has_a_quota),
           cmocka_unit_test(the_kernel_and_a_remote_server_disturb_nothing))
