/* shard.c - parses --shard and assigns runs to shards. */
#include "sim/experiments/results/shard.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/digest.h"
#include "sim/core/base/memory.h"

static bool parse_fraction(const char *words, int64_t *number, int64_t *count) {
    const char *slash = strchr(words, '/');
    if (slash == NULL) {
        return false;
    }
    SCOPED_TEXT(before_slash);
    text_add_bytes(&before_slash, words, (size_t)(slash - words));
    return text_parse_integer(text_string(&before_slash), number) && text_parse_integer(slash + 1, count);
}

bool shard_parse(const char *words, struct shard *shard, struct text *error) {
    int64_t number = 0, count = 0;
    bool is_fraction = parse_fraction(words, &number, &count);
    bool is_in_range = number >= 1 && number <= count && count <= SHARDS_MAX;
    if (!is_fraction || !is_in_range) {
        text_add(error, "`%s' is neither K/N, shard K of N (from 1/1 to %d/%d), nor auto", words, SHARDS_MAX,
                 SHARDS_MAX);
        return false;
    }
    *shard = (struct shard){(uint32_t)number, (uint32_t)count};
    return true;
}

/* A launcher's environment variables: the task's number, the count of tasks, and the first number (NULL: 0).
 * Only a job array has a last number, which shows its gaps. */
struct launcher {
    const char *name, *number, *count, *first, *last;
};

/* The first match wins. Job arrays come first, because their batch scripts also have SLURM_PROCID set. */
static const struct launcher launchers[] = {
    {"a Slurm job array", "SLURM_ARRAY_TASK_ID", "SLURM_ARRAY_TASK_COUNT", "SLURM_ARRAY_TASK_MIN",
     "SLURM_ARRAY_TASK_MAX"},
    {"Open MPI", "OMPI_COMM_WORLD_RANK", "OMPI_COMM_WORLD_SIZE", NULL, NULL},
    {"MPICH (PMI)", "PMI_RANK", "PMI_SIZE", NULL, NULL},
    {"Slurm tasks", "SLURM_PROCID", "SLURM_NTASKS", NULL, NULL},
    {"a Kubernetes indexed job", "JOB_COMPLETION_INDEX", "JOB_COMPLETIONS", NULL, NULL},
};

static bool read_variable(const char *name, int64_t *value, struct text *error) {
    const char *words = getenv(name);
    if (words == NULL) {
        text_add(error, "%s is not set", name);
        return false;
    }
    if (!text_parse_integer(words, value)) {
        text_add(error, "%s is `%s', which is not a whole number", name, words);
        return false;
    }
    return true;
}

/* An array such as 2,4 does not say how many shards the experiment has, so none of its tasks knows its shard. */
static bool check_gaps(const struct launcher *launcher, int64_t first, int64_t count, struct text *error) {
    if (launcher->last == NULL || getenv(launcher->last) == NULL) {
        return true;
    }
    int64_t last;
    if (!read_variable(launcher->last, &last, error)) {
        return false;
    }
    if (last - first + 1 != count) {
        text_add(error,
                 "its %" PRId64 " tasks from %" PRId64 " to %" PRId64 " have gaps. Send the whole array, as in "
                 "--array=1-8. It computes only the missing runs",
                 count, first, last);
        return false;
    }
    return true;
}

/* Reads the shard from the launcher's environment variables. launcher->number, ->count and ->first are their names. */
static bool take_launcher(const struct launcher *launcher, struct shard *shard, struct text *source,
                          struct text *error) {
    text_add(error, "--shard auto: found %s, but ", launcher->name); /* each failure completes this sentence */
    int64_t number, count;
    if (!read_variable(launcher->number, &number, error) || !read_variable(launcher->count, &count, error)) {
        return false;
    }
    int64_t first = 0;
    if (launcher->first != NULL && !read_variable(launcher->first, &first, error)) {
        return false;
    }

    if (!check_gaps(launcher, first, count, error)) {
        return false;
    }

    bool has_valid_count = count >= 1 && count <= SHARDS_MAX;
    if (!has_valid_count || number < first || number - first >= count) {
        text_add(error, "%s = %" PRId64 " is not among the %" PRId64 " from %" PRId64 " on that %s names",
                 launcher->number, number, count, first, launcher->count);
        bool is_job_array = launcher->first != NULL;
        if (is_job_array) {
            text_add(error, " (arrays must step by 1: --array=1-8)");
        }
        return false;
    }

    text_clear(error);
    *shard =
        (struct shard){.number = (uint32_t)(number - first) + 1, .count = (uint32_t)count}; /* shards count from 1 */
    text_add(source, "%s: %s = %" PRId64 ", %s = %" PRId64, launcher->name, launcher->number, number, launcher->count,
             count);
    return true;
}

bool shard_from_environment(struct shard *shard, struct text *source, struct text *error) {
    enum { COUNT = sizeof launchers / sizeof launchers[0] };
    for (size_t i = 0; i < COUNT; i++) {
        if (getenv(launchers[i].number) != NULL) {
            return take_launcher(&launchers[i], shard, source, error);
        }
    }

    text_add(error, "--shard auto: no launcher was found: none of ");
    for (size_t i = 0; i < COUNT; i++) {
        text_add(error, "%s%s", text_separator(i, COUNT, ", "), launchers[i].number);
    }
    text_add(error, " is set. Use --shard K/N");
    return false;
}

struct hashed_job {
    uint64_t hash;
    size_t job;
};

static int by_hash(const void *left, const void *right) {
    const struct hashed_job *a = left, *b = right;
    if (a->hash != b->hash) {
        return a->hash < b->hash ? -1 : 1;
    }
    if (a->job != b->job) {
        return a->job < b->job ? -1 : 1;
    }
    return 0;
}

uint32_t *shard_assign(size_t jobs, uint32_t count) {
    struct hashed_job *order = mem_new(jobs, sizeof *order);
    uint32_t *shards = mem_new(jobs, sizeof *shards);
    for (size_t job = 0; job < jobs; job++) {
        order[job] = (struct hashed_job){digest_add(0, job + 1), job};
    }

    qsort(order, jobs, sizeof *order, by_hash);
    for (size_t i = 0; i < jobs; i++) {
        shards[order[i].job] = (uint32_t)(i % count) + 1;
    }
    mem_free(order);
    return shards;
}
