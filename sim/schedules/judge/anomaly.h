/* anomaly.h - the names, help texts and examples of the anomalies and properties of a schedule.
 *
 * P0 to A5B: Berenson et al., "A Critique of ANSI SQL Isolation Levels" (SIGMOD 1995).
 * G0 to G2: Adya, Liskov, O'Neil, "Generalized Isolation Level Definitions" (ICDE 2000). */
#ifndef CCSIM_SCHEDULES_JUDGE_ANOMALY_H
#define CCSIM_SCHEDULES_JUDGE_ANOMALY_H

#include "sim/core/base/text/text.h"

enum anomaly_name {
    ANOMALY_P0,
    ANOMALY_P1,
    ANOMALY_P2,
    ANOMALY_P3,
    ANOMALY_P4,
    ANOMALY_A5A,
    ANOMALY_A5B,
    ANOMALY_G0, /* Adya's anomalies begin here */
    ANOMALY_G1A,
    ANOMALY_G1B,
    ANOMALY_G1C,
    ANOMALY_G_SINGLE,
    ANOMALY_G2_ITEM,
    ANOMALY_G2,
    ANOMALY_COUNT
};

struct anomaly_text {
    const char *name;      /* such as "G-single" */
    const char *title;     /* a few words, such as "dirty write" */
    const char *paragraph; /* the definition, the harm, and the levels that prevent it */
    const char *example;   /* a schedule that shows the anomaly or property */
};
extern const struct anomaly_text anomaly_texts[ANOMALY_COUNT];
/* Adds the title up to its comma, such as "dirty read". anomaly_add_name adds the code too: "dirty read (P1)". */
void anomaly_add_title(enum anomaly_name name, struct text *out);
void anomaly_add_name(enum anomaly_name name, struct text *out);
/* The steps of a lost update, except that the later write builds on the earlier one. The papers have no code for it. */
#define ANOMALY_STALE_READ_TITLE "update after a stale read"

/* The help texts of the properties of a schedule, indexed by enum judge_property. The definitions follow Bernstein,
 * Hadzilacos, Goodman, "Concurrency Control and Recovery in Database Systems" (1987). */
extern const struct anomaly_text property_texts[];
extern const unsigned property_text_count;

#endif
