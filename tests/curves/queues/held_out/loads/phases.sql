-- A worker commits that it has begun a render, does the work outside any transaction, and then commits that it has ended.
CREATE TABLE render (id bigserial PRIMARY KEY, phase text NOT NULL DEFAULT 'waiting', urgency int NOT NULL, starts int NOT NULL DEFAULT 0,
  not_before timestamptz NOT NULL DEFAULT now(), begun_at timestamptz, ended_at timestamptz);
CREATE INDEX render_order ON render (phase, urgency, not_before, id);
INSERT INTO render (phase, urgency, ended_at) SELECT 'ended', 1, now() FROM generate_series(1, 50);

-- transaction send
\set urgency random(1, 3)
INSERT INTO render (urgency) VALUES (:urgency);

-- transaction work
\set effort random(30, 70)
WITH next AS (SELECT id FROM render WHERE phase = 'waiting' AND not_before <= now() ORDER BY urgency, not_before, id LIMIT 1 FOR UPDATE SKIP LOCKED),
begun AS (UPDATE render SET phase = 'busy', starts = starts + 1, begun_at = now() FROM next WHERE render.id = next.id RETURNING render.id)
SELECT coalesce(max(id), 0) AS mine FROM begun \gset
\if :mine > 0
\sleep :effort ms
UPDATE render SET phase = 'ended', ended_at = now() WHERE id = :mine AND phase = 'busy';
\else
\sleep 60 ms
\endif
