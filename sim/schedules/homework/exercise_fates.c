/* exercise_fates.c - reads a sentence that says what happens to the transactions:
 *
 *     all commit          T1 and T2 commit, T3 aborts          committed: T1, T2; aborted: T3
 *     nobody dies         only T1 commits                      T1 wounds T3
 *     no aborts           T1 waits for T2, T3 dies
 *
 * Any word could reverse the meaning, so a sentence with an unknown word is left to exercise_answer.c. */
#include <ctype.h>
#include <string.h>

#include "sim/schedules/homework/exercise_answer.h"
#include "sim/schedules/homework/exercise_plain.h"

enum fate { FATE_PASSES, FATE_FAILS, FATE_UNKNOWN };

/* The sets have a bit for each transaction. */
struct fates {
    unsigned all, known[2];
    unsigned subject; /* the transactions that were named since the last verb */
    enum fate label;  /* a verb that stands before its transactions */
    bool is_negated, is_only, says_yes, says_no;
};

static enum fate fate_of(enum exercise_kind kind, const char *word, size_t length) {
    bool is_about_steps = kind == ASK_TIMESTAMPS || kind == ASK_INTENTION;
    const char *passes =
        is_about_steps ? " accepted granted " : " commit commits committed succeed succeeds survive survives ";
    const char *fails = kind == ASK_INTENTION ? " wait waits blocked "
                        : is_about_steps
                            ? " rejected "
                            : " abort aborts aborted die dies died fail fails wounded rolled rollback rollbacks ";
    return exercise_is_among(word, length, passes)  ? FATE_PASSES
           : exercise_is_among(word, length, fails) ? FATE_FAILS
                                                    : FATE_UNKNOWN;
}

/* Records the fate, such as a commit, for the transactions in `subject`. Returns false if there are none. */
static bool settle(struct fates *fates, enum fate fate) {
    bool fails = (fate == FATE_FAILS) != fates->is_negated, has_subject = fates->subject != 0;
    fates->known[fails] |= fates->subject;
    fates->known[!fails] |= fates->is_only ? fates->all & ~fates->subject : 0;
    fates->subject = 0;
    fates->is_negated = fates->is_only = false;
    return has_subject;
}

static bool take_verb(struct fates *fates, enum fate verb) {
    enum fate label = fates->label;
    if (label == FATE_UNKNOWN && fates->subject != 0) {
        return settle(fates, verb);
    }
    fates->label = verb;
    return label == FATE_UNKNOWN || settle(fates, label);
}

/* Takes a word that is no verb. */
static bool take_word(struct fates *fates, const char *word, size_t length) {
    const char *next = word + length + strspn(word + length, " ");
    bool is_no = exercise_is_among(word, length, " no ");
    if (length == 2 && word[0] == 't' && isdigit((unsigned char)word[1])) {
        fates->subject |= 1U << (word[1] - '0');
    } else if (exercise_is_among(word, length, " none nobody nothing neither ") ||
               (is_no && exercise_is_among(
                             next, strcspn(next, " .,!\""),
                             " one transaction transactions step request abort aborts rollback rollbacks waits "))) {
        fates->subject = fates->all;
        fates->is_negated = true;
        return strpbrk(next, "123456789") == NULL; /* "no transaction T2 aborts" lacks a comma */
    } else if (exercise_is_among(word, length, " all both every everyone everything others rest ")) {
        bool is_subject = fates->subject == 0 && (next[0] != 't' || !isdigit((unsigned char)next[1]));
        fates->subject |= is_subject ? fates->all & ~fates->known[FATE_PASSES] & ~fates->known[FATE_FAILS] : 0;
        return word[0] != 'b' || !is_subject || __builtin_popcount(fates->subject) == 2;
    } else if (exercise_is_among(word, length, " not cannot ")) {
        fates->is_negated = true;
        return fates->subject != 0 && fates->subject != fates->all && fates->label == FATE_UNKNOWN;
    } else if (exercise_is_among(word, length, " wounds ") && fates->label == FATE_UNKNOWN) {
        fates->subject = 0;
        fates->label = FATE_FAILS;
    } else if (exercise_is_among(word, length, " except ") && fates->known[FATE_PASSES] == fates->all) {
        fates->known[FATE_PASSES] = 0;
        fates->label = FATE_FAILS;
    } else {
        fates->says_no |= is_no;
        fates->says_yes |= exercise_is_among(word, length, " yes ");
        fates->is_only |= exercise_is_among(word, length, " only ");
        return (fates->subject == 0 && exercise_is_among(word, length, " yes no only but while so answer ")) ||
               exercise_is_among(
                   word, length,
                   " and is are gets will must can be do does the of them they other one three four "
                   "transaction transactions step steps request requests back successfully at once there occur occurs ");
    }
    return true;
}

