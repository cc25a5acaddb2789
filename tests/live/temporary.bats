#!/usr/bin/env bats
# The temporary servers of --on postgres, --on mariadb and --on mysql.

load common

setup() {
    cd "$BATS_TEST_TMPDIR"
    export HOME=$PWD TMPDIR=$(open_folder)
    echo 'T1: SELECT 1;' >one.sql
}

# Every test must leave no file and no process.
teardown() {
    end_jobs
    left=$(ls -A "$TMPDIR")$(servers)
    rm -rf "$TMPDIR"
    [ -z "$left" ]
}

servers() { pgrep -f -- "$TMPDIR/ccsim-on-" || true; }
has_servers() { [ -n "$(servers)" ]; }
has_no_servers() { ! has_servers; }
listens() { [ -n "$(find "$TMPDIR" -type s)" ]; }

sleeping() {
    printf '%s\n' "SELECT $([ "$1" != postgres ] || echo pg_)sleep(600);" 'T1: SELECT 1;' >nap.sql
    in_background "$ccsim" play nap.sql --on "$1"
}

@test "PostgreSQL is durable, has no TCP port, and ignores the variables for other servers" {
    echo "T1: SELECT concat_ws('/', current_setting('fsync'), current_setting('synchronous_commit'), current_setting('listen_addresses'), 'end');" >show.sql
    PGHOSTADDR=none PGPORT=1 PGUSER=eve PGDATABASE=none run -0 "$ccsim" play show.sql --on postgres
    [[ $output == *PostgreSQL*on/on//end* ]]
}

is_durable_innodb() {
    echo "T1: SELECT concat_ws('/', @@innodb_flush_log_at_trx_commit, @@skip_networking + 0, @@character_set_database);" >show.sql
    printf '%s\n' '[client]' password=other user=eve >.my.cnf
    run -0 "$ccsim" play show.sql --on "$1"
    [[ $output == *"$2"*1/1/utf8mb4* ]]
}

@test "MariaDB is durable, has no TCP port, and ignores ~/.my.cnf" { is_durable_innodb mariadb MariaDB; }
@test "MySQL is durable, has no TCP port, and ignores ~/.my.cnf" { need mysql && is_durable_innodb mysql 'MySQL 8'; }

# agrees_outside_utc PRODUCT TYPE SECONDS: the expression SECONDS turns the column into the seconds since 1970.
agrees_outside_utc() {
    printf '%s\n' "CREATE TABLE slot (id int PRIMARY KEY, starts $2);" "INSERT INTO slot VALUES (1, '2024-03-01 10:00:00');" \
        "T1: SELECT starts, $3 AS seconds FROM slot;" >slot.sql
    TZ=JST-9 run -0 "$ccsim" play slot.sql --on "$1"
    [[ $output == *'2024-03-01 10:00:00'*'seconds = 1709287200'* ]]
}

@test "PostgreSQL runs in UTC" { agrees_outside_utc postgres timestamptz 'extract(epoch FROM starts)'; }
@test "MariaDB runs in UTC" { agrees_outside_utc mariadb timestamp 'unix_timestamp(starts)'; }
@test "MySQL runs in UTC" { need mysql && agrees_outside_utc mysql timestamp 'unix_timestamp(starts)'; }

@test "PostgreSQL ignores libpq's variables for times" {
    PGTZ=Asia/Tokyo PGDATESTYLE=German agrees_outside_utc postgres timestamptz 'extract(epoch FROM starts)'
}

@test "a server allows as many connections as the sweep needs" {
    counter app.sql
    for product in postgres mariadb; do
        "$ccsim" run app.sql --on $product -o r "${briefly[@]}" --set system.terminals=160
    done
}

@test "a plain user starts a server" {
    cp "$ccsim" one.sql "$TMPDIR"
    for product in postgres mariadb; do (cd "$TMPDIR" && become_plain_user ./ccsim play one.sql --on $product); done
    rm "$TMPDIR"/{ccsim,one.sql}
}

@test "a long or odd TMPDIR is replaced by /tmp" {
    for odd in "$TMPDIR/a b&c" "$TMPDIR/$(printf 'x%.0s' {1..120})"; do
        mkdir "$odd"
        TMPDIR=$odd run -0 "$ccsim" play one.sql --on postgres
        [[ $output == *"files go to /tmp"* ]]
        rmdir "$odd"
    done
}

@test "Ctrl-C removes the server, also while it starts" {
    for product in postgres mariadb; do
        for moment in has_servers listens; do
            sleeping $product
            eventually $moment
            kill -INT "$job" && ends_with 130
            [ -z "$(ls -A "$TMPDIR")$(servers)" ]
        done
    done
}

@test "the server dies at kill -9, and the next start removes its folder" {
    for product in postgres mariadb; do
        sleeping $product
        eventually listens
        "$ccsim" play one.sql --on sqlite
        listens
        kill -KILL "$job" && ends_with 137
        eventually has_no_servers
        run -0 "$ccsim" play one.sql --on sqlite
        [[ $output == *"removing $TMPDIR/ccsim-on-"* && -z $(ls -A "$TMPDIR") ]]
    done
}

@test "the next start stops a server that has outlived its ccsim" {
    mkdir "$TMPDIR/bin"
    ln -s "$postgres_bin/initdb" "$TMPDIR/bin"
    printf '%s\n' '#!/bin/sh' "exec setpriv --pdeathsig clear $postgres_bin/postgres \"\$@\"" >"$TMPDIR/bin/postgres"
    chmod -R a+rx "$TMPDIR/bin"
    CCSIM_POSTGRES_PREFIX=$TMPDIR sleeping postgres
    eventually listens
    kill -KILL "$job" && ends_with 137
    has_servers
    "$ccsim" play one.sql --on sqlite
    eventually has_no_servers
    rm -r "$TMPDIR/bin"
}

@test "MariaDB starts from the folders of its own archives" {
    local PATH=$mariadb_prefix/bin:$mariadb_prefix/sbin:$mariadb_prefix/scripts:$PATH
    mkdir -m 755 "$TMPDIR"/{bin,scripts}
    ln -s "$(command -v mariadbd)" "$TMPDIR/bin"
    ln -s "$(command -v mariadb-install-db)" "$TMPDIR/scripts"
    CCSIM_MARIADB_PREFIX=$TMPDIR run -0 "$ccsim" play one.sql --on mariadb
    rm -r "$TMPDIR"/{bin,scripts}
}

@test "MariaDB does not pass for MySQL, and a server that fails is explained" {
    CCSIM_MYSQL_PREFIX=$mariadb_prefix run -3 "$ccsim" play one.sql --on mysql
    [[ $output == *"mysqld was not found"* ]]
    mkdir "$TMPDIR/bin"
    printf '%s\n' '#!/bin/sh' 'echo "initdb: error: no space left"; echo bye; exit 1' | tee "$TMPDIR/bin/postgres" >"$TMPDIR/bin/initdb"
    chmod -R a+rx "$TMPDIR/bin"
    CCSIM_POSTGRES_PREFIX=$TMPDIR run -3 "$ccsim" play one.sql --on postgres
    [[ $output == *"initdb failed: initdb: error: no space left" ]]
    rm -r "$TMPDIR/bin"
}

@test "nearly all clients of a hot row count as waiting" {
    counter app.sql 'COMMIT;'
    sed -i 's/^UPDATE/BEGIN; &/' app.sql
    "$ccsim" run app.sql --on postgres --skip-simulation -c 128 --runs 1 --warmup 1 -T 2 --no-plot -o r
    mlr --icsv --ojson cut -f blocked_mean r/measured/summary.csv | jq -e '.[0].blocked_mean | debug > 90'
}

@test "the prediction takes the binary log from MariaDB" {
    counter app.sql
    "$ccsim" run app.sql --on mariadb -a innodb-rr --calibrate=0 -c 1 --runs 1 --warmup 0 -T 100ms --no-plot -o r
    grep -E 'binary_log *= no' r/manifest.json
}
