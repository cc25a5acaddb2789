#!/bin/bash
# Prints what users' scripts and configs rely on: one fact on each line, sorted.
# 2.0.0/interface.txt is its output for that release.
#   interface.sh PROGRAM
# shellcheck disable=SC2016 # schedules and jq programs contain `$`
set -u
export LC_ALL=C
unset COLUMNS
ccsim=$(realpath -e "$1") && scratch=$(mktemp -d) || exit 2
trap 'rm -rf "$scratch"' EXIT
cp "$(dirname "$0")"/inputs/* "$scratch" && cd "$scratch" || exit 2
sed -e 's/^replications.*/replications = 1\nbatches = 20/' -e '/^series/d;/^histograms/d;/^compare/d' full.ini >batches.ini
head -n 2 sessions.sql >schema.sql
echo 'CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0);' >table.sql
echo 'UPDATE t SET n = n + 1 WHERE id = 1;' | tee seed.sql >add.sql
echo 'UPDATE t SET n = n + 2 WHERE id = 1; -- cpu: 1ms' >add_two.sql
cp table.sql V2__table.sql
cp seed.sql V10__seed.sql
echo '1. yes' >answers.txt
lost_update='r1(x) r2(x) w1(x) w2(x) c1 c2'

label() { sed "s|^|$1\t|"; }

code() { # NAME COMMAND...
    "${@:2}" >/dev/null 2>&1 </dev/null
    printf 'exit\t%s\t%d\n' "$1" $?
}

# These commands also write the files that the other functions read.
exit_codes() {
    code 'run: done' "$ccsim" run full.ini -o full -q --no-plot
    code 'run: done, with batches' "$ccsim" run batches.ini -o batches -q --no-plot
    code 'run: unknown key' "$ccsim" run one.ini --set experiment.nonsense=1
    code 'run: no such file' "$ccsim" run nowhere.ini
    code 'run: folder cannot be made' "$ccsim" run one.ini -q --no-plot -o one.ini/x
    code 'run: history' "$ccsim" run one.ini -o one -q --no-plot --history one.history
    code 'run: shard 1 of 3' "$ccsim" run full.ini -o shards -q --shard 1/3
    code 'merge: shards are missing' "$ccsim" merge shards -q --no-plot
    code 'run: shard 2 of 3' "$ccsim" run full.ini -o shards -q --shard 2/3
    code 'run: shard 3 of 3' "$ccsim" run full.ini -o shards -q --shard 3/3
    code 'merge: done' "$ccsim" merge shards -o merged -q --no-plot
    code 'check: a schedule' "$ccsim" check "$lost_update"
    code 'check: --require not met' "$ccsim" check --require ser "$lost_update"
    code 'check: no schedule' "$ccsim" check 'nonsense'
    code 'check: a history' "$ccsim" check one.history
    code 'play: a schedule' "$ccsim" play 'r1(x) w2(x,5) c2 w1(x,$x+1) c1' --algorithm 2pl,si
    code 'trace: done' "$ccsim" trace one.ini -o trace --no-plot
    code 'storm: done' "$ccsim" storm --worlds 3 --seed 1
    code 'run: an experiment by its name' "$ccsim" run hot_row_minimal -o named -q --no-plot
    code 'report: done' "$ccsim" report full --table md
    code 'copy: done' "$ccsim" copy bank
    code 'play: a schedule by its name' "$ccsim" play last_seat --algorithm postgres-rr --sql
    code 'play: SQL' "$ccsim" play sessions.sql --algorithm mysql --locks
    code 'play: SQL without sessions' "$ccsim" play schema.sql
    code 'explore: a finding' "$ccsim" explore sessions.sql
    code 'explore: an example by its name' "$ccsim" explore doctors.sql --algorithm postgres-ser
    code 'run: SQL' "$ccsim" run stored.ini -o sql -q --no-plot
    code 'run: on a database' "$ccsim" run measured.ini --on sqlite -o on -q --no-plot
    code 'run: a workload, with keys as flags' "$ccsim" run --workload bank -a 2pl,occ -c 1,2 -T 1 --warmup 0 --cpus 2 -o flags -q
    code 'plot: one figure' "$ccsim" plot flags --y p99 --set x_label=users -o p99.svg
    code 'run: --require not met' "$ccsim" run counter.sql -c 1 -o required -q --no-plot --slo 'p99 < 1us' --require met
    code 'run: files with roles' "$ccsim" run table.sql seed.sql@setup add.sql@1 -c 1 -T 1 -o roles -q --no-plot
    code 'run: migrations out of order' "$ccsim" run V10__seed.sql V2__table.sql add.sql@1 -c 1 -T 1 -o migrated -q --no-plot
    code 'run: --require same, with other values' "$ccsim" run table.sql add.sql --against add_two.sql -c 1 -T 1 -o other -q --no-plot --require same
    code 'trace: two algorithms' "$ccsim" trace --workload hot_row -a 2pl,occ -o panels --no-plot
    code 'run: a watch' "$ccsim" run watched.sql --on sqlite -c 1 -T 1 --warmup 0 --runs 1 --series 500ms -o watched -q
    code 'play: on a database' "$ccsim" play version_column.sql --on sqlite
    code 'play: no such target' "$ccsim" play sessions.sql --on nonsense
    code 'play: no server answers' "$ccsim" play sessions.sql --on "postgresql:///shop?host=$scratch&hostaddr="
    code 'explore: on a database' "$ccsim" explore doctors.sql --on sqlite
    code 'merge: measured results' "$ccsim" merge on/measured -o nowhere
    code 'exercises: done' "$ccsim" exercises -o sheets
    code 'exercises: marking' "$ccsim" exercises --mark sheets/exercises.html answers.txt
    code 'unknown command' "$ccsim" nonsense
    code 'run: interrupted' timeout --preserve-status -s INT 1 "$ccsim" run one.ini -o long -q --no-plot \
        --set experiment.duration=100000s --set experiment.certify=no
    code 'run: its standard output is full' bash -c '"$1" run one.ini -o full-out --no-plot > /dev/full' - "$ccsim"
}

