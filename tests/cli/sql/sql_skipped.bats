#!/usr/bin/env bats
# Objects that ccsim does not model are skipped, and only a statement that uses one is refused.

bats_require_minimum_version 1.5.0
load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >postgres.sql <<'END'
CREATE DOMAIN grade AS int CHECK (VALUE > 0);
CREATE TYPE pair AS (a int, b int);
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
CREATE FUNCTION twice(a int) RETURNS int LANGUAGE sql BEGIN ATOMIC SELECT 2 * a; END;
CREATE TABLE shop (id int PRIMARY KEY, n int, code text CHECK (is_code(code)), mark grade, note text);
CREATE TABLE item (id int PRIMARY KEY, shop int REFERENCES shop ON DELETE CASCADE, n int,
                   pair int[] DEFAULT ROW(1, 2));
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
    [[ $output == *'a.sql:17:5: '*'the table log'*'MyISAM'*'a.sql:18:5: '*'the table visit'*partitions* ]]
}

@test "the set-up cannot fire a trigger, and a session cannot create one" {
    echo 'DELETE FROM item;' >>postgres.sql
    refuses postgres 'SELECT 1' 'trigger gone of item'
    run -2 play mysql 'CREATE VIEW v AS SELECT 1'
    [[ $output == *'does not model views'* ]]
}

# below STATEMENT...: appends the statements to the schema of PostgreSQL.
below() { printf '%s;\n' "$@" >>postgres.sql; }

@test "a DO block that only avoids duplicates is run, and one that only grants is ignored" {
    local key='ALTER TABLE page ADD CONSTRAINT in_room FOREIGN KEY (n) REFERENCES room'
    below 'INSERT INTO room VALUES (0, 0, 0)' \
        "DO \$\$ BEGIN CREATE TYPE mood AS ENUM ('sad'); EXCEPTION WHEN duplicate_object THEN NULL; END \$\$" \
        "DO \$\$ BEGIN CREATE TYPE mood AS ENUM ('glad'); EXCEPTION WHEN duplicate_object THEN NULL; END \$\$" \
        "DO \$x\$ BEGIN IF NOT EXISTS (SELECT FROM pg_constraint WHERE conname = 'in_room') THEN $key; END IF; END \$x\$" \
        "DO \$\$ BEGIN $key ON DELETE CASCADE; EXCEPTION WHEN others THEN NULL; END \$\$" \
        "DO \$\$ DECLARE r text; BEGIN IF true THEN GRANT ALL ON page TO PUBLIC; END IF; END \$\$" \
        'CREATE TABLE day (mood mood)'
    run -0 play postgres 'UPDATE page SET n = 5' "INSERT INTO day VALUES ('sad')"
    [[ $output == *in_room* && $output == *sad* && $output != *22P02* ]]
}

@test "any other program of the set-up makes ccsim skip the tables that it may change" {
    below "CREATE FUNCTION fill() RETURNS void LANGUAGE sql AS 'INSERT INTO room VALUES (7)'" 'DO $$ BEGIN PERFORM fill(); END $$' \
        "DO \$\$ BEGIN IF now() > '2000-01-01' THEN ALTER TABLE page ADD CHECK (n < 5); END IF; END \$\$"
    refuses postgres 'SELECT * FROM room' 'table room'
    refuses postgres 'UPDATE page SET n = 5' 'table page'
    run -0 play postgres 'UPDATE shop SET n = 5'
    below "DO \$\$ BEGIN EXECUTE 'TRUNCATE sh' || 'op'; END \$\$"
    run -2 play postgres 'UPDATE shop SET n = 5'
    [[ $output == *'DO blocks, and this one may change any table'*'--on postgres' ]]
}

@test "an enum has its added labels in their order" {
    below "CREATE TYPE size AS ENUM ('s', 'l')" "CREATE TYPE other AS ENUM ('s', 'l')" \
        "CREATE TABLE box (a size DEFAULT 's'::size, b other)" "ALTER TYPE size RENAME TO volume" \
        "ALTER TYPE volume ADD VALUE 'm' BEFORE 'l'" "INSERT INTO box (a) VALUES ('l'), ('m'), (DEFAULT)"
    run -0 play postgres "SELECT count(*) + 40 FROM box WHERE a < 'l'" "INSERT INTO box (b) VALUES ('m')"
    [[ $output == *42* && $output == *22P02* ]]
    below "ALTER TYPE volume RENAME VALUE 's' TO 'xs'"
    refuses postgres 'SELECT * FROM box' 'table box'
}

