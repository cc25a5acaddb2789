/* sweep_sites.c - checks [sites] at one point of the grid, and finds the line of each mistake. */
#include "sim/core/exec/spec/geography.h"
#include "sim/core/exec/spec/spec.h"
#include "sim/experiments/sweep/sweep.h"

/* Returns where the option of [sites] gets its value for the candidate, or NULL if it has its default. */
static const struct place *origin_of(const struct experiment *sweep, const struct candidate *candidate,
                                     const char *name) {
    const struct option *option = option_find(&sites_options, name);
    for (size_t i = 0; i < sweep->axes.count; i++) {
        const struct axis *axis = &sweep->axes.items[i];
        if (axis->target.option == option && sweep_axis_holds(sweep, axis, candidate)) {
            return &axis->place;
        }
    }
    const struct setting *setting = sweep_setting(sweep, candidate, AREA_SITES, option);
    return setting != NULL ? &setting->place : NULL;
}

static const struct place *origin_of_sites(const struct experiment *sweep, const struct candidate *candidate) {
    const struct place *count = origin_of(sweep, candidate, "count");
    return count != NULL ? count : origin_of(sweep, candidate, "names");
}

bool sweep_check_sites(struct experiment *sweep, const size_t *positions, const struct point *point) {
    struct candidate *candidate = &sweep->candidates.items[positions[sweep->algorithm_axis]];
    SCOPED_TEXT(error);
    const char *wrong = geography_check(&point->spec, &error);
    if (wrong != NULL) {
        struct place place = *origin_of(sweep, candidate, wrong);
        bool is_set = place.source >= sweep->file_count; /* the prefix `--set KEY=` names the key */
        mistakes_add(&sweep->mistakes, place, "%s%s%s", is_set ? "" : wrong, is_set ? "" : ": ", text_string(&error));
    } else if (!candidate->sites_reported && !spec_fits_sites(&point->spec, &error)) {
        candidate->sites_reported = true;
        mistakes_add(&sweep->mistakes, *origin_of_sites(sweep, candidate), "%s", text_string(&error));
    }
    if (point->spec.sites.count == 0 && geography_count(&point->spec) == 1) {
        candidate->has_one_site = true;
    }
    return wrong == NULL && (!sweep_has_program(sweep) || sweep_check_program_sites(sweep, positions, &point->spec));
}

bool sweep_sites_fit(const struct experiment *sweep, const size_t *positions, const struct point *point) {
    struct experiment scratch = *sweep;
    SCOPED_TEXT(error);
    scratch.mistakes = (struct mistakes){0};
    bool fits = spec_fits_sites(&point->spec, &error) && sweep_check_sites(&scratch, positions, point);
    mistakes_free(&scratch.mistakes);
    return fits;
}

void sweep_note_sites(struct experiment *sweep) {
    for (size_t i = 0; i < sweep->candidates.count; i++) {
        const struct place *sites = origin_of_sites(sweep, &sweep->candidates.items[i]);
        if (sites != NULL && sweep->candidates.items[i].has_one_site) {
            mistakes_add(&sweep->notes, *sites,
                         "note: one name means one site, where [sites] has no effect. In [sweep], join the names of "
                         "one value with slashes: us/eu/asia");
        }
        if (sites != NULL) {
            return;
        }
    }
}
