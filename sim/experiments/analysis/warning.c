#include "sim/experiments/analysis/warning.h"

#include <string.h>

#include "sim/experiments/stats/load_change.h"
#include "sim/experiments/sweep/sweep.h"

static size_t count_slots(void) { return MARK_KINDS + warning_run_count + warning_model_count; }

static const struct warning_rule *rule_at(size_t slot) {
    size_t number = slot - MARK_KINDS;
    if (number < warning_run_count) {
        return &warning_run_rules[number];
    }
    return &warning_model_rules[number - warning_run_count];
}

/* Counts the point. If it is the worst so far, returns the warning without its words. Otherwise returns NULL. */
static struct warning *count_point(struct warnings *warnings, size_t slot, size_t point, double size) {
    if (warnings->items == NULL) {
        warnings->items = mem_new(count_slots(), sizeof *warnings->items);
    }

    /* Pilots end in any order, so a tie goes to the first point. */
    struct warning *warning = &warnings->items[slot];
    bool wins_tie = size == warning->size && point < warning->point;
    bool is_worst = warning->points.count == 0 || size > warning->size || wins_tie;
    note_points_add(&warning->points, point);
    if (!is_worst) {
        return NULL;
    }

    warning->point = point;
    warning->size = size;
    text_clear(&warning->fact);
    text_clear(&warning->words);
    text_clear(&warning->footnote);
    return warning;
}

static void count_rule(struct warnings *warnings, size_t slot, const struct warning_point *point, double size) {
    struct warning *warning = count_point(warnings, slot, point->number, size);
    if (warning == NULL) {
        return;
    }

    const struct warning_rule *rule = rule_at(slot);
    warning->kind = rule->kind;
    warning->severity = rule->severity;
    warning->asks_for_longer_runs = rule->asks_for_longer_runs;
    text_add(&warning->fact, "%s", rule->fact != NULL ? rule->fact : "");
    text_add(&warning->words, "%s", rule->words != NULL ? rule->words : "");
    if (rule->explain != NULL) {
        rule->explain(point, warning);
    }
}

static void apply_rules(struct warnings *warnings, size_t first, size_t count, const struct warning_point *point) {
    for (size_t slot = first; slot < first + count; slot++) {
        double size = rule_at(slot)->test != NULL ? rule_at(slot)->test(point) : 0;
        if (size > 0) {
            count_rule(warnings, slot, point, size);
        }
    }
}

static void count_marks(struct warnings *warnings, const struct warning_point *point) {
    /* The table of recoveries reports a collapse after a stall or a spike. The run's mean growth would contradict it. */
    enum load_change_kind change = load_change_of(&point->spec->system).kind;
    bool has_recovery = point->facts->is_over_time && (change == LOAD_STALL || change == LOAD_SPIKE);

    const struct mark *mark = point->mark;
    for (enum mark_kind kind = mark->kind; kind < MARK_KINDS; kind++) {
        if (!mark_names(mark, kind) || (kind == MARK_OVERLOAD && has_recovery)) {
            continue;
        }
        struct warning *warning = count_point(warnings, kind, point->number, kind == mark->kind ? mark->severity : 0);
        if (warning != NULL) {
            warning_explain_mark(point, kind, warning);
        }
    }
}

void warnings_look_at_model(struct warnings *warnings, const struct warning_point *point) {
    apply_rules(warnings, MARK_KINDS + warning_run_count, warning_model_count, point);
}

void warnings_look(struct warnings *warnings, const struct experiment *experiment, struct cells_row means,
                   const struct mark *mark, const struct rows_batches *batches) {
    struct point settings;
    experiment_point(experiment, mark->point, &settings);
    struct warning_point point = {.experiment = experiment,
                                  .facts = experiment_facts(experiment),
                                  .number = mark->point,
                                  .spec = &settings.spec,
                                  .read = cells_read_value,
                                  .means = &means,
                                  .mark = mark,
                                  .batches = batches};

    count_marks(warnings, &point);
    apply_rules(warnings, MARK_KINDS, warning_run_count, &point);
    if (!point.facts->is_on_server) {
        warnings_look_at_model(warnings, &point);
    }
    point_free(&settings);
}

void warnings_note_pilot(struct warnings *warnings, size_t point, double seconds) {
    count_rule(warnings, (size_t)MARK_KINDS + WARNING_UNSETTLED, &(struct warning_point){.number = point}, seconds);
}

