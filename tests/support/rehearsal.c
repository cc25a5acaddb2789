/* rehearsal.c - the loop that plays the database for a workload's programs, and the checks on what they did. */
#include "tests/support/rehearsal.h"

#include <inttypes.h>
#include <string.h>

#include "sim/core/base/condition.h"
#include "sim/core/base/memory.h"

bool rehearsal_check(struct rehearsal *rehearsal, const char *workload, const char *settings) {
    memset(rehearsal, 0, sizeof *rehearsal);
    rehearsal->fail_at = REHEARSAL_NEVER;
    rehearsal->fails_for = REASON_TIMEOUT;
    rehearsal->ops = workload_find(workload);
    assert_non_null(rehearsal->ops);
    const struct option_table *table = rehearsal->ops->options;
    rehearsal->options = mem_new(1, table->size);
    options_default(table, rehearsal->options);
    char *copy = mem_string(settings), *rest = copy;
    for (char *word; (word = strsep(&rest, " ")) != NULL;) {
        if (*word != '\0') {
            char *value = strchr(word, '=');
            assert_non_null(value);
            *value++ = '\0';
            const struct option *option = option_find(table, word);
            assert_non_null(option);
            assert_true(option_parse(option, value, rehearsal->options, &rehearsal->said));
        }
    }
    mem_free(copy);
    return rehearsal->ops->check == NULL || rehearsal->ops->check(rehearsal->options, &rehearsal->said);
}

int64_t rehearsal_place(const struct table *table, int64_t key) { return ((int64_t)table->index << 32) + key; }

void rehearsal_open(struct rehearsal *rehearsal, const char *workload, const char *settings) {
    assert_true(rehearsal_check(rehearsal, workload, settings));
    rehearsal->state = mem_new(1, rehearsal->ops->state_size);
    rehearsal->arguments = mem_new(1, rehearsal->ops->arguments_size);
    rehearsal->registers = mem_new(1, rehearsal->ops->registers_size);
    store_init(&rehearsal->store, 0, NULL);
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = 1, .purpose = STREAM_LOAD});
    rehearsal->ops->load(rehearsal->state, rehearsal->options, &rehearsal->store, &stream);
}

void rehearsal_open_detailed(struct rehearsal *rehearsal, const char *workload, const char *settings) {
    rehearsal_open(rehearsal, workload, settings);
    rehearsal->is_detailed = true;
}

void rehearsal_close(struct rehearsal *rehearsal) {
    if (rehearsal->state != NULL) {
        if (rehearsal->ops->unload != NULL) {
            rehearsal->ops->unload(rehearsal->state);
        }
        store_free(&rehearsal->store);
    }
    vector_free(&rehearsal->found);
    vector_free(&rehearsal->undo);
    mem_free(rehearsal->options);
    mem_free(rehearsal->state);
    mem_free(rehearsal->arguments);
    mem_free(rehearsal->registers);
    text_free(&rehearsal->said);
    text_free(&rehearsal->left);
}

void rehearsal_draw(struct rehearsal *rehearsal, uint64_t terminal, uint64_t number) {
    struct stream stream;
    rehearsal->terminal = terminal;
    stream_open(&stream, &(struct stream_key){1, 1, STREAM_PROGRAM, terminal, number});
    rehearsal->ops->draw(rehearsal->state, &(struct draw){.stream = &stream, .terminal = terminal, .number = number},
                         rehearsal->arguments);
}

/* ---- The database ---- */

int64_t rehearsal_value(struct rehearsal *rehearsal, struct table *table, int64_t key) {
    struct record *record = store_record(&rehearsal->store, table, key);
    const struct version *version = store_committed(&rehearsal->store, table, key, record);
    int64_t value = version->absent ? REHEARSAL_ABSENT : version->value;
    store_release(&rehearsal->store, table, key, record);
    return value;
}

