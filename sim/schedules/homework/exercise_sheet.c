/* exercise_sheet.c - writes the documents. All words are plain text, in which add_words typesets steps, transactions
 * and arrows. None of them comes from a user, and none has a character that a format reserves. */
#include "sim/schedules/homework/exercise_sheet.h"

#include <ctype.h>
#include <string.h>

#include "sim/schedules/homework/exercise_figure.h"

const char *const exercise_format_names[EXERCISE_FORMATS] = {"html", "latex", "markdown"};
const char *const exercise_format_endings[EXERCISE_FORMATS] = {"html", "tex", "md"};

const char exercise_sheet_instructions[] =
    "Answer in a text file, with one line for each exercise: its number, yes or no, and the transactions or the "
    "step that the question asks for. If several orders or cycles are right, give one. These lines are not answers "
    "to this sheet. They show the form of an order, a cycle and a step:";
const char exercise_sheet_example[] = "1. yes T2 T1 T3\n2. no T1 T2 T1\n3. no w2(x)";

enum element {
    ELEMENT_TITLE,
    ELEMENT_TOPIC,
    ELEMENT_PLAIN,
    ELEMENT_RULES,
    ELEMENT_CODE,
    ELEMENT_LEAD,
    ELEMENT_REST,
    ELEMENT_STEPS,
    ELEMENT_QUESTION,
    ELEMENT_FIGURE,
    ELEMENT_ROW,
    ELEMENTS
};

enum { OPENING, CLOSING }; /* the markup before and after an element or a block */

#define SIGNS "|[]{}<>" /* the markup characters of a table (exercise_figure.h) */

#define WRITTEN_BY "Written by ccsim exercises."

