#include "sim/sql/project/sql_pieces.h"

#include <string.h>

#include "sim/core/base/assertion.h"

struct sql_joiner {
    struct sql_pieces *pieces;
    struct text *out;
};

static void append_text(struct sql_joiner *joiner, const char *text, size_t length) {
    text_add_bytes(joiner->out, text, length);
    joiner->pieces->lines += sql_include_count_lines(text, text + length);
}

static void end_line(struct sql_joiner *joiner) { append_text(joiner, "\n", 1); }

/* Whether the excerpt begins where the latest one has ended, in the same file. */
static bool continues_file(const struct sql_joiner *joiner, const struct sql_excerpt *excerpt, size_t argument) {
    const struct sql_piece *latest = &joiner->pieces->items[joiner->pieces->count - 1];
    return latest->argument == argument && strcmp(latest->path, excerpt->path) == 0 &&
           latest->lines_above + joiner->pieces->lines - latest->lines_before == excerpt->lines_above;
}

/* Some tools, such as Sqitch, have no versions in their names. So DDL in several files counts too. */
static bool is_history(const struct sql_project *project, size_t argument) {
    const struct sql_project_file *file = &project->items[argument];
    if (file->load.count > 0 || project->count == 1) {
        return false;
    }

    size_t files_with_ddl = 0, last_ddl = 0;
    for (size_t i = 0; i < project->count; i++) {
        if (project->items[i].survey.defines) {
            files_with_ddl++;
            last_ddl = i;
        }
    }
    bool is_among_ddl = files_with_ddl > 1 && argument <= last_ddl;
    return file->is_migration || file->name.kind != SQL_MIGRATION_NONE || is_among_ddl;
}

/* Appends the set-up or the load of a file. `previous` is the excerpt above them, or NULL. Returns the last excerpt. */
static const struct sql_excerpt *append_excerpts(struct sql_joiner *joiner, const struct sql_project *project,
                                                 size_t argument, bool is_load, const struct sql_excerpt *previous) {
    const struct sql_project_file *file = &project->items[argument];
    const struct sql_excerpts *excerpts = is_load ? &file->load : &file->setup;
    for (size_t i = 0; i < excerpts->count; i++) {
        const struct sql_excerpt *excerpt = &excerpts->items[i];
        bool begins_type = is_load && i == 0;
        bool is_continued = previous != NULL && begins_type && continues_file(joiner, excerpt, argument);
        if (previous != NULL && !is_continued) {
            end_line(joiner);
        }
        bool mark_ends_statement = begins_type && !file->has_sessions;
        if (previous != NULL && previous->lacks_semicolon && !mark_ends_statement) {
            append_text(joiner, ";\n", strlen(";\n"));
        }

        bool has_mark = file->is_script && begins_type;
        if (has_mark) {
            text_add(joiner->out, "-- transaction %s, weight %s", file->type,
                     file->suffix[0] == '@' && !sql_project_is_declared_setup(file) ? file->suffix + 1 : "1");
            end_line(joiner);
        }
        if (!is_continued) {
            struct sql_piece entry = {.path = mem_string(excerpt->path),
                                      .argument = argument,
                                      .lines_before = joiner->pieces->lines,
                                      .lines_above = excerpt->lines_above,
                                      .is_load = is_load,
                                      .is_script = file->is_script,
                                      .has_mark = has_mark,
                                      .is_history = is_history(project, argument) || excerpt->is_migration,
                                      .hides_tables = file->survey.hides_tables,
                                      .own_settings = file->own_settings,
                                      .is_declared_setup = sql_project_is_declared_setup(file) || file->is_migration,
                                      .is_later_setup = argument > 0 && file->load.count == 0};
            vector_push(joiner->pieces, entry);
        }
        append_text(joiner, text_string(&excerpt->text), excerpt->text.length);
        previous = excerpt;
    }
    return previous;
}

void sql_pieces_join(struct sql_pieces *pieces, const struct sql_project *project, struct text *out) {
    CHECK(pieces->count == 0 && project->count > 0);
    struct sql_joiner joiner = {.pieces = pieces, .out = out};
    const struct sql_excerpt *previous = NULL;
    for (size_t i = 0; i < project->count; i++) {
        previous = append_excerpts(&joiner, project, i, /*is_load=*/false, previous);
    }
    for (size_t i = 0; i < project->count; i++) {
        previous = append_excerpts(&joiner, project, i, /*is_load=*/true, previous);
    }
}

