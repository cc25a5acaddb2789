#include "sim/experiments/figure/ratio.h"

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/config/figure.h"
#include "sim/experiments/csv/point_index.h"

static void push_ratio(struct text *content, const char *ratio, const char *half_width) {
    csv_push(content, ratio);
    csv_push(content, half_width);
}

void ratio_make_table(const struct cells *compare, const struct cells *summary, struct csv *ratios) {
    if (compare->rows < 2) {
        return;
    }
    const char *baseline = cells_named(compare, 1, "compared_to");
    const char *interval = FIGURE_RATIO_COLUMN "_ci95";
    struct point_index index = point_index_new(compare, cells_keys(summary));

    /* The summary's own columns stay, because the caption reads them. */
    struct text content = {0};
    csv_push_cells(&content, summary, 0, summary->width);
    push_ratio(&content, FIGURE_RATIO_COLUMN, interval);
    for (size_t row = 1; row < summary->rows; row++) {
        csv_push_cells(&content, summary, row, summary->width);
        struct cells point = point_index_rows(&index, (struct cells_row){summary, row});
        if (point.rows > 1) {
            push_ratio(&content, cells_named(&point, 1, FIGURE_RATIO_COLUMN), cells_named(&point, 1, interval));
        } else if (strcmp(cells_named(summary, row, "algorithm"), baseline) == 0) {
            push_ratio(&content, "1", "0");
        } else {
            push_ratio(&content, "", "");
        }
        mem_free(point.cells);
    }

    csv_take(ratios, &content, summary->rows);
    point_index_free(&index);
}
