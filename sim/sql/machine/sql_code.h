/* sql_code.h - a compiled statement: instructions over int64 registers and buffers of rows.
 *
 * Expressions in instructions never wait, because the compiler has moved subqueries out of them. Registers start as 0,
 * and buffers start empty. */
#ifndef CCSIM_SQL_MACHINE_SQL_CODE_H
#define CCSIM_SQL_MACHINE_SQL_CODE_H

#include "sim/core/store/part.h"
#include "sim/sql/data/sql_schema.h"
#include "workloads/step.h"

/* The registers of a relation's row: one for each column, then its key, then the store's value as it was read. */
static inline int sql_row_key(const struct sql_relation *relation, int row) {
    return row + (int)relation->columns.count;
}
static inline int sql_row_value(const struct sql_relation *relation, int row) { return sql_row_key(relation, row) + 1; }
static inline int sql_row_width(const struct sql_relation *relation) { return sql_row_value(relation, 1); }

/* The registers of a cursor. A step by key uses only the first. A scan moves its bound behind each row that it returns. */
enum { SQL_FIRST, SQL_LAST, SQL_ON_FIRST, SQL_ON_LAST, SQL_CONTINUES, SQL_CURSOR_WIDTH };

static_assert((int)SQL_WAIT == PATIENCE_BLOCK && (int)SQL_NOWAIT == PATIENCE_NOWAIT &&
                  (int)SQL_SKIP_LOCKED == PATIENCE_SKIP_LOCKED,
              "the executors convert between the two enums");

/* Why a statement takes a step, for the sentence that explains a wait. */
enum sql_purpose {
    SQL_TO_SEARCH,
    SQL_TO_LOCK,
    SQL_TO_CHANGE, /* the row or an entry */
    SQL_TO_INSERT,
    SQL_TO_CHECK_UNIQUE,
    SQL_TO_CHECK_PARENT,
    SQL_TO_CHECK_CHILDREN
};

/* A condition on one row, for the walker. The other registers that it uses travel in a tuple. */
struct sql_filter {
    struct row_test test;
    struct sql_values *values;
    const struct sql_expr *expr;
    const struct sql_relation *relation;
    const struct sql_index *index; /* NULL, or it tests the entries of this index in place of rows */
    int row;
    struct sql_place place; /* of its statement */
    const char *clause;     /* for sql_values.clause */
    size_t columns;         /* the condition uses only this many leading columns of the row */
    struct sql_numbers others;
    int64_t *scratch;               /* registers */
    enum sql_strictness strictness; /* the strictness of the statement that the condition belongs to */
    bool reads_clock;               /* the clock of its statement follows the `others` in the condition's tuple */
};

/* One step on one index.
 *
 * An insert writes the row, or for an entry the row's key. An update writes the same. A SELECT of the index of the
 * rows fills the row's registers. A SELECT of another index sets only the row's key. */
struct sql_access {
    struct step form; /* kind, locking, patience, scan, limit and flags */
    struct part part;
    struct sql_index *index;
    int cursor, row;
    uint32_t stamped;       /* the columns of part.replaced that get the time of the clock */
    int answer;             /* the register for part.answer, or 0 */
    int batch;              /* a buffer to which a scan appends the key and the value of each row, or 0 */
    bool covers;            /* a SELECT of an entry also sets the columns that the entry contains */
    bool unchanged;         /* the write applies only if the row still has the value that was read */
    bool weak, holds_range; /* as in struct step_extra */
    /* The condition on the rows, or NULL. If it raises an error for a row, the step returns that row, and the
     * program's own test then fails the statement. */
    struct sql_filter *filter;
    struct sql_filter *later_filter; /* for part.later_test, or NULL */
    enum sql_purpose purpose;
    const struct sql_reference *reference; /* the foreign key that causes the step, or NULL */
    const struct sql_loop *loop;           /* the search that it belongs to, or NULL */
};

/* When a routine runs. */
enum sql_moment { SQL_NOW, SQL_AT_END, SQL_AT_COMMIT };

