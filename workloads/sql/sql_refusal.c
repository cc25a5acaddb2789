#include "workloads/sql/sql_refusal.h"

#include "sim/core/exec/spec/run_spec.h"
#include "sim/sql/host/sql_refusals.h"
#include "workloads/sql/sql_one_off.h"

static void read_bundle(const void *input, enum sql_dialect dialect, struct sql_script *script,
                        struct sql_mistake *mistake) {
    const struct sql_load_options *options = input;
    sql_bundle_read(options->bundle, dialect, &options->variables, script, mistake);
    if (!mistake->found && script->steps.count > 0) {
        const struct sql_cost *costs = sql_cost_read(script, &options->bundle->source.text, mistake);
        sql_one_off_check_costs(script, costs, mistake);
    }
}

static void add_mistake(const void *input, const struct sql_mistake *mistake, struct text *out) {
    sql_bundle_add_mistake(((const struct sql_load_options *)input)->bundle, mistake, out);
}

void sql_refusal_tell(const struct sql_load_options *options, const struct run_spec *spec,
                      const struct sql_mistake *mistake, struct text *out) {
    const struct workload_source *source = &options->bundle->source;
    if (source->is_verbatim) {
        sql_bundle_add_mistake(options->bundle, mistake, out);
    } else {
        struct sql_refused_file file = {.input = options,
                                        .read = read_bundle,
                                        .add = add_mistake,
                                        .algorithm = spec->algorithm,
                                        .options = spec->algorithm_options};
        sql_refusals_add(&file, mistake, out, out);
    }

    sql_pieces_advise_dump(&options->bundle->files, mistake, out);
    if (source->add_offer != NULL && source->arguments.length > 0) {
        source->add_offer(options, mistake, out);
    }
}