static bool begins_with_txn(const char *at) { return at[0] == 't' && isdigit((unsigned char)at[1]); }

/* A wait does not say how a transaction ends. Takes "waits" or "waits for T2", and returns its length. Returns 0 if
 * the clause does not clearly end there. */
static size_t take_wait(struct fates *fates, const char *word, size_t length) {
    if (fates->subject == 0 || fates->label != FATE_UNKNOWN || fates->is_only) {
        return 0;
    }
    fates->subject = 0;
    fates->is_negated = false;

    const char *rest = word + length;
    if (strncmp(rest, " for ", strlen(" for ")) != 0 || !begins_with_txn(rest + strlen(" for "))) {
        return length;
    }
    rest += strlen(" for t2");

    const char *next = rest + strspn(rest, ", ");
    bool may_list_holders = *rest == ' ' || (begins_with_txn(next) && next[strlen("t3")] == ',');
    return may_list_holders ? 0 : (size_t)(rest - word);
}

bool exercise_fates_read(const struct exercise *exercise, const char *line, struct exercise_answer *answer) {
    struct fates fates = {.all = exercise_txn_set(exercise),
                          .label = FATE_UNKNOWN,
                          .says_yes = answer->says_yes,
                          .says_no = answer->says_no};
    bool wants_aborted = exercise_questions[exercise->kind].if_no == EVIDENCE_ABORTED;
    bool is_clear = wants_aborted || exercise->kind == ASK_TIMESTAMPS || exercise->kind == ASK_INTENTION;
    for (const char *at = line; is_clear && *at != '\0';) {
        size_t length = strspn(at, "abcdefghijklmnopqrstuvwxyz0123456789");
        enum fate verb = fate_of(exercise->kind, at, length);
        if (exercise_is_among(at, length, " because since as ") &&
            (fates.known[FATE_PASSES] | fates.known[FATE_FAILS]) == fates.all) {
            break;
        }
        if (strncmp(at, "by t", strlen("by t")) == 0 && isdigit((unsigned char)at[strlen("by t")])) {
            length = strlen("by t1");
        } else if (wants_aborted && exercise_is_among(at, length, " wait waits waited ")) {
            length = take_wait(&fates, at, length);
            is_clear = length > 0;
        } else if (length > 0) {
            is_clear = verb != FATE_UNKNOWN ? take_verb(&fates, verb) : take_word(&fates, at, length);
        }
        is_clear &= *at != '?' && strcmp(at, ":") != 0; /* the answer follows on the next line */
        at += length > 0 ? length : 1;
    }
    is_clear &= fates.label != FATE_UNKNOWN ? settle(&fates, fates.label) : fates.subject == 0;
    unsigned passed = fates.known[FATE_PASSES], failed = fates.known[FATE_FAILS];
    if (!is_clear || (passed & failed) != 0 || ((passed | failed) & ~fates.all) != 0 ||
        (failed == 0 ? passed != fates.all || fates.says_no : !wants_aborted || fates.says_yes)) {
        return false;
    }

    answer->says_yes = failed == 0;
    answer->denies_fault = failed == 0 && !fates.says_yes;
    answer->says_no = fates.says_no;
    for (; failed != 0; failed &= failed - 1) {
        answer->txns.items[answer->txns.count++] = __builtin_ctz(failed);
    }
    return true;
}
