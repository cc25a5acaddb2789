#!/usr/bin/env bats
# Ordinary commands keep their numbers, digit for digit. In numbers/recorded.txt, each
# command is followed by its runs. A later version may add runs, as `-a all` does with a new algorithm.

@test "ordinary commands give their recorded numbers" {
    ccsim=$(realpath "${CCSIM_BUILD_DIR:-build}/ccsim") out=$BATS_TEST_TMPDIR
    cd "$BATS_TEST_DIRNAME/numbers"
    grep '^run ' recorded.txt | while read -r -a words; do
        echo "${words[*]}"
        "$ccsim" "${words[@]}" --runs 1 -q --no-plot --fresh -o "$out/results" </dev/null
        mlr --csv --headerless-csv-output cut -o -f algorithm,throughput_tps,abort_rate,wait_per_commit_ms,response_p99_ms \
            "$out/results/runs.csv"
    done >"$out/now.txt"

    awk '/^run / { command = $0; next }
        FILENAME == ARGV[1] { now[command, $0]; next }
        { runs++ }
        !((command, $0) in now) { print "changed: " command ": " $0; changed++ }
        END { exit changed || !runs }' "$out/now.txt" recorded.txt
}
