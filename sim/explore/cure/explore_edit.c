#include "sim/explore/cure/explore_edit.h"

#include <string.h>

#include "sim/core/base/sort.h"

static bool has_edit(const struct explore_edits *edits, struct explore_edit edit) {
    for (size_t i = 0; i < edits->count; i++) {
        const struct explore_edit *other = &edits->items[i];
        bool is_same_place = other->statement == edit.statement && other->spot == edit.spot &&
                             other->from == edit.from && other->to == edit.to;
        if (is_same_place && other->moved == edit.moved && strcmp(other->text, edit.text) == 0) {
            return true;
        }
    }
    return false;
}

bool explore_edits_contain(const struct explore_edits *edits, const struct explore_edits *some) {
    for (size_t i = 0; i < some->count; i++) {
        if (!has_edit(edits, some->items[i])) {
            return false;
        }
    }
    return true;
}

void explore_edits_add(struct explore_draft *draft, struct explore_edits *edits, struct explore_edit edit) {
    if (!has_edit(edits, edit)) {
        sql_push(&draft->arena, edits, edit);
    }
}

void explore_edits_insert(struct explore_draft *draft, struct explore_edits *edits,
                          const struct explore_statement *statement, enum explore_spot spot, const char *text) {
    explore_edits_add(draft, edits, (struct explore_edit){.statement = statement, .spot = spot, .text = text});
}

void explore_edits_add_all(struct explore_draft *draft, struct explore_edits *edits, const struct explore_edits *more) {
    for (size_t i = 0; i < more->count; i++) {
        explore_edits_add(draft, edits, more->items[i]);
    }
}

void explore_edits_remove(struct explore_draft *draft, struct explore_edits *edits,
                          const struct explore_statement *statement) {
    explore_edits_insert(draft, edits, statement, EXPLORE_SPOT_REMOVE, "");
}

void explore_edits_move(struct explore_draft *draft, struct explore_edits *edits,
                        const struct explore_statement *statement, const struct explore_statement *before) {
    enum explore_spot spot = statement->parsed->command == SQL_BEGIN ? EXPLORE_SPOT_BEGIN : EXPLORE_SPOT_BEFORE;
    explore_edits_insert(draft, edits, statement, EXPLORE_SPOT_LEAVE, "");
    explore_edits_add(draft, edits,
                      (struct explore_edit){.statement = before, .spot = spot, .text = "", .moved = statement});
}

void explore_edits_replace(struct explore_draft *draft, struct explore_edits *edits,
                           const struct explore_statement *statement, const struct sql_token *from,
                           const struct sql_token *to, const char *text) {
    const struct sql_token *last = to - 1;
    struct explore_edit edit = {.statement = statement, .spot = EXPLORE_SPOT_INSIDE, .text = text};
    edit.to = statement->start + (size_t)(last->start - statement->parsed->text) + last->length;

    if (from == to) {
        edit.from = edit.to;
        edit.text = explore_draft_format(draft, " %s", text);
    } else {
        edit.from = statement->start + (size_t)(from->start - statement->parsed->text);
    }
    explore_edits_add(draft, edits, edit);
}

void explore_edits_wrap(struct explore_draft *draft, struct explore_edits *edits, const struct explore_block *block) {
    if (block->late_begin != NULL) {
        explore_edits_move(draft, edits, block->late_begin, block->first);
    } else if (block->is_autocommit) {
        const char *begin = "BEGIN";
        if (draft->dialect == SQL_SQLSERVER) {
            begin = "BEGIN TRANSACTION";
        } else if (draft->dialect == SQL_ORACLE) {
            begin = "SET TRANSACTION READ WRITE";
        }
        explore_edits_insert(draft, edits, block->first, EXPLORE_SPOT_BEGIN, begin);
        explore_edits_insert(draft, edits, block->last, EXPLORE_SPOT_COMMIT, "COMMIT");
    }
}

/* ---- From an edit to bytes ---- */

static size_t line_start(const char *bytes, size_t at) {
    while (at > 0 && bytes[at - 1] != '\n') {
        at--;
    }
    return at;
}

static size_t line_end(const char *bytes, size_t at) { return at + strcspn(bytes + at, "\n"); }

static bool has_comment(const char *bytes, size_t from, size_t to) {
    for (size_t at = from; at < to; at++) {
        if (bytes[at] == '#' || strncmp(bytes + at, "--", 2) == 0 || strncmp(bytes + at, "/*", 2) == 0) {
            return true;
        }
    }
    return false;
}

