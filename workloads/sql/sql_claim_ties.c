/* sql_claim_ties.c - finds how several types share their jobs (struct job_ties).
 *
 * A type *feeds* another if one of its writes may move a row into the other's claim. A job then passes them in turn. */
#include <sys/param.h>

#include "workloads/sql/sql_claim_private.h"

static_assert((int)SQL_SESSIONS_MAX <= (int)JOB_TYPES, "struct job_ties has a bit for each type");

static bool is_worker(const struct claim_reader *type) { return type->claims.count > 0; }

/* A type that is no worker can still pass jobs on, as with SET state = 3 WHERE state = 2. */
static void pick_updated_rows(struct claim_reader *type) {
    for (size_t i = 0; i < type->writes.count; i++) {
        const struct sql_write *write = &type->writes.items[i];
        struct pick pick = {.claim.table = write->table, .tests = write->conditions};
        if (sql_token_is(write->verb, "update")) {
            sql_push(type->clauses->parse.arena, &type->picks, pick);
        }
    }
}

/* Whether the type picks rows of the table, and with this test unless it is NULL. */
static bool picks_from(const struct claim_reader *type, const char *table, const struct sql_expr *test) {
    for (size_t i = 0; i < type->picks.count; i++) {
        const struct pick *pick = &type->picks.items[i];
        if (sql_same_name(pick->claim.table, table) && (test == NULL || sql_pick_has_test(pick, test))) {
            return true;
        }
    }
    return false;
}

/* Whether the type's UPDATE at `verb` may move a row into the WHERE of `next`. A test that the type has itself does not
 * count, because the write then only puts a job back. */
static bool moves_row_to(const struct claim_reader *type, const struct sql_token *verb, const struct pick *next) {
    struct sql_assignments set = sql_clauses_assignments(type->clauses, verb);
    bool moves = false;
    for (size_t i = 0; i < next->tests.count; i++) {
        const struct sql_expr *test = next->tests.items[i];
        for (size_t k = 0; k < set.count; k++) {
            const struct sql_expr *value = sql_clauses_tree(type->clauses, set.items[k].value);
            if (sql_test_apply(test, set.items[k].column, value) == TEST_FAILS) {
                return false;
            }
        }
        moves |= sql_pick_sets_column_of(type, verb, test) && !picks_from(type, next->claim.table, test);
    }
    return moves;
}

/* Whether the write at `verb` belongs to a claim that is an alternative to `other`, a claim of another type. */
static bool competes_with(const struct claim_reader *type, const struct sql_token *verb, const struct pick *other) {
    for (size_t i = 0; i < type->claims.count && other->verb != NULL; i++) {
        const struct pick *own = &type->picks.items[i];
        if (own->verb == verb && sql_picks_are_alternatives(type, own, other)) {
            return true;
        }
    }
    return false;
}

static bool changes_column_of(const struct claim_reader *type, const struct sql_expr *test) {
    for (size_t i = 0; i < type->writes.count; i++) {
        if (sql_pick_sets_column_of(type, type->writes.items[i].verb, test)) {
            return true;
        }
    }
    return false;
}

/* Whether the type picks only rows that `other` rejects for a column that the type never changes, such as `kind`. */
static bool stays_in_other_lane(const struct claim_reader *type, const struct pick *other) {
    for (size_t i = 0; i < type->picks.count; i++) {
        const struct pick *own = &type->picks.items[i];
        bool is_apart = !sql_same_name(own->claim.table, other->claim.table);
        for (size_t k = 0; k < own->tests.count; k++) {
            is_apart |= sql_pick_excludes(other, own->tests.items[k]) && !changes_column_of(type, own->tests.items[k]);
        }
        if (!is_apart) {
            return false;
        }
    }
    return true;
}

/* Only workers pass a job to another table. A row that a worker inserts into its own table is a new job. */
static bool feeds(const struct claim_reader *type, const struct claim_reader *next) {
    for (size_t i = 0; i < next->picks.count; i++) {
        const struct pick *pick = &next->picks.items[i];
        if (!picks_from(type, pick->claim.table, NULL)) {
            if (!is_worker(type) || !is_worker(next)) {
                continue;
            }
            if (sql_picks_insert_into(type, pick->claim.table)) {
                return true;
            }
        } else if (stays_in_other_lane(type, pick)) {
            continue;
        }

        for (size_t k = 0; k < type->writes.count; k++) {
            const struct sql_write *write = &type->writes.items[k];
            if (sql_same_name(write->table, pick->claim.table) && moves_row_to(type, write->verb, pick) &&
                !competes_with(type, write->verb, pick)) {
                return true;
            }
        }
    }
    return false;
}

/* Adds the types that a job of `first` may reach from `type`. The way ends at a type that puts the job back. */
static void add_later(const uint64_t fed[SQL_SESSIONS_MAX], size_t first, size_t type, uint64_t *later) {
    for (size_t next = 0; next < SQL_SESSIONS_MAX; next++) {
        if (next == first || !job_ties_have(fed[type] & ~*later, next)) {
            continue;
        }
        *later |= job_ties_bit(next);
        if (!job_ties_have(fed[next], first)) {
            add_later(fed, first, next, later);
        }
    }
}

