#!/usr/bin/env bats
# A user's own algorithm or workload usually begins as a copy of a released file.

@test "the skeletons, algorithms and workloads of 0.4.0 compile with today's headers" {
    local release=4f7598d0 file count=0
    cd "$BATS_TEST_DIRNAME/../.."
    git cat-file -e "$release" || skip "the git history is missing"

    for file in $(git ls-tree -r --name-only "$release" tests/skeletons workloads/patterns \
        sim/core/cc/{locking,optimistic,snapshots,timestamps} | grep '\.c$'); do
        echo "$file"
        git show "$release:$file" | gcc -std=c11 -D_GNU_SOURCE -I. -Wall -Wextra -Werror -fsyntax-only -x c -
        count=$((count + 1))
    done
    [ "$count" -gt 40 ]
}
