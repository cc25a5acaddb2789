/* measured.h - what the manifest of a measured folder says about the server.
 *
 * Most of this text comes from the server. It is read without control characters, but is not escaped for any markup. */
#ifndef CCSIM_EXPERIMENTS_RESULTS_MEASURED_H
#define CCSIM_EXPERIMENTS_RESULTS_MEASURED_H

#include <jansson.h>

#include "sim/core/base/text/text.h"

struct measured {
    json_t *object; /* the manifest's field `measured`. NULL: the results are simulated, and the rest is empty */
    struct text server;
    struct text place;       /* the server, with its CPUs if they are known */
    struct text method, fit; /* as in manifest_measured; may be empty */
    bool is_confined, has_short_rounds;
    struct text no_prediction;   /* the sentence that says why the model refused; may be empty */
    struct text settings, notes; /* one on each line */
};

void measured_read(const json_t *manifest, struct measured *measured);
void measured_free(struct measured *measured);

/* Whether the key describes the simulated machine, and so has no effect on a server. */
bool measured_ignores_key(const char *key, bool is_confined);

/* The folders that a command reads when the user names one. */
struct measured_folders {
    const char *items[2]; /* the named folder, then its subfolder `measured` */
    size_t count;
    struct text inner;
};
/* Lists the subfolder if it holds results. Leaves out the named folder if only the subfolder does. Free `inner`. */
struct measured_folders measured_folders(const char *folder);

#endif
