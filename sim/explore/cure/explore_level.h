/* explore_level.h - the same input at another isolation level.
 *
 * A product such as postgres takes its level as an option. A *fixed name* such as postgres-rr includes its level, and
 * reaches the other levels through its product. A fixed name without a product has *siblings*: lock-rr has lock-rc and
 * 2pl. Here, a level has the name that the product gives it (product.h). */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_LEVEL_H
#define CCSIM_EXPLORE_CURE_EXPLORE_LEVEL_H

#include "sim/core/store/level.h"
#include "sim/explore/search/explore_subject.h"

/* The values of -a and --level that ask for a default level. NULL keeps the input's value. */
struct explore_level_flags {
    const struct cc_ops *algorithm;
    const char *level;
};

static inline bool explore_level_changes(struct explore_level_flags flags) {
    return flags.algorithm != NULL || flags.level != NULL;
}

/* The level of the transactions that set none. */
enum level explore_level_default(const struct explore_input *input);
/* The bit set of the levels that the input can have, itself or through another algorithm. */
unsigned explore_level_all(const struct explore_input *input);
/* Whether the other levels belong to siblings. Then all transactions must have the same level. */
bool explore_level_has_siblings(const struct explore_input *input);
/* The bit set of the levels that are compared with the level of `input`. It is empty if the algorithm has no default
 * level to change, or if the subject was refused or sets a level itself. */
unsigned explore_level_others(const struct explore_input *input, const struct explore_subject *subject);

/* `level` is one of explore_level_all. The flags are empty if the algorithm has no default level to change. */
struct explore_level_flags explore_level_flags_for(const struct explore_input *input, enum level level);
/* Changes the algorithm and the options of `input`. Returns its new options, for mem_free. */
[[nodiscard]] void *explore_level_apply(struct explore_input *input, struct explore_level_flags flags);

#endif