/* What the claims of two workers have in common, if neither worker feeds the other. The last that applies decides. */
enum overlap {
    OVERLAP_NONE,
    OVERLAP_TABLE, /* they demand different states */
    OVERLAP_JOBS,  /* each takes the job for a purpose of its own */
    OVERLAP_RIVALS /* only one of them gets the job */
};

/* Whether both claims have one test, such as state = 'ready', and each takes its job out of that test. */
static bool leave_one_state(const struct claim_reader *type, const struct pick *a, const struct pick *b) {
    for (size_t i = 0; i < a->tests.count && sql_same_name(a->claim.table, b->claim.table); i++) {
        const struct sql_expr *test = a->tests.items[i];
        if (sql_pick_has_test(b, test) && sql_pick_changes(type, a, test) && sql_pick_changes(type, b, test)) {
            return true;
        }
    }
    return false;
}

static enum overlap overlap_of(const struct claim_reader *type, const struct claim_reader *other) {
    enum overlap highest = OVERLAP_NONE;
    for (size_t i = 0; i < type->claims.count; i++) {
        for (size_t k = 0; k < other->claims.count; k++) {
            const struct pick *a = &type->picks.items[i], *b = &other->picks.items[k];
            if (competes_with(type, a->verb, b) || leave_one_state(type, a, b)) {
                return OVERLAP_RIVALS;
            }

            bool are_apart = false;
            for (size_t test = 0; test < a->tests.count; test++) {
                are_apart |= sql_pick_excludes(b, a->tests.items[test]);
            }
            if (sql_same_name(a->claim.table, b->claim.table)) {
                highest = MAX(highest, are_apart ? OVERLAP_TABLE : OVERLAP_JOBS);
            }
        }
    }
    return highest;
}

static bool fills_table_of(const struct claim_reader *type, const struct claim_reader *next) {
    return is_worker(type) && is_worker(next) && sql_picks_insert_into(type, next->picks.items[0].claim.table);
}

/* Whether one worker passes its jobs to the tables of both, as the relay of an outbox does. */
static bool get_copies(const struct claim_reader *types, size_t count, size_t a, size_t b) {
    for (const struct claim_reader *type = types; type < types + count; type++) {
        if (fills_table_of(type, &types[a]) && fills_table_of(type, &types[b])) {
            return true;
        }
    }
    return false;
}

/* Whether each job that the type takes leaves the backlog of `other`, whose claim is the same or wider. */
static bool serves_backlog_of(const struct claim_reader *type, const struct claim_reader *other) {
    if (type->claims.count != 1 || other->claims.count != 1) {
        return false;
    }
    if (!type->claims.items[0].describes_rows || !other->claims.items[0].describes_rows) {
        return false;
    }

    const struct pick *own = &type->picks.items[0], *wide = &other->picks.items[0];
    if (!sql_pick_drains(type, own, wide)) {
        return false;
    }

    /* The user's watch may leave out the jobs that a narrower claim takes. */
    bool is_narrower = !sql_pick_lies_within(wide, own);
    return !is_narrower || other->watched == NULL || sql_pick_lies_within(own, other->watched);
}

void sql_claims_tie(struct sql_clauses *clauses, struct job_ties ties[SQL_SESSIONS_MAX]) {
    size_t count = clauses->script->sessions.count;
    struct claim_reader *types = sql_arena_new(clauses->parse.arena, count, sizeof *types);
    for (size_t type = 0; type < count; type++) {
        types[type] = sql_picks_read(clauses, type);
        if (!is_worker(&types[type])) {
            pick_updated_rows(&types[type]);
        }
    }

    uint64_t fed[SQL_SESSIONS_MAX] = {0};
    for (size_t type = 0; type < count; type++) {
        for (size_t next = 0; next < count; next++) {
            if (next != type && feeds(&types[type], &types[next])) {
                fed[type] |= job_ties_bit(next);
            }
        }
    }
    for (size_t type = 0; type < count; type++) {
        ties[type] = (struct job_ties){0};
        add_later(fed, type, type, &ties[type].later);
    }

    for (size_t type = 0; type < count; type++) {
        for (size_t other = 0; other < count; other++) {
            bool are_in_turn = job_ties_have(ties[type].later, other) || job_ties_have(ties[other].later, type);
            enum overlap overlap = overlap_of(&types[type], &types[other]);
            bool have_copies = overlap == OVERLAP_NONE && get_copies(types, count, type, other);
            if (other != type && serves_backlog_of(&types[type], &types[other])) {
                ties[type].served |= job_ties_bit(other);
            }
            if (are_in_turn || have_copies || overlap == OVERLAP_JOBS) {
                ties[type].same_jobs |= job_ties_bit(other);
            }
            if (!are_in_turn && (overlap == OVERLAP_TABLE || overlap == OVERLAP_JOBS)) {
                ties[type].unknown |= job_ties_bit(other);
            }
        }
    }
}
