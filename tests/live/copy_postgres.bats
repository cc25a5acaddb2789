#!/usr/bin/env bats
# --existing-tables works on a copy, and only reads its source. copy_mariadb.bats and copy_mysql.bats are links to this
# file, and tests/cli/servers/on_copy.bats has SQLite.

load common

name=$(basename "$BATS_TEST_FILENAME" .bats)
product=${name#copy_}

# An UPDATE of item writes to log by a trigger, and a DELETE reaches line by a cascade. Nothing writes to quiet.
setup_file() {
    has_product "$product" || return 0
    start_server "$product"
    sql "CREATE TABLE item (id serial PRIMARY KEY, n int, note text); CREATE TABLE log (id serial PRIMARY KEY, n int);
        CREATE TABLE line (item $(either int 'bigint unsigned'), FOREIGN KEY (item) REFERENCES item (id) ON DELETE CASCADE);
        CREATE TABLE quiet (n int); CREATE VIEW total AS SELECT sum(n) AS n FROM item;
        INSERT INTO item (n, note) VALUES (1, 'a;
-- T1'), (2, 'é'), (3, NULL); INSERT INTO line VALUES (1), (2), (3); INSERT INTO quiet VALUES (1)"
    if [ "$product" = postgres ]; then
        sql "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS \$\$ BEGIN
-- transaction log;
INSERT INTO log (n) VALUES (NEW.n);
RETURN NEW; END \$\$;
            CREATE TRIGGER noted AFTER UPDATE ON item FOR EACH ROW EXECUTE FUNCTION note();
            CREATE PROCEDURE wipe() LANGUAGE sql AS 'DELETE FROM public.item';
            CREATE USER reader CREATEDB PASSWORD 'sesame'; CREATE USER web; GRANT web TO reader;
            GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader, web;
            GRANT SELECT ON ALL SEQUENCES IN SCHEMA public TO reader"
    else
        sql "CREATE TRIGGER noted AFTER UPDATE ON item FOR EACH ROW /* a note */ INSERT INTO shop.log (n) VALUES (NEW.n);
            CREATE PROCEDURE wipe() DELETE FROM shop.item;
            CREATE DATABASE audit; CREATE TABLE audit.log (n int);
            CREATE USER reader IDENTIFIED BY 'sesame'; GRANT SELECT, SHOW VIEW, TRIGGER ON shop.* TO reader;
            GRANT PROCESS ON *.* TO reader; GRANT SELECT ON performance_schema.* TO reader;
            GRANT ALL ON \`ccsim\\_scratch\\_%\`.* TO reader"
    fi
}

source_digest() {
    if [ "$product" = postgres ]; then
        "$postgres_bin/pg_dump" -h "$server_folder" -p "$port" -U postgres shop | grep -v '^.\(un\)\?restrict '
    else
        mariadb-dump --no-defaults -S "$server_folder/socket" -u root --skip-dump-date --routines --databases shop audit
    fi | sha256sum
}

scratches() {
    sql "$(either 'SELECT datname FROM pg_database' 'SHOW DATABASES')" | grep ccsim_scratch || true
}

setup() {
    need "$product"
    set -o pipefail
    cd "$BATS_TEST_TMPDIR"
    export HOME=$PWD TMPDIR=$PWD/tmp
    export READER="${url%%:*}://reader:sesame@127.0.0.1:$port/shop"
    mkdir tmp
    echo 'T1: SELECT 1;' >one.sql
    before=$(source_digest)
}

# A test that changes the source names the SQL that undoes it in $undo.
teardown() {
    end_jobs
    has_product "$product" || return 0
    [ -z "${undo-}" ] || sql "$undo"
    [ "$(source_digest)" = "$before" ] && [ -z "$(scratches)" ] && [ -z "$(ls tmp)" ]
}

# type_of STATEMENT...: writes app.sql with one transaction type.
type_of() { printf '%s\n' '-- transaction work' "$@" >app.sql; }

# watch NAME QUERY: the set-up asks this query before each run, and a watch stores the answer.
watch() {
    printf '%s\n' "SELECT ($2) AS $1 \\gset" "$(<app.sql)" "-- watch $1: SELECT :$1" >app.sql
}
measuring=(-o r --no-plot --skip-simulation -c 1 --warmup 0 -T 100ms --replications 3 --precision 0 --fresh --quiet)
measure_copy() { measure_app --on "$url" --existing-tables --yes "$@"; }
play_copy() { run "$ccsim" play "$1" --on "${2-$url}" --existing-tables --yes && echo "$output"; }

# first_values WATCH: the different values with which the runs have started.
first_values() { mlr --icsv --onidx filter "\$watch == \"$1\"" then cut -f value r/measured/watches.csv | sort -u | xargs; }

# watch_identity TABLE: watches a number that changes when ccsim loads the table again.
watch_identity() {
    local ids=innodb_tables
    [ "$product" != mariadb ] || ids=innodb_sys_tables
    watch "$1_id" "$(either 'SELECT oid::int8 FROM pg_database WHERE datname = current_database()' \
        "SELECT table_id FROM information_schema.$ids WHERE name = concat(database(), '/$1')")"
}
loads_of() { first_values "$1_id" | wc -w; }

@test "no destructive load changes the source" {
    local own loads
    own=$(either public shop)
    loads=("UPDATE $own.item SET n = 0 WHERE id = id;" "DELETE FROM $own.item;" 'CALL wipe();' 'TRUNCATE log;'
        'DROP TABLE IF EXISTS quiet;' 'BEGIN; INSERT INTO item (n) VALUES (0); ROLLBACK;'
        "$(either "SELECT setval('item_id_seq', 1);" 'ALTER TABLE shop.item AUTO_INCREMENT = 99;')")
    for load in "${loads[@]}"; do
        type_of "$load"
        watch items 'SELECT count(*) FROM item'
        measure_copy
        [ "$(first_values items)" = 3 ]
    done
}

@test "each run starts from the same rows, whatever wrote to them" {
    type_of 'UPDATE item SET n = n + 1;' 'DELETE FROM item WHERE id = 1;'
    watch n 'SELECT n FROM total'
    watch log 'SELECT count(*) FROM log'
    watch links 'SELECT count(*) FROM line'
    echo '-- invariant the trigger fires: SELECT count(*) > 0 AND min(id) = 1 FROM log' >>app.sql
    echo '-- invariant the cascade works: SELECT count(*) = 2 FROM line' >>app.sql
    watch_identity quiet
    for flag in --reload --keep-copy; do
        measure_copy "$flag"
        [ "$(first_values n) $(first_values log) $(first_values links)" = '6 0 3' ]
        [ "$(measured runs audit)" = 'ok ok ok' ]
    done
    [ "$(loads_of quiet)" = "$(either 3 1)" ]
}

@test "nothing is loaded again after a run that only reads" {
    type_of 'SELECT n FROM item WHERE id = 1 FOR UPDATE;'
    watch_identity item
    measure_copy
    [ "$(loads_of item)" = 1 ]
}

@test "the next run gets the keys that a rollback has used up, and loses the objects of the last run" {
    type_of 'BEGIN;' 'INSERT INTO item (n) VALUES (0);' 'ROLLBACK;'
    watch_identity item
    measure_copy
    [ "$(loads_of item)" = 3 ]

    type_of 'CREATE OR REPLACE VIEW total AS SELECT sum(0 * n) AS n FROM item;'
    watch n 'SELECT n FROM total'
    measure_copy
    [ "$(first_values n)" = 6 ]
}

@test "a user who may only read gets a whole copy, with a password and TLS" {
    printf 'T1: %s\n' 'UPDATE item SET n = 7 WHERE id = 1;' 'SELECT n AS logged FROM log;' \
        'SELECT sum(char_length(note)) AS letters FROM item;' >app.sql
    local verified
    verified=$(either 'sslmode=verify-full&sslrootcert' 'ssl-mode=VERIFY_CA&ssl-ca')=$server_folder/cert.pem
    if [ "$product" != postgres ]; then
        sql 'ALTER USER reader REQUIRE SSL' && undo='ALTER USER reader REQUIRE NONE'
    fi
    for tls in sslmode=require "$verified"; do
        DB="$READER?$tls" play_copy app.sql env:DB
        [[ $status == 0 && $output == *'logged = 7'*'letters = 9'* && $output != *warning* ]]
    done
}

@test "a failed copy names the missing program, right or room" {
    local program variable=CCSIM_${product^^}_PREFIX
    program=$(either pg_dump "${product/mariadb/mariadb-}dump")
    run -3 env "$variable=$PWD" "$ccsim" play one.sql --on "$url" --existing-tables
    [[ $output == *"the program $program was not found"* ]]

    run -3 bash -c 'ulimit -f 1; exec "$@"' - "$ccsim" play one.sql --on "$url" --existing-tables
    [[ $output == *'needs room'* ]]

    if [ "$product" = postgres ]; then
        sql 'CREATE TABLE secret (n int)' && undo='DROP TABLE secret; ALTER USER reader CREATEDB'
        play_copy one.sql env:READER
        [[ $status == 3 && $output == *secret*'the right SELECT'* ]]
        sql 'ALTER USER reader NOCREATEDB'
        play_copy one.sql env:READER
        [[ $status == 3 && $output == *CREATEDB* ]]
    else
        sql 'REVOKE SHOW VIEW ON shop.* FROM reader' && undo='GRANT SHOW VIEW ON shop.* TO reader'
        play_copy one.sql env:READER
        [[ $status == 3 && $output == *'SHOW VIEW and TRIGGER'* ]]
    fi
}

@test "a copy of PostgreSQL has nothing that leads back to real rows" {
    only postgres
    sql "CREATE EXTENSION dblink; CREATE EXTENSION postgres_fdw;
        CREATE SERVER back FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '$server_folder', port '$port', dbname 'shop');
        CREATE USER MAPPING FOR PUBLIC SERVER back; CREATE FOREIGN TABLE far (n int) SERVER back OPTIONS (table_name 'quiet');
        GRANT SELECT ON far TO reader"
    undo='DROP EXTENSION dblink, postgres_fdw CASCADE'
    printf 'T1: %s\n' "SELECT dblink_exec('$url', 'DELETE FROM item');" >app.sql
    play_copy app.sql
    [[ $output == *42883* ]]
    echo 'T1: DELETE FROM far;' >app.sql
    play_copy app.sql
    [[ $output == *'user mapping not found'* ]]

    play_copy one.sql env:READER
    [[ $status == 0 && $output == *'the copy lacks FOREIGN TABLE far'* ]]
}

@test "a copy of MySQL has nothing that leads back to real rows" {
    only mysql mariadb
    printf 'T1: %s;\n' "SET @s = concat('DELETE FROM shop', '.item')" 'PREPARE p FROM @s' 'EXECUTE p' >app.sql
    play_copy app.sql
    [ "$status" = 2 ]
    printf 'T1: %s;\n' "PREPARE p FROM 'DELETE FROM shop.item'" 'EXECUTE p' >app.sql
    play_copy app.sql
    [ "$status" = 2 ]

    sql 'CREATE VIEW far AS SELECT n FROM audit.log'
    undo='DROP VIEW far; DROP TRIGGER IF EXISTS audited'
    play_copy one.sql
    [[ $status == 0 && $output == *'the copy lacks VIEW far'* ]]
    sql 'CREATE TRIGGER audited AFTER DELETE ON item FOR EACH ROW INSERT INTO audit.log VALUES (1)'
    play_copy one.sql
    [[ $status == 3 && $output == *'audited may reach another database'* ]]
}

@test "a copy has the settings, the rights and the free space of its source" {
    only postgres
    sql "CREATE SCHEMA app; CREATE TABLE app.worn AS SELECT g AS id FROM generate_series(1, 20000) g;
        DELETE FROM app.worn WHERE id % 2 = 0; GRANT USAGE ON SCHEMA app TO reader; GRANT SELECT ON app.worn TO reader;
        ALTER DATABASE shop SET search_path = app, public; ALTER DATABASE shop SET app.tenant = 'north@example'"
    undo='DROP SCHEMA app CASCADE; ALTER DATABASE shop RESET ALL'
    printf 'T1: %s\n' "SELECT current_setting('app.tenant') AS tenant;" \
        "SELECT abs(pg_relation_size('worn') / $(sql "SELECT pg_relation_size('worn')").0 - 1) < 0.05 AS alike;" \
        'SET ROLE web;' 'SELECT count(*) AS items FROM item;' >app.sql
    play_copy app.sql env:READER
    [[ $output == *north@example*'alike = true'*'items = 3'* ]]
}

@test "a superuser's copy has the owners, so a policy binds a view as it does in the source" {
    only postgres
    sql "CREATE TABLE memo AS SELECT generate_series(1, 3) AS n; CREATE VIEW memos AS TABLE memo;
        ALTER TABLE memo OWNER TO web, ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; ALTER VIEW memos OWNER TO web;
        CREATE POLICY first ON memo USING (n = 1)"
    undo='DROP TABLE memo CASCADE'
    echo 'T1: SELECT count(*) AS seen FROM memos;' >app.sql
    play_copy app.sql
    [[ $output == *'seen = 1'* ]]
}

@test "explore searches a copy, and restores its rows between the orders" {
    printf '%s\n' '-- transaction add' 'BEGIN;' 'SELECT n FROM item WHERE id = 1 \gset' \
        'UPDATE item SET n = :n + 1 WHERE id = 1;' 'COMMIT;' \
        '-- invariant counted: SELECT n - 1 = (SELECT count(*) FROM log) FROM item WHERE id = 1' >app.sql
    for target in "$url" env:READER; do
        run -0 "$ccsim" explore app.sql --on "$target" --existing-tables --switch statements --save saved
        [[ $output == *'Not safe on '*counted*'--existing-tables'* ]]
    done

    sed -i 's/ \\gset/ FOR UPDATE \\gset/' app.sql
    run -0 "$ccsim" explore app.sql --on "$url" --existing-tables --switch statements
    [[ $output == *'no fault in all'* ]]
}

@test "a copy that is interrupted or killed leaves the source whole, and nothing behind" {
    sql "CREATE TABLE wide (t text); INSERT INTO wide VALUES (repeat('x', 200));
        $(printf 'INSERT INTO wide SELECT * FROM wide; %.0s' {1..18})"
    undo='DROP TABLE wide'
    local with_wide dumper
    with_wide=$(source_digest)
    is_dumping() { dumper=$(pgrep -P "$job" dump); }
    is_loading() {
        local scratch
        scratch=$(scratches | head -n 1)
        [ -n "$scratch" ] && sql 'SELECT 1 FROM wide LIMIT 1' "$scratch" &>/dev/null
    }

    for moment in is_dumping is_loading; do
        in_background "$ccsim" play one.sql --on "$url" --existing-tables
        eventually "$moment"
        kill -TERM "$job"
        ends_with 130
        [ -z "$(scratches)" ]

        in_background "$ccsim" play one.sql --on "$url" --existing-tables
        eventually "$moment"
        kill -KILL "$job"
        ends_with 137
        has_ended() { ! ps -o stat= -p "$dumper" | grep -qv Z; }
        eventually has_ended
        is_swept() { "$ccsim" play one.sql --on "$url" && [ -z "$(scratches)" ]; }
        eventually is_swept
    done
    [ "$(source_digest)" = "$with_wide" ]
}

@test "each run of a migration gets a copy without its DDL" {
    printf '%s\n' '-- transaction read' 'SELECT n FROM quiet;' '\sleep 5 ms' '-- transaction migrate, at 100ms' \
        'ALTER TABLE quiet ADD COLUMN note text;' 'CREATE INDEX by_n ON item (n);' >app.sql
    run -0 "$ccsim" run app.sql --on "$url" --existing-tables -c 2 -T 3s --runs 2 --no-plot --require met
    [[ $output == *" traffic "*stall* ]]
}
