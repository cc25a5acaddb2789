/* player_workload.c - the workload of a played schedule. It converts each written step to a statement. Between
 * steps, a program returns STEP_HOLD.
 *
 * A predicate that bounds the id scans a range of keys, as with an index. Every other predicate scans the whole
 * table. */
#include "sim/core/base/assertion.h"
#include "sim/schedules/player/player_private.h"

struct player_arguments {
    uint32_t txn;
};
struct player_registers {
    bool is_executing; /* the walker is executing a step of this program */
    uint32_t step;     /* the index of the step that the program returned last */
};

static struct player *player_of(const void *state) { return *(struct player *const *)state; }

static uint32_t txn_of(const struct player_arguments *arguments) { return arguments->txn; }

/* ---- The tables ---- */

/* The number of bits that hold every id in two's complement, including the sign. */
static uint8_t bits_of_ids(const struct schedule *schedule) {
    uint64_t all = 1;
    for (size_t i = 0; i < schedule->row_count; i++) {
        int64_t id = schedule->rows[i].id;
        all |= (uint64_t)(id < 0 ? ~id : id);
    }
    int magnitude_bits = 64 - __builtin_clzll(all);
    return (uint8_t)(magnitude_bits + 1);
}

static void load(void *state, const void *options, struct store *store, struct stream *stream) {
    (void)stream;
    struct player *player = player_of(options);
    *(struct player **)state = player;

    static_assert((int)SCHEDULE_TABLES_MAX <= (int)STORE_TABLES_MAX, "the store must hold the tables of a schedule");
    uint8_t key_bits = bits_of_ids(player->schedule);
    for (size_t i = 0; i < player->schedule->table_count; i++) {
        const char *name = i == 0 ? "rows" : player->schedule->tables[i]; /* table 0 has no name */
        player->tables[i] =
            store_add_table(store, name, /*first_key=*/1, /*rows=*/0, /*initial_value=*/0, /*absent=*/true);
        player->tables[i]->listed_sites = &player->places;
        player->tables[i]->has_value_index = player->schedule->has_value_index;
        player->tables[i]->key_bits = key_bits;
    }

    for (size_t i = 0; i < player->schedule->row_count; i++) {
        const struct schedule_row *row = &player->schedule->rows[i];
        if (row->present) {
            store_set_initial(store, player->tables[row->table], row->id, row->value, /*absent=*/false);
        }
    }
}

static void draw(void *state, const struct draw *draw, void *arguments) {
    (void)state;
    ((struct player_arguments *)arguments)->txn = (uint32_t)draw->number - 1;
}

/* ---- Steps ---- */

static int64_t last_read(const struct player_txn *txn, uint32_t row) {
    size_t at = player_last_read_at(txn, row);
    bool was_read = at < txn->last_reads.count && txn->last_reads.items[at].row == row;
    return was_read ? txn->last_reads.items[at].value : 0;
}

/* A write without a value writes the result of its formula. Otherwise T1 writes 101, 102, and so on. */
static void choose_any_value(struct player *player, uint32_t number, uint32_t index) {
    const struct schedule_step *written = &player->schedule->steps[index];
    struct play_step *played = &player->play->steps[index];
    if (written->value.formula != FORMULA_UNKNOWN && player_compute_write(player, written, &played->any_value)) {
        return;
    }

    if (played->any_value == 0) { /* a repeated step keeps its value */
        player->txns[number].any_writes++;
        played->any_value = 100 * player->schedule->txns[number] + player->txns[number].any_writes;
    }
}

static void set_value(struct player *player, uint32_t number, uint32_t index, struct step *step) {
    const struct schedule_value *value = &player->schedule->steps[index].value;
    struct play_step *played = &player->play->steps[index];
    struct player_txn *txn = &player->txns[number];
    step->value = value->form == SCHEDULE_ADD ? VALUE_ADD : VALUE_SET;
    step->operand = value->constant;

    switch (value->form) {
    case SCHEDULE_ANY:
        choose_any_value(player, number, index);
        step->operand = played->any_value;
        break;
    case SCHEDULE_LAST_READ: step->operand += last_read(txn, value->row); break;
    case SCHEDULE_INSIDE:
        player->extras[number].reads_source = true;
        player->extras[number].source = player->schedule->rows[value->row].id;
        player->extras[number].source_table = player->tables[player->schedule->rows[value->row].table];
        break;
    case SCHEDULE_CONSTANT:
    case SCHEDULE_ADD: break;
    }
}

