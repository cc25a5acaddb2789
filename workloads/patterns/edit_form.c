/* edit_form.c - users read a document, edit it for minutes, and save it. Another user may have saved it meanwhile.
 *
 * A web application keeps no transaction open while a user edits. It reads in one transaction and saves in another
 * (transaction = each), so no isolation level protects the edit. With transaction = whole, one transaction covers
 * all of it. The option `protection` selects the application's own defence:
 *
 *   none      always save: the last save wins
 *   version   save if the version is unchanged. Otherwise the user reads and edits again
 *   compare   like version, but compares the content. It misses a change that was reverted (ABA)
 *   lock      read FOR UPDATE and keep the transaction open. Other users wait for minutes
 *
 * A document's value is version x `contents` + content. A save writes a different content and the version read plus
 * 1. So the version is the number of edits that the document contains.
 *
 *   kind   steps                             used with
 *   edit   read, editing time, save          transaction = whole, protection = lock, open systems
 *   read   read. The editing time follows    transaction = each
 *   save   save                              transaction = each, after the client's read
 *
 *   stage   follows       next step
 *   BEGIN   -             read the document (kind save: save it)
 *   READ    the read      editing time (kind read: commit)
 *   EDITED  editing time  save
 *   SAVED   the save      commit, unless the save found a conflict or a rollback was drawn
 *
 * Invariant: no committed edit is overwritten unseen, so the versions add up to the number of edits. With protection
 * = version or lock, RC is enough. With none or compare, one transaction needs RR, and no level protects two
 * transactions. */
#include "sim/core/base/memory.h"
#include "workloads/program.h"

enum protection { PROTECTION_NONE, PROTECTION_VERSION, PROTECTION_COMPARE, PROTECTION_LOCK };
enum transaction { TRANSACTION_EACH, TRANSACTION_WHOLE };

struct edit_form_options {
    int64_t rows, contents;
    int protection, transaction;
    struct distribution editing;
    double theta, rollback;
};

/* The transaction types. Their order must match type_names. */
enum kind { KIND_EDIT, KIND_READ, KIND_SAVE, KIND_COUNT };
enum next { NEXT_ANOTHER, NEXT_SAVE, NEXT_AGAIN };

/* What a user has on the screen between two transactions. */
struct user {
    int64_t seen;
    uint32_t row;
    uint8_t next; /* enum next: the user's next action */
};

struct edit_form_state {
    struct edit_form_options options;
    struct table *documents;
    struct zipf zipf;          /* popularity of the documents */
    VECTOR(struct user) users; /* one entry for each client */
    uint64_t edits;            /* number of committed saves */
};

struct edit_form_arguments {
    int64_t seen; /* KIND_SAVE: the value that the previous transaction read */
    uint32_t row, terminal;
    uint32_t shift; /* new content = (old content + 1 + shift) % contents */
    uint8_t kind;
    bool rollback;
};

enum stage { STAGE_BEGIN, STAGE_READ, STAGE_EDITED, STAGE_SAVED };
enum outcome { OUTCOME_OPEN, OUTCOME_CONFLICT, OUTCOME_CANCELLED };

struct edit_form_registers {
    int64_t seen;
    int32_t stage, outcome;
};

static const char *const protection_names[] = {"none", "version", "compare", "lock", NULL};
static const char *const transaction_names[] = {"each", "whole", NULL};

#define FIELD(field) offsetof(struct edit_form_options, field)
static const struct option options[] = {
    {"rows", OPTION_COUNT, FIELD(rows), "100", 1, PROGRAM_ROWS_MAX, NULL, 0, "number of documents"},
    {"protection", OPTION_CHOICE, FIELD(protection), "none", 0, 0, protection_names, 0,
     "how a save avoids overwriting another user's edit. none: it overwrites. version: the user edits again if the "
     "version has changed. compare: the user edits again if the content has changed. lock: the document stays "
     "locked during the edit"},
    {"transaction", OPTION_CHOICE, FIELD(transaction), "each", 0, 0, transaction_names, 0,
     "how an edit is divided into transactions. each: one transaction reads, and a second one saves. whole: one "
     "transaction stays open for the whole edit. Open systems and protection = lock always use whole. No effect with "
     "an open system. No effect with protection = lock"},
    {"editing", OPTION_DISTRIBUTION, FIELD(editing), "exp(2min)", 0, 0, NULL, 0,
     "time that a user takes between reading a document and saving it"},
    {"contents", OPTION_COUNT, FIELD(contents), "1000", 2, 1e6, NULL, 0,
     "number of different contents that a document can have. With fewer, an edit is more likely to restore an "
     "earlier content, which protection = compare does not notice"},
    {"theta", OPTION_NUMBER, FIELD(theta), "0", 0, ZIPF_THETA_MAX, NULL, 0,
     "Zipf skew in the choice of documents. 0: uniform. Higher values put more load on the lowest ids"},
    {"rollback", OPTION_SHARE, FIELD(rollback), "0", 0, 0, NULL, 0,
     "share of the edits that the user cancels: the save rolls back instead of committing"},
};
static const struct option_table option_table = OPTION_TABLE(options, struct edit_form_options);

