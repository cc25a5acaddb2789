#include "sim/cli/shell/man.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "sim/experiments/run/runner.h"

/* Prints the text up to the first character of `stops`. Hyphens and quotes are escaped, so that
 * a command can be copied from the page. A `quotation' becomes bold. */
static void print_until(const char *text, const char *stops) {
    if (*text == '.') {
        fputs("\\&", stdout); /* roff reads a line that starts with a dot as a request */
    }

    bool is_bold = false;
    for (; *text != '\0' && strchr(stops, *text) == NULL; text++) {
        char font_switch = is_bold ? '\'' : '`';
        if (*text == font_switch) {
            is_bold = !is_bold;
            fputs(is_bold ? "\\fB" : "\\fR", stdout);
            continue;
        }

        switch (*text) {
        case '-': fputs("\\-", stdout); break;
        case '\\': fputs("\\e", stdout); break;
        case '\'': fputs("\\(aq", stdout); break;
        default: putchar(*text);
        }
    }
}

static const char example_start[] = "  ccsim ";

static const char *next_line(const char *text) {
    text += strcspn(text, "\v\n");
    return text + strspn(text, "\v\n");
}

static bool is_example(const char *line) { return strncmp(line, example_start, strlen(example_start)) == 0; }

/* Leaves out the examples, which have their own section. */
static void print_paragraphs(const char *text) {
    while (*text != '\0') {
        print_until(text, "\v\n");
        do {
            text = next_line(text);
        } while (is_example(text));

        putchar('\n');
        if (*text != '\0') {
            puts(".PP");
        }
    }
}

/* `command` is "" for the main page. */
static void print_head(const char *command, const char *summary) {
    const char *hyphen = *command != '\0' ? "\\-" : "";
    printf(".TH CCSIM%s", hyphen);
    for (const char *at = command; *at != '\0'; at++) {
        putchar(toupper((unsigned char)*at));
    }
    printf(" 1 \"\" \"ccsim %s\" \"User Commands\"\n.nh\n.ad l\n", release_version);
    printf(".SH NAME\nccsim%s%s \\- ", hyphen, command);
    print_paragraphs(summary);
}

/* In roff, .SS begins a subsection and .TP a list item. \fB, \fI and \fR select bold, italic and roman type. */
static void print_options(const struct argp_option *option) {
    for (; !cli_is_table_end(option); option++) {
        if (option->name == NULL) { /* the heading of a group, such as "Output:" */
            fputs(".SS ", stdout);
            print_until(option->doc, ":");
            putchar('\n');
            continue;
        }

        puts(".TP");
        bool has_short_form = option->key > 0 && option->key <= 'z';
        if (has_short_form) {
            printf("\\fB\\-%c\\fR, ", option->key);
        }
        fputs("\\fB\\-\\-", stdout);
        print_until(option->name, "");
        if (option->arg != NULL) {
            fputs("\\fR=\\fI", stdout);
            print_until(option->arg, "");
        }
        puts("\\fR");
        print_paragraphs(option->doc);
    }
}

static void print_exit_status(void) {
    puts(".SH EXIT STATUS");
    print_paragraphs(cli_exit_codes);
}

static void print_examples(const char *doc) {
    puts(".SH EXAMPLES\n.nf");
    for (const char *line = doc; *line != '\0'; line = next_line(line)) {
        if (is_example(line)) {
            print_until(line + strspn(line, " "), "\v\n");
            putchar('\n');
        }
    }
    puts(".fi");
}

static void print_synopsis(const struct cli_command *command) {
    puts(".SH SYNOPSIS");
    for (char *rest = cli_keep("%s", command->parser->args_doc); rest != NULL;) {
        const char *form = strsep(&rest, "\n");
        printf(".B ccsim %s\n[OPTION...]", command->name);
        if (*form != '\0') {
            putchar(' ');
            print_until(form, "");
        }
        putchar('\n');

        if (rest != NULL) {
            puts(".br");
        }
    }
}

void man_print_command(const struct cli_command *command) {
    print_head(command->name, command->summary);
    print_synopsis(command);
    puts(".SH DESCRIPTION");
    print_paragraphs(command->parser->doc);
    puts(".SH OPTIONS");
    print_options(cli_common_options);
    print_options(command->parser->options);
    print_exit_status();
    print_examples(command->parser->doc);
    puts(".SH SEE ALSO\n.BR ccsim (1)");
}

void man_print_program(void) {
    print_head("", "simulator for the concurrency control of databases");
    puts(".SH SYNOPSIS\n.B ccsim\nCOMMAND [ARGUMENT...]\n.SH DESCRIPTION");
    print_paragraphs(cli_about);

    puts(".SH COMMANDS");
    for (size_t i = 0; i < cli_command_count; i++) {
        if (cli_commands[i].group != NULL) {
            fputs(".SS ", stdout);
            print_paragraphs(cli_commands[i].group);
        }
        printf(".TP\n.BR ccsim\\-%s (1)\n", cli_commands[i].name);
        print_paragraphs(cli_commands[i].summary);
    }

    puts(".SH OPTIONS");
    print_options(cli_common_options);

    puts(".SH ENVIRONMENT\n.TP\n.B CCSIM_CONFIGS\nA folder that replaces the installed experiments and schedules.");
    puts(".TP\n.B CC\nThe C compiler for an algorithm in a source file. The default is cc.");
    puts(".TP\n.B CCSIM_HEADERS\nA folder that replaces the installed include/ccsim.");
    puts(".TP\n.B CCSIM_SKELETONS\nA folder that replaces the installed skeletons of algorithms.");
    puts(".TP\n.B CCSIM_PAGE\nA copy of ccsim.html that replaces the installed web page.");

    puts(".SH FILES\n.TP\n.I PREFIX/share/ccsim");
    print_paragraphs("The installed experiments and schedules. `ccsim list experiments' shows their names.");
    puts(".TP\n.I PREFIX/share/doc/ccsim/docs\nThe manual.\nMessages and configs call this folder docs/.");
    puts(".TP\n.I results/NAME\nThe tables, figures and stored runs of an experiment, in the current folder.");

    print_exit_status();
    print_examples(CLI_EXAMPLES);
}
