#!/usr/bin/env bats
# The memory of a long set-up.

bats_require_minimum_version 1.5.0
load ../common

setup() { cd "$BATS_TEST_TMPDIR" || return 1; }

# fits COMMAND...: the command succeeds, and never has 200 MB in memory.
fits() {
    python3 -c 'import resource, subprocess, sys
subprocess.run(sys.argv[1:], check=True)
kilobytes = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss
sys.exit(f"{kilobytes} kB" if kilobytes > 195000 else 0)' "$@"
}

@test "a set-up of 50,000 single INSERTs needs less than 200 MB" {
    only_long
    [[ "$(cat "$build/flags")" != *sanitize* ]] || skip "the sanitizers need more memory"
    echo 'CREATE TABLE member (id int PRIMARY KEY, mail varchar(60) NOT NULL UNIQUE, points int NOT NULL);' >a.sql
    seq 50000 | sed "s/.*/INSERT INTO member VALUES (&, 'm&@example.org', 1);/" >>a.sql
    printf '%s\n' '-- transaction count' "SELECT id + 7 FROM member WHERE mail = 'm50000@example.org';" >>a.sql
    run -0 fits "$ccsim" play a.sql -a postgres
    [[ $output == *50007* ]]
    fits "$ccsim" run a.sql -j1 -q --no-plot -o out --set experiment.algorithm=mysql --set system.terminals=1 \
        --set experiment.warmup=0s --set experiment.duration=10ms --set experiment.replications=1
}

@test "a deferred check of the set-up runs after later statements" {
    printf '%s\n' 'CREATE TABLE p (id int PRIMARY KEY);' \
        'CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p DEFERRABLE INITIALLY DEFERRED);' 'BEGIN;' \
        'INSERT INTO c VALUES (1, 1);' 'INSERT INTO p VALUES (1);' 'COMMIT;' 'SELECT * FROM c; -- T1' >a.sql
    "$ccsim" play a.sql -a postgres
    sed -i 's/INTO p VALUES (1)/INTO p VALUES (2)/' a.sql
    run ! "$ccsim" play a.sql -a postgres
    [[ $output == *'this statement fails: 23503'* ]]
}
