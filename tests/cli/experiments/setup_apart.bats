#!/usr/bin/env bats
# Results hold no file that has only set-up, and their readers work without it.

bats_require_minimum_version 1.5.0
load ../common

short=(-T 0.1 --warmup 0.01s --replications 2)

write_project() {
    {
        echo 'CREATE TABLE customer (id int PRIMARY KEY, token text, points int);'
        echo '-- watch total: SELECT sum(points) FROM customer'
        seq 2000 | sed "s/.*/INSERT INTO customer VALUES (&, 'private-&', 0);/"
    } >dump.sql
    printf '%s\n' '\set id random(1, 2)' 'UPDATE customer SET points = points + 1 WHERE id = :id;' >buy.sql
    echo 'SELECT count(*) FROM customer WHERE points > 5;' >scan.sql
    printf '%s\n' '\set id random(1, 2)' 'BEGIN;' 'SELECT points AS old FROM customer WHERE id = :id \gset' \
        'UPDATE customer SET points = :old + 1 WHERE id = :id;' 'COMMIT;' >race.sql
}

has_no_rows() {
    { grep -rl private- "$@" || true; } | absent .
}

# Prints all that the readers of a folder show.
read_results() {
    "$ccsim" report "$1" --table text 2>&1
    "$ccsim" report "$1" --json 2>&1
    "$ccsim" plot "$1" 2>&1
    "$ccsim" report "$1" 2>&1
    cat "$1"/*.gp "$1"/report.html
}

timeless() {
    jq 'del(.started, .wall_seconds, .host, .command)' "$1/manifest.json"
}

# Prints the commands in the report's block with this id.
repetition() {
    sed -n "/<pre id=\"$1\">/,/<\/pre>/p" out/report.html |
        sed -e 's/<[^>]*>//g' -e "s/&#39;/'/g; s/&quot;/\"/g; s/&lt;/</g; s/&gt;/>/g; s/&amp;/\&/g"
}

@test "the manifest has the scripts, and the size and the digest of the dump" {
    write_project
    "$ccsim" run dump.sql buy.sql@3 -c 4 "${short[@]}" -o out
    "$ccsim" report out
    has_no_rows out
    jq -e --arg sum "$(sha256sum <dump.sql | cut -d ' ' -f 1)" --argjson size "$(wc -c <dump.sql)" --rawfile buy buy.sql \
        '.sql_files == [{name: "dump.sql", size: $size, sha256: $sum}, {name: "buy.sql@3", content: $buy}]' out/manifest.json
    grep buy.sql:2 out/waits.csv
}

@test "no way to name a set-up stores it" {
    write_project
    echo "UPDATE customer SET token = 'private-all';" >change.sql
    printf '%s\n' '\i dump.sql' '-- transaction buy' '\i buy.sql' >all.sql
    printf '%s\n' 'workload = sql' 'file = dump.sql buy.sql' >shop.ini
    sed 's/points int/& NOT NULL/' dump.sql >new_dump.sql
    local words
    for words in 'dump.sql change.sql@setup buy.sql' all.sql shop.ini 'dump.sql buy.sql --against new_dump.sql' \
        'dump.sql buy.sql --on sqlite' '/dev/stdin@setup buy.sql'; do
        # shellcheck disable=SC2086 # the words are several arguments
        "$ccsim" run $words -c 2 -T 0.2 --warmup 0.1s --replications 2 --no-plot -o out < <(cat dump.sql)
        has_no_rows out
        grep 'points + 1' out/manifest.json
        rm -r out
    done
}

@test "report and plot show the same without the dump, and with another one" {
    write_project
    cp dump.sql original.sql
    local script
    for script in buy.sql scan.sql@1; do
        cp original.sql dump.sql
        "$ccsim" run dump.sql "$script" -c 2,16 "${short[@]}" --json -o out >run.json
        read_results out >with
        sed -i 's/private-/other-/' dump.sql
        read_results out | diff with -
        rm dump.sql
        read_results out | diff with -
        "$ccsim" report out --json | diff run.json -
    done
    grep 'scan.sql:1 scans about 2000 rows' with

    echo 'SELECT 1;' >scan.sql
    "$ccsim" report out --table text 2>&1 | grep 'The SQL files have changed'
}

@test "a merge without the dump gives the results of an unsharded run" {
    write_project
    local script shard
    for script in scan.sql@1 race.sql; do
        rm -rf whole parts
        "$ccsim" run dump.sql "$script" -c 2,16 "${short[@]}" --no-plot -o whole
        for shard in 1 2; do
            "$ccsim" run dump.sql "$script" -c 2,16 "${short[@]}" --shard "$shard/2" -o parts
        done
        mv dump.sql away.sql
        "$ccsim" merge parts --no-plot
        mv away.sql dump.sql
        has_no_rows parts
        diff <(timeless whole) <(timeless parts)
        cmp whole/summary.csv parts/summary.csv
    done
    jq -e '(.notes | any(.kind == "race")) and .alone != []' parts/manifest.json
}

@test "a repeated run and a merge notice another dump" {
    write_project
    "$ccsim" run dump.sql buy.sql -c 2 "${short[@]}" --no-plot -o out
    "$ccsim" run dump.sql buy.sql -c 2 "${short[@]}" --shard 1/2 -o parts
    "$ccsim" run dump.sql buy.sql -c 2 "${short[@]}" --no-plot -o out 2>&1 | grep '2 of 2 runs are known'

    sed -i 's/private-7/private-8/' dump.sql
    "$ccsim" run dump.sql buy.sql -c 2 "${short[@]}" --no-plot -o out 2>&1 | absent 'runs are known'
    "$ccsim" run dump.sql buy.sql -c 2 "${short[@]}" --shard 2/2 -o parts
    run -2 "$ccsim" merge parts
    [[ $output == *'ran different SQL in dump.sql'* ]]
}

@test "the report's commands repeat the runs, or name the file that is missing or differs" {
    write_project
    mv dump.sql 'my dump.sql'
    "$ccsim" run 'my dump.sql' buy.sql -c 2 "${short[@]}" --no-plot -o out
    "$ccsim" report out
    repetition command >command.sh
    repetition config >config.sh
    PATH=$(dirname "$ccsim"):$PATH

    local script
    for script in command.sh config.sh; do
        sh "$script"
        cmp out/runs.csv repeated/runs.csv
        rm -r repeated
    done

    echo '-- changed' >>'my dump.sql'
    run -1 sh command.sh
    [[ $output == *'my dump.sql'*FAILED* ]]
    rm 'my dump.sql'
    run -1 sh config.sh
    [[ $output == *'my dump.sql'*'No such file'* ]]
    [ ! -e repeated ]
}
