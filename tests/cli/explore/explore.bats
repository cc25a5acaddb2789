#!/usr/bin/env bats
# The command `explore`: its flags, its output and its exit codes.

bats_require_minimum_version 1.5.0

load ../common

setup() {
    PATH=$build:$PATH
    cd "$BATS_TEST_TMPDIR" || return 1
    cp "$configs"/sql/{doctors,opposite_transfers}.sql .
}

says() { for words in "$@"; do [[ $output == *"$words"* ]] || { echo "not said: $words" && return 1; }; done; }

# counters SESSIONS STATEMENTS: every order of these sessions has its own result, so little can be pruned.
counters() {
    echo 'CREATE TABLE t (id int PRIMARY KEY, n bigint); INSERT INTO t VALUES (1, 0);'
    for session in $(seq "$1"); do
        for _ in $(seq "$2"); do echo "T$session: UPDATE t SET n = (n * 7 + $session) % 1000000007 WHERE id = 1;"; done
    done
}

@test "the text has the levels, the findings, the simplest example and a hint" {
    run -0 ccsim explore doctors.sql
    [ "${lines[0]}" = 'Not safe: 18 of 20 orders break "a doctor is on call" (PostgreSQL at READ COMMITTED).' ]
    says 'UPDATE doctor' 'Why: ' '  2  18 of 20 orders give a result that no serial order gives' 'SERIALIZABLE      safe in all'
    [[ ${lines[-1]} == *--fix* ]]
    [ "$(COLUMNS=60 ccsim explore doctors.sql | wc -L)" -le 60 ]
}

@test "the levels are compared only if nothing names one" {
    [ "$(ccsim explore doctors.sql -a mysql -q | cut -c 1-16 | xargs -d '\n' | tr -s ' ')" = \
        'READ UNCOMMITTED READ COMMITTED REPEATABLE READ SERIALIZABLE ' ]
    safe='safe in all 20 orders; in 18 a transaction must be retried'
    [ "$(ccsim explore doctors.sql -q --level serializable)" = "SERIALIZABLE   $safe" ]
    [ "$(ccsim explore doctors.sql -q --set level=serializable)" = "SERIALIZABLE   $safe" ]
    sed 's/BEGIN/BEGIN ISOLATION LEVEL SERIALIZABLE/' doctors.sql >strict.sql
    [ "$(ccsim explore strict.sql -q)" = "postgres   $safe" ]
    [ "$(ccsim explore doctors.sql --json | jq -r .level)" = 'READ COMMITTED' ]
    [ "$(ccsim explore gap_deadlock.sql --json | jq -r '.algorithm, .level')" = $'mysql\nREPEATABLE READ' ]
}

@test "a list of algorithms gives a line for each, and the findings of the first unsafe one" {
    run -0 ccsim explore doctors.sql -a ssi,si,2pl --switch statements --set 2pl.victim=oldest
    [[ ${lines[0]} == 'ssi   safe in all 20 orders'* && ${lines[1]} == 'si    18 of 20 orders break'* ]]
    [[ ${lines[2]} == '2pl   '*deadlock* && ${lines[3]} == 'Not safe'*'(si).' ]]
    [ "$(ccsim explore doctors.sql -a ssi,si --switch statements --json | jq -c '[.algorithm, .safe]' | xargs)" = '[ssi,true] [si,false]' ]
    run -2 ccsim explore doctors.sql -a si,calvin --switch statements -q
    says 'si   18 of 20' 'doctors.sql:1:1: calvin cannot run SQL' '(under calvin)'
    run -0 ccsim explore 'r1(x) c1 w2(x) c2' -a all -q
    [[ $(ccsim explore doctors.sql -a all --level snapshot -q) == 'sqlserver   18 of 20'* ]]
}

@test "schedules, specs and standard input are explored" {
    lost='r1(x) w1(x) c1 r2(x) w2(x) c2'
    run -0 ccsim explore "$lost"
    [[ ${lines[0]} == 'Not safe: '*' of 20 orders deadlock (2pl).' ]]
    run -0 ccsim explore "$lost" -a ssi --require safe
    run -1 ccsim explore - -a none --require safe <<<"$lost"
    says 'no serial order gives'
    cat >keys.spec <<'SPEC'
setup { CREATE TABLE t (id int PRIMARY KEY); }
session a
step a1 { INSERT INTO t VALUES (1); }
session b
step b1 { INSERT INTO t VALUES (1); }
SPEC
    run -0 ccsim explore keys.spec
    says '2 of 2 orders fail with a duplicate key (23505)' 'ERROR 23505'
}

