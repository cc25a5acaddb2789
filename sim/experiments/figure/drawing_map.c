/* drawing_map.c - draws a map that shows the best group for each pair of values of two axes.
 *
 * A cell has the winner's colour and name, and its lead over the second best. It shows a tie if their difference is
 * less than the root of the sum of their squared half-widths. Axis values are evenly spaced, in the order of the
 * sweep. The cells are computed here and stored in the script as a data block. */
#include <math.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/config/sentence.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/figure/drawing.h"
#include "sim/experiments/figure/hiding.h"

enum { GREY_CELL = 0 }; /* in a standard figure, a tie has this number in place of that of a group */
enum { HIDDEN_CELL = -1 };

struct map {
    const struct figure *figure;
    const struct cells *data;
    size_t x, y, group, value, interval;   /* columns */
    VECTOR(size_t) x_rows, y_rows, groups; /* rows in which a value first appears */
    size_t *group_places;                  /* for each row: its index in groups */
    size_t *first_rows, *next_rows;        /* the list of the rows of each cell; 0 ends a list */
    double name_width, lead_width;         /* the widest texts in the cells, in font sizes */
    double name_font, lead_font;
    bool *has_cells; /* for GREY_CELL, and for the number of each group from 1 on */
    bool *hidden_rows;
    bool *wins; /* for each group: whether it wins at least one cell */
};

static size_t *first_at(const struct map *map, size_t x, size_t y) {
    return &map->first_rows[x * map->y_rows.count + y];
}

static void values_find(struct map *map) {
    /* Values are numbered in the order in which they first appear, so a new value has the next number. */
    size_t *xs = cells_number_values(map->data, &map->x, 1);
    size_t *ys = cells_number_values(map->data, &map->y, 1);
    map->group_places = cells_number_values(map->data, &map->group, 1);
    for (size_t row = 1; row < map->data->rows; row++) {
        if (xs[row] == map->x_rows.count) {
            vector_push(&map->x_rows, row);
        }
        if (ys[row] == map->y_rows.count) {
            vector_push(&map->y_rows, row);
        }
        if (map->group_places[row] == map->groups.count) {
            vector_push(&map->groups, row);
        }
    }

    /* The rows are prepended from the last one on, so each cell's list has the order of the file. */
    map->first_rows = mem_new(map->x_rows.count * map->y_rows.count, sizeof *map->first_rows);
    map->next_rows = mem_new(map->data->rows, sizeof *map->next_rows);
    for (size_t row = map->data->rows - 1; row > 0; row--) {
        map->next_rows[row] = *first_at(map, xs[row], ys[row]);
        *first_at(map, xs[row], ys[row]) = row;
    }
    mem_free(xs);
    mem_free(ys);
}

/* Checks that only x, y and the group vary. Otherwise a cell would have several rows for one group. */
static bool shows_all_axes(const struct map *map, struct text *error) {
    size_t axes = cells_keys(map->data);
    for (size_t i = 0; i < axes && i < map->data->width; i++) {
        bool is_shown = i == map->x || i == map->y || i == map->group;
        if (!is_shown && cells_vary(map->data, i)) {
            text_add(error, "[figure %s]: a map shows x, y and group, and `%s` varies too: pick a value with --only",
                     map->figure->name, cells_at(map->data, 0, i));
            return false;
        }
    }
    return true;
}

static bool is_better(const struct map *map, size_t row, size_t than) {
    double value = cells_number(map->data, row, map->value);
    double other = cells_number(map->data, than, map->value);
    return map->figure->lowest ? value < other : value > other;
}

/* The best and the second best row of a cell; 0 if there is none. */
static void find_best_two(const struct map *map, size_t x, size_t y, size_t *best, size_t *second) {
    *best = *second = 0;
    for (size_t row = *first_at(map, x, y); row > 0; row = map->next_rows[row]) {
        bool is_barred = map->data->misleading_throughput != NULL && map->data->misleading_throughput[row];
        if (is_barred || !isfinite(cells_number(map->data, row, map->value)) ||
            drawing_misleads(map->figure, map->data, row, map->figure->value)) {
            continue;
        }

        if (*best == 0 || is_better(map, row, *best)) {
            *second = *best;
            *best = row;
        } else if (*second == 0 || is_better(map, row, *second)) {
            *second = row;
        }
    }
}

