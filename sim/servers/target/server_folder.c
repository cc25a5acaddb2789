#include "sim/servers/target/server_folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define PREFIX "ccsim-on-"
#define MARK   "ccsim-may-remove-this"
#define PLAIN  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-"

enum { SERVER_BASE_MAX = 64 }; /* the path of a socket has at most 107 bytes */

static const char *user_base(void) {
    const char *base = getenv("TMPDIR");
    return base != NULL && *base != '\0' ? base : "/tmp";
}

static int open_folder(int parent, const char *name) {
    return openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

static bool suits_server(const char *base) {
    char path[SERVER_BASE_MAX + 1];
    bool suits = strlen(base) <= SERVER_BASE_MAX && base[strspn(base, PLAIN)] == '\0';
    snprintf(path, sizeof path, "%.*s", SERVER_BASE_MAX, base);
    for (char *slash; suits && geteuid() == 0 && (slash = strrchr(path, '/')) != NULL; *slash = '\0') {
        struct stat facts;
        suits = stat(path, &facts) == 0 && (facts.st_mode & S_IXOTH) != 0;
    }
    return suits;
}

bool server_folder_create(struct server_folder *folder, bool for_server, struct text *error) {
    char resolved[PATH_MAX];
    const char *base = realpath(user_base(), resolved);
    if (base != NULL && for_server && !suits_server(base)) {
        fprintf(stderr, "ccsim: the server's files go to /tmp. TMPDIR is too long, has special characters, or is "
                        "closed to the server's user\n");
        base = "/tmp";
    }
    text_add(&folder->path, "%s/" PREFIX "XXXXXX", base != NULL ? base : "");
    if (base == NULL || mkdtemp(folder->path.bytes) == NULL) {
        text_add(error, "cannot create a folder in %s: %s", base != NULL ? base : user_base(), strerror(errno));
        text_free(&folder->path);
        return false;
    }
    text_add(&folder->work, "%s/work", folder->path.bytes);
    int lock = folder->lock = open_folder(AT_FDCWD, folder->path.bytes);
    bool good = flock(lock, LOCK_EX) == 0 && mkdirat(lock, MARK, 0700) == 0 && mkdirat(lock, "work", 0700) == 0;
    if (good && for_server && geteuid() == 0) {
        good = fchownat(lock, "work", SERVER_NOBODY, SERVER_NOBODY, 0) == 0 && fchmod(lock, 0711) == 0;
    }
    if (!good) {
        text_add(error, "%s: %s", folder->path.bytes, strerror(errno));
    }
    return good;
}

/* Deletes the folder's contents. It follows no symbolic link, even if another process changes the folder meanwhile. */
static void empty(int parent, const char *name) {
    int descriptor = open_folder(parent, name);
    DIR *entries = descriptor >= 0 ? fdopendir(descriptor) : NULL;
    for (const struct dirent *entry; entries != NULL && (entry = readdir(entries)) != NULL;) {
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0 &&
            unlinkat(descriptor, entry->d_name, 0) != 0) {
            empty(descriptor, entry->d_name);
            unlinkat(descriptor, entry->d_name, AT_REMOVEDIR);
        }
    }
    if (entries != NULL) {
        closedir(entries);
    }
}

void server_folder_empty(const struct server_folder *folder) { empty(folder->lock, "work"); }

/* The file that marks the folder as ccsim's is deleted last. If the removal fails, the next start of ccsim can then try
 * again. */
void server_folder_remove(struct server_folder *folder) {
    if (folder->path.length > 0) {
        server_folder_empty(folder);
        if (unlinkat(folder->lock, "work", AT_REMOVEDIR) == 0 || errno == ENOENT) {
            unlinkat(folder->lock, MARK, AT_REMOVEDIR);
            rmdir(folder->path.bytes);
        }
        close(folder->lock);
    }
    text_free(&folder->path);
    text_free(&folder->work);
}

static void sweep(const char *base, void (*stop)(const char *work)) {
    DIR *entries = opendir(base);
    for (const struct dirent *entry; entries != NULL && (entry = readdir(entries)) != NULL;) {
        int lock =
            strncmp(entry->d_name, PREFIX, strlen(PREFIX)) == 0 ? open_folder(dirfd(entries), entry->d_name) : -1;
        struct stat facts;
        if (lock >= 0 && fstat(lock, &facts) == 0 && facts.st_uid == geteuid() && faccessat(lock, MARK, F_OK, 0) == 0 &&
            flock(lock, LOCK_EX | LOCK_NB) == 0) {
            struct server_folder folder = {.lock = lock};
            text_add(&folder.path, "%s/%s", base, entry->d_name);
            text_add(&folder.work, "%s/work", folder.path.bytes);
            fprintf(stderr, "ccsim: removing %s, which a killed ccsim left behind\n", folder.path.bytes);
            stop(folder.work.bytes);
            server_folder_remove(&folder);
        } else if (lock >= 0) {
            close(lock);
        }
    }
    if (entries != NULL) {
        closedir(entries);
    }
}

void server_folder_sweep(void (*stop)(const char *work)) {
    sweep(user_base(), stop);
    sweep("/tmp", stop);
}
