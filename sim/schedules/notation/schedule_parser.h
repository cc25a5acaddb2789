/* schedule_parser.h - the state of the schedule parser: the position in the text, the header lines, and the current
 * schedule. Private to schedule*.c. */
#ifndef CCSIM_SCHEDULES_NOTATION_SCHEDULE_PARSER_H
#define CCSIM_SCHEDULES_NOTATION_SCHEDULE_PARSER_H

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/schedules/notation/names.h"
#include "sim/schedules/notation/schedule.h"

#define SCHEDULE_LETTERS "brwusqidpfcalvl" /* the letter of each enum schedule_kind */
enum { SCHEDULE_NO_TXN = -1, SCHEDULE_LOCKING = 'l' /* stands for LOCK TABLE and any lock or unlock step */ };

/* schedule_make_plain puts these in the place of LaTeX's `\\`, and of the start of a formula or an environment. */
enum { SCHEDULE_ROW_BREAK = '\v', SCHEDULE_BLOCK_BREAK = '\f' };

/* A line of the text, or its part between two breaks of LaTeX. */
struct schedule_line {
    const char *start, *end; /* without the comment */
    const char *next, *text_end;
    uint32_t number, offset; /* `offset` bytes of the text's line precede `start` */
    bool begins_block;
};

enum schedule_warning {
    SCHEDULE_WARN_INFERRED,
    SCHEDULE_WARN_NO_ROWS,
    SCHEDULE_WARN_UNLOCK,
    SCHEDULE_WARN_NEGATIVE,
    SCHEDULE_WARN_VERSIONS,
    SCHEDULE_WARN_READ_VALUE,
    SCHEDULE_WARN_SPLIT,
    SCHEDULE_WARN_SAME_LINE,
    SCHEDULE_WARN_ASSIGNMENT,
    SCHEDULE_WARN_ONLY_LOCKS,
    SCHEDULE_WARN_UPDATE_LOCK,
    SCHEDULE_WARN_COMMA,
    SCHEDULE_WARN_NO_PARENT,
    SCHEDULE_WARN_PARENT_ACCESS,
    SCHEDULE_WARN_LETTERS,
    SCHEDULE_WARNINGS
};

/* The part of a step before its rows. */
struct schedule_head {
    char letter;                 /* one of SCHEDULE_LETTERS, SCHEDULE_LOCKING, or 0 for an unknown operation */
    enum schedule_lock lock;     /* for SCHEDULE_LOCKING */
    int64_t prefix, number;      /* the transaction named before and after the operation, or SCHEDULE_NO_TXN */
    const char *word, *word_end; /* the operation as written */
    const char *end;
    const char *suffix_end; /* the end of `read(A) in T1`, which names its transaction last; otherwise NULL */
    bool in_brackets;       /* the head includes the opening bracket: `read(T1,` */
};

struct schedule_column {
    int64_t txn; /* SCHEDULE_NO_TXN for times and remarks */
    const char *title, *title_end;
    size_t left, right;           /* the position of the title on the screen */
    size_t last_start, first_end; /* the extreme positions of its steps, in an aligned table */
    bool titled, used;
    bool has_stray; /* a step that names no transaction is only near the title, not below it */
    bool of_times, of_remarks, of_lock_manager;
};

struct schedule_table {
    struct schedule_column *items;
    size_t count, capacity;
    char delimiter; /* a blank if the cells are aligned below their titles */
    uint32_t line;
    int64_t last_time;
    bool lower_case;  /* the titles are t1 and t2, so they could be times */
    bool has_letters; /* the transactions are titled T, U, V and W */
    bool has_margin;  /* a line begins with a cell that belongs to no transaction */
};

/* A value of a header line: `x=10` of init, `x=7` of id. */
struct schedule_setting {
    const char *name;
    int64_t value;
    uint32_t line, column;
};

/* A valid savepoint. schedule_marks lists the savepoints of one transaction, oldest first. */
struct schedule_mark {
    uint32_t name, step;
};
struct schedule_marks {
    struct schedule_mark *items;
    size_t count, capacity;
};

/* The table or the site of each name, indexed like setting_names. The default is group 0. */
struct schedule_groups {
    uint8_t *items;
    size_t count, capacity;
};