@test "a missing COMMIT is a hang" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0);' \
        'T1: BEGIN; UPDATE t SET n = 1;' 'T2: UPDATE t SET n = 2;' >open.sql
    run -1 ccsim explore open.sql --require safe
    says '1 of 2 orders leaves a session waiting forever'
}

@test "--require safe judges the default or the named level, and every algorithm of a list" {
    run -1 ccsim explore doctors.sql --require safe
    run -1 ccsim explore doctors.sql --require safe --json
    run -0 ccsim explore doctors.sql --require safe --level serializable
    run -0 ccsim explore doctors.sql --require safe -a ssi,occ --switch statements
    run -1 ccsim explore doctors.sql --require safe -a ssi,si --switch statements
}

@test "--example chooses the findings that are explained" {
    [ "$(ccsim explore doctors.sql --example all | grep -c '^The simplest example')" -eq 2 ]
    run -0 ccsim explore doctors.sql --level serializable
    [[ $output != *example* && $output != *--fix* ]]
    run -0 ccsim explore doctors.sql --level serializable --example 1
    says 'must be retried' 'ERROR 40001'
    run -2 ccsim explore doctors.sql --example 3
    says 'there is no finding 3'
}

@test "--fix prints cures instead of the example, and leaves the exit code" {
    run -1 ccsim explore opposite_transfers.sql --fix --require safe
    says 'of 20 orders deadlock' 'ORDER BY id FOR NO KEY UPDATE'
    [[ $output != *'simplest example'* ]]
    ccsim explore opposite_transfers.sql --fix --json | jq -r '.cures[0].source' >cured.sql
    ccsim explore cured.sql --require safe
    run -0 ccsim explore cured.sql --fix
    says 'nothing to fix'
    run -2 ccsim explore doctors.sql --fix -a si,ssi
    says 'one algorithm'
}

@test "two keys with different ranges share two rows" {
    for second in '1, 100' '5, 10' '5, 70'; do
        printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t SELECT g, 0 FROM generate_series(1, 100) g;' \
            '-- transaction move' '\set i random(1, 10)' "\\set j random($second)" 'BEGIN;' \
            'UPDATE t SET v = v + 1 WHERE id = :i;' 'UPDATE t SET v = v + 1 WHERE id = :j;' 'COMMIT;' >keys.sql
        run -0 ccsim explore keys.sql -q --level 'read committed' --switch statements
        says 'orders deadlock'
    done
}

@test "the bounds name a variable that only a branch sets" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' '-- transaction look' '\set coin random(0, 1)' '\if :coin = 1' \
        '\set id random(5, 9)' 'SELECT * FROM t WHERE id = :id;' '\endif' >branch.sql
    run -0 ccsim explore branch.sql --level 'read committed'
    says 'id is 5 or 9'
}

@test "a note names a session that never commits" {
    run -0 ccsim explore doctors.sql
    [[ $output != *'without COMMIT'* ]]
    grep -v COMMIT doctors.sql >open.sql
    run -0 ccsim explore open.sql
    says 'note: alice ends without COMMIT'
}

@test "a \\gset without a row is named, and so is a count beyond 64 bits" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' 'T1: SELECT id FROM t \gset' >empty.sql
    run -0 ccsim explore empty.sql -q
    says 'gset that does not get exactly one row'
    { head -1 empty.sql && for _ in $(seq 34); do echo 'T1: SELECT 1;' && echo 'T2: SELECT 1;'; done; } >long.sql
    run -0 ccsim explore long.sql -q --level 'read committed'
    says 'safe in more than 9223372036854775807 orders'
}

@test "an upsert that starts again has no phantom" {
    for action in NOTHING 'UPDATE SET n = t.n + 1'; do
        upsert="INSERT INTO t (name, n) VALUES ('x', 1) ON CONFLICT (name) DO $action RETURNING id;"
        printf '%s\n' 'CREATE TABLE t (id serial PRIMARY KEY, name text UNIQUE, n int);' "T1: $upsert" "T2: $upsert" >upsert.sql
        run -0 ccsim explore upsert.sql --level 'read committed' --require safe
    done
}

@test "a serial order draws the same random values inside a statement" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0); CREATE TABLE log (n int);' \
        '-- transaction add' 'BEGIN;' 'SELECT id FROM t WHERE id = 1;' 'UPDATE t SET v = v + 1 WHERE id = 1;' \
        'INSERT INTO log VALUES (random(1, 1000));' 'COMMIT;' >draws.sql
    run -0 ccsim explore draws.sql --level 'read committed' --require safe
}

