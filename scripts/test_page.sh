#!/bin/bash
# Runs the tests of the web page. The last line is their count.
#   test_page.sh BUILD [FILE...]      BUILD holds ccsim; start it in the root of the tree, after `make page`
set -u
CCSIM_BUILD_DIR=$(cd "$1" && pwd) || exit 1
export CCSIM_BUILD_DIR
unset COLUMNS # the program would wrap the messages that the tests match
shift
[ $# -gt 0 ] || set -- page/tests/*.test.ts

log=$(mktemp)
trap 'rm -f "$log"' EXIT
count() { awk -v kinds="^($1)$" '$1 == "#" && $2 ~ kinds && NF == 3 { sum += $3 } END { print sum + 0 }' "$log"; }

passed=0 failed=0 skipped=0
# One file at a time, because browsers and workers use all cores.
for file in "$@"; do
    # Firefox takes the student's basic steps. With CCSIM_LONG, it repeats the other files too.
    browser=()
    [[ -n ${CCSIM_LONG:-}${CCSIM_BROWSER:-} || $file == */browser.test.ts ]] || browser=(CCSIM_BROWSER=Chromium)

    started=$SECONDS
    env "${browser[@]}" page/node_modules/.bin/tsx --test --test-reporter=tap "$file" >"$log" 2>&1
    status=$? bad=$(count 'fail|cancelled') verdict=ok
    if [ "$bad" -eq 0 ] && { [ "$status" -ne 0 ] || [ "$(count tests)" -eq 0 ]; }; then
        bad=1
    fi
    if [ "$bad" -gt 0 ]; then
        verdict=FAIL
        cat "$log"
    fi
    printf '%-4s %s: %d tests, %d failures, %d s\n' "$verdict" "$file" "$(count tests)" "$bad" $((SECONDS - started))
    passed=$((passed + $(count pass))) failed=$((failed + bad)) skipped=$((skipped + $(count skipped)))
done
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" -eq 0 ]
