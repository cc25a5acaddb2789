#include "sim/explore/show/explore_show_cures.h"

#include <inttypes.h>
#include <string.h>

#include "sim/base/text/terminal.h"
#include "sim/explore/show/explore_show.h"
#include "sim/play/sql_show/sql_show.h"

static void add_fault(const struct explore_finding *finding, struct text *out) {
    switch (finding->kind) {
    case EXPLORE_DEADLOCK: text_add(out, "a deadlock"); break;
    case EXPLORE_HANG: text_add(out, "a session that hangs"); break;
    case EXPLORE_BROKEN: text_add(out, "the broken invariant \"%s\"", finding->name); break;
    case EXPLORE_UNSERIAL: text_add(out, "a result that no serial order gives"); break;
    case EXPLORE_ERROR: explore_show_error(finding->name, out); break;
    default: text_add(out, "a bug of the algorithm (%s)", finding->name); break;
    }
}

/* Adds the faults that the user's file has too, or the others. */
static void add_faults(const struct explore_cure *cure, bool are_new, const char *verb, struct text *out) {
    const char *separator = NULL;
    for (size_t i = 0; i < cure->answer.findings.count; i++) {
        const struct explore_finding *finding = &cure->answer.findings.items[i];
        if (explore_kind_is_unsafe(finding->kind) && cure->is_new[i] == are_new) {
            if (separator == NULL) {
                text_add(out, "%s%s ", out->length > 0 ? ", and " : "", verb);
            }
            text_add(out, "%s", separator != NULL ? separator : "");
            add_fault(finding, out);
            separator = " and ";
        }
    }
}

/* What the search of the cure has shown, without a full stop. `out` is empty. */
static void add_outcome(const struct explore_cure *cure, struct text *out) {
    const struct explore_answer *answer = &cure->answer;
    uint64_t retries = answer->orders_with[EXPLORE_RETRY];
    bool may_retry = false;
    for (size_t i = 0; i < answer->findings.count; i++) {
        may_retry |= answer->findings.items[i].kind == EXPLORE_RETRY;
    }
    if (explore_is_unsafe(answer)) {
        add_faults(cure, false, "leaves", out);
        add_faults(cure, true, out->length > 0 ? "adds" : "turns the fault into", out);
    } else if (!answer->is_complete) {
        text_add(out, "nothing found in %" PRIu64 " orders, not complete", answer->orders);
    } else {
        text_add(out, "safe in all %" PRIu64 " orders; ", answer->orders);
        if (retries > 0) {
            text_add(out, "in %" PRIu64 " the application must retry a transaction", retries);
        } else {
            text_add(out, may_retry ? "the application must retry a transaction if statements overlap"
                                    : "no retry is needed");
        }
    }
}

/* Adds the words safely for a terminal, with a capital first letter. */
static void add_sentence(const char *words, struct text *out) {
    size_t start = out->length;
    sql_show_add_plain(words, out);
    if (out->bytes[start] >= 'a' && out->bytes[start] <= 'z') {
        out->bytes[start] += 'A' - 'a';
    }
}

/* The reader copies the line, so a text in quotes keeps all its blanks. */
static void add_sql(const char *line, struct text *out) {
    char *copy = mem_string(line), *start = copy, quote = '\0';
    for (char *at = copy; *at != '\0'; at++) {
        if (quote != '\0' && (*at == ' ' || *at == '\t')) {
            char blank = *at;
            *at = '\0';
            sql_show_add_plain(start, out);
            text_add_bytes(out, &blank, 1);
            start = at + 1;
        } else if (*at == quote) {
            quote = '\0';
        } else if (quote == '\0' && strchr("'\"`", *at) != NULL) {
            quote = *at;
        }
    }
    sql_show_add_plain(start, out);
    mem_free(copy);
}

static void add_share(double share, const char *words, struct text *out) {
    text_add(out, "; %s%.0f%% of the %s", share < 0.01 ? "under " : "", share < 0.01 ? 1 : 100 * share, words);
}

/* Two digits, because the rounds are a sample. */
static void add_rate(double rate, struct text *out) {
    double unit = 1;
    int decimals = 0;
    while (rate >= 100 * unit) {
        unit *= 10;
    }
    for (; rate < 10 * unit; decimals++) {
        unit /= 10;
    }
    text_add(out, "%.*f", decimals, (double)(int64_t)(rate / unit + 0.5) * unit);
}

static void add_speed(const struct explore_speed *speed, struct text *out) {
    if (speed->rounds == 0) {
        text_add(out, "no throughput is known, because ");
        sql_show_add_plain(text_string(&speed->missing), out);
        return;
    }
    add_rate(speed->per_second, out);
    text_add(out, " transactions/s");
    if (speed->retry_share > 0) {
        add_share(speed->retry_share, "attempts are retried", out);
    } else {
        text_add(out, "; no retries");
    }
    if (speed->failure_share > 0) {
        add_share(speed->failure_share, "transactions fail", out);
    }
}

static void add_comparison(const struct explore_cures *cures, const char *costs, size_t width, struct text *out) {
    struct text lines = {0};
    int clients = cures->unchanged.clients;
    for (size_t i = 0; i < cures->list.count && clients == 0; i++) {
        clients = cures->list.items[i].speed.clients;
    }
    text_add(&lines, "\nWithout a cure: ");
    add_speed(&cures->unchanged, &lines);
    text_add(&lines, ".\n");
    if (clients > 0) {
        text_add(
            &lines,
            "Timed in rounds: %d clients start almost together on the file's rows, and retry until all are done.\n",
            clients);
        sql_show_add_plain(costs, &lines);
        text_add(&lines, "\n");
    }
    terminal_add_wrapped(out, lines.bytes, 0, width);
    text_free(&lines);
}