static void add_note(const struct warning *warning, const struct experiment *experiment, struct notes *notes) {
    struct note *note = notes_add(notes, warning->kind, warning->severity, &warning->points);
    size_t points = experiment_facts(experiment)->points;
    size_t count = warning->points.count;
    if (warning->fact.length > 0) {
        text_add(&note->sentence, "%s at %zu of %zu point%s", warning->fact.bytes, count, points, text_plural(points));
    }
    if (warning->fact.length > 0 && points > 1) {
        SCOPED_TEXT(place);
        experiment_tell(experiment, warning->point, &place);
        text_add(&note->sentence, " (%s%s)", count > 1 ? "worst: " : "", text_trim(place.bytes));
    }
    text_add(&note->sentence, "%s", text_string(&warning->words));
}

/* Whether the remedy is a longer run. */
static bool is_due_to_length(const struct warnings *warnings, const struct warning *warning) {
    size_t slot = (size_t)(warning - warnings->items);
    return warning->asks_for_longer_runs || (slot < MARK_KINDS && mark_is_short((enum mark_kind)slot));
}

/* A table gets one line of advice. A fault that longer runs would keep comes first, and causes precede their effects.
 * Among the others, the advice for most points wins. `best` may be NULL, and has an earlier slot. */
static bool has_better_advice(const struct warnings *warnings, const struct warning *warning,
                              const struct warning *best) {
    if (warning->footnote.length == 0) {
        return false;
    }
    if (best == NULL) {
        return true;
    }
    if (!is_due_to_length(warnings, best)) {
        return false;
    }
    return !is_due_to_length(warnings, warning) || warning->points.count > best->points.count;
}

void warnings_add_notes(const struct warnings *warnings, const struct experiment *experiment, bool is_answered,
                        struct notes *notes) {
    const struct experiment_facts *facts = experiment_facts(experiment);
    const struct warning *adviser = NULL;
    size_t advising_note = 0;
    for (size_t slot = 0; warnings->items != NULL && slot < count_slots(); slot++) {
        /* Short rounds only show the shape of the curves. The table still marks their times. */
        const struct warning *warning = &warnings->items[slot];
        bool is_intended = facts->has_short_rounds && warning->asks_for_longer_runs;
        bool is_precise_enough = slot == (size_t)MARK_KINDS + WARNING_WIDE && is_answered && facts->precision <= 0;
        if (warning->points.count == 0 || is_intended || is_precise_enough) {
            continue;
        }
        if (has_better_advice(warnings, warning, adviser)) {
            adviser = warning;
            advising_note = notes->count;
        }
        add_note(warning, experiment, notes);
    }
    if (adviser != NULL) {
        text_add(&notes->items[advising_note].footnote, "%s", adviser->footnote.bytes);
    }

    for (size_t i = 0; i < facts->workloads; i++) {
        const struct mistakes *caveats = &sweep_of_workload(experiment, i)->caveats;
        for (size_t k = 0; k < caveats->count; k++) {
            notes_add_lines(notes, NOTE_KIND_MODEL, NOTE_INFO, caveats->items[k].sentence);
        }
    }
}

static size_t count_shown(const struct note *note, const struct note_points *shown) {
    size_t count = 0;
    for (size_t i = 0; i < note->points.count; i++) {
        if (shown == NULL || note_points_have(shown, note->points.items[i])) {
            count++;
        }
    }
    return count;
}

void warning_add_facts(const struct notes *notes, const struct note_points *shown, struct text *out) {
    for (size_t i = 0; i < notes->count; i++) {
        const struct note *note = &notes->items[i];
        size_t count = count_shown(note, shown);
        for (size_t slot = MARK_KINDS; slot < count_slots() && count > 0; slot++) {
            const struct warning_rule *rule = rule_at(slot);
            if (note->severity == NOTE_WARNING && note_is(note, rule->kind) && rule->fact != NULL) {
                text_add(out, "At %zu point%s, %s.\n", count, text_plural(count), rule->fact);
            }
        }
    }
}

void warnings_free(struct warnings *warnings) {
    for (size_t slot = 0; warnings->items != NULL && slot < count_slots(); slot++) {
        struct warning *warning = &warnings->items[slot];
        vector_free(&warning->points);
        text_free(&warning->fact);
        text_free(&warning->words);
        text_free(&warning->footnote);
    }
    mem_free(warnings->items);
    warnings->items = NULL;
}
