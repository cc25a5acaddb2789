#!/usr/bin/env bats
# A monitor that begins to poll innodb_trx after ccsim has connected.

load common

setup_file() { start_server mariadb; }

# start_monitor POLLS: the monitor waits for the first sleep of a session, and then polls every 10 ms.
start_monitor() {
    in_background sql "DELIMITER //
BEGIN NOT ATOMIC
  WHILE NOT EXISTS (SELECT 1 FROM information_schema.processlist WHERE info LIKE 'SELECT sleep%') DO DO sleep(0.01); END WHILE;
  FOR i IN 1..$1 DO DO (SELECT count(*) FROM information_schema.innodb_trx), sleep(0.01); END FOR;
END//"
}

@test "play stops instead of overlooking a wait" {
    printf '%s\n' 'CREATE TABLE t (n int); INSERT INTO t VALUES (0);' 'T1: BEGIN; UPDATE t SET n = 1; SELECT sleep(0.3);' \
        'T2: SET innodb_lock_wait_timeout = 3; UPDATE t SET n = 2;' 'T1: COMMIT;' >app.sql
    run -0 "$ccsim" play app.sql --on "$url"
    [[ $output == *' 0 differences'* ]]

    start_monitor 400
    run "$ccsim" play app.sql --on "$url"
    ends_with 0
    [[ $output == *'never refreshes'* || $output == *' 0 differences'* ]] # a busy machine can delay the monitor
}

@test "run reports no wait time instead of a wrong one" {
    counter app.sql 'BEGIN; UPDATE counter SET n = 0; SELECT sleep(0.05); COMMIT;'
    run -0 measure_app --on "$url" -T 1s
    [[ $output != *innodb_trx* ]]
    is_true "$(measured runs blocked_mean) > 0.3"

    rm -r r
    start_monitor 400
    run -0 measure_app --on "$url" -T 3s
    ends_with 0
    [[ $output == *'never refreshes'* ]]
}

@test "run warns of a short freeze" {
    counter app.sql 'BEGIN; UPDATE counter SET n = 0; SELECT sleep(0.05); COMMIT;'
    start_monitor 65
    run -0 measure_app --on "$url" -T 3s
    ends_with 0
    [[ $output == *'delayed its refresh'* || $output == *'never refreshes'* ]] # a busy machine can prolong the freeze
}
