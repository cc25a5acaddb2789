#include "sim/explore/cure/explore_cure.h"

#include <string.h>

#include "sim/base/sort.h"
#include "sim/cc/cc.h"
#include "sim/explore/cure/explore_level.h"
#include "sim/explore/cure/explore_remedy.h"

struct explore_trials {
    struct explore_draft draft;
    bool is_sql;
    struct explore_request request;
    const struct explore_answer *base;
    explore_searcher *searcher;
    void *context;
    struct explore_edits commits; /* part of every cure */
    struct explore_remedies safe;
    struct explore_cures *cures;
};

static void free_cure(struct explore_cure *cure) {
    for (size_t i = 0; i < cure->change.count; i++) {
        mem_free(cure->change.items[i].text);
    }
    vector_free(&cure->change);
    mem_free(cure->is_new);
    text_free(&cure->title);
    text_free(&cure->source);
    text_free(&cure->speed.missing);
    explore_answer_free(&cure->answer);
}

void explore_cures_free(struct explore_cures *cures) {
    for (size_t i = 0; i < cures->list.count; i++) {
        free_cure(&cures->list.items[i]);
    }
    vector_free(&cures->list);
    text_free(&cures->unfinished);
    text_free(&cures->unchanged.missing);
}

/* ---- One remedy ---- */

/* Applies the cure to a copy of the user's input. Returns the new options, for mem_free. */
static void *apply(const struct explore_cure *cure, struct explore_input *input) {
    void *options = explore_level_options(input, cure->level);
    input->options = options;
    input->bytes = text_string(&cure->source);
    input->length = cure->source.length;
    return options;
}

static bool search(const struct explore_trials *trials, struct explore_cure *cure) {
    struct explore_input input = *trials->draft.input;
    void *options = apply(cure, &input);
    bool is_accepted = trials->searcher(trials->context, &input, trials->request, &cure->answer);
    mem_free(options);
    return is_accepted;
}

/* Whether the server rejects a statement itself, whatever the order: SQLSTATE's classes 0A and 42, a write in a
 * read-only transaction, or a table that MySQL's LOCK TABLES does not cover. */
static bool is_rejected(const struct explore_answer *answer) {
    for (size_t i = 0; i < answer->findings.count; i++) {
        const char *code = answer->findings.items[i].name;
        if (answer->findings.items[i].kind == EXPLORE_ERROR &&
            (strcmp(code, "0A000") == 0 || strcmp(code, "25006") == 0 || strcmp(code, "1792") == 0 ||
             strcmp(code, "1099") == 0 || strcmp(code, "1100") == 0 ||
             (strlen(code) == 5 && strncmp(code, "42", 2) == 0))) {
            return true;
        }
    }
    return false;
}

static void note_new_findings(const struct explore_answer *base, struct explore_cure *cure) {
    cure->is_new = mem_new(cure->answer.findings.count + 1, sizeof(bool));
    for (size_t i = 0; i < cure->answer.findings.count; i++) {
        const struct explore_finding *finding = &cure->answer.findings.items[i];
        cure->is_new[i] = true;
        for (size_t k = 0; k < base->findings.count && explore_kind_is_unsafe(finding->kind); k++) {
            const struct explore_finding *old = &base->findings.items[k];
            cure->is_new[i] &= old->kind != finding->kind || strcmp(old->name, finding->name) != 0;
        }
    }
}

static bool adds_to(const struct explore_trials *trials, const struct explore_remedy *remedy,
                    const struct explore_remedy *safe) {
    if (remedy->kind == EXPLORE_REMEDY_LEVEL && safe->kind == EXPLORE_REMEDY_LEVEL) {
        const struct explore_input *input = trials->draft.input;
        return remedy->session == safe->session && remedy->level > safe->level && safe->level != LEVEL_SI &&
               safe->level > product_default_level(input->algorithm, input->options);
    }
    return (safe->option == NULL || safe->option == remedy->option) &&
           explore_edits_contain(&remedy->edits, &safe->edits);
}

/* Searches the changed file, and lists the cure if the user should know of it. Returns whether it was found unsafe. */
static bool try_remedy(struct explore_trials *trials, struct explore_remedy remedy) {
    struct explore_draft *draft = &trials->draft;
    for (size_t i = 0; i < trials->safe.count; i++) {
        if (adds_to(trials, &remedy, &trials->safe.items[i])) {
            return false;
        }
    }
    struct explore_edits edits = {0};
    for (size_t i = 0; i < trials->commits.count + remedy.edits.count; i++) {
        size_t own = remedy.edits.count;
        explore_edits_add(draft, &edits, i < own ? remedy.edits.items[i] : trials->commits.items[i - own]);
    }
    struct explore_cure cure = {.level = remedy.option};
    text_add(&cure.title, "%s", remedy.title);
    if (!trials->is_sql) {
        text_add_bytes(&cure.source, draft->input->bytes, draft->input->length);
    }
    bool is_valid = (!trials->is_sql || explore_edits_apply(draft, &edits, &cure)) && search(trials, &cure) &&
                    !is_rejected(&cure.answer);
    bool is_unsafe = is_valid && explore_is_unsafe(&cure.answer);
    if (is_valid && explore_is_safe(&cure.answer)) {
        sql_push(&draft->arena, &trials->safe, remedy);
    }
    if (is_valid && !(is_unsafe && remedy.is_long_shot)) {
        note_new_findings(trials->base, &cure);
        vector_push(&trials->cures->list, cure);
    } else {
        free_cure(&cure);
    }
    return is_unsafe;
}

/* ---- All remedies ---- */

