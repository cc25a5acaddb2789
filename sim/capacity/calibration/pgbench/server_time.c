#include "sim/capacity/calibration/pgbench/server_time.h"

#include <dirent.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/system/platform.h"

struct process_times {
    bool is_postgres;
    int64_t parent, own_ticks, ended_ticks; /* ended_ticks: the CPU time of the children that have ended */
};

/* The fields are numbered as in proc_pid_stat(5). A process that does not exist gives zeros. */
static struct process_times read_process(int64_t id) {
    enum { FIELD_PARENT = 4, FIELD_USER = 14, FIELD_SYSTEM, FIELD_CHILD_USER, FIELD_CHILD_SYSTEM, FIELDS };
    char path[64];
    snprintf(path, sizeof path, "%s/%" PRId64 "/stat", platform_facts.proc, id);
    FILE *file = fopen(path, "r");
    if (file == NULL) {
        return (struct process_times){0};
    }
    char line[1024] = "";
    bool has_line = fgets(line, sizeof line, file) != NULL;
    fclose(file);

    /* The line begins like "12 (name) S ". The name may contain blanks and brackets. */
    char *at = has_line ? strrchr(line, ')') : NULL;
    if (at == NULL || strlen(at) < strlen(") S ")) {
        return (struct process_times){0};
    }
    int64_t fields[FIELDS] = {0};
    at += strlen(") S ");
    for (int i = FIELD_PARENT; i < FIELDS; i++) {
        fields[i] = strtoll(at, &at, 10);
    }

    bool is_postgres = strstr(line, "(postgres)") != NULL || strstr(line, "(postmaster)") != NULL;
    return (struct process_times){.is_postgres = is_postgres,
                                  .parent = fields[FIELD_PARENT],
                                  .own_ticks = fields[FIELD_USER] + fields[FIELD_SYSTEM],
                                  .ended_ticks = fields[FIELD_CHILD_USER] + fields[FIELD_CHILD_SYSTEM]};
}

int64_t server_time_find(int64_t member) {
    if (platform_facts.proc == NULL) {
        return 0;
    }
    struct process_times process = read_process(member);
    return process.is_postgres && read_process(process.parent).is_postgres ? process.parent : 0;
}

static int64_t ticks_of_children(int64_t server) {
    int64_t ticks = 0;
    DIR *folder = opendir(platform_facts.proc);
    if (folder == NULL) {
        return 0;
    }

    for (const struct dirent *entry = readdir(folder); entry != NULL; entry = readdir(folder)) {
        struct process_times process = read_process(strtoll(entry->d_name, NULL, 10));
        if (process.parent == server) {
            ticks += process.own_ticks + process.ended_ticks;
        }
    }
    closedir(folder);
    return ticks;
}

/* A child that ends during the count would be missed, so the count is then repeated. */
double server_time_seconds(int64_t server) {
    enum { TRIES = 100 };
    int64_t ticks = 0;
    for (int i = 0; i < TRIES; i++) {
        struct process_times first = read_process(server);
        ticks = first.own_ticks + first.ended_ticks + ticks_of_children(server);
        if (read_process(server).ended_ticks == first.ended_ticks) {
            break;
        }
    }
    return (double)ticks / (double)sysconf(_SC_CLK_TCK);
}
