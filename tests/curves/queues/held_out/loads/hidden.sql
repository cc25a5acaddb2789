-- A reader hides up to three beacons for 20 seconds, handles them, and then moves them to a history table.
CREATE TABLE beacon (id bigserial PRIMARY KEY, device int NOT NULL, hidden_until timestamptz NOT NULL, looks int NOT NULL DEFAULT 0);
CREATE INDEX beacon_shown ON beacon (hidden_until);
CREATE TABLE beacon_history (id bigint PRIMARY KEY, device int NOT NULL, looks int NOT NULL);
INSERT INTO beacon_history VALUES (0, 0, 1);

-- transaction send
\set device random(1, 5000)
INSERT INTO beacon (device, hidden_until) VALUES (:device, now());

-- transaction work
WITH shown AS (SELECT id FROM beacon WHERE hidden_until <= now() ORDER BY id LIMIT 3 FOR UPDATE SKIP LOCKED),
taken AS (UPDATE beacon SET hidden_until = now() + interval '20 seconds', looks = looks + 1 FROM shown WHERE beacon.id = shown.id RETURNING beacon.id)
SELECT count(*) AS n, coalesce(min(id), 0) AS low, coalesce(max(id), 0) AS high, coalesce(sum(id), 0)::bigint AS total FROM taken \gset
\if :n > 0
\set middle :total - :low - :high
\set effort 28 * :n
\sleep :effort ms
WITH gone AS (DELETE FROM beacon WHERE id IN (:low, :middle, :high) RETURNING id, device, looks)
INSERT INTO beacon_history SELECT id, device, looks FROM gone;
\else
\sleep 80 ms
\endif
