/* outfile.c - buffered output files that are replaced atomically. */
#include "sim/system/outfile.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/digest.h"
#include "sim/core/base/memory.h"
#include "sim/system/platform.h"

enum { BUFFER_BYTES = 512 * 1024, FOLDER_MODE = 0777, FILE_MODE = 0666 };

static char *joined(const char *folder, const char *name) {
    struct text path = {0};
    text_add(&path, "%s/%s", folder, name);
    return path.bytes;
}

/* Deletes the temporary files that dead processes left behind. A live process holds a lock on its file. */
void outfile_sweep(const char *folder) {
    DIR *list = opendir(folder);
    if (list == NULL) {
        return;
    }

    for (const struct dirent *entry = readdir(list); entry != NULL; entry = readdir(list)) {
        if (fnmatch(".ccsim-[0-9]*-[0-9]*.tmp", entry->d_name, 0) != 0) {
            continue;
        }
        int descriptor = openat(dirfd(list), entry->d_name, O_RDWR | O_NOFOLLOW | O_CLOEXEC);
        if (descriptor < 0) {
            continue;
        }

        bool is_abandoned = flock(descriptor, LOCK_EX | LOCK_NB) == 0;
        if (is_abandoned) {
            unlinkat(dirfd(list), entry->d_name, 0);
        }
        close(descriptor);
    }
    closedir(list);
}

/* Creates and locks the temporary file. Returns 0 or an errno. After EEXIST the caller must try another name: this name
 * is taken, or outfile_sweep deleted the file before it was locked. */
static int create_locked(struct outfile *file) {
    file->descriptor = open(file->temporary, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, FILE_MODE);
    if (file->descriptor < 0) {
        return errno;
    }
    flock(file->descriptor, LOCK_EX); /* a failure is harmless: without working locks, outfile_sweep deletes nothing */
    if (access(file->temporary, F_OK) != 0) {
        close(file->descriptor);
        return EEXIST;
    }
    return 0;
}

bool outfile_open(struct outfile *file, const char *folder, const char *name) {
    static unsigned number; /* counts the temporary names of this process */
    const char *extension = strrchr(name, '.');
    if (extension == NULL) {
        extension = "";
    }
    struct text temporary = {0};
    *file = (struct outfile){.path = joined(folder, name)};
    outfile_sweep(folder);

    do {
        number++;
        text_clear(&temporary);
        text_add(&temporary, "%s/.ccsim-%ld-%u%.5s.tmp", folder, (long)getpid(), number, extension);
        file->temporary = temporary.bytes; /* on success, the file owns these bytes */
        file->error = create_locked(file);
    } while (file->error == EEXIST);

    if (file->error != 0) {
        text_free(&temporary);
        file->temporary = NULL;
    }
    return file->error == 0;
}

/* Extends a resolved path by one name. If the result does not exist, . and .. are applied to the text. */
static void resolve_step(struct text *path, const char *name) {
    SCOPED_TEXT(before);
    text_add(&before, "%s", text_string(path));
    text_add(path, "/%s", name);

    char resolved[PATH_MAX];
    const char *simpler = NULL;
    if (realpath(path->bytes, resolved) != NULL) {
        simpler = resolved;
    } else if (strcmp(name, ".") == 0) {
        simpler = before.bytes;
    } else if (strcmp(name, "..") == 0) {
        simpler = dirname(before.bytes);
    }

    if (simpler != NULL) {
        text_clear(path);
        text_add(path, "%s", simpler);
    }
}

void outfile_resolve(const char *path, struct text *out) {
    char current[PATH_MAX];
    bool is_relative = *path != '/';
    if (is_relative && realpath(".", current) != NULL) {
        text_add(out, "%s", current);
    } else {
        text_add(out, "/");
    }

    char *names = mem_string(path);
    char *rest = NULL;
    for (const char *name = strtok_r(names, "/", &rest); name != NULL; name = strtok_r(NULL, "/", &rest)) {
        resolve_step(out, name);
    }
    mem_free(names);
}

