/* schedule_lines.c - splits a text into lines, and decides where each schedule begins. A line is a header line, the
 * heading of a table, a line of a table, or a list of steps. */
#include "sim/schedules/notation/schedule_cells.h"

#include <stdio.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/text.h"

static const char *const keywords[] = {"init", "pred", "id", "table", "index", "site", "tree", "ts"};
enum {
    KEYWORD_INIT,
    KEYWORD_PRED,
    KEYWORD_ID,
    KEYWORD_TABLE,
    KEYWORD_INDEX,
    KEYWORD_SITE,
    KEYWORD_TREE,
    KEYWORD_TS,
    KEYWORDS
};

/* Whether the line begins like `P: v>1`. `T1: R(A)`, `B1:ro` and `A := 5` do not. */
static bool at_short_predicate(const struct schedule_parser *parser) {
    const char *at = schedule_after_blanks(parser->at + schedule_name_length(parser), parser->end);
    if (!schedule_upper(*parser->at) || at == parser->end || *at != ':') {
        return false;
    }

    const char *subject = schedule_after_blanks(at + 1, parser->end);
    at = subject;
    while (at < parser->end && schedule_letter(*at)) {
        at++;
    }
    if (schedule_word_is(subject, at, "id") || schedule_word_is(subject, at, "true")) {
        return true;
    }

    bool begins_step = schedule_begins_step(parser->at, parser->end);
    if (schedule_word_is(subject, at, "v")) { /* `T1: V` is a step, not a predicate */
        bool compares = schedule_one_of(*schedule_after_blanks(at, parser->end), "=!<>%");
        return compares || !begins_step;
    }
    /* Any other subject is a mistake. It is reported as a bad predicate, unless the line can be steps or cells. */
    return !schedule_in_column_table(parser) && !begins_step;
}

static bool precedes_table(const struct schedule_parser *parser, const struct schedule_line *line);

/* Reads the line if it is a header line. */
static bool read_header(struct schedule_parser *parser, const struct schedule_line *line) {
    const char *end = parser->at + schedule_name_length(parser);
    /* read_line handles `ts`, the last keyword, because steps may follow in its line. */
    size_t keyword = 0;
    while (keyword < KEYWORD_TS && !schedule_word_is(parser->at, end, keywords[keyword])) {
        keyword++;
    }
    bool has_keyword = keyword < KEYWORD_TS;

    /* `Table 1` above a table is a title, not a header line. */
    bool may_begin_title = keyword != KEYWORD_INIT && keyword != KEYWORD_PRED && keyword != KEYWORD_ID;
    bool is_caption = may_begin_title && schedule_upper(*parser->at) && precedes_table(parser, line);
    if (at_short_predicate(parser)) {
        keyword = KEYWORD_PRED;
    } else if (has_keyword && !is_caption) {
        parser->at = end;
    } else {
        return false;
    }

    schedule_close(parser);
    switch (keyword) {
    case KEYWORD_INIT: schedule_init_line(parser, /*add=*/false); break;
    case KEYWORD_PRED: schedule_predicate_line(parser); break;
    case KEYWORD_TABLE: schedule_members_line(parser); break;
    case KEYWORD_INDEX: schedule_index_line(parser); break;
    case KEYWORD_SITE: schedule_site_line(parser); break;
    case KEYWORD_TREE: schedule_tree_line(parser); break;
    default: schedule_id_line(parser); break;
    }
    return true;
}

/* A line that begins with an unknown word is probably a misspelled header line. It gets a single message. Returns
 * whether it has reported the line. */
static bool refuse_word(struct schedule_parser *parser) {
    struct schedule_head head = schedule_read_head(parser->at, parser->end, SCHEDULE_TXN_UNKNOWN);
    bool is_step = head.letter != 0 || head.prefix != SCHEDULE_NO_TXN;
    bool is_whole_word = head.end >= parser->end || schedule_blank(*head.end);
    if (is_step || !is_whole_word || head.end - head.word < 2) {
        return false;
    }

    char word[SCHEDULE_NAME_MAX], suggestion[64];
    snprintf(word, sizeof word, "%.*s", (int)(head.end - head.word), head.word);
    text_suggestion(suggestion, sizeof suggestion, word, keywords, KEYWORDS);
    bool has_timestamp = memmem(parser->at, (size_t)(parser->end - parser->at), "TS", strlen("TS")) != NULL;

    const char *advice = ". Put # before a line of text";
    if (has_timestamp) {
        advice = ". Give timestamps their own line: ts T1=15 T2=5";
    } else if (suggestion[0] != '\0') {
        advice = suggestion;
    }
    schedule_mistake_at(parser, head.word, "`%s' is neither a step nor a header line%s", word, advice);
    return true;
}

/* Reports a line such as `U: read(A)` or `U | read(A)`, whose title is no transaction. Returns whether the line is one.
 * One message serves the whole text. */