static const struct exercise_style {
    const char *head, *body, *foot, *arrow, *apostrophe;
    const char *figures; /* what the solutions add to the head */
    const char *signs[sizeof SIGNS];
    const char *name[3];  /* before a step's or transaction's letters, before its number, and after the number */
    const char *name_end; /* after the item */
    const char *block[2]; /* around an exercise, which stays on one page */
    const char *elements[ELEMENTS][2];
} styles[EXERCISE_FORMATS] = {
    {.head = "<!DOCTYPE html>\n<!-- " WRITTEN_BY " -->\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
             "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<style>\n"
             "body { font: 11pt/1.4 Charter, Cambria, 'Liberation Serif', serif; max-width: 44em; margin: 2em auto;"
             " padding: 0 1em }\n"
             "h1 { font-size: 1.7em } h2 { font-size: 1.2em; margin: 1.4em 0 .3em; border-bottom: 1px solid }\n"
             "h2, .rules { break-after: avoid } section, .rules { break-inside: avoid }\n"
             "p { margin: .4em 0 } section { margin: .9em 0 } sub { line-height: 0 } span { white-space: nowrap }\n"
             ".rules { font-size: .93em } .steps { margin-left: 1.5em; font-size: 1.1em; word-spacing: .4em }\n"
             "pre { margin: .4em 0 .4em 1.5em; white-space: pre-wrap }\n"
             "@page { margin: 2cm } @media print { body { margin: 0; padding: 0; max-width: none } }\n",
     .figures = "h3 { font-size: 1.05em; margin: 1.3em 0 .4em; border-bottom: 1px solid } h2 { border: 0 }\n"
                "figure { display: flex; flex-wrap: wrap; gap: .3em 2em; align-items: center; margin: .6em 0 }\n"
                "figure > * { margin: 0 auto } @media screen { figure { overflow-x: auto } }\n"
                "table { border-collapse: collapse; border-block: 1px solid } .wide { width: 100% }\n"
                "th { font: inherit; font-style: italic; text-align: left; border-bottom: 1px solid }\n"
                "th, td { padding: .15em .4em } .wide tr + tr { border-top: 1px solid #ccc; break-inside: avoid }\n"
                ".lock { display: inline-block; border: 1px solid; border-radius: 3px; padding: 0 .3em;\n"
                "  margin: 1px 0; font-size: .85em } i.lock { border-style: dashed; white-space: nowrap }\n"
                "svg { font-size: 11px; text-anchor: middle } path, circle { stroke: #000 }\n"
                "circle { fill: none; stroke-width: .6 }\n",
     .body = "</style>\n",
     .signs = {"<td>", "<span class=\"lock\">", "</span>", "<i class=\"lock\">", "</i>", "<b>", "</b>"},
     .foot = "</html>\n",
     .arrow = "&nbsp;&rarr;&nbsp;",
     .apostrophe = "&rsquo;",
     .name = {"<span>", "<sub>", "</sub>"},
     .name_end = "</span>",
     .block = {"<section>\n", "</section>\n"},
     .elements = {{"<h1>", "</h1>\n"},
                  {"<h2>", "</h2>\n"},
                  {"<p>", "</p>\n"},
                  {"<p class=\"rules\">", "</p>\n"},
                  {"<pre>", "</pre>\n"},
                  {"<p><b>", "</b> "},
                  {"", "</p>\n"},
                  {"<p class=\"steps\">", "</p>\n"},
                  {"<h3>", "</h3>\n"},
                  {"<figure>\n", "</figure>\n"},
                  {"<tr><td>", "\n"}}},
    {.head = "% " WRITTEN_BY "\n\\documentclass[11pt,a4paper]{article}\n\\usepackage[margin=2cm]{geometry}\n"
             "\\setlength{\\parindent}{0pt}\n\\setlength{\\parskip}{5pt}\n\\setlength{\\emergencystretch}{3em}\n"
             "\\newcommand{\\steps}[1]{\\par\\smallskip{\\raggedright\\leftskip=1.5em\\spaceskip=0.7em #1\\par}}\n"
             "\\newenvironment{exercise}{\\par\\medskip\\begin{minipage}{\\linewidth}}{\\end{minipage}\\par}\n",
     .figures =
         "\\usepackage{amssymb,array,color,graphicx}\n"
         "\\newcommand{\\at}[3]{\\put(#1,-#2){\\makebox(0,0){#3}}}\n"
         "\\newcommand{\\edge}[3]{\\rotatebox{#1}{\\hbox to #2pt{$\\vcenter{\\hrule height #3pt\n"
         "  width \\dimexpr#2pt-6pt}$\\hss$\\vcenter{\\hbox{\\scalebox{1.2}[.9]{$\\blacktriangleright$}}}$}}}\n"
         "\\newcommand{\\graph}[3]{\\hfil\\parbox{#1pt}{\\begin{picture}(#1,#2)(0,-#2)#3\\end{picture}}}\n"
         "\\newcommand{\\lock}[2]{\\sbox0{\\footnotesize#2}\\raisebox{-3pt}{#1(\\the\\numexpr\n"
         "  \\wd0/262144*4+4\\relax,12){\\usebox0}}}\n"
         "\\newcolumntype{P}[1]{>{\\raggedright\\arraybackslash\\baselineskip=14pt}p{\\dimexpr#1-6pt}}\n"
         "\\setlength{\\tabcolsep}{3pt}\\renewcommand{\\arraystretch}{1.3}\n"
         "% Each row is a table, so that a page can end between two rows.\n"
         "\\newcommand{\\row}[1]{\\hbox to\\linewidth{\\small\\columns#1\\end{tabular}\\hfil}\n"
         "  {\\color[gray]{.8}\\hrule}\\penalty9000}\n"
         "\\newcommand{\\edges}[1]{\\hfil\\parbox{200pt}{\\def\\columns{\\begin{tabular}{P{60pt}P{140pt}}}\\hrule#1\\hrule}}\n"
         "\\newcommand{\\states}[2]{\\par\\nobreak\\smallskip\\def\\columns{\\begin{tabular}{P{.04\\linewidth}\n"
         "  P{.11\\linewidth}P{.28\\linewidth}*{#1}{P{.569\\linewidth/#1}}}}\\hrule#2\\hrule}\n",
     .body = "\\begin{document}\n",
     .signs = {" & ", "\\lock{\\framebox}{", "}", "\\lock{\\dashbox{2}}{\\itshape ", "}", "\\textbf{\\boldmath ", "}"},
     .foot = "\\end{document}\n",
     .arrow = "~$\\to$~",
     .apostrophe = "'",
     .name = {"$", "_{", "}"},
     .name_end = "$",
     .block = {"\\begin{exercise}\n", "\\end{exercise}\n\n"},
     .elements = {{"\\section*{", "}\n"},
                  {"\\subsection*{", "}\n"},
                  {"", "\n\n"},
                  {"{\\small ", "\\par}\\nopagebreak\n\n"},
                  {"\\begin{verbatim}\n", "\n\\end{verbatim}\n"},
                  {"\\textbf{\\boldmath ", "} "},
                  {"", "\n"},
                  {"\\steps{", "}\n"},
                  {"\\textbf{", "}\\par\\nobreak\\smallskip\\hrule\n"},
                  {"\\par\\nobreak\\begingroup\n", "\\par\\endgroup\n"},
                  {"\\row{", "}\n"}}},
    {.head = "<!-- " WRITTEN_BY " -->\n\n",
     .figures = "",
     .body = "",
     .foot = "",
     .arrow = " \xe2\x86\x92 ",
     .apostrophe = "'",
     .name = {"", "", ""},
     .name_end = "",
     .block = {"", ""},
     .elements = {{"# ", "\n\n"},
                  {"## ", "\n\n"},
                  {"", "\n\n"},
                  {"", "\n\n"},
                  {"```\n", "\n```\n\n"},
                  {"**", "** "},
                  {"", "\n\n"},
                  {"`", "`\n\n"}}},
};

