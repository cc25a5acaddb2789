#!/usr/bin/env bats
# Statements that a product rejects, DDL in sessions, and forms that are rewritten.
load ../common

# play ALGORITHM: plays standard input behind a table of two rows.
play() {
    { echo 'CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0);' && cat; } >t.sql
    "$ccsim" play t.sql -a "$1" --json >out.json
}
is() { diff <(jq -c "$1" out.json) <(echo "$2"); }
codes='[.steps[].code | values]'
waits='[.steps | to_entries[] | select(.value.resumed_after) | .key + 1]'

refused() {
    run play "$1" <<<"$2"
    [ "$status" -eq 2 ]
    [[ $output == *"t.sql:"*"$3"* ]]
}

@test "a product rejects the clauses that it lacks" {
    play sqlite <<<'T1: SELECT v FROM t FOR UPDATE;'
    is "$codes" '["SQLITE_ERROR"]'
    play mysql <<<'T1: SELECT v FROM t FOR KEY SHARE;'
    is "$codes" '["1064"]'
    play postgres <<<'T1: DELETE FROM t LIMIT 1; DELETE FROM t WHERE id IN (SELECT id FROM t LIMIT 1);'
    is "$codes" '["42601"]'
}

@test "only the server fills an identity or a generated column" {
    play postgres <<'END'
CREATE TABLE u (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n int, g int GENERATED ALWAYS AS (n * 2) STORED);
T1: INSERT INTO u VALUES (9, 1);
T1: INSERT INTO u VALUES (DEFAULT, 1, DEFAULT);
T1: INSERT INTO u (id, n) OVERRIDING SYSTEM VALUE VALUES (7, 1);
T1: UPDATE u SET id = 3;
T1: UPDATE u SET g = 3;
END
    is '[.steps[].code]' '["428C9",null,null,"428C9","428C9"]'
}

@test "PostgreSQL's SET SESSION TRANSACTION changes the open transaction" {
    play postgres <<'END'
T1: BEGIN; SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1;
T2: UPDATE t SET v = 1;
T1: UPDATE t SET v = 2;
END
    is "$codes" '["40001"]'
}

@test "InnoDB locks the rows that SET reads" {
    play mysql <<'END'
T1: BEGIN; SET @n = (SELECT v FROM t WHERE id = 1);
T2: UPDATE t SET v = 1 WHERE id = 1;
T1: COMMIT;
END
    is "$waits" '[3]'
}

@test "only a short timeout fires before the session's next statement" {
    steps='T1: BEGIN; DELETE FROM t;
T2: SET lock_timeout = X; DELETE FROM t; SELECT 1;
T1: COMMIT;'
    play postgres <<<"${steps/X/5000}"
    is "$codes" '["55P03"]'
    play postgres <<<"${steps/X/10000}"
    is "$codes" '[]'
}

@test "a new child table or index waits for a writer" {
    for ddl in 'postgres CREATE TABLE c (t int REFERENCES t)' 'postgres CREATE INDEX ON t USING gin (v)' \
        'mysql CREATE TABLE c (t int, FOREIGN KEY (t) REFERENCES t (id))'; do
        play "${ddl%% *}" <<<"T1: BEGIN; DELETE FROM t;
T2: ${ddl#* };
T1: COMMIT;"
        is "$waits" '[3]'
    done
    refused postgres 'T1: CREATE TABLE IF NOT EXISTS c (id int);
T2: CREATE TABLE IF NOT EXISTS c (id int);' 'in two sessions'
}

@test "ADD FOREIGN KEY lets readers pass, and tests the rows that it has waited for" {
    play postgres <<'END'
CREATE TABLE c (id int PRIMARY KEY, t int);
INSERT INTO c VALUES (1, 1), (2, NULL);
T1: BEGIN; DELETE FROM t WHERE id = 1;
T2: ALTER TABLE c ADD FOREIGN KEY (t) REFERENCES t;
T3: SELECT * FROM c;
T1: COMMIT;
T2: ALTER TABLE c ADD CONSTRAINT fk FOREIGN KEY (t) REFERENCES t NOT VALID;
T2: ALTER TABLE c VALIDATE CONSTRAINT fk;
T1: INSERT INTO t VALUES (1, 0);
T2: ALTER TABLE c VALIDATE CONSTRAINT fk;
END
    is "$waits" '[3]'
    is '[.steps[2, 5, 6, 8].code]' '["23503",null,"23503",null]'
}

@test "NOTIFY makes commits wait for each other" {
    cat >t.sql <<'END'
CREATE TABLE t (id serial PRIMARY KEY, v int);
INSERT INTO t (v) VALUES (0);
-- transaction add
BEGIN; INSERT INTO t (v) VALUES (1); NOTIFY more, 'x'; COMMIT;
END
    printf '%s\n' '[workload]' 'name = sql' 'file = t.sql' '[system]' 'terminals = 8' '[cost]' 'round_trip = 0.1ms' 'log_force = 1ms' \
        '[experiment]' 'defaults = none' 'algorithm = postgres' 'warmup = 10ms' 'duration = 100ms' >t.ini
    "$ccsim" run t.ini --out out
    grep 'statement.*COMMIT' out/waits.csv
}

@test "a row IN a subquery runs the subquery once, and knows NULL" {
    play postgres <<'END'
T1: BEGIN; UPDATE t SET v = NULL WHERE (id, v) IN (SELECT id, v FROM t LIMIT 1 FOR UPDATE SKIP LOCKED);
T1: SELECT (id, v) IN (SELECT id, v FROM t), (v, id) IN (SELECT id, v FROM t WHERE id = 2) FROM t ORDER BY id;
END
    is '[.steps[1].count, .steps[2].rows]' '[1,[[null,false],[true,false]]]'
}

@test "an upsert uses a column of its SELECT, and a recursion counts" {
    play mysql <<'END'
CREATE TABLE u (id int PRIMARY KEY, n int);
INSERT INTO u WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 3) SELECT i, i * 5 FROM s;
T1: INSERT INTO t SELECT id, 7 FROM u ON DUPLICATE KEY UPDATE v = v + n + u.id;
END
    is .final.t '[[1,6],[2,12],[3,7]]'
    refused mysql 'T1: WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i * 2 FROM s WHERE i < 9) SELECT i FROM s;' 'WITH RECURSIVE'
}

@test "LOCK TABLES gives each alias its own mode" {
    play mysql <<'END'
T1: LOCK TABLES t WRITE, t AS j READ;
T1: SELECT t.id FROM t JOIN t AS j USING (id);
T1: UPDATE t SET v = 1;
T1: UPDATE t AS j SET v = 2;
T1: SELECT id FROM t k;
END
    is '[.steps[].code]' '[null,null,null,"1099","1100"]'
}

@test "gset expands a star" {
    play postgres <<'END'
-- session a
SELECT * FROM t WHERE id = 2 \gset old_
SELECT :old_id + :old_v;
END
    is '.steps[1].rows' '[[2]]'
}

@test "SQLite's user_version is a read" {
    play sqlite <<'END'
PRAGMA journal_mode = wal; PRAGMA user_version = 4;
T1: BEGIN; PRAGMA user_version;
T2: DELETE FROM t;
T1: DELETE FROM t;
END
    is '[.steps[1].rows, .steps[3].code]' '[[[4]],"SQLITE_BUSY_SNAPSHOT"]'
}
