/* exercise_fates.c - reads a sentence that says what happens to the transactions:
 *
 *     all commit          T1 and T2 commit, T3 aborts          committed: T1, T2; aborted: T3
 *     nobody dies         only T1 commits                      T1 wounds T3
 *     no aborts           T1 waits for T2, T3 dies
 *
 * Any word could reverse the meaning, so a sentence with an unknown word is left to exercise_answer.c. */
#include <string.h>

#include "sim/schedules/homework/exercise_answer.h"
#include "sim/schedules/homework/exercise_plain.h"

enum fate { FATE_PASSES, FATE_FAILS, FATE_UNKNOWN };

/* The sets have a bit for each transaction. */
struct fates {
    unsigned all, known[2];
    unsigned subject;       /* the transactions that were named since the last verb */
    enum fate pending_verb; /* a verb that stands before its transactions */
    bool is_negated, is_only, says_yes, says_no;
};

static enum fate fate_of(enum exercise_kind kind, const char *word, size_t length) {
    bool passes, fails;
    if (kind == ASK_INTENTION) {
        passes = exercise_is_among(word, length, WORDS("accepted", "granted"));
        fails = exercise_is_among(word, length, WORDS("wait", "waits", "blocked"));
    } else if (kind == ASK_TIMESTAMPS) {
        passes = exercise_is_among(word, length, WORDS("accepted", "granted"));
        fails = exercise_is_among(word, length, WORDS("rejected"));
    } else {
        passes = exercise_is_among(
            word, length, WORDS("commit", "commits", "committed", "succeed", "succeeds", "survive", "survives"));
        fails = exercise_is_among(word, length,
                                  WORDS("abort", "aborts", "aborted", "die", "dies", "died", "fail", "fails", "wounded",
                                        "rolled", "rollback", "rollbacks"));
    }

    if (passes) {
        return FATE_PASSES;
    }
    return fails ? FATE_FAILS : FATE_UNKNOWN;
}

static enum fate opposite(enum fate fate) { return fate == FATE_FAILS ? FATE_PASSES : FATE_FAILS; }

static unsigned settled_txns(const struct fates *fates) { return fates->known[FATE_PASSES] | fates->known[FATE_FAILS]; }

/* Records the fate, such as a commit, for the transactions in `subject`. Returns false if there are none. */
static bool settle(struct fates *fates, enum fate fate) {
    if (fates->is_negated) {
        fate = opposite(fate);
    }
    fates->known[fate] |= fates->subject;
    if (fates->is_only) {
        fates->known[opposite(fate)] |= fates->all & ~fates->subject;
    }

    bool has_subject = fates->subject != 0;
    fates->subject = 0;
    fates->is_negated = false;
    fates->is_only = false;
    return has_subject;
}

static bool take_verb(struct fates *fates, enum fate verb) {
    enum fate pending = fates->pending_verb;
    if (pending == FATE_UNKNOWN && fates->subject != 0) {
        return settle(fates, verb);
    }
    fates->pending_verb = verb;
    if (pending == FATE_UNKNOWN) {
        return true;
    }
    return settle(fates, pending);
}

/* `next` is the word after `word`. */
static bool means_nobody(const char *word, size_t length, const char *next) {
    if (exercise_is_among(word, length, WORDS("no"))) {
        return exercise_is_among(next, strcspn(next, " .,!\""),
                                 WORDS("one", "transaction", "transactions", "step", "request", "abort", "aborts",
                                       "rollback", "rollbacks", "waits"));
    }
    return exercise_is_among(word, length, WORDS("none", "nobody", "nothing", "neither"));
}

/* Takes a word such as "all". It is the subject, unless the transactions are named too, as in "both T1 and T2". */
static bool take_everybody(struct fates *fates, const char *word, size_t length, const char *next) {
    if (fates->subject != 0 || exercise_begins_with_txn(next)) {
        return true;
    }

    fates->subject = fates->all & ~settled_txns(fates);
    if (exercise_is_among(word, length, WORDS("both"))) {
        return __builtin_popcount(fates->subject) == 2;
    }
    return true;
}

/* Takes a word that opens a clause or has no meaning here. */
static bool take_minor_word(struct fates *fates, const char *word, size_t length) {
    fates->says_no |= exercise_is_among(word, length, WORDS("no"));
    fates->says_yes |= exercise_is_among(word, length, WORDS("yes"));
    fates->is_only |= exercise_is_among(word, length, WORDS("only"));

    if (exercise_is_among(word, length, WORDS("yes", "no", "only", "but", "while", "so", "answer"))) {
        return fates->subject == 0;
    }
    return exercise_is_among(word, length,
                             WORDS("and", "is", "are", "gets", "will", "must", "can", "be", "do", "does", "the", "of",
                                   "them", "they", "other", "one", "three", "four", "transaction", "transactions",
                                   "step", "steps", "request", "requests", "back", "successfully", "at", "once",
                                   "there", "occur", "occurs"));
}

