-- A limit on the uses of a coupon. Most purchases have no coupon.
-- Run with -c 32 -T 30 at ser
CREATE TABLE purchase (id bigserial PRIMARY KEY, coupon int, cents int);
CREATE INDEX purchase_coupon ON purchase (coupon);
INSERT INTO purchase (coupon, cents) SELECT CASE WHEN i % 4 = 0 THEN i * 7919 % 9001 END, 1 FROM generate_series(1, 60000) AS i;
ANALYZE;

-- transaction call
\set pause random(180, 420)
\set c random(0, 9000)
BEGIN;
SELECT count(*) FROM purchase WHERE coupon = :c;
\sleep :pause ms
INSERT INTO purchase (coupon, cents) VALUES (:c, 1);
COMMIT;
