#!/usr/bin/env bats
# waits.csv: the statements and rows that cause the waits, deadlocks and aborts of a run of SQL.

load ../common

short=(--set experiment.warmup=50ms --set experiment.duration=300ms --set experiment.replications=2 --no-plot
    --set 'system.terminals=2,6')
under() { "$ccsim" run app.sql "${short[@]}" --set "experiment.algorithm=$1" "${@:2}" 2>/dev/null; }

# Writes app.sql: two lines of set-up, then the arguments as lines.
app() {
    printf '%s\n' 'CREATE TABLE a (id int PRIMARY KEY, tag varchar(9), num int, n int); CREATE INDEX by_num ON a (num);' \
        "INSERT INTO a VALUES (11, 'x', 10, 0), (12, 'y', 20, 0), (13, 'z', 30, 0);" "$@" >app.sql
}
add() { echo "UPDATE a SET n = n + 1 WHERE $1;"; }

opposite() {
    app '-- transaction up' 'BEGIN;' "$(add 'id = 11')" '\sleep 1 ms' "$(add 'id = 13')" 'COMMIT;' \
        '-- transaction down' 'BEGIN;' "$(add 'id = 13')" "$(add 'id = 11')" 'COMMIT;'
}

# first KIND COLUMNS: the different values that the first entry of this kind has in the runs.
first() {
    mlr --icsv --onidx --ofs '|' filter "\$kind == \"$1\"" 'then' head -n 1 -g algorithm,system.terminals,replication \
        'then' cut -o -f "$2" out/waits.csv | sort -u
}

@test "the lists add up to the waits, the waiting time, the deadlocks and the aborts of each run" {
    opposite
    under postgres,mysql,2pl,wound-wait,occ,si,ssi,cockroachdb --set postgres.detect=wait -q -o out
    local run=algorithm,system.terminals,replication
    mlr --icsv --onidx stats1 -a sum -f count,wait_ms -g "$run,kind" out/waits.csv >sums
    mlr --icsv --onidx cut -o -f "$run,waits,blocked_mean,sim_seconds,deadlocks,aborts" out/runs.csv >runs
    awk 'function check(kind, n, ms) { if (count[$1, $2, $3, kind] != n || (time[$1, $2, $3, kind] - ms) ^ 2 > 1e-8) bad++ }
        NR == FNR { count[$1, $2, $3, $4] = $5; time[$1, $2, $3, $4] = $6; next }
        { ms = 1000 * $5 * $6; check("statement", $4, ms); check("row", $4, ms); check("table", $4, ms)
          check("deadlock", $7, 0); check("failure", $8, 0); check("abort_row", $8, 0); deadlocked += $7 > 0 }
        END { exit bad > 0 || deadlocked < 24 }' sums runs
}

@test "one hot row: its statement and its key are named" {
    app '-- transaction t' '\set k 11 + 2 * random(0, 1)' 'BEGIN;' 'SELECT n FROM a WHERE id = :k;' \
        "$(add 'id = 12')" 'COMMIT;'
    under postgres,mysql,lock-rc -o out >said
    [ "$(first statement place,statement)" = 'app.sql:7|UPDATE a SET n = n + 1 WHERE id = 12' ]
    [ "$(first row cause)" = 'the row id = 12 of a' ]
    [ "$(first table cause)" = 'the table a' ]
    grep -q 'loses the most time to contention at clients=6' said
    grep -q '%  app.sql:7  UPDATE a SET n = n + 1 WHERE id = 12$' said
    grep -q '100%  the row id = 12 of a$' said
}

@test "aborts count against their row, and a wait without a row has the name of its kind" {
    app '-- transaction t' 'BEGIN;' 'SELECT n FROM a WHERE id = 11;' "$(add 'id = 12')" 'COMMIT;'
    under occ,ssi,no-wait,postgres-ser,aria --json -o out >answer
    [ "$(first abort_row cause)" = 'the row id = 12 of a' ]
    jq -e '.limits | debug | all(.sentence | contains("the hot row (the row id = 12 of a)"))' answer
    grep -q '^aria,.*,row,.*,the next batch,' out/waits.csv
}

@test "an advisory lock is named by its key" {
    app '-- transaction t' 'BEGIN;' 'SELECT pg_advisory_xact_lock(42);' '\sleep 1 ms' 'COMMIT;'
    under postgres -q -o out
    [ "$(first row cause)" = 'the advisory lock 42' ]
    [ "$(first table cause)" = 'advisory locks' ]
}

@test "opposite transfers: the second statements deadlock" {
    opposite
    under postgres,mysql,2pl --set postgres.detect=wait --only system.terminals=2 -o out >said
    [ "$(first deadlock place,other_place,share)" = 'app.sql:7|app.sql:12|1' ]
    grep -A1 '100%  app.sql:7  ' said | grep -q 'with  app.sql:12  UPDATE a SET n = n + 1 WHERE id = 11'
}

