#include "sim/experiments/results/calibration_folder.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "sim/experiments/results/manifest.h"
#include "sim/system/outfile.h"

/* Each measurement replaces the subfolder of measured results, so the calibration stands beside it. */
void calibration_folder_add(const char *results, struct text *out) {
    size_t length = strlen(results);
    const char *slash = strrchr(results, '/');
    if (slash != NULL && strcmp(slash + 1, MANIFEST_MEASURED_FOLDER) == 0) {
        length = (size_t)(slash - results);
    }
    text_add(out, "%.*s/calibration", (int)length, results);
}

bool calibration_folder_clear(const char *folder, bool is_quiet) {
    static const char *const names[] = {
        CALIBRATION_FOLDER_COSTS, "probes.csv", "curves.csv", "settings.txt", "fit.csv", "fit.gp", "fit.svg"};
    bool created;
    if (!outfile_make_folder(folder, &created)) {
        fprintf(stderr, "ccsim: %s: %s\n", folder, strerror(errno));
        return false;
    }

    SCOPED_TEXT(backup_folder);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        SCOPED_TEXT(path);
        text_add(&path, "%s/%s", folder, names[i]);
        if (outfile_exists(folder, names[i]) && !outfile_set_aside(path.bytes, &backup_folder)) {
            fprintf(stderr, "ccsim: %s: %s\n", folder, strerror(errno));
            return false;
        }
    }

    bool has_moved_files = backup_folder.length > 0;
    if (has_moved_files && !is_quiet) {
        fprintf(stderr, "ccsim: the earlier calibration is now in %s\n", backup_folder.bytes);
    }
    return true;
}
