/* sql_fixed_keys.h - whether the transactions of a script leave the keys of all tables and indexes as they are. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_FIXED_KEYS_H
#define CCSIM_WORKLOADS_SQL_SQL_FIXED_KEYS_H

#include "workloads/sql/sql_bundle.h"

/* True only if no transaction can add or remove a row or an index entry. The script is not compiled, so the names of
 * columns decide, whatever their tables. In doubt, the result is false. */
bool sql_fixed_keys_hold(const struct sql_script *script);

#endif
