/* diagram_script.c - lays out a diagram, as a script for gnuplot.
 *
 * One rule fits any play to the picture: take the largest font in which everything fits. A long play may continue in
 * further blocks at the right, like the columns of a newspaper. Each function that draws also returns the height that it
 * has used, so a trial with `out` NULL measures the layout. Lengths are in canvas units, and y grows downwards. */
#include <math.h>
#include <string.h>

#include "sim/diagrams/diagram.h"
#include "sim/experiments/figure/drawing.h"

#define RED "#B00020"

enum { BLOCKS_MAX = 3 };
enum { TEXT_BYTES_MAX = 50000 }; /* more text fits on no picture, and takes long to measure */
static const double FONT_MAX = 1.15, FONT_READABLE = 0.64, FONT_MIN = 0.35; /* relative to the font of the canvas */
static const double FONT_POINTS_MIN = 4;
static const double LEADING = 1.25, PADDING = 0.3; /* in font sizes */
static const double SPLIT_WIDTH_MIN = 10;          /* in font sizes. Only a line of this width may end inside a word */
static const double SMALL = 0.8;                   /* the font of step numbers and notes, relative to that of steps */

/* The room of a step, or of a line. */
struct step_row {
    int block;
    double top, bottom;
};

struct panel_layout {
    const struct diagram *diagram;
    double font, font_min;
    int blocks;
    bool has_explanations, has_rows;
    double left, top, right, bottom; /* the room for the diagram */
    struct step_row steps[DIAGRAM_STEPS_MAX];
    bool is_too_narrow; /* a word was split in a narrow lane */
    struct text *out;
};

/* ---- Text and shapes ---- */

struct pen {
    double font;
    const char *colour;
    bool is_bold, is_right; /* `is_right` aligns the text at the right edge */
};

static double width_of(const char *words, struct pen pen) {
    return canvas_text_width(words, pen.font) * (pen.is_bold ? CANVAS_BOLD : 1);
}

static double small_font(const struct panel_layout *layout, double share) {
    return fmax(share * layout->font, layout->font_min);
}

static int count_words(const char *words) {
    int count = 0;
    for (words += strspn(words, " \n"); *words != '\0'; words += strspn(words, " \n")) {
        words += strcspn(words, " \n");
        count++;
    }
    return count;
}

/* Writes the words between `left` and `right`, on as many lines as they need. */
static double write_text(struct panel_layout *layout, const char *words, struct pen pen, double left, double right,
                         double top) {
    SCOPED_TEXT(wrapped);
    int lines = canvas_wrap(words, pen.font * (pen.is_bold ? CANVAS_BOLD : 1), right - left, &wrapped);
    bool is_narrow = right - left < SPLIT_WIDTH_MIN * pen.font;
    if (is_narrow && count_words(text_string(&wrapped)) > count_words(words)) {
        layout->is_too_narrow = true;
    }

    char *rest = wrapped.bytes;
    for (int i = 0; layout->out != NULL && i < lines; i++) {
        text_add(layout->out, "set label ");
        drawing_add_quoted(layout->out, strsep(&rest, "\n"));
        text_add(layout->out, " at %.1f, %.1f %s front font %s',%.1f' textcolor rgb '%s'\n",
                 pen.is_right ? right : left, top + (i + 0.5) * LEADING * pen.font, pen.is_right ? "right" : "left",
                 pen.is_bold ? "bold . " : "", pen.font, pen.colour);
    }
    return lines * LEADING * pen.font;
}

static void fill(const struct panel_layout *layout, enum look_hue hue, double density, double left, double right,
                 double top, double bottom) {
    if (layout->out != NULL) {
        text_add(
            layout->out,
            "set object rectangle from %.1f, %.0f to %.1f, %.0f back fillcolor rgb '%s' fillstyle solid %g noborder\n",
            left, top, right, bottom, look_colours[hue].light, density);
    }
}

static void draw_arrow(const struct panel_layout *layout, double from, double to, double y, const char *colour,
                       double width) {
    text_add(layout->out,
             "set arrow from %.1f, %.1f to %.1f, %.1f front head size first %.1f, 22 fixed filled linewidth %.1f "
             "linecolor rgb '%s'\n",
             from, y, to, y, 0.6 * layout->font, width, colour);
}

