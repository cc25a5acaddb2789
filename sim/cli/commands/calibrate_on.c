#include "sim/cli/commands/calibrate_on.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/capacity/calibration/probes/probe_calibration.h"
#include "sim/cli/cli.h"
#include "sim/cli/on_flags.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "sim/servers/measure/server_experiment.h"
#include "sim/system/outfile.h"

static const char *level_name(int level) {
    switch (level) {
    case LEVEL_RC: return "rc";
    case LEVEL_RR: return "rr";
    default: return "ser";
    }
}

/* Adds the section [workload]. A relative path in a config is read from the config's folder. So the paths of the SQL
 * files are made absolute, unless the config is written to the current folder. */
static void add_workload(const struct calibration *calibration, const char *server, const char *output,
                         struct text *out) {
    text_add(out, "\n[workload]\nname = sql\nfile =");
    for (size_t i = 0; i < calibration->arguments.count; i++) {
        SCOPED_TEXT(path);
        bool writes_to_current_folder = output != NULL && strchr(output, '/') == NULL;
        if (writes_to_current_folder) {
            text_add(&path, "%s", calibration->arguments.items[i]);
        } else {
            outfile_resolve(calibration->arguments.items[i], &path);
        }
        text_add(out, " ");
        sweep_sql_add_path(path.bytes, out);
    }
    text_add(out, "\n");

    if (calibration->defines.count > 0) {
        text_add(out, "\n[variables]\n");
    }
    for (size_t i = 0; i < calibration->defines.count; i++) {
        text_add(out, "%s\n", calibration->defines.items[i]);
    }
    bool is_level_given = calibration->level != LEVEL_OWN;
    if (is_level_given) {
        text_add(out, "\n[%s]\nlevel = %s\n", server, level_name(calibration->level));
    }
}

/* Reads the fitted config into `config`, and records its accuracy in the calibration. */
static enum exit_code take_result(struct calibration *calibration, const struct probe_calibration *result,
                                  struct text *config) {
    bool has_no_fit = result->path.length == 0;
    if (has_no_fit) {
        text_add(&calibration->errors, "%s\n", text_string(&result->sentence));
        if (!result->is_refused) {
            return EXIT_CODE_BROKEN;
        }
        text_add(
            &calibration->errors,
            "No config can predict SQL that the model refuses. `ccsim plan --on` searches on the server instead.\n");
        return EXIT_CODE_USAGE;
    }

    struct experiment *experiment = experiment_load(&result->experiment, &calibration->errors);
    if (experiment == NULL || !outfile_load_bytes(result->path.bytes, config)) {
        experiment_free(experiment);
        return EXIT_CODE_INCOMPLETE;
    }

    const struct experiment_facts *facts = experiment_facts(experiment);
    calibration->margin_percent = (int)lround(100 * facts->price_error);
    text_add(&calibration->sentence, "is fitted to %s. No other point was tested, so confirm a plan with --on",
             facts->fitted_to);
    experiment_free(experiment);
    return EXIT_CODE_DONE;
}

enum exit_code calibrate_on(struct calibration *calibration, struct server_order order, int seconds, const char *output,
                            struct text *config) {
    VECTOR(const char *) sets = {0};
    for (size_t i = 0; i < calibration->defines.count; i++) {
        vector_push(&sets, cli_keep("variables.%s", calibration->defines.items[i]));
    }
    if (calibration->drivers > 0) {
        vector_push(&sets, cli_keep("system.drivers=%" PRId64, calibration->drivers));
    }
    if (calibration->cpus > 0) {
        vector_push(&sets, cli_keep("experiment.measured_cpus=%" PRId64, calibration->cpus));
    }
    bool is_level_given = calibration->level != LEVEL_OWN;
    if (is_level_given) {
        vector_push(&sets, cli_keep("level=%s", level_name(calibration->level)));
    }

    struct experiment_request request = {.files = calibration->arguments.items,
                                         .file_count = calibration->arguments.count,
                                         .sets = sets.items,
                                         .set_count = sets.count,
                                         .is_on_server = true};
    struct experiment *experiment = experiment_load(&request, &calibration->errors);
    if (experiment == NULL) {
        vector_free(&sets);
        return server_interrupted() ? EXIT_CODE_INTERRUPTED : EXIT_CODE_USAGE;
    }
    SCOPED_TEXT(folder);
    runner_folder(experiment, &(struct runner_request){.selection = ""}, &folder);

    struct server_target target;
    order.connections = PROBE_CALIBRATION_CLIENTS_MIN;
    enum exit_code end = (enum exit_code)on_flags_open(&target, &order);
    if (end == EXIT_CODE_DONE) {
        server_experiment_follow(&request, &target);
        end = server_experiment_admit(experiment, &target);
    }

    struct probe_calibration_order probe_order = {
        .target = &target, .experiment = request, .folder = folder.bytes, .seconds = seconds, .fresh = true};
    struct probe_calibration result = {0};
    if (end == EXIT_CODE_DONE) {
        end = probe_calibrate(&probe_order, &result);
    }
    if (end == EXIT_CODE_DONE) {
        end = take_result(calibration, &result, config);
    }
    if (end == EXIT_CODE_DONE) {
        add_workload(calibration, server_algorithm(&target), output, config);
    }

    server_close(&target);
    probe_calibration_free(&result);
    experiment_free(experiment);
    vector_free(&sets);
    return server_interrupted() ? EXIT_CODE_INTERRUPTED : end;
}