enum sql_opcode {
    SQL_OP_SET,     /* register a = expr */
    SQL_OP_COPY,    /* c registers from b on, to a */
    SQL_OP_JUMP,    /* to target */
    SQL_OP_BRANCH,  /* with a = 1, jumps if expr is true. With a = 0, jumps unless it is */
    SQL_OP_REMIND,  /* register a = target */
    SQL_OP_RETURN,  /* jumps to the address in register a */
    SQL_OP_STEP,    /* `subject` is a struct sql_access. Jumps if the step finds or changes no row */
    SQL_OP_CONTROL, /* the step of kind a with the operand b, on the struct sql_index `subject` if there is one */
    SQL_OP_CLEAR,   /* empties buffer a */
    SQL_OP_APPEND,  /* appends c registers from b on to buffer a */
    SQL_OP_NEXT,    /* copies c values of buffer a, from the position in register b, to register d. Jumps at the end */
    SQL_OP_CALL,    /* the struct sql_program `subject` at the moment a, with c registers from b on as its first ones */
    SQL_OP_ASK,     /* register a = the session's answer to the function expr, whose c arguments begin at register b */
    SQL_OP_RESULT,  /* appends c registers from b on to the result */
    SQL_OP_NEW_ID,  /* register a has the generated id of a row that was inserted */
    SQL_OP_COUNT,   /* adds a to the changed rows, and b to the matched rows. c is the sql_write_bit */
    SQL_OP_SCANNED, /* register a has the key of a row that a scan of a SELECT has matched */
    SQL_OP_SORTS,   /* a search begins whose parts have is_sorted */
    SQL_OP_TAKES,   /* register a has the key of a row that the query has taken from that sort */
    SQL_OP_CUT,     /* the query takes no further row. `subject` is the struct sql_filter for part_cut.test */
    SQL_OP_FAIL,    /* with the struct sql_failure `subject`; a is the failing row, or 0 */
    SQL_OP_FUNCTION, /* calls `run`, and jumps if it returns false */
    SQL_OP_END
};

struct sql_buffer {
    int64_t *items;
    size_t count, capacity;
};

/* Appends `count` values that the caller must set, and returns the first. */
int64_t *sql_buffer_extend(struct sql_buffer *buffer, size_t count);
void sql_buffer_add(struct sql_buffer *buffer, const int64_t *items, size_t count);

/* The most values in a buffer or a result, and the most rows of generate_series. */
enum { SQL_VALUES_MAX = 20000000 };
static inline struct sql_failure sql_too_large(void) {
    return (struct sql_failure){.kind = SQL_FAILS_LIMIT, .name = "a query may produce at most 20,000,000 values"};
}

/* What an instruction works on. */
struct sql_frame {
    struct sql_values *values;
    const struct sql_program *program;
    int pc;
    int64_t *registers;
    struct sql_buffer *buffers;
    int register_room, buffer_room; /* the allocated sizes. Later programs reuse the memory */
    uint64_t searched;              /* the rows of a buffer that the latest SQL_OP_FUNCTION has searched */
};

struct sql_op {
    enum sql_opcode code;
    int a, b, c, d;
    int next, target; /* the address of the next instruction without a jump, and with it */
    const struct sql_expr *expr;
    void *subject;
    bool (*run)(struct sql_frame *frame, const struct sql_op *op);
    const char *clause; /* for sql_values.clause */
};

struct sql_input {
    size_t variable;
    int into;
};

/* The columns that are read from a table, with the bits of part.changed. */
struct sql_column_reads {
    const struct sql_relation *relation;
    uint32_t used;   /* by any expression */
    uint32_t tested; /* by a condition */
};

/* Register 0 and buffer 0 are not used, so that 0 can mean none. */
struct sql_program {
    struct {
        SQL_LIST(struct sql_op);
    } code;
    int registers, buffers;
    struct {
        SQL_LIST(struct sql_input);
    } inputs;                      /* the variables that it reads */
    const struct sql_query *query; /* the bound statement. NULL for a routine */
    struct {
        SQL_LIST(struct sql_loop *);
    } loops; /* its searches (sql_plan.h) */
    struct {
        SQL_LIST(struct sql_column_reads);
    } reads;
    const struct sql_column *computed; /* the statement gives this column a value, but only the server may; or NULL */
    bool drops_rows;                   /* the certifier may count rows as read that the statement does not use */
};

/* WITH gives a statement several writes. They count from 0 in the order of the text, and the first 31 have a bit. */
static inline int sql_write_bit(size_t number) { return number < 31 ? 1 << number : 0; }

#endif