static bool is_tie(const struct map *map, size_t best, size_t second) {
    double ours = cells_number(map->data, best, map->interval);
    double theirs = cells_number(map->data, second, map->interval);
    double apart = fabs(cells_number(map->data, best, map->value) - cells_number(map->data, second, map->value));
    return apart == 0 || sentence_is_noise(apart, ours, theirs);
}

/* Adds the winner's lead, such as "+12%", or a tie, such as "= occ". `best` and `second` are rows of the data.
 * `second` is 0 if there is no runner-up. */
static void add_lead(const struct map *map, size_t best, size_t second, struct text *out) {
    bool has_no_rival = second == 0;
    if (has_no_rival) {
        text_add(out, " ");
        return;
    }
    if (is_tie(map, best, second)) {
        const char *rival = cells_at(map->data, second, map->group);
        text_add(out, "= ");
        if (!map->figure->has_typed_names || !figure_add_given_name(map->figure, map->figure->group, rival, out)) {
            label_add_cell(map->figure->group, rival, out);
        }
        return;
    }

    double best_value = cells_number(map->data, best, map->value);
    double second_value = cells_number(map->data, second, map->value);
    double high = fmax(best_value, second_value);
    double low = fmin(best_value, second_value);
    double lead_percent = (high / low - 1) * 100;
    bool is_over_tenfold = low <= 0 || lead_percent > 900;
    bool rounds_below_ten = lead_percent < 9.95;
    if (is_over_tenfold) {
        text_add(out, "> 10 x");
    } else if (rounds_below_ten) {
        text_add(out, "+%.1f%%", lead_percent);
    } else {
        text_add(out, "+%.0f%%", lead_percent);
    }
}

static void add_name(const struct map *map, size_t row, struct text *out) {
    enum { COLUMNS_FEW = 4 }; /* narrower cells get brief names */
    const char *value = cells_at(map->data, row, map->group);
    if (map->group == DRAWING_ALGORITHM_COLUMN) {
        bool is_brief = map->x_rows.count > COLUMNS_FEW;
        drawing_add_label(map->figure, map->data, &map->group, 1, row, is_brief, out);
    } else if (!figure_add_given_name(map->figure, map->figure->group, value, out)) {
        label_add_cell(map->figure->group, value, out);
    }
}

/* A cell of the data block has no way to write a double quote or a line break. */
static void make_plain(struct text *out) {
    for (size_t i = 0; i < out->length; i++) {
        if (out->bytes[i] == '"') {
            out->bytes[i] = '\'';
        } else if (out->bytes[i] == '\n') {
            out->bytes[i] = ' ';
        }
    }
}

static void add_cell(struct map *map, size_t x, size_t y, struct text *out) {
    size_t best, second;
    find_best_two(map, x, y, &best, &second);
    if (best == 0) {
        return;
    }

    SCOPED_TEXT(name);
    SCOPED_TEXT(lead);
    add_name(map, best, &name);
    add_lead(map, best, second, &lead);
    make_plain(&name);
    make_plain(&lead);
    map->name_width = fmax(map->name_width, canvas_text_width(text_string(&name), 1));
    map->lead_width = fmax(map->lead_width, canvas_text_width(text_string(&lead), 1));

    size_t group = map->group_places[best];
    map->wins[group] = true;
    if (map->hidden_rows[best]) {
        text_add(out, "%zu,%zu,%d,\" \",\" \"\n", x + 1, y + 1, HIDDEN_CELL);
        return;
    }

    size_t number = group + 1;
    if (map->figure->is_standard && second > 0 && is_tie(map, best, second)) {
        number = GREY_CELL;
    }
    map->has_cells[number] = true;
    text_add(out, "%zu,%zu,%zu,\"%s\",\"%s\"\n", x + 1, y + 1, number, text_string(&name), text_string(&lead));
}

static void add_cells(struct map *map, struct text *out) {
    text_add(out, "$cells << END\nx,y,number of the best group,its name,by how much\n");
    for (size_t y = 0; y < map->y_rows.count; y++) {
        for (size_t x = 0; x < map->x_rows.count; x++) {
            add_cell(map, x, y, out);
        }
    }
    text_add(out, "END\n");
}