struct schedule_parser {
    struct schedule_book *book;
    const char *source;
    const char *line_start, *at, *end; /* the current line and the read position in it */
    uint32_t line, line_offset;
    int64_t implied_txn; /* for steps without a number: from the column, or from a `T1:` earlier in the line */
    bool joins_lines;    /* the text is read as having one step on each line */
    bool has_line_of_several_steps; /* a line outside a table had several steps */
    bool in_cell;                   /* the steps of a table's cell are being read */
    bool is_script;                 /* the text is a script of RepCRec (schedule_course.c) */
    bool in_output;                 /* the lines are a script's expected output */
    bool is_judged;                 /* as in schedule_header */
    bool has_lock_words;            /* the text has a lock step, so names may be like B4.2 or `Table Item` */
    bool has_e_steps;               /* a step is spelled e1 or end(T1), and so has is_end */
    bool new_block;                 /* a formula of LaTeX has begun since the last step */
    const char *tried_across;       /* no table whose time runs across begins before this place */
    bool has_misplaced_txn;         /* a step like `read(A) T1` or `U: read(A)` has been reported */
    bool warned[SCHEDULE_WARNINGS];

    /* What the header lines have declared so far. */
    struct names setting_names; /* owns the names in inits, ids and declared */
    VECTOR(struct schedule_setting) inits;
    VECTOR(struct schedule_setting) ids; /* indexed like setting_names; `name` is NULL if no id is given */
    VECTOR(struct schedule_predicate) declared;
    const char *table_names[SCHEDULE_TABLES_MAX]; /* from index 1; the book owns them */
    uint8_t named_tables;
    struct schedule_groups homes;               /* the table of each row or predicate */
    const char *site_names[SCHEDULE_SITES_MAX]; /* the book owns them, except the first */
    uint8_t site_count;
    struct schedule_groups places; /* the site of each row */
    struct names stamped;          /* the transactions of the `ts` lines */
    VECTOR(int64_t) timestamps;    /* indexed like `stamped` */
    uint32_t unused_ts_line;       /* the last `ts` line, until a schedule follows it; otherwise 0 */
    struct names tree_names;
    VECTOR(uint32_t) parents; /* indexed like tree_names; SCHEDULE_NONE for a root */
    bool has_value_index;
    bool with_init, has_init_argument; /* --init overrides the init lines */
    size_t pred_argument_count;        /* the number of leading entries of `declared` that come from --pred */

    /* The state of the schedule that is being read. */
    bool open;
    bool adjoins_previous;       /* only a line break separates this schedule from the previous one */
    bool has_txn_prefix;         /* one of its steps has the form `T1:R(A)` */
    struct names earlier_txns;   /* the transactions of the lines since the last label or header line */
    VECTOR(bool) unended;        /* for each of earlier_txns: whether the transaction is still running */
    struct schedule_table table; /* has no columns unless the schedule is a table */
    bool is_across_table;        /* the schedule is a table whose time runs across */
    bool has_idle_row;           /* a line of that table has no step */
    int64_t last_time;           /* the last time above that table, or 0 */
    bool has_lock_steps, has_validation;
    uint32_t first_line;
    struct names rows, predicates, txns, savepoints;
    VECTOR(uint32_t) row_list;
    VECTOR(struct schedule_step) steps;
    VECTOR(struct schedule_marks) marks; /* the savepoints of each transaction */
    struct schedule_values values;
    struct names variable_names; /* "1 A" is the variable A of T1 */
    VECTOR(uint32_t) variables;  /* the formula of each variable */
    const char *step_variable;   /* the t of the latest step, if that is like READ(A,t). Otherwise NULL */
};

