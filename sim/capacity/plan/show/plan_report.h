/* plan_report.h - prints the planner's answer: its first lines, a table of the points and their bottlenecks.
 * Except for a rate it adds the sweep, and for clients, pools and CPUs the fitted scalability law. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_REPORT_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_REPORT_H

#include "sim/capacity/plan/answer/plan.h"

/* Adds the tables that follow the first lines. */
void plan_add_details(const struct plan *plan, size_t width, struct text *out);

/* A brief report leaves out the details. */
void plan_add_report(const struct plan *plan, bool is_brief, size_t width, struct text *out);

#endif