void rehearsal_put(struct rehearsal *rehearsal, struct table *table, int64_t key, int64_t value) {
    struct record *record = store_record(&rehearsal->store, table, key);
    struct version *base = store_newest(&rehearsal->store, table, key, record);
    bool absent = value == REHEARSAL_ABSENT;
    struct version *version = store_new_version(&rehearsal->store, 1, 1, absent ? 0 : value, absent);
    store_link(&rehearsal->store, record, version, base);
    store_install(&rehearsal->store, table, key, record, version, ++rehearsal->store.stamp);
    store_release(&rehearsal->store, table, key, record);
}

int64_t rehearsal_get(struct rehearsal *rehearsal, int64_t key) {
    return rehearsal_value(rehearsal, &rehearsal->store.tables[0], key);
}

void rehearsal_set(struct rehearsal *rehearsal, int64_t key, int64_t value) {
    rehearsal_put(rehearsal, &rehearsal->store.tables[0], key, value);
}

void rehearsal_fill(struct rehearsal *rehearsal, int64_t count, int64_t value) {
    for (int64_t key = 1; key <= count; key++) {
        rehearsal_set(rehearsal, key, value);
    }
}

void rehearsal_copy(struct rehearsal *rehearsal, int64_t count, int64_t *values) {
    for (int64_t key = 1; key <= count; key++) {
        values[key] = rehearsal_get(rehearsal, key);
    }
}

static void change(struct rehearsal *rehearsal, const struct step *step, int64_t key, int64_t before) {
    struct rehearsal_undo undo = {.table = step->table, .key = key, .value = before};
    vector_push(&rehearsal->undo, undo);
    int64_t after = step->value == VALUE_ADD ? before + step->operand : step->operand;
    rehearsal_put(rehearsal, step->table, key, step->kind == STEP_DELETE ? REHEARSAL_ABSENT : after);
}

static void play_row(struct rehearsal *rehearsal, const struct step *step, int64_t key) {
    int64_t value = rehearsal_value(rehearsal, step->table, key);
    if (value != REHEARSAL_ABSENT && condition_holds(&step->condition, key, value)) {
        struct reply_row row = {.key = key, .value = value};
        vector_push(&rehearsal->found, row);
        if (step->kind != STEP_SELECT) {
            change(rehearsal, step, key, value);
        }
    }
}

static void play_scan(struct rehearsal *rehearsal, const struct step *step) {
    int64_t key = step->first;
    assert_true(key <= step->last);
    for (;;) {
        const struct record *record = store_next(&rehearsal->store, step->table, key, NULL, &key);
        bool enough = step->limit > 0 && rehearsal->found.count == (size_t)step->limit;
        if (enough || record == step->table->end || key > step->last) {
            return;
        }
        play_row(rehearsal, step, key++);
    }
}

/* Returns false for a duplicate key. */
static bool play(struct rehearsal *rehearsal, const struct step *step) {
    rehearsal->found.count = 0;
    if (step->kind == STEP_INSERT) {
        if (rehearsal_value(rehearsal, step->table, step->first) != REHEARSAL_ABSENT) {
            return false;
        }
        change(rehearsal, step, step->first, REHEARSAL_ABSENT);
    } else if (step->scan) {
        play_scan(rehearsal, step);
    } else if (step->extra != NULL && step->extra->keys != NULL) {
        assert_int_equal(step->first, step->extra->keys[0]);
        for (int64_t i = 0; i < step->extra->key_count; i++) {
            play_row(rehearsal, step, step->extra->keys[i]);
        }
    } else {
        assert_int_equal(step->first, step->last);
        play_row(rehearsal, step, step->first);
    }
    return true;
}

/* ---- The transcript ---- */

static const char *row_name(struct rehearsal *rehearsal, const struct step *step) {
    static const char *const names[] = {"x", "y", "z", "s", "t", "v"};
    int64_t key = rehearsal_place(step->table, step->first);
    if (key <= rehearsal->hot_rows) {
        return "h";
    }
    int i = 0;
    while (i < rehearsal->name_count && rehearsal->names[i] != key) {
        i++;
    }
    if (i == rehearsal->name_count) {
        assert_true(i < REHEARSAL_NAMES_MAX);
        rehearsal->names[rehearsal->name_count++] = key;
    }
    return (size_t)i < sizeof names / sizeof names[0] ? names[i] : "more";
}