struct exercise_writer {
    const struct exercise_style *style;
    struct text *out, words;
};

/* Returns the length of the transaction or step at `at`, or 0. */
static size_t name_length(const char *at) {
    if (at[0] == 'T' && isdigit((unsigned char)at[1])) {
        return strlen("T1");
    }
    struct exercise_step step;
    return exercise_read_step(at, &step);
}

/* Typesets a transaction or a step, with its number as a subscript. */
static void add_name(const struct exercise_style *style, const char *name, size_t length, struct text *out) {
    int letters = (int)strcspn(name, "123456789");
    const char *item = name + letters + 1;

    /* LaTeX would typeset a lock mode such as SIX as a product of three variables. */
    bool is_mode = style == &styles[EXERCISE_LATEX] && isupper((unsigned char)name[1]);
    text_add(out, is_mode ? "%s\\mathit{%.*s}" : "%s%.*s", style->name[0], letters, name);
    text_add(out, "%s%c%s", style->name[1], name[letters], style->name[2]);
    text_add(out, "%.*s%s", (int)(name + length - item), item, style->name_end);
}

static void add_words(const struct exercise_style *style, const char *words, struct text *out) {
    static const char signs[] = SIGNS;
    for (const char *at = words; *at != '\0';) {
        bool starts_word = at == words || !isalnum((unsigned char)at[-1]);
        size_t length = name_length(at);
        const char *sign = strchr(signs, *at);

        if (starts_word && length > 0) {
            add_name(style, at, length, out);
            at += length;
        } else if (strncmp(at, " -> ", strlen(" -> ")) == 0) {
            text_add(out, "%s", style->arrow);
            at += strlen(" -> ");
        } else if (sign != NULL) {
            text_add(out, "%s", style->signs[sign - signs]);
            at++;
        } else if (*at == '\'') {
            text_add(out, "%s", style->apostrophe);
            at++;
        } else {
            text_add_bytes(out, at, 1);
            at++;
        }
    }
}

static void put(struct exercise_writer *writer, enum element element, const char *words) {
    text_add(writer->out, "%s", writer->style->elements[element][OPENING]);
    if (element == ELEMENT_CODE) {
        text_add(writer->out, "%s", words);
    } else {
        add_words(writer->style, words, writer->out);
    }
    text_add(writer->out, "%s", writer->style->elements[element][CLOSING]);
}

/* Puts the words that were collected in the writer. */
static void flush(struct exercise_writer *writer, enum element element) {
    put(writer, element, text_string(&writer->words));
    text_clear(&writer->words);
}

enum document { DOCUMENT_EXERCISES, DOCUMENT_SOLUTIONS };

/* The title has a code of four digits that a sheet shares with its solutions. */
static struct exercise_writer begin(const struct exercise_sheet *sheet, enum exercise_format format,
                                    enum document document, struct text *out) {
    enum { CODE_MIN = 1000, CODE_COUNT = 9000 };
    bool has_solutions = document == DOCUMENT_SOLUTIONS;
    struct exercise_writer writer = {.style = &styles[format], .out = out};
    /* The code is a hash of all schedules. writer.words serves as scratch space for them, and then takes the title. */
    for (size_t i = 0; i < sheet->count; i++) {
        exercise_add_steps(&sheet->items[i], sheet->items[i].count, &writer.words);
    }
    unsigned code = (unsigned)(text_digest(0, text_string(&writer.words)) % CODE_COUNT + CODE_MIN);
    text_clear(&writer.words);
    text_add(&writer.words, "Concurrency control: %s (sheet %u)", has_solutions ? "solutions" : "exercises", code);

    text_add(out, "%s", writer.style->head);
    if (has_solutions) {
        text_add(out, "%s", writer.style->figures);
    }
    text_add(out, "%s", writer.style->body);
    if (format == EXERCISE_HTML) {
        text_add(out, "<title>%s</title>\n", writer.words.bytes);
    }
    flush(&writer, ELEMENT_TITLE);
    return writer;
}