/* Reports a mistake at position `at` of the current line. */
void schedule_mistake_at(struct schedule_parser *parser, const char *at, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
#define schedule_fail(...) (schedule_mistake_at(__VA_ARGS__), false)

/* Adds a warning, unless the text already has one of this kind. */
void schedule_warn(struct schedule_parser *parser, enum schedule_warning kind, uint32_t line, uint32_t column,
                   const char *format, ...) __attribute__((format(printf, 5, 6)));

/* Whether the open schedule is a table with a column for each transaction. */
static inline bool schedule_in_column_table(const struct schedule_parser *parser) { return parser->table.count > 0; }

static inline uint32_t schedule_column_of(const struct schedule_parser *parser, const char *at) {
    return (uint32_t)(at - parser->line_start) + parser->line_offset + 1;
}
static inline bool schedule_digit(char c) { return c >= '0' && c <= '9'; }
static inline bool schedule_upper(char c) { return c >= 'A' && c <= 'Z'; }
static inline bool schedule_letter(char c) { return schedule_upper(c) || (c >= 'a' && c <= 'z'); }
static inline bool schedule_blank(char c) { return c == ' ' || c == '\t' || c == '\r'; }
static inline bool schedule_one_of(char c, const char *set) {
    while (*set != '\0' && *set != c) {
        set++;
    }
    return *set != '\0';
}
/* Meaningful only for letters. */
static inline char schedule_to_lower(char c) { return (char)(c | ('a' - 'A')); }
/* Whether a run of letters begins at `at`, in a text that begins at `start`. */
static inline bool schedule_begins_word(const char *start, const char *at) {
    bool follows_letter = at > start && schedule_letter(at[-1]);
    return schedule_letter(*at) && !follows_letter;
}
/* Whether the text from `at` to `end` begins with a character of `set`. */
static inline bool schedule_begins_with(const char *at, const char *end, const char *set) {
    return at < end && schedule_one_of(*at, set);
}
/* Returns the first character of the text that is in `set`, or `end`. */
static inline const char *schedule_find_any(const char *at, const char *end, const char *set) {
    while (at < end && !schedule_one_of(*at, set)) {
        at++;
    }
    return at;
}

void schedule_skip_blanks(struct schedule_parser *parser);
/* Returns the length of the name at parser->at, or 0. A name is a letter followed by letters, digits and `_`. */
size_t schedule_name_length(const struct schedule_parser *parser);
const char *schedule_after_name(const char *start, const char *end);
/* A long name may also contain dots, colons and single blanks. */
const char *schedule_after_long_name(const char *start, const char *end);
/* Like schedule_name_length, but allows a long name in a text with lock steps. */
size_t schedule_row_length(const struct schedule_parser *parser);
/* Reads [+-] digits; `what` names it in messages. */
bool schedule_integer(struct schedule_parser *parser, const char *what, int64_t *value);

bool schedule_at_timestamps(const struct schedule_parser *parser); /* whether the line begins like `Timestamps: T1=` */
/* Each of these functions reads the rest of a header line. */
void schedule_init_line(struct schedule_parser *parser, bool add); /* `add` keeps the earlier initial values */
void schedule_id_line(struct schedule_parser *parser);
void schedule_predicate_line(struct schedule_parser *parser);
/* Reads `ts T1=150 T2=200` or `TS(T1)=150, TS(T2)=200` from its start. Steps may follow in the line. */
void schedule_timestamp_line(struct schedule_parser *parser);
void schedule_assign_timestamps(struct schedule_parser *parser, struct schedule *schedule);

/* Reads one step; false after a mistake. */
bool schedule_read_step(struct schedule_parser *parser);

/* schedule_flags.c: reads the flags after a step. Returns false after a mistake. */
bool schedule_take_flags(struct schedule_parser *parser, struct schedule_step *step);

/* --- schedule_assembly.c --- */

void schedule_open(struct schedule_parser *parser);
/* Adds the open schedule, if there is one, to the book. */
void schedule_close(struct schedule_parser *parser);
/* Whether a transaction of the open schedule has not ended. */
bool schedule_has_running_txn(const struct schedule_parser *parser);

/* schedule_sequence.c: reads steps up to parser->end. */
void schedule_read_steps(struct schedule_parser *parser);

/* schedule_book.c: returns a terminated copy that lives as long as the book. */
char *schedule_keep(struct schedule_book *book, const char *text, size_t size);

/* --- schedule_lines.c --- */

/* Removes the markup from `text`, and reads all its lines. */
void schedule_read_lines(struct schedule_parser *parser, char *text, size_t size);
/* Returns the place before the first line, for schedule_next_line. */
struct schedule_line schedule_before_lines(const char *text, size_t size);
/* Advances to the next line. Returns false, and keeps the line, at the end of the text. */
bool schedule_next_line(struct schedule_line *line);
/* Advances to the next line that is neither empty nor a rule. Returns false if there is none. */
bool schedule_next_content(struct schedule_line *line);
/* Makes `line` the parser's current line. */
void schedule_enter_line(struct schedule_parser *parser, const struct schedule_line *line);

/* schedule_plain.c: rewrites the terminated `text` in place, and returns its new size. Lines keep their numbers. */
size_t schedule_make_plain(char *text, size_t size);

/* schedule_foreign.c: if `text` gave more mistakes than steps, replaces its mistakes with a few. */
void schedule_sum_up_foreign(struct schedule_book *book, const char *source, const char *text, size_t first_mistake,
                             size_t steps);

/* --- schedule_course.c --- */

/* Sets parser->is_script from the lines after `line`. Returns false after a mistake: a site fails. */
bool schedule_survey_script(struct schedule_parser *parser, struct schedule_line line);
/* Whether the current line belongs to the expected output, which begins with `===`. */
bool schedule_is_script_output(struct schedule_parser *parser);
/* Whether the line begins the next script: it begins a transaction that the open schedule already has. */
bool schedule_begins_script(struct schedule_parser *parser);
/* Skips dump(), dump(x1) or dump(3). */
const char *schedule_after_dump(const char *start, const char *end);
/* Removes each e1 that precedes a c1 or a1, which then ends the transaction (Elmasri and Navathe). */
void schedule_merge_ends(struct schedule_parser *parser);

/* --- schedule_spelling.c. A schedule_after function returns its first argument if there is nothing to skip. --- */

#define SCHEDULE_TXN_IMPLIED true
#define SCHEDULE_TXN_UNKNOWN false
/* Reads the operation and the transaction of a step. `implied` is SCHEDULE_TXN_IMPLIED if the transaction is known even
 * if the step names none. */
struct schedule_head schedule_read_head(const char *at, const char *end, bool implied);
/* Whether the text begins like a step that names its transaction. */
bool schedule_begins_step(const char *at, const char *end);
/* Whether the name of a transaction follows the step's rows, with at most one word between them. */
bool schedule_txn_follows(const struct schedule_head *head, const char *end);
/* Advances past 1, _1, _{1} or a subscript. A number stops growing once it exceeds SCHEDULE_NUMBER_MAX. */
bool schedule_take_number(const char **from, const char *end, int64_t *number);
/* Advances past `T1` or `Transaction 1`. */
bool schedule_take_txn(const char **from, const char *end, int64_t *number);
bool schedule_word_is(const char *at, const char *end, const char *word); /* ignores upper and lower case */
const char *schedule_after_blanks(const char *at, const char *end);
const char *schedule_after_separators(const char *at, const char *end);
const char *schedule_after_ordinal(const char *start, const char *end); /* skips a number such as `3.` or `3)` */
const char *schedule_after_label(const char *start, const char *end);   /* skips a label such as `S1:` or `H =` */

/* --- schedule_table.c --- */

/* Fills `table` if the current line has the titles of at least two transactions. */
bool schedule_table_heading(const struct schedule_parser *parser, struct schedule_table *table);
/* Reports a heading such as `T(A) | T(B)` above steps, and opens its table. Returns false for any other line. */
bool schedule_table_refuse_titles(struct schedule_parser *parser, struct schedule_line line);
/* Takes over `table`, and begins a schedule with it. Titles that a page break has repeated continue the schedule. */
void schedule_table_open(struct schedule_parser *parser, struct schedule_table *table, struct schedule_line line);
void schedule_table_line(struct schedule_parser *parser);
void schedule_table_close(struct schedule_parser *parser);
/* Whether the text has only blanks, delimiters and the characters that draw a table's lines. */
bool schedule_is_empty_or_rule(const char *at, const char *end);

/* --- schedule_across.c --- */

/* Reads the table whose time runs across, if one begins at *line. *line is then its last line. */
bool schedule_read_across(struct schedule_parser *parser, struct schedule_line *line);
bool schedule_across_begins(const struct schedule_line *line);
/* Reports a line that follows such a table without a label, unless it only has times. */
void schedule_after_across(struct schedule_parser *parser, const struct schedule_line *line);

/* schedule_untitled.c: whether the lines from `line` on are a table that lacks titles, and whose time runs across. */
bool schedule_is_untitled_table(struct schedule_line line);

/* --- schedule_names.c --- */

/* Moves the predicates from parser->rows to parser->predicates, and renumbers the names in the steps. */
void schedule_resolve_names(struct schedule_parser *parser);
/* Returns the header's declaration of a predicate, or NULL. */
const struct schedule_predicate *schedule_declared(const struct schedule_parser *parser, const char *name);

/* --- schedule_schema.c --- */

/* These read the rest of a `table` or an `index` line. */
void schedule_members_line(struct schedule_parser *parser);
void schedule_index_line(struct schedule_parser *parser);
/* Replaces the members of a group with the names in the rest of the line. `what` describes a member in messages. */
void schedule_read_members(struct schedule_parser *parser, struct schedule_groups *groups, uint8_t group,
                           const char *what);
uint8_t schedule_group_of(const struct schedule_parser *parser, const struct schedule_groups *groups, const char *name);
/* Returns the table of a row or predicate. */
uint8_t schedule_home_of(const struct schedule_parser *parser, const char *name);
/* Whether the text after the head is like `(a,` with a declared table a. */
bool schedule_locks_table(const struct schedule_parser *parser, const struct schedule_head *head);
/* Reads the table and the lock mode of a step such as l1(a,AX). */
bool schedule_take_table_lock(struct schedule_parser *parser, struct schedule_step *step);
/* Gives the schedule its tables, and each step its table. Reports steps that are not one statement on one table. */
void schedule_assign_tables(struct schedule_parser *parser, struct schedule *schedule);

/* --- schedule_sites.c --- */

/* Reads the rest of a `site` line. */
void schedule_site_line(struct schedule_parser *parser);
/* Reads the `@B` of a begin step, if it follows. Returns false after a mistake. */
bool schedule_take_site(struct schedule_parser *parser, struct schedule_step *step);
/* Gives the schedule its sites, and each row its site. */
void schedule_assign_sites(struct schedule_parser *parser, struct schedule *schedule);

/* --- schedule_locks.c --- */

/* Advances past a word such as `xl` or `lock-S`, and returns its meaning. */
enum schedule_lock schedule_take_lock_word(const char **from, const char *end);
bool schedule_has_lock_words(const char *text, size_t size);
/* Numbers the steps, and decides which are lock steps. For the judge, it moves those to schedule->locks. */
void schedule_separate_locks(struct schedule_parser *parser, struct schedule *schedule);

/* --- schedule_tree.c --- */

/* Reads the rest of a `tree` line. */
void schedule_tree_line(struct schedule_parser *parser);
/* Adds the ancestors of the rows to parser->rows. */
void schedule_add_ancestors(struct schedule_parser *parser);
void schedule_assign_parents(struct schedule_parser *parser, struct schedule *schedule);

/* schedule_validation.c: marks the writes that follow a validation, and reports other steps there. */
void schedule_follow_validations(struct schedule_parser *parser, struct schedule *schedule);

/* --- schedule_values.c --- */

bool schedule_is_assignment(struct schedule_parser *parser, const char *at, const char *end);
/* Reads the assignment or print at parser->at, in a cell or after `T1:`. Returns false if there is none. */
bool schedule_read_formula(struct schedule_parser *parser);
/* Lets a read set its variable, and gives a write the formula of its variable. */
void schedule_follow_variables(struct schedule_parser *parser, struct schedule_step *step);
void schedule_assign_values(struct schedule_parser *parser, struct schedule *schedule);

/* --- schedule_exam.c --- */

/* Whether the current line is a caption such as `Table 2: ...`. A caption ends the table above it. */
bool schedule_skip_caption(struct schedule_parser *parser);
/* Replaces the number in each line like `Txn 1: R(A)  (7)` with blanks. The lines after `line` are those of `text`. */
void schedule_remove_step_numbers(struct schedule_parser *parser, char *text, struct schedule_line line);

/* --- schedule_doubts.c --- */

/* Adds the warnings about a schedule that is about to enter the book. */
void schedule_raise_doubts(struct schedule_parser *parser, const struct schedule *schedule);

#endif
