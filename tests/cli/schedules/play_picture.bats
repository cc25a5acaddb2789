#!/usr/bin/env bats
# The files and flags of a play's picture. tests/diagrams/test_diagram.c tests its content.
bats_require_minimum_version 1.5.0
load ../common

words() { sed 's/<[^>]*>/ /g' "$1" | tr -s ' \t\n' ' '; }

@test "random plays have every step, and red arrows exactly for a deadlock" {
    "$BATS_TEST_DIRNAME/random_pictures.py" "$ccsim" "${CCSIM_SEED:-1}" "$([ -n "${CCSIM_LONG:-}" ] && echo 500 || echo 15)"
}

@test "a deadlock that forms after a rollback is drawn after that rollback" {
    "$ccsim" play duplicate_key.sql --format svg
    [[ $(words results/play/schedule.svg) == *'A deadlock under mysql'*'ROLLBACK'*'now waits for'*'ERROR 1213'* ]]
}

@test "an edited script stays, and serves only its own steps" {
    "$ccsim" play 'w1(apple) c1' -o fruit.svg
    sed -i 's/No wait/My edit/' results/play/fruit-*.gp
    "$ccsim" play 'w1(pear) c1' -o fruit.svg
    grep -q pear fruit.svg
    absent -q 'apple\|My edit' fruit.svg
    "$ccsim" play 'w1(apple) c1' -o fruit.svg
    grep -q 'My edit' fruit.svg
}

@test "parallel plays keep their own steps, also under similar names" {
    files=(a/b.svg a_b.svg c/b.svg b.svg)
    for i in 0 1 2 3; do "$ccsim" play "w1(row$i) c1" -o "${files[i]}" & done
    wait
    for i in 0 1 2 3; do grep -q "row$i" "${files[i]}"; done
}

@test "each schedule of a file gets a picture, and none replaces a file of the user" {
    printf 'w1(apple) c1\n\nw1(pear) c1\n' >two.txt
    "$ccsim" play two.txt -o both.svg
    grep -q apple both.svg
    grep -q pear both_2.svg

    echo mine | tee mine.svg both_2.svg results/play/schedule.svg
    run -2 "$ccsim" play 'r1(x) c1' -o mine.svg
    run -3 "$ccsim" play two.txt -o both.svg
    run -3 "$ccsim" play 'r1(x) c1' --format svg
    [ "$(cat mine.svg both_2.svg results/play/schedule.svg)" = $'mine\nmine\nmine' ]
}

@test "-o needs no folder for the script, and leaves no temporary file" {
    mkdir temporary
    touch results # a file in the folder's place stops root too
    TMPDIR=$PWD/temporary "$ccsim" play 'w1(apple) c1' -a 2pl,si -o fruit.svg
    TMPDIR=$PWD/temporary "$ccsim" play doctors.sql -o doctors.png
    grep -q apple fruit.svg
    [ -s doctors.png ]
    [ -z "$(ls -A temporary)" ]

    run -3 "$ccsim" play 'w1(apple) c1' --format svg
    [[ $output == *'results/play: '*'With -o'* ]]
}

@test "special characters stay text" {
    # shellcheck disable=SC2016
    literal='`touch ran` @a_b^c {"d"} <&> Ωж'
    echo "CREATE TABLE t (id int PRIMARY KEY, s text);
a_b: INSERT INTO t VALUES (1, '$literal O''Neil');" >odd.sql
    "$ccsim" play odd.sql -a postgres --title "$literal" -o odd.svg
    text=$(python3 -c 'import xml.etree.ElementTree as e; print(*" ".join(e.parse("odd.svg").getroot().itertext()).split())')
    [[ $text == *"$literal "*"a_b"*"'$literal O''Neil'"* ]]
    [ ! -e results/play/ran ]
}

@test "a play that is too large, and flags that exclude a picture, are refused" {
    run -3 "$ccsim" play "$(printf 'r1(x) %.0s' {1..300}) c1" -o long.svg
    [[ $output == *'too large for a picture'* ]]
    for flag in --json --dot --step --expect --show-input --isolationtester --export=spec --html=a.html --on=sqlite; do
        run -2 "$ccsim" play 'r1(x) c1' -o long.svg "$flag"
        [[ $output == *"-o asks for a picture, but none can be drawn with ${flag%=*}"* ]]
    done
    [ ! -e long.svg ]
    [ ! -e results ]
}
