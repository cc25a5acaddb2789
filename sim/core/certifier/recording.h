/* recording.h - writes and judges history files, which list the events of a run, one per line
 * (docs/lookup/history-format.md). */
#ifndef CCSIM_CORE_CERTIFIER_RECORDING_H
#define CCSIM_CORE_CERTIFIER_RECORDING_H

#include <stdint.h>
#include <stdio.h>

#include "sim/core/base/text/text.h"
#include "sim/core/certifier/certifier_sites.h"

/* The first line of a history file. It identifies the format. */
extern const char recording_magic[], recording_magic_distributed[];

extern const char recording_sights[]; /* the letter of each enum certifier_sight */

struct recording_verdict {
    enum certifier_level level; /* the level against which the history was checked */
    struct certifier_counts counts;
    struct text witness;
    uint64_t aborts, unfinished;
    uint64_t partly_judged; /* committed transactions that passed over rows because of SKIP LOCKED or a limit */
    bool is_waived;         /* the engine broke its level as the real database does */
    bool distributed;
    enum certifier_real_time real_time; /* the promise of a distributed run */
    struct text real_time_witness;
};

/* Records that the transaction skipped a locked row, if the certifier writes a history file. */
void recording_skip_locked(struct certifier *certifier, const struct node *txn);

/* Records that the engine's promise is waived, if the certifier writes a history file. */
void recording_waive(struct certifier *certifier);

/* Reads the next non-empty line into `line`, removes its comment and collapses its blanks. Advances the line counter
 * *number. Returns the line's length, 0 at the end of the file, or RECORDING_LINE_BYTES if the line is too long. */
enum { RECORDING_LINE_BYTES = 1024 };
size_t recording_next_line(FILE *file, char line[RECORDING_LINE_BYTES], uint64_t *number);

/* Reads a history file from its first line and checks it against `level`. CERTIFIER_LEVELS selects the level that
 * the file names. For an invalid file, returns false and adds "source:line: message" to *error. */
bool certifier_judge_history(FILE *file, const char *source, enum certifier_level level,
                             struct recording_verdict *verdict, struct text *error);
void recording_verdict_free(struct recording_verdict *verdict);

#endif
