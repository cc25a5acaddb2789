#!/usr/bin/env bats
# What a run of SQL records about work that was not done: lost updates, and UPDATEs that find no row.

load ../common

# pay LINE...: runs the lines as a transaction that also inserts a receipt.
pay() {
    printf '%s\n' \
        'CREATE TABLE purse (id int PRIMARY KEY, coins int, state varchar(9), seen int, flag boolean, touched timestamp);' \
        "INSERT INTO purse VALUES (1, 100000, 'open', 0, false, NULL), (2, 100000, 'open', 0, false, NULL);" \
        'CREATE TABLE receipt (purse int);' '-- transaction pay' '\set p random(1, 1)' \
        'BEGIN;' 'INSERT INTO receipt VALUES (1);' "$@" 'COMMIT;' | tee app.sql
    rm -rf out
    "$ccsim" run app.sql --set "experiment.algorithm=${algorithms:-postgres}" -c 4 -T 0.1 --warmup 0.02 --runs 1 -j1 \
        --no-plot -q -o out
}

# loses true|false LINE...: whether the transaction loses updates, under each algorithm.
loses() {
    algorithms=${algorithms:-postgres,mysql,oracle,mvcc-rc,lock-rc} pay "${@:2}"
    mlr --icsv --onidx cut -f algorithm,anomalies_lost_update out/summary.csv
    [ "$(mlr --icsv --onidx put -q "print \$anomalies_lost_update > 0" out/summary.csv | sort -u)" = "$1" ]
}

partial() { mlr --icsv --onidx filter "\$kind == \"partial\"" 'then' cut -o -f "$1" out/waits.csv; }
counts() {
    pay "$@"
    [ "$(partial cause)" = 'its condition is false' ]
}

get() { printf 'SELECT %s FROM purse WHERE id = 1 \\gset\n' "$1"; }
put() { echo "UPDATE purse SET $1 WHERE id = 1${2:+ AND $2};"; }
take() { echo "UPDATE purse SET coins = coins - 1 WHERE $1;"; }
miss=$(take 'id = 1 AND coins < 0')

@test "a column that the transaction has not read loses no update" {
    loses false "$(get coins)" "$(put 'coins = coins - 1, seen = :client_id' 'seen >= 0')"
    loses false "$(get seen)" 'COMMIT;' 'BEGIN;' "$(get coins)" "$(put 'coins = coins - 1, seen = :client_id')"
}

@test "a stamp loses an update only if a query has tested it" {
    loses false "$(get '*')" "$(put 'coins = coins - 1, touched = now()')"
    algorithms=postgres
    loses false "$(get '*')" "$(put "coins = coins - 1, touched = now() + interval '1 hour'")"
    loses true "SELECT id FROM purse WHERE id = 1 AND (touched IS NULL OR touched > '1990-01-01');" "$(put 'touched = now()')"
}

@test "a guard that keeps the greater value loses no update" {
    best=('\set more random(1, 9)' "$(get seen)" '\set score :seen + :more')
    loses false "${best[@]}" "$(put 'seen = :score' 'seen < :score')"
    algorithms=postgres
    loses false "${best[@]}" "$(put 'seen = :score' ':score >= seen')"
    loses false "${best[@]}" "$(put 'seen = :score' '(seen IS NULL OR seen < :score)')"
    loses false "${best[@]}" "$(put 'seen = :score + 5' 'seen < :score + 5')"
    loses false "${best[@]}" "$(put 'seen = :score' 'coalesce(seen, 0) < :score')"
    loses false "${best[@]}" "$(put 'seen = :score' 'seen + 2 <= :score')"
    loses false "${best[@]}" "$(put 'seen = :score' ':score - 0.5 > seen')"
    loses true "${best[@]}" "$(put 'seen = :score' 'seen + -1000 <= :score')"
    loses true "${best[@]}" "$(put 'seen = :score' ':score BETWEEN seen - 1000 AND seen + 1000')"
    loses true "${best[@]}" "$(put 'seen = :score' '(seen < :score OR seen > :score)')"
    loses true "${best[@]}" "$(put 'seen = :score + 5' 'seen < :score + 50')"
    loses true "${best[@]}" "$(put 'seen = :score' '(touched IS NULL OR seen < :score)')"
    loses true "${best[@]}" "$(put 'seen = :score' 'seen >= :seen')"
    loses true "${best[@]}" "$(put 'seen = :score' 'coins > :score')"
    loses true "$(get seen)" "$(put 'seen = 0' 'seen >= 0')"
}

@test "each way to read a column can lose an update" {
    write=$(put 'coins = :coins - 1, touched = now()')
    loses true "$(get coins)" "$write"
    loses true "$(get '*')" "$write"
    loses true 'SELECT b.coins FROM purse a JOIN purse b ON b.id = a.id - 1 WHERE a.id = 2 \gset' "$write"
    loses true 'SELECT (SELECT coins FROM purse WHERE id = 1) AS coins \gset' "$write"
    loses true 'WITH w AS (SELECT * FROM purse WHERE id = 1) SELECT coins FROM w \gset' "$write"
    algorithms=mysql loses true 'SELECT coins INTO @c FROM purse WHERE id = 1;' "$(put 'coins = @c - 1')"
    algorithms=postgres loses true "$(put 'coins = (SELECT coins - 1 FROM purse WHERE id = 1)')"
}

@test "a false condition is recorded" {
    for where in 'id = 7' 'id = :p + 10' "id = :p AND state = 'OPEN'" \
        'id IN (SELECT id FROM purse WHERE id = :p FOR UPDATE SKIP LOCKED)'; do
        counts "$(take "$where")"
    done
    counts "$(get seen)" "$(put 'seen = seen + 1' 'seen = :seen')"
}

@test "each UPDATE that misses its row is charged, with its own cause" {
    pay '\set q 7' "$miss" "$(take 'id = :q')"
    [ "$(partial place,cause | sort | paste -sd '|')" = 'app.sql:10 |app.sql:9 its condition is false' ]
}

@test "an intended miss is recorded too, unless the script retries" {
    counts "$(put "state = 'used'" "state <> 'used'")"
    pay "$(get seen)" "$(put 'seen = seen + 1' 'seen = :seen')" '\if :ROW_COUNT = 0' '\retry' '\endif'
    [ -z "$(partial kind)" ]
}
