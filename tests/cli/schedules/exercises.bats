#!/usr/bin/env bats
# `ccsim exercises`: its files, its refusals and its marks. tests/schedules checks the solutions.

bats_require_minimum_version 1.5.0

load ../common

# Writes the printed solutions as a file of answers.
key() { sed -n 's/^\*\*\([0-9][^*]*\)\*\*.*/\1/p' "$1"; }

@test "the solutions get full marks against the sheet in each format" {
    for format in markdown html latex; do "$ccsim" exercises --topic all,wait-die,wound-wait,intention --seed 9 --count 28 --format $format; done
    key solutions.md >key.txt
    for sheet in exercises.{md,html,tex}; do
        [ "$("$ccsim" exercises --mark "$sheet" key.txt)" = 'key.txt: 28 of 28 right' ]
    done
    run ! grep -i seed exercises.*
}

@test "the default topics give the released sheet" {
    for topic in '' --topic=all; do
        "$ccsim" exercises ${topic:+"$topic"} --format md
        grep -F '(sheet 4156)' exercises.md
    done
}

@test "LaTeX sets the figures within the margins" {
    command -v pdflatex || skip "needs pdflatex"
    "$ccsim" exercises --topic all,wait-die,wound-wait,intention -n 10 --transactions 5 --format latex
    grep -q '^.graph{' solutions.tex
    grep -q '^.states{' solutions.tex
    pdflatex -halt-on-error solutions.tex </dev/null
    run ! grep Overfull solutions.log
}

@test "answers count in UTF-16 and inside a copy of the sheet, and the bare sheet has none" {
    "$ccsim" exercises --topic all,wait-die,wound-wait,intention --seed 9 --count 28 --format md
    key solutions.md >key.txt
    for encoding in UTF-16 UTF-16LE UTF-16BE; do
        sed 's/T1/T₁/g; s/$/ é😀\r/' key.txt | iconv -f UTF-8 -t $encoding >wide.txt
        [ "$("$ccsim" exercises --mark exercises.md wide.txt)" = 'wide.txt: 28 of 28 right' ]
    done
    awk '{ print } /^`[a-zA-Z]/ { getline <"key.txt"; $1 = "Answer:"; print }' exercises.md | fold -s >filled.md
    [ "$("$ccsim" exercises --mark exercises.md filled.md)" = 'filled.md: 28 of 28 right' ]
    awk '{ print } /^`[a-zA-Z]/ && !done++ { getline <"key.txt"; $1 = ""; print }' exercises.md >one.md
    [[ $("$ccsim" exercises --mark exercises.md one.md) == 'one.md: 1 of 28 right, 27 missing'* ]]
    run -2 "$ccsim" exercises --mark exercises.md exercises.md
    [[ $output == *'found no answers'* ]]
}

@test "the command on the solutions writes the same sheet, and another seed does not" {
    "$ccsim" exercises --seed 4 --topic 2pl,'Snapshot isolation' -n 5 --transactions 4 --format md -o first
    command=$(sed -n '/^ccsim exercises/,/^  --topic/p' first/solutions.md)
    PATH=$build:$PATH bash -c "$command --format md"
    cmp exercises.md first/exercises.md
    PATH=$build:$PATH bash -c "$command --format md --seed 5"
    run ! cmp -s exercises.md first/exercises.md
}

@test "replacing other exercises prints the command that restores them" {
    for format in html tex md; do
        "$ccsim" exercises --seed 3 --topic 2pl -n 2 --format $format --output week
        cp week/exercises.$format handed_out
        "$ccsim" exercises --seed 3 --topic 2pl -n 2 --format $format -o week 2>note
        [ ! -s note ]
        "$ccsim" exercises -n 2 --format $format -o week 2>note
        PATH=$build:$PATH bash -c "$(sed 's/.*To get them back: //' note) --format $format"
        cmp exercises.$format handed_out
    done
}