@test "a dropped or disabled trigger does not count" {
    below 'DROP TRIGGER noted ON shop' 'ALTER TABLE item DISABLE TRIGGER ALL' 'DELETE FROM item'
    run -0 play postgres "UPDATE shop SET note = 'c'"
    refuses postgres 'SELECT * FROM item' 'disabled foreign keys of item'
    below 'ALTER TABLE item ENABLE TRIGGER ALL'
    run -0 play postgres 'SELECT * FROM item'
    refuses postgres 'DELETE FROM item' 'trigger gone of item'
    echo 'DROP TRIGGER IF EXISTS gone;' >>mysql.sql
    run -0 play mysql 'DELETE FROM item'
}

@test "temporary tables and sequences with CYCLE are skipped, and # in a body begins no comment" {
    below 'CREATE TEMPORARY TABLE draft (n int)' 'INSERT INTO draft VALUES (1)' 'CREATE SEQUENCE ring MAXVALUE 2 CYCLE' \
        "CREATE TABLE turn (n int DEFAULT nextval('ring'))" "SELECT setval('ring', 2)" \
        'CREATE FUNCTION flip(int) RETURNS int LANGUAGE sql BEGIN ATOMIC SELECT ($1 # 3); END'
    run -0 play postgres 'INSERT INTO turn VALUES (1)'
    refuses postgres 'INSERT INTO turn DEFAULT VALUES' 'sequence ring'
    refuses postgres "SELECT nextval('ring')" 'sequence ring'
    refuses postgres 'SELECT * FROM draft' 'temporary table draft'
}

@test "each refusal at the border gives a command with --on that fits the subcommand" {
    local statement
    for statement in 'SELECT rank() OVER () FROM shop' 'SELECT unknown(1)' 'CALL tidy()' \
        'CREATE VIEW v AS SELECT 1' 'SELECT unnest(pair) FROM item' 'SELECT * FROM totals'; do
        { cat postgres.sql && printf -- '-- transaction a\n%s;\n' "$statement"; } >a.sql
        run -2 "$ccsim" play a.sql
        [[ $output == *': ccsim play a.sql --on postgres' ]]
        run -2 "$ccsim" explore a.sql
        [[ $output == *': ccsim explore a.sql --on postgres'* ]]
        run -2 "$ccsim" run a.sql
        [[ $output == *': ccsim run a.sql --on postgres'* ]]
    done
    run -2 play postgres 'SELECT absent FROM shop'
    [[ $output != *--on* ]]
}

@test "a dump may tune an index, and may spell a text in hexadecimal digits" {
    below 'CREATE INDEX by_n ON shop ((n + 1))' 'ALTER INDEX by_n ALTER COLUMN 1 SET STATISTICS 500'
    run -0 play postgres 'UPDATE shop SET n = 7'
    echo "CREATE TABLE tag (s char(9)); INSERT INTO tag VALUES (X'616263646566676869'), (0x41); FLUSH PRIVILEGES;" >>mysql.sql
    run -0 play mysql "SELECT concat(s, '!') FROM tag WHERE s IN ('abcdefghi', 0x41)"
    [[ $output == *abcdefghi!*A!* ]]
}

@test "a system variable in a column skips only that table" {
    echo 'CREATE TABLE odd (id int PRIMARY KEY, n int ON UPDATE @@timestamp);' >>mysql.sql
    run -0 play mysql 'SELECT 1'
}

@test "explore and play cite the file and the line of a skipped object" {
    echo 'CREATE TABLE t (id int PRIMARY KEY);' >tables.sql
    echo 'CREATE VIEW v AS SELECT id FROM t;' >views.sql
    echo 'T1: SELECT * FROM v;' >steps.sql
    run -2 "$ccsim" explore tables.sql views.sql steps.sql -a postgres
    [[ $output == *"the view v (views.sql:1: "* ]]

    printf '\\i %s\n' tables.sql views.sql steps.sql >all.sql
    run -2 "$ccsim" play all.sql -a postgres
    [[ $output == *"the view v (views.sql:1: "* ]]
}
