#!/usr/bin/env bats
# `ccsim play --on` on real SQLite, and what it refuses on any target. tests/live/play.bats has the servers.

bats_require_minimum_version 1.5.0

load ../common

# file NAME: writes NAME.sql, with a table before the lines of standard input.
file() {
    {
        echo "CREATE TABLE account (id integer PRIMARY KEY, owner text, balance integer);"
        echo "INSERT INTO account VALUES (1, 'ada', 100), (2, NULL, 100);"
        cat
    } >"$1.sql"
}

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    export COLUMNS=200
    file wait <<'SQL'
PRAGMA busy_timeout = 600000;
BEGIN; UPDATE account SET balance = 90 WHERE id = 1; -- T1
UPDATE account SET balance = balance + 1; -- T2
SELECT owner, balance FROM account ORDER BY id; -- T2
COMMIT; -- T1
SQL
    # The model does not know that SQLite stores any value in any column.
    file differs <<'SQL'
UPDATE account SET owner = 0.1 + 0.2 - 0.3 WHERE id = 1; -- T1
SELECT owner FROM account WHERE id = 1; -- T2
DELETE FROM account WHERE id = 2 AND 0.1 + 0.2 = 0.3; -- T2
SQL
}

has() { grep -qE -- "$1" <<<"$output" || { echo "no line $1 in: $output" && return 1; }; }
holds() { jq -e "$1" <<<"$output" >/dev/null || { echo "not $1 in: $output" && return 1; }; }

@test "the table shows a wait, a step that is put off, and the final rows" {
    run -0 "$ccsim" play wait.sql --on sqlite
    [[ ${lines[0]} == "measured on SQLite 3."* ]]
    diff - <(tail -n +2 <<<"$output") <<'TEXT'

step      statement                                       result
   1  T1  BEGIN                                           ok
   2  T1  UPDATE account SET balance = 90 WHERE id = 1    1 row
   3  T2  UPDATE account SET balance = balance + 1        waits for a lock
   4  T2  SELECT owner, balance FROM account ORDER BY id  put off
   5  T1  COMMIT                                          ok
      T2  step 3 resumes                                  2 rows
      T2  step 4 runs                                     2 rows
        row: owner = 'ada', balance = 91
        row: owner = NULL, balance = 101

final rows:    account (id, owner, balance): (1, 'ada', 91) (2, NULL, 101)
prediction:    0 differences
TEXT
    run -0 "$ccsim" play wait.sql --on sqlite --events
    has "T2 still waits, so step 4 is put off"
}

@test "--json has the model's fields, and no verdict" {
    run -0 "$ccsim" play wait.sql --on sqlite --json
    holds '(.server | startswith("SQLite")) and .differences == [] and .serializable == null'
    outcome='[.final, (.steps[] | del(.plan)), (.events[] | [.kind, .step])]'
    [ "$(jq -c "$outcome" <<<"$output")" = "$("$ccsim" play wait.sql -a sqlite --json | jq -c "$outcome")" ]
}

@test "a difference is marked below its step, and gives exit code 1" {
    run -1 "$ccsim" play differs.sql --on sqlite
    grep -A1 'DELETE FROM.*0 rows' <<<"$output" | grep -x '     !  predicted: 1 row'
    has '!  predicted: account has 1 row'
    [ "${lines[-1]}" = "prediction:    3 differences" ]
    run -1 "$ccsim" play wait.sql differs.sql --on sqlite --json
    [ "$(jq -c '[.differences[].step]' <<<"$output")" = $'[]\n[1,2,null]' ]
    jq -nr --arg heading 'play FILE.sql' --rawfile page "$root/docs/lookup/json.md" -f "$BATS_TEST_DIRNAME/../json_shape.jq" <<<"$output" |
        diff /dev/null -
}

@test "a file that the model refuses is still played" {
    file trigger <<'SQL'
CREATE TRIGGER fee AFTER UPDATE OF owner ON account BEGIN UPDATE account SET balance = balance - 1 WHERE id = new.id; END;
UPDATE account SET owner = 'bob' WHERE id = 2; -- T1
INSERT INTO account VALUES (1, 'twin', 0); -- T2
SQL
    run -0 "$ccsim" play trigger.sql --on sqlite
    [[ ${lines[1]} == "no prediction: trigger.sql:4:"* ]]
    has 'SQLITE_CONSTRAINT_PRIMARYKEY'
    [ "${lines[-1]}" = "final rows:    account (id, owner, balance): (1, 'ada', 100) (2, 'bob', 99)" ]
    run -0 "$ccsim" play trigger.sql --on sqlite --json
    holds '.differences == null and (.note | startswith("trigger.sql:4:"))'
}

