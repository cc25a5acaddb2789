#!/usr/bin/env bats
# A user's own algorithm or workload usually begins as a copy of a file of 2.0.0, so these files must still compile.

release=16fa7211

setup() {
    cd "$BATS_TEST_DIRNAME/../.." || return 1
    git cat-file -e "$release" || skip "the git history is missing"
}

compile() { gcc -std=c23 -D_GNU_SOURCE -I. -Wall -Wextra -Werror -fsyntax-only -x c -; }

@test "the skeletons, algorithms and workloads of 2.0.0 compile with today's headers" {
    local file count=0
    for file in $(git ls-tree -r --name-only "$release" tests/skeletons workloads/patterns \
        sim/core/cc/{locking,optimistic,snapshots,timestamps} | grep '\.c$'); do
        echo "$file"
        git show "$release:$file" | compile
        count=$((count + 1))
    done
    [ "$count" -gt 50 ]
}

@test "the skeletons of 1.4.0 compile after the steps of CHANGELOG.md" {
    local before=5e422c69 files file
    files=$(git ls-tree -r --name-only $before tests/skeletons | grep '\.c$')
    for file in $files; do
        echo "$file"
        git show "$before:$file" |
            sed -E -e 's/\b(mem|key_order|store)_expect/\1_prefetch/g' -e 's/_MOST\b/_MAX/g' -e '/^ *\.revision = /d' \
                -e 's/CC_RESTART_ADAPTIVE/0/g' | compile
    done
}
