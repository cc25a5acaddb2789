#include "sim/experiments/run/disturbance.h"

#include "sim/experiments/results/note.h"

const char *disturbance_sentence(enum disturbance kind) {
    static const char *const sentences[DISTURBANCE_KINDS] = {
        [DISTURBANCE_HOST] =
            "the host of this virtual machine stole " NOTE_DISTURBED " its CPU time, so the results may be too slow.",
        [DISTURBANCE_PROGRAMS] =
            "other programs used " NOTE_DISTURBED " the available CPU time. Stop them, and measure again.",
        [DISTURBANCE_OUTSIDE] = "programs outside this container used " NOTE_DISTURBED
                                " the CPU time. Unless that was the server, stop them, and measure again.",
        [DISTURBANCE_QUOTA] = "a CPU quota paused ccsim in " NOTE_DISTURBED
                              " the quota's periods, so the results may be too slow. Raise the container's CPU limit.",
        [DISTURBANCE_DRIVER] =
            "ccsim's driver shared the server's CPUs, which were all busy. Clients on another machine can get other results, and a sampled wait may name the wrong statement.",
        [DISTURBANCE_UNKNOWN] =
            "ccsim cannot see whether other programs used the CPUs, because this system has no /proc. Measure on an idle machine."};
    return sentences[kind];
}
