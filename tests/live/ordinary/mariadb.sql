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

-- file audit_trigger stops
CREATE TABLE orders (id int PRIMARY KEY);
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`root`@`localhost`*/ /*!50003 TRIGGER t AFTER INSERT ON orders FOR EACH ROW BEGIN INSERT INTO audit.log (msg) VALUES ('order'); END */;;
DELIMITER ;
INSERT INTO orders VALUES (1);

-- file charset stops
CREATE TABLE note (id int PRIMARY KEY);
ALTER DATABASE shop CHARACTER SET latin1;

-- file drop_listed stops
SELECT GROUP_CONCAT(table_schema, '.', table_name) INTO @t FROM information_schema.tables WHERE table_schema = 'shop';
SET @s = CONCAT('DROP TABLE ', @t);
PREPARE s FROM @s;
EXECUTE s;

-- file dump_databases stops
/*!40101 SET NAMES utf8mb4 */;
/*!40000 DROP DATABASE IF EXISTS `shop`*/;
CREATE DATABASE /*!32312 IF NOT EXISTS*/ `shop`;
USE `shop`;
CREATE TABLE `item` (id int PRIMARY KEY, n int);
LOCK TABLES `item` WRITE;
INSERT INTO `item` VALUES (1,1);
UNLOCK TABLES;

-- file harmless_procedure runs
DROP TABLE IF EXISTS sale;
CREATE TABLE sale (id int PRIMARY KEY, n int) PARTITION BY HASH (id) PARTITIONS 2;
DELIMITER //
CREATE PROCEDURE fill(k int) BEGIN WHILE k > 0 DO INSERT INTO sale VALUES (k, 0); SET k = k - 1; END WHILE; END//
CREATE TRIGGER b BEFORE INSERT ON sale FOR EACH ROW SET NEW.n = 1//
DELIMITER ;
CALL fill(10);

-- file swap stops
CREATE TABLE item_new (id int PRIMARY KEY, n bigint);
RENAME TABLE shop.item TO item_old, item_new TO shop.item;

-- file tuning stops
SET foreign_key_checks = 0, @@global.max_connections = 500;
CREATE TABLE bench (id int PRIMARY KEY);

-- file users stops
CREATE TABLE account (id int PRIMARY KEY);
GRANT SELECT ON account TO 'web'@'localhost';
SET PASSWORD FOR 'web'@'localhost' = PASSWORD('dev');
FLUSH PRIVILEGES;

-- file view_seed stops
CREATE VIEW stock AS SELECT * FROM shop.item;
UPDATE stock SET n = 100;
CREATE TABLE invoice (id int PRIMARY KEY DEFAULT NEXTVAL(shop.seq));
INSERT INTO invoice VALUES ();

-- file workbench stops
SET @OLD_FOREIGN_KEY_CHECKS=@@FOREIGN_KEY_CHECKS, FOREIGN_KEY_CHECKS=0;
DROP TABLE IF EXISTS `shop`.`item` ;
CREATE TABLE IF NOT EXISTS `shop`.`item` (id INT PRIMARY KEY, n INT) ENGINE = InnoDB;
