-- After: drop two unused indexes from the audit log
CREATE TABLE audit_log (id serial PRIMARY KEY, user_id int NOT NULL, object_id int NOT NULL);
CREATE INDEX audit_user ON audit_log (user_id);
CREATE TABLE documents (id int PRIMARY KEY, revision int NOT NULL);
INSERT INTO documents SELECT i, 1 FROM generate_series(1, 10000) AS s(i);

-- transaction edit, weight 1
\set u random(1, 3000)
\set d random(1, 10000)
BEGIN;
UPDATE documents SET revision = revision + 1 WHERE id = :d;
INSERT INTO audit_log (user_id, object_id) VALUES (:u, :d);
COMMIT;
