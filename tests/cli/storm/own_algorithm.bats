#!/usr/bin/env bats
# -a mine.c: an installed program compiles the user's algorithm, and only the command line can make it do so.

bats_require_minimum_version 1.5.0
load ../common

setup_file() { (cd "$root" && scripts/install.sh add "$BATS_FILE_TMPDIR/a b" "$build/ccsim"); }

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    ccsim="$BATS_FILE_TMPDIR/a b/bin/ccsim"
    short=(--workload hot_row -c 1,16 -T 2 --runs 2 --no-plot)
    mkdir temporary
    export TMPDIR=$PWD/temporary
    "$ccsim" copy locking.c mine.c
}

# refuses TEXT ARGUMENT...
refuses() {
    run -2 "$ccsim" "${@:2}"
    [[ "$output" == *"$1"* ]] || { echo "$output" && false; }
}

@test "each skeleton compiles without a warning and passes a storm" {
    for family in locking optimistic snapshots timestamps; do
        "$ccsim" copy $family.c "my-$family.c"
        "$ccsim" storm --algorithm="my-$family.c" --seed 2 --worlds 3 >out 2>err
        grep -q "^my-$family " out
        [ ! -s err ]
    done
    [ -z "$(ls temporary)" ]
}

@test "a file works in run, plan, trace and play, with any path and the line ends of Windows" {
    { printf '\xef\xbb\xbf' && sed 's/$/\r/' mine.c; } >'-My file.c'
    "$ccsim" run "${short[@]}" -a '-My file.c,2pl' -o out
    jq -r .command out/manifest.json | grep -F "'algorithm=-My file.c,2pl'"
    "$ccsim" run "${short[@]}" --set 'algorithm=-My file.c,2pl' -o other
    cmp out/runs.csv other/runs.csv
    "$ccsim" plan --workload hot_row -a mine.c --p99 100ms -T 1 --to 4 --vary system.terminals -q
    "$ccsim" trace timeline -a mine.c --no-plot
    "$ccsim" play 'w1(x) w2(x) c1 c2' -a mine.c,./mine.c
}

@test "the manifest has the hashes, and an edited header is computed again" {
    echo '#define OWN 1' >'my own.h'
    echo '#include "my own.h"' >>mine.c
    "$ccsim" run "${short[@]}" -a mine.c,2pl -o out
    jq -r '.own_algorithms[0].files[] | "\(.sha256)  \(.name)"' out/manifest.json | diff - <(sha256sum mine.c 'my own.h')
    run -0 "$ccsim" run "${short[@]}" -a mine.c,2pl -o out
    [[ $output == *"8 of 8 runs are known"* ]]
    echo '#define OWN 2' >'my own.h'
    run -0 "$ccsim" run "${short[@]}" -a mine.c,2pl -o out
    [[ $output == *"4 of 8 runs are known"* ]]
}

@test "report, plot and merge need neither the file nor a compiler" {
    "$ccsim" run "${short[@]}" -a mine.c,2pl -o whole --json >run.json
    "$ccsim" run "${short[@]}" -a mine.c,2pl -o parts --shard 1/2
    "$ccsim" run "${short[@]}" -a mine.c,2pl -o parts --shard 2/2
    echo '/* edited */' >>mine.c
    "$ccsim" run "${short[@]}" -a mine.c,2pl -o edited --shard 2/2
    rm mine.c
    export CC=missing
    "$ccsim" merge parts --no-plot
    cmp whole/runs.csv parts/runs.csv
    refuses 'different versions of mine.c' merge parts edited -o mixed
    diff <(jq .limits run.json) <("$ccsim" report whole --json | jq .limits)
    jq -e '.limits[] | select(.algorithm == "mine")' run.json
    "$ccsim" plot whole
}

