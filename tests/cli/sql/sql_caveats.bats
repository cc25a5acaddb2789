#!/usr/bin/env bats
# The notes on where a real server may differ, and the locks of MIN, MAX and DDL.
# shellcheck disable=SC2154 # common.bash sets ccsim
load ../common
load sql_plans

# note_of ALGORITHM LINE...: sets `output` to the note of a play of these lines.
note_of() {
    { schema && printf '%s\n' "${@:2}"; } >case.sql
    "$ccsim" play case.sql -a "$1" --json >case.json
    output=$(jq -r '.note // ""' case.json)
    echo "${*:2}: $output"
}

# says ALGORITHM STATEMENT WORDS
says() {
    note_of "$1" "T1: $2;"
    [[ $output == *"in step 1, "*"$3"* ]]
}

is_quiet() {
    note_of "$1" "T1: $2;"
    [ -z "$output" ]
}

# answer ARGUMENT...: sets `output` to all that ccsim prints, in one line.
answer() {
    output=$("$ccsim" "$@" 2>&1 | tr -s ' \n' ' ')
    echo "$output"
}

short_run=(--no-plot -c 1 --warmup 0 -T 20ms --replications 1)

@test "InnoDB locks all matching rows for a MIN or MAX that no index answers alone" {
    for algorithm in mysql mariadb; do
        locks $algorithm "SELECT max(id) FROM t FOR UPDATE" "5"
        locks $algorithm "SELECT max(id) FROM t WHERE v = 0 FOR UPDATE" "1 2 3 4 5"
        locks $algorithm "SELECT min(h) FROM t WHERE g = 1 AND v = 0 FOR UPDATE" "1 2 3"
    done
}

@test "InnoDB locks the neighbour if MIN or MAX finds no row" {
    for algorithm in mysql mariadb; do
        locks $algorithm "SELECT max(h) FROM t WHERE g = 9 FOR UPDATE" "5"
        locks $algorithm "SELECT min(h) FROM t WHERE g = 0 FOR UPDATE" "1"
        locks $algorithm "SELECT min(id) FROM t WHERE id < 1 FOR UPDATE" "1"
    done
}

@test "MariaDB runs a subquery with MAX even if the UPDATE finds no row" {
    locks mariadb "UPDATE u SET t_id = (SELECT max(id) FROM t) WHERE id = 9" "5"
}

@test "a note names other searches of one table" {
    says mysql "SELECT min(id), max(id) FROM t FOR UPDATE" "ends of an index"
    says mysql "SELECT DISTINCT g FROM t FOR UPDATE" "GROUP BY or DISTINCT"
    says mysql "SELECT id FROM t WHERE h = 2 FOR UPDATE" "skip parts of the index by_g"
    says mysql "UPDATE t SET v = 1 ORDER BY sku LIMIT 1" "scans the whole table"
    says mariadb "UPDATE u SET t_id = 1 WHERE id = 1 AND cart = 7" "FORCE INDEX (by_cart)"
}

@test "a note names rewritten subqueries and joins" {
    says mariadb "DELETE FROM t WHERE id IN (SELECT t_id FROM u WHERE cart = 7)" "may scan all of t"
    says mysql "DELETE FROM t WHERE id IN (SELECT t_id FROM u WHERE cart = 7) LIMIT 1" "another order"
    says mysql "DELETE FROM t WHERE id = 1 AND NOT EXISTS (SELECT 1 FROM u WHERE cart = 7)" "may test it first"
    says mysql "INSERT INTO u SELECT 9, 9, 9 WHERE NOT EXISTS (SELECT * FROM t WHERE g = 1)" "write SELECT 1"
    says mysql "INSERT INTO u SELECT 9, 9, 9 WHERE 2 NOT IN (SELECT g FROM t)" "write EXISTS"
    says mysql "SELECT * FROM u JOIN t ON t.id = u.cart FOR UPDATE" "join the tables in another order"
    says mariadb "SELECT cart FROM u LEFT JOIN t ON t.id = u.t_id WHERE u.id = 1 FOR UPDATE" "leave out"
}

@test "plain access gets no note" {
    for algorithm in mysql mariadb postgres postgres-ser; do
        is_quiet $algorithm "UPDATE t SET v = 1 WHERE id = 1 AND v = 0"
        is_quiet $algorithm "DELETE FROM u WHERE cart = 7"
        is_quiet $algorithm "SELECT * FROM t WHERE sku = 'fig' FOR UPDATE"
        is_quiet $algorithm "SELECT * FROM t WHERE done = false ORDER BY done LIMIT 1 FOR UPDATE"
        is_quiet $algorithm "ALTER TABLE t ADD n decimal(5, 2) DEFAULT 1, ADD m int"
        is_quiet $algorithm "CREATE INDEX by_v ON t (v, k)"
    done
}

