#!/usr/bin/env bats
# Long runs are shown and kept, and watches record values of the database.
# shellcheck disable=SC2016

load common

setup_file() { start_server postgres; }

# stop_long_run SIGNAL EXIT_CODE
stop_long_run() {
    counter app.sql $'\\sleep 10 ms\n-- watch total: SELECT n FROM counter'
    in_background env --default-signal=INT "$ccsim" run app.sql "${measuring[@]}" --on "$url" -T 10min --series 1s
    eventually grep -q ' 2 s ' out
    kill "-$1" "$job"
    ends_with "$2"
}

# report_opens FOLDER: exit code 3 says that runs are missing.
report_opens() {
    run "$ccsim" report "$1"
    [[ $status == [03] && $output == *report.html* ]]
}

report_shows_intervals() {
    report_opens r/measured
    [[ $(measured series time_s) == '1 2'* ]]
    grep -q 'stopped early' r/measured/report.html
    grep -q 'time (s)' r/measured/throughput.svg
}

@test "the intervals survive Ctrl-C" {
    stop_long_run INT 130
    grep -q 'commits/s *aborted *p99 ms *total' out
    report_shows_intervals
}

@test "the intervals and the watched values survive kill -9" {
    stop_long_run KILL 137
    (cd r && eventually report_opens measured)
    report_shows_intervals
    grep -q 'total: .* at first' r/measured/report.html
}

@test "the intervals survive an error" {
    printf '%s\n' 'CREATE SEQUENCE n;' '-- transaction t' '\sleep 50 ms' "SELECT 1 / (50 - nextval('n'));" >app.sql
    run -2 measure_app --on "$url" -c 1 -T 10min --series 1s
    report_shows_intervals
}

@test "a falling throughput gets a warning" {
    printf '%s\n' 'CREATE SEQUENCE n;' '-- transaction t' "SELECT pg_sleep(CASE WHEN nextval('n') < 200 THEN 0 ELSE 0.2 END);" >app.sql
    run -0 measure_app --on "$url" -T 3s
    [[ $output == *'the throughput fell by'* ]]
}

@test "a growing backlog misses its objective, although it is below the limit" {
    counter app.sql $'\\sleep 10 ms\n-- watch backlog: SELECT n FROM counter\n-- watch out: SELECT takes no lock\n-- watch size: SELECT count(*) FROM counter'
    run -1 measure_app --on "$url" -T 2s --slo 'backlog.max < 9999' --slo 'size.max < 2' --require met
    [[ $output == *'backlog.max'*' is missed'*'growing'*'size.max < 2 is met'* ]]

    run -1 "$ccsim" plan app.sql --on "$url" --pool 8 --from 50/s --to 50/s --slo 'backlog.max < 9999' --search-time 10s --require met -o p
    [[ $output == *'Not confirmed'* ]]
}

@test "the name of a watch stays text, and a wrong watch names its line" {
    counter app.sql '-- watch a "b", <i>`id`: SELECT n FROM counter'
    measure_app --on "$url"
    "$ccsim" report r/measured
    [ "$(mlr --icsv --onidx head -n 1 'then' cut -f watch r/measured/watches.csv)" = 'a "b", <i>`id`' ]
    grep -qF '&lt;i' r/measured/watch_*.svg
    grep -qF '`id`' r/measured/watch_*.svg

    counter app.sql '-- watch both: SELECT id, n FROM counter'
    run -2 measure_app --on "$url"
    [[ $output == *'app.sql:5'*'one column'* ]]
}
