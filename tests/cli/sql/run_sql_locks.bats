#!/usr/bin/env bats
# Timed runs of SQL with session-level locks, and with scans that a LIMIT ends.

load ../common

# simulate ALGORITHM TERMINALS [FLAG...]: runs the types of the input on 500 counters.
simulate() {
    {
        echo 'CREATE TABLE c (id int PRIMARY KEY, n int CHECK (n >= 0), m int);'
        echo "INSERT INTO c VALUES $(seq 500 | sed 's/.*/(&, 0, 0)/' | paste -sd,);"
        echo '-- invariant no update is lost: SELECT sum(n) = sum(m) FROM c'
        echo '-- transaction t'
        cat
    } >app.sql
    printf '%s\n' 'defaults = none' '[experiment]' "algorithm = $1" 'certify = yes' 'warmup = 0' 'duration = 300ms' 'replications = 1' \
        '[system]' "terminals = $2" 'cpus = 8' '[cost]' 'cpu_access = 10us' 'round_trip = 1ms' >costs.ini
    "$ccsim" run costs.ini app.sql "${@:3}" -q --no-plot --fresh -j 1 -o out
}

# holds CONDITION: tests the columns of the run.
holds() {
    mlr --icsv --oxtab cut -f commits,aborts,rollbacks,audit,blocked_mean out/runs.csv
    [ "$(mlr --icsv --onidx filter "$1" 'then' count out/runs.csv)" = 1 ]
}

refuses() {
    run simulate "${@:2}"
    [ "$status" -eq 2 ]
    [[ "$output" == *"app.sql:"*"$1"* ]]
}

# The update is lost unless a lock protects it.
bump='SELECT n AS v FROM c WHERE id = 1 \gset
UPDATE c SET n = :v + 1, m = m + 1 WHERE id = 1;'
pg_lock='SELECT pg_advisory_lock(1, 2);' pg_unlock='SELECT pg_advisory_unlock(1, 2);'
my_lock="SELECT GET_LOCK('a', 10);" my_unlock="SELECT RELEASE_LOCK('a');"

# around LINE...: the lines under a lock, in both dialects, must pass the test $condition.
around() {
    printf '%s\n' "$pg_lock" "$@" "$pg_unlock" | simulate postgres 70
    holds "$condition"
    printf '%s\n' "$my_lock" "$@" "$my_unlock" | simulate mysql 70
    holds "$condition"
}

@test "a session-level lock protects several transactions, and its waits are counted" {
    condition='$audit == "ok" && $commits > 40 && $commits <= 100 && $blocked_mean > 60'
    around "$bump"
    grep -q 'the advisory lock' out/waits.csv
    around 'BEGIN;' "$bump" 'COMMIT;'
}

@test "a client releases its locks after a violated constraint and before \\retry" {
    condition='$audit == "ok" && $commits > 20'
    around "$bump" '\set d random(0, 1)' 'UPDATE c SET n = -:d WHERE id = 2;'
    around "$bump" 'SELECT n % 2 AS odd FROM c WHERE id = 1 \gset' '\if :odd = 1' '\retry' '\endif'
}

@test "a restart keeps the earlier locks, and takes the transaction's own locks once" {
    printf '%s\n' 'SELECT pg_advisory_lock_shared(1);' 'BEGIN ISOLATION LEVEL REPEATABLE READ;' \
        'SELECT pg_advisory_lock(2);' "$bump" 'COMMIT;' 'SELECT pg_advisory_unlock(2);' \
        'SELECT pg_advisory_unlock_shared(1) AS held \gset' '\if not :held' 'SELECT 1 / 0;' '\endif' |
        simulate postgres 4 --set restart.delay=2ms --set postgres.detect=wait --set "system.think_time=exp(30ms)"
    holds '$audit == "ok" && $commits > 10 && $aborts > 3'
}

@test "a client goes on without the lock after a try or a timeout" {
    printf '%s\n' 'SELECT pg_try_advisory_lock(1) AS got \gset' '\if :got' "$bump" 'SELECT pg_advisory_unlock(1);' \
        '\endif' | simulate postgres 4
    holds '$audit == "ok" && $commits > 500'
    printf '%s\n' "SELECT GET_LOCK('a', 0.01) AS got \\gset" '\if :got = 1' "$bump" '\sleep 100ms' "$my_unlock" \
        '\endif' | simulate mariadb 4
    holds '$audit == "ok" && $commits > 60 && $commits < 100'
}

@test "a lock that is never released and a deadlock of such locks are refused" {
    refuses 'ends while it holds a session-level lock' postgres 2 <<<"$pg_lock"
    refuses 'ends while it holds a session-level lock' mysql 2 <<<"$my_lock"
    printf '%s\n' '\set a random(0, 1)' 'SELECT pg_advisory_lock(:a);' 'SELECT pg_advisory_lock(1 - :a);' \
        'SELECT pg_advisory_unlock_all();' >types.sql
    refuses 'a deadlock on a session-level lock' postgres 4 --set postgres.detect=wait <types.sql
    printf '%s\n' '\set a random(0, 1)' 'SELECT GET_LOCK(:a, 9);' "$bump" 'SELECT GET_LOCK(1 - :a, 9);' \
        'SELECT RELEASE_LOCK(0), RELEASE_LOCK(1);' >types.sql
    refuses 'a deadlock on a session-level lock' mysql 4 <types.sql
}

# A scan of all rows takes 5 ms.
@test "a scan with LIMIT stops at the last row that it needs" {
    local query
    for query in 'c WHERE n = 0 LIMIT 1 FOR UPDATE' 'c LIMIT 2 OFFSET 3' 'c JOIN c d ON d.id = c.id LIMIT 2' \
        'c LIMIT :scale'; do
        simulate postgres 1 <<<"SELECT c.id FROM $query;"
        holds '$commits > 250'
    done
}

@test "a scan with LIMIT goes on behind locked rows, and meets each row once" {
    simulate postgres 8 <<'SQL'
BEGIN;
SELECT id FROM c WHERE n = 0 LIMIT 1 FOR UPDATE SKIP LOCKED \gset
UPDATE c SET n = 1, m = m + 1 WHERE id = :id;
\sleep 2ms
COMMIT;
SQL
    holds '$audit == "ok" && $commits > 200'
    simulate postgres-ser 1 --set experiment.duration=10ms <<'SQL'
SELECT count(*) AS k, sum(id) AS s FROM (SELECT id FROM c WHERE id % 100 = 0 AND
    (SELECT count(*) FROM c d WHERE d.n = c.n) > 0 LIMIT 9 OFFSET 1) x \gset
UPDATE c SET n = n + 1, m = m + (:k + :s - 1403) WHERE id = 1;
SQL
    holds '$audit == "ok" && $commits > 0'
}