static void edit_form_load(void *memory, const void *values, struct store *store, struct stream *stream) {
    (void)stream;
    struct edit_form_state *state = memory;
    state->options = *(const struct edit_form_options *)values;
    state->documents =
        store_add_table(store, "documents", PROGRAM_FIRST_KEY, state->options.rows, 0, /* absent */ false);
    zipf_init(&state->zipf, (uint64_t)state->options.rows, state->options.theta);
}

static void edit_form_unload(void *memory) {
    struct edit_form_state *state = memory;
    vector_free(&state->users);
}

static bool is_whole(const struct edit_form_options *o) {
    return o->transaction == TRANSACTION_WHOLE || o->protection == PROTECTION_LOCK;
}

static struct user *user_of(struct edit_form_state *state, uint64_t terminal) {
    while (state->users.count <= terminal) {
        vector_push(&state->users, (struct user){0});
    }
    return &state->users.items[terminal];
}

static void edit_form_draw(void *memory, const struct draw *draw, void *values) {
    struct edit_form_state *state = memory;
    const struct edit_form_options *o = &state->options;
    struct edit_form_arguments *a = values;
    const struct user *user = user_of(state, draw->terminal);

    uint64_t rank;
    draw_distinct(&state->zipf, draw->stream, &rank, 1);
    a->shift = (uint32_t)stream_below(draw->stream, (uint64_t)o->contents - 1);
    a->rollback = stream_chance(draw->stream, o->rollback);

    a->terminal = (uint32_t)draw->terminal;
    a->row = user->next == NEXT_ANOTHER ? (uint32_t)(rank + PROGRAM_FIRST_KEY) : user->row;
    a->seen = user->seen;

    bool is_arrival = draw->terminal == 0;
    if (is_arrival || is_whole(o)) {
        a->kind = KIND_EDIT;
    } else if (user->next == NEXT_SAVE) {
        a->kind = KIND_SAVE;
    } else {
        a->kind = KIND_READ;
    }
}

/* ---- The program ---- */

static void read_document(const struct edit_form_state *state, const struct edit_form_arguments *a,
                          struct edit_form_registers *r, struct step *step) {
    bool locked = state->options.protection == PROTECTION_LOCK;
    step_select(step, state->documents, a->row, locked ? LOCKING_UPDATE : LOCKING_NONE);
    step->last_lock = a->kind == KIND_READ;
    r->stage = STAGE_READ;
}

static void save_document(const struct edit_form_state *state, const struct edit_form_arguments *a,
                          struct edit_form_registers *r, struct step *step) {
    const struct edit_form_options *o = &state->options;
    int64_t version = r->seen / o->contents;
    int64_t content = r->seen % o->contents;
    int64_t new_content = (content + 1 + a->shift) % o->contents;
    step_update(step, state->documents, a->row, VALUE_SET, (version + 1) * o->contents + new_content);

    if (o->protection == PROTECTION_VERSION) {
        step->condition = (struct condition){.operator= CONDITION_EQ, .constant = r->seen};
    } else if (o->protection == PROTECTION_COMPARE) {
        step->condition = (struct condition){.operator= CONDITION_EQ, .modulus = o->contents, .constant = content};
    }
    step->last_lock = true;
    r->stage = STAGE_SAVED;
}

static void end_save(const struct edit_form_arguments *a, struct edit_form_registers *r, bool found,
                     struct step *step) {
    if (!found) {
        r->outcome = OUTCOME_CONFLICT;
        step_end_rollback(step);
    } else if (a->rollback) {
        r->outcome = OUTCOME_CANCELLED;
        step_end_rollback(step);
    } else {
        r->outcome = OUTCOME_OPEN;
        step_end_commit(step);
    }
}

static void edit_form_next(void *memory, const void *values, void *registers, const struct reply *reply,
                           struct step *step) {
    const struct edit_form_state *state = memory;
    const struct edit_form_arguments *a = values;
    struct edit_form_registers *r = registers;

    if (r->stage != STAGE_BEGIN && reply->status == REPLY_ERROR) {
        r->outcome = OUTCOME_OPEN;
        step_end_rollback(step);
        return;
    }

    switch ((enum stage)r->stage) {
    case STAGE_BEGIN:
        if (a->kind == KIND_SAVE) {
            r->seen = a->seen;
            save_document(state, a, r, step);
        } else {
            read_document(state, a, r, step);
        }
        break;
    case STAGE_READ:
        r->seen = reply_value(reply);
        if (a->kind == KIND_READ) {
            step_end_commit(step);
        } else {
            r->stage = STAGE_EDITED;
            step_think(step, &state->options.editing);
        }
        break;
    case STAGE_EDITED: save_document(state, a, r, step); break;
    case STAGE_SAVED: end_save(a, r, reply->count > 0, step); break;
    }
}

static uint64_t edit_form_remaining(const void *memory, const void *values, const void *registers) {
    (void)memory;
    const struct edit_form_arguments *a = values;
    const struct edit_form_registers *r = registers;
    bool will_save = a->kind == KIND_EDIT && r->stage != STAGE_SAVED;
    return r->stage == STAGE_BEGIN || will_save ? 1 : 0;
}

