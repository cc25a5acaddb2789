/* products.h - the line above a table that says which database each algorithm stands for:
 *
 *     before, after: PostgreSQL at READ COMMITTED; mysql: MySQL at REPEATABLE READ */
#ifndef CCSIM_EXPERIMENTS_TABLE_PRODUCTS_H
#define CCSIM_EXPERIMENTS_TABLE_PRODUCTS_H

#include "sim/core/base/text/text.h"

struct products_entry {
    char *description;
    struct text algorithms; /* each name stands between a blank and a comma */
};

struct products {
    struct products_entry *items;
    size_t count, capacity;
};

/* Copies the strings. A repeated pair changes nothing. */
void products_put(struct products *products, const char *algorithm, const char *description);
/* Adds nothing if there are no products. */
void products_add_line(const struct products *products, struct text *out);
void products_free(struct products *products);

#endif
