#include "sim/servers/driver/live_innodb.h"

#include <inttypes.h>

#include "sim/servers/driver/live_wait.h"

bool live_innodb_begin(struct live_link *link) {
    return live_run(link, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED") &&
           live_run(link, "START TRANSACTION WITH CONSISTENT SNAPSHOT");
}

void live_innodb_add_probe(struct text *sql) {
    text_add(sql,
             "SELECT " LIVE_FRESH_MARK " FROM information_schema.innodb_trx "
             "WHERE trx_mysql_thread_id = connection_id() AND trx_query LIKE '%%%" PRId64 "%%'",
             live_now_ns());
}

bool live_innodb_refresh(struct live_link *link) {
    enum { PAUSE_MS = 105, GROWTH_MS = 30 }; /* equal pauses could stay in step with a slow monitor */
    if (!live_innodb_begin(link)) {
        return true;
    }

    bool is_stale = true;
    for (int i = 0; i < LIVE_STALE_PROBES && is_stale; i++) {
        SCOPED_TEXT(probe);
        live_innodb_add_probe(&probe);
        is_stale = live_pause(PAUSE_MS + i * GROWTH_MS, link->patience) && live_run(link, probe.bytes) &&
                   live_rows(&link->answer) == 0;
    }
    (void)live_run(link, "ROLLBACK");
    return !is_stale;
}
