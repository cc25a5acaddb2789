-- Can both doctors go off call, although each checks that the other stays?
--
-- goal: leave no doctor on call
--
-- explanation: The transactions change different rows, so neither waits. This is write skew. It happens at READ
-- COMMITTED and at REPEATABLE READ. With --level serializable, one COMMIT fails.
CREATE TABLE doctor (name varchar(20) PRIMARY KEY, on_call boolean NOT NULL);
INSERT INTO doctor VALUES ('alice', true), ('bob', true);

alice: BEGIN;
bob:   BEGIN;
alice: SELECT count(*) AS n FROM doctor WHERE on_call \gset
bob:   SELECT count(*) AS n FROM doctor WHERE on_call \gset
alice: UPDATE doctor SET on_call = false WHERE name = 'alice' AND :n >= 2;
bob:   UPDATE doctor SET on_call = false WHERE name = 'bob' AND :n >= 2;
alice: COMMIT;
bob:   COMMIT;

-- invariant a doctor is on call: SELECT count(*) >= 1 FROM doctor WHERE on_call
