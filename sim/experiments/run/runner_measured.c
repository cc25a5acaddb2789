/* runner_measured.c - the runs of an experiment that a real server measures.
 *
 * A measurement cannot be repeated, so it is never looked up. A worker's answer has a head and the
 * run's warnings before the usual outcome. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/experiments/run/runner_private.h"

struct runner_answer_head {
    bool is_lost;
    enum runner_outage outage;
    double driver_cpu_share;
    struct disturbances disturbances;
    size_t warnings_length;
    char settings[RUNNER_SETTINGS_SIZE];
    char protocol[RUNNER_SENTENCE_SIZE];
};

/* ---- The order of a comparison ---- */

struct ranked_job {
    size_t rank, job;
};

static int by_rank(const void *left, const void *right) {
    size_t a = ((const struct ranked_job *)left)->rank;
    size_t b = ((const struct ranked_job *)right)->rank;
    if (a == b) {
        return 0;
    }
    return a < b ? -1 : 1;
}

/* Orders the round's jobs as A B B A, so that a drift of the server favours neither version. */
void runner_alternate(struct runner *runner) {
    size_t points = runner->facts->points;
    size_t *jobs = runner->todo.items + runner->round.first;
    struct ranked_job *order = mem_new(runner->round.count, sizeof *order);

    /* The runs with the same baseline stay together. Every second replication has its points in reverse. */
    for (size_t i = 0; i < runner->round.count; i++) {
        size_t point = runner_point_of(runner, jobs[i]);
        size_t replication = jobs[i] / points;
        size_t turn = replication % 2 == 0 ? point : points - 1 - point;
        size_t base;
        experiment_compared_to(runner->experiment, point, &base);

        /* The rank orders by baseline, then by replication, then by turn. */
        order[i] = (struct ranked_job){.rank = base * runner->jobs + replication * points + turn, .job = jobs[i]};
    }

    qsort(order, runner->round.count, sizeof *order, by_rank);
    for (size_t i = 0; i < runner->round.count; i++) {
        jobs[i] = order[i].job;
    }
    mem_free(order);
}

/* ---- A run and its remarks ---- */

void runner_measure(struct runner *runner, size_t job, const struct point *point, struct run_result *result,
                    struct text *answer) {
    const struct runner_server *server = runner->request->server;

    /* Points that share their tables must not insert the same keys, so each gets its own seed. The seed comes from
     * the point's settings, because its number would change with --only. */
    struct run_spec spec = point->spec;
    if (server->facts.has_existing_tables) {
        spec.seed = text_digest(text_digest(spec.seed, point->algorithm), text_string(&point->columns));
    }

    struct runner_remarks remarks = {.observe = runner_observe_interval};
    struct runner_intervals intervals = {.runner = runner, .job = job, .point = point, .remarks = &remarks};
    remarks.observer = &intervals;
    bool is_second = server->second_context != NULL && strcmp(point->algorithm, EXPERIMENT_SECOND_SERVER) == 0;
    server->measure(is_second ? server->second_context : server->context, &spec, result, &remarks);

    struct runner_answer_head head = {.is_lost = remarks.is_lost,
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

static void count_note(struct runner *runner, size_t point, enum note_severity severity, const char *sentence) {
    struct note *note = notes_put(&runner->measured.notes, NOTE_KIND_MEASUREMENT, severity, sentence);
    note->runs++;
    note_points_add(&note->points, point);
}

static bool has_line(const struct text *lines, const char *wanted, size_t length_with_newline) {
    for (const char *line = text_string(lines); *line != '\0'; line = strchr(line, '\n') + 1) {
        if (strncmp(line, wanted, length_with_newline) == 0) {
            return true;
        }
    }
    return false;
}

/* Keeps each different line once. */
static void collect_settings(struct text *known, const char *lines) {
    while (*lines != '\0') {
        size_t length = strcspn(lines, "\n");
        if (!has_line(known, lines, length + 1)) {
            text_add(known, "%.*s\n", (int)length, lines);
        }
        lines += length + strspn(lines + length, "\n");
    }
}

/* Records the head and the warnings at the start of a worker's answer. Returns their length in bytes. */
size_t runner_take_remarks(struct runner *runner, size_t job, const char *answer, bool *is_lost) {
    struct runner_answer_head head;
    memcpy(&head, answer, sizeof head);
    *is_lost = head.is_lost;
    runner->measured.outage = head.outage;
    if (head.driver_cpu_share > runner->measured.driver_cpu_share) {
        runner->measured.driver_cpu_share = head.driver_cpu_share;
    }
    collect_settings(&runner->measured.settings, head.settings);

    size_t point = runner_point_of(runner, job);
    const char *line = answer + sizeof head;
    const char *end = line + head.warnings_length;
    while (line < end) {
        const char *newline = memchr(line, '\n', (size_t)(end - line));
        SCOPED_TEXT(sentence);
        text_add_bytes(&sentence, line, (size_t)(newline - line));
        count_note(runner, point, NOTE_WARNING, text_string(&sentence));
        line = newline + 1;
    }

    /* head.protocol is a sentence about the use of prepared statements, or is empty. */
    bool has_note_on_prepared = head.protocol[0] != '\0';
    if (has_note_on_prepared) {
        count_note(runner, point, NOTE_INFO, head.protocol);
    }
    for (enum disturbance kind = 0; kind < DISTURBANCE_KINDS; kind++) {
        if (head.disturbances.has[kind]) {
            count_note(runner, point, kind == DISTURBANCE_DRIVER ? NOTE_INFO : NOTE_WARNING,
                       disturbance_sentence(kind));
        }
    }
    return (size_t)(end - answer);
}

void runner_add_warnings(const struct runner *runner, struct notes *notes) {
    for (size_t i = 0; i < runner->measured.notes.count; i++) {
        const struct note *warning = &runner->measured.notes.items[i];
        struct text *out = &notes_add(notes, warning->kind, warning->severity, &warning->points)->sentence;
        text_add(out, "%s", text_string(&warning->sentence));
        if (warning->runs < runner->computed) {
            text_add(out, " This concerns %zu of %zu runs, first at", warning->runs, runner->computed);
            experiment_tell(runner->experiment, warning->points.items[0], out);
            text_add(out, ".");
        }
    }

    /* Each run that stopped early has a line too. */
    notes_add_lines(notes, NOTE_KIND_MEASUREMENT, NOTE_WARNING, text_string(&runner->measured.stops));
}

struct manifest_measured runner_measured_facts(const struct runner *runner, struct text *notes) {
    struct manifest_measured facts = runner->request->server->facts;
    text_add(notes, "%s", facts.notes);
    struct notes warnings = {0};
    runner_add_warnings(runner, &warnings);
    for (size_t i = 0; i < warnings.count; i++) {
        text_add(notes, "%s\n", text_string(&warnings.items[i].sentence));
    }
    notes_free(&warnings);

    facts.notes = text_string(notes);
    facts.settings = text_string(&runner->measured.settings);
    facts.driver_cpu_share = runner->measured.driver_cpu_share;
    return facts;
}

void runner_free_remarks(struct runner *runner) {
    notes_free(&runner->measured.notes);
    text_free(&runner->measured.settings);
    text_free(&runner->measured.stops);
}
