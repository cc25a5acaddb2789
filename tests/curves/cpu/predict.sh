#!/usr/bin/env bash
# predict.sh CCSIM NEW_FOLDER [PATTERN]: prints variant, clients, measured and predicted throughput as CSV.
# The pattern selects configs, for example 'counter|transfer'.
#
# PostgreSQL 18.6 ran on one CPU, with its data and log in memory. pgbench ran on another CPU. measured.csv and busy.csv
# hold medians of seven repeats, corrected for the drift of the machine. NAME.cN.txt is one report with N clients.
# Each variant is calibrated on the unchanged scripts. Its rows, pauses or level are then edited in the config.
set -euo pipefail
ccsim=$(realpath "$1")
here=$(dirname "$(realpath "$0")")
selected=${3:-.}
mkdir "$2"
cd "$2"

# report FLAG SCRIPT CLIENTS: adds a report and its figures to `flags`.
report() {
    local tps busy
    IFS=, read -r _ _ tps busy < <(grep "^$2,$3," "$here/busy.csv")
    flags+=("$1" "$here/$2.c$3.txt" --busy "$busy" --tps "$tps")
}

# calibrate CONFIG SCRIPT@WEIGHT...
calibrate() {
    local flags=(--cpus 1 -o "$1.ini") script
    [[ $1 =~ $selected ]] || return 0
    report --ping ping 1
    report --ping ping 8
    for script in "${@:2}"; do
        flags+=("$here/${script%@*}.sql@${script#*@}")
        report --one "${script%@*}" 1
        report --loaded "${script%@*}" 8
    done
    [ "$1" != queue ] || flags+=(--rows jobs=2000)
    "$ccsim" calibrate "${flags[@]}" >&2
}

# predict VARIANT CONFIG SED_SCRIPT [KEY=VALUE...]
predict() {
    local sets=(experiment.replications=1 experiment.duration=1s experiment.warmup=100ms
        'system.terminals=1 2 4 8 16 32 64' "${@:4}")
    [[ $2 =~ $selected ]] || return 0
    sed -E "$3" "$2.ini" >"$1.ini"
    "$ccsim" run "$1.ini" -q -j1 --no-plot -o "$1" "${sets[@]/#/--set=}" >&2
    awk -F, -v variant="$1" '
        NR == FNR { if ($1 == variant) measured[$2] = $3; next }
        FNR == 1 { for (i = 1; i <= NF; i++) at[$i] = i; next }
        { n = $at["system.terminals"]; print variant "," n "," measured[n] "," $at["throughput_tps"] }
    ' "$here/measured.csv" "$1/runs.csv"
}

# range VARIABLE LOW HIGH, and pause STATEMENT MICROSECONDS: the commands for sed.
range() { echo "/^.set $1 /s/random.*/random($2, $3)/;"; }
pause() { printf '%s\n' "/^$1/s/\$/\\n\\\\sleep $2 us/;"; }

for name in tpcb simple counter transfer queue; do
    calibrate "$name" "$name@1"
done
calibrate mix select@4 tpcb@1

repeatable=(experiment.algorithm=postgres-rr restart.max_attempts=unlimited)
one_branch=$(range bid 1 1)$(range tid 1 10)
ten_branches=$(range bid 1 10)$(range tid 1 100)
echo variant,clients,measured,predicted
predict tpcb-b1 tpcb "$one_branch"
predict tpcb-b10-rr tpcb "$ten_branches" "${repeatable[@]}"
predict tpcb-b10-pause tpcb "$ten_branches$(pause 'INSERT.*VALUES' 1000)"
predict counter-r1 counter "$(range id 1 1)"
predict counter-think counter '' system.think_time=1ms
predict counter-r4-rr counter "$(range id 1 4)" "${repeatable[@]}"
predict transfer-r4 transfer "$(range a 1 4)$(range b 5 8)"
predict transfer-r1-think transfer "$(range a 1 1)$(range b 2 2)" system.think_time=2ms
predict simple-think simple '' system.think_time=2ms
predict simple-a10-pause-rr simple "$(range aid 1 10)$(pause 'INSERT.*VALUES' 500)" "${repeatable[@]}"
predict queue-pause queue "$(pause SELECT 1000)"
predict mix-select-tpcb-b1 mix "$one_branch"
