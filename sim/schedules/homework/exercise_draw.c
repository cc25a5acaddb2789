/* exercise_draw.c - draws exercises by a random walk.
 *
 * The walk starts at a serial schedule of random transactions, which is harmless for every question. It exchanges
 * neighbouring steps, and keeps the moves after which the schedule is still harmless. When the steps are mixed, a move
 * that changes the answer is bisected to the one exchange that does so. The two schedules around this exchange look
 * alike and have different answers. One of them becomes the exercise.
 *
 * No exercise is trivial:
 *  1. Every transaction has a conflict with another, and overlaps another.
 *  2. A yes is a near miss: one exchange of neighbouring steps makes it a no. So is a no on deadlocks.
 *  3. If a cycle is the alternative to a serial order, the order in which the transactions start is no valid answer.
 *  4. In an exercise on deadlocks, wait-die or wound-wait, a transaction waits.
 *  5. In an exercise on intention locks, two transactions hold different modes on one table before any request waits.
 *  6. No two exercises with lock requests begin alike.
 *
 * Most random moves of lock steps cause a lock conflict. So half of the draws of a no insist on a late lock. */
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/digest.h"
#include "sim/core/base/random/random.h"
#include "sim/schedules/homework/exercise.h"

enum {
    MIXING_MOVES = 6,    /* the moves that mix the steps before the first bisection */
    MOVES = 20,          /* the most moves in one search for an exercise */
    MOVE_MAX = 2048,     /* the most exchanges of neighbouring steps in one move */
    SEARCHES = 1000,     /* the most searches for one exercise */
    OPENING = 3,         /* the number of first steps in which exercises must differ */
    NEARBY = 14,         /* the number of exercises that a reader sees together */
    STRICT_SEARCHES = 40 /* walks that insist on a cycle of three or more transactions, or on a late lock */
};

struct drawing {
    const struct exercise_request *request;
    const struct exercise_sheet *sheet;
    struct stream stream;
    VECTOR(uint64_t) shapes; /* the hashes (shape_of) of the exercises so far */
    bool wants_yes, wants_long_cycle, wants_late_lock;
    int cards, yes_cards; /* what is left of the deck of answers */
    int first_item;       /* rotates the names of the items */
};

static int draw_below(struct drawing *drawing, int bound) {
    return (int)stream_below(&drawing->stream, (uint64_t)bound);
}

/* ---- The serial schedule ---- */

static void append(struct exercise *exercise, enum exercise_action action, int txn, char item) {
    exercise->steps[exercise->count++] = (struct exercise_step){(uint8_t)action, (uint8_t)txn, item};
}

static bool has_step(const struct exercise *exercise, enum exercise_action action, int txn, char item) {
    return exercise_find_step(exercise, (struct exercise_step){(uint8_t)action, (uint8_t)txn, item}) >= 0;
}

/* Draws `count` accesses for one transaction, which never accesses an item after writing it. Random accesses seldom
 * allow a long cycle or a deadlock, so the transactions at the first `ring_size` places form a ring. The transaction at
 * place p owns item p. It begins with item p + 1, and ends with a write of item p. For write skew, a transaction
 * writes only its own item, so that all commit. */
static void draw_accesses(struct drawing *drawing, struct exercise *program, int txn, int count, int place,
                          int ring_size) {
    int item_count = drawing->request->txns;
    bool has_long_txns = drawing->request->accesses > 3 * drawing->request->txns;
    if (has_long_txns) {
        item_count++;
    }
    bool has_lock_requests = exercise_has_requests(program);
    const char *item_names = has_lock_requests ? "ABCDEFG" : "xyzpqst";
    enum exercise_action read = has_lock_requests ? ACT_S : ACT_READ;
    enum exercise_action write = has_lock_requests ? ACT_X : ACT_WRITE;
    bool is_skew = program->kind == ASK_WRITE_SKEW;

    while (program->count < count) {
        bool writes = draw_below(drawing, 2) == 0;
        int index;
        if (is_skew && writes) {
            index = place;
        } else {
            index = draw_below(drawing, item_count);
        }
        if (place < ring_size && program->count == 0) {
            index = (place + 1) % ring_size;
            if (is_skew) {
                writes = false;
            }
        } else if (place < ring_size && program->count == count - 1) {
            index = place;
            writes = true;
        }

        char item = item_names[(index + drawing->first_item) % item_count];
        bool repeats_read = !writes && has_step(program, read, txn, item);
        if (repeats_read || has_step(program, write, txn, item)) {
            program->count = 0; /* start over */
        } else {
            append(program, writes ? write : read, txn, item);
        }
    }
}