@test "MySQL: a scan without an index waits at the first row, and an insert waits for a gap" {
    app '-- transaction t' 'BEGIN;' "$(add "tag = 'z'")" 'COMMIT;'
    under mysql -q -o out
    [ "$(first statement place,cause)" = 'app.sql:5|it scans a without an index' ]
    [ "$(first row cause)" = 'the row id = 11 of a' ]
    app '-- transaction look' 'BEGIN;' 'SELECT id FROM a WHERE num = 25 FOR UPDATE;' '\sleep 5 ms' 'COMMIT;' \
        '-- transaction insert' '\set k random(100, 1000000000)' 'BEGIN;' "INSERT INTO a VALUES (:k, 'w', 26, 0);" 'ROLLBACK;'
    under mysql --only system.terminals=2 -q -o out
    [ "$(first statement place,cause)" = 'app.sql:11|' ]
    [ "$(first row cause)" = 'the gap before num = 30, id = 13 in the index by_num on a' ]
    [ "$(first table cause)" = 'the index by_num on a' ]
}

@test "without waits, the statements that fail come first, at their lines in a script" {
    app
    printf '%s\n' 'BEGIN;' "$(add 'id = 12')" 'COMMIT;' >t.sql
    under no-wait t.sql -o out >said
    [ "$(first failure place,cause)" = 't.sql:2|nowait' ]
    grep -A3 'loses the most time' said | grep -q '^Statements that fail, by share of [0-9]* aborts:$'
    under silo t.sql -q -o out
    [ "$(first failure place,statement,cause)" = 't.sql:3|COMMIT|validation' ]
}

@test "workers, resumed runs and shards give the same bytes, and another file name gives other places" {
    opposite
    under mysql -q -j 1 -o one
    under mysql -q -j 3 --only replication=2 -o out
    under mysql -q -j 3 -o out
    cmp one/waits.csv out/waits.csv
    under mysql -q --shard 1/2 -o parts
    under mysql -q --shard 2/2 -o parts
    "$ccsim" merge parts -q --no-plot -o merged
    cmp one/waits.csv merged/waits.csv
    mv app.sql =new.sql
    "$ccsim" run =new.sql "${short[@]}" --set experiment.algorithm=mysql -q -o out
    [ "$(first deadlock place | cut -d: -f1 | sort -u)" = ./=new.sql ]
}

@test "SQL in a config is named by its line in the section, also after a merge" {
    opposite
    printf '%s\n' '; A comment.' '[experiment]' 'algorithm = mysql' '[workload]' 'name = sql' '[sql]' | cat - app.sql >app.ini
    "$ccsim" run app.ini "${short[@]}" --set cost.round_trip=1ms -q --shard 1/1 -o parts
    "$ccsim" merge parts -q --no-plot -o out
    first deadlock place,other_place | grep -qxF '[sql]:7|[sql]:12'
}

@test "keys and statements stay text in the file, the report, the terminal and a trace" {
    local key=$'<b>,"\e\\'
    printf '%s\n' 'CREATE TABLE u (name text PRIMARY KEY, n int);' "INSERT INTO u VALUES ('$key', 0);" '-- transaction t' \
        'UPDATE u SET n = n + 1' "  WHERE name = '$key';" >app.sql
    under postgres -o out >said
    local shown="name = '<b>,\"\\x1B\\'"
    [ "$(first row cause)" = "the row $shown of u" ]
    [ "$(first statement place,statement)" = "app.sql:4|UPDATE u SET n = n + 1 WHERE $shown" ]
    grep -qF "100%  the row $shown of u" said
    "$ccsim" report out --table text | grep -qF "100%  the row $shown of u"
    "$ccsim" report out
    grep -q 'the row name = .*&lt;b&gt;,.* of u</td>' out/report.html
    "$ccsim" trace app.sql --set system.terminals=3 --from 0 --for 20ms --no-plot -o traced
    [ "$(mlr --icsv --onidx filter "\$what == \"wait\"" 'then' cut -f on traced/trace.csv | sort -u)" = "the row $shown of u" ]
}

@test "the report has the lists of each algorithm once" {
    app '-- transaction t' "$(add 'id = 11')"
    for terminals in 6 2,6; do
        under postgres,mysql,2pl -o out --set "system.terminals=$terminals" >/dev/null
        "$ccsim" report out
        [ "$(grep -o '[a-z0-9]* loses the most time' out/report.html | cut -d' ' -f1 | xargs)" = 'postgres mysql 2pl' ]
    done
}

