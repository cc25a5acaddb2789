/* lab_measured.c - the runs of an experiment that a real server measures.
 *
 * A measurement cannot be repeated, so it is never looked up. A worker's answer has a head and the
 * run's warnings before the usual outcome. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/text/terminal.h"
#include "sim/experiments/run/lab_private.h"

struct lab_answer_head {
    bool is_lost;
    enum lab_outage outage;
    double driver_cpu_share;
    struct disturbances disturbances;
    size_t warnings_length;
    char settings[LAB_SETTINGS_SIZE];
    char protocol[LAB_SENTENCE_SIZE];
};

/* ---- The order of a comparison ---- */

struct lab_turn {
    size_t rank, job;
};

static int by_rank(const void *left, const void *right) {
    size_t a = ((const struct lab_turn *)left)->rank, b = ((const struct lab_turn *)right)->rank;
    if (a == b) {
        return 0;
    }
    return a < b ? -1 : 1;
}

void lab_alternate(struct lab *lab) {
    size_t points = lab->facts->points;
    size_t *jobs = lab->todo.items + lab->round.first;
    struct lab_turn *turns = mem_new(lab->round.count, sizeof *turns);

    /* The runs with the same baseline stay together. Every second replication has its points in reverse. */
    for (size_t i = 0; i < lab->round.count; i++) {
        size_t point = lab_point_of(lab, jobs[i]);
        size_t replication = jobs[i] / points;
        size_t place = replication % 2 == 0 ? point : points - 1 - point;
        size_t base;
        experiment_compared_to(lab->experiment, point, &base);
        turns[i] = (struct lab_turn){base * lab->jobs + replication * points + place, jobs[i]};
    }

    qsort(turns, lab->round.count, sizeof *turns, by_rank);
    for (size_t i = 0; i < lab->round.count; i++) {
        jobs[i] = turns[i].job;
    }
    mem_free(turns);
}

/* ---- A run and its remarks ---- */

void lab_measure(struct lab *lab, size_t job, const struct point *point, struct run_result *result,
                 struct text *answer) {
    const struct lab_server *server = lab->request->server;

    /* Points that share their tables must not insert the same keys. The point's number would change with --only. */
    struct run_spec spec = point->spec;
    if (server->facts.has_existing_tables) {
        spec.seed = text_digest(text_digest(spec.seed, point->algorithm), text_string(&point->columns));
    }

    struct lab_remarks remarks = {.observe = lab_observe_interval};
    struct lab_intervals intervals = {.lab = lab, .job = job, .point = point, .remarks = &remarks};
    remarks.observer = &intervals;
    bool is_second = server->second_context != NULL && strcmp(point->algorithm, EXPERIMENT_SECOND_SERVER) == 0;
    server->measure(is_second ? server->second_context : server->context, &spec, result, &remarks);

    struct lab_answer_head head = {.is_lost = remarks.is_lost,
                                   .outage = remarks.outage,
                                   .driver_cpu_share = remarks.driver_cpu_share,
                                   .disturbances = remarks.disturbances,
                                   .warnings_length = remarks.warnings.length};
    memcpy(head.protocol, remarks.protocol, sizeof head.protocol);
    memcpy(head.settings, remarks.settings, sizeof head.settings);
    text_add_bytes(answer, (const char *)&head, sizeof head);
    text_add_bytes(answer, text_string(&remarks.warnings), remarks.warnings.length);
    text_free(&remarks.warnings);
}

static void count_warning(struct lab *lab, size_t point, const char *sentence, size_t length, bool is_note) {
    for (size_t i = 0; i < lab->measured.warnings.count; i++) {
        struct lab_warning *known = &lab->measured.warnings.items[i];
        if (known->sentence.length == length && memcmp(known->sentence.bytes, sentence, length) == 0) {
            known->runs++;
            return;
        }
    }
    struct lab_warning warning = {.runs = 1, .first_point = point, .is_note = is_note};
    text_add_bytes(&warning.sentence, sentence, length);
    vector_push(&lab->measured.warnings, warning);
}

