# Draws types.svg from summary.csv; edit it and run: gnuplot -d ./types.gp
set encoding utf8
if (!exists('picture')) picture = 'types.svg'
if (!exists('data')) data = '.types.ccsim.csv'
if (strstrt(picture, '.svg') > 0) set terminal svg size 1280,800 dynamic font 'Helvetica,22' noenhanced dashlength 0.7 background rgb 'white'
if (strstrt(picture, '.png') > 0) set terminal pngcairo size 1280,800 font 'Sans,22' noenhanced fontscale 0.75 linewidth 1 dashlength 1.3 pointscale 2.44444 background rgb 'white'
if (strstrt(picture, '.pdf') > 0) set terminal pdfcairo size 12.801in,8.001in font 'Sans,22' noenhanced fontscale 0.54 linewidth 1.44 dashlength 1.3 pointscale 1.76
bold = strstrt(picture, '.svg') > 0 ? 'Helvetica Bold' : 'Sans Bold'
set output picture
set datafile separator comma
set datafile missing NaN
set key autotitle columnheader
set label 'Stored: transfers in SQL: each transaction type' at screen 0.035, 0.946 left font bold . ',31' textcolor rgb '#1b1f27'
set label 'Simulated: unlimited CPUs, 0.2 ms round trip (fixed), 1 ms log flush. Changed: defaults=none' at screen 0.035, 0.901 left font ',17' textcolor rgb '#565d69'
set label 'With so many lock waits, a real InnoDB may commit half as much, or less. Error bars: 95% confidence intervals.' at screen 0.035, 0.032 left font ',17' textcolor rgb '#565d69'
set border 1 linewidth 1.4 linecolor rgb '#565d69'
set tics nomirror textcolor rgb '#565d69'
unset key
set errorbars 0.6
set pointintervalbox 0.001
set grid layerdefault ytics linetype 1 linewidth 1.3 linecolor rgb '#e4e2dc'
set multiplot
set arrow from screen 0.0350, 0.8583 to screen 0.0646, 0.8583 front nohead linecolor rgb '#0072b2' linewidth 3.18 dashtype solid
set label '' at screen 0.0498, 0.8583 front point pointtype 7 pointsize 0.58 linewidth 1.8 linecolor rgb '#0072b2'
set label '2pl, type transfer' at screen 0.0697, 0.8583 front font bold . ',16.2' textcolor rgb '#0072b2'
set arrow from screen 0.2062, 0.8583 to screen 0.2358, 0.8583 front nohead linecolor rgb '#0072b2' linewidth 3.19 dashtype (10, 4)
set label '' at screen 0.2210, 0.8583 front point pointtype 5 pointsize 0.54 linewidth 1.8 linecolor rgb '#0072b2'
set label '2pl, type audit' at screen 0.2409, 0.8583 front font bold . ',16.2' textcolor rgb '#0072b2'
set arrow from screen 0.3562, 0.8583 to screen 0.3858, 0.8583 front nohead linecolor rgb '#1b1f27' linewidth 3.18 dashtype solid
set label '' at screen 0.3710, 0.8583 front point pointtype 9 pointsize 0.67 linewidth 1.8 linecolor rgb '#1b1f27'
set label 'postgres-rc, type transfer' at screen 0.3908, 0.8583 front font bold . ',16.2' textcolor rgb '#1b1f27'
set arrow from screen 0.5891, 0.8583 to screen 0.6187, 0.8583 front nohead linecolor rgb '#1b1f27' linewidth 3.19 dashtype (10, 4)
set label '' at screen 0.6039, 0.8583 front point pointtype 13 pointsize 0.58 linewidth 1.8 linecolor rgb '#1b1f27'
set label 'postgres-rc, type audit' at screen 0.6238, 0.8583 front font bold . ',16.2' textcolor rgb '#1b1f27'
set arrow from screen 0.0350, 0.8319 to screen 0.0646, 0.8319 front nohead linecolor rgb '#ee9a00' linewidth 3.18 dashtype solid
set label '' at screen 0.0498, 0.8319 front point pointtype 11 pointsize 0.67 linewidth 1.8 linecolor rgb '#ee9a00'
set label 'innodb-rr, type transfer' at screen 0.0697, 0.8319 front font bold . ',16.2' textcolor rgb '#9c5c00'
set arrow from screen 0.2492, 0.8319 to screen 0.2788, 0.8319 front nohead linecolor rgb '#ee9a00' linewidth 3.19 dashtype (10, 4)
set label '' at screen 0.2640, 0.8319 front point pointtype 4 pointsize 0.67 linewidth 1.8 linecolor rgb '#ee9a00'
set label 'innodb-rr, type audit' at screen 0.2839, 0.8319 front font bold . ',16.2' textcolor rgb '#9c5c00'
set label 'Throughput' at screen 0.0350, 0.7854 front font bold . ',20.7' textcolor rgb '#1b1f27'
set label 'commits per second' at screen 0.0350, 0.7542 front font ',16.2' textcolor rgb '#565d69'
set yrange [0:1515]
set ytics scale 0 offset 0.2, 0 font ',16.2' ('0' 0, '500' 500, '1000' 1000, '1500' 1500)
set label 'clients' at screen 0.2833, 0.0724 front font ',16.2' center textcolor rgb '#565d69'
set xrange [1.85:8.15]
set xtics scale 0 norotate offset 0, 0.33 font ',15.0' ('2' 2, '8' 8)
set lmargin at screen 0.0744
set rmargin at screen 0.4922
set bmargin at screen 0.1288
set tmargin at screen 0.7202
number(name) = strlen(strcol(name)) > 0 ? column(name) : NaN
amount(name) = strlen(strcol(name)) > 0 ? column(name) : 0
half(name) = amount(name . '_ci95')
high(name) = number(name) + half(name)
low(name) = number(name) - half(name)
x_of(row) = number('system.terminals')
x_1(offset) = strcol('algorithm') eq '2pl' && strcol('type') eq 'transfer' ? x_of(0) + offset : NaN
x_2(offset) = strcol('algorithm') eq '2pl' && strcol('type') eq 'audit' ? x_of(0) + offset : NaN
x_3(offset) = strcol('algorithm') eq 'postgres-rc' && strcol('type') eq 'transfer' ? x_of(0) + offset : NaN
x_4(offset) = strcol('algorithm') eq 'postgres-rc' && strcol('type') eq 'audit' ? x_of(0) + offset : NaN
x_5(offset) = strcol('algorithm') eq 'innodb-rr' && strcol('type') eq 'transfer' ? x_of(0) + offset : NaN
x_6(offset) = strcol('algorithm') eq 'innodb-rr' && strcol('type') eq 'audit' ? x_of(0) + offset : NaN
plot data using (x_1(0)):(number('throughput_tps')) with lines linecolor rgb '#0072b2' linewidth 3.18 dashtype solid title '2pl, type transfer', \
    data using (x_2(0)):(number('throughput_tps')) with lines linecolor rgb '#0072b2' linewidth 3.19 dashtype (10, 4) title '2pl, type audit', \
    data using (x_3(0)):(number('throughput_tps')) with lines linecolor rgb '#1b1f27' linewidth 3.18 dashtype solid title 'postgres-rc, type transfer', \
    data using (x_4(0)):(number('throughput_tps')) with lines linecolor rgb '#1b1f27' linewidth 3.19 dashtype (10, 4) title 'postgres-rc, type audit', \
    data using (x_5(0)):(number('throughput_tps')) with lines linecolor rgb '#ee9a00' linewidth 3.18 dashtype solid title 'innodb-rr, type transfer', \
    data using (x_6(0)):(number('throughput_tps')) with lines linecolor rgb '#ee9a00' linewidth 3.19 dashtype (10, 4) title 'innodb-rr, type audit', \
    data using (x_1(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#0072b2' notitle, \
    data using (x_1(0)):(number('throughput_tps')) with points pointtype 7 pointsize 0.58 linewidth 1.8 linecolor rgb '#0072b2' notitle, \
    data using (x_2(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#0072b2' notitle, \
    data using (x_2(0)):(number('throughput_tps')) with points pointtype 5 pointsize 0.54 linewidth 1.8 linecolor rgb '#0072b2' notitle, \
    data using (x_3(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#1b1f27' notitle, \
    data using (x_3(0)):(number('throughput_tps')) with points pointtype 9 pointsize 0.67 linewidth 1.8 linecolor rgb '#1b1f27' notitle, \
    data using (x_4(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#1b1f27' notitle, \
    data using (x_4(0)):(number('throughput_tps')) with points pointtype 13 pointsize 0.58 linewidth 1.8 linecolor rgb '#1b1f27' notitle, \
    data using (x_5(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#ee9a00' notitle, \
    data using (x_5(0)):(number('throughput_tps')) with points pointtype 11 pointsize 0.67 linewidth 1.8 linecolor rgb '#ee9a00' notitle, \
    data using (x_6(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#ee9a00' notitle, \
    data using (x_6(0)):(number('throughput_tps')) with points pointtype 4 pointsize 0.67 linewidth 1.8 linecolor rgb '#ee9a00' notitle
unset label
unset arrow
unset object
unset logscale
set label 'Response time' at screen 0.5078, 0.7854 front font bold . ',20.7' textcolor rgb '#1b1f27'
set label 'ms, 99th percentile' at screen 0.5078, 0.7542 front font ',16.2' textcolor rgb '#565d69'
set yrange [0:40.4]
set ytics scale 0 offset 0.2, 0 font ',16.2' ('0' 0, '10' 10, '20' 20, '30' 30, '40' 40)
set label 'clients' at screen 0.7561, 0.0724 front font ',16.2' center textcolor rgb '#565d69'
set xrange [1.85:8.15]
set xtics scale 0 norotate offset 0, 0.33 font ',15.0' ('2' 2, '8' 8)
set lmargin at screen 0.5472
set rmargin at screen 0.9650
set bmargin at screen 0.1288
set tmargin at screen 0.7202
number(name) = strlen(strcol(name)) > 0 ? column(name) : NaN
amount(name) = strlen(strcol(name)) > 0 ? column(name) : 0
half(name) = amount(name . '_ci95')
high(name) = number(name) + half(name)
low(name) = number(name) - half(name)
x_of(row) = number('system.terminals')
x_1(offset) = strcol('algorithm') eq '2pl' && strcol('type') eq 'transfer' ? x_of(0) + offset : NaN
x_2(offset) = strcol('algorithm') eq '2pl' && strcol('type') eq 'audit' ? x_of(0) + offset : NaN
x_3(offset) = strcol('algorithm') eq 'postgres-rc' && strcol('type') eq 'transfer' ? x_of(0) + offset : NaN
x_4(offset) = strcol('algorithm') eq 'postgres-rc' && strcol('type') eq 'audit' ? x_of(0) + offset : NaN
x_5(offset) = strcol('algorithm') eq 'innodb-rr' && strcol('type') eq 'transfer' ? x_of(0) + offset : NaN
x_6(offset) = strcol('algorithm') eq 'innodb-rr' && strcol('type') eq 'audit' ? x_of(0) + offset : NaN
plot data using (x_1(0)):(number('response_p99_ms')) with lines linecolor rgb '#0072b2' linewidth 3.18 dashtype solid title '2pl, type transfer', \
    data using (x_2(0)):(number('response_p99_ms')) with lines linecolor rgb '#0072b2' linewidth 3.19 dashtype (10, 4) title '2pl, type audit', \
    data using (x_3(0)):(number('response_p99_ms')) with lines linecolor rgb '#1b1f27' linewidth 3.18 dashtype solid title 'postgres-rc, type transfer', \
    data using (x_4(0)):(number('response_p99_ms')) with lines linecolor rgb '#1b1f27' linewidth 3.19 dashtype (10, 4) title 'postgres-rc, type audit', \
    data using (x_5(0)):(number('response_p99_ms')) with lines linecolor rgb '#ee9a00' linewidth 3.18 dashtype solid title 'innodb-rr, type transfer', \
    data using (x_6(0)):(number('response_p99_ms')) with lines linecolor rgb '#ee9a00' linewidth 3.19 dashtype (10, 4) title 'innodb-rr, type audit', \
    data using (x_1(0)):(number('response_p99_ms')):(low('response_p99_ms')):(high('response_p99_ms')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#0072b2' notitle, \
    data using (x_1(0)):(number('response_p99_ms')) with points pointtype 7 pointsize 0.58 linewidth 1.8 linecolor rgb '#0072b2' notitle, \
    data using (x_2(0)):(number('response_p99_ms')):(low('response_p99_ms')):(high('response_p99_ms')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#0072b2' notitle, \
    data using (x_2(0)):(number('response_p99_ms')) with points pointtype 5 pointsize 0.54 linewidth 1.8 linecolor rgb '#0072b2' notitle, \
    data using (x_3(0)):(number('response_p99_ms')):(low('response_p99_ms')):(high('response_p99_ms')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#1b1f27' notitle, \
    data using (x_3(0)):(number('response_p99_ms')) with points pointtype 9 pointsize 0.67 linewidth 1.8 linecolor rgb '#1b1f27' notitle, \
    data using (x_4(0)):(number('response_p99_ms')):(low('response_p99_ms')):(high('response_p99_ms')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#1b1f27' notitle, \
    data using (x_4(0)):(number('response_p99_ms')) with points pointtype 13 pointsize 0.58 linewidth 1.8 linecolor rgb '#1b1f27' notitle, \
    data using (x_5(0)):(number('response_p99_ms')):(low('response_p99_ms')):(high('response_p99_ms')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#ee9a00' notitle, \
    data using (x_5(0)):(number('response_p99_ms')) with points pointtype 11 pointsize 0.67 linewidth 1.8 linecolor rgb '#ee9a00' notitle, \
    data using (x_6(0)):(number('response_p99_ms')):(low('response_p99_ms')):(high('response_p99_ms')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#ee9a00' notitle, \
    data using (x_6(0)):(number('response_p99_ms')) with points pointtype 4 pointsize 0.67 linewidth 1.8 linecolor rgb '#ee9a00' notitle
unset multiplot
# 63f1bdbe0006b351: as ccsim wrote it; who edits it keeps it