@test "--values sets how many values a random variable takes" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' '-- transaction add' '\set id random(1, 100)' \
        'INSERT INTO t VALUES (:id);' >keys.sql
    two=$(ccsim explore keys.sql --json | jq .orders)
    [ "$(ccsim explore keys.sql --json --values 3 | jq .orders)" -gt "$two" ]
    [ "$(ccsim explore keys.sql --json --values 1 | jq '.orders == .codes["23505"]')" = true ]
}

@test "--save writes files that the printed commands play" {
    ccsim explore opposite_transfers.sql -a mysql --level rc --set lock_timeout=9s --save 'my examples' --json >answer
    command=$(jq -r '.saved[0]' answer)
    [ "$command" = "ccsim play 'my examples/opposite_transfers-1-deadlock.sql' -a mysql --level 'READ COMMITTED' --set lock_timeout=9s" ]
    run -0 bash -c "$command"
    says 'ERROR 1213'
    run -0 ccsim explore 'r1(x) w1(x) c1 r2(x) w2(x) c2' --save out -q
    run -0 bash -c "${lines[-1]}"
    says deadlock
    [[ $output != *checksum* ]]
    run -0 ccsim explore 'r1(x) c1 r2(x) c2' --save nothing
    [ ! -e nothing ]
}

@test "--save replaces its own files, but no edited or foreign one" {
    ccsim explore doctors.sql --save out -q
    ccsim explore doctors.sql --save out -q --level rr
    [ "$(ls -A out | xargs)" = 'doctors-1-broken.sql doctors-2-unserializable.sql' ]
    rm out/doctors-1-broken.sql
    sed -i '1i -- my note' out/doctors-2-unserializable.sql
    run -2 ccsim explore doctors.sql --save out -q
    says 'out/doctors-2-unserializable.sql exists'
    [ "$(ls -A out)" = doctors-2-unserializable.sql ]
    grep -q 'my note' out/*
    run -3 ccsim explore doctors.sql --save doctors.sql/out -q
    says 'cannot create the folder'
}

@test "a search that the time limit ends is never safe" {
    counters 6 6 >large.sql
    run -1 ccsim explore large.sql --time-limit 300ms --require safe -j2
    [ "$(grep -cE '^[A-Z ]+ nothing found in [0-9]+ orders?, not complete$' <<<"$output")" -eq 3 ]
    says 'raise --time-limit'
    ccsim explore large.sql --time-limit 1ms --json | jq -e '[.safe, .complete, .all_orders] == [false, false, false]'
    echo '-- invariant nothing happens: SELECT n = 0 FROM t' >>large.sql
    run -0 ccsim explore large.sql --time-limit 100ms --level rc
    [[ ${lines[0]} == *' of the first '*' "nothing happens"; not complete '* ]]
}

@test "a search ends before memory runs out" {
    (ulimit -v 40000 && ccsim --version) || skip "this build needs more address space"
    counters 6 6 >large.sql
    run -0 bash -c 'ulimit -v 40000; ccsim explore large.sql --level rc -j1 --time-limit 2min'
    says 'memory ran short' 'not complete' 'search, leave out statements'
}

@test "Ctrl-C gives the answer so far" {
    counters 6 6 >large.sql
    for workers in 1 2; do
        run -130 interrupt_when has_computed ccsim explore large.sql --level rc --time-limit 2min -j $workers
        says 'Nothing found in' 'not complete'
    done
}

@test "a complete answer does not depend on -j" {
    counters 3 3 >counters.sql
    cp "$root/tests/bench/two_sessions.sql" .
    for arguments in 'counters.sql --switch statements --json' 'two_sessions.sql --level rc --example all'; do
        # shellcheck disable=SC2086
        for workers in 1 3; do ccsim explore $arguments -j $workers >"answer$workers"; done
        cmp answer1 answer3
        run -1 grep 'not complete' answer1
    done
}

@test "a terminal shows the progress, unless --quiet is given" {
    counters 6 6 >large.sql
    script -qec 'ccsim explore large.sql --level rc --time-limit 500ms' /dev/null | grep -q ' plays, '
    [[ $(script -qec 'ccsim explore large.sql --level rc --time-limit 500ms -j1 -q' /dev/null) != *' plays, '* ]]
}

@test "bad flags are refused" {
    while IFS='|' read -r arguments message; do
        # shellcheck disable=SC2086
        run -2 ccsim explore $arguments
        says "$message"
    done <<'CASES'
|no file given
absent.sql|absent.sql
doctors.sql extra|unexpected argument
doctors.sql --switch rows|not steps or statements
doctors.sql --require ser|the only requirement
doctors.sql --time-limit soon|such as 30s
doctors.sql --time-limit 0s|above 0
doctors.sql --values 0|from 1 to 64
doctors.sql -j 0|from 1 to 1024
doctors.sql --example 1 --json|without --json
doctors.sql --level snapshot|has no level SNAPSHOT
doctors.sql -a 2pl --level rc|cannot be set
doctors.sql --set colour=red|none of the algorithms
doctors.sql --save=|name is empty
CASES
}

@test "a mistake in the input is reported once, with its place" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' 'T1: SELECT 1;' 'T2: SELEC 1;' >wrong.sql
    run -2 --separate-stderr ccsim explore wrong.sql --require safe
    [[ -z $output && $stderr == wrong.sql:3:* && $stderr != *$'\n'* ]]
    run -2 --separate-stderr ccsim explore wrong.sql --json
    jq -e '.error | startswith("wrong.sql:3:")' <<<"$output"
    sed -i 's/SELEC 1/SELECT colour FROM t/' wrong.sql
    run -2 --separate-stderr ccsim explore wrong.sql
    [[ -z $output && $stderr == wrong.sql:3:*colour* && $stderr != *$'\n'* ]]
    run -2 ccsim explore 'r1(x) w2(x c2'
    : >empty.sql
    run -2 ccsim explore empty.sql
}

@test "names from the file cannot control the terminal" {
    sed $'s/a doctor is/a \e[31m\xe9 is/' doctors.sql >odd.sql
    [[ $(ccsim explore odd.sql 2>&1) != *$'\e'* ]]
    ccsim explore odd.sql --json | jq -e .file
}

# A worker stops the program if two walks that share a state later differ in their options.
@test "workers agree on the states of a queue on one row" {
    only_long
    {
        echo 'CREATE TABLE a (id int PRIMARY KEY, v int); INSERT INTO a VALUES (1, 0);'
        for s in 1 2 3 1 2 3; do echo "UPDATE a SET v = v * 7 + $s WHERE id = 1; -- T$s"; done
    } >queue.sql
    run "$ccsim" explore queue.sql --level read_committed -j 2 --time-limit 61s -q
    [ "$status" -eq 0 ]
    [[ $output == *" 90 orders"* ]]
}

@test "a note says that a row, a session or a BEGIN may be missing" {
    note() { echo "CREATE TABLE t (id int PRIMARY KEY, n int); $1" | ccsim explore - --json | jq -r .note; }
    one='UPDATE t SET n = n + 1 WHERE id = 1;' two='UPDATE t SET n = n + 1 WHERE id = 2;'
    both=$'\n'"T1: BEGIN; $one"$'\n'"T1: $two COMMIT;"$'\n'"T2: BEGIN; $two $one COMMIT;"
    rows='INSERT INTO t VALUES (1, 0), (2, 0);'
    [ "$(note "$rows $both")" = null ]
    [[ $(note "$both") == 'the statement in line 2 changes no row'* ]]
    [[ $(note "INSERT INTO t VALUES (1, 0); $both") == 'the statement in line 3 changes no row'* ]]
    [[ $(note $'\nT1: SELECT n FROM t FOR UPDATE;\nT2: SELECT 1;') == *'line 2 finds no row'* ]]
    [ "$(note "$rows"$'\nT1: DELETE FROM t;\nT2: DELETE FROM t;')" = null ]
    [ "$(ccsim explore gap_deadlock.sql --json | jq -r .note)" = null ]
    [[ $(note "$rows ${both%T2*}") == *'only one session'* ]]
    [ "$(note "$rows"$'\n-- transaction add\n'"$one")" = null ]
    [[ $(note "$rows"$'\n'"T1: $one $two"$'\n'"T2: $two $one") == 'no session has a BEGIN'* ]]
}

@test "the name of an SQL example without .sql leads to the example" {
    run -2 ccsim explore last_seat
    says 'last_seat is a schedule. For the SQL example, write last_seat.sql'
    run -2 ccsim explore gap_deadlock
    says 'ccsim explore gap_deadlock.sql'
}

@test "a syntax error gets no advice to add a test" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' 'T1: SELECT * FROM t;' \
        'T2: INSERT INTO t VALUES (1) ON CONFLICT (id) DO NOTHING;' >upsert.sql
    run -0 "$ccsim" explore upsert.sql -a mysql
    [[ $output == *"SQL syntax"* && $output != *"add that test"* ]]
}
