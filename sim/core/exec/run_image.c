#include "sim/core/exec/run_image.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/exec/world.h"

/* The workload's state points into world.store, so the run's world is built at the same address. */
struct run_image {
    struct world world; /* before the run, only `store` is valid */
    const struct workload_ops *workload;
    void *workload_state;
    bool is_used;
};

/* Copies the store as the algorithm lays it out. An empty store owns no memory. */
static void copy_empty_store(const struct run_spec *spec, struct store *store) {
    struct world *world = mem_new(1, sizeof *world);
    struct run_result unused = {0};
    world_prepare(world, spec, &unused);
    CHECK(world->store.table_count == 0);
    memcpy(store, &world->store, sizeof *store);
    store->harness = NULL;
    world_free(world);
    mem_free(world);
}

void run_image_add_key(const struct run_spec *spec, struct text *key) {
    struct store *store = mem_new(1, sizeof *store);
    copy_empty_store(spec, store);
    text_add(key, "%s ", spec->workload->name);
    spec->workload->image.add_key(spec, key);
    text_add_bytes(key, (const char *)store, sizeof *store);
    mem_free(store);
}

struct run_image *run_image_new(const struct run_spec *spec) {
    struct run_image *image = mem_new(1, sizeof *image);
    copy_empty_store(spec, &image->world.store);
    image->workload = spec->workload;
    image->workload_state = world_fill(spec, &image->world.store);
    return image;
}

void run_image_simulate(struct run_image *image, const struct run_spec *spec, struct run_result *result) {
    CHECK(!image->is_used);
    struct world *world = &image->world;
    struct store filled = world->store;
    image->is_used = true;
    *result = (struct run_result){0};

    world_prepare(world, spec, result);
    filled.harness = world->store.harness;
    world->store = filled;
    world_complete(world, image->workload_state);
    world_run(world);
}

void run_image_free(struct run_image *image) {
    if (image->is_used) {
        world_free(&image->world);
    } else {
        image->workload->unload(image->workload_state);
        mem_free(image->workload_state);
        store_free(&image->world.store);
    }
    mem_free(image);
}