/* Shares are percentages. Other units stand in the label of the axis. */
static const char *tic_text(const struct map *map, size_t row, size_t column, struct text *buffer) {
    const char *name = cells_at(map->data, 0, column);
    const char *workload = cells_at(map->data, row, 1);
    const char *cell = cells_at(map->data, row, column);
    text_clear(buffer);
    if (figure_add_given_name(map->figure, name, cell, buffer)) {
        return text_string(buffer);
    }

    if (label_is_share(name, workload)) {
        label_add_value(name, workload, cell, buffer);
    } else if (isfinite(rows_value(cell))) {
        label_add_number(rows_value(cell), buffer);
    } else {
        label_add_cell(name, cell, buffer);
    }
    return text_string(buffer);
}

/* The width of the widest value of an axis, in font sizes. */
static double tics_width(const struct map *map, const size_t *rows, size_t count, size_t column) {
    SCOPED_TEXT(tic);
    double width = 1;
    for (size_t i = 0; i < count; i++) {
        width = fmax(width, canvas_text_width(tic_text(map, rows[i], column, &tic), 1));
    }
    return width;
}

static void add_tics(const struct map *map, const char *axis, const size_t *rows, size_t count, size_t column,
                     struct text *out) {
    SCOPED_TEXT(tic);
    text_add(out, "set %stics (", axis);
    for (size_t i = 0; i < count; i++) {
        if (i > 0) {
            text_add(out, ", ");
        }
        drawing_add_tic(out, tic_text(map, rows[i], column, &tic));
        text_add(out, " %zu", i + 1);
    }
    text_add(out, ") scale 0\nset %srange [0.5:%zu.5]\n", axis, count);
}

/* Chooses the fonts of the tics and of the cells' texts, so that they fit cells of this size. */
static void add_fonts(struct map *map, double cell_width, double cell_height, struct text *out) {
    double font_max = DRAWING_AXIS_FONT * map->data->canvas.font;
    double x_font = 0.9 * cell_width / tics_width(map, map->x_rows.items, map->x_rows.count, map->x);
    text_add(out, "set xtics font ',%.0f'\n", ceil(fmin(font_max, x_font)));
    text_add(out, "set ytics font ',%.0f'\n", ceil(fmin(font_max, cell_height)));

    double two_line_font = fmin(font_max, cell_height / 2.4);
    double fitting_name_font = 0.94 * cell_width / fmax(map->name_width, 1);
    double fitting_lead_font = cell_width / fmax(map->lead_width, 1);
    map->name_font = fmax(1, fmin(two_line_font, fitting_name_font));
    map->lead_font = fmax(1, fmin(0.85 * two_line_font, fitting_lead_font));
}

/* Adds the labels of the axes, the margins and the fonts. The cells carry names, so a map has no legend. */
static void add_layout(struct map *map, struct drawing_room room, struct text *out) {
    const struct canvas *canvas = &map->data->canvas;
    const double tic_gap = 0.8;
    const double tic_font = 0.9;
    double y_tics_width =
        (tic_gap + tic_font * tics_width(map, map->y_rows.items, map->y_rows.count, map->y)) * canvas->font;
    double left = fmin(DRAWING_MARGIN * canvas->width + y_tics_width, canvas->width / 2);
    double right = (1 - DRAWING_MARGIN) * canvas->width;
    double top = room.top * canvas->height;
    double bottom = room.bottom * canvas->height;

    double y_label_height = drawing_add_unit(canvas, map->figure->y_label, top, out);
    double x_label_height = drawing_add_x_label(canvas, map->figure->x_label, right, bottom, out);
    double label_overlap = 0.3 * canvas->font; /* the map extends this far into the label's room */
    top -= y_label_height - label_overlap;
    bottom += x_label_height + DRAWING_TICS_FONTS * canvas->font;
    top = fmax(top, bottom + canvas->font);

    text_add(out, "unset key\nunset border\n");
    text_add(out, "set lmargin at screen %.3f\n", left / canvas->width);
    text_add(out, "set rmargin at screen %.3f\n", right / canvas->width);
    text_add(out, "set bmargin at screen %.3f\n", bottom / canvas->height);
    text_add(out, "set tmargin at screen %.3f\n", top / canvas->height);
    double cell_width = (right - left) / (double)map->x_rows.count;
    double cell_height = (top - bottom) / (double)map->y_rows.count;
    add_fonts(map, cell_width, cell_height, out);
}

