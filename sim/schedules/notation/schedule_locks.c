/* schedule_locks.c - the lock and unlock steps of textbooks.
 *
 * They are read like other steps. For the judge, which sees only reads, writes and ends, they then move to schedule.locks.
 * Three spellings depend on the rest of the schedule. Beside a lock step, u1(x) unlocks and s1(x) takes a shared lock.
 * ul1(x) unlocks too, but beside u1(x) it takes an update lock, as in Garcia-Molina, Ullman and Widom. */
#include "sim/schedules/notation/schedule_parser.h"

#include <string.h>

const enum lock_mode schedule_lock_modes[SCHEDULE_LOCKS] = {
    [SCHEDULE_TAKE_SHARED] = MODE_S, [SCHEDULE_TAKE_UPDATE] = MODE_U, [SCHEDULE_TAKE_EXCLUSIVE] = MODE_X,
    [SCHEDULE_TAKE_IS] = MODE_IS,    [SCHEDULE_TAKE_IX] = MODE_IX,    [SCHEDULE_TAKE_SIX] = MODE_SIX,
    [SCHEDULE_UPGRADE] = MODE_X};

enum { SPELLINGS_MAX = 16, LOCK_WORD_MAX = 17 };

/* Each list ends with NULL. A `-` also stands for `_`. */
static const char *const spellings[SCHEDULE_LOCKS][SPELLINGS_MAX + 1] = {
    [SCHEDULE_TAKE_SHARED] = {"sl", "ls", "rl", "lr", "slock", "s-lock", "lock-s", "rlock", "r-lock", "readlock",
                              "read-lock", "shared-lock"},
    [SCHEDULE_TAKE_UPDATE] = {"ul"},
    [SCHEDULE_TAKE_EXCLUSIVE] = {"l", "x", "xl", "lx", "wl", "lw", "lock", "xlock", "x-lock", "lock-x", "wlock",
                                 "w-lock", "writelock", "write-lock", "lock-item", "exclusive-lock"},
    [SCHEDULE_TAKE_IS] = {"is", "isl", "islock", "is-lock", "lock-is"},
    [SCHEDULE_TAKE_IX] = {"ix", "ixl", "ixlock", "ix-lock", "lock-ix"},
    [SCHEDULE_TAKE_SIX] = {"six", "sixl", "sixlock", "six-lock", "lock-six"},
    [SCHEDULE_UPGRADE] = {"upgrade"},
    [SCHEDULE_DOWNGRADE] = {"downgrade"},
    [SCHEDULE_RELEASE] = {"unlock", "unlock-item"},
    [SCHEDULE_RELEASE_SHARED] = {"ru", "su"},
    [SCHEDULE_RELEASE_EXCLUSIVE] = {"wu", "xu"},
};

static enum schedule_lock find_spelling(const char *word) {
    for (enum schedule_lock lock = SCHEDULE_TAKE_SHARED; lock < SCHEDULE_LOCKS; lock++) {
        for (const char *const *spelling = spellings[lock]; *spelling != NULL; spelling++) {
            if (**spelling == word[0] && strcmp(*spelling, word) == 0) { /* the first test saves most calls */
                return lock;
            }
        }
    }
    return SCHEDULE_NO_LOCK;
}

/* Whether a `-` or `_` joins two parts of a word, as in lock-S but not in xl_T1. */
static bool at_hyphen(const char *at, const char *end) {
    if (!schedule_one_of(*at, "-_") || end - at < 2 || !schedule_letter(at[1])) {
        return false;
    }
    bool precedes_txn = end - at > 2 && schedule_one_of(at[1], "tT") && schedule_digit(at[2]);
    return !precedes_txn;
}

enum schedule_lock schedule_take_lock_word(const char **from, const char *end) {
    char word[LOCK_WORD_MAX + 1] = "";
    size_t length = 0;
    const char *at = *from;
    for (; at < end && length < LOCK_WORD_MAX; at++) {
        if (schedule_letter(*at)) {
            word[length++] = schedule_to_lower(*at);
        } else if (length > 0 && at_hyphen(at, end)) {
            word[length++] = '-';
        } else {
            break;
        }
    }
    if (length <= 1 && word[0] != 'l' && word[0] != 'x') { /* a shortcut: no other spelling is so short */
        return SCHEDULE_NO_LOCK;
    }

