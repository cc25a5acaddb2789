/* long_scan.h - finds the statement of a point's SQL that scans the most rows.
 *
 * The model plans by a fixed rule, and charges cost.cpu_access for each row. A server does neither, so a result that rests on
 * a scan must say so. The rows are counted in a trial, which therefore misses a scan in a rare branch. */
#ifndef CCSIM_EXPERIMENTS_RESULTS_LONG_SCAN_H
#define CCSIM_EXPERIMENTS_RESULTS_LONG_SCAN_H

#include "sim/core/exec/spec/run_spec.h"

enum { LONG_SCAN_WORDS_SIZE = 160 };

struct long_scan {
    double rows; /* in one transaction of its type. 0: no statement scans many rows */
    double ms;   /* their CPU time in a mean transaction of the mix. 0 if types have their own loads */
    char words[LONG_SCAN_WORDS_SIZE]; /* "view.sql:5 scans about 60,000 rows of comments" */
};

struct long_scans {
    struct long_scan longest;   /* has the most rows */
    struct long_scan costliest; /* has the most `ms` */
};

struct long_scans long_scans_find(const struct run_spec *spec);

#endif