/* The place of the statement's semicolon or \gset, which may be on a later line. Without one, it is the text's end. */
static size_t end_of(const struct explore_draft *draft, const struct explore_statement *statement) {
    const char *bytes = draft->bytes.bytes;
    size_t next = statement->end + strspn(bytes + statement->end, " \t\n");
    bool is_end = bytes[next] == ';' || (bytes[next] == '\\' && statement->parsed->gset != NULL);
    return is_end ? next : statement->end;
}

/* Whether no other statement is on the statement's lines. */
static bool has_own_lines(const struct explore_draft *draft, const struct explore_statement *statement) {
    const char *bytes = draft->bytes.bytes;
    size_t start = line_start(bytes, statement->start);
    const char *rest = bytes + end_of(draft, statement);
    rest += strspn(rest, " \t;");

    bool is_first = strcspn(bytes + start, ";\\") >= statement->start - start;
    bool is_last = strchr("\n#", *rest) != NULL || strncmp(rest, "--", 2) == 0 || strncmp(rest, "\\g", 2) == 0;
    return !draft->script.is_spec && is_first && is_last;
}

/* Whether the name is like T1 or s2, and so marks a line without the word "session". */
static bool is_short_name(const char *name) {
    if (strchr("TtSs", name[0]) == NULL) {
        return false;
    }
    size_t digits = strspn(name + 1, "0123456789");
    return digits > 0 && name[1 + digits] == '\0';
}

/* A new line begins as the statement's line does, with its prompt. If a comment may mark the statement, the line gets a mark. */
static const char *new_line(struct explore_draft *draft, const struct explore_edit *edit) {
    const char *bytes = draft->bytes.bytes;
    const struct explore_statement *statement = edit->statement;
    size_t start = line_start(bytes, statement->start);
    const char *line =
        explore_draft_format(draft, "%.*s%s;", (int)(statement->start - start), bytes + start, edit->text);

    int session = statement->parsed->session;
    if (session < 0 || !has_comment(bytes, statement->start, line_end(bytes, end_of(draft, statement)))) {
        return line;
    }
    const char *name = draft->script.sessions.items[session].name;
    return explore_draft_join(draft, line, is_short_name(name) ? " -- " : " -- session ", name);
}

/* Gives a removal its range. */
static void place_removal(const struct explore_draft *draft, struct explore_edit *edit) {
    const char *bytes = draft->bytes.bytes;
    const struct explore_statement *statement = edit->statement;
    size_t end = end_of(draft, statement);
    if (has_own_lines(draft, statement)) {
        edit->from = line_start(bytes, statement->start);
        edit->to = line_end(bytes, end);
        return;
    }

    edit->from = statement->start;
    edit->to = end + strspn(bytes + end, " \t;");
    if (statement->parsed->gset != NULL && bytes[edit->to] == '\\') {
        edit->to += strlen(statement->parsed->gset);
    }
}

/* Gives a new statement its position and its whole text. */
static void place_insertion(struct explore_draft *draft, struct explore_edit *edit) {
    const char *bytes = draft->bytes.bytes;
    const struct explore_statement *statement = edit->statement;
    /* The enum lists the spots in the order of the text: before the statement, inside it, and behind it. */
    bool is_before = edit->spot < EXPLORE_SPOT_INSIDE;
    bool gets_own_line = has_own_lines(draft, statement);

    if (gets_own_line && is_before) {
        edit->from = line_start(bytes, statement->start);
        edit->text = explore_draft_format(draft, "%s\n", new_line(draft, edit));
    } else if (gets_own_line) {
        edit->from = line_end(bytes, end_of(draft, statement));
        edit->text = explore_draft_format(draft, "\n%s", new_line(draft, edit));
    } else if (is_before) {
        edit->from = statement->start;
        edit->text = explore_draft_format(draft, "%s; ", edit->text);
    } else {
        edit->from = statement->end;
        edit->text = explore_draft_format(draft, "; %s", edit->text);
    }
    edit->to = edit->from;
}

static struct explore_edit placed(struct explore_draft *draft, struct explore_edit edit) {
    if (edit.spot == EXPLORE_SPOT_REMOVE || edit.spot == EXPLORE_SPOT_LEAVE) {
        place_removal(draft, &edit);
    } else if (edit.spot != EXPLORE_SPOT_INSIDE) {
        place_insertion(draft, &edit);
    }
    return edit;
}

/* Whether a statement lacks the semicolon that a new line behind it needs. */
static bool lacks_semicolon(const struct explore_draft *draft, const struct explore_statement *statement) {
    const char *rest = draft->bytes.bytes + end_of(draft, statement);
    rest += strspn(rest, " \t");
    return has_own_lines(draft, statement) && statement->tokens->kind != SQL_TOKEN_COMMAND && *rest != ';' &&
           *rest != '\\';
}

