#!/usr/bin/env bats
# shellcheck disable=SC2016  # Miller's fields start with $
# The engines' own defaults of cost.wake and cost.deadlock.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >hot.ini <<'END'
[experiment]
replications = 1
certify = no
warmup = 1s
duration = 5s
[system]
terminals = 32
[cost]
cpu_access = 0
[workload]
name = mix
[table t]
rows = 1
[transaction work]
steps = u(t 1) think(10ms) w(t 1, +=1)
END
}

# holds CONDITION ALGORITHM SETTING...
holds() {
    local settings=("${@:3}")
    "$ccsim" run hot.ini -q --no-plot --fresh -o out --set experiment.algorithm="$2" "${settings[@]/#/--set=}"
    mlr --icsv --ojson cut -f throughput_tps,fairness_jain out/runs.csv
    [ "$(mlr --icsv --onidx put -q "print $1" out/runs.csv | sort -u)" = true ]
}

@test "a returning client overtakes PostgreSQL's waiters, but not InnoDB's" {
    holds '$fairness_jain < 0.5' postgres-rc cost.round_trip=50us
    holds '$fairness_jain > 0.99' postgres-rc cost.round_trip=50us cost.wake=0
    holds '$fairness_jain > 0.99' postgres-rc
    holds '$fairness_jain > 0.99' innodb-rr cost.round_trip=50us
}

@test "a hot row is idle for 16 us at each wake-up, but only under an engine" {
    sed -i 's/10ms/64us/; s/5s/1s/' hot.ini
    holds 'abs($throughput_tps * 100e-6 - 1) < 0.01' innodb-rr cost.round_trip=10us
    holds 'abs($throughput_tps * 84e-6 - 1) < 0.01' 2pl cost.round_trip=10us
}

@test "a deadlock costs InnoDB 0.5 ms with 3 waiters and 1.9 ms with 64, and nothing under 2pl" {
    sed -i 's/u(t 1)/r(t 1)/; s/= 32/= 4/' hot.ini
    holds 'abs($throughput_tps * (0.01 + 3 * 0.0005) - 1) < 0.02' innodb-ser
    holds 'abs($throughput_tps * (0.01 + 64 * 0.0019) - 1) < 0.05' innodb-ser system.terminals=65
    holds 'abs($throughput_tps - 100) < 1' innodb-ser cost.deadlock=0
    holds 'abs($throughput_tps - 100) < 1' 2pl
}

@test "the effective config keeps the engines' defaults" {
    sed -i 's/u(t 1)/r(t 1)/' hot.ini
    cat >>hot.ini <<'END'
[algorithm far]
type = postgres-rc
cost.round_trip = 50us
[sweep]
algorithm = 2pl postgres-rc far innodb-ser
END
    "$ccsim" run hot.ini --dry-run | sed -n '/^\[experiment\]/,$p' >effective.ini
    grep -q '^cost.wake *= exp(16us)' effective.ini
    for config in hot effective; do
        "$ccsim" run $config.ini -q --no-plot -o $config
    done
    cmp hot/summary.csv effective/summary.csv
}

@test "a swept round trip brings the default of cost.wake" {
    printf '[sweep]\ncost.round_trip = 40us 50us\n' >>hot.ini
    holds '$fairness_jain < 0.5' postgres-rc
}
