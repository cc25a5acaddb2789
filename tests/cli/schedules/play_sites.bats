# Schedules with several sites in `ccsim play` and `ccsim check`.

load ../common

# play STEPS OPTION...: y is at site B.
play() {
    "$ccsim" play "site B: y"$'\n'"$1" "${@:2}"
}

refuses() {
    run "$ccsim" check "$1"
    [ "$status" -eq 2 ]
    [[ $output == *"$2"* ]]
}

@test "a deadlock names the site of each wait" {
    run play 'b2@B w1(x) w2(y) w1(y) w2(x)' --json
    [[ $output == *'T2 begins at site B.'* ]]
    [[ $output == *'T2 waits for x at site A, which T1 has locked; T1 waits for y at site B, which T2 has locked; this is a deadlock across sites;'* ]]
    [[ $output == *'"sites": {"x": "A", "y": "B"}'* ]]
}

@test "a step waits at two sites at once" {
    run play 'w1(x) w2(y) r3(x,y) c1 c2 c3' --json
    [[ $output == *'"waits_for": [1, 2], "resumed_after": 4, "rows": [["x", 101], ["y", 201]]'* ]]
    run play 'w1(x) w1(y) r3(x,y) c1 c3' --json
    [[ $output == *'"waits_for": [1], '* ]]
}

@test "each site has its own last gap" {
    run play 'r1(x,y) q1(P)' --json -a spanner
    [[ $output == *'gap before the end at A'*'gap before the end at B'* ]]
}

@test "an algorithm without sites is refused, and all leaves it out" {
    run play 'r1(y) c1' -a occ
    [ "$status" -eq 2 ]
    [[ $output == 'schedule:2:1: occ cannot run at several sites; choose '*spanner* ]]
    run play 'r1(y) c1' --set rollback=partial
    [ "$status" -eq 2 ]
    run play 'r1(y) c1' -a all --json
    [[ $output == *'"spanner"'* && $output != *'"occ"'* ]]
    play $'site B:\nr1(y) c1' -a occ
}

@test "only a distributed database reports wounded_after" {
    run "$ccsim" play 'u1(x) u2(y) u2(x) u1(y)' --json -a spanner
    [[ $output == *'"waits_for": [1], "wounded_after": 3, "reason": "wounded"'* ]]
    run "$ccsim" play 'u1(x) u2(y) u2(x) u1(y)' --json -a wound-wait
    [[ $output == *'"waits_for": [1], "resumed_after": 3, "reason": "wounded"'* ]]
}

@test "check reads sites in any spelling and reports mistakes" {
    run "$ccsim" check $'Site eu : y, z\r\nb1@EU:ro b2:ro@eu b3 @ a r1(x,y,z)' --show-input
    [[ $output == *$'# site A: x\n# site eu: y z\n'* ]]
    refuses 'b1@B r1(x)' '1:4: there is no site B'
    refuses 'r1(x)@A' 'only a begin step names a site'
    refuses $'site B y\nr1(y) c1' "expected \`:'"
    refuses $'site B: P\nq1(P) c1' 'P is a predicate'
    refuses "$(printf 'site s%d:\n' {1..16})" 'at most 15 sites'
}
