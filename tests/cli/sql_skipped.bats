#!/usr/bin/env bats
# Objects that ccsim does not model are skipped, and only a statement that uses one is refused.

bats_require_minimum_version 1.5.0
load common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >postgres.sql <<'END'
CREATE DOMAIN grade AS int CHECK (VALUE > 0);
CREATE TYPE pair AS (a int, b int);
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
CREATE FUNCTION twice(a int) RETURNS int LANGUAGE sql BEGIN ATOMIC SELECT 2 * a; END;
CREATE TABLE shop (id int PRIMARY KEY, n int, code text CHECK (is_code(code)), mark grade, note text);
CREATE TABLE item (id int PRIMARY KEY, shop int REFERENCES shop ON DELETE CASCADE, n int,
                   pair int[] DEFAULT ARRAY[1, 2]);
CREATE TABLE room (id int PRIMARY KEY, n int, tag int, UNIQUE NULLS NOT DISTINCT (tag));
CREATE TABLE diary (id int PRIMARY KEY, room int REFERENCES room) PARTITION BY RANGE (id);
CREATE TABLE diary_1 PARTITION OF diary FOR VALUES FROM (0) TO (9);
CREATE TABLE page (id int PRIMARY KEY, diary int REFERENCES diary, n int);
CREATE MATERIALIZED VIEW totals AS SELECT sum(n) AS n FROM shop;
CREATE INDEX ON totals (n);
CREATE INDEX ON shop USING gin (to_tsvector('simple'::regconfig, note));
INSERT INTO shop VALUES (1, 0, 'a', 1, 'b');
INSERT INTO diary VALUES (1, NULL);
INSERT INTO page VALUES (1, 1, 0);
CREATE TRIGGER noted BEFORE UPDATE OF note ON shop FOR EACH ROW EXECUTE FUNCTION keep();
CREATE TRIGGER gone AFTER DELETE ON item FOR EACH ROW EXECUTE FUNCTION keep();
REFRESH MATERIALIZED VIEW totals;
SELECT * FROM pg_catalog.pg_restore_relation_stats('version', '180000'::integer, 'relname', 'shop');
END
    cat >mysql.sql <<'END'
CREATE TABLE `shop` (`id` int NOT NULL, `n` int, PRIMARY KEY (`id`)) ENGINE=InnoDB;
CREATE TABLE `item` (`id` int PRIMARY KEY, `shop` int, FOREIGN KEY (`shop`) REFERENCES `shop` (`id`) ON DELETE CASCADE);
CREATE TABLE `log` (`id` int) ENGINE=MyISAM;
CREATE TABLE `visit` (`id` int PRIMARY KEY) ENGINE=InnoDB /*!50100 PARTITION BY HASH (id) PARTITIONS 2 */;
INSERT INTO `shop` VALUES (1,0);
INSERT INTO `log` VALUES (1);
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`a`@`b`*/ /*!50003 TRIGGER `gone` AFTER DELETE ON `item` FOR EACH ROW BEGIN
  INSERT INTO log VALUES (OLD.id);
END */;;
CREATE DEFINER=`a`@`b` PROCEDURE `tidy`() BEGIN DELETE FROM log; END ;;
DELIMITER ;
/*!50001 CREATE TABLE `totals` (`n` int) */;
/*!50001 CREATE ALGORITHM=UNDEFINED */
/*!50013 DEFINER=`a`@`b` SQL SECURITY DEFINER */
/*!50001 VIEW `totals` AS select sum(`n`) AS `n` from `shop` */;
END
}

# play DIALECT STATEMENT...: plays the statements below the schema of the dialect.
play() {
    { cat "$1.sql" && printf 'T1: %s;\n' "${@:2}"; } >a.sql
    "$ccsim" play a.sql -a "$1"
}

# refuses DIALECT STATEMENT OBJECT
refuses() {
    run -2 play "$1" "$2"
    [[ $output == *"this statement uses the $3 (line "*"ccsim play a.sql --on $1"* ]]
}

@test "statements that use no skipped object play, and one note counts the objects" {
    run -0 play postgres 'UPDATE shop SET n = 7 WHERE id = 1' 'UPDATE page SET n = 8' 'UPDATE room SET n = 1' \
        'INSERT INTO item VALUES (1, 1, 0, NULL)'
    [[ $output == *'ccsim skipped 14 objects'*'the domain grade'* && $output == *'(1, 1, 8)'* ]]
    run -0 play mysql 'UPDATE shop SET n = 7' 'INSERT INTO item VALUES (1, 1)'
    [[ $output == *'ccsim skipped 5 objects'* ]]
}

@test "a trigger counts only for its events and columns, and in PostgreSQL also for a cascade" {
    refuses postgres "UPDATE shop SET note = 'c'" 'trigger noted of shop'
    refuses postgres 'DELETE FROM shop' 'trigger gone of item'
    refuses mysql 'DELETE FROM item' 'trigger gone of item'
    refuses mysql 'REPLACE INTO item VALUES (1, 1)' 'trigger gone of item'
    run -0 play mysql 'DELETE FROM shop'
}

@test "a skipped part of a table refuses the statements that need it" {
    refuses postgres "UPDATE shop SET code = 'c'" 'check of shop'
    refuses postgres 'SELECT n FROM shop WHERE mark > 1' 'column mark of shop'
    refuses postgres 'INSERT INTO item (id) VALUES (1)' 'default pair of item'
    refuses postgres 'INSERT INTO room VALUES (1, 1, NULL)' 'index of room'
}

@test "skipped tables, views and functions are refused by name, also behind a foreign key" {
    refuses postgres 'SELECT (SELECT n FROM totals)' 'view totals'
    refuses postgres 'SELECT twice(1)' 'function twice'
    refuses postgres 'LOCK TABLE diary_1' 'table diary_1'
    refuses postgres 'UPDATE page SET diary = 2' 'foreign key page_diary_fkey of page'
    refuses mysql 'SELECT * FROM totals' 'view totals'
    refuses mysql 'SELECT * FROM visit' 'table visit'
    run -2 play postgres 'UPDATE room SET id = 2'
    [[ $output == *'the table diary'* ]]
}

@test "several obstacles are reported together" {
    run -2 play mysql 'SELECT * FROM log' 'SELECT * FROM visit'
    [[ $output == *'a.sql:17:5: '*'the table log'*'MyISAM'*'Line 18 uses the table visit'*partitions* ]]
}

@test "the set-up cannot fire a trigger, and a session cannot create one" {
    echo 'DELETE FROM item;' >>postgres.sql
    refuses postgres 'SELECT 1' 'trigger gone of item'
    run -2 play mysql 'CREATE VIEW v AS SELECT 1'
    [[ $output == *'does not model views'* ]]
}
