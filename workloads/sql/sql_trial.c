#include "workloads/sql/sql_trial.h"

#include <sys/param.h>

#include "sim/core/cc/cc.h"

struct sql_sample *sql_trial_new(const struct sql_script *script, const struct sql_bundle *bundle) {
    struct sql_sample *samples = mem_new(script->steps.count + 1, sizeof *samples);
    bool names_files = bundle->files.count > 1 || bundle->source.is_embedded;
    for (size_t i = 0; i < script->steps.count; i++) {
        const struct sql_statement *statement = script->steps.items[i];
        uint32_t line = statement->place.line;
        const char *file = sql_bundle_locate(bundle, &line);
        samples[i] = (struct sql_sample){.statement = statement, .number = line, .file = names_files ? file : NULL};
    }
    return samples;
}

void sql_trial_record(struct sql_sample *samples, const struct sql_session *session,
                      const struct sql_statement *statement, int64_t rows_read) {
    const struct sql_result *result = &session->result;
    if (result->skipped || result->program == NULL) {
        return;
    }

    /* Count the rows that the statement returned, or without result columns those that it changed. result->rows
     * holds single values, row after row. */
    size_t columns = result->program->query->items.count;
    size_t rows = (size_t)result->count;
    if (columns > 0) {
        rows = result->rows.count / columns;
    }

    for (size_t i = 0; i < session->server->script->steps.count; i++) {
        if (samples[i].statement == statement) {
            samples[i].program = result->program;
            samples[i].level = (int)result->level;
            samples[i].rows = rows;
            samples[i].rows_read = MAX(samples[i].rows_read, (size_t)MAX(rows_read, 1));
        }
    }
}

void sql_trial_add_notes(const struct sql_sample *samples, struct sql_server *server, const struct run_spec *spec,
                         struct workload_audit *audit) {
    struct sql_evidence evidence = {.server = server,
                                    .coverage = SQL_COVERS_LOAD,
                                    .has_product = product_name(spec->algorithm, spec->algorithm_options) != NULL,
                                    .always_flushes = spec->always_flushes};
    for (size_t i = 0; i < server->script->steps.count; i++) {
        vector_push(&evidence.samples, samples[i]);
    }

    for (size_t i = 0; i < server->schema->relations.count; i++) {
        const struct sql_relation *relation = server->schema->relations.items[i];
        const struct table *table = sql_rows_of(relation)->table;
        if (table != NULL) {
            vector_push(&evidence.sizes, ((struct sql_table_size){relation, (size_t)table->committed_rows}));
        }
    }
    sql_caveat_add(&evidence, &audit->message);
    audit->has_doubtful_plan = evidence.has_doubtful_plan;
    audit->reads_small_table = evidence.reads_small_table;
}
