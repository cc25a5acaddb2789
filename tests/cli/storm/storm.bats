#!/usr/bin/env bats
# ccsim storm: random worlds hold, the canary is caught, what breaks is reported with a command that shows it again.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    seed=2 worlds=12 # the first world of seed 1 loads a large TPC-C database
    [ -z "${CCSIM_LONG:-}" ] || seed=${CCSIM_SEED:-1} worlds=60
}

refused() {
    local message=$1 status=0
    shift
    "$ccsim" storm "$@" >out 2>err || status=$?
    [ "$status" -eq 2 ]
    [ ! -s out ]
    grep -qF -- "$message" err || { cat err; return 1; }
}

@test "every algorithm holds, and the canary is caught" {
    "$ccsim" storm --seed $seed --worlds $worlds >out 2>err
    [ ! -s err ]
    [ "$(head -n 1 out)" = "seed $seed" ]
    while read -r name; do
        grep -Eq "^$name +[A-Za-z]+ +$worlds +[1-9][0-9]* +[0-9]+ +[0-9]+ +0$" out
    done < <("$ccsim" list algorithms | sed 's/ .*//')
    grep -Eq "^occ +SER +$worlds .* 0 +0$" out # none of whose transactions asks for less
    grep -Eq '^0 violations in [0-9.]+ s; [1-9][0-9]* runs were repeated$' out
    grep -Eq "^none was caught, as expected, in [1-9][0-9]* of $worlds worlds, first in number [0-9]+, after [0-9.]+ s$" out
}

@test "a seed is a storm, whatever the number of workers" {
    few=2
    [ -z "${CCSIM_LONG:-}" ] || few=20
    counts() { "$ccsim" storm --worlds $few "$@" | grep -E "^[a-z0-9-]+ +[A-Za-z]+ +$few "; }
    counts --seed 6 -j 1 >one
    counts --seed 6 -j 3 >three
    counts --seed 4 >other
    [ -s one ]
    cmp one three
    [ "$(cat one)" != "$(cat other)" ]
}

# The last world runs to its end, so a slow machine may need much longer than the limit.
@test "it ends when time is up" {
    timeout 60 "$ccsim" storm --seed 2 --seconds 0.3 -j 1 --algorithm 2pl,occ >out
    awk '/^0 violations in / { seconds = $4 } END { exit !(seconds >= 0.3) }' out
}

@test "without --seed, it chooses a seed and prints it first" {
    "$ccsim" storm --worlds 1 --workload bank --algorithm 2pl | head -n 1 | grep -Eq '^seed [0-9]+$'
}

@test "without gap locks there are phantoms: reported, and the replay shows the same one again" {
    status=0
    "$ccsim" storm --seed 5 --worlds $worlds --algorithm 2pl --set phantoms=none >out 2>err || status=$?
    [ "$status" -eq 1 ]
    grep -Eq "^2pl +SER +$worlds .* [1-9][0-9]*$" out
    grep -q '^world [0-9]*: 2pl breaks what it promises: .*phantom' err
    replay=$(sed -n 's/^  replay: .*ccsim.\? storm/storm/p' err | head -n 1)
    status=0
    # shellcheck disable=SC2086 # the words of a command
    "$ccsim" $replay >again 2>witness || status=$?
    [ "$status" -eq 1 ]
    grep -Eq '^ +[0-9.]+ ms  T[0-9]+ has scanned ' witness
    diff <(sed '/The replay prints/,$d' err) <(sed '/The statements of/,$d' witness)
    grep -q '^2pl on wild, .* algorithm.phantoms=none' again
    # with them that world is whole
    replay=${replay% --set *}
    # shellcheck disable=SC2086
    "$ccsim" $replay
}

@test "a canary that is not caught is a failure; a single world is none" {
    missed=
    for seed in $(seq 1 40); do
        status=0
        "$ccsim" storm --seed "$seed" --worlds 1 --algorithm none >out || status=$?
        if [ "$status" -eq 1 ]; then
            missed=$seed
            break
        fi
    done
    [ -n "$missed" ]
    grep -q '^none is unsafe on purpose but was NOT caught in 1 world$' out
    "$ccsim" storm --seed "$missed" --world 1 --algorithm none >out
    absent=$(grep -c 'was NOT' out || true)
    [ "$absent" -eq 0 ]
}