/* ---- Places ---- */

static double number_width(const struct panel_layout *layout) { return 1.9 * layout->font; }

static double panel_gap(const struct panel_layout *layout) { return 0.9 * layout->font; }

static double block_width(const struct panel_layout *layout) {
    return (layout->right - layout->left + panel_gap(layout)) / layout->blocks;
}

static double panel_width(const struct panel_layout *layout) {
    return (block_width(layout) - number_width(layout)) / (double)layout->diagram->panels.count - panel_gap(layout);
}

static double panel_left(const struct panel_layout *layout, int block, size_t panel) {
    double first = layout->left + block * block_width(layout) + number_width(layout);
    return first + (double)panel * (panel_width(layout) + panel_gap(layout));
}

struct lane_span {
    double left, right;
};

static struct lane_span lane_span(const struct panel_layout *layout, double panel_left, int lane) {
    double gap = 0.25 * layout->font;
    double pitch = (panel_width(layout) + gap) / layout->diagram->lane_count;
    return (struct lane_span){panel_left + lane * pitch, panel_left + (lane + 1) * pitch - gap};
}

/* ---- The lanes ---- */

/* The colours are those of the time by cause, so they mean the same as in a timeline. */
static enum look_hue hue_of_wait(void) { return look_of_cause("time_lock_wait_ms"); }

/* In grey print, a committed lane is darker than one that is rolled back, and a wait is darker still. */
static void fill_lane(const struct panel_layout *layout, struct diagram_state state, struct lane_span lane,
                      struct step_row row) {
    enum look_hue hue = LOOK_GREY;
    double density = 0.2;
    if (state.waits) {
        hue = hue_of_wait();
        density = 0.33;
    } else if (state.fate == DIAGRAM_COMMITTED) {
        hue = look_of_cause("time_useful_ms");
        density = 0.3;
    } else if (state.fate == DIAGRAM_ROLLED_BACK) {
        hue = look_of_cause("time_aborted_ms");
        density = 0.14;
    }
    fill(layout, hue, density, lane.left, lane.right, row.top, row.bottom);
}

/* The left edge shows the fate without colour, also during a wait: it is solid for a commit, and dashed for a rollback. */
static void draw_edge(const struct panel_layout *layout, enum diagram_fate fate, double left, struct step_row row) {
    double right = left + 0.16 * layout->font;
    if (fate == DIAGRAM_COMMITTED) {
        fill(layout, look_of_cause("time_useful_ms"), 1, left, right, row.top, row.bottom);
    } else if (fate == DIAGRAM_ROLLED_BACK) {
        double pitch = round(0.6 * layout->font);
        int dashes = (int)ceil((row.bottom - row.top) / pitch);
        for (int i = 0; i < dashes; i++) {
            double top = row.top + i * pitch;
            fill(layout, look_of_cause("time_aborted_ms"), 1, left, right, top, fmin(top + pitch / 2, row.bottom));
        }
    }
}

static bool ends_transaction(const struct diagram_line *line, int lane) {
    return line->lane == lane && (line->kind == DIAGRAM_COMMITS || line->kind == DIAGRAM_ROLLS_BACK);
}

/* Neighbouring lines in the same state share one rectangle, because a viewer would show seams between several. */
static void draw_lane(const struct panel_layout *layout, size_t number, int lane, const struct step_row *rows) {
    const struct diagram_panel *panel = &layout->diagram->panels.items[number];
    for (size_t first = 0, last = 0; first < panel->lines.count; first = ++last) {
        struct diagram_state state = diagram_state_at(panel, lane, first);
        if (state.fate == DIAGRAM_NO_TRANSACTION) {
            continue;
        }
        while (!ends_transaction(&panel->lines.items[last], lane) && last + 1 < panel->lines.count &&
               rows[last + 1].block == rows[first].block &&
               diagram_state_at(panel, lane, last + 1).waits == state.waits) {
            last++;
        }

        struct step_row row = {.top = rows[first].top, .bottom = rows[last].bottom};
        if (ends_transaction(&panel->lines.items[last], lane)) {
            row.bottom -= PADDING / 2 * layout->font; /* a gap to the lane's next transaction */
        }
        struct lane_span span = lane_span(layout, panel_left(layout, rows[first].block, number), lane);
        fill_lane(layout, state, span, row);
        draw_edge(layout, state.fate, span.left, row);
    }
}

