#!/usr/bin/env bats
# Comments that nearly are marks, the signs of dialects, and SQL in UTF-16 or Markdown.

load ../common

table='CREATE TABLE t (id int PRIMARY KEY, n int);'
update='UPDATE t SET n = n + 1 WHERE id = 1;'

# with TEXT: a file whose line 4 begins the text.
with() {
    printf '%s\n' "$table" '-- transaction look' 'SELECT n FROM t;' "$1" "$update" >a.sql
    run "$ccsim" play a.sql
    echo "$1: $output"
}

# refused WORDS TEXT...
refused() {
    for text in "${@:2}"; do
        with "$text"
        [ "$status" -eq 2 ]
        [[ $output == a.sql:4:*"$1"* ]]
    done
}

@test "a comment that nearly is an invariant is refused" {
    query='SELECT min(n) >= 0 FROM t'
    refused 'invariant NAME' "$update -- invariant low: $query" "/* invariant low: $query */" "-- invarient low: $query" \
        "-- Invariant low = $query" $'-- Invariant: low\n-- '"$query" $'/*\n * invariant low:\n * '"$query */" \
        "SELECT (1 /* invariant low: $query */);" "-- @invariant low: $query" '-- Invariant low: min(n) >= 0' \
        "$update -- look, invariant low: $query" "-- invariants: $query"
}

@test "a comment that nearly is a cost or a pace is refused" {
    refused 'cost: 20ms' "$update -- cost 20ms" "$update -- cost=20 ms" "$update /* cost: 20ms */" "$update -- cots: 1s" \
        "$update -- costs exp(2ms)" "$update -- (cost 20)" "$update -- the hot row, cost: 2ms" '-- cost: 20ms'
    refused 'pace: T1' '-- pace look goes on' '/* pace: look goes on */' '-- pase: purge keeps up'
}

@test "a comment that nearly is a heading or a weight is refused" {
    refused 'weight 9' '-- transaction buy (weight 9)' '-- transaction buy, wieght 9' '-- transaction buy, threads 2' \
        '-- transaction new order, weight 9' '-- transaction buy, weight 9, rate=5' '-- transaction buy, 90%' \
        '-- weight: 9' '-- txn buy, weight 9' 'BEGIN; -- transaction buy, weight 9' '-- transaction buy weight 9 mostly'
    refused 'session NAME' '-- transaction: buy' '-- transation buy' '-- transaction new order' '-- sesion bob' \
        '-- session = bob' '-- transaction "buy"' 'BEGIN; -- transaction buy' 'BEGIN; -- (T2)' $'/*\n session bob\n*/'
}

@test "prose stays prose" {
    for text in '-- transaction ends here' '-- Invariant: the total is constant' '-- the cost is 20ms' '-- cost in cents' \
        '-- section two' '-- transactions table' '-- session level advisory lock' "$update -- weight 5 kg or more" \
        '-- transaction buy: takes 2 seats (see section 2)' '-- Seq Scan (cost=0.00..8.27 rows=1)' '-- pace of sales' \
        "$update -- transaction log" '/* costs 20ms on our old server */' '-- transaction buy, weight 9 (the common one)'; do
        with "$text"
        [ "$status" -eq 0 ]
    done
    printf '%s\n' '-- Session: tokens' 'CREATE TABLE t (' 'n int -- cost 20, weight 5' ');' '-- transaction one reads' \
        'T1: SELECT n FROM t;' >a.sql
    "$ccsim" play a.sql
}

@test "a type that only one product has shows the dialect" {
    for pair in 'int unsigned:mysql' 'int(10) unsigned:mysql' longtext:mysql bytea:postgres datetime2:sqlserver; do
        printf '%s\n' "CREATE TABLE t (n ${pair%:*});" 'T1: SELECT n FROM t;' >a.sql
        [ "$("$ccsim" play a.sql --json | jq -r .algorithm)" = "${pair#*:}" ]
    done
}

@test "SQL may be in UTF-16" {
    printf '%s\r\n' "$table" 'INSERT INTO t VALUES (1, 0);' '-- transaction a' "SELECT 'é😀';" >a.sql
    for encoding in UTF-16 UTF-16LE UTF-16BE; do
        iconv -f UTF-8 -t $encoding a.sql >wide.sql
        [ "$("$ccsim" play wide.sql --json | jq -r '.steps[0].rows[0][0]')" = 'é😀' ]
    done
    "$ccsim" run wide.sql --dry-run
}

@test "the prose of Markdown is skipped, but no SQL is" {
    printf '%s\n' "# What's wrong?" "I've a table:" '```sql' "$table" '```' '**Session 1**' '```' 'SELECT 7;' '```' 'Thanks' >a.md
    [ "$("$ccsim" play a.md --json | jq -c '[.steps[].rows]')" = '[[[7]]]' ]
    printf '%s\n' '```sql' "$table" '```' 'T1: select 7' >a.md
    [ "$("$ccsim" play a.md --json | jq -c '[.steps[].rows]')" = '[[[7]]]' ]
}
