/* chart_names.c - writes the names of curves at their right ends.
 *
 * Each name follows its curve's symbol, so that it needs no colour. Names that would overlap move apart, and a thin line then joins each name to its curve. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/experiments/figure/chart.h"

static const double LINE = 1.25, INDENT = 0.6; /* in units of the names' font */
static const double SHIFT_MAX = 4;             /* the largest distance of a name from its curve, in font sizes */
static const double TIE = 0.1;        /* points that are closer than about this many font sizes look like one point */
static const double WIDTH_MAX = 0.25; /* the largest share of the canvas's width that the names may take */

struct name {
    const struct chart_curve *curve;
    double end_x, end_y; /* the curve's last point */
    double y, height;    /* y is the middle of the text */
};

struct curve_names {
    struct name items[CHART_CURVES_MAX]; /* from bottom to top */
    size_t count;
    double font, width, width_max;
    double sample_width; /* the room for the symbol or the piece of line before each name */
    bool shows_lines;
};

size_t chart_line_count(const struct text *text) {
    size_t count = 1;
    for (size_t i = 0; i < text->length; i++) {
        count += text->bytes[i] == '\n';
    }
    return count;
}

/* Returns the first blank outside brackets, or NULL. */
static char *next_blank(char *at) {
    for (int depth = 0; *at != '\0' && (depth > 0 || *at != ' '); at++) {
        depth += (*at == '(') - (*at == ')');
    }
    return *at != '\0' ? at : NULL;
}

/* Adds one name. If it is too wide, a new line starts at its bracket, or else at the last blank that fits. */
static void add_broken(char *name, double font, double width, struct text *out) {
    while (canvas_text_width(name, font) > width && next_blank(name) != NULL) {
        char *cut = next_blank(name);
        for (char *blank = cut; blank != NULL && cut[1] != '('; blank = next_blank(blank + 1)) {
            *blank = '\0';
            cut = canvas_text_width(name, font) <= width ? blank : cut;
            *blank = ' ';
        }
        text_add(out, "%.*s\n", (int)(cut - name), name);
        name = cut + 1;
    }
    text_add(out, "%s", name);
}

static double last_line_width(const struct text *text, double font) {
    const char *end = strrchr(text_string(text), '\n');
    return canvas_text_width(end != NULL ? end + 1 : text_string(text), font);
}

/* Adds the lines of the curve's name, without the words that say what limits the curve. */
static void add_name(const struct chart_curve *curve, double font, double width, struct text *out) {
    char *copy = mem_string(text_string(&curve->name)), *rest = copy;
    const char *separator = strchr(copy, ',') != NULL ? ";" : ",";
    while (rest != NULL) {
        char *piece = strsep(&rest, "\n");
        if (piece != copy) {
            text_add(out, last_line_width(out, font) + canvas_text_width(piece, font) + font <= width ? " " : "\n");
        }
        add_broken(piece, font, width - (rest != NULL ? font / 3 : 0), out);
        text_add(out, "%s", rest != NULL ? separator : "");
    }
    mem_free(copy);
}

double chart_wrap_name(const struct chart_curve *curve, double font, double width, struct text *out) {
    add_name(curve, font, width, out);
    char *limit = curve->limit != NULL ? mem_string(curve->limit) : NULL;
    for (char *rest = limit; rest != NULL;) {
        SCOPED_TEXT(lines);
        canvas_wrap(strsep(&rest, "\n"), font, width, &lines);
        text_add(out, "\n%s", text_string(&lines));
    }
    mem_free(limit);
    double widest = 0;
    char *copy = mem_string(text_string(out));
    for (char *rest = copy; rest != NULL;) {
        widest = fmax(widest, canvas_text_width(strsep(&rest, "\n"), font));
    }
    mem_free(copy);
    return widest;
}

/* Returns how far curve `a` is above `b` at their last points that visibly differ, or else at their ends. */
static double last_lead(const struct chart *chart, const struct chart_curve *a, const struct chart_curve *b) {
    for (size_t i = a->points.count, k = b->points.count; i > 0 && k > 0; i--, k--) {
        double lead = chart_y(chart, a->points.items[i - 1].y) - chart_y(chart, b->points.items[k - 1].y);
        if (fabs(lead) > TIE * chart->data->canvas.font) {
            return lead;
        }
    }
    return a->points.items[a->points.count - 1].y - b->points.items[b->points.count - 1].y;
}

/* Returns false if the curve has no name or does not end near the right edge. */
static bool name_insert(const struct chart *chart, const struct chart_curve *curve, struct curve_names *names) {
    if (curve->points.count == 0 || curve->name.length == 0 || names->count == CHART_CURVES_MAX) {
        return false;
    }
    const struct chart_point *end = &curve->points.items[curve->points.count - 1];
    SCOPED_TEXT(wrapped);
    double room = names->width_max - INDENT * names->font;
    names->width = fmax(names->width, chart_wrap_name(curve, CANVAS_BOLD * names->font, room, &wrapped));
    struct name name = {.curve = curve,
                        .end_x = chart_x(chart, end->x),
                        .end_y = chart_y(chart, end->y),
                        .height = LINE * names->font * (double)chart_line_count(&wrapped)};
    size_t i = names->count++;
    for (; i > 0 && last_lead(chart, names->items[i - 1].curve, curve) >= 0; i--) {
        names->items[i] = names->items[i - 1];
    }
    names->items[i] = name;
    return chart_fraction(&chart->x, end->x) > 0.9;
}

