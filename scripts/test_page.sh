#!/bin/bash
# Runs the tests of the web page. The last line is their count.
#   test_page.sh BUILD [FILE...]      BUILD holds ccsim; start it in the root of the tree, after `make page`
set -u
CCSIM_BUILD_DIR=$(cd "$1" && pwd) || exit 1
export CCSIM_BUILD_DIR
unset COLUMNS # the program would wrap the messages that the tests match
shift
[ $# -gt 0 ] || set -- page/tests/*.test.ts

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
touch "$scratch/counts"
count() { awk -v kinds="^($1)$" '$1 == "#" && $2 ~ kinds && NF == 3 { sum += $3 } END { print sum + 0 }' "$log"; }

# run_file NICENESS FILE
run_file() {
    local file=$2 log=$scratch/${2##*/} started=$SECONDS browser=() status bad verdict=ok
    # Firefox takes the student's basic steps. With CCSIM_LONG, it repeats the other files too.
    [[ -n ${CCSIM_LONG:-}${CCSIM_BROWSER:-} || $file == */browser.test.ts ]] || browser=(CCSIM_BROWSER=Chromium)

    nice -n "$1" env "${browser[@]}" page/node_modules/.bin/tsx --test --test-reporter=tap "$file" >"$log" 2>&1
    status=$? bad=$(count 'fail|cancelled')
    if [ "$bad" -eq 0 ] && { [ "$status" -ne 0 ] || [ "$(count tests)" -eq 0 ]; }; then
        bad=1
    fi
    if [ "$bad" -gt 0 ]; then
        verdict=FAIL
        cat "$log"
    fi
    printf '%-4s %s: %d tests, %d failures, %d s\n' "$verdict" "$file" "$(count tests)" "$bad" $((SECONDS - started))
    echo "$(count pass) $bad $(count skipped)" >>"$scratch/counts"
}

uses_browser() { grep -q 'from "./browser"' "$1"; }

# A browser needs all cores at times, so only one runs at once. The other files use the time that it leaves.
for file in "$@"; do
    uses_browser "$file" || run_file 5 "$file"
done &
for file in "$@"; do
    ! uses_browser "$file" || run_file 0 "$file"
done
wait

# A file that reported nothing counts as a failure.
awk -v files=$# '{ passed += $1; failed += $2; skipped += $3 }
    END { failed += files - NR; printf "%d passed, %d failed, %d skipped\n", passed, failed, skipped; exit failed > 0 }' \
    "$scratch/counts"
