/* markup.c - the escapes and the table syntax of GitHub Flavored Markdown, LaTeX and HTML. */
#include "sim/experiments/report/markup.h"

#include <ctype.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/terminal.h"

enum {
    GUTTER = 2,
    HEADING_WIDTH = 10, /* a heading wraps at this width, unless its cells are wider */
    FLOAT_ROWS = 48,    /* a LaTeX float cannot break across pages, so a longer table becomes several floats */
    FLOATS_PENDING = 16 /* LaTeX can postpone only a limited number of floats */
};

/* ---- Text ---- */

static const char *const html_escapes[128] = {['&'] = "&amp;", ['<'] = "&lt;", ['>'] = "&gt;", ['"'] = "&quot;"};

/* The braces keep `[` and `*` from becoming arguments of a preceding line break. */
static const char *const latex_escapes[128] = {['\\'] = "\\textbackslash{}",
                                               ['{'] = "\\{",
                                               ['}'] = "\\}",
                                               ['$'] = "\\$",
                                               ['&'] = "\\&",
                                               ['#'] = "\\#",
                                               ['%'] = "\\%",
                                               ['_'] = "\\_",
                                               ['^'] = "\\textasciicircum{}",
                                               ['~'] = "\\textasciitilde{}",
                                               ['<'] = "\\textless{}",
                                               ['>'] = "\\textgreater{}",
                                               ['|'] = "\\textbar{}",
                                               ['`'] = "\\textasciigrave{}",
                                               ['"'] = "\\texttt{\\char34}",
                                               ['['] = "{[}",
                                               [']'] = "{]}",
                                               ['*'] = "{*}"};

static void add_markdown_byte(unsigned char byte, struct text *out) {
    if (strchr("\\`*_[]<>|&~$^#@", byte) != NULL) {
        text_add(out, "\\");
    }
    text_add(out, "%c", byte);
}

void markup_add_text(enum markup markup, const char *text, struct text *out) {
    const char *const *escapes = markup == MARKUP_HTML ? html_escapes : latex_escapes;
    for (const char *at = text; *at != '\0'; at++) {
        unsigned char byte = (unsigned char)*at;
        bool starts_ligature = markup == MARKUP_LATEX && at[1] == at[0] && strchr("-',", byte) != NULL;

        bool is_kept = markup == MARKUP_HTML && strchr("\t\n\r", byte) != NULL;
        if (iscntrl(byte) && !is_kept) {
            text_add(out, " ");
        } else if (markup == MARKUP_MARKDOWN) {
            add_markdown_byte(byte, out);
        } else if (isascii(byte) && escapes[byte] != NULL) {
            text_add(out, "%s", escapes[byte]);
        } else if (starts_ligature) {
            text_add(out, "%c{}", byte);
        } else {
            text_add(out, "%c", byte);
        }
    }
}

void markup_add_html(const char *before, const char *text, const char *after, struct text *out) {
    text_add(out, "%s", before);
    markup_add_text(MARKUP_HTML, text, out);
    text_add(out, "%s", after);
}

void markup_add_lines(enum markup markup, const char *before, const char *lines, const char *after, struct text *out) {
    char *copy = mem_string(lines);
    char *rest = NULL;
    for (char *line = strtok_r(copy, "\n", &rest); line != NULL; line = strtok_r(NULL, "\n", &rest)) {
        text_add(out, "%s", before);
        markup_add_text(markup, text_trim(line), out);
        text_add(out, "%s", after);
    }
    mem_free(copy);
}

/* Adds a cell. A final `*` is a footnote mark. It takes no room in LaTeX and HTML, so that the digits stay aligned. */
static void add_cell(enum markup markup, const char *cell, struct text *out) {
    static const char *const marks[] = {
        [MARKUP_MARKDOWN] = "\\*", [MARKUP_LATEX] = "\\rlap{*}", [MARKUP_HTML] = "<span class=\"mark\">*</span>"};
    char *copy = mem_string(cell);
    char *star = strrchr(copy, '*');
    bool marked = star != NULL && star[1] == '\0';
    if (marked) {
        *star = '\0';
    }
    markup_add_text(markup, text_trim(copy), out);
    if (marked) {
        text_add(out, "%s", marks[markup]);
    }
    mem_free(copy);
}

