#!/bin/bash
# Compiles all sources for arm64 macOS with zig, which has Apple's headers. It links and runs nothing.
# If MAKE_381 names a make 3.81, as macOS has it, that program must also understand the Makefile.
#   macos.sh FOLDER
set -euo pipefail
build=$1
zig=$(dirname "$build")/zig

install_zig() {
    if [ -x "$zig/bin/zig" ]; then return; fi
    if ! command -v micromamba >/dev/null; then
        echo "The check for macOS needs micromamba, which installs zig from conda-forge." >&2
        exit 1
    fi
    micromamba create --quiet --yes --prefix "$PWD/$zig" --override-channels -c conda-forge zig
}

# These headers are the same on every system. glibc's argp.h stands in for that of Homebrew's argp-standalone.
copy_headers() {
    mkdir -p "$build/include"
    cp -pr /usr/include/{gsl,ini.h,jansson*.h,uthash.h,sqlite3.h,postgresql,mariadb} "$build/include"
    {
        printf '%s\n' '#define __THROW' '#define __NTH(function) function' '#define __attribute_maybe_unused__'
        grep -v '<bits/' /usr/include/argp.h
    } >"$build/include/argp.h"
}

scripts/setup.sh build
install_zig
copy_headers
export ZIG_GLOBAL_CACHE_DIR=$PWD/$zig/cache
make --no-print-directory --keep-going BUILD="$build" CC="$zig/bin/zig cc -target aarch64-macos" CPPFLAGS="-isystem $build/include" \
    OPT='-O0 -g0 -fno-sanitize=undefined' WERROR=yes compile >/dev/null
echo "macos: all sources compile without a warning"

# Neither Debian nor conda-forge has so old a make.
if [ -z "${MAKE_381-}" ]; then
    echo "macos: the Makefile was not checked with make 3.81, because MAKE_381 is not set"
    exit
fi
MAKEFLAGS='' "$MAKE_381" --dry-run BUILD="$build/dry-run" all install check-demo >/dev/null
echo "macos: $("$MAKE_381" --version | sed -n 1p) reads the Makefile"