/* Locks table 0 or 1. An intention lock is followed by the locks on rows that it announces. */
static void draw_table_locks(struct drawing *drawing, struct exercise *program, int txn, int table) {
    /* A mode that is listed twice is twice as likely. */
    static const enum exercise_action modes[] = {ACT_IS, ACT_IS, ACT_IX, ACT_IX, ACT_S, ACT_S, ACT_SIX, ACT_X};
    static const char table_names[] = {'A', 'B'};
    static const char row_names[][2] = {{'K', 'L'}, {'M', 'N'}};

    enum exercise_action mode = modes[draw_below(drawing, sizeof modes / sizeof modes[0])];
    append(program, mode, txn, table_names[table]);

    bool is_intention = mode >= ACT_IS; /* IS, IX or SIX */
    bool locks_both_rows = false;
    if (is_intention) {
        locks_both_rows = draw_below(drawing, 4) == 0;
    }
    int row = draw_below(drawing, 2);
    if (is_intention) {
        append(program, mode == ACT_IS ? ACT_S : ACT_X, txn, row_names[table][row]);
    }
    if (locks_both_rows) {
        /* The other row is read, except under SIX, which already covers all reads. */
        append(program, mode == ACT_SIX ? ACT_X : ACT_S, txn, row_names[table][1 - row]);
    }
}

/* Locks one table or both, and draws again until that takes exactly `count` requests. */
static void draw_intentions(struct drawing *drawing, struct exercise *program, int txn, int count) {
    while (program->count != count) {
        program->count = 0;
        int table = draw_below(drawing, 2);
        draw_table_locks(drawing, program, txn, table);
        if (program->count < count) {
            draw_table_locks(drawing, program, txn, 1 - table);
        }
    }
}

static void append_program(struct exercise *exercise, const struct exercise *program, int txn) {
    bool locks = exercise->kind == ASK_TWO_PHASE;
    for (int i = 0; i < program->count; i++) {
        char item = program->steps[i].item;
        enum exercise_action lock = has_step(program, ACT_WRITE, txn, item) ? ACT_EXCLUDE : ACT_SHARE;
        if (locks && !has_step(exercise, lock, txn, item)) {
            append(exercise, lock, txn, item);
        }
        exercise->steps[exercise->count++] = program->steps[i];
    }

    for (int i = 0; i < program->count; i++) {
        if (locks && !has_step(exercise, ACT_UNLOCK, txn, program->steps[i].item)) {
            append(exercise, ACT_UNLOCK, txn, program->steps[i].item);
        }
    }
    if (exercise_questions[exercise->kind].has_commits) {
        append(exercise, ACT_COMMIT, txn, /*item=*/0);
    }
}

