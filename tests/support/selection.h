/* selection.h - CCSIM_ALGORITHMS=2pl,occ restricts the slow tests of all algorithms to the named ones.
 *
 * The canary `none` is always selected. A test that is written for one algorithm ignores the selection. */
#ifndef CCSIM_TESTS_SUPPORT_SELECTION_H
#define CCSIM_TESTS_SUPPORT_SELECTION_H

#include <stddef.h>

/* Loops over the positions of the selected algorithms in cc_registry. */
#define SELECTION_EACH(i) for (size_t i = selection_next(0); (i) < cc_registry_count; (i) = selection_next((i) + 1))

/* Reads CCSIM_ALGORITHMS. Prints a message and returns false if a name is unknown. */
bool selection_read(void);

/* Whether algorithms were named. A sum over all algorithms may then miss its usual minimum. */
bool selection_is_partial(void);

/* The first selected position at or after `position`. Positions past the registry are returned unchanged. */
size_t selection_next(size_t position);

#endif
