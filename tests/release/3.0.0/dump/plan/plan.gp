# Draws plan.svg from plan_curve.csv; edit it and run: gnuplot -d ./plan.gp
set encoding utf8
if (!exists('picture')) picture = 'plan.svg'
if (!exists('data')) data = 'plan_curve.csv'
if (strstrt(picture, '.svg') > 0) set terminal svg size 1280,720 dynamic font 'Helvetica,28' noenhanced dashlength 0.7 background rgb 'white'
if (strstrt(picture, '.png') > 0) set terminal pngcairo size 1920,1080 font 'Sans,28' noenhanced fontscale 1.125 linewidth 1.5 dashlength 1.3 pointscale 4.66667 background rgb 'white'
if (strstrt(picture, '.pdf') > 0) set terminal pdfcairo size 13.334in,7.501in font 'Sans,28' noenhanced fontscale 0.5625 linewidth 1.5 dashlength 1.3 pointscale 2.33333
bold = strstrt(picture, '.svg') > 0 ? 'Helvetica Bold' : 'Sans Bold'
set output picture
set datafile separator comma
set datafile missing NaN
set arrow from graph 0, first 200 to graph 1, first 200 nohead dashtype 3 linewidth 3
set key autotitle columnheader
set label 'Plan for 98 transactions a second (postgres, p99 < 200 ms)' at screen 0.035, 0.929 left font bold . ',35' textcolor rgb '#1b1f27'
set label 'The limit is the wait for 3 rows of stock (33% of all waits each). Shorten the transactions, or' . "\n" . 'spread them over more rows and plan again.' . "\n" . 'To allow for 50% more load or 50% higher costs, stay below 53.' at screen 0.035, 0.865 left font ',26' textcolor rgb '#565d69'
set label 'dump. Simulated. Assumed: no pool, 8 CPUs, 0.2 ms round trip, 1 ms log flush.' at screen 0.035, 0.045 left font ',21' textcolor rgb '#565d69'
set border 1 linewidth 1.4 linecolor rgb '#565d69'
set tics nomirror textcolor rgb '#565d69'
unset key
set errorbars 0.6
set pointintervalbox 0.001
set grid layerdefault ytics linetype 1 linewidth 1.3 linecolor rgb '#e4e2dc'
set yrange [0:600]
set ytics scale 0 offset 0.2, 0 font ',25.2' ('0' 0, '200' 200, '400' 400, '600' 600)
set label 'response time, 99th percentile (ms)' at screen 0.035, 0.684 left font ',25' textcolor rgb '#565d69'
set label 'arrivals per second' at screen 0.9606, 0.1060 right font ',25.2' textcolor rgb '#565d69'
set xrange [-3.015:123.615]
set xtics scale 0 norotate offset 0, 0.1 font ',25.2' ('0' 0, '20' 20, '40' 40, '60' 60, '80' 80, '100' 100, '120' 120)
set label 'objective' at screen 0.1120, 0.3718 front font ',23.8'
set label 'plan for 98' at screen 0.7771, 0.5887 front font bold . ',23.8' right textcolor rgb '#0072b2'
set arrow from first 98, graph 0 to screen 0.7833, 0.6347 nohead back linecolor rgb '#0072b2' linewidth 2.5 dashtype solid
set object rectangle from first 0, graph 0 to first 98, graph 1 behind fillcolor rgb '#e3f3e3' fillstyle solid noborder
set object rectangle from first 98, graph 0 to first 123.615, graph 1 behind fillcolor rgb '#f8d0cc' fillstyle solid noborder
set label 'too high' at screen 0.8720, 0.3129 center front font bold . ',23.8' textcolor rgb '#a31d12'
set label '50% to spare: 53' at screen 0.4657, 0.5887 front font bold . ',23.8' right textcolor rgb '#0072b2'
set arrow from first 53, graph 0 to screen 0.4719, 0.6347 nohead back linecolor rgb '#0072b2' linewidth 2 dashtype 2
set lmargin at screen 0.0842
set rmargin at screen 0.9606
set bmargin at screen 0.2032
set tmargin at screen 0.6347
number(name) = strlen(strcol(name)) > 0 ? column(name) : NaN
amount(name) = strlen(strcol(name)) > 0 ? column(name) : 0
x_of(row) = number('system.arrival_rate')
x_1(offset) = 1 ? x_of(0) + offset : NaN
plot data using (x_1(0)):(number('response_p99_ms')) with lines linecolor rgb '#0072b2' linewidth 6.02 dashtype solid title 'PostgreSQL (postgres)', \
    data using (x_1(0)):(number('response_p99_ms')) with points pointtype 7 pointsize 0.86 linewidth 1.8 linecolor rgb '#0072b2' notitle
# f087b6d2c0cec92e: as ccsim wrote it; who edits it keeps it