static void say_rows(struct rehearsal *rehearsal, const struct step *step) {
    struct text *said = &rehearsal->said;
    if (rehearsal->is_detailed) {
        text_add(said, "%s ", step->table->name);
    } else if (!step->scan && step->kind != STEP_INSERT) {
        text_add(said, "%s", row_name(rehearsal, step));
        return;
    }
    text_add(said, "%" PRId64 "%s", step->first, step->scan ? ".." : "");
    if (step->scan && step->last != INT64_MAX) {
        text_add(said, "%" PRId64, step->last);
    }
    for (int64_t i = 1; step->extra != NULL && i < step->extra->key_count; i++) {
        text_add(said, ",%" PRId64, step->extra->keys[i]);
    }
}

static void say_condition(struct rehearsal *rehearsal, const struct condition *condition) {
    if (condition->operator == CONDITION_TRUE) {
        return;
    }
    assert_false(condition->of_id);
    text_add(&rehearsal->said, ",if");
    if (condition->modulus > 0) {
        text_add(&rehearsal->said, "%%%" PRId64, condition->modulus);
    }
    text_add(&rehearsal->said, "%s%" PRId64, condition_signs[condition->operator], condition->constant);
}

static const char *verb_of(const struct step *step) {
    switch (step->kind) {
    case STEP_UPDATE: return "w";
    case STEP_DELETE: return "d";
    case STEP_INSERT: return "i";
    default: return step->locking == LOCKING_UPDATE ? "u" : step->scan ? "q" : "r";
    }
}

static void say_statement(struct rehearsal *rehearsal, const struct step *step) {
    static const char *const patiences[] = {
        [PATIENCE_BLOCK] = "", [PATIENCE_NOWAIT] = ":nowait", [PATIENCE_SKIP_LOCKED] = ":skip"};
    text_add(&rehearsal->said, "%s(", verb_of(step));
    say_rows(rehearsal, step);
    if (step->kind == STEP_UPDATE || (step->kind == STEP_INSERT && rehearsal->is_detailed)) {
        text_add(&rehearsal->said, ",%s%" PRId64, step->value == VALUE_ADD ? "+=" : "", step->operand);
    }
    say_condition(rehearsal, &step->condition);
    text_add(&rehearsal->said, ")%s", patiences[step->patience]);
    if (step->limit > 0) {
        text_add(&rehearsal->said, ":%d", (int)step->limit);
    }
}

static void say_step(struct rehearsal *rehearsal, const struct step *step) {
    text_add(&rehearsal->said, "%s", rehearsal->said.length > 0 ? " " : "");
    switch (step->kind) {
    case STEP_SELECT:
    case STEP_UPDATE:
    case STEP_DELETE:
    case STEP_INSERT: say_statement(rehearsal, step); break;
    case STEP_THINK: text_add(&rehearsal->said, "think"); break;
    case STEP_COMMIT: text_add(&rehearsal->said, "c"); break;
    case STEP_ROLLBACK: text_add(&rehearsal->said, "a"); break;
    case STEP_RETRY: text_add(&rehearsal->said, "x"); break;
    default: fail_msg("a step of kind %d", (int)step->kind);
    }
    text_add(&rehearsal->said, "%s", step->last_lock ? "!" : "");
}

static void say_left(struct rehearsal *rehearsal) {
    uint64_t left = rehearsal->ops->future.remaining(rehearsal->state, rehearsal->arguments, rehearsal->registers);
    text_add(&rehearsal->left, "%s%d", rehearsal->left.length > 0 ? " " : "", (int)left);
}

/* ---- The footprint that the program told ---- */

