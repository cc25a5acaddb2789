#!/usr/bin/env bats
# The first commands of a new user: `make demo`, its stored results in results/reference, and hot_row_minimal.

bats_require_minimum_version 1.5.0

load common

setup() {
    export CCSIM_CONFIGS=$root/configs
    read -ra names < <(sed -n 's/^DEMO := //p' "$root/Makefile")
    cd "$BATS_TEST_TMPDIR" || return 1
}

@test "each experiment of the demo prints a short table and no warning, and matches its reference (else: make reference)" {
    diff <(printf '%s\n' "${names[@]}" | sort) <(ls "$root/results/reference" | sort)
    for name in "${names[@]}"; do
        run -0 --separate-stderr "$ccsim" run "$name"
        [ -z "$stderr" ] || { echo "$stderr" && false; }
        [ "${#lines[@]}" -le 42 ]
        cmp "results/$name/summary.csv" "$root/results/reference/$name/summary.csv"
        grep -q '^set object circle' "results/$name/throughput.gp" # a finding or note that fails also warns
        grep -q '</svg>' "$root/results/reference/$name/throughput.svg"
        grep -qx 'certify *= yes' < <("$ccsim" run "$name" --dry-run)
    done
}

@test "hot_row_minimal prints no warning" {
    run -0 --separate-stderr "$ccsim" run hot_row_minimal
    [ -z "$stderr" ]
}

@test "git ignores the results of runs, and keeps the reference" {
    git init -q .
    cp "$root/.gitignore" .
    mkdir -p results/hot_row
    cp -r "$root"/results/{README.md,reference} results
    expected=$(find results -type f | sort)
    touch results/{hot_row,reference}/{summary.csv,throughput.svg}
    [ "$(git ls-files --others --exclude-standard results | sort)" = "$expected" ]
}
