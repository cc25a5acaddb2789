#!/bin/bash
# Checks that the program's version is not outdated, and names exactly one commit. `make release` runs it in the top folder.
#   check_version.sh PROGRAM
set -euo pipefail
version=$("$1" --version | cut -d' ' -f2)
recorded=$(basename -a tests/release/[0-9]*.*.* | sort --version-sort | tail -n 1)
status=0
refuse() {
    echo "release: $*" >&2
    status=1
}

# Only a release that changes a format has a folder, so the version may be higher than all of them.
if [[ ! $version =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]]; then
    refuse "the version $version does not have three numbers. Correct release_version in sim/system/release.c."
elif ! printf '%s\n' "$recorded" "$version" | sort --version-sort --check=quiet; then
    refuse "the version $version is lower than $recorded in tests/release. Raise release_version in sim/system/release.c."
fi

if [ ! -e .git ]; then
    refuse "this folder is not a git checkout. Run make release in a clone."
    exit 1
fi
changes=$(git status --porcelain)
[ -z "$changes" ] || refuse "these files are not committed. Commit or remove them:"$'\n'"$changes"
if tagged=$(git rev-parse --quiet --verify "refs/tags/v$version^{commit}") && [ "$tagged" != "$(git rev-parse HEAD)" ]; then
    refuse "the tag v$version names another commit. Raise release_version in sim/system/release.c."
fi
exit $status
