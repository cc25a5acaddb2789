#!/usr/bin/env bats
# On a temporary PostgreSQL, the sessions run as the tables' owner, and are no superusers.
# shellcheck disable=SC2016

load common

# memo [FORCE]: writes app.sql, with a table whose policy shows one shop, before the lines of standard input.
memo() {
    cat - >steps.sql
    cat - steps.sql >app.sql <<SQL
CREATE TABLE memo (id serial PRIMARY KEY, shop int, seen int DEFAULT 0);
INSERT INTO memo (shop) VALUES (1), (2), (2);
ALTER TABLE memo ENABLE ROW LEVEL SECURITY, ${1-NO FORCE} ROW LEVEL SECURITY;
CREATE POLICY own ON memo USING (shop = current_setting('app.shop', true)::int);
SQL
}

# Plays app.sql, and prints the first value or the error code of each step that has one.
answers() {
    "$ccsim" play app.sql --on postgres --json >play.json || [ $? -eq 1 ]
    jq -r '[.steps[] | .code // .rows[0][0] | values] | join(" ")' play.json
}

@test "a forced policy binds the sessions, also in a view and a routine, and after each reset of the role" {
    local count='T1: SELECT count(*) FROM memo;'
    memo FORCE <<SQL
CREATE VIEW every AS SELECT * FROM memo;
CREATE FUNCTION total() RETURNS bigint SECURITY DEFINER LANGUAGE sql AS 'SELECT count(*) FROM memo';
T1: SET app.shop = '1';
$count
T1: SELECT count(*) FROM every;
T1: SELECT total();
T1: SET ROLE pg_read_all_data;
T1: SELECT current_user;
T1: RESET ROLE;
$count
T1: SET ROLE postgres;
$count
T1: RESET SESSION AUTHORIZATION;
$count
T1: SET ROLE ccsim;
T1: SHOW is_superuser;
SQL
    [ "$(answers)" = '1 1 1 pg_read_all_data 1 1 1 42501 off' ]
}

@test "a policy that is not forced binds only other roles" {
    memo <<'SQL'
DO $$ BEGIN EXECUTE 'CREATE ROLE web'; END $$;
GRANT SELECT ON memo TO web;
T1: SET app.shop = '2';
T1: SELECT count(*) FROM memo;
T1: SET ROLE web;
T1: SELECT count(*) FROM memo;
SQL
    [ "$(answers)" = '3 2' ]
}

@test "the sessions own a table of another role, but get no policy of a role that they only may take" {
    memo FORCE <<'SQL'
DO $$ BEGIN EXECUTE 'CREATE ROLE web'; EXECUTE 'CREATE ROLE app'; END $$;
CREATE POLICY wide ON memo TO web USING (true);
GRANT SELECT ON memo TO web;
ALTER TABLE memo OWNER TO app;
T1: SELECT count(*) FROM memo;
T1: SET ROLE web;
T1: SELECT count(*) FROM memo;
SQL
    [ "$(answers)" = '0 3' ]
}

@test "the set-up is a superuser, and the sessions may use and change what it has created" {
    cat >app.sql <<'SQL'
CREATE EXTENSION pgrowlocks;
CREATE SCHEMA shop;
CREATE TABLE shop.item (id serial PRIMARY KEY, who text DEFAULT current_user);
CREATE TABLE sale (id int);
CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO sale VALUES (NEW.id); RETURN NEW; END';
CREATE TRIGGER book AFTER INSERT ON shop.item FOR EACH ROW EXECUTE FUNCTION book();
INSERT INTO shop.item DEFAULT VALUES;
CHECKPOINT;
SET temp_file_limit = '5GB';
T1: INSERT INTO shop.item DEFAULT VALUES RETURNING id;
T1: SELECT count(*) FROM shop.item WHERE who = current_user;
T1: SELECT count(*) FROM pgrowlocks('shop.item');
T1: ALTER TABLE shop.item ADD note text;
T1: CREATE TABLE more (id int);
T1: CREATE SCHEMA other;
T1: CREATE EXTENSION citext;
T1: DROP FUNCTION book CASCADE;
T1: SHOW temp_file_limit;
T1: SET deadlock_timeout = '7ms';
T1: SHOW deadlock_timeout;
T1: CHECKPOINT;
T1: SET session_replication_role = replica;
SQL
    [ "$(answers)" = '2 2 0 5GB 7ms 42501 42501' ]
}

@test "the sessions inherit the set-up's role, and the invariants see all rows in that role's schema" {
    for switch in ROLE 'SESSION AUTHORIZATION'; do
        memo FORCE <<SQL
GRANT SELECT ON memo TO pg_monitor;
DO \$\$ BEGIN EXECUTE 'CREATE ROLE web IN ROLE pg_monitor'; END \$\$;
CREATE SCHEMA AUTHORIZATION web;
SET $switch web;
CREATE TABLE mine (id int);
T1: SELECT current_user || count(*) FROM memo;
-- invariant all: SELECT count(*) = 3 FROM memo LEFT JOIN mine USING (id)
SQL
        run -0 "$ccsim" play app.sql --on postgres
        [[ $output == *web0* ]]
    done
}

@test "no policy silently hides rows from an invariant" {
    memo FORCE <<'SQL'
CREATE VIEW every AS SELECT * FROM memo;
CREATE FUNCTION total() RETURNS bigint SECURITY DEFINER LANGUAGE sql AS 'SELECT count(*) FROM memo';
T1: SELECT count(*) AS got FROM every;
-- invariant all: SELECT count(*) = 3 FROM every
SQL
    run -0 "$ccsim" play app.sql --on postgres
    [[ $output == *'got = 0'* ]]
    echo '-- invariant none: SELECT total() = 0' >>app.sql
    run -2 "$ccsim" play app.sql --on postgres
    [[ $output == *app.sql:9:*'row-level security'* ]]
}

@test "run measures the owner's sessions, also from a copy of a slow set-up, and its watches see all rows" {
    memo FORCE <<'SQL'
SELECT pg_sleep(2);
SET app.shop = '1';
-- transaction see
BEGIN;
UPDATE memo SET seen = seen + 1;
\sleep 5 ms
COMMIT;
-- watch memos: SELECT count(*) FROM memo
-- invariant own: SELECT count(*) = 3 AND bool_and((seen > 0) = (shop = 1)) FROM memo
SQL
    run -0 measure_app --on postgres --replications 2 --set postgres.detect=wait -T 500ms
    [[ $output == *'Later runs start from a copy'* ]]
    [ "$(measured runs audit)" = 'ok ok' ]
    [ "$(measured watches value | tr ' ' '\n' | sort -u)" = 3 ]
    is_true "$(measured runs blocked_mean | cut -d' ' -f2) > 0"
}

@test "explore restores the rows that a policy hides" {
    for padding in 0 20; do
        {
            for ((i = 0; i < padding; i++)); do echo 'DELETE FROM memo WHERE id = 0;'; done
            echo "SET app.shop = '2';"
            echo '-- invariant one: SELECT count(*) = 3 AND sum(seen) < 2 FROM memo'
            printf 'T%s\n' {'1: ','2: '}{'BEGIN;','UPDATE memo SET seen = 1 WHERE id = N AND (SELECT sum(seen) FROM memo) = 0;','COMMIT;'} |
                sed '/^T1/s/= N/= 2/; s/= N/= 3/'
        } | memo FORCE
        run -0 "$ccsim" explore app.sql --on postgres --switch statements
        [[ $output == *'Not safe'* ]]
    done
}
