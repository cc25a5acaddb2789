/* pause_marks.h - which of a source's rare pauses (struct source_pause) a run has reached. */
#ifndef CCSIM_WORKLOADS_PAUSE_MARKS_H
#define CCSIM_WORKLOADS_PAUSE_MARKS_H

#include <stddef.h>
#include <stdint.h>

/* Bit sets of the pauses. */
struct pause_marks {
    uint64_t drawn;   /* a client has tested the draw */
    uint64_t entered; /* the draw has led a client into the pause's branch */
};

/* Pauses from the 64th on share bits. */
static inline uint64_t pause_marks_bit(size_t pause) { return UINT64_C(1) << pause % 64; }

#endif
