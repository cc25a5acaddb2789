#!/usr/bin/env bats
# The version check of `make release`, in a small repository that has recorded 0.9.0 and 0.10.0.

bats_require_minimum_version 1.5.0

commit() { git -c user.name=test -c user.email=test@example.org commit --quiet --no-gpg-sign --allow-empty --message Change; }

setup() {
    mkdir -p "$BATS_TEST_TMPDIR"/tree/tests/release/0.{9,10}.0
    cd "$BATS_TEST_TMPDIR/tree"
    touch tests/release/0.{9,10}.0/interface.txt
    git init --quiet
    git add .
    commit
}

check_version() {
    printf '#!/bin/sh\necho ccsim %s\n' "$1" >../ccsim
    chmod +x ../ccsim
    "$BATS_TEST_DIRNAME/../../scripts/packaging/check_version.sh" ../ccsim
}

@test "the version must be the highest one that is recorded" {
    check_version 0.10.0
    for version in 0.9.0 0.11.0 1.0; do
        run -1 check_version $version
        [[ $output == *"the version $version is not"* ]]
    done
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
