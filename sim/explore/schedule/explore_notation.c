#include "sim/explore/schedule/explore_notation.h"

#include <inttypes.h>

/* By default, the rows x, y and z have the ids 1, 2 and 3. */
static bool has_default_ids(const struct schedule *schedule) {
    for (size_t i = 0; i < schedule->row_count; i++) {
        const struct schedule_row *row = &schedule->rows[i];
        bool is_xyz = row->name[0] >= 'x' && row->name[0] <= 'z' && row->name[1] == '\0';
        if (!is_xyz || row->id != row->name[0] - 'x' + 1) {
            return false;
        }
    }
    return true;
}

static void add_rows(const struct schedule *schedule, struct text *out) {
    text_add(out, "init");
    for (size_t i = 0; i < schedule->row_count; i++) {
        const struct schedule_row *row = &schedule->rows[i];
        if (row->present) {
            text_add(out, " %s=%" PRId64, row->name, row->value);
        }
    }
    text_add(out, "\n");

    if (!has_default_ids(schedule)) {
        text_add(out, "id");
        for (size_t i = 0; i < schedule->row_count; i++) {
            text_add(out, " %s=%" PRId64, schedule->rows[i].name, schedule->rows[i].id);
        }
        text_add(out, "\n");
    }
}

static void add_predicate(const struct schedule_predicate *predicate, struct text *out) {
    text_add(out, "pred %s: ", predicate->name);
    schedule_add_tests(predicate, out);
    text_add(out, "\n");
}

static void add_table(const struct schedule *schedule, size_t table, struct text *out) {
    text_add(out, "table %s:", schedule->tables[table]);
    for (size_t i = 0; i < schedule->row_count; i++) {
        if (schedule->rows[i].table == table) {
            text_add(out, " %s", schedule->rows[i].name);
        }
    }
    for (size_t i = 0; i < schedule->predicate_count; i++) {
        if (schedule->predicates[i].table == table) {
            text_add(out, " %s", schedule->predicates[i].name);
        }
    }
    text_add(out, "\n");
}

static void add_site(const struct schedule *schedule, size_t site, struct text *out) {
    text_add(out, "site %s:", schedule->sites[site]);
    for (size_t i = 0; i < schedule->row_count; i++) {
        if (schedule->rows[i].site == site) {
            text_add(out, " %s", schedule->rows[i].name);
        }
    }
    text_add(out, "\n");
}

void explore_notation_add(const struct play *play, struct text *out) {
    const struct schedule *schedule = play->schedule;
    add_rows(schedule, out);
    for (size_t i = 0; i < schedule->predicate_count; i++) {
        add_predicate(&schedule->predicates[i], out);
    }
    /* Table 0 and site 0 are the defaults, which need no line. */
    for (size_t table = 1; table < schedule->table_count; table++) {
        add_table(schedule, table, out);
    }
    for (size_t site = 1; site < schedule->site_count; site++) {
        add_site(schedule, site, out);
    }
    if (schedule->has_value_index) {
        text_add(out, "index v\n");
    }

    for (size_t i = 0; i < schedule->step_count; i++) {
        bool writes_computed_value = schedule->steps[i].value.formula != FORMULA_UNKNOWN && play->steps[i].has_operand;
        if (writes_computed_value) {
            play_add_chosen_write(play, (uint32_t)i, out);
        } else {
            text_add_bytes(out, schedule->steps[i].text, schedule->steps[i].length);
        }
        text_add(out, i + 1 < schedule->step_count ? " " : "\n");
    }
}
