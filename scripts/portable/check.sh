#!/bin/bash
# Builds ccsim for other platforms under build-portable/, and compares each build with this machine's program.
#   check.sh BUILD [PLATFORM...]      docs/contributing/development.md lists the platforms and the comparisons
set -euo pipefail
native=$(realpath "$1/ccsim")
shift
[ $# -gt 0 ] || set -- musl i386 arm64 s390x macos
tree=$PWD
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
groups="tests/golden/test_digests.c $(echo tests/*/test_{agenda,axis,journal,sort,wide}.c)"

# Debian's compilers for these platforms are too old for ccsim, so they compile only its libraries.
choose_tools() {
    libraries=
    case $platform in
    musl) compiler=musl-gcc emulator=env libraries=-lfortify ;;
    i386) compiler=i686-linux-gnu-gcc emulator=qemu-i386 ;;
    arm64) compiler=aarch64-linux-gnu-gcc emulator=qemu-aarch64 ;;
    s390x) compiler=s390x-linux-gnu-gcc emulator=qemu-s390x ;;
    *)
        echo "unknown platform $platform. Choose musl, i386, arm64, s390x or macos." >&2
        exit 2
        ;;
    esac

    if [ "$platform" = musl ]; then
        new_compiler="gcc -specs /usr/lib/$(uname -m)-linux-musl/musl-gcc.specs"
    else
        new_compiler="clang-22 --target=${compiler%-gcc}"
    fi
}

build_programs() {
    local root=$build/sysroot
    if [ ! "$root/complete" -nt scripts/portable/sysroot.sh ]; then
        scripts/portable/sysroot.sh "$platform" "$root" "$compiler"
        touch "$root/complete"
    fi
    make --no-print-directory BUILD="$build" CC="$new_compiler" CPPFLAGS="-isystem $root/include" WERROR=yes \
        LDFLAGS="-static -L$root/lib" LDLIBS="$libraries" GROUPS="$groups" \
        TESTS="$groups $(echo tests/support/{main,harness,selection,samples}.c)" "$build"/ccsim{,_tests} >/dev/null
}

# Exit code 1 is an answer too: an algorithm broke its promise, or a schedule has an anomaly.
ccsim() {
    local status=0
    "${program[@]}" "$@" 2>"$work/errors" || status=$?
    echo "exit code $status"
    if [ "$status" -gt 1 ]; then
        echo "failed: ${program[*]} $*" | cat - "$work/errors" >&2
        exit 1
    fi
}

write_answers() ( # FOLDER
    mkdir "$1"
    cd "$1"
    for config in "$tree"/tests/golden/*.ini "$tree"/tests/portable/*.ini; do
        name=$(basename "$config" .ini)
        ccsim run "$config" -o "$name" --no-plot -j 1 >"$name.txt"
        sed -i '/^[0-9a-f]* header /d' "$name/.runs.part" # the header has a hash of the program file
    done
    for schedule in "$tree"/configs/schedules/*.txt; do
        ccsim play "$schedule" -a all --json >>play.txt
    done
    ccsim check --all 'r1(x) r2(y) w1(y) w2(x) c1 c2' >check.txt
    ccsim plan "$tree/configs/plan/counter.ini" --slo 'response_p95_ms < 50' --set experiment.warmup=1s \
        --set experiment.duration=5s --json >plan.txt
    ccsim trace "$tree/configs/trace/two_phase_commit.ini" -o trace --no-plot >trace.txt
)

write_native_answers() {
    if [ -e "$work/native" ]; then return; fi
    program=("$native")
    write_answers "$work/native"
}

for platform in "$@"; do
    build=build-portable/$platform
    if [ "$platform" = macos ]; then
        scripts/portable/macos.sh "$build"
        continue
    fi

    choose_tools
    scripts/setup.sh portable
    write_native_answers
    echo "$platform: building"
    build_programs
    # Most x86-64 kernels run 32-bit programs directly, which is much faster.
    if "$build/ccsim" --version >/dev/null 2>&1; then emulator="env"; fi
    "$emulator" "$build/ccsim_tests"
    program=("$emulator" "$tree/$build/ccsim")
    write_answers "$work/$platform"
    # The manifest names the machine and the time.
    diff -r -x manifest.json "$work/native" "$work/$platform"
    echo "$platform: the same digests, run keys, stored runs, CSV files and answers"
done
