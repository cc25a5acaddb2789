/* exercise_sheet_read.c - finds the exercises of a saved sheet. Without its markup, an exercise is a line that begins
 * with "Exercise NUMBER (LABEL)", and the following lines that hold only steps. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/schedules/homework/exercise_sheet.h"

/* Copies one line without tags, LaTeX's commands and the signs of markup. Returns the start of the next line. */
static const char *take_plain_line(const char *at, struct text *line) {
    text_clear(line);
    for (; *at != '\0' && *at != '\n'; at++) {
        size_t tag = strcspn(at, ">\n");
        bool is_indentation = line->length == 0 && (*at == ' ' || *at == '\t');
        if (*at == '<' && at[tag] == '>') {
            at += tag;
        } else if (*at == '\\') {
            at += strspn(at + 1, "abcdefghijklmnopqrstuvwxyz");
        } else if (strchr("${}_*`#\r", *at) == NULL && !is_indentation) {
            text_add_bytes(line, at, 1);
        }
    }
    return *at == '\n' ? at + 1 : at;
}

/* Reads "Exercise NUMBER (LABEL)". An unknown label leaves the kind ASK_KINDS, which check_last reports. */
static bool read_heading(const char *line, struct exercise *exercise) {
    static const char word[] = "Exercise ";
    if (strncmp(line, word, strlen(word)) != 0) {
        return false;
    }
    char *rest;
    long number = strtol(line + strlen(word), &rest, 10);
    if (number < 1 || number > EXERCISE_COUNT_MAX || strncmp(rest, " (", 2) != 0) {
        return false;
    }

    *exercise = (struct exercise){.kind = ASK_KINDS, .number = (int)number};
    const char *label = rest + strlen(" (");
    for (int kind = 0; kind < ASK_KINDS; kind++) {
        size_t length = strlen(exercise_questions[kind].label);
        if (strncmp(label, exercise_questions[kind].label, length) == 0 && label[length] == ')') {
            exercise->kind = (enum exercise_kind)kind;
        }
    }
    return true;
}

/* Returns NULL, or what is wrong. A line that does not begin with a step is prose. */
static const char *read_steps(const char *line, struct exercise *exercise) {
    struct exercise_step step;
    if (exercise_read_step(line, &step) == 0) {
        return NULL;
    }

    for (const char *at = line; *at != '\0'; at += strspn(at, " \t,;")) {
        size_t length = exercise_read_step(at, &step);
        if (length == 0) {
            return "has a word that is no step of T1 to T6";
        }
        if (exercise->count == EXERCISE_STEPS_MAX || exercise_find_step(exercise, step) >= 0) {
            return "repeats a step, or has too many";
        }
        exercise->steps[exercise->count++] = step;
        at += length;
    }
    return NULL;
}

static bool allows_action(const struct exercise *exercise, int action) {
    if (action == ACT_COMMIT) {
        return exercise_questions[exercise->kind].has_commits;
    }
    if (exercise->kind == ASK_INTENTION) {
        return action >= ACT_S;
    }
    if (exercise->kind == ASK_TWO_PHASE) {
        return action <= ACT_UNLOCK;
    }
    if (exercise_has_requests(exercise)) {
        return action == ACT_S || action == ACT_X;
    }
    return action == ACT_READ || action == ACT_WRITE;
}

/* No transaction may read its own write. For write skew, each item may also be written only once. */
static bool follows_forbidden_write(const struct exercise *exercise, int index) {
    struct exercise_step step = exercise->steps[index];
    for (int i = 0; i < index; i++) {
        struct exercise_step earlier = exercise->steps[i];
        if (earlier.action != ACT_WRITE || earlier.item != step.item) {
            continue;
        }
        if (step.action == ACT_READ && step.txn == earlier.txn) {
            return true;
        }
        if (step.action == ACT_WRITE && exercise->kind == ASK_WRITE_SKEW) {
            return true;
        }
    }
    return false;
}

/* Whether the steps have the form that the conventions assume. An edited sheet may have any steps. */
static bool suits_question(const struct exercise *exercise) {
    bool has_commits = exercise_questions[exercise->kind].has_commits;
    for (int i = 0; i < exercise->count; i++) {
        struct exercise_step step = exercise->steps[i];
        int commit = exercise_find_step(exercise, (struct exercise_step){.action = ACT_COMMIT, .txn = step.txn});
        bool lacks_later_commit = has_commits && commit < i;
        if (lacks_later_commit || !allows_action(exercise, step.action) || follows_forbidden_write(exercise, i)) {
            return false;
        }
    }
    return exercise_is_fit(exercise);
}

/* Returns what is wrong with the sheet's last exercise, or NULL. */
static const char *check_last(const struct exercise_sheet *sheet) {
    const struct exercise *exercise = &sheet->items[sheet->count - 1];
    for (size_t i = 0; i + 1 < sheet->count; i++) {
        if (sheet->items[i].number == exercise->number) {
            return "has the number of an earlier exercise";
        }
    }

    if (exercise->kind == ASK_KINDS) {
        return "has an unknown label in brackets";
    }
    if (exercise->count == 0) {
        return "has no schedule";
    }
    if (!suits_question(exercise)) {
        return "has a schedule that the conventions of its question do not cover";
    }
    return NULL;
}

bool exercise_sheet_read(struct exercise_sheet *sheet, const char *source, const char *text, struct text *error) {
    SCOPED_TEXT(line);
    const char *problem = NULL;
    int heading_line = 1;
    for (int line_number = 1; *text != '\0' && problem == NULL; line_number++) {
        text = take_plain_line(text, &line);
        struct exercise next;
        /* A heading ends the previous exercise, which can then be checked. */
        if (read_heading(text_string(&line), &next)) {
            if (sheet->count > 0) {
                problem = check_last(sheet);
            }
            if (problem == NULL) {
                vector_push(sheet, next);
                heading_line = line_number;
            }
        } else if (sheet->count > 0) {
            problem = read_steps(text_string(&line), &sheet->items[sheet->count - 1]);
        }
    }

    if (sheet->count == 0) {
        text_add(error, "%s:1: found no exercise. --mark takes the sheet, such as exercises.html, and then the answers",
                 source);
        return false;
    }
    if (problem == NULL) {
        problem = check_last(sheet);
    }
    if (problem != NULL) {
        text_add(error, "%s:%d: exercise %d %s", source, heading_line, sheet->items[sheet->count - 1].number, problem);
    }
    return error->length == 0;
}
