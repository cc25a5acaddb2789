/* report_description.c - turns the opening comment of a config into HTML. An empty line ends a paragraph, `* ` or `- `
 * starts a list item, and indented lines keep their layout. */
#include <string.h>
#include <strings.h>

#include "sim/experiments/report/markup.h"
#include "sim/experiments/report/report_page.h"

enum block { BLOCK_NONE, BLOCK_PARAGRAPH, BLOCK_LIST, BLOCK_VERBATIM };

static const struct {
    const char *start, *end;
} tags[] = {[BLOCK_NONE] = {"", ""},
            [BLOCK_PARAGRAPH] = {"<p dir=\"auto\">", "</p>\n"},
            [BLOCK_LIST] = {"<ul dir=\"auto\">", "</ul>\n"},
            [BLOCK_VERBATIM] = {"<pre>", "</pre>\n"}};

static void block_enter(enum block *open, enum block next, struct text *out) {
    if (*open != next) {
        text_add(out, "%s%s", tags[*open].end, tags[next].start);
    }
    *open = next;
}

static void add_line(enum block *open, const char *line, struct text *out) {
    bool has_bullet = line[0] == '*' || line[0] == '-';
    if (has_bullet && line[1] == ' ') {
        block_enter(open, BLOCK_LIST, out);
        text_add(out, "<li>");
        line += 2;
    } else if (line[0] == ' ' || line[0] == '\t') {
        block_enter(open, *open == BLOCK_LIST ? BLOCK_LIST : BLOCK_VERBATIM, out);
    } else {
        block_enter(open, line[0] != '\0' ? BLOCK_PARAGRAPH : BLOCK_NONE, out);
    }
    markup_add_text(MARKUP_HTML, line, out);
    text_add(out, "\n");
}

static bool starts_expectation(const char *line) {
    return strncmp(line, "Expected", strlen("Expected")) == 0 ||
           strncasecmp(line, "expected:", strlen("expected:")) == 0;
}

void report_description_add(const char *description, const char *changes, struct text *out) {
    char *copy = mem_string(description);
    char *first_line = copy + strspn(copy, "\n");
    enum block open = BLOCK_NONE;
    bool has_expectation = false;

    for (char *rest = first_line; rest != NULL && *rest != '\0';) {
        const char *line = strsep(&rest, "\n");
        if (!has_expectation && starts_expectation(line)) {
            has_expectation = true;
            block_enter(&open, BLOCK_NONE, out);
            text_add(out, "<h2>Expected outcome</h2>\n");
            if (strcasecmp(line, "expected:") == 0) {
                line = ""; /* it would only repeat the heading */
            }
        } else if (line == first_line) {
            text_add(out, "<h2>Question</h2>\n");
        }
        add_line(&open, line, out);
    }
    block_enter(&open, BLOCK_NONE, out);
    mem_free(copy);

    /* `changes` names the settings that the command overrode with --set. */
    const char *before_changes = "<p class=\"warning\">";
    bool has_description = description[0] != '\0';
    if (has_description) {
        before_changes = "<p class=\"warning\">The text above describes the unchanged config. ";
    }
    markup_add_lines(MARKUP_HTML, before_changes, changes, "</p>\n", out);
}