@test "a crash costs one world, and is a violation" {
    "$ccsim" storm --seconds 1 --seed 1 -j 1 >out 2>err &
    pid=$!
    victim=
    while [ -z "$victim" ] && kill -0 $pid; do
        victim=$(pgrep -P $pid | head -n 1 || true)
    done
    sleep 0.1
    kill -ABRT "$victim"
    status=0
    wait $pid || status=$?
    [ "$status" -eq 1 ]
    grep -Eq '^world [0-9]+: [-a-z0-9]+ crashed: Aborted$' err
    grep -Eq '^  replay: .*ccsim.? storm --seed 1 --world [0-9]+ --algorithm [-a-z0-9]+$' err
    grep -q '^1 violation in ' out
}

@test "interrupted: what was found so far" {
    "$ccsim" storm --seconds 60 --seed 1 >out 2>err &
    pid=$!
    until pgrep -P $pid; do kill -0 $pid; done
    kill -TERM $pid
    status=0
    wait $pid || status=$?
    [ "$status" -eq 130 ]
    grep -q '^0 violations' out
}

@test "bad usage" {
    refused "there is no algorithm \`2lp'; did you mean 2pl?" --algorithm 2lp
    refused "--algorithm: \`,' names no algorithm" --algorithm ','
    refused "--seconds: \`soon' is not a positive duration" --seconds soon
    refused "--seconds: \`-1' is not a positive duration" --seconds=-1
    refused "--world: \`0' is not a whole number" --world 0
    refused '--world needs --seed' --world 3
    refused "--set: \`phantoms' is not KEY=VALUE" --set phantoms
    refused '--set: none of the chosen algorithms has all the options in' --set phantom=none
    refused "\`some\` is none of next_key, none" --set phantoms=some
    refused "there is no option \`--secondo'; did you mean --seconds?" --secondo 3
    refused "unexpected argument \`now'" now
}

@test "the summary and the description of a world fit the terminal" {
    for width in 60 80; do
        COLUMNS=$width "$ccsim" storm --seed 1 --world 2 --algorithm none,2pl-conservative >out
        [ "$(wc -L <out)" -le "$width" ]
        grep -q ' violations$' out
    done
}

@test "--sql plays random files: indexes agree with their tables, and promises hold" {
    [ -z "${CCSIM_LONG:-}" ] || worlds=120
    "$ccsim" storm --sql --seed $seed --worlds $worlds >out 2>err
    grep -q '^calvin is skipped: it must know all rows of a transaction in advance$' err
    for name in 2pl occ postgres mysql sqlite sqlserver oracle; do
        grep -Eq "^$name +[A-Z]+ +$worlds +[1-9][0-9]* +[0-9]+ +[0-9]+ +0$" out
    done
    grep -q '^none was caught, as expected' out
}

@test "--sql finds phantoms without gap locks, and prints a file that play reads" {
    status=0
    "$ccsim" storm --sql --seed 1 --worlds 200 --algorithm 2pl --set phantoms=none >out 2>err || status=$?
    [ "$status" -eq 1 ]
    world=$(sed -n 's/^world \([0-9]*\): 2pl breaks what it promises in SQL: .*/\1/p' err | head -n 1)
    "$ccsim" storm --sql --seed 1 --world "$world" --algorithm 2pl | sed '/^$/,$d' >world.sql
    "$ccsim" play world.sql --algorithm 2pl | grep -q '^serializable: *yes'
    refused "Leave out --workload" --sql --workload bank
    refused "none of the chosen algorithms can run" --sql --algorithm calvin
}

@test "worlds have the features of a loaded server, also with partial rollbacks" {
    "$ccsim" storm --seed 3 --algorithm 2pl --set rollback=partial --worlds 30 -j1
    for world in $(seq 30); do "$ccsim" storm --seed 3 --algorithm postgres --world "$world"; done >told
    for setting in cpu_wake cpu_crowd cpu_message keeps_cpu=yes system.tick cpu_client burst=yes 'jitter\|decorrelated' sites.release; do
        grep -q "$setting" told
    done
}

@test "the reports do not depend on the number of workers" {
    for workers in 1 3; do
        "$ccsim" storm --seed 5 --worlds 150 --algorithm 2pl --set phantoms=none -j $workers >/dev/null 2>err$workers || [ $? -eq 1 ]
    done
    [ "$(grep -c '^world' err1)" -eq 20 ]
    cmp err1 err3
}

@test "the replay of a world with several sites prints its statements" {
    run "$ccsim" storm --seed 5 --world 5 --algorithm 2pl --set phantoms=none
    [[ $output == *sites.count=4* ]]
    grep -E ' ms  T[0-9]+@[0-9] has scanned ' <<<"$output"
}
