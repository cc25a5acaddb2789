#!/bin/bash
# clang-tidy on some files: lint_tidy.sh CHECKS FLAG... -- FILE...      (a script of its own, so that xargs can run several)
checks=$1 flags=()
shift
while [ "$1" != -- ]; do
    flags+=("$1")
    shift
done
shift
clang-tidy-22 --quiet --checks="$checks" "$@" -- "${flags[@]}" 2>/dev/null
exit 0
