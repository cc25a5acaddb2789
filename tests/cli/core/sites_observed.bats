#!/usr/bin/env bats
# What trace, run and plan report about several sites.

load ../common

setup() {
    config=$root/configs/trace/two_phase_commit.ini
    cd "$BATS_TEST_TMPDIR" || return 1
}

# Prints the lines of a lane as WHAT:FROM-TO. A message has its kind and its receiver's lane instead of WHAT.
lane() { awk -F, -v lane="$1" '$1 == lane { printf "%s:%g-%g ", $13 != "" ? $13 $14 : $4, $5, $6 }' out/trace.csv; }

cell() { awk -F, -v name="$1" 'NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i } NR == 2 { print $at[name] }' out/runs.csv; }

@test "the timeline shows each stage of two-phase commit" {
    "$ccsim" trace "$config" -o out
    [ "$(lane 4)" = "run:28-31 reply1:31-41 open:31-51 log:51-59 vote1:59-69 prepared:59-87 release:87-87 " ]
    [[ "$(lane 1)" == *"prepare4:41-51 remote:41-69 log:69-77 "*"commit4:77-87 commit:77-77 think:77-100 " ]]
    for word in 'coordinator 1' 'site asia' prepare vote; do
        grep -q ">$word<" out/timeline.svg
    done
}

@test "a trace that starts during the replication shows it" {
    "$ccsim" trace "$config" -o out --no-plot --set sites.replicas=3 --set sites.inside=2ms --from 60ms
    [[ "$(lane 4)" == "replicas:60-63 vote1:63-73 "* ]]
}

@test "the wait-for graph finds a cycle over several sites" {
    "$ccsim" trace "${config%/*}/timeline.ini" -o out --no-plot --set sites.count=8 --set sites.round_trip=2ms \
        --set '2pl.detect=after(10s)' --from 8s
    [ "$(grep -c 'penwidth=4]' out/waits.dot)" -ge 2 ]
}

@test "the metrics of several sites are empty with one site" {
    "$ccsim" run "$config" --client-start together -o out -q --no-plot
    [ "$(cell messages_per_commit) $(cell commit_mean_ms) $(cell commit_wait_mean_ms)" = "10 36 " ]
    [[ "$(cell remote_share)" == 0.666* ]]
    rm -r out
    "$ccsim" run "${config%/*}/timeline.ini" -o out -q --no-plot
    [ -z "$(cell messages_per_commit)$(cell commit_p99_ms)$(cell remote_share)$(cell stale_reads)" ]
}

@test "plan names the network and the busiest site" {
    cat >far.ini <<'INI'
[experiment]
algorithm    = 2pl
replications = 2
warmup       = 1s
duration     = 10s
[sites]
names        = us eu
round_trip   = 10ms
clients      = us
place        = eu
[system]
terminals    = 1
cpus         = 1
[cost]
cpu_access   = exp(5ms)
[workload]
name         = mix
[table item]
rows         = 100000
[transaction add]
let i        = uniform(item)
steps        = w(item i, +=1)
INI
    "$ccsim" plan far.ini -q --vary system.terminals --to 32 --slo 'response_mean_ms < 60' >answer
    cat answer
    grep -Eq 'queue at the CPUs \((9.|100)% busy at eu\)' answer
    grep 'messages between sites' answer | grep -Eq '\b(19\.9|20)'
}

@test "cockroachdb breaks a deadlock that an upgrade at another site has closed" {
    "$ccsim" storm --seed 251571 --world 443 --algorithm cockroachdb-rc --sites only >answer
    grep -q '^0 violations' answer
}
