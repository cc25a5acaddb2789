#!/usr/bin/env bats
# The lines `workload` and `job_rate` do to a command what their flags do. test_same_meaning.c covers the other keys.

bats_require_minimum_version 1.5.0
load ../common

setup() { cd "$BATS_TEST_TMPDIR" || return 1; }

# Omits the opening comment, which names the folder.
settings() { "$ccsim" run "$@" --dry-run | sed -n '/^\[/,$p'; }

@test "a file of three lines gives the table of its flags, also from a pipe" {
    printf '%s\n' 'workload = hot_row' 'algorithm = 2pl, occ' 'clients = 8, 32' >three.ini
    short=(--runs 2 -T 2 --no-plot --table csv)
    "$ccsim" run --workload hot_row -a 2pl,occ -c 8,32 "${short[@]}" >flags.csv
    [ "$(wc -l <flags.csv)" -eq 5 ]
    "$ccsim" run three.ini "${short[@]}" | cmp flags.csv -
    "$ccsim" run <(cat three.ini) -o piped "${short[@]}" | cmp flags.csv -
    "$ccsim" run - "${short[@]}" <three.ini | cmp flags.csv -
}

@test "workload_NAME.ini in the current folder replaces the settings of the line and of the flag" {
    "$ccsim" copy --workload bank
    sed -i 's/^cpus .*/cpus = 3/' workload_bank.ini
    printf '%s\n' 'workload = bank' 'clients = 2' >mine.ini
    settings mine.ini >line
    grep '^cpus *= 3$' line
    settings --workload bank -c 2 | cmp line -
    "$ccsim" run mine.ini --dry-run | grep 'into results/mine$'
}

@test "with --on, the line stands for the workload's SQL" {
    printf '%s\n' 'workload = bank' 'clients = 2' >mine.ini
    settings mine.ini --on postgres >line
    grep 'CREATE TABLE' line
    settings --workload bank -c 2 --on postgres | cmp line -
}

@test "a job rate and its workers may each be a line or a flag" {
    settings --workload job_queue --job-rate 100 --workers 4 >flags
    grep '^mpl *= 4$' flags
    printf '%s\n' 'workload = job_queue' 'job_rate = 100' >rate.ini
    printf '%s\n' 'workload = job_queue' 'workers = 4' >workers.ini
    settings rate.ini --workers 4 | cmp flags -
    settings workers.ini --job-rate 100 | cmp flags -

    plan() { "$ccsim" plan "$@" -a skip-locked --p99 1s --to 4 --runs 2 --json -o out | jq -e .value; }
    [ "$(plan rate.ini)" = "$(plan --workload job_queue --job-rate 100)" ]
}

@test "a config cannot name a server, or disarm a guard" {
    for key in on yes existing_tables in_place o j; do
        printf '%s\n' 'workload = bank' "$key = yes" >mine.ini
        run -2 "$ccsim" run mine.ini --dry-run
        [[ $output == "mine.ini:2: unknown key \`$key\`"* ]]
    done
}
