#include "sim/experiments/table/footnotes.h"

#include <string.h>

void footnotes_put(struct footnotes *footnotes, const char *curve, const struct mark *mark) {
    struct footnote added = {.mark = mark};
    mark_add_sentence_with(mark, /*extent=*/"", &added.reason);
    for (size_t i = 0; i < footnotes->count; i++) {
        struct footnote *known = &footnotes->items[i];
        bool has_same_reason = strcmp(text_string(&known->reason), text_string(&added.reason)) == 0;
        if (has_same_reason && strcmp(text_string(&known->curve), curve) == 0) {
            known->is_mixed |= known->mark->partial != mark->partial;
            text_free(&added.reason);
            return;
        }
    }

    text_add(&added.curve, "%s", curve);
    vector_push(footnotes, added);
}

void footnotes_end(struct footnotes *footnotes, struct text *out) {
    for (size_t i = 0; i < footnotes->count; i++) {
        struct footnote *footnote = &footnotes->items[i];
        text_add(out, "* %s: ", text_string(&footnote->curve));
        if (footnote->is_mixed) {
            mark_add_sentence_with(footnote->mark, " in some or all replications", out);
        } else {
            mark_add_sentence(footnote->mark, out);
        }
        text_add(out, ".\n");

        text_free(&footnote->curve);
        text_free(&footnote->reason);
    }
    vector_free(footnotes);
}
