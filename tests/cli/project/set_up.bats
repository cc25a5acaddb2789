#!/usr/bin/env bats
# scripts/setup.sh with a mock of the package manager, and scripts/test.sh without an optional program.

bats_require_minimum_version 1.5.0
load ../common

# path_without PROGRAM...: fills the folder bin with all other programs.
path_without() {
    mkdir -p bin
    local folder
    for folder in /usr/local/bin /usr/bin /bin; do
        cp -sn "$folder"/* bin 2>/dev/null || true
    done
    (cd bin && rm -f "$@")
}

# mock_apt STATUS: apt-get records its arguments in the file asked. No package counts as installed.
mock_apt() {
    rm -f bin/apt-get bin/dpkg-query bin/sudo
    printf '#!/bin/sh\necho "$*" >>%q/asked\nexit %d\n' "$PWD" "$1" >bin/apt-get
    printf '#!/bin/sh\nexit 1\n' >bin/dpkg-query
    printf '#!/bin/sh\nexec "$@"\n' >bin/sudo
    chmod +x bin/apt-get bin/dpkg-query bin/sudo
}

@test "the set-up installs only what does not work, and allows no removal" {
    path_without zsh gnuplot
    mock_apt 0
    ln -s /bin/true bin/gnuplot
    PATH=$PWD/bin "$root/scripts/setup.sh" test
    grep 'install .*--no-remove.* zsh' asked
    absent -E 'gnuplot|libc6-dev| make' asked
}

@test "without the right to install, the demo and the tests go on, and the linter does not" {
    path_without zsh
    mock_apt 100
    PATH=$PWD/bin run -0 "$root/scripts/setup.sh" build
    PATH=$PWD/bin run -0 "$root/scripts/setup.sh" test
    [[ $output == *zsh*'goes on without'* ]]
    PATH=$PWD/bin run -1 "$root/scripts/setup.sh" tools
}

@test "without apt, the set-up of the demo is silent" {
    path_without apt-get
    PATH=$PWD/bin run -0 "$root/scripts/setup.sh" build
    [ -z "$output" ]
}

@test "a test that needs a missing program is skipped and counted, and other failures stay" {
    path_without jq
    printf '@test "%s" { %s; }\n' 'needs jq' 'echo 1 | jq .' passes true fails false >some.bats
    printf '%s\n' 'setup_file() { jq -n 1; }' '@test "one" { true; }' '@test "two" { true; }' >all.bats
    run -1 env -i PATH="$PWD/bin" "$root/scripts/test.sh" "$build" 1 some.bats all.bats
    [ "${lines[-1]}" = '1 passed, 1 failed, 3 skipped' ]
    [[ $output == *'missing programs were skipped: '*jq* ]]

    rm bin/bats
    run env -i PATH="$PWD/bin" "$root/scripts/test.sh" "$build" 1 some.bats
    [ "${lines[-1]}" = '0 passed, 0 failed, 3 skipped' ]
}

@test "a clone with Windows line ends keeps the scripts runnable" {
    git init -q .
    cp -R "$root/scripts" "$root/.gitattributes" .
    git add -A
    git -c core.autocrlf=true checkout-index -a --prefix=clone/
    diff -r scripts clone/scripts
}
