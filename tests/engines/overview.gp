# Draws overview.svg from the engines.csv of the current folder: RocksDB's hot row on two real CPUs.
set encoding utf8
set datafile separator comma
set datafile missing NaN
set key autotitle columnheader
unset key

array engines[2] = ['rocksdb-2pl', 'rocksdb-occ']
is_shown(i) = strcol('engine') eq engines[i] && strcol('work') eq 'burn' && column('cpus') == 2 && strcol('delay') eq '30'
clients(i) = is_shown(i) ? column('clients') : NaN

# The title states the finding only if the measurements show it.
array kept[2]
do for [i = 1:2] {
    stats 'engines.csv' using (is_shown(i) ? column('measured_throughput_tps') : NaN) name 'all' nooutput
    stats 'engines.csv' using (clients(i) == 64 ? column('measured_throughput_tps') : NaN) name 'last' nooutput
    kept[i] = last_max / all_max
}
finding = 'A hot row on RocksDB'
if (kept[1] > 0.75 && kept[2] < 0.33) { finding = 'On RocksDB too, optimistic collapses and locking holds' }
if (exists('is_busy') && is_busy) { finding = 'A hot row on RocksDB, disturbed by a busy machine' }

set terminal svg size 1280,720 dynamic font 'Helvetica,21' noenhanced dashlength 0.7 background rgb 'white'
set output 'overview.svg'
ink = '#1b1f27'
grey = '#565d69'
set style line 1 linecolor rgb '#0072b2' linewidth 3 pointtype 7 pointsize 0.95
set style line 2 linecolor rgb '#ee9a00' linewidth 3 pointtype 5 pointsize 0.88 dashtype (10, 4)
set label finding at screen 0.035, 0.924 font 'Helvetica Bold,39' textcolor rgb ink
set label "Points are measured, and lines are simulated: 1 hot row, 2 CPUs; clients pause 20 ms; retries after 30 ms.\n" . \
    'The driver burns the CPU time that the model assumes, 8 ms for each attempt.' at screen 0.035, 0.862 textcolor rgb grey
set label 'Nothing is fitted. RocksDB runs in memory, without a log.' at screen 0.035, 0.045 textcolor rgb grey

array names[2] = ['Pessimistic transactions (2pl)', 'Optimistic transactions (occ)']
array name_colours[2] = ['#0072b2', '#9c5c00']
left(i) = 0.035 + 0.3166 * (i - 1)
do for [i = 1:2] {
    set arrow from screen left(i), 0.758 to screen left(i) + 0.038, 0.758 nohead linestyle i
    set label '' at screen left(i) + 0.019, 0.758 front point linestyle i
    set label names[i] at screen left(i) + 0.044, 0.758 font 'Helvetica Bold,21' textcolor rgb name_colours[i]
}

set border 1 linewidth 1.4 linecolor rgb grey
set tics nomirror scale 0 textcolor rgb grey
set grid ytics linetype 1 linewidth 1.3 linecolor rgb '#e4e2dc'
set logscale x 2
set xrange [0.9:71]
set xtics font ',19' (1, 4, 8, 16, 32, 64)
set yrange [0:*]
set bmargin at screen 0.181
set tmargin at screen 0.6

array metrics[3] = ['throughput_tps', 'abort_rate', 'wait_per_commit_ms']
array headings[3] = ['Throughput', 'Aborts', 'Waiting']
array units[3] = ['commits per second', 'share of attempts', 'ms blocked per commit']
array factors[3] = [1, 100, 1]
array formats[3] = ['%g', '%g%%', '%g']
array steps[3] = [20, 20, 100]
set multiplot
do for [panel = 1:3] {
    set label headings[panel] at screen left(panel), 0.692 font 'Helvetica Bold,26' textcolor rgb ink
    set label units[panel] at screen left(panel), 0.648 textcolor rgb grey
    set label 'clients' at screen left(panel) + 0.176, 0.101 center textcolor rgb grey
    set lmargin at screen left(panel) + 0.055
    set rmargin at screen left(panel) + 0.297
    set format y formats[panel]
    set ytics steps[panel]
    plot for [i = 1:2] 'engines.csv' using (clients(i)):(factors[panel] * column('simulated_' . metrics[panel])) with lines linestyle i, \
        for [i = 1:2] 'engines.csv' using (clients(i)):(factors[panel] * column('measured_' . metrics[panel])) with points linestyle i
    unset label
    unset arrow
}
unset multiplot
