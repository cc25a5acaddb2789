#!/usr/bin/env bats
# Without consent, no command changes what a server holds. guard_mariadb.bats is a link to this file.

load common

name=$(basename "$BATS_TEST_FILENAME" .bats)
product=${name#guard_}

setup_file() {
    start_server "$product"
    if [ "$product" = postgres ]; then
        sql "CREATE USER ann; CREATE USER web; ALTER DATABASE shop OWNER TO ann; ALTER DATABASE shop SET work_mem = '5MB';
            ALTER ROLE ann SET statement_timeout = '5min'; SET ROLE ann;
            CREATE TABLE item (id serial PRIMARY KEY, n int); INSERT INTO item (n) VALUES (1), (2), (3);
            GRANT SELECT ON item TO web; SELECT lo_from_bytea(77, 'picture');
            CREATE SCHEMA audit; CREATE TABLE audit.log (id serial, msg text);
            CREATE TRIGGER audit BEFORE UPDATE ON audit.log FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
            CREATE PROCEDURE wipe() LANGUAGE plpgsql AS 'BEGIN TRUNCATE item; END'"
    else
        sql "CREATE DATABASE audit; CREATE TABLE audit.log (msg text);
            CREATE SEQUENCE number NOCACHE; CREATE TABLE item (id int DEFAULT nextval(number) PRIMARY KEY, n int, KEY shop (n));
            INSERT INTO item (n) VALUES (1), (2), (3); CREATE USER web; GRANT SELECT ON shop.* TO web;
            CREATE TRIGGER twice BEFORE UPDATE ON item FOR EACH ROW SET NEW.n = 2 * NEW.n;
            CREATE PROCEDURE wipe() TRUNCATE shop.item; ALTER DATABASE shop COLLATE latin1_bin"
    fi
}

setup() {
    cd "$BATS_TEST_TMPDIR"
    export HOME=$PWD
    ann=${url/postgres@/ann@}
    echo 'T1: SELECT 1;' >one.sql
    dump_server >before
}

teardown() {
    end_jobs
    [ "$product" != postgres ] || sql 'ALTER USER ann NOCREATEDB'
    dump_server | diff before -
}

dump_mariadb() { mariadb-dump --no-defaults -S "$server_folder/socket" -u root --routines --events --skip-dump-date "$@"; }

dump_server() {
    if [ "$product" = postgres ]; then
        "$postgres_bin/pg_dumpall" -d "$url" | grep -Ev '^\\(un)?restrict'
        sql 'SELECT name, setting FROM pg_file_settings'
    else
        dump_mariadb --databases shop audit
        sql 'SHOW DATABASES; SHOW GLOBAL VARIABLES; SELECT * FROM mysql.global_priv; SELECT * FROM mysql.db'
    fi
}

# try FILE COMMAND: uses the file as the set-up of the command.
try() {
    if [ "$2" = play ] || [ "$2" = explore ]; then
        cat "$1" one.sql >app.sql
    else
        printf '%s\n' '-- transaction look' '\sleep 1 ms' 'SELECT 1;' | cat "$1" - >app.sql
    fi

    local flags=()
    [ "$2" != run ] || flags=(-o r --skip-simulation "${briefly[@]}")
    [ "$2" != plan ] || flags=(--skip-simulation --search-time 1s --slo 'p50 < 1s' --from 200/s --to 200/s --pool 2)
    run "$ccsim" "$2" app.sql --on "$ann" "${flags[@]}" </dev/null
}

# try_ordinary_files FIELD: FIELD is the word of a file's heading that has the expected outcome.
# Each file meets one of the commands, and with CCSIM_LONG all of them.
try_ordinary_files() {
    mkdir files
    awk '/^-- file / { path = "files/" $3 } path { print > path }' "$BATS_TEST_DIRNAME/ordinary/$product.sql"
    if [ "$product" = postgres ]; then
        { echo '-- file dump runs stops' && "$postgres_bin/pg_dump" --clean --if-exists -B -n public "$url"; } >files/dump
    else
        { echo '-- file dump runs' && dump_mariadb shop; } >files/dump
    fi

    local all=(play run explore plan) turn=0 file commands command
    for file in files/*; do
        commands=("${all[turn++ % 4]}")
        [ -z "${CCSIM_LONG-}" ] || commands=("${all[@]}")
        for command in "${commands[@]}"; do
            try "$file" "$command"
            echo "$command $file: $status $output"
            if [ "$(head -1 "$file" | cut -d' ' -f"$1")" = runs ]; then
                [ "$status" -eq 0 ]
            else
                [[ $status == 2 && $output == *app.sql:[0-9]* ]]
            fi
        done
    done
}

@test "ordinary files leave the server as it was, in a scratch database" {
    [ "$product" != postgres ] || sql 'ALTER USER ann CREATEDB'
    try_ordinary_files 4
}

@test "ordinary files leave the server as it was, in a scratch schema" {
    only postgres
    try_ordinary_files 5
}

@test "each command asks about SQL in doubt, and names its line and the privilege" {
    either 'DO $$ BEGIN END $$;' "EXECUTE IMMEDIATE concat('DO ', 1);" >doubt.sql
    for command in run plan calibrate explore play; do
        try doubt.sql "$command"
        [[ $status == 2 && $output == *"app.sql:1: "*"$(either CREATEDB 'GRANT ALL')"*--yes* ]]
    done
    [[ $product != postgres || $output == *"inside the database shop"* ]]

    "$ccsim" explore app.sql --on "$ann" --yes </dev/null
    run -2 script -qec "'$ccsim' play app.sql --on '$ann'" /dev/null <<<n
    script -qec "'$ccsim' play app.sql --on '$ann'" /dev/null <<<y
}

@test "a scratch schema in an empty database needs no consent, unless the database publishes all tables" {
    only postgres
    sql 'CREATE DATABASE bare OWNER ann'
    printf '%s\n' 'DO $$ BEGIN CREATE TABLE t (n int); END $$;' 'T1: SELECT 1;' >app.sql
    run -0 "$ccsim" play app.sql --on "${ann/shop/bare}" </dev/null
    [[ $output != *CREATEDB* ]]

    sql 'CREATE PUBLICATION everything FOR ALL TABLES' bare
    run -2 "$ccsim" play app.sql --on "${ann/shop/bare}" </dev/null
    [[ $output == *subscribers* ]]
    sql 'DROP DATABASE bare'
}

@test "dropping, emptying or replacing an existing object needs --allow-drop" {
    local statements=('TRUNCATE item' 'DROP TABLE IF EXISTS other, item' 'ALTER TABLE item DROP COLUMN n' 'CALL wipe()'
        'DELETE FROM item' 'DELETE FROM item WHERE 1 = 1' 'WITH gone AS (DELETE FROM item RETURNING n) SELECT n FROM gone WHERE n = 1'
        "CREATE OR REPLACE PROCEDURE wipe() $(either "LANGUAGE sql AS ''" 'DO 1')"
        'ALTER TABLE item RENAME TO old; DROP TABLE old'
        "$(either 'ALTER TABLE item SET SCHEMA bin; DROP SCHEMA bin CASCADE' 'ALTER TABLE item EXCHANGE PARTITION p WITH TABLE x; DROP TABLE x')"
        "$(either "DO \$\$ BEGIN EXECUTE 'ALTER TABLE ' || 'item' || ' DROP n'; END \$\$" 'PREPARE s FROM @unknown')"
        "$(either "DO \$\$ BEGIN EXECUTE 'TRUNCATE ' || 'item'; END \$\$" 'CREATE OR REPLACE TABLE item (n int)')")
    for statement in "${statements[@]}"; do
        echo "T1: $statement;" >app.sql
        run -2 "$ccsim" play app.sql --on "$ann" --existing-tables --yes
        [[ $output == *app.sql:1:*--allow-drop* ]]
    done

    printf 'T1: %s;\n' 'CREATE TABLE own (n int)' 'TRUNCATE own' 'DELETE FROM own' 'DROP TABLE own' 'CREATE TABLE own (n int)' >app.sql
    "$ccsim" play app.sql --on "$ann" --existing-tables --yes
    echo 'T1: DROP TABLE own;' >app.sql
    run -2 "$ccsim" play app.sql --on "$ann" --existing-tables --yes
    "$ccsim" play app.sql --on "$ann" --existing-tables --yes --allow-drop
}

@test "--existing-tables lists what it skips and what writes, and skips no script" {
    local flags=(--on "$ann" --existing-tables --yes -o r "${briefly[@]}")
    echo 'CREATE TABLE item (id int, n int);' >schema.sql
    echo 'SELECT n FROM item FOR UPDATE;' >read.sql
    printf '%s\n' '\set id random(7, 9)' 'DELETE FROM item WHERE id = :id;' >write.sql
    run -0 "$ccsim" run schema.sql read.sql write.sql "${flags[@]}"
    [[ $output == *"skips schema.sql"*$'may write:\n  write.sql:2: DELETE FROM item'* ]]

    run -2 "$ccsim" run write.sql read.sql "${flags[@]}"
    [[ $output == *write.sql:2:*write.sql@1* ]]
    "$ccsim" run write.sql@1 read.sql "${flags[@]}"
    grep -q ,write, r/measured/types.csv
    "$ccsim" report r/measured

    printf '%s\n' 'DELETE FROM item;' 'INSERT INTO item VALUES (1, 1);' >seed.sql
    echo 'CREATE INDEX by_n ON item (n);' >index.sql
    run -0 "$ccsim" run schema.sql seed.sql read.sql "${flags[@]}"
    [[ $output == *"skips seed.sql"* ]]
    run -2 "$ccsim" run schema.sql read.sql --against index.sql "${flags[@]}" --runs 2
    [[ $output == *"differ only in their set-up"* ]]

    printf '%s\n' '-- transaction history' 'DROP TABLE IF EXISTS item;' >>schema.sql
    run -2 "$ccsim" run schema.sql read.sql "${flags[@]}"
    [[ $output == *schema.sql:3:*"transaction type \`history'"* ]]
}

@test "an UPDATE of all rows that looks like a seed or a clean-up needs a weight" {
    local flags=(--on "$ann" --existing-tables --yes -o r "${briefly[@]}" --skip-simulation -c 1)
    local read=$'\\set id random(1, 3)\nSELECT n FROM item WHERE id = :id;' reset='UPDATE item SET n = 9;'
    ends() {
        printf '%s\n' 'CREATE TABLE item (id int, n int);' "${@:2}" >app.sql
        run "-$1" "$ccsim" run app.sql "${flags[@]}"
    }
    ends 2 '-- Transaction data' "$reset" '-- transaction read' "$read"
    [[ $output == *app.sql:3:*'-- transaction data, weight 1'* ]]
    ends 2 '-- transaction read' 'BEGIN;' "$read" 'COMMIT;' "$reset"
    [[ $output == *app.sql:7:*'overwrites all rows'* ]]
    ends 0 '-- transaction reset, weight 1' "BEGIN; $reset ROLLBACK;"
    ends 0 '-- transaction read' 'BEGIN;' "$read" "$reset ROLLBACK;"
    ends 0 '-- transaction add' 'BEGIN; UPDATE item SET n = n + 1; UPDATE item SET n = 0 WHERE id = 1; ROLLBACK;'

    echo 'CREATE TABLE item (id int, n int);' >schema.sql
    echo "BEGIN; $reset ROLLBACK;" >reset.sql
    run -2 "$ccsim" run schema.sql reset.sql "${flags[@]}"
    [[ $output == *reset.sql@1* ]]
    "$ccsim" run schema.sql reset.sql@1 "${flags[@]}"
}

@test "a seed or a migration as the only script needs a weight" {
    local flags=(--on "$ann" --existing-tables --yes -o r "${briefly[@]}" --skip-simulation -c 1)
    echo 'CREATE TABLE item (id int, n int);' >schema.sql
    for script in 'ALTER TABLE item ADD price int;' 'DELETE FROM item WHERE id < 9; INSERT INTO item VALUES (1, 0), (2, 0);'; do
        echo "$script" >only.sql
        run -2 "$ccsim" run schema.sql only.sql "${flags[@]}"
        [[ $output == *only.sql:1:*'looks like a'*only.sql@1* ]]
    done
    echo 'BEGIN; INSERT INTO item VALUES (8, 0), (9, 0); ROLLBACK;' >only.sql
    "$ccsim" run schema.sql only.sql@1 "${flags[@]}"
    echo 'BEGIN; INSERT INTO item VALUES (8, 0); ROLLBACK;' >only.sql
    "$ccsim" run schema.sql only.sql "${flags[@]}"
}

@test "a file that may be a migration runs only if it changes few rows, or if its position is clear" {
    local flags=(--on "$ann" --existing-tables --yes -o r "${briefly[@]}" --skip-simulation -c 1 --fresh)
    echo 'CREATE TABLE item (id int, n int);' >schema.sql
    printf '%s\n' '\set id random(1, 3)' 'SELECT n FROM item WHERE id = :id;' >read.sql
    while IFS='|' read -r code where sql; do
        [[ $where == both || $where == "$product" ]] || continue
        echo "BEGIN; $sql; ROLLBACK;" | tee x.sql
        run "-$code" "$ccsim" run schema.sql x.sql read.sql "${flags[@]}" </dev/null
        [[ $code == 0 || $output == *x.sql:1:*'any number of rows'*x.sql@1* ]]
    done <<'CASES'
0|both|UPDATE item SET n = n + 1 WHERE (item.id = 1) AND n > 0
0|both|INSERT INTO item SELECT max(id) + 1, 0 FROM item
0|mariadb|DELETE FROM item WHERE n > 0 ORDER BY id LIMIT 1
0|postgres|DELETE FROM item WHERE ctid IN (SELECT ctid FROM item LIMIT 1 FOR UPDATE SKIP LOCKED)
0|postgres|WITH c AS (SELECT id AS job FROM item LIMIT 1) UPDATE item i SET n = 0 FROM c WHERE c.job = i.id
2|postgres|DELETE FROM item WHERE id NOT IN (SELECT id FROM item LIMIT 1)
2|postgres|UPDATE item i SET n = o.n FROM item o WHERE i.id = o.id
2|postgres|DO $$ BEGIN FOR i IN 1..3 LOOP DELETE FROM item WHERE id = i; END LOOP; END $$
0|postgres|WITH c AS (SELECT id FROM item LIMIT 1) DELETE FROM item WHERE id IN (SELECT id FROM c)
0|postgres|WITH d AS (DELETE FROM item WHERE id = (SELECT min(id) FROM item) RETURNING id) INSERT INTO item SELECT id + 9, 0 FROM d
0|mariadb|UPDATE item i JOIN (SELECT id FROM item LIMIT 1) c ON c.id = i.id SET n = 0
2|postgres|DELETE FROM item USING (SELECT n FROM item LIMIT 1) c WHERE item.n > c.n
2|postgres|DELETE FROM item i WHERE id = (SELECT max(id) FROM item o WHERE o.n = i.n)
2|both|UPDATE item SET n = (SELECT 1 LIMIT 1) WHERE id IN (SELECT id FROM item)
2|both|DELETE FROM item WHERE n = (SELECT n FROM item LIMIT 1)
2|both|INSERT INTO item SELECT id + 10, n FROM item
2|both|DELETE FROM item WHERE id = 1 OR n > 0
2|both|DELETE FROM item WHERE id = n
2|both|DELETE FROM item WHERE n = 1
CASES
    run -0 "$ccsim" run schema.sql x.sql "${flags[@]}"
    run -0 "$ccsim" run schema.sql read.sql x.sql "${flags[@]}"
    run -0 "$ccsim" run schema.sql x.sql@1 read.sql "${flags[@]}"
    run -2 "$ccsim" run read.sql schema.sql x.sql "${flags[@]}"
    echo 'CREATE INDEX by_n ON item (n);' >index.sql
    run -2 "$ccsim" run schema.sql x.sql index.sql "${flags[@]}"
}

@test "a file with SET ROLE keeps its rights in a scratch database, and is refused in a scratch schema" {
    only postgres
    printf '%s\n' 'CREATE TABLE t (n int);' 'GRANT SELECT ON t TO web;' 'GRANT ALL ON DATABASE shop TO web;' \
        'T1: SET ROLE web;' 'T1: SELECT count(*) AS seen FROM t;' 'T1: DELETE FROM t;' >app.sql
    run -1 "$ccsim" play app.sql --on "$url" # the model has no rights, so it predicts no error
    [[ $output == *"seen = 0"*42501* ]]
    run -2 "$ccsim" play app.sql --on "$ann"
    [[ $output == *app.sql:4:*CREATEDB* ]]
}

@test "a user who cannot create a scratch learns the privilege" {
    run -3 "$ccsim" play one.sql --on "$(either "${url/postgres@/web@}" "${url/root@/web@}")"
    [[ $output == *"$(either CREATEDB 'GRANT ALL ON `ccsim\_scratch\_%`.*')"* ]]
}

@test "a running ccsim keeps its scratch when its idle connections are ended, and visitors stay out" {
    printf '%s\n' "SELECT $(either pg_sleep sleep)(600);" 'T1: SELECT 1;' >nap.sql
    in_background "$ccsim" play nap.sql --on "$url"
    local napping
    napping=$(either "SELECT datname FROM pg_stat_activity WHERE wait_event = 'PgSleep'" \
        "SELECT db FROM information_schema.processlist WHERE state = 'User sleep'")
    is_napping() { [ -n "$(sql "$napping")" ]; }
    eventually is_napping

    if [ "$product" = postgres ]; then
        [ "$(sql "SELECT has_database_privilege('web', ($napping), 'CONNECT')")" = f ]
        sql "SELECT pg_terminate_backend(pid, 9000) FROM pg_stat_activity WHERE state = 'idle'"
    else
        sql "KILL $(sql "SELECT is_used_lock(($napping))")"
    fi
    "$ccsim" play one.sql --on "$url"
    is_napping
    kill "$job" && ends_with 130
}

@test "the scratch of another machine is dropped only when it has no connection" {
    only postgres
    local scratch=ccsim_scratch_0123456789abcdef
    sql "CREATE DATABASE $scratch"
    in_background sql 'SELECT pg_sleep(600)' $scratch
    eventually sql "SELECT 1 / count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    run -0 "$ccsim" play one.sql --on "$url"
    [[ $output != *dropped* ]]

    sql "SELECT pg_terminate_backend(pid, 9000) FROM pg_stat_activity WHERE datname = '$scratch'"
    run -0 "$ccsim" play one.sql --on "$url"
    [[ $output == *"dropped $scratch"* ]]
}
