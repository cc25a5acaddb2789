#include "sim/experiments/figure/small_print.h"

#include <limits.h>
#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "sim/experiments/figure/drawing.h"

constexpr double SCALE_MIN = 0.8; /* the font shrinks this far to save a line */

struct small_print_choice {
    const struct canvas *canvas;
    const char *const *parts;
    size_t lengths[SMALL_PRINT_PARTS]; /* of the chosen start of each part */
};

static double usual_font(const struct canvas *canvas) {
    return fmax(round(SMALL_PRINT_FONT * canvas->font), drawing_font_min(canvas));
}

static int count_lines(const struct canvas *canvas, const char *words, double font) {
    SCOPED_TEXT(unused);
    return canvas_wrap(words, font, drawing_text_room(canvas), &unused);
}

int small_print_count_lines(const struct canvas *canvas, const char *words) {
    return count_lines(canvas, words, fmax(ceil(SCALE_MIN * usual_font(canvas)), drawing_font_min(canvas)));
}

static void add_paragraph(const struct small_print_choice *choice, struct text *out) {
    for (size_t part = 0; part < SMALL_PRINT_PARTS; part++) {
        if (choice->lengths[part] > 0 && out->length > 0) {
            text_add(out, " ");
        }
        for (size_t i = 0; i < choice->lengths[part]; i++) {
            char character = choice->parts[part][i];
            text_add(out, "%c", character == '\n' ? ' ' : character);
        }
    }
}

static int count_chosen_lines(const struct small_print_choice *choice) {
    SCOPED_TEXT(paragraph);
    add_paragraph(choice, &paragraph);
    return small_print_count_lines(choice->canvas, text_string(&paragraph));
}

/* Chooses the next sentence of the part. Returns false if it has none. */
static bool take_sentence(struct small_print_choice *choice, enum small_print_part part) {
    const char *words = choice->parts[part];
    if (words == NULL) {
        return false;
    }
    const char *end = words + choice->lengths[part];
    end += strspn(end, " \n");
    if (*end == '\0') {
        return false;
    }

    do {
        end++;
    } while (*end != '\0' && *end != '\n' && (end[-1] != '.' || *end != ' '));
    choice->lengths[part] = (size_t)(end - words);
    return true;
}

/* Chooses further sentences of the part, while they add no line beyond `lines_max`. */
static void take_fitting(struct small_print_choice *choice, enum small_print_part part, int lines_max) {
    lines_max = MAX(lines_max, count_chosen_lines(choice));
    struct small_print_choice longer = *choice;
    while (take_sentence(&longer, part) && count_chosen_lines(&longer) <= lines_max) {
        *choice = longer;
    }
}

struct small_print small_print_choose(const struct canvas *canvas, const struct small_print_request *request) {
    struct small_print_choice choice = {.canvas = canvas, .parts = request->parts};
    take_fitting(&choice, SMALL_PRINT_SERVER, INT_MAX);
    take_fitting(&choice, SMALL_PRINT_FIT, INT_MAX);
    (void)take_sentence(&choice, SMALL_PRINT_WARNINGS);
    take_fitting(&choice, SMALL_PRINT_WARNINGS, SMALL_PRINT_LINES);
    take_fitting(&choice, SMALL_PRINT_METHOD, SMALL_PRINT_LINES);
    take_fitting(&choice, SMALL_PRINT_EXPLANATION, request->explanation_lines);

    struct small_print print = {.lines = count_chosen_lines(&choice), .font = usual_font(canvas)};
    add_paragraph(&choice, &print.words);
    while (count_lines(canvas, text_string(&print.words), print.font) > print.lines) {
        print.font--;
    }
    return print;
}
