#!/bin/bash
# Unpacks the Debian packages of ccsim's libraries into FOLDER/include and FOLDER/lib. Needs no root rights.
#   libraries.sh FOLDER
# Only the static libraries are kept, so the installed program does not depend on FOLDER. The client libraries of
# the databases give only their headers: --on loads the system's copies. cmocka, for the tests, has no static library.
set -euo pipefail
packages=(libgsl-dev libinih-dev libjansson-dev uthash-dev libpq-dev libmariadb-dev libsqlite3-dev libcmocka-dev libcmocka0)
if ! command -v apt-get >/dev/null; then
    echo "ccsim: make libraries needs apt-get. docs/reference/install.md shows how to use libraries from another folder." >&2
    exit 1
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
(
    cd "$work"
    # The system's package lists may be missing or old, and only root can update them.
    mkdir -p lists/partial cache ready/lib
    apt=(apt-get -q -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work/cache")
    apt-get -q download "${packages[@]}" 2>/dev/null || { "${apt[@]}" update && "${apt[@]}" download "${packages[@]}"; }
    for package in ./*.deb; do dpkg-deb -x "$package" .; done
    mv usr/include ready
    find usr/lib \( -name 'libgsl*.a' -o -name libinih.a -o -name libjansson.a -o -name 'libcmocka.so*' \) -exec mv -t ready/lib {} +
)
mkdir -p "$1"
cp -R "$work/ready/." "$1"
echo "The libraries are in $1, where make finds them."