static void set_rows(struct player *player, uint32_t number, const struct schedule_step *written, struct step *step) {
    struct step_extra *extra = &player->extras[number];
    step->limit = (int32_t)written->limit;

    if (written->predicate != SCHEDULE_NONE) {
        const struct schedule_predicate *predicate = &player->schedule->predicates[written->predicate];
        step->scan = true;
        step->first = predicate->first;
        step->last = predicate->last;
        step->condition = predicate->condition;
        /* A step has room for two tests, and if= takes the second. Nothing is lost: the parser allows if= only if the
         * predicate's second test is at most a bound on the id, which `first` and `last` enforce. */
        extra->also = written->conditional ? written->condition : predicate->also;
        return;
    }

    step->condition = written->condition;
    extra->keys = &player->keys[written->first_row];
    extra->key_count = written->row_count;
    step->first = step->last = extra->keys[0];
}

static const struct {
    enum step_kind kind;
    enum step_locking locking;
} forms[SCHEDULE_KINDS] = {
    [SCHEDULE_READ] = {STEP_SELECT, LOCKING_NONE},
    [SCHEDULE_QUERY] = {STEP_SELECT, LOCKING_NONE},
    [SCHEDULE_UPDATE_LOCK] = {STEP_SELECT, LOCKING_UPDATE},
    [SCHEDULE_SHARE_LOCK] = {STEP_SELECT, LOCKING_SHARE},
    [SCHEDULE_WRITE] = {STEP_UPDATE, LOCKING_NONE},
    [SCHEDULE_INSERT] = {STEP_INSERT, LOCKING_NONE},
    [SCHEDULE_DELETE] = {STEP_DELETE, LOCKING_NONE},
    [SCHEDULE_SAVEPOINT] = {STEP_SAVEPOINT, LOCKING_NONE},
    [SCHEDULE_ROLLBACK_TO] = {STEP_ROLLBACK_TO, LOCKING_NONE},
    [SCHEDULE_COMMIT] = {STEP_COMMIT, LOCKING_NONE},
    [SCHEDULE_ROLLBACK] = {STEP_ROLLBACK, LOCKING_NONE},
    [SCHEDULE_LOCK_TABLE] = {STEP_LOCK_TABLE, LOCKING_NONE},
    [SCHEDULE_LOCK_STEP] = {STEP_LOCK_TABLE, LOCKING_NONE}, /* player_lock_phase executes it */
    [SCHEDULE_VALIDATE] = {STEP_COMMIT, LOCKING_NONE},      /* player_prepare_phase executes it */
};

/* ---- Looking ahead ---- */

static bool is_named_later(const void *state, const void *arguments, const struct table *table, int64_t key,
                           bool writes) {
    const struct player *player = player_of(state);
    uint32_t current = player->txns[txn_of(arguments)].current;
    return player_is_named_later(player, current, player_row(player, table, key), writes);
}

static bool uses_again(const void *state, const void *arguments, const void *registers, const struct table *table,
                       int64_t key) {
    (void)registers;
    return is_named_later(state, arguments, table, key, false);
}

static bool writes_again(const void *state, const void *arguments, const void *registers, const struct table *table,
                         int64_t key) {
    (void)registers;
    return is_named_later(state, arguments, table, key, true);
}