static void end(struct exercise_writer *writer) {
    text_add(writer->out, "%s", writer->style->foot);
    text_free(&writer->words);
}

/* Returns the topic if exercise `i` is its first, otherwise NULL. */
static const struct exercise_topic_text *new_topic(const struct exercise_sheet *sheet, size_t i) {
    enum exercise_topic topic = exercise_questions[sheet->items[i].kind].topic;
    bool is_first = i == 0 || exercise_questions[sheet->items[i - 1].kind].topic != topic;
    return is_first ? &exercise_topics[topic] : NULL;
}

static void put_steps(struct exercise_writer *writer, const struct exercise *exercise) {
    exercise_add_steps(exercise, exercise->count, &writer->words);
    flush(writer, ELEMENT_STEPS);
}

void exercise_sheet_write(const struct exercise_sheet *sheet, enum exercise_format format, struct text *out) {
    struct exercise_writer writer = begin(sheet, format, DOCUMENT_EXERCISES, out);
    put(&writer, ELEMENT_PLAIN,
        "A schedule lists steps in the order of time. In r1(x), transaction T1 reads the item x. In w1(x), it writes "
        "x, and in c1 it commits.");
    put(&writer, ELEMENT_PLAIN, exercise_sheet_instructions);
    put(&writer, ELEMENT_CODE, exercise_sheet_example);

    for (size_t i = 0; i < sheet->count; i++) {
        const struct exercise *exercise = &sheet->items[i];
        const struct exercise_topic_text *topic = new_topic(sheet, i);
        if (topic != NULL) {
            put(&writer, ELEMENT_TOPIC, topic->title);
            put(&writer, ELEMENT_RULES, topic->conventions);
        }

        text_add(out, "%s", writer.style->block[OPENING]);
        text_add(&writer.words, "Exercise %d (%s).", exercise->number, exercise_questions[exercise->kind].label);
        flush(&writer, ELEMENT_LEAD);
        put(&writer, ELEMENT_REST, exercise_questions[exercise->kind].words);
        put_steps(&writer, exercise);
        text_add(out, "%s", writer.style->block[CLOSING]);
    }
    end(&writer);
}

/* Names an exchange of neighbouring steps that changes the answer, if there is one between two transactions. */
static void add_near_miss(const struct exercise *exercise, bool yes, struct text *out) {
    for (int i = 0; i + 1 < exercise->count; i++) {
        struct exercise other = *exercise;
        other.steps[i] = exercise->steps[i + 1];
        other.steps[i + 1] = exercise->steps[i];
        if (other.steps[i].txn == other.steps[i + 1].txn || exercise_is_yes(&other) == yes) {
            continue;
        }
        /* Skip a schedule whose answer the conventions leave open. */
        if (exercise_has_requests(exercise) && !exercise_is_fit(&other)) {
            continue;
        }

        if (out->length > 0) {
            text_add(out, " ");
        }
        text_add(out, "With ");
        exercise_add_step(other.steps[i], out);
        text_add(out, " before ");
        exercise_add_step(other.steps[i + 1], out);
        text_add(out, ", the answer would be %s.", yes ? "no" : "yes");
        return;
    }
}

static void add_html_table_head(int items, char *titles, struct text *out) {
    text_add(out, items > 0 ? "<table class=\"wide\">\n" : "<table>\n");
    text_add(out, "<thead><tr>");
    while (titles != NULL) {
        text_add(out, "<th>%s", strsep(&titles, "|"));
    }
    text_add(out, "<tbody>\n");
}

static void add_latex_table_head(int items, char *titles, struct text *out) {
    if (items > 0) {
        text_add(out, "\\states{%d}{\\row{", items);
    } else {
        text_add(out, "\\edges{\\row{");
    }

    while (titles != NULL) {
        text_add(out, "\\textit{%s}", strsep(&titles, "|"));
        if (titles != NULL) {
            text_add(out, " & ");
        }
    }
    text_add(out, "}\\hrule\n");
}

