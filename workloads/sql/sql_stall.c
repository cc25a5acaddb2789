#include "workloads/sql/sql_stall.h"

#include <sys/param.h>

#include "workloads/sql/sql_blame.h"

void sql_stall_note_search(const struct sql_stall *stall) { blames_at(stall->blames, BLAME_STALL, /*id=*/0); }

static void charge(struct sql_stall *stall, int64_t until_ns) {
    if (until_ns <= stall->since_ns) {
        return;
    }

    struct blame_entry *entry = blames_at(stall->blames, BLAME_STALL, sql_blame_id(stall->cause));
    sql_blame_name(stall->bundle, stall->cause, entry->words);
    entry->count++;
    entry->wait_ns += (double)(until_ns - stall->since_ns);
    stall->since_ns = until_ns;
}

uint64_t sql_stall_join(struct sql_stall *stall, const struct sql_statement *cause, int64_t since_ns) {
    if (stall->waiters == 0) {
        stall->number++;
        stall->since_ns = MAX(stall->since_ns, since_ns);
    } else if (cause != stall->cause) {
        charge(stall, since_ns);
    }

    stall->cause = cause;
    stall->waiters++;
    return stall->number;
}

void sql_stall_leave(struct sql_stall *stall, uint64_t number, int64_t now_ns) {
    if (stall->waiters == 0 || number != stall->number) {
        return;
    }
    stall->waiters--;
    if (stall->waiters == 0) {
        charge(stall, now_ns);
    }
}

void sql_stall_release(struct sql_stall *stall, int type, int64_t now_ns) {
    if (stall->waiters > 0 && stall->cause->session == type) {
        sql_stall_end(stall, now_ns);
    }
}

void sql_stall_end(struct sql_stall *stall, int64_t now_ns) {
    if (stall->waiters > 0) {
        charge(stall, now_ns);
        stall->waiters = 0;
    }
}
