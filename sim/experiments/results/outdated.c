#include "sim/experiments/results/outdated.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/experiments/results/folder.h"
#include "sim/system/outfile.h"
#include "sim/system/ownership.h"
#include "sim/system/release.h"

bool outdated_is_edited(const char *folder, const json_t *manifest, const char *file) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", folder, file);
    const char *digest = json_string_value(json_object_get(json_object_get(manifest, "digests"), file));
    struct stat status;
    bool is_regular = stat(path.bytes, &status) == 0 && S_ISREG(status.st_mode);
    return digest == NULL || !is_regular || strtoull(digest, NULL, 16) != outfile_digest(path.bytes);
}

/* ---- The cause ---- */

static const char *file_name(const char *path) {
    const char *slash = strrchr(path, '/');
    return slash != NULL ? slash + 1 : path;
}

/* Whether these are two files whose names are equal up to the first dot, such as a/shop.ini and b/shop.ini. Such
 * configs can share a default folder. */
static bool share_a_name(const char *one, const char *other) {
    if (strcmp(one, other) == 0 || ownership_same_file(one, other)) {
        return false;
    }
    size_t length = strcspn(file_name(one), ".");
    return length == strcspn(file_name(other), ".") && strncmp(file_name(one), file_name(other), length) == 0;
}

static enum outdated_cause find_cause(const struct outdated_facts *facts) {
    if (facts->is_measured) {
        return OUTDATED_MEASURED;
    }
    if (facts->must_be_kept) {
        return OUTDATED_KEPT;
    }
    if (!facts->has_same_config && share_a_name(facts->previous_config, facts->next_config)) {
        return OUTDATED_OTHER_CONFIG;
    }
    if (facts->other_version != NULL) {
        return OUTDATED_OTHER_SOURCE;
    }
    return facts->has_same_config && facts->has_same_numbers ? OUTDATED_REPEATED : OUTDATED_CHANGED;
}

struct outdated outdated_open(const char *folder, const struct outdated_facts *facts, const char *place,
                              struct text *error) {
    struct outdated outdated = {.folder = folder, .facts = facts, .cause = find_cause(facts), .error = error};
    if (place != NULL) {
        text_add(&outdated.place, "%s", place);
    }
    return outdated;
}

static bool keeps_all(const struct outdated *outdated) {
    return outdated->cause != OUTDATED_REPEATED && outdated->cause != OUTDATED_CHANGED;
}

/* ---- The files ---- */

enum action { ACTION_DELETE, ACTION_SET_ASIDE };

/* Returns whether the file was there, and is now gone. Its name may come from a manifest, so it is checked: it must not
 * lead out of the folder. */
static bool clear_file(struct outdated *outdated, const char *file, enum action action) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", outdated->folder, file);
    if (outdated->has_failed || strchr(file, '/') != NULL || access(path.bytes, F_OK) != 0) {
        return false;
    }

    if (action == ACTION_DELETE) {
        outdated->has_failed = unlink(path.bytes) != 0;
    } else {
        outdated->has_failed = !outfile_set_aside(path.bytes, &outdated->place);
    }
    if (outdated->has_failed) {
        text_add(outdated->error, "%s: cannot clear away this outdated file: %s", path.bytes, strerror(errno));
    }
    return !outdated->has_failed;
}

static void set_aside_and_list(struct outdated *outdated, const char *file, struct text *list) {
    if (clear_file(outdated, file, ACTION_SET_ASIDE)) {
        text_add(list, "%s%s", list->length > 0 ? ", " : "", file);
    }
}

void outdated_set_aside(struct outdated *outdated, const char *file) { clear_file(outdated, file, ACTION_SET_ASIDE); }

void outdated_clear_table(struct outdated *outdated, const char *file, bool is_edited, bool is_written) {
    if (keeps_all(outdated) || is_edited) {
        set_aside_and_list(outdated, file, &outdated->tables);
    } else if (!is_written) {
        clear_file(outdated, file, ACTION_DELETE);
    }
}

/* A picture that will be drawn again is deleted now, so that it does not remain if drawing fails. */
void outdated_clear_picture(struct outdated *outdated, const char *file, bool is_replaced) {
    if (outdated->cause == OUTDATED_REPEATED) {
        return;
    }

    if (keeps_all(outdated) || !is_replaced) {
        set_aside_and_list(outdated, file, &outdated->figures);
    } else {
        clear_file(outdated, file, ACTION_DELETE);
    }
}

void outdated_clear_script(struct outdated *outdated, const char *file, bool is_edited) {
    bool is_same_experiment = !keeps_all(outdated) || outdated->cause == OUTDATED_OTHER_SOURCE;
    if (!is_edited || !is_same_experiment) {
        outdated_clear_picture(outdated, file, /* is_replaced */ true);
    }
}

/* ---- The messages ---- */

static void report_all(const struct outdated *outdated) {
    const struct outdated_facts *facts = outdated->facts;
    const char *place = text_string(&outdated->place);
    if (outdated->cause == OUTDATED_MEASURED) {
        fprintf(stderr, "ccsim: the previous measurement was moved to %s\n", place);
    } else if (outdated->cause == OUTDATED_OTHER_CONFIG) {
        fprintf(stderr,
                "ccsim: the %s of %s replace those of %s in %s. The previous %s were moved to %s. Use -o to "
                "give each config its own folder.\n",
                facts->noun, facts->next_config, facts->previous_config, outdated->folder, facts->noun, place);
    } else if (outdated->cause == OUTDATED_OTHER_SOURCE) {
        SCOPED_TEXT(version);
        release_add_other(facts->other_version, &version);
        fprintf(stderr, "ccsim: the %s of %s were moved to %s.\n", facts->noun, version.bytes, place);
    } else {
        fprintf(stderr, "ccsim: the previous %s were moved to %s.\n", facts->noun, place);
    }
}

static void report_some(const struct outdated *outdated) {
    const char *place = text_string(&outdated->place);
    if (outdated->figures.length > 0) {
        fprintf(stderr, "ccsim: figures of the previous results were moved to %s: %s.", place, outdated->figures.bytes);
        if (outdated->facts->can_be_plotted) {
            fprintf(stderr, " `ccsim plot` draws new ones.");
        }
        if (strstr(outdated->figures.bytes, REPORT_PAGE_NAME) != NULL) {
            fprintf(stderr, " `ccsim report` writes a new report.");
        }
        fprintf(stderr, "\n");
    }
    if (outdated->tables.length > 0) {
        fprintf(stderr, "ccsim: files that may have been edited were moved to %s: %s\n", place, outdated->tables.bytes);
    }
}

bool outdated_close(struct outdated *outdated) {
    if (!keeps_all(outdated)) {
        report_some(outdated);
    } else if (outdated->tables.length > 0 || outdated->figures.length > 0) {
        report_all(outdated);
    }

    text_free(&outdated->place);
    text_free(&outdated->tables);
    text_free(&outdated->figures);
    return !outdated->has_failed;
}
