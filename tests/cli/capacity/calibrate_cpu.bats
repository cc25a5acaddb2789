#!/usr/bin/env bats
# ccsim calibrate --cpus, and the range of clients and CPUs that a config has measured.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cp "$root"/tests/curves/cpu/*.{sql,txt} .
    pings=(--ping ping.c1.txt --ping ping.c8.txt --busy 99%)
    transfer=(transfer.sql --cpus 1 --one transfer.c1.txt --busy 67% --loaded transfer.c8.txt --busy 100% "${pings[@]}")
}

# mean KEY: the mean of a cost of out.ini, in microseconds.
mean() { sed -nE "s/^$1 *= (lognormal\()?([0-9.]+)(us|ms)?.*/\2 \3/p" out.ini | awk '{ print $1 * ($2 == "ms" ? 1000 : 1) }'; }

# near VALUE EXPECTED PERCENT
near() { awk -v a="$1" -v b="$2" -v most="$3" 'BEGIN { print a, "against", b; exit (100 * (a / b - 1)) ^ 2 > most ^ 2 }'; }

# refuses MESSAGE ARGUMENT...
refuses() {
    run "$ccsim" calibrate -o out.ini "${@:2}"
    echo "$output"
    [ "$status" -eq 2 ]
    [[ ${output//$'\n'/ } == *"$1"* ]]
    [ ! -e out.ini ]
}

@test "at least five of six measured points are predicted within 15%" {
    scripts='counter|transfer' points=35
    [ -z "${CCSIM_LONG:-}" ] || scripts=. points=84
    "$root/tests/curves/cpu/predict.sh" "$ccsim" all "$scripts" >points.csv 2>errors
    cat points.csv
    [ "$(wc -l <points.csv)" -eq $((points + 1)) ]
    [ "$(awk -F, 'NR > 1 && ($4 / $3 - 1) ^ 2 <= .15 ^ 2' points.csv | wc -l)" -ge $(((5 * points + 5) / 6)) ]
}

@test "a note limits the CPU times to the measured tables" {
    "$ccsim" calibrate -o out.ini "${transfer[@]}" >said 2>&1
    grep 'only for tables of this size' said
}

@test "a slow commit becomes a log force" {
    # The commit takes 1 ms longer, and each transaction needs the same CPU time of 135 us.
    awk '/^tps/ { $3 = 832 } / END;/ { sub(/0\./, "1.") } 1' transfer.c1.txt >slow.txt
    "$ccsim" calibrate transfer.sql -o out.ini --cpus 1 --one slow.txt --busy 11.2% \
        --loaded transfer.c8.txt --tps 3300 --busy 47% "${pings[@]}"
    near "$(mean log_force)" 1000 5
    near "$(mean round_trip)" 18 15
}

@test "with half of the CPUs busy, the CPU time is fitted instead of the throughput" {
    "$ccsim" calibrate select.sql -o out.ini --cpus 16 --one select.c1.txt --tps 20000 --busy 3.75% \
        --loaded select.c8.txt --tps 160000 --busy 30% --ping ping.c8.txt --tps 200000 --busy 25%
    near "$(mean cpu_message)" 20 1
    near "$(mean cpu_statement)" 10 3
    near "$(mean round_trip)" 20 3
}

@test "a run with more clients fits cpu_crowd" {
    sed 's/clients: 8/clients: 32/' transfer.c8.txt >many.txt
    "$ccsim" calibrate -o out.ini "${transfer[@]}" --many many.txt --tps 4500
    grep -x 'measured_clients = 32' out.ini
    "$ccsim" run out.ini -q --no-plot -o out --set system.terminals=32 --set experiment.replications=1
    near "$(mlr --icsv --onidx cut -f throughput_tps out/runs.csv)" 4500 3
}

@test "missing and impossible figures are refused" {
    one=(transfer.sql --one transfer.c1.txt)
    refuses 'need --cpus' "${one[@]}" --busy 67%
    refuses 'follow the report' --busy 67% "${one[@]}"
    refuses '--busy: expected a share' "${one[@]}" --busy 670%
    refuses '--busy is given twice' "${transfer[@]}" --busy 1%
    refuses 'one --loaded for each script' "${one[@]}" --cpus 1
    refuses 'add --ping' "${one[@]}" --cpus 1 --loaded transfer.c8.txt
    refuses "transfer.c1.txt:1: the server's CPU use" "${one[@]}" --cpus 1 --loaded transfer.c8.txt "${pings[@]}"
    refuses 'cannot keep 2.7 CPUs busy' "${transfer[@]}" --cpus 4
    refuses '--ping needs a run of SELECT 1' "${transfer[@]}" --ping tpcb.c1.txt
    refuses 'same number of clients' "${transfer[@]}" --test transfer.c8.txt
    refuses 'at least twice the clients' "${transfer[@]}" --many transfer.c8.txt
    refuses 'the round trip is unknown' counter.sql --cpus 1 --one counter.c1.txt --busy 70% \
        --loaded counter.c8.txt --busy 99% --ping ping.c8.txt --busy 99%
}

@test "a server whose processes are not visible is refused before any measurement" {
    printf '#!/bin/sh\necho "debug(script=0,command=2): int 0" >&2\n' >fake
    chmod +x fake
    TMPDIR=$PWD run "$ccsim" calibrate transfer.sql --cpus 1 -o out.ini -- ./fake
    [[ $output == *'not visible on this machine'* && $output != *'the costs of'* ]]
    [ "$status" -ne 0 ]
    [ ! -e out.ini ]
}

@test "run and plan mark the answers outside the measured range" {
    "$ccsim" calibrate -o out.ini "${transfer[@]}"
    short=(--set experiment.replications=1 --set experiment.duration=100ms --set experiment.warmup=10ms)
    "$ccsim" run out.ini --no-plot -o out "${short[@]}" --set 'system.terminals=8 9' --set 'system.cpus=1 2' >table 2>errors
    cat table errors
    [ "$(grep -c ' untested$' table)" -eq 3 ]
    grep -E ' 8 +1 .* calibrated$' table
    tr -s '\n ' ' ' <errors | grep 'untested at 3 of 4 points.* up to 8 clients on 1 CPU'
    "$ccsim" run out.ini --no-plot -o pool "${short[@]}" --set system.terminals=99 --set system.mpl=8 | grep ' calibrated$'
    plan=(plan out.ini --json "${short[@]}" --vary system.terminals)
    "$ccsim" "${plan[@]}" --slo 'response_mean_ms<0.7' | grep '"untested": false'
    "$ccsim" "${plan[@]}" --slo 'response_mean_ms<4' >answer
    grep '"untested": true' answer
    grep 'the prediction is untested' answer
}

@test "a statement of several steps is one message" {
    printf '%s\n' '[experiment]' 'algorithm = postgres-rc' 'replications = 1' 'warmup = 0' 'duration = 1s' '[system]' \
        'terminals = 1' '[cost]' 'cpu_access = 0' 'cpu_message = 1ms' '[workload]' 'name = mix' '[table t]' 'rows = 2' \
        '[transaction a]' 'begin = autocommit' 'steps = r(t 1) w(t 2, +=1):joined' >joined.ini
    "$ccsim" run joined.ini -q --no-plot -o out
    near "$(mlr --icsv --onidx cut -f response_mean_ms out/runs.csv)" 1 0.01
}
