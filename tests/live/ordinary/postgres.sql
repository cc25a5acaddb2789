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
