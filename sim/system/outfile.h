/* outfile.h - files that appear whole or not at all: written under a temporary name in the same folder, forced to disk,
 * then renamed. Until outfile_commit the old file of that name is untouched. The caller decides whether it may be
 * replaced (ownership.h).
 *
 * Each temporary file has its own name, `.ccsim-PID-N.EXTENSION.tmp`, and is locked while it is open. */
#ifndef CCSIM_SYSTEM_OUTFILE_H
#define CCSIM_SYSTEM_OUTFILE_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/text/text.h"

struct outfile {
    char *path, *temporary; /* NULL: not open */
    int descriptor;
    uint64_t size;   /* bytes written, including those still in the buffer */
    uint64_t digest; /* a hash of the bytes written */
    struct text buffer;
    int error; /* errno of the first failure; later writes do nothing */
};

/* Creates the file under a temporary name. On failure, returns false and sets file->error. */
bool outfile_open(struct outfile *file, const char *folder, const char *name);
/* Like outfile_open, for a path that the user gave. A symbolic link stays, and its target is replaced. */
bool outfile_open_path(struct outfile *file, const char *path);
bool outfile_write(struct outfile *file, const char *bytes, size_t count);

/* Reads back exactly `count` written bytes. Returns false on an error. */
bool outfile_read(struct outfile *file, uint64_t offset, char *bytes, size_t count);

/* Forces the content to disk, still under the temporary name. */
bool outfile_finish(struct outfile *file);

/* Gives the file its final name and forces the folder to disk. Call outfile_finish first. */
bool outfile_commit(struct outfile *file);

/* Changes the name that outfile_commit will give the file. It must be on the same file system. */
void outfile_redirect(struct outfile *file, const char *folder, const char *name);

/* Frees the object. An uncommitted file is deleted. */
void outfile_close(struct outfile *file);

/* Locks an open file or folder. Returns false if another process still holds the lock after a second. The wait lets
 * the workers of a killed ccsim exit. */
bool outfile_lock(int descriptor);

/* Deletes the temporary files that killed processes left in the folder. */
void outfile_sweep(const char *folder);

/* Returns the digest that an outfile with this file's content has, or 0 if the file cannot be read. */
uint64_t outfile_digest(const char *path);

/* Extends a digest, which starts as 0, by some bytes. */
uint64_t outfile_digest_bytes(uint64_t digest, const char *bytes, size_t count);

/* Creates the folder and its parents. Sets *created if the folder is new. On failure, returns false and sets errno. */
bool outfile_make_folder(const char *folder, bool *created);

/* Creates a private folder in TMPDIR or /tmp, and writes its path into the empty `folder`. The caller deletes it. On
 * failure, returns false and adds a message to `error`. */
bool outfile_make_temporary_folder(struct text *folder, struct text *error);

/* Moves the file FOLDER/NAME into the folder that `place` names. If `place` is an empty text, creates
 * FOLDER/set-aside/N first and stores that path in `place`. On failure, returns false and sets errno. */
bool outfile_set_aside(const char *path, struct text *place);

bool outfile_exists(const char *folder, const char *name);

/* Returns the file's content as a string. Free it with mem_free. On failure, returns NULL and sets errno. */
char *outfile_load(const char *path);
/* Like outfile_load, for a file that may hold zero bytes. `content` is an empty text. */
bool outfile_load_bytes(const char *path, struct text *content);

/* Writes the absolute path without links into the empty text `out`. The file and its folders need not exist. */
void outfile_resolve(const char *path, struct text *out);

#endif