static void add_safe(const struct explore_cure *cure, size_t number, const char *outcome, struct text *out) {
    text_add(out, "\n%zu. ", number);
    add_sentence(text_string(&cure->title), out);
    if (cure->level != NULL) {
        text_add(out, " (--level %s)", cure->level);
    }
    text_add(out, ".\n   ");
    add_sentence(outcome, out);
    text_add(out, ".\n");
    if (explore_speed_is_tried(&cure->speed)) {
        struct text speed = {0};
        add_speed(&cure->speed, &speed);
        text_add(out, "   ");
        add_sentence(speed.bytes, out);
        text_add(out, ".\n");
        text_free(&speed);
    }
    for (size_t i = 0; i < cure->change.count; i++) {
        const struct explore_cure_line *line = &cure->change.items[i];
        text_add(out, "%7" PRIu32 " %c ", line->number, line->is_added ? '+' : '-');
        add_sql(line->text, out);
        text_add(out, "\n");
    }
}

static void add_heading(const struct explore_cures *cures, struct text *out) {
    const struct explore_answer *best = cures->list.count > 0 ? &cures->list.items[0].answer : NULL;
    if (cures->unfinished.length > 0) {
        text_add(out, "A transaction of ");
        sql_show_add_plain(cures->unfinished.bytes, out);
        text_add(out, " is still open at the end, so every cure adds its COMMIT.\n");
    }
    text_add(out, "%s\n",
             best == NULL              ? "None of ccsim's cures is safe: none fits these transactions."
             : explore_is_unsafe(best) ? "None of ccsim's cures is safe."
             : !best->is_complete      ? "No cure is proved safe."
                                       : "Safe cures, the least invasive first:");
}

void explore_show_cures(const struct explore_cures *cures, const char *costs, size_t width, struct text *out) {
    add_heading(cures, out);
    const char *group = NULL;
    struct text outcome = {0};
    for (size_t i = 0; i < cures->list.count; i++) {
        const struct explore_cure *cure = &cures->list.items[i];
        text_clear(&outcome);
        add_outcome(cure, &outcome);
        if (explore_is_safe(&cure->answer)) {
            add_safe(cure, i + 1, outcome.bytes, out);
            if (explore_speed_is_tried(&cure->speed) &&
                (i + 1 == cures->list.count || !explore_is_safe(&cure[1].answer))) {
                add_comparison(cures, costs, width, out);
            }
            continue;
        }
        const char *own = explore_is_unsafe(&cure->answer) ? "Not safe" : "Not proved";
        if (group == NULL || strcmp(own, group) != 0) {
            text_add(out, "\n%s:\n", group = own);
        }
        text_add(out, "   ");
        add_sentence(text_string(&cure->title), out);
        text_add(out, ": ");
        sql_show_add_plain(outcome.bytes, out);
        text_add(out, ".\n");
    }
    text_free(&outcome);
}

static json_t *speed_json(const struct explore_speed *speed) {
    if (speed->rounds == 0) {
        return json_pack("{s:o}", "missing", sql_show_string(speed->missing.bytes));
    }
    return json_pack("{s:f, s:f, s:f, s:i, s:i}", "throughput", speed->per_second, "retry_share", speed->retry_share,
                     "failure_share", speed->failure_share, "clients", speed->clients, "rounds", speed->rounds);
}

static json_t *cure_json(const struct explore_cure *cure) {
    json_t *change = json_array();
    for (size_t i = 0; i < cure->change.count; i++) {
        const struct explore_cure_line *line = &cure->change.items[i];
        json_array_append_new(change, json_pack("{s:I, s:b, s:o}", "line", (json_int_t)line->number, "added",
                                                line->is_added, "text", sql_show_string(line->text)));
    }
    const struct explore_answer *answer = &cure->answer;
    struct text outcome = {0};
    add_outcome(cure, &outcome);
    json_t *object = json_pack(
        "{s:o, s:b, s:b, s:o, s:I, s:I, s:s?, s:o, s:o}", "title", sql_show_string(text_string(&cure->title)), "safe",
        explore_is_safe(answer), "unsafe", explore_is_unsafe(answer), "outcome", sql_show_string(outcome.bytes),
        "orders", (json_int_t)answer->orders, "retries", (json_int_t)answer->orders_with[EXPLORE_RETRY], "level",
        cure->level, "change", change, "source", sql_show_string(text_string(&cure->source)));
    if (explore_speed_is_tried(&cure->speed)) {
        json_object_set_new(object, "speed", speed_json(&cure->speed));
    }
    text_free(&outcome);
    return object;
}

void explore_show_cures_add_json(const struct explore_cures *cures, const char *costs, json_t *object) {
    json_t *array = json_array();
    for (size_t i = 0; i < cures->list.count; i++) {
        json_array_append_new(array, cure_json(&cures->list.items[i]));
    }
    json_object_set_new(object, "cures", array);
    if (explore_speed_is_tried(&cures->unchanged)) {
        json_object_set_new(object, "speed", speed_json(&cures->unchanged));
        json_object_set_new(object, "costs", sql_show_string(costs));
    }
}
