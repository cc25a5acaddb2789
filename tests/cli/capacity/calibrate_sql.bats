#!/usr/bin/env bats
# The SQL of a calibrated config: schema, rows and variables. The reports are made up: each statement takes 0.1 ms.

load ../common
bats_require_minimum_version 1.5.0

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    export TMPDIR=$PWD
    # A line of pgbench's report for each line of the script.
    cat >report.awk <<'AWK'
{ ms = /^.sleep/ ? $2 : /^\\/ ? 0 : .1; sum += ms; sub(/ *.gset/, ""); table = table sprintf("%.3f 0 %s\n", ms, $0) }
END { printf "number of clients: %d\ntps = %f (made up)\nstatement latencies in milliseconds:\n%s", clients, clients * 1000 / sum, table }
AWK
}

# script LINE...: writes a.sql, and its report with one client.
script() {
    printf '%s\n' "$@" >a.sql
    awk -v clients=1 -f report.awk a.sql >one.txt
}

calibrate() { "$ccsim" calibrate a.sql --one one.txt "$@" >out.ini; }

# refuses MESSAGE ARGUMENT...
refuses() {
    run "$ccsim" calibrate "${@:2}"
    echo "$output"
    [ "$status" -eq 2 ]
    [[ $output == *"$1"* ]]
}

# gives CLIENTS LOW HIGH [KEY=VALUE...]: the throughput of out.ini is in this range.
gives() {
    local sets=(experiment.replications=1 experiment.duration=2s experiment.warmup=1s "system.terminals=$1" "${@:4}")
    "$ccsim" run out.ini -q --no-plot --fresh -o out "${sets[@]/#/--set=}"
    mlr --icsv --onidx cut -f throughput_tps out/runs.csv | awk -v low="$2" -v high="$3" '{ print; exit $1 < low || $1 > high }'
}

# server [ANSWER]: writes ./fake, a pgbench that runs a.sql. Its deadlock_timeout is 100 ms.
server() {
    printf '%b' "${1-}" >answer
    cat >fake <<'SH'
#!/bin/bash
echo "$*" >>calls
[[ $* =~ --client=([0-9]+).*--file=([^@]*) ]]
if [[ $* != *--transactions=1* ]]; then
    awk -v clients="${BASH_REMATCH[1]}" -f report.awk "${BASH_REMATCH[2]}"
elif grep -q RAISE "${BASH_REMATCH[2]}"; then
    [ ! -s answer ] || echo "INFO:  <ccsim>$(cat answer)"$'\n</ccsim>' >&2
else
    echo "debug(script=0,command=2): int $(grep -c deadlock_timeout "${BASH_REMATCH[2]}")00" >&2
fi
SH
    chmod +x fake
}

thousand='1000\tpublic\tt\tt\n\nCREATE TABLE t (id integer, n integer DEFAULT 0, tags integer[], PRIMARY KEY (id));\n'

@test "LIMIT applies after an aggregate" {
    script 'SELECT sum(n) FROM t LIMIT 1;' '\sleep 5 ms'
    refuses '--rows t=NUMBER' a.sql --one one.txt
    calibrate --rows t=20
    gives 1 60 70 cost.cpu_access=500us # 20 rows take 10 ms
}

@test "what only ccsim's own client knows is refused" {
    script 'DELETE FROM t WHERE id = 1;' '\if :ROW_COUNT = 0' '\endif'
    refuses 'a.sql:2:1: calibrate uses pgbench, which has no \retry and no :ROW_COUNT' a.sql --one one.txt
    script 'DELETE FROM t WHERE id = 1;' '\if true' '\retry' '\endif'
    refuses 'a.sql:3:1: calibrate uses pgbench' a.sql --one one.txt
}

@test "without a schema, a column can store the result of a JSON constructor" {
    script "INSERT INTO t (body) VALUES (jsonb_build_object('n', 1));" '\sleep 5 ms'
    calibrate
    gives 1 190 200
}

