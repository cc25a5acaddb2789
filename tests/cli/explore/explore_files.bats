#!/usr/bin/env bats
# `explore` with several files, its saved cures, and its notes on what it cannot see.

bats_require_minimum_version 1.5.0

load ../common

setup() {
    PATH=$build:$PATH
    export COLUMNS=300
    cd "$BATS_TEST_TMPDIR" || return 1
    printf 'CREATE TABLE t (n int, id int PRIMARY KEY);\nINSERT INTO t VALUES (0, 1), (0, 2);' >schema.sql
    printf '%s\n' 'SELECT n FROM t WHERE id = 2 \gset' 'UPDATE t SET n = :n + 1 WHERE id = 2;' >add.sql
}

note_of() { printf '%s\n' "$@" >app.sql && ccsim explore schema.sql app.sql --json | jq -r .note; }

@test "a script is a transaction type, and the reason names its row" {
    run -0 ccsim explore schema.sql add.sql
    [[ $output == *'an update is lost'*'n = 2, not 1, in the row id = 2 of t'*'add.sql begins at line 4'* ]]
}

@test "a mistake has the line of its own file" {
    printf '%s\n' 'T1: SELECT n FROM t;' 'T2: SELECT m FROM t;' >app.sql
    run -2 ccsim explore schema.sql app.sql
    [[ $output == app.sql:2:* ]]
    run -2 ccsim explore schema.sql app.sql --on sqlite
    [[ $output == app.sql:2:* ]]
    run -2 ccsim explore doctors.sql migration.sql
    [[ $output == *'Give the set-up first'* ]]
}

@test "each saved cure is safe, and an edited one is kept" {
    ccsim explore schema.sql add.sql --fix --save out --json | jq -r '.saved_cures[] + " --require safe"' >commands
    bash -e commands
    ccsim explore schema.sql add.sql --fix --save out | grep 'ccsim explore out/add-1-cured.sql'
    echo '-- mine' >>out/add-1-cured.sql
    run -2 ccsim explore schema.sql add.sql --fix --save out
}

@test "two writes without BEGIN get a note, unless the file has an invariant" {
    local writes='UPDATE t SET n = 1 WHERE id = 1; UPDATE t SET n = 1 WHERE id = 2;'
    [[ $(note_of "$writes") == *'only an invariant'* ]]
    [[ $(note_of "$writes" '-- invariant: SELECT count(*) = 2 FROM t') != *invariant* ]]
    [[ $(note_of "BEGIN; $writes COMMIT;") == null ]]
}

@test "a hidden decision, an untested row count and a timeout get a note" {
    [[ $(note_of 'SELECT n FROM t WHERE id = 1;' 'UPDATE t SET n = n - 1 WHERE id = 1;') == *'acts on the result'* ]]
    [[ $(note_of 'SELECT n FROM t WHERE id = 1 \gset' 'UPDATE t SET n = :n + 1 WHERE id = 1 AND n = :n;') == *'row count'* ]]
    [[ $(note_of "SET lock_timeout = '2s'; BEGIN; UPDATE t SET n = 1; COMMIT;") == *'outlast a timeout'* ]]
}

@test "the bounds say that a copied session needs an invariant" {
    { echo '-- session ann' && cat add.sql && printf '%s\n' '-- session ben' 'SELECT 1;'; } >app.sql
    ccsim explore schema.sql app.sql | grep 'With a copy, only an invariant'
}
