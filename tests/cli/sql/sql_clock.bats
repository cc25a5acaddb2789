#!/usr/bin/env bats
# The clock behind now(): in plays, in explore and under load.
load ../common

play() {
    cat >t.sql
    "$ccsim" play t.sql -a "$1" --json >out.json
}
is() { diff <(jq -c "$1" out.json) <(echo "$2"); }

@test "PostgreSQL's now() is the start of the transaction, and a lease runs out during a sleep" {
    play postgres <<'END'
-- now: 2026-03-01 09:00
CREATE TABLE lease (id int PRIMARY KEY, ends timestamp);
INSERT INTO lease VALUES (1, now() + interval '1 second');
T1: BEGIN;
T2: SELECT pg_sleep(2);
T1: DELETE FROM lease WHERE ends < now();
T1: SELECT date_trunc('second', now()), date_trunc('second', statement_timestamp());
T2: DELETE FROM lease WHERE ends < now();
END
    is '[.steps[2, 4].count]' '[0,1]'
    is '.steps[3].rows' '[["2026-03-01 09:00:00","2026-03-01 09:00:02"]]'
}

@test "MySQL's now() is the start of the statement, in whole seconds" {
    play mysql <<'END'
-- now: 2026-03-01 09:00
CREATE TABLE t (id int PRIMARY KEY);
T1: BEGIN;
T1: DO sleep(1.7);
T1: SELECT now(), current_timestamp(1);
END
    is '.steps[2].rows' '[["2026-03-01 09:00:01","2026-03-01 09:00:01.7"]]'
}

@test "a statement that waits keeps its own time" {
    play postgres <<'END'
CREATE TABLE job (id int PRIMARY KEY, due timestamp);
INSERT INTO job VALUES (1, '2020-01-01');
T1: BEGIN; UPDATE job SET due = now() + interval '1 second';
T2: DELETE FROM job WHERE due < now();
T1: SELECT pg_sleep(2); COMMIT;
END
    is '.steps[2].count' 0
}

@test "a note gives the start of the clock if the file has later times" {
    printf '%s\n' 'CREATE TABLE job (due date PRIMARY KEY);' "INSERT INTO job VALUES ('2031-01-01');" \
        'T1: SELECT * FROM job WHERE due < now();' 'T2: SELECT 1;' >t.sql
    "$ccsim" play t.sql | grep 'in step 1, now() is about 2026-12-01 12:00'
    sed -i 's/now()/now ()/' t.sql
    "$ccsim" play t.sql | grep -F 'now() is'
    sed -i '1i -- now: 2030-01-01\n-- Now: this is prose' t.sql
    "$ccsim" play t.sql | absent 'now() is'
    sed -i 's/2030-01-01/2030-13-01/' t.sql
    run "$ccsim" play t.sql
    [ "$status" -eq 2 ]
    [[ $output == *"t.sql:1:"*"start of the clock"* ]]
}

@test "explore finds no anomaly in times that depend on the order" {
    cat >t.sql <<'END'
CREATE TABLE t (id int PRIMARY KEY, v int, at timestamp);
INSERT INTO t VALUES (1, 0, NULL), (2, 0, NULL);
T1: BEGIN; SELECT v FROM t WHERE id = 2; UPDATE t SET at = now() WHERE id = 1; COMMIT;
T2: BEGIN; SELECT v FROM t WHERE id = 1; UPDATE t SET at = now() WHERE id = 2; COMMIT;
END
    "$ccsim" explore t.sql --level rc --require safe
}

@test "under load, each transaction has its own time" {
    cat >t.sql <<'END'
CREATE TABLE log (at timestamp PRIMARY KEY);
INSERT INTO log VALUES (now());
-- invariant time passes: SELECT max(at) - min(at) > interval '50 ms' FROM log
-- transaction write
INSERT INTO log VALUES (now());
END
    printf '%s\n' '[workload]' 'name = sql' 'file = t.sql' '[system]' 'terminals = 8' '[cost]' 'round_trip = 0.1ms' 'log_force = 1ms' \
        '[experiment]' 'defaults = none' 'algorithm = postgres' 'warmup = 10ms' 'duration = 100ms' >t.ini
    "$ccsim" run t.ini --out out
    absent rollback out/waits.csv
}

@test "a sleep can last longer than 2^31 microseconds" {
    play postgres <<'END'
-- now: 2026-03-01 09:00
CREATE TABLE t (id int PRIMARY KEY);
T1: \sleep 3000 s
T1: SELECT date_trunc('second', now());
END
    grep -q '2026-03-01 09:50:00' out.json
}

@test "a note names a sleep that a play shortens" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' 'T1: SELECT pg_sleep(7200);' | play postgres
    grep -q 'shortens a sleep to one hour' out.json
}
