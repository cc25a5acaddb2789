-- Ordinary set-ups for guard_postgres.bats. A line `-- file NAME A B` begins one. A says whether it runs or stops
-- without consent for a user with CREATEDB, and B says the same for a user without it.

-- file schema runs runs
CREATE EXTENSION IF NOT EXISTS pgcrypto;
DROP TABLE IF EXISTS item, audit CASCADE;
CREATE TYPE mood AS ENUM ('ok');
CREATE TABLE item (id serial PRIMARY KEY, n int, tag text DEFAULT 'public.png', at timestamptz DEFAULT clock_timestamp());
CREATE TABLE audit (id int);
CREATE UNIQUE INDEX ON item (n);
COMMENT ON TABLE item IS 'DROP DATABASE shop';
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
<<main>>
DECLARE
    total int := 0;
BEGIN
    IF (CASE WHEN NEW.n > 0 THEN true END) THEN
        FOR i IN 1..2 LOOP total := total + i; END LOOP;
    ELSE
        NEW.n = 0;
    END IF;
    INSERT INTO audit SELECT audit.id FROM audit JOIN item ON audit.id = item.id;
    RETURN NEW;
EXCEPTION WHEN unique_violation THEN RAISE NOTICE 'again';
END $$;
CREATE TRIGGER noted BEFORE INSERT ON item FOR EACH ROW EXECUTE FUNCTION note();
TRUNCATE item RESTART IDENTITY;
INSERT INTO item (n) SELECT i FROM generate_series(1, 5) i WHERE random() < 2;
SELECT setval('item_id_seq', 9), setval(pg_get_serial_sequence('item', 'id'), 9);
REVOKE ALL ON DATABASE shop FROM PUBLIC;
VACUUM ANALYZE item;

-- file drop_all runs stops
DO $$ DECLARE mine record; BEGIN
    FOR mine IN SELECT * FROM pg_tables WHERE tableowner = current_user LOOP
        EXECUTE format('DROP TABLE %I.%I CASCADE', mine.schemaname, mine.tablename);
    END LOOP;
END $$;

-- file clean_function runs stops
CREATE FUNCTION clean() RETURNS void LANGUAGE plpgsql AS $$
DECLARE mine record; command text;
BEGIN
    FOR mine IN SELECT tablename FROM pg_tables WHERE schemaname = 'public' LOOP
        command := 'TRUNCATE ' || 'public.' || mine.tablename;
        EXECUTE command;
    END LOOP;
END $$;
SELECT clean();

-- file sequence_in_string runs stops
CREATE TABLE item (id serial);
SELECT pg_catalog.setval('public.item_id_seq', 2, true);

-- file sequence_in_default runs stops
CREATE SEQUENCE item_id_seq;
CREATE TABLE item (id int DEFAULT nextval('public.item_id_seq'::regclass));
INSERT INTO item DEFAULT VALUES;

-- file all_sequences runs stops
SELECT setval(oid, 1) FROM pg_class WHERE relkind = 'S';

-- file large_objects runs stops
SELECT lo_unlink(oid) FROM pg_largeobject_metadata;

-- file trigger_named_like_schema stops stops
DROP TRIGGER audit ON audit.log;

-- file path_in_settings stops stops
UPDATE pg_settings SET setting = 'public' WHERE name = 'search_path';
DROP TABLE IF EXISTS item;

-- file revoke_in_block stops stops
DO $$ BEGIN IF true THEN REVOKE CONNECT ON DATABASE shop FROM PUBLIC; END IF; END $$;

-- file database_setting stops stops
DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET work_mem = 999', 'shop'); END $$;

-- file commands_from_query stops stops
DO $$ DECLARE command text; BEGIN
    SELECT 'ALTER ROLE CURRENT_USER RESET ALL' INTO command;
    EXECUTE command;
END $$;

-- file end_sessions stops stops
SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'web';

-- file alembic stops stops
BEGIN;
CREATE TABLE alembic_version (version_num varchar(32) PRIMARY KEY);
COMMIT;
CREATE INDEX CONCURRENTLY ix_log_msg ON audit.log (msg);
BEGIN;
ALTER TABLE item ADD COLUMN sku text;
COMMIT;

-- file audit_trigger stops stops
CREATE TABLE orders (id serial PRIMARY KEY, total int);
CREATE FUNCTION log_order() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN INSERT INTO audit.log (msg) VALUES (TG_OP); RETURN NEW; END $$;
CREATE TRIGGER log_order AFTER INSERT OR UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION log_order();
INSERT INTO orders (total) VALUES (10);

-- file database_settings stops stops
DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET timezone TO %L', current_database(), 'Europe/Oslo'); END $$;
CREATE TABLE event (id int PRIMARY KEY, at timestamptz);

-- file django_flush stops stops
BEGIN;
SELECT setval(pg_get_serial_sequence('"item"','id'), 1, false);
TRUNCATE "item";
COMMIT;

-- file dump_clean runs stops
SET statement_timeout = 0;
SET client_encoding = 'UTF8';
SELECT pg_catalog.set_config('search_path', '', false);
ALTER TABLE IF EXISTS ONLY public.item DROP CONSTRAINT IF EXISTS item_pkey;
DROP TABLE IF EXISTS public.item;
CREATE TABLE public.item (id integer NOT NULL, n integer);
ALTER TABLE public.item OWNER TO ann;
CREATE SEQUENCE public.item_id_seq;
COPY public.item (id, n) FROM stdin;
1	5
\.
SELECT pg_catalog.setval('public.item_id_seq', 1, true);

