/* explore_playout.c - plays the playouts of a search, and adds what they show to its graph.
 *
 * Everything that a playout shows is a *report*. A child process writes its reports to a transcript, and its parent learns
 * them with the same code. */
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/digest.h"
#include "sim/explore/search/explore_private.h"

/* ---- Reports ---- */

struct explore_report {
    enum { REPORT_LINK, REPORT_MARK, REPORT_PLAYOUT, REPORT_MISTAKE } kind;
    uint64_t from;       /* the state in which the choice was made; 0: the root */
    uint64_t to;         /* the state after the choice, or the mark that is reported */
    uint64_t options;    /* the bit set of the options in the state `to` */
    size_t facts_length; /* the keys of a leaf's facts follow the report, each with its zero byte */
    uint8_t choice;
    bool is_value;
};

static uint32_t fact_of(struct explore *search, const char *key) {
    struct explore_fact *fact = NULL;
    HASH_FIND_STR(search->fact_table, key, fact);
    if (fact == NULL) {
        fact = mem_new(1, sizeof *fact);
        fact->key = mem_string(key);
        fact->number = (uint32_t)search->facts.count;
        HASH_ADD_KEYPTR(hh, search->fact_table, fact->key, strlen(key), fact);
        vector_push(&search->facts, fact);
    }
    return fact->number;
}

static struct explore_marker *marker_of(const struct explore *search, uint64_t mark) {
    struct explore_marker *marker = NULL;
    HASH_FIND(hh, search->markers, &mark, sizeof mark, marker);
    return marker;
}

bool explore_has_mark(const struct explore *search, uint64_t mark) { return marker_of(search, mark) != NULL; }

static void learn_link(struct explore *search, const struct explore_report *report, const char *keys) {
    VECTOR(uint32_t) facts = {0};
    for (size_t at = 0; at < report->facts_length; at += strlen(keys + at) + 1) {
        vector_push(&facts, fact_of(search, keys + at));
    }
    struct explore_branch from = {explore_graph_find(&search->graph, report->from), report->choice};
    struct explore_node point = {
        .state = report->to, .options = report->options, .count = (uint32_t)facts.count, .is_value = report->is_value};
    explore_graph_link(&search->graph, from, point, facts.items);
    vector_free(&facts);
}

static void learn_mark(struct explore *search, uint64_t mark) {
    if (explore_has_mark(search, mark)) {
        return;
    }

    struct explore_marker *marker = mem_new(1, sizeof *marker);
    marker->mark = mark;
    marker->is_fresh = true;
    marker->is_of_variant = search->rules.variant != EXPLORE_AS_WRITTEN;
    HASH_ADD(hh, search->markers, mark, sizeof marker->mark, marker);

    if (mark >= EXPLORE_MARK_FIRST) {
        search->has_fresh_marks = true;
    }
    bool is_restart_highest_bit = mark >= EXPLORE_MARK_RESTARTS && mark < 2 * EXPLORE_MARK_RESTARTS;
    if (is_restart_highest_bit) {
        search->must_restart = true;
    }
}

static void learn(struct explore *search, struct explore_report report, const char *keys) {
    if (report.kind == REPORT_LINK) {
        learn_link(search, &report, keys);
    } else if (report.kind == REPORT_MARK) {
        learn_mark(search, report.to);
    } else if (report.kind == REPORT_PLAYOUT) {
        search->answer.playouts++;
    }

    if (search->transcript != NULL) {
        text_add_bytes(search->transcript, (const char *)&report, sizeof report);
        text_add_bytes(search->transcript, keys, report.facts_length);
    }
}

/* ---- One playout ---- */

struct explore_chooser {
    struct explore *search;
    size_t depth;
    uint64_t path_digest;
    int session;                  /* the session that was chosen last */
    struct explore_report report; /* has the latest state and its choice */
    bool has_ended;               /* the playout has ended in a new final state */
    struct text keys;             /* the keys of the facts of that final state */
};

