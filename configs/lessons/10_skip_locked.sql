-- How can workers share a job queue without waiting?
--
-- Three jobs are open. Each worker locks the first open job, and marks it as done. Alice uses a plain FOR UPDATE, and
-- Bob adds SKIP LOCKED. The database is PostgreSQL at READ COMMITTED.
--
-- algorithms: postgres, innodb-rc, postgres-rr
-- predict: One worker has locked the first job, and the other looks for a job. Who would have to wait?
-- choice: Alice for Bob, and Bob for Alice.
-- answer: Only Alice for Bob.
-- choice: Neither of them.
-- goal: Make a worker wait although jobs are free.
-- reached: wait
-- live: job_queue
--
-- explanation: Alice waits for the first job, although two others are free. She then finds it done, and takes the
-- second. SKIP LOCKED leaves out locked rows, so Bob gets a job at once in every order.
--
-- A query with SKIP LOCKED sees only a part of the table. This suits a queue, but not a count or a sum.
CREATE TABLE job (id int PRIMARY KEY, task varchar(20), done_by varchar(20));
INSERT INTO job VALUES (1, 'send mail', NULL), (2, 'print bill', NULL), (3, 'pack box', NULL);

Alice: BEGIN;
Bob:   BEGIN;
Bob:   SELECT id FROM job WHERE done_by IS NULL ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED \gset
Alice: SELECT id FROM job WHERE done_by IS NULL ORDER BY id LIMIT 1 FOR UPDATE \gset
Bob:   UPDATE job SET done_by = 'Bob' WHERE id = :id;
Bob:   COMMIT;
Alice: UPDATE job SET done_by = 'Alice' WHERE id = :id;
Alice: COMMIT;
