/* schedule_spelling.c - the ways in which textbooks write the operation and the transaction of a step (r1, R_1, read1,
 * T1:R, Abort T1, read(T1, ...), and the separators and labels around steps. These functions only recognise text. They
 * report no mistakes, so a caller can use them to look ahead. */
#include "sim/schedules/notation/schedule_parser.h"

#include <string.h>
#include <strings.h>

#include "sim/core/base/text/encoding.h"

const char *schedule_after_blanks(const char *at, const char *end) {
    while (at < end && schedule_blank(*at)) {
        at++;
    }
    return at;
}

/* Advances past `word`, in either case, if it stands at *at. */
static inline bool take(const char **at, const char *end, const char *word) {
    if (*at == end || schedule_to_lower(**at) != schedule_to_lower(*word)) { /* most calls end here */
        return false;
    }
    size_t length = strlen(word);
    bool found = (size_t)(end - *at) >= length && strncasecmp(*at, word, length) == 0;
    if (found) {
        *at += length;
    }
    return found;
}

bool schedule_word_is(const char *at, const char *end, const char *word) { return take(&at, end, word) && at == end; }

/* Takes a plain or subscript digit. Returns its value, or -1. */
static int take_digit(const char **at, const char *end) {
    enum { SUBSCRIPT_ZERO = 0x2080 };
    uint32_t code = 0;
    size_t length = encoding_read_character(*at, (size_t)(end - *at), &code);
    uint32_t zero = code >= SUBSCRIPT_ZERO ? SUBSCRIPT_ZERO : '0';
    if (code >= zero && code <= zero + 9) {
        *at += length;
        return (int)(code - zero);
    }
    return -1;
}

/* Advances past 1, _1, _{1} or a subscript. A number that is too large stops growing, so that it cannot overflow. */
bool schedule_take_number(const char **from, const char *end, int64_t *number) {
    const char *at = *from;
    bool braces = false;
    if (take(&at, end, "_")) {
        braces = take(&at, end, "{");
    }

    const char *digits = at;
    int64_t sum = 0;
    for (int digit = take_digit(&at, end); digit >= 0; digit = take_digit(&at, end)) {
        if (sum <= SCHEDULE_NUMBER_MAX) {
            sum = sum * 10 + digit;
        }
    }

    if (at == digits) {
        return false;
    }
    if (braces && !take(&at, end, "}")) {
        return false;
    }
    *from = at;
    *number = sum;
    return true;
}

bool schedule_take_txn(const char **from, const char *end, int64_t *number) {
    const char *at = *from;
    if (take(&at, end, "transaction") || take(&at, end, "txn") || take(&at, end, "tx")) {
        at = schedule_after_blanks(at, end);
        (void)take(&at, end, "t");
    } else if (!take(&at, end, "t")) {
        return false;
    }

    if (!schedule_take_number(&at, end, number)) {
        return false;
    }
    *from = at;
    return true;
}

/* Skips letters, and the underscore of read_item, but not that of R_T1. */
static const char *after_operation(const char *at, const char *end) {
    for (; at < end; at++) {
        bool joins_words = *at == '_' && end - at > 2 && schedule_letter(at[1]) && schedule_letter(at[2]);
        if (!schedule_letter(*at) && !joins_words) {
            break;
        }
    }
    return at;
}

/* Takes the name of an operation. Returns its letter, or 0 if there is none. */
static char take_operation(const char **from, const char *end) {
    static const struct {
        const char *word;
        char letter;
    } words[] = {{"read_item", 'r'}, {"write_item", 'w'}, {"read", 'r'},     {"write", 'w'}, {"commit", 'c'},
                 {"com", 'c'},       {"abort", 'a'},      {"rollback", 'a'}, {"begin", 'b'}, {"start", 'b'},
                 {"st", 'b'},        {"insert", 'i'},     {"delete", 'd'},   {"e", 'c'},     {"end", 'c'},
                 {"beginro", 'b'},   {"begin_ro", 'b'},   {"validate", 'v'}, {"cmt", 'c'}};

    const char *word = *from;
    const char *at = after_operation(word, end);
    *from = at;
    if (at - word == 1 && schedule_one_of(schedule_to_lower(*word), SCHEDULE_LETTERS)) {
        return schedule_to_lower(*word);
    }
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (schedule_word_is(word, at, words[i].word)) {
            return words[i].letter;
        }
    }

    /* Without the number of a transaction, these two may be names. */
    int64_t number;
    bool is_short_end = schedule_word_is(word, at, "co") || schedule_word_is(word, at, "ab");
    if (is_short_end && schedule_take_number(&at, end, &number)) {
        return schedule_to_lower(*word);
    }
    return 0;
}

/* Takes the transaction of `Abort T1`, `commit 1`, `r 1 (A)`, `R_T1(A)`, `commit(T1)` or `read(T1, x)`. `implied` says
 * that a column or a prefix such as `T1:` already gives the transaction. */