/* Places the names first..last without gaps, as near to their curves as `low` and `high` allow. Returns the bottom. */
static double block_place(struct name *first, const struct name *last, double low, double high) {
    double height = 0, sum = 0;
    for (struct name *name = first; name <= last; name++) {
        name->y = height + name->height / 2;
        sum += name->end_y - name->y;
        height += name->height;
    }
    double bottom = fmin(fmax(sum / (double)(last - first + 1), low), high - height);
    for (struct name *name = first; name <= last; name++) {
        name->y += bottom;
    }
    return bottom;
}

/* Whether symbols alone cannot tell the curves apart. */
static bool has_dashes(const struct chart *chart) {
    for (size_t i = 0; i < chart->curves.count; i++) {
        if (chart->curves.items[i].dashes > 0) {
            return true;
        }
    }
    return false;
}

/* Returns whether the names fit. */
static bool names_try(const struct chart *chart, double size, struct curve_names *names) {
    *names = (struct curve_names){.font = size * chart->data->canvas.font,
                                  .width_max = WIDTH_MAX * chart->data->canvas.width};
    names->shows_lines = has_dashes(chart);
    names->sample_width = (names->shows_lines ? 2.3 : 1.2) * chart->data->canvas.font;

    bool fit = chart->form == CHART_LINES && chart->figure->source != FIGURE_HISTOGRAMS;
    for (size_t i = 0; fit && i < chart->curves.count; i++) {
        fit = chart->curves.items[i].leader != i || name_insert(chart, &chart->curves.items[i], names);
    }
    if (chart->figure->source == FIGURE_SERIES && names->count > 1) { /* a legend, if all series end in one line */
        fit = fit && names->items[names->count - 1].end_y - names->items[0].end_y > TIE * names->font;
    }
    double low = chart->graph.bottom - 0.6 * names->font, high = chart->graph.top + 0.6 * names->font;
    for (size_t i = 0; i < names->count; i++) {
        struct name *first = &names->items[i];
        double bottom = block_place(first, first, low, high);
        while (first > names->items && bottom < first[-1].y + first[-1].height / 2) {
            bottom = block_place(--first, &names->items[i], low, high);
        }
        fit = fit && bottom >= low;
    }
    for (size_t i = 0; i < names->count; i++) {
        fit = fit && fabs(names->items[i].y - names->items[i].end_y) <= SHIFT_MAX * names->font;
    }
    return fit && names->width + INDENT * names->font <= names->width_max;
}

static bool names_place(const struct chart *chart, struct curve_names *names) {
    return names_try(chart, 0.9, names) || names_try(chart, 0.78, names) || names_try(chart, 0.68, names);
}

double chart_names_width(const struct chart *chart) {
    struct curve_names names;
    return names_place(chart, &names) ? names.sample_width + names.width + (INDENT + 0.8) * names.font : 0;
}

static void add_name_sample(const struct chart *chart, const struct curve_names *names, const struct name *name,
                            struct text *out) {
    double left = chart->graph.right + INDENT * names->font;
    double width = names->sample_width - 0.3 * chart->data->canvas.font;
    double first_line = name->y + (name->height - LINE * names->font) / 2;
    if (names->shows_lines) {
        chart_add_sample(chart, name->curve, left, first_line, width, out);
    } else {
        chart_add_symbol(chart, name->curve, left + width / 2, first_line, out);
    }
}

void chart_add_names(const struct chart *chart, struct text *out) {
    struct curve_names names;
    names_place(chart, &names);
    double font = names.font, right = chart->graph.right;
    for (const struct name *name = names.items; name < names.items + names.count; name++) {
        if (fabs(name->y - name->end_y) > name->height / 2) {
            text_add(out, "set arrow from ");
            chart_add_position(chart, name->end_x + 0.5 * font, name->end_y, out);
            text_add(out, " to ");
            chart_add_position(chart, right + (INDENT - 0.15) * font, name->y, out);
            text_add(out, " nohead linewidth 1 linecolor rgb '%s'\n", look_colours[name->curve->look.hue].light);
        }
        add_name_sample(chart, &names, name, out);

        SCOPED_TEXT(wrapped);
        add_name(name->curve, CANVAS_BOLD * font, names.width_max - INDENT * font, &wrapped);
        size_t bold_lines = chart_line_count(&wrapped), line = 0;
        text_clear(&wrapped);
        chart_wrap_name(name->curve, CANVAS_BOLD * font, names.width_max - INDENT * font, &wrapped);
        double y = name->y + (name->height + LINE * font) / 2;
        for (char *rest = wrapped.bytes; rest != NULL;) {
            y -= LINE * font;
            text_add(out, "set label ");
            drawing_add_quoted(out, strsep(&rest, "\n"));
            text_add(out, " at ");
            chart_add_position(chart, right + INDENT * font + names.sample_width, y, out);
            text_add(out, " font %s',%.1f' textcolor rgb '%s'\n", line++ < bold_lines ? "bold . " : "", font,
                     look_colours[name->curve->look.hue].text);
        }
    }
}
