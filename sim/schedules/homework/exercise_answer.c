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
    const struct exercise *exercise;
    struct exercise_answer *answer;
    bool skips_txns;    /* the answer needs no list, so transactions are only part of a sentence */
    bool wants_aborted; /* the question asks for the aborted transactions */
    bool has_requests;  /* the schedule consists of lock requests */
    bool takes_digits;  /* digits without a T are transactions */
    bool has_arrow;     /* the list of transactions contains an arrow */
    bool is_first;      /* no word has been read on this line */
    bool in_list;       /* the last word belongs to the list of transactions */
    bool denies;        /* a "no" or "not" stands before another word, as in "no cycle" */
    bool was_negation;  /* the last word was such a "no" or "not" */
};

/* Answers are in lower case, but lock requests are written in capitals. */
static size_t read_step(const struct exercise *exercise, const char *text, struct exercise_step *step) {
    if (!exercise_has_requests(exercise)) {
        return exercise_read_step(text, step);
    }

    char capitals[16] = "";
    for (size_t i = 0; i + 1 < sizeof capitals && text[i] != '\0'; i++) {
        capitals[i] = (char)toupper((unsigned char)text[i]);
    }
    size_t length = exercise_read_step(capitals, step);
    if (length > 0) {
        return length;
    }
    return exercise_read_step(text, step);
}

