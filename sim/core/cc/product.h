/* product.h - the contract of an algorithm that is named after a database product, such as `postgres` (cc_ops.product).
 *
 * A transaction asks such an algorithm for a level by the product's name for it: LEVEL_RR means "what this product
 * calls REPEATABLE READ", and LEVEL_SI means SNAPSHOT. The product may promise another level for that name.
 *
 *   the product's levels     cc_ops.levels, and the same levels as choices of PRODUCT_LEVEL_OPTION
 *   its default level        the default of that option; cc_ops.level is the promise for it
 *   a transaction's level    txn->asked is the product's name, and txn->level is the promise. Both are set before `begin`
 *   the product's name       follows from engine.dialect, or from engine.flavour
 *
 * cc_ops.mixed tells the certifier what holds between transactions with different promises.
 * For all other algorithms, the level that a transaction asks for is the promised level. */
#ifndef CCSIM_CORE_CC_PRODUCT_H
#define CCSIM_CORE_CC_PRODUCT_H

#include "sim/core/base/option/option.h"
#include "sim/core/store/dialect.h"
#include "sim/core/store/level.h"

struct cc_ops;

struct product {
    /* The level that is promised to a transaction that asks for `asked`. NULL: that same level. */
    enum level (*promise)(const void *options, enum level asked);
    /* Whether the run needs CC_KEEPS_VERSIONS and CC_KEEPS_TOMBSTONES. `asked` is the bit set of the levels that its
     * transactions may ask for. NULL: cc_ops.flags decides. */
    bool (*keeps_versions)(const void *options, unsigned asked);
    /* The setting of the database that the options turn on, such as "WAL", or NULL. `options` is not NULL. */
    const char *(*mode)(const void *options);
};

/* The option `level`. `member` is an int. `levels` ends with NULL, and has some of read_uncommitted, read_committed,
 * repeatable_read, snapshot and serializable. */
#define PRODUCT_LEVEL_OPTION(struct_type, member, levels, default_level)                                     \
    {.name = "level",                                                                                        \
     .type = OPTION_CHOICE,                                                                                  \
     .offset = offsetof(struct_type, member),                                                                \
     .fallback = default_level,                                                                              \
     .choices = levels,                                                                                      \
     .flags = OPTION_LEVEL,                                                                                  \
     .help = "default isolation level, as the product names it. It applies to transactions that do not set " \
             "their own level"}

/* In these functions, `ops` may be any algorithm, and NULL for `options` means the defaults. */

/* The isolation level of a transaction that does not set its own. */
enum level product_default_level(const struct cc_ops *ops, const void *options);
/* The level that is promised to a transaction that asks for `asked`. */
enum level product_promise(const struct cc_ops *ops, const void *options, enum level asked);
/* The dialect of the algorithm's engine, or SQL_STANDARD if it models no engine. */
enum sql_dialect product_dialect(const struct cc_ops *ops, const void *options);
/* The product that the algorithm models, such as "PostgreSQL", or NULL. */
const char *product_name(const struct cc_ops *ops, const void *options);
/* For a product_name whose model was never measured, adds a note with its main differences, and returns true. */
bool product_add_caveat(const char *name, struct text *out);
/* The result of product.mode, or NULL. */
const char *product_mode(const struct cc_ops *ops, const void *options);
/* Adds what runs: "SQLite at SERIALIZABLE with WAL", or only the product if the algorithm's name fixes the level. */
void product_describe(const struct cc_ops *ops, const void *options, struct text *out);
/* Like product_describe, with a bit set of levels in place of the default level. */
void product_describe_at(const struct cc_ops *ops, const void *options, unsigned levels, struct text *out);
/* Adds a bit set of levels by the algorithm's names: "READ COMMITTED, SERIALIZABLE" for a product, else "RC, SER". */
void product_add_levels(const struct cc_ops *ops, unsigned levels, struct text *out);
/* Returns the algorithm for another name of a product, such as `mssql`, or else `word`. For hints only. */
const char *product_alias(const char *word);

#endif
