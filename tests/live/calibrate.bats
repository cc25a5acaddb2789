#!/usr/bin/env bats
# calibrate --on, and the calibration of run --on. The runs are too short for a good fit, so no rate is checked.

load common

setup_file() { start_server postgres; }

@test "calibrate writes a config within the limit on connections, and run reuses the calibration" {
    counter app.sql
    # On a busy machine, a very short run may have no commit.
    for seconds in 1 30 120; do
        cp "$root/tests/cli/stored/pgbench_1.4.0.ini" app.ini
    run --separate-stderr "$ccsim" calibrate app.sql --on "$url" --seconds $seconds -o app.ini --json
        [ "$status" -eq 1 ] || break
    done
    [ "$status" -eq 0 ]
    echo "$output" >answer
    jq -nr --arg heading calibrate --rawfile page "$root/docs/lookup/json.md" -f "$root/tests/cli/json_shape.jq" answer | diff /dev/null -
    [ "$(jq -r .file answer)" = app.ini ]
    jq -j .config answer | cmp - app.ini
    cmp "$root/tests/cli/stored/pgbench_1.4.0.ini" set-aside/1/app.ini
    grep 'fitted_to = .* 1, 8 and 32 clients' app.ini
    grep ^postgres,hot,32, results/app/calibration/probes.csv
    grep -x 'transaction_isolation=read committed' results/app/calibration/settings.txt
    grep -q 'your SQL' results/app/calibration/fit.svg
    grep 'fitted_to = .* The server has .* CPU' app.ini
    [ "$(grep -c ^postgres,burn,8, results/app/calibration/probes.csv)" -ge 3 ]
    run -0 "$ccsim" run app.ini "${briefly[@]}" -o simulated
    [[ $output != *'SQL has changed'* ]]
    run -0 "$ccsim" run app.sql --on "$url" "${briefly[@]:1}" --calibrate 1 --set system.terminals=1,2
    [[ $output == *'using the calibration'* ]]
    figure_says results/app/measured/throughput.gp 'Costs fitted to'

    # Other SQL is measured anew. It never commits, so the fit fails.
    counter app.sql 'BEGIN; UPDATE counter SET n = 0; ROLLBACK;'
    run -0 "$ccsim" run app.ini "${briefly[@]}" -o simulated
    [[ $output == *'SQL has changed'* ]]
    run -0 "$ccsim" run app.sql --on "$url" "${briefly[@]}" --calibrate 1
    [[ $output == *'No calibration: the fit needs'* ]]
    grep ^postgres,own,1,0.0, results/app/calibration/curves.csv
    [ ! -e results/app/calibration/costs.ini ]
    ls results/app/calibration/set-aside/*/costs.ini
}

@test "a line overrides a new calibration, and the stored command repeats the prediction" {
    counter app.sql
    echo 'log_force = 2ms' >disk.ini
    for seconds in 1 30 120; do
        "$ccsim" run app.sql disk.ini --on "$url" "${briefly[@]}" --calibrate $seconds -o out
        [ ! -e out/calibration/costs.ini ] || break
    done
    jq -r .config out/manifest.json >effective.ini
    grep -x 'log_force *= 2ms' effective.ini
    grep '^fitted_to' effective.ini
    command=$(jq -r .command out/manifest.json)
    eval "\"\$ccsim\" ${command#ccsim } -q --no-plot -o again"
    cmp out/summary.csv again/summary.csv
}

@test "a dump and weighted pgbench scripts give a config, and the database keeps its rows" {
    local psql=("$postgres_bin/psql" -qAtX "$url")
    "${psql[@]}" -c 'CREATE TABLE item (id int PRIMARY KEY, stock int)' -c 'INSERT INTO item SELECT n, 5 FROM generate_series(1, 100) AS n'
    "$postgres_bin/pg_dump" --table item "$url" >dump.sql
    printf '%s\n' '\set id random(1, :items)' 'BEGIN;' 'UPDATE item SET stock = stock - 1 WHERE id = :id;' 'END;' >order.sql
    printf '%s\n' '\set id random(1, :items)' 'SELECT stock FROM item WHERE id = :id;' >look.sql
    for seconds in 1 30 120; do
        run "$ccsim" calibrate dump.sql order.sql@3 look.sql -D items=100 --on "$url" --seconds $seconds -o shop.ini
        [ "$status" -eq 1 ] || break
    done
    [ "$status" -eq 0 ]
    [ "$("${psql[@]}" -c 'SELECT sum(stock) FROM item' -c 'DROP TABLE item')" = 500 ]
    grep -x 'file = dump.sql order.sql@3 look.sql' shop.ini
    "$ccsim" run shop.ini "${briefly[@]}" -o simulated
}

@test "SQL with a trigger gets neither a config nor a prediction" {
    counter app.sql
    sed -i '2a CREATE TRIGGER same BEFORE UPDATE ON counter FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();' app.sql
    run -2 "$ccsim" calibrate app.sql --on "$url" -o app.ini
    [[ ${output,,} == *app.sql:*trigger*'plan --on'* ]]
    [ ! -e app.ini ]
    run -0 "$ccsim" run app.sql --on "$url" "${briefly[@]}" --calibrate 90
    [[ $output == *'no prediction'* ]]
    [ ! -e results/app/calibration ]
}

@test "the line calibrate = no skips the calibration, and a note says that the costs are not fitted" {
    counter app.sql
    printf '[experiment]\ntitle = My shop\ncalibrate = no\n' >title.ini
    run -0 "$ccsim" run app.sql title.ini --on "$url" -a postgres -c 2 --warmup 0 -T 300ms --runs 1 --no-plot
    [[ $output == *'not fitted to this server'* ]]
    [ ! -e results/app/calibration ]
}
