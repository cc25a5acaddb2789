#include "sim/experiments/table/footnotes.h"

#include <string.h>

static bool has_curve(const struct footnote *footnote, const char *curve) {
    for (size_t i = 0; i < footnote->curves.count; i++) {
        if (strcmp(footnote->curves.items[i], curve) == 0) {
            return true;
        }
    }
    return false;
}

static struct footnote *find_or_append(struct footnotes *footnotes, const char *curve, const struct mark *mark) {
    struct footnote added = {.mark = mark};
    mark_add_sentence_with(mark, /*extent=*/"", &added.reason);
    for (size_t i = 0; i < footnotes->count; i++) {
        struct footnote *known = &footnotes->items[i];
        bool has_same_reason = strcmp(text_string(&known->reason), text_string(&added.reason)) == 0;
        if (has_same_reason && (footnotes->joins_curves || has_curve(known, curve))) {
            text_free(&added.reason);
            return known;
        }
    }

    vector_push(footnotes, added);
    return &footnotes->items[footnotes->count - 1];
}

void footnotes_put(struct footnotes *footnotes, const char *curve, const struct mark *mark) {
    struct footnote *footnote = find_or_append(footnotes, curve, mark);
    if (footnote->mark->partial != mark->partial) {
        footnote->is_mixed = true;
    }
    if (!has_curve(footnote, curve)) {
        vector_push(&footnote->curves, mem_string(curve));
    }
}

void footnotes_end(struct footnotes *footnotes, struct text *out) {
    for (size_t i = 0; i < footnotes->count; i++) {
        struct footnote *footnote = &footnotes->items[i];
        for (size_t k = 0; k < footnote->curves.count; k++) {
            text_add(out, "%s%s", k == 0 ? "* " : ", ", footnote->curves.items[k]);
            mem_free(footnote->curves.items[k]);
        }
        text_add(out, ": ");
        if (footnote->is_mixed) {
            mark_add_sentence_with(footnote->mark, " in some or all replications", out);
        } else {
            mark_add_sentence(footnote->mark, out);
        }
        text_add(out, ".\n");

        vector_free(&footnote->curves);
        text_free(&footnote->reason);
    }
    vector_free(footnotes);
}
