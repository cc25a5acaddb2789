-- Why do two MySQL sessions deadlock when each adds a comment and counts it?
--
-- goal: make two comments deadlock
--
-- explanation: The check of the foreign key takes a shared lock on the post. Both sessions then need an exclusive
-- lock on it. Update the post first. Under -a postgres, the check takes a weaker lock that admits the UPDATE.
CREATE TABLE post (id int PRIMARY KEY, comments int NOT NULL) ENGINE=InnoDB;
CREATE TABLE comment (
  id int PRIMARY KEY,
  post_id int NOT NULL,
  CONSTRAINT comment_post FOREIGN KEY (post_id) REFERENCES post (id)
) ENGINE=InnoDB;
INSERT INTO post VALUES (1, 0);

T1: BEGIN;
T2: BEGIN;
T1: INSERT INTO comment VALUES (1, 1);
T2: INSERT INTO comment VALUES (2, 1);
T1: UPDATE post SET comments = comments + 1 WHERE id = 1;
T2: UPDATE post SET comments = comments + 1 WHERE id = 1;
T1: COMMIT;
T2: COMMIT;
