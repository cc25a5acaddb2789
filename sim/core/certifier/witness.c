/* witness.c - describes the first anomaly of a run: its transactions, edges, rows and times. */
#include <inttypes.h>

#include "sim/core/certifier/certifier_private.h"

bool witness_is_wanted(const struct witness *witness, bool breaks) {
    if (witness->breaks) {
        return false;
    }
    return breaks || witness->text.length == 0;
}

/* Whether to describe this anomaly. If so, clears the stored description. Only one anomaly is described: the first
 * that violates the promised level, or else the first of all. */
static bool try_start_witness(struct witness *witness, bool breaks) {
    if (!witness_is_wanted(witness, breaks)) {
        return false;
    }
    witness->breaks = breaks;
    witness->split = (struct flaw_split){0};
    text_clear(&witness->text);
    return true;
}

void certifier_hide_keys(struct certifier *certifier, int table) { certifier->labelled.items[table] = true; }

static void add_row(const struct certifier *certifier, struct text *text, unsigned table, int64_t key) {
    const char *name = table < certifier->tables.count ? certifier->tables.items[table] : NULL;
    if (name != NULL && certifier->labelled.items[table]) {
        text_add(text, "a key of %s", name);
    } else if (name != NULL) {
        text_add(text, "%s %" PRId64, name, key);
    } else {
        text_add(text, "row %" PRId64 " of table %u", key, table);
    }
}

static void add_time(struct text *text, int64_t time_ns) {
    char number[32];
    text_add(text, "%s ms", text_number(number, (double)time_ns / 1e6));
}

static void add_span(const struct certifier *certifier, struct text *text, const struct node *node) {
    text_add(text, "\n  T%" PRIu64 " began at ", node->id);
    add_time(text, node->begin_ns);
    text_add(text, " and committed at ");
    add_time(text, node->end_ns);
    if (certifier->mixed) {
        text_add(text, "; it asked for %s", certifier_level_names[node->level]);
    }
}

static void add_edge(const struct certifier *certifier, struct text *text, const struct edge *edge) {
    static const char *const arrows[] = {
        [EDGE_WW] = "ww", [EDGE_WR] = "wr", [EDGE_RW] = "rw", [EDGE_RW_PREDICATE] = "rw"};
    static const char *const verbs[] = {[EDGE_WW] = "overwrote its version of",
                                        [EDGE_WR] = "read its version of",
                                        [EDGE_RW] = "overwrote the version it read of",
                                        [EDGE_RW_PREDICATE] = "changed the range it read by writing"};
    text_add(text, "\n  T%" PRIu64 " -%s-> T%" PRIu64 ": T%" PRIu64 " %s ", edge->from->id, arrows[edge->kind],
             edge->to->id, edge->to->id, verbs[edge->kind]);
    add_row(certifier, text, edge->table, edge->key);
}

/* Describes certifier->cycle, which the commit of `closer` has closed. `breaks`: the cycle violates the promised
 * level. */
void witness_cycle(struct certifier *certifier, const struct node *closer, enum flaw flaw, bool breaks) {
    if (!try_start_witness(&certifier->witness, breaks)) {
        return;
    }

    struct text *text = &certifier->witness.text;
    const struct cycle *cycle = &certifier->cycle;
    certifier->witness.split = cycle_split(cycle);
    enum flaw nickname = certifier_nickname(certifier);
    bool has_nickname = nickname != FLAW_COUNT;
    if (has_nickname) {
        text_add(text, "%s: ", flaw_texts[nickname].title);
    }
    text_add(text, "%s; T%" PRIu64 " closed it", flaw_texts[flaw].title, closer->id);

    for (size_t i = 0; i < cycle->edges.count; i++) {
        add_edge(certifier, text, &cycle->edges.items[i]);
    }
    for (size_t i = 0; i < cycle->edges.count; i++) {
        add_span(certifier, text, cycle->edges.items[i].from);
    }
}

void witness_read(struct certifier *certifier, const struct node *reader, const struct read *access, const char *what,
                  bool breaks) {
    if (!try_start_witness(&certifier->witness, breaks)) {
        return;
    }
    struct text *text = &certifier->witness.text;
    text_add(text, "%s\n  T%" PRIu64 " accessed T%" PRIu64 "'s version of ", what, reader->id, access->writer);
    add_row(certifier, text, access->table, access->key);
    add_span(certifier, text, reader);
}

static void add_precedence(struct text *text, const struct node *earlier, const struct node *later) {
    text_add(text, "\n  T%" PRIu64 " was answered at ", earlier->id);
    add_time(text, earlier->answer_ns);
    text_add(text, ", and then T%" PRIu64 " began at ", later->id);
    add_time(text, later->begin_ns);
}

void witness_stale_read(struct certifier *certifier, const struct edge *edge, bool breaks) {
    if (!try_start_witness(&certifier->real_time_witness, breaks)) {
        return;
    }

    struct text *text = &certifier->real_time_witness.text;
    text_add(text, "stale read: T%" PRIu64 " missed a write that was answered before it began", edge->from->id);
    text_add(text, "\n  T%" PRIu64 " read ", edge->from->id);
    add_row(certifier, text, edge->table, edge->key);
    if (edge->to != NULL) {
        text_add(text, " as it was before T%" PRIu64 " wrote it", edge->to->id);
        add_precedence(text, edge->to, edge->from);
    } else {
        text_add(text, " in an outdated version");
        add_span(certifier, text, edge->from);
    }
}

void witness_causal_reverse(struct certifier *certifier, bool breaks) {
    if (!try_start_witness(&certifier->real_time_witness, breaks)) {
        return;
    }

    struct text *text = &certifier->real_time_witness.text;
    const struct edge *edges = certifier->cycle.edges.items;
    size_t count = certifier->cycle.edges.count;
    const struct node *earlier = edges[0].to;
    const struct node *later = edges[count - 1].from;

    text_add(text, "causal reverse: dependencies place T%" PRIu64 " before T%" PRIu64 ", against real time", later->id,
             earlier->id);
    for (size_t i = count; i > 0; i--) {
        add_edge(certifier, text, &edges[i - 1]);
    }
    add_precedence(text, earlier, later);
}