files_and_columns() {
    local table
    find full batches trace merged shards sql sheets flags -type f -printf 'file\t%f\n'
    find {on,watched}/measured -type f ! -name ".*" -printf 'file\tmeasured/%f\n'
    for table in {on,watched}/measured/*.csv; do
        head -n 1 "$table" | tr , '\n' | label "column\t${table#*/}"
    done | grep -v 'table.csv.starvation' # only a marked point adds this column, and noise can cause a mark
    for table in full/*.csv batches/batches.csv {trace,panels}/trace.csv sql/waits.csv; do
        head -n 1 "$table" | tr , '\n' | label "column\t${table##*/}"
    done
}

launcher() { # NAME VARIABLE=VALUE...
    env "${@:2}" "$ccsim" run full.ini -o "$1" -q --shard auto >/dev/null 2>&1 &&
        find "$1" -name 'runs-*' -printf "launcher\t$1\t%f\n"
}

launchers() {
    launcher slurm-array SLURM_ARRAY_TASK_ID=2 SLURM_ARRAY_TASK_COUNT=3 SLURM_ARRAY_TASK_MIN=1
    launcher openmpi OMPI_COMM_WORLD_RANK=1 OMPI_COMM_WORLD_SIZE=3
    launcher pmi PMI_RANK=1 PMI_SIZE=3
    launcher srun SLURM_PROCID=1 SLURM_NTASKS=3
    launcher kubernetes JOB_COMPLETION_INDEX=1 JOB_COMPLETIONS=3
}

notation() {
    local steps
    while IFS= read -r steps; do
        "$ccsim" check "$steps" >/dev/null 2>&1 && printf 'step\tcheck\t%s\n' "$steps"
        "$ccsim" play "$steps" --algorithm si >/dev/null 2>&1 && printf 'step\tplay\t%s\n' "$steps"
    done <steps.txt
    "$ccsim" check headers.txt >/dev/null 2>&1 && printf 'step\theaders\tinit, pred, id, comment, continuation\n'
}

commands_and_flags() {
    local name
    "$ccsim" help | sed -nE 's/^  (\w+)  .*/\1/p' | while read -r name; do
        printf 'command or section\t%s\n' "$name"
        "$ccsim" "$name" --help 2>/dev/null | grep -oE '^ {2,6}(-., )?--[a-z0-9-]+' | grep -oE -- '-[^ ,]+' | label "flag\t$name"
    done
}

names_and_options() {
    "$ccsim" list --json | jq -r 'to_entries[] | .key as $kind | .value[] |
        (keys[] | ["json", "list", $kind, .]),
        if $kind == "options" then
            ["option", .workload // "-", .name] +
            ([], ["default", .default // "None"], (.type | split(" | ")[] | ["takes", split(";")[0]]))
        elif $kind == "metrics" then [$kind, .name, .unit]
        elif $kind == "algorithms" then [$kind, .name, .promises]
        else [$kind, .name] end | join("\t")'
    "$ccsim" help --options-markdown |
        awk -F'`' '/^#/ { sub(/^#+ /, ""); section = $0 } /^\| `[^`]+` \| / { print "documented key\t" section "\t" $2 }'
}

# The keys inside `final`, `finals`, `codes` and `witnesses` are data, not field names.
fields() {
    jq -r 'paths as $path | select($path[-1] | type == "string") | select($path[:-1] | any(IN("final", "finals", "codes", "witnesses")) | not) |
        ($path | map(if type == "number" then "[]" else "." + . end) | add) + "\t" +
        ({object: "object", array: "array", string: "text", boolean: "bool"}[getpath($path) | type] // "number or null")' |
        label "json\t$1"
}

json_fields() {
    "$ccsim" check --json "$lost_update" | fields check
    "$ccsim" check --json one.history | fields check_history
    "$ccsim" play --json "$lost_update" --algorithm 2pl,si,occ,none | fields play
    "$ccsim" plan one.ini --json -q --vary system.terminals --to 8 --slo 'response_p99_ms < 60' 2>/dev/null | fields plan
    "$ccsim" run full.ini -o full -q --no-plot --json 2>/dev/null | fields run
    "$ccsim" run counter.sql --against watched.sql -c 1 -o against -q --no-plot --slo 'p99 < 1s' --require 'loss < 5%' --json 2>/dev/null |
        jq '{verdict}' | fields run
    "$ccsim" storm --worlds 3 --seed 1 --json | fields storm
    "$ccsim" play sessions.sql --locks --json | fields play_sql
    "$ccsim" explore sessions.sql --fix --json | fields explore
    "$ccsim" exercises --mark sheets/exercises.html answers.txt --json | fields exercises
    fields manifest <full/manifest.json
    jq '{measured} | .measured.settings |= {}' on/measured/manifest.json | fields manifest
    "$ccsim" report on/measured --json | jq '{points, simulated_points} | .[][] |= with_entries(select(.key == "throughput_tps"))' |
        fields report_on
    "$ccsim" play version_column.sql --on sqlite --json | fields play_on
    "$ccsim" explore doctors.sql --on sqlite --json | fields explore_on
}

for facts in exit_codes files_and_columns launchers notation commands_and_flags names_and_options json_fields; do
    "$facts"
done | sed 's/[[:space:]]*$//' | sort -u
