#include "sim/sql/read/sql_project.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "sim/sql/read/sql_plain.h"
#include "sim/sql/read/sql_survey.h"

/* ---- Names ---- */

/* The length of the path in PATH or PATH@WEIGHT. */
static size_t path_length(const char *word) {
    const char *at = strrchr(word, '@');
    if (at == NULL) {
        return strlen(word);
    }

    const char *weight = at + 1;
    size_t digits = strspn(weight, "0123456789");
    bool has_weight = digits > 0 && weight[digits] == '\0';
    return has_weight ? (size_t)(at - word) : strlen(word);
}

bool sql_project_is_file(const char *word) {
    static const char *const endings[] = {".sql", ".pgbench", ".pgb", ".bench"};
    size_t length = path_length(word);
    for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
        size_t ending = strlen(endings[i]);
        if (length > ending && strncasecmp(word + length - ending, endings[i], ending) == 0) {
            return true;
        }
    }
    return word[length] == '@';
}

static char *type_name_of(const char *path) {
    const char *name = sql_include_file_name(path);
    const char *extension = strrchr(name, '.');
    struct text type = {0};
    if (!isalpha((unsigned char)name[0])) {
        text_add(&type, "script_");
    }
    for (const char *at = name; *at != '\0' && at != extension; at++) {
        text_add(&type, "%c", isalnum((unsigned char)*at) ? *at : '_');
    }
    return type.bytes;
}

/* ---- Reading ---- */

/* Whether a line is `-- transaction NAME`, alone or with a weight. Such words also occur in the comments of pgbench
 * scripts. There, a line without a weight counts only in lower case, and before the first random number. */
static bool is_type_mark(const char *line, bool may_be_script, bool follows_draw) {
    const char *name = sql_plain_after_key(line, "transaction ");
    if (name == NULL) {
        return false;
    }

    const char *rest = name + strcspn(name, " \t,\n");
    rest += strspn(rest, " \t,");
    if (strncasecmp(rest, "weight", strlen("weight")) == 0) {
        return true;
    }

    const char *line_end = line + strcspn(line, "\n");
    const char *keyword = line + strspn(line, "- \t");
    bool is_lower_case = keyword[0] == 't';
    return rest == line_end && (!may_be_script || (is_lower_case && !follows_draw));
}

static bool draws_random_number(const char *line) {
    bool is_set = strncmp(line, "\\set", strlen("\\set")) == 0;
    return is_set && memmem(line, strcspn(line, "\n"), "random", strlen("random")) != NULL;
}

/* Returns the start of the first line that begins a type, or NULL. */
static const char *find_type_mark(const char *text, bool may_be_script, bool *follows_draw) {
    const char *line = text;
    while (*line != '\0') {
        const char *word = line + strspn(line, " \t");
        if (is_type_mark(word, may_be_script, *follows_draw)) {
            return line;
        }
        if (draws_random_number(word)) {
            *follows_draw = true;
        }

        line += strcspn(line, "\n");
        line += strspn(line, "\n");
    }
    return NULL;
}

static struct sql_survey survey_of(const struct sql_excerpts *excerpts) {
    SCOPED_TEXT(text);
    for (size_t i = 0; i < excerpts->count; i++) {
        const struct sql_excerpt *excerpt = &excerpts->items[i];
        text_add(&text, "%s\n%s", text_string(&excerpt->text), excerpt->lacks_semicolon ? ";\n" : "");
    }
    return sql_survey_make(&text);
}

static enum sql_purpose purpose_of(const struct sql_excerpts *excerpts) {
    struct sql_survey survey = survey_of(excerpts);
    sql_survey_free(&survey);
    return survey.purpose;
}

static void split_at_first_type(struct sql_project_file *file, const struct sql_excerpts *all, bool may_be_script) {
    bool follows_draw = false;
    for (size_t i = 0; i < all->count; i++) {
        const struct sql_excerpt *excerpt = &all->items[i];
        const char *start = text_string(&excerpt->text);
        const char *end = start + excerpt->text.length;
        if (file->load.count > 0) {
            sql_excerpts_add(&file->load, excerpt, start, end);
            continue;
        }

        const char *mark = find_type_mark(start, may_be_script, &follows_draw);
        sql_excerpts_add(&file->setup, excerpt, start, mark != NULL ? mark : end);
        if (mark != NULL) {
            sql_excerpts_add(&file->load, excerpt, mark, end);
        }
    }
}

bool sql_project_add(struct sql_project *project, const char *word, struct sql_copies copies, struct text *error) {
    struct sql_project_file file = {.word = mem_string(word), .path = mem_string(word)};
    file.path[path_length(word)] = '\0';
    file.weight = file.word + path_length(word);
    file.is_weighted = file.weight[0] != '\0';
    file.type = type_name_of(file.path);

    struct sql_excerpts all = {0};
    bool good = sql_include_read(file.path, word, copies, &all, error);
    bool may_be_script = project->count > 0 || file.is_weighted;
    split_at_first_type(&file, &all, may_be_script);

    /* Mere comments above the first type stay with it. */
    bool has_types = file.load.count > 0;
    if (has_types && project->count > 0 && purpose_of(&file.setup) == SQL_PURPOSE_NONE) {
        sql_excerpts_free(&file.setup);
        sql_excerpts_free(&file.load);
        file.load = all;
    } else {
        sql_excerpts_free(&all);
    }
    vector_push(project, file);

    if (good && has_types && file.is_weighted) {
        text_add(error, "%s: a file with its own types takes no weight. Write `-- transaction NAME, weight N`", word);
        return false;
    }
    return good;
}