    enum schedule_lock lock = find_spelling(word);
    if (lock != SCHEDULE_NO_LOCK) {
        *from = at;
    }
    return lock;
}

/* Whether the text has a lock step on a row, such as xl1(x), outside its comments. */
bool schedule_has_lock_words(const char *text, size_t size) {
    const char *end = text + size;
    bool in_comment = false;
    for (const char *at = text; at < end; at++) {
        if (*at == '#') {
            in_comment = true;
        } else if (*at == '\n' || *at == '\r') {
            in_comment = false;
        }
        if (in_comment || !schedule_begins_word(text, at)) {
            continue;
        }

        struct schedule_head head = schedule_read_head(at, end, SCHEDULE_TXN_UNKNOWN);
        const char *next = schedule_after_blanks(head.end, end);
        if (head.letter != SCHEDULE_LOCKING || next == end) {
            continue;
        }

        const char *after_row = schedule_after_blanks(schedule_after_name(next + 1, end), end);
        bool locks_table = schedule_one_of(*head.word, "lL") && after_row < end && *after_row == ','; /* l1(u,S) */
        bool locks_row = schedule_one_of(*next, "([") && !locks_table;
        if (head.in_brackets || locks_row) {
            return true;
        }
    }
    return false;
}

static bool names_row(const struct schedule *schedule, const struct schedule_step *step, uint32_t row) {
    for (uint32_t i = 0; i < step->row_count; i++) {
        if (schedule->row_list[step->first_row + i] == row) {
            return true;
        }
    }
    return false;
}

/* Warns if the first `ul` is its transaction's first step on its row, so that it cannot be an unlock. */
static void warn_of_first_ul(struct schedule_parser *parser, const struct schedule *schedule) {
    const struct schedule_step *end = schedule->steps + schedule->step_count;
    const struct schedule_step *ul = schedule->steps;
    while (ul < end && (ul->lock != SCHEDULE_TAKE_UPDATE || ul->row_count == 0)) {
        ul++;
    }
    if (ul == end) {
        return;
    }

    for (const struct schedule_step *step = schedule->steps; step < ul; step++) {
        if (step->txn == ul->txn && names_row(schedule, step, schedule->row_list[ul->first_row])) {
            return;
        }
    }
    schedule_warn(
        parser, SCHEDULE_WARN_UPDATE_LOCK, ul->line, ul->column,
        "%.*s was read as an unlock. It takes an update lock only if the schedule has an unlock such as u1(x).",
        (int)ul->length, ul->text);
}

/* Decides what u1(x), s1(x) and ul1(x) mean in a schedule with lock steps. s1(x) takes a shared lock, and u1(x)
 * unlocks. ul1(x) takes an update lock if the schedule unlocks with u. Otherwise ul1(x) is the unlock. */
static void resolve_spellings(struct schedule_parser *parser, struct schedule *schedule) {
    struct schedule_step *end = schedule->steps + schedule->step_count;
    bool unlocks_with_u = false;
    for (struct schedule_step *step = schedule->steps; step < end; step++) {
        bool has_flags = step->nowait || step->skip || step->weak_lock || step->holds_range;
        if (step->kind == SCHEDULE_UPDATE_LOCK && !has_flags) {
            step->lock = SCHEDULE_RELEASE;
            unlocks_with_u = true;
        } else if (step->kind == SCHEDULE_SHARE_LOCK && !has_flags) {
            step->lock = SCHEDULE_TAKE_SHARED;
        }
    }

    if (!unlocks_with_u) {
        warn_of_first_ul(parser, schedule);
    }
    for (struct schedule_step *step = schedule->steps; step < end; step++) {
        if (step->lock == SCHEDULE_TAKE_UPDATE && !unlocks_with_u) {
            step->lock = SCHEDULE_RELEASE;
        }
        if (step->lock != SCHEDULE_NO_LOCK) {
            step->kind = SCHEDULE_LOCK_STEP;
        }
    }
}

