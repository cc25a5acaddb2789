/* schedule_course.c - the input files of course projects.
 *
 * A script of RepCRec (Replicated Concurrency Control and Recovery) has commands such as begin(T1), W(T1,x1,5), end(T1)
 * and dump(). Its lines form one schedule, even if a line has several commands. A file may hold several scripts, and
 * their expected output. Other projects write e1 for the end of T1. */
#include "sim/schedules/notation/schedule_parser.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

/* Whether `word` stands at `at`, followed by an opening bracket. */
static bool at_command(const char *at, const char *end, const char *word) {
    size_t length = strlen(word);
    if (schedule_to_lower(*at) != *word || (size_t)(end - at) <= length || !schedule_word_is(at, at + length, word)) {
        return false;
    }
    at = schedule_after_blanks(at + length, end);
    return at < end && *at == '(';
}

const char *schedule_after_dump(const char *start, const char *end) {
    if (start == end || !(at_command(start, end, "dump") || at_command(start, end, "querystate"))) {
        return start;
    }
    const char *at = (const char *)memchr(start, '(', (size_t)(end - start)) + 1;
    while (at < end && (schedule_letter(*at) || schedule_digit(*at) || schedule_blank(*at))) {
        at++;
    }
    return at < end && *at == ')' ? at + 1 : start;
}

/* Whether the text begins like fail(2) or recover(2). */
static bool at_site_failure(const char *at, const char *end) {
    enum { COMMAND_BYTES_MAX = 16 };
    const char *bracket = memchr(at, '(', (size_t)MIN(end - at, COMMAND_BYTES_MAX));
    if (bracket == NULL || !schedule_digit(*schedule_after_blanks(bracket + 1, end))) {
        return false;
    }
    return at_command(at, end, "fail") || at_command(at, end, "recover");
}

bool schedule_survey_script(struct schedule_parser *parser, struct schedule_line line) {
    while (schedule_next_line(&line)) {
        for (const char *at = line.start; at < line.end; at++) {
            if (!schedule_begins_word(line.start, at)) {
                continue;
            }
            if (at_site_failure(at, line.end)) {
                schedule_enter_line(parser, &line);
                return schedule_fail(parser, at, "ccsim does not model failing sites, so remove fail() and recover()");
            }
            parser->is_script |= at_command(at, line.end, "end") || at_command(at, line.end, "beginro") ||
                                 at_command(at, line.end, "dump");
        }
    }

    parser->joins_lines |= parser->is_script;
    return true;
}

bool schedule_is_script_output(struct schedule_parser *parser) {
    const char *at = schedule_after_blanks(parser->at, parser->end);
    struct schedule_head head =
        schedule_read_head(schedule_after_separators(at, parser->end), parser->end, SCHEDULE_TXN_UNKNOWN);
    if (parser->is_script && !schedule_in_column_table(parser) && strncmp(at, "===", strlen("===")) == 0) {
        parser->in_output = true;
    } else if (head.letter != 0 && head.number != SCHEDULE_NO_TXN && memchr(at, '(', (size_t)(parser->end - at))) {
        parser->in_output = false;
    }
    return parser->in_output;
}

bool schedule_begins_script(struct schedule_parser *parser) {
    struct schedule_head head = schedule_read_head(parser->at, parser->end, SCHEDULE_TXN_UNKNOWN);
    char digits[32];
    size_t length = (size_t)snprintf(digits, sizeof digits, "%" PRId64, head.number);
    bool begins_again = head.letter == 'b' && names_find(&parser->txns, digits, length) != NAMES_NONE;
    if (!parser->is_script || !begins_again || parser->steps.count == 0) {
        return false;
    }

    if (parser->steps.items[parser->steps.count - 1].kind == SCHEDULE_BEGIN) {
        schedule_mistake_at(
            parser, parser->at,
            "T%s begins a second time. If the file has several schedules, put a label such as `S2:' before "
            "each",
            digits);
    }
    return true;
}

/* The step e1 ("end") normally commits T1. If T1's next step is c1 or a1, that step decides instead, and e1 is
 * removed. */
void schedule_merge_ends(struct schedule_parser *parser) {
    if (!parser->has_e_steps) {
        return;
    }

    struct schedule_step *steps = parser->steps.items;
    bool *ends_next = mem_new(parser->txns.count, sizeof *ends_next); /* the transaction's next step is c1 or a1 */
    uint32_t *places = mem_new(parser->steps.count, sizeof *places);  /* the new indices; SCHEDULE_NONE: removed */
    for (size_t i = parser->steps.count; i-- > 0;) {
        const struct schedule_step *step = &steps[i];
        if (step->is_end && ends_next[step->txn]) {
            places[i] = SCHEDULE_NONE;
        }
        bool ends_txn = step->kind == SCHEDULE_COMMIT || step->kind == SCHEDULE_ROLLBACK;
        ends_next[step->txn] = ends_txn && !step->is_end;
    }

    uint32_t kept = 0;
    for (size_t i = 0; i < parser->steps.count; i++) {
        if (places[i] == SCHEDULE_NONE) {
            continue;
        }
        places[i] = kept;
        if (steps[i].target != SCHEDULE_NONE) { /* the step of its savepoint may have moved */
            steps[i].target = places[steps[i].target];
        }
        steps[kept++] = steps[i];
    }
    parser->steps.count = kept;

    mem_free(ends_next);
    mem_free(places);
}
