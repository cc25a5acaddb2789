/* exercise_answer.c - reads answers. An answer begins with the number of its exercise, and continues on the next lines
 * until it is complete. Its words are a yes or a no, a list of transactions, or a step. Other words are skipped, and so
 * is an explanation that follows a complete answer. Other text after a complete answer can only make it unclear. */
#include "sim/schedules/homework/exercise_answer.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/schedules/homework/exercise_plain.h"

#define LETTERS "abcdefghijklmnopqrstuvwxyz"
#define DIGITS  "0123456789"

struct answer_reader {
    struct exercise_answer *answer;
    bool skips_txns;    /* the answer needs no list, so transactions are only part of a sentence */
    bool wants_aborted; /* the question asks for the aborted transactions */
    bool has_requests;  /* the schedule consists of lock requests */
    bool has_arrow;     /* the list of transactions contains an arrow */
    bool is_first;      /* no word has been read on this line */
    bool in_list;       /* the last word belongs to the list of transactions */
    bool denies;        /* a "no" or "not" stands before another word, as in "no cycle" */
    bool was_negation;  /* the last word was such a "no" or "not" */
};

/* Answers are in lower case, but lock requests are written in capitals. */
static size_t read_step(const struct exercise *exercise, const char *text, struct exercise_step *step) {
    char capitals[16] = "";
    for (size_t i = 0; exercise_has_requests(exercise) && i + 1 < sizeof capitals && text[i] != '\0'; i++) {
        capitals[i] = (char)toupper((unsigned char)text[i]);
    }
    size_t length = exercise_read_step(capitals, step);
    return length > 0 ? length : exercise_read_step(text, step);
}

static void take_txn(struct answer_reader *reader, int txn) {
    struct exercise_txns *txns = &reader->answer->txns;
    if (reader->skips_txns) {
        return;
    }
    if (txns->count > 0 && !reader->in_list) {
        reader->answer->doubt = "it has more than one list of transactions";
    } else if (txns->count < EXERCISE_STEPS_MAX && (txns->count == 0 || txns->items[txns->count - 1] != txn)) {
        txns->items[txns->count++] = txn; /* T1 -> T2, T2 -> T1 names T2 once */
    }
    reader->in_list = true;
}

static bool has_evidence(const struct exercise_answer *answer) { return answer->has_step || answer->txns.count > 0; }

/* Digits without a T, such as 213 or a spreadsheet's 2.0. Returns their length. */
static size_t take_digits(struct answer_reader *reader, const char *at) {
    long number = *at - '0';
    size_t length = exercise_read_number(at, &number);
    char digits[24];
    snprintf(digits, sizeof digits, "%ld", number);
    for (const char *digit = digits; *digit != '\0'; digit++) {
        take_txn(reader, *digit - '0');
    }
    return length > 0 ? length : 1;
}