static enum declaration edit_form_declares(const void *memory, const void *values) {
    (void)memory;
    const struct edit_form_arguments *a = values;
    return a->kind == KIND_READ ? DECLARES_READ_ONLY : DECLARES_NOTHING;
}

static size_t edit_form_footprint(const void *memory, const void *values, struct footprint_item *out, size_t most) {
    const struct edit_form_state *state = memory;
    const struct edit_form_arguments *a = values;
    struct footprint footprint = {.items = out, .capacity = most};
    footprint_add_row(&footprint, state->documents, a->row, a->kind == KIND_READ ? FOOTPRINT_READ : FOOTPRINT_WRITE);
    return footprint.count;
}

/* ---- Types ---- */

static const char *const type_names[KIND_COUNT] = {"edit", "read", "save"};

static size_t edit_form_type_count(const void *values) { return is_whole(values) ? KIND_EDIT + 1 : KIND_COUNT; }

static const char *edit_form_type_name(const void *values, size_t type) {
    (void)values;
    return type_names[type];
}

static size_t edit_form_type_of(const void *memory, const void *values) {
    (void)memory;
    return ((const struct edit_form_arguments *)values)->kind;
}

/* ---- Bookkeeping and audit ---- */

static void edit_form_committed(void *memory, const void *values, const void *registers) {
    (void)registers;
    struct edit_form_state *state = memory;
    const struct edit_form_arguments *a = values;
    if (a->kind != KIND_READ) {
        state->edits++;
    }
}

/* Sets the user's next action. After a conflict, the user reads the same document again. A save that failed for
 * another reason is repeated. */
static const struct distribution *edit_form_ended(void *memory, const void *values, const void *registers,
                                                  bool committed) {
    struct edit_form_state *state = memory;
    const struct edit_form_arguments *a = values;
    const struct edit_form_registers *r = registers;
    struct user *user = user_of(state, a->terminal);

    user->row = a->row;
    if (a->kind == KIND_READ && committed) {
        user->seen = r->seen;
        user->next = NEXT_SAVE;
        return &state->options.editing;
    }

    if (committed || r->outcome == OUTCOME_CANCELLED) {
        user->next = NEXT_ANOTHER;
    } else if (a->kind != KIND_SAVE || r->outcome == OUTCOME_CONFLICT) {
        user->next = NEXT_AGAIN;
    }
    return NULL;
}

static enum level level_that_protects(const struct edit_form_options *o) {
    switch ((enum protection)o->protection) {
    case PROTECTION_VERSION:
    case PROTECTION_LOCK: break;
    case PROTECTION_NONE:
    case PROTECTION_COMPARE: return is_whole(o) ? LEVEL_RR : LEVEL_COUNT;
    }
    return LEVEL_RC;
}

static int64_t add_up_versions(const struct edit_form_state *state) {
    int64_t versions = 0;
    for (int64_t key = PROGRAM_FIRST_KEY; key < PROGRAM_FIRST_KEY + state->options.rows; key++) {
        int64_t value;
        bool present = store_committed_value(state->documents, dense_record(state->documents, key), key, &value);
        CHECK(present);
        versions += value / state->options.contents;
    }
    return versions;
}

static void edit_form_audit(const void *memory, const struct store *store, struct workload_audit *audit) {
    (void)store;
    const struct edit_form_state *state = memory;

    int64_t missing = (int64_t)state->edits - add_up_versions(state);
    audit->verdict = missing == 0 ? AUDIT_OK : AUDIT_BROKEN;
    audit->level = LEVEL_RC;
    audit->lost_updates_known = true;

    if (missing > 0) {
        audit->level = (int)level_that_protects(&state->options);
        audit->lost_updates = (uint64_t)missing;
        text_add(&audit->message, "%" PRId64 " of %" PRIu64 " saved edits were lost: other users overwrote them unseen",
                 missing, state->edits);
    } else if (missing < 0) {
        text_add(&audit->message, "the documents show %" PRId64 " edits more than the %" PRIu64 " that were saved",
                 -missing, state->edits);
    }
}

const struct workload_ops workload_edit_form = {
    .name = "edit_form",
    .summary = "users read a document, edit it for minutes, and save it",
    .options = &option_table,
    .state_size = sizeof(struct edit_form_state),
    .arguments_size = sizeof(struct edit_form_arguments),
    .registers_size = sizeof(struct edit_form_registers),
    .load = edit_form_load,
    .draw = edit_form_draw,
    .next = edit_form_next,
    .audit = edit_form_audit,
    .unload = edit_form_unload,
    .types = {.count = edit_form_type_count, .name = edit_form_type_name, .of = edit_form_type_of},
    .requests = {.declares = edit_form_declares},
    .future = {.remaining = edit_form_remaining, .tells_last_lock = true},
    .footprint = {.list = edit_form_footprint},
    .events = {.committed = edit_form_committed, .ended = edit_form_ended},
};
