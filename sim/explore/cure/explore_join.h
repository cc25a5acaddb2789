/* explore_join.h - the values that a statement with several tables gives the columns of one of them.
 *
 * `l.member_id = m.id AND m.id = :who` gives member_id the value :who, whether a join or a subquery links the tables. */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_JOIN_H
#define CCSIM_EXPLORE_CURE_EXPLORE_JOIN_H

#include "sim/explore/cure/explore_outline.h"

/* Replaces the tests of an outline from explore_outline_of_read with those of its own table, including the values that
 * reach it through other tables. Returns false if another table chooses the rows by a column whose value is unknown. */
bool explore_join_follow(struct explore_draft *draft, const struct explore_statement *statement,
                         struct explore_outline *outline);

#endif
