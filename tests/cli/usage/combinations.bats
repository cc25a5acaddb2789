#!/usr/bin/env bats
# Runs ordinary commands with ordinary flags in random combinations. Each feature has its own tests, and this file looks
# between them. A command may answer, or refuse with exit code 2. It must not crash, run very long, print "nan", write
# broken JSON or SVG, or draw an empty figure.
#
# Add each new flag to one of the lists below. CCSIM_SEED=N draws other combinations.

bats_require_minimum_version 1.5.0
load ../common

# An entry that appears twice is drawn twice as often.
commands=(run run run run run plan plan plan plan trace)
inputs=(shop.sql shop.sql shop.sql 'shop.sql title.ini' 'schema.sql seed.sql buy.sql@3 look.sql'
    '--workload '{hot_row,hot_row,bank,bank,job_queue,job_queue,ycsb,doctors,seats,report,smallbank})
algorithms=(2pl occ to si ssi mvto wait-die wound-wait no-wait silo tictoc version-column postgres postgres-ser mysql
    mariadb innodb-rc sqlite sqlserver oracle cockroachdb spanner tidb-optimistic)

# For run and plan.
lengths=('-T 3 --warmup 1s' '-T 3 --warmup 0' '-T 2' '-T auto' '')
replications=('--runs 2' '--runs 2' '--runs 1')
settings=('--cpus 1' '--cpus 2,8' '--pool 4' '--pool 2,8' '--max-attempts 1' '--max-attempts 3' '--tick 4ms'
    "--delay 'backoff(1ms,2,1s)'" '--delay 1ms,20ms' '--round-trip 2ms' '--log-force 5ms' '--think-time 100ms'
    '--pool-mode transaction' '--cpu-scan 1us' --full-plan '--client-start together' '--start-within 2s' '--certify no' '--seed 7' '--precision 20%' --json)

# For run.
loads=('-c 1' '-c 8' '-c 2,16' '-c 1,4,16' '--rate 20' '--rate 10,40,160' "--rate '20/s 1s, 200/s 1s, 20/s'")
run_flags=('--series 500ms' '--histograms yes' '--table md' '--table latex' '--metrics p99,abort_rate' '--csv out.csv'
    "--slo 'p99 < 100ms'" '--p95 50ms' '--size paper' "--title 'A & B_1'" --dry-run '--overlay points.csv')
sql_flags=('' '' '--against new.sql' "--against new.sql --require same --require 'loss < 5%'"
    "--against new.sql --against newer.sql --require 'order.p95 loss < 50%'")
afterwards=('report out' 'report out --json' 'report out --table csv' 'plot out --y p99' 'plot out --y p50,p99'
    'plot out --x throughput --y p99' 'plot out --kind bars' 'plot out --panel algorithm' 'plot out --logy' 'plot out --y abort_rate --logy'
    'plot out --y wait -o out/mine.svg' 'plot out --kind shares' 'plot out --kind map' 'plot out -x throughput -y p50 --logx'
    'plot out --overlay points.csv --logy' 'report out --table text --metrics p95')

# For plan.
questions=('--to 300' '--vary clients --to 16' '--vary pool -c 16' '--vary pool --rate 30 --to 16' '--vary cpus -c 8 --to 8')
objectives=('--p99 200ms' '--p95 50ms' '--p50 1ms' '--max-abort-rate 10%' "--slo 'throughput > 25'" "--slo 'wait < 10ms'")

# For trace.
trace_loads=('-c 3' '--rate 50')

cpu_seconds_max=60

# shop MS: prints SQL whose orders hold a lock for this time.
shop() {
    cat <<END
CREATE TABLE stock (id int PRIMARY KEY, quantity int);
INSERT INTO stock VALUES (1, 1000000), (2, 1000000), (3, 1000000);
-- transaction order, weight 3
\set id random(1, 3)
BEGIN;
UPDATE stock SET quantity = quantity - 1 WHERE id = :id;
\sleep $1 ms
COMMIT;
-- transaction look
SELECT sum(quantity) FROM stock;
END
}

write_project() {
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY, stock int);' '\ir rows.sql' >schema.sql
    echo 'INSERT INTO item VALUES (1, 1000000), (2, 1000000);' >rows.sql
    echo 'INSERT INTO item VALUES (3, 1000000), (4, 1000000);' >seed.sql
    printf '%s\n' '\set id random(1, 4)' 'BEGIN;' 'UPDATE item SET stock = stock - 1 WHERE id = :id;' '\sleep 20 ms' 'COMMIT;' >buy.sql
    echo 'SELECT sum(stock) FROM item;' >look.sql
}

# ---- Drawing a command ----

