#!/usr/bin/env bats
# Runs the lines of docs/reference/results.md. A test is skipped if its program is not installed.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    "$ccsim" run "$root/configs/hot_row_minimal.ini" -o results/workload_hot_row -q --no-plot --set experiment.duration=1s \
        --set algorithm=2pl --set system.terminals=4 --set 'system.cpus=2 unlimited' --set '2pl.victim=oldest youngest'
    total=$(mlr --icsv --onidx stats1 -a sum -f throughput_tps results/workload_hot_row/summary.csv)
}

documented() { awk -v kind="$1" -f "$root/scripts/doc_blocks.awk" "$root/docs/reference/results.md"; }

@test "pandas" {
    for python in python3 /usr/bin/python3 ''; do
        [ -n "$python" ] || skip "needs python3-pandas"
        "$python" -c 'import importlib.util; assert importlib.util.find_spec("pandas")' && break
    done
    "$python" -c "$(documented python)
assert len(results) == 4 and results.throughput_tps.sum() == $total
assert results['system.cpus'].max() == float('inf')
assert set(results.select_dtypes(exclude='number')) == {'algorithm', '2pl.victim'}
results = pandas.read_csv('results/workload_hot_row/summary.csv', dtype={'digest': str})
assert results.rollback_mean_ms.isna().all()
assert set(results.select_dtypes(exclude='number')) == {'algorithm', 'workload', '2pl.victim', 'audit', 'digest'}"
}

@test "R" {
    command -v Rscript || skip "needs r-base-core"
    Rscript -e "$(documented r)" -e "stopifnot(nrow(results) == 4, sum(results[['throughput_tps']]) == $total)" \
        -e 'stopifnot(max(results$system.cpus) == Inf, "2pl.victim" %in% names(results))'
}

@test "a spreadsheet" {
    command -v ssconvert || skip "needs gnumeric"
    bash -c "$(documented bash)"
    ssconvert --export-type=Gnumeric_XmlIO:sax:0 hot_row.xlsx cells.xml
    column=$(sed -n 's/.* Col="\([0-9]*\)".*>throughput_tps<.*/\1/p' cells.xml)
    # ValueType 40 is a number.
    [ "$(grep "Col=\"$column\" ValueType=\"40\"" cells.xml | awk -F '[<>]' '{ sum += $3 } END { print NR, sum }')" = "4 $total" ]
}

@test "gnuplot" {
    { echo 'set table "points"' && documented gnuplot; } | gnuplot
    [ "$(awk '$1 == 4 && $3 == "i" { sum += $2 } END { print sum }' points)" = "$total" ]
}
