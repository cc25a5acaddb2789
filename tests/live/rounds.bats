#!/usr/bin/env bats
# `ccsim explore --on`: rounds with all sessions at the same time, and migrations.

load common

setup_file() { start_server postgres; }

# The sleep makes the race likely on a busy machine too.
booking() {
    cat >app.sql <<SQL
CREATE TABLE seat (guest int);
CREATE TABLE lease AS SELECT now() AS since;
CREATE FUNCTION book(g int) RETURNS void LANGUAGE plpgsql AS \$\$
BEGIN
  ${1-}
  IF NOT EXISTS (SELECT FROM seat) THEN PERFORM pg_sleep(${2-0.01}); INSERT INTO seat VALUES (g); END IF;
END \$\$;
ann: SELECT book(1);
ben: SELECT book(2);
-- invariant one guest: SELECT count(*) = 1 FROM seat
SQL
}

answers() { "$ccsim" explore app.sql --on "$url" --json "${@:2}" | jq -e "debug | $1"; }

@test "a round finds the race inside a function, and the saved command finds it again" {
    booking
    answers '.findings[0] | .kind == "broken" and .needs == ["overlap"] and .rounds > 0 and .on_server == "confirmed"'
    run -0 "$ccsim" explore app.sql --on "$url" --save out
    [[ $output == *'at the same time, round '*'ccsim explore out/app-1-broken.sql'* ]]
    "$ccsim" explore out/app-1-broken.sql --on "$url" | grep '^Not safe'
    answers '.findings == [] and .played[0].rounds == 0' --switch statements
}

@test "a correct function has no fault, even if its restored rows grow old" {
    booking "PERFORM pg_advisory_xact_lock(1); ASSERT (SELECT since > now() - interval '2s' FROM lease);" 0.03
    answers '.findings == [] and .played[0].rounds > 0 and (.sentence | test("nor in .* round.*time-limit"))' --time-limit 4s
}

is_in_rounds() { [ "$(sql "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'advisory'")" = 1 ]; }

@test "Ctrl-C ends the rounds, and drops the scratch" {
    booking 'PERFORM pg_advisory_xact_lock(1);' 0.2
    in_background "$ccsim" explore app.sql --on "$url"
    eventually is_in_rounds
    kill -INT "$job"
    ends_with 130
    grep interrupted out
    [ -z "$(sql "SELECT datname FROM pg_database WHERE datname LIKE 'ccsim%'")" ]
}

@test "the server shows a queue behind DDL, and a retry with lock_timeout" {
    cat >app.sql <<'SQL'
CREATE TABLE t (id int); CREATE FUNCTION f() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM t';
report: BEGIN; SELECT f();
report: \sleep 100 ms
report: COMMIT;
deploy: ALTER TABLE t ADD COLUMN n int;
visitor: SELECT f();
SQL
    answers '.findings == [] and (.queues[0] | .kind == "queue" and .on_server == "confirmed")' --switch statements
    sed -i "s/deploy:/deploy: SET lock_timeout = '90ms';/" app.sql
    answers '[.findings[].kind] == ["retry"] and .queues == []' --switch statements
}

# migration BODY STEP
migration() {
    cat >app.sql <<SQL
CREATE TABLE t (id int); CREATE TABLE job (id int);
CREATE PROCEDURE widen() LANGUAGE plpgsql AS \$\$ BEGIN $1; END \$\$;
CREATE FUNCTION fire() RETURNS trigger LANGUAGE plpgsql AS \$\$ BEGIN CALL widen(); RETURN NEW; END \$\$;
CREATE TRIGGER fire AFTER INSERT ON job FOR EACH ROW EXECUTE FUNCTION fire();
report: BEGIN; SELECT * FROM t; COMMIT;
deploy: $2;
visitor: SELECT * FROM t;
SQL
}

@test "DDL inside a routine, a trigger or a block gets the warning about its queue" {
    local alter='ALTER TABLE t ADD COLUMN n int' step
    for step in 'CALL widen()' 'INSERT INTO job VALUES (1)' "DO 'BEGIN $alter; END'"; do
        migration "EXECUTE '$alter'" "$step"
        answers '.findings == [] and .queues[0].name == "deploy"' --switch statements
    done
    migration "SET LOCAL lock_timeout = '20s'; $alter" 'CALL widen()'
    answers '.findings == [] and .queues == []' --switch statements
    migration "EXECUTE (SELECT lower('$alter'))" 'CALL widen()'
    run -0 "$ccsim" explore app.sql --on "$url" --switch statements --yes
    [[ $output == *'line 6 runs SQL that ccsim cannot read'* ]]
}
