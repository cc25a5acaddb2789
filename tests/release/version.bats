#!/usr/bin/env bats
# The version check of `make release`, in a small repository that has recorded 0.9.0 and 0.10.0.

bats_require_minimum_version 1.5.0

commit() { git -c user.name=test -c user.email=test@example.org commit --quiet --no-gpg-sign --allow-empty --message Change; }

setup() {
    mkdir -p "$BATS_TEST_TMPDIR"/tree/tests/release/0.{9,10}.0
    cd "$BATS_TEST_TMPDIR/tree"
    touch tests/release/0.{9,10}.0/stored.history
    git init --quiet
    git add .
    commit
}

check_version() {
    printf '#!/bin/sh\necho ccsim %s\n' "$1" >../ccsim
    chmod +x ../ccsim
    "$BATS_TEST_DIRNAME/../../scripts/packaging/check_version.sh" ../ccsim
}

@test "a release passes with a folder of its own, and without one" {
    for version in 0.10.0 0.10.1 0.11.0 2.0.0; do
        check_version $version
    done
}

@test "the version must have three numbers, and must not be lower than a recorded one" {
    run -1 check_version 0.9.0
    [[ $output == *"the version 0.9.0 is lower than 0.10.0"* ]]
    run -1 check_version 1.0
    [[ $output == *"the version 1.0 does not have three numbers"* ]]
}

@test "an uncommitted file is named" {
    touch forgotten.c
    run -1 check_version 0.10.0
    [[ $output == *forgotten.c* ]]
}

@test "an existing tag must name the present commit" {
    git tag v0.10.0
    check_version 0.10.0
    commit
    run -1 check_version 0.10.0
    [[ $output == *"names another commit"* ]]
}