static int compare_edits(const void *left, const void *right) {
    const struct explore_edit *a = left, *b = right;
    if (a->from != b->from) {
        return a->from < b->from ? -1 : 1;
    }
    return (int)a->spot - (int)b->spot;
}

/* The text of a statement with the edits inside it, or NULL if they overlap. `edits` are sorted. */
static const char *edited_text(struct explore_draft *draft, const struct explore_edits *edits,
                               const struct explore_statement *statement) {
    const char *text = "";
    size_t done = statement->start;
    for (size_t i = 0; i < edits->count; i++) {
        const struct explore_edit *edit = &edits->items[i];
        if (edit->statement == statement && edit->spot == EXPLORE_SPOT_INSIDE) {
            if (edit->from < done) {
                return NULL;
            }
            text = explore_draft_format(draft, "%s%.*s%s", text, (int)(edit->from - done), draft->bytes.bytes + done,
                                        edit->text);
            done = edit->to;
        }
    }
    return explore_draft_format(draft, "%s%.*s", text, (int)(statement->end - done), draft->bytes.bytes + done);
}

/* ---- The changed lines ---- */

/* Whether an earlier session with equal code has edits too. `statement` may be NULL. */
static bool is_repeated(const struct explore_draft *draft, const struct explore_edits *edits,
                        const struct explore_statement *statement) {
    if (statement == NULL) {
        return false;
    }
    for (size_t i = 0; i < edits->count; i++) {
        int other = edits->items[i].statement->parsed->session;
        if (other >= 0 && other < statement->parsed->session &&
            draft->sessions[other].model == explore_session_of(draft, statement)->model) {
            return true;
        }
    }
    return false;
}

/* Whole lines of the user's file that hold whole statements, and what the edits make of them. */
struct explore_hunk {
    size_t start, end; /* without the last \n */
    uint32_t number;   /* of the first line */
    bool is_repeated, has_moved;
    const char *old, *new; /* each line has its \n */
};

/* The whole lines that the edit touches. hunk.number is the number of the first line. */
static struct explore_hunk hunk_around(const struct explore_draft *draft, const struct explore_edit *edit) {
    const char *bytes = draft->bytes.bytes;
    struct explore_hunk hunk = {.start = line_start(bytes, edit->from), .end = line_end(bytes, edit->to), .number = 1};

    /* The hunk grows until it cuts no statement. Each further line may hold a part of another one. */
    bool has_grown = true;
    while (has_grown) {
        has_grown = false;
        for (size_t i = 0; i < draft->statements.count; i++) {
            size_t start = draft->statements.items[i].start;
            size_t end = end_of(draft, &draft->statements.items[i]);
            if (start < hunk.start && hunk.start <= end) {
                hunk.start = line_start(bytes, start);
                has_grown = true;
            }
            if (start < hunk.end && hunk.end < end) {
                hunk.end = line_end(bytes, end);
                has_grown = true;
            }
        }
    }

    for (size_t at = 0; at < hunk.start; at++) {
        if (bytes[at] == '\n') {
            hunk.number++;
        }
    }
    return hunk;
}

static const char *next_line(const char *line) { return strchr(line, '\n') + 1; }

/* Lists the lines from `from` up to `to`, with the fields of `model`. */
static void add_lines(struct explore_cure_lines *lines, struct explore_cure_line model, const char *from,
                      const char *to) {
    for (; from < to; from = next_line(from)) {
        struct explore_cure_line line = model;
        size_t length = strcspn(from, "\n");
        line.text = mem_new(length + 1, 1);
        memcpy(line.text, from, length);
        if (next_line(from) < to) {
            line.follows = 0;
            line.moved_from = 0;
        }
        vector_push(lines, line);
        if (!model.is_added) {
            model.number++;
        }
    }
}

/* Lists the lines that the hunk removes and adds, as a diff does. */
static void add_difference(struct explore_cure_lines *lines, const struct explore_hunk *hunk) {
    size_t old_length = strlen(hunk->old);
    const char *kept = hunk->new; /* where the old lines stand among the new ones, or `end` */
    const char *end = strchr(hunk->new, '\0');
    while (kept < end && strncmp(kept, hunk->old, old_length) != 0) {
        kept = next_line(kept);
    }

    struct explore_cure_line added = {.number = hunk->number, .is_added = true, .is_repeated = hunk->is_repeated};
    bool replaces_old_lines = kept == end;
    if (replaces_old_lines) {
        struct explore_cure_line removed = {.number = hunk->number, .is_repeated = hunk->is_repeated};
        if (hunk->has_moved && *hunk->new == '\0') {
            removed.moved_from = hunk->number;
        }
        add_lines(lines, removed, hunk->old, hunk->old + old_length);
        add_lines(lines, added, hunk->new, end);
        return;
    }

    /* The old lines stay, with new statements before or behind them. */
    added.follows = added.number - 1;
    add_lines(lines, added, hunk->new, kept);
    /* Count past the old lines. `follows` is the number of the line behind which the new ones go. */
    for (const char *line = hunk->old; *line != '\0'; line = next_line(line)) {
        added.follows = added.number;
        added.number++;
    }
    add_lines(lines, added, kept + old_length, end);
}

