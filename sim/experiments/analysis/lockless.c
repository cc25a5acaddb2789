#include "sim/experiments/analysis/lockless.h"

#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/experiments/sweep/sweep_sql.h"

enum { ALL_BUT_RU = 1 << LEVEL_RC | 1 << LEVEL_RR | 1 << LEVEL_SI | 1 << LEVEL_SER };

static unsigned locking_levels_of_sqlserver(const struct cc_ops *algorithm, const void *options) {
    bool rc_has_snapshots = (algorithm->flags & CC_KEEPS_VERSIONS) != 0;
    if (algorithm->product != NULL) {
        rc_has_snapshots = algorithm->product->keeps_versions(options, 1u << LEVEL_RC);
    }

    unsigned levels = 1u << LEVEL_RR | 1u << LEVEL_SER;
    if (!rc_has_snapshots) {
        levels |= 1u << LEVEL_RC;
    }
    return levels;
}

/* The levels at which the lock of a plain read may cause a deadlock, as a bit set. */
static unsigned locking_levels(const struct cc_ops *algorithm, const void *options) {
    bool never_waits = algorithm->blockers == NULL;
    if (never_waits) {
        return 0;
    }

    const char *family = cc_family(algorithm);
    if (algorithm->file != NULL || algorithm->distributed != NULL || strcmp(family, CC_FAMILY_LOCKING) == 0) {
        return ALL_BUT_RU;
    }

    enum sql_dialect dialect = product_dialect(algorithm, options);
    if (dialect == SQL_SQLSERVER) {
        return locking_levels_of_sqlserver(algorithm, options);
    }
    return sql_is_innodb(dialect) ? 1u << LEVEL_SER : 0;
}

static bool reads_lock(const struct run_spec *spec, unsigned levels) {
    /* Only a product is certain to use the level that the SQL names. */
    if ((levels & SOURCE_DEFAULT_LEVEL) != 0 || spec->algorithm->product == NULL) {
        levels |= 1u << product_default_level(spec->algorithm, spec->algorithm_options);
    }
    return (levels & locking_levels(spec->algorithm, spec->algorithm_options)) != 0;
}

bool lockless_has_type(const struct run_spec *spec, const char *name) {
    const unsigned *levels = sweep_sql_facts(spec).plain_read_levels;
    if (levels == NULL) {
        return false;
    }

    const struct workload_types *types = &spec->workload->types;
    for (size_t t = 0; t < types->count(spec->workload_options); t++) {
        if (strcmp(types->name(spec->workload_options, t), name) == 0) {
            return levels[t] != 0 && !reads_lock(spec, levels[t]);
        }
    }
    return false;
}
