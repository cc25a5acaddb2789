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
enum next { NEXT_OTHER_DOCUMENT, NEXT_SAVE, NEXT_READ_AGAIN };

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
enum outcome { OUTCOME_NONE, OUTCOME_CONFLICT, OUTCOME_CANCELLED };

struct edit_form_registers {
    int64_t seen;
    int32_t stage, outcome;
};

static const char *const protection_names[] = {OPTION_LABEL("none", ""), OPTION_LABEL("version", "a version check"),
                                               OPTION_LABEL("compare", "a comparison of values"),
                                               OPTION_LABEL("lock", "a lock"), NULL};
static const char *const transaction_names[] = {OPTION_LABEL("each", "separate transactions to read and save"),
                                                OPTION_LABEL("whole", "one transaction per edit"), NULL};

#define FIELD(field) offsetof(struct edit_form_options, field)
static const struct option option_rows[] = {
    {"rows", OPTION_COUNT, FIELD(rows), "100", 1, PROGRAM_ROWS_MAX, NULL, 0, "number of documents"},
    {"protection", OPTION_CHOICE, FIELD(protection), "none", 0, 0, protection_names, OPTION_HAS_LABELS,
     "how a save avoids overwriting another user's edit. none: it overwrites. version: the user edits again if the "
     "version has changed. compare: the user edits again if the content has changed. lock: the document stays "
     "locked during the edit"},
    {"transaction", OPTION_CHOICE, FIELD(transaction), "each", 0, 0, transaction_names, OPTION_HAS_LABELS,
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
static const struct option_table option_table = OPTION_TABLE(option_rows, struct edit_form_options);

static void edit_form_load(void *raw_state, const void *raw_options, struct store *store, struct stream *stream) {
    (void)stream;
    struct edit_form_state *state = raw_state;
    state->options = *(const struct edit_form_options *)raw_options;
    state->documents =
        store_add_table(store, "documents", PROGRAM_FIRST_KEY, state->options.rows, 0, /* absent */ false);
    zipf_init(&state->zipf, (uint64_t)state->options.rows, state->options.theta);
}

static void edit_form_unload(void *raw_state) {
    struct edit_form_state *state = raw_state;
    vector_free(&state->users);
}

static bool is_whole(const struct edit_form_options *options) {
    return options->transaction == TRANSACTION_WHOLE || options->protection == PROTECTION_LOCK;
}

static struct user *user_of(struct edit_form_state *state, uint64_t terminal) {
    while (state->users.count <= terminal) {
        vector_push(&state->users, (struct user){0});
    }
    return &state->users.items[terminal];
}

static void edit_form_draw(void *raw_state, const struct draw *draw, void *raw_arguments) {
    struct edit_form_state *state = raw_state;
    const struct edit_form_options *options = &state->options;
    struct edit_form_arguments *arguments = raw_arguments;
    const struct user *user = user_of(state, draw->terminal);

    uint64_t rank;
    draw_distinct(&state->zipf, draw->stream, &rank, /* count */ 1);
    /* The shift picks one of the other contents, so that a save always changes the document. */
    arguments->shift = (uint32_t)stream_below(draw->stream, (uint64_t)options->contents - 1);
    arguments->rollback = stream_chance(draw->stream, options->rollback);

    arguments->terminal = (uint32_t)draw->terminal;
    arguments->row = user->next == NEXT_OTHER_DOCUMENT ? (uint32_t)(rank + PROGRAM_FIRST_KEY) : user->row;
    arguments->seen = user->seen;

    /* An arrival of an open system never returns, so it must read, edit and save in one transaction (KIND_EDIT). */
    bool is_arrival = draw->terminal == 0;
    if (is_arrival || is_whole(options)) {
        arguments->kind = KIND_EDIT;
    } else if (user->next == NEXT_SAVE) {
        arguments->kind = KIND_SAVE;
    } else {
        arguments->kind = KIND_READ;
    }
}

/* ---- The program ---- */

static void read_document(const struct edit_form_state *state, const struct edit_form_arguments *arguments,
                          struct edit_form_registers *registers, struct step *step) {
    bool locked = state->options.protection == PROTECTION_LOCK;
    step_select(step, state->documents, arguments->row, locked ? LOCKING_UPDATE : LOCKING_NONE);
    step->last_lock = arguments->kind == KIND_READ;
    registers->stage = STAGE_READ;
}

static void save_document(const struct edit_form_state *state, const struct edit_form_arguments *arguments,
                          struct edit_form_registers *registers, struct step *step) {
    const struct edit_form_options *options = &state->options;
    int64_t version = registers->seen / options->contents;
    int64_t content = registers->seen % options->contents;
    int64_t new_content = (content + 1 + arguments->shift) % options->contents;
    step_update(step, state->documents, arguments->row, VALUE_SET, (version + 1) * options->contents + new_content);

    if (options->protection == PROTECTION_VERSION) {
        step->condition = (struct condition){.operator = CONDITION_EQ, .constant = registers->seen};
    } else if (options->protection == PROTECTION_COMPARE) {
        step->condition =
            (struct condition){.operator = CONDITION_EQ, .modulus = options->contents, .constant = content};
    }
    step->last_lock = true;
    registers->stage = STAGE_SAVED;
}

static void end_save(const struct edit_form_arguments *arguments, struct edit_form_registers *registers, bool found,
                     struct step *step) {
    if (!found) {
        registers->outcome = OUTCOME_CONFLICT;
        step_end_rollback(step);
    } else if (arguments->rollback) {
        registers->outcome = OUTCOME_CANCELLED;
        step_end_rollback(step);
    } else {
        registers->outcome = OUTCOME_NONE;
        step_end_commit(step);
    }
}

static void edit_form_next(void *raw_state, const void *raw_arguments, void *raw_registers, const struct reply *reply,
                           struct step *step) {
    const struct edit_form_state *state = raw_state;
    const struct edit_form_arguments *arguments = raw_arguments;
    struct edit_form_registers *registers = raw_registers;

    if (registers->stage != STAGE_BEGIN && reply->status == REPLY_ERROR) {
        registers->outcome = OUTCOME_NONE;
        step_end_rollback(step);
        return;
    }

    switch ((enum stage)registers->stage) {
    case STAGE_BEGIN:
        if (arguments->kind == KIND_SAVE) {
            registers->seen = arguments->seen;
            save_document(state, arguments, registers, step);
        } else {
            read_document(state, arguments, registers, step);
        }
        break;
    case STAGE_READ:
        registers->seen = reply_value(reply);
        if (arguments->kind == KIND_READ) {
            step_end_commit(step);
        } else {
            registers->stage = STAGE_EDITED;
            step_think(step, &state->options.editing);
        }
        break;
    case STAGE_EDITED: save_document(state, arguments, registers, step); break;
    case STAGE_SAVED: end_save(arguments, registers, /* found */ reply->count > 0, step); break;
    }
}

static uint64_t edit_form_remaining(const void *raw_state, const void *raw_arguments, const void *raw_registers) {
    (void)raw_state;
    const struct edit_form_arguments *arguments = raw_arguments;
    const struct edit_form_registers *registers = raw_registers;
    bool will_save = arguments->kind == KIND_EDIT && registers->stage != STAGE_SAVED;
    return registers->stage == STAGE_BEGIN || will_save ? 1 : 0;
}

static enum declaration edit_form_declares(const void *raw_state, const void *raw_arguments) {
    (void)raw_state;
    const struct edit_form_arguments *arguments = raw_arguments;
    return arguments->kind == KIND_READ ? DECLARES_READ_ONLY : DECLARES_NOTHING;
}

static size_t edit_form_footprint(const void *raw_state, const void *raw_arguments, struct footprint_item *out,
                                  size_t capacity) {
    const struct edit_form_state *state = raw_state;
    const struct edit_form_arguments *arguments = raw_arguments;
    struct footprint footprint = {.items = out, .capacity = capacity};
    footprint_add_row(&footprint, state->documents, arguments->row,
                      arguments->kind == KIND_READ ? FOOTPRINT_READ : FOOTPRINT_WRITE);
    return footprint.count;
}

/* ---- Types ---- */

static const char *const type_names[KIND_COUNT] = {"edit", "read", "save"};

static size_t edit_form_type_count(const void *raw_options) {
    return is_whole(raw_options) ? KIND_EDIT + 1 : KIND_COUNT;
}

static const char *edit_form_type_name(const void *raw_options, size_t type) {
    (void)raw_options;
    return type_names[type];
}

static size_t edit_form_type_of(const void *raw_state, const void *raw_arguments) {
    (void)raw_state;
    return ((const struct edit_form_arguments *)raw_arguments)->kind;
}

/* ---- Bookkeeping and audit ---- */

static void edit_form_committed(void *raw_state, const void *raw_arguments, const void *raw_registers) {
    (void)raw_registers;
    struct edit_form_state *state = raw_state;
    const struct edit_form_arguments *arguments = raw_arguments;
    if (arguments->kind != KIND_READ) {
        state->edits++;
    }
}

/* Sets the user's next action. After a conflict, the user reads the same document again. A save that failed for
 * another reason is repeated. Returns the user's pause before that action, or NULL. */
static const struct distribution *edit_form_ended(void *raw_state, const void *raw_arguments, const void *raw_registers,
                                                  bool committed) {
    struct edit_form_state *state = raw_state;
    const struct edit_form_arguments *arguments = raw_arguments;
    const struct edit_form_registers *registers = raw_registers;
    struct user *user = user_of(state, arguments->terminal);

    user->row = arguments->row;
    if (arguments->kind == KIND_READ && committed) {
        user->seen = registers->seen;
        user->next = NEXT_SAVE;
        return &state->options.editing;
    }

    if (committed || registers->outcome == OUTCOME_CANCELLED) {
        user->next = NEXT_OTHER_DOCUMENT;
    } else if (arguments->kind != KIND_SAVE || registers->outcome == OUTCOME_CONFLICT) {
        user->next = NEXT_READ_AGAIN;
    }
    return NULL;
}

static enum level level_that_protects(const struct edit_form_options *options) {
    switch ((enum protection)options->protection) {
    case PROTECTION_VERSION:
    case PROTECTION_LOCK: break;
    case PROTECTION_NONE:
    case PROTECTION_COMPARE: return is_whole(options) ? LEVEL_RR : LEVEL_COUNT;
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

static void edit_form_audit(const void *raw_state, const struct store *store, struct workload_audit *audit) {
    (void)store;
    const struct edit_form_state *state = raw_state;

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
