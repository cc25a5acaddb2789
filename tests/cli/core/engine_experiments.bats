#!/usr/bin/env bats
# shellcheck disable=SC2016  # Miller's fields start with $
# The experiments on real engines show what their configs announce.

load ../common

simulate() { "$ccsim" run "$configs/$1.ini" -q --no-plot -o out --set experiment.replications=1 "${@:2}"; }

# only CONDITION ALGORITHM...: the condition holds for exactly these algorithms.
only() {
    found=$(mlr --icsv --onidx filter "$1" "then" cut -f algorithm out/runs.csv | xargs)
    [ "$found" = "${*:2}" ] || { echo "$1: $found" && false; }
}

@test "the default levels lose updates on a hot row, except in SQLite" {
    simulate engines_hot_row --only system.terminals=8
    only '$lost_updates > 0' postgres-rc innodb-rr sqlserver-rc oracle-rc
    only '$deadlocks > 0' innodb-ser sqlserver-ser
}

@test "SKIP LOCKED scales, except under SSI and in SQLite" {
    simulate engines_job_queue --only system.terminals=8
    only '$throughput_tps < 8 * 40' postgres-ser sqlite-wal
}

@test "Oracle's SERIALIZABLE allows write skew" {
    simulate engines_write_skew --only system.terminals=4
    only '$anomalies_write_skew > 0' postgres-rr innodb-rr oracle-ser
}

@test "an open snapshot keeps versions in both engines, and slows down only PostgreSQL" {
    simulate forgotten_transaction --only workload.pause=30s --set experiment.duration=30s
    only '$versions_max > 1000' postgres-rr innodb-rr
    only '$throughput_tps < 300' postgres-rr
}

@test "BEGIN IMMEDIATE avoids SQLITE_BUSY" {
    simulate sqlite_begin --only system.terminals=8
    only '$aborts == 0' wal-immediate rollback-immediate
}

@test "SERIALIZABLE aborts most attempts without an index" {
    simulate serializable_index --only system.terminals=8
    only '$abort_rate > 0.5' postgres-no-index innodb-no-index
}

@test "an index prevents false positives only if the keys are random" {
    simulate serializable_keys --only system.terminals=8
    only '$abort_rate > 0.8' no-index rising-keys
    only '$abort_rate < 0.1' random-keys
}

@test "upserts deadlock only under gap locks" {
    simulate upsert_deadlock --only system.terminals=4
    only '$deadlocks > 0' innodb-rr
}

@test "a batch blocks other rows from 5,000 locks on" {
    simulate lock_escalation --set 'transaction.batch.let size=4900'
    only '$response_p99_ms < 10' sqlserver-rc postgres-rc
    simulate lock_escalation --set 'transaction.batch.let size=5100'
    only '$response_p99_ms < 10' postgres-rc
}
