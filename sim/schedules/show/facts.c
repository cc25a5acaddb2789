/* facts.c - states the results of a play as short sentences, and tests the expected ones (facts.h). */
#include "sim/schedules/show/facts.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/schedules/show/play.h"

static void add_rows(const struct play *play, const struct play_step *step, struct text *out) {
    for (size_t i = 0; i < step->rows.count; i++) {
        const struct play_row *row = &step->rows.items[i];
        text_add(out, " %s=%" PRId64, play->schedule->rows[row->row].name, row->value);
    }
    text_add(out, step->rows.count == 0 ? " nothing\n" : "\n");
}

static void add_outcome(const struct play_step *step, uint32_t number, struct text *out) {
    const char *reason = reason_texts[step->reason].name;
    switch ((enum play_outcome)step->outcome) {
    case PLAY_ABORT: text_add(out, "%" PRIu32 " is aborted: %s\n", number, reason); break;
    case PLAY_ERROR: text_add(out, "%" PRIu32 " fails: %s\n", number, reason); break;
    case PLAY_WAIT: text_add(out, "%" PRIu32 " never %s\n", number, step->waited ? "resumes" : "runs"); break;
    case PLAY_SKIP: text_add(out, "%" PRIu32 " is skipped\n", number); break;
    case PLAY_OK:
    case PLAY_OUTCOMES: break;
    }
}

static void add_step(const struct play *play, uint32_t index, struct text *out) {
    const struct play_step *step = &play->steps[index];
    uint32_t number = index + 1; /* facts count the steps from 1 */
    if (step->waited) {
        text_add(out, "%" PRIu32 " waits for", number);
        for (size_t i = 0; i < step->waits_for.count; i++) {
            text_add(out, "%s T%" PRIu32, i > 0 ? "," : "", step->waits_for.items[i]);
        }
        text_add(out, "\n");
    }
    if (step->resumed_after != PLAY_NONE) {
        text_add(out, "%" PRIu32 " resumes after %" PRIu32 "\n", number, step->resumed_after + 1);
    }
    if (step->ran_after != PLAY_NONE) {
        text_add(out, "%" PRIu32 " runs after %" PRIu32 "\n", number, step->ran_after + 1);
    }

    if (step->has_rows) {
        text_add(out, "%" PRIu32 " reads", number);
        add_rows(play, step, out);
    }
    if (step->has_count) {
        text_add(out, "%" PRIu32 " changes %" PRId64 "\n", number, step->count);
    }
    add_outcome(step, number, out);

    text_add(out, "after %" PRIu32 ": ", number);
    play_add_locks(play, &play->moments[index], out);
    text_add(out, "\n");
}

static void add_deadlock(const struct play *play, const struct play_event *event, struct text *out) {
    const uint32_t *cycle = play->cycles.items + event->first;
    text_add(out, "deadlock");
    for (uint32_t i = 0; i < event->count; i++) {
        text_add(out, " T%" PRId64, play->schedule->txns[cycle[i]]);
    }
    text_add(out, "\n");
}

static void add_ends(const struct play *play, struct text *out) {
    const int64_t *txns = play->schedule->txns;
    for (uint32_t i = 0; i < play->schedule->txn_count; i++) {
        const char *verb = "is unfinished";
        /* A transaction that restarts has several ends. The last one counts. */
        for (size_t k = 0; k < play->ends.count; k++) {
            if (play->ends.items[k].txn == i) {
                verb = play_end_verbs[play->ends.items[k].kind];
            }
        }
        text_add(out, "T%" PRId64 " %s\n", txns[i], verb);
    }

    text_add(out, "ends");
    for (size_t i = 0; i < play->ends.count; i++) {
        text_add(out, " T%" PRId64, txns[play->ends.items[i].txn]);
    }
    text_add(out, "\nfinal ");
    play_add_final(play, out);
    text_add(out, "\n");

    for (size_t i = 0; i < play->killed.count; i++) {
        const struct play_kill *kill = &play->killed.items[i];
        text_add(out, "T%" PRId64 " is killed by %" PRIu32 ": %s\n", txns[kill->txn], kill->step + 1,
                 reason_texts[kill->reason].name);
    }
    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        if (event->kind == PLAY_DEADLOCK) {
            add_deadlock(play, event, out);
        }
    }
}

