#!/usr/bin/env bats
# A transaction type with its own clients or its own arrival rate, and the results for each type.
# shellcheck disable=SC2016

bats_require_minimum_version 1.5.0
load common

# The types share no row, and cost only their sleep.
shop() {
    cat >shop.ini <<'END'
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
    tr -s '\n ' ' ' <errors | grep 'overloaded.* 1000 transactions arrive'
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
