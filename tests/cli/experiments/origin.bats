#!/usr/bin/env bats
# The manifest names the source of the program.

load ../common

# Makes and enters a small repository.
checkout() {
    command -v git >/dev/null || skip "git is not installed"
    export GIT_CONFIG_GLOBAL=/dev/null
    mkdir -p tree/{scripts,sim/core/cc,workloads} && cd tree || return 1
    cp "$root/Makefile" "$root/.gitattributes" .
    cp "$root/scripts/origin.sh" scripts
    sed -i "s/^commit=.*/commit='\$Format:%H\$'/" scripts/origin.sh # the tests may run in an archive
    echo a >sim/core/cc/a.c && echo b >workloads/b.h
    git init -q && git add . && git -c user.name=test -c user.email=test@example.org commit -qm test
    commit=$(git rev-parse HEAD)
    clean=$(sha256sum Makefile sim/core/cc/a.c workloads/b.h | sha256sum | cut -c1-64)
}

origin() { scripts/origin.sh | sed -n 's/.*{\(.*\)}.*/\1/p' | tr -d '" '; }

@test "a checkout is clean until a source file is edited, added or renamed" {
    checkout
    echo notes >sim/core/cc/README.md
    [ "$(origin)" = "$clean,$commit,ORIGIN_CLEAN" ]
    for change in 'echo >>sim/core/cc/a.c' 'touch sim/core/cc/new.c; echo new.c >.gitignore' \
        'mkdir -p sim/core/cc/a/b; touch sim/core/cc/a/b/deep.c' 'mv sim/core/cc/a.c sim/core/cc/z.c'; do
        eval "$change"
        [[ "$(origin)" == *",$commit,ORIGIN_MODIFIED" && "$(origin)" != "$clean"* ]]
        git clean -qfdx && git checkout -q .
    done
}

@test "an archive and a plain copy have the checkout's hash, even inside a repository" {
    checkout
    git archive --prefix=archive/ HEAD | tar x
    mkdir copy && cp -r Makefile scripts sim workloads copy
    [ "$(cd archive && origin)" = "$clean,$commit,ORIGIN_UNKNOWN" ]
    [ "$(cd copy && origin)" = "$clean,,ORIGIN_UNKNOWN" ]
}

@test "make rewrites the generated file only after a change" {
    checkout
    make -s BUILD=build build/origin.c && ln build/origin.c first
    make -s BUILD=build build/origin.c
    [ first -ef build/origin.c ]
    echo >>sim/core/cc/a.c
    make -s BUILD=build build/origin.c
    grep -q MODIFIED build/origin.c
}

@test "the manifest has the hash of the build" {
    "$build/ccsim" run "$root/tests/golden/bank.ini" -o out --no-plot --quiet
    grep -F "\"sha256\": $(grep -Eo '"[0-9a-f]{64}"' "$build/origin.c" | head -1)," out/manifest.json
}