bool outfile_open_path(struct outfile *file, const char *path) {
    char resolved[PATH_MAX];
    const char *target = realpath(path, resolved) != NULL ? resolved : path;
    char *folder = mem_string(target);
    char *name = mem_string(target);
    bool good = outfile_open(file, dirname(folder), basename(name));
    mem_free(folder);
    mem_free(name);
    return good;
}

uint64_t outfile_digest_bytes(uint64_t digest, const char *bytes, size_t count) {
    for (size_t i = 0; i < count; i++) {
        digest = digest_add(digest, (unsigned char)bytes[i]);
    }
    return digest;
}

uint64_t outfile_digest(const char *path) {
    FILE *file = fopen(path, "rbe");
    if (file == NULL) {
        return 0;
    }

    uint64_t digest = 0;
    char block[BUFSIZ];
    while (!feof(file) && !ferror(file)) {
        size_t count = fread(block, 1, sizeof block, file);
        digest = outfile_digest_bytes(digest, block, count);
    }
    fclose(file);
    return digest;
}

static bool flush(struct outfile *file) {
    if (file->error == 0 && !platform_write(file->descriptor, file->buffer.bytes, file->buffer.length)) {
        file->error = errno;
    }
    text_clear(&file->buffer);
    return file->error == 0;
}

bool outfile_write(struct outfile *file, const char *bytes, size_t count) {
    text_add_bytes(&file->buffer, bytes, count);
    file->size += count;
    file->digest = outfile_digest_bytes(file->digest, bytes, count);
    if (file->buffer.length >= BUFFER_BYTES) {
        return flush(file);
    }
    return file->error == 0;
}

bool outfile_read(struct outfile *file, uint64_t offset, char *bytes, size_t count) {
    CHECK(offset + count <= file->size);
    if (file->error != 0 || !flush(file)) {
        return false;
    }

    size_t done = 0;
    while (done < count) {
        ssize_t got = pread(file->descriptor, bytes + done, count - done, (off_t)(offset + done));
        if (got > 0) {
            done += (size_t)got;
        } else if (got == 0 || errno != EINTR) {
            file->error = got == 0 ? EIO : errno;
            return false;
        }
    }
    return true;
}

bool outfile_finish(struct outfile *file) {
    if (flush(file) && fsync(file->descriptor) != 0) {
        file->error = errno;
    }
    return file->error == 0;
}