@test "a foreign or edited file stays, and neither sheet is written" {
    echo mine >solutions.html
    run -2 "$ccsim" exercises
    [ "$(cat solutions.html)" = mine ]
    [ ! -e exercises.html ]
    for ending in tex md; do
        "$ccsim" exercises -n 2 --format $ending
        "$ccsim" exercises -n 3 --format $ending
        sed -i 's/Concurrency control/Week 3/' exercises.$ending
        run -2 "$ccsim" exercises --format $ending
        grep -q 'Week 3' exercises.$ending
    done
}

@test "impossible requests are refused" {
    run -2 "$ccsim" exercises --topic serializability --transactions 2 --steps 4 -n 500
    [[ $output == *'found only '*' of 500 different exercises'* ]]
    run -2 "$ccsim" exercises --topic snapshots --transactions 2
    run -2 "$ccsim" exercises --steps 5
    [[ $output == *'from 6 to 12'* ]]
    run -2 "$ccsim" exercises --topic deadlok
    [[ $output == *'did you mean deadlocks'* ]]
    run -2 "$ccsim" exercises --format pdf
    [[ $output == *pdflatex* ]]
    run -2 "$ccsim" exercises --mark exercises.html
    [ -z "$(find . -name 'exercises.*')" ]
}

@test "marks give reasons, and a bad file does not stop the others" {
    printf '%s\n' 'Exercise 1 (precedence graph)' 'r1(z) r2(x) w1(x)' 'Exercise 4 (strict)' 'w1(x) w2(x) c1 c2' >sheet.md
    printf 'Ann\r\n1) yes T1 T2\r\n4) yes\r\n9) no\r\n' >ann.txt
    printf 'T2->T1\nw2(x)\n' >ben.txt
    printf 'yes T2 T1\n' >short.txt
    printf '{\\rtf1\n1. yes}\n' >rich.txt
    run -2 --separate-stderr "$ccsim" exercises --mark sheet.md ann.txt short.txt rich.txt none.txt ben.txt
    [ "${lines[0]}" = 'ann.txt: 0 of 2 right, 1 partly, 1 wrong' ]
    [ "${lines[1]}" = '   1  partly   T2 must come before T1: r2(x) before w1(x). Solution: yes, T2 T1.' ]
    [[ ${lines[2]} == '   4  wrong    Solution: no, w2(x). T2 '* ]]
    [ "${lines[3]}" = 'ben.txt: 2 of 2 right' ]
    # shellcheck disable=SC2154
    [[ $stderr == *'ann.txt:4: the sheet has no exercise 9'*'short.txt:1: found no answers'*'rich.txt:1: '*none.txt* ]]
    printf '1. yes T2 T1\xe2\x80\xa84. no, step\t2\xe2\x80\xa9' >pasted.txt
    [ "$("$ccsim" exercises --mark sheet.md pasted.txt)" = 'pasted.txt: 2 of 2 right' ]
    printf '1. yes T2 T1\nfour: no w2(x)\n' >cem.txt
    run -0 "$ccsim" exercises --mark sheet.md cem.txt
    [[ $output == 'cem.txt:2: this line has no number'*'1 of 2 right, 1 missing'* ]]
}

@test "a sheet that cannot be marked is refused with its line" {
    echo '1. yes' >ann.txt
    for steps in 'w1(x) w2(x) c1' 'w1(x) w1(x) c1' 'w1(x) a1' 'xl1(x) w1(x) c1' 'X1(A) c1' '' 'w1(x) w2(x) w3(x) c1 c2 c3'; do
        printf '\nExercise 1 (wait-for graph)\n%s\n' "$steps" >sheet.md
        run -2 "$ccsim" exercises --mark sheet.md ann.txt
        [[ $output == 'sheet.md:2: exercise 1 '* ]]
    done
    run -2 "$ccsim" exercises --mark ann.txt sheet.md
    [[ $output == *'found no exercise'* ]]
    echo '%PDF-1.5' >sheet.pdf
    for sheet in sheet.pdf .; do
        run -2 "$ccsim" exercises --mark $sheet ann.txt
        [[ $output == *'--mark takes the sheet that ccsim wrote'* ]]
    done
}
