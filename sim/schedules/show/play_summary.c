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

/* Adds the parts of `list`, which " | " separates, one on each line. Frees the list. */
static void add_list(const char *label, struct text *list, struct text *out) {
    for (const char *at = list->length > 0 ? list->bytes : "none"; at != NULL; label = "") {
        const char *end = strstr(at, " | ");
        text_add(out, "%-*s%.*s\n", LABEL_WIDTH, label, end != NULL ? (int)(end - at) : (int)strlen(at), at);
        at = end != NULL ? end + strlen(" | ") : NULL;
    }
    text_free(list);
}

static void add_waits_and_locks(const struct play *play, struct text *out) {
    size_t count = count_untimed(play);
    struct text waits = {0}, locks = {0};
    if (count > play->recorded_events) {
        text_add(out, "note:            the schedule is too large to show its waits and locks\n");
        return;
    }
    play_add_waits_after(play, (int32_t)count - 1, &waits);
    play_add_locks_after(play, (int32_t)count - 1, &locks);
    text_add(out, count < play->events.count ? "\nAfter the last step, before time passes:\n" : "\nAt the end:\n");
    add_list("waits:", &waits, out);
    add_list("locks:", &locks, out);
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

void play_add_serial(const struct play *play, struct text *out) {
    const struct verdict *verdict = &play->verdict;
    if (!play->judged || verdict_answer(verdict, JUDGE_CONFLICT_SERIALIZABLE) == JUDGE_OPEN) {
        text_add(out, "not judged");
        return;
    }
    bool good = verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_YES;
    if (good && caveats_add_assumption(&verdict->caveats, out)) {
        text_add(out, ": ");
    }
    if (good && (verdict->anomalies[ANOMALY_G1A].found || verdict->anomalies[ANOMALY_G1B].found)) {
        text_add(out, "no: a value was read that was never committed (%s)",
                 anomaly_texts[verdict->anomalies[ANOMALY_G1A].found ? ANOMALY_G1A : ANOMALY_G1B].name);
        return;
    }
    text_add(out, good ? "yes" : "no:");
    for (size_t i = 0; i < verdict->order_count; i++) {
        text_add(out, "%sT%" PRId64, i == 0 ? (good ? ", as " : " ") : (good ? " " : " -> "), verdict->order[i]);
    }
    if (!good) {
        text_add(out, " -> T%" PRId64, verdict->order[0]);
        text_add(out, verdict_answer(verdict, JUDGE_VIEW_SERIALIZABLE) == JUDGE_YES ? " (but view-serializable)" : "");
    }
}

static void add_properties(const struct play *play, struct text *out) {
    const struct verdict *verdict = &play->verdict;
    const char *before = "";
    bool depends = verdict->otherwise[JUDGE_RECOVERABLE].length > 0;
    for (enum judge_property p = JUDGE_RECOVERABLE; p < JUDGE_PROPERTIES; p++) {
        depends = depends || verdict->properties[p] == JUDGE_NO;
    }
    if (depends && caveats_have_added_commits(&verdict->caveats)) {
        before = "assuming that the commits come last: ";
    }
    for (enum judge_property p = JUDGE_RECOVERABLE; p < JUDGE_PROPERTIES; p++) {
        if (play->verdict.properties[p] != JUDGE_OPEN) {
            text_add(out, "%s%s%s", before, play->verdict.properties[p] == JUDGE_NO ? "not " : "",
                     judge_property_keys[p]);
            before = ", ";
        }
    }
    for (enum judge_property p = JUDGE_RECOVERABLE; p < JUDGE_PROPERTIES; p++) {
        const char *words = text_string(&verdict->otherwise[p]);
        bool continues = p + 1 < JUDGE_PROPERTIES && strcmp(words, text_string(&verdict->otherwise[p + 1])) == 0;
        if (words[0] != '\0') {
            bool begins = strcmp(words, text_string(&verdict->otherwise[p - 1])) != 0;
            text_add(out, "%s%*s%s%s%s", begins ? "\n" : "", begins ? LABEL_WIDTH : 0, "", judge_property_keys[p],
                     continues ? ", " : ": ", continues ? "" : words);
        }
    }
}

static void add_findings(const struct verdict *verdict, struct text *out) {
    SCOPED_TEXT(lines);
    findings_add_anomalies(verdict, &lines);
    findings_add_phenomena(verdict, &lines);
    const char *label = "found:";
    for (char *rest = lines.bytes, *line; (line = strsep(&rest, "\n")) != NULL && line[0] != '\0'; label = "") {
        text_add(out, "%-*s%s\n", LABEL_WIDTH, label, line);
    }
}

/* The certifier's witness begins with "G2: a cycle ... (nickname); T1 closed it". Adds the words, then the code. Returns
 * the rest of the witness. */
static const char *add_broken(const char *witness, struct text *out) {
    size_t code = strcspn(witness, ":\n"), length = strcspn(witness, "\n");
    if (witness[0] == 'G' && code < length) {
        const char *words = witness + code + strlen(": ");
        size_t count = strcspn(words, "(;\n");
        text_add(out, "broken: %.*s (%.*s)\n", (int)(count - (words[count] == '(')), words, (int)code, witness);
    } else {
        text_add(out, "broken: %.*s\n", (int)length, witness);
    }
    return witness + length + (witness[length] == '\n');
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
    for (const char *line = add_broken(text_string(&play->witness), out); *line != '\0';) {
        size_t length = strcspn(line, "\n");
        if (memmem(line, length, " began at ", strlen(" began at ")) == NULL) { /* omit times: steps take no time */
            text_add(out, "%*s%.*s\n", LABEL_WIDTH - 2, "", (int)length, line);
        }
        line += length + (line[length] == '\n');
    }
}

static void add_verdict(const struct play *play, struct text *out) {
    const struct verdict *verdict = &play->verdict;
    text_add(out, "as it ran:       %s\nserializable:    ", text_string(&play->ran));
    play_add_serial(play, out);
    text_add(out, "\n");
    SCOPED_TEXT(name);
    if (play->judged && verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_NO &&
        !findings_name_cycle(verdict, &name)) {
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
