/* explore_remedy_level.c - another isolation level, for all sessions or for those with equal code. */
#include "sim/core/cc/cc.h"
#include "sim/explore/cure/explore_remedy.h"
#include "sim/sql/read/sql_grammar.h"

static int level_of(const struct explore_passage *passage) {
    enum sql_command command = passage->statement->command;
    bool may_set = command == SQL_BEGIN || command == SQL_SET_TRANSACTION || command == SQL_SET_SESSION;
    return may_set ? passage->statement->traits.level : LEVEL_OWN;
}

/* Changes the level that a statement names. */
static void rename_level(struct explore_draft *draft, const struct explore_passage *passage, enum level level,
                         struct explore_edits *edits) {
    static const char *const settings[LEVEL_COUNT] = {"'READ-UNCOMMITTED'", "'READ-COMMITTED'", "'REPEATABLE-READ'",
                                                      "'SNAPSHOT'", "'SERIALIZABLE'"};
    const struct sql_token *words = explore_token_find(passage->tokens, "isolation level");
    if (words->kind != SQL_TOKEN_END) {
        size_t count = sql_phrase_at(words + 2, "read|repeatable") > 0 ? 2 : 1;
        explore_edits_replace(draft, edits, passage, words + 2, words + 2 + count, level_sql_names[level]);
        return;
    }
    const char *name = level_sql_names[level];
    name = sql_is_innodb(draft->dialect)  ? settings[level]
           : draft->dialect == SQL_ORACLE ? name
                                          : explore_draft_format(draft, "'%s'", name);
    explore_edits_replace(draft, edits, passage, passage->stop - 1 - sql_token_is(passage->stop - 2, "read"),
                          passage->stop, name);
}

/* Whether the file names the level of the block. */
static bool has_level(const struct explore_draft *draft, const struct explore_block *block) {
    const struct explore_passage *start = block->begin != NULL ? block->begin : block->first;
    for (const struct explore_passage *passage = draft->passages.items; passage < block->first; passage++) {
        bool lasts = passage->statement->command == SQL_SET_SESSION || draft->dialect == SQL_SQLSERVER;
        bool is_next = passage->statement->command == SQL_SET_TRANSACTION && passage + 1 == start &&
                       draft->dialect != SQL_POSTGRES;
        if (passage->statement->session == block->session && level_of(passage) != LEVEL_OWN &&
            (lasts || is_next || passage >= start)) {
            return true;
        }
    }
    return false;
}

/* Gives the level to the transactions of the session that name none. */
static void add_level(struct explore_draft *draft, int session, enum level level, struct explore_edits *edits) {
    enum sql_dialect dialect = draft->dialect;
    const char *command = sql_is_innodb(dialect)     ? "SET SESSION TRANSACTION ISOLATION LEVEL"
                          : dialect == SQL_SQLSERVER ? "SET TRANSACTION ISOLATION LEVEL"
                          : dialect == SQL_ORACLE    ? "ALTER SESSION SET ISOLATION_LEVEL ="
                                                     : "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL";
    for (size_t i = 0; i < draft->blocks.count; i++) {
        const struct explore_block *block = &draft->blocks.items[i];
        const struct explore_passage *begin = block->begin;
        if (block->session != session || has_level(draft, block)) {
            continue;
        }
        if (begin == NULL || (dialect != SQL_POSTGRES && dialect != SQL_STANDARD)) {
            const struct explore_passage *start = begin != NULL ? begin : block->first;
            while (start->branch != NULL) { /* the later transactions need the setting too */
                start = start->branch;
            }
            explore_edits_insert(draft, edits, start, EXPLORE_SPOT_SETTING,
                                 explore_draft_join(draft, command, " ", level_sql_names[level]));
            return;
        }
        explore_edits_replace(draft, edits, begin, begin->stop, begin->stop,
                              explore_draft_join(draft, "ISOLATION LEVEL", " ", level_sql_names[level]));
    }
}

/* The value of the option `level` for this level, or NULL. */
static const char *option_for(const struct cc_ops *algorithm, enum level level) {
    const struct option *option = algorithm->product != NULL ? option_find(algorithm->options, "level") : NULL;
    for (size_t i = 0; option != NULL && option->choices[i] != NULL; i++) {
        enum level named = LEVEL_COUNT;
        if (level_parse(option->choices[i], &named) && named == level) {
            return option->choices[i];
        }
    }
    return NULL;
}

