#!/usr/bin/env bats
# A slow set-up runs once, and later runs start from a copy.

load common

setup_file() { start_server postgres; }

# The watch shows when the set-up ran. The invariants test its variables, its settings and its rows.
slow_set_up() {
    cat >app.sql <<'END'
\set size 3
\set unused 0
SET work_mem = '7MB';
CREATE TABLE loaded AS SELECT extract(epoch FROM now())::bigint AS at FROM generate_series(1, :size);
CREATE TABLE visit (client int PRIMARY KEY, backend int, memory text);
SELECT max(at) AS at FROM loaded \gset
SELECT pg_sleep(2);
-- transaction visit
INSERT INTO visit VALUES (:client_id, pg_backend_pid() + 0 * :unused, current_setting('work_mem')) ON CONFLICT DO NOTHING;
SELECT 1 / count(*) FROM visit WHERE backend = pg_backend_pid();
-- watch loaded: SELECT max(at) FROM loaded
-- invariant variables: SELECT count(*) = :size FROM loaded WHERE at = :at
-- invariant settings: SELECT count(*) = 0 FROM visit WHERE memory <> '7MB'
END
}

loads() { measured watches value | tr ' ' '\n' | sort -u | wc -l; }
has_databases() { [ "$(sql "SELECT count(*) FROM pg_database WHERE datname LIKE 'ccsim%'")" -eq "$1" ]; }
has_no_process() { ! pgrep -f -- "$PWD/app.sql"; }

@test "the set-up runs again only for a variable that it uses, or with --reload" {
    slow_set_up
    run -0 measure_app --on "$url" --yes --set variables.size=1,2 --set variables.unused=0,1
    [[ $output == *'Later runs start from a copy'* ]]
    [ "$(measured runs audit)" = 'ok ok ok ok' ]
    [ "$(loads)" -eq 2 ]
    has_databases 0

    measure_app --on "$url" --yes --replications 2 --reload
    [ "$(loads)" -eq 2 ]
}

@test "a large database on an existing server is copied only on request" {
    counter app.sql
    sed -i '1i CREATE UNLOGGED TABLE big WITH (fillfactor = 10) AS SELECT generate_series(1, 140000); SELECT pg_sleep(2);' app.sql
    run -0 measure_app --on "$url" --replications 2
    [[ $output == *'MB on the server'*--keep-copy* && $output != *'start from a copy'* ]]
    run -0 measure_app --on "$url" --replications 2 --keep-copy
    [[ $output == *copying*MB*'start from a copy'* ]]
}

@test "kill -9 leaves no driver, and the next start drops the template" {
    slow_set_up
    in_background "$ccsim" run "$PWD/app.sql" "${measuring[@]}" --on "$url" --yes -T 10min --series 1s --drivers 2 --replications 2
    eventually grep -q ' 1 s ' out
    has_databases 2
    kill -9 "$job"
    ends_with 137
    eventually has_no_process

    counter app.sql
    measure_app --on "$url"
    has_databases 0
}

@test "SQLite starts from a copy too" {
    cat >app.sql <<'END'
CREATE TABLE loaded AS SELECT abs(random() % 1000000000) AS mark;
CREATE TABLE visit (n int);
WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < :steps) SELECT count(*) FROM s;
-- transaction visit
\sleep 10 ms
INSERT INTO visit VALUES (1);
-- watch loaded: SELECT mark FROM loaded
-- invariant fresh rows: SELECT count(*) <= 31 FROM visit
END
    for steps in 15000000 60000000 240000000; do
        run -0 measure_app --on sqlite -c 1 --replications 3 --set variables.steps=$steps
        [ "$(loads)" -gt 1 ] || break
    done
    [ "$(loads)" -eq 1 ]
    [ "$(measured runs audit)" = 'ok ok ok' ]
}
