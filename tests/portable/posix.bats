#!/usr/bin/env bats
# The program with -DCCSIM_POSIX, which takes the same paths as on macOS. `make check-posix` builds it.

load ../live/common

setup() {
    cd "$BATS_TEST_TMPDIR"
    export HOME=$PWD TMPDIR=$(open_folder)
    echo 'T1: SELECT 1;' >one.sql
}

# Any command with --on stops the server that a failed test has left.
teardown() {
    end_jobs
    "$ccsim" play one.sql --on sqlite
    rm -rf "$TMPDIR"
}

has_process() { pgrep -f -- "$1" >/dev/null; }
has_no_process() { ! has_process "$1"; }
has_children() { pgrep -P "$1" >/dev/null; }
listens() { [ -n "$(find "$TMPDIR" -type s)" ]; }

@test "the program calls neither epoll, nor prctl, nor the functions for affinity" {
    nm -u "$ccsim" >calls
    grep -q pselect calls
    run -1 grep -E 'epoll|timerfd|prctl|affinity' calls
}

@test "a measurement on PostgreSQL loses no update, keeps its sleeps, and says that it cannot see other programs" {
    counter app.sql '\sleep 5 ms'
    echo '-- invariant added: SELECT n > 0 FROM counter' >>app.sql
    run -0 measure_app --on postgres -c 1,8
    [[ $output == *'cannot see whether other programs used the CPUs'* ]]
    [ "$(measured runs audit)" = 'ok ok' ]
    for commits in $(measured runs commits); do is_true "$commits > 0"; done
    for response in $(measured runs response_mean_ms); do is_true "$response >= 5"; done
    [ -z "$(ls -A "$TMPDIR")" ]
}

@test "system.cpus confines no server, and the note does not advise taskset" {
    counter app.sql
    run -0 measure_app --on sqlite --set system.cpus=1
    [[ $output == *"keeps this machine's CPUs"* && $output != *taskset* ]]
}

@test "the workers end after kill -9 of ccsim" {
    in_background "$ccsim" run --workload bank -j 2 -T 100000s --no-plot -o "$TMPDIR/long"
    eventually has_children "$job"
    kill -KILL "$job" && ends_with 137
    eventually has_no_process "$TMPDIR/long"
}

@test "a temporary server outlives kill -9 of ccsim, and the next command with --on stops it" {
    printf '%s\n' 'SELECT pg_sleep(600);' 'T1: SELECT 1;' >nap.sql
    in_background "$ccsim" play nap.sql --on postgres
    eventually listens
    kill -KILL "$job" && ends_with 137
    has_process "$TMPDIR/ccsim-on-"

    run -0 "$ccsim" play one.sql --on sqlite
    eventually has_no_process "$TMPDIR/ccsim-on-"
    [ -z "$(ls -A "$TMPDIR")" ]
}
