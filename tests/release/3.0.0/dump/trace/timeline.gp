# Draws timeline.svg from trace.csv; edit it and run: gnuplot -d ./timeline.gp
set encoding utf8
if (!exists('picture')) picture = 'timeline.svg'
if (!exists('data')) data = '.timeline.ccsim.csv'
if (strstrt(picture, '.svg') > 0) set terminal svg size 1280,800 dynamic font 'Helvetica,22' noenhanced dashlength 0.7 background rgb 'white'
if (strstrt(picture, '.png') > 0) set terminal pngcairo size 1280,800 font 'Sans,22' noenhanced fontscale 0.75 linewidth 1 dashlength 1.3 pointscale 2.44444 background rgb 'white'
if (strstrt(picture, '.pdf') > 0) set terminal pdfcairo size 12.801in,8.001in font 'Sans,22' noenhanced fontscale 0.54 linewidth 1.44 dashlength 1.3 pointscale 1.76
bold = strstrt(picture, '.svg') > 0 ? 'Helvetica Bold' : 'Sans Bold'
set output picture
set datafile separator comma
set datafile missing NaN
set label 'dump: PostgreSQL (postgres)' at screen 0.035, 0.946 left font bold . ',31' textcolor rgb '#1b1f27'
set label 'Simulated: 4 clients, 8 CPUs, 0.2 ms round trip, retries at once' at screen 0.035, 0.898 left font ',20' textcolor rgb '#565d69'
set label 'client' at screen 0.035, 0.847 left font ',20' textcolor rgb '#565d69'
set lmargin at screen 0.066
set rmargin at screen 0.972
set label 'simulated time (ms)' at screen 0.9725, 0.0668 right font ',19.8' textcolor rgb '#565d69'
set xrange [1000.000000:1100.000000]
set xtics 10 font ',20'
set border 1 linewidth 1.4 linecolor rgb '#565d69'
set tics nomirror textcolor rgb '#565d69'
set key Left reverse samplen 1 font ',19'
set multiplot

set tmargin at screen 0.826
set bmargin at screen 0.135
set format x '%.10g'
set yrange [4.6:0.4]
set ytics 1 scale 0 font ',20'
set label 'time of the wait-for graph' at 1007.172908, graph 1 left offset 0, 0.4 font ',19'
set arrow from 1007.172908, graph 0 to 1007.172908, graph 1 nohead dashtype 2 linecolor rgb '#000000'
set style textbox opaque noborder margins 0.3,0.3
is(word) = strcol('what') eq word && column('lane') <= 4
plot -1 notitle, \
    data using (is('useful') ? column('from_ms') : NaN):(column('lane')):(column('from_ms')):(column('to_ms')):(column('lane') - 0.38):(column('lane') + 0.38) with boxxyerror fillstyle solid noborder linecolor rgb '#009e73' notitle, \
    data using (is('wait') ? column('from_ms') : NaN):(column('lane')):(column('from_ms')):(column('to_ms')):(column('lane') - 0.1):(column('lane') + 0.1) with boxxyerror fillstyle solid noborder linecolor rgb '#6236c9' notitle, \
    data using (is('commit') ? column('to_ms') : NaN):(column('lane')) with points pointtype 7 pointsize 0.55 linecolor rgb '#000000' notitle, \
    data using (is('wait') && strlen(strcol('blocker')) > 0 ? column('from_ms') : NaN):(column('lane')):(0):(column('blocker') - column('lane')) with vectors head size screen 0.009,20 filled linecolor rgb '#222222' linewidth 1.3 notitle, \
    NaN with boxes fillstyle solid noborder linecolor rgb '#009e73' title 'useful work' at screen 0.046, 0.024, \
    NaN with lines linewidth 4 linecolor rgb '#6236c9' title 'lock wait' at screen 0.180, 0.024, \
    NaN with points pointtype 7 pointsize 0.55 linecolor rgb '#000000' title 'commit' at screen 0.296, 0.024, \
    '+' using (-1):(-1):(0):(0) with vectors head size screen 0.009,20 filled linecolor rgb '#222222' linewidth 1.3 title 'to the blocker' at screen 0.397, 0.024
unset label
unset arrow
unset multiplot
# 689bea6dd9d805a8: as ccsim wrote it; who edits it keeps it
