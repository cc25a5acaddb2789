#!/bin/bash
# Puts the libraries of ccsim and its tests for another platform into FOLDER/include and FOLDER/lib.
#   sysroot.sh PLATFORM FOLDER COMPILER
# For a Debian architecture, it unpacks Debian's packages. For musl, it copies this machine's static libraries.
# apt works on a temporary copy of its state, so the machine's packages stay as they are.
set -euo pipefail
platform=$1 compiler=$3
mkdir -p "$2/include/sys" "$2/lib"
root=$(realpath "$2")
here=$(dirname "$(realpath "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

fetch() { # deb|deb-src ARCHITECTURE APT_ARGUMENT...
    local apt=(apt-get -qq -o "Dir::State=$work" -o Dir::State::Status=/dev/null -o "Dir::Cache=$work"
        -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "APT::Sandbox::User=$(id -un)"
        -o "APT::Architecture=$2" -o "APT::Architectures=$2" -o Acquire::Languages=none)
    mkdir -p lists/partial
    apt-get indextargets --format "$1 \$(REPO_URI) \$(RELEASE) main" 'Label: Debian' | sort -u >sources.list
    if [ ! -s sources.list ]; then
        echo "apt knows no Debian archive. Use a Debian system, and run apt-get update." >&2
        exit 1
    fi
    "${apt[@]}" update
    "${apt[@]}" "${@:3}"
}

unpack_packages() {
    fetch deb "$platform" download libgsl-dev libinih-dev libjansson-dev
    for package in *.deb; do dpkg -x "$package" .; done
    cp -r usr/include/. "$root/include"
    cp usr/lib/*/*.a "$root/lib"
}

archive() { # LIBRARY COMPILER_ARGUMENT...
    rm -f ./*.o "$root/lib/lib$1.a"
    "$compiler" -w -O -c "${@:2}"
    ar rcs "$root/lib/lib$1.a" ./*.o
}

# gnulib's argp expects the definitions of a configure script. gnulib.h has them.
compile_argp() {
    cp /usr/share/gnulib/lib/{argp*,basename-lgpl.[ch],filename.h,getopt{,1}.c,getopt_int.h,gettext.h} .
    cp "$here/gnulib.h" config.h
    archive argp -I. -DHAVE_CONFIG_H argp-{ba,eexst,fmtstream,help,parse,pv,pvh}.c basename-lgpl.c getopt{,1}.c
    cat config.h argp.h >"$root/include/argp.h"
}

prepare_musl() {
    local host
    host=$(gcc -print-multiarch)
    cp -r /usr/include/{gsl,ini.h,jansson*.h} "$root/include"
    cp "/usr/include/$host/sys/queue.h" "$root/include/sys"
    cp "/usr/lib/$host"/lib{gsl,gslcblas,inih,jansson}.a "$root/lib"
    # Before 1.2.5, musl declares basename without its parameter. In C23, that means a function without one.
    grep -vF 'basename();' "/usr/include/${host%-gnu}-musl/string.h" >"$root/include/string.h"
    archive fortify "$here/fortify.c"
    compile_argp
}

# Debian has no static cmocka.
compile_cmocka() {
    fetch deb-src "$(dpkg --print-architecture)" source cmocka >/dev/null
    cp cmocka-*/include/cmocka.h "$root/include"
    archive cmocka -I cmocka-*/include -DHAVE_{SIGNAL,INTTYPES,STRINGS}_H cmocka-*/src/cmocka.c
}

if [ "$platform" = musl ]; then prepare_musl; else unpack_packages; fi
compile_cmocka
cp /usr/include/uthash.h "$root/include"