static void draw_serial(struct drawing *drawing, struct exercise *exercise) {
    int txns = drawing->request->txns;
    int extra[EXERCISE_TXNS_MAX] = {0}; /* each transaction's accesses beyond the minimum */
    for (int left = drawing->request->accesses - txns * EXERCISE_ACCESSES_MIN; left > 0;) {
        int *chosen = &extra[draw_below(drawing, txns)];
        if (EXERCISE_ACCESSES_MIN + *chosen < EXERCISE_ACCESSES_MAX) {
            *chosen += 1;
            left--;
        }
    }

    int ring_size = 0;
    if (drawing->wants_long_cycle) {
        int size_choices = txns > 3 ? 2 : 1; /* three transactions, or four if there are enough */
        ring_size = 3 + draw_below(drawing, size_choices);
    } else if (exercise->kind == ASK_DEADLOCK) {
        ring_size = 2;
    }
    uint64_t order[EXERCISE_TXNS_MAX], ring_places[EXERCISE_TXNS_MAX];
    drawing->first_item = draw_below(drawing, txns);
    /* Two random permutations of 0 .. txns - 1. */
    stream_distinct(&drawing->stream, (uint64_t)txns, ring_places, (uint64_t)txns);
    stream_distinct(&drawing->stream, (uint64_t)txns, order, (uint64_t)txns);

    exercise->count = 0;
    for (int i = 0; i < txns; i++) {
        /* A timestamp is the number of its transaction, so only the ascending order is sure to be harmless. */
        int txn = 1 + (exercise->kind == ASK_TIMESTAMPS ? i : (int)order[i]);
        struct exercise program = {.kind = exercise->kind};
        if (exercise->kind == ASK_INTENTION) {
            draw_intentions(drawing, &program, txn, EXERCISE_ACCESSES_MIN + extra[i]);
        } else {
            draw_accesses(drawing, &program, txn, EXERCISE_ACCESSES_MIN + extra[i], (int)ring_places[i], ring_size);
        }
        append_program(exercise, &program, txn);
    }
}

/* ---- What makes an exercise worth asking ---- */

/* Two actions on one item conflict if this holds in at least one direction. */
static bool excludes(enum exercise_action action, enum exercise_action other) {
    switch (action) {
    case ACT_WRITE:
    case ACT_X: return true;
    case ACT_IX: return other == ACT_S;
    case ACT_SIX: return other != ACT_IS;
    default: return false;
    }
}

static bool all_conflict(const struct exercise *exercise, int txns) {
    unsigned found = 0;
    for (const struct exercise_step *a = exercise->steps; a < exercise->steps + exercise->count; a++) {
        for (const struct exercise_step *b = exercise->steps; b < exercise->steps + exercise->count; b++) {
            if (b->item == a->item && b->txn != a->txn && excludes(a->action, b->action)) {
                found |= 1U << a->txn | 1U << b->txn;
            }
        }
    }
    return __builtin_popcount(found) == txns;
}

static bool all_overlap(const struct exercise *exercise, int txns) {
    unsigned found = 0;
    for (int i = 0; i < exercise->count; i++) {
        int txn = exercise->steps[i].txn;
        for (int k = exercise_start_of(exercise, txn); k < i; k++) {
            if (exercise->steps[k].txn != txn) {
                found |= 1U << txn | 1U << exercise->steps[k].txn;
            }
        }
    }
    return __builtin_popcount(found) == txns;
}

/* A hash of the first `count` steps. It is equal for schedules that differ only in the names of transactions and items. */
static uint64_t shape_of(const struct exercise *exercise, int count) {
    uint64_t shape = 0;
    for (int i = 0; i < count; i++) {
        int first_use = 0;
        while (exercise->steps[first_use].item != exercise->steps[i].item) {
            first_use++;
        }
        shape = digest_add(shape, exercise->steps[i].action);
        shape = digest_add(shape, (uint64_t)exercise_start_of(exercise, exercise->steps[i].txn));
        shape = digest_add(shape, (uint64_t)first_use);
    }
    return shape;
}

/* Whether two exercises begin with the same steps. Nearby exercises also count as alike if only their names differ.
 * There are too few different openings to demand that of all exercises. */
static bool begin_alike(const struct exercise *a, const struct exercise *b) {
    bool is_nearby = b->number - a->number < NEARBY;
    size_t compared = is_nearby ? OPENING - 1 : OPENING;
    if (memcmp(a->steps, b->steps, compared * sizeof a->steps[0]) == 0) {
        return true;
    }
    return is_nearby && shape_of(a, OPENING) == shape_of(b, OPENING);
}

