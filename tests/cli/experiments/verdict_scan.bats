#!/usr/bin/env bats
# What the simulator says about SQL that scans many rows, and about runs that are too short for a verdict.

bats_require_minimum_version 1.5.0
load ../common

# notes FILE ROWS [LINE]: a schema. look.sql scans its table, unless LINE creates an index.
notes() {
    printf '%s\n' 'CREATE TABLE note (id int PRIMARY KEY, owner int, n int);' \
        "INSERT INTO note SELECT g, g, 0 FROM generate_series(1, $2) g;" "${3-}" >"$1"
    printf '%s\n' '\set owner random(1, 50)' 'SELECT n FROM note WHERE owner = :owner;' >look.sql
}
index='CREATE INDEX by_owner ON note (owner);'
scan='look.sql:2 scans about 3000 rows of note'

simulate() { "$ccsim" run -o r --no-plot --warmup 20ms -T 100ms "$@"; }

@test "a check fails without the index, and a plain scan gets no caveat" {
    notes old.sql 3000 "$index"
    notes new.sql 3000
    run -1 simulate old.sql look.sql --against new.sql -c 2 --require 'loss < 20%'
    [[ $output == *': slower ('*'is missed: the loss is at least'* && $output != *--on* ]]
    run -0 simulate old.sql look.sql --against old.sql -c 2 --require 'loss < 20%'
    [[ $output == *'is met: there is no loss'* && $output != *scan* ]]
}

@test "a scan is the limit of each database, with idle or busy CPUs" {
    notes app.sql 3000
    sed -i '2c INSERT INTO note VALUES '"$(seq -s, -f '(%g, 0, 0)' 3000);" app.sql
    simulate app.sql look.sql -a postgres,mysql,sqlite,2pl,occ -c 2 --cpu-scan 1us --runs 1 --json >idle
    jq -e --arg scan "$scan" '.limits | length == 5 and all(.limit == "scan" and .share > 0.8 and (.sentence | contains($scan)))' idle
    simulate app.sql look.sql -c 8 --cpus 1 --runs 1 --json >busy
    jq -e --arg scan "$scan" '.limits[0] | .limit == "cpus" and (.sentence | contains($scan))' busy
}

@test "a scan counts with the rows that it reads, and with the weight of its type" {
    notes app.sql 3000 "$index"
    echo 'SELECT sum(n) FROM note WHERE owner <= 700;' >range.sql
    echo 'SELECT n FROM note ORDER BY owner LIMIT 3;' >first.sql
    run -0 simulate --cpu-scan 1us app.sql range.sql -c 2 --runs 1 --slo 'throughput > 1'
    [[ $output == *'a scan'*'range.sql:1 scans about 700 rows of note'* ]]
    run -0 simulate --cpu-scan 1us app.sql range.sql@1 first.sql@50 -c 2 --runs 1
    [[ $output == *'nothing. More clients'* ]]
    run -0 simulate --cpu-scan 1us app.sql range.sql -c 2 --runs 1 --think-time 3ms
    [[ $output == *'nothing. More clients'* ]]
    run -0 simulate --cpu-scan 1us app.sql range.sql first.sql --set weights.range=0 -c 2 --runs 1 --slo 'throughput > 1'
    [[ $output != *scan* ]]
}

# nap FILE MILLISECONDS
nap() { printf '%s\n' 'CREATE TABLE lamp (id int PRIMARY KEY);' 'INSERT INTO lamp VALUES (1);' '-- transaction look' 'BEGIN; SELECT * FROM lamp;' "\\sleep $2 ms" 'COMMIT;' >"$1"; }

@test "runs that end before their transactions decide nothing" {
    nap quick.sql 1
    nap slow.sql 500
    for versions in 'quick.sql --against slow.sql' 'slow.sql --against quick.sql'; do
        read -ra words <<<"$versions"
        run -1 simulate "${words[@]}" -c 4 --require 'loss < 20%'
        [[ $output == *': not measured (the runs were too short'*'is undecided'*'Set a longer --duration'* ]]
        "$ccsim" report r -o report.html
        grep 'not measured' report.html
        run -1 grep -E 'commits nothing|no difference shown' report.html
    done
}

@test "the queue for a connection is named if it takes longer than the waits for locks" {
    nap app.sql 10
    sed -i 's/SELECT \* FROM lamp/& FOR UPDATE/' app.sql
    "$ccsim" run app.sql -o r --no-plot -c 16 --pool 2 -T 2s | paste -sd ' ' | grep -E 'connection takes longer, 1[45][0-9] ms'
    "$ccsim" run app.sql -o r --no-plot -c 16 -T 2s | paste -sd ' ' | absent 'takes longer'
}

# rare FILE STATEMENT: one of 2,000 transactions runs the statement, and the others are quick.
rare() {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, n int);' 'INSERT INTO t VALUES (1, 0), (2, 0);' \
        '-- transaction quick weight 1999' 'SELECT n FROM t WHERE id = 2;' '-- transaction slow' "BEGIN; $2" 'COMMIT;' >"$1"
}

@test "a rare type that overloads its row meets no objective in short runs" {
    check() { "$ccsim" run app.sql --rate 2000 --pool 64 --warmup 1s -T 5s --slo 'p99 < 50ms' --require met --no-plot -o r; }
    rare app.sql 'UPDATE t SET n = n + 1 WHERE id = 1; -- cost: 3s'
    run -1 check
    [[ $output == *'is undecided'* && $output != *'keeps up with'* ]]
    rare app.sql 'UPDATE t SET n = n + 1 WHERE id = 1; -- cost: 50ms'
    run -0 check
}

@test "the work of a backlog is not blamed on aborts" {
    nap app.sql 10
    sed -i 's/^.sleep.*/SELECT id FROM lamp; -- cost: 10ms/' app.sql
    "$ccsim" run app.sql --rate 6000 --cpus 1 --runs 1 --no-plot -o r | grep 'the CPUs. They are 100% busy. Their costs are assumed'
}

@test "one note says that long transactions have used up the work" {
    notes app.sql 40000
    echo 'SELECT n FROM note WHERE id = 1;' >rare.sql
    "$ccsim" run app.sql look.sql@99 rare.sql@1 -c 1,2 --runs 1 --no-plot -o r 2>said
    [ "$(grep -c 'limit on work' said)" -eq 1 ]
    grep 'limit on work after few transactions' said
    grep 'the same at 1 more point' said
}

@test "an undecided loss gets one piece of advice" {
    printf '%s\n' 'CREATE TABLE lamp (id int PRIMARY KEY);' '-- transaction look' '\set pause random(1, 200)' 'SELECT 1;' '\sleep :pause ms' >old.sql
    sed '3i \\\set unused random(1, 9)' old.sql >new.sql
    run -1 simulate old.sql --against new.sql -c 1 -T 1s --runs 3 --require 'loss < 1%'
    [[ $output == *'is undecided: the loss may be up to'*'Set --replications 12.'* && $output != *'For +- below'* ]]
}

@test "the help explains the flags of a comparison" {
    "$ccsim" help against | grep -e '--against'
    "$ccsim" run --help | grep -e '--compare-time'
    "$ccsim" run hot_row --compare-time 3min --compare 2pl --dry-run | grep -E '^compare_time *= *(3min|180s)'
    "$ccsim" run hot_row --compare-time 90 --compare 2pl --dry-run | grep -x 'compare_time *= 90s'
    printf 'workload = bank\ncompare = 2pl\ncompare_time = 90\n' | "$ccsim" run - --dry-run | grep -x 'compare_time *= 90s'
}
