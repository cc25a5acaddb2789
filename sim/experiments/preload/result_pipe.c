/* result_pipe.c - both sides walk over the result with the same functions, so they agree on the format. A struct passes
 * as its bytes. The reader then replaces each pointer that is not NULL by a block of its own. */
#include "sim/experiments/preload/result_pipe.h"

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/system/platform.h"

struct result_pipe {
    int descriptor;
    bool reads, has_failed;
};

/* After a failure the reader gets zeros, which end the walk. */
static void pass(struct result_pipe *pipe, void *block, size_t bytes) {
    if (!pipe->reads) {
        pipe->has_failed = pipe->has_failed || !platform_write(pipe->descriptor, block, bytes);
    } else if (pipe->has_failed || !platform_read(pipe->descriptor, block, bytes)) {
        pipe->has_failed = true;
        memset(block, 0, bytes);
    }
}

/* Returns this side's address of the array. */
static void *pass_array(struct result_pipe *pipe, void *items, size_t count, size_t size) {
    if (items == NULL) {
        return NULL;
    }
    if (pipe->reads) {
        items = mem_new(count, size);
    }
    pass(pipe, items, count * size);
    return items;
}

static void pass_text(struct result_pipe *pipe, struct text *text) {
    text->capacity = text->bytes != NULL ? text->length + 1 : 0;
    text->bytes = pass_array(pipe, text->bytes, text->capacity, 1);
}

static void pass_samples(struct result_pipe *pipe, struct run_samples *samples) {
    samples->capacity = samples->count;
    samples->items = pass_array(pipe, samples->items, samples->count, sizeof *samples->items);
}

static void pass_histogram(struct result_pipe *pipe, struct histogram *histogram) {
    if (!pipe->reads && histogram->owed != NULL) {
        (*histogram->owed)++; /* completes the deferred increment of a bin */
    }
    histogram->owed = NULL;
    for (size_t i = 0; i < HISTOGRAM_BLOCKS; i++) {
        histogram->counts[i] = pass_array(pipe, histogram->counts[i], HISTOGRAM_BINS, sizeof *histogram->counts[i]);
    }
}

static void pass_blame(struct result_pipe *pipe, struct blame_entry *entry) {
    pass(pipe, entry, sizeof *entry);
    for (int i = 0; i < BLAME_WORDS; i++) {
        size_t size = 0;
        if (!pipe->reads && entry->words[i] != NULL) {
            size = strlen(entry->words[i]) + 1;
        }
        pass(pipe, &size, sizeof size);
        entry->words[i] = pass_array(pipe, entry->words[i], size, 1);
    }
}

/* The list is finished, so only the entries and their order matter. A flag before each entry says that one follows. */
static void write_blames(struct result_pipe *pipe, const struct blames *blames) {
    bool has_more = true;
    for (const struct blame_entry *entry = blames_next(blames, NULL); entry != NULL;
         entry = blames_next(blames, entry)) {
        struct blame_entry copy = *entry;
        pass(pipe, &has_more, sizeof has_more);
        pass_blame(pipe, &copy);
    }

    has_more = false;
    pass(pipe, &has_more, sizeof has_more);
}

static void read_blames(struct result_pipe *pipe, struct blames *blames) {
    *blames = (struct blames){0};
    for (uint64_t id = 0;; id++) {
        bool has_more = false;
        pass(pipe, &has_more, sizeof has_more);
        if (!has_more) {
            return;
        }

        struct blame_entry entry = {0};
        pass_blame(pipe, &entry);
        *blames_at(blames, entry.kind, id) = entry;
    }
}

/* Writes or reads, as pipe->reads says, all memory that the result points to. These are the members that
 * run_result_free frees. */
static void pass_members(struct result_pipe *pipe, struct run_result *result) {
    pass_text(pipe, &result->message);
    pass_text(pipe, &result->audit_message);
    pass_text(pipe, &result->witness);

    pass_histogram(pipe, &result->sites.commit);
    pass_histogram(pipe, &result->wait);
    pass_histogram(pipe, &result->response);
    pass_histogram(pipe, &result->rollback_response);
    pass_histogram(pipe, &result->unfinished);

    pass_samples(pipe, &result->samples);
    pass_samples(pipe, &result->batches);
    /* The reader allocates only `count` items. */
    result->watched.capacity = result->watched.count;
    result->watched.items = pass_array(pipe, result->watched.items, result->watched.count, sizeof(struct run_watched));

    if (pipe->reads) {
        read_blames(pipe, &result->blames);
    } else {
        write_blames(pipe, &result->blames);
    }
    result->hotspots = pass_array(pipe, result->hotspots, /* count */ 1, sizeof *result->hotspots);

    result->types = pass_array(pipe, result->types, result->type_count, sizeof *result->types);
    for (size_t i = 0; i < result->type_count; i++) {
        pass_members(pipe, &result->types[i]);
    }
}

static bool pass_result(struct result_pipe pipe, struct run_result *result) {
    pass(&pipe, result, sizeof *result);
    pass_members(&pipe, result);
    return !pipe.has_failed;
}

bool result_pipe_write(int descriptor, struct run_result *result) {
    return pass_result((struct result_pipe){.descriptor = descriptor}, result);
}

bool result_pipe_read(int descriptor, struct run_result *result) {
    return pass_result((struct result_pipe){.descriptor = descriptor, .reads = true}, result);
}