/* Keeps each different line once. */
static void collect_settings(struct text *known, const char *lines) {
    while (*lines != '\0') {
        size_t length = strcspn(lines, "\n");
        const char *same = text_string(known);
        while (*same != '\0' && strncmp(same, lines, length + 1) != 0) {
            same = strchr(same, '\n') + 1;
        }
        if (*same == '\0') {
            text_add(known, "%.*s\n", (int)length, lines);
        }
        lines += length + strspn(lines + length, "\n");
    }
}

size_t lab_take_remarks(struct lab *lab, size_t job, const char *answer, bool *is_lost) {
    struct lab_answer_head head;
    memcpy(&head, answer, sizeof head);
    *is_lost = head.is_lost;
    lab->measured.outage = head.outage;
    if (head.driver_cpu_share > lab->measured.driver_cpu_share) {
        lab->measured.driver_cpu_share = head.driver_cpu_share;
    }
    collect_settings(&lab->measured.settings, head.settings);

    const char *end = answer + sizeof head + head.warnings_length;
    for (const char *line = answer + sizeof head, *next; line < end; line = next + 1) {
        next = memchr(line, '\n', (size_t)(end - line));
        count_warning(lab, lab_point_of(lab, job), line, (size_t)(next - line), false);
    }

    if (head.protocol[0] != '\0') {
        count_warning(lab, lab_point_of(lab, job), head.protocol, strlen(head.protocol), true);
    }
    for (enum disturbance kind = 0; kind < DISTURBANCE_KINDS; kind++) {
        const char *sentence = disturbance_sentence(kind);
        if (head.disturbances.has[kind]) {
            count_warning(lab, lab_point_of(lab, job), sentence, strlen(sentence), kind == DISTURBANCE_DRIVER);
        }
    }
    return (size_t)(end - answer);
}

void lab_add_warnings(const struct lab *lab, bool is_labelled, struct text *out) {
    for (size_t i = 0; i < lab->measured.warnings.count; i++) {
        const struct lab_warning *warning = &lab->measured.warnings.items[i];
        if (is_labelled) {
            text_add(out, "ccsim: %s: ", warning->is_note ? "note" : "warning");
        }
        text_add(out, "%s", text_string(&warning->sentence));
        if (warning->runs < lab->computed) {
            text_add(out, " This concerns %zu of %zu runs, first at", warning->runs, lab->computed);
            experiment_tell(lab->experiment, warning->first_point, out);
            text_add(out, ".");
        }
        text_add(out, "\n");
    }

    for (const char *line = text_string(&lab->measured.stops); *line != '\0'; line = strchr(line, '\n') + 1) {
        text_add(out, "%s%.*s\n", is_labelled ? "ccsim: warning: " : "", (int)strcspn(line, "\n"), line);
    }
}

struct manifest_measured lab_measured_facts(const struct lab *lab, struct text *notes) {
    struct manifest_measured facts = lab->request->server->facts;
    text_add(notes, "%s", facts.notes);
    lab_add_warnings(lab, false, notes);
    facts.notes = text_string(notes);
    facts.settings = text_string(&lab->measured.settings);
    facts.driver_cpu_share = lab->measured.driver_cpu_share;
    return facts;
}

void lab_print_warnings(const struct lab *lab) {
    SCOPED_TEXT(lines);
    lab_add_warnings(lab, true, &lines);
    terminal_print_wrapped(stderr, text_string(&lines), 2);
}

void lab_free_remarks(struct lab *lab) {
    for (size_t i = 0; i < lab->measured.warnings.count; i++) {
        text_free(&lab->measured.warnings.items[i].sentence);
    }
    vector_free(&lab->measured.warnings);
    text_free(&lab->measured.settings);
    text_free(&lab->measured.stops);
}