/* ---- Widths ---- */

/* Adds the wrapped heading and returns the width of the column. */
static size_t heading_wrap(const struct grid_column *column, size_t rows, struct text *heading) {
    size_t width = 0;
    for (size_t row = 0; row < rows; row++) {
        size_t cell_width = terminal_text_width(column->cells[row]);
        width = MAX(width, cell_width);
    }

    terminal_add_wrapped(heading, column->heading, 0, MAX(width, HEADING_WIDTH));
    for (const char *at = text_string(heading); *at != '\0'; at++) {
        size_t rest_of_line = strcspn(at, "\n");
        width = MAX(width, rest_of_line);
    }
    return width;
}

size_t markup_table_width(const struct grid *grid) {
    size_t width = 0;
    for (size_t c = 0; c < grid->columns.count; c++) {
        SCOPED_TEXT(heading);
        width += heading_wrap(&grid->columns.items[c], grid->rows, &heading);
        if (c > 0) {
            width += GUTTER;
        }
    }
    return width;
}

/* ---- Tables ---- */

static bool is_left_aligned(const struct grid_column *column) { return column->words; }

static void add_markdown_cell(const char *cell, struct text *out) {
    text_add(out, "| ");
    add_cell(MARKUP_MARKDOWN, cell, out);
    text_add(out, " ");
}

static void add_markdown(const struct summary_table *table, const char *caption, struct text *out) {
    /* This is Pandoc's caption. The prefix also keeps a title such as `1. Locks` from starting a list. */
    text_add(out, "Table: ");
    markup_add_text(MARKUP_MARKDOWN, caption, out);
    text_add(out, "\n\n");

    const struct grid *grid = &table->grid;
    for (size_t c = 0; c < grid->columns.count; c++) {
        add_markdown_cell(grid->columns.items[c].heading, out);
    }
    text_add(out, "|\n");

    for (size_t c = 0; c < grid->columns.count; c++) {
        const char *alignment = is_left_aligned(&grid->columns.items[c]) ? ":--" : "--:";
        add_markdown_cell(alignment, out);
    }
    text_add(out, "|\n");

    for (size_t row = 0; row < grid->rows; row++) {
        for (size_t c = 0; c < grid->columns.count; c++) {
            add_markdown_cell(grid->columns.items[c].cells[row], out);
        }
        text_add(out, "|\n");
    }
    markup_add_lines(MARKUP_MARKDOWN, "\n", text_string(&table->notes), "\n", out);
}

/* Adds the headings and the rows from `from` to before `end`, as a LaTeX tabular. */
static void add_tabular(const struct grid *grid, size_t from, size_t end, struct text *out) {
    text_add(out, "\\begin{tabular}{@{}");
    for (size_t c = 0; c < grid->columns.count; c++) {
        text_add(out, "%c", is_left_aligned(&grid->columns.items[c]) ? 'l' : 'r');
    }
    text_add(out, "}\n\\toprule\n");

    /* Each heading is a small table of its own, so that it can have several lines. */
    for (size_t c = 0; c < grid->columns.count; c++) {
        SCOPED_TEXT(heading);
        heading_wrap(&grid->columns.items[c], grid->rows, &heading);
        text_add(out, "\\begin{tabular}[b]{@{}%c@{}}", is_left_aligned(&grid->columns.items[c]) ? 'l' : 'r');
        markup_add_lines(MARKUP_LATEX, "", text_string(&heading), "\\\\", out);
        bool has_next_column = c + 1 < grid->columns.count;
        text_add(out, "\\end{tabular} %s\n", has_next_column ? "&" : "\\\\\n\\midrule");
    }

    for (size_t row = from; row < end; row++) {
        if (row > from && grid->starts_group[row]) {
            text_add(out, "\\addlinespace[2pt]\n");
        }
        for (size_t c = 0; c < grid->columns.count; c++) {
            add_cell(MARKUP_LATEX, grid->columns.items[c].cells[row], out);
            text_add(out, "%s", c + 1 < grid->columns.count ? " & " : " \\\\\n");
        }
    }
    text_add(out, "\\bottomrule\n\\end{tabular}");
}

