#include "sim/explore/cure/explore_cure.h"

#include <string.h>

#include "sim/core/base/sort.h"
#include "sim/explore/cure/explore_candidate.h"
#include "sim/explore/cure/explore_meaning.h"

enum { OFFERS_MAX = 3, COMBINED_MAX = 4 };
enum { TRIALS_MAX = 150 }; /* no further combination is tried after this many candidates */

struct explore_trials {
    struct explore_draft draft;
    bool is_sql;
    struct explore_request request;
    const struct explore_answer *base;
    explore_searcher *searcher;
    void *context;
    struct explore_edits commits; /* the edits that add missing COMMITs. Every cure includes them */
    struct explore_draft *before; /* the draft of the user's file with only `commits` applied */
    bool only_retries;            /* the user's file is safe, so a cure must remove the retry */
    bool is_out_of_time;          /* the searcher has stopped, so no further candidate is tried */
    struct explore_candidates tried, safe;
    struct explore_candidates failed; /* the candidates that failed alone. A combination of them may be safe */
    struct explore_cures *cures;
};

static void free_cure(struct explore_cure *cure) {
    for (size_t i = 0; i < cure->change.count; i++) {
        mem_free(cure->change.items[i].text);
    }
    vector_free(&cure->change);
    mem_free(cure->is_new);
    text_free(&cure->title);
    text_free(&cure->advice);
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

/* ---- One candidate ---- */

void *explore_cure_apply(const struct explore_cure *cure, struct explore_input *input) {
    void *options = explore_level_apply(input, cure->flags);
    input->bytes = text_string(&cure->source);
    input->length = cure->source.length;
    return options;
}

static bool keeps_equal_code(const struct explore_draft *before, const struct explore_draft *after) {
    for (size_t i = 0; i < before->script.sessions.count; i++) {
        int own = explore_draft_find_session(after, before->script.sessions.items[i].name);
        int model = explore_draft_find_session(after, before->script.sessions.items[before->sessions[i].model].name);
        if (own < 0 || model < 0 || after->sessions[own].model != after->sessions[model].model) {
            return false;
        }
    }
    return true;
}

/* Whether locks or a high level can cause a fault of the file. An index or another order prevents no anomaly, although
 * it may hide one for the file's rows. A lower level can prevent one, because it renews the snapshot behind a lock. */
static bool has_conflict(const struct explore_answer *base) {
    return base->warnings.count > 0 || explore_find(base, EXPLORE_DEADLOCK) != NULL ||
           explore_find(base, EXPLORE_HANG) != NULL || explore_find(base, EXPLORE_ERROR) != NULL ||
           explore_find(base, EXPLORE_RETRY) != NULL;
}

static bool only_reads_differ(const struct explore_answer *answer) {
    for (size_t i = 0; i < answer->findings.count; i++) {
        enum explore_kind kind = answer->findings.items[i].kind;
        bool is_information = kind == EXPLORE_CODE || kind == EXPLORE_FINAL || kind >= EXPLORE_CAVEAT;
        if (kind != EXPLORE_UNSERIAL && !is_information) {
            return false;
        }
    }
    return explore_is_unsafe(answer) && answer->warnings.count == 0;
}

/* Whether the file shows that the session decides or computes something from what the database returns. */
static bool acts_on_reads(const struct explore_draft *draft, const char *name) {
    const struct explore_session *session = &draft->sessions[explore_draft_find_session(draft, name)];
    for (const struct explore_statement *statement = session->first; statement < session->end; statement++) {
        const struct sql_statement *parsed = statement->parsed;
        bool stores_result = statement->uses.count > 0 && parsed->stores.count > 0;
        bool reads_in_write = statement->uses.count > 1 && sql_query_changes(parsed->query);
        if (stores_result || reads_in_write || parsed->contains.row_count) {
            return true;
        }
    }
    return false;
}

/* Whether the cure's only fault is a race of a session with its own copy that advice can cover. It cannot if the cure
 * removes the locks on which a decision of the session relies. */
static bool has_only_copy_race(const struct explore_trials *trials, const struct explore_cure *cure) {
    const struct explore_findings *warnings = &cure->answer.warnings;
    bool removes_locks = (cure->kinds & (EXPLORE_CURE_LOWER_LEVEL | EXPLORE_CURE_INDEX)) != 0;
    for (size_t i = 0; i < warnings->count; i++) {
        const struct explore_finding *warning = &warnings->items[i];
        if (warning->kind == EXPLORE_ERROR) {
            continue;
        }
        if (warning->kind != EXPLORE_UNSERIAL) {
            return false;
        }
        if (removes_locks && acts_on_reads(&trials->draft, warning->types)) {
            return false;
        }
    }
    return warnings->count > 0;
}

static void add_separator(const char *separator, struct text *out) {
    if (out->length > 0) {
        text_add(out, "%s", separator);
    }
}

/* Names the sessions with a warning of this kind, if there are any. */
static void advise_on_copies(struct explore_cure *cure, enum explore_kind kind, const char *effect) {
    SCOPED_TEXT(names);
    for (size_t i = 0; i < cure->answer.warnings.count; i++) {
        const struct explore_finding *warning = &cure->answer.warnings.items[i];
        if (warning->kind == kind) {
            add_separator(" or ", &names);
            text_add(&names, "%s", warning->types);
        }
    }
    if (names.length > 0) {
        add_separator(" ", &cure->advice);
        text_add(&cure->advice, "If two clients run %s at once with the same values, %s", names.bytes, effect);
    }
}

/* Searches the changed file, and fills cure->answer. Returns false if the file is refused. A search stops at its
 * first fault. If that fault is tolerable, a second search looks for the other faults. */
static bool search(const struct explore_trials *trials, const struct explore_candidate *candidate,
                   const struct explore_input *input, struct explore_cure *cure) {
    struct explore_request request = trials->request;
    struct explore_answer *answer = &cure->answer;
    request.judges_copy = true; /* also compare the writes of a session and its copy with the serial orders */
    if (!trials->searcher(trials->context, input, request, answer)) {
        return false;
    }

    if (has_only_copy_race(trials, cure)) {
        advise_on_copies(cure, EXPLORE_UNSERIAL,
                         "they can leave rows that no serial order gives. Prevent that with a unique index or a lock.");
        advise_on_copies(cure, EXPLORE_ERROR, "one can get a duplicate key. It must then roll back and start again.");

        /* The advice covers that race. Search again without `judges_copy`, and claim nothing for a further session. */
        explore_answer_free(answer);
        bool is_accepted = trials->searcher(trials->context, input, trials->request, answer);
        answer->has_further_session = false;
        return is_accepted;
    }

    bool lowers = trials->is_sql && (candidate->kinds & EXPLORE_CURE_LOWER_LEVEL) != 0;
    if (lowers && explore_is_cured(answer) && !answer->has_further_session) {
        add_separator(" ", &cure->advice);
        text_add(&cure->advice, "The search has not covered one more client. "
                                "At this level, two clients with the same values may need a unique index or a lock.");
    }

    /* A lower level often removes a conflict, and only makes a read stale. */
    bool only_lowers = trials->is_sql && candidate->kinds == EXPLORE_CURE_LOWER_LEVEL && !candidate->is_speculative;
    if (only_lowers && has_conflict(trials->base) && only_reads_differ(answer)) {
        explore_answer_free(answer);
        request.stops_when_unsafe = false;
        if (!trials->searcher(trials->context, input, request, answer)) {
            return false;
        }
        bool is_searched = answer->is_complete || answer->bound == EXPLORE_BOUND_MAX;
        cure->only_reads_differ = is_searched && only_reads_differ(answer);
    }
    return true;
}

/* After the time limit or an interruption, the searcher leaves its answer empty. */
static bool was_searched(const struct explore_cure *cure) { return cure->answer.playouts > 0; }

/* Like `examine`, for a candidate that edits SQL. `after` is the draft of the changed file. */
static bool examine_edited(const struct explore_trials *trials, const struct explore_candidate *candidate,
                           struct explore_draft *after, struct explore_cure *cure) {
    if (!keeps_equal_code(trials->before, after) ||
        !explore_meaning_holds_alone(trials->before, after, &candidate->edits)) {
        return false;
    }

    /* Most candidates fail the search, so the many serial orders come last. */
    if (!search(trials, candidate, after->input, cure)) {
        return false;
    }
    if (explore_is_unsafe(&cure->answer) || !was_searched(cure)) {
        return true;
    }
    return explore_meaning_holds_in_series(trials->before, after, candidate->kinds, &cure->advice);
}

/* Searches the changed file. Returns false if it is refused, or if the cure changes its meaning. */
static bool examine(const struct explore_trials *trials, const struct explore_candidate *candidate,
                    struct explore_cure *cure) {
    struct explore_input input = *trials->draft.input;
    void *options = explore_cure_apply(cure, &input);

    struct explore_draft after = {0};
    bool is_valid = false;
    if (!trials->is_sql || candidate->edits.count == 0) {
        is_valid = search(trials, candidate, &input, cure);
    } else if (explore_draft_open(&after, &input)) {
        is_valid = examine_edited(trials, candidate, &after, cure);
    }

    explore_draft_close(&after);
    mem_free(options);
    return is_valid;
}

/* Whether the error means that the server rejects a statement itself, whatever the order. */
static bool is_rejection(const char *code) {
    static const char *const codes[] = {
        "0A000",         /* an unsupported feature */
        "25006", "1792", /* a write in a read-only transaction */
        "1099",  "1100", /* a table that MySQL's LOCK TABLES does not cover */
    };
    for (size_t i = 0; i < sizeof codes / sizeof *codes; i++) {
        if (strcmp(code, codes[i]) == 0) {
            return true;
        }
    }
    return strlen(code) == 5 && strncmp(code, "42", 2) == 0; /* SQLSTATE's class of syntax errors */
}

static bool is_rejected(const struct explore_answer *answer) {
    for (size_t i = 0; i < answer->findings.count; i++) {
        const struct explore_finding *finding = &answer->findings.items[i];
        if (finding->kind == EXPLORE_ERROR && is_rejection(finding->name)) {
            return true;
        }
    }
    return false;
}

static bool has_finding(const struct explore_answer *answer, const struct explore_finding *finding) {
    for (size_t i = 0; i < answer->findings.count; i++) {
        if (explore_findings_are_alike(&answer->findings.items[i], finding)) {
            return true;
        }
    }
    return false;
}

static void note_new_findings(const struct explore_answer *base, struct explore_cure *cure) {
    cure->is_new = mem_new(cure->answer.findings.count + 1, sizeof(bool));
    for (size_t i = 0; i < cure->answer.findings.count; i++) {
        const struct explore_finding *finding = &cure->answer.findings.items[i];
        cure->is_new[i] = !explore_kind_is_unsafe(finding->kind) || !has_finding(base, finding);
    }
}

/* Whether the candidate is new, and is neither a variant of a safe cure nor an addition to it. */
static bool is_worth_trying(struct explore_trials *trials, const struct explore_candidate *candidate) {
    for (size_t i = 0; i < trials->safe.count; i++) {
        if ((trials->safe.items[i].kinds & ~candidate->kinds) == 0) {
            return false;
        }
    }

    size_t known = trials->tried.count;
    explore_candidates_add(&trials->draft, &trials->tried, *candidate);
    bool only_adds_commits = candidate->kinds == 0;
    bool is_new = trials->tried.count > known || only_adds_commits;
    return is_new && trials->safe.count < OFFERS_MAX;
}

/* A fixed name such as postgres-rr cannot run every level that a session asks for, so its product takes its place. */
static struct explore_level_flags flags_of(const struct explore_input *input,
                                           const struct explore_candidate *candidate) {
    bool edits_level = (candidate->kinds & (EXPLORE_CURE_LOWER_LEVEL | EXPLORE_CURE_RAISE_LEVEL)) != 0;
    if (edits_level && !explore_level_changes(candidate->flags) && input->algorithm->product == NULL) {
        return explore_level_flags_for(input, explore_level_default(input));
    }
    return candidate->flags;
}

/* Applies the candidate and searches the result. Returns false if it gives no valid file. Free the cure in either case. */
static bool make_cure(struct explore_trials *trials, const struct explore_candidate *candidate,
                      struct explore_cure *cure) {
    *cure = (struct explore_cure){.flags = flags_of(trials->draft.input, candidate), .kinds = candidate->kinds};
    if (trials->commits.count > 0) {
        cure->kinds |= EXPLORE_CURE_COMMIT;
    }
    text_add(&cure->title, "%s", candidate->title);
    text_add(&cure->advice, "%s", candidate->advice != NULL ? candidate->advice : "");

    struct explore_edits edits = {0};
    explore_edits_add_all(&trials->draft, &edits, &candidate->edits);
    explore_edits_add_all(&trials->draft, &edits, &trials->commits);
    if (!explore_edits_apply(&trials->draft, &edits, cure)) {
        return false;
    }
    return examine(trials, candidate, cure) && !is_rejected(&cure->answer);
}

/* Searches the changed file, and lists the cure if the user should know of it. */
static void try_candidate(struct explore_trials *trials, struct explore_candidate candidate) {
    if (trials->is_out_of_time || !is_worth_trying(trials, &candidate)) {
        return;
    }
    struct explore_cure cure;
    if (!make_cure(trials, &candidate, &cure)) {
        free_cure(&cure);
        return;
    }

    trials->is_out_of_time = !was_searched(&cure);
    bool has_fault = explore_cure_has_fault(&cure);
    /* With only_retries, the user's file is safe already, and a cure must remove its need for retries. */
    bool still_needs_retry = !has_fault && trials->only_retries && explore_find(&cure.answer, EXPLORE_RETRY) != NULL;
    bool is_safe = !still_needs_retry && explore_is_cured(&cure.answer);
    bool has_failed = has_fault || still_needs_retry;
    bool only_adds_commits = candidate.kinds == 0;
    bool may_be_combined = !candidate.is_speculative && !only_adds_commits;
    if (is_safe) {
        sql_push(&trials->draft.arena, &trials->safe, candidate);
    } else if (has_failed && may_be_combined) {
        sql_push(&trials->draft.arena, &trials->failed, candidate);
    }

    bool is_instructive = trials->is_out_of_time || (!still_needs_retry && !candidate.is_speculative);
    if (is_safe || is_instructive) {
        note_new_findings(trials->base, &cure);
        vector_push(&trials->cures->list, cure);
    } else {
        free_cure(&cure);
    }
}

/* ---- All candidates ---- */

static void add_commits(struct explore_trials *trials) {
    struct explore_draft *draft = &trials->draft;
    const char *names = NULL, *last = NULL;
    for (size_t i = 0; i < draft->blocks.count; i++) {
        const struct explore_block *block = &draft->blocks.items[i];
        if (block->is_open) {
            explore_edits_insert(draft, &trials->commits, block->last, EXPLORE_SPOT_COMMIT, "COMMIT");
            if (last != NULL) {
                names = explore_draft_join(draft, names, ", ", last);
            }
            last = draft->script.sessions.items[block->session].name;
        }
    }
    if (last != NULL) {
        text_add(&trials->cures->unfinished, "%s", explore_draft_join(draft, names, " and ", last));
        try_candidate(trials, (struct explore_candidate){.title = "only add the COMMIT"});
    }
}

static struct explore_candidates propose(struct explore_trials *trials) {
    struct explore_draft *draft = &trials->draft;
    struct explore_candidates candidates = {0};
    if (trials->is_sql) {
        explore_candidate_immediate(draft, &candidates);
        explore_candidate_claims(draft, &candidates);
        explore_candidate_writes(draft, &candidates);
        explore_candidate_upserts(draft, &candidates);
        explore_candidate_reads(draft, &candidates);
        explore_candidate_indexes(draft, &candidates);
        explore_candidate_order(draft, &candidates);
        explore_candidate_moves(draft, &candidates);
        explore_candidate_prelock(draft, &candidates);
        explore_candidate_parents(draft, &candidates);
        explore_candidate_tables(draft, &candidates);
    } else {
        explore_candidate_schedule(draft, &candidates);
    }
    explore_candidate_levels(draft, &candidates);
    return candidates;
}

static void try_kinds(struct explore_trials *trials, const struct explore_candidates *candidates, unsigned kinds) {
    for (size_t i = 0; i < candidates->count; i++) {
        if ((candidates->items[i].kinds & ~kinds) == 0) {
            try_candidate(trials, candidates->items[i]);
        }
    }
}

/* Tries the part of each candidate that changes migrations. */
static void try_migrations(struct explore_trials *trials, const struct explore_candidates *candidates) {
    struct explore_draft *draft = &trials->draft;
    for (size_t i = 0; i < candidates->count; i++) {
        const struct explore_candidate *whole = &candidates->items[i];
        struct explore_candidate candidate = {.kinds = whole->kinds, .advice = whole->advice};
        /* A default level affects all sessions. */
        size_t edit_count = explore_level_changes(whole->flags) ? 0 : whole->edits.count;
        for (size_t k = 0; k < edit_count; k++) {
            const struct explore_statement *statement = whole->edits.items[k].statement;
            if (statement->parsed->session >= 0 && explore_session_of(draft, statement)->is_migration) {
                explore_edits_add(draft, &candidate.edits, whole->edits.items[k]);
            }
        }

        candidate.title = explore_draft_format(draft, "in the migration, %s", whole->title);
        candidate.is_speculative = whole->is_speculative || candidate.edits.count < whole->edits.count;
        try_candidate(trials, candidate);
    }
}

static struct explore_candidate combine(struct explore_draft *draft, const struct explore_candidate *some,
                                        const struct explore_candidate *other) {
    struct explore_candidate both = {.kinds = some->kinds | other->kinds,
                                     .title = explore_draft_join(draft, some->title, "; ", other->title),
                                     .advice = some->advice,
                                     .flags = explore_level_changes(some->flags) ? some->flags : other->flags,
                                     .is_speculative = true};
    if (other->advice != NULL) {
        both.advice = explore_draft_join(draft, some->advice, " ", other->advice);
    }

    explore_edits_add_all(draft, &both.edits, &some->edits);
    explore_edits_add_all(draft, &both.edits, &other->edits);
    return both;
}

/* Extends the candidate `some` by `more` further ones from trials->failed, in every way, until a combination is
 * safe. Only the indexes from `next` on are used, so no combination is tried twice. Two candidates of the same kind
 * are combined only if that kind is EXPLORE_CURE_ORDER. */
static void try_combined(struct explore_trials *trials, const struct explore_candidate *some, size_t next, int more) {
    for (size_t i = next; i < trials->failed.count; i++) {
        if (trials->safe.count > 0 || trials->is_out_of_time || trials->tried.count >= TRIALS_MAX) {
            return;
        }

        const struct explore_candidate *other = &trials->failed.items[i];
        bool share_kind = (some->kinds & other->kinds & ~(unsigned)EXPLORE_CURE_ORDER) != 0;
        bool both_set_level = explore_level_changes(some->flags) && explore_level_changes(other->flags);
        if (share_kind || both_set_level) {
            continue;
        }

        struct explore_candidate both = combine(&trials->draft, some, other);
        if (more > 1) {
            try_combined(trials, &both, i + 1, more - 1);
        } else {
            try_candidate(trials, both);
        }
    }
}

/* If no cure is safe yet, tries further candidates of these kinds: alone, and then each with one that has failed. */
static void fall_back(struct explore_trials *trials,
                      void (*proposer)(struct explore_draft *, struct explore_candidates *), unsigned kinds) {
    if (!trials->is_sql || trials->safe.count > 0) {
        return;
    }
    struct explore_candidates candidates = {0};
    proposer(&trials->draft, &candidates);
    try_kinds(trials, &candidates, kinds);
    try_combined(trials, &(struct explore_candidate){0}, /*next=*/0, /*more=*/2);
}

/* Tries the preferred cures first. A higher level and locks on whole tables come last. */
static void try_all(struct explore_trials *trials) {
    const struct explore_candidates candidates = propose(trials);
    const struct explore_candidate none = {0};
    if (trials->only_retries) {
        try_kinds(trials, &candidates, EXPLORE_CURE_IMMEDIATE | EXPLORE_CURE_LOWER_LEVEL);
    } else if (trials->is_sql) {
        try_migrations(trials, &candidates);
    }
    if (trials->safe.count > 0) {
        return;
    }

    /* An index or another order of locks helps against deadlocks and errors, but prevents no anomaly. */
    unsigned needless = has_conflict(trials->base) ? 0 : EXPLORE_CURE_INDEX | EXPLORE_CURE_ORDER;
    try_kinds(trials, &candidates, ~(needless | EXPLORE_CURE_RAISE_LEVEL | EXPLORE_CURE_LOCK_TABLES));
    for (int count = 2; count <= COMBINED_MAX; count++) {
        try_combined(trials, &none, /*next=*/0, /*more=*/count);
    }

    if (!trials->only_retries) {
        /* fall_back and try_combined do nothing once a cure is safe. A higher level is tried in any case. */
        fall_back(trials, explore_candidate_wider_indexes, ~needless);
        fall_back(trials, explore_candidate_advisory_groups, ~needless);
        fall_back(trials, explore_candidate_advisory_tables, ~needless);
        try_kinds(trials, &candidates, EXPLORE_CURE_RAISE_LEVEL);
        try_combined(trials, &none, /*next=*/0, /*more=*/2);

        /* Both of these lock a whole table. */
        fall_back(trials, explore_candidate_primary, ~needless);
        if (trials->safe.count == 0) {
            try_kinds(trials, &candidates, EXPLORE_CURE_LOCK_TABLES);
        }
    }
}

/* Tries all cures. If the user's file leaves a transaction open, its writes are missing from the final rows. So the
 * cures are compared with a version of the file that has the missing COMMITs (trials->before). */
static void try_with_commits(struct explore_trials *trials) {
    struct explore_cure committed = {0};
    struct explore_draft before = {0};
    struct explore_input input = *trials->draft.input;
    void *options = NULL;

    add_commits(trials);
    trials->before = &trials->draft;
    if (trials->commits.count > 0 && explore_edits_apply(&trials->draft, &trials->commits, &committed)) {
        options = explore_cure_apply(&committed, &input);
        if (explore_draft_open(&before, &input)) {
            trials->before = &before;
        }
    }
    try_all(trials);

    trials->before = NULL;
    explore_draft_close(&before);
    mem_free(options);
    free_cure(&committed);
}

static int rank_of(const struct explore_cure *cure) {
    enum { SAFE, UNPROVED, UNSAFE };
    if (explore_cure_has_fault(cure)) {
        return UNSAFE;
    }
    return explore_is_cured(&cure->answer) ? SAFE : UNPROVED;
}

static int compare_cures(const void *a, const void *b) { return rank_of(a) - rank_of(b); }

void explore_cures_find(const struct explore_input *input, bool is_sql, struct explore_request request,
                        const struct explore_answer *base, explore_searcher *searcher, void *context,
                        struct explore_cures *cures) {
    *cures = (struct explore_cures){.has_fault = explore_is_unsafe(base)};
    request.stops_when_unsafe = true;
    request.is_bounded = true;
    struct explore_trials trials = {.draft = {.input = input},
                                    .is_sql = is_sql,
                                    .request = request,
                                    .base = base,
                                    .only_retries = !explore_is_unsafe(base) && base->warnings.count == 0,
                                    .searcher = searcher,
                                    .context = context,
                                    .cures = cures};

    if (!is_sql) { /* the draft of a schedule in the short notation needs only the text */
        text_add_bytes(&trials.draft.bytes, input->bytes, input->length);
        try_all(&trials);
    } else if (explore_draft_open(&trials.draft, input)) {
        try_with_commits(&trials);
    }

    sort_stable(cures->list.items, cures->list.count, sizeof *cures->list.items, compare_cures);
    explore_draft_close(&trials.draft);
}

void explore_cures_measure(const struct explore_input *input, const struct explore_costs *costs,
                           struct explore_cures *cures) {
    bool copies = true; /* run each session several times, because two clients hardly queue */

    /* The safe cures come first in the list, and the best one leads them. */
    for (size_t i = 0; i < cures->list.count && explore_is_cured(&cures->list.items[i].answer); i++) {
        struct explore_input cured = *input;
        struct explore_speed *speed = &cures->list.items[i].speed;
        void *options = explore_cure_apply(&cures->list.items[i], &cured);
        explore_speed_measure(&cured, costs, copies, speed);

        /* The best cure decides whether all files run with copies. Copies may insert the same keys, for example. */
        bool has_failed = speed->rounds == 0 || speed->failure_share > 0;
        bool is_best = i == 0;
        if (is_best && has_failed) {
            copies = false;
            text_free(&speed->missing);
            explore_speed_measure(&cured, costs, copies, speed);
        }
        if (is_best) {
            explore_speed_measure(input, costs, copies, &cures->unchanged);
        }
        mem_free(options);
    }
}