static void sync_folder_of(const char *path) {
    const char *slash = strrchr(path, '/');
    SCOPED_TEXT(folder);
    text_add_bytes(&folder, path, (size_t)(slash - path));
    int descriptor = open(text_string(&folder), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (descriptor >= 0) {
        fsync(descriptor); /* errors are ignored: some file systems cannot sync a folder */
        close(descriptor);
    }
}

bool outfile_commit(struct outfile *file) {
    if (file->error == 0 && rename(file->temporary, file->path) != 0) {
        file->error = errno;
    }
    if (file->error != 0) {
        return false;
    }

    mem_free(file->temporary);
    file->temporary = NULL;
    close(file->descriptor);
    sync_folder_of(file->path);
    return true;
}

void outfile_redirect(struct outfile *file, const char *folder, const char *name) {
    mem_free(file->path);
    file->path = joined(folder, name);
}

void outfile_close(struct outfile *file) {
    if (file->temporary != NULL) {
        unlink(file->temporary);
        close(file->descriptor);
    }
    mem_free(file->temporary);
    mem_free(file->path);
    text_free(&file->buffer);
    *file = (struct outfile){0};
}

bool outfile_lock(int descriptor) {
    enum { TRIALS = 20 };
    const struct timespec moment = {.tv_nsec = 50 * 1000000L};
    for (int trial = 1; flock(descriptor, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK; trial++) {
        if (trial == TRIALS) {
            return false;
        }
        nanosleep(&moment, NULL);
    }
    return true;
}

/* Creates the folder that the first `length` bytes of the path name, unless it exists. Returns 0 or an errno. */
static int make_prefix(const char *path, size_t length, bool *created) {
    SCOPED_TEXT(prefix);
    text_add_bytes(&prefix, path, length);
    *created = mkdir(prefix.bytes, FOLDER_MODE) == 0;
    if (*created || errno == EEXIST) {
        return 0;
    }
    return errno;
}

bool outfile_make_folder(const char *folder, bool *created) {
    size_t length = strlen(folder);
    *created = false;
    /* Like mkdir -p: for a/b/c, create a, a/b and a/b/c. */
    for (size_t end = 1; end <= length; end++) {
        bool ends_parent = folder[end] == '/' && end + 1 < length; /* a trailing slash ends no parent */
        bool ends_path = end == length;
        if (!ends_parent && !ends_path) {
            continue;
        }

        int failure = make_prefix(folder, end, created);
        if (failure != 0) {
            errno = failure;
            return false;
        }
    }

    /* The name may have existed already as a file. */
    struct stat facts;
    if (stat(folder, &facts) != 0) {
        return false;
    }
    bool is_folder = S_ISDIR(facts.st_mode);
    errno = is_folder ? 0 : ENOTDIR;
    return is_folder;
}

bool outfile_make_temporary_folder(struct text *folder, struct text *error) {
    const char *parent = getenv("TMPDIR");
    if (parent == NULL || parent[0] == '\0') {
        parent = "/tmp";
    }

    text_add(folder, "%s/ccsim-XXXXXX", parent);
    if (mkdtemp(folder->bytes) == NULL) {
        text_add(error, "cannot create a folder in %s: %s. Set TMPDIR to another folder", parent, strerror(errno));
        return false;
    }
    return true;
}

/* Creates the next free folder set-aside/N. mkdir fails if the folder exists, so two processes never get the same N. */
static bool make_place(const char *folder, int length, struct text *place) {
    text_add(place, "%.*s/set-aside", length, folder);
    bool has_parent = mkdir(text_string(place), FOLDER_MODE) == 0 || errno == EEXIST;
    text_clear(place);
    if (!has_parent) {
        return false;
    }

    for (unsigned number = 1;; number++) {
        text_add(place, "%.*s/set-aside/%u", length, folder, number);
        if (mkdir(text_string(place), FOLDER_MODE) == 0) {
            return true;
        }
        text_clear(place);
        if (errno != EEXIST) {
            return false;
        }
    }
}

bool outfile_set_aside(const char *path, struct text *place) {
    const char *slash = strrchr(path, '/');
    CHECK(slash != NULL);
    if (place->length == 0 && !make_place(path, (int)(slash - path), place)) {
        return false;
    }
    char *target = joined(text_string(place), slash + 1);
    int failure = rename(path, target) == 0 ? 0 : errno;
    mem_free(target);
    errno = failure;
    return failure == 0;
}

/* Returns 0 or an errno. */
static int read_to_end(int descriptor, struct text *content) {
    enum { CHUNK_BYTES = 65536 };
    char *chunk = mem_new(CHUNK_BYTES, 1);
    int failure = 0;
    while (true) {
        ssize_t got = read(descriptor, chunk, CHUNK_BYTES);
        if (got > 0) {
            text_add_bytes(content, chunk, (size_t)got);
        } else if (got == 0) {
            break;
        } else if (errno != EINTR) {
            failure = errno;
            break;
        }
    }

    mem_free(chunk);
    return failure;
}

bool outfile_load_bytes(const char *path, struct text *content) {
    int descriptor = open(path, O_RDONLY | O_CLOEXEC);
    if (descriptor < 0) {
        return false;
    }

    int failure = read_to_end(descriptor, content);
    close(descriptor);
    if (failure != 0) {
        text_free(content);
        errno = failure;
        return false;
    }

    text_add_bytes(content, "", 0); /* an empty file gives an empty string, not NULL */
    return true;
}

bool outfile_exists(const char *folder, const char *name) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", folder, name);
    return access(text_string(&path), F_OK) == 0;
}

char *outfile_load(const char *path) {
    struct text content = {0};
    return outfile_load_bytes(path, &content) ? content.bytes : NULL;
}
