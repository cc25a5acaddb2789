/* canvas.c - the sizes of pictures. */
#include "sim/system/picture/canvas.h"

#include <math.h>
#include <string.h>

#include "sim/core/base/memory.h"

#define PIXELS_PER_INCH     96
#define PRINT_DOTS_PER_INCH 300
#define PIXELS_MIN          150
#define PIXELS_MAX          4000
#define UNITS_WIDE_MIN      600
#define UNITS_HIGH_MIN      400
#define PRINT_FONT          21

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
    /* The scale is the number of pixels per unit of the layout. */
    double scale = sqrt(width * height / (canvas_default.width * canvas_default.height));
    double scale_min = is_print ? 0.5 : 0.64; /* these give the 8 points and the 14 pixels */
    double scale_max = fmin(width / UNITS_WIDE_MIN, height / UNITS_HIGH_MIN);
    scale = fmin(fmax(scale, scale_min), scale_max);

    struct canvas canvas = {.width = width / scale,
                            .height = height / scale,
                            .font = canvas_default.font,
                            .svg_pixels = scale,
                            .png_pixels = scale,
                            .pdf_inches = scale / PIXELS_PER_INCH,
                            .has_title = true,
                            .has_caption = true};
    if (is_print) {
        canvas.font = PRINT_FONT;
        canvas.png_pixels = scale * PRINT_DOTS_PER_INCH / PIXELS_PER_INCH;
    }
    return canvas;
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

/* Ends the text after its width, and returns the height, or NULL. The x of the unit px does not separate the two. */
static char *cut_at_times_sign(char *size) {
    const char *sign = strstr(size, "×") != NULL ? "×" : "x";
    char *cross = strstr(size, sign);
    bool is_in_unit = cross != NULL && cross > size && cross[-1] == 'p';
    if (is_in_unit) {
        sign = "x";
        cross = strstr(cross + 1, sign);
    }
    if (cross == NULL) {
        return NULL;
    }

    *cross = '\0';
    return cross + strlen(sign);
}

static bool pixels_parse(const char *size, double *width, double *height, bool *is_print) {
    SCOPED_TEXT(copy);
    text_add_bytes(&copy, size, strlen(size));
    char *width_text = copy.bytes;
    char *height_text = cut_at_times_sign(width_text);
    if (height_text == NULL) {
        return false;
    }

    /* unit_cut removes the unit from the text, and returns its size in pixels. A width without a unit has that of
     * the height, as in 12x8cm. */
    double height_unit = unit_cut(height_text, /* otherwise */ 1);
    double width_unit = unit_cut(width_text, height_unit);
    if (!text_parse_number(width_text, width) || !text_parse_number(height_text, height)) {
        return false;
    }

    *width *= width_unit;
    *height *= height_unit;
    *is_print = height_unit > 1; /* in, cm and mm are larger than a pixel */
    return true;
}

bool canvas_parse(const char *size, struct canvas *canvas, struct text *error) {
    static const char *const names[] = {"slide", "paper"};
    if (strcmp(size, "slide") == 0) {
        *canvas = canvas_default;
        canvas->height = 720;
        canvas->font = 28;
        canvas->is_slide = true;
        canvas->png_pixels = 1.5; /* gives 1920x1080 */
        canvas->pdf_inches = 1.0 / PIXELS_PER_INCH;
        return true;
    }
    if (strcmp(size, "paper") == 0) {
        *canvas = canvas_of(320, 256, /* is_print */ true);
        return true;
    }

    double width = 0, height = 0;
    bool is_print = false;
    if (!pixels_parse(size, &width, &height, &is_print)) {
        char suggestion[64];
        text_add(error, "`%s' is not slide, paper or a size such as 1600x900 or 12x8cm%s", size,
                 text_suggestion(suggestion, sizeof suggestion, size, names, sizeof names / sizeof names[0]));
        return false;
    }
    if (fmin(width, height) < PIXELS_MIN || fmax(width, height) > PIXELS_MAX) {
        text_add(error, "`%s' is out of range. Give each side %d to %d pixels, or 4 to 105 cm as in 12x8cm", size,
                 PIXELS_MIN, PIXELS_MAX);
        return false;
    }

    *canvas = canvas_of(width, height, is_print);
    return true;
}
