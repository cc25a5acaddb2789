-- No queue: discarded files stay in the bin for 30 days, and a cleaner removes only the few that are older.
CREATE TABLE discarded (id bigint AUTO_INCREMENT PRIMARY KEY, owner int NOT NULL, discarded_at datetime(6) NOT NULL, KEY by_age (discarded_at)) ENGINE=InnoDB;
INSERT INTO discarded (owner, discarded_at) VALUES (1, NOW(6) - INTERVAL 40 DAY), (2, NOW(6) - INTERVAL 35 DAY), (3, NOW(6) - INTERVAL 31 DAY), (4, NOW(6) - INTERVAL 2 DAY);

-- transaction send
\set owner random(1, 10000)
INSERT INTO discarded (owner, discarded_at) VALUES (:owner, NOW(6));

-- transaction work
DELETE FROM discarded WHERE discarded_at < NOW(6) - INTERVAL 30 DAY ORDER BY discarded_at LIMIT 2;
\sleep 500 ms
