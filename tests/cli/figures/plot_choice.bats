#!/usr/bin/env bats
# ccsim plot draws the figure that its flags ask for.

bats_require_minimum_version 1.5.0
load ../common

simulate() { "$ccsim" run --workload hot_row -a 2pl,occ -c 1,4,16 --warmup 0 -T 1 --runs 1 -q --no-plot "$@"; }

@test "another metric gets its own file, and a new style does not" {
    simulate -o out
    [ "$("$ccsim" plot out --y p99)" = out/response.svg ]
    [ "$("$ccsim" plot out --metric abort_rate)" = out/abort_rate.svg ]
    [ "$("$ccsim" plot out -x throughput -y p99)" = out/response_p99_ms_by_throughput_tps.svg ]
    [ "$("$ccsim" plot out --y p50 -o mine.svg)" = mine.svg ]
    [ ! -e out/throughput.svg ]
    [ "$("$ccsim" plot out --kind bars --title Mine)" = out/overview.svg ]
}

@test "a new figure takes neither the config's title nor the user's file" {
    printf '%s\n' '[workload]' 'name = bank' '[figure main]' 'title = Commits' 'x = system.terminals' 'y = throughput_tps' \
        'limits = yes' >own.ini
    "$ccsim" run own.ini -a 2pl,occ -c 1,4 --cpus 1,2 --warmup 0 -T 1 --runs 1 -q --no-plot -o out
    [ "$("$ccsim" plot out --kind map)" = out/winner.svg ]
    "$ccsim" plot out --y p50
    grep -q ': median' out/response_p50_ms.svg
    echo mine >out/response_p95_ms.svg
    run -2 "$ccsim" plot out --y p95
    [ "$(cat out/response_p95_ms.svg)" = mine ]
}

@test "shares show the time by cause, and one metric has none" {
    simulate -o out
    "$ccsim" plot out --kind shares
    grep -q 'useful work' out/time_by_cause.svg
    run -2 "$ccsim" plot out --kind shares --y throughput
}

@test "a map finds its two settings, or says that it needs them" {
    simulate -o out --cpus 1,4
    "$ccsim" plot out --kind map
    grep -qF "set ytics ('1' 1, '4' 2)" out/winner.gp
    picture=$("$ccsim" plot out --kind map --x cpus)
    grep -qF "set ytics ('1' 1, '4' 2, '16' 3)" "${picture%svg}gp"
    simulate -o one
    run -2 "$ccsim" plot one --kind map
    [[ $output == *'needs two varied settings'* ]]
}

@test "--logy keeps a logarithmic x, and --log y does not" {
    simulate -o out
    "$ccsim" plot out -y throughput --logy
    [ "$(grep -c '^set logscale [xy]' out/throughput.gp)" -eq 2 ]
    "$ccsim" plot out -y throughput --log y
    absent 'logscale x' out/throughput.gp
}

@test "a workload's name means its own results, and plot points to newer ones and to large letters" {
    simulate -o results/hot_row
    [ "$("$ccsim" report hot_row --json | jq -r .folder)" = results/hot_row ]
    simulate
    [ "$("$ccsim" report hot_row --json | jq -r .folder)" = results/workload_hot_row ]
    touch -d yesterday results/workload_hot_row/manifest.json
    run -0 "$ccsim" plot hot_row -o one.svg
    [[ $output == *'reads results/workload_hot_row'*'newer results'*results/hot_row* ]]
    run -2 "$ccsim" plot hot_row --font-size 24
    [[ $output == *'--size slide'* ]]
}

@test "an error quotes the flag as it was typed" {
    simulate -o out
    run -2 "$ccsim" plot out --y nonsense
    [[ $output == *'--y nonsense'* && $output != *figure.* ]]
}

@test "a third setting gets panels, by itself and with --panel" {
    simulate -o out --cpus 1,2,4
    run -0 --separate-stderr "$ccsim" plot out
    [ -z "$stderr" ]
    [ "$(grep -c '^plot ' out/throughput.gp)" -eq 3 ]
    grep -q '>4 CPUs<' out/throughput.svg
    grep -q '2pl, 4 CPUs' out/overview.svg

    [ "$("$ccsim" plot out --panel none)" = out/throughput.svg ]
    [ "$(grep -c '^plot ' out/throughput.gp)" -eq 1 ]
    run -0 --separate-stderr "$ccsim" plot out --panel algorithm --kind bars --set hide=occ --format svg,png,pdf
    [ -z "$stderr" ]
    [ "$(grep -c '^plot ' out/throughput.gp)" -eq 2 ]
    "$ccsim" plot out --panel cpus --only clients=16
    grep -q 'with boxes' out/throughput.gp
    run -2 "$ccsim" plot out --panel cpu_count
    [[ "$output" == *'not an axis'* ]]
}

@test "the panels of a config and its note give way to later flags" {
    printf '%s\n' '[workload]' 'name = bank' '[sweep]' 'system.cpus = 1 2' '[figure main]' 'x = clients' 'y = throughput' >base.ini
    { cat base.ini && echo 'panel = cpus'; } >panels.ini
    { cat base.ini && echo 'limits = yes'; } >limits.ini
    for config in panels limits; do
        "$ccsim" run $config.ini -a 2pl,occ -c 1,4 --warmup 0 -T 1 --runs 1 -q -o $config
    done
    [ "$(grep -c '^plot ' panels/main.gp)" -eq 2 ]
    [ "$("$ccsim" plot panels --kind map)" = panels/winner.svg ]
    "$ccsim" plot limits --panel cpus
    [ "$(grep -c '^plot ' limits/main.gp)" -eq 2 ]

    echo 'limits = yes' >>panels.ini
    run -2 "$ccsim" run panels.ini --dry-run
    [[ "$output" == *'panels.ini:8'*'no room'* ]]
}
