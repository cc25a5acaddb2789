#!/usr/bin/env bats
# `ccsim explore` when a formula or a SELECT INTO gives no value.
load ../common
bats_require_minimum_version 1.5.0

# cures LINE...: writes the kinds of the safe cures for two sessions with this code.
cures() {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, a int, b int); INSERT INTO t VALUES (1, 0, 0);' \
        '-- session ann' "$@" '-- session ben' "$@" >in.sql
    "$ccsim" explore in.sql -a mysql --level repeatable_read --fix --json | jq -r '.cures[] | select(.safe) | .kinds[]' >kinds
    [ -s kinds ]
}

@test "a note says that final states are missing" {
    printf '%s\n' 'T1 | T2' 'read(A) |' 'A := (A + 1) / 2 |' 'write(A) |' '| read(A)' '| A := A + 1' '| write(A)' >in.txt
    "$ccsim" explore in.txt -a none --json | jq -e '.note | contains("final states omit")'
    sed -i 's|/ 2|* 2|' in.txt
    "$ccsim" explore in.txt -a none --json | jq -e '.note == null'
}

@test "arithmetic keeps the default of a SELECT INTO that can miss its row" {
    cures 'SET @id = 1;' 'SET @a = 0;' 'SELECT id, a INTO @id, @a FROM t WHERE b = 0;' 'UPDATE t SET a = @a + 1 WHERE id = @id;'
    run -1 grep arithmetic kinds
}

@test "a guard keeps that default too" {
    cures 'SET @a = 0;' 'SELECT a INTO @a FROM t WHERE id = 1 AND b = 0;' '\if @a < 1' 'UPDATE t SET a = @a + 1 WHERE id = 1;' '\endif'
    run -1 grep guard kinds
}

@test "arithmetic stays if the UPDATE misses the row as well" {
    cures 'SET @a = 0;' 'SELECT a INTO @a FROM t WHERE id = 1;' 'UPDATE t SET a = @a + 1 WHERE id = 1;'
    grep arithmetic kinds
    cures 'SELECT id, a INTO @id, @a FROM t WHERE b = 0;' 'UPDATE t SET a = @a + 1 WHERE id = @id;'
    grep arithmetic kinds
}
