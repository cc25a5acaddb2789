#include "sim/experiments/run/runner_history.h"

#include <errno.h>
#include <libgen.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/core/base/memory.h"
#include "sim/system/ownership.h"
#include "sim/system/release.h"

/* Whether the path is a pipe or a device, which is written directly. Names such as /dev/stdout count too: the shell has
 * opened their file, and a rename would detach it. */
static bool is_stream(const char *path) {
    struct stat facts;
    if (stat(path, &facts) != 0) {
        return false;
    }
    bool names_descriptor = strcmp(path, "/dev/stdout") == 0 || strcmp(path, "/dev/stderr") == 0 ||
                            strncmp(path, "/dev/fd/", strlen("/dev/fd/")) == 0;
    return S_ISFIFO(facts.st_mode) || S_ISCHR(facts.st_mode) || names_descriptor;
}

bool runner_history_allows(const char *path, struct text *error) {
    return is_stream(path) || ownership_allows(path, OWNERSHIP_HISTORY, error);
}

[[noreturn]] static void fail(struct runner_history *history, int failure) {
    fprintf(stderr, "ccsim: %s: %s\n", history->path, strerror(failure));
    outfile_close(&history->file);
    _exit(EXIT_CODE_INCOMPLETE);
}

FILE *runner_history_open(struct runner_history *history, const char *path) {
    *history = (struct runner_history){.path = path};
    if (path == NULL) {
        return NULL;
    }
    if (!is_stream(path) && !outfile_open_path(&history->file, path)) {
        fail(history, history->file.error);
    }

    history->stream = fopen(history->file.path != NULL ? history->file.temporary : path, "ae");
    if (history->stream == NULL) {
        fail(history, errno);
    }
    return history->stream;
}

/* Any error ends the process: fail() does not return. */
void runner_history_close(struct runner_history *history, bool is_complete) {
    if (history->stream == NULL) {
        return;
    }
    bool good = ferror(history->stream) == 0;
    if (fclose(history->stream) != 0 || !good) {
        fail(history, errno);
    }

    bool has_temporary_file = history->file.path != NULL; /* a pipe or a device has none */
    if (is_complete && has_temporary_file) {
        /* Another file of that name may have appeared during the run. */
        SCOPED_TEXT(unused);
        if (!ownership_allows(history->path, OWNERSHIP_HISTORY, &unused)) {
            fail(history, EEXIST);
        }
        if (!outfile_finish(&history->file) || !outfile_commit(&history->file)) {
            fail(history, history->file.error);
        }
    }
    outfile_close(&history->file);
}

void runner_history_read_note(const struct text *file, struct text *out) {
    static const char start[] = "\n# note: ";
    const char *end_of_events = strstr(text_string(file), "\neof");
    const char *note = end_of_events != NULL ? strstr(end_of_events, start) : NULL;
    if (note == NULL) {
        return;
    }

    /* A run writes only printable ASCII. */
    for (const char *at = note + strlen(start); *at >= ' ' && *at <= '~'; at++) {
        text_add_bytes(out, at, 1);
    }
}

void runner_history_sweep(const char *path) {
    char *folder = mem_string(path);
    outfile_sweep(dirname(folder));
    mem_free(folder);
}
