#!/usr/bin/env bats
# A cure of `explore --fix` keeps what the program means, and its changed lines are complete.
load ../common

# sessions SETUP CODE: writes in.sql with two sessions. ME in the code becomes 1 and 2.
sessions() {
    printf '%s\n' "$1" '-- session ann' "${2//ME/1}" '-- session ben' "${2//ME/2}" >in.sql
}

# cures PRODUCT: writes the safe cures of in.sql to cures.json.
cures() {
    local level=repeatable_read
    [ "$1" != postgres ] || level=read_committed
    "$ccsim" explore in.sql -a "$1" --level "$level" --fix --json >answer.json
    jq '[.cures[] | select(.safe)]' answer.json >cures.json
    jq -r '.[] | .title, .advice' cures.json
}

first_adds() { jq -e --arg line "$1" '.[0].change | any(.added and .text == $line)' cures.json; }
never() { jq -e --arg kind "$1" 'length > 0 and all(.kinds != [$kind])' cures.json; }

riders='CREATE TABLE van (id int PRIMARY KEY);
CREATE TABLE rider (van int, who int, FOREIGN KEY (van) REFERENCES van (id));
INSERT INTO van VALUES (1), (2), (3);'
pair='CREATE TABLE t (id int PRIMARY KEY, a int, b int); INSERT INTO t VALUES (1, 0, 0);'

# count_and_insert CONDITION VALUES
count_and_insert() {
    printf '%s\n' 'BEGIN;' "SELECT count(*) AS n FROM rider WHERE $1 \\gset" '\if :n < 1' \
        "INSERT INTO rider VALUES ($2);" '\endif' 'COMMIT;'
}

@test "no cure of a generated program breaks its hidden invariant" {
    count=4
    [ -z "${CCSIM_LONG:-}" ] || count=40
    "$root/tests/explore/cures/generated.py" "$ccsim" $((1000 * (${CCSIM_SEED:-1} - 1))) "$count"
}

@test "a count and an insert lock the parent row" {
    sessions "$riders" "$(count_and_insert 'van = 1' '1, ME')"
    cures postgres
    first_adds 'SELECT id FROM van WHERE id = 1 FOR NO KEY UPDATE;'
}

@test "a count by another column takes an advisory lock, although both sessions have one parent" {
    sessions "$riders" "$(count_and_insert 'who = 7' '1, 7')"
    cures postgres
    first_adds "SELECT pg_advisory_xact_lock(hashtext(concat('rider/', 7)));"
    cures mysql
    first_adds "SELECT GET_LOCK(concat('rider/', 7), 60);"
    first_adds "SELECT RELEASE_LOCK(concat('rider/', 7));"
}

@test "a lock on a row that never changes says that all clients must read this row" {
    sessions "$riders" 'SELECT id FROM van WHERE id = 3;
SELECT count(*) AS n FROM rider \gset
INSERT INTO rider VALUES (1, :n);'
    cures postgres
    jq -e '.[0].advice | contains("the same row of van")' cures.json
}

@test "an upsert deletes no limit" {
    sessions 'CREATE TABLE rider (van int, who int PRIMARY KEY);' "SELECT van FROM rider WHERE who = ME;
$(count_and_insert 'van = 1' '1, ME')"
    cures postgres
    never upsert
}

@test "an upsert says that the second session's values are not stored" {
    sessions 'CREATE TABLE rider (van int PRIMARY KEY, who int);' "$(count_and_insert 'van = 1' '1, ME')"
    cures postgres
    jq -e '.[0] | .kinds == ["upsert"] and (.advice | contains("row count"))' cures.json
}

@test "a cure that differs only after another session is rejected" {
    # The read finds no row in the second session, which therefore stores 0 + 2. The arithmetic would store 3.
    sessions "$pair" 'SET @a = 0;
SELECT a INTO @a FROM t WHERE id = 1 AND b = 0;
UPDATE t SET a = @a + ME, b = 1 WHERE id = 1;'
    cures mysql
    never arithmetic
}

@test "arithmetic crosses no write of its column, even if the file has no row for that write" {
    sessions "$pair" 'SELECT a FROM t WHERE id = 1 \gset
UPDATE t SET a = 0 WHERE b = 9;
UPDATE t SET a = :a + 1 WHERE id = 1;'
    cures postgres
    never arithmetic
}

@test "arithmetic heeds that MySQL assigns from left to right" {
    sessions "$pair" 'SELECT a FROM t WHERE id = 1 \gset
UPDATE t SET a = :a + 1, b = :a DIV 100 WHERE id = 1;'
    cures mysql
    never arithmetic
}

