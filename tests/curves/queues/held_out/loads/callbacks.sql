-- A worker reserves a callback with one update; one call in five fails and is tried again a second later, at most four times in all.
CREATE TABLE callback (id bigint AUTO_INCREMENT PRIMARY KEY, misses int NOT NULL DEFAULT 0, next_try datetime(6) NOT NULL,
  held_by bigint, held_since datetime(6), given_up_at datetime(6), KEY by_time (next_try), KEY by_holder (held_by)) ENGINE=InnoDB;
INSERT INTO callback (next_try) VALUES (NOW(6));

-- transaction send
INSERT INTO callback (next_try) VALUES (NOW(6));

-- transaction work
\set token random(1, 2000000000)
\set luck random(1, 5)
SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED;
UPDATE callback SET held_by = :token, held_since = NOW(6)
WHERE given_up_at IS NULL AND next_try <= NOW(6) AND (held_since IS NULL OR held_since < NOW(6) - INTERVAL 1 HOUR) ORDER BY next_try LIMIT 1;
\if :ROW_COUNT > 0
SELECT id AS mine, misses AS missed FROM callback WHERE held_by = :token \gset
\sleep 50 ms
\if :luck > 1
DELETE FROM callback WHERE id = :mine;
\elif :missed < 3
UPDATE callback SET misses = misses + 1, next_try = NOW(6) + INTERVAL 1 SECOND, held_by = NULL, held_since = NULL WHERE id = :mine;
\else
UPDATE callback SET misses = misses + 1, given_up_at = NOW(6), held_by = NULL, held_since = NULL WHERE id = :mine;
\endif
\else
\sleep 100 ms
\endif