static void add_commits(struct explore_trials *trials) {
    struct explore_draft *draft = &trials->draft;
    const char *names = NULL, *last = NULL;
    for (size_t i = 0; i < draft->blocks.count; i++) {
        const struct explore_block *block = &draft->blocks.items[i];
        if (block->is_open) {
            explore_edits_insert(draft, &trials->commits, block->last, EXPLORE_SPOT_COMMIT, "COMMIT");
            names = last != NULL ? explore_draft_join(draft, names, ", ", last) : NULL;
            last = draft->script.sessions.items[block->session].name;
        }
    }
    if (last != NULL) {
        text_add(&trials->cures->unfinished, "%s", explore_draft_join(draft, names, " and ", last));
        try_remedy(trials, (struct explore_remedy){.kind = EXPLORE_REMEDY_COMMIT, .title = "only add the COMMIT"});
    }
}

static void propose_wrap(struct explore_draft *draft, struct explore_remedies *out) {
    struct explore_remedy remedy = {.kind = EXPLORE_REMEDY_WRAP, .title = "put the statements into a transaction"};
    for (size_t i = 0; i < draft->blocks.count; i++) {
        if (draft->blocks.items[i].queries > 1) {
            explore_edits_wrap(draft, &remedy.edits, &draft->blocks.items[i]);
        }
    }
    explore_remedies_add(draft, out, remedy);
}

static struct explore_remedies propose(struct explore_trials *trials) {
    struct explore_draft *draft = &trials->draft;
    struct explore_remedies remedies = {0};
    if (trials->is_sql) {
        explore_remedy_sort(draft, &remedies);
        explore_remedy_indexes(draft, &remedies);
        propose_wrap(draft, &remedies);
        explore_remedy_reads(draft, &remedies);
        explore_remedy_rows(draft, &remedies);
    }
    /* A weaker level takes fewer locks, but it prevents no anomaly. */
    bool may_weaken = false;
    for (size_t i = 0; i < trials->base->findings.count; i++) {
        enum explore_kind kind = trials->base->findings.items[i].kind;
        may_weaken |= kind == EXPLORE_DEADLOCK || kind == EXPLORE_HANG || kind == EXPLORE_ERROR;
    }
    explore_remedy_levels(draft, may_weaken, &remedies);
    if (trials->is_sql) {
        explore_remedy_tables(draft, &remedies);
    }
    return remedies;
}

/* `b` is of a later kind than `a`. */
static void try_pair(struct explore_trials *trials, const struct explore_remedy *a, const struct explore_remedy *b) {
    struct explore_draft *draft = &trials->draft;
    if (a->kind == b->kind || (b->kind == EXPLORE_REMEDY_TABLES && a->kind != EXPLORE_REMEDY_LEVEL) ||
        (a->option == NULL && explore_edits_contain(&b->edits, &a->edits))) {
        return;
    }
    struct explore_remedy pair = {.kind = a->kind == EXPLORE_REMEDY_LEVEL ? b->kind : a->kind,
                                  .title = explore_draft_join(draft, a->title, ", and ", b->title),
                                  .option = a->option != NULL ? a->option : b->option,
                                  .is_long_shot = true};
    for (size_t i = 0; i < a->edits.count + b->edits.count; i++) {
        explore_edits_add(draft, &pair.edits,
                          i < a->edits.count ? a->edits.items[i] : b->edits.items[i - a->edits.count]);
    }
    try_remedy(trials, pair);
}

static void try_all(struct explore_trials *trials) {
    struct explore_remedies remedies = propose(trials), halves = {0};
    for (size_t i = 0; i < remedies.count; i++) {
        if (try_remedy(trials, remedies.items[i]) && !remedies.items[i].is_long_shot) {
            sql_push(&trials->draft.arena, &halves, remedies.items[i]);
        }
    }
    for (size_t b = trials->safe.count > 0 ? halves.count : 0; b < halves.count; b++) {
        for (size_t a = 0; a < b; a++) {
            try_pair(trials, &halves.items[a], &halves.items[b]);
        }
    }
}

static int rank_of(const struct explore_cure *cure) {
    return explore_is_unsafe(&cure->answer) ? 2 : !explore_is_safe(&cure->answer);
}

static int compare_cures(const void *a, const void *b) { return rank_of(a) - rank_of(b); }

void explore_cures_find(const struct explore_input *input, bool is_sql, struct explore_request request,
                        const struct explore_answer *base, explore_searcher *searcher, void *context,
                        struct explore_cures *cures) {
    *cures = (struct explore_cures){0};
    request.stops_when_unsafe = true;
    struct explore_trials trials = {.draft = {.input = input},
                                    .is_sql = is_sql,
                                    .request = request,
                                    .base = base,
                                    .searcher = searcher,
                                    .context = context,
                                    .cures = cures};
    if (!is_sql || explore_draft_open(&trials.draft, input)) {
        add_commits(&trials);
        try_all(&trials);
    }
    sort_stable(cures->list.items, cures->list.count, sizeof *cures->list.items, compare_cures);
    explore_draft_close(&trials.draft);
}

void explore_cures_measure(const struct explore_input *input, const struct explore_costs *costs,
                           struct explore_cures *cures) {
    for (size_t i = 0; i < cures->list.count && explore_is_safe(&cures->list.items[i].answer); i++) {
        if (i == 0) {
            explore_speed_measure(input, costs, &cures->unchanged);
        }
        struct explore_input cured = *input;
        void *options = apply(&cures->list.items[i], &cured);
        explore_speed_measure(&cured, costs, &cures->list.items[i].speed);
        mem_free(options);
    }
}
