#!/usr/bin/env bats
# Each command lists all refused statements. tests/sql/test_sql_refusals.c has the rules.

bats_require_minimum_version 1.5.0
load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >a.sql <<'END'
CREATE TABLE task (id int PRIMARY KEY, n int NOT NULL DEFAULT 0, doc jsonb NOT NULL DEFAULT '{}');
INSERT INTO task (id) VALUES (1), (2);
-- transaction work
END
}

@test "play, explore and run list the refused statements, and offer a server once" {
    cat >>a.sql <<'END'
DELETE FROM task WHERE doc @> '{}';
SELECT next_label(1);
SELECT rank() OVER () FROM task;
END
    for command in play explore run; do
        run -2 "$ccsim" "$command" a.sql -a postgres
        [[ ${lines[0]} == 'a.sql:4:1: WHERE needs the result of the operator @> in line 4'* ]]
        [[ ${lines[1]} == 'a.sql:5:8: the function next_label'* ]]
        [[ ${lines[2]} == 'a.sql:6:8: ccsim does not model window functions'* ]]
        [[ ${lines[3]} == "ccsim refuses these 3 statements. "*"ccsim $command a.sql --on postgres" ]]
    done
}

@test "a timed run lists what only it refuses" {
    printf '%s\n' 'TRUNCATE task;' 'SELECT next_label(1);' >>a.sql
    run -2 "$ccsim" run a.sql -a postgres
    [[ $output == 'a.sql:4:1: '*TRUNCATE*'a.sql:5:8: '* ]]
}

@test "a watch that needs an uncomputed value late in the run meets no objective" {
    cat >>a.sql <<'END'
UPDATE task SET n = n + 1, doc = CASE WHEN n > 100 THEN doc || '{}' ELSE doc END WHERE id = 1;
-- watch empty: SELECT count(*) FROM task WHERE doc = '{}'
END
    run -0 "$ccsim" run a.sql -a postgres -c 1 -T 0.5s --warmup 0 --runs 1 --no-plot --slo 'empty.max < 5'
    [[ $output == *'empty.max < 5 is undecided'* ]]
}
