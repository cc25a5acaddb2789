# Draws overview.svg from summary.csv; edit it and run: gnuplot -d ./overview.gp
set encoding utf8
if (!exists('picture')) picture = 'overview.svg'
if (!exists('data')) data = 'summary.csv'
if (strstrt(picture, '.svg') > 0) set terminal svg size 1280,720 dynamic font 'Helvetica,28' noenhanced dashlength 0.7 background rgb 'white'
if (strstrt(picture, '.png') > 0) set terminal pngcairo size 1920,1080 font 'Sans,28' noenhanced fontscale 1.125 linewidth 1.5 dashlength 1.3 pointscale 4.66667 background rgb 'white'
if (strstrt(picture, '.pdf') > 0) set terminal pdfcairo size 13.334in,7.501in font 'Sans,28' noenhanced fontscale 0.5625 linewidth 1.5 dashlength 1.3 pointscale 2.33333
bold = strstrt(picture, '.svg') > 0 ? 'Helvetica Bold' : 'Sans Bold'
set output picture
set datafile separator comma
set datafile missing NaN
set key autotitle columnheader
set label 'From 1 to 2 clients, postgres stays near 786 commits/s' at screen 0.035, 0.925 left font bold . ',38' textcolor rgb '#1b1f27'
set label 'Stored: a counter on a real database' at screen 0.035, 0.864 left font ',21' textcolor rgb '#565d69'
set label 'PostgreSQL 15.18 with 2 CPUs. Bars: lowest to highest of 2 runs.' . "\n" . 'No transaction aborts.' at screen 0.035, 0.076 left font ',17' textcolor rgb '#565d69'
set border 1 linewidth 1.4 linecolor rgb '#565d69'
set tics nomirror textcolor rgb '#565d69'
unset key
set errorbars 0
set pointintervalbox 0.001
set grid layerdefault ytics linetype 1 linewidth 1.3 linecolor rgb '#e4e2dc'
set multiplot
set arrow from screen 0.0350, 0.8040 to screen 0.0727, 0.8040 front nohead linecolor rgb '#0072b2' linewidth 4.05 dashtype solid
set label '' at screen 0.0538, 0.8040 front point pointtype 7 pointsize 0.63 linewidth 1.8 linecolor rgb '#0072b2'
set label 'PostgreSQL (postgres)' at screen 0.0791, 0.8040 front font bold . ',20.7' textcolor rgb '#0072b2'
set label 'measured on PostgreSQL 15.18' at screen 0.5790, 0.8011 front font ',20.7' textcolor rgb '#565d69'
set label '' at screen 0.5677, 0.8011 front point pointtype 7 pointsize 0.67 linecolor rgb '#565d69'
set arrow from screen 0.8510, 0.8011 to screen 0.8769, 0.8011 front nohead linewidth 4.9 linecolor rgb '#565d69'
set label 'simulated' at screen 0.8849, 0.8011 front font ',20.7' textcolor rgb '#565d69'
set label 'Throughput' at screen 0.0350, 0.7373 front font bold . ',26.4' textcolor rgb '#1b1f27'
set label 'commits per second' at screen 0.0350, 0.6932 front font ',20.7' textcolor rgb '#565d69'
set yrange [0:1010]
set ytics scale 0 offset 0.2, 0 font ',20.7' ('0' 0, '200' 200, '400' 400, '600' 600, '800' 800, '1000' 1000)
set label 'clients' at screen 0.2876, 0.1282 front font ',20.7' center textcolor rgb '#565d69'
set xrange [0.975:2.025]
set xtics scale 0 norotate offset 0, 0.33 font ',19.1' ('1' 1, '2' 2)
set lmargin at screen 0.0852
set rmargin at screen 0.4901
set bmargin at screen 0.2079
set tmargin at screen 0.6451
number(name) = strlen(strcol(name)) > 0 ? column(name) : NaN
amount(name) = strlen(strcol(name)) > 0 ? column(name) : 0
prediction = 'prediction.csv'
ranges = '.overview.ranges.ccsim.csv' # ccsim plot makes it from runs.csv
high(name) = number(name . '_highest')
low(name) = number(name . '_lowest')
x_of(row) = number('system.terminals')
x_1(offset) = 1 ? x_of(0) + offset : NaN
plot prediction using (x_1(0)):(number('throughput_tps')) with lines linecolor rgb '#0072b2' linewidth 4.05 dashtype solid title 'PostgreSQL (postgres)', \
    ranges using (x_1(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 2 linecolor rgb '#0072b2' notitle, \
    data using (x_1(0)):(number('throughput_tps')) with points pointtype 7 pointsize 0.63 linewidth 1.8 linecolor rgb '#0072b2' notitle
unset label
unset arrow
unset object
unset logscale
set label 'Blocked' at screen 0.5099, 0.7373 front font bold . ',26.4' textcolor rgb '#1b1f27'
set label 'ms per commit' at screen 0.5099, 0.6932 front font ',20.7' textcolor rgb '#565d69'
set yrange [0:1.515]
set ytics scale 0 offset 0.2, 0 font ',20.7' ('0' 0, '0.5' 0.5, '1' 1, '1.5' 1.5)
set label 'clients' at screen 0.6364, 0.1282 front font ',20.7' center textcolor rgb '#565d69'
set xrange [0.975:2.025]
set xtics scale 0 norotate offset 0, 0.33 font ',19.1' ('1' 1, '2' 2)
set lmargin at screen 0.5452
set rmargin at screen 0.7276
set bmargin at screen 0.2079
set tmargin at screen 0.6451
number(name) = strlen(strcol(name)) > 0 ? column(name) : NaN
amount(name) = strlen(strcol(name)) > 0 ? column(name) : 0
prediction = 'prediction.csv'
ranges = '.overview.ranges.ccsim.csv' # ccsim plot makes it from runs.csv
high(name) = number(name . '_highest')
low(name) = number(name . '_lowest')
x_of(row) = number('system.terminals')
x_1(offset) = 1 ? x_of(0) + offset : NaN
plot prediction using (x_1(0)):(number('wait_per_commit_ms')) with lines linecolor rgb '#0072b2' linewidth 4.05 dashtype solid title 'PostgreSQL (postgres)', \
    ranges using (x_1(0)):(number('wait_per_commit_ms')):(low('wait_per_commit_ms')):(high('wait_per_commit_ms')) with yerrorbars pointtype -1 linewidth 2 linecolor rgb '#0072b2' notitle, \
    data using (x_1(0)):(number('wait_per_commit_ms')) with points pointtype 7 pointsize 0.63 linewidth 1.8 linecolor rgb '#0072b2' notitle
unset label
unset arrow
unset object
unset logscale
set label 'Response time' at screen 0.7473, 0.7373 front font bold . ',26.4' textcolor rgb '#1b1f27'
set label 'mean ms, with retries' at screen 0.7473, 0.6932 front font ',20.7' textcolor rgb '#565d69'
set yrange [0:5.05]
set ytics scale 0 offset 0.2, 0 font ',20.7' ('0' 0, '1' 1, '2' 2, '3' 3, '4' 4, '5' 5)
set label 'clients' at screen 0.8738, 0.1282 front font ',20.7' center textcolor rgb '#565d69'
set xrange [0.975:2.025]
set xtics scale 0 norotate offset 0, 0.33 font ',19.1' ('1' 1, '2' 2)
set lmargin at screen 0.7826
set rmargin at screen 0.9650
set bmargin at screen 0.2079
set tmargin at screen 0.6451
number(name) = strlen(strcol(name)) > 0 ? column(name) : NaN
amount(name) = strlen(strcol(name)) > 0 ? column(name) : 0
prediction = 'prediction.csv'
ranges = '.overview.ranges.ccsim.csv' # ccsim plot makes it from runs.csv
high(name) = number(name . '_highest')
low(name) = number(name . '_lowest')
x_of(row) = number('system.terminals')
x_1(offset) = 1 ? x_of(0) + offset : NaN
plot prediction using (x_1(0)):(number('response_mean_ms')) with lines linecolor rgb '#0072b2' linewidth 4.05 dashtype solid title 'PostgreSQL (postgres)', \
    ranges using (x_1(0)):(number('response_mean_ms')):(low('response_mean_ms')):(high('response_mean_ms')) with yerrorbars pointtype -1 linewidth 2 linecolor rgb '#0072b2' notitle, \
    data using (x_1(0)):(number('response_mean_ms')) with points pointtype 7 pointsize 0.63 linewidth 1.8 linecolor rgb '#0072b2' notitle
unset multiplot
# 28e2409680ab9de9: as ccsim wrote it; who edits it keeps it