static bool refuse_line_title(struct schedule_parser *parser) {
    const char *title_end = parser->at + schedule_name_length(parser);
    const char *sign = schedule_after_blanks(title_end, parser->end);
    if (title_end == parser->at || !schedule_begins_with(sign, parser->end, ":|&") ||
        schedule_begins_step(parser->at, parser->end)) {
        return false;
    }

    const char *step = sign;
    while (schedule_begins_with(step, parser->end, ":|& \t")) {
        step++;
    }
    struct schedule_head head = schedule_read_head(step, parser->end, SCHEDULE_TXN_UNKNOWN);
    if (head.letter == 0 || schedule_begins_step(step, parser->end) ||
        !schedule_begins_with(head.end, parser->end, "([")) {
        return false;
    }

    if (!parser->has_misplaced_txn) {
        schedule_mistake_at(
            parser, parser->at, "the titles of the transactions must be T1, T2 and so on, not `%.*s'",
            (int)encoding_prefix_length(parser->at, (size_t)(title_end - parser->at), SCHEDULE_NAME_MAX), parser->at);
    }
    parser->has_misplaced_txn = true;
    return true;
}

static void read_list(struct schedule_parser *parser, bool indented) {
    if (schedule_after_separators(parser->at, parser->end) == parser->end || refuse_word(parser)) {
        return;
    }

    bool continues = (indented && !parser->new_block) || parser->joins_lines;
    parser->new_block = false;
    if (!parser->open || !continues || schedule_begins_script(parser)) {
        bool follows = parser->open && !continues;
        schedule_close(parser);
        schedule_open(parser);
        parser->adjoins_previous = follows;
    }

    parser->implied_txn = SCHEDULE_NO_TXN;
    schedule_read_steps(parser);
}

static bool is_txn(struct cell cell) { return cell_txn(cell) != SCHEDULE_NO_TXN; }

/* Whether a cell after the first passes the test. Such a line may be a damaged line of a table. */
static bool has_cell(const struct schedule_line *line, bool (*test)(struct cell cell)) {
    for (const char *delimiter = CELL_DELIMITERS; *delimiter != '\0'; delimiter++) {
        for (const char *at = line->start, *end; at < line->end; at = end + 1) {
            end = cell_end(at, line->end, *delimiter);
            if (at > line->start && test(cell_trimmed(at, end))) {
                return true;
            }
        }
    }
    return false;
}

/* Whether the line is plain text. A step or a misspelled header line must not pass for a title. */
static bool is_prose(const char *start, const char *end) {
    for (const char *at = start; at < end; at++) {
        if (*at == '=' || *at == '<' || *at == '>') {
            return false;
        }
        if (at == start || !schedule_letter(at[-1])) {
            struct schedule_head head = schedule_read_head(at, end, SCHEDULE_TXN_UNKNOWN);
            if (head.letter != 0 && schedule_begins_with(head.end, end, "([")) {
                return false;
            }
        }
    }
    return !schedule_begins_step(start, end);
}

/* Whether the next line with content begins a table. */
static bool heading_follows(struct schedule_line line) {
    const struct schedule_line above = line;
    if (!schedule_next_content(&line)) {
        return false;
    }

    struct schedule_parser next = {0};
    schedule_enter_line(&next, &line);
    bool is_heading = schedule_table_heading(&next, &next.table);
    vector_free(&next.table);
    if (is_heading) {
        return true;
    }
    return schedule_across_begins(&line) && !has_cell(&above, is_txn);
}

/* Whether the line is the `sep=;` of a spreadsheet, or a title above a table. */
static bool precedes_table(const struct schedule_parser *parser, const struct schedule_line *line) {
    const char *at = schedule_after_separators(parser->at, parser->end);
    if (strncmp(at, "sep=", strlen("sep=")) == 0) {
        return schedule_is_empty_or_rule(schedule_after_separators(at + strlen("sep="), parser->end), parser->end);
    }
    return !parser->open && is_prose(at, parser->end) && !has_cell(line, cell_is_step) && heading_follows(*line);
}

/* Whether an ordinal such as `(b)` begins a new schedule, as the letter of an exercise does. */
static bool begins_exercise(const struct schedule_parser *parser, const char *ordinal) {
    bool in_table = schedule_in_column_table(parser) || parser->is_across_table;
    if (in_table || parser->joins_lines || parser->has_txn_prefix) {
        return false;
    }
    return schedule_letter(*ordinal == '(' ? ordinal[1] : ordinal[0]);
}

