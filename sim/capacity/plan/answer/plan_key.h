/* plan_key.h - the varied key: its unit, its values in the config, and a point with the key set to a value.
 *
 * The search sees every value as a positive number. A duration counts in ms. A distribution is varied by its mean and
 * keeps its shape. */
#ifndef CCSIM_CAPACITY_PLAN_ANSWER_PLAN_KEY_H
#define CCSIM_CAPACITY_PLAN_ANSWER_PLAN_KEY_H

#include "sim/capacity/plan/answer/plan.h"
#include "sim/experiments/stats/load_change.h"

/* A key that is not a number, with its values at two points. */
struct plan_choice {
    const char *key, *first, *second;
};

/* The values that a config gives the varied key. */
struct plan_key_values {
    const struct option *option;
    double shared; /* 0 if the points differ */
    double highest;
};

bool plan_is_type_key(const char *key); /* rates.TYPE or clients.TYPE */
/* Returns the value of the varied key in `spec`, or 0 if it is unset or a profile of rates. */
double plan_value_of(enum planner_variable vary, const struct run_spec *spec);

enum plan_unit plan_unit_of(const struct option *option);
/* Returns the number that the search uses for a typed value. Returns 0 with a message if the value is invalid. */
double plan_parse_value(const struct option *option, const char *text, struct text *error);
/* For PLANNER_OTHER: reads the key at all points. Returns false with a message if it cannot be varied at one of them. */
bool plan_read_key(const struct plan *plan, const struct experiment *experiment, struct plan_key_values *values,
                   struct text *error);
/* Adds the value as a config would have it. */
void plan_add_setting(const struct plan *plan, size_t point, double value, struct text *out);
/* Builds a point with the varied key at `value`. Returns false if that is invalid. Free the point in both cases. */
bool plan_point(const struct plan *plan, size_t number, double value, struct point *point);
/* Returns how the load changes within each run of the point. The stall that tests a planned rate does not count. */
struct load_change plan_load_change(const struct plan *plan, size_t number);
/* Returns true if two points differ in one choice and in nothing else. */
bool plan_differ_in_choice(const struct plan *plan, size_t first, size_t second, struct plan_choice *choice);
/* Adds the --only arguments that select the point, leaving out the varied key. */
void plan_add_selection(const struct plan *plan, size_t point, struct text *out);

#endif