bool sql_pieces_read(struct sql_pieces *pieces, const char *path, const struct text *content, struct text *out,
                     struct text *error) {
    struct sql_copies copies = {0};
    if (content != NULL) {
        text_add_bytes(sql_copies_find(&copies, path), text_string(content), content->length);
    }

    struct sql_project_file file = {.suffix = ""};
    bool good = sql_include_read(path, path, &copies, &file.setup, error);
    sql_pieces_join(pieces, &(struct sql_project){.items = &file, .count = 1}, out);
    sql_excerpts_free(&file.setup);
    sql_copies_free(&copies);
    return good;
}

void sql_pieces_free(struct sql_pieces *pieces) {
    for (size_t i = 0; i < pieces->count; i++) {
        mem_free(pieces->items[i].path);
    }
    vector_free(pieces);
    *pieces = (struct sql_pieces){0};
}

const struct sql_piece *sql_pieces_at(const struct sql_pieces *pieces, uint32_t line) {
    size_t low = 0, high = pieces->count;
    while (high - low > 1) {
        size_t middle = (low + high) / 2;
        const struct sql_piece *piece = &pieces->items[middle];
        uint32_t first_line = piece->has_mark ? piece->lines_before : piece->lines_before + 1;
        if (line >= first_line) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return &pieces->items[low];
}

const char *sql_pieces_locate(const struct sql_pieces *pieces, uint32_t *line) {
    const struct sql_piece *piece = sql_pieces_at(pieces, *line);
    *line = *line - piece->lines_before + piece->lines_above;
    return piece->path;
}

static const char *locate_by_name(const void *pieces, uint32_t *line) {
    return sql_include_file_name(sql_pieces_locate(pieces, line));
}

void sql_pieces_attach(const struct sql_pieces *pieces, struct sql_script *script) {
    if (pieces != NULL && pieces->count > 0) {
        script->has_several_files = pieces->count > 1;
        script->locate = locate_by_name;
        script->files = pieces;
    }
}

/* ---- A dump in place of the migrations ---- */

static const struct {
    const char *server, *command;
} dumps[SQL_DIALECTS] = {[SQL_POSTGRES] = {"postgres", "pg_dump -O -x DATABASE"},
                         [SQL_MYSQL] = {"mysql", "mysqldump --routines --hex-blob DATABASE"},
                         [SQL_MARIADB] = {"mariadb", "mariadb-dump --routines --hex-blob DATABASE"},
                         [SQL_SQLITE] = {"sqlite", "sqlite3 DATABASE '.dump --newlines --nosys'"}};

static bool history_hides_tables(const struct sql_pieces *pieces) {
    for (size_t i = 0; i < pieces->count; i++) {
        if (pieces->items[i].is_history && pieces->items[i].hides_tables) {
            return true;
        }
    }
    return false;
}

void sql_pieces_advise_dump_of(const struct sql_pieces *pieces, const struct sql_mistake *mistake,
                               enum sql_dialect product, struct text *out) {
    if (mistake->place.line == 0) {
        return;
    }

    /* A skipped table is refused where a statement uses it, and not in the migration that has changed it. */
    const char *start = "You can";
    if (!sql_pieces_at(pieces, mistake->place.line)->is_history) {
        if (mistake->kind != SQL_MISTAKE_UNMODELLED || !history_hides_tables(pieces)) {
            return;
        }
        start = "If a DO block, a CALL or a RENAME of a migration is the cause,";
    }
    if (out->length > 0 && strchr(".?", out->bytes[out->length - 1]) == NULL) {
        text_add(out, ".");
    }
    text_add(out, " %s replace the migrations with a dump of the migrated database: `%s >dump.sql`", start,
             dumps[product].command);
}

void sql_pieces_advise_dump(const struct sql_pieces *pieces, const struct sql_mistake *mistake, struct text *out) {
    for (int product = 0; mistake->server != NULL && product < SQL_DIALECTS; product++) {
        if (dumps[product].server != NULL && strcmp(dumps[product].server, mistake->server) == 0) {
            sql_pieces_advise_dump_of(pieces, mistake, (enum sql_dialect)product, out);
        }
    }
}
