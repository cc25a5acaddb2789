#include "sim/cli/schedule_input.h"

#include <inttypes.h>
#include <unistd.h>

#include "sim/core/base/text/terminal.h"
#include "sim/schedules/show/play.h"

bool schedule_input_is_written(const char *argument) {
    return access(argument, F_OK) != 0 && schedule_looks_like(argument);
}

bool schedule_input_read(FILE *stream, struct text *out) {
    char buffer[4096];
    size_t count = fread(buffer, 1, sizeof buffer, stream);
    while (count > 0) {
        text_add_bytes(out, buffer, count);
        count = fread(buffer, 1, sizeof buffer, stream);
    }
    return ferror(stream) == 0;
}

static void print_message(const struct schedule_mistake *message, const char *kind) {
    SCOPED_TEXT(line);
    text_add(&line, "%s:%" PRIu32 ":%" PRIu32 ": %s%s\n", message->source, message->line, message->column, kind,
             message->sentence);
    terminal_print_wrapped(stderr, text_string(&line), 2);
}

void schedule_input_report(const struct schedule_book *book) {
    fflush(stdout);
    for (size_t i = 0; i < book->mistake_count; i++) {
        print_message(&book->mistakes[i], "");
    }
    if (book->mistake_count == SCHEDULE_MISTAKES_MAX) {
        fprintf(stderr, "Only the first %d mistakes are shown.\n", SCHEDULE_MISTAKES_MAX);
    }
    if (book->mistake_count > 0) {
        return;
    }

    for (size_t i = 0; i < book->warnings.count; i++) {
        print_message(&book->warnings.items[i], "warning: ");
    }
}

json_t *schedule_input_warnings(const struct schedule_book *book) {
    json_t *list = json_array();
    for (size_t i = 0; i < book->warnings.count; i++) {
        const struct schedule_mistake *warning = &book->warnings.items[i];
        json_array_append_new(list, json_sprintf("line %" PRIu32 ": %s", warning->line, warning->sentence));
    }
    return list;
}

void schedule_input_add_steps(const struct schedule *schedule, size_t count_max, struct text *out) {
    struct schedule_cursor cursor = {0};
    size_t count = 0;
    const struct schedule_step *previous = NULL;
    for (const struct schedule_step *step = schedule_next_step(schedule, &cursor); step != NULL;
         step = schedule_next_step(schedule, &cursor)) {
        /* In a schedule of locks alone, the parser adds an access after a lock step, with the same number. */
        bool is_implied_by_lock =
            previous != NULL && previous->lock != SCHEDULE_NO_LOCK && previous->number == step->number;
        previous = step;
        if (is_implied_by_lock) {
            continue;
        }

        if (count < count_max) {
            if (count > 0) {
                text_add(out, " ");
            }
            text_add_bytes(out, step->text, step->length);
        }
        count++;
    }

    if (count > count_max) {
        text_add(out, " ... (%zu steps)", count);
    }
}

/* Says what the first step of each kind means. */
static void show_locks(const struct schedule *schedule) {
    static const char *const meanings[] = {[SCHEDULE_TAKE_SHARED] = "takes a shared lock",
                                           [SCHEDULE_TAKE_UPDATE] = "takes an update lock",
                                           [SCHEDULE_TAKE_EXCLUSIVE] = "takes an exclusive lock",
                                           [SCHEDULE_TAKE_IS] = "takes an intention-shared lock",
                                           [SCHEDULE_TAKE_IX] = "takes an intention-exclusive lock",
                                           [SCHEDULE_TAKE_SIX] = "takes a shared and intention-exclusive lock",
                                           [SCHEDULE_UPGRADE] = "upgrades to an exclusive lock",
                                           [SCHEDULE_DOWNGRADE] = "downgrades to a shared lock",
                                           [SCHEDULE_RELEASE] = "unlocks",
                                           [SCHEDULE_RELEASE_SHARED] = "releases a shared lock",
                                           [SCHEDULE_RELEASE_EXCLUSIVE] = "releases an exclusive lock"};

    bool is_shown[SCHEDULE_LOCKS] = {false};
    struct schedule_cursor cursor = {0};
    for (const struct schedule_step *step = schedule_next_step(schedule, &cursor); step != NULL;
         step = schedule_next_step(schedule, &cursor)) {
        if (step->lock != SCHEDULE_NO_LOCK && !is_shown[step->lock]) {
            printf("# %.*s %s\n", (int)step->length, step->text, meanings[step->lock]);
        }
        is_shown[step->lock] = true;
    }
}

static void show_timestamps(const struct schedule *schedule) {
    if (schedule->timestamps == NULL || schedule->txn_count == 0) {
        return;
    }

    printf("ts");
    for (size_t i = 0; i < schedule->txn_count; i++) {
        printf(" T%" PRId64 "=%" PRId64, schedule->txns[i], schedule->timestamps[i]);
    }
    putchar('\n');
}

static void show_names(const struct schedule *schedule) {
    printf("# rows:%s", schedule->row_count == 0 ? " none" : "");
    for (size_t i = 0; i < schedule->row_count; i++) {
        printf(" %s", schedule->rows[i].name);
    }
    putchar('\n');
    for (size_t i = 0; i < schedule->predicate_count; i++) {
        printf("# predicate %s: %s\n", schedule->predicates[i].name,
               schedule->predicates[i].declared ? "declared" : "not declared, matches every row");
    }
}

static void show_tables(const struct schedule *schedule) {
    /* Table 0 is the unnamed table. */
    for (size_t table = 1; table < schedule->table_count; table++) {
        printf("# table %s:", schedule->tables[table]);
        for (size_t i = 0; i < schedule->row_count; i++) {
            if (schedule->rows[i].table == table) {
                printf(" %s", schedule->rows[i].name);
            }
        }
        for (size_t i = 0; i < schedule->predicate_count; i++) {
            if (schedule->predicates[i].table == table) {
                printf(" %s", schedule->predicates[i].name);
            }
        }
        putchar('\n');
    }

    if (schedule->has_value_index) {
        puts("# index v");
    }
}

static void explain_first_update_lock(const struct schedule *schedule) {
    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        if (step->kind == SCHEDULE_UPDATE_LOCK) {
            printf("# %.*s means SELECT ... FOR UPDATE, not unlock\n", (int)step->length, step->text);
            return;
        }
    }
}

void schedule_input_show(const struct schedule_book *book) {
    for (size_t i = 0; i < book->count; i++) {
        const struct schedule *schedule = &book->schedules[i];
        if (i > 0) {
            putchar('\n');
        }
        printf("# schedule %zu, from line %" PRIu32 "\n", i + 1, schedule->line);
        show_names(schedule);
        show_tables(schedule);
        show_locks(schedule);
        show_timestamps(schedule);
        explain_first_update_lock(schedule);

        SCOPED_TEXT(sites);
        play_add_sites(schedule, "# ", &sites);
        fputs(text_string(&sites), stdout);

        SCOPED_TEXT(steps);
        schedule_input_add_steps(schedule, SIZE_MAX, &steps);
        text_add(&steps, "\n");
        terminal_print_wrapped(stdout, text_string(&steps), 2);
    }
}
