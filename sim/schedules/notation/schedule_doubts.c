/* schedule_doubts.c - warnings about a schedule that is valid, but may not mean what its author intended. */
#include "sim/schedules/notation/schedule_parser.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { KEY_BYTES = 32 };

static void warn_of_no_rows(struct schedule_parser *parser, const struct schedule *schedule) {
    if (schedule->row_count > 0) {
        return;
    }

    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        if (step->predicate != SCHEDULE_NONE) {
            const char *name = schedule->predicates[step->predicate].name;
            schedule_warn(parser, SCHEDULE_WARN_NO_ROWS, step->line, step->column,
                          "the predicate %s matches no row, because the schedule names none. No steps can conflict. If "
                          "%s is a row, read it with r%" PRId64 "(%s). Otherwise list the rows with --init.",
                          name, name, schedule->txns[step->txn], name);
            return;
        }
    }
}

static void warn_of_parents(struct schedule_parser *parser, const struct schedule *schedule) {
    if (!schedule->has_tree) {
        return;
    }

    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        if (step->kind == SCHEDULE_LOCK_STEP) {
            continue;
        }
        for (uint32_t k = 0; k < step->row_count; k++) {
            const struct schedule_row *row = &schedule->rows[schedule->row_list[step->first_row + k]];
            if (row->has_children) {
                schedule_warn(parser, SCHEDULE_WARN_PARENT_ACCESS, step->line, step->column,
                              "in the precedence graph, %.*s accesses only %s itself, and not its children.",
                              (int)step->length, step->text, row->name);
            }
        }
    }
}

/* The steps of one transaction that name one row. */
struct doubt_span {
    size_t first, last;
    bool read_first;
};

/* Each entry of the row list is an access of a transaction to a row. Returns its span for each entry: the first and
 * the last step of that transaction on that row. */
static struct doubt_span *find_spans(const struct schedule *schedule, size_t entries) {
    struct names pairs = {0};
    uint32_t *numbers = mem_new(entries, sizeof *numbers);
    struct doubt_span *of_pair = mem_new(entries, sizeof *of_pair);
    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        for (uint32_t k = step->first_row; k < step->first_row + step->row_count; k++) {
            /* A table of names numbers the pairs of transaction and row. */
            char key[KEY_BYTES];
            int length = snprintf(key, sizeof key, "%" PRIu32 " %" PRIu32, step->txn, schedule->row_list[k]);
            size_t known = pairs.count;
            numbers[k] = names_add(&pairs, key, (size_t)length);
            bool is_new_pair = numbers[k] == known;
            if (is_new_pair) {
                bool reads = step->kind == SCHEDULE_READ || step->kind == SCHEDULE_UPDATE_LOCK ||
                             step->kind == SCHEDULE_SHARE_LOCK;
                of_pair[known] = (struct doubt_span){.first = i, .read_first = reads};
            }
            of_pair[numbers[k]].last = i;
        }
    }

    struct doubt_span *of_entry = mem_new(entries, sizeof *of_entry);
    for (size_t k = 0; k < entries; k++) {
        of_entry[k] = of_pair[numbers[k]];
    }

    names_free(&pairs);
    mem_free(numbers);
    mem_free(of_pair);
    return of_entry;
}

/* Warns of two likely mistakes. A u1(x) that is the transaction's last step on x may be meant as an unlock. A write of
 * -1 after a read of x may be a "$x-1" from which the shell has removed $x. */
static void warn_of_steps(struct schedule_parser *parser, const struct schedule *schedule) {
    bool is_from_shell = strcmp(parser->source, SCHEDULE_ARGUMENT) == 0;
    struct doubt_span *spans = NULL;
    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        bool has_flags = step->skip || step->nowait || step->weak_lock || step->holds_range;
        bool may_be_unlock = step->kind == SCHEDULE_UPDATE_LOCK && !has_flags;
        bool writes_negative = is_from_shell && step->value.form == SCHEDULE_CONSTANT && step->value.constant < 0;
        if (step->row_count != 1 || !(may_be_unlock || writes_negative)) {
            continue;
        }

        if (spans == NULL) {
            spans = find_spans(schedule, parser->row_list.count);
        }
        const struct doubt_span *span = &spans[step->first_row];
        const char *row = schedule->rows[schedule->row_list[step->first_row]].name;
        bool has_used_row = span->first < i;
        bool looks_like_textbook = has_used_row || schedule_upper(row[0]);
        if (may_be_unlock && span->last == i && looks_like_textbook) {
            schedule_warn(parser, SCHEDULE_WARN_UNLOCK, step->line, step->column,
                          "%.*s was read as SELECT ... FOR UPDATE. It means \"unlock\" only in a schedule that has "
                          "lock steps such as xl1(x).",
                          (int)step->length, step->text);
        } else if (writes_negative && span->read_first) {
            schedule_warn(parser, SCHEDULE_WARN_NEGATIVE, step->line, step->column,
                          "%.*s writes a constant. If you typed $%s%" PRId64
                          " in double quotes, the shell removed $%s. "
                          "Use single quotes.",
                          (int)step->length, step->text, row, step->value.constant, row);
        }
    }
    mem_free(spans);
}