/* Returns false if the rest of the line is an explanation. */
static bool take_word(struct answer_reader *reader, const char *word, size_t length) {
    struct exercise_answer *answer = reader->answer;
    bool was_negation = reader->was_negation;
    reader->was_negation = false;
    if (exercise_is_among(word, length, " because since as ")) {
        return !has_evidence(answer) && !answer->says_yes;
    }
    if (exercise_is_among(word, length, " yes true ") || (reader->is_first && exercise_is_among(word, length, " y "))) {
        answer->says_yes = true;
    } else if (exercise_is_among(word, length, " no not ") && word[length] == ' ' &&
               (!reader->is_first || strncmp(word, "no cycle", strlen("no cycle")) == 0)) {
        reader->denies = reader->was_negation = true;
    } else if (exercise_is_among(word, length, " no not false ") ||
               (reader->is_first && exercise_is_among(word, length, " n "))) {
        answer->says_no = reader->was_negation = true;
    } else if (exercise_is_among(word, length, " cycle deadlock deadlocked ")) {
        answer->says_cycle |= !was_negation;
        answer->says_no_cycle |= was_negation && word[0] == 'c' && !answer->says_no;
    } else if (exercise_is_among(word, length, " isn non ")) {
        reader->denies = true;
    } else if (was_negation &&
               exercise_is_among(word, length,
                                 " abort aborts conflict conflicts rollback rollbacks wait waits one rule step steps "
                                 "transaction transactions violation violations ")) {
        answer->denies_fault = true;
    } else if (reader->in_list && reader->wants_aborted &&
               exercise_is_among(word, length, " commit commits committed ")) {
        answer->doubt = "it may list the transactions that commit";
    } else if (reader->has_requests && answer->txns.count > 0 &&
               exercise_is_among(word, length, " wait waits wounds commit ")) {
        answer->doubt = "it may list transactions that do not abort";
    } else if (reader->in_list && (answer->says_no || reader->denies) && exercise_is_among(word, length, " waits ")) {
        answer->doubt = "it may list waits instead of commits";
    } else if (reader->in_list && (exercise_is_among(word, length, " after leftarrow gets ") ||
                                   (answer->txns.count > 1 && exercise_is_among(word, length, " first ")))) {
        answer->doubt = "its transactions may be in reverse order";
    } else if (exercise_is_among(word, length, " or ") && has_evidence(answer)) {
        answer->doubt = "it offers alternatives";
    }
    answer->is_unordered |=
        exercise_is_among(word, length, " between among involving involves containing contains set ") ||
        (reader->in_list && exercise_is_among(word, length, reader->has_arrow ? " and " : " and form are "));
    answer->is_unordered &= !reader->in_list || !exercise_is_among(word, length, " then before to rightarrow waits ");
    reader->in_list &= exercise_is_among(
        word, length, " and then before first followed by finally commits to rightarrow waits for rw wr ww ");
    return true;
}

/* Digits without a T are transactions only if the line has nothing else that could be evidence. */
static bool has_only_bare_numbers(const struct exercise *exercise, const char *line) {
    struct exercise_step step;
    for (const char *at = line; *at != '\0'; at++) {
        if ((at[0] == 't' && at[1] >= '0' && at[1] <= '9') || read_step(exercise, at, &step) > 0) {
            return false;
        }
    }
    return true;
}

/* Returns the step that words such as "step 4" name, or NULL. */
static const struct exercise_step *numbered_step(const struct exercise *exercise, const char *at) {
    long number = strncmp(at, "step", strlen("step")) == 0 && strchr(" \t", at[strlen("step")]) != NULL
                      ? strtol(at + strlen("step"), NULL, 10)
                      : 0;
    return number >= 1 && number <= exercise->count ? &exercise->steps[number - 1] : NULL;
}

/* Returns the remark that follows the evidence, or an empty string. */
static const char *read_words(const struct exercise *exercise, const char *line, struct exercise_answer *answer) {
    const struct exercise_question *question = &exercise_questions[exercise->kind];
    struct answer_reader reader = {.answer = answer,
                                   .wants_aborted = question->if_no == EVIDENCE_ABORTED,
                                   .has_requests = exercise_has_requests(exercise),
                                   .is_first = true};
    bool takes_digits = has_only_bare_numbers(exercise, line);
    const char *remark = "";
    for (const char *at = line; *at != '\0';) {
        struct exercise_step step;
        size_t length = read_step(exercise, at, &step), letters = strspn(at, LETTERS), digits = strspn(at, DIGITS);
        reader.skips_txns = question->if_no == EVIDENCE_STEP ? answer->says_no || question->if_yes == EVIDENCE_NONE
                                                             : answer->says_yes && question->if_yes == EVIDENCE_NONE;
        if (length > 0) {
            if (question->if_no == EVIDENCE_STEP && !answer->says_yes) {
                answer->has_more_steps = answer->has_step;
                answer->step = answer->has_step ? answer->step : step;
                answer->has_step = true;
            } else if (step.action == ACT_COMMIT) {
                take_txn(&reader, step.txn);
            }
        } else if (question->if_no == EVIDENCE_STEP && !has_evidence(answer) && numbered_step(exercise, at) != NULL) {
            answer->has_step = true;
            answer->step = *numbered_step(exercise, at);
            length = strlen("step") + strspn(at + strlen("step"), " \t");
            length += strspn(at + length, DIGITS);
        } else if (at[0] == 't' && at[1] >= '0' && at[1] <= '9') {
            length = 1 + strspn(at + 1, DIGITS);
            take_txn(&reader, length > 4 ? 0 : (int)strtol(at + 1, NULL, 10));
        } else if (letters > 0) {
            length = letters;
            if (!exercise_is_among(at, length, " t ") && !take_word(&reader, at, length)) {
                break;
            }
        } else if (digits > 0 && takes_digits) {
            length = take_digits(&reader, at);
        } else if (reader.in_list && strncmp(at, "<-", 2) == 0 && at[2] != '>') {
            answer->doubt = "its transactions may be in reverse order";
        } else if (reader.in_list && at[0] == '>') {
            answer->is_unordered = false;
            reader.has_arrow = true;
        } else if (at[0] == '{' && !reader.in_list) {
            answer->is_unordered = true;
        } else if (answer->txns.count > 1 && (at[0] == '(' || (at[0] == '.' && at[1] == ' ')) && at[1] != 't' &&
                   read_step(exercise, at + 1, &step) == 0) {
            remark = at;
            break;
        }
        reader.was_negation &= length > 0 || *at == ' ';
        reader.is_first &= length == 0;
        at += length > 0 ? length : 1;
    }
    answer->says_no |= reader.denies && !answer->says_yes;
    return remark;
}

