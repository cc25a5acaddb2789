#!/usr/bin/env bats
# Tests the named limits by experiment. It draws points of many workloads and algorithms. Where ccsim names a limit, the
# test relieves that cause by a factor of two, and expects 20% more throughput. CCSIM_SEED chooses other points.

load ../common

declare -gA at # the settings of the point

# pick KEY VALUE...: sets the key to one of the values. The generator does not depend on the version of bash.
pick() {
    local key=$1
    shift
    seed=$((seed * 48271 % 2147483647))
    shift $((seed / 7 % $#))
    at[$key]=$1
}

draw_point() {
    at=([cost.cpu_access]='exp(1ms)' [system.think_time]='exp(5ms)' [restart.delay]='exp(20ms)')
    pick algorithm 2pl occ occ-parallel si ssi wound-wait no-wait innodb-rr postgres-rc postgres-rc silo
    pick system.terminals 32 64 100
    pick system.cpus 2 8 32 64
    pick system.mpl 4 1000 1000 1000
    pick cost.log_force 100us 400us 4000us
    pick workload.name hot_row bank bank ycsb
    case ${at[workload.name]} in
    hot_row) pick workload.hot_rows 1 1 2 ;;
    bank) pick workload.rows 20 50 100 10000 ;;
    ycsb)
        pick workload.rows 500 2000 100000
        at[workload.theta]=0
        ;;
    esac
}

simulate() {
    local key sets=()
    for key in "${!at[@]}"; do sets+=(--set "$key=${at[$key]}"); done
    "$ccsim" run base.ini -j 1 -o out --no-plot --json "${sets[@]}" 2>errors || cat errors >&2
}

double() { at[$1]=$((2 * ${at[$1]})); }

# relieve SENTENCE: fails if the sentence names no limit.
relieve() {
    case $1 in
    nothing* | 'no clear cause'*) return 1 ;;
    'the CPUs'* | 'wasted work'*) double system.cpus ;;
    'the pool'*) double system.mpl ;;
    'the log'* | validation*) at[cost.log_force]=$((${at[cost.log_force]%us} / 2))us ;;
    deadlocks*) at[postgres-rc.detect]='after(500ms)' ;;
    *) if [ "${at[workload.name]}" = hot_row ]; then double workload.hot_rows; else double workload.rows; fi ;;
    esac
}

@test "relieving the named limit raises the throughput by 20% at 54 of 60 points" {
    only_long
    cd "$BATS_TEST_TMPDIR"
    printf '%s\n' '[experiment]' 'replications = 1' 'warmup = 2s' 'duration = 10s' 'run_length = auto' 'certify = no' >base.ini
    local seed=$((20260100 + ${CCSIM_SEED:-1})) tried=0 gained=0 drawn sentence gain
    for ((drawn = 0; drawn < 100 && tried < 60; drawn++)); do
        draw_point
        simulate >before.json
        sentence=$(jq -er '.limits[0].sentence' before.json)
        relieve "$sentence" || continue
        simulate >after.json

        gain=$(jq -n '[inputs.points[0].throughput_tps + 1e-9] | 100 * (.[1] / .[0] - 1) | floor' before.json after.json)
        tried=$((tried + 1))
        if [ "$gain" -ge 20 ]; then gained=$((gained + 1)); else echo "only $gain%: $sentence $(declare -p at)"; fi
    done
    echo "$gained of $tried points gained; $drawn were drawn"
    [ "$tried" -eq 60 ]
    [ "$gained" -ge 54 ]
}
