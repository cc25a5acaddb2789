#!/usr/bin/env bats
# Large mixes: the documented limits, and work that grows no faster than the transaction.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    printf '%s\n' '[experiment]' 'algorithm = 2pl' 'replications = 1' 'warmup = 0' 'duration = 20s' '[system]' \
        'terminals = 1' '[cost]' 'cpu_access = 1ms' '[workload]' 'name = mix' '[table t0]' 'rows = 5000' >mix.ini
}

simulate() { "$ccsim" run mix.ini -q --no-plot --fresh -j1 -o out "$@"; }
column() { mlr --icsv --onidx cut -f "$1" out/runs.csv; }

@test "256 types run on 64 tables, and one more of either is refused" {
    printf '[table t%d]\nrows = 10\n' $(seq 63) >>mix.ini
    seq 256 | awk '{ printf "[transaction x%d]\nsteps = w(t%d 1, +=1)\n", $1, $1 % 64 }' >>mix.ini
    simulate --set algorithm=mgl
    [ "$(mlr --icsv --onidx filter '$commits > 0' then count out/types.csv)" = 256 ]
    printf '[table more]\nrows = 1\n[transaction more]\nsteps = r(t0 1)\n' >>mix.ini
    run simulate
    [ "$status" -eq 2 ]
    [[ "$output" == *"at most 64"* && "$output" == *"at most 256"* ]]
}

@test "a set of 4096 skewed rows has no row twice, and every value is remembered" {
    printf '%s\n' '[transaction x]' 'let a[4096] = zipf(t0, 0.5)' \
        'steps = each a (u(t0 a)) each a (w(t0 a, $a+1)) w(t0 1, -=4096)' '[invariant]' 'total = sum(t0) constant' >>mix.ini
    for algorithm in 2pl 2pl-conservative; do
        simulate --set algorithm=$algorithm
        [ "$(column commits)" -ge 2 ]
        [ "$(column audit)" = ok ]
    done
}

@test "steps and numbers may be typed in other forms" {
    printf '%s\n' '[transaction x]' 'let a = hot(t0 id<=2000, 80%, 1%)' 'steps = w(t0 a, +=1000) think(exp(250us))' >>mix.ini
    simulate
    clean=$(column digest)
    sed -i 's/hot(/Hot(/; s/2000/2k/; s/80%/80 %/; s/w(t0/W(t0/; s/+=1000/+=1_000/; s/250us/250 µs/' mix.ini
    simulate
    [ "$(column digest)" = "$clean" ]
    sed -i 's/1%/0,5%/' mix.ini
    run simulate
    [ "$status" -eq 2 ]
    [[ "$output" == *comma* ]]
}

# instructions STEPS DURATION: what a run takes if a transaction updates one row STEPS times.
instructions() {
    { cat mix.ini && printf '[transaction x]\nsteps =' && yes '  w(t0 1, +=1)' | head -n "$1"; } >long.ini
    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=/dev/null ./stripped run long.ini -q --no-plot --fresh -j1 -o out \
        --set cost.cpu_write=1ms --set "experiment.duration=$2" 2>&1 |
        awk '/I +refs/ { gsub(",", ""); sum += $NF } END { printf "%.0f\n", sum }'
}

@test "a step of a long transaction takes about as many instructions as a step of a short one" {
    only_long
    strip -o stripped "$ccsim" # valgrind would read the debug information at each start
    read_short=$(instructions 250 1ms) read_long=$(instructions 2000 1ms)
    short=$(($(instructions 250 20s) - read_short)) long=$(($(instructions 2000 20s) - read_long))
    echo "reading: $read_short, $read_long; simulating: $short, $long"
    [ "$read_long" -lt $((9 * read_short)) ]
    [ "$(column commits)" -ge 4 ]
    [ "$long" -lt $((2 * short)) ]
}