/* `model` is -1 for all sessions. */
static bool is_among(const struct explore_draft *draft, int session, int model) {
    return session >= 0 && (model < 0 || draft->sessions[session].model == model);
}

/* The kinds of the change to this level. It has both if the sessions have higher and lower levels. */
static unsigned kinds_of(const struct explore_draft *draft, int model, enum level level) {
    unsigned present = 0;
    for (size_t i = 0; i < draft->passages.count; i++) {
        const struct explore_passage *passage = &draft->passages.items[i];
        present |= is_among(draft, passage->statement->session, model) && passage->level != LEVEL_OWN
                       ? 1u << passage->level
                       : 0;
    }
    present = present != 0 ? present : 1u << product_default_level(draft->input->algorithm, draft->input->options);
    return (present >> level > 1 ? EXPLORE_CURE_LOWER_LEVEL : 0) |
           (present % (1u << level) != 0 ? EXPLORE_CURE_RAISE_LEVEL : 0);
}

static void propose(struct explore_draft *draft, int model, enum level level, unsigned kind,
                    struct explore_remedies *out) {
    const struct explore_input *input = draft->input;
    if ((cc_levels(input->algorithm, input->options) & 1u << level) == 0 || kinds_of(draft, model, level) != kind) {
        return;
    }
    bool is_new = level != product_default_level(input->algorithm, input->options);
    struct explore_remedy remedy = {.kinds = kind, .is_long_shot = model >= 0};
    for (size_t i = 0; i < draft->passages.count; i++) {
        const struct explore_passage *passage = &draft->passages.items[i];
        if (is_among(draft, passage->statement->session, model) && level_of(passage) != LEVEL_OWN &&
            level_of(passage) != (int)level) {
            rename_level(draft, passage, level, &remedy.edits);
        }
    }
    bool needs_default = draft->blocks.count == 0, wraps = false;
    for (size_t i = 0; i < draft->blocks.count; i++) {
        const struct explore_block *block = &draft->blocks.items[i];
        needs_default |= !has_level(draft, block);
        if (kind == EXPLORE_CURE_RAISE_LEVEL && is_among(draft, block->session, model) && block->is_loose &&
            (block->queries > 1 || block->late_begin != NULL)) {
            explore_edits_wrap(draft, &remedy.edits, block);
            wraps = true;
        }
    }
    remedy.option = model < 0 && is_new && needs_default ? option_for(input->algorithm, level) : NULL;
    const char *names = NULL;
    for (int i = 0; i < (int)draft->script.sessions.count; i++) {
        if (is_among(draft, i, model)) {
            names = explore_draft_join(draft, names, " and ", draft->script.sessions.items[i].name);
            if (is_new) {
                add_level(draft, i, level, &remedy.edits);
            }
        }
    }
    names = model >= 0 ? names : wraps ? "each session" : "all transactions";
    remedy.title = explore_draft_format(draft, "run %s%s at %s", names, wraps ? " in one transaction" : "",
                                        level_sql_names[level]);
    if (draft->dialect == SQL_SQLSERVER && level == LEVEL_SI) {
        remedy.title = explore_draft_join(draft, remedy.title, ", ", "with ALLOW_SNAPSHOT_ISOLATION ON");
    }
    explore_remedies_add(draft, out, remedy);
}

static void propose_level(struct explore_draft *draft, enum level level, unsigned kind, struct explore_remedies *out) {
    bool differ = false;
    for (size_t i = 0; i < draft->script.sessions.count && draft->dialect != SQL_SQLITE; i++) {
        differ |= draft->sessions[i].model > 0;
    }
    for (size_t i = 0; differ && i < draft->script.sessions.count; i++) {
        propose(draft, draft->sessions[i].model, level, kind, out);
    }
    propose(draft, -1, level, kind, out);
}

/* The nearest level comes first. */
void explore_remedy_levels(struct explore_draft *draft, struct explore_remedies *out) {
    for (int level = LEVEL_SER; level >= LEVEL_RC; level--) {
        propose_level(draft, (enum level)level, EXPLORE_CURE_LOWER_LEVEL, out);
    }
    for (int level = LEVEL_RC; level <= LEVEL_SER; level++) {
        propose_level(draft, (enum level)level, EXPLORE_CURE_RAISE_LEVEL, out);
    }
}
