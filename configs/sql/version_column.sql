-- How does a version column stop a lost update?
--
-- goal: make an UPDATE change no row
--
-- explanation: Both editors read version 1. The second UPDATE waits, tests its condition again, and changes 0 rows.
-- The application must notice that count and start again.
CREATE TABLE page (id int PRIMARY KEY, body text, version int NOT NULL);
INSERT INTO page VALUES (1, 'draft', 1);

alice: SELECT body, version FROM page WHERE id = 1;
bob:   SELECT body, version FROM page WHERE id = 1;
alice: BEGIN;
alice: UPDATE page SET body = 'by alice', version = 2 WHERE id = 1 AND version = 1;
bob:   UPDATE page SET body = 'by bob', version = 2 WHERE id = 1 AND version = 1;
alice: COMMIT;
