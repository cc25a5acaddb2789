-- Each letter stays in one table, while its ticket moves from an in-tray table to a desk table and is then thrown away.
CREATE TABLE letter (id bigint AUTO_INCREMENT PRIMARY KEY, pages int NOT NULL, printed_at datetime(6)) ENGINE=InnoDB;
CREATE TABLE in_tray (id bigint AUTO_INCREMENT PRIMARY KEY, letter_id bigint NOT NULL, weight int NOT NULL,
  UNIQUE KEY one_ticket (letter_id), KEY tray_order (weight, letter_id)) ENGINE=InnoDB;
CREATE TABLE on_desk (letter_id bigint PRIMARY KEY, clerk int NOT NULL) ENGINE=InnoDB;
INSERT INTO letter (pages, printed_at) VALUES (1, NOW(6));

-- transaction send
\set pages random(1, 20)
BEGIN;
INSERT INTO letter (pages) VALUES (:pages);
INSERT INTO in_tray (letter_id, weight) VALUES (LAST_INSERT_ID(), 0);
COMMIT;

-- transaction work
\set mine 0
SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED;
BEGIN;
SELECT id AS ticket, letter_id AS mine FROM in_tray ORDER BY weight, letter_id LIMIT 1 FOR UPDATE SKIP LOCKED \gset
\if :mine > 0
INSERT INTO on_desk (letter_id, clerk) VALUES (:mine, :client_id);
DELETE FROM in_tray WHERE id = :ticket;
COMMIT;
\sleep 90 ms
BEGIN;
UPDATE letter SET printed_at = NOW(6) WHERE id = :mine;
DELETE FROM on_desk WHERE letter_id = :mine;
COMMIT;
\else
COMMIT;
\sleep 100 ms
\endif
