#!/usr/bin/env bats
# `run`, `merge`, `list` and `help` fit the terminal and drop nothing. `wc -L` measures the width independently.

load ../common

widest() { LC_ALL=C.UTF-8 wc -L <"$1"; }
decimals() { grep -oE '[0-9]+\.[0-9]+[%*]?' "$1" | sort; }

hot_row() {
    "$ccsim" run "$root/tests/configs/six_on_hot_row.ini" --no-plot -o out --set experiment.duration=1s --set experiment.warmup=1s \
        --set experiment.replications=2 --set 'system.terminals=2 16' "$@"
}

@test "the hot row is one table at 80 columns, also in a pipe and after merge" {
    hot_row --shard 1/2
    hot_row --shard 2/2
    COLUMNS=80 "$ccsim" merge --no-plot out >merged
    COLUMNS='' hot_row >ran
    for table in merged ran; do
        [ "$(widest $table)" -le 80 ]
        [ "$(grep -cE '^wound-wait +[0-9]' $table)" -eq 2 ]
        grep -x 'audit in every row: ok' $table
    done
}

@test "a wide table keeps every number at every width" {
    wide=(--set experiment.compare=2pl --set 'workload.hot_access=for_update increment' --set 'system.cpus=4 unlimited')
    COLUMNS=1000 hot_row "${wide[@]}" >whole
    [ "$(widest whole)" -gt 120 ]
    for width in 40 53 60 67 79 80 81 100 120; do
        COLUMNS=$width hot_row "${wide[@]}" >table 2>messages
        sed -n '/warning/,$p' messages >warnings
        [ "$(widest table)" -le $width ]
        [ -s warnings ]
        [ "$(widest warnings)" -le $width ]
        diff <(decimals whole) <(decimals table)
    done
}

@test "wide characters and accents are measured in columns, in any locale" {
    LC_ALL=C COLUMNS=40 hot_row --set 'experiment.title=数据库 数据库 数据库 数据库 数据库 Größe x' >table
    [ "$(head -n 1 table)" = '数据库 数据库 数据库 数据库 数据库 Größe' ]
}

@test "lists and entries keep every word at every width" {
    for command in list help 'help glossary' 'help mix' 'help 2pl' 'help view-serializable'; do
        read -ra words <<<"$command"
        COLUMNS=1000 "$ccsim" "${words[@]}" >whole
        for width in 50 80 100; do
            COLUMNS=$width "$ccsim" "${words[@]}" >fitted
            [ "$(widest fitted)" -le $width ]
            diff <(tr -s ' \n' '\n' <whole) <(tr -s ' \n' '\n' <fitted)
        done
    done
}

@test "without a valid COLUMNS the size of the terminal counts" {
    script -qec "stty cols 70; env COLUMNS=wide '$ccsim' list metrics" /dev/null </dev/null | tr -d '\r' >shown
    diff shown <(COLUMNS=70 "$ccsim" list metrics)
}