/* Whether two transactions hold different modes on one item within the first `count` steps, which are all granted. */
static bool mixes_modes(const struct exercise *exercise, int count) {
    for (int i = 0; i < count; i++) {
        const struct exercise_step *later = &exercise->steps[i];
        for (const struct exercise_step *earlier = exercise->steps; earlier < later; earlier++) {
            bool has_other_mode = earlier->item == later->item && earlier->action != later->action;
            struct exercise_step commit = {.action = ACT_COMMIT, .txn = earlier->txn};
            if (has_other_mode && exercise_find_step(exercise, commit) > i) {
                return true;
            }
        }
    }
    return false;
}

static bool is_new(const struct drawing *drawing, const struct exercise *exercise) {
    uint64_t shape = shape_of(exercise, exercise->count);
    for (size_t i = 0; i < drawing->shapes.count; i++) {
        if (drawing->shapes.items[i] == shape) {
            return false;
        }
        if (exercise_has_requests(exercise) && begin_alike(&drawing->sheet->items[i], exercise)) {
            return false;
        }
    }
    return true;
}

/* Whether the transaction of the step has released a lock before it. */
static bool is_late(const struct exercise *exercise, int step) {
    for (int i = 0; i < step; i++) {
        if (exercise->steps[i].action == ACT_UNLOCK && exercise->steps[i].txn == exercise->steps[step].txn) {
            return true;
        }
    }
    return false;
}

/* Whether an edge leads to a transaction that started earlier. */
static bool has_backward_edge(const struct exercise *exercise, const struct exercise_solution *solution) {
    for (int from = 1; from <= EXERCISE_TXNS_MAX; from++) {
        for (int to = 1; to <= EXERCISE_TXNS_MAX; to++) {
            bool has_edge = solution->edges[from][to][0] != '\0';
            if (has_edge && exercise_start_of(exercise, from) > exercise_start_of(exercise, to)) {
                return true;
            }
        }
    }
    return false;
}

/* Tests rules 3 to 5 at the top of this file. */
static bool is_trivial(const struct exercise *exercise, const struct exercise_solution *solution) {
    if (exercise_questions[exercise->kind].if_no == EVIDENCE_CYCLE) {
        return !has_backward_edge(exercise, solution);
    }
    if (exercise->kind == ASK_INTENTION) {
        int granted = solution->yes ? exercise->count : solution->step;
        return !mixes_modes(exercise, granted);
    }
    bool needs_wait =
        exercise->kind == ASK_DEADLOCK || exercise->kind == ASK_WAIT_DIE || exercise->kind == ASK_WOUND_WAIT;
    return needs_wait && !solution->has_wait;
}

static bool is_worth_asking(const struct drawing *drawing, const struct exercise *exercise) {
    if (!all_overlap(exercise, drawing->request->txns) || !is_new(drawing, exercise)) {
        return false;
    }

    struct exercise_solution solution;
    exercise_solve(exercise, &solution);
    text_free(&solution.reason);
    if (solution.is_unfit || solution.yes != drawing->wants_yes) {
        return false;
    }

    if (drawing->wants_late_lock && !is_late(exercise, solution.step)) {
        return false;
    }
    bool has_short_cycle = solution.evidence == EVIDENCE_CYCLE && solution.txns.count <= 2;
    if (drawing->wants_long_cycle && has_short_cycle) {
        return false;
    }
    return !is_trivial(exercise, &solution);
}

/* ---- The walk ---- */

struct exercise_move {
    int count;
    uint8_t places[MOVE_MAX]; /* each exchanges the step at this index with the next step */
};

static void draw_move(struct drawing *drawing, const struct exercise *exercise, int count, struct exercise_move *move) {
    move->count = MIN(count, MOVE_MAX);
    for (int i = 0; i < move->count; i++) {
        move->places[i] = (uint8_t)draw_below(drawing, exercise->count - 1);
    }
}