/* Adds an element of the plot command, which fills the cells that have this number. */
static void add_filled_cells(size_t number, const char *colour, const char *title, struct text *out) {
    text_add(out,
             "$cells using ($3 == %zu ? $1 : NaN):2:($1 - 0.5):($1 + 0.5):($2 - 0.5):($2 + 0.5) with boxxyerror "
             "fillstyle solid 0.4 border linecolor rgb 'white' fillcolor rgb '%s' title ",
             number, colour);
    drawing_add_quoted(out, title);
    text_add(out, ", \\\n    ");
}

static void add_plots(const struct map *map, struct text *out) {
    VECTOR(size_t) winners = {0}; /* the first row of each group that wins a cell */
    for (size_t i = 0; i < map->groups.count; i++) {
        if (map->wins[i]) {
            vector_push(&winners, map->groups.items[i]);
        }
    }
    if (winners.count == 0) {
        drawing_add_empty_plot(out);
        return;
    }

    bool by_algorithm = map->group == DRAWING_ALGORITHM_COLUMN;
    struct drawing_look *looks = drawing_looks(map->figure, map->data, winners.items, winners.count, by_algorithm);
    text_add(out, "plot ");
    for (size_t i = 0; i < winners.count; i++) {
        size_t row = winners.items[i];
        SCOPED_TEXT(name);
        label_add_cell(map->figure->group, cells_at(map->data, row, map->group), &name);
        if (map->has_cells[map->group_places[row] + 1]) {
            add_filled_cells(map->group_places[row] + 1, look_colours[looks[i].hue].light, text_string(&name), out);
        }
    }
    if (map->has_cells[GREY_CELL]) {
        add_filled_cells(GREY_CELL, "#bbbbbb", "tie", out);
    }
    mem_free(looks);
    vector_free(&winners);

    /* The name (column 4) stands above the middle of its cell, and the lead (column 5) below it. */
    double offset = 0.28 * (map->name_font + map->lead_font) / map->data->canvas.height;
    text_add(out,
             "$cells using 1:2:4 with labels offset screen 0,%.4f font ',%.0f' notitle, \\\n"
             "    $cells using 1:2:5 with labels offset screen 0,%.4f font ',%.0f' notitle\n",
             offset, map->name_font, -offset, map->lead_font);
}

static struct drawing_room add_head(const struct map *map, struct text *out) {
    SCOPED_TEXT(caption);
    text_add(&caption, "Cells: the %s ", map->figure->lowest ? "lowest" : "highest");
    label_add_words(map->figure->value, cells_at(map->data, 1, DRAWING_WORKLOAD_COLUMN), &caption);
    text_add(&caption, " and its lead over the second best. \"=\" marks a tie within the 95%% confidence intervals.");
    if (map->figure->is_standard) {
        text_add(&caption, " A point with a broken invariant or a starved type cannot win.");
    }
    return drawing_head(map->figure, map->data, text_string(&caption), /* chart_scale */ 1, out);
}

bool drawing_map(const struct figure *figure, const struct cells *data, struct text *script, struct text *error) {
    SCOPED_TEXT(interval);
    text_add(&interval, "%s_ci95", figure->value);
    struct map map = {.figure = figure,
                      .data = data,
                      .x = cells_column(data, figure->x),
                      .y = cells_column(data, figure->y),
                      .group = cells_column(data, figure->group),
                      .value = cells_column(data, figure->value),
                      .interval = cells_column(data, text_string(&interval))};
    if (!shows_all_axes(&map, error)) {
        return false;
    }

    values_find(&map);
    map.hidden_rows = hiding_find_rows(figure, data);
    map.has_cells = mem_new(map.groups.count + 1, sizeof *map.has_cells);
    map.wins = mem_new(map.groups.count, sizeof *map.wins);

    struct drawing_room room = add_head(&map, script);
    add_cells(&map, script); /* also finds the widths for add_layout, and the winners for add_plots */
    add_tics(&map, "x", map.x_rows.items, map.x_rows.count, map.x, script);
    add_tics(&map, "y", map.y_rows.items, map.y_rows.count, map.y, script);
    add_layout(&map, room, script);
    add_plots(&map, script);

    vector_free(&map.x_rows);
    vector_free(&map.y_rows);
    vector_free(&map.groups);
    mem_free(map.group_places);
    mem_free(map.first_rows);
    mem_free(map.next_rows);
    mem_free(map.has_cells);
    mem_free(map.wins);
    mem_free(map.hidden_rows);
    return true;
}