static void ask_footprint(struct rehearsal *rehearsal) {
    const struct workload_ops *ops = rehearsal->ops;
    struct footprint_item *items = rehearsal->items;
    size_t count = FOOTPRINT_UNKNOWN;
    rehearsal->footprint = (struct footprint){0};
    if (ops->footprint.list != NULL) {
        count = ops->footprint.list(rehearsal->state, rehearsal->arguments, items, REHEARSAL_STEPS_MAX);
        assert_true(count == FOOTPRINT_UNKNOWN ||
                    count == ops->footprint.list(rehearsal->state, rehearsal->arguments, NULL, 0));
    }
    assert_true(count != FOOTPRINT_UNKNOWN || !workload_has_footprints(ops, rehearsal->options));
    rehearsal->tells = count != FOOTPRINT_UNKNOWN;
    if (rehearsal->tells) {
        assert_in_range(count, 0, REHEARSAL_STEPS_MAX);
        rehearsal->footprint = (struct footprint){.items = items, .count = count, .capacity = count};
        footprint_arrange(&rehearsal->footprint);
        memset(rehearsal->used, 0, sizeof rehearsal->used);
    }
}

/* The statement must be in the footprint, with the same use or a stronger one. */
static void use_footprint(struct rehearsal *rehearsal, const struct step *step) {
    enum footprint_use use = step->kind == STEP_INSERT         ? FOOTPRINT_INSERT
                             : step->kind == STEP_UPDATE       ? FOOTPRINT_WRITE
                             : step->kind == STEP_DELETE       ? FOOTPRINT_WRITE
                             : step->locking == LOCKING_UPDATE ? FOOTPRINT_LOCK
                                                               : FOOTPRINT_READ;
    size_t at = 0;
    for (; rehearsal->tells && at < rehearsal->footprint.count; at++) {
        const struct footprint_item *item = &rehearsal->footprint.items[at];
        if (item->table == step->table && item->key == step->first && item->scan == step->scan && item->use >= use &&
            (!item->scan || item->last == step->last)) {
            break;
        }
    }
    assert_true(!rehearsal->tells || at < rehearsal->footprint.count);
    rehearsal->used[at] = rehearsal->used[at] > (int)use ? rehearsal->used[at] : (int)use + 1;
}

/* The transaction must have used its whole footprint. */
static void end_footprint(const struct rehearsal *rehearsal) {
    for (size_t i = 0; i < rehearsal->footprint.count; i++) {
        assert_int_equal(rehearsal->used[i], rehearsal->footprint.items[i].use + 1);
    }
}

/* ---- Transactions ---- */

static struct reply error_reply(enum reason reason) {
    return (struct reply){.status = REPLY_ERROR, .reason = (uint16_t)reason};
}

static struct reply answer_statement(struct rehearsal *rehearsal, const struct step *step) {
    use_footprint(rehearsal, step);
    if (!play(rehearsal, step)) {
        return error_reply(REASON_DUPLICATE);
    }
    int64_t count = step->kind == STEP_INSERT ? 1 : (int64_t)rehearsal->found.count;
    return (struct reply){.status = REPLY_OK, .count = count, .rows = rehearsal->found.items};
}

static void end_transaction(struct rehearsal *rehearsal, enum step_kind kind) {
    const struct workload_events *events = &rehearsal->ops->events;
    bool commits = kind == STEP_COMMIT;
    if (commits) {
        end_footprint(rehearsal);
    }
    if (commits && events->committed != NULL) {
        events->committed(rehearsal->state, rehearsal->arguments, rehearsal->registers);
    }
    if (kind != STEP_RETRY && events->ended != NULL && rehearsal->terminal > 0) {
        rehearsal->rest = events->ended(rehearsal->state, rehearsal->arguments, rehearsal->registers, commits);
    }
    for (size_t i = rehearsal->undo.count; !commits && i > 0; i--) {
        const struct rehearsal_undo *undo = &rehearsal->undo.items[i - 1];
        rehearsal_put(rehearsal, undo->table, undo->key, undo->value);
    }
}