static bool is_empty(const struct exercise_answer *answer) {
    return !answer->says_yes && !answer->says_no && !has_evidence(answer);
}

static bool is_complete(const struct exercise *exercise, const struct exercise_answer *answer) {
    return has_evidence(answer) || (answer->says_yes && exercise_questions[exercise->kind].if_yes == EVIDENCE_NONE);
}

/* Reads one line of an answer. Only the later_ fields record the text that follows a complete answer. */
static void read_line(const struct exercise *exercise, const char *line, struct exercise_answer *answer) {
    if (!is_complete(exercise, answer) && exercise_fates_read(exercise, line, answer)) {
        return;
    }
    const char *remark = is_complete(exercise, answer) ? line : read_words(exercise, line, answer);
    while (*remark != '\0') {
        struct exercise_answer later = {0};
        remark = read_words(exercise, remark, &later);
        answer->later_yes |= later.says_yes;
        answer->later_no |= later.says_no && !later.says_no_cycle;
        answer->has_later_evidence |= has_evidence(&later);
    }
}

/* Whether the text after a number makes it a date or a time: 3/12, 3:45, 3.12.2026 or 3rd May 2026. */
static bool is_date(const char *at) {
    if (at[0] != '\0' && strchr("-/:", at[0]) != NULL && strspn(at + 1, DIGITS) == 2) {
        return true;
    }
    at += strspn(at, LETTERS);
    at += strspn(at, " ./-");
    at += strspn(at, LETTERS DIGITS);
    at += strspn(at, " ./-");
    return strncmp(at, "20", 2) == 0 && strspn(at, DIGITS) == 4;
}

/* Reads "3.", "(3)", "| 3 |" or "Exercise 3 (strict):". Returns the rest of the line, or NULL if it has no number. */
static const char *after_number(const char *line, long *number) {
    const char *at = line + strspn(line, " \t\"'|-+#([{,;>");
    size_t letters = strspn(at, LETTERS);
    if (letters > 0 && !exercise_is_among(at, letters, " exercise ex e question q answer a problem task nr ")) {
        return NULL;
    }
    at += letters;
    at += strspn(at, " .#");
    size_t length = exercise_read_number(at, number);
    return length > 0 && !is_date(at + length) ? at + length : NULL;
}

static bool looks_like_answer(const struct exercise *exercise, const char *line) {
    struct exercise_answer answer = {0};
    line += strspn(line, " \t\"-+{");
    if (exercise_fates_read(exercise, line, &answer)) {
        return true;
    }
    read_words(exercise, line, &answer);
    struct exercise_step step;
    return !is_empty(&answer) &&
           (exercise_is_among(line, strspn(line, LETTERS), " yes no not y n true false t cycle ") ||
            read_step(exercise, line, &step) > 0);
}

struct answer_lines {
    char **items;
    size_t count, capacity;
};

