#include "sim/core/store/awaited.h"

const char *const awaited_names[AWAITS_KINDS] = {
    [AWAITS_UNNAMED] = "the turn to run",   [AWAITS_PARTITION] = "a partition",
    [AWAITS_DATABASE] = "the database",     [AWAITS_BATCH] = "the next batch",
    [AWAITS_SNAPSHOT] = "a safe snapshot",  [AWAITS_COMMIT] = "the turn to commit",
    [AWAITS_TURN] = "the turn to validate", [AWAITS_BARRIER] = "the rest of the batch",
};