static void set_step(struct player *player, uint32_t number, uint32_t index, struct step *step) {
    /* Two steps commit without saying so: a step that was appended to the schedule, and the last write of a validated
     * (sealed) transaction, whose validation has already made that write. */
    if (index >= player->schedule->step_count || player->txns[number].actor->txn.state == TXN_SEALED) {
        *step = (struct step){.kind = STEP_COMMIT};
        return;
    }

    const struct schedule_step *written = &player->schedule->steps[index];
    *step = (struct step){.kind = forms[written->kind].kind, .locking = forms[written->kind].locking};
    if (step->kind == STEP_ROLLBACK_TO) { /* all savepoints share slot 0; player->marks has their values */
        player->txns[number].actor->savepoints[0] =
            player->marks[player_find_savepoint(player, number, index)].statement;
    }
    step->table = player->tables[written->table];
    if (step->kind == STEP_LOCK_TABLE) {
        step->operand = written->table_mode;
    }
    bool accesses_rows = step->kind <= STEP_INSERT;
    if (!accesses_rows) {
        return;
    }

    player->extras[number] = (struct step_extra){.weak_lock = written->weak_lock, .holds_range = written->holds_range};
    step->extra = &player->extras[number];
    step->patience = PATIENCE_BLOCK;
    if (written->nowait) {
        step->patience = PATIENCE_NOWAIT;
    } else if (written->skip) {
        step->patience = PATIENCE_SKIP_LOCKED;
    }
    step->last_lock = player_is_last_lock(player, index);
    set_rows(player, number, written, step);

    if (step->kind == STEP_UPDATE || step->kind == STEP_INSERT) {
        set_value(player, number, index, step);
        player->play->steps[index].has_operand = true;
        player->play->steps[index].operand = step->operand;
    }
}

void player_choose_value(struct player *player, uint32_t number) {
    struct step unused;
    set_step(player, number, player->txns[number].current, &unused);
}

static bool is_begin(const struct player *player, uint32_t step) {
    return step < player->schedule->step_count && player->schedule->steps[step].kind == SCHEDULE_BEGIN;
}

/* Records the reply to the previous step. Then it gives the walker the step that the player has issued, if there is
 * one. */
static void next(void *state, const void *arguments, void *memory, const struct reply *reply, struct step *step) {
    struct player *player = player_of(state);
    uint32_t number = txn_of(arguments);
    struct player_txn *txn = &player->txns[number];
    struct player_registers *registers = memory;

    /* A begin step gives the walker nothing to execute, so it is over as soon as the walker asks for a step. */
    if (registers->is_executing || is_begin(player, txn->current)) {
        registers->is_executing = false;
        player_step_over(player, number, reply);
    }
    if (txn->issued == PLAY_NONE) {
        *step = (struct step){.kind = STEP_HOLD};
        return;
    }

    set_step(player, number, player_advance_validation(player, txn->issued), step);
    registers->step = txn->issued;
    if (txn->early_write == PLAY_NONE) { /* a validation stays issued until it has made all its writes */
        txn->issued = PLAY_NONE;
    }
    registers->is_executing = true;
}

static void restored(void *state, const void *arguments, void *memory, struct step *step) {
    struct player_registers *registers = memory;
    player_sent_back(player_of(state), txn_of(arguments), registers->step);
    registers->is_executing = false;
    *step = (struct step){.kind = STEP_HOLD};
}

static enum declaration declares(const void *state, const void *arguments) {
    const struct player *player = player_of(state);
    uint32_t number = txn_of(arguments);
    uint32_t current = player->txns[number].current;
    if (!is_begin(player, current)) {
        return DECLARES_NOTHING;
    }

    const struct schedule_step *step = &player->schedule->steps[current];
    int declaration = 0;
    if (step->immediate) {
        declaration |= DECLARES_IMMEDIATE;
    }
    if (step->snapshot) {
        declaration |= DECLARES_SNAPSHOT;
    }
    if (step->read_only) {
        declaration |= step->deferrable ? DECLARES_DEFERRABLE : DECLARES_READ_ONLY;
    }
    return (enum declaration)declaration;
}

/* A level that the algorithm does not support falls back to its default. play_refusal_of detects such requests. */
static int isolation(const void *state, const void *arguments) {
    const struct player *player = player_of(state);
    uint32_t current = player->txns[txn_of(arguments)].current;
    if (!is_begin(player, current) || player->schedule->steps[current].level == 0) {
        return LEVEL_OWN;
    }

    int level = player->schedule->steps[current].level - 1;
    bool is_supported = (cc_levels(&player->ops, player->driver.world.cc.options) & 1u << level) != 0;
    return is_supported ? level : LEVEL_OWN;
}

static unsigned asked_levels(const void *options) {
    const struct schedule *schedule = player_of(options)->schedule;
    unsigned asked = 0;
    for (size_t i = 0; i < schedule->step_count; i++) {
        if (schedule->steps[i].level != 0) {
            asked |= 1u << (schedule->steps[i].level - 1);
        }
    }
    return asked;
}

