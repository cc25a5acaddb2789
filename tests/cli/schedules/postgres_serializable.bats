#!/usr/bin/env bats
# postgres-ser in a table of many pages: page sizes, promotion of marks and access paths. Row kN has id N and value N.

load ../common

setup() {
    header=''
}

# outcome READS WRITE [FLAG...]: prints `conflict` if T2's write meets a mark of T1's reads, else `free`. T2 has an edge to
# the committed T3, so a conflict makes T2 a pivot. The rows 365, 366 and 900 do not exist.
outcome() {
    local result
    result=$({
        seq 1100 | awk '{ ids = ids " k" $1 "=" $1 } !/^(365|366|900)$/ { rows = rows " k" $1 "=" $1 }
            END { print "init" rows; print "id" ids }'
        printf '%b\n' "$header" "r2(k1100) w3(k1100,1100) c3 $1 $2 c2 c1"
    } | "$ccsim" play - -a postgres-ser --json "${@:3}") || return 1
    [[ $result == *ssi_pivot* ]] && echo conflict || echo free
}

@test "the third marked row of a heap page marks that page" {
    [ "$(outcome 'r1(k1,k2)' 'w2(k2,0)')" = conflict ]
    [ "$(outcome 'r1(k1,k2,k226)' 'w2(k225,0)')" = free ]
    [ "$(outcome 'r1(k1,k2,k3)' 'w2(k225,0)')" = conflict ]
    [ "$(outcome 'r1(k1,k2,k3)' 'w2(k226,0)')" = free ]
    [ "$(outcome 'r1(k1,k2,k3)' 'w2(k225,0)' --set max_pred_locks_per_page=3)" = free ]
}

@test "the 32nd mark in a table marks the table" {
    [ "$(outcome "r1($(seq -s, -f k%g 31))" 'w2(k800,0)' --set max_pred_locks_per_page=100)" = free ]
    [ "$(outcome "r1($(seq -s, -f k%g 32))" 'w2(k800,0)' --set max_pred_locks_per_page=100)" = conflict ]
    [ "$(outcome 'r1(k1,k2)' 'i2(k900,0)' --set max_pred_locks_per_relation=1)" = conflict ]
}

@test "an insert conflicts with marks on its leaf page, but not on its heap page" {
    [ "$(outcome 'r1(k1)' 'i2(k365,0)')" = conflict ]
    [ "$(outcome 'r1(k362,k363,k364)' 'i2(k366,0)')" = free ]
}

@test "a range marks its leaves, and LIMIT ends it early" {
    header='pred P: id>=360 & id<=370'
    [ "$(outcome 'q1(P)' 'i2(k366,0)')" = conflict ]
    [ "$(outcome 'q1(P)' 'i2(k900,0)')" = free ]
    [ "$(outcome 's1(P):skip:1' 'i2(k365,0)')" = conflict ]
    [ "$(outcome 's1(P):skip:1' 'i2(k366,0)')" = free ]
}

@test "an index on the value replaces the mark on the table" {
    header='pred P: v=5'
    [ "$(outcome 'q1(P)' 'w2(k800,801)')" = conflict ]
    header='index v\npred P: v=5'
    [ "$(outcome 'q1(P)' 'w2(k800,801)')" = free ]
    [ "$(outcome 'q1(P)' 'w2(k800,6)')" = conflict ]
    [ "$(outcome 'q1(P)' 'w2(k5,801)')" = conflict ]
    [ "$(outcome 'q1(P)' 'w2(k6,6)')" = free ]
}
