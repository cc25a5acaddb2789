#!/usr/bin/env bats
# play --html and run --html: the content of the written page means the same as the command line.
bats_require_minimum_version 1.5.0

load ../common

setup() {
    config=$root/configs/lessons/09_hot_row.ini
    cd "$BATS_TEST_TMPDIR" || return 1
    echo 'before<script type="application/json" id="content">null</script>after' >empty.html
    export CCSIM_PAGE=empty.html
}

content() { sed -n 's|^before<script[^>]*>\([^<]*\)</script>after$|\1|p' out.html | jq -jc "$1"; }

# same_play TEXT FLAG...
same_play() {
    printf '%b' "$1" >in.txt
    "$ccsim" play in.txt "${@:2}" --html out.html
    "$ccsim" play in.txt "${@:2}" | grep -v '^==' >expected
    content .text | "$ccsim" play - | grep -v '^==' | diff expected -
}

@test "play: SQL carries over with its level, and wrong SQL writes no page" {
    run -0 "$ccsim" play doctors.sql -a postgres,mysql --level rr --html out.html
    [[ $output != *BEGIN* && $output != *serializable* ]]
    content .text | cmp - "$root/configs/sql/doctors.sql"
    [ "$(content '[.algorithms, .options]')" = '[["postgres","mysql"],["level=RR"]]' ]
    sed 's/SET on_call/SET colour/' "$root/configs/sql/doctors.sql" >wrong.sql
    run -2 "$ccsim" play wrong.sql --html wrong.html
    [[ $output == wrong.sql:*colour* && ! -e wrong.html ]]
}

@test "play: the text, the algorithms and the options carry over, and markup stays text" {
    printf '%s\n' '# 最后 </script><!-- "a" \ $& %s?' 'r1(x) c1' >in.txt
    "$ccsim" play in.txt -a occ,2pl --set 2pl.victim=oldest --html out.html
    content .text | cmp - in.txt
    [ "$(content '[.kind, .algorithms, .options]')" = '["schedule",["occ","2pl"],["2pl.victim=oldest"]]' ]
    "$ccsim" play 'r1(x)' --html out.html 2>said
    [ "$(cat said)" = 'ccsim: wrote out.html' ]
    [ "$(content .algorithms)" = null ]
}

@test "play: --init and --pred replace the header lines" {
    same_play 'r1(x,y) c1' --init x=5 --init y=6
    same_play '\xef\xbb\xbfINIT x=1\r\nr1(x)\r\nc1\r\ninit x=2\r\nr1(x)\r\nc1\r\n' --init x=5
    same_play '# Why?\ninit x=1 y=9\npred P: v>0\nPP: v<5\nq1(P) q1(PP) c1\nP : true\nq1(P) c1' --pred 'P: v>5'
    same_play 'T1 | T2\nR(x) |\n | W(x)\ncommit |\n | commit\n' --init x=5
}

@test "run: a single config is copied, and nothing runs" {
    "$ccsim" run "$config" --html out.html
    content .text | cmp - "$config"
    [ "$(content .kind)" = experiment ]
    [ ! -e results ]
}

@test "run: further configs, --set, --only and --seed carry over" {
    printf '[experiment]\nduration = 1s\n' >short.ini
    flags=(short.ini --set system.cpus=2 --only system.terminals=4 --seed 7)
    "$ccsim" run "$config" "${flags[@]}" -q --no-plot -o direct
    for source in - "$config"; do
        "$ccsim" run "$source" "${flags[@]}" --html out.html <"$config"
        content .text | "$ccsim" run - -q --no-plot --fresh -o page
        cmp direct/runs.csv page/runs.csv
    done
    content .text | grep '^; predict:'
}

@test "run: the page is found beside an installed program, or the message says make page" {
    unset CCSIM_PAGE
    install -D "$ccsim" prefix/bin/ccsim
    run -2 prefix/bin/ccsim run "$config" --html out.html
    [[ "$output" == *'make page'* ]]
    install -D empty.html prefix/share/ccsim/ccsim.html
    prefix/bin/ccsim run "$config" --html out.html
    [ "$(content .kind)" = experiment ]
}

@test "a mistake overwrites nothing" {
    echo kept | tee out.html >in.txt
    run -2 "$ccsim" play --html in.txt 'r1(x)'
    run -2 "$ccsim" play 'r1(x' --html out.html
    run -2 "$ccsim" play 'r1(x)' --json --html out.html
    run -2 "$ccsim" run "$config" --dry-run --html out.html
    run -2 "$ccsim" run "$config" --html ./empty.html
    run -3 "$ccsim" run "$config" --html missing/out.html
    CCSIM_PAGE=in.txt run -2 "$ccsim" run "$config" --html out.html
    printf 'r1(x) c1\n# caf\xe9\n' >latin.txt
    run -2 "$ccsim" play latin.txt --html out.html
    [[ "$output" == latin.txt:2:*UTF-8* ]]
    [ "$(cat in.txt out.html)" = $'kept\nkept' ]
}
