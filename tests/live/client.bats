#!/usr/bin/env bats
# What only PostgreSQL and MariaDB can show of the client: their quoting, their variables and their stored programs.

load common

# holds PRODUCT [FLAG...]: runs the SQL of the standard input, whose invariants must hold.
holds() {
    cat >app.sql
    "$ccsim" run app.sql --on "$@" --set experiment.warmup=0 --set experiment.duration=0.5s --set experiment.replications=1 \
        --set system.terminals=2 -q --no-plot --calibrate 0 -o out
    awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == "audit") at = i } NR == 2 { exit $at != "ok" }' \
        "$(find out -path '*measured*' -name runs.csv)"
}

@test "PostgreSQL gets back each kind of value" {
    holds postgres <<'SQL'
CREATE TABLE t (s text, b boolean, n numeric, f float8, a int[], j jsonb, z int);
COPY t FROM stdin WITH (FORMAT csv);
"“a”\'; --",t,1e90,NaN,"{1,2}","{""k"":""\""""}",
\.
CREATE TABLE seen (ok boolean);
CREATE FUNCTION note(boolean) RETURNS void BEGIN ATOMIC INSERT INTO seen VALUES ($1); END;
-- transaction echo
\set yes 1 < 2
SELECT * FROM t \gset
\if :b AND :yes
SELECT note((s, b, n, f, a, j) = (:s, :b, :n, :f, :a, :j) AND :z IS NULL AND b = :yes AND s = ':s' AND s = E':s'
    AND a[1:cardinality(a)] = a[:cardinality(a)] AND 5 # 1 = 4 AND j #>> '{k}' = '"') FROM t;
\endif
-- invariant same: SELECT bool_and(ok IS TRUE) FROM seen
SQL
}

@test "MariaDB gets back a text, and the config's value for @x" {
    holds mariadb --set variables.given=7 <<'SQL'
CREATE TABLE t (s text);
INSERT INTO t VALUES ('a\\''; -- ');
CREATE TABLE seen (ok int);
DELIMITER $$
CREATE PROCEDURE note(ok int) BEGIN IF true THEN INSERT INTO seen VALUES (ok); END IF; END$$
DELIMITER ;
SET @given = 1;
SELECT count(*) INTO @counted FROM t;
-- transaction echo
\set drawn 3
SET @own = @drawn + 1;
SELECT s AS text FROM t \gset
CALL note((SELECT s = :text AND s = ':text' AND @given = 7 AND @own = 4 AND @counted = 1 FROM t));
-- invariant same: SELECT min(coalesce(ok, 0)) FROM seen
SQL
}
