#!/usr/bin/env bats
# A user's own algorithm or workload usually begins as a copy of a file of 1.4.0. It must compile after the upgrade step.

release=5e422c69

setup() {
    cd "$BATS_TEST_DIRNAME/../.." || return 1
    git cat-file -e "$release" || skip "the git history is missing"
}

# The steps that CHANGELOG.md gives for own algorithms and workloads.
upgrade() {
    local section=$BATS_TEST_TMPDIR/occ_section.h
    git show "$release:sim/core/cc/optimistic/occ_section.h" >"$section"
    sed -E -e 's/\b(mem|key_order|store)_expect/\1_prefetch/g' -e 's/_MOST\b/_MAX/g' -e '/^ *\.revision = /d' \
        -e 's/CC_(RESTART_ADAPTIVE|EARLY_PUBLISH)/0/g' -e '/#include .*occ_section\.h/{r '"$section"$'\nd}' \
        -e '/^ *\.leap = /d' -e '/^static .*_leap\(/,/^}/d'
}

compile() { gcc -std=c23 -D_GNU_SOURCE -I. -Wall -Wextra -Werror -fsyntax-only -x c -; }

@test "the skeletons, algorithms and workloads of 1.4.0 compile with today's headers" {
    local file count=0
    for file in $(git ls-tree -r --name-only "$release" tests/skeletons workloads/patterns \
        sim/core/cc/{locking,optimistic,snapshots,timestamps} | grep '\.c$'); do
        echo "$file"
        git show "$release:$file" | upgrade | compile
        count=$((count + 1))
    done
    [ "$count" -gt 50 ]
}

@test "the upgrade step turns each old name into one of today" {
    local names
    mapfile -t names < <(git show "$release:sim/core/base/released_names.h" | awk '$2 ~ /_expect|_MOST$/ { print $2 }')
    [ "${#names[@]}" -gt 10 ]
    {
        printf '#include "sim/core/%s.h"\n' cc/cc kit/lock/lock store/key_order
        echo 'void use(void) {'
        printf '(void)%s;\n' "${names[@]}"
        echo '}'
    } | upgrade | compile
}
