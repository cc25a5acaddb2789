-- No queue: all members get notices, but only one member in ten ever visits and marks the oldest unseen ones as seen.
CREATE TABLE notice (id bigserial PRIMARY KEY, member int NOT NULL, seen_at timestamptz);
CREATE INDEX notice_unseen ON notice (member, id) WHERE seen_at IS NULL;
INSERT INTO notice (member) SELECT i FROM generate_series(1, 200) AS i;

-- transaction send
\set member random(1, 200)
INSERT INTO notice (member) VALUES (:member);

-- transaction work
\set member random(1, 20)
UPDATE notice SET seen_at = now() WHERE id IN (SELECT id FROM notice WHERE member = :member AND seen_at IS NULL ORDER BY id LIMIT 5 FOR UPDATE);
\sleep 100 ms