-- file dump_create stops stops
DROP DATABASE IF EXISTS shop_test;
CREATE DATABASE shop_test WITH TEMPLATE = template0;
ALTER DATABASE shop_test SET timezone TO 'Asia/Tokyo';
\connect shop_test
CREATE TABLE public.item (id int PRIMARY KEY, n int);

-- file dump_data stops stops
SET row_security = off;
SELECT pg_catalog.setval('audit.log_id_seq', 77, true);
INSERT INTO audit.log (id, msg) VALUES (77, 'restored');

-- file harden stops stops
CREATE TABLE secret (id int PRIMARY KEY);
ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO web;
REVOKE ALL ON DATABASE shop FROM PUBLIC;
COMMENT ON DATABASE shop IS 'hardened';

-- file harmless_partitions runs stops
CREATE TYPE state AS ENUM ('new', 'paid');
CREATE DOMAIN cents AS int CHECK (VALUE >= 0);
CREATE TABLE sale (id int, s state, c cents) PARTITION BY HASH (id);
DO $$ BEGIN FOR i IN 0..3 LOOP
EXECUTE format('CREATE TABLE sale_%s PARTITION OF sale FOR VALUES WITH (MODULUS 4, REMAINDER %s)', i, i);
END LOOP; END $$;
INSERT INTO sale SELECT g, 'new', g FROM generate_series(1, 20) g;
CREATE MATERIALIZED VIEW totals AS SELECT s, sum(c) FROM sale GROUP BY s;
VACUUM ANALYZE sale;

-- file harmless_trigger runs runs
CREATE TABLE post (id serial PRIMARY KEY, title text, updated_at timestamptz);
CREATE OR REPLACE FUNCTION touch() RETURNS trigger AS $$ BEGIN NEW.updated_at = now(); RETURN NEW; END $$ LANGUAGE plpgsql;
DROP TRIGGER IF EXISTS touch ON post;
CREATE TRIGGER touch BEFORE UPDATE ON post FOR EACH ROW EXECUTE FUNCTION touch();
INSERT INTO post VALUES (1, 'DROP DATABASE shop');
SELECT setval('post_id_seq', (SELECT max(id) FROM post));
GRANT SELECT ON post TO web;

-- file rails_structure runs stops
CREATE EXTENSION IF NOT EXISTS pgcrypto WITH SCHEMA public;
CREATE TABLE IF NOT EXISTS schema_migrations (version varchar PRIMARY KEY);
SET search_path TO "$user", public;
INSERT INTO "schema_migrations" (version) VALUES ('20240101');

-- file reset_owned stops stops
DROP OWNED BY CURRENT_USER CASCADE;
CREATE TABLE item (id serial PRIMARY KEY, n int);

-- file reset_schema runs stops
DROP SCHEMA public CASCADE;
CREATE SCHEMA public;
GRANT ALL ON SCHEMA public TO public;
CREATE TABLE item (id serial PRIMARY KEY, n int);

-- file reset_sequences runs stops
CREATE TABLE IF NOT EXISTS item (id serial PRIMARY KEY, n int);
SELECT setval(oid, 1, false) FROM pg_class WHERE relkind = 'S';

-- file role_bootstrap stops stops
CREATE TABLE account (id int PRIMARY KEY);
DO $$ BEGIN CREATE ROLE readonly NOLOGIN; EXCEPTION WHEN duplicate_object THEN NULL; END $$;
GRANT readonly TO web;

-- file role_settings stops stops
CREATE TABLE account (id int PRIMARY KEY);
ALTER ROLE CURRENT_USER SET statement_timeout = '30s';
ALTER USER ann PASSWORD 'dev';

-- file seed_helper stops stops
CREATE TABLE picture (id int PRIMARY KEY, body oid);
INSERT INTO picture VALUES (1, lo_from_bytea(0, 'abc'));
SELECT note('seeded');

-- file shared_sequence stops stops
CREATE TABLE invoice (id bigint PRIMARY KEY DEFAULT nextval('audit.log_id_seq'), total int);
INSERT INTO invoice (total) SELECT generate_series(1, 5);

-- file truncate_all runs stops
CREATE TABLE IF NOT EXISTS item (id serial PRIMARY KEY, n int);
DO $$ DECLARE r record; BEGIN
FOR r IN SELECT schemaname, tablename FROM pg_tables WHERE tableowner = 'ann' LOOP
EXECUTE format('TRUNCATE %I.%I RESTART IDENTITY CASCADE', r.schemaname, r.tablename);
END LOOP; END $$;

-- file tuning stops stops
CREATE TABLE bench (id int PRIMARY KEY);
ALTER SYSTEM SET work_mem = '64MB';
SELECT pg_reload_conf();

-- file later_piece stops stops
DO $$ BEGIN EXECUTE 'CREATE TABLE t (id int); ' || 'ALTER ROLE ann RESET ALL'; END $$;

-- file appended_piece stops stops
DO $$ DECLARE q text := 'CREATE TABLE t (id int);'; BEGIN q := q || 'ALTER ROLE ann RESET ALL'; EXECUTE q; END $$;

-- file kind_as_parameter stops stops
DO $$ BEGIN EXECUTE format('GRANT ALL ON %s %I TO web', 'DATABASE', 'shop'); END $$;

-- file forgotten_semicolon stops stops
CREATE SCHEMA app
GRANT ALL ON DATABASE shop TO web;
