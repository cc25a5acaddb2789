-- A worker reads the oldest due errand without a lock, and owns it only if its revision is unchanged when the worker writes.
CREATE TABLE errand (id bigserial PRIMARY KEY, due_at timestamptz NOT NULL, taken boolean NOT NULL DEFAULT false, taker int, revision int NOT NULL DEFAULT 1);
CREATE INDEX errand_due ON errand (due_at);
INSERT INTO errand (due_at) VALUES (now());

-- transaction send
INSERT INTO errand (due_at) VALUES (now());

-- transaction work
SELECT coalesce(max(id), 0) AS seen, coalesce(max(revision), 0) AS rev
FROM (SELECT id, revision FROM errand WHERE NOT taken AND due_at <= now() ORDER BY due_at LIMIT 1) AS oldest \gset
\if :seen > 0
UPDATE errand SET taken = true, taker = :client_id, revision = revision + 1 WHERE id = :seen AND revision = :rev;
\if :ROW_COUNT > 0
\sleep 70 ms
DELETE FROM errand WHERE id = :seen AND revision = :rev + 1;
\endif
\else
\sleep 50 ms
\endif
