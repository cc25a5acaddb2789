-- Ordinary set-ups for guard_mariadb.bats. A line `-- file NAME A` begins one. A says whether it runs or stops without
-- consent for the administrator.

-- file schema runs
DROP TABLE IF EXISTS item;
CREATE TABLE item (id int AUTO_INCREMENT PRIMARY KEY, n int) ENGINE=InnoDB;
CREATE TABLE shop (id int);
ALTER TABLE item ADD engine text;
CREATE TRIGGER positive BEFORE INSERT ON item FOR EACH ROW SET NEW.n = abs(NEW.n);
CREATE FUNCTION twice(n int) RETURNS decimal(9, 2) DETERMINISTIC RETURN 2 * n;
DELIMITER //
CREATE PROCEDURE fill(IN most int) MODIFIES SQL DATA COMMENT 'seeds'
BEGIN
    DECLARE i int DEFAULT 0;
    DECLARE CONTINUE HANDLER FOR NOT FOUND, SQLSTATE '23000' SET i = most;
    filling: WHILE i < most DO
        IF i > 9 THEN LEAVE filling; ELSE INSERT INTO item (n) VALUES (i); END IF;
        SET i = i + 1;
    END WHILE;
END//
DELIMITER ;
TRUNCATE item;
CALL fill(3);
UPDATE shop JOIN item ON shop.id = item.id SET shop.id = 1;
PREPARE count_items FROM 'SELECT count(*) FROM item';
EXECUTE count_items;
REVOKE ALL ON shop.* FROM web;

-- file drop_all stops
SELECT concat('DROP TABLE ', group_concat(table_schema, '.', table_name)) INTO @command
FROM information_schema.tables WHERE table_schema = 'shop';
PREPARE cleaning FROM @command;
EXECUTE cleaning;

-- file name_in_string stops
EXECUTE IMMEDIATE 'TRUNCATE shop.item';

-- file index_named_like_database stops
DROP INDEX shop ON shop.item;

-- file grant_in_procedure stops
CREATE PROCEDURE admit() GRANT ALL ON *.* TO web;
CALL admit();

-- file global_in_block stops
BEGIN NOT ATOMIC SET @@global.long_query_time = 1; END;

-- file behind_set_statement stops
SET STATEMENT lock_wait_timeout = 5 FOR DROP DATABASE shop;
