/* lesson.c - reads the comments of a schedule file. The first block of comments is the heading. */
#include "sim/schedules/show/lesson.h"

#include <string.h>
#include <strings.h>

#include "sim/core/base/text/spelling.h"

struct lesson_reader {
    struct lesson *lesson;
    uint32_t line;
    size_t next_schedule; /* the first schedule below the current line */
    struct text *target;  /* the text that a plain line of the heading continues */
    const char *gap;      /* the separator between the next line and the text before it */
    struct text for_page; /* the keys that only the web page uses */
    unsigned choices;
    bool in_heading, is_lesson, is_explaining;
};

/* Returns the rest of the line if it begins with the key, or else NULL. */
static const char *after_key(const char *line, const char *key) {
    size_t length = strlen(key);
    if (strncasecmp(line, key, length) != 0) {
        return NULL;
    }
    return line + length + strspn(line + length, " ");
}

static void append(struct text *text, const char *gap, const char *words) {
    if (text->length > 0) {
        text_add(text, "%s", gap);
    }
    text_add(text, "%s", words);
}

/* The first key makes the file a lesson. The paragraphs before it describe the situation. */
static void begin_section(struct lesson_reader *reader, struct text *target, const char *gap, const char *words) {
    struct lesson *lesson = reader->lesson;
    if (!reader->is_lesson && lesson->explanation.length > 0) {
        append(&lesson->question, "\n\n", text_string(&lesson->explanation));
        text_clear(&lesson->explanation);
    }
    reader->is_lesson = true;
    reader->target = target;
    append(target, gap, words);
}

static bool has_key(const char *line, const char *key, const char **rest) {
    *rest = after_key(line, key);
    return *rest != NULL;
}

static void add_choice(struct lesson_reader *reader, const char *words) {
    reader->choices++;
    begin_section(reader, &reader->lesson->question, "\n", "");
    text_add(&reader->lesson->question, "  (%u) %s", reader->choices, words);
}

/* Reads a line such as "predict: ...". Returns false if it begins with no key. The blank or "\n\n" separates the
 * new words from those that the section already has. */
static bool read_key(struct lesson_reader *reader, const char *line) {
    struct lesson *lesson = reader->lesson;
    const char *rest;
    if (has_key(line, "algorithms:", &rest)) {
        begin_section(reader, &lesson->algorithms, " ", rest);
        spelling_lower(lesson->algorithms.bytes, lesson->algorithms.length);
        lesson->algorithms_line = reader->line;
    } else if (has_key(line, "predict:", &rest)) {
        begin_section(reader, &lesson->question, "\n\n", rest);
    } else if (has_key(line, "goal:", &rest) || has_key(line, "reached:", &rest) || has_key(line, "live:", &rest)) {
        begin_section(reader, &reader->for_page, " ", rest);
    } else if (has_key(line, "explanation:", &rest)) {
        begin_section(reader, &lesson->explanation, "\n\n", rest);
        reader->is_explaining = true;
    } else if (has_key(line, "choice:", &rest)) {
        add_choice(reader, rest);
    } else if (has_key(line, "answer:", &rest)) {
        add_choice(reader, rest);
        append(&lesson->explanation, "\n", "The answer is ");
        text_add(&lesson->explanation, "(%u).", reader->choices);
    } else {
        return false;
    }
    return true;
}

/* Returns the separator before this comment, and sets the one behind it. An indented comment, often a command, stays a
 * line of its own. */
static const char *advance_gap(struct lesson_reader *reader, const char *words, bool is_indented) {
    const char *gap = reader->gap;
    if (is_indented && strcmp(gap, " ") == 0) {
        gap = "\n";
    }

    if (words[0] == '\0') {
        reader->gap = "\n\n";
    } else {
        reader->gap = is_indented ? "\n" : " ";
    }
    return gap;
}

