\set id random(1, 3)
BEGIN;
UPDATE stock SET quantity = quantity - 1 WHERE id = :id;
\sleep 20 ms
COMMIT;
