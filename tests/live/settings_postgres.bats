#!/usr/bin/env bats
# The settings of clients on PostgreSQL, and what the output says about them.
load common

setup_file() {
    start_server postgres
    sql "CREATE ROLE clerk; CREATE ROLE member LOGIN CREATEDB IN ROLE postgres;
         CREATE ROLE limited LOGIN SUPERUSER; ALTER ROLE limited SET statement_timeout = '77s';
         CREATE ROLE hasty LOGIN SUPERUSER; ALTER ROLE hasty SET idle_session_timeout = '1500ms';
         CREATE DATABASE tuned; ALTER DATABASE tuned SET synchronous_commit = local;
         ALTER DATABASE tuned SET default_transaction_isolation = serializable"
}

# shows NAME...: a step that selects these settings, with a slash between them.
shows() { echo "T1: SELECT concat_ws('/'$(printf ", current_setting('%s')" "$@")) AS got;"; }

@test "clients get the final values, whichever statement has set them" {
    cat >app.sql <<'SQL'
SET jit_above_cost = 5; DISCARD ALL;
SELECT set_config('app.tenant', 'a\b"ü', false);
DO $$ BEGIN SET work_mem = '7MB'; END $$;
BEGIN; SET work_mem = '9MB'; ROLLBACK;
SET search_path = "a b", public; SET temp_file_limit = '5GB'; SET statement_timeout = '88s';
SET ROLE clerk;
SQL
    shows jit_above_cost app.tenant work_mem search_path temp_file_limit statement_timeout role transaction_isolation >>app.sql
    run -0 "$ccsim" play app.sql --on "$url" --level serializable
    [[ $output == *'100000/a\b"ü/7MB/"a b", public/5GB/88s/clerk/serializable'* && $output != *note:* ]]
}

@test "a hint for one statement does not undo a setting of the set-up" {
    { echo $'SET enable_bitmapscan = off;\nT1: SELECT /*+ SeqScan(t) */ 1;' && shows enable_bitmapscan enable_indexscan; } >app.sql
    run -0 "$ccsim" play app.sql --on "$url"
    [[ $output == *off/on* ]]
}

@test "a setting that only the set-up's role may make reaches the clients" {
    { echo "SET ROLE postgres; SET temp_file_limit = '5GB';" && shows temp_file_limit; } >app.sql
    run -0 "$ccsim" play app.sql --on "${url/postgres@/member@}"
    [[ $output == *5GB* ]]
}

@test "the settings of a load reach the clients only from the end of the set-up" {
    local settings='SET statement_timeout = 0; SET lock_timeout = 0; SET session_replication_role = replica;'
    local load="CREATE TABLE t (id int); SELECT set_config('app.tenant', '7', false);"
    shows statement_timeout lock_timeout session_replication_role app.tenant >step.sql
    echo "$settings $load" | cat - step.sql >app.sql
    run -0 "$ccsim" play app.sql --on "${url/postgres@/limited@}" --set lock_timeout=3s --existing-tables --yes
    [[ $output == *'replica applies only to the set-up'*77s/3s/origin/7* ]]
    echo "$load $settings" | cat - step.sql >app.sql
    run -0 "$ccsim" play app.sql --on "${url/postgres@/limited@}" --set lock_timeout=3s
    [[ $output == *0/3s/replica/7* ]]
}

@test "the model and the server agree on timeouts that the set-up switches off" {
    cat >app.sql <<'SQL'
SET lock_timeout = 0; SET statement_timeout = '800ms'; SET statement_timeout = 0;
CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1);
T1: BEGIN; DELETE FROM t WHERE id = 1;
T2: DELETE FROM t WHERE id = 1;
T1: SELECT pg_sleep(1.5);
SQL
    run -0 "$ccsim" play app.sql --on "$url" --set lock_timeout=1s
    [[ $output == *55P03*' 0 differences'* ]]
}

@test "play and explore name the level that the set-up has given to the clients" {
    printf '%s\n' "DO \$\$ BEGIN SET default_transaction_isolation = 'repeatable read'; END \$\$;" 'T1: SELECT txid_current();' \
        'T2: SELECT pg_postmaster_start_time();' >app.sql
    for command in play explore; do
        run -0 "$ccsim" "$command" app.sql --on "$url" --level serializable
        [[ $output == *'and not at SERIALIZABLE'*'on PostgreSQL '*' at REPEATABLE READ'* ]]
    done
}

