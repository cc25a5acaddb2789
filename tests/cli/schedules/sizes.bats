#!/usr/bin/env bats
# Long schedules and long queues: the work grows no faster than the input. Valgrind counts the work.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    strip -o stripped "$ccsim" # valgrind would read the debug information at each start
    printf '%s\n' '[experiment]' 'algorithm = 2pl' 'replications = 1' 'warmup = 0' '[workload]' 'name = hot_row' >one.ini
}

# instructions ARGUMENT...: what the command takes. Prints nothing if it fails.
instructions() {
    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=/dev/null ./stripped "$@" >output 2>counted &&
        awk '/I +refs/ { gsub(",", ""); sum += $NF } END { printf "%.0f\n", sum }' counted
}

# schedule COUNT FIRST SECOND: the steps FIRST for each N up to COUNT, then the steps SECOND for each N.
schedule() {
    seq "$1" | awk -v first="$2" -v second="$3" '
        { a = first; b = second; gsub(/N/, $1, a); gsub(/N/, $1, b); print a; later[NR] = b }
        END { for (i = 1; i <= NR; i++) print later[i] }' | tr '\n' ' '
}

# plays_linearly ALGORITHM FIRST SECOND: four times the steps take less than 4.5 times the work.
plays_linearly() {
    schedule 500 "$2" "$3" >short.txt
    schedule 2000 "$2" "$3" >long.txt
    short=$(instructions play -a "$1" short.txt) long=$(instructions play -a "$1" long.txt)
    echo "$*: $short, $long"
    [ $((2 * long)) -lt $((9 * short)) ]
}

@test "long transactions are played with linear work" {
    plays_linearly postgres 'r1(aN) w2(bN)' 'w1(aN) r2(bN)'
}

@test "many transactions are played with linear work" {
    plays_linearly occ 'rN(x) wN(x)' 'cN'
    [ -z "${CCSIM_LONG:-}" ] || plays_linearly si 'rN(x) wN(x) cN' ''
}

@test "a long queue is played with linear work, and the text says that it does not count all blockers" {
    only_long
    plays_linearly 2pl 'wN(x,+=1) rN(y)' 'cN'
    grep -q 'waits for T1, T2, T3, T4, T5, T6, T7, T8 and 199 more' output
    grep -q 'waits for T1, T2, T3, T4, T5, T6, T7, T8 and at least 200 more' output
    schedule 300 'wN(x)' 'cN' | "$ccsim" play --json - >queue.json
    [ "$(jq '.steps[299].waits_for | length' queue.json)" = 299 ]
}

# upgrading ALGORITHM TERMINALS SECONDS: the instructions for each attempt that ends.
upgrading() {
    local taken
    taken=$(instructions run one.ini -q --no-plot --fresh -j1 -o out --set "experiment.algorithm=$1" \
        --set "system.terminals=$2" --set "experiment.duration=$3s" --set system.cpus=8 --set experiment.certify=no \
        --set workload.hot_access=read_write --set 'restart.delay=exp(10ms)')
    # shellcheck disable=SC2016 # the fields belong to mlr
    echo $((taken / $(mlr --icsv --onidx put -q 'print int($commits + $aborts)' out/runs.csv)))
}

@test "an attempt in a long queue of upgraders takes at most three times the work of one in a short queue" {
    # SQL Server needs seconds to resolve a deadlock.
    for case in plor:3 ${CCSIM_LONG:+sqlserver-rr:10}; do
        algorithm=${case%:*} seconds=${case#*:}
        few=$(upgrading "$algorithm" 100 $((3 * seconds))) many=$(upgrading "$algorithm" 3000 "$seconds")
        echo "$algorithm: $few, $many"
        [ "$many" -lt $((3 * few)) ]
    done
}