static void take_later_txn(struct schedule_head *head, const char *end, bool implied) {
    bool has_rows = !schedule_one_of(head->letter, "bcav"); /* begin, commit, abort, validate */
    const char *at = schedule_after_blanks(head->end, end);
    bool bracket = take(&at, end, "(");
    int64_t number = 0;
    (void)take(&at, end, "_");
    at = schedule_after_blanks(at, end);
    if (!schedule_take_txn(&at, end, &number)) {
        /* A bare number will do too, except in `read(1`, where a row is expected. */
        bool is_place_of_row = bracket && has_rows;
        if (is_place_of_row || !schedule_take_number(&at, end, &number)) {
            return;
        }
    }

    const char *next = schedule_after_blanks(at, end);
    bool may_begin_step = next < end && (schedule_one_of(*next, ":.") || schedule_letter(*next));
    if (bracket) {
        if (!take(&next, end, has_rows ? "," : ")")) {
            return;
        }
        at = next;
    } else if (implied && may_begin_step) {
        return; /* in `T1:Commit T2:R(A)`, T2 belongs to the next step */
    }

    head->end = at;
    head->number = number;
    head->in_brackets = bracket && has_rows;
}

/* Corrects the operation of a head that no bracket follows. */
static void read_context(struct schedule_head *head, const char *end) {
    const char *next = schedule_after_blanks(head->end, end);
    if (head->in_brackets || schedule_begins_with(next, end, "([")) {
        return;
    }

    enum lock_mode mode = schedule_lock_modes[head->lock];
    bool is_intention_lock = mode != lock_direct(mode); /* lock_direct strips the intention */
    if (is_intention_lock) { /* without a row, "is" and "six" are English words, and no step */
        head->letter = 0;
        head->number = SCHEDULE_NO_TXN;
        head->end = head->word_end;
    } else if (head->letter == 's' && head->number != SCHEDULE_NO_TXN && schedule_after_name(next, end) != next + 1) {
        head->letter = 'b'; /* no row of one letter follows, so s1 means "start T1" */
    } else if (schedule_one_of(head->letter, "vwc") && take(&next, end, "?")) {
        /* VALIDATE?, WRITE? or COMMIT?. WRITE? is the write phase after a validation, and so the commit. */
        if (head->letter == 'w') {
            head->letter = 'c';
        }
        head->end = next;
    }
}

/* Skips the rows of a step: brackets, or one letter as in `read A`. */
static const char *after_rows(const char *start, const char *end) {
    const char *at = schedule_after_blanks(start, end);
    if (schedule_begins_with(at, end, "([")) {
        const char *closing = schedule_find_any(at + 1, end, "()[]");
        return schedule_begins_with(closing, end, ")]") ? closing + 1 : start;
    }
    return schedule_after_name(at, end) == at + 1 ? at + 1 : start;
}

/* Skips blanks, and the dollar signs of $read(A)$ in $T_1$. */
static const char *after_padding(const char *at, const char *end) {
    while (schedule_begins_with(at, end, " \t\r$")) {
        at++;
    }
    return at;
}

/* Takes the transaction of `read(A) in T1`, `commit by T1` or `read(A) [T1]`. */
static void take_last_txn(struct schedule_head *head, const char *end) {
    const char *at = head->end;
    if (!schedule_one_of(head->letter, "bcav")) {
        at = after_rows(at, end);
    }
    at = after_padding(at, end);

    bool has_bracket = take(&at, end, "(") || take(&at, end, "[");
    if (!has_bracket && !take(&at, end, "in ") && !take(&at, end, "by ")) {
        return;
    }
    at = after_padding(at, end);
    int64_t number;
    if (schedule_take_txn(&at, end, &number) && (!has_bracket || take(&at, end, ")") || take(&at, end, "]"))) {
        head->number = number;
        head->suffix_end = at;
    }
}

bool schedule_txn_follows(const struct schedule_head *head, const char *end) {
    const char *at = after_rows(head->end, end);
    while (schedule_begins_with(at, end, " \t$:,-@/>")) {
        at++;
    }
    int64_t number;
    const char *word_end = schedule_after_name(at, end);
    const char *next_word = after_padding(word_end, end);
    bool has_other_name = schedule_word_is(at, word_end, "in") || schedule_word_is(at, word_end, "by"); /* in U */
    return has_other_name || schedule_take_txn(&at, end, &number) || schedule_take_txn(&next_word, end, &number);
}

/* Whether the word is like RA or Wx: a read or a write, joined to a row of one letter. */
static bool is_joined_to_row(const char *word, const char *end) {
    if (schedule_after_name(word, end) - word != 2) {
        return false;
    }
    bool has_brackets = word + 2 < end && schedule_one_of(word[2], "([");
    return schedule_one_of(word[0], "rRwW") && schedule_letter(word[1]) && !has_brackets;
}

struct schedule_head schedule_read_head(const char *at, const char *end, bool implied) {
    struct schedule_head head = {.prefix = SCHEDULE_NO_TXN, .number = SCHEDULE_NO_TXN};
    if (schedule_take_txn(&at, end, &head.prefix)) {
        at = schedule_after_blanks(at, end);
        if (schedule_begins_with(at, end, ":.,;")) {
            at++;
        }
        at = schedule_after_blanks(at, end);
        implied = true;
    }

