#include "sim/cli/commands/check_history.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <jansson.h>

#include "sim/cli/commands/check_text.h"
#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/text/terminal.h"
#include "sim/core/certifier/recording.h"
#include "sim/experiments/run/runner.h"
#include "sim/experiments/run/runner_history.h"
#include "sim/system/jsonout.h"

bool check_is_history(const struct text *text) {
    if (text->length == 0) {
        return false;
    }
    FILE *file = fmemopen(text->bytes, text->length, "r");
    CHECK(file != NULL);
    char line[RECORDING_LINE_BYTES];
    uint64_t number = 0;
    size_t length = recording_next_line(file, line, &number);
    fclose(file);
    return length > 0 && strncmp(line, recording_magic, strcspn(recording_magic, " ")) == 0;
}

/* Whether the verdict is undecided because statements skipped rows. Skipped rows can hide only read-write
 * dependencies, which do not matter below REPEATABLE READ. */
static bool is_undecided(const struct recording_verdict *verdict) {
    return verdict->counts.broken == 0 && verdict->partly_judged > 0 && verdict->level >= CERTIFIER_RR;
}

static void add_answer(const struct recording_verdict *verdict, struct text *out) {
    const char *level = certifier_level_names[verdict->level];
    if (is_undecided(verdict)) {
        text_add(
            out,
            "%s not judged: %" PRIu64
            " committed transactions passed over rows (SKIP LOCKED or a limit). The other accesses did not break it.\n",
            level, verdict->partly_judged);
        return;
    }

    uint64_t broken = verdict->counts.broken;
    text_add(out, "%s %s: %" PRIu64 " commit%s broke it\n", level, broken == 0 ? "holds" : "does not hold", broken,
             text_plural(broken));
    if (broken > 0 && verdict->is_waived) {
        text_add(out, "  the run used a rule by which the real database breaks its level too\n");
    }
    if (broken == 0 && verdict->unfinished > 0) {
        text_add(out, "  assuming that no unfinished transaction commits\n");
    }
}

static void add_witness(const struct text *witness, uint64_t broken, struct text *out) {
    if (witness->length > 0) {
        text_add(out, "the first%s: %s\n", broken > 0 ? " that broke it" : "", text_string(witness));
    }
}

static void add_real_time(const struct recording_verdict *verdict, struct text *out) {
    const struct certifier_counts *counts = &verdict->counts;
    uint64_t broken = counts->broken_real_time;
    if (verdict->real_time != CERTIFIER_ANY_TIME) {
        const char *promise = verdict->real_time == CERTIFIER_STRICT ? "real-time order" : "freshness of reads";
        const char *answer = broken == 0 ? "holds" : "does not hold";
        text_add(out, "%s %s: %" PRIu64 " commit%s broke it\n", promise, answer, broken, text_plural(broken));
    }

    text_add(out, "%" PRIu64 " commit%s with stale reads, %" PRIu64 " with causal reverses\n", counts->stale_reads,
             text_plural(counts->stale_reads), counts->causal_reverses);
    add_witness(&verdict->real_time_witness, broken, out);
}

static void print_text(const struct recording_verdict *verdict, const struct text *note) {
    const struct certifier_counts *counts = &verdict->counts;
    SCOPED_TEXT(out);
    text_add(&out, "%" PRIu64 " transaction%s committed, %" PRIu64 " attempt%s rolled back, %" PRIu64 " unfinished\n",
             counts->commits, text_plural(counts->commits), verdict->aborts, text_plural(verdict->aborts),
             verdict->unfinished);
    add_answer(verdict, &out);

    text_add(&out, "%" PRIu64 " commit%s with anomalies\n", counts->anomalies, text_plural(counts->anomalies));
    if (counts->is_incomplete) {
        text_add(&out, "  not all dependencies could be followed, so the counts may be too low\n");
    }
    for (int i = 0; i < FLAW_COUNT; i++) {
        if (counts->by_name[i] > 0) {
            text_add(&out, "%8" PRIu64 "  %s\n", counts->by_name[i], flaw_texts[i].title);
        }
    }
    add_witness(&verdict->witness, counts->broken, &out);

    if (verdict->distributed) {
        add_real_time(verdict, &out);
    }
    if (note->length > 0) {
        text_add(&out, "note: %s\n", note->bytes);
    }
    const size_t wrap_indent = 2;
    terminal_print_wrapped(stdout, text_string(&out), wrap_indent);
}

