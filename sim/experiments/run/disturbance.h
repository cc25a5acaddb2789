/* disturbance.h - what took CPU time from a measurement. */
#ifndef CCSIM_EXPERIMENTS_RUN_DISTURBANCE_H
#define CCSIM_EXPERIMENTS_RUN_DISTURBANCE_H

enum disturbance {
    DISTURBANCE_HOST,     /* the host of a virtual machine stole CPU time */
    DISTURBANCE_PROGRAMS, /* other programs ran */
    DISTURBANCE_DRIVER,   /* the driver and the server shared CPUs that were all busy. A calibration models this */
    DISTURBANCE_OUTSIDE,  /* programs ran that a container hides */
    DISTURBANCE_QUOTA,    /* a CPU quota paused ccsim */
    DISTURBANCE_UNKNOWN,  /* the system does not show what else ran */
    DISTURBANCE_KINDS
};

struct disturbances {
    bool has[DISTURBANCE_KINDS];
};

/* A smaller share of the CPUs' time is not reported. The sentences call it a tenth. */
#define DISTURBANCE_SHARE 0.1

/* Returns the text that follows "warning: " or "note: ". */
const char *disturbance_sentence(enum disturbance kind);

#endif