/* A restart that names no site keeps the client's site. */
static int client_site(const void *state, const void *arguments) {
    const struct player *player = player_of(state);
    struct player_txn *txn = &player->txns[txn_of(arguments)];
    if (is_begin(player, txn->current) && player->schedule->steps[txn->current].site != 0) {
        txn->site = (uint8_t)(player->schedule->steps[txn->current].site - 1);
    }
    return txn->site;
}

/* Counts the rows that the transaction's remaining steps access. A predicate counts as all rows. */
static uint64_t remaining(const void *state, const void *arguments, const void *registers) {
    (void)registers;
    const struct player *player = player_of(state);
    const struct schedule *schedule = player->schedule;
    uint32_t number = txn_of(arguments);
    uint32_t from = player->txns[number].current;
    uint64_t count = 0;
    for (size_t i = from; i < schedule->step_count; i = player->links[i].next) {
        const struct schedule_step *step = &schedule->steps[i];
        count += step->predicate != SCHEDULE_NONE ? schedule->row_count : step->row_count;
    }
    return count;
}

static enum footprint_use use_of(const struct schedule_step *step) {
    switch (step->kind) {
    case SCHEDULE_UPDATE_LOCK: return FOOTPRINT_LOCK;
    case SCHEDULE_WRITE:
    case SCHEDULE_DELETE: return FOOTPRINT_WRITE;
    case SCHEDULE_INSERT: return FOOTPRINT_INSERT;
    default: return FOOTPRINT_READ;
    }
}

static void add_to_footprint(const struct player *player, const struct schedule_step *written, struct footprint *out) {
    const struct schedule *schedule = player->schedule;
    if (written->value.form == SCHEDULE_INSIDE) {
        const struct schedule_row *source = &schedule->rows[written->value.row];
        footprint_add_row(out, player->tables[source->table], source->id, FOOTPRINT_READ);
    }

    if (written->predicate != SCHEDULE_NONE) {
        const struct schedule_predicate *predicate = &schedule->predicates[written->predicate];
        struct footprint_item item = {.table = player->tables[written->table],
                                      .scan = true,
                                      .use = use_of(written),
                                      .condition = predicate->condition,
                                      .key = predicate->first,
                                      .last = predicate->last};
        footprint_add(out, item);
    }

    for (uint32_t i = 0; i < written->row_count; i++) {
        footprint_add_row(out, player->tables[written->table], player->keys[written->first_row + i], use_of(written));
    }
}

/* Lists the transaction's future accesses from the written schedule. */
static size_t list_footprint(const void *state, const void *arguments, struct footprint_item *out, size_t capacity) {
    const struct player *player = player_of(state);
    const struct schedule *schedule = player->schedule;
    uint32_t number = txn_of(arguments);
    size_t from = player->txns[number].current;

    struct footprint footprint = {.items = out, .capacity = capacity};
    for (size_t i = from; i < schedule->step_count; i = player->links[i].next) {
        const struct schedule_step *step = &schedule->steps[i];
        if (step->kind == SCHEDULE_COMMIT || step->kind == SCHEDULE_ROLLBACK) {
            break;
        }
        add_to_footprint(player, step, &footprint);
    }
    return footprint.count;
}

static void committed(void *state, const void *arguments, const void *registers) {
    (void)registers;
    player_committed(player_of(state), txn_of(arguments));
}

static void audit(const void *state, const struct store *store, struct workload_audit *result) {
    (void)state;
    (void)store;
    result->verdict = AUDIT_NONE;
}

const struct workload_ops player_workload = {
    .name = "play",
    .summary = "a written schedule, step by step",
    .state_size = sizeof(struct player *),
    .arguments_size = sizeof(struct player_arguments),
    .registers_size = sizeof(struct player_registers),
    .load = load,
    .draw = draw,
    .next = next,
    .audit = audit,
    .requests = {.marks_returning = true,
                 .handles_errors = true,
                 .declares = declares,
                 .isolation = isolation,
                 .levels = asked_levels},
    .future = {.remaining = remaining, .uses_again = uses_again, .writes_again = writes_again, .tells_last_lock = true},
    .footprint = {.list = list_footprint},
    .events = {.restored = restored, .committed = committed},
    .sites = {.client = client_site},
};
