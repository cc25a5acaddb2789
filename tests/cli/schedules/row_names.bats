#!/usr/bin/env bats
# Rows can be named in any writing system.

load ../common

play_with() { "$ccsim" play --json -a 2pl,si,none --init "$1=1" "r1($1)→r2($1) w1($1,\$$1-1) w2($1,5) c1 c2"; }

@test "a name in another script plays like a Latin name" {
    latin=$(play_with seat)
    for name in café место_2 座席 좌석 مقعد सीट ที่นั่ง 𠮷; do
        [ "$(play_with "$name")" = "${latin//seat/$name}" ]
    done
}

@test "punctuation and invalid UTF-8 are not part of a name" {
    for name in 'x，y' 'x،y' 'x×2' $'caf\xe9' $'x\xe0\x83\xa9' $'x\xed\xa0\x80'; do
        run "$ccsim" play "r1($name) c1"
        [ "$status" -eq 2 ]
    done
}

@test "a message shortens a long name between characters" {
    run "$ccsim" play "w1(x,$(printf '座%.0s' {1..30}))"
    [[ $output == *"座 is a name"* ]]
}