    head.word = at;
    head.lock = schedule_take_lock_word(&at, end);
    if (head.lock != SCHEDULE_NO_LOCK) {
        head.letter = SCHEDULE_LOCKING;
    } else {
        head.letter = take_operation(&at, end);
    }
    if (head.letter == 0 && implied && is_joined_to_row(head.word, end)) {
        at = head.word;
        head.letter = take_operation(&at, at + 1); /* only the R of RA */
    }

    head.word_end = at;
    head.end = at;
    if (head.letter != 0 && !schedule_take_number(&head.end, end, &head.number)) {
        take_later_txn(&head, end, implied);
    }
    read_context(&head, end);
    if (head.letter != 0 && head.number == SCHEDULE_NO_TXN) {
        take_last_txn(&head, end);
    }
    return head;
}

bool schedule_begins_step(const char *at, const char *end) {
    struct schedule_head head = schedule_read_head(at, end, SCHEDULE_TXN_UNKNOWN);
    return head.prefix != SCHEDULE_NO_TXN || head.number != SCHEDULE_NO_TXN;
}

const char *schedule_after_separators(const char *at, const char *end) {
    static const char *const separators[] = {",", ";", ".", "->", "→",  "⟶", "…", "<", ">",
                                             "⟨", "⟩", "{", "}",  "\"", "“", "”", "$", "&"};
    for (const char *before = NULL; at != before;) {
        before = schedule_after_blanks(at, end);
        at = schedule_after_dump(before, end);
        for (size_t i = 0; at < end && !schedule_letter(*at) && i < sizeof separators / sizeof separators[0]; i++) {
            (void)take(&at, end, separators[i]);
        }
    }
    return at;
}

/* Skips the letter of an exercise, `(a)`, `a)` or `a.`, if a step follows. */
static const char *after_item_letter(const char *start, const char *end) {
    const char *at = start;
    (void)take(&at, end, "(");
    if (end - at < 2 || !schedule_letter(at[0]) || (at[1] != ')' && at[1] != '.')) {
        return start;
    }
    at = schedule_after_blanks(at + 2, end);
    return schedule_begins_step(at, end) ? at : start;
}

const char *schedule_after_ordinal(const char *start, const char *end) {
    const char *at = start;
    int64_t number;
    (void)take(&at, end, "(");
    if (!schedule_take_number(&at, end, &number)) {
        return after_item_letter(start, end);
    }
    bool marked = take(&at, end, ".") || take(&at, end, ")");
    return marked ? schedule_after_blanks(at, end) : start;
}

/* Skips the name of a schedule, such as S1, `Schedule A`, S_{a} or H'. */
static const char *after_label_name(const char *at, const char *end) {
    if (take(&at, end, "schedule") || take(&at, end, "history")) {
        at = schedule_after_blanks(at, end);
    }
    while (at < end && schedule_letter(*at)) {
        at++;
    }

    int64_t number;
    bool has_number = schedule_take_number(&at, end, &number);
    if (!has_number && take(&at, end, "_")) {
        while (at < end && (schedule_letter(*at) || schedule_one_of(*at, "{}"))) {
            at++;
        }
    }

    static const char *const primes[] = {"'", "′", "’"};
    for (size_t i = 0; i < sizeof primes / sizeof primes[0]; i++) {
        if (take(&at, end, primes[i])) {
            break;
        }
    }
    return at;
}

/* Skips a label such as `S1:` or `H =`. Returns `start` if there is none. */
const char *schedule_after_label(const char *start, const char *end) {
    const char *at = start;
    int64_t number;
    if (at == end || !schedule_letter(*at) || schedule_take_txn(&at, end, &number)) {
        return start;
    }
    at = after_label_name(at, end);

    bool has_ampersand = false;
    for (; schedule_begins_with(at, end, "&$ \t\r"); at++) {
        has_ampersand |= *at == '&';
    }
    bool has_usual_name = *start == 'S' || *start == 'H';
    bool is_own_cell = has_usual_name && has_ampersand; /* as in LaTeX's `S_1 & r_1(x)` */
    bool has_sign = take(&at, end, ":=") || take(&at, end, ":") || take(&at, end, "=");
    if (!has_sign && !is_own_cell) {
        return start;
    }

    /* Before a sign, s1, e1 and v1 count as labels, although they can also be steps. */
    bool prefers_label = has_usual_name || schedule_one_of(*start, "seEvV");
    if (!prefers_label && schedule_begins_step(start, end)) {
        return start; /* `c1: r2(x)` must not lose its commit */
    }

    at = schedule_after_separators(at, end);
    bool is_own_line = has_usual_name && at == end;
    if (is_own_line || schedule_begins_step(at, end)) {
        return at;
    }
    return start;
}

bool schedule_looks_like(const char *text) {
    if (text[0] == '\0' || strpbrk(text, "([; \t\n") != NULL) {
        return true;
    }
    const char *end = text + strlen(text);
    return strpbrk(text, "./") == NULL && schedule_begins_step(schedule_after_label(text, end), end);
}
