#!/usr/bin/env bats
# A long flag matches only in full.

bats_require_minimum_version 1.5.0
load ../common

# refused MESSAGE ARGUMENT...
refused() {
    run "$ccsim" "${@:2}"
    [[ $status == 2 && $output == *"$1"* ]] || { echo "ccsim ${*:2}: $status: $output" && false; }
}

@test "every command refuses a flag without its last letter, and names the flag" {
    "$ccsim" help --json | jq -r '.commands[] | .name as $command | [.flags[].name, "help", "usage", "version"] as $flags |
        $flags[] | select(length > 1 and . != "KEY" and (.[:-1] | IN($flags[]) | not)) | "\($command) \(.)"' |
        grep -vE '^(run|plan|trace) (clients|cpus)$' >flags # `client` and `cpu` are synonyms of these keys
    [ "$(wc -l <flags)" -ge 200 ]
    while read -r command flag; do
        # `ccsim help --WORD` explains the word, so an argument comes first.
        run "$ccsim" "$command" hot_row_minimal "--${flag%?}" </dev/null
        [[ $status == 2 && $output == *"--$flag"* ]] || echo "$command --${flag%?}: $status: $output"
    done <flags >accepted
    diff /dev/null accepted
    refused 'did you mean --version?' --v
}

@test "the message names each flag that begins with the word, also if a value follows" {
    refused 'did you mean --dry-run?' run --dry hot_row_minimal
    refused 'did you mean --algorithm?' run hot_row_minimal --algor occ
    refused 'did you mean --round-trip?' run hot_row_minimal --round=1ms
    refused 'did you mean --set or --seed?' run hot_row_minimal --se 1
    refused '--on: a list of KEY=VALUE is no target' run hot_row_minimal --on algorithm=occ
}

@test "a variable of the SQL may have the first letters of a flag" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' 'INSERT INTO t VALUES (10);' \
        '-- transaction a' 'SELECT id FROM t WHERE id IN (:n, :d, :y, :se);' >app.sql
    "$ccsim" run app.sql --dry-run --n 10 --d=2 --y 3 --se 4 >short
    "$ccsim" run app.sql --dry-run --set=variables.{n=10,d=2,y=3,se=4} | diff short -
    grep '^n *= 10$' short
}
