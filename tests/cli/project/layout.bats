#!/usr/bin/env bats
# The build sees every source file, and a reader finds a way to each folder.

setup() {
    cd "$BATS_TEST_DIRNAME/../../.." || return 1
    unset MAKEFLAGS MAKELEVEL
}

@test "the Makefile builds and formats files at any depth" {
    cp -r Makefile scripts sim workloads "$BATS_TEST_TMPDIR"
    cd "$BATS_TEST_TMPDIR"
    mkdir -p {sim/experiments,workloads,tests,page}/a/b/c
    touch {sim/experiments,workloads,page}/a/b/c/deep.c tests/a/b/c/test_deep.c
    cp "$BATS_TEST_DIRNAME/../../../page/page.mk" page
    make -s --eval 'list: ; @: $(foreach name,MAIN EXAMPLE COMMON CLANG_FORMAT_FILES GROUPS TESTS WASM_OBJECTS,$(file >$(name),$($(name))))' list
    list() { cat "$@" | tr -s ' ' '\n' | sed 's|^build[a-z-]*/||; s/\.o$/.c/' | sort; }
    diff <(find sim workloads -name '*.c' | sort) <(list MAIN EXAMPLE COMMON | grep -vx -e origin.c -e defaults.c)
    diff <(find sim workloads tests page -name '*.[ch]' | sort) <(list CLANG_FORMAT_FILES)
    [ "$(list GROUPS TESTS | grep -cx tests/a/b/c/test_deep.c)" -eq 2 ]
    [ "$(list WASM_OBJECTS | grep -cE '^(workloads|page)/a/b/c/deep.c')" -eq 2 ]
}

@test "the hash of the source covers every file of the program" {
    hash=$({ echo Makefile && find sim workloads -name '*.[ch]' | LC_ALL=C sort; } | xargs sha256sum | sha256sum)
    scripts/origin.sh | grep -F "\"${hash%% *}\""
}

@test "each folder under sim and each engine's folder has a README" {
    for folder in sim sim/*/ sim/sql/*/ workloads page sim/core/cc/{postgres,innodb,sqlite,sqlserver,oracle,distributed}; do
        [ -s "$folder/README.md" ] || { echo "$folder has no README" && false; }
    done
}

@test "the map names each folder under sim, and each README names its subfolders" {
    for folder in sim/*/; do
        grep -qF "| \`${folder%/}\` |" docs/contributing/architecture.md || { echo "the map lacks $folder" && false; }
    done
    for folder in sim/*/ sim/*/*/ sim/core/*/*/ workloads/*/; do
        folder=${folder%/}
        grep -qF "\`${folder##*/}" "${folder%/*}/README.md" || { echo "no README names $folder" && false; }
    done
}

@test "each C file that a README or a page of the manual names exists" {
    find sim workloads tests page/{wasm,shims} -name '*.[ch]' -printf '/%p\n' >"$BATS_TEST_TMPDIR/files"
    # The tutorial creates the files of its own algorithm, and sys/ belongs to the C library.
    missing=$(find sim workloads docs page/README.md -name '*.md' -exec grep -ohE '`[a-z0-9_/]+\.[ch]`' {} + | tr -d '`' |
        sort -u | grep -vE 'cautious|^sys/' |
        awk 'NR == FNR { files = files $0 "\n"; next } !index(files, "/" $0 "\n")' "$BATS_TEST_TMPDIR/files" -)
    [ -z "$missing" ] || { echo "$missing" && false; }
}

@test "the drivers compile without the headers of the client libraries" {
    # With its guard defined, server_headers.h finds no header.
    gcc -std=c23 -D_GNU_SOURCE -DCCSIM_SERVERS_DRIVER_SERVER_HEADERS_H -Wall -Werror -I. -fsyntax-only sim/servers/driver/*.c
}