@test "a rollback names the constraint that its statement violates" {
    app 'CREATE TABLE b (id int PRIMARY KEY, a int NOT NULL, n int, CONSTRAINT small CHECK (n < 5),' \
        'CONSTRAINT owner FOREIGN KEY (a) REFERENCES a (id)); INSERT INTO b VALUES (1, 11, 0);' \
        '-- transaction big' 'BEGIN;' 'UPDATE b SET n = 9;' 'COMMIT;' '-- transaction orphan' 'UPDATE b SET a = 99;' \
        '-- transaction empty' 'UPDATE b SET a = NULL;' '-- transaction twin' 'INSERT INTO b VALUES (1, 11, 0);' \
        '-- transaction unwilling' 'BEGIN;' 'UPDATE b SET n = 1;' 'ROLLBACK;'
    under postgres -o out >said
    diff - <(mlr --icsv --onidx filter "\$kind == \"rollback\"" 'then' cut -o -f place,cause out/waits.csv | LC_ALL=C sort -u) <<'END'
app.sql:10 the constraint owner
app.sql:12 NOT NULL of a
app.sql:14 the constraint b_pkey
app.sql:7 the constraint small
END
    grep -q '%  app.sql:7 (the constraint small)  UPDATE b SET n = 9$' said
}

@test "the holder is the head of the chain of waits, also in the report" {
    app '-- transaction head' 'BEGIN;' "$(add 'id = 11')" "SELECT '<b>'; -- cost: 50ms" 'COMMIT;' \
        '-- transaction middle' 'BEGIN;' "$(add 'id = 12')" "$(add 'id = 11')" 'COMMIT;' '-- transaction tail' "$(add 'id = 12')"
    under postgres --clients.head 1 --clients.middle 1 -o out >said
    [ "$(first statement place)" = app.sql:14 ]
    [ "$(first holding place,other_place)" = 'app.sql:5|app.sql:6' ]
    grep -A1 '%  app.sql:5  UPDATE' said | grep "held during: 9.% line 6 (SELECT '<b>')"
    "$ccsim" report out
    grep 'app.sql:5 .*held during: 9.% line 6 (SELECT .*&lt;b&gt;' out/report.html
}

@test "a measurement shows the holders of its own simulation only" {
    app 'PRAGMA busy_timeout = 5000;' '-- transaction t' 'BEGIN;' "$(add 'id = 11')" '\sleep 5 ms' 'COMMIT;'
    local load=(-c 3 --warmup 0 -T 300ms --runs 1 --no-plot)
    "$ccsim" run app.sql --on sqlite "${load[@]}" -o out >said
    grep -A1 '^Statements that took the locks in the simulation' said | grep app.sql:6
    mv out moved
    "$ccsim" report moved/measured
    grep 'took the locks in the simulation' moved/measured/report.html
    "$ccsim" run app.sql -a "$(sed -n '2s/,.*//p' moved/summary.csv)" "${load[@]}" --round-trip 3ms -q -o other
    mv moved/measured other
    "$ccsim" report other/measured --table text >said
    absent 'took the locks' said
}

@test "the waiters in a crowd know the statement that holds their row" {
    app '-- transaction add' 'BEGIN;' "$(add 'id = 11')" '\sleep 3 ms' 'COMMIT;'
    "$ccsim" run app.sql -a postgres -c 300 -T 2 --runs 1 --no-plot -q -o out
    mlr --icsv --onidx filter '$kind == "holder"' 'then' fraction -f wait_ms out/waits.csv |
        awk '/UPDATE a/ { share += $NF } END { exit share < 0.98 }'
}

@test "crossing updates keep their deadlocks in a crowd" {
    app 'INSERT INTO a (id, n) SELECT g, 0 FROM generate_series(100, 199) g;' \
        '-- transaction up weight 20' '\set k random(100, 199)' 'BEGIN;' "$(add 'id = 11')" "$(add 'id = :k')" 'COMMIT;' \
        '-- transaction down' '\set k random(100, 199)' 'BEGIN;' "$(add 'id = :k')" "$(add 'id = 11')" 'COMMIT;'
    deadlocks() {
        "$ccsim" run app.sql -a postgres -c 150 -T 30 --warmup 0 --runs 4 --set 'postgres.detect=after(100ms)' \
            --set "cost.cpu_wake=$1" --no-plot -q -o "$1" >/dev/null
        mlr --icsv --onidx stats1 -a sum -f deadlocks "$1/runs.csv"
    }
    sampled=$(deadlocks 0)
    all=$(deadlocks 1ns) # with this cost, every waiter is woken
    echo "$sampled and $all deadlocks"
    ((all > 1000 && sampled > all * 80 / 100 && sampled < all * 120 / 100))
}