static void put_table(struct exercise_writer *writer, bool is_html, struct exercise_table *table) {
    char *rows = table->rows.bytes;
    char *titles = strsep(&rows, "\n");
    if (is_html) {
        add_html_table_head(table->items, titles, writer->out);
    } else {
        add_latex_table_head(table->items, titles, writer->out);
    }

    while (rows != NULL && *rows != '\0') {
        put(writer, ELEMENT_ROW, strsep(&rows, "\n"));
    }
    text_add(writer->out, is_html ? "</table>\n" : "}\n");
}

/* The question, the schedule, the answer, and then the figure. */
static void put_illustrated(struct exercise_writer *writer, enum exercise_format format,
                            const struct exercise *exercise, const struct exercise_solution *solution) {
    static const char *const leads[] = {[EVIDENCE_NONE] = "",
                                        [EVIDENCE_ORDER] = ", in the serial order ",
                                        [EVIDENCE_CYCLE] = ", with the cycle ",
                                        [EVIDENCE_STEP] = ", because of ",
                                        [EVIDENCE_COMMITS] = ", they commit in the order ",
                                        [EVIDENCE_ABORTED] = ". Aborted: "};
    const char *question = exercise_questions[exercise->kind].words;
    bool has_cycle = solution->evidence == EVIDENCE_CYCLE;
    bool has_graph = has_cycle || solution->evidence == EVIDENCE_ORDER;

    if (format == EXERCISE_HTML) {
        text_add(writer->out, "<section>\n");
    }
    text_add(&writer->words, "%d. %.*s?", exercise->number, (int)strcspn(question, "?"), question);
    flush(writer, ELEMENT_QUESTION);
    put_steps(writer, exercise);

    text_add(&writer->words, "%s%s", solution->yes ? "Yes" : "No", leads[solution->evidence]);
    exercise_add_evidence(exercise, solution, &writer->words);
    text_add(&writer->words, ".");
    flush(writer, ELEMENT_LEAD);
    if (has_cycle) {
        put(writer, ELEMENT_REST, "Its edges are drawn thick.");
    } else if (has_graph) {
        put(writer, ELEMENT_REST, "Every order that follows the edges is right.");
    } else {
        put(writer, ELEMENT_REST, text_string(&solution->reason));
    }

    struct exercise_table table = exercise_table_of(exercise, solution);
    if (table.rows.length > 0) {
        text_add(writer->out, "%s", writer->style->elements[ELEMENT_FIGURE][OPENING]);
        if (has_graph) {
            exercise_graph_add(exercise, solution, format, writer->out);
        }
        put_table(writer, format == EXERCISE_HTML, &table);
        text_add(writer->out, "%s", writer->style->elements[ELEMENT_FIGURE][CLOSING]);
    }
    if (table.legend != NULL) {
        put(writer, ELEMENT_PLAIN, table.legend);
    }

    text_add(writer->out, format == EXERCISE_HTML ? "</section>\n" : "\\par\\filbreak\\medskip\n\n");
    text_free(&table.rows);
}

void exercise_sheet_write_solutions(const struct exercise_sheet *sheet, enum exercise_format format,
                                    const char *command, struct text *out) {
    struct exercise_writer writer = begin(sheet, format, DOCUMENT_SOLUTIONS, out);
    for (size_t i = 0; i < sheet->count; i++) {
        const struct exercise *exercise = &sheet->items[i];
        const struct exercise_topic_text *topic = new_topic(sheet, i);
        if (topic != NULL) {
            put(&writer, ELEMENT_TOPIC, topic->title);
        }

        struct exercise_solution solution;
        exercise_solve(exercise, &solution);
        if (solution.evidence == EVIDENCE_NONE) {
            add_near_miss(exercise, solution.yes, &solution.reason);
        }

        if (format == EXERCISE_MARKDOWN) {
            text_add(&writer.words, "%d. ", exercise->number);
            exercise_add_answer(exercise, &solution, &writer.words);
            text_add(&writer.words, ".");
            flush(&writer, ELEMENT_LEAD);
            put(&writer, ELEMENT_REST, text_string(&solution.reason));
            put_steps(&writer, exercise);
        } else {
            put_illustrated(&writer, format, exercise, &solution);
        }
        text_free(&solution.reason);
    }

    put(&writer, ELEMENT_TOPIC, "The command that wrote this sheet");
    put(&writer, ELEMENT_CODE, command);
    end(&writer);
}
