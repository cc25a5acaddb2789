#!/usr/bin/env bats
# ccsim run with a schema and pgbench scripts. The expected values of the expressions are those of pgbench 18.

load ../common

# Writes schema.sql: ten counters and a log, then the arguments as lines.
schema() {
    printf '%s\n' "CREATE TABLE c (id int PRIMARY KEY, n int DEFAULT 0, tags int[] DEFAULT '{1,2,3}');" \
        'CREATE TABLE log (k bigint, v text);' 'INSERT INTO c (id) SELECT generate_series(1, 10);' "$@" >schema.sql
}

script() { printf '%s\n' "$@" >script.sql; }

bench() {
    "$ccsim" run schema.sql script.sql --set experiment.warmup=0 --set experiment.duration=200ms \
        --set experiment.replications=1 --set system.terminals="${clients:-1}" -q --no-plot -j 1 --fresh -o out "$@"
}

cell() { awk -F, -v name="$1" 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == name) at = i } NR == 2 { print $at }' out/runs.csv; }

# The script commits, never fails, and keeps the invariants.
holds() {
    bench "$@"
    [ "$(cell audit) $(cell rollbacks)" = "ok 0" ]
    [ "$(cell commits)" -gt 0 ]
}

refused() {
    run bench "${@:2}"
    [ "$status" -eq 2 ]
    [[ "$output" == *"$1"* ]]
}

@test "expressions have pgbench's values under every product" {
    schema '-- invariant all agree: SELECT count(*) = 0 FROM log'
    while IFS=';' read -r expression value; do
        printf '%s\n' "\\set x $expression" "\\if abs(:x - $value) > 0.000000001" "INSERT INTO log VALUES (0, 'wrong');" '\endif'
    done >script.sql <<'CASES'
7 / 2;3
-7 / 2;-3
7.0 / 2;3.5
100000 * 100000;10000000000
int(5.4 + 3.8);9
int(2.5) + int(3.5);6
int(double(7) / 2 * 10);35
sqrt(2.0);1.4142135623731
exp(1.0) + ln(2.718281828459045);3.71828182845905
pow(2.0, 10) + pow(2, -2) + power(4, 0.5);1026.25
pi();3.14159265358979
hash(10, 5432);-5817877081768721676
hash_murmur2(-3, 1);7090312511092179885
hash_fnv1a(10, 5432);-7793829335365542153
1 + 2 << 3;24
1024 >> 3;128
CASES
    echo 'SELECT n FROM c WHERE id = 1;' >>script.sql
    holds
    holds --set algorithm=mysql
}

@test "permute reaches each number once, and its seed changes the order" {
    schema 'INSERT INTO log SELECT permute(g, 300), permute(g, 300, 7) FROM generate_series(0, 299) g;' \
        '-- invariant all: SELECT count(DISTINCT k) = 300 AND min(k) = 0 AND max(k) = 299 FROM log' \
        '-- invariant seeded: SELECT count(*) < 10 FROM log WHERE k = v::int'
    script '\set id 1 + permute(random_zipfian(0, 9, 1.1), 10, :default_seed + 1)' 'UPDATE c SET n = n + 1 WHERE id = :id;'
    holds
}

@test "md5 and the slice of an array" {
    schema "-- invariant short: SELECT md5('abc') = '900150983cd24fb0d6963f7d28e17f72'" \
        "-- invariant two blocks: SELECT md5(repeat('x', 56)) = '668a72d5ba17f08e62dabcafad6db14b'" \
        "-- invariant cut: SELECT tags = '{2,3}' FROM c WHERE id = 2" \
        "-- invariant quoted: SELECT ('{1, 2,\"a,b\",4}'::text[])[2:3] = '{2,\"a,b\"}'"
    script 'UPDATE c SET tags = (SELECT tags[2:7] FROM c WHERE id = 1) WHERE id = 2;'
    holds
}

@test "a given variable that the script reads and then sets lasts from one transaction to the next" {
    schema '-- invariant in turn: SELECT max(n) - min(n) <= 1 AND min(n) > 0 FROM c' \
        '-- invariant once: SELECT count(*) = 1 AND max(k) = 6 FROM log'
    script '\set id :id % 10 + 1' '\set step 1' '\set step :step * 2' '\if :first' '\set first 0' \
        "INSERT INTO log VALUES (:step, '');" '\endif' 'UPDATE c SET n = n + 1 WHERE id = :id;'
    holds --set variables.id=0 --set variables.first=1 --set variables.step=3
}

@test "variables are replaced inside quotes, and may be texts or fractions" {
    schema "-- invariant text: SELECT count(*) > 0 AND min(v) = max(v) AND max(v) = 'Auto c/4 at 12:30 ::id :none 1.5 007' FROM log" \
        '-- invariant key: SELECT sum(n) > 0 FROM c WHERE id = 4'
    script '\set id 4' "INSERT INTO log VALUES (':id', ':tag/:id at 12:30 ::id :none :skew :code');" \
        "UPDATE c SET n = n + 1 WHERE id = ':id' AND now() < now() + interval ':id seconds';"
    holds --set 'variables.tag=Auto c' --set variables.skew=1.5 --set variables.code=007
}

@test "the comments of a script name no type and no session" {
    schema '-- invariant drawn anew: SELECT min(n) > 0 FROM c'
    script '-- Client 1' '\set id random(1, 10)' '-- transaction start' 'BEGIN; -- T1' '-- Session 2' \
        'UPDATE c SET n = n + 1 WHERE id = :id' '\sleep 1 us' '-- Transaction end' 'END'
    holds
}

