#!/usr/bin/env bats
# `ccsim play` shows the finding of each example that `ccsim explore` saves.
load ../common
cases=$root/tests/sql/cases
export PYTHONDONTWRITEBYTECODE=1

# Some large searches use all their time. They find their first examples early.
limit=250ms sample=6
[ -z "${CCSIM_LONG:-}" ] || limit=1s sample=50

# finds KINDS ARGUMENT...: all examples show their finding, and each of the kinds occurs.
finds() {
    run "$cases/examples.py" "$ccsim" "${@:2}"
    echo "$output"
    [ "$status" -eq 0 ]
    for kind in $1; do [[ $output == *" $kind"* ]]; done
}

@test "the examples of the shipped files show their findings" {
    finds 'broken deadlock error unserializable' "$configs"/sql/*.sql --time-limit $limit
    finds 'deadlock retry' "$configs"/sql/*.sql --level serializable --time-limit $limit
}

@test "the examples of measured cases show their findings" {
    finds 'deadlock error' "$cases"/{reported,postgres,mysql}.jsonl.xz --sample $sample --time-limit $limit
}

@test "the examples of specs and of transaction types show their findings" {
    cat >pairs.spec <<'SPEC'
setup { CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0); }
session "first one"
step up { UPDATE t SET v = v + 1 WHERE id = 1; UPDATE t SET v = v + 1 WHERE id = 2; }
step add { INSERT INTO t VALUES (3, 0); }
session second
setup { BEGIN; }
step down { UPDATE t SET v = v * 2 WHERE id = 2; UPDATE t SET v = v * 2 WHERE id = 1; }
step done { INSERT INTO t VALUES (3, 1); COMMIT; }
SPEC
    finds 'deadlock error' pairs.spec
    cat >types.sql <<'SQL'
CREATE TABLE account (id int PRIMARY KEY, balance int);
INSERT INTO account VALUES (1, 10), (2, 10), (3, 10);
-- transaction pay
\set payer random(1, 3)
\set payee random(1, 3)
BEGIN;
SELECT balance FROM account WHERE id = :payer \gset
UPDATE account SET balance = :balance - 1 WHERE id = :payer;
UPDATE account SET balance = balance + 1 WHERE id = :payee;
COMMIT;
-- transaction audit
SELECT sum(balance) FROM account;
-- invariant no money is lost: SELECT sum(balance) = 30 FROM account
SQL
    finds 'broken deadlock unserializable' types.sql
}

@test "InnoDB's TRUNCATE makes new tables during a search" {
    cat >truncate.sql <<'SQL'
CREATE TABLE t (id int PRIMARY KEY, v int, KEY by_v (v));
TRUNCATE t; TRUNCATE t; INSERT INTO t VALUES (1, 1); DELETE FROM t WHERE v = 1; -- T1
INSERT INTO t VALUES (1, 2); -- T2
SQL
    finds error truncate.sql
}
