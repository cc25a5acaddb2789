/* cpus.h - counts the CPUs, and confines a process to some of them. Only Linux can confine a process.
 *
 * The CPUs to choose from are those that ccsim may use at the first call of cpus_can_confine or cpus_confine. So make
 * that call before any process forks. */
#ifndef CCSIM_SYSTEM_CPUS_H
#define CCSIM_SYSTEM_CPUS_H

#include <stdint.h>
#include <sys/types.h>

/* The CPUs that this process may use now. taskset and cpus_confine limit them. */
int cpus_count(void);
bool cpus_may_use(size_t cpu);

/* Whether ccsim has this many CPUs, and the system lets it confine processes. */
bool cpus_can_confine(int64_t count);

/* Confines all threads of the process, and the children that it starts later. The same count always gives the same
 * CPUs. They belong to different cores if possible. */
void cpus_confine(pid_t process, int64_t count);

#endif
