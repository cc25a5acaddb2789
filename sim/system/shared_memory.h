/* shared_memory.h - memory that stays shared with the processes that are forked later. */
#ifndef CCSIM_SYSTEM_SHARED_MEMORY_H
#define CCSIM_SYSTEM_SHARED_MEMORY_H

#include <stddef.h>

void *shared_memory_new(size_t bytes); /* zeroed; `bytes` must not be 0 */
void shared_memory_free(void *block, size_t bytes);

#endif