void sql_project_free(struct sql_project *project) {
    for (size_t i = 0; i < project->count; i++) {
        struct sql_project_file *file = &project->items[i];
        mem_free(file->word);
        mem_free(file->path);
        mem_free(file->type);
        sql_excerpts_free(&file->setup);
        sql_excerpts_free(&file->load);
    }
    vector_free(project);
}

/* ---- Set-up or load ---- */

static void make_script(struct sql_project_file *file) {
    file->is_script = true;
    file->load = file->setup;
    file->setup = (struct sql_excerpts){0};
}

bool sql_project_divide(struct sql_project *project, struct text *error) {
    bool has_load = false;
    for (size_t i = 0; i < project->count; i++) {
        struct sql_project_file *file = &project->items[i];
        bool has_types = file->load.count > 0;
        if (!has_types && (file->is_weighted || (i > 0 && !sql_purpose_prepares(purpose_of(&file->setup))))) {
            make_script(file);
        }
        has_load |= file->load.count > 0;
    }
    if (has_load || project->count < 2) {
        return true;
    }

    struct sql_project_file *last = &project->items[project->count - 1];
    enum sql_purpose purpose = purpose_of(&last->setup);
    bool is_only_script = project->count == 2 && purpose != SQL_PURPOSE_BULK;
    if (!is_only_script && purpose != SQL_PURPOSE_CONSTANTS) {
        text_add(error, "%s looks like %s, so no file is load. Add a script, or write %s@1 to run it as one",
                 last->path, purpose == SQL_PURPOSE_BULK ? "data" : "set-up", last->path);
        return false;
    }
    make_script(last);
    return true;
}

void sql_project_describe(const struct sql_project *project, struct text *out) {
    SCOPED_TEXT(setup);
    SCOPED_TEXT(load);
    bool has_choice = false;
    for (size_t i = 0; i < project->count; i++) {
        const struct sql_project_file *file = &project->items[i];
        const char *name = sql_include_file_name(file->path);
        if (file->setup.count > 0) {
            text_add(&setup, "%s%s%s", setup.length > 0 ? ", " : "", file->load.count > 0 ? "the top of " : "", name);
            has_choice |= i > 0;
        }
        if (file->load.count > 0) {
            text_add(&load, "%s%s", load.length > 0 ? ", " : "", name);
            has_choice |= file->is_script && !file->is_weighted && project->count > 2;
        }
    }

    if (has_choice && setup.length > 0) {
        text_add(out, "set-up: %s; load: %s", setup.bytes, text_string(&load));
    }
}

/* ---- A second version ---- */

/* Returns the file of set-up that has the same purpose and shares the most names, or SIZE_MAX. Two files of indexes
 * need not share a table. */
static size_t find_counterpart(const struct sql_project *project, const char *path, const struct sql_survey *survey) {
    size_t best = SIZE_MAX;
    size_t most_shared = survey->purpose == SQL_PURPOSE_INDEXES ? 0 : 1;
    for (size_t i = 0; i < project->count; i++) {
        if (strcmp(project->items[i].path, path) == 0) {
            return i;
        }

        struct sql_survey own = survey_of(&project->items[i].setup);
        size_t shared = sql_survey_shared_names(&own, survey);
        bool both_fill = sql_purpose_fills(own.purpose) && sql_purpose_fills(survey->purpose);
        if ((both_fill || own.purpose == survey->purpose) && shared >= most_shared) {
            best = i;
            most_shared = shared;
        }
        sql_survey_free(&own);
    }
    return best;
}

struct sql_project_change sql_project_place(const struct sql_project *files) {
    const struct sql_project *project = &(struct sql_project){.items = files->items, .count = files->count - 1};
    const struct sql_project_file *file = &files->items[files->count - 1];
    size_t last_load = project->count - 1;
    size_t behind_setup = 0;
    for (size_t i = 0; i < project->count; i++) {
        if (project->items[i].load.count > 0) {
            last_load = i;
        }
        if (project->items[i].setup.count > 0) {
            behind_setup = i + 1;
        }
    }

    const struct sql_project_file *old = &project->items[last_load];
    struct sql_project_change as_load = {.position = last_load, .weight = ""};
    bool follows_draw = false;
    bool replaces_first = last_load == 0 && !old->is_script; /* a first file may spell its marks in more ways */
    if (file->is_weighted || file->load.count > 0 ||
        (replaces_first &&
         find_type_mark(text_string(&file->setup.items[0].text), /*may_be_script=*/false, &follows_draw) != NULL)) {
        return as_load;
    }

    struct sql_survey survey = survey_of(&file->setup);
    bool prepares = sql_purpose_prepares(survey.purpose);
    size_t counterpart = prepares ? find_counterpart(project, file->path, &survey) : SIZE_MAX;
    sql_survey_free(&survey);

    /* Inserts of constants are another seed only if the project has a seed for their tables. */
    bool is_new_insert = survey.purpose == SQL_PURPOSE_CONSTANTS && counterpart == SIZE_MAX;
    bool is_like_script = old->is_script && purpose_of(&old->load) == survey.purpose;
    if (!prepares || is_new_insert || is_like_script) {
        as_load.weight = prepares && old->weight[0] == '\0' ? "@1" : old->weight;
        return as_load;
    }

    bool is_added = counterpart == SIZE_MAX;
    return (struct sql_project_change){
        .position = is_added ? behind_setup : counterpart, .is_added = is_added, .is_setup = true, .weight = ""};
}