/* ---- The lines of a panel ---- */

static struct pen pen_of_result(const struct panel_layout *layout, const struct diagram_line *line) {
    struct pen pen = {.font = small_font(layout, 0.9), .colour = DRAWING_SOFT, .is_right = true};
    if (line->is_error) {
        pen.colour = RED;
        pen.is_bold = true;
    } else if (line->kind == DIAGRAM_WAITS) {
        pen.colour = look_colours[hue_of_wait()].text;
        pen.is_bold = true;
    }
    return pen;
}

static double last_line_width(const char *words, double font, double width) {
    SCOPED_TEXT(wrapped);
    canvas_wrap(words, font, width, &wrapped);
    const char *last_break = strrchr(text_string(&wrapped), '\n');
    return canvas_text_width(last_break != NULL ? last_break + 1 : text_string(&wrapped), font);
}

/* The result stands beside the end of the action if it has room there, and below it otherwise. */
static double write_line(struct panel_layout *layout, const struct diagram_line *line, struct lane_span lane,
                         double top) {
    double font = layout->font, padding = PADDING * font;
    double left = lane.left + 1.5 * padding, right = lane.right - padding;
    const char *action = text_string(&line->action), *result = text_string(&line->result);
    struct pen pen = {.font = font, .colour = line->kind == DIAGRAM_IDLE ? DRAWING_SOFT : DRAWING_INK};
    double y = top + padding / 2;
    y += write_text(layout, action, pen, left, right, y);

    pen = pen_of_result(layout, line);
    double free_width = right - left - last_line_width(action, font, right - left) - 2 * padding;
    if (action[0] != '\0' && result[0] != '\0' && width_of(result, pen) <= free_width) {
        write_text(layout, result, pen, left, right, y - LEADING * (font + pen.font) / 2);
    } else {
        y += write_text(layout, result, pen, left, right, y);
    }
    if (layout->has_rows) {
        y += write_text(layout, text_string(&line->rows), pen, left, right, y);
    }
    return y + padding / 2 - top;
}

/* An arrow leads from the waiter's lane into the lane of each blocker. Those of a deadlock are thicker, for grey print. */
static void draw_waits(const struct panel_layout *layout, const struct diagram_line *line, double left, double y) {
    struct lane_span own = lane_span(layout, left, line->lane);
    for (int lane = 0; lane < layout->diagram->lane_count; lane++) {
        struct lane_span other = lane_span(layout, left, lane);
        double from = lane > line->lane ? own.right : own.left;
        double to = (other.left + other.right) / 2;
        if ((line->in_cycle & 1U << lane) != 0) {
            draw_arrow(layout, from, to, y, RED, layout->font / 6);
        } else if ((line->blockers & 1U << lane) != 0) {
            draw_arrow(layout, from, to, y, look_colours[hue_of_wait()].text, layout->font / 14);
        }
    }
}

static void draw_panel(struct panel_layout *layout, size_t number) {
    const struct diagram_panel *panel = &layout->diagram->panels.items[number];
    struct step_row *rows = mem_new(panel->lines.count + 1, sizeof *rows);
    for (size_t i = 0; i < panel->lines.count; i++) {
        /* A line reaches to the end of its step, unless another line follows in that step. */
        const struct diagram_line *line = &panel->lines.items[i];
        struct step_row *row = &rows[i];
        double top = row->top;
        *row = layout->steps[line->step];
        row->top = fmax(row->top, top);

        double left = panel_left(layout, row->block, number);
        double height = write_line(layout, line, lane_span(layout, left, line->lane), row->top);
        draw_waits(layout, line, left, row->top + height / 2);
        if (i + 1 < panel->lines.count && line[1].step == line->step) {
            row->bottom = row->top + height;
            row[1].top = row->bottom;
        }
    }

    for (int lane = 0; lane < layout->diagram->lane_count; lane++) {
        draw_lane(layout, number, lane, rows);
    }
    mem_free(rows);
}