/* Returns false if the comment is no expectation. In the heading, "expect" without a colon is prose. */
static bool read_expectation(struct lesson_reader *reader, const char *words) {
    const char *expected = after_key(words, "expect ");
    if (expected == NULL) {
        return false;
    }
    if (reader->in_heading && strchr(expected, ':') == NULL) {
        return false;
    }

    size_t above = reader->next_schedule > 0 ? reader->next_schedule - 1 : 0;
    struct lesson_expectation expectation = {.line = reader->line, .schedule = above, .words = mem_string(expected)};
    vector_push(&reader->lesson->expectations, expectation);
    return true;
}

static void read_comment(struct lesson_reader *reader, char *comment) {
    struct lesson *lesson = reader->lesson;
    bool is_indented = strspn(comment, " ") > 2;
    const char *words = text_trim(comment);
    const char *separator = advance_gap(reader, words, is_indented);
    if (read_expectation(reader, words)) {
        return;
    }
    if (after_key(words, "ccsim checksum ") != NULL) {
        return; /* a saved example has this line */
    }

    if (words[0] == '\0') {
        /* An empty comment ends the current section. In a file without keys, the explanation begins here. */
        if (lesson->question.length > 0 && !reader->is_explaining) {
            reader->target = reader->is_lesson ? &lesson->question : &lesson->explanation;
        }
    } else if (!reader->in_heading) {
        bool precedes_schedule = reader->next_schedule < lesson->book->count;
        struct text *target = precedes_schedule ? &lesson->remarks[reader->next_schedule] : &lesson->explanation;
        append(target, separator, words);
    } else {
        bool began_section = false;
        if (!reader->is_explaining) {
            began_section = read_key(reader, words);
        }
        if (!began_section) {
            append(reader->target, separator, words);
        }
    }
}

/* Comments are printed, so they must not control the terminal. */
static void blank_controls(char *line) {
    for (; *line != '\0'; line++) {
        if ((unsigned char)*line < ' ' || *line == '\x7f') {
            *line = ' ';
        }
    }
}

static bool is_among_steps(const struct lesson_reader *reader) {
    if (reader->next_schedule == 0) {
        return false;
    }
    const struct schedule *schedule = &reader->lesson->book->schedules[reader->next_schedule - 1];
    return schedule->step_count > 0 && reader->line < schedule->steps[schedule->step_count - 1].line;
}

static void read_line(struct lesson_reader *reader, char *line) {
    if (line[0] != '#') {
        bool is_leading_blank = line[0] == '\0' && reader->lesson->question.length == 0;
        if (!is_leading_blank) {
            reader->in_heading = false;
        }
        reader->gap = "\n\n";
        return;
    }

    bool is_expectation = after_key(line + strspn(line, "# "), "expect ") != NULL;
    if (is_expectation || !is_among_steps(reader)) {
        read_comment(reader, line + strspn(line, "#"));
    }
}

void lesson_read(struct lesson *lesson, const struct schedule_book *book) {
    *lesson = (struct lesson){.book = book, .remarks = mem_new(book->count, sizeof *lesson->remarks)};
    struct lesson_reader reader = {.lesson = lesson, .target = &lesson->question, .gap = " ", .in_heading = true};

    char *copy = mem_string(book->texts[0]);
    char *rest = copy;
    for (reader.line = 1; rest != NULL; reader.line++) {
        while (reader.next_schedule < book->count && book->schedules[reader.next_schedule].line <= reader.line) {
            reader.next_schedule++;
        }
        char *line = strsep(&rest, "\n");
        blank_controls(line);
        read_line(&reader, text_trim(line));
    }

    text_free(&reader.for_page);
    mem_free(copy);
}

void lesson_free(struct lesson *lesson) {
    for (size_t i = 0; i < lesson->book->count; i++) {
        text_free(&lesson->remarks[i]);
    }
    for (size_t i = 0; i < lesson->expectations.count; i++) {
        mem_free(lesson->expectations.items[i].words);
    }
    mem_free(lesson->remarks);
    vector_free(&lesson->expectations);
    text_free(&lesson->question);
    text_free(&lesson->explanation);
    text_free(&lesson->algorithms);
}
