/* old_journal.h - reads the journals and shards of the versions up to 1.4.0.
 *
 * Their headers name no version. Their keys lack some settings (experiment_run_key_without_switches), so a run
 * also has a *revision*, such as `algorithm.mine=file-0123456789abcdef,run_length=3`. */
#ifndef CCSIM_EXPERIMENTS_OLD_FORMATS_OLD_JOURNAL_H
#define CCSIM_EXPERIMENTS_OLD_FORMATS_OLD_JOURNAL_H

#include <stdint.h>

struct old_release {
    const char *version;
    const char *source; /* its SHA-256, or "" if the header does not prove it */
};

/* Returns the release that wrote a header with these two fields. Returns NULL if its source was changed. */
const struct old_release *old_journal_release(uint64_t build, const char *config);

/* Returns a digest of the settings that the keys lack, from the config of a header. Runs with the same key differ if the
 * digests of their headers do. */
uint64_t old_journal_switches(const char *config);

/* Whether the run came from another state of a user's algorithm than `own_algorithms`, a field of the header, describes. */
bool old_journal_is_outdated(const char *revision, const char *own_algorithms);

#endif