/* ---- Across the panels ---- */

static double draw_headings(struct panel_layout *layout, int block) {
    const struct diagram *diagram = layout->diagram;
    struct pen pen = {.font = layout->font, .colour = DRAWING_INK, .is_bold = true};
    double height = 0;
    for (size_t i = 0; diagram->panels.count > 1 && i < diagram->panels.count; i++) {
        double left = panel_left(layout, block, i);
        const char *heading = text_string(&diagram->panels.items[i].heading);
        height = fmax(height, write_text(layout, heading, pen, left, left + panel_width(layout), layout->top));
    }

    double padding = PADDING * layout->font;
    double top = layout->top + height + padding;
    double names_height = 0;
    for (size_t i = 0; i < diagram->panels.count; i++) {
        for (int lane = 0; lane < diagram->lane_count; lane++) {
            struct lane_span span = lane_span(layout, panel_left(layout, block, i), lane);
            const char *name = text_string(&diagram->lanes[lane]);
            names_height =
                fmax(names_height, write_text(layout, name, pen, span.left + 1.5 * padding, span.right, top));
            fill(layout, LOOK_INK, 1, span.left, span.right, top + names_height, top + names_height + 2);
        }
    }
    return height + names_height + 2 * padding;
}

/* Returns the height of the step in the panel in which it is highest. */
static double measure_step(struct panel_layout *layout, uint32_t step) {
    struct text *out = layout->out;
    layout->out = NULL;
    double highest = 0;
    for (size_t i = 0; i < layout->diagram->panels.count; i++) {
        const struct diagram_panel *panel = &layout->diagram->panels.items[i];
        double height = 0;
        for (size_t k = 0; k < panel->lines.count; k++) {
            const struct diagram_line *line = &panel->lines.items[k];
            if (line->step == step) {
                height += write_line(layout, line, lane_span(layout, /*panel_left=*/0, line->lane), /*top=*/0);
            }
        }
        highest = fmax(highest, height);
    }
    layout->out = out;
    return highest;
}

/* The verdict of a single panel may use the width of all blocks. */
static double draw_verdicts(struct panel_layout *layout, double top) {
    double height = 0;
    for (size_t i = 0; i < layout->diagram->panels.count; i++) {
        const struct diagram_panel *panel = &layout->diagram->panels.items[i];
        double left = panel_left(layout, 0, i);
        double right = layout->blocks > 1 ? layout->right : left + panel_width(layout);
        struct pen verdict = {small_font(layout, 0.9), panel->anomaly.length > 0 ? RED : DRAWING_INK, .is_bold = true};
        struct pen note = {small_font(layout, SMALL), DRAWING_SOFT, .is_bold = false};

        double y = top + 0.5 * layout->font;
        y += write_text(layout, text_string(&panel->verdict), verdict, left, right, y);
        y += write_text(layout, text_string(&panel->facts), note, left, right, y);
        if (layout->has_explanations) {
            y += write_text(layout, diagram_explanation(panel), note, left, right, y);
        }
        height = fmax(height, y - top);
    }
    return height;
}

/* Draws everything below the title, and returns whether it fits. */
static bool draw_all(struct panel_layout *layout) {
    uint32_t steps = layout->diagram->step_count;
    uint32_t steps_per_block = (steps + (uint32_t)layout->blocks - 1) / (uint32_t)layout->blocks;

    double y = 0, lowest = layout->top;
    for (uint32_t step = 0; step < steps; step++) {
        int block = (int)(step / steps_per_block);
        if (step % steps_per_block == 0) {
            y = layout->top + draw_headings(layout, block);
        }
        double height = measure_step(layout, step);
        layout->steps[step] = (struct step_row){.block = block, .top = y, .bottom = y + height};

        char number[16];
        snprintf(number, sizeof number, "%u", (unsigned)step + 1);
        struct pen pen = {.font = small_font(layout, SMALL), .colour = DRAWING_SOFT, .is_right = true};
        double right = panel_left(layout, block, 0) - PADDING * layout->font;
        write_text(layout, number, pen, right - number_width(layout), right, y + 0.28 * layout->font);
        y += height;
        lowest = fmax(lowest, y);
    }

    for (size_t i = 0; layout->out != NULL && i < layout->diagram->panels.count; i++) {
        draw_panel(layout, i);
    }
    lowest += draw_verdicts(layout, lowest);
    return lowest <= layout->bottom && !layout->is_too_narrow;
}

