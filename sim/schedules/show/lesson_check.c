/* lesson_check.c - checks the `# expect` lines of a schedule file against the facts of a play (facts.h). */
#include <inttypes.h>
#include <string.h>

#include "sim/core/base/option/option.h"
#include "sim/core/base/text/spelling.h"
#include "sim/core/cc/cc.h"
#include "sim/schedules/show/facts.h"
#include "sim/schedules/show/lesson.h"
#include "sim/schedules/show/play_refusal.h"

struct checker {
    const char *source;
    uint32_t line;
    struct text *problems;
    struct lesson_score score;
};

static struct text *begin_problem(const struct checker *checker) {
    text_add(checker->problems, "%s:%" PRIu32 ": ", checker->source, checker->line);
    return checker->problems;
}

/* Trims the words, and leaves one blank between them. */
static char *squeeze(char *words) {
    char *to = words;
    for (const char *from = words; *from != '\0'; from++) {
        if (from[0] != ' ' || from[1] != ' ') {
            *to++ = *from;
        }
    }
    *to = '\0';
    return text_trim(words);
}

static bool set_options(const struct cc_ops *algorithm, char *settings, void *options, struct text *error) {
    while (settings != NULL) {
        char *word = strsep(&settings, " ");
        enum option_assignment result = option_assign(algorithm->options, NULL, word, options, error);
        if (result == OPTION_NO_VALUE || result == OPTION_UNKNOWN_KEY) {
            text_add(error, "`%s' sets no option of %s. Write KEY=VALUE without blanks", strsep(&word, "="),
                     algorithm->name);
        }
        if (result != OPTION_ASSIGNED) {
            return false;
        }
    }
    return true;
}

static size_t common_length(const char *a, const char *b) {
    size_t length = 0;
    while (a[length] != '\0' && a[length] == b[length]) {
        length++;
    }
    return length;
}

/* Adds the true fact that begins most like the wrong one, if they share their first word. */
static void add_nearest(const struct text *facts, const char *wrong, struct text *out) {
    /* A fact about another anomaly would be no useful suggestion. */
    bool is_finding = strncmp(wrong, "no", 2) == 0 || strncmp(wrong, "found", 5) == 0;
    if (is_finding) {
        return;
    }

    const char *nearest = NULL;
    size_t longest = strcspn(wrong, " ");
    for (const char *line = text_string(facts); *line != '\0'; line = strchr(line, '\n') + 1) {
        if (common_length(line, wrong) > longest) {
            longest = common_length(line, wrong);
            nearest = line;
        }
    }
    if (nearest != NULL) {
        text_add(out, "; the result is `%.*s'", (int)strcspn(nearest, "\n"), nearest);
    }
}

static void check_facts(struct checker *checker, const struct play *play, char *list) {
    SCOPED_TEXT(facts);
    facts_add(play, &facts);

    while (list != NULL) {
        const char *fact = squeeze(strsep(&list, ";"));
        if (facts_have(play, &facts, fact)) {
            checker->score.held++;
        } else if (fact[0] != '\0') {
            checker->score.failed++;
            text_add(begin_problem(checker), "the expectation `%s' does not hold under %s", fact,
                     play->algorithm->name);
            add_nearest(&facts, fact, checker->problems);
            text_add(checker->problems, "\n");
        }
    }
}

/* Checks `ALGORITHM KEY=VALUE: FACT; FACT`. Fills the empty text `error` if the line is unusable. */
static void check_line(struct checker *checker, const struct schedule *schedule, char *words, struct text *error) {
    /* Each strsep cuts off the front. That leaves the facts in `words`, and the KEY=VALUE pairs in `settings`. */
    char *settings = squeeze(strsep(&words, ":"));
    char *name = strsep(&settings, " ");
    spelling_lower(name, strlen(name));
    const struct cc_ops *algorithm = cc_find(name);

    if (words == NULL || text_trim(words)[0] == '\0') {
        text_add(error, "write it as `# expect ALGORITHM: FACT; FACT'");
        return;
    }
    if (algorithm == NULL) {
        text_add(error, "there is no algorithm `%s'. `ccsim list algorithms' prints the names", name);
        return;
    }

    void *options = options_new(algorithm->options, NULL);
    if (set_options(algorithm, settings, options, error)) {
        *error = play_refusal_of(schedule, algorithm, options).sentence;
    }
    bool can_play = error->length == 0;
    if (can_play) {
        struct play play;
        bool may_ask_for_locks = strstr(words, "after") != NULL; /* as in "after 4: x: T1 S" */
        play_record(&play, schedule, algorithm, options, may_ask_for_locks ? PLAY_RECORD_MOMENTS : 0);
        check_facts(checker, &play, words);
        play_free(&play);
    }
    mem_free(options);
}

struct lesson_score lesson_check(const struct lesson *lesson, const char *source, struct text *problems) {
    struct checker checker = {.source = source, .problems = problems};
    for (size_t i = 0; i < lesson->expectations.count; i++) {
        const struct lesson_expectation *expectation = &lesson->expectations.items[i];
        SCOPED_TEXT(error);
        char *words = mem_string(expectation->words);
        checker.line = expectation->line;
        check_line(&checker, &lesson->book->schedules[expectation->schedule], words, &error);
        if (error.length > 0) {
            checker.score.unusable++;
            text_add(begin_problem(&checker), "the expectation was not checked: %s\n", text_string(&error));
        }
        mem_free(words);
    }
    return checker.score;
}
