#!/usr/bin/env bats
# The source looks metrics up by name. A wrong name aborts the program or reads as an empty cell, but only if its line
# runs. So these tests read the source. metric_names.awk has the rules.

load ../common

# Columns that the run below does not write.
other_columns=(type on watch value what curve)
# Strings that resemble a metric, and are right.
words=(abort aborts_ client_timeout commit deadlock error escalation fluctuating lost_update rollback vacuum)

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    printf '%s\n' 'CREATE TABLE t (n int); INSERT INTO t VALUES (0);' '-- transaction add' 'UPDATE t SET n = n + 1;' >app.sql
    "$ccsim" run app.sql -a 2pl,occ --compare 2pl --rate 500 --stall 2ms -T 20ms --warmup 0 --series 10ms --histograms yes --no-plot -q -j1 -o out
    {
        "$ccsim" list metrics --json | jq -r '"metric " + .[].name'
        head -qn 1 out/*.csv | tr , '\n' | sed 's/^/column /'
        printf 'column %s\n' "${other_columns[@]}"
        printf 'word %s\n' "${words[@]}"
    } >names
}

wrong_names() { awk -f "$BATS_TEST_DIRNAME/metric_names.awk" names "$@"; }

@test "each metric and column that the source names exists" {
    local sources
    find "$root"/sim/{experiments,capacity/plan,cli,servers/measure} "$root"/page/{wasm,experiment} -name '*.[ch]' -o -name '*.ts' >files
    mapfile -t sources <files
    wrong_names "${sources[@]}" >wrong
    diff /dev/null wrong
}

@test "canary: wrong names are found in calls, tables and comparisons" {
    cat >canary.c <<'END'
double right = read(row, "sim_seconds") + answer_metric(answer, "commits") + strlen("other");
size_t no_metric = metric_number("sim_seconds");
double unknown = cells_read_value(row_of(data, 1),
                                  "latency");
const char *table[] = {"abort_rate", "througput_tps", "response_p90_ms"};
bool is_same = strcmp(name, "blocked_maen") == 0;
END
    [ "$(wrong_names canary.c | cut -d ' ' -f 2 | xargs)" = 'sim_seconds latency througput_tps response_p90_ms blocked_maen' ]
}
