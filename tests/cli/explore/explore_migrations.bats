#!/usr/bin/env bats
# `explore` on DDL that waits.

bats_require_minimum_version 1.5.0

load ../common

setup() {
    PATH=$build:$PATH
    cd "$BATS_TEST_TMPDIR" || return 1
}

alter='ALTER TABLE t ADD COLUMN m int;'

# migration SQL: a long report, a migration with this SQL, and a short read.
migration() {
    cat >app.sql <<SQL
CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0);
-- session report
BEGIN; SELECT 1 FROM t WHERE id = 2;
\sleep 600 s
COMMIT;
-- session deploy
$1
-- session visitor
SELECT n FROM t WHERE id = 1;
SQL
}

# finds ALGORITHM KINDS
finds() {
    run -0 ccsim explore app.sql -a "$1" --json
    jq -e --arg kinds "$2" '[.findings[], .queues[], .warnings[] | .kind] | join(" ") | debug == $kinds' <<<"$output"
}

@test "a queue behind waiting DDL is a warning that names the product's timeout" {
    migration "$alter"
    run -0 ccsim explore app.sql -a postgres --fix --require safe
    [[ $output == *'queue behind'*'waits for deploy'*lock_timeout* && $output != *'nothing to fix'* ]]
    finds mysql queue
    [[ $output == *lock_wait_timeout* ]]
}

@test "other DDL, a long timeout and the wrong timeout cause the queue too" {
    for sql in 'TRUNCATE t;' "BEGIN; LOCK TABLE t; $alter COMMIT;" "SET lock_timeout = '20min'; $alter"; do
        migration "$sql"
        finds postgres queue
    done
    migration "SET innodb_lock_wait_timeout = 2; $alter"
    finds mariadb queue
}

@test "a second copy of a session or a type can be the one that queues" {
    migration "$alter"
    sed -i '/visitor/,$d' app.sql
    finds postgres queue
    sed -i 's/-- session/-- transaction/' app.sql
    finds postgres queue
}

@test "DDL that gives up needs only a retry" {
    for sql in "SET lock_timeout = '2s'; $alter UPDATE t SET m = 1;" "SET statement_timeout = '2s'; $alter" \
        "BEGIN; SET LOCAL lock_timeout = '100ms'; $alter COMMIT;" "BEGIN; LOCK TABLE t NOWAIT; $alter COMMIT;"; do
        migration "$sql"
        finds postgres retry
    done
    migration "SET lock_wait_timeout = 2; $alter"
    finds mysql retry
    ccsim explore app.sql -a mysql --fix | grep 'nothing to fix'
}

@test "a table lock without DDL is no migration" {
    migration 'BEGIN; LOCK TABLE t; COMMIT;'
    finds postgres ''
    migration "SET lock_timeout = '2s'; BEGIN; LOCK TABLE t; COMMIT;"
    finds postgres error
}
