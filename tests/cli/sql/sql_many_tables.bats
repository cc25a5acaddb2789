#!/usr/bin/env bats
# A scenario has the same result on the first tables of the store, and behind 900 other tables and indexes.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >schema.sql <<'SQL'
CREATE TABLE doctor (id int PRIMARY KEY, name varchar(9) UNIQUE, duty int);
CREATE INDEX by_duty ON doctor (duty);
INSERT INTO doctor VALUES (1, 'ada', 1), (2, 'bob', 1), (3, 'cy', 0);
CREATE TABLE shift (id int PRIMARY KEY, n int);
INSERT INTO shift VALUES (1, 0), (2, 0), (3, 0);
SQL
}

# Prints tables with 30 indexes each, and reaches them. They stay empty.
padding() {
    local i columns
    columns=$(printf ', c%d int UNIQUE' $(seq 29))
    for i in $(seq "$1"); do
        echo "CREATE TABLE pad$i (id int PRIMARY KEY$columns); INSERT INTO pad$i (id) VALUES (1); DELETE FROM pad$i;"
    done | tr -d '\n'
    echo
}

# Writes near/app.sql and far/app.sql with the statements of the input.
write_both() {
    mkdir near far
    cat schema.sql - >rest.sql
    padding 0 | cat - rest.sql >near/app.sql
    padding 30 | cat - rest.sql >far/app.sql
}

same() {
    (cd near && "$@" >../near.txt)
    (cd far && "$@" | grep -v 'pad[0-9]' >../far.txt)
    diff near.txt far.txt
}

sessions() {
    cat <<'SQL'
T1: BEGIN; SELECT count(*) FROM doctor WHERE duty = 1;
T2: BEGIN; SELECT count(*) FROM doctor WHERE duty = 1;
T1: UPDATE doctor SET duty = 0 WHERE id = 1;
T2: UPDATE shift SET n = n + 1 WHERE id = 1;
T2: UPDATE doctor SET duty = 0 WHERE id = 2;
T1: UPDATE shift SET n = n + 1 WHERE id = 2; COMMIT;
T2: COMMIT;
SQL
}

@test "a play has the same waits, locks and errors" {
    sessions | write_both
    for algorithm in postgres mysql mariadb sqlserver; do
        same "$ccsim" play app.sql -a $algorithm --level serializable --locks
    done
    for algorithm in oracle sqlite 2pl mgl occ tictoc maat si ssi ssn; do
        same "$ccsim" play app.sql -a $algorithm --locks
    done
}

@test "an escalated lock blocks a writer" {
    printf '%s\n' 'T1: BEGIN; UPDATE shift SET n = 1 WHERE id < 3;' 'T2: UPDATE doctor SET duty = 2 WHERE id = 1;' \
        'T2: UPDATE shift SET n = 1 WHERE id = 3;' 'T1: COMMIT;' | write_both
    same "$ccsim" play app.sql -a sqlserver -s escalation=2 --locks
    grep -q waits far.txt
}

@test "explore finds the same orders" {
    sessions | write_both
    for algorithm in postgres mysql; do
        same "$ccsim" explore app.sql -a $algorithm -q -j1 --switch=statements
    done
}

counts() {
    "$ccsim" run app.sql -q --no-plot -j1 -o out --set system.terminals=4 --set experiment.duration=50ms \
        --set experiment.warmup=0 --set experiment.replications=1 --set "algorithm=$1" >/dev/null
    mlr --icsv --opprint cut -r -f '^(algorithm|commits|aborts.*|anomalies|audit|wait.*)$' out/runs.csv
}

@test "a timed run has the same counts" {
    write_both <<'SQL'
-- transaction swap
\set a random(1, 3)
\set b random(1, 3)
BEGIN;
SELECT count(*) FROM doctor WHERE duty = 1;
UPDATE doctor SET duty = 1 - duty WHERE id = :a;
UPDATE shift SET n = n + 1 WHERE id = :b;
COMMIT;
SQL
    same counts 'postgres postgres-ser mysql mariadb sqlserver mgl occ ssi'
}

@test "more than 1,024 tables and indexes are refused" {
    padding 36 | cat - schema.sql <(sessions) >app.sql
    run "$ccsim" play app.sql
    [ "$status" -eq 2 ]
    [[ "$output" == *"reach more than 1024 tables and indexes"* ]]
}
