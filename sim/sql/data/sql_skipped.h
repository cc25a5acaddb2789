/* sql_skipped.h - an object of the set-up that ccsim does not model, such as a trigger, a view or an unreadable CHECK.
 * It is skipped, and a statement that uses it is refused (sim/sql/define/sql_obstacle.c). */
#ifndef CCSIM_SQL_DATA_SQL_SKIPPED_H
#define CCSIM_SQL_DATA_SQL_SKIPPED_H

#include "sim/sql/data/sql_failure.h"
#include "sim/sql/data/sql_syntax.h"

/* The ways in which a statement can use the object. All but the last two concern its table. */
enum sql_use {
    /* Reading or locking the table. An object with this use has all other uses too, so the whole table is skipped. */
    SQL_USE_READ = 1,
    SQL_USE_INSERT = 2,
    SQL_USE_UPDATE = 4, /* an update of one of `columns`, or of any column if the list is empty */
    SQL_USE_DELETE = 8,
    SQL_USE_TRUNCATE = 16,
    SQL_USE_TABLE = 31,
    SQL_USE_NAME = 32,    /* the statement names `column` */
    SQL_USE_DEFAULT = 64, /* the statement needs the default of `column` */
    SQL_USE_CALL = 128,
    SQL_USE_SEQUENCE = 256 /* the statement names it, or needs a default that draws from it */
};

/* What the skipped statement does. */
enum sql_skip_action { SQL_SKIP_CREATES, SQL_SKIP_ALTERS, SQL_SKIP_ENDS, SQL_SKIP_RESUMES, SQL_SKIP_RUNS };

struct sql_skipped {
    const char *kind, *name;    /* "trigger" and its name. The name may be NULL */
    const char *schema, *table; /* may be NULL. A view is its own table */
    unsigned uses;
    /* The object is a trigger or a rule. So the set-up is refused if it fires the object, whereas it may ignore a
     * constraint. */
    bool changes_rows;
    const char *column;
    struct sql_names columns;
    enum sql_skip_action action;
    struct sql_place place, end; /* `end` is the place of its DROP or DISABLE, or line 0 */
    const char *program;         /* in the schema's copy: the text of its statement */
    struct sql_statement *owner; /* in the schema's copy: that statement */
    const char *reason;          /* the message of the mistake */
    enum sql_mistake_kind mistake_kind;
    size_t advice_length;          /* as in struct sql_mistake */
    struct sql_relation *relation; /* in the schema's copy: the table, or NULL */
};

struct sql_skips {
    SQL_LIST(struct sql_skipped);
};

/* Moves the message and the place of the mistake into the object, and clears the mistake. */
static inline void sql_skipped_take(struct sql_skipped *object, struct sql_arena *arena, struct sql_mistake *mistake) {
    object->place = mistake->place;
    object->mistake_kind = mistake->kind;
    object->advice_length = mistake->advice_length;
    object->reason = sql_arena_string(arena, text_string(&mistake->message), mistake->message.length);
    sql_mistake_clear(mistake);
}

#endif