/* Within a transaction, only a lock or an unlock changes its place, and it passes only steps on other items. */
static inline bool can_exchange(enum exercise_kind kind, struct exercise_step a, struct exercise_step b) {
    if (a.txn != b.txn) {
        return true;
    }
    bool has_lock_step = a.action >= ACT_SHARE || b.action >= ACT_SHARE;
    return kind == ASK_TWO_PHASE && has_lock_step && a.item != b.item;
}

/* Returns the schedule after the first `count` exchanges. */
static struct exercise moved(const struct exercise *start, const struct exercise_move *move, int count) {
    struct exercise exercise = *start;
    for (int i = 0; i < count; i++) {
        struct exercise_step *pair = &exercise.steps[move->places[i]];
        if (can_exchange(start->kind, pair[0], pair[1])) {
            struct exercise_step first = pair[0];
            pair[0] = pair[1];
            pair[1] = first;
        }
    }
    return exercise;
}

static bool is_harmless(const struct exercise *exercise) {
    bool yes = exercise_is_yes(exercise);
    return exercise->kind == ASK_DEADLOCK ? !yes : yes;
}

/* `move` is a series of exchanges of neighbouring steps that makes the harmless `exercise` harmful. Finds the exchange
 * at which the answer changes, and sets the exercise to the side with the wanted answer. Returns false if the schedule
 * on the other side, the near miss, is ambiguous under the conventions. */
static bool bisect_move(struct drawing *drawing, struct exercise *exercise, const struct exercise_move *move) {
    int harmless_count = 0, harmful_count = move->count;
    while (harmful_count - harmless_count > 1) {
        int middle = (harmless_count + harmful_count) / 2;
        struct exercise probe = moved(exercise, move, middle);
        if (is_harmless(&probe)) {
            harmless_count = middle;
        } else {
            harmful_count = middle;
        }
    }
    struct exercise harmless = moved(exercise, move, harmless_count);
    struct exercise harmful = moved(exercise, move, harmful_count);

    /* Only for "is there a deadlock?" does yes mean harmful. */
    if (exercise->kind == ASK_DEADLOCK) {
        *exercise = drawing->wants_yes ? harmful : harmless;
        return exercise_is_fit(drawing->wants_yes ? &harmless : &harmful);
    }
    if (drawing->wants_yes) {
        *exercise = harmless;
        return !exercise_has_requests(exercise) || exercise_is_fit(&harmful);
    }

    /* Without a further move, the two steps that do the harm would always be neighbours. */
    struct exercise_move further;
    draw_move(drawing, exercise, 3 * exercise->count, &further);
    *exercise = moved(&harmful, &further, further.count);
    return true;
}

/* Starts from a serial schedule, and exchanges random steps until the answer changes. Returns false if that gives no
 * good exercise. */
static bool search(struct drawing *drawing, struct exercise *exercise) {
    do {
        draw_serial(drawing, exercise);
    } while (!all_conflict(exercise, drawing->request->txns));

    struct exercise_move move;
    /* The number of exchanges in a move. It doubles after a harmless move, and halves after a harmful one. */
    int length = 2 * exercise->count * exercise->count;
    for (int i = 0; i < MOVES; i++) {
        draw_move(drawing, exercise, length, &move);
        struct exercise next = moved(exercise, &move, move.count);
        if (is_harmless(&next)) {
            *exercise = next;
            length = 2 * move.count;
        } else if (i < MIXING_MOVES || !all_overlap(exercise, drawing->request->txns)) {
            /* The transactions are not yet mixed well enough, so discard this harmful move. */
            length = move.count / 2 + 1;
        } else {
            return bisect_move(drawing, exercise, &move) && is_worth_asking(drawing, exercise);
        }
    }
    return false;
}