@test "an array slice is no variable" {
    script 'SELECT tags[1:2] FROM t WHERE id = 1;' '\sleep 5 ms'
    calibrate
    server "$thousand"
    "$ccsim" calibrate a.sql -- ./fake >out.ini
    grep -F 'generate_series(1, 1000)' out.ini
    gives 1 190 200
}

@test "a variable keeps its value between transactions" {
    script '\set id :id % 1000 + 1' 'BEGIN;' 'UPDATE t SET n = n + 1 WHERE id = :id;' '\sleep 10 ms' 'END;'
    calibrate -D id=0
    gives 8 700 780 # on one row, 8 clients would get 97
}

@test "variables may be fractions and texts" {
    script '\set id random_zipfian(1, 1000, :skew)' 'BEGIN;' "UPDATE t SET n = n + 1, tag = :tag WHERE id = :id;" '\sleep 10 ms' 'END;'
    calibrate -D skew=1.2 -D "tag=it's" -D unused=1
    gives 16 380 480 # the first key has 23% of the draws
    gives 16 97 130 variables.skew=3
}

@test "the server's deadlock_timeout reaches the run" {
    script '\set a random(1, 10)' '\set b random(1, 10)' 'BEGIN;' 'UPDATE t SET n = n + 1 WHERE id = :a;' '\sleep 10 ms' \
        'UPDATE t SET n = n + 1 WHERE id = :b;' 'END;'
    server "$thousand"
    "$ccsim" calibrate a.sql -- ./fake >out.ini
    grep -F 'detect       = after(100ms)' out.ini
    gives 8 85 135 experiment.duration=20s # PostgreSQL got 98 to 104
}

@test "NOWAIT is measured only with one client" {
    script 'BEGIN;' 'SELECT n FROM t WHERE id = 501 FOR UPDATE NOWAIT;' '\sleep 1 ms' 'END;'
    server "$thousand"
    "$ccsim" calibrate a.sql -o out.ini -- ./fake 2>said
    head -n 1 said | grep 'a.sql:2: pgbench cannot run NOWAIT'
    [ "$(grep -vc client=1\  calls)" -eq 0 ]
    awk -v clients=8 -f report.awk a.sql >eight.txt
    refuses 'a.sql:2: pgbench cannot run NOWAIT' a.sql --one one.txt --test eight.txt
    sed -i '1i pgbench: error: client 3 script 0 aborted in command 1 query 0: ERROR:  could not obtain lock' eight.txt
    refuses 'eight.txt:1: pgbench aborted' a.sql --one one.txt --test eight.txt
}

@test "the weights of a report must be those of the arguments" {
    script 'UPDATE t SET n = n + 1 WHERE id = 1;' '\sleep 5 ms'
    printf '%s\n' 'number of clients: 16' 'tps = 3000 (made up)' ' - weight: 9 (targets 90.0%)' ' - weight: 1 (targets 10.0%)' >many.txt
    reports=(--one one.txt --one one.txt --test many.txt)
    refuses 'many.txt:4: this run weighs a.sql and a.sql as 9 to 1, but the arguments as 1 to 1' a.sql a.sql "${reports[@]}"
    "$ccsim" calibrate a.sql@18 a.sql@2 "${reports[@]}" | grep -x -- '-- transaction a_2, weight 2'
}

@test "a large table is folded, and the sizes follow the scale" {
    script '\set a random(1, 1000000 * :scale)' '\set b random(1, :scale)' 'BEGIN;' 'SELECT n FROM big WHERE id = :a \gset' \
        'UPDATE small SET n = 1 WHERE id = :b RETURNING n \gset' '\sleep 100 ms' 'END;'
    calibrate -D scale=500
    gives 4 38 41 variables.rows_most=10 variables.scale=1000
    gives 4 9 11 variables.rows_most=10 variables.scale=1
    script '\set a random(1, 20000000)' 'SELECT n FROM big WHERE id = :a + 1;'
    refuses '10 million rows' a.sql --one one.txt
}

