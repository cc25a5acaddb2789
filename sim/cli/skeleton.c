#include "sim/cli/skeleton.h"

#include <string.h>

#include "sim/cli/own_algorithm.h"
#include "sim/cli/shipped.h"
#include "sim/core/base/text/spelling.h"
#include "sim/system/outfile.h"

const char *skeleton_find(const char *word) {
    static const char *const families[] = {"locking", "optimistic", "snapshots", "timestamps"};
    for (size_t i = 0; i < sizeof families / sizeof families[0]; i++) {
        if (strcmp(word, families[i]) == 0 || strcmp(word, cli_keep("%s.c", families[i])) == 0) {
            return families[i];
        }
    }
    return NULL;
}

static const char *name_for(const char *command, const char *target) {
    if (!own_algorithm_is_file(target) || strchr(target, ',') != NULL) {
        cli_bad_usage(command, "`%s': the file of an algorithm must end in .c and have no comma, such as mine.c",
                      target);
    }

    const char *slash = strrchr(target, '/');
    const char *file = slash != NULL ? slash + 1 : target;
    char *name = cli_keep("%.*s", (int)(strlen(file) - strlen(".c")), file);
    spelling_lower(name, strlen(name));

    SCOPED_TEXT(error);
    if (!own_algorithm_check_name(name, &error)) {
        cli_bad_usage(command, "%s. The algorithm is named after its file, so choose another file name", error.bytes);
    }
    return name;
}

void skeleton_add(const char *command, const char *family, const char *target, struct text *out) {
    const char *name = name_for(command, target);
    /* The prefix keeps the file's own names apart from those of the headers, and from a leading digit. */
    char *symbol = cli_keep("own_%s", name);
    for (char *at = strchr(symbol, '-'); at != NULL; at = strchr(at, '-')) {
        *at = '_';
    }

    SCOPED_TEXT(source);
    char *folder = shipped_locate("CCSIM_SKELETONS", "../share/ccsim/skeletons", "../tests/skeletons");
    bool is_read = folder != NULL && outfile_load_bytes(cli_keep("%s/%s.c", folder, family), &source);
    mem_free(folder);
    if (!is_read) {
        cli_bad_usage(command, "the skeletons were not found. Keep share/ccsim beside the program's folder bin, or set "
                               "CCSIM_SKELETONS to a copy of the folder tests/skeletons");
    }

    const char *old_name = cli_keep("skeleton-%s", family);
    const char *old_symbol = cli_keep("skeleton_%s", family);
    size_t length = strlen(old_name);
    for (const char *at = text_string(&source); *at != '\0';) {
        if (strncmp(at, old_name, length) == 0) {
            text_add(out, "%s", name);
            at += length;
        } else if (strncmp(at, old_symbol, length) == 0) {
            text_add(out, "%s", symbol);
            at += length;
        } else {
            text_add_bytes(out, at++, 1);
        }
    }
}
