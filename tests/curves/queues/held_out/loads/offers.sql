-- No queue: offers to buy pile up, and a seller accepts only the best open one, so most offers are never accepted.
CREATE TABLE offer (id bigserial PRIMARY KEY, cents int NOT NULL, standing text NOT NULL DEFAULT 'open');
CREATE INDEX offer_best ON offer (standing, cents);
INSERT INTO offer (cents) SELECT 100 * i FROM generate_series(1, 50) AS i;
-- queue offer: none

-- transaction send
\set cents random(1, 10000)
INSERT INTO offer (cents) VALUES (:cents);

-- transaction work
\set asking random(9000, 9900)
UPDATE offer SET standing = 'accepted'
WHERE id = (SELECT id FROM offer WHERE standing = 'open' AND cents >= :asking ORDER BY cents DESC LIMIT 1 FOR UPDATE SKIP LOCKED);
\sleep 100 ms
