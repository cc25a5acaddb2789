#!/usr/bin/env bats
# The README and the guide show what the program prints.

bats_require_minimum_version 1.5.0

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    export CCSIM_CONFIGS=$root/configs
    PATH=$build:$PATH
}

compare() { "$BATS_TEST_DIRNAME/transcripts.py" "$@"; }

@test "each transcript of the README and the guide is the program's output" {
    compare "$root/README.md" "$root"/docs/guide/*.md
}

@test "another number, another order, an unmarked gap and another exit code are found" {
    page() { printf '%s\n' '```console' "$@" '```' >page.md; }
    page '$ seq 11 14' 11 ... 13 '$ false # exit code 1'
    compare page.md
    for shown in 1 '13 ... 11' '11 13'; do
        page '$ seq 11 14' $shown
        run -1 compare page.md
    done
    page '$ false'
    run -1 compare page.md
}
