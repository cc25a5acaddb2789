/* own_file.h - what results record about an algorithm from a user's file (`-a mine.c`).
 *
 * Manifests and part files describe each such algorithm: its files, its promise and its options. From that description,
 * `plot`, `report` and `merge` register a stand-in, with which the stored config loads.
 *
 * Invariant: a stand-in has no code and is never simulated. Nothing here opens a file that a description names. */
#ifndef CCSIM_EXPERIMENTS_CONFIG_OWN_FILE_H
#define CCSIM_EXPERIMENTS_CONFIG_OWN_FILE_H

#include <jansson.h>

#include "sim/core/cc/cc.h"

struct own_file {
    const char *path;     /* as the user typed it */
    const char *revision; /* changes with the file, its own headers and ccsim's source */
    json_t *hashes;       /* the `name` and `sha256` of the file, and of each of its own headers */
    json_t *limits;       /* the bottlenecks of bottleneck_curve.h by point, because some of them need a simulation */
};

/* Registers a copy of `ops`, and returns it. Takes over `hashes`. */
const struct cc_ops *own_file_register(const struct cc_ops *ops, const char *path, json_t *hashes);
/* Returns the first algorithm that comes from a file, or NULL. */
const struct cc_ops *own_file_first(void);

/* Checks that the options have names and valid defaults. Otherwise adds the mistake to `error`. */
bool own_file_check_options(const struct option_table *table, struct text *error);

/* Returns the array `own_algorithms`, which describes all registered algorithms from files. */
json_t *own_file_describe_all(void);
/* Registers a stand-in for each valid description whose name is free. */
void own_file_register_stand_ins(const json_t *descriptions);
/* Returns the file of a described algorithm that is not registered with the described revision, or NULL. */
const char *own_file_find_changed(const json_t *descriptions);

#endif
