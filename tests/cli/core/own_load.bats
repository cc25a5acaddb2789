#!/usr/bin/env bats
# A transaction type with its own clients or its own arrival rate, and the results for each type.
# shellcheck disable=SC2016

bats_require_minimum_version 1.5.0
load ../common

# The types share no row, and cost only their sleep.
shop() {
    cat >shop.ini <<'END'
defaults = none
[experiment]
algorithm = postgres
warmup = 1s
duration = 10s
replications = 2
certify = no
[cost]
cpu_access = 0
[workload]
name = sql
[sql]
CREATE TABLE t (id int PRIMARY KEY);
-- transaction order
\sleep 2 ms
-- transaction work
\sleep 10 ms
-- transaction look
\sleep 50 ms
END
}

simulate() {
    shop
    "$ccsim" run shop.ini --no-plot -j1 -o out "${@/#/--set=}" >table 2>errors
}

# has TYPE FORMULA LEAST MOST: in every run.
has() {
    [ "$(mlr --icsv --onidx filter "\$type == \"$1\"" 'then' put -q "print ($2) >= $3 && ($2) <= $4" out/types.csv | sort -u)" = true ]
}

@test "arrivals, own clients and shared terminals each keep their load" {
    simulate rates.order=1000/s clients.work=4 system.terminals=3
    has order '$throughput_tps' 960 1040
    has work '$throughput_tps' 399 401
    has look '$throughput_tps' 59 61
    simulate rates.order=1000/s rates.work=100/s system.arrival_rate=400/s
    has order '$throughput_tps' 960 1040
    has work '$throughput_tps' 90 110
    has look '$throughput_tps' 375 425
}

@test "Little's law holds for the clients of a type that queue for the pool behind arrivals" {
    simulate rates.order=1000/s clients.work=4 clients.look=2 system.mpl=5 system.think_time=5ms
    has work '$admission_mean_ms' 1 100
    has work '$throughput_tps * ($response_mean_ms + 5) / 1000' 3.97 4.03
    has look '$throughput_tps * ($response_mean_ms + 5) / 1000' 1.97 2.03
}

@test "a type's arrivals are Poisson: the wait is that of an M/D/1 queue" {
    simulate rates.order=250/s clients.work=0 weights.look=0 system.mpl=1 experiment.duration=100s
    has order '$admission_mean_ms' 0.92 1.08
}

@test "overload is noticed beside clients" {
    simulate rates.order=1000/s system.terminals=1 system.mpl=1
    grep 'overloaded.* 1000 transactions arrive' out/manifest.json
}

@test "own loads are swept, and replace the default sweep if no type needs it" {
    shop
    sed '1,/^.sql/d' shop.ini >shop.sql
    "$ccsim" run shop.sql --no-plot -o out --set 'rates.order=100/s 200/s' --set 'clients.work=1 2' --set weights.look=0
    [ "$(cut -d, -f3,4 out/summary.csv | xargs)" = 'rates.order,clients.work 100,1 100,2 200,1 200,2' ]
    jq -r .config out/manifest.json >again.ini
    "$ccsim" run again.ini --no-plot -o again
    cmp out/types.csv again/types.csv
    "$ccsim" run again.ini --no-plot -o out --set clients.order=1
    has order '$throughput_tps' 499 501
}

@test "a wrong load is refused with its place" {
    shop
    while IFS='|' read -r lines words; do
        printf '%b\n' "$lines" >load.ini
        run -2 "$ccsim" run shop.ini load.ini --set system.terminals=1 --dry-run
        [[ $output == *"$words"* ]]
    done <<'END'
[clients]\nwrok = 1|load.ini:2: the SQL has no type `wrok`. Its types are order, work, look
[clients]\nwork = -1|load.ini:2:
[clients]\nwork = 1\n[rates]\nwork = 1/s|load.ini:4: `work` has both
[rates]\nwork = 1/s 1s, 2/s|load.ini:2: the rate of a type is constant
[clients]\nwork = 1\nlook = 1\norder = 1|system.terminals has no effect
[clients]\nwork = 1000000|more than a million
[clients]\nwork = 1\n[system]\nburst = yes|burst does not work
END
}

@test "the table and the report have a row for each type, and a metric can name a type" {
    simulate rates.order=100/s 'clients.work=2 4' clients.look=1
    grep -E '^ +4 +work +400\.0 +0\.0 ' table
    "$ccsim" report out --table text | grep -E '^ +2 +work +200\.0 '
    "$ccsim" report out
    grep '>work<.*>400.0<' out/report.html
    "$ccsim" report out --table csv --metrics order.commits/s,look.p99,aborted >chosen.csv
    mean=$(mlr --icsv --onidx filter '$type == "order"' 'then' stats1 -a mean -f throughput_tps out/types.csv)
    [ "$(mlr --icsv --onidx put -q -s mean="$mean" 'print abs(${order.throughput_tps} - @mean) < 1e-6 &&
        abs(${look.response_p99_ms} - 50) < 0.1 && $abort_rate == 0' chosen.csv | xargs)" = 'true true' ]
    run -2 "$ccsim" report out --table md --metrics order.fairness
    run ! "$ccsim" report out --table md --metrics odrer.p99
    [[ $output == *"no type \`odrer'"* ]]
}

@test "a server gets the simulator's arrivals beside the clients of a type" {
    shop
    for pool in unlimited 3; do
        "$ccsim" run shop.ini --on sqlite --no-plot -o out --set rates.order=100/s --set clients.work=2 --set weights.look=0 \
            --set system.mpl=$pool --set experiment.warmup=0 --set experiment.duration=1s --set experiment.replications=1 >table
        grep -A3 'Each transaction type, as measured' table | grep '^work '
        arrivals() { mlr --icsv --onidx put -q 'is_absent($type) { @n += $backlog_growth_tps } is_present($type) && $type == "order" { @n += $commits } end { print @n }' "$1"/{runs,types}.csv; }
        [ "$(arrivals out/measured)" -eq "$(arrivals out)" ]
        cp out/measured/types.csv out
        has work '$commits' 1 200
        has look '$commits' 0 0
        rm -r out
    done
}
