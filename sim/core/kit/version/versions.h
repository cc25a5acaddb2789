/* versions.h - the options that say where a multiversion algorithm stores old versions, and when it removes them.
 *
 * - undo (InnoDB, Oracle): older versions form a chain behind the newest. A reader walks back to the version that it
 *   sees, and each skipped version costs a hop. Versions that no open snapshot needs are purged at once.
 * - heap (PostgreSQL): all versions of a row are stored side by side. A lookup costs a hop for each version except
 *   the wanted one. Versions that were rolled back, or that no open snapshot needs, are dead. They cost hops until
 *   the next vacuum.
 *
 * Both keep the version that the oldest snapshot sees, and all newer versions. Vacuums run at multiples of their
 * period. Vacuums and purges use no simulated CPU time.
 *
 * Invariant: if vacuums are on and old versions exist when a snapshot closes, the timer of the next vacuum is
 * running. */
#ifndef CCSIM_CORE_KIT_VERSION_VERSIONS_H
#define CCSIM_CORE_KIT_VERSION_VERSIONS_H

#include "sim/core/base/option/option.h"
#include "sim/core/kit/txn/instance.h"

enum versions { VERSIONS_UNDO, VERSIONS_HEAP };
enum vacuum { VACUUM_EVERY, VACUUM_OFF };

struct version_options {
    int versions;
    struct option_call vacuum;
};

extern const char *const versions_choices[], *const versions_vacuum_choices[];

/* Rows for an option table. `member` is the struct version_options in `struct_type`. */
#define VERSION_OPTIONS(struct_type, member)                                                                     \
    {.name = "versions",                                                                                         \
     .type = OPTION_CHOICE,                                                                                      \
     .offset = offsetof(struct_type, member.versions),                                                           \
     .fallback = "undo",                                                                                         \
     .choices = versions_choices,                                                                                \
     .flags = OPTION_HAS_LABELS,                                                                                 \
     .help = "where old versions are stored. undo: in a chain behind the newest version, purged as soon as "     \
             "no snapshot needs them. heap: beside the newest version, where every lookup must skip them until " \
             "a vacuum removes them"},                                                                           \
        {.name = "vacuum",                                                                                       \
         .type = OPTION_CALL,                                                                                    \
         .offset = offsetof(struct_type, member.vacuum),                                                         \
         .fallback = "every(30s)",                                                                               \
         .min = 1e-6,                                                                                            \
         .choices = versions_vacuum_choices,                                                                     \
         .flags = OPTION_HAS_LABELS,                                                                             \
         .help = "how often a vacuum removes the versions that no snapshot needs. No effect with versions = "    \
                 "undo"}

/* Call from cc_ops.start. */
void versions_start(struct cc *cc, const struct version_options *options);

/* cc_ops.options and cc_ops.start of an algorithm that has no other options. */
extern const struct option_table versions_only_options;
void versions_only_start(struct cc *cc);

/* Call after closing a snapshot. Purges the versions that no snapshot needs, or schedules a vacuum for them. */
void versions_settle(struct cc *cc);

/* Call when TIMER_VACUUM fires. */
void versions_vacuum(struct cc *cc);

/* Charges a reader for skipping `passed` versions. For a heap, sim/core/exec counts the hops instead. */
static inline void versions_walked(struct cc *cc, struct txn *txn, uint32_t passed) {
    if (!cc->store->is_heap) {
        txn->work.hops += passed;
    }
}

#endif
