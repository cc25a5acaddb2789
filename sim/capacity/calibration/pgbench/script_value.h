/* script_value.h - what is known about an expression of a script before it runs. */
#ifndef CCSIM_CAPACITY_CALIBRATION_PGBENCH_SCRIPT_VALUE_H
#define CCSIM_CAPACITY_CALIBRATION_PGBENCH_SCRIPT_VALUE_H

#include "sim/sql/read/sql_script.h"

/* What is known about the value of an expression. A zeroed struct means that nothing is known. */
struct script_value {
    enum sql_kind kind;
    bool is_bounded;
    double low, high, mean; /* `mean` may be NaN */
    bool scales;            /* `high` is a multiple of :scale */
    const char *literal;    /* a constant, as SQL spells it */
    const char *prefix;     /* a literal: the value is this text, followed by the bounded number */
    const char *variable;   /* the variable's name, if the expression is just one variable */
};

struct script_value script_value_between(double low, double high);
/* `variables` has an entry for each variable of the script. The texts of the result are in the script's arena. */
struct script_value script_value_of(struct sql_script *script, const struct script_value *variables,
                                    const struct sql_expr *expr);
/* Widens the bounds of `all` so that they include those of `more`. */
void script_value_include(struct script_value *all, const struct script_value *more);

#endif
