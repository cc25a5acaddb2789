CREATE TABLE acct (id int PRIMARY KEY, bal int);
CREATE TABLE log (id serial PRIMARY KEY, acct_id int, amt int, FOREIGN KEY (acct_id) REFERENCES acct (id));
INSERT INTO acct VALUES (1,100),(2,100),(3,100),(4,100),(5,100),(6,100),(7,100),(8,100);
-- session s0
BEGIN;
SELECT bal FROM acct WHERE id = 1 FOR UPDATE;
UPDATE acct SET bal = bal - 1 WHERE id = 1;
COMMIT;
-- session s1
BEGIN;
SELECT bal FROM acct WHERE id = 1 FOR UPDATE;
UPDATE acct SET bal = bal - 1 WHERE id = 1;
COMMIT;
-- session s2
BEGIN;
SELECT bal FROM acct WHERE id = 1 FOR UPDATE;
UPDATE acct SET bal = bal - 1 WHERE id = 1;
COMMIT;
-- session s3
BEGIN;
SELECT bal FROM acct WHERE id = 1 FOR UPDATE;
UPDATE acct SET bal = bal - 1 WHERE id = 1;
COMMIT;
-- session s4
BEGIN;
SELECT bal FROM acct WHERE id = 1 FOR UPDATE;
UPDATE acct SET bal = bal - 1 WHERE id = 1;
COMMIT;
