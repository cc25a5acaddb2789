#include "sim/experiments/table/footnotes.h"

#include <string.h>

static void put_word(struct footnote_words *words, const char *word) {
    for (size_t i = 0; i < words->count; i++) {
        if (strcmp(words->items[i], word) == 0) {
            return;
        }
    }
    vector_push(words, mem_string(word));
}

/* Adds the words as a list, and frees them. */
static void end_words(struct footnote_words *words, struct text *out) {
    for (size_t i = 0; i < words->count; i++) {
        text_add(out, "%s%s", i > 0 ? ", " : "", words->items[i]);
        mem_free(words->items[i]);
    }
    vector_free(words);
}

static struct footnote *find_or_append(struct footnotes *footnotes, const struct mark *mark, enum mark_kind kind) {
    /* Each algorithm has its own reason for an abort, which is only a detail of the footnote. */
    struct mark shared = *mark;
    shared.abort_reason = NULL;
    struct footnote added = {.mark = mark, .kind = kind};
    mark_add_reason(&shared, kind, /*extent=*/"", &added.reason);

    for (size_t i = 0; i < footnotes->count; i++) {
        if (strcmp(text_string(&footnotes->items[i].reason), text_string(&added.reason)) == 0) {
            text_free(&added.reason);
            return &footnotes->items[i];
        }
    }
    vector_push(footnotes, added);
    return &footnotes->items[footnotes->count - 1];
}

void footnotes_put(struct footnotes *footnotes, const char *curve, const struct mark *mark) {
    for (enum mark_kind kind = mark->kind; kind < MARK_KINDS; kind++) {
        if (!mark_names(mark, kind)) {
            continue;
        }

        struct footnote *footnote = find_or_append(footnotes, mark, kind);
        put_word(&footnote->curves, curve);
        if (mark->abort_reason != NULL) {
            put_word(&footnote->abort_reasons, mark->abort_reason);
        }
        if (mark_is_partial(mark, kind)) {
            footnote->has_partial = true;
        } else {
            footnote->has_whole = true;
        }
    }
}

static const char *extent_of(const struct footnote *footnote) {
    if (!footnote->has_partial) {
        return "";
    }
    return footnote->has_whole ? " in some or all replications" : MARK_PARTIAL;
}

void footnotes_end(struct footnotes *footnotes, struct text *out) {
    for (size_t i = 0; i < footnotes->count; i++) {
        struct footnote *footnote = &footnotes->items[i];
        SCOPED_TEXT(abort_reasons);
        end_words(&footnote->abort_reasons, &abort_reasons);
        struct mark shared = *footnote->mark;
        shared.abort_reason = abort_reasons.bytes;

        text_add(out, "* ");
        end_words(&footnote->curves, out);
        text_add(out, ": ");
        mark_add_reason(&shared, footnote->kind, extent_of(footnote), out);
        text_add(out, ".\n");
        text_free(&footnote->reason);
    }
    vector_free(footnotes);
}
