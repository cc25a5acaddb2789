/* mistakes.c - collects and sorts mistakes. Insertion sort is fast enough here, and it keeps mistakes at the same
 * position in their order. */
#include "sim/experiments/config/mistakes.h"

#include <stdarg.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/encoding.h"

/* Mistakes beyond this number are not recorded. */
enum { MISTAKES_MAX = 1000 };

void mistakes_add(struct mistakes *mistakes, struct place place, const char *format, ...) {
    if (mistakes->count == MISTAKES_MAX) {
        return;
    }

    va_list arguments;
    va_start(arguments, format);
    char *sentence = text_format_new(format, arguments);
    va_end(arguments);

    vector_push(mistakes, ((struct mistake){.place = place, .sentence = sentence}));
}

static bool stands_before(struct place a, struct place b) {
    if (a.source != b.source) {
        return a.source < b.source;
    }
    if (a.line == b.line) {
        return a.column < b.column;
    }
    if (a.line == 0 || b.line == 0) {
        return b.line == 0; /* a mistake about the whole source follows those of its lines */
    }
    return a.line < b.line;
}

static void sort(struct mistakes *mistakes) {
    for (size_t i = 1; i < mistakes->count; i++) {
        struct mistake moving = mistakes->items[i];
        size_t at = i;
        for (; at > 0 && stands_before(moving.place, mistakes->items[at - 1].place); at--) {
            mistakes->items[at] = mistakes->items[at - 1];
        }
        mistakes->items[at] = moving;
    }
}

void mistakes_print(struct mistakes *mistakes, const char *const *names, struct text *out) {
    mistakes_print_labelled(mistakes, names, "", out);
}

void mistakes_print_labelled(struct mistakes *mistakes, const char *const *names, const char *label, struct text *out) {
    sort(mistakes);
    for (size_t i = 0; i < mistakes->count; i++) {
        const struct mistake *mistake = &mistakes->items[i];
        const struct place *place = &mistake->place;
        encoding_add_visible(names[place->source], out);
        if (place->line != 0) {
            text_add(out, ":%zu", place->line);
            if (place->column > 0) {
                text_add(out, ":%zu", place->column);
            }
        } else if (place->column > 1) { /* the start of a flag's value needs no number */
            text_add(out, ": byte %zu", place->column);
        }
        text_add(out, ": %s", label);
        encoding_add_visible(mistake->sentence, out);
        text_add(out, "\n");
    }
}

void mistakes_free(struct mistakes *mistakes) {
    for (size_t i = 0; i < mistakes->count; i++) {
        mem_free(mistakes->items[i].sentence);
    }
    vector_free(mistakes);
}