@test "each command gives the notes, also for a branch that one session alone skips" {
    { schema && cat <<'END'; } >case.sql
CREATE INDEX by_t ON u (t_id);
SET sql_mode = 'STRICT_ALL_TABLES,PIPES_AS_CONCAT';
-- transaction one
ANALYZE TABLE t;
SELECT g, v FROM t GROUP BY g;
SELECT v FROM t WHERE id = 1 \gset
\if :v > 0
DELETE FROM u WHERE cart = 7 AND t_id = 2;
\endif
END
    local all="*line 10, *ANALYZE*ONLY_FULL_GROUP_BY*line 14, *merge both*cart, t_id*sql_mode*"
    answer explore case.sql -a mysql
    # shellcheck disable=SC2053 # it is a pattern
    [[ $output == $all ]]
    answer run case.sql --set experiment.algorithm=mysql "${short_run[@]}"
    # shellcheck disable=SC2053
    [[ $output == $all ]]
    answer plan case.sql --set experiment.algorithm=mysql --slo 'p99 < 1us' --set experiment.duration=20ms
    # shellcheck disable=SC2053
    [[ $output == $all ]]
}

@test "a timed run names the script of a note" {
    schema >schema.sql
    echo "UPDATE t SET v = v + 1 WHERE id = 1 OR sku = 'fig';" >add.sql
    answer run schema.sql add.sql --set experiment.algorithm=mysql "${short_run[@]}"
    [[ $output == *"in line 1 of add.sql, "* ]]
}

@test "a note names PostgreSQL's wider SIREAD locks" {
    local steps=("T1: SELECT v FROM t WHERE sku = 'fig';" "T2: UPDATE t SET v = 1 WHERE id = 2;")
    note_of postgres-ser "${steps[@]}"
    [ -z "$output" ]
    note_of postgres-rr "ANALYZE;" "${steps[@]}"
    [ -z "$output" ]
    note_of postgres-ser "ANALYZE;" "${steps[@]}"
    [[ $output == *"small table t"*"SeqScan(t)"* ]]
    note_of postgres-ser "INSERT INTO t (id) SELECT i FROM generate_series(6, 600) i;" "${steps[@]}"
    [[ $output == *"whole pages"* ]]
}

@test "a note names NULLS FIRST in an index" {
    local pick="T1: SELECT id FROM t WHERE k = 1 LIMIT 1 FOR UPDATE;"
    note_of postgres "CREATE INDEX next ON t (k, v NULLS FIRST);" "$pick"
    [[ $output == *"NULLS FIRST"* ]]
    note_of postgres "CREATE INDEX next ON t (k, v NULLS LAST);" "$pick"
    [[ $output != *"NULLS FIRST"* ]]
}

@test "a note names DDL that the server locks differently" {
    for change in "ADD n int, ALGORITHM=COPY" "ADD n int AS (v + 1) STORED" "ENGINE=InnoDB" "ADD n int, FORCE" \
        "ADD INDEX (v), LOCK=EXCLUSIVE" "ADD n int, ALGORITHM INPLACE"; do
        says mysql "ALTER TABLE t $change" "--on"
    done
    is_quiet mysql "ALTER TABLE t ADD INDEX (v), ALGORITHM=INPLACE, LOCK=NONE"
    says postgres "ALTER TABLE t OWNER TO ada" "ignores this ALTER"
    says postgres "COMMENT ON TABLE t IS 'x'" "ignores COMMENT"
    note_of postgres-rr "T1: ALTER TABLE t ADD n serial;" "T2: SELECT id FROM t;"
    [[ $output == *"empty table"* ]]
    note_of postgres "T2: SELECT id FROM n;" "T1: CREATE TABLE n (id int);"
    [[ $output == *"always existed"* ]]
}

@test "MariaDB changes a default without waiting for child tables" {
    note_of mariadb "ALTER TABLE u ADD FOREIGN KEY (t_id) REFERENCES t (id);" "T1: BEGIN;" "T1: SELECT * FROM u FOR UPDATE;" \
        "T2: ALTER TABLE t ALTER v SET DEFAULT 3;" "T2: ALTER TABLE t ADD n int;"
    [ "$(jq -c '[.steps[2, 3].waited]' case.json)" = "[false,true]" ]
}

@test "a note names a race for the locks of several tables" {
    local steps=("T1: LOCK TABLES t WRITE, u WRITE;" "T2: LOCK TABLES t WRITE, u READ;")
    note_of mysql "${steps[@]}" "T1: UNLOCK TABLES;"
    [ -z "$output" ]
    note_of mysql "${steps[@]}" "T3: LOCK TABLES u WRITE, t READ;" "T1: UNLOCK TABLES;"
    [[ $output == *"in steps 2, 3, sessions compete"* ]]
}

@test "the summary of a spec has the notes" {
    printf '%s\n' "setup { CREATE TABLE t (id int); }" "session a" "step one { ANALYZE t; }" >case.spec
    answer play case.spec
    [[ $output == *"note: in line 3, ccsim ignores ANALYZE"* ]]
}

@test "only an interval that is coarser than microseconds gets the note on rounding" {
    note_of postgres "CREATE TABLE spans (d interval(3));" "T1: SELECT * FROM spans;"
    [[ $output == *"does not round an interval"* ]]
    note_of postgres "CREATE TABLE spans (d interval(6));" "T1: SELECT * FROM spans;"
    [ -z "$output" ]
}
