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
set label 'Stored: transfers in SQL' at screen 0.035, 0.946 left font bold . ',31' textcolor rgb '#1b1f27'
set label 'Simulated: unlimited CPUs, 0.2 ms round trip (fixed), 1 ms log flush. Changed: defaults=none' at screen 0.035, 0.898 left font ',20' textcolor rgb '#565d69'
set label 'With so many lock waits, a real InnoDB may commit half as much, or less. Error bars: 95% confidence intervals.' at screen 0.035, 0.032 left font ',17' textcolor rgb '#565d69'
set border 1 linewidth 1.4 linecolor rgb '#565d69'
set tics nomirror textcolor rgb '#565d69'
unset key
set errorbars 0.6
set pointintervalbox 0.001
set grid layerdefault ytics linetype 1 linewidth 1.3 linecolor rgb '#e4e2dc'
set yrange [0:1826.89265]
set ytics scale 0 offset 0.2, 0 font ',19.8' ('0' 0, '500' 500, '1000' 1000, '1500' 1500)
set label 'throughput (commits/s)' at screen 0.035, 0.847 left font ',20' textcolor rgb '#565d69'
set label 'clients' at screen 0.7128, 0.0759 right font ',19.8' textcolor rgb '#565d69'
set xrange [1.85:8.15]
set xtics scale 0 norotate offset 0, 0.1 font ',19.8' ('2' 2, '8' 8)
set arrow from screen 0.7221, 0.4556 to screen 0.7565, 0.4556 front nohead linecolor rgb '#0072b2' linewidth 4.73 dashtype solid
set label '' at screen 0.7393, 0.4556 front point pointtype 7 pointsize 0.86 linewidth 1.8 linecolor rgb '#0072b2'
set label 'Locking (2pl)' at screen 0.7616, 0.4556 font bold . ',19.8' textcolor rgb '#0072b2'
set arrow from screen 0.7221, 0.7269 to screen 0.7565, 0.7269 front nohead linecolor rgb '#0072b2' linewidth 4.74 dashtype (10, 4)
set label '' at screen 0.7393, 0.7269 front point pointtype 5 pointsize 0.80 linewidth 1.8 linecolor rgb '#0072b2'
set label 'PostgreSQL (postgres-rc)' at screen 0.7616, 0.7269 font bold . ',19.8' textcolor rgb '#0072b2'
set arrow from screen 0.7221, 0.7579 to screen 0.7565, 0.7579 front nohead linecolor rgb '#ee9a00' linewidth 4.73 dashtype solid
set label '' at screen 0.7393, 0.7579 front point pointtype 9 pointsize 1.00 linewidth 1.8 linecolor rgb '#ee9a00'
set label 'InnoDB (innodb-rr)' at screen 0.7616, 0.7579 font bold . ',19.8' textcolor rgb '#9c5c00'
set lmargin at screen 0.0831
set rmargin at screen 0.7128
set bmargin at screen 0.1446
set tmargin at screen 0.8119
number(name) = strlen(strcol(name)) > 0 ? column(name) : NaN
amount(name) = strlen(strcol(name)) > 0 ? column(name) : 0
half(name) = amount(name . '_ci95')
high(name) = number(name) + half(name)
low(name) = number(name) - half(name)
x_of(row) = number('system.terminals')
x_1(offset) = strcol('algorithm') eq '2pl' ? x_of(0) + offset : NaN
x_2(offset) = strcol('algorithm') eq 'postgres-rc' ? x_of(0) + offset : NaN
x_3(offset) = strcol('algorithm') eq 'innodb-rr' ? x_of(0) + offset : NaN
plot data using (x_1(0)):(number('throughput_tps')) with lines linecolor rgb '#0072b2' linewidth 4.73 dashtype solid title 'Locking (2pl)', \
    data using (x_2(0)):(number('throughput_tps')) with lines linecolor rgb '#0072b2' linewidth 4.74 dashtype (10, 4) title 'PostgreSQL (postgres-rc)', \
    data using (x_3(0)):(number('throughput_tps')) with lines linecolor rgb '#ee9a00' linewidth 4.73 dashtype solid title 'InnoDB (innodb-rr)', \
    data using (x_1(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#0072b2' notitle, \
    data using (x_1(0)):(number('throughput_tps')) with points pointtype 7 pointsize 0.86 linewidth 1.8 linecolor rgb '#0072b2' notitle, \
    data using (x_2(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#0072b2' notitle, \
    data using (x_2(0)):(number('throughput_tps')) with points pointtype 5 pointsize 0.80 linewidth 1.8 linecolor rgb '#0072b2' notitle, \
    data using (x_3(0)):(number('throughput_tps')):(low('throughput_tps')):(high('throughput_tps')) with yerrorbars pointtype -1 linewidth 1 linecolor rgb '#ee9a00' notitle, \
    data using (x_3(0)):(number('throughput_tps')) with points pointtype 9 pointsize 1.00 linewidth 1.8 linecolor rgb '#ee9a00' notitle
# e10dbba7fd93112c: as ccsim wrote it; who edits it keeps it
