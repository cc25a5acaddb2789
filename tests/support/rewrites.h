/* rewrites.h - runs the experiment on two versions of SQL, without a timed run. */
#ifndef CCSIM_TESTS_SUPPORT_REWRITES_H
#define CCSIM_TESTS_SUPPORT_REWRITES_H

#include "workloads/likeness.h"

/* A pair has the common SQL, a line `== old` with the rest of the old version, and a line `== new` with that of the new one. */
struct likeness rewrites_compare(const char *algorithm, const char *pair);
/* Uses mysql if the pair names InnoDB, and otherwise postgres. */
struct likeness rewrites_compare_file(const char *path);
/* Searches a single version for a race. */
struct likeness rewrites_find_race(const char *algorithm, const char *sql);

#endif