@test "a lower level must not let two clients pass the same test" {
    sessions 'CREATE TABLE rider (van int, who int, KEY (van));' "$(count_and_insert 'van = ME FOR UPDATE' 'ME, 0')"
    cures mysql
    never lower-level
}

@test "a lower level names the duplicate key that two equal clients can now get" {
    sessions 'CREATE TABLE rider (van int PRIMARY KEY, who int);' "$(count_and_insert 'van = ME FOR UPDATE' 'ME, 0')"
    cures mysql
    jq -e 'any(.kinds == ["lower-level"] and (.advice | contains("duplicate key")))' cures.json
}

@test "a lower level for blind writes names the race of two equal clients" {
    sessions 'CREATE TABLE rider (van int, KEY (van));' 'BEGIN; DELETE FROM rider WHERE van = ME; INSERT INTO rider VALUES (ME); COMMIT;'
    cures mysql
    jq -e '.[0] | (.advice | contains("two clients run ann or ben")) and (.outcome | contains("one more") | not)' cures.json
}

@test "a lower level renews a snapshot that is older than the lock, and its lines set the level" {
    sessions "$riders" 'BEGIN;
SELECT id FROM van WHERE id = ME + 1;
SELECT id FROM van WHERE id = 1 FOR UPDATE;
SELECT count(*) AS n FROM rider \gset
INSERT INTO rider VALUES (1, :n);
COMMIT;'
    cures mysql
    jq -e 'any(.change[0].text == "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED;")' cures.json
}

@test "an index that answers only a part of the condition gets a wider one" {
    printf '%s\n' 'CREATE TABLE job (id int PRIMARY KEY, worker int, state int, KEY (state));' 'INSERT INTO job VALUES (1, 8, 0), (2, 0, 0);' \
        'T1: UPDATE job SET worker = 9 WHERE state = 0 AND worker = 0 LIMIT 5;' 'T2: UPDATE job SET state = 2 WHERE id = 1;' >in.sql
    cures mysql
    first_adds 'CREATE INDEX job_worker_state_idx ON job (worker, state);'
}

@test "table locks follow a cascade" {
    printf '%s\n' 'CREATE TABLE p (id int PRIMARY KEY); CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p ON DELETE CASCADE);' \
        'INSERT INTO p VALUES (1); INSERT INTO c VALUES (1, 1);' 'T1: BEGIN; DELETE FROM p WHERE id = 1; INSERT INTO p VALUES (1); COMMIT;' \
        'T2: BEGIN; DELETE FROM c WHERE id = 1; INSERT INTO c VALUES (2, 1); COMMIT;' >in.sql
    cures postgres
    jq -e '.[0].source | contains("LOCK TABLE p, c IN")' cures.json
}

@test "a changed statement is listed with all its lines" {
    sessions "$pair" $'SELECT a FROM t WHERE id = 1\n\\gset\nUPDATE t\n  SET a = :a + 1\n  WHERE id = 1\n;'
    cures postgres
    jq -e '[.[0].change[] | select(.added) | .text][:4] == ["UPDATE t", "  SET a = a + 1", "  WHERE id = 1", ";"]' cures.json
}

@test "a file whose clients give up still has a throughput" {
    "$ccsim" explore gap_deadlock.sql --level repeatable_read --fix --json >answer.json
    jq -e '.speed.throughput > 0' answer.json
}

@test "the arithmetic does not replace a read that has a further condition" {
    sessions "$pair" $'BEGIN;\nSELECT a FROM t WHERE id = 1 AND b = 0 \\gset\nUPDATE t SET a = :a + 1 WHERE id = 1;\nCOMMIT;'
    cures postgres
    never arithmetic
}

@test "a lock is named after the indexed text, and not after a flag" {
    sessions 'CREATE TABLE line (live int DEFAULT 1, cart varchar(9), item int, UNIQUE KEY (cart, item));' \
        "BEGIN;
DELETE FROM line WHERE cart = 'c' AND live = 1;
INSERT INTO line (cart, item) VALUES ('c', 1), ('c', 2);
COMMIT;"
    cures mysql
    first_adds "SELECT GET_LOCK(concat('line/', left(md5(lower(rtrim('c'))), 20)), 60);"
}

@test "a cure may add statements before one that computes with the clock" {
    sessions 'CREATE TABLE b (id int PRIMARY KEY, n numeric, at timestamptz); INSERT INTO b VALUES (1, 9, now());' \
        'SELECT n FROM b WHERE id = 1 \gset
INSERT INTO b VALUES (1, 9, now()) ON CONFLICT (id) DO UPDATE SET n = :n - 1 + extract(epoch FROM clock_timestamp() - b.at);'
    cures postgres | grep 'REPEATABLE READ'
}