static void add_verdict(const struct play *play, struct text *out) {
    const struct verdict *verdict = &play->verdict;
    bool is_serializable = verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_YES;
    if (!play->judged) {
        text_add(out, "not judged\n");
        return;
    }

    /* verdict->order holds the serial order, or else a cycle. */
    text_add(out, is_serializable ? "serial order" : "not serializable:");
    for (size_t i = 0; i < verdict->order_count; i++) {
        text_add(out, " T%" PRId64, verdict->order[i]);
    }
    text_add(out, "\n");
    if (!is_serializable && verdict->properties[JUDGE_VIEW_SERIALIZABLE] == JUDGE_YES) {
        text_add(out, "not serializable but view-serializable\n");
    }

    for (enum judge_property p = JUDGE_RECOVERABLE; p < JUDGE_PROPERTIES; p++) {
        text_add(out, "%s%s\n", verdict->properties[p] == JUDGE_YES ? "" : "not ", judge_property_keys[p]);
    }
    for (enum anomaly_name name = 0; name < ANOMALY_COUNT; name++) {
        text_add(out, "%s %s\n", verdict->anomalies[name].found ? "found" : "no", anomaly_texts[name].name);
    }
}

void facts_add(const struct play *play, struct text *out) {
    for (uint32_t i = 0; i < play->step_count; i++) {
        add_step(play, i, out);
    }
    add_ends(play, out);
    add_verdict(play, out);
}

/* Whether `numbers` lists the cycle of the deadlock, beginning with its member `start`. */
static bool is_cycle_from(const struct play *play, const struct play_event *deadlock, size_t start,
                          const int64_t *numbers) {
    const uint32_t *cycle = play->cycles.items + deadlock->first;
    for (size_t i = 0; i < deadlock->count; i++) {
        uint32_t member = cycle[(start + i) % deadlock->count];
        if (play->schedule->txns[member] != numbers[i]) {
            return false;
        }
    }
    return true;
}

static bool has_deadlock(const struct play *play, const int64_t *numbers, size_t count) {
    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        if (event->kind != PLAY_DEADLOCK || event->count != count) {
            continue;
        }
        for (size_t start = 0; start < count; start++) {
            if (is_cycle_from(play, event, start, numbers)) {
                return true;
            }
        }
    }
    return false;
}

struct fact_numbers {
    int64_t *items;
    size_t count, capacity;
};

/* Whether the fact is `head` and a list such as " T1 T2". Stores the numbers. */
static bool parse_list(const char *fact, const char *head, struct fact_numbers *numbers) {
    numbers->count = 0;
    if (strncmp(fact, head, strlen(head)) != 0) {
        return false;
    }

    const char *at = fact + strlen(head);
    while (strncmp(at, " T", 2) == 0 && at[2] >= '0' && at[2] <= '9') {
        char *end;
        int64_t number = strtoll(at + 2, &end, 10);
        vector_push(numbers, number);
        at = end;
    }
    return *at == '\0';
}

/* Whether the fact names another serial order or cycle than the listed one, and is true too. */
static bool holds_otherwise(const struct play *play, const char *fact) {
    struct fact_numbers list = {0};
    bool holds = false;
    if (parse_list(fact, "deadlock", &list)) {
        holds = has_deadlock(play, list.items, list.count);
    } else if (play->judged && parse_list(fact, "serial order", &list)) {
        holds = verdict_has_order(&play->verdict, list.items, list.count);
    } else if (play->judged && parse_list(fact, "not serializable:", &list)) {
        holds = verdict_has_cycle(&play->verdict, list.items, list.count);
    }
    vector_free(&list);
    return holds;
}

bool facts_have(const struct play *play, const struct text *facts, const char *fact) {
    size_t length = strlen(fact);
    for (const char *line = text_string(facts); *line != '\0'; line = strchr(line, '\n') + 1) {
        if (strncmp(line, fact, length) == 0 && line[length] == '\n') {
            return true;
        }
    }
    return holds_otherwise(play, fact);
}
