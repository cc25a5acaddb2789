/* planner_folder.c - writes the files of a plan.
 *
 * The page holds the whole answer, so the command fails without it. If a user's file has the name of a CSV file or of the
 * slide, or if gnuplot is missing, the command says so and still succeeds. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/system/outfile.h"
#include "sim/system/ownership.h"
#include "sim/system/picture/picture.h"

bool planner_open_folder(const char *folder) {
    if (folder == NULL) {
        return true;
    }

    bool created;
    if (!outfile_make_folder(folder, &created)) {
        fprintf(stderr, "ccsim: -o %s: %s\n", folder, strerror(errno));
        return false;
    }
    return ownership_check(folder, PLANNER_NAME ".html", OWNERSHIP_PAGE);
}

static void announce(const struct planner *planner, const char *name) {
    if (!planner->request->quiet) {
        fprintf(stderr, "ccsim: wrote %s/%s\n", planner->request->folder, name);
    }
}

static enum exit_code save(const struct planner *planner, const char *name, enum ownership_kind kind,
                           const struct text *content) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", planner->request->folder, name);
    enum exit_code end = ownership_save(path.bytes, kind, content);
    if (end == EXIT_CODE_DONE) {
        announce(planner, name);
    }
    return end;
}

static void draw_slide(const struct planner *planner, const char *curve_csv) {
    const char *folder = planner->request->folder;
    if (!picture_may_draw(folder, PLANNER_NAME, 1U << PICTURE_SVG)) {
        return;
    }

    struct picture_job job = {.program = PICTURE_GNUPLOT,
                              .folder = folder,
                              .name = PLANNER_NAME,
                              .format = "svg",
                              .again = "repeat the command"};
    SCOPED_TEXT(script);
    planner_add_slide(planner, curve_csv, &script);
    if (picture_write_script(folder, PLANNER_NAME ".gp", &script) && picture_draw(&job)) {
        announce(planner, PLANNER_NAME ".svg");
    }
}

static bool write_simulation(const struct planner *planner) {
    SCOPED_TEXT(answers);
    planner_add_answers_csv(planner, &answers);
    enum exit_code answers_end = save(planner, PLANNER_NAME ".csv", OWNERSHIP_PLAN_TABLE, &answers);

    SCOPED_TEXT(curve);
    planner_add_curve_csv(planner, &curve);
    enum exit_code curve_end = save(planner, PLANNER_CURVE ".csv", OWNERSHIP_PLAN_TABLE, &curve);
    if (curve_end == EXIT_CODE_DONE) {
        draw_slide(planner, curve.bytes);
    }
    return answers_end != EXIT_CODE_INCOMPLETE && curve_end != EXIT_CODE_INCOMPLETE;
}

static bool write_measurements(const struct planner *planner) {
    SCOPED_TEXT(runs);
    planner_add_server_csv(planner, &runs);
    enum exit_code end = save(planner, PLANNER_SERVER ".csv", OWNERSHIP_PLAN_TABLE, &runs);
    return end != EXIT_CODE_INCOMPLETE;
}

bool planner_write_folder(const struct planner *planner) {
    SCOPED_TEXT(page);
    planner_add_page(planner, &page);
    enum exit_code end = save(planner, PLANNER_NAME ".html", OWNERSHIP_PAGE, &page);
    if (end != EXIT_CODE_DONE) {
        return false;
    }

    /* A server's answer overrides the simulation. */
    if (planner->request->server != NULL) {
        return write_measurements(planner);
    }
    return write_simulation(planner);
}
