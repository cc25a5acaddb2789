#!/usr/bin/env bats
# A gnuplot script holds the place of each label and bar, so no figure changes unnoticed.
# After an intended change, run `make golden`, and look at the pictures in build/golden_figures.

load ../common

@test "the figures have their recorded scripts" {
    "$ccsim" run "$root/tests/golden/figures/figures.ini" -o out --quiet
    mkdir scripts
    cp out/*.gp scripts
    diff -u --exclude=figures.ini "$root/tests/golden/figures" scripts
}
