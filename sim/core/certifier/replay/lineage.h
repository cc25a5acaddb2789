/* lineage.h - records when each version of a row was superseded. The reader of history files uses it to detect reads
 * of outdated versions. */
#ifndef CCSIM_CORE_CERTIFIER_REPLAY_LINEAGE_H
#define CCSIM_CORE_CERTIFIER_REPLAY_LINEAGE_H

#include <stdint.h>

struct lineage;

struct lineage *lineage_new(void);
void lineage_free(struct lineage *lineage);

/* Adds a version that `writer` installed in commit number `seq`. It goes beneath `under`'s version, or on top if
 * `under` is 0. */
void lineage_add(struct lineage *lineage, uint16_t table, int64_t key, uint64_t writer, uint64_t under, uint64_t seq);

/* Whether a commit up to number `seq` superseded `writer`'s version. Writer 0 is the initial load. */
bool lineage_superseded(const struct lineage *lineage, uint16_t table, int64_t key, uint64_t writer, uint64_t seq);
/* Like lineage_superseded, for the version directly beneath `under`'s version. */
bool lineage_superseded_beneath(const struct lineage *lineage, uint16_t table, int64_t key, uint64_t under,
                                uint64_t seq);

#endif