/* Returns false after a mistake. Otherwise sets *has_accesses. */
static bool survey_steps(struct schedule_parser *parser, const struct schedule *schedule, bool *has_accesses) {
    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        if (step->predicate != SCHEDULE_NONE) {
            schedule_mistake(parser->book, parser->source, step->line, step->column,
                             "%.*s has a predicate, but lock steps lock only rows", (int)step->length, step->text);
            return false;
        }
        if (step->lock == SCHEDULE_TAKE_UPDATE && !parser->is_judged) {
            schedule_warn(parser, SCHEDULE_WARN_UPDATE_LOCK, step->line, step->column,
                          "in `play', an update lock admits new shared locks. In some textbooks, and in `check', it "
                          "blocks them.");
        }
        *has_accesses |= step->lock == SCHEDULE_NO_LOCK && step->row_count > 0;
    }
    return true;
}

/* Moves the lock steps to schedule->locks. If the schedule has no reads or writes, a write takes the place of each
 * exclusive lock, and a read that of each shared lock. */
static void move_locks(struct schedule *schedule, bool has_accesses) {
    uint32_t *places = mem_new(schedule->step_count, sizeof *places); /* the new index of each step */
    uint32_t kept = 0;
    schedule->locks = mem_new(schedule->step_count, sizeof *schedule->locks);

    for (size_t i = 0; i < schedule->step_count; i++) {
        struct schedule_step step = schedule->steps[i];
        if (step.lock != SCHEDULE_NO_LOCK) {
            schedule->locks[schedule->lock_count++] = step;
            /* IS, IX and unlocks imply no access, and give MODE_NONE. */
            enum lock_mode mode = lock_direct(schedule_lock_modes[step.lock]);
            if (has_accesses || mode == MODE_NONE) {
                continue;
            }
            step.kind = mode == MODE_X ? SCHEDULE_WRITE : SCHEDULE_READ;
            step.lock = SCHEDULE_NO_LOCK;
        }

        places[i] = kept;
        if (step.target != SCHEDULE_NONE) { /* the step of its savepoint may have moved */
            step.target = places[step.target];
        }
        schedule->steps[kept++] = step;
    }

    schedule->step_count = kept;
    mem_free(places);
}

void schedule_separate_locks(struct schedule_parser *parser, struct schedule *schedule) {
    const struct schedule_step *first_lock_step = NULL;
    for (uint32_t i = 0; i < schedule->step_count; i++) {
        schedule->steps[i].number = i + 1;
        if (first_lock_step == NULL && schedule->steps[i].lock != SCHEDULE_NO_LOCK) {
            first_lock_step = &schedule->steps[i];
        }
    }
    if (first_lock_step == NULL) {
        return;
    }

    bool has_accesses = false;
    resolve_spellings(parser, schedule);
    if (!survey_steps(parser, schedule, &has_accesses)) {
        return;
    }
    schedule->has_lock_steps = true;
    schedule->has_only_locks = !has_accesses;
    if (!parser->is_judged) {
        return; /* a play runs the lock steps among the other steps */
    }

    if (!has_accesses) {
        schedule_warn(parser, SCHEDULE_WARN_ONLY_LOCKS, first_lock_step->line, first_lock_step->column,
                      "the schedule has no reads or writes, so each shared lock counts as a read, and each exclusive "
                      "lock as a write.");
    }
    move_locks(schedule, has_accesses);
}

const struct schedule_step *schedule_next_step(const struct schedule *schedule, struct schedule_cursor *cursor) {
    const struct schedule_step *step = cursor->step < schedule->step_count ? &schedule->steps[cursor->step] : NULL;
    if (cursor->lock < schedule->lock_count && (step == NULL || schedule->locks[cursor->lock].number <= step->number)) {
        return &schedule->locks[cursor->lock++];
    }
    if (step != NULL) {
        cursor->step++;
    }
    return step;
}