/* Returns the length of `name` without its final digits. */
static size_t stem_length(const char *name) {
    size_t length = strlen(name);
    while (schedule_digit(name[length - 1])) {
        length--;
    }
    return length;
}

/* Warns if the schedule looks like a multiversion history, such as r1(x0) w1(x1): each Ti writes only names that end
 * in i, and two names have the same stem (here x). */
static void warn_of_versions(struct schedule_parser *parser, const struct schedule *schedule) {
    const struct schedule_step *first_write = NULL;
    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        if (step->kind == SCHEDULE_WRITE && step->row_count == 1) {
            const char *name = schedule->rows[schedule->row_list[step->first_row]].name;
            bool lacks_writer_number = strcmp(name + stem_length(name), parser->txns.items[step->txn]) != 0;
            if (lacks_writer_number) {
                return;
            }
            if (first_write == NULL) {
                first_write = step;
            }
        }
    }
    if (first_write == NULL || schedule->with_init) {
        return;
    }

    struct names stems = {0};
    for (size_t i = 0; i < schedule->row_count; i++) {
        const char *name = schedule->rows[i].name;
        /* Until a stem repeats, each row adds one, so the number of a stem is also the index of its row. */
        uint32_t first = names_add(&stems, name, stem_length(name));
        bool repeats_stem = first < i;
        if (repeats_stem) {
            schedule_warn(parser, SCHEDULE_WARN_VERSIONS, first_write->line, first_write->column,
                          "%s and %s were read as different rows. If they are versions of one row, remove the "
                          "numbers and use `ccsim play' with a multiversion algorithm such as si.",
                          schedule->rows[first].name, name);
            break;
        }
    }
    names_free(&stems);
}

static void record_unended(struct schedule_parser *parser, const struct schedule *previous) {
    for (size_t i = 0; i < previous->step_count; i++) {
        const struct schedule_step *step = &previous->steps[i];
        char key[KEY_BYTES];
        int length = snprintf(key, sizeof key, "%" PRId64, previous->txns[step->txn]);
        uint32_t txn = names_add(&parser->earlier_txns, key, (size_t)length);
        if (txn == parser->unended.count) {
            vector_push(&parser->unended, false);
        }
        parser->unended.items[txn] = step->kind != SCHEDULE_COMMIT && step->kind != SCHEDULE_ROLLBACK;
    }
}

/* Looks for a transaction that has not ended in the earlier lines and has further steps in `schedule`. */
static void warn_of_split(struct schedule_parser *parser, const struct schedule *schedule) {
    bool *running = mem_new(schedule->txn_count, sizeof *running);
    for (size_t i = 0; i < schedule->txn_count; i++) {
        uint32_t txn = names_find(&parser->earlier_txns, parser->txns.items[i], strlen(parser->txns.items[i]));
        running[i] = txn != NAMES_NONE && parser->unended.items[txn];
    }

    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        if (running[step->txn] && step->kind != SCHEDULE_BEGIN) {
            schedule_warn(parser, SCHEDULE_WARN_SPLIT, step->line, step->column,
                          "the lines were judged separately, although T%" PRId64 " continues here without having "
                          "ended. To join a line to the schedule above it, begin the line with a blank. To mark it as "
                          "a new schedule, give it a label such as `S2:'.",
                          schedule->txns[step->txn]);
        }
        running[step->txn] = false; /* only its first step here counts */
    }
    mem_free(running);
}

void schedule_raise_doubts(struct schedule_parser *parser, const struct schedule *schedule) {
    warn_of_no_rows(parser, schedule);
    warn_of_parents(parser, schedule);
    warn_of_steps(parser, schedule);
    if (!parser->is_script && !schedule->has_tree) {
        warn_of_versions(parser, schedule);
    }

    /* The remaining checks concern schedules in consecutive lines, which may be meant as one. Any other schedule
     * starts a new series. */
    if (!parser->adjoins_previous) {
        names_free(&parser->earlier_txns);
        parser->unended.count = 0;
        return;
    }

    const struct schedule *previous = &parser->book->schedules[parser->book->count - 1];
    if (parser->has_txn_prefix && schedule->txn_count == 1 && previous->txn_count == 1) {
        schedule_mistake(parser->book, parser->source, schedule->line, /*column=*/1,
                         "each line lists the steps of one transaction, so their order is unknown. Write the steps in "
                         "the order in which they run, all on one line or one on each line");
    }
    record_unended(parser, previous);
    warn_of_split(parser, schedule);
}
