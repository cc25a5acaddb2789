#!/usr/bin/env bats
# The section [sites]: sweeps, spellings, mistakes with their lines, the keys of a mix, and storms with sites.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >base.ini <<'END'
[experiment]
algorithm = 2pl
replications = 1
warmup = 0
duration = 10s
[system]
terminals = 1
think_time = 1ms
[cost]
cpu_access = 0
[workload]
name = mix
[table t]
rows = 3
[transaction add]
steps = w(t 1, +=1)
END
    printf '[sites]\nnames = us eu asia\nlinks = us-eu 90ms us-asia 160ms eu-asia 230ms\n' >regions.ini
}

# column NAME ARGUMENT...: runs over the three regions and prints one column of the results.
column() {
    local name=$1
    shift
    rm -rf out
    "$ccsim" run base.ini regions.ini --no-plot -o out "$@" >log 2>&1 || cat log >&2
    mlr --icsv --onidx cut -f "$name" out/runs.csv | xargs
}

# refused CONFIG MESSAGE
refused() {
    local status=0
    printf '%b\n' "$1" >bad.ini
    "$ccsim" run base.ini regions.ini bad.ini -o out 2>err || status=$?
    [ "$status" -eq 2 ]
    [ ! -e out ]
    grep -qF -- "$2" err || { cat err; return 1; }
}

@test "a log force waits for the nearest other region" {
    printf '[sites]\nreplicas = 3\nreplicas_at = others\n[sweep]\nsites.place = us eu asia\n' >quorum.ini
    printf 'sites.clients = us eu asia\nzip = sites.place sites.clients\n' >>quorum.ini
    [ "$(column response_mean_ms quorum.ini --set cost.log_force=1ms)" = '91 91 161' ]
}

@test "a statement and a commit each take a round trip to the row" {
    [ "$(column response_mean_ms --set sites.place=us,EU,asia)" = '0 180 320' ]
    [ "$(column response_mean_ms --set sites.place=eu --set table.t.place=us,asia)" = '0 320' ]
    [ "$(column response_mean_ms --set sites.place=eu --set transaction.add.site=eu,asia)" = '0 460' ]
    [ "$(column response_mean_ms --set sites.count=100 --set sites.place=s100 --set sites.round_trip=1ms,2ms)" = '2 4' ]
}

@test "a follower read stays within the client's site" {
    printf '[sites]\nplace = asia\n[transaction add]\nsteps = r(t 1)\ndeclares = read_only\n' >read.ini
    [ "$(column response_mean_ms read.ini --set algorithm=spanner --set transaction.add.read=leader,follower)" = '160 0.5' ]
}

@test "offsets and links can be swept" {
    [ "$(column sites.clock_offset --set 'sites.clock_offset=0..4 ms +2 ms')" = '0 2 4' ]
    printf '[sweep]\nsites.links = us-eu:1ms/us-asia:2ms us-eu:3ms\n' >sweep.ini
    [ "$(column response_mean_ms sweep.ini --set sites.place=eu)" = '2 6' ]
}

@test "lists are read as people type them" {
    printf '[Sites]\r\nNames = "US", "EU", Asia # regions\r\nlinks = eu-asia 0 us-eu: 90 ms,\r\n  asia-us 160000 µs\r\n' >typed.ini
    printf 'clock_offset = eu 0 us −3 ms, asia Uniform (-5 us, 5 us)\r\nclients = Everywhere\r\n' >>typed.ini
    [ "$(column response_mean_ms typed.ini --set sites.place=eu,asia)" = '180 320' ]
}

