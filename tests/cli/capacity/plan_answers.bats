# ccsim plan: which value it recommends, other varied keys, price_error, the sensitivity, and everyday questions.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    # The row is held for 6 + 3 + 1 ms, so it carries 100 transactions a second.
    cat >row.ini <<'INI'
[experiment]
algorithm    = 2pl
replications = 1
warmup       = 1s
duration     = 10s
certify      = no
[cost]
cpu_access   = 0
log_force    = 1ms
[workload]
name         = mix
[table Stock]
rows         = 1
[transaction buy]
let a        = uniform(Stock)
steps        = w(Stock a, +=1):cost(6ms) think(3ms)
INI
}

plan() { "$ccsim" plan --quiet --json "$@"; }
row() { plan row.ini --set system.terminals=8 "$@"; }
near() { jq -en "input | $1 | debug | (. / ($2) - 1 | fabs) < ${3:-0.01}"; } # FILTER EXPECTED [TOLERANCE]

# Each line of questions.txt has a command, and may have a part of its answer. docs.bats runs all of them with short runs.
@test "everyday questions keep their answers" {
    cd "$root"
    count=0
    while IFS='|' read -r command quote; do
        count=$((count + 1))
        [[ -n ${CCSIM_LONG:-} || $command != *' counter '* || $count -eq 1 ]] || continue # these searches are the slowest
        eval "plan ${command#ccsim plan } --set experiment.certify=no" </dev/null | jq -r .sentence |
            grep -F "$quote" || { echo "$command" && false; }
    done < <(grep -v '|$' "$BATS_TEST_DIRNAME/questions.txt")
    [ "$count" -ge 6 ]
}

@test "400 jobs a second of 51 ms need 21 workers or connections, and 23 with 8% less capacity" {
    jobs=("$root/configs/plan/workers.ini" --slo 'throughput_tps > 400' --from 16 --to 24 --set experiment.replications=1)
    plan "${jobs[@]}" --vary system.terminals | jq -en 'input.answers[0] | .value == 21 and .met_from == 21 and .headroom < 0'
    plan "${jobs[@]}" --vary system.mpl --set system.terminals=64 | near '.answers[0].value' 21
    plan "${jobs[@]}" --vary system.terminals --set experiment.price_error=8% | near '.answers[0].value' 23
}

@test "large pools are slower than 96, and about one connection for each CPU is enough" {
    pool=("$root/configs/plan/pool.ini" --set experiment.duration=1s --set experiment.warmup=2s)
    "$ccsim" run "${pool[@]}" --only 'system.mpl=2048 1024 96 24' --warmup 6s --quiet --no-plot -o out
    awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i; next } { ms[$at["system.mpl"]] = $at["response_mean_ms"] }
        END { exit !(ms[2048] > ms[1024] && ms[1024] > 5 * ms[96] && ms[24] > 5 * ms[96]) }' out/runs.csv
    # Little's law: 17000/s x 2.2 ms
    plan "${pool[@]}" --vary system.mpl --from 32 --to 44 --set experiment.warmup=1s --slo 'throughput_tps > 17000' |
        near '.answers[0].value' 37.4 0.05
}

@test "the best pool is found between the doubled sizes, and is the smallest of equal ones" {
    plan "$root/tests/configs/six_on_hot_row.ini" --set 'algorithm=2pl occ' --set system.terminals=16 --set system.cpus=6 \
        --set experiment.warmup=1s --set experiment.duration=10s --set experiment.replications=2 \
        --vary system.mpl --slo 'response_mean_ms < 2000' | jq -en 'input | [.answers[].value] == [1, 6] and (.best | test("^occ"))'
}

