#!/usr/bin/env bats
# The operators and functions of each product. The expected values come from the real servers.
# shellcheck disable=SC2154 # common.bash sets ccsim and root
bats_require_minimum_version 1.5.0
load ../common

says() { for words; do [[ "$output" == *"$words"* ]] || { echo "missing: $words" && echo "$output" && return 1; }; done; }

# gives PRODUCT EXPRESSIONS VALUES
gives() {
    run -0 "$ccsim" play - -a "$1" --json <<<$'CREATE TABLE t (id int);\n'"T1: SELECT $2;"
    diff <(echo "[$3]") <(jq -c '.steps[0].rows[0]' <<<"$output")
}

# refuses PRODUCT EXPRESSION WORDS...
refuses() {
    printf '%s\n' 'CREATE TABLE t (id int);' "T1: SELECT $2 FROM (SELECT 1 AS n) s;" >one.sql
    run -2 "$ccsim" play one.sql -a "$1"
    says 'one.sql:2:' "${@:3}"
}

@test "random expressions have the values that the four servers gave" {
    "$root/tests/sql/cases/compare.py" "$ccsim" "$root/tests/sql/cases/expressions.jsonl.xz" --show 1
}

@test "# is an operator inside a statement of PostgreSQL, and a comment between statements and in MySQL" {
    printf '%s\n' 'CREATE TABLE f (id int PRIMARY KEY, bits int); # a remark' 'INSERT INTO f VALUES (1, 5), (2, 5);' \
        '# another remark' 'T1: UPDATE f SET bits = bits # 1 WHERE id = 1' ';' 'UPDATE f SET bits = bits' \
        '# 3 WHERE id = 2' '; # T2' >hash.sql
    [ "$("$ccsim" play hash.sql -a postgres --json | jq -c .final.f)" = '[[1,4],[2,6]]' ]
    [ "$("$ccsim" play hash.sql -a mysql --json | jq -c .final.f)" = '[[1,5],[2,5]]' ]
    run -2 "$ccsim" play hash.sql -a sqlite
    says 'SQLite has no operator #'
}

@test "the commands of a client have pgbench's operators under every product" {
    printf '%s\n' 'CREATE TABLE t (id int);' '-- session a' '\set x ~ 1' '\set y 1 << 40 | 6 & 3' 'SELECT :x, :y;' >set.sql
    for product in postgres mysql sqlite; do
        [ "$("$ccsim" play set.sql -a $product --json | jq -c '.steps[-1].rows')" = '[[-2,2]]' ]
    done
}

@test "an operator or a chain that the product rejects is refused" {
    refuses postgres '1 < 2 = true' 'chain of comparisons'
    refuses postgres 'n DIV 2' 'PostgreSQL has no operator DIV'
    refuses postgres 'n <=> 2' 'no operator <=>'
    refuses postgres '! true' 'no operator !'
    refuses mysql 'n == 2' 'MySQL has no operator =='
    refuses mysql 'n IS DISTINCT FROM 2' 'write <=>'
    refuses sqlite 'n ^ 2' 'SQLite has no operator ^'
}

@test "PostgreSQL's escapes give their characters" {
    gives postgres "E'\\x1b\\101\\u00e9\\U0001F600\\f\\%\\q'" '"\u001bAé😀\f%q"'
    refuses postgres "E'\\0'" 'zero byte'
}

@test "a regular expression is refused where the servers differ from POSIX" {
    gives postgres "'Desk' ~* '^desk', 'Desk' ~ '^desk', 'a.b-1' ~ '^(?:[\\w.\\-]){5}\$'" 'true,false,true'
    for pattern in '\bword' '(?i)a' 'a+?' '(a)\1' '(a' '[a' '((a{200}){200}){200}'; do
        refuses postgres "'a' ~ '$pattern'" 'does not model this regular expression'
    done
    refuses postgres "'é' ~ '^.\$'" 'ASCII'
    refuses postgres "(SELECT 1 WHERE 'a' SIMILAR TO 'a')" 'the operator SIMILAR TO'
}