@test "a config or a lesson cannot name a file" {
    printf '[experiment]\nalgorithm = mine.c\n[system]\nterminals = 1\n[workload]\nname = bank\n' >bad.ini
    refuses 'Only the command line can name a source file' run bad.ini
    printf -- '-- algorithms: mine.c\nSELECT 1; -- T1\n' >lesson.sql
    CC=missing run -0 "$ccsim" play lesson.sql
    [[ $output == *"there is no algorithm"* ]]
}

@test "mistakes are named, and leave no temporary file" {
    CC=missing refuses "C compiler \`missing'" play 'r1(x)' -a mine.c
    refuses 'web page cannot run mine.c' play 'r1(x)' -a mine.c --html page.html
    refuses 'absent.c: No such file' play 'r1(x)' -a absent.c
    cp mine.c twin.c
    refuses 'belongs to mine.c' play 'r1(x)' -a mine.c,twin.c
    sed -i 's/"mine"/"occ"/' twin.c
    refuses 'belongs to a built-in' play 'r1(x)' -a twin.c
    refuses 'belongs to a built-in' copy locking.c occ.c
    refuses 'meaning in configs' copy locking.c table.c
    printf '\nnonsense here\n' >bad.c
    refuses 'bad.c:2:' play 'r1(x)' -a bad.c
    echo 'int nothing;' >bad.c
    refuses 'defines no algorithm' play 'r1(x)' -a bad.c
    [ -z "$(ls temporary)" ]
}

@test "the replay of a planted bug names the file, and prints the statements of the cycle" {
    "$ccsim" copy optimistic.c trusting.c
    sed -i '/return txn_refuse/d' trusting.c
    run -1 "$ccsim" storm -a trusting.c --workload doctors --seed 1 --worlds 8 -j 1
    run -1 bash -c "$(sed -n 's/^  replay: //p' <<<"$output" | head -n 1)"
    [[ $output == *" ms  T"*" begins"*" reads "*" installs "*" commits"*"--algorithm trusting.c"* ]]
}

@test "explore says that it cannot test the commits of a file's algorithm" {
    run -0 "$ccsim" explore 'r1(x) w1(y) c1 r2(y) w2(x) c2' -a mine.c
    [[ $output == *'can miss a bug in mine.c'* ]]
    run -0 "$ccsim" explore 'r1(x) w1(y) c1 r2(y) w2(x) c2' -a no-wait
    [[ $output != *'can miss a bug'* ]]
}

@test "a file in typographic quotes is found, and C++, a device or a huge file is refused" {
    "$ccsim" run "${short[@]}" -a '“mine.c”' --dry-run | grep '^algorithm  *= mine$'
    cp mine.c other.C
    refuses 'other.C: this ending means C++' run "${short[@]}" -a other.C
    ln -s /dev/null device.c
    refuses 'device.c: an algorithm must be a regular file' run "${short[@]}" -a device.c
    head -c 17000000 /dev/zero >huge.c
    refuses 'of at most 16 MiB' run "${short[@]}" -a huge.c
}

@test "the compiler's flags belong to a run, and what the algorithm prints or breaks is shown" {
    sed -i '1i #include <stdio.h>\n#include <signal.h>' mine.c
    sed -i 's/return txn_refuse(txn, REASON_NOWAIT);/return ACT, txn_refuse(txn, REASON_NOWAIT);/' mine.c
    CC='cc -DACT=(void)0' "$ccsim" run -a mine.c "${short[@]}" -o out
    CC='cc -DACT=puts(__func__)' "$ccsim" run -a mine.c "${short[@]}" -o out -q >printed
    [ -s printed ]

    CC='cc -DACT=raise(SIGSEGV)' run ! "$ccsim" trace --workload hot_row -a mine.c --no-plot
    [[ $output == *'crashed, probably because of a bug in mine.c'* ]]

    CC='cc -DACT=raise(SIGSEGV)' run -3 "$ccsim" plan --workload hot_row -a mine.c --p99 100ms -o crashed
    [[ $output == *'a worker crashed'*'replay: ccsim run'* ]]
}