# draw ENTRY...: sets $drawn. The generator is Park and Miller's, because $RANDOM differs between versions of bash.
draw() {
    state=$((state * 48271 % 2147483647))
    shift $((state % $#))
    drawn=$1
}

# add_one ENTRY...: adds one of them to $line, unless the line has that flag.
add_one() {
    draw "$@"
    [[ -z $drawn || "$line " == *" ${drawn%% *} "* ]] || line+=" $drawn"
}

add_up_to_two() {
    local left
    draw 0 1 2
    for ((left = drawn; left > 0; left--)); do add_one "$@"; done
}

# Sets $line.
draw_command() {
    draw "${commands[@]}"
    line=$drawn
    add_one "${inputs[@]}"
    add_one "${algorithms[@]/#/-a }"
    if [[ $line == trace* ]]; then
        add_one "${trace_loads[@]}"
        return
    fi

    draw one two
    if [ "$drawn" = two ]; then
        draw "${algorithms[@]}"
        line+=,$drawn
    fi
    line+=' -j1'
    add_one "${lengths[@]}"
    add_one "${replications[@]}"
    add_up_to_two "${settings[@]}"

    if [[ $line == plan* ]]; then
        add_one "${questions[@]}"
        add_one "${objectives[@]}"
    else
        add_one "${loads[@]}"
        add_up_to_two "${run_flags[@]}"
        [[ $line != *shop.sql* ]] || add_one "${sql_flags[@]}"
    fi
}

# ---- Judging it ----

# Two figures can rightly be empty, if their caption says why.
is_rightly_empty() {
    case $(<found) in
    out/winner.svg) grep -q 'invariant broke under' out/winner.svg ;;
    out/distribution.svg) grep -q 'overloaded, a point has no response time' out/distribution.svg ;;
    *) false ;;
    esac
}