@test "ccsim says which settings of the URL's database the clients lack" {
    shows synchronous_commit >app.sql
    run -0 "$ccsim" play app.sql --on "${url/shop/tuned}"
    [[ $output == *'has synchronous_commit = local'*'is SERIALIZABLE, but the clients run at READ COMMITTED'* ]]
    run -0 "$ccsim" play app.sql --on "${url/shop/tuned}" --level serializable --existing-tables --yes
    [[ $output != *note:* ]]
}

@test "the manifest has the settings of the clients in all runs" {
    counter app.sql
    sed -i '1i SET synchronous_commit = off;' app.sql
    run -0 "$ccsim" run app.sql --on "$url" -o r "${briefly[@]}" --skip-simulation --set 'algorithm=postgres-rc postgres-ser'
    [[ $output == *'the clients inherit synchronous_commit'* ]]
    grep '"synchronous_commit": "off"' r/measured/manifest.json
    grep '"transaction_isolation": "read committed, serializable"' r/measured/manifest.json
}

@test "an idle timeout closes neither a client nor the connection for the invariants" {
    counter app.sql $'\\sleep 1700 ms\n-- invariant counts: SELECT n > 0 FROM counter'
    run -0 "$ccsim" run app.sql --on "${url/postgres@/hasty@}" -o r "${briefly[@]}" --skip-simulation --set experiment.duration=2s
    [[ $output != *lost* && $output != *'does not hold'* ]]
}

@test "a note names each timeout and each setting of the database that the clients lose" {
    sql "CREATE DATABASE strict; ALTER DATABASE strict SET statement_timeout = '9s';
         CREATE USER brisk SUPERUSER; ALTER USER brisk SET lock_timeout = '2s'; ALTER USER brisk SET deadlock_timeout = '3s'"
    echo 'T1: SELECT 1;' >app.sql
    local brisk=${url/postgres@\/shop/brisk@/strict}
    run -0 "$ccsim" play app.sql --on "$brisk"
    [[ $output == *'deadlock_timeout = 3s'*' lock_timeout = 2s, but the clients have 0'*'statement_timeout = 9s'* ]]
    run -0 "$ccsim" play app.sql --on "$brisk" --set lock_timeout=2s
    [[ $output != *' lock_timeout'* ]]
}

@test "a flag overrides the lock timeout of the set-up" {
    counter app.sql "SELECT 1 / (current_setting('lock_timeout') = '7s')::int;"
    sed -i "1i SET lock_timeout = '3s';" app.sql
    local brief=(--on "$url" --skip-simulation -c 1 --runs 1 --warmup 0 --burst yes -T 60s --no-plot -o r)
    "$ccsim" run app.sql "${brief[@]}" --lock-timeout 7s --slo 'commits > 0' --require met
    run ! "$ccsim" run app.sql "${brief[@]}" --slo 'commits > 0' --require met
}

@test "a note names an option that the set-up overrides" {
    { echo "SET deadlock_timeout = '3s';" && shows deadlock_timeout; } >app.sql
    run -0 "$ccsim" play app.sql --on "$url" --set 'detect=after(2s)'
    [[ $output == *'postgres.detect has no effect'* ]]
    run -0 "$ccsim" play app.sql --on "$url"
    [[ $output != *'has no effect'* ]]
}

@test "a seed runs with its own settings, and the clients get the earlier ones" {
    local values="concat_ws('/', current_setting('synchronous_commit'), current_setting('lock_timeout'), current_setting('deadlock_timeout'))"
    echo "SET synchronous_commit = local; SET deadlock_timeout = '3s'; CREATE TABLE t (seen text);" >schema.sql
    echo "SET synchronous_commit = off; SET lock_timeout = '2s'; INSERT INTO t SELECT $values;" >seed.sql
    echo "SELECT 1 / count(*) FROM t WHERE seen = 'off/2s/3s' AND $values = 'local/0/1s';" >look.sql
    "$ccsim" run schema.sql seed.sql@setup look.sql --detect 'after(1s)' --on "$url" --skip-simulation -c 1 --runs 1 \
        --warmup 0 --burst yes -T 60s --no-plot -o r --slo 'commits > 0' --require met
}