/* Returns the end of the float that starts at row `from`. It ends with a whole group of rows if it can. */
static size_t float_end(const struct grid *grid, size_t from) {
    size_t end = from + FLOAT_ROWS;
    if (end >= grid->rows) {
        return grid->rows;
    }
    while (end > from && !grid->starts_group[end]) {
        end--;
    }
    return end > from ? end : from + FLOAT_ROWS;
}

static void add_latex(const struct summary_table *table, const char *caption, struct text *out) {
    text_add(out, "%% Needs \\usepackage{booktabs,graphicx}.\n");
    size_t from = 0;
    for (size_t floats = 1; from < table->grid.rows; floats++) {
        size_t end = float_end(&table->grid, from);
        text_add(out, "\\begin{table}\n\\caption{");
        markup_add_text(MARKUP_LATEX, from == 0 ? caption : "The previous table, continued.", out);
        /* The resizebox shrinks a table that is wider than the line. Its brace closes after the tabular. */
        text_add(out, "}\n\\smallskip\\centering\\footnotesize\\setlength{\\tabcolsep}{4pt}"
                      "\\renewcommand{\\arraystretch}{0.92}\n"
                      "\\resizebox{\\ifdim\\width>\\linewidth\\linewidth\\else\\width\\fi}{!}{%%\n");
        add_tabular(&table->grid, from, end, out);

        text_add(out, "}\\par\\smallskip\\raggedright\\scriptsize\n");
        bool is_last_float = end == table->grid.rows;
        if (is_last_float) {
            markup_add_lines(MARKUP_LATEX, "", text_string(&table->notes), "\\par\n", out);
        }
        text_add(out, "\\end{table}\n");

        /* LaTeX can hold only a limited number of unplaced floats. A page break places them. */
        if (floats % FLOATS_PENDING == 0) {
            text_add(out, "\\clearpage\n");
        }
        from = end;
    }
}

static void add_html_cell(const char *tag, const struct grid_column *column, const char *cell, struct text *out) {
    if (column->words) {
        text_add(out, "<%s class=\"words\">", tag);
    } else {
        text_add(out, "<%s>", tag);
    }
    add_cell(MARKUP_HTML, cell, out);
    text_add(out, "</%s>", tag);
}

static void add_html(const struct summary_table *table, const char *caption, struct text *out) {
    const struct grid *grid = &table->grid;
    const struct grid_column *columns = grid->columns.items;
    markup_add_lines(MARKUP_HTML, "<p class=\"caption\">", caption, "</p>\n", out);
    /* The style sheet chooses the font size for print from --characters. */
    text_add(out, "<div class=\"table\" tabindex=\"0\"><table style=\"--characters: %zu\">\n",
             markup_table_width(grid));

    text_add(out, "<thead>\n<tr>");
    for (size_t c = 0; c < grid->columns.count; c++) {
        add_html_cell("th", &columns[c], columns[c].heading, out);
    }
    text_add(out, "</tr>\n</thead><tbody>\n");

    for (size_t row = 0; row < grid->rows; row++) {
        if (grid->starts_group[row]) {
            text_add(out, "</tbody><tbody>\n");
        }
        text_add(out, "<tr>");
        for (size_t c = 0; c < grid->columns.count; c++) {
            add_html_cell("td", &columns[c], columns[c].cells[row], out);
        }
        text_add(out, "</tr>\n");
    }

    text_add(out, "</tbody></table></div>\n");
    markup_add_lines(MARKUP_HTML, "<p class=\"note\">", text_string(&table->notes), "</p>\n", out);
}

void markup_add_table(enum markup markup, const struct summary_table *table, const char *caption, struct text *out) {
    switch (markup) {
    case MARKUP_MARKDOWN: add_markdown(table, caption, out); break;
    case MARKUP_LATEX: add_latex(table, caption, out); break;
    case MARKUP_HTML: add_html(table, caption, out); break;
    }
}
