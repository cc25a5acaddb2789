-- After: autocommit six independent updates instead of holding their locks in one transaction
CREATE TABLE inboxes (id int PRIMARY KEY, unread int NOT NULL);
INSERT INTO inboxes SELECT i, 0 FROM generate_series(1, 18000) AS s(i);

-- transaction notify_team, weight 1
\set u random(1, 3000)
UPDATE inboxes SET unread = unread + 1 WHERE id = :u + 0;
UPDATE inboxes SET unread = unread + 1 WHERE id = :u + 3000;
UPDATE inboxes SET unread = unread + 1 WHERE id = :u + 6000;
UPDATE inboxes SET unread = unread + 1 WHERE id = :u + 9000;
UPDATE inboxes SET unread = unread + 1 WHERE id = :u + 12000;
UPDATE inboxes SET unread = unread + 1 WHERE id = :u + 15000;