@test "each statement finds its row in an assumed schema" {
    script '\set w random(0, 3)' '\set d random(5, 9)' 'BEGIN;' \
        'UPDATE stock SET n = n - 1 WHERE w = :w AND d = :d AND n > 0 AND NOT gone RETURNING n \gset' \
        "SELECT v FROM \"User\" WHERE k = 'user' || :d AND at < now() AND owner IS NULL \\gset" \
        'INSERT INTO log VALUES (:w, now());' 'INSERT INTO tally (d, n) VALUES (:d, 1) ON CONFLICT (d) DO UPDATE SET n = tally.n + 1;' \
        '\sleep 10 ms' 'END;'
    calibrate 2>said
    grep 'schema is assumed' said
    grep -F 'PRIMARY KEY (w, d)' out.ini
    gives 64 440 500 # the five rows of tally are the limit
}

@test "a file gives the schema, and its foreign keys take locks" {
    printf '%s\r\n' 'CREATE TABLE c (id serial PRIMARY KEY, p int NOT NULL, note text NOT NULL);' \
        'CREATE TABLE p (id int PRIMARY KEY, n int CHECK (n >= 0));' 'ALTER TABLE c ADD FOREIGN KEY (p) REFERENCES p' >schema.sql
    script '\set id random(1, 50)' 'BEGIN;' 'UPDATE c SET p = 7 WHERE id = :id RETURNING p \gset' '\sleep 10 ms' 'END;'
    calibrate --schema schema.sql
    printf '%s\n' '-- transaction lock' 'BEGIN;' 'SELECT n FROM p WHERE id = 7 FOR UPDATE;' '\sleep 10 s' 'END;' >>out.ini
    gives 4 300 390 weights.lock=0
    gives 4 0 0
    echo '; INSERT INTO c VALUES (1, NULL, NULL);' >>schema.sql
    refuses 'schema.sql:4: this statement fails' a.sql --one one.txt --schema schema.sql
    script 'SELECT 1 FROM absent;'
    refuses 'a.sql:1: schema.sql has no table absent' a.sql --one one.txt --schema schema.sql
}

@test "a refusal names the script's line, and comes before the measurement" {
    server "$thousand"
    script 'BEGIN;' "SET LOCAL search_mode = 'x';" 'SELECT n FROM t WHERE id = 1;' 'END;'
    refuses 'a.sql:2: ' a.sql -- ./fake
    script '\set id 1' 'SELECT n FROM t' 'WHERE absent = :id;'
    refuses 'a.sql:3: ' a.sql -- ./fake
    script 'SELECT n FROM t \; SELECT 1;'
    refuses 'a.sql:1:17: calibrate needs the latency' a.sql -- ./fake
    [ "$(grep -c -- --time calls)" -eq 0 ]
}

@test "a write that misses the generated rows is named" {
    script '\set k random(1, 10)' 'BEGIN;' 'UPDATE t SET n = n + 1 WHERE id = :k;' 'UPDATE t SET n = 0 WHERE id = :k AND n * n < 0;' \
        'DELETE FROM t WHERE id = :k AND n % 5 = 4;' '\sleep 5 ms' 'COMMIT;'
    calibrate --rows t=10 2>said
    [ "$(grep -o '^a.sql:[0-9]*: this statement changes no row' said | cut -d: -f2)" = 4 ]
    grep '^; a.sql:4: ' out.ini
    grep -x 'y = response_p95_ms' out.ini
}

@test "only a failed statement blames the generated rows" {
    script 'UPDATE t SET n = 1 / (n - n) WHERE id = 1;'
    refuses 'generated rows' a.sql --one one.txt --rows t=5
    echo 'CREATE TABLE t (id int PRIMARY KEY, n int);' >schema.sql
    script 'UPDATE t SET fails = 1 WHERE id = 1;'
    run -2 calibrate --schema schema.sql --rows t=5
    [[ $output == *fails* && $output != *'generated rows'* ]]
}
