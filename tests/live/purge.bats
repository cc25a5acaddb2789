#!/usr/bin/env bats
# The connection that samples the lock waits keeps a transaction open. A snapshot in it would stop InnoDB's purge.

load common

setup_file() { start_server mariadb; }

has_waiter() { [ "$(sql "SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_current_waits'" | cut -f 2)" -gt 0 ]; }

@test "a measurement holds no snapshot, and still finds the waits" {
    counter app.sql 'BEGIN; UPDATE counter SET n = 0; SELECT sleep(0.05); COMMIT;' # these statements take no snapshot
    in_background "$ccsim" run app.sql "${measuring[@]}" --on "$url" -T 3s
    eventually has_waiter
    sleep 0.5
    sql 'SHOW ENGINE INNODB STATUS' | grep -oE '[0-9]+ read views open' >views
    ends_with 0

    [ "$(<views)" = '0 read views open' ]
    is_true "$(measured runs blocked_mean) > 0.3"
}
