#!/usr/bin/env bats
# What a release stored opens with its stored numbers, and is never destroyed. README.md lists the stored files.
# Defaults may change, so no test here expects a simulation to give the numbers of an earlier version.

bats_require_minimum_version 1.5.0

setup() {
    ccsim=$(realpath "${CCSIM_BUILD_DIR:-$BATS_TEST_DIRNAME/../../build}/ccsim")
    present_version=$("$ccsim" --version | cut -d' ' -f2)
}

# for_each PATTERN FUNCTION calls the function with each stored path that matches, such as `done`. It runs in a new copy
# of that release's folder, beside the inputs. $version is the release, and $stored is the original folder.
for_each() {
    local match
    # shellcheck disable=SC2086 # the pattern must expand
    for match in "$BATS_TEST_DIRNAME"/[0-9]*.*.*/$1; do
        match=${match#"$BATS_TEST_DIRNAME"/}
        echo "$match"
        enter "${match%%/*}"
        [ -e "${match#*/}" ]
        "$2" "${match#*/}"
    done
}

enter() {
    version=$1 stored=$BATS_TEST_DIRNAME/$1
    cd "$(mktemp -d -p "$BATS_TEST_TMPDIR")" || return 1
    cp -r "$BATS_TEST_DIRNAME"/inputs/. .
    cp -r "$stored"/. .
}

# A program may continue its own runs, so some rules hold only for the files of earlier versions.
is_own_version() { [ "$version" = "$present_version" ]; }

simulate() { "$ccsim" run stored.ini --quiet --no-plot "$@"; }
merge() { "$ccsim" merge "$1" -o merged --quiet --no-plot; }
throughputs() { mlr --icsv --ojson cat "$1" | jq '.[].throughput_tps'; }

has_cells_of() { # NEW.csv OLD.csv
    mlr --csv cut -o -f "$(head -n 1 "$2")" "$1" | diff "$2" -
}

# Prints the stored tables, manifest and journals of a folder.
results_of() {
    (cd "$stored" && find "$1" -maxdepth 1 \( -name '[!.]*.csv' -o -name manifest.json -o -name '*.part' \) | grep .)
}

are_unchanged() {
    local file files
    files=$(results_of "$1")
    for file in $files; do
        cmp "$stored/$file" "$file"
    done
}

is_set_aside() { # FILE
    find "${1%/*}/set-aside" -type f -exec cmp -s "$stored/$1" {} \; -print | grep -q . || {
        echo "$1 is not in set-aside/"
        return 1
    }
}

are_set_aside() {
    local file files
    files=$(results_of "$1")
    for file in $files; do
        is_set_aside "$file"
    done
}

are_all_set_aside() { # FOLDER
    local file
    for file in "$stored/$1"/*; do
        is_set_aside "$1/${file##*/}"
    done
}

@test "a stored folder is plotted and reported with its stored numbers, which stay unchanged" {
    opens() {
        rm -f "$1/throughput.svg"
        "$ccsim" plot "$1"
        grep -q '</svg>' "$1/throughput.svg"
        "$ccsim" report "$1"
        grep -q '</html>' "$1/report.html"
        "$ccsim" report "$1" --json | jq '.points[].throughput_tps' | diff <(throughputs "$stored/$1/summary.csv") -
        are_unchanged "$1"
    }
    for_each 'done' opens
    for_each dump/done opens
    for_each server opens
    for_each server/measured opens
}

@test "results without the column of the wait per commit get the value that 1.4.0 simulated" {
    while read -r version expected; do
        enter "$version"
        "$ccsim" report 'done' --json >report.json
        # A later correction changed the runs of bamboo.
        jq -c '[.points[] | select(.algorithm != "bamboo") | .wait_per_commit_ms, .wait_per_commit_ms_ci95]' report.json |
            diff <(echo "$expected") -
    done <"$BATS_TEST_DIRNAME/numbers/waits.txt"
}

@test "stored own points are drawn, and an own algorithm needs no file" {
    draws() {
        "$ccsim" plot "$1" --y throughput_tps -o points.svg
        grep -q 'my server' points.svg
        grep -q skeleton-locking points.svg
        are_unchanged "$1"
    }
    for_each own/done draws
}

