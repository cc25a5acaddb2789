# shellcheck shell=bash disable=SC2154
# The part `sizes` of bench.sh: one property of the SQL grows a lot, and the CPU time may grow only a little.

# short_run FILE FLAG...: the CPU time of a run without a warm-up.
short_run() { experiment "$build/ccsim" "$1" --warmup 0 --runs 1 "${@:2}"; }

# write_list COUNT: a search with a variable, and then a list of values.
write_list() {
    cat <<SQL
CREATE TABLE product (id int PRIMARY KEY, tenant int, category int);
CREATE INDEX ON product (tenant, category);
CREATE INDEX ON product (category);
INSERT INTO product SELECT i, i % 100, i % 997 FROM generate_series(1, 50000) i;
-- transaction list
\\set t random(0, 99)
SELECT count(*) FROM product WHERE tenant = :t AND category IN ($(seq -s, "$1"));
SQL
}

# write_queue COLUMNS: the test for races changes 20 of its rows in each call.
write_queue() {
    cat <<SQL
CREATE TABLE task (id int PRIMARY KEY, done int NOT NULL DEFAULT 0 $1);
CREATE INDEX open_task ON task (id) WHERE done = 0;
INSERT INTO task (id) SELECT g FROM generate_series(1, 3000) g;
-- transaction work
UPDATE task SET done = 1 WHERE id IN (SELECT id FROM task WHERE done = 0 ORDER BY id LIMIT 20 FOR UPDATE SKIP LOCKED);
SQL
}

write_dump() {
    printf '%s\n' 'CREATE TABLE page (id int PRIMARY KEY, views int, body text);' 'COPY page (id, views, body) FROM stdin;'
    awk 'BEGIN { for (i = 1; i <= 500; i++) printf "%d\t0\t%06000d\n", i, i }'
    printf '%s\n' '\.' '-- transaction view' '\set id random(1, 500)' 'UPDATE page SET views = views + 1 WHERE id = :id;'
}

part_sizes() {
    local report=(short_run tests/bench/sizes/report.sql --level serializable --clients.order 4 --clients.report 1 -T 40)
    compare 'a report of 40 s beside orders, against one of 1 s' s '<= 4' \
        "${report[@]}" --set variables.length=40 -- "${report[@]}" --set variables.length=1

    write_list 200 >"$scratch/long.sql"
    write_list 2 >"$scratch/short.sql"
    compare 'an IN list of 200 values against 2' s '<= 3' \
        short_run "$scratch/long.sql" -c 1 -T 20ms -- short_run "$scratch/short.sql" -c 1 -T 20ms

    write_queue "$(printf ", at%d timestamp DEFAULT '2026-01-01 10:00:00'" {1..6})" >"$scratch/wide.sql"
    write_queue '' >"$scratch/narrow.sql"
    compare 'the test for races, wide rows against narrow ones' s '<= 5' \
        short_run "$scratch/wide.sql" -c 2 -T 20ms -- short_run "$scratch/narrow.sql" -c 2 -T 20ms

    local stuck=(short_run tests/bench/sizes/stuck.sql --rate 800 -T 40)
    compare 'one long queue for a row against 200 short ones' s '<= 2.2' \
        "${stuck[@]}" --set variables.rows=1 -- "${stuck[@]}" --set variables.rows=200

    write_dump >"$scratch/dump.sql"
    local dump=(experiment "$build/ccsim" "$scratch/dump.sql" -c 1 -T 20ms --warmup 0 --certify no)
    compare '150 tiny runs of a dump against 2' s '<= 4' "${dump[@]}" --runs 150 -- "${dump[@]}" --runs 2
}