@test "a pool must be large enough for second connections and for the timeout" {
    free=(--set table.Stock.rows=1000000 --vary system.mpl)
    row "${free[@]}" --slo 'response_mean_ms < 100' --set system.connections=2 | near '.answers[0].value' 16
    row "${free[@]}" --slo 'throughput_tps > 150' | near '.answers[0].value' 2
    row "${free[@]}" --slo 'throughput_tps > 150' --set system.connection_timeout=15ms | near '.answers[0].value' 4
}

@test "the config needs no load, and a default bound never empties the range" {
    plan row.ini --vary system.terminals --slo 'response_mean_ms < 55' | jq -en 'input.answers[0] | .value == 5 and .headroom == null'
    # M/D/1 at a load of 2/3 waits for one service time.
    plan row.ini --slo 'response_mean_ms < 20' --set experiment.duration=100s --set system.think_time=1s |
        near '.answers[0].value' 66.7 0.05
    plan row.ini --slo 'response_mean_ms < 20' --to 5/s | near '.answers[0].value' 5
    plan row.ini --vary system.terminals --from 130 --set experiment.warmup=11s --slo 'response_mean_ms < 1505' |
        near '.answers[0].value' 150
}

@test "any numeric key can be varied, in the direction in which the objective fails" {
    for force in 1ms '1ms 2ms' 'uniform(1ms, 2ms)' 'lognormal(1ms, 0.1) erlang(50, 1ms)'; do
        row --vary cost.log_force --set "cost.log_force=$force" --slo 'throughput_tps > 50' >out
        jq -e '.goal == "highest" and [.answers[].place] == ["2pl"]' out
        near '.answers[0].value' 11 0.03 <out
    done
    # Eight terminals have a cycle of 80 ms.
    row --vary System.Think_Time --slo 'response_mean_ms < 30' | near 'select(.goal == "lowest").answers[0].value' 51 0.02
    row --vary table.Stock.rows --slo 'throughput_tps > 120' | near '.answers[0].value' 2
}

@test "values that the workload rejects are skipped without a message" {
    plan "$root/tests/configs/six_on_hot_row.ini" --only algorithm=2pl --set system.terminals=1 --set experiment.replications=1 \
        --vary workload.rows --from 1 --to 16 --slo 'throughput_tps > 1' >out 2>errors
    jq -e '.complete and .answers[0].value >= 7' out
    [ ! -s errors ]
}

@test "price_error and the sensitivity reach the steps of a mix" {
    enough=(--vary system.terminals --to 2 --slo 'throughput_tps > 96')
    row "${enough[@]}" --set experiment.price_error=8% | near '.answers[0].metrics.throughput_tps' 92 0.002
    row "${enough[@]}" >out
    jq -e '[.sensitivity[] | .price, .met] == ["the statements of buy", false, "the pauses of buy", true, "cost.log_force", true]' out
    near '.sensitivity[0].value' '1000 / 10.6' 0.002 <out
    near '.sensitivity[2].value' '1000 / 10.1' 0.002 <out
    jq -e '.assumed | test("unlimited CPUs; the statements of buy 6 ms")' out
}

@test "a question without an answer says why and exits with 2" {
    while IFS='|' read -r arguments message; do
        read -ra words <<<"$arguments"
        run row --slo 'throughput_tps > 50' "${words[@]}"
        [[ "$status" -eq 2 && "$output" == *"$message"* ]] || { echo "$output" && false; }
    done <<'CASES'
--vary system.cpus --set cost.cpu_waiter=20us|the config has no CPU time
--vary system.log_group|is not a number
--vary experiment.seed|does not describe the system
--vary occ.cost.log_force|does not apply to 2pl
--vary cost.log_force --to 5kg|--to
--vary cost.log_force --from 0|above 0
--vary system.arrival_rate|--set system.terminals=8: plan varies the rate
CASES
}

@test "the answer names transactions that give up" {
    run plan row.ini --slo 'response_p99_ms < 100' --set algorithm=no-wait --set restart.max_attempts=1 --from 10/s --to 50/s
    [[ $output == *"of the transactions give up"* ]]
}