/* Without numbers, the answers count only if there is one for each exercise. */
static bool read_in_order(const struct exercise_sheet *sheet, const struct answer_lines *lines,
                          struct exercise_answer *answers) {
    size_t found = 0;
    for (size_t i = 0; i < lines->count; i++) {
        if (looks_like_answer(&sheet->items[found < sheet->count ? found : 0], lines->items[i]) &&
            found++ < sheet->count) {
            answers[found - 1] = (struct exercise_answer){.line = (int)i + 1};
            read_line(&sheet->items[found - 1], lines->items[i], &answers[found - 1]);
        }
    }
    return found == sheet->count;
}

static bool is_same(const struct exercise_answer *a, const struct exercise_answer *b) {
    return a->says_yes == b->says_yes && a->says_no == b->says_no && memcmp(&a->txns, &b->txns, sizeof a->txns) == 0 &&
           memcmp(&a->step, &b->step, sizeof a->step) == 0;
}

/* Words in any script count, and so do signs such as a check mark. */
static bool has_content(const char *text) {
    for (const unsigned char *at = (const unsigned char *)text; *at != '\0'; at++) {
        if (!isascii(*at) || isalnum(*at)) {
            return true;
        }
    }
    return false;
}

/* Reads the answer that begins with `rest` on line `first`, from 0. */
static struct exercise_answer read_answer(const struct exercise *exercise, const struct answer_lines *lines,
                                          size_t first, const char *rest) {
    struct exercise_answer answer = {.line = (int)first + 1};
    read_line(exercise, rest, &answer);
    bool has_words = has_content(rest);
    long number;
    for (size_t i = first + 1; i < lines->count && after_number(lines->items[i], &number) == NULL; i++) {
        read_line(exercise, lines->items[i], &answer);
        has_words |= has_content(lines->items[i]);
    }
    if (is_empty(&answer) && !has_words) {
        answer.line = 0;
    }
    return answer;
}

/* If an answer is missing, names the first line that has a yes or a no but no number. */
static void note_stray(const struct exercise_sheet *sheet, const char *source, const struct answer_lines *lines,
                       const struct exercise_answer *answers, struct text *notes) {
    bool is_missing = false;
    for (size_t k = 0; k < sheet->count; k++) {
        is_missing |= answers[k].line == 0;
    }
    for (size_t i = 0; is_missing && i < lines->count; i++) {
        struct exercise_answer answer = {0};
        long number;
        read_words(&sheet->items[0], lines->items[i], &answer);
        if ((answer.says_yes || answer.says_no) && after_number(lines->items[i], &number) == NULL) {
            text_add(notes, "%s:%zu: this line has no number, and may be one of the missing answers\n", source, i + 1);
            return;
        }
    }
}

bool exercise_answers_read(const struct exercise_sheet *sheet, const char *source, const char *text,
                           struct exercise_answer *answers, struct text *notes) {
    char *plain = exercise_plain(sheet, text);
    struct answer_lines lines = {0};
    for (char *rest = plain; rest != NULL;) {
        vector_push(&lines, strsep(&rest, "\n"));
    }
    bool found = false;
    for (size_t i = 0; i < lines.count; i++) {
        long number;
        const char *rest = after_number(lines.items[i], &number);
        if (rest == NULL) {
            continue;
        }
        size_t k = 0;
        while (k < sheet->count && sheet->items[k].number != number) {
            k++;
        }
        struct exercise_answer answer = read_answer(&sheet->items[k < sheet->count ? k : 0], &lines, i, rest);
        if (k == sheet->count) {
            if (answer.says_yes || answer.says_no) {
                text_add(notes, "%s:%zu: the sheet has no exercise %ld\n", source, i + 1, number);
            }
        } else if (is_empty(&answers[k])) {
            answers[k] = answer;
            found |= !is_empty(&answer);
        } else if (!is_empty(&answer) && !is_same(&answers[k], &answer)) {
            answers[k].doubt = "a later line has another answer with this number";
        }
    }
    found = found || read_in_order(sheet, &lines, answers);
    if (found) {
        note_stray(sheet, source, &lines, answers, notes);
    } else {
        text_add(notes, "%s:1: found no answers. Begin each with the number of its exercise, as in `1. yes T2 T1'\n",
                 source);
    }
    vector_free(&lines);
    mem_free(plain);
    return found;
}
