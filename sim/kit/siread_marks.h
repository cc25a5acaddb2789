/* siread_marks.h - keeps the marks on rows, pages, ranges and tables. Private to siread*.c. */
#ifndef CCSIM_KIT_SIREAD_MARKS_H
#define CCSIM_KIT_SIREAD_MARKS_H

#include "sim/kit/siread.h"

enum { PAGE_ROWS = 128 }; /* number of keys that a page mark covers */

struct siread_record *siread_tail_of(struct record *record);
struct siread *siread_mark_of(struct siread_table *table, struct serial *serial, struct row *row);
/* Adds the mark to the record's list of writers. This list is separate because a record can have many readers and
 * few writers. */
void siread_note_write(struct siread *mark);
void siread_drop_all_marks(struct siread_table *table, struct serial *serial);
bool siread_is_covered(const struct serial *serial, int of, int64_t first, int64_t last);
/* Counts a new read mark on the key's page. More than max_marks are promoted to one page mark. */
void siread_count_mark(struct siread_table *table, struct serial *serial, const struct table *of, int64_t key);

#endif
