/* test_chains.c - the lookups in long chains of versions, against a search of an array. */
#include <string.h>

#include "sim/core/certifier/graph.h"
#include "tests/support/harness.h"

enum { ROWS = 3, WRITERS = 3000, KEPT_MAX = 400, LOOKUPS = 4 };

struct model {
    struct chains chains;
    struct node writer;
    struct install installs[WRITERS + 1]; /* by writer */
    struct install *rows[ROWS][WRITERS];  /* oldest first */
    size_t counts[ROWS];
    uint64_t latest[ROWS]; /* the writer of the newest version, even if that is not kept */
    uint64_t random;
};

static size_t draw(struct model *model, size_t bound) {
    model->random = model->random * 16807 % 2147483647;
    return (size_t)(model->random % bound);
}

static void add(struct model *model, uint64_t id) {
    size_t row = draw(model, ROWS), count = model->counts[row];
    size_t at = count > 0 && draw(model, 8) == 0 ? draw(model, count) : count;
    struct install **versions = model->rows[row], *install = &model->installs[id];
    *install = (struct install){.key = (int64_t)row, .writer = &model->writer, .behind = model->latest[row]};
    if (at < count) {
        install->under = versions[at]->writer_id;
        install->behind = versions[at]->behind;
    } else {
        model->latest[row] = id;
    }
    model->writer.id = id;
    assert_int_equal(chains_link(&model->chains, install), at == count);
    memmove(versions + at + 1, versions + at, (count - at) * sizeof(struct install *));
    versions[at] = install;
    model->counts[row]++;
}

static void drop(struct model *model, size_t row, size_t at) {
    struct install **versions = model->rows[row];
    chains_unlink(&model->chains, versions[at]);
    memmove(versions + at, versions + at + 1, (--model->counts[row] - at) * sizeof(struct install *));
}

static void look_up(struct model *model, uint64_t writer) {
    size_t row = draw(model, ROWS), count = model->counts[row];
    struct install **versions = model->rows[row], *after = count > 0 ? versions[0] : NULL, *seen = NULL, *found;
    for (size_t i = 0; i < count; i++) {
        if (versions[i]->writer_id == writer) {
            seen = versions[i];
            after = i + 1 < count ? versions[i + 1] : NULL;
        } else if (versions[i]->behind == writer) {
            after = versions[i];
        }
    }
    struct read read = {.key = (int64_t)row, .writer = writer};
    assert_ptr_equal(chains_after(&model->chains, &read, &found), after);
    assert_ptr_equal(found, seen);
}

/* With `gaps`, versions are also removed from the middle of a chain. */
static void play(bool gaps) {
    static struct model model;
    memset(&model, 0, sizeof model);
    model.random = 1;
    chains_init(&model.chains);
    size_t hashed_max = 0;
    for (uint64_t id = 1; id <= WRITERS; id++) {
        add(&model, id);
        size_t row = draw(&model, ROWS);
        if (model.counts[row] > KEPT_MAX) {
            drop(&model, row, gaps && draw(&model, 50) == 0 ? draw(&model, KEPT_MAX) : 0);
        }
        for (int i = 0; i < LOOKUPS; i++) {
            look_up(&model, draw(&model, id + 1));
        }
        hashed_max = model.chains.superseded.count > hashed_max ? model.chains.superseded.count : hashed_max;
    }
    assert_true(hashed_max > KEPT_MAX);
    for (size_t row = 0; row < ROWS; row++) {
        while (model.counts[row] > 0) {
            drop(&model, row, 0);
        }
    }
    assert_int_equal(model.chains.newest.count + model.chains.superseded.count + model.chains.gaps, 0);
    chains_free(&model.chains);
}

static void finds_versions_in_long_chains(void **state) {
    (void)state;
    play(false);
}

static void finds_versions_above_gaps(void **state) {
    (void)state;
    play(true);
}

TEST_GROUP(chains, cmocka_unit_test(finds_versions_in_long_chains), cmocka_unit_test(finds_versions_above_gaps))
