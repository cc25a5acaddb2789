/* sweep_sites.c - checks [sites] at one point of the grid, and finds the line of each mistake. */
#include "sim/core/exec/spec/geography.h"
#include "sim/core/exec/spec/spec.h"
#include "sim/experiments/sweep/sweep.h"

/* Returns where the option of [sites] gets its value for the candidate, or NULL if it has its default. */
static const struct place *origin_of(const struct experiment *experiment, const struct candidate *candidate,
                                     const char *name) {
    return sweep_origin_of(experiment, candidate, AREA_SITES, option_find(&sites_options, name));
}

static const struct place *origin_of_sites(const struct experiment *experiment, const struct candidate *candidate) {
    const struct place *count = origin_of(experiment, candidate, "count");
    return count != NULL ? count : origin_of(experiment, candidate, "names");
}

bool sweep_check_sites(struct experiment *experiment, const size_t *positions, const struct point *point) {
    struct candidate *candidate = &experiment->candidates.items[positions[experiment->algorithm_axis]];
    bool sets_site_count = point->spec.sites.count != 0;
    if (!sets_site_count && geography_count(&point->spec) == 1) {
        candidate->has_one_site = true; /* for sweep_note_sites */
    }

    SCOPED_TEXT(error);
    const char *wrong_key = geography_check(&point->spec, &error);
    if (wrong_key != NULL) {
        sweep_report_value(experiment, *origin_of(experiment, candidate, wrong_key), wrong_key, text_string(&error));
        return false;
    }

    /* This mistake is reported once for each algorithm, and does not stop the other checks. */
    if (!candidate->sites_reported && !spec_fits_sites(&point->spec, &error)) {
        candidate->sites_reported = true;
        mistakes_add(&experiment->mistakes, *origin_of_sites(experiment, candidate), "%s", text_string(&error));
    }

    if (sweep_has_program(experiment)) {
        return sweep_check_program_sites(experiment, positions, &point->spec);
    }
    return true;
}

bool sweep_sites_fit(const struct experiment *experiment, const size_t *positions, const struct point *point) {
    SCOPED_TEXT(error);
    if (!spec_fits_sites(&point->spec, &error)) {
        return false;
    }

    struct experiment scratch = *experiment;
    scratch.mistakes = (struct mistakes){0};
    bool fits = sweep_check_sites(&scratch, positions, point);
    mistakes_free(&scratch.mistakes);
    return fits;
}

void sweep_note_sites(struct experiment *experiment) {
    for (size_t i = 0; i < experiment->candidates.count; i++) {
        const struct place *sites = origin_of_sites(experiment, &experiment->candidates.items[i]);
        if (sites == NULL) {
            continue;
        }

        /* Only the first candidate with sites counts, so the note appears once. */
        if (experiment->candidates.items[i].has_one_site) {
            mistakes_add(&experiment->notes, *sites,
                         "one name means one site, where [sites] has no effect. In [sweep], join the names of "
                         "one value with slashes: us/eu/asia");
        }
        return;
    }
}