@test "a session that returns to the default level gets the level of the run" {
    echo 'CREATE TABLE t (id int);' >app.sql
    echo "T1: SET default_transaction_isolation = 'repeatable read';" >>app.sql
    echo 'T1: SET default_transaction_isolation TO DEFAULT;' >>app.sql
    shows transaction_isolation >>app.sql
    run -0 "$ccsim" play app.sql --on "$url" --level serializable
    [[ $output == *'got = '?'serializable'* ]]
    sed -i 's/SET \(.*\) TO DEFAULT/RESET \1/' app.sql
    run -0 "$ccsim" play app.sql --on "$url" --level serializable
    [[ $output == *'got = '?'serializable'* ]]
}

@test "a role's search_path keeps its schemas in a scratch database, and gains the schema public" {
    sql "CREATE ROLE app LOGIN CREATEDB; ALTER ROLE app SET search_path = store"
    { echo 'CREATE TABLE t (id int);' && echo 'T1: INSERT INTO t VALUES (1);' && shows search_path; } >app.sql
    run -0 "$ccsim" play app.sql --on "${url/postgres@/app@}"
    [[ $output == *'store, public'* ]]
    run -0 "$ccsim" play app.sql --on "$url&options=-csearch_path%3D"

    sed -i '1s/.*/CREATE SCHEMA store; CREATE TABLE store.t (id int);/' app.sql
    run -0 "$ccsim" play app.sql --on "${url/postgres@/app@}"

    shows search_path >app.sql
    run -0 "$ccsim" play app.sql --on "${url/postgres@/app@}" --existing-tables
    [[ $output == *store* && $output != *'store, public'* ]]
}

@test "no timeout of the role stops the emptying or the dropping of the scratch" {
    local name
    sql 'CREATE ROLE swift LOGIN SUPERUSER'
    for name in $(sql "SELECT name FROM pg_settings WHERE name ~ '^(statement|lock|transaction)_timeout'"); do
        sql "ALTER ROLE swift SET $name = '500ms'"
    done
    counter app.sql

    # DROP DATABASE waits for the checkpointer.
    local checkpointer
    checkpointer=$(sql "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'")
    is_dropping() { [ -n "$(sql "SELECT pid FROM pg_stat_activity WHERE query LIKE 'DROP DATABASE%'")" ]; }
    kill -STOP "$checkpointer"
    in_background measure_app --on "${url/postgres@/swift@}"
    eventually is_dropping && sleep 1
    kill -CONT "$checkpointer"
    ends_with 0
    [ -z "$(sql "SELECT datname FROM pg_database WHERE datname LIKE 'ccsim%'")" ]
}

@test "explore repeats the set-up if a policy hides rows from its user" {
    [ "$(sql 'SHOW server_version_num')" -ge 150000 ] || skip "needs PostgreSQL 15"
    sql 'CREATE ROLE restorer LOGIN CREATEDB; GRANT SET ON PARAMETER session_replication_role TO restorer'
    seq -f 'CREATE TABLE other_%g (id int);' 20 >app.sql
    cat >>app.sql <<'SQL'
CREATE TABLE seat (id int PRIMARY KEY, taken int); INSERT INTO seat VALUES (1, 0), (2, 0);
ALTER TABLE seat ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON seat USING (current_setting('app.open', true) = 'yes');
-- invariant one: SELECT count(*) < 2 FROM other_1
SQL
    for n in 1 2; do
        printf "T$n: %s;\n" BEGIN "SET LOCAL app.open = 'yes'" "WITH s AS (UPDATE seat SET taken = 1 WHERE id = $n
            AND (SELECT sum(taken) FROM seat) = 0 RETURNING id) INSERT INTO other_1 TABLE s" COMMIT
    done >>app.sql
    run -0 "$ccsim" explore app.sql --on "${url/postgres@/restorer@}" --switch statements
    [[ $output == *'Not safe'* ]]
}
