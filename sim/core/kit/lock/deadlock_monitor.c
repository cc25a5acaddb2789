#include "sim/core/kit/lock/deadlock_monitor.h"

#include <sys/param.h>

static const int64_t shortest_ns = 100000000;
static const int64_t longest_ns = 5000000000;
enum { EAGER_WAITS = 2 };

void deadlock_monitor_start(struct deadlock_monitor *monitor, const struct deadlock_options *options) {
    *monitor = (struct deadlock_monitor){.options = options, .interval_ns = longest_ns, .due_ns = longest_ns};
}

static void schedule_next_search(struct deadlock_monitor *monitor, bool found) {
    int64_t wanted_ns = found ? monitor->interval_ns / 2 : monitor->interval_ns * 2;
    monitor->interval_ns = MIN(MAX(wanted_ns, shortest_ns), longest_ns);
    monitor->due_ns += monitor->interval_ns;
}

static void set_timer(struct cc *cc, struct deadlock_monitor *monitor) {
    int64_t now_ns = cc->harness->now(cc->harness->world);

    /* Accounts for the searches that were left out while no transaction waited. */
    while (monitor->due_ns <= now_ns) {
        if (monitor->interval_ns == longest_ns) {
            int64_t missed_searches = (now_ns - monitor->due_ns) / longest_ns;
            monitor->due_ns += missed_searches * longest_ns;
        }
        schedule_next_search(monitor, /* found */ false);
    }

    cc->detection_set = true;
    cc->deadlock_delay_ns = longest_ns;
    txn_timer(cc, NULL, monitor->due_ns - now_ns, TIMER_DEADLOCK);
}

enum cc_status deadlock_monitor_on_wait(struct cc *cc, struct deadlock_monitor *monitor, struct txn *txn) {
    if (!cc->detection_set) {
        set_timer(cc, monitor);
    }

    /* After a deadlock, the next EAGER_WAITS new waits search at once. All others are left to the timer. */
    bool is_repeated_call = txn->state == TXN_WAITING;
    if (monitor->eager_waits == 0 || is_repeated_call) {
        return CC_WAIT;
    }

    bool is_victim = deadlock_search_now(cc, monitor->options, txn);
    bool found_cycle = cc->condemned.count > 0;
    if (found_cycle) {
        monitor->eager_waits = EAGER_WAITS;
    } else {
        monitor->eager_waits--;
    }

    if (is_victim) {
        return txn_refuse(txn, REASON_DEADLOCK);
    }
    return CC_WAIT;
}

void deadlock_monitor_on_timer(struct cc *cc, struct deadlock_monitor *monitor) {
    bool found = deadlock_search_all(cc, monitor->options);
    if (found) {
        monitor->eager_waits = EAGER_WAITS;
    }

    monitor->due_ns = cc->harness->now(cc->harness->world);
    schedule_next_search(monitor, found);

    cc->detection_set = false;
    if (cc->waiting_first != NULL) {
        set_timer(cc, monitor);
    }
}