/* Takes a word that is no verb. Returns false if it makes the sentence unclear. */
static bool take_word(struct fates *fates, const char *word, size_t length) {
    const char *next = word + length + strspn(word + length, " ");
    if (length == strlen("t1") && exercise_begins_with_txn(word)) {
        fates->subject |= 1U << (word[1] - '0');
        return true;
    }
    if (means_nobody(word, length, next)) {
        fates->subject = fates->all;
        fates->is_negated = true;
        /* "no transaction T2 aborts" may mean "no, transaction T2 aborts". */
        bool names_txn_later = strpbrk(next, "123456789") != NULL;
        return !names_txn_later;
    }
    if (exercise_is_among(word, length, WORDS("all", "both", "every", "everyone", "everything", "others", "rest"))) {
        return take_everybody(fates, word, length, next);
    }

    if (exercise_is_among(word, length, WORDS("not", "cannot"))) {
        fates->is_negated = true;
        /* "T1 does not commit" is clear, but "not all commit" and "all do not commit" are not. */
        bool names_some_txns = fates->subject != 0 && fates->subject != fates->all;
        return names_some_txns && fates->pending_verb == FATE_UNKNOWN;
    }

    /* T2 fails both in "T1 wounds T2" and in "all commit except T2". pending_verb applies to the names that follow. */
    if (exercise_is_among(word, length, WORDS("wounds")) && fates->pending_verb == FATE_UNKNOWN) {
        fates->subject = 0;
        fates->pending_verb = FATE_FAILS;
        return true;
    }
    if (exercise_is_among(word, length, WORDS("except")) && fates->known[FATE_PASSES] == fates->all) {
        fates->known[FATE_PASSES] = 0;
        fates->pending_verb = FATE_FAILS;
        return true;
    }
    return take_minor_word(fates, word, length);
}

/* A wait does not say how a transaction ends. Takes "waits" or "waits for T2", and returns its length. Returns 0 if
 * the clause does not clearly end there. */
static size_t take_wait(struct fates *fates, const char *word, size_t length) {
    if (fates->subject == 0 || fates->pending_verb != FATE_UNKNOWN || fates->is_only) {
        return 0;
    }
    fates->subject = 0;
    fates->is_negated = false;

    const char *rest = word + length;
    if (strncmp(rest, " for ", strlen(" for ")) != 0 || !exercise_begins_with_txn(rest + strlen(" for "))) {
        return length;
    }
    rest += strlen(" for t2");

    const char *next = rest + strspn(rest, ", ");
    bool may_list_holders = *rest == ' ' || (exercise_begins_with_txn(next) && next[strlen("t3")] == ',');
    return may_list_holders ? 0 : (size_t)(rest - word);
}

/* Takes the word, phrase or sign at `at`, where a word has `length` bytes. Returns the bytes taken, or 0 if the
 * sentence becomes unclear. */
static size_t take_token(struct fates *fates, enum exercise_kind kind, const char *at, size_t length) {
    bool is_punctuation = length == 0;
    if (is_punctuation) {
        /* After "T1 aborts?" or a final colon, the real answer is still to come. */
        bool answer_follows = *at == '?' || strcmp(at, ":") == 0;
        return answer_follows ? 0 : 1;
    }
    if (strncmp(at, "by ", strlen("by ")) == 0 && exercise_begins_with_txn(at + strlen("by "))) {
        return strlen("by t1"); /* "wounded by T1" says nothing about the fate of T1 */
    }
    bool wants_aborted = exercise_questions[kind].if_no == EVIDENCE_ABORTED;
    if (wants_aborted && exercise_is_among(at, length, WORDS("wait", "waits", "waited"))) {
        return take_wait(fates, at, length);
    }

    enum fate verb = fate_of(kind, at, length);
    bool is_clear;
    if (verb != FATE_UNKNOWN) {
        is_clear = take_verb(fates, verb);
    } else {
        is_clear = take_word(fates, at, length);
    }
    return is_clear ? length : 0;
}

/* Returns false if the sentence is unclear. */
static bool read_sentence(struct fates *fates, enum exercise_kind kind, const char *line) {
    for (const char *at = line; *at != '\0';) {
        size_t length = strspn(at, "abcdefghijklmnopqrstuvwxyz0123456789");
        if (settled_txns(fates) == fates->all && exercise_is_among(at, length, WORDS("because", "since", "as"))) {
            break;
        }
        size_t taken = take_token(fates, kind, at, length);
        if (taken == 0) {
            return false;
        }
        at += taken;
    }

    if (fates->pending_verb != FATE_UNKNOWN) {
        return settle(fates, fates->pending_verb);
    }
    return fates->subject == 0;
}

/* Whether the fates answer the question, and agree with each other and with the yes or no. */
static bool is_consistent(const struct fates *fates, bool wants_aborted) {
    unsigned passed = fates->known[FATE_PASSES];
    unsigned failed = fates->known[FATE_FAILS];
    bool has_unknown_txn = (settled_txns(fates) & ~fates->all) != 0;
    if (has_unknown_txn || (passed & failed) != 0) {
        return false;
    }

    if (failed == 0) {
        return passed == fates->all && !fates->says_no;
    }
    return wants_aborted && !fates->says_yes;
}

bool exercise_fates_read(const struct exercise *exercise, const char *line, struct exercise_answer *answer) {
    struct fates fates = {.all = exercise_txn_set(exercise),
                          .pending_verb = FATE_UNKNOWN,
                          .says_yes = answer->says_yes,
                          .says_no = answer->says_no};
    bool wants_aborted = exercise_questions[exercise->kind].if_no == EVIDENCE_ABORTED;
    bool has_fates = wants_aborted || exercise->kind == ASK_TIMESTAMPS || exercise->kind == ASK_INTENTION;
    if (!has_fates) {
        return false;
    }
    if (!read_sentence(&fates, exercise->kind, line) || !is_consistent(&fates, wants_aborted)) {
        return false;
    }

    unsigned failed = fates.known[FATE_FAILS];
    answer->says_yes = failed == 0;
    answer->denies_fault = failed == 0 && !fates.says_yes;
    answer->says_no = fates.says_no;
    for (int txn = 1; txn <= EXERCISE_TXNS_MAX; txn++) {
        if ((failed & (1U << txn)) != 0) {
            answer->txns.items[answer->txns.count++] = txn;
        }
    }
    return true;
}
