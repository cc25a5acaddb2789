/* explore_private.h - what the files of a search share. */
#ifndef CCSIM_EXPLORE_SEARCH_EXPLORE_PRIVATE_H
#define CCSIM_EXPLORE_SEARCH_EXPLORE_PRIVATE_H

#include "sim/core/base/hash_table.h"
#include "sim/explore/search/explore.h"
#include "sim/explore/search/explore_graph.h"

enum { EXPLORE_TYPES_SIGN = '\x1f' };
enum { EXPLORE_WORK_ALONE = 2000000 }; /* after this much work, worker processes join a pass that has no limit */

struct explore_fact {
    char *key; /* the letter 'a' + kind, then the fact's name, EXPLORE_TYPES_SIGN and the transaction types */
    uint32_t number;
    bool is_reported; /* the answer already lists this fact */
    UT_hash_handle hh;
};

static inline enum explore_kind explore_fact_kind(const struct explore_fact *fact) {
    return (enum explore_kind)(fact->key[0] - 'a');
}

struct explore_marker {
    uint64_t mark;
    bool is_of_variant; /* a variant has set the mark, which lasts only for the passes of that variant */
    bool is_fresh;      /* the mark is new, and the running pass does not use it yet */
    UT_hash_handle hh;
};

struct explore {
    struct explore_subject *subject;
    struct explore_request request;
    struct explore_rules rules; /* the rules of the running pass */
    enum explore_status status;
    struct explore_graph graph;
    struct explore_fact *fact_table;
    VECTOR(struct explore_fact *) facts; /* indexed by the number of the fact */
    struct explore_marker *markers;
    bool has_fresh_marks, must_restart;
    size_t stage;
    uint64_t work, work_max; /* the work that the running pass has done, and its limit */
    uint64_t largest_work;   /* the most work that a finished pass has needed, not counting variants */
    uint64_t spent_work;     /* the work limit of the latest pass that reached its limit, not counting variants */
    bool has_all_switches;
    bool has_given_up;            /* a pass has used up its work, so the larger ones would too */
    struct explore_answer answer; /* what the finished passes have found */
    /* This many findings of the answer are sorted. The findings of the running pass follow them. */
    size_t sorted_findings;
    /* The remaining fields are used only in a child process. */
    struct text *transcript;
    struct explore_branches inherited;
};

/* explore_stage.c */
/* Sets the rules and the work of the pass of search->stage. */
void explore_stage_begin(struct explore *search);
/* Ends the running pass, and sets the rules of the next one. Returns false if none is left. */
bool explore_stage_end(struct explore *search, bool is_whole);

/* explore_playout.c */
/* Plays up to `playouts` branches. Returns false after a mistake. */
bool explore_playout_branches(struct explore *search, uint64_t playouts);
/* Plays a whole path. The caller sets playout->example, and may set playout->turns. */
void explore_playout_example(struct explore *search, const struct explore_path *path, struct explore_playout *playout);
/* Whether the mark has been set, even if the running pass does not use it yet. */
bool explore_has_mark(const struct explore *search, uint64_t mark);

/* explore_map.c */
/* Fills the map of the answer from the first pass, whose orders are counted. `sorted` is from explore_paths_sort. */
void explore_map_draw(struct explore *search, const uint32_t *sorted);

#endif