/* Writes the changed file and its diff, one hunk after the other. `edits` are placed and sorted. */
static void write_source(struct explore_draft *draft, const struct explore_edits *edits, struct explore_cure *cure) {
    const char *bytes = draft->bytes.bytes;
    size_t done = 0; /* the user's file is copied or replaced up to this byte */
    for (size_t i = 0; i < edits->count;) {
        struct explore_hunk hunk = hunk_around(draft, &edits->items[i]);
        hunk.is_repeated = is_repeated(draft, edits, edits->items[i].statement);
        text_add_bytes(&cure->source, bytes + done, hunk.start - done);

        SCOPED_TEXT(lines);
        /* Apply all edits that begin in this hunk. This advances the outer loop too. */
        done = hunk.start;
        for (; i < edits->count && edits->items[i].from <= hunk.end; i++) {
            const struct explore_edit *edit = &edits->items[i];
            text_add(&lines, "%.*s%s", (int)(edit->from - done), bytes + done, edit->text);
            if (edit->spot == EXPLORE_SPOT_LEAVE) {
                hunk.has_moved = true;
            }
            done = edit->to;
        }
        text_add_bytes(&lines, bytes + done, hunk.end - done);
        done = bytes[hunk.end] == '\n' ? hunk.end + 1 : hunk.end;

        /* End the new lines with a newline, and skip the empty lines that a removed statement leaves at their start. */
        if (lines.length > 0 && lines.bytes[lines.length - 1] != '\n') {
            text_add(&lines, "\n");
        }
        hunk.new = text_string(&lines) + strspn(text_string(&lines), "\n");
        hunk.old = explore_draft_format(draft, "%.*s\n", (int)(hunk.end - hunk.start), bytes + hunk.start);
        text_add(&cure->source, "%s", hunk.new);
        add_difference(&cure->change, &hunk);
    }
    text_add_bytes(&cure->source, bytes + done, draft->bytes.length - done);
}

/* Writes the changed file and its diff into `cure`. Returns false if two edits overlap. */
bool explore_edits_apply(struct explore_draft *draft, const struct explore_edits *edits, struct explore_cure *cure) {
    struct explore_edits sorted = {0}, all = {0};
    explore_edits_add_all(draft, &sorted, edits);
    sort_stable(sorted.items, sorted.count, sizeof *sorted.items, compare_edits);
    for (size_t i = 0; i < sorted.count; i++) {
        struct explore_edit edit = sorted.items[i];
        if (edit.moved != NULL) {
            edit.text = edited_text(draft, &sorted, edit.moved);
        }
        if (edit.text == NULL) { /* edits inside the moved statement overlap */
            return false;
        }

        /* The text of a moved statement already has the edits inside it. */
        struct explore_edit move_away = {.statement = edit.statement, .spot = EXPLORE_SPOT_LEAVE, .text = ""};
        bool is_in_moved = edit.spot == EXPLORE_SPOT_INSIDE && has_edit(edits, move_away);
        if (!is_in_moved) {
            sql_push(&draft->arena, &all, placed(draft, edit));
        }
    }

    /* A statement needs its semicolon if a new one is inserted behind it. */
    for (size_t i = 0; i < edits->count; i++) {
        const struct explore_statement *statement = edits->items[i].statement;
        bool is_behind = edits->items[i].spot == EXPLORE_SPOT_COMMIT || edits->items[i].spot == EXPLORE_SPOT_BEHIND;
        if (is_behind && lacks_semicolon(draft, statement)) {
            struct explore_edit semicolon = {.statement = statement,
                                             .spot = EXPLORE_SPOT_INSIDE,
                                             .from = statement->end,
                                             .to = statement->end,
                                             .text = ";"};
            explore_edits_add(draft, &all, semicolon);
        }
    }

    sort_stable(all.items, all.count, sizeof *all.items, compare_edits);
    for (size_t i = 1; i < all.count; i++) {
        bool overlaps_previous = all.items[i].from < all.items[i - 1].to;
        if (overlaps_previous) {
            return false;
        }
    }
    write_source(draft, &all, cure);
    return true;
}
