/* sql_sections.c - decides where the load begins in a file (sql_project.h).
 *
 * The splitter finds the marks (sql_survey.h). But a comment such as `-- Transaction data` is also common prose in
 * schemas, seeds and pgbench scripts, and only the other files can tell. */
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "sim/sql/project/sql_project.h"
#include "sim/sql/read/sql_plain.h"

struct sql_survey sql_sections_survey(const struct sql_excerpts *excerpts) {
    SCOPED_TEXT(text);
    for (size_t i = 0; i < excerpts->count; i++) {
        const struct sql_excerpt *excerpt = &excerpts->items[i];
        text_add_bytes(&text, text_string(&excerpt->text), excerpt->text.length);
        text_add(&text, "\n%s\n", excerpt->lacks_semicolon ? ";" : "");
    }
    return sql_survey_make(&text);
}

/* A line of a file. */
struct sql_file_line {
    const struct sql_excerpt *excerpt;
    char *start;
    uint32_t surveyed, own; /* its numbers in the surveyed text, and in its file */
};

static struct sql_file_line first_line_of(const struct sql_excerpt *excerpt, uint32_t surveyed) {
    return (struct sql_file_line){
        .excerpt = excerpt, .start = excerpt->text.bytes, .surveyed = surveyed, .own = excerpt->lines_above + 1};
}

static void advance(struct sql_file_line *line, uint32_t surveyed) {
    enum { BREAKS_BEHIND_EXCERPT = 2 };
    while (line->surveyed < surveyed) {
        char *end = strchr(line->start, '\n');
        if (end == NULL) {
            *line = first_line_of(line->excerpt + 1, line->surveyed + BREAKS_BEHIND_EXCERPT);
        } else {
            line->start = end + 1;
            line->surveyed++;
            line->own++;
        }
    }
}

/* Returns the word Transaction or Session with which the line's comment begins, in any case, or NULL. */
static char *title_of(char *line) {
    char *word = line + strspn(line, " \t-=*#/[");
    bool is_comment = word > line + strspn(line, " \t");
    bool is_title = strncasecmp(word, "transaction", strlen("transaction")) == 0 ||
                    strncasecmp(word, "session", strlen("session")) == 0;
    return is_comment && is_title ? word : NULL;
}

/* Whether the line is `-- transaction NAME` without any further word. */
static bool is_bare(const char *line) {
    const char *name = sql_plain_after_key(line, "transaction ");
    if (name == NULL) {
        return false;
    }
    const char *rest = name + strcspn(name, " \t,\n");
    return rest[strspn(rest, " \t,")] == '\n';
}

const struct sql_section *sql_sections_find_load(const struct sql_project *project, const struct sql_project_file *file,
                                                 bool is_first, bool has_other_load) {
    if (sql_project_is_declared_setup(file)) {
        return NULL;
    }

    bool may_be_script = !is_first || file->is_weighted;
    struct sql_file_line line = first_line_of(file->setup.items, 1);
    for (size_t i = 0; i < file->survey.sections.count; i++) {
        const struct sql_section *section = &file->survey.sections.items[i];
        advance(&line, section->line);
        const char *title = title_of(line.start);
        bool is_capitalised = title != NULL && isupper((unsigned char)*title);

        bool is_prose;
        if (may_be_script && !project->allows_sessions) {
            is_prose = section->follows_draw || is_capitalised || !is_bare(line.start);
        } else if (may_be_script && section->follows_draw) {
            is_prose = section->is_type;
        } else {
            bool labels_setup = section->only_prepares && (section->is_type || section->creates_table);
            is_prose = is_capitalised && labels_setup && has_other_load;
        }
        if (section->has_weight || !is_prose) {
            return section;
        }
    }
    return NULL;
}

/* Turns the mark into `-- setup`, so that the splitter agrees with the decision. */
static void make_prose(char *title) {
    for (char *at = title; isalpha((unsigned char)*at); at++) {
        *at = ' ';
    }
    memcpy(title, "setup ", strlen("setup ")); /* NOLINT(bugprone-not-null-terminated-result) */
}

static void split_at(struct sql_project_file *file, struct sql_file_line line) {
    struct sql_excerpts all = file->setup;
    file->setup = (struct sql_excerpts){0};
    for (const struct sql_excerpt *excerpt = all.items; excerpt < all.items + all.count; excerpt++) {
        const char *start = text_string(&excerpt->text);
        const char *end = start + excerpt->text.length;
        if (excerpt < line.excerpt) {
            sql_excerpts_add(&file->setup, excerpt, start, end);
        } else if (excerpt > line.excerpt) {
            sql_excerpts_add(&file->load, excerpt, start, end);
        } else {
            sql_excerpts_add(&file->setup, excerpt, start, line.start);
            sql_excerpts_add(&file->load, excerpt, line.start, end);
        }
    }
    sql_excerpts_free(&all);
}

void sql_sections_split(struct sql_project *project, struct sql_project_file *file, const struct sql_section *load) {
    bool is_first = file == project->items;
    /* A timed run looks for no marks in a script, or in a later file of set-up. */
    bool splitter_sees_marks = project->allows_sessions || (is_first && !file->is_weighted);
    struct sql_file_line line = first_line_of(file->setup.items, 1);
    for (size_t i = 0; i < file->survey.sections.count && &file->survey.sections.items[i] != load; i++) {
        const struct sql_section *section = &file->survey.sections.items[i];
        advance(&line, section->line);
        if (load != NULL && !splitter_sees_marks && !section->only_prepares) {
            load = section; /* the file has types, so it is no pgbench script */
            break;
        }

        char *title = title_of(line.start);
        if (title != NULL && (splitter_sees_marks || load != NULL)) {
            make_prose(title);
        }
        bool may_be_meant = section->is_type && !section->creates_table && !section->follows_draw;
        if (may_be_meant && project->prose.length == 0) {
            text_add(&project->prose, "%s:%u", sql_include_file_name(line.excerpt->path), (unsigned)line.own);
        }
    }
    if (load == NULL) {
        return;
    }

    file->has_sessions = !load->is_type;
    if (load->is_at_top && !is_first) { /* mere comments above the first type stay with it */
        file->load = file->setup;
        file->setup = (struct sql_excerpts){0};
    } else {
        advance(&line, load->line);
        split_at(file, line);
    }
}

/* The line breaks stay, so that messages name the right lines. */
static void blank_statement(char *start, size_t length) {
    if (start[length] == ';') {
        length++;
    }
    for (size_t i = 0; i < length; i++) {
        if (start[i] != '\n') {
            start[i] = ' ';
        }
    }
}

void sql_sections_blank_settings(struct sql_project_file *file) {
    if (file->own_settings == 0) {
        return;
    }

    struct sql_file_line line = first_line_of(file->setup.items, 1);
    for (size_t i = 0; i < file->survey.settings.count; i++) {
        const struct sql_survey_setting *setting = &file->survey.settings.items[i];
        advance(&line, setting->line);
        char *start = strstr(line.start, setting->sql);
        if (start != NULL && (file->own_settings & setting->bit) != 0) {
            blank_statement(start, strlen(setting->sql));
        }
    }
}
