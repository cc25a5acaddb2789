#include "sim/servers/guard/server_rollback.h"

#include "sim/servers/guard/server_change.h"
#include "sim/sql/read/sql_autocommit.h"
#include "sim/sql/read/sql_flow.h"
#include "sim/sql/read/sql_mention.h"

/* What may be true of a session before a step. */
enum {
    HAS_AUTOCOMMIT = 1 << 0,
    LACKS_BEGIN = 1 << 1,
    HAS_OPEN_WRITE = 1 << 2,
    MAY_HAVE_ROLLED_BACK = 1 << 3, /* a routine may have ended the transaction */

    /* The reasons why a ROLLBACK would leave a write in place. */
    WROTE_WITHOUT_BEGIN = 1 << 4, /* until the session writes in a transaction */
    HAS_COMMITTED = 1 << 5,       /* by COMMIT, and no transaction has started since */
    HAS_COMMITTED_IMPLICITLY = 1 << 6,
    WROTE_WITHOUT_UNDO = 1 << 7,
    WROTE_AFTER_ROUTINE = 1 << 8,
    KEEPS_WRITE =
        WROTE_WITHOUT_BEGIN | HAS_COMMITTED | HAS_COMMITTED_IMPLICITLY | WROTE_WITHOUT_UNDO | WROTE_AFTER_ROUTINE
};

static void commit_implicitly(struct sql_flow *flow) {
    if (sql_flow_has(flow, HAS_OPEN_WRITE)) {
        sql_flow_set(flow, HAS_COMMITTED_IMPLICITLY, true);
    }
    sql_flow_set(flow, HAS_OPEN_WRITE, false);
    sql_flow_set(flow, LACKS_BEGIN, true);
}

static void follow_begin(struct sql_flow *flow, enum sql_dialect dialect) {
    if (sql_is_innodb(dialect)) {
        commit_implicitly(flow);
    }
    sql_flow_set(flow, LACKS_BEGIN | HAS_COMMITTED | MAY_HAVE_ROLLED_BACK, false);
}

static void follow_end(struct sql_flow *flow, const struct sql_statement *step, enum sql_dialect dialect) {
    bool commits_write = step->command == SQL_COMMIT && sql_flow_has(flow, HAS_OPEN_WRITE | KEEPS_WRITE);
    bool begins_next = sql_mentions(step->text, dialect, "and chain");
    sql_flow_set(flow, HAS_OPEN_WRITE | MAY_HAVE_ROLLED_BACK | KEEPS_WRITE, false);
    sql_flow_set(flow, HAS_COMMITTED, commits_write && !begins_next);
    sql_flow_set(flow, LACKS_BEGIN, !begins_next);
}

static void follow_write(struct sql_flow *flow, struct server_effect effect) {
    if (sql_flow_has(flow, HAS_AUTOCOMMIT) && sql_flow_has(flow, LACKS_BEGIN)) {
        sql_flow_set(flow, WROTE_WITHOUT_BEGIN, true);
        return;
    }

    sql_flow_set(flow, WROTE_WITHOUT_BEGIN | HAS_COMMITTED, false);
    sql_flow_set(flow, HAS_OPEN_WRITE, true);
    if (sql_flow_has(flow, HAS_AUTOCOMMIT) && sql_flow_has(flow, MAY_HAVE_ROLLED_BACK)) {
        sql_flow_set(flow, WROTE_AFTER_ROUTINE, true);
    }
    if (effect.lacks_undo) {
        sql_flow_set(flow, WROTE_WITHOUT_UNDO, true);
    }
}

static void follow_statement(struct sql_flow *flow, const struct sql_statement *step, struct server_effect effect,
                             enum sql_dialect dialect) {
    if (effect.change != SERVER_READS) {
        follow_write(flow, effect);
    }
    if (effect.may_roll_back) {
        sql_flow_set(flow, MAY_HAVE_ROLLED_BACK, true);
    }
    if (effect.commits) {
        commit_implicitly(flow);
    }
    if (!sql_is_innodb(dialect)) {
        return;
    }

    bool switches_off = sql_autocommit_is_off_after(step, dialect, /*is_manual=*/false);
    bool switches_on = !sql_autocommit_is_off_after(step, dialect, /*is_manual=*/true);
    if (switches_off) {
        sql_flow_set(flow, HAS_AUTOCOMMIT, false);
    } else if (switches_on) {
        sql_flow_set(flow, HAS_AUTOCOMMIT, true);
        commit_implicitly(flow);
    }
}

static const char *explain(const struct sql_flow *flow, enum sql_dialect dialect) {
    if (sql_flow_has(flow, WROTE_WITHOUT_UNDO)) {
        return "The table's engine has no transactions. Use an InnoDB table, or write COMMIT if the change should stay";
    }
    if (sql_flow_has(flow, HAS_COMMITTED_IMPLICITLY)) {
        return "A statement has committed it, as BEGIN, LOCK TABLES, DDL or a routine's COMMIT do. Move that statement "
               "out of the transaction, or write COMMIT if the change should stay";
    }
    if (sql_flow_has(flow, WROTE_AFTER_ROUTINE)) {
        return "A routine with a ROLLBACK or an error handler may have ended the transaction. Write SET autocommit = 0 "
               "before the BEGIN";
    }
    if (!sql_flow_has(flow, WROTE_WITHOUT_BEGIN)) {
        return "Remove the ROLLBACK. If the change should not stay, remove the COMMIT between them instead";
    }
    if (!sql_flow_has(flow, LACKS_BEGIN)) {
        return "The write is above the BEGIN. If it should stay, give it a BEGIN and a COMMIT of its own. Otherwise move "
               "the BEGIN before it";
    }
    if (sql_is_innodb(dialect)) {
        return "Write BEGIN right before the write, whatever autocommit the set-up or the server has, or write COMMIT "
               "if the change should stay";
    }
    return "Write BEGIN before the write, or write COMMIT if the change should stay";
}

void server_rollback_check(const struct server_consent *consent, const struct server_catalog *catalog) {
    enum sql_dialect dialect = consent->target->driver->dialect;
    struct sql_flow sessions[SQL_SESSIONS_MAX];
    for (size_t i = 0; i < SQL_SESSIONS_MAX; i++) {
        sessions[i] = (struct sql_flow){.facts = HAS_AUTOCOMMIT | LACKS_BEGIN};
    }

    struct sql_arena arena = {0};
    for (size_t i = 0; i < consent->script->steps.count && !consent->mistake->found; i++) {
        const struct sql_statement *step = consent->script->steps.items[i];
        struct sql_flow *flow = &sessions[step->session];
        bool rolls_back = step->command == SQL_ROLLBACK || step->command == SQL_ROLLBACK_TO;
        if (rolls_back && sql_flow_has(flow, KEEPS_WRITE)) {
            sql_refuse(consent->mistake, step->place,
                       "this ROLLBACK cannot undo the write before it, so nothing was run. %s", explain(flow, dialect));
        } else if (sql_command_branches(step->command)) {
            sql_flow_branch(flow, step->command, &arena);
        } else if (step->command == SQL_BEGIN) {
            follow_begin(flow, dialect);
        } else if (step->command == SQL_COMMIT || step->command == SQL_ROLLBACK) {
            follow_end(flow, step, dialect);
        } else if (!rolls_back && !sql_command_is_client(step->command)) {
            struct server_words words = server_consent_words(consent, step, &arena);
            follow_statement(flow, step, server_change_of(consent->target, catalog, &words), dialect);
        }
    }
    sql_arena_free(&arena);
}
