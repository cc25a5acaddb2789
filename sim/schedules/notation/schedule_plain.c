/* schedule_plain.c - turns pasted text into plain text: the blanks and lines of web pages, and the markup of LaTeX.
 *
 * Only markup without a meaning for the schedule is removed. An unknown command stays, and becomes a mistake. LaTeX's
 * `&` stays too, because it separates cells in a table and only aligns in a list. */
#include "sim/schedules/notation/schedule_parser.h"

#include <string.h>

#include "sim/core/base/text/encoding.h"

/* Returns the plain form of a box-drawing character (U+2500 to U+257F), or 0 for any other character. */
static char plain_box(const char *at) {
    uint32_t code = 0;
    encoding_read_in_string(at, &code);
    if (code < 0x2500 || code > 0x257f) {
        return 0;
    }
    const char character[] = {at[0], at[1], at[2], '\0'};
    return strstr("│┃┆┇┊┋╎╏║", character) != NULL ? '|' : '-';
}

/* Sets *to to the ASCII form of a blank, a line or a sign. Returns the bytes that it replaces, or 0. */
static size_t find_plain_form(const char *at, size_t size, char *to) {
    static const struct {
        const char *from;
        char to;
    } plain[] = {{"−", '-'}, {"–", '-'}, {"—", '-'}, {"｜", '|'}, {"←", '='}, {"×", '*'}, {"∗", '*'}, {"÷", '/'}};

    size_t blank = encoding_blank_length(at, size);
    if (blank > 0) {
        *to = ' ';
        return blank;
    }
    bool is_ascii = (unsigned char)*at < 0x80;
    if (is_ascii) {
        return 0;
    }

    char box = plain_box(at);
    if (box != 0) {
        *to = box;
        return strlen("│");
    }
    for (size_t i = 0; i < sizeof plain / sizeof plain[0]; i++) {
        size_t length = strlen(plain[i].from);
        if (strncmp(at, plain[i].from, length) == 0) {
            *to = plain[i].to;
            return length;
        }
    }
    return 0;
}

static size_t simplify_characters(char *text, size_t size) {
    bool has_newline = memchr(text, '\n', size) != NULL;
    size_t kept = 0;
    for (size_t at = 0; at < size;) {
        char plain = 0;
        size_t replaced = find_plain_form(&text[at], size - at, &plain);
        size_t invisible = encoding_invisible_length(&text[at], size - at);
        if (replaced > 0) {
            text[kept++] = plain;
            at += replaced;
        } else if (invisible > 0) {
            at += invisible;
        } else if (text[at] == '\r' && !has_newline) { /* the lines end with a bare CR */
            text[kept++] = '\n';
            at++;
        } else {
            text[kept++] = text[at++];
        }
    }

    text[kept] = '\0';
    return kept;
}

/* --- LaTeX --- */

enum { ALL_GROUPS = 9, WRAPS = -1, COMMAND_NAMES_MAX = 27 };

static const struct latex_command {
    const char *names[COMMAND_NAMES_MAX + 1]; /* ends with NULL */
    char plain;                               /* the replacement, or 0 */
    int groups; /* the number of arguments to remove, or WRAPS if the argument is text to keep */
} commands[] = {
    {{"\\", "cr", "tabularnewline", "newline"}, SCHEDULE_ROW_BREAK, 0},
    {{"[", "item"}, SCHEDULE_BLOCK_BREAK, 0},
    {{"begin"}, SCHEDULE_BLOCK_BREAK, 1},
    {{",", ";", ":", "quad", "qquad", "enspace", "thinspace"}, ' ', 0},
    {{"hspace", "phantom", "hphantom"}, ' ', 1},
    {{"end", "label", "tag", "caption", "cline", "cmidrule", "vspace", "documentclass", "usepackage", "rowcolor",
      "cellcolor", "color"},
     0,
     1},
    {{"]",         "(",        ")",        "!",     "hline",        "toprule", "midrule",      "bottomrule",
      "centering", "noindent", "nonumber", "notag", "displaystyle", "small",   "footnotesize", "left",
      "right",     "big",      "bigl",     "bigr",  "Big",          "Bigl",    "Bigr",         "bf",
      "it",        "tt",       "rm"},
     0,
     0},
    {{"text", "textbf", "textit", "texttt", "textrm", "textsf", "textsc", "emph", "mbox", "mathrm", "mathbf", "mathit",
      "mathtt", "mathsf", "mathcal", "operatorname"},
     0,
     WRAPS},
    {{"{", "langle"}, '<', 0},
    {{"}", "rangle", "to", "rightarrow", "longrightarrow"}, '>', 0},
    {{"dots", "ldots", "cdots"}, '.', 0},
    {{"times", "cdot", "ast"}, '*', 0},
    {{"colon"}, ':', 0},
    {{"_"}, '_', 0},
};

static const struct latex_command *find_command(const char *name, size_t length) {
    for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++) {
        for (const char *const *known = commands[i].names; *known != NULL; known++) {
            if (strlen(*known) == length && memcmp(*known, name, length) == 0) {
                return &commands[i];
            }
        }
    }
    return NULL;
}

/* Skips a group in braces or square brackets that ends in its line. */
static char *after_group(char *start, char opening, char closing) {
    if (*start != opening) {
        return start;
    }

    int depth = 0;
    for (char *at = start; *at != '\0' && *at != '\n'; at++) {
        if (*at == opening) {
            depth++;
        } else if (*at == closing) {
            depth--;
        }
        if (depth == 0) {
            return at + 1;
        }
    }
    return start;
}