@test "an invariant is tested after each commit, unless a lock blocks its query" {
    file invariant <<'SQL'
-- invariant no money is lost: SELECT sum(balance) = 200 FROM account
UPDATE account SET balance = 90 WHERE id = 1; -- T1
UPDATE account SET balance = 110 WHERE id = 2; -- T1
BEGIN EXCLUSIVE; -- T1
PRAGMA foreign_keys = ON; -- T2
COMMIT; -- T1
SQL
    run -0 "$ccsim" play invariant.sql --on sqlite
    has '"no money is lost" is broken \(step 1\)'
}

@test "a timeout fires at the end, and an open transaction is rolled back" {
    file timeout <<'SQL'
BEGIN; DELETE FROM account; -- T1
PRAGMA busy_timeout = 1500; -- T2
DELETE FROM account WHERE id = 1; -- T2
SQL
    run -0 "$ccsim" play timeout.sql --on sqlite
    has 'ERROR SQLITE_BUSY'
    has '^unfinished: +T1 has not committed$'
    has "^final rows: .*'ada'"
}

@test "variables, branches, sleeps and \\retry work as in the model" {
    file client <<'SQL'
-- session T1
\set pick random(1, 2)
\sleep 10 ms
BEGIN;
SELECT balance AS seen FROM account WHERE id = :pick \gset
UPDATE account SET balance = 0 WHERE id = :pick;
UPDATE account SET balance = 1 WHERE balance = :seen + 1;
\if :ROW_COUNT = 0
\retry
\endif
COMMIT;
SQL
    outcome='[.final, (.steps[] | [.outcome, .count, .rows])]'
    run -0 "$ccsim" play client.sql --on sqlite --json
    holds '.steps[-1].outcome == "skipped" and [.final.account[][2]] == [100, 100]'
    [ "$(jq -c "$outcome" <<<"$output")" = "$("$ccsim" play client.sql -a sqlite --json | jq -c "$outcome")" ]
}

@test "the clock, random numbers and an unspecified order are no differences" {
    file clock <<<"UPDATE account SET owner = CURRENT_TIMESTAMP; -- T1"
    file chance <<<"UPDATE account SET balance = random(); -- T1"
    file order <<<$'CREATE INDEX by_owner ON account (owner);\nSELECT owner FROM account; -- T1'
    run -0 "$ccsim" play clock.sql chance.sql order.sql --on sqlite --json
    output=$(jq -s . <<<"$output")
    holds 'all(.differences == []) and (.[0].note | test("clock")) and (.[1].note | test("random"))'
    [ "$(jq -c '.[2].steps[0].rows' <<<"$output")" != "$("$ccsim" play order.sql -a sqlite --json | jq -c '.steps[0].rows')" ]
}

@test "the server's text cannot control the terminal" {
    file escape <<<"SELECT char(27) || '[0m' AS s; -- T1"
    run -0 "$ccsim" play escape.sql --on sqlite
    has "s = '.x1B.0m'"
}

@test "the algorithm chooses the journal" {
    file journal <<'SQL'
BEGIN; SELECT count(*) FROM account; -- T1
DELETE FROM account; -- T2
SQL
    run -0 "$ccsim" play journal.sql --on sqlite
    has 'DELETE FROM account +ERROR SQLITE_BUSY'
    run -0 "$ccsim" play journal.sql --on sqlite -a sqlite-wal
    has 'DELETE FROM account +2 rows'
}

@test "an error of the set-up has its line, and the other files are still played" {
    file wrong <<<$'INSERT INTO nowhere VALUES (1);\nBEGIN; -- T1'
    run -2 "$ccsim" play wrong.sql wait.sql --on sqlite
    has '^wrong.sql:3:1: .*no such table: nowhere'
    has '0 differences'
}

@test "what cannot work is refused before a server starts" {
    export CCSIM_POSTGRES_PREFIX=$PWD # a start would give exit code 3
    for flag in --locks --dot --sql --step --html=x.html --export=spec --isolationtester --expect --show-input --init=x=1; do
        run -2 "$ccsim" play wait.sql --on postgres "$flag"
        has "${flag%%=*} does not work with --on"
    done
    run -2 "$ccsim" play wait.sql --on postgres -a postgres-rr,postgres-ser
    has 'one algorithm'
    run -2 "$ccsim" play wait.sql --on postgres -a mysql
    has 'mysql is no model of this server'
    run -2 "$ccsim" play wait.sql --on postgres --set colour=red
    has 'colour'
    run -2 "$ccsim" play 'r1(x) c1' --on postgres
    has 'short notation'
    file paced <<<$'-- pace: T1 pauses after 1 step\nDELETE FROM account; -- T1'
    run -2 "$ccsim" play wait.sql paced.sql --on postgres
    has '^paced.sql:3:.*cannot follow a pace'
    printf 'session a\nstep one { SELECT 1; }\n' >one.spec
    run -2 "$ccsim" play one.spec --on postgres
    has 'spec'
    run -2 "$ccsim" play wait.sql --yes
    has 'needs --on'
}