static json_t *real_time_json(const struct recording_verdict *verdict) {
    const struct certifier_counts *counts = &verdict->counts;
    return json_pack("{s:s, s:b, s:I, s:I, s:I, s:s}", "promise", certifier_real_time_names[verdict->real_time],
                     "holds", counts->broken_real_time == 0, "broken", (json_int_t)counts->broken_real_time,
                     "stale_reads", (json_int_t)counts->stale_reads, "causal_reverses",
                     (json_int_t)counts->causal_reverses, "witness", text_string(&verdict->real_time_witness));
}

static void print_json(const char *source, const struct recording_verdict *verdict, const struct text *note) {
    json_t *names = json_object();
    for (int i = 0; i < FLAW_COUNT; i++) {
        json_object_set_new(names, flaw_texts[i].name, json_integer((json_int_t)verdict->counts.by_name[i]));
    }

    json_t *root = json_object();
    json_object_set_new(root, "history", jsonout_string(source));
    json_object_set_new(root, "level", json_string(certifier_level_names[verdict->level]));
    json_object_set_new(root, "holds", is_undecided(verdict) ? json_null() : json_boolean(verdict->counts.broken == 0));
    json_object_set_new(root, "broken", json_integer((json_int_t)verdict->counts.broken));
    json_object_set_new(root, "commits", json_integer((json_int_t)verdict->counts.commits));
    json_object_set_new(root, "aborts", json_integer((json_int_t)verdict->aborts));
    json_object_set_new(root, "unfinished", json_integer((json_int_t)verdict->unfinished));
    json_object_set_new(root, "anomalies", json_integer((json_int_t)verdict->counts.anomalies));
    json_object_set_new(root, "names", names);
    json_object_set_new(root, "witness", json_string(text_string(&verdict->witness)));
    json_object_set_new(root, "partly_judged", json_integer((json_int_t)verdict->partly_judged));
    json_object_set_new(root, "waived", json_boolean(verdict->is_waived));
    json_object_set_new(root, "incomplete", json_boolean(verdict->counts.is_incomplete));
    if (verdict->distributed) {
        json_object_set_new(root, "real_time", real_time_json(verdict));
    }
    if (note->length > 0) {
        json_object_set_new(root, "note", json_string(note->bytes));
    }

    json_dumpf(root, stdout, JSON_COMPACT);
    putchar('\n');
    json_decref(root);
}

static bool has_failed(const struct recording_verdict *verdict, int required) {
    if (verdict->counts.broken_real_time > 0) {
        return true;
    }
    if (required != CHECK_NO_LEVEL) {
        return verdict->counts.broken > 0 || is_undecided(verdict);
    }
    return verdict->counts.broken > 0 && !verdict->is_waived;
}

int check_history(const char *source, const struct text *text, int required, bool as_json) {
    FILE *file = fmemopen(text->bytes, text->length, "r");
    CHECK(file != NULL);
    struct recording_verdict verdict;
    SCOPED_TEXT(error);
    /* CERTIFIER_LEVELS selects the level that the history itself names. */
    enum certifier_level level = required != CHECK_NO_LEVEL ? (enum certifier_level)required : CERTIFIER_LEVELS;
    bool is_judged = certifier_judge_history(file, source, level, &verdict, &error);
    fclose(file);
    if (!is_judged) {
        fprintf(stderr, "%s\n", text_string(&error));
        recording_verdict_free(&verdict);
        return EXIT_CODE_USAGE;
    }

    SCOPED_TEXT(note);
    runner_history_read_note(text, &note);
    if (as_json) {
        print_json(source, &verdict, &note);
    } else {
        print_text(&verdict, &note);
    }

    int end = has_failed(&verdict, required) ? EXIT_CODE_BROKEN : EXIT_CODE_DONE;
    recording_verdict_free(&verdict);
    return end;
}
