#include "sim/experiments/table/products.h"

#include <string.h>

#include "sim/core/base/memory.h"

static struct products_entry *entry_of(struct products *products, const char *description) {
    for (size_t i = 0; i < products->count; i++) {
        if (strcmp(products->items[i].description, description) == 0) {
            return &products->items[i];
        }
    }
    vector_push(products, ((struct products_entry){.description = mem_string(description)}));
    return &products->items[products->count - 1];
}

void products_put(struct products *products, const char *algorithm, const char *description) {
    struct products_entry *entry = entry_of(products, description);
    SCOPED_TEXT(name);
    text_add(&name, " %s,", algorithm);
    if (strstr(text_string(&entry->algorithms), name.bytes) == NULL) {
        text_add(&entry->algorithms, "%s", name.bytes);
    }
}

void products_add_line(const struct products *products, struct text *out) {
    for (size_t i = 0; i < products->count; i++) {
        const struct text *names = &products->items[i].algorithms;
        const char *end = i + 1 < products->count ? "; " : "\n";
        /* The line has neither the first blank nor the last comma of the names. */
        text_add(out, "%.*s: %s%s", (int)names->length - 2, names->bytes + 1, products->items[i].description, end);
    }
}

void products_free(struct products *products) {
    for (size_t i = 0; i < products->count; i++) {
        mem_free(products->items[i].description);
        text_free(&products->items[i].algorithms);
    }
    vector_free(products);
}
