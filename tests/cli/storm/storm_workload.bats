#!/usr/bin/env bats
# ccsim storm --workload: a built-in workload, or the workload of a config.

load ../common

setup() {
    PATH=$build:$PATH
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >my.ini <<'INI'
[experiment]
algorithm = 2pl
[system]
terminals = 2
[workload]
name = mix
[table counter]
rows = 2
place = east
[invariant]
counted = sum(counter) - commits(add) = 0
[transaction add]
let a = uniform(counter)
steps = r(counter a) w(counter a, $a+1)
INI
}

# storm CODE TEXT FLAG...: the storm exits with CODE and prints TEXT.
storm() {
    run "$ccsim" storm --seed 1 --worlds 10 "${@:3}"
    [[ $status -eq $1 && $output == *"$2"* ]] || { echo "$output" && false; }
}

@test "every world runs the named workload" {
    for world in 1 2 3 4; do
        storm 0 '2pl on bank,' -a 2pl --workload Bank --world $world
    done
}

@test "a mix holds and catches the canary; a mix without conflicts gets a note" {
    storm 0 'none was caught' -a 2pl,silo,none --workload my.ini
    sed -i 's/ w(.*//; s/ - commits(add)//' my.ini
    storm 0 'was not caught' -a none --workload my
}

@test "a wrong invariant at one point of the sweep is found, and the replay finds it again" {
    printf '[sweep]\ntable.counter.value = 0 1\n' | cat my.ini - >'my mix.ini'
    storm 1 'breaks the invariant of mix' -a 2pl --workload 'my mix.ini'
    [ "$(grep -c replay: <<<"$output")" -lt 10 ]
    run bash -c "$(sed -n 's/^ *replay: //p' <<<"$output" | head -n 1)"
    [[ $status -eq 1 && $output == *table.counter.value=1* ]]
}

@test "the sites come from the config" {
    storm 2 'needs a config with several sites' -a 2pl --workload my.ini --sites only
    printf '[sites]\nnames = east west\n' >>my.ini
    storm 0 west -a 2pl --workload my.ini --sites only --world 1
}

@test "an algorithm that cannot run the workload is skipped" {
    echo 'isolation = rc' >>my.ini
    storm 0 'silo is skipped: the workload asks for an isolation level' -a 2pl,silo --workload my.ini
    storm 2 'does not declare its accesses' -a 2pl-conservative --workload job_queue
}

@test "wrong names and configs are refused" {
    storm 2 'no workload or config' --workload bnak
    storm 2 'Give the config file' --workload mix
    storm 2 'name is empty' --workload ''
    storm 2 missing.ini --workload missing.ini
    echo 'wieght = 1' >>my.ini
    storm 2 my.ini:15 --workload my.ini
}
