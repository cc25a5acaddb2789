-- After: send eight readings in one INSERT instead of eight
CREATE TABLE readings (id serial PRIMARY KEY, device_id int NOT NULL, channel_no int NOT NULL, reading int NOT NULL);

-- transaction upload, weight 1
\set d random(1, 5000)
\set v random(1, 1000)
BEGIN;
INSERT INTO readings (device_id, channel_no, reading) VALUES (:d, 1, :v + 1), (:d, 2, :v + 2), (:d, 3, :v + 3), (:d, 4, :v + 4), (:d, 5, :v + 5), (:d, 6, :v + 6), (:d, 7, :v + 7), (:d, 8, :v + 8);
COMMIT;
