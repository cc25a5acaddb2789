# Draws throughput.svg from summary.csv; edit it and run: gnuplot -d ./throughput.gp
set encoding utf8
if (!exists('picture')) picture = 'throughput.svg'
if (!exists('data')) data = 'summary.csv'
if (strstrt(picture, '.svg') > 0) set terminal svg size 1280,800 dynamic font 'Helvetica,22' noenhanced dashlength 0.7 background rgb 'white'
if (strstrt(picture, '.png') > 0) set terminal pngcairo size 1280,800 font 'Sans,22' noenhanced fontscale 0.75 linewidth 1 dashlength 1.3 pointscale 2.44444 background rgb 'white'
if (strstrt(picture, '.pdf') > 0) set terminal pdfcairo size 12.801in,8.001in font 'Sans,22' noenhanced fontscale 0.54 linewidth 1.44 dashlength 1.3 pointscale 1.76
bold = strstrt(picture, '.svg') > 0 ? 'Helvetica Bold' : 'Sans Bold'
set output picture
set datafile separator comma
set datafile missing NaN
set key autotitle columnheader
set label 'Stored: a counter on a real database' at screen 0.035, 0.946 left font bold . ',31' textcolor rgb '#1b1f27'
set label 'Measured. Changed: defaults=none' at screen 0.035, 0.898 left font ',20' textcolor rgb '#565d69'
set label 'Measured on PostgreSQL 18.6 with 2 CPUs. Bars: lowest to highest of 2 runs. ' . "\n" . 'The measurement was disturbed, so its results may be too slow.' at screen 0.035, 0.064 left font ',17' textcolor rgb '#565d69'
set border 1 linewidth 1.4 linecolor rgb '#565d69'
set tics nomirror textcolor rgb '#565d69'
unset key
set errorbars 0
set pointintervalbox 0.001
set grid layerdefault ytics linetype 1 linewidth 1.3 linecolor rgb '#e4e2dc'
set yrange [0:427.875]
set ytics scale 0 offset 0.2, 0 font ',19.8' ('0' 0, '100' 100, '200' 200, '300' 300, '400' 400)
set label 'throughput (commits/s)' at screen 0.035, 0.847 left font ',20' textcolor rgb '#565d69'
set label 'measured on PostgreSQL 18.6' at screen 0.3956, 0.8473 front font ',19.8' textcolor rgb '#565d69'
set label '' at screen 0.3848, 0.8473 front point pointtype 7 pointsize 1 linecolor rgb '#565d69'
set arrow from screen 0.6468, 0.8473 to screen 0.6715, 0.8473 front nohead linewidth 4.7 linecolor rgb '#565d69'
set label 'simulated' at screen 0.6793, 0.8473 front font ',19.8' textcolor rgb '#565d69'
set label 'clients' at screen 0.7560, 0.1077 right font ',19.8' textcolor rgb '#565d69'
set xrange [0.975:2.025]
set xtics scale 0 norotate offset 0, 0.1 font ',19.8' ('1' 1, '2' 2)
set label 'PostgreSQL (postgres)' at screen 0.7859, 0.5366 font bold . ',19.8' textcolor rgb '#0072b2'
set lmargin at screen 0.0736
set rmargin at screen 0.7560
set bmargin at screen 0.1765
set tmargin at screen 0.8119
number(name) = strlen(strcol(name)) > 0 ? column(name) : NaN
amount(name) = strlen(strcol(name)) > 0 ? column(name) : 0
prediction = 'prediction.csv'
ranges = '.throughput.ranges.ccsim.csv' # ccsim plot makes it from runs.csv
high(name) = number(name . '_highest')
low(name) = number(name . '_lowest')
x_of(row) = number('system.terminals')
x_1(offset) = 1 ? x_of(0) + offset : NaN
plot prediction using (x_1(0)):(number('throughput_tps')) with lines linecolor rgb '#0072b2' linewidth 4.73 dashtype solid title 'PostgreSQL (postgres)', \
    ranges using (x_1(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 2 linecolor rgb '#0072b2' notitle, \
    data using (x_1(0)):(number('throughput_tps')) with points pointtype 7 pointsize 0.95 linewidth 1.8 linecolor rgb '#0072b2' notitle
# 25575ce02684dc53: as ccsim wrote it; who edits it keeps it