/* Returns false if no search finds an exercise. Only the first STRICT_SEARCHES insist on the drawn preferences. */
static bool draw_one(struct drawing *drawing, struct exercise *exercise) {
    const struct exercise_question *question = &exercise_questions[exercise->kind];
    bool has_cycle = question->if_yes == EVIDENCE_CYCLE || question->if_no == EVIDENCE_CYCLE;
    bool prefers_long_cycle = false;
    if (has_cycle && drawing->request->txns > 2) {
        prefers_long_cycle = draw_below(drawing, 2) == 0;
    }
    bool prefers_late_lock = false;
    if (exercise->kind == ASK_TWO_PHASE && !drawing->wants_yes) {
        prefers_late_lock = draw_below(drawing, 2) == 0;
    }

    for (int i = 0; i < SEARCHES; i++) {
        drawing->wants_late_lock = prefers_late_lock && i < STRICT_SEARCHES;
        drawing->wants_long_cycle = prefers_long_cycle && i < STRICT_SEARCHES;
        if (search(drawing, exercise)) {
            vector_push(&drawing->shapes, shape_of(exercise, exercise->count));
            return true;
        }
    }
    return false;
}

/* ---- The sheet ---- */

/* Returns the next kind of question. The questions of a topic are used in rotation. */
static enum exercise_kind next_kind(enum exercise_topic topic, int kind) {
    do {
        kind = (kind + 1) % ASK_KINDS;
    } while (exercise_questions[kind].topic != topic);
    return (enum exercise_kind)kind;
}

static bool deal_answer(struct drawing *drawing) {
    bool yes = draw_below(drawing, drawing->cards) < drawing->yes_cards;
    drawing->cards--;
    if (yes) {
        drawing->yes_cards--;
    }
    return yes;
}

/* Adds up to `count` exercises on the topic, and returns how many it found. */
static int draw_topic(struct drawing *drawing, enum exercise_topic topic, int count, struct exercise_sheet *sheet) {
    /* Start at a random question. A topic has one, two or three, so all are equally likely. */
    struct exercise exercise = {.kind = next_kind(topic, 0)};
    for (int rounds = draw_below(drawing, 6); rounds > 0; rounds--) {
        exercise.kind = next_kind(topic, (int)exercise.kind);
    }

    for (int i = 0; i < count; i++) {
        exercise.kind = next_kind(topic, (int)exercise.kind);
        exercise.number = (int)sheet->count + 1;
        drawing->wants_yes = deal_answer(drawing);
        if (!draw_one(drawing, &exercise)) {
            return i;
        }
        vector_push(sheet, exercise);
    }
    return count;
}

bool exercise_draw(const struct exercise_request *request, struct exercise_sheet *sheet, struct text *error) {
    struct drawing drawing = {.request = request, .sheet = sheet};
    stream_open(&drawing.stream, &(struct stream_key){.seed = request->seed, .purpose = STREAM_PROGRAM});

    /* The answers are dealt from a deck with equally many yes and no. Some cards stay in the deck, so that counting
     * does not reveal the last answer. */
    enum { SPARE_PAIRS = 1 };
    int dealt_pairs = (request->count + 1) / 2; /* rounded up */
    drawing.yes_cards = dealt_pairs + SPARE_PAIRS;
    drawing.cards = 2 * drawing.yes_cards;

    int topics_left = __builtin_popcount(request->topics);
    int exercises_left = request->count;
    for (int topic = 0; topic < EXERCISE_TOPICS && error->length == 0; topic++) {
        if ((request->topics >> topic & 1) == 0) {
            continue;
        }
        int share = (exercises_left + topics_left - 1) / topics_left; /* rounded up */
        exercises_left -= share;
        topics_left--;

        int found = draw_topic(&drawing, (enum exercise_topic)topic, share, sheet);
        if (found < share) {
            text_add(error, "found only %d of %d different exercises on %s with %d transactions and %d steps", found,
                     share, exercise_topics[topic].name, request->txns, request->accesses);
        }
    }

    vector_free(&drawing.shapes);
    return error->length == 0;
}