merges_to_stored_runs() { # the last shard
    local folder=${1%/*}
    merge "$folder"
    has_cells_of merged/runs.csv "$stored/${folder%shard}done/runs.csv"
    are_unchanged "$folder"

    [ "$(jq -r .version merged/manifest.json)" = "$version" ]
}

@test "the complete shards of one version merge to the stored numbers, and the manifest names that version" {
    for_each shard/runs-3-of-3.part merges_to_stored_runs
}

@test "so do shards with an own algorithm, without its file" {
    for_each own/shard/runs-3-of-3.part merges_to_stored_runs
}

@test "stored results and shards of a dump need none of their SQL files" {
    opens() {
        rm dump.sql order.sql
        "$ccsim" plot "$1/done"
        "$ccsim" report "$1/done"
        merges_to_stored_runs "$1/shard/runs-3-of-3.part"
    }
    for_each dump opens
}

@test "each algorithm and workload keeps the key that its runs have in stored shards" {
    for set in "$BATS_TEST_DIRNAME"/1.4.0/keys/*/; do
        "$ccsim" merge "$set" -o "$BATS_TEST_TMPDIR/keys" -q --no-plot
        [ "$(jq .runs_finished "$BATS_TEST_TMPDIR/keys/manifest.json")" -eq "$(grep -c '^[^ ]* run ' "$set"/*.part)" ]
    done
}

@test "the config of merged shards states the defaults that their runs had" {
    cd "$BATS_TEST_TMPDIR"
    merge "$BATS_TEST_DIRNAME"/1.4.0/keys/algorithms
    jq -r .config merged/manifest.json >merged.ini
    sed -n '/^\[occ]/,/^$/p' merged.ini | grep -x 'validation *= serial'
    sed -n '/^\[silo]/,/^$/p' merged.ini | grep -x 'system.lock_release = before_flush'
}

@test "merge simulates nothing, so it refuses stored shards that lack a run" {
    refuses() {
        sed -i '$d' "$1"
        run merge "${1%/*}"
        [[ $status == [23] ]]
        [ ! -e merged/runs.csv ]
    }
    for_each shard/runs-3-of-3.part refuses
    for_each own/shard/runs-3-of-3.part refuses
}

is_refused_as_mixed() {
    cp -r shard before
    run -2 merge shard
    echo "$output"
    [[ $output == *version* ]]
    [ ! -e merged/runs.csv ]
    diff -r before shard
}

@test "the shards of two earlier versions do not merge" {
    enter 1.3.0
    cp "$BATS_TEST_DIRNAME"/1.4.0/shard/runs-{2,3}-of-3.part shard
    is_refused_as_mixed
}

@test "a shard that two earlier versions wrote names both" {
    enter 1.4.0
    cat "$BATS_TEST_DIRNAME"/1.3.0/shard/runs-1-of-3.part <(head -n 1 shard/runs-1-of-3.part) >continued
    mv continued shard/runs-1-of-3.part
    is_refused_as_mixed
    [[ $output == *' began '*'version 1.4.0 continued'* ]]
}

@test "a repeated merge of stored shards sets nothing aside" {
    enter 1.4.0
    merge shard
    merge shard
    [ ! -e merged/set-aside ]
}

@test "a stored trace is drawn, and a new trace sets its files aside" {
    draws() {
        rm "$1/timeline.svg"
        "$ccsim" plot "$1" -f svg
        grep -q '</svg>' "$1/timeline.svg"
        cmp "$stored/$1/trace.csv" "$1/trace.csv"
    }
    for_each dump/trace draws

    repeats() {
        ! is_own_version || return 0
        "$ccsim" trace --workload hot_row -a 2pl -c 2 --no-plot -o "$1"
        [ ! -e "$1/timeline.svg" ]
        are_all_set_aside "$1"
    }
    for_each dump/trace repeats
}

@test "a stored shard merges with new shards only after it is computed again, and is then set aside" {
    computes_again() {
        ! is_own_version || return 0
        rm -f shard/runs-{2,3}-of-3.part
        simulate --shard 2/3 -o shard
        simulate --shard 3/3 -o shard
        is_refused_as_mixed

        simulate --shard 1/3 -o shard
        merge shard
        simulate -o undisturbed
        cmp undisturbed/runs.csv merged/runs.csv
        is_set_aside "$1"
    }
    for_each shard/runs-1-of-3.part computes_again
}

@test "a run in a stored folder ends like an undisturbed run, says why it computes again, and sets the old files aside" {
    repeats() {
        ! is_own_version || return 0
        run -0 simulate -o undisturbed
        [[ $output != *version* ]]
        run -0 simulate -o "$1"
        echo "$output"
        [[ $output == *version* ]]
        cmp undisturbed/runs.csv "$1/runs.csv"
        cmp undisturbed/summary.csv "$1/summary.csv"
        are_set_aside "$1"
    }
    for_each interrupted repeats
    for_each 'done' repeats
}

@test "a new plan sets the files of a stored plan aside" {
    repeats() {
        ! is_own_version || return 0
        "$ccsim" plan --workload hot_row -a 2pl --p99 100ms -o "$1" --quiet
        [ -s "$1/plan.csv" ]
        are_all_set_aside "$1"
    }
    for_each plan repeats
    for_each 'dump/*plan' repeats
}

@test "a stored measurement is shown with its prediction, and a new measurement sets it aside" {
    opens() {
        "$ccsim" plot "$1"
        grep -q PostgreSQL "$1/throughput.svg"
        "$ccsim" report "$1" --json | jq '.simulated_points[].throughput_tps' | diff <(throughputs "$1/prediction.csv") -

        "$ccsim" run measured.ini --on sqlite -o server --quiet --no-plot
        are_set_aside "$1"
        is_own_version || are_set_aside server
    }
    for_each server/measured opens
}

@test "a killed measurement opens with its intervals and its watch" {
    opens() {
        run -3 "$ccsim" report "$1"
        [[ $(mlr --icsv --onidx cut -f time_s "$1/series.csv" | xargs) == '1 2 3'* ]]
        grep -q 'total: .* at first' "$1/report.html"
    }
    for_each killed/measured opens
}

# Prints [SECTION]KEY=VALUE for each key of a config.
settings() {
    awk '/^\[/ { section = $0 } /^[a-z_]+ *=/ { sub(/ +;.*/, ""); sub(/ *= */, "="); print section $0 }'
}

# keeps_settings CALIBRATION [FILE...] checks that a run gets each key of the calibration and each line of the file `costs`.
keeps_settings() {
    # --dry-run writes these keys in another form.
    settings <"$1" | grep -vE 'algorithm|fitted_to|fit_warning|^\[workload]' | cat - costs >wanted
    "$ccsim" run "${@:2}" "$1" --dry-run | settings >present
    run -1 grep -vxFf present wanted
    "$ccsim" run "${@:2}" "$1" -c 2 -T 300ms --runs 1 --quiet --no-plot -o again
    cmp "$stored/$1" "$1"
}

@test "a stored calibration runs with its settings, and with all costs that its version used" {
    as_config() {
        jq -r .config predicted/manifest.json | settings | grep '^\[cost]' >costs
        keeps_settings "$1"
    }
    for_each calibrated.ini as_config
}

@test "the stored costs of a calibration apply to a config" {
    beside_config() {
        touch costs
        keeps_settings "$1" measured.ini
    }
    for_each calibration/costs.ini beside_config
    for_each results/counter/calibration/costs.ini beside_config
    for_each short_fit/costs.ini beside_config
}

@test "a config that was calibrated with pgbench runs with its settings, and with all costs that its version used" {
    as_config() {
        settings <pgbench/dry-run.txt | grep '^\[cost]' >costs
        keeps_settings "$1"
    }
    for_each pgbench/shop.ini as_config
}

@test "a stored history can be checked" {
    is_serializable() { "$ccsim" check --require ser "$1"; }
    for_each '*.history' is_serializable
}

@test "stored homework is marked" {
    has_three_right_answers() {
        "$ccsim" exercises --mark "$1/exercises.md" "$1/answers.txt" --json >marks.json
        [ "$(jq '[.. | .mark? | select(. == "right")] | length' marks.json)" -eq 3 ]
    }
    for_each sheet has_three_right_answers
}