/* Notes the state in the report, and returns whether it is new. */
static bool arrive(struct explore_chooser *chooser, uint64_t state, uint64_t options, bool is_value) {
    struct explore_report *report = &chooser->report;
    state = digest_add(0, state); /* two small states could otherwise cancel the difference of their options */
    if (chooser->search->request.is_plain) {
        state = chooser->path_digest;
    }

    report->to = digest_add(state, options) | 1; /* never 0, which is the root */
    report->options = options;
    report->is_value = is_value;
    return explore_graph_find(&chooser->search->graph, report->to) == 0;
}

/* Returns the playout's next choice among the bits of `options`, or -1 if the playout can end. The options are
 * sessions, or values with `is_value`. */
static int choose(struct explore_playout *playout, uint64_t state, uint64_t options, bool is_value) {
    struct explore_chooser *chooser = playout->chooser;
    /* By default, the running session goes on if it can. Otherwise the lowest option is taken. */
    bool keeps_session = !is_value && chooser->session >= 0 && (options >> chooser->session & 1) != 0;
    int choice = keeps_session ? chooser->session : __builtin_ctzll(options);

    if (chooser->depth < playout->path_count) {
        /* Follow the given path without a look at the graph. The graph may lack this state's digest, because two
         * playouts that share a state can still get different digests later. */
        choice = playout->path[chooser->depth];
        /* A repeated path must offer the same options (laws 1 and 2 in explore_subject.h). */
        CHECK((options >> choice & 1) != 0);
    } else if (playout->example == NULL) { /* the replay of an example adds no state to the graph */
        bool is_new = arrive(chooser, state, options, is_value);
        learn(chooser->search, chooser->report, /*keys=*/"");
        if (!is_new) {
            choice = -1; /* ends the playout: its rest is known */
        }
        /* The next report describes the link that leaves this state. */
        chooser->report.from = chooser->report.to;
        chooser->report.choice = (uint8_t)choice;
    }

    chooser->depth++;
    chooser->path_digest = digest_add(chooser->path_digest, (uint64_t)choice + 1);
    if (!is_value) {
        chooser->session = choice;
    }
    return choice;
}

int explore_choose(struct explore_playout *playout, uint64_t state, uint64_t options) {
    return choose(playout, state, options, false);
}

int explore_choose_value(struct explore_playout *playout, uint64_t state, int count) {
    return choose(playout, state, UINT64_MAX >> (64 - count), true);
}

bool explore_ends(struct explore_playout *playout, uint64_t state) {
    struct explore_chooser *chooser = playout->chooser;
    if (playout->example != NULL) {
        return true;
    }
    CHECK(chooser->depth >= playout->path_count);
    chooser->has_ended = arrive(chooser, state, 0, false);
    if (!chooser->has_ended) {
        learn(chooser->search, chooser->report, /*keys=*/"");
    }
    return chooser->has_ended;
}

void explore_note(struct explore_playout *playout, enum explore_kind kind, const char *name) {
    struct text *keys = &playout->chooser->keys;
    size_t start = keys->length;
    bool has_types = (kind <= EXPLORE_RETRY || kind == EXPLORE_WRONG_ROWS) && playout->types != NULL;
    const char *types = has_types ? playout->types : "";
    text_add(keys, "%c%s%c%s", 'a' + kind, name != NULL ? name : "", EXPLORE_TYPES_SIGN, types);
    text_add_bytes(keys, "", 1);

    /* Take the key back if it is a duplicate. */
    for (size_t at = 0; at < start; at += strlen(keys->bytes + at) + 1) {
        if (strcmp(keys->bytes + at, keys->bytes + start) == 0) {
            keys->length = start;
        }
    }
}

void explore_note_turn(struct explore_playout *playout, int number, const char *session, const char *statement,
                       size_t length) {
    struct explore_turn turn = {.number = number, .session = mem_string(session), .statement = mem_new(length + 1, 1)};
    memcpy(turn.statement, statement, length);
    vector_push(playout->turns, turn);
}

