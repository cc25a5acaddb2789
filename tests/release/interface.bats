#!/usr/bin/env bats
# Scripts and configs that were written for 2.0.0 keep working, except for the breaks in withdrawn.txt.

@test "no command, flag, key, default, column, JSON field, exit code or notation of 2.0.0 has changed" {
    ccsim=$(realpath "${CCSIM_BUILD_DIR:-build}/ccsim") out=$BATS_TEST_TMPDIR
    cd "$BATS_TEST_DIRNAME"
    ./interface.sh "$ccsim" >"$out/present"
    LC_ALL=C comm -23 2.0.0/interface.txt "$out/present" | tr '\t' ' ' >"$out/lost"
    grep -vE '^(#|$)' withdrawn.txt >"$out/withdrawn"

    echo 'These facts no longer hold:'
    grep -vxEf "$out/withdrawn" "$out/lost" | tee "$out/broken"
    [ ! -s "$out/broken" ]
}
