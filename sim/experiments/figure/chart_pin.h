/* chart_pin.h - marks values of x in the colour of a curve, such as the answers of a plan. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_CHART_PIN_H
#define CCSIM_EXPERIMENTS_FIGURE_CHART_PIN_H

#include "sim/experiments/figure/chart.h"

enum chart_pin_kind { PIN_LINE, PIN_DASHED_LINE, PIN_CROSS };

struct chart_pin {
    enum chart_pin_kind kind; /* a line has its value as a label, and a cross stands at the top of the graph */
    size_t row;               /* any row of the curve */
    double x;
};

void chart_add_pins(const struct chart *chart, struct text *out);

#endif
