#include "sim/core/base/verdict/unseen.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"

/* The remedy for a type depends on the command, so the caller adds it. */
static const char *const remedies[UNSEEN_KINDS] = {
    [UNSEEN_PAUSE] = "Make it more likely, or make the runs longer",
    [UNSEEN_JOBS] = "Let jobs become due within the runs",
    [UNSEEN_DELAY] = "Shorten their delay, or set a longer --duration. For a clean-up, add the line `-- idle TYPE`",
    [UNSEEN_RETRY] = "The script may retry for ever, so check the condition of its \\if",
    [UNSEEN_OBJECT] = "Measure it with --on",
};

struct unseen unseen_of(enum unseen_kind kind, const char *format, ...) {
    struct unseen unseen = {.kind = kind};
    char fact[2 * sizeof unseen.fact];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(fact, sizeof fact, format, arguments);
    va_end(arguments);

    memcpy(unseen.fact, fact, encoding_prefix_length(fact, strlen(fact), sizeof unseen.fact - 1));
    return unseen;
}

bool unseen_overrule(const struct unseen *unseen, enum verdict_result *result, struct text *reason) {
    if (unseen->kind == UNSEEN_NOTHING || *result == VERDICT_MISSED) {
        return false;
    }

    *result = VERDICT_UNDECIDED;
    text_add(reason, "%s", reason->length > 0 ? ", but " : "");
    encoding_add_plain(unseen->fact, reason);
    if (remedies[unseen->kind] != NULL) {
        text_add(reason, ". %s", remedies[unseen->kind]);
    }
    return true;
}
