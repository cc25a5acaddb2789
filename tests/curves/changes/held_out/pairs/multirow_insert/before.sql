-- Before: send eight readings in one INSERT instead of eight
CREATE TABLE readings (id serial PRIMARY KEY, device_id int NOT NULL, channel_no int NOT NULL, reading int NOT NULL);

-- transaction upload, weight 1
\set d random(1, 5000)
\set v random(1, 1000)
BEGIN;
INSERT INTO readings (device_id, channel_no, reading) VALUES (:d, 1, :v + 1);
INSERT INTO readings (device_id, channel_no, reading) VALUES (:d, 2, :v + 2);
INSERT INTO readings (device_id, channel_no, reading) VALUES (:d, 3, :v + 3);
INSERT INTO readings (device_id, channel_no, reading) VALUES (:d, 4, :v + 4);
INSERT INTO readings (device_id, channel_no, reading) VALUES (:d, 5, :v + 5);
INSERT INTO readings (device_id, channel_no, reading) VALUES (:d, 6, :v + 6);
INSERT INTO readings (device_id, channel_no, reading) VALUES (:d, 7, :v + 7);
INSERT INTO readings (device_id, channel_no, reading) VALUES (:d, 8, :v + 8);
COMMIT;
