# The tables and helpers of the tests of plans.
# shellcheck disable=SC2154 # common.bash sets ccsim

schema() {
    echo "CREATE TABLE t (id int PRIMARY KEY, g int, h int, k int, sku varchar(9) UNIQUE, done boolean, v int);
        CREATE INDEX by_g ON t (g, h, k); CREATE INDEX by_done ON t (done);
        CREATE TABLE u (id int PRIMARY KEY, t_id int, cart int); CREATE INDEX by_cart ON u (cart);
        INSERT INTO t VALUES (1, 1, 1, 1, 'pear', false, 0), (2, 1, 2, 2, 'apple', false, 0),
            (3, 1, 3, 1, 'fig', true, 0), (4, 2, 4, 1, 'kiwi', true, 0), (5, 3, 5, 1, 'lime', true, 0);
        INSERT INTO u VALUES (1, 2, 7), (2, 3, 8);"
}

# locks ALGORITHM STATEMENT IDS [FLAG...]: after the statement, an UPDATE waits for exactly these rows of t.
locks() {
    {
        schema
        echo "BEGIN; $2; -- T9"
        for id in 1 2 3 4 5; do echo "UPDATE t SET v = 9 WHERE id = $id; -- T$id"; done
        echo "ROLLBACK; -- T9"
    } >case.sql
    "$ccsim" play case.sql -a "$1" "${@:4}" --json >case.json
    run jq -r '[.steps[2:7] | to_entries[] | select(.value.resumed_after) | .key + 1 | tostring] | join(" ")' case.json
    [ "$output" = "$3" ]
}

# notes ALGORITHM STATEMENT [COMMAND]: sets `output`. The statement waits for another session.
notes() {
    { schema && printf '%s\n' "BEGIN; UPDATE t SET v = 1 WHERE id = 2; -- T1" "$2; -- T2" "COMMIT; -- T1"; } >case.sql
    run "$ccsim" "${3:-play}" case.sql -a "$1"
    output=$(tr -s ' \n' ' ' <<<"$output")
}

# plan SET-UP STATEMENT: sets `output` to PostgreSQL's plan.
plan() {
    { schema && printf '%s\n' "$1;" "$2; -- T1"; } >case.sql
    output=$("$ccsim" play case.sql --json | jq -er '.steps[0].plan')
}
