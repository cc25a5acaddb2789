/* runner_notes.c - collects the notes of an experiment (note.h), and chooses those that the terminal shows. */
#include <string.h>

#include "sim/core/base/text/terminal.h"
#include "sim/experiments/run/runner_private.h"
#include "sim/experiments/table/summary_table.h"

enum { INDENT = 2 };

/* ---- Collecting ---- */

void runner_keep_remark(struct runner *runner, size_t job, const struct outcome_section *sentence) {
    struct runner_point *point = &runner->points[runner_point_of(runner, job)];
    bool is_first = point->remark.length == 0 || job < point->remark_job;
    if (sentence->length > 0 && is_first) {
        text_clear(&point->remark);
        text_add_bytes(&point->remark, sentence->bytes, sentence->length);
        point->remark_job = job;
    }
}

/* Points with the same remark share a note. */
static struct note *note_of_remark(struct notes *notes, const char *remark) {
    static const char label[] = "note: "; /* the journal stores a remark with its label */
    if (strncmp(remark, label, strlen(label)) == 0) {
        remark += strlen(label);
    }
    for (size_t i = 0; i < notes->count; i++) {
        if (strcmp(text_string(&notes->items[i].sentence), remark) == 0) {
            return &notes->items[i];
        }
    }

    struct note *note = notes_add(notes, NOTE_KIND_RUN, NOTE_INFO, /*points=*/NULL);
    text_add(&note->sentence, "%s", remark);
    return note;
}

static void collect_remarks(struct runner *runner) {
    size_t first = runner->notes.count;
    size_t points = runner->facts->points;
    for (size_t i = 0; i < points; i++) {
        const struct text *remark = &runner->points[i].remark;
        if (remark->length > 0) {
            note_points_add(&note_of_remark(&runner->notes, remark->bytes)->points, i);
        }
    }

    for (size_t i = first; i < runner->notes.count; i++) {
        struct note *note = &runner->notes.items[i];
        if (note->points.count < points) {
            text_add(&note->sentence, " This concerns %zu of %zu points, first at", note->points.count, points);
            experiment_tell(runner->experiment, note->points.items[0], &note->sentence);
            text_add(&note->sentence, ".");
        }
    }
}

void runner_collect_notes(struct runner *runner) {
    SCOPED_TEXT(failed_test);
    bool has_simulated_numbers = !runner_is_measuring(runner) || runner->request->server->facts.no_prediction == NULL;
    if (has_simulated_numbers && advice_add_failed_test(runner->facts, &failed_test)) {
        notes_add_lines(&runner->notes, NOTE_KIND_CALIBRATION, NOTE_WARNING, failed_test.bytes);
    }

    advice_add_notes(&runner->results.advice, runner->experiment, &runner->notes);
    if (runner_is_measuring(runner)) {
        notes_add_lines(&runner->notes, NOTE_KIND_MEASUREMENT, NOTE_INFO, runner->request->server->facts.notes);
        runner_add_warnings(runner, &runner->notes);
    } else {
        collect_remarks(runner);
    }
}

/* ---- Printing ---- */

/* Whether the reader sees the note in the table. */
static bool is_footnote(const struct runner *runner, const struct note *note) {
    return note->severity == NOTE_MARKED && runner_is_brief(runner);
}

void runner_add_remedies(const struct runner *runner, struct text *out) {
    SCOPED_TEXT(lines);
    for (size_t i = 0; i < runner->notes.count; i++) {
        const struct note *note = &runner->notes.items[i];
        const char *footnote = text_string(&note->footnote);
        bool is_new = footnote[0] != '\0' && strstr(text_string(&lines), footnote) == NULL;
        if (is_footnote(runner, note) && is_new) {
            text_add(&lines, "%s\n", footnote);
        }
    }
    terminal_add_wrapped(out, text_string(&lines), INDENT, summary_width());
}

static void print_note(const struct note *note) {
    SCOPED_TEXT(line);
    text_add(&line, "ccsim: %s: %s\n", note_label(note), text_string(&note->sentence));
    terminal_print_wrapped(stderr, line.bytes, INDENT);
}

/* The other kinds are printed when they arise, or above the table. */
void runner_print_advice(const struct runner *runner) {
    for (size_t i = 0; i < runner->notes.count; i++) {
        const struct note *note = &runner->notes.items[i];
        bool repeats_table = is_footnote(runner, note) || note_is(note, NOTE_KIND_LONG_TAIL);
        if (note_is_advice(note) && !repeats_table) {
            print_note(note);
        }
    }
}

void runner_print_warnings(const struct runner *runner) {
    struct notes notes = {0};
    runner_add_warnings(runner, &notes);
    for (size_t i = 0; i < notes.count; i++) {
        print_note(&notes.items[i]);
    }
    notes_free(&notes);
}
