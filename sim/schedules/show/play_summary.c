/* play_summary.c - the lines below the table of a played schedule: the ends, the final state and the verdict. */
#include <inttypes.h>
#include <string.h>

#include "sim/core/base/text/terminal.h"
#include "sim/core/cc/cc.h"
#include "sim/core/cc/product.h"
#include "sim/schedules/judge/findings.h"
#include "sim/schedules/show/play.h"

enum { LABEL_WIDTH = 17 };

static void add_ends(const struct play *play, struct text *out) {
    text_add(out, "order of ending: ");
    for (size_t i = 0; i < play->ends.count; i++) {
        text_add(out, "%sT%" PRId64 " %s", i > 0 ? ", " : "", play->schedule->txns[play->ends.items[i].txn],
                 play_end_names[play->ends.items[i].kind]);
    }
    text_add(out, "%s\n", play->ends.count == 0 ? "none ended" : "");
}

static void add_final(const struct play *play, struct text *out) {
    text_add(out, "final state:     ");
    play_add_final(play, out);
    text_add(out, "\n");
    for (enum play_chance chance = 0; chance < PLAY_CHANCES; chance++) {
        if (play->depends_on[chance].length > 0) {
            text_add(out, "depends on:      %s\n", text_string(&play->depends_on[chance]));
        }
    }
}

/* ---- Lock steps ---- */

/* Returns the number of events before time passes. */
static size_t count_untimed(const struct play *play) {
    size_t count = 0;
    while (count < play->events.count && play->events.items[count].kind != PLAY_TIMER) {
        count++;
    }
    return count;
}

static void add_waits_and_locks(const struct play *play, struct text *out) {
    size_t count = count_untimed(play);
    if (count > play->recorded_events) {
        text_add(out, "note:            the schedule is too large to show its waits and locks\n");
        return;
    }

    SCOPED_TEXT(next_line);
    SCOPED_TEXT(waits);
    SCOPED_TEXT(locks);
    text_add(&next_line, "\n%*s", LABEL_WIDTH, "");
    play_join_waits_after(play, (int32_t)count - 1, text_string(&next_line), &waits);
    play_join_locks_after(play, (int32_t)count - 1, text_string(&next_line), &locks);

    text_add(out, count < play->events.count ? "\nAfter the last step, before time passes:\n" : "\nAt the end:\n");
    text_add(out, "%-*s%s\n", LABEL_WIDTH, "waits:", waits.length > 0 ? text_string(&waits) : "none");
    text_add(out, "%-*s%s\n", LABEL_WIDTH, "locks:", locks.length > 0 ? text_string(&locks) : "none");
}

static void add_deadlock_advice(const struct play *play, struct text *out) {
    for (size_t i = count_untimed(play); i-- > 0;) {
        if (play->events.items[i].kind == PLAY_DEADLOCK) {
            text_add(
                out,
                "note:            %s chose a victim at once. If the question has no deadlock policy, add --set 'detect=after(1s)'\n",
                play->algorithm->name);
            return;
        }
    }
}

/* ---- The verdict ---- */

static void add_cycle(const struct verdict *verdict, struct text *out) {
    for (size_t i = 0; i < verdict->order_count; i++) {
        text_add(out, "T%" PRId64 " -> ", verdict->order[i]);
    }
    text_add(out, "T%" PRId64, verdict->order[0]);
    if (verdict_answer(verdict, JUDGE_VIEW_SERIALIZABLE) == JUDGE_YES) {
        text_add(out, " (but view-serializable)");
    }
}

/* Adds whether the play is serializable, such as "yes, as T1 T2" or "no: T1 -> T2 -> T1". */
void play_add_serial(const struct play *play, struct text *out) {
    const struct verdict *verdict = &play->verdict;
    if (!play->judged || verdict_answer(verdict, JUDGE_CONFLICT_SERIALIZABLE) == JUDGE_OPEN) {
        text_add(out, "not judged");
        return;
    }
    if (verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] != JUDGE_YES) {
        text_add(out, "no: ");
        add_cycle(verdict, out);
        return;
    }

    bool has_added_assumption = caveats_add_assumption(&verdict->caveats, out);
    if (has_added_assumption) {
        text_add(out, ": ");
    }
    if (play_read_uncommitted_value(play)) {
        enum anomaly_name anomaly = verdict->anomalies[ANOMALY_G1A].found ? ANOMALY_G1A : ANOMALY_G1B;
        text_add(out, "no: a value was read that was never committed (%s)", anomaly_texts[anomaly].name);
        return;
    }

    text_add(out, verdict->order_count > 0 ? "yes, as" : "yes");
    for (size_t i = 0; i < verdict->order_count; i++) {
        text_add(out, " T%" PRId64, verdict->order[i]);
    }
}

static bool depends_on_commits(const struct verdict *verdict) {
    for (enum judge_property p = JUDGE_RECOVERABLE; p < JUDGE_PROPERTIES; p++) {
        if (verdict->properties[p] == JUDGE_NO) {
            return true;
        }
    }
    return verdict->otherwise[JUDGE_RECOVERABLE].length > 0;
}

