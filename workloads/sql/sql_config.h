/* sql_config.h - the sections [variables], [weights], [clients] and [rates] of the workload `sql`. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_CONFIG_H
#define CCSIM_WORKLOADS_SQL_SQL_CONFIG_H

#include "workloads/sql/sql_load.h"

/* For workload_ops. `values` is a struct sql_load_options. */
extern const struct workload_section sql_config_sections[];
const struct option *sql_config_option(const char *section, const char *key);
bool sql_config_compile(void *values, const struct workload_entry *entries, size_t count,
                        const struct workload_faults *faults);
void sql_config_discard(void *values);
void sql_config_add_variables(const void *values, struct text *out);

/* Applies [weights], [clients] and [rates] to the types, and checks the load that results. */
void sql_config_divide_load(struct sql_load_options *options, struct run_spec *spec, struct sql_mistake *mistake);
uint64_t sql_config_weight_sum(const struct source_types *types);

#endif
