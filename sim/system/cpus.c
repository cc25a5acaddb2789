#include "sim/system/cpus.h"

#include <dirent.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "sim/core/base/text/text.h"
#include "sim/system/platform.h"

#ifdef PLATFORM_LINUX

int cpus_count(void) {
    cpu_set_t allowed;
    if (sched_getaffinity(0, sizeof allowed, &allowed) != 0) {
        return 1;
    }
    return CPU_COUNT(&allowed);
}

bool cpus_may_use(size_t cpu) {
    cpu_set_t allowed;
    return sched_getaffinity(0, sizeof allowed, &allowed) == 0 && CPU_ISSET(cpu, &allowed);
}

/* Confined processes get the CPUs from this one on. The system has chosen it for ccsim, so it is probably not the CPU
 * of another command's server. Forked processes inherit the choice. */
static size_t first_cpu;

/* The set is empty if the system refuses to tell or to change the CPUs of a process. */
static const cpu_set_t *allowed_cpus(void) {
    static cpu_set_t allowed;
    static bool is_known;
    if (is_known) {
        return &allowed;
    }

    is_known = true;
    int current = sched_getcpu();
    first_cpu = (size_t)MAX(current, 0);
    if (sched_getaffinity(0, sizeof allowed, &allowed) != 0 || sched_setaffinity(0, sizeof allowed, &allowed) != 0) {
        CPU_ZERO(&allowed);
    }
    return &allowed;
}

bool cpus_can_confine(int64_t count) { return count <= CPU_COUNT(allowed_cpus()); }

/* The list of a core's hyperthreads begins with the lowest number. */
static bool is_first_of_its_core(size_t cpu) {
    SCOPED_TEXT(path);
    text_add(&path, "/sys/devices/system/cpu/cpu%zu/topology/thread_siblings_list", cpu);
    FILE *file = fopen(path.bytes, "re");
    if (file == NULL) {
        return true;
    }

    char line[64];
    bool is_first = fgets(line, sizeof line, file) == NULL || strtoul(line, NULL, 10) == cpu;
    fclose(file);
    return is_first;
}

static void add_cpus(cpu_set_t *chosen, int64_t count, bool one_for_each_core) {
    for (size_t i = 0; i < CPU_SETSIZE && CPU_COUNT(chosen) < count; i++) {
        size_t cpu = (first_cpu + i) % CPU_SETSIZE;
        if (CPU_ISSET(cpu, allowed_cpus()) && (!one_for_each_core || is_first_of_its_core(cpu))) {
            CPU_SET(cpu, chosen);
        }
    }
}

void cpus_confine(pid_t process, int64_t count) {
    cpu_set_t chosen;
    CPU_ZERO(&chosen);
    add_cpus(&chosen, count, /* one_for_each_core */ true);
    add_cpus(&chosen, count, /* one_for_each_core */ false);
    sched_setaffinity(process, sizeof chosen, &chosen);

    /* Each further thread has a set of its own. A thread may end meanwhile, so a failure is ignored. */
    SCOPED_TEXT(path);
    text_add(&path, "/proc/%ld/task", (long)process);
    DIR *threads = opendir(path.bytes);
    if (threads == NULL) {
        return;
    }
    for (const struct dirent *entry = readdir(threads); entry != NULL; entry = readdir(threads)) {
        if (entry->d_name[0] != '.') {
            sched_setaffinity((pid_t)strtol(entry->d_name, NULL, 10), sizeof chosen, &chosen);
        }
    }
    closedir(threads);
}

#else

int cpus_count(void) {
    int online = (int)sysconf(_SC_NPROCESSORS_ONLN);
    return MAX(online, 1);
}

bool cpus_may_use(size_t cpu) { return cpu < (size_t)cpus_count(); }

bool cpus_can_confine(int64_t count) {
    (void)count;
    return false;
}

void cpus_confine(pid_t process, int64_t count) {
    (void)process;
    (void)count;
}

#endif
