/* canvas.c - the sizes of pictures. */
#include "sim/system/picture/canvas.h"

#include <math.h>
#include <string.h>

#include "sim/core/base/memory.h"

enum { PIXELS_PER_INCH = 96, PRINT_DOTS_PER_INCH = 300, PIXELS_MIN = 150, PIXELS_MAX = 4000 };
enum { UNITS_WIDE_MIN = 600, UNITS_HIGH_MIN = 400, PRINT_FONT = 21 };

const struct canvas canvas_default = {.width = 1280,
                                      .height = 800,
                                      .font = 22,
                                      .svg_pixels = 1,
                                      .png_pixels = 1,
                                      .pdf_inches = 0.01,
                                      .is_elastic = true,
                                      .has_title = true,
                                      .has_caption = true};

/* Makes a canvas from a size in pixels. Text grows with the area, from 8 points in print and 14 pixels on a screen.
 * It is smaller only if the graph would otherwise have no room. */
static struct canvas canvas_of(double width, double height, bool is_print) {
    double scale = sqrt(width * height / (canvas_default.width * canvas_default.height));
    scale = fmin(fmax(scale, is_print ? 0.5 : 0.64), fmin(width / UNITS_WIDE_MIN, height / UNITS_HIGH_MIN));
    return (struct canvas){.width = width / scale,
                           .height = height / scale,
                           .font = is_print ? PRINT_FONT : canvas_default.font,
                           .svg_pixels = scale,
                           .png_pixels = is_print ? scale * PRINT_DOTS_PER_INCH / PIXELS_PER_INCH : scale,
                           .pdf_inches = scale / PIXELS_PER_INCH,
                           .has_title = true,
                           .has_caption = true};
}

/* Removes the unit from a length. Returns the pixels per unit, or `otherwise` if the length has no unit. */
static double unit_cut(char *length, double otherwise) {
    static const struct {
        const char *name;
        double pixels;
    } units[] = {{"px", 1}, {"in", PIXELS_PER_INCH}, {"cm", PIXELS_PER_INCH / 2.54}, {"mm", PIXELS_PER_INCH / 25.4}};
    char *name = text_trim(length + strspn(length, "0123456789. "));
    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
        if (strcmp(name, units[i].name) == 0) {
            *name = '\0';
            return units[i].pixels;
        }
    }
    return otherwise;
}

static bool pixels_parse(const char *size, double *width, double *height, bool *is_print) {
    char *first = mem_string(size), *cross = strstr(first, "×");
    size_t cross_length = cross != NULL ? strlen("×") : 1;
    cross = cross != NULL ? cross : strchr(first, 'x');
    if (cross != NULL && cross > first && cross[-1] == 'p') {
        cross = strchr(cross + 1, 'x');
    }
    bool good = cross != NULL;
    if (good) {
        *cross = '\0';
        double height_unit = unit_cut(cross + cross_length, 1), width_unit = unit_cut(first, height_unit);
        good = text_parse_number(first, width) && text_parse_number(cross + cross_length, height);
        *width *= width_unit;
        *height *= height_unit;
        *is_print = height_unit > 1;
    }
    mem_free(first);
    return good;
}

bool canvas_parse(const char *size, struct canvas *canvas, struct text *error) {
    static const char *const names[] = {"slide", "paper"};
    double width = 0, height = 0;
    bool is_print = false;
    if (strcmp(size, "slide") == 0) {
        *canvas = canvas_default;
        canvas->height = 720;
        canvas->font = 28;
        canvas->is_slide = true;
        canvas->png_pixels = 1.5;
        canvas->pdf_inches = 1.0 / PIXELS_PER_INCH;
    } else if (strcmp(size, "paper") == 0) {
        *canvas = canvas_of(320, 256, true);
    } else if (!pixels_parse(size, &width, &height, &is_print)) {
        char suggestion[64];
        text_add(error, "`%s' is not slide, paper or a size such as 1600x900 or 12x8cm%s", size,
                 text_suggestion(suggestion, sizeof suggestion, size, names, sizeof names / sizeof names[0]));
        return false;
    } else if (fmin(width, height) < PIXELS_MIN || fmax(width, height) > PIXELS_MAX) {
        text_add(error, "`%s' is out of range. Give each side %d to %d pixels, or 4 to 105 cm as in 12x8cm", size,
                 PIXELS_MIN, PIXELS_MAX);
        return false;
    } else {
        *canvas = canvas_of(width, height, is_print);
    }
    return true;
}
