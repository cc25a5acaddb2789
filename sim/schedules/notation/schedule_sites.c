/* schedule_sites.c - the sites of a schedule: the header line `site B: y` and the step `b1@B`. Site 0 is named A, and has
 * all other rows and clients. The case of a site's name does not matter. */
#include "sim/schedules/notation/schedule_parser.h"

#include <string.h>

/* Reads a name. An unknown name gives parser->site_count. */
static bool take_name(struct schedule_parser *parser, uint8_t *site) {
    schedule_skip_blanks(parser);
    const char *name = parser->at;
    size_t length = schedule_name_length(parser);
    if (length == 0) {
        return schedule_fail(parser, name, "expected the name of a site, such as B");
    }
    if (length > SCHEDULE_NAME_MAX) {
        return schedule_fail(parser, name, "names have at most %d bytes", SCHEDULE_NAME_MAX);
    }

    parser->at += length;
    *site = 0;
    while (*site < parser->site_count && !schedule_word_is(name, parser->at, parser->site_names[*site])) {
        ++*site;
    }
    return true;
}

/* Reads `B:`, and declares the site if it is new. */
static bool declare(struct schedule_parser *parser, uint8_t *site) {
    const char *name = schedule_after_blanks(parser->at, parser->end);
    if (!take_name(parser, site)) {
        return false;
    }
    if (*site == SCHEDULE_SITES_MAX) {
        return schedule_fail(parser, name, "at most %d sites can be declared besides A", SCHEDULE_SITES_MAX - 1);
    }

    if (*site == parser->site_count) {
        parser->site_names[parser->site_count++] = schedule_keep(parser->book, name, (size_t)(parser->at - name));
    }
    schedule_skip_blanks(parser);
    if (parser->at == parser->end || *parser->at != ':') {
        return schedule_fail(parser, parser->at, "expected `:' after the site's name, as in `site B: y'");
    }
    parser->at = schedule_after_blanks(parser->at + 1, parser->end);
    return true;
}

void schedule_site_line(struct schedule_parser *parser) {
    uint8_t site = 0;
    if (declare(parser, &site)) {
        schedule_read_members(parser, &parser->places, site, "a row");
    }
}

bool schedule_take_site(struct schedule_parser *parser, struct schedule_step *step) {
    const char *sign = schedule_after_blanks(parser->at, parser->end);
    if (sign == parser->end || *sign != '@') {
        return true;
    }

    parser->at = schedule_after_blanks(sign + 1, parser->end);
    const char *name = parser->at;
    if (step->kind != SCHEDULE_BEGIN) {
        return schedule_fail(parser, sign,
                             "only a begin step names a site, as in b1@B. Place rows with a line such as `site B: y'");
    }
    bool has_site = step->site != 0;
    if (has_site) {
        return schedule_fail(parser, sign, "there is a site already");
    }

    if (!take_name(parser, &step->site)) {
        return false;
    }
    if (step->site >= parser->site_count) {
        int length = (int)(parser->at - name);
        return schedule_fail(parser, name, "there is no site %.*s. Declare it above the schedule: `site %.*s:'", length,
                             name, length, name);
    }
    step->site++; /* a step counts its site from 1, so that 0 can mean none */
    return true;
}

void schedule_assign_sites(struct schedule_parser *parser, struct schedule *schedule) {
    bool uses_site_besides_a = false;
    for (size_t i = 0; i < schedule->row_count; i++) {
        schedule->rows[i].site = schedule_group_of(parser, &parser->places, schedule->rows[i].name);
        uses_site_besides_a |= schedule->rows[i].site > 0; /* in a row, site A is 0 */
    }
    for (size_t i = 0; i < schedule->step_count; i++) {
        uses_site_besides_a |= schedule->steps[i].site > 1; /* in a step, site A is 1, because 0 means none */
    }

    for (size_t i = 0; i < schedule->predicate_count; i++) {
        const char *name = schedule->predicates[i].name;
        if (schedule_group_of(parser, &parser->places, name) > 0) {
            schedule_mistake(parser->book, parser->source, schedule->line, /*column=*/1,
                             "%s is a predicate, and a scan visits every site. Remove it from the site line", name);
        }
    }

    memcpy(schedule->sites, parser->site_names, sizeof schedule->sites);
    schedule->site_count = uses_site_besides_a ? parser->site_count : 1;
}