const char *rehearsal_run(struct rehearsal *rehearsal) {
    struct reply reply = {.status = REPLY_OK};
    struct step step;
    text_clear(&rehearsal->said);
    text_clear(&rehearsal->left);
    rehearsal->name_count = 0;
    rehearsal->undo.count = 0;
    rehearsal->last_locks = 0;
    memset(rehearsal->registers, 0, rehearsal->ops->registers_size);
    ask_footprint(rehearsal);
    say_left(rehearsal);
    for (int count = 0;; count++) {
        assert_true(count < REHEARSAL_STEPS_MAX);
        memset(&step, 0xa5, sizeof step); /* programs fill every field */
        rehearsal->ops->next(rehearsal->state, rehearsal->arguments, rehearsal->registers, &reply, &step);
        say_step(rehearsal, &step);
        say_left(rehearsal);
        bool fails = count == rehearsal->fail_at, is_statement = step.kind <= STEP_INSERT;
        assert_true(rehearsal->last_locks == 0 || !is_statement); /* no statement follows the last lock */
        rehearsal->last_locks += step.last_lock;
        if (step.kind == STEP_ROLLBACK || step.kind == STEP_RETRY || (step.kind == STEP_COMMIT && !fails)) {
            break;
        }
        reply = fails          ? error_reply(rehearsal->fails_for)
                : is_statement ? answer_statement(rehearsal, &step)
                               : (struct reply){.status = REPLY_OK};
        if (is_statement && rehearsal->is_detailed) {
            text_add(&rehearsal->said, reply.status == REPLY_OK ? "=%" PRId64 : "=e", reply.count);
        }
    }
    end_transaction(rehearsal, step.kind);
    return text_string(&rehearsal->said);
}

const char *rehearsal_next(struct rehearsal *rehearsal, uint64_t number) {
    rehearsal_draw(rehearsal, 1, number);
    return rehearsal_run(rehearsal);
}

int64_t rehearsal_sum(struct rehearsal *rehearsal) {
    int64_t sum = 0;
    for (int64_t key = 1; key <= rehearsal->store.tables[0].rows; key++) {
        sum += rehearsal_get(rehearsal, key);
    }
    return sum;
}

bool rehearsal_ends_with(const char *text, const char *tail) {
    size_t length = strlen(text), tail_length = strlen(tail);
    return length >= tail_length && strcmp(text + length - tail_length, tail) == 0;
}

int rehearsal_count_of(const char *text, const char *part) {
    int count = 0;
    for (const char *at = text; (at = strstr(at, part)) != NULL; at++) {
        count++;
    }
    return count;
}

void rehearsal_trials(const char *workload, int64_t hot_rows, const struct rehearsal_trial *trials, size_t count) {
    for (size_t i = 0; i < count; i++) {
        struct rehearsal rehearsal;
        rehearsal_open(&rehearsal, workload, trials[i].options);
        rehearsal.hot_rows = hot_rows;
        assert_string_equal(rehearsal_next(&rehearsal, 1), trials[i].expected);
        rehearsal_close(&rehearsal);
    }
}

void rehearsal_assert_share(int64_t hits, int64_t trials, double share) {
    double mean = (double)trials * share, variance = mean * (1 - share);
    double distance = (double)hits - mean;
    if (distance * distance > 25 * variance) {
        fail_msg("%d of %d, where %.1f were expected", (int)hits, (int)trials, mean);
    }
}

struct workload_audit rehearsal_audit(const struct rehearsal *rehearsal) {
    struct workload_audit audit = {0};
    rehearsal->ops->audit(rehearsal->state, &rehearsal->store, &audit);
    return audit;
}

void rehearsal_expect_verdict(const struct rehearsal *rehearsal, enum workload_verdict verdict, int level,
                              const char *message) {
    struct workload_audit audit = rehearsal_audit(rehearsal);
    assert_string_equal(text_string(&audit.message), message);
    assert_int_equal(audit.verdict, verdict);
    assert_int_equal(audit.level, level);
    text_free(&audit.message);
}

void rehearsal_expect_audit(struct rehearsal *rehearsal, int64_t sum, enum workload_verdict verdict, enum level level,
                            uint64_t lost, const char *message) {
    rehearsal->store.tables[0].committed_sum = sum;
    struct workload_audit audit = rehearsal_audit(rehearsal);
    rehearsal_expect_verdict(rehearsal, verdict, (int)level, message);
    assert_true(audit.lost_updates_known);
    assert_int_equal(audit.lost_updates, lost);
    text_free(&audit.message);
}
