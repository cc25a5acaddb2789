#include "sim/experiments/report/report_holders.h"

#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/terminal.h"
#include "sim/experiments/csv/rows.h"

enum { SAMPLES_MIN = 20, PARTS_MAX = 3, EXCERPT_BYTES = 24 };
static const double PART_SHOWN_FROM = 0.1; /* the largest part is shown at any share */

double report_holders_named_share(const struct blames *blames) {
    double samples = 0;
    double share = 0;
    const struct blame_entry *first = blames_next_of(blames, NULL, BLAME_HOLDER);
    for (const struct blame_entry *holder = first; holder != NULL;
         holder = blames_next_of(blames, holder, BLAME_HOLDER)) {
        samples += holder->count;
        if (holder->words[BLAME_PLACE] != NULL) {
            share += blames_share(blames, holder);
        }
    }
    return samples >= (double)SAMPLES_MIN ? share : 0;
}

static bool same_text(const char *a, const char *b) { return a != NULL && b != NULL && strcmp(a, b) == 0; }

bool report_holders_same_statement(const struct blame_entry *a, const struct blame_entry *b) {
    return a != NULL && b != NULL && same_text(a->words[BLAME_PLACE], b->words[BLAME_PLACE]) &&
           same_text(a->words[BLAME_TEXT], b->words[BLAME_TEXT]);
}

/* ---- What the holder does ---- */

/* Adds "log flush" or "line 9 (\sleep 3 ms)". A transaction type lies in one file, so the line is enough. */
static void add_activity(const struct blame_entry *part, bool quotes, struct text *out) {
    const char *place = part->words[BLAME_OTHER_PLACE];
    const char *colon = place != NULL ? strrchr(place, ':') : NULL;
    if (colon == NULL) {
        text_add(out, "%s", part->words[BLAME_CAUSE] != NULL ? part->words[BLAME_CAUSE] : "other work");
        return;
    }

    const char *sql = part->words[BLAME_OTHER_TEXT];
    text_add(out, "line %s", colon + 1);
    if (same_text(place, part->words[BLAME_PLACE]) && same_text(sql, part->words[BLAME_TEXT])) {
        text_add(out, " itself");
    } else if (quotes && sql != NULL) {
        text_add(out, " (");
        encoding_add_short(sql, EXCERPT_BYTES, out);
        text_add(out, ")");
    }
}

/* Returns false, and adds nothing, if the line would become too wide. */
static bool add_part(const struct blame_entry *part, double share, bool quotes, size_t width, struct text *line) {
    SCOPED_TEXT(words);
    text_add(&words, "%s %.0f%% ", line->length == 0 ? "held during:" : ",", 100 * share);
    add_activity(part, quotes, &words);
    if (terminal_text_width(text_string(line)) + terminal_text_width(words.bytes) > width) {
        return false;
    }
    text_add(line, "%s", words.bytes);
    return true;
}

void report_holders_add_holding(const struct blames *blames, const struct blame_entry *holder, size_t width,
                                struct text *out) {
    SCOPED_TEXT(line);
    int shown = 0;
    const struct blame_entry *first = blames_next_of(blames, NULL, BLAME_HOLDING);
    for (const struct blame_entry *part = first; part != NULL; part = blames_next_of(blames, part, BLAME_HOLDING)) {
        if (!report_holders_same_statement(part, holder) || holder->wait_ns == 0) {
            continue;
        }
        double share = part->wait_ns / holder->wait_ns;
        if (shown == PARTS_MAX || (shown > 0 && share < PART_SHOWN_FROM)) {
            break;
        }
        if (!add_part(part, share, /*quotes=*/true, width, &line) &&
            !add_part(part, share, /*quotes=*/false, width, &line)) {
            break;
        }
        shown++;
    }
    text_add(out, "%s", text_string(&line));
}

/* ---- The simulation of a measurement ---- */

/* prediction.csv is a copy of the simulation's summary. So any other run in that folder has other figures. */
static bool has_predicted(const struct cells *simulated, const struct analysis *analysis, size_t point) {
    const struct cells *measured = &analysis->summary.cells;
    const struct cells *prediction = &analysis->prediction.cells;
    if (simulated->rows == 0 || simulated->width != prediction->width ||
        cells_keys(simulated) != cells_keys(measured)) {
        return false;
    }
    size_t row = cells_find_point(simulated, measured, point);
    size_t copy = cells_find_point(prediction, measured, point);
    return row < simulated->rows && copy < prediction->rows &&
           cells_same_point(simulated, row, prediction, copy, simulated->width);
}

/* An edit may move the lines without changing a figure. SQL inside a config has no digest. */
static bool has_same_sql(const struct stored_manifest *a, const struct stored_manifest *b) {
    return (a->sql_digest == NULL && b->sql_digest == NULL) || same_text(a->sql_digest, b->sql_digest);
}

static struct blames read_blames(const struct reload_source *source, const struct analysis *analysis, size_t point) {
    struct blames blames = {0};
    struct csv summary = {0};
    struct csv waits = {0};
    bool has_summary = reload_optional(&summary, source, "summary") == EXIT_CODE_DONE;
    if (has_summary && has_predicted(&summary.cells, analysis, point) &&
        reload_optional(&waits, source, "waits") == EXIT_CODE_DONE) {
        blames = rows_waits_blames(&analysis->summary.cells, point, &waits.cells);
    }
    csv_free(&waits);
    csv_free(&summary);
    return blames;
}

struct blames report_holders_simulated(const struct analysis *analysis, size_t point) {
    struct blames blames = {0};
    if (analysis->prediction.cells.rows == 0) {
        return blames;
    }

    SCOPED_TEXT(parent);
    SCOPED_TEXT(ignored);
    text_add(&parent, "%s/..", analysis->path);
    struct stored_manifest manifest = {0};
    if (stored_manifest_read(parent.bytes, &manifest, &ignored) && has_same_sql(&manifest, &analysis->manifest)) {
        blames = read_blames(&(struct reload_source){.folder = parent.bytes, .manifest = &manifest}, analysis, point);
    }
    stored_manifest_free(&manifest);
    return blames;
}
