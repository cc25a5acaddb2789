-- Can upserts deadlock in PostgreSQL?
--
-- goal: make the two upserts deadlock
--
-- explanation: An upsert waits for an uncommitted insert of the same key. The two sessions write their keys in
-- opposite orders. Sort the keys before writing them.
CREATE TABLE tag (name text PRIMARY KEY, uses int NOT NULL);

T1: BEGIN;
T2: BEGIN;
T1: INSERT INTO tag VALUES ('red', 1) ON CONFLICT (name) DO UPDATE SET uses = tag.uses + 1;
T2: INSERT INTO tag VALUES ('blue', 1) ON CONFLICT (name) DO UPDATE SET uses = tag.uses + 1;
T1: INSERT INTO tag VALUES ('blue', 1) ON CONFLICT (name) DO UPDATE SET uses = tag.uses + 1;
T2: INSERT INTO tag VALUES ('red', 1) ON CONFLICT (name) DO UPDATE SET uses = tag.uses + 1;
T1: COMMIT;
T2: COMMIT;
