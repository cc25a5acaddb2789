#include "workloads/sql/sql_stand_in.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "workloads/sql/sql_one_off.h"

/* ---- Writing ---- */

/* JSON has neither unsigned 64-bit numbers nor infinity, and a manifest rounds its numbers. So these are texts. */
static json_t *bits_json(uint64_t bits) { return json_sprintf("%" PRIx64, bits); }
static json_t *real_json(double value) { return json_sprintf("%.17g", value); }

/* A name or a query can have any encoding. Each byte becomes the character with that number. */
static json_t *bytes_json(const char *bytes) {
    SCOPED_TEXT(characters);
    for (const unsigned char *at = (const unsigned char *)bytes; *at != '\0'; at++) {
        if (*at < 0x80) {
            text_add(&characters, "%c", *at);
        } else {
            text_add(&characters, "%c%c", 0xc0 | *at >> 6, 0x80 | (*at & 0x3f));
        }
    }
    return json_string(text_string(&characters));
}

static json_t *describe_worker(const struct source_worker *worker) {
    return json_pack("{so so* sb sb sb}", "queues", bits_json(worker->queues), "inferred",
                     worker->inferred != NULL ? bytes_json(worker->inferred) : NULL, "may_work", worker->may_work,
                     "may_idle", worker->may_idle, "finishes_later", worker->finishes_later);
}

static json_t *describe_type(const struct sql_outline *outline, size_t number) {
    const struct source_type *type = &outline->types.items[number];
    const struct sql_pooling *pooling = &outline->pooling[number];
    json_t *description =
        json_pack("{so sI sI sb so so so}", "name", bytes_json(type->name), "weight", (json_int_t)type->weight,
                  "state_line", (json_int_t)pooling->state_line, "sleeps_between", pooling->sleeps_between,
                  "query_costs_s", real_json(outline->query_costs_s[number]), "plain_read_levels",
                  bits_json(outline->plain_read_levels[number]), "worker", describe_worker(&outline->workers[number]));
    if (type->rules.is_one_off) {
        json_object_set_new(description, "start_ns", bits_json((uint64_t)type->rules.start_ns));
    }
    return description;
}

static json_t *describe_outline(const struct sql_outline *outline) {
    json_t *types = json_array();
    for (size_t i = 0; i < outline->types.count; i++) {
        json_array_append_new(types, describe_type(outline, i));
    }
    json_t *watches = json_array();
    for (size_t i = 0; i < outline->watches.count; i++) {
        json_array_append_new(watches, bytes_json(outline->watches.items[i]));
    }

    return json_pack("{so so sI sb sb sb so so}", "types", types, "watches", watches, "written_watches",
                     (json_int_t)outline->written_watch_count, "costs", outline->has_costs, "cpu_costs",
                     outline->has_cpu_costs, "sleeps", outline->has_sleeps, "levels", bits_json(outline->levels),
                     "statements_digest", bits_json(outline->statements_digest));
}

json_t *sql_stand_in_describe(const struct workload_source *source) {
    json_t *description = json_object();
    for (enum sql_dialect dialect = 0; dialect < SQL_DIALECTS; dialect++) {
        const struct sql_outline *outline = sql_outline_of_dialect((const struct sql_bundle *)source, dialect);
        if (outline != NULL) {
            json_object_set_new(description, dialect_table[dialect].name, describe_outline(outline));
        }
    }
    return description;
}

/* ---- Reading ---- */

static bool flag_at(const json_t *object, const char *key) { return json_is_true(json_object_get(object, key)); }
static int64_t integer_at(const json_t *object, const char *key) {
    return (int64_t)json_number_value(json_object_get(object, key));
}

static const char *text_at(const json_t *object, const char *key) {
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? text : "";
}

static uint64_t bits_at(const json_t *object, const char *key) { return strtoull(text_at(object, key), NULL, 16); }
static double real_at(const json_t *object, const char *key) { return strtod(text_at(object, key), NULL); }

/* Undoes bytes_json. The caller frees the result. */
static char *bytes_of(const json_t *string) {
    SCOPED_TEXT(bytes);
    const char *characters = json_is_string(string) ? json_string_value(string) : "";
    for (const unsigned char *at = (const unsigned char *)characters; *at != '\0'; at++) {
        int byte = *at;
        if (byte >= 0x80 && at[1] != '\0') {
            at++;
            byte = (byte & 0x03) << 6 | (*at & 0x3f);
        }
        text_add(&bytes, "%c", byte);
    }
    return mem_string(text_string(&bytes));
}

static struct source_worker recall_worker(const json_t *object) {
    const json_t *inferred = json_object_get(object, "inferred");
    return (struct source_worker){.queues = (unsigned)bits_at(object, "queues"),
                                  .inferred = inferred != NULL ? bytes_of(inferred) : NULL,
                                  .may_work = flag_at(object, "may_work"),
                                  .may_idle = flag_at(object, "may_idle"),
                                  .finishes_later = flag_at(object, "finishes_later")};
}

static void recall_type(struct sql_outline *outline, const json_t *object) {
    size_t number = outline->types.count;
    struct source_type type = {.name = bytes_of(json_object_get(object, "name")),
                               .weight = integer_at(object, "weight")};
    type.rules = sql_one_off_rules(&(struct sql_script_session){
        .has_start = json_object_get(object, "start_ns") != NULL, .start_ns = (int64_t)bits_at(object, "start_ns")});
    vector_push(&outline->types, type);
    outline->pooling[number] = (struct sql_pooling){.state_line = (uint32_t)integer_at(object, "state_line"),
                                                    .sleeps_between = flag_at(object, "sleeps_between")};
    outline->query_costs_s[number] = real_at(object, "query_costs_s");
    outline->plain_read_levels[number] = (unsigned)bits_at(object, "plain_read_levels");
    outline->workers[number] = recall_worker(json_object_get(object, "worker"));
}

static void recall_outline(struct sql_outline *outline, const json_t *object) {
    const json_t *types = json_object_get(object, "types");
    for (size_t i = 0; i < json_array_size(types) && i < SQL_SESSIONS_MAX; i++) {
        recall_type(outline, json_array_get(types, i));
    }
    const json_t *watches = json_object_get(object, "watches");
    for (size_t i = 0; i < json_array_size(watches); i++) {
        vector_push(&outline->watches, bytes_of(json_array_get(watches, i)));
    }

    size_t written = (size_t)integer_at(object, "written_watches");
    outline->written_watch_count = written < outline->watches.count ? written : outline->watches.count;
    outline->has_costs = flag_at(object, "costs");
    outline->has_cpu_costs = flag_at(object, "cpu_costs");
    outline->has_sleeps = flag_at(object, "sleeps");
    outline->levels = (unsigned)bits_at(object, "levels");
    outline->statements_digest = bits_at(object, "statements_digest");
}

void sql_stand_in_recall(struct workload_source *source, const json_t *description) {
    struct sql_bundle *bundle = (struct sql_bundle *)source;
    source->is_stand_in = true;
    for (enum sql_dialect dialect = 0; dialect < SQL_DIALECTS; dialect++) {
        const json_t *object = json_object_get(description, dialect_table[dialect].name);
        if (json_array_size(json_object_get(object, "types")) == 0) {
            continue;
        }

        struct sql_outline *outline = mem_new(1, sizeof *outline);
        *outline = (struct sql_outline){.next = bundle->outlines, .dialect = dialect};
        recall_outline(outline, object);
        bundle->outlines = outline;
    }
}