/* ---- Fitting ---- */

/* Returns the largest font in which the layout fits, or 0 if that font is below `font_min`. */
static double largest_font(struct panel_layout *layout, const struct canvas *canvas, double font_min) {
    for (int font = (int)round(FONT_MAX * canvas->font); font >= font_min; font--) {
        layout->font = font;
        layout->is_too_narrow = false;
        struct lane_span lane = lane_span(layout, /*panel_left=*/0, /*lane=*/0);
        if (lane.right - lane.left > 2 * font && draw_all(layout)) {
            return font;
        }
    }
    return 0;
}

/* Before the font becomes hard to read from the back of a room, the explanations are left out, and then the steps get more
 * blocks. */
static bool find_layout(struct panel_layout *layout, const struct canvas *canvas) {
    double readable_font = fmax(FONT_READABLE * canvas->font, layout->font_min);
    layout->blocks = 1;
    layout->has_explanations = canvas->has_caption;
    if (largest_font(layout, canvas, readable_font) > 0) {
        return true;
    }

    layout->has_explanations = false;
    int blocks_max = layout->diagram->panels.count == 1 ? BLOCKS_MAX : 1;
    int best_blocks = 1;
    double best_font = 0;
    for (; layout->blocks <= blocks_max && best_font < readable_font; layout->blocks++) {
        double font = largest_font(layout, canvas, layout->font_min);
        if (font > best_font) {
            best_font = font;
            best_blocks = layout->blocks;
        }
    }
    layout->font = best_font;
    layout->blocks = best_blocks;
    return best_font > 0;
}

static size_t text_bytes(const struct diagram *diagram) {
    size_t bytes = 0;
    for (size_t i = 0; i < diagram->panels.count; i++) {
        const struct diagram_panel *panel = &diagram->panels.items[i];
        for (size_t k = 0; k < panel->lines.count; k++) {
            bytes += panel->lines.items[k].action.length + panel->lines.items[k].result.length;
        }
    }
    return bytes;
}

bool diagram_script(const struct diagram *diagram, const struct canvas *canvas, const char *title, struct text *out) {
    if (diagram->is_too_large || text_bytes(diagram) > TEXT_BYTES_MAX) {
        return false;
    }

    SCOPED_TEXT(subtitle);
    if (diagram->panels.count == 1) {
        text_add(&subtitle, "%s%s", text_string(&diagram->panels.items[0].heading),
                 diagram->premises.length > 0 ? ". " : "");
    }
    text_add(&subtitle, "%s", text_string(&diagram->premises));

    double points_per_unit = 72 * canvas->pdf_inches;
    struct panel_layout layout = {.diagram = diagram,
                                  .font_min = fmax(FONT_MIN * canvas->font, FONT_POINTS_MIN / points_per_unit),
                                  .left = DRAWING_MARGIN * canvas->width - 0.5 * canvas->font,
                                  .right = (1 - DRAWING_MARGIN) * canvas->width,
                                  .top = drawing_add_title(canvas, title, text_string(&subtitle), SMALL, out) -
                                         0.25 * canvas->font,
                                  .bottom = canvas->height - 0.5 * canvas->font};

    /* A play that has no room for the returned rows shows only their number. */
    layout.has_rows = true;
    if (!find_layout(&layout, canvas)) {
        layout.has_rows = false;
        if (!find_layout(&layout, canvas)) {
            return false;
        }
    }

    text_add(out, "unset border\nunset tics\nset margins 0, 0, 0, 0\nset xrange [0:%g]\nset yrange [%g:0]\n",
             canvas->width, canvas->height);
    layout.out = out;
    draw_all(&layout);
    text_add(out, "plot -1 notitle\n"); /* this line is out of sight */
    return true;
}
