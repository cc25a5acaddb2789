#!/usr/bin/env bats
# ccsim calibrate reads the schema of a real PostgreSQL server. The server is temporary, and has only a private socket.

load ../common

# PostgreSQL refuses to run as root.
server() {
    local owner=()
    [ "$(id -u)" -ne 0 ] || owner=(runuser -u postgres --)
    (cd "$folder" && "${owner[@]}" "$bin/$1" -D data "${@:2}" >/dev/null 3>&-)
}

setup() {
    only_long
    bin=$(compgen -G "${CCSIM_POSTGRES_PREFIX:-/usr/lib/postgresql/*}/bin" | sort -V | tail -n 1)
    [ -x "$bin/initdb" ] || skip 'needs PostgreSQL'
    unset "${!PG@}"
    folder=$(mktemp -d /tmp/ccsim-postgres-XXXXXX)
    [ "$(id -u)" -ne 0 ] || chown postgres "$folder"
    server initdb --no-sync --auth=trust --username=ccsim
    server pg_ctl start -l log -o "-c listen_addresses='' -k $folder -c fsync=off -c deadlock_timeout=100ms"
    cd "$BATS_TEST_TMPDIR" || return 1
}

teardown() {
    [ -n "${folder:-}" ] || return 0
    server pg_ctl stop -m immediate || true
    rm -rf "$folder"
}

# On a busy machine, ccsim may reject a measurement with exit code 1, and ask for another.
calibrate() { # SCRIPT
    local status
    for _ in 1 2 3 4 5; do
        status=0
        "$ccsim" calibrate "$1" --seconds 1 -- "$bin/pgbench" -h "$folder" -U ccsim postgres || status=$?
        [ "$status" -eq 1 ] || break
    done
    return "$status"
}

@test "the server gives keys, indexes, foreign keys, sizes and settings" {
    "$bin/psql" -qX -v ON_ERROR_STOP=1 -h "$folder" -U ccsim postgres <<'SQL'
CREATE TYPE state AS ENUM ('new','it''s done');
CREATE SCHEMA app; CREATE DOMAIN pos AS numeric(8,2) CHECK (VALUE >= 0);
CREATE TABLE app."User" (id bigserial PRIMARY KEY, email varchar(50) NOT NULL, "Full Name" text, balance pos NOT NULL DEFAULT 100000, ip inet, u uuid NOT NULL DEFAULT gen_random_uuid() UNIQUE, at timestamptz NOT NULL DEFAULT now());
CREATE UNIQUE INDEX ON app."User" (lower(email));
CREATE TABLE stock (w int, i int, qty smallint CHECK (qty >= 0), doc jsonb, PRIMARY KEY (w, i));
CREATE INDEX ON stock USING gin (doc);
CREATE TABLE orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, uid bigint NOT NULL REFERENCES app."User" ON DELETE CASCADE, s state NOT NULL DEFAULT 'new', w int, i int, FOREIGN KEY (w,i) REFERENCES stock);
CREATE INDEX ON orders (id) WHERE s = 'new';
CREATE TABLE kv (k text PRIMARY KEY, v int);
INSERT INTO app."User" (email) SELECT 'u'||g FROM generate_series(1,500) g;
INSERT INTO stock SELECT a,b,30000 FROM generate_series(1,4) a, generate_series(1,50) b;
INSERT INTO orders (uid) SELECT 1 FROM generate_series(1,20000);
INSERT INTO kv VALUES ('total',0),('x',1);
CREATE TRIGGER same BEFORE UPDATE ON kv FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
ALTER DATABASE postgres SET default_transaction_isolation = 'repeatable read';
SQL
    cat >order.sql <<'SQL'
\set u random(1,500)
\set w random(1,4)
\set i random_exponential(1,50,2)
BEGIN;
SELECT balance, "Full Name" AS fn -- who
  FROM app."User" WHERE id = :u FOR UPDATE \gset
UPDATE stock SET qty = qty - 1 WHERE w = :w AND i = :i AND qty > 0 RETURNING qty \gset
\if :w = 1
UPDATE kv SET v = v + 1 WHERE k = 'total' RETURNING v \gset
\else
INSERT INTO kv (k, v) VALUES ('k' || :u, 1) ON CONFLICT (k) DO UPDATE SET v = kv.v + 1;
\endif
SELECT pg_sleep(0.02);
INSERT INTO orders (uid, w, i) VALUES (:u, :w, :i);
END;
SQL
    calibrate order.sql >out.ini
    cat out.ini
    for line in 'algorithm    = postgres-rr' 'after(100ms)' 'PRIMARY KEY (w, i)' '(lower((email)::text))' "WHERE (s = 'new'::state)" \
        'FOREIGN KEY (w, i) REFERENCES stock(w, i)' 'generate_series(1, 200)' 'triggers of kv'; do
        grep -F "$line" out.ini
    done
    echo 'SELECT * FROM pg_tables;' >view.sql
    run calibrate view.sql
    [ "$status" -eq 2 ]
    [[ $output == *'view.sql:1: the database has no table pg_tables'* ]]
}

@test "a cascade into a table outside the scripts gets a note" {
    "$bin/psql" -qX -h "$folder" -U ccsim postgres -c 'CREATE TABLE cart (id int PRIMARY KEY); INSERT INTO cart VALUES (1);
        CREATE TABLE line (cart int REFERENCES cart ON DELETE CASCADE)'
    printf '%s\n' 'BEGIN;' 'DELETE FROM cart WHERE id = 1;' 'SELECT pg_sleep(0.02);' 'ROLLBACK;' >drop.sql
    run calibrate drop.sql
    [[ $output == *'A DELETE may cascade'* ]]
}

@test "an UPDATE gets that note only if it sets a column that cascades" {
    "$bin/psql" -qX -h "$folder" -U ccsim postgres -c 'CREATE TABLE cart (id int PRIMARY KEY, code int UNIQUE, n int);
        INSERT INTO cart VALUES (1, 1, 1); CREATE TABLE line (cart int REFERENCES cart (code) ON UPDATE CASCADE)'
    for column in code n; do
        printf '%s\n' "UPDATE cart SET $column = $column + 1 WHERE id = 1;" 'SELECT pg_sleep(0.02);' >$column.sql
        run calibrate $column.sql
        echo "$output" | tee $column.txt
        [ "$status" -eq 0 ]
    done
    grep 'An UPDATE may cascade' code.txt
    absent 'may cascade' n.txt
}