static bool names_table_environment(const char *argument) {
    static const char *const prefixes[] = {"{tabular", "{array", "{longtable", "{aligna", "{alignedat"};
    for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++) {
        if (strncmp(argument, prefixes[i], strlen(prefixes[i])) == 0) {
            return true;
        }
    }
    return false;
}

/* Skips the arguments of a command. Tables have further arguments, which describe their columns. */
static char *after_arguments(char *at, const struct latex_command *command) {
    int groups = command->groups;
    bool is_begin = groups > 0 && command->plain == SCHEDULE_BLOCK_BREAK;
    if (is_begin && names_table_environment(at)) {
        groups = ALL_GROUPS;
    }

    if (groups > 0 || command->plain == SCHEDULE_ROW_BREAK) {
        if (*at == '*') {
            at++;
        }
        at = after_group(at, '[', ']');
    }
    for (int i = 0; i < groups; i++) {
        at = after_group(after_group(at, '{', '}'), '[', ']');
    }
    return at;
}

/* The text is rewritten in place. Blanks make up for removed bytes at the end of the word, so that later words keep
 * their columns. */
struct latex_pass {
    char *from, *to;
    uint64_t braces; /* a stack of the open braces: 1 if the brace belongs to a removed command */
    bool in_display; /* between $$ and $$ */
    bool in_index;   /* within the $_1$ of T$_1$ */
    bool is_latex;   /* a command was found, so % begins a comment and ~ is a blank */
};

static void pad_with_blanks(struct latex_pass *pass) {
    memset(pass->to, ' ', (size_t)(pass->from - pass->to));
    pass->to = pass->from;
}

/* Replaces the LaTeX command at pass->from with its plain form. Returns false if it leaves the text as it is. A
 * command that WRAPS keeps the text between its braces. */
static bool take_command(struct latex_pass *pass) {
    char *name = pass->from + 1;
    char *end = name;
    while (schedule_letter(*end)) {
        end++;
    }
    bool is_one_sign = end == name && *end != '\0' && *end != '\n';
    if (is_one_sign) {
        end++;
    }

    const char *spelling = *name == ' ' ? "," : name; /* `\ ` is a blank, like `\,` */
    const struct latex_command *command = find_command(spelling, (size_t)(end - name));
    if (command == NULL) {
        return false;
    }
    if (command->groups == WRAPS && *end != '{') {
        return false;
    }

    if (command->groups == WRAPS) {
        pass->braces = pass->braces << 1 | 1; /* a stack of bits; 1: remove the closing brace too */
        end++;
    }
    if (command->plain != 0) {
        *pass->to++ = command->plain;
    }
    pass->from = after_arguments(end, command);
    return true;
}

/* Removes the brace or the dollar sign at pass->from if it is markup. Returns whether it did. pass->braces is a stack
 * with a bit for each open brace, which is 1 if that brace was removed. */
static bool take_mark(struct latex_pass *pass, bool begins_line) {
    const char *at = pass->from;
    bool removed = false;
    if (*at == '{') {
        pass->braces <<= 1; /* push a brace that stays */
    } else if (*at == '}') {
        removed = (pass->braces & 1) != 0;
        pass->braces >>= 1; /* pop */
    } else if (*at == '$' && at[1] == '$') {
        pass->in_display = !pass->in_display;
        bool begins_block = pass->in_display && begins_line;
        *pass->to++ = begins_block ? SCHEDULE_BLOCK_BREAK : ' ';
        pass->from++;
        removed = true;
    } else if (*at == '$' && (pass->in_index || at[1] == '_')) {
        pass->in_index = !pass->in_index; /* the $_1$ of T$_1$ */
        removed = true;
    }

    if (removed) {
        pass->from++;
    }
    return removed;
}

static void copy_character(struct latex_pass *pass) {
    char c = *pass->from;
    if (c == '\n' || c == ' ') {
        pad_with_blanks(pass);
    } else if (c == '~' && pass->is_latex) {
        c = ' ';
    }
    *pass->to++ = c;
    pass->from++;
}

static void remove_latex(char *text, size_t size) {
    struct latex_pass pass = {.from = text, .to = text};
    char last = '\n'; /* the last character that is no blank */
    while (pass.from < text + size) {
        char c = *pass.from;
        bool begins_line = last == '\n';
        bool may_be_modulo = !pass.is_latex || last == 'v' || last == 'd'; /* v%3, id%3 */
        bool is_latex_comment = c == '%' && (begins_line || !may_be_modulo);
        bool is_own_comment = c == '#' || (c == '/' && pass.from[1] == '/');

        if (is_own_comment) {
            /* A comment of the schedule notation stays in place, unchanged. */
            pad_with_blanks(&pass);
            pass.from += strcspn(pass.from, "\n");
            pass.to = pass.from;
        } else if (is_latex_comment) {
            pass.from += strcspn(pass.from, "\n");
        } else if (c == '\\' && take_command(&pass)) {
            pass.is_latex = true;
        } else if (!take_mark(&pass, begins_line)) {
            copy_character(&pass);
        }

        if (!schedule_blank(c)) {
            last = c;
        }
    }
    pad_with_blanks(&pass);
}

size_t schedule_make_plain(char *text, size_t size) {
    size = simplify_characters(text, size);
    if (strpbrk(text, "\\$") != NULL) {
        remove_latex(text, size);
    }
    return size;
}
