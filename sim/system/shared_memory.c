#include "sim/system/shared_memory.h"

#include <sys/mman.h>

#include "sim/core/base/assertion.h"

void *shared_memory_new(size_t bytes) {
    void *block = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    CHECK_MSG(block != MAP_FAILED, "out of memory");
    return block;
}

void shared_memory_free(void *block, size_t bytes) { munmap(block, bytes); }