static void take_txn(struct answer_reader *reader, int txn) {
    struct exercise_txns *txns = &reader->answer->txns;
    if (reader->skips_txns) {
        return;
    }

    bool is_repeat = txns->count > 0 && txns->items[txns->count - 1] == txn; /* T1 -> T2, T2 -> T1 names T2 once */
    if (txns->count > 0 && !reader->in_list) {
        reader->answer->doubt = "it has more than one list of transactions";
    } else if (txns->count < EXERCISE_STEPS_MAX && !is_repeat) {
        txns->items[txns->count++] = txn;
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

/* Takes a word that bears on the yes or no. Returns false for any other word. */
static bool take_verdict(struct answer_reader *reader, const char *word, size_t length, bool follows_negation) {
    struct exercise_answer *answer = reader->answer;
    bool is_short_yes = reader->is_first && exercise_is_among(word, length, WORDS("y"));
    bool is_short_no = reader->is_first && exercise_is_among(word, length, WORDS("n"));
    bool is_negation = exercise_is_among(word, length, WORDS("no", "not")) && word[length] == ' ';
    /* A "no" at the start of the line is the verdict, except in "no cycle". Elsewhere it negates the next word. */
    bool opens_answer = reader->is_first && strncmp(word, "no cycle", strlen("no cycle")) != 0;
    bool names_fault = exercise_is_among(word, length,
                                         WORDS("abort", "aborts", "conflict", "conflicts", "rollback", "rollbacks",
                                               "wait", "waits", "one", "rule", "step", "steps", "transaction",
                                               "transactions", "violation", "violations"));

    if (is_short_yes || exercise_is_among(word, length, WORDS("yes", "true"))) {
        answer->says_yes = true;
    } else if (is_negation && !opens_answer) {
        reader->denies = true; /* becomes a no at the end, unless the line says yes */
        reader->was_negation = true;
    } else if (is_short_no || exercise_is_among(word, length, WORDS("no", "not", "false"))) {
        answer->says_no = true;
        reader->was_negation = true;
    } else if (exercise_is_among(word, length, WORDS("cycle"))) {
        answer->says_cycle |= !follows_negation;
        /* "no cycle" is ambiguous, unless a "no" has already been taken as the verdict. */
        answer->says_no_cycle |= follows_negation && !answer->says_no;
    } else if (exercise_is_among(word, length, WORDS("deadlock", "deadlocked"))) {
        answer->says_cycle |= !follows_negation;
    } else if (exercise_is_among(word, length, WORDS("isn", "non"))) { /* "isn't", "non-serializable" */
        reader->denies = true;
    } else if (follows_negation && names_fault) {
        answer->denies_fault = true; /* as in "no aborts" or "no one" */
    } else {
        return false;
    }
    return true;
}

/* Returns why the word makes the evidence before it unclear, or NULL. */
static const char *doubt_of_word(const struct answer_reader *reader, const char *word, size_t length) {
    const struct exercise_answer *answer = reader->answer;
    bool lists_aborted = reader->in_list && reader->wants_aborted;
    if (lists_aborted && exercise_is_among(word, length, WORDS("commit", "commits", "committed"))) {
        return "it may list the transactions that commit";
    }
    /* In an exercise on lock requests, the listed transactions are read as the victims. */
    bool has_listed_victims = reader->has_requests && answer->txns.count > 0;
    if (has_listed_victims && exercise_is_among(word, length, WORDS("wait", "waits", "wounds", "commit"))) {
        return "it may list transactions that do not abort";
    }

    if (reader->in_list) {
        /* In "no, T2 waits for T1", the list describes a wait and not an order of commits. */
        bool is_negative = answer->says_no || reader->denies;
        if (is_negative && exercise_is_among(word, length, WORDS("waits"))) {
            return "it may list waits instead of commits";
        }
        /* "T2, but T1 first" and "T2 after T1" reverse the order. So do LaTeX's left arrows, \leftarrow and \gets. */
        bool puts_later_first = answer->txns.count > 1 && exercise_is_among(word, length, WORDS("first"));
        if (puts_later_first || exercise_is_among(word, length, WORDS("after", "leftarrow", "gets"))) {
            return "its transactions may be in reverse order";
        }
    }

    if (has_evidence(answer) && exercise_is_among(word, length, WORDS("or"))) {
        return "it offers alternatives";
    }
    return NULL;
}

/* Notes whether the word makes the list of transactions a set or a sequence, and whether it ends the list. */
static void follow_list(struct answer_reader *reader, const char *word, size_t length) {
    struct exercise_answer *answer = reader->answer;
    if (exercise_is_among(word, length,
                          WORDS("between", "among", "involving", "involves", "containing", "contains", "set"))) {
        answer->is_unordered = true;
    }
    if (!reader->in_list) {
        return;
    }

    bool describes_members = !reader->has_arrow && exercise_is_among(word, length, WORDS("form", "are"));
    if (describes_members || exercise_is_among(word, length, WORDS("and"))) {
        answer->is_unordered = true;
    } else if (exercise_is_among(word, length, WORDS("then", "before", "to", "rightarrow", "waits"))) {
        answer->is_unordered = false;
    }
    /* These words can stand between two transactions of a list. Any other word ends it. */
    reader->in_list = exercise_is_among(word, length,
                                        WORDS("and", "then", "before", "first", "followed", "by", "finally", "commits",
                                              "to", "rightarrow", "waits", "for", "rw", "wr", "ww"));
}

/* Returns false if the rest of the line is an explanation. */
static bool take_word(struct answer_reader *reader, const char *word, size_t length) {
    struct exercise_answer *answer = reader->answer;
    if (exercise_is_among(word, length, WORDS("t"))) { /* as in T 1 */
        return true;
    }

    bool follows_negation = reader->was_negation;
    reader->was_negation = false;
    if (exercise_is_among(word, length, WORDS("because", "since", "as"))) {
        bool evidence_may_follow = !has_evidence(answer) && !answer->says_yes;
        return evidence_may_follow;
    }

    if (!take_verdict(reader, word, length, follows_negation)) {
        const char *doubt = doubt_of_word(reader, word, length);
        if (doubt != NULL) {
            answer->doubt = doubt;
        }
    }
    follow_list(reader, word, length);
    return true;
}

/* Digits without a T are transactions only if the line has nothing else that could be evidence. */
static bool has_only_bare_numbers(const struct exercise *exercise, const char *line) {
    struct exercise_step step;
    for (const char *at = line; *at != '\0'; at++) {
        if (exercise_begins_with_txn(at) || read_step(exercise, at, &step) > 0) {
            return false;
        }
    }
    return true;
}

/* Takes words such as "step 4". Returns their length, or 0. */
static size_t take_numbered_step(struct answer_reader *reader, const char *at) {
    size_t length = strlen("step");
    if (strncmp(at, "step", length) != 0) {
        return 0;
    }
    size_t blanks = strspn(at + length, " \t");
    long number = strtol(at + length, NULL, 10);
    if (blanks == 0 || number < 1 || number > reader->exercise->count) {
        return 0;
    }

    reader->answer->has_step = true;
    reader->answer->step = reader->exercise->steps[number - 1];
    length += blanks;
    return length + strspn(at + length, DIGITS);
}

/* Takes a step or a transaction. Returns its length, or 0. */
static size_t take_evidence(struct answer_reader *reader, const char *at) {
    enum { TXN_DIGITS_MAX = 3 };
    struct exercise_answer *answer = reader->answer;
    bool wants_step = exercise_questions[reader->exercise->kind].if_no == EVIDENCE_STEP;

    struct exercise_step step;
    size_t length = read_step(reader->exercise, at, &step);
    if (length > 0) {
        if (wants_step && !answer->says_yes) {
            if (answer->has_step) {
                answer->has_more_steps = true;
            } else {
                answer->has_step = true;
                answer->step = step;
            }
        } else if (step.action == ACT_COMMIT) { /* "c2 c1" lists T2 and T1 */
            take_txn(reader, step.txn);
        }
        return length;
    }

    if (exercise_begins_with_txn(at)) {
        size_t digits = strspn(at + 1, DIGITS);
        int txn = 0; /* an overlong number becomes T0, which no schedule has */
        if (digits <= TXN_DIGITS_MAX) {
            txn = (int)strtol(at + 1, NULL, 10);
        }
        take_txn(reader, txn);
        return strlen("t") + digits;
    }
    if (reader->takes_digits && strspn(at, DIGITS) > 0) {
        return take_digits(reader, at);
    }
    if (wants_step && !has_evidence(answer)) {
        return take_numbered_step(reader, at);
    }
    return 0;
}

/* Takes a character that belongs to no word. */
static void take_sign(struct answer_reader *reader, const char *at) {
    bool is_left_arrow = strncmp(at, "<-", 2) == 0 && at[2] != '>';
    if (reader->in_list && is_left_arrow) {
        reader->answer->doubt = "its transactions may be in reverse order";
    } else if (reader->in_list && *at == '>') {
        reader->answer->is_unordered = false;
        reader->has_arrow = true;
    } else if (!reader->in_list && *at == '{') {
        reader->answer->is_unordered = true;
    }

    if (*at != ' ') {
        reader->was_negation = false;
    }
}

/* Whether a new sentence, or a bracket that begins with no evidence, follows the list of transactions. */
static bool begins_remark(const struct answer_reader *reader, const char *at) {
    if (reader->answer->txns.count < 2) {
        return false;
    }
    if (at[0] == '(') {
        struct exercise_step step;
        return at[1] != 't' && read_step(reader->exercise, at + 1, &step) == 0;
    }
    return at[0] == '.' && at[1] == ' ';
}

static bool needs_no_list(const struct exercise_question *question, const struct exercise_answer *answer) {
    if (question->if_no == EVIDENCE_STEP) {
        return answer->says_no || question->if_yes == EVIDENCE_NONE;
    }
    return answer->says_yes && question->if_yes == EVIDENCE_NONE;
}

/* Returns the remark that follows the evidence, or an empty string. */
static const char *read_words(const struct exercise *exercise, const char *line, struct exercise_answer *answer) {
    const struct exercise_question *question = &exercise_questions[exercise->kind];
    struct answer_reader reader = {.exercise = exercise,
                                   .answer = answer,
                                   .wants_aborted = question->if_no == EVIDENCE_ABORTED,
                                   .has_requests = exercise_has_requests(exercise),
                                   .takes_digits = has_only_bare_numbers(exercise, line),
                                   .is_first = true};

    const char *remark = "";
    for (const char *at = line; *at != '\0';) {
        reader.skips_txns = needs_no_list(question, answer);
        size_t evidence_length = take_evidence(&reader, at);
        size_t letters = strspn(at, LETTERS);
        if (evidence_length > 0) {
            reader.is_first = false;
            at += evidence_length;
        } else if (letters > 0) {
            if (!take_word(&reader, at, letters)) {
                break;
            }
            reader.is_first = false;
            at += letters;
        } else if (begins_remark(&reader, at)) {
            remark = at;
            break;
        } else {
            take_sign(&reader, at);
            at++;
        }
    }

    if (reader.denies && !answer->says_yes) {
        answer->says_no = true;
    }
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
    const char *remark = line;
    if (!is_complete(exercise, answer)) {
        if (exercise_fates_read(exercise, line, answer)) {
            return;
        }
        remark = read_words(exercise, line, answer);
    }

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
    if (letters > 0 &&
        !exercise_is_among(at, letters,
                           WORDS("exercise", "ex", "e", "question", "q", "answer", "a", "problem", "task", "nr"))) {
        return NULL;
    }

    at += letters;
    at += strspn(at, " .#");
    size_t length = exercise_read_number(at, number);
    if (length == 0 || is_date(at + length)) {
        return NULL;
    }
    return at + length;
}

static bool looks_like_answer(const struct exercise *exercise, const char *line) {
    struct exercise_answer answer = {0};
    line += strspn(line, " \t\"-+{");
    if (exercise_fates_read(exercise, line, &answer)) {
        return true;
    }
    read_words(exercise, line, &answer);
    if (is_empty(&answer)) {
        return false;
    }

    struct exercise_step step;
    return exercise_is_among(line, strspn(line, LETTERS),
                             WORDS("yes", "no", "not", "y", "n", "true", "false", "t", "cycle")) ||
           read_step(exercise, line, &step) > 0;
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
        bool is_surplus = found == sheet->count;
        const struct exercise *exercise = is_surplus ? &sheet->items[0] : &sheet->items[found];
        if (!looks_like_answer(exercise, lines->items[i])) {
            continue;
        }
        if (is_surplus) {
            return false;
        }

        answers[found] = (struct exercise_answer){.line = (int)i + 1};
        read_line(exercise, lines->items[i], &answers[found]);
        found++;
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
    bool lacks_answer = false;
    for (size_t k = 0; k < sheet->count; k++) {
        lacks_answer |= answers[k].line == 0; /* lines count from 1 */
    }
    if (!lacks_answer) {
        return;
    }

    for (size_t i = 0; i < lines->count; i++) {
        struct exercise_answer answer = {0};
        long number;
        /* The exercise of such a line is unknown, so the first one stands in for it. */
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

        /* An answer with an unknown number is read like an answer to the first exercise. */
        const struct exercise *exercise = k < sheet->count ? &sheet->items[k] : &sheet->items[0];
        struct exercise_answer answer = read_answer(exercise, &lines, i, rest);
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
    if (!found) {
        found = read_in_order(sheet, &lines, answers);
    }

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
