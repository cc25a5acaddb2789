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
set label 'postgres-rc and innodb-rr lead at every point' at screen 0.035, 0.924 left font bold . ',39' textcolor rgb '#1b1f27'
set label 'Stored: transfers in SQL, simulated: unlimited CPUs, 0.2 ms round trip (fixed), 1 ms log flush.' . "\n" . 'Changed: defaults=none' at screen 0.035, 0.862 left font ',21' textcolor rgb '#565d69'
set label 'Limit with 8 clients: lock waits under 2pl, innodb-rr.' at screen 0.035, 0.045 left font ',21' textcolor rgb '#565d69'
set label 'With so many lock waits, a real InnoDB may commit half as much, or less. No transaction aborts. Error bars: 95% confidence intervals.' at screen 0.035, 0.085 left font ',17' textcolor rgb '#565d69'
set border 1 linewidth 1.4 linecolor rgb '#565d69'
set tics nomirror textcolor rgb '#565d69'
unset key
set errorbars 0.6
set pointintervalbox 0.001
set grid layerdefault ytics linetype 1 linewidth 1.3 linecolor rgb '#e4e2dc'
set multiplot
set arrow from screen 0.0350, 0.7582 to screen 0.0727, 0.7582 front nohead linecolor rgb '#0072b2' linewidth 4.05 dashtype solid
set label '' at screen 0.0538, 0.7582 front point pointtype 7 pointsize 0.58 linewidth 1.8 linecolor rgb '#0072b2'
set label 'Locking (2pl)' at screen 0.0791, 0.7582 front font bold . ',20.7' textcolor rgb '#0072b2'
set arrow from screen 0.2166, 0.7582 to screen 0.2543, 0.7582 front nohead linecolor rgb '#1b1f27' linewidth 4.06 dashtype (10, 4)
set label '' at screen 0.2354, 0.7582 front point pointtype 4 pointsize 0.67 linewidth 1.8 linecolor rgb '#1b1f27'
set label 'PostgreSQL (postgres-rc)' at screen 0.2607, 0.7582 front font bold . ',20.7' textcolor rgb '#1b1f27'
set arrow from screen 0.5127, 0.7582 to screen 0.5504, 0.7582 front nohead linecolor rgb '#ee9a00' linewidth 4.07 dashtype (3, 4)
set label '' at screen 0.5316, 0.7582 front point pointtype 5 pointsize 0.54 linewidth 1.8 linecolor rgb '#ee9a00'
set label 'InnoDB (innodb-rr)' at screen 0.5569, 0.7582 front font bold . ',20.7' textcolor rgb '#9c5c00'
set label 'Throughput' at screen 0.0350, 0.6924 front font bold . ',26.4' textcolor rgb '#1b1f27'
set label 'commits per second' at screen 0.0350, 0.6483 front font ',20.7' textcolor rgb '#565d69'
set yrange [0:2020]
set ytics scale 0 offset 0.2, 0 font ',20.7' ('0' 0, '500' 500, '1000' 1000, '1500' 1500, '2000' 2000)
set label 'clients' at screen 0.2876, 0.1365 front font ',20.7' center textcolor rgb '#565d69'
set xrange [1.85:8.15]
set xtics scale 0 norotate offset 0, 0.33 font ',19.1' ('2' 2, '8' 8)
set lmargin at screen 0.0852
set rmargin at screen 0.4901
set bmargin at screen 0.2162
set tmargin at screen 0.6002
number(name) = strlen(strcol(name)) > 0 ? column(name) : NaN
amount(name) = strlen(strcol(name)) > 0 ? column(name) : 0
half(name) = amount(name . '_ci95')
high(name) = number(name) + half(name)
low(name) = number(name) - half(name)
x_of(row) = number('system.terminals')
x_1(offset) = strcol('algorithm') eq '2pl' ? x_of(0) + offset : NaN
x_2(offset) = strcol('algorithm') eq 'postgres-rc' ? x_of(0) + offset : NaN
x_3(offset) = strcol('algorithm') eq 'innodb-rr' ? x_of(0) + offset : NaN
plot data using (x_1(0)):(number('throughput_tps')) with lines linecolor rgb '#0072b2' linewidth 4.05 dashtype solid title 'Locking (2pl)', \
    data using (x_2(0)):(number('throughput_tps')) with lines linecolor rgb '#1b1f27' linewidth 4.06 dashtype (10, 4) title 'PostgreSQL (postgres-rc)', \
    data using (x_3(0)):(number('throughput_tps')) with lines linecolor rgb '#ee9a00' linewidth 4.07 dashtype (3, 4) title 'InnoDB (innodb-rr)', \
    data using (x_1(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#0072b2' notitle, \
    data using (x_1(0)):(number('throughput_tps')) with points pointtype 7 pointsize 0.58 linewidth 1.8 linecolor rgb '#0072b2' notitle, \
    data using (x_2(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#1b1f27' notitle, \
    data using (x_2(0)):(number('throughput_tps')) with points pointtype 4 pointsize 0.67 linewidth 1.8 linecolor rgb '#1b1f27' notitle, \
    data using (x_3(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#ee9a00' notitle, \
    data using (x_3(0)):(number('throughput_tps')) with points pointtype 5 pointsize 0.54 linewidth 1.8 linecolor rgb '#ee9a00' notitle
unset label
unset arrow
unset object
unset logscale
set label 'Blocked' at screen 0.5099, 0.6924 front font bold . ',26.4' textcolor rgb '#1b1f27'
set label 'ms per commit' at screen 0.5099, 0.6483 front font ',20.7' textcolor rgb '#565d69'
set yrange [0:8.08]
set ytics scale 0 offset 0.2, 0 font ',20.7' ('0' 0, '2' 2, '4' 4, '6' 6, '8' 8)
set label 'clients' at screen 0.6339, 0.1365 front font ',20.7' center textcolor rgb '#565d69'
set xrange [1.85:8.15]
set xtics scale 0 norotate offset 0, 0.33 font ',19.1' ('2' 2, '8' 8)
set lmargin at screen 0.5403
set rmargin at screen 0.7276
set bmargin at screen 0.2162
set tmargin at screen 0.6002
number(name) = strlen(strcol(name)) > 0 ? column(name) : NaN
amount(name) = strlen(strcol(name)) > 0 ? column(name) : 0
half(name) = amount(name . '_ci95')
high(name) = number(name) + half(name)
low(name) = number(name) - half(name)
x_of(row) = number('system.terminals')
x_1(offset) = strcol('algorithm') eq '2pl' ? x_of(0) + offset : NaN
x_2(offset) = strcol('algorithm') eq 'postgres-rc' ? x_of(0) + offset : NaN
x_3(offset) = strcol('algorithm') eq 'innodb-rr' ? x_of(0) + offset : NaN
plot data using (x_1(0)):(number('wait_per_commit_ms')) with lines linecolor rgb '#0072b2' linewidth 4.05 dashtype solid title 'Locking (2pl)', \
    data using (x_2(0)):(number('wait_per_commit_ms')) with lines linecolor rgb '#1b1f27' linewidth 4.06 dashtype (10, 4) title 'PostgreSQL (postgres-rc)', \
    data using (x_3(0)):(number('wait_per_commit_ms')) with lines linecolor rgb '#ee9a00' linewidth 4.07 dashtype (3, 4) title 'InnoDB (innodb-rr)', \
    data using (x_1(0)):(number('wait_per_commit_ms')):(low('wait_per_commit_ms')):(high('wait_per_commit_ms')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#0072b2' notitle, \
    data using (x_1(0)):(number('wait_per_commit_ms')) with points pointtype 7 pointsize 0.58 linewidth 1.8 linecolor rgb '#0072b2' notitle, \
    data using (x_2(0)):(number('wait_per_commit_ms')):(low('wait_per_commit_ms')):(high('wait_per_commit_ms')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#1b1f27' notitle, \
    data using (x_2(0)):(number('wait_per_commit_ms')) with points pointtype 4 pointsize 0.67 linewidth 1.8 linecolor rgb '#1b1f27' notitle, \
    data using (x_3(0)):(number('wait_per_commit_ms')):(low('wait_per_commit_ms')):(high('wait_per_commit_ms')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#ee9a00' notitle, \
    data using (x_3(0)):(number('wait_per_commit_ms')) with points pointtype 5 pointsize 0.54 linewidth 1.8 linecolor rgb '#ee9a00' notitle
unset label
unset arrow
unset object
unset logscale
set label 'Response time' at screen 0.7473, 0.6924 front font bold . ',26.4' textcolor rgb '#1b1f27'
set label 'mean ms, with retries' at screen 0.7473, 0.6483 front font ',20.7' textcolor rgb '#565d69'
set yrange [0:12.12]
set ytics scale 0 offset 0.2, 0 font ',20.7' ('0' 0, '2' 2, '4' 4, '6' 6, '8' 8, '10' 10, '12' 12)
set label 'clients' at screen 0.8714, 0.1365 front font ',20.7' center textcolor rgb '#565d69'
set xrange [1.85:8.15]
set xtics scale 0 norotate offset 0, 0.33 font ',19.1' ('2' 2, '8' 8)
set lmargin at screen 0.7778
set rmargin at screen 0.9650
set bmargin at screen 0.2162
set tmargin at screen 0.6002
number(name) = strlen(strcol(name)) > 0 ? column(name) : NaN
amount(name) = strlen(strcol(name)) > 0 ? column(name) : 0
half(name) = amount(name . '_ci95')
high(name) = number(name) + half(name)
low(name) = number(name) - half(name)
x_of(row) = number('system.terminals')
x_1(offset) = strcol('algorithm') eq '2pl' ? x_of(0) + offset : NaN
x_2(offset) = strcol('algorithm') eq 'postgres-rc' ? x_of(0) + offset : NaN
x_3(offset) = strcol('algorithm') eq 'innodb-rr' ? x_of(0) + offset : NaN
plot data using (x_1(0)):(number('response_mean_ms')) with lines linecolor rgb '#0072b2' linewidth 4.05 dashtype solid title 'Locking (2pl)', \
    data using (x_2(0)):(number('response_mean_ms')) with lines linecolor rgb '#1b1f27' linewidth 4.06 dashtype (10, 4) title 'PostgreSQL (postgres-rc)', \
    data using (x_3(0)):(number('response_mean_ms')) with lines linecolor rgb '#ee9a00' linewidth 4.07 dashtype (3, 4) title 'InnoDB (innodb-rr)', \
    data using (x_1(0)):(number('response_mean_ms')):(low('response_mean_ms')):(high('response_mean_ms')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#0072b2' notitle, \
    data using (x_1(0)):(number('response_mean_ms')) with points pointtype 7 pointsize 0.58 linewidth 1.8 linecolor rgb '#0072b2' notitle, \
    data using (x_2(0)):(number('response_mean_ms')):(low('response_mean_ms')):(high('response_mean_ms')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#1b1f27' notitle, \
    data using (x_2(0)):(number('response_mean_ms')) with points pointtype 4 pointsize 0.67 linewidth 1.8 linecolor rgb '#1b1f27' notitle, \
    data using (x_3(0)):(number('response_mean_ms')):(low('response_mean_ms')):(high('response_mean_ms')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#ee9a00' notitle, \
    data using (x_3(0)):(number('response_mean_ms')) with points pointtype 5 pointsize 0.54 linewidth 1.8 linecolor rgb '#ee9a00' notitle
unset multiplot
# 686c368fb7e291d5: as ccsim wrote it; who edits it keeps it
