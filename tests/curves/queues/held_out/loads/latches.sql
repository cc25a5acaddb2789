-- A worker owns an export through an advisory lock of its session, so the row does not change until the export is written.
CREATE TABLE export (id bigserial PRIMARY KEY, account int NOT NULL, written_at timestamptz);
CREATE INDEX export_open ON export (id) WHERE written_at IS NULL;
INSERT INTO export (account, written_at) VALUES (0, now());

-- transaction send
\set account random(1, 1000)
INSERT INTO export (account) VALUES (:account);

-- transaction work
WITH front AS MATERIALIZED (SELECT id FROM export WHERE written_at IS NULL ORDER BY id LIMIT 16)
SELECT coalesce((SELECT id FROM front WHERE pg_try_advisory_lock(id) LIMIT 1), 0) AS mine \gset
\if :mine > 0
SELECT count(*) AS still_open FROM export WHERE id = :mine AND written_at IS NULL \gset
\if :still_open > 0
\sleep 40 ms
UPDATE export SET written_at = now() WHERE id = :mine;
\endif
SELECT pg_advisory_unlock(:mine);
\else
\sleep 50 ms
\endif