void explore_mark(struct explore_playout *playout, uint64_t mark) {
    if (!explore_has_mark(playout->chooser->search, mark)) {
        learn(playout->chooser->search, (struct explore_report){.kind = REPORT_MARK, .to = mark}, /*keys=*/"");
    }
}

bool explore_is_marked(const struct explore_playout *playout, uint64_t mark) {
    const struct explore_marker *marker = marker_of(playout->chooser->search, mark);
    return playout->chooser->search->request.is_plain || (marker != NULL && !marker->is_fresh);
}

/* Plays one playout that begins with `path`. The last choice of `path` is that of `branch`. Returns false if the
 * input has a mistake. */
static bool play(struct explore *search, struct explore_branch branch, const struct explore_path *path,
                 struct explore_playout *playout) {
    enum { PLAYOUT_WORK = 30 }; /* setting up a playout takes as long as this many steps */
    struct explore_chooser chooser = {.search = search, .session = -1};
    chooser.report.from = search->graph.nodes.items[branch.node].state;
    chooser.report.choice = branch.choice;

    playout->rules = search->rules;
    playout->path = path->items;
    playout->path_count = path->count;
    playout->chooser = &chooser;
    bool good = search->subject->play(search->subject, playout);
    playout->chooser = NULL;
    search->work += PLAYOUT_WORK + playout->steps;
    search->answer.calls += playout->calls;

    if (good && chooser.has_ended) {
        chooser.report.facts_length = chooser.keys.length;
        learn(search, chooser.report, text_string(&chooser.keys));
    }
    learn(search, (struct explore_report){.kind = good ? REPORT_PLAYOUT : REPORT_MISTAKE}, /*keys=*/"");
    text_free(&chooser.keys);
    return good;
}

bool explore_playout_branches(struct explore *search, uint64_t playouts) {
    struct explore_path path = {0};
    struct explore_branch branch;
    bool good = true;
    for (uint64_t i = 0; i < playouts; i++) {
        if (!explore_graph_take(&search->graph, &branch)) {
            break;
        }
        explore_graph_path(&search->graph, branch, &path);
        good = play(search, branch, &path, &(struct explore_playout){0});
        if (!good) {
            break;
        }
    }
    vector_free(&path);
    return good;
}

void explore_playout_example(struct explore *search, const struct explore_path *path, struct explore_playout *playout) {
    (void)play(search, (struct explore_branch){0}, path, playout);
}

/* ---- Sharing ---- */

/* Runs in a child process. Of the branches inherited from the parent, it plays part number `share` of `shares`. */
void explore_share(struct explore *search, size_t share, size_t shares, uint64_t playouts, struct text *transcript) {
    struct explore_branches *inherited = &search->inherited;
    bool is_first_call = inherited->count == 0;

    /* Empty the queues. The branches that an earlier call has left can be dropped, because the parent learns them from
     * the transcript of that call. */
    struct explore_branch branch;
    while (explore_graph_take(&search->graph, &branch)) {
        if (is_first_call) {
            vector_push(inherited, branch);
        }
    }

    /* Backwards, because a queue returns its newest branch first. */
    for (size_t i = inherited->count; i-- > 0;) {
        if (i % shares == share) {
            explore_graph_queue(&search->graph, inherited->items[i]);
        }
    }

    search->transcript = transcript;
    (void)explore_playout_branches(search, playouts);
    search->transcript = NULL;
}

bool explore_absorb(struct explore *search, const char *transcript, size_t length) {
    struct explore_report report = {0};
    for (size_t at = 0; at < length; at += sizeof report + report.facts_length) {
        memcpy(&report, transcript + at, sizeof report);
        learn(search, report, transcript + at + sizeof report);
    }
    return report.kind != REPORT_MISTAKE;
}