@test "mistakes are reported with their lines" {
    refused '[sites]\nplace = europe' 'bad.ini:2: place: there is no site `europe`. The sites are: us, eu, asia'
    refused '[sweep]\nsites.clients = us mars' 'bad.ini:2: clients: there is no site `mars`'
    refused '[sites]\noracle = s5\n[sweep]\nsites.count = 5 4' 'bad.ini:2: oracle: there is no site `s5`'
    refused '[sites]\nnames = us eu US' 'bad.ini:2: names: two sites are named `us`'
    refused '[sites]\nnames = 3' 'For a number of sites, set sites.count'
    refused '[sites]\nnames = us hash' 'bad.ini:2: names: `hash` is a value of'
    refused '[sites]\ncount = 2' 'bad.ini:2: count: sites.names has 3 names'
    refused '[sites]\ncount = 1001' 'bad.ini:2: count: `1001` is out of bounds'
    refused '[sites]\nlinks = us-us 1ms' 'bad.ini:2: links: `us-us` is not a pair of different sites'
    refused '[sites]\nlinks = us-eu 90 us-asia 5ms' 'round trip of us-eu: `90` has no unit'
    refused '[sites]\nlinks = us-eu 0,5ms' '`us-eu 0,5ms` has a decimal comma'
    refused '[sites]\nlinks = us-eu' 'round trip of us-eu: the value is missing'
    refused '[sites]\nlinks = us-eu 1ms eu-us 2ms' 'the link `eu-us` is given twice'
    refused '[sites]\nclock_offset = eu 3 us 4ms' 'bad.ini:2: clock_offset: `3` is not an offset'
    refused '[sites]\nclock_offset = ±5ms' 'write an offset like 5ms or uniform(-5ms, 5ms)'
    refused '[sites]\nclock_offset = eu 1ms eu 2ms' '`eu` needs exactly one offset'
    refused '[sites]\nclock_offset = uniform(5ms, -5ms)' 'is not an offset'
    refused '[sites]\nreplicas = 5\nreplicas_at = others' 'bad.ini:2: replicas: 5 replicas do not fit on 3 sites'
    refused '[table t]\nplace = mars' 'bad.ini:2: there is no site `mars`'
    refused '[transaction add]\nsite = mars' 'bad.ini:2: there is no site `mars`'
    refused '[transaction add]\nread = follower' 'read: the steps of `add` write or lock rows'
}

@test "algorithms that need one site are refused, each in one line" {
    refused '[sweep]\nalgorithm = 2pl occ si\nsites.place = us eu' 'regions.ini:2: occ cannot run at several sites'
    [ "$(grep -c 'cannot run' err)" -eq 2 ]
    refused '[sweep]\n2pl.rollback = whole partial' '2pl cannot run at several sites with rollback = partial'
    refused '[system]\nkeeps_cpu = yes' 'cannot run at several sites with system.keeps_cpu'
    refused '[system]\ntick = 4ms' 'cannot run at several sites with system.tick'
}

@test "the planner varies the network, and runs no impossible geography" {
    plan() { "$ccsim" plan base.ini regions.ini --set sites.count=4 --set table.t.place=s4 --slo 'response_p99_ms < 150' "$@"; }
    plan --vary sites.round_trip >out
    grep -Eq 'at most 7[234][.0-9]* ms for sites.round_trip' out # two round trips, and a reserve
    for key in count replicas; do
        run plan --set sites.replicas_at=others --vary sites.$key
        echo "$output"
        [[ $output == *sites.$key* && $output != *crashed* ]]
    done
}

@test "the planner treats the round trips between sites as a price" {
    plan() { "$ccsim" plan base.ini regions.ini --vary system.think_time --from 1ms --to 2ms --slo 'response_mean_ms < 999' "$@" >out; }
    plan --set sites.place=eu
    grep 'at each of 3 sites.*; the mean round trip between sites 160 ms' out
    grep -F 'depends most on the mean round trip between sites' out
    plan --set sites.count=4 --set sites.place=s4 --set experiment.price_error=20% --json
    jq -e '.sensitivity[0].value | round == 165' out
}

@test "a sweep over single names gets a note" {
    printf '[sweep]\nsites.names = us eu\n' >sweep.ini
    "$ccsim" run base.ini sweep.ini -o out --no-plot 2>err
    [ "$(grep -c 'sweep.ini:2: note: one name means one site' err)" -eq 1 ]
}

@test "without sites the section changes nothing, and a note says so" {
    "$ccsim" run base.ini -o plain
    "$ccsim" run base.ini --set sites.replicas=3 --set sites.place=eu -o out 2>err
    grep -qF 'has no effect with one site' err
    cmp plain/runs.csv out/runs.csv
}

@test "a storm with sites finds no fault, and the canary contradicts real time" {
    seed=4 worlds=10
    [ -z "${CCSIM_LONG:-}" ] || seed=${CCSIM_SEED:-1} worlds=40
    "$ccsim" storm --sites only --seed $seed --worlds $worlds >out
    grep -Eq "^none contradicted real time, as expected, in [1-9][0-9]* of $worlds worlds" out
    [ "$(grep -c '^occ ' out)" -eq 0 ]
    "$ccsim" storm --sites only --seed 1 --world 1 -a 2pl | grep -c ' sites.count='
    run "$ccsim" storm --sites only -a occ
    [ "$status" -eq 2 ]
    [[ $output == *'occ cannot run at several sites'* ]]
}