/* Adds the remarks in verdict->otherwise. Neighbours with the same remark share a line: "strict, rigorous: ...". */
static void add_other_answers(const struct verdict *verdict, struct text *out) {
    for (enum judge_property p = JUDGE_RECOVERABLE; p < JUDGE_PROPERTIES; p++) {
        const char *words = text_string(&verdict->otherwise[p]);
        if (words[0] == '\0') {
            continue;
        }

        bool is_like_previous = strcmp(words, text_string(&verdict->otherwise[p - 1])) == 0;
        bool is_like_next = p + 1 < JUDGE_PROPERTIES && strcmp(words, text_string(&verdict->otherwise[p + 1])) == 0;
        if (!is_like_previous) {
            text_add(out, "\n%*s", LABEL_WIDTH, "");
        }
        if (is_like_next) {
            text_add(out, "%s, ", judge_property_keys[p]);
        } else {
            text_add(out, "%s: %s", judge_property_keys[p], words);
        }
    }
}

static void add_properties(const struct play *play, struct text *out) {
    const struct verdict *verdict = &play->verdict;
    const char *before = "";
    if (depends_on_commits(verdict) && caveats_have_added_commits(&verdict->caveats)) {
        before = "assuming that the commits come last: ";
    }

    for (enum judge_property p = JUDGE_RECOVERABLE; p < JUDGE_PROPERTIES; p++) {
        if (verdict->properties[p] != JUDGE_OPEN) {
            const char *negation = verdict->properties[p] == JUDGE_NO ? "not " : "";
            text_add(out, "%s%s%s", before, negation, judge_property_keys[p]);
            before = ", ";
        }
    }
    add_other_answers(verdict, out);
}

static void add_findings(const struct verdict *verdict, struct text *out) {
    SCOPED_TEXT(lines);
    findings_add_anomalies(verdict, &lines);
    findings_add_phenomena(verdict, &lines);

    const char *label = "found:";
    char *rest = lines.bytes;
    while (rest != NULL) {
        const char *line = strsep(&rest, "\n");
        if (line[0] == '\0') {
            break;
        }
        text_add(out, "%-*s%s\n", LABEL_WIDTH, label, line);
        label = "";
    }
}

/* Adds the certifier's witness: a title, and indented details. Steps take no time, so the times are left out. */
static void add_broken(const char *witness, struct text *out) {
    enum { WITNESS_INDENT = 2 };
    char *copy = mem_string(witness);
    char *rest = copy;
    const char *title = strsep(&rest, "\n");
    text_add(out, "broken: %s\n", title);

    while (rest != NULL) {
        const char *line = strsep(&rest, "\n");
        bool states_time = strstr(line, " began at ") != NULL;
        if (!states_time) {
            text_add(out, "%*s%s\n", LABEL_WIDTH - WITNESS_INDENT, "", line);
        }
    }
    mem_free(copy);
}

/* For schedules with mixed isolation levels: reports whether each transaction got its level. */
static void add_levels(const struct play *play, struct text *out) {
    if (!play->mixed) {
        return;
    }
    text_add(out, "levels:          ");
    if (!play->levels_broken) {
        text_add(out, "each transaction got the level that it asked for\n");
        return;
    }
    add_broken(text_string(&play->witness), out);
}

static void add_verdict(const struct play *play, struct text *out) {
    const struct verdict *verdict = &play->verdict;
    text_add(out, "as it ran:       %s\nserializable:    ", text_string(&play->ran));
    play_add_serial(play, out);
    text_add(out, "\n");

    /* A cycle that has the name of an anomaly is left to add_findings. */
    SCOPED_TEXT(unused_name);
    bool has_cycle = play->judged && verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_NO;
    if (has_cycle && !findings_name_cycle(verdict, &unused_name)) {
        text_add(out, "                 %s\n", text_string(&verdict->reasons[JUDGE_CONFLICT_SERIALIZABLE]));
    }
    for (size_t i = 0; i < verdict->caveats.count; i++) {
        text_add(out, "%-*s%s\n", LABEL_WIDTH, i == 0 ? "note:" : "", text_string(&verdict->caveats.items[i].sentence));
    }

    if (!play->judged) {
        return;
    }
    text_add(out, "rollbacks:       ");
    add_properties(play, out);
    text_add(out, "\n");
    add_levels(play, out);
    add_findings(verdict, out);
}

static void add_product_note(const struct play *play, struct text *out) {
    SCOPED_TEXT(note);
    if (product_add_caveat(play->product, &note)) {
        text_add(out, "%-*s%s\n", LABEL_WIDTH, "model:", note.bytes);
    }
}

void play_add_summary(const struct play *play, size_t width, struct text *out) {
    SCOPED_TEXT(lines);
    add_ends(play, &lines);
    if (play->schedule->has_only_locks) {
        add_waits_and_locks(play, &lines);
    } else {
        add_final(play, &lines);
        add_verdict(play, &lines);
    }
    if (play->schedule->has_lock_steps) {
        add_deadlock_advice(play, &lines);
    }
    add_product_note(play, &lines);

    terminal_add_wrapped(out, text_string(&lines), LABEL_WIDTH, width);
}