static void read_line(struct schedule_parser *parser, const struct schedule_line *line) {
    struct schedule_table table;
    if (schedule_table_heading(parser, &table)) {
        schedule_table_open(parser, &table, *line);
        return;
    }
    bool knows_txns = schedule_in_column_table(parser) || parser->is_across_table || parser->has_txn_prefix;
    if (!knows_txns && schedule_table_refuse_titles(parser, *line)) {
        return;
    }

    bool follows_latex_break = line->offset > 0;
    bool indented = schedule_blank(*parser->at) || *parser->at == '&' || follows_latex_break;
    const char *first = parser->at;
    while (first < parser->end && (schedule_blank(*first) || schedule_one_of(*first, "&$"))) {
        first++;
    }
    parser->at = first;
    if (schedule_in_column_table(parser) &&
        schedule_is_assignment(parser, first, cell_end(first, parser->end, parser->table.delimiter))) {
        schedule_table_line(parser); /* `S := A1 + A2` looks like a label */
        return;
    }

    if (schedule_word_is(first, first + schedule_name_length(parser), keywords[KEYWORD_TS]) ||
        schedule_at_timestamps(parser)) {
        schedule_close(parser);
        schedule_timestamp_line(parser);
        first = parser->at;
        if (first == parser->end) {
            return;
        }
    }

    /* Skip an ordinal such as `1.` and a label such as `S1:`. */
    const char *label = schedule_after_ordinal(first, parser->end);
    parser->at = schedule_after_label(label, parser->end);
    bool has_ordinal = label != first;
    bool has_label = parser->at != label;
    bool is_exercise = has_ordinal && begins_exercise(parser, first);
    bool continues_schedule = indented && parser->open;
    if (!has_label && !schedule_in_column_table(parser) && !parser->is_across_table && refuse_line_title(parser)) {
        return;
    }
    if (has_label || is_exercise) {
        schedule_close(parser);
    } else if (!continues_schedule && read_header(parser, line)) {
        return;
    }

    if (schedule_in_column_table(parser)) {
        schedule_table_line(parser);
    } else if (parser->is_across_table) {
        schedule_after_across(parser, line);
    } else if (schedule_is_untitled_table(*line)) {
        schedule_mistake_at(parser, first,
                            "these lines look like a table without titles. Begin each with its transaction: T1");
    } else if (!precedes_table(parser, line)) {
        read_list(parser, indented && !has_ordinal); /* the items of a numbered list are often indented */
    }
}

struct schedule_line schedule_before_lines(const char *text, size_t size) {
    return (struct schedule_line){.start = text, .end = text, .next = text, .text_end = text + size};
}

static bool is_break(char c) { return c == '\n' || c == SCHEDULE_ROW_BREAK || c == SCHEDULE_BLOCK_BREAK; }

static bool begins_comment(const char *at) { return at[0] == '#' || (at[0] == '/' && at[1] == '/'); }

bool schedule_next_line(struct schedule_line *line) {
    const char *at = line->next;
    if (at >= line->text_end) {
        return false;
    }

    /* A line break of LaTeX ends a line within a line of the file. The number then stays, and `offset` counts the
     * bytes before the new line. */
    bool follows_latex_break = line->number > 0 && at[-1] != '\n';
    if (follows_latex_break) {
        line->offset += (uint32_t)(at - line->start);
    } else {
        line->offset = 0;
        line->number++;
    }
    line->begins_block = follows_latex_break && at[-1] == SCHEDULE_BLOCK_BREAK;

    line->start = at;
    while (at < line->text_end && !is_break(*at) && !begins_comment(at)) {
        at++;
    }
    line->end = at;

    if (begins_comment(at)) {
        at += strcspn(at, "\n");
    }
    line->next = at + 1;
    return true;
}

bool schedule_next_content(struct schedule_line *line) {
    while (schedule_next_line(line)) {
        if (!schedule_is_empty_or_rule(line->start, line->end)) {
            return true;
        }
    }
    return false;
}

void schedule_enter_line(struct schedule_parser *parser, const struct schedule_line *line) {
    parser->line_start = parser->at = line->start;
    parser->end = line->end;
    parser->line = line->number;
    parser->line_offset = line->offset;
}

/* Reports a cell such as #REF! or #3 in the lines from `line` to `last`, because it would hide the rest of its line. */
static void refuse_hashes(struct schedule_parser *parser, struct schedule_line line, const char *last) {
    do {
        if (*line.end == '#' && (schedule_upper(line.end[1]) || schedule_digit(line.end[1]))) {
            schedule_enter_line(parser, &line);
            schedule_mistake_at(parser, line.end,
                                "a cell begins with `#'. Remove it, or add a blank to begin a comment");
        }
    } while (line.start < last && schedule_next_line(&line));
}

void schedule_read_lines(struct schedule_parser *parser, char *text, size_t size) {
    struct schedule_line line = schedule_before_lines(text, schedule_make_plain(text, size));
    parser->tried_across = text;
    if (!schedule_survey_script(parser, line)) {
        return;
    }
    schedule_remove_step_numbers(parser, text, line);

    /* The flag stops only the trial parse that tests whether the text has one step on each line. */
    while (!parser->has_line_of_several_steps && schedule_next_line(&line)) {
        struct schedule_line first = line;
        if (schedule_in_column_table(parser)) {
            refuse_hashes(parser, line, line.start);
        }

        schedule_enter_line(parser, &line);
        parser->new_block |= line.begins_block;
        if (schedule_is_script_output(parser) || schedule_is_empty_or_rule(line.start, line.end) ||
            schedule_skip_caption(parser)) {
            continue;
        }

        /* This reads a whole table, and advances `line` to its last line. */
        if (schedule_read_across(parser, &line)) {
            refuse_hashes(parser, first, line.start);
        } else {
            read_line(parser, &line);
        }
    }
}