# outcome ARGUMENTS: runs ccsim, and prints `answered`, `refused` or the fault.
outcome() {
    local code=0 figures
    (ulimit -t $cpu_seconds_max && eval "\"\$ccsim\" $1") </dev/null >stdout 2>stderr || code=$?
    mapfile -t figures < <(compgen -G 'out/*.svg')

    if ((code == 2)); then
        echo refused
    elif ((code != 0)) && ! { ((code == 1)) && grep -qE 'requirements are (missed|undecided)' stdout stderr; }; then
        echo "exit code $code: $(tail -n 3 stderr)"
    elif grep -E '\b(nan|inf)\b|\(null\)|\.gp" line' stdout stderr >found; then
        echo "garbage: $(<found)"
    elif [[ $1 == *--json* ]] && ! jq -es 'length == 1' stdout &>found; then
        echo "broken JSON: $(<found)"
    elif ((${#figures[@]} > 0)) && ! xmllint --nonet --noout "${figures[@]}" 2>found; then
        echo "broken figure: $(<found)"
    elif grep -liE 'no values|\bnan\b' /dev/null "${figures[@]}" >found && ! is_rightly_empty; then
        echo "empty figure: $(<found)"
    else
        echo answered
    fi
}

# try ARGUMENTS: adds the outcome to the file `outcomes`. A fault is printed with the commands that led to it.
try() {
    local result
    result=$(outcome "$1")
    story+="ccsim $1; "
    echo "$result" >>outcomes
    [[ $result == answered || $result == refused ]] || printf '%s\n    %s\n' "$story" "$result"
}

@test "random combinations of ordinary commands and flags never crash" {
    local state=${CCSIM_SEED:-1} count=12 line drawn story
    [ -z "${CCSIM_LONG:-}" ] || count=60
    echo "CCSIM_SEED=$state"
    ((state > 0))
    shop 10 >shop.sql
    shop 5 >new.sql
    shop 2 >newer.sql
    printf '%s\n' 'clients;tps;p99' '2;30,5;12' '12;70;' >points.csv
    write_project
    printf '[experiment]\ntitle = My shop\n' >title.ini

    for ((; count > 0; count--)); do
        rm -rf out out.csv
        story=
        draw_command
        try "$line -o out"
        for _ in 1 2; do
            draw "${afterwards[@]}" # also without results, so that no outcome changes the later commands
            [[ $line != run* || ! -e out/summary.csv ]] || try "$drawn"
        done
    done

    absent -qvxE 'answered|refused' outcomes
    (($(grep -cx answered outcomes) >= 3 * $(grep -cx refused outcomes))) # a refused command tests little
}

# ---- Laws of open systems ----

# The laws are written for one point.
project='schema.sql seed.sql buy.sql@3 look.sql --small-tables index'
open_inputs=("$project" "$project" '--workload '{hot_row,hot_row,bank,bank,job_queue,job_queue,seats,doctors})
open_algorithms=(2pl occ si ssi wound-wait silo postgres postgres-ser mysql sqlite cockroachdb spanner mine.c)
open_settings=('--cpus 1' '--max-attempts 2' "--delay 'backoff(1ms,2,1s)'" '--round-trip 2ms' '--log-force 5ms'
    '--connection-timeout 300ms' '--tick 4ms' '--histograms yes' "--slo 'p99 < 500ms'")

# draw_open_load: completes $line, and describes the load in $given.
draw_open_load() {
    local rate pool timeout_ms resends rate_flag=--rate pool_flag=--pool
    [[ $line != *job_queue* ]] || rate_flag=--job-rate pool_flag=--workers
    draw 10 30 60 && rate=$drawn
    draw 0 1 4 16 && pool=$drawn
    draw 0 50 300 1000 && timeout_ms=$drawn
    draw 0 1 3 && resends=$drawn
    given="{\"rate\": $rate, \"pool\": $pool, \"patience_ms\": $((timeout_ms * (1 + resends)))}"

    line+=" $rate_flag $rate -T 10 --warmup 0 --series 500ms --runs 2 --no-plot"
    add_up_to_two "${open_settings[@]}"
    add_one '' '--stall 200ms --stall-at 3s' '--stall 1s --stall-at 3s'
    ((pool == 0)) || line+=" $pool_flag $pool"
    ((timeout_ms == 0)) || line+=" --client-timeout ${timeout_ms}ms --client-resends $resends"
}

rows_of() { [ ! -e "$1" ] || mlr --icsv --ojsonl fill-empty -v 0 "$1"; }

broken_laws() {
    jq -nr --argjson given "$given" --slurpfile runs <(rows_of first/runs.csv) --slurpfile series <(rows_of first/series.csv) \
        --slurpfile recovery <(rows_of first/recovery.csv) -f "$BATS_TEST_DIRNAME/laws.jq"
}

# Computes $line again in another way, into the folder `second`. A merge needs none of the input files.
repeat_by() {
    if [[ $1 == workers || $line == *--slo* ]]; then
        eval "\"\$ccsim\" $line -j2 --json -o second" >second.json
        return
    fi
    eval "\"\$ccsim\" $line -j1 --shard 1/2 -o one"
    eval "\"\$ccsim\" $line -j1 --shard 2/2 -o two"
    rm ./*.sql mine.c
    "$ccsim" merge one two --no-plot --json -o second >second.json
}

# obeys_laws WAY
obeys_laws() {
    local result file
    echo "ccsim $line"
    rm -rf first second one two mine.c
    write_project
    "$ccsim" copy locking.c mine.c
    result=$(outcome "$line -j1 --json -o first")
    echo "$result" | tee -a outcomes
    [ "$result" != refused ] || return 0
    [ "$result" = answered ]
    broken_laws >broken
    absent . broken

    repeat_by "$1"
    for file in first/*.csv; do cmp "$file" "second/${file#*/}"; done
    diff <(jq '{finding, notes, recovery}' stdout) <(jq '{finding, notes, recovery}' second.json)
}

@test "open systems obey the laws of queues, with any workers or shards" {
    local state=${CCSIM_SEED:-1} count=10 line drawn given
    [ -z "${CCSIM_LONG:-}" ] || count=40
    echo "CCSIM_SEED=$state"
    for ((; count > 0; count--)); do
        line=run
        add_one "${open_inputs[@]}"
        add_one "${open_algorithms[@]/#/-a }"
        draw_open_load
        draw workers shards
        obeys_laws "$drawn"
    done
    (($(grep -cx answered outcomes) >= 3 * $(grep -cx refused outcomes)))
}

@test "SQL under an own algorithm is merged and reported without its code, and a canary breaks the laws" {
    local line="run $project -a mine.c --rate 30 -T 10 --warmup 0 --series 500ms --runs 2 --no-plot"
    local given='{"rate": 30, "pool": 0, "patience_ms": 0}'
    obeys_laws shards
    "$ccsim" report second
    "$ccsim" plot second --y p99

    given='{"rate": 60, "pool": 0.01, "patience_ms": 1}'
    [ "$(broken_laws | sort -u | wc -l)" = 3 ]
}

@test "a stall under an own algorithm is merged without its code" {
    local line='run --workload hot_row -a mine.c --rate 30 -T 10 --warmup 0 --series 500ms --runs 2 --no-plot'
    line+=' --stall 200ms --stall-at 3s'
    local given='{"rate": 30, "pool": 0, "patience_ms": 0}'
    obeys_laws shards
}

@test "a storm of resends with a short backlog is no recovery" {
    local line="run $project -a postgres-ser --rate 30 -T 10 --warmup 0 --series 500ms --runs 2 --no-plot"
    line+=' --stall 200ms --stall-at 3s --pool 1 --client-timeout 50ms --client-resends 1'
    local given='{"rate": 30, "pool": 1, "patience_ms": 100}'
    obeys_laws workers
    jq -e '.recovery[0].recovers == "no"' second.json
}

@test "canary: each kind of fault is found" {
    local ccsim=eval
    mkdir out
    [[ $(outcome 'echo 1') == answered ]]
    [[ $(outcome 'exit 134') == 'exit code 134'* ]]
    [[ $(outcome 'echo p99 is -nan ms') == garbage* ]]
    [[ $(outcome 'echo --json') == 'broken JSON'* ]]
    echo '<svg>A & B</svg>' >out/figure.svg
    [[ $(outcome true) == 'broken figure'* ]]
    echo '<svg>No values</svg>' >out/figure.svg
    [[ $(outcome true) == 'empty figure'* ]]
    mv out/figure.svg out/winner.svg
    [[ $(outcome true) == 'empty figure'* ]]
    echo '<svg>The invariant broke under si. No values</svg>' >out/winner.svg
    [[ $(outcome true) == answered ]]
}