@test "aset keeps its variables if no row comes, and takes the last of several" {
    schema '-- invariant values: SELECT min(k) = 703 AND max(k) = 703 FROM log'
    script '\set id 7' 'SELECT id FROM c WHERE id > 10 \aset' 'SELECT id FROM c WHERE id < 4 ORDER BY id \aset last_' \
        "INSERT INTO log VALUES (100 * :id + :last_id, '');"
    holds
}

@test "an advisory lock prevents a lost update" {
    schema '-- invariant counted: SELECT sum(n) = (SELECT count(*) FROM log) FROM c'
    script '\set id random(1, 2)' 'BEGIN;' 'SELECT pg_advisory_xact_lock(:id);' 'SELECT n FROM c WHERE id = :id \gset' \
        'UPDATE c SET n = :n + 1 WHERE id = :id;' "INSERT INTO log VALUES (:id, '');" 'COMMIT;'
    clients=4 holds
    sed -i.old /advisory/d script.sql
    clients=4 bench
    [ "$(cell audit)" = broken ]
}

@test "what a script cannot do is refused by name" {
    schema
    while IFS='|' read -r line words; do
        script '\set t 1' "$line"
        refused "script.sql:2:"
        [[ "$output" == *"$words"* ]]
    done <<'CASES'
SELECT n FROM c:t;|:t as a part of a name
SELECT unnest(tags) FROM c;|unnest only for
\set T 2|differ only in case
SELECT 1 \; SELECT 2;|several statements in one message
\setshell x echo 1|\setshell
\setrandom x 1 5|write \set NAME random
\startpipeline|\startpipeline
SET deadlock_timeout = '10ms';|postgres.detect
VACUUM c;|VACUUM
SELECT make_date(year => 1);|named arguments
SELECT 'pg_advisory_lock', "pg_advisory_lock" (1);|ends while it holds a session-level lock
\set x 1 / 0|division by zero
UPDATE c SET n = 'one';|invalid input
UPDATE log SET k = 1;|log never has a row
CASES
}

@test "a schema without rows, a file of data and an empty script are refused" {
    echo 'CREATE TABLE c (id int PRIMARY KEY, n int);' >schema.sql
    script 'SELECT n FROM c WHERE id = 1;'
    refused "script.sql:1:15: c never has a row"
    script 'INSERT INTO c SELECT generate_series(1, 10), 0;'
    refused "script.sql looks like data"
    script '-- nothing'
    refused "script.sql:1:1: the script has no statement"
}

@test "a set-up may end with upkeep, and a script may have any name and the weight 0" {
    schema 'SELECT setseed(0.5); VACUUM ANALYZE; CHECKPOINT;' '-- invariant wide: SELECT max(k) > 1e18 AND min(v) = max(v) FROM log'
    script '\set k random(1, 9223372036854775807)' "INSERT INTO log VALUES (:k, 'used');"
    echo "INSERT INTO log VALUES (0, 'unused');" >table.txt
    holds table.txt@0
}

# Client 0 holds the row for 50 ms at a time.
@test "a lock timeout lasts for its session, or with LOCAL for its transaction" {
    waiter() {
        script '\if :client_id = 0' 'BEGIN;' 'UPDATE c SET n = 1 WHERE id = 1;' '\sleep 50 ms' 'END;' '\else' "$1" \
            'UPDATE c SET n = 2 WHERE id = 1;' "${2:-}" '\endif'
        clients=2 bench "${@:3}"
        cell aborts_timeout
    }
    schema
    [ "$(waiter "SET lock_timeout = '10ms';")" -ge 12 ]
    [ "$(waiter "BEGIN; SELECT n FROM c; SET LOCAL lock_timeout = '10ms';" 'END;')" -ge 12 ]
    [ "$(waiter "BEGIN; SET LOCAL lock_timeout = '10ms'; END;")" = 0 ]
    [ "$(waiter "SET lock_timeout = 0;" '' --set postgres.lock_timeout=10ms)" = 0 ]
    schema 'SET lock_timeout = 0;'
    [ "$(waiter '' '' --set postgres.lock_timeout=10ms)" -ge 12 ]
    schema 'SET lock_timeout = 10;'
    [ "$(waiter '')" -ge 12 ]
    refused "occ has no lock timeout" --set algorithm=occ
}

@test "each kind of line end gives the same result" {
    schema
    script "\\set id random(1, \\" '10)' 'UPDATE c SET n = n + 1 WHERE id = :id; -- cost: 30ms'
    for end in '\r' '\r\n'; do
        mkdir copy
        for file in schema.sql script.sql; do awk -v ORS="$end" 1 $file >copy/$file; done
        [ "$(cd copy && bench && cell commits)" = 6 ]
        rm -r copy
    done
}

@test "a cost and a type count however they are typed" {
    schema
    for cost in '--cost:30ms' $'--\tCost : 30ms' $'--\xc2\xa0cost:\xc2\xa030ms'; do
        script '  --transaction  a, weight 0' 'SELECT 1;' '--  transaction b' "UPDATE c SET n = 1 WHERE id = 1; $cost"
        bench --set weights.b=2
        [ "$(cell commits)" = 6 ]
    done
    script 'SELECT 1;' '-- cost: 30ms'
    refused 'script.sql:2:1: this comment is nearly a mark. Write a cost'
}

@test "a scan of a table stops at its LIMIT, unless an aggregate needs all rows" {
    schema
    while IFS='|' read -r query rows; do
        script "$query"
        bench --cpu-access 1ms --cpu-scan 0 --cpu-statement 0 --cpu-message 0 --round-trip 0
        [ "$(cell response_mean_ms)" = "$rows" ]
    done <<'CASES'
SELECT * FROM c LIMIT 2|2
SELECT * FROM c WHERE id % 4 = 0 LIMIT 2|8
SELECT sum(n) FROM c LIMIT 1|10
SELECT * FROM c ORDER BY n LIMIT 1|10
CASES
}
