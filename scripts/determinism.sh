#!/usr/bin/env bash
# Holds four builds to the golden digests and CSV files: both compilers, each with two levels of optimisation.
# golden.bats also varies the workers and the processor's features. The builds go to build-determinism/.
set -euo pipefail
group=tests/golden/test_digests.c

for compiler in gcc clang-22; do
    for opt in -O0 -O3; do
        echo "$compiler $opt"
        build=build-determinism/$compiler$opt
        make --no-print-directory CC="$compiler" OPT="$opt" BUILD="$build" GROUPS="$group" \
            TESTS="$group $(echo tests/support/{main,harness,selection,samples}.c)" "$build"/ccsim{,_tests} >/dev/null
        scripts/test.sh "$build" 2 "$group" tests/cli/core/golden.bats
    done
done
