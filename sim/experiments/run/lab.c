/* lab.c - starts and ends an experiment. lab_runs.c computes the runs. */
#include "sim/experiments/run/lab.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "sim/core/base/assertion.h"
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/figure/plot.h"
#include "sim/experiments/results/folder.h"
#include "sim/experiments/results/manifest.h"
#include "sim/experiments/run/lab_history.h"
#include "sim/experiments/run/lab_private.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "sim/system/jsonout.h"
#include "sim/system/ownership.h"
#include "workloads/workload.h"

static enum lab_exit cannot_write(const struct lab *lab) {
    SCOPED_TEXT(command);
    if (lab->request->again != NULL) {
        text_add(&command, "%s", lab->request->again);
    } else {
        lab_add_command(lab, lab->request->shard, &command);
    }
    fprintf(stderr, "ccsim: %s; ", text_string(&lab->error));
    if (lab->known + lab->computed > 0 && lab->journal.descriptor >= 0) {
        fprintf(stderr, "the %zu of %zu runs that had finished are kept in %s", lab->known + lab->computed,
                lab->known + lab->todo.count, lab->journal.path);
    } else {
        fprintf(stderr, "nothing was written");
    }
    fprintf(stderr, ". When that is solved: %s\n", text_string(&command));
    return LAB_INCOMPLETE;
}

/* Marks the tables that depend on the points. One point with several types is enough for types.csv. */
static void tables_plan(const struct lab *lab, bool tables[OUTCOME_TABLES]) {
    for (size_t i = 0; i < lab->facts->points && !tables[OUTCOME_TYPES]; i++) {
        struct point point;
        experiment_point(lab->experiment, i, &point);
        tables[OUTCOME_SERIES] = point.spec.series_ns > 0;
        tables[OUTCOME_WATCHES] |= sweep_sql_facts(&point.spec).watch_count > 0;
        tables[OUTCOME_WAITS] = point.spec.workload->watch != NULL;
        const struct workload_types *types = &point.spec.workload->types;
        tables[OUTCOME_TYPES] = types->count != NULL && types->count(point.workload_options) > 1;
        point_free(&point);
    }
}

static bool history_may_write(const struct lab *lab, const char *manifest, struct text *error) {
    const char *path = lab->request->history;
    if (path != NULL && folder_needs(lab->folder, manifest, path)) {
        text_add(error, "--history: the results in %s need the name %s. Choose another name", lab->folder, path);
        return false;
    }
    return path == NULL || lab_history_allows(path, error);
}

static bool csv_may_write(const struct lab *lab, const char *manifest, struct text *error) {
    const char *path = lab->request->csv;
    if (path == NULL) {
        return true;
    }
    if (folder_needs(lab->folder, manifest, path)) {
        text_add(error, "--csv: the results in %s need the name %s. Choose another name", lab->folder, path);
        return false;
    }
    return ownership_allows(path, OWNERSHIP_TABLE, error);
}

/* Copies summary.csv for --csv. The prediction for a measurement is not copied. */
static bool csv_write(const struct lab *lab) {
    if (lab->request->csv == NULL || lab->request->summary != NULL) {
        return true;
    }
    SCOPED_TEXT(summary);
    bool is_read = outfile_load_bytes(lab->results.summary.path, &summary);
    bool is_written = is_read && ownership_save(lab->request->csv, OWNERSHIP_TABLE, &summary) == LAB_DONE;
    if (!is_written) {
        fprintf(stderr, "ccsim: --csv: the summary is only in %s\n", lab->results.summary.path);
    }
    return is_written;
}

bool lab_may_write(const struct lab *lab) {
    const struct experiment_facts *facts = lab->facts;
    struct manifest planned = {
        .measured = lab->request->server != NULL ? &lab->request->server->facts : NULL,
        .experiment = lab->experiment,
        .workload = lab->workload,
        .tables =
            {[OUTCOME_RUNS] = true, [OUTCOME_BATCHES] = facts->batches > 0, [OUTCOME_HISTOGRAMS] = facts->histograms},
        .compared = facts->compare != NULL,
        .figure_formats = lab->request->plot ? picture_figure_formats(&lab->request->style) : 0};
    SCOPED_TEXT(content);
    SCOPED_TEXT(error);
    tables_plan(lab, planned.tables);
    manifest_add(&planned, &content);
    bool good = (lab->request->shard.count > 0 || folder_accepts(lab->folder, text_string(&content), &error)) &&
                history_may_write(lab, text_string(&content), &error) &&
                csv_may_write(lab, text_string(&content), &error);
    if (!good) {
        fprintf(stderr, "ccsim: %s\n", text_string(&error));
    }
    return good;
}

bool lab_commit(struct lab *lab) {
    const struct lab_server *server = lab->request->server;
    if (server != NULL && server->facts.no_prediction == NULL &&
        !results_add_prediction(&lab->results, server->prediction, &lab->error)) {
        return false;
    }
    SCOPED_TEXT(command);
    SCOPED_TEXT(content);
    SCOPED_TEXT(notes);
    struct manifest_measured measured = {0};
    if (server != NULL) {
        measured = lab_measured_facts(lab, &notes);
    }

    lab_add_command(lab, (struct shard){0}, &command);
    struct manifest manifest = {.measured = server != NULL ? &measured : NULL,
                                .experiment = lab->experiment,
                                .workload = lab->workload,
                                .command = text_string(&command),
                                .runs = lab->known + lab->todo.count,
                                .runs_finished = lab->results.finished - lab->measured.unfinished,
                                .verdict = lab->verdict.json,
                                .runs_refused = lab->refused,
                                .results = &lab->results,
                                .workers = lab_workers(lab),
                                .started = lab->started,
                                .wall_seconds = progress_seconds_since(&lab->began),
                                .figure_formats =
                                    lab->request->plot ? picture_figure_formats(&lab->request->style) : 0};
    for (int i = 0; i < OUTCOME_TABLES; i++) {
        manifest.tables[i] = results_have(&lab->results, (enum outcome_table)i);
    }
    manifest.compared = lab->facts->compare != NULL;
    manifest_add(&manifest, &content);
    bool good = results_commit(&lab->results, &content, &lab->error);
    if (good && server != NULL) {
        lab_remove_recording(lab);
    }

    return good;
}

static enum lab_exit end_of(const struct lab *lab) {
    return lab->lost ? LAB_INCOMPLETE : lab->broken ? LAB_BROKEN : lab->refused > 0 ? LAB_USAGE : LAB_DONE;
}

/* Returns the exit code. Runs that are missing or cut short allow no verdict. */
static enum lab_exit reach_verdict(struct lab *lab, enum lab_exit end) {
    const struct lab_request *request = lab->request;
    if (!verdict_is_asked(&request->verdict)) {
        return end;
    }
    if (lab->lost || lab->refused > 0) {
        fprintf(stderr, "ccsim: there is no verdict, because some runs did not finish\n");
        return end;
    }

    verdict_reach(&lab->verdict);
    bool has_failed = request->verdict.is_required && lab->verdict.result != VERDICT_MET;
    enum export_format format = request->table.format;
    if (format == EXPORT_NONE) {
        if (request->quiet && has_failed) {
            fputs(text_string(&lab->verdict.lines), stderr);
        }
    } else if (format != EXPORT_TEXT && format != EXPORT_JSON) { /* such a table has no room for the verdict */
        fputs(text_string(&lab->verdict.lines), stderr);
    }
    return has_failed ? LAB_BROKEN : end;
}

enum lab_exit lab_conclude(struct lab *lab) {
    enum lab_exit end = end_of(lab);
    if (lab->results.finished == 0) {
        fprintf(stderr, "ccsim: no run finished; nothing was written\n");
        return end;
    }
    if (!results_summarize(&lab->results, &lab->error)) {
        return cannot_write(lab);
    }
    end = reach_verdict(lab, end);
    if (!lab_commit(lab)) {
        return cannot_write(lab);
    }

    if (lab->request->summary != NULL) {
        outfile_load_bytes(lab->results.summary.path, lab->request->summary);
    } else if ((!lab->request->quiet || lab->request->table.format != EXPORT_NONE) &&
               lab_print_table(lab) != LAB_DONE) {
        end = LAB_INCOMPLETE;
    }
    lab_print_warnings(lab);
    return csv_write(lab) ? end : LAB_INCOMPLETE;
}

/* After an interruption, writes the finished runs to the result files and prints the command that resumes. */
static enum lab_exit keep_finished(struct lab *lab) {
    if (lab->computed < lab->todo.count) { /* a server's runs end in their order */
        lab_keep_unfinished(lab, lab->todo.items[lab->computed]);
    }
    if (lab->request->server != NULL ? lab->results.finished == 0 : lab->known + lab->computed == 0) {
        fprintf(stderr, "ccsim: interrupted before a run had finished; nothing was written\n");
        return LAB_INTERRUPTED;
    }
    if (lab->results.finished > 0 && (!results_summarize(&lab->results, &lab->error) ||
                                      !results_step_aside(&lab->results, &lab->error) || !lab_commit(lab))) {
        return cannot_write(lab);
    }
    lab_print_warnings(lab);

    SCOPED_TEXT(command);
    lab_add_command(lab, lab->request->shard, &command);
    fprintf(stderr, "ccsim: interrupted; the %zu of %zu runs that had finished%s are in %s. To %s: %s\n",
            lab->known + lab->computed, lab->known + lab->todo.count,
            lab->measured.unfinished > 0 ? " and the intervals so far" : "",
            lab->results.finished > 0 ? lab->results.folder : lab->journal.path,
            lab->request->server != NULL ? "measure all again" : "compute the others", text_string(&command));
    return LAB_INTERRUPTED;
}

/* A shard leaves only its journal. `ccsim merge` writes the result files. */
static enum lab_exit conclude_shard(const struct lab *lab) {
    struct shard shard = lab->request->shard;
    if (lab->request->table.format == EXPORT_JSON) {
        jsonout_print(json_pack("{sI sI sI so}", "shard", (json_int_t)shard.number, "shards", (json_int_t)shard.count,
                                "runs", (json_int_t)lab->known + (json_int_t)lab->todo.count, "journal",
                                jsonout_string(lab->journal.path)));
    } else if (!lab->request->quiet) {
        SCOPED_TEXT(folder);
        text_add_shell_word(&folder, lab->folder);
        printf("shard %" PRIu32 " of %" PRIu32 ": its %zu", shard.number, shard.count, lab->known + lab->todo.count);
        if (lab->values == NULL) { /* with a precision, the total is not known yet */
            printf(" of %zu", lab->jobs);
        }
        printf(" runs are in %s\nwhen all shards are done: ccsim merge %s\n", lab->journal.path, text_string(&folder));
    }
    return end_of(lab);
}

static enum lab_exit run_all(struct lab *lab) {
    if (lab->known > 0 && lab->request->summary == NULL) {
        fprintf(stderr, "ccsim: %zu of %zu runs are known from %s%s\n", lab->known, lab->known + lab->todo.count,
                lab->folder, lab->request->fresh ? "" : " (--fresh computes them again)");
    }
    lab_report_stored(lab);
    switch (lab_compute(lab)) {
    case WORKERS_DONE: return lab->request->shard.count > 0 ? conclude_shard(lab) : lab_conclude(lab);
    case WORKERS_INTERRUPTED: return keep_finished(lab);
    case WORKERS_STOPPED: return lab->error.length > 0 ? cannot_write(lab) : lab_conclude(lab);
    case WORKERS_NO_PROCESS: break;
    }
    text_add(&lab->error, "cannot start a worker process: %s", strerror(errno));
    return cannot_write(lab);
}

enum lab_exit lab_draw(const struct lab *lab, enum lab_exit end) {
    if (!lab->request->plot || lab->facts->figure_count == 0 || lab->results.finished == 0 || end == LAB_INTERRUPTED ||
        lab->error.length > 0) {
        return end;
    }
    bool lists = !lab->request->quiet && lab->request->table.format == EXPORT_NONE && lab->request->summary == NULL;
    enum lab_exit drawn = plot_draw(
        &(struct plot_request){.folder = lab->folder, .style = lab->request->style, .list = lists ? stdout : NULL});
    if (!lab->facts->has_own_figures && lab->request->style.formats == 0) {
        return end; /* the user asked for no figure, so the run does not need gnuplot */
    }
    return drawn == LAB_INCOMPLETE || (drawn != LAB_DONE && end == LAB_DONE) ? drawn : end;
}

/* Returns the names of the workloads, separated by commas. The caller frees them. */
static char *workload_of(const struct experiment *experiment) {
    struct text names = {0};
    for (size_t i = 0; i < experiment_facts(experiment)->workloads; i++) {
        text_add(&names, "%s%s", i > 0 ? ", " : "", experiment_workload(experiment, i));
    }
    return names.bytes;
}

void lab_folder(const struct experiment *experiment, const struct lab_request *request, struct text *out) {
    if (request->folder != NULL) {
        text_add(out, "%s", request->folder);
    } else {
        text_add(out, "results/%s", experiment_facts(experiment)->stem);
    }
    while (out->length > 1 && out->bytes[out->length - 1] == '/') {
        out->bytes[--out->length] = '\0';
    }
    if (experiment_facts(experiment)->is_live) {
        text_add(out, "/" MANIFEST_MEASURED_FOLDER);
    }
}

/* Blocks interrupting signals, so that none arrives between two renames. workers_run accepts them while it waits. */
static void interruptions_hold(sigset_t *before) {
    sigset_t held;
    sigemptyset(&held);
    sigaddset(&held, SIGINT);
    sigaddset(&held, SIGTERM);
    sigaddset(&held, SIGHUP);
    sigprocmask(SIG_BLOCK, &held, before);
}

/* --history needs a single run. It also needs the certifier, which writes the history. */
static bool history_is_possible(const struct experiment_facts *facts, const struct lab_request *request) {
    size_t runs = facts->points * (request->only_replication > 0 ? 1 : (size_t)facts->replications_most);
    if (request->history != NULL && runs != 1) {
        fprintf(stderr,
                "ccsim: --history is for one run, but the experiment has %zu: pick one with --only, for example --only "
                "replication=1\n",
                runs);
    } else if (request->history != NULL && !facts->certify) {
        fprintf(stderr, "ccsim: --history needs certify = yes\n");
    } else {
        return true;
    }
    return false;
}

/* Creates the folder without locking it, because other shards may write their journals there at the same time. */
static bool open_shard(struct lab *lab) {
    bool created;
    if (!outfile_make_folder(lab->folder, &created)) {
        text_add(&lab->error, "%s: %s", lab->folder, strerror(errno));
        return false;
    }
    return true;
}

static bool open_all(struct lab *lab) {
    if (lab->request->shard.count > 0) {
        return open_shard(lab) && lab_open_journals(lab);
    }
    if (!results_open(&lab->results, lab->experiment, lab->folder, lab->request->only_replication, &lab->error)) {
        return false;
    }
    return lab_open_journals(lab) && (lab->request->server == NULL || lab_record_start(lab));
}

void lab_begin(struct lab *lab, const struct experiment *experiment, const struct lab_request *request) {
    *lab = (struct lab){.experiment = experiment,
                        .facts = experiment_facts(experiment),
                        .request = request,
                        .workload = workload_of(experiment),
                        .journal = {.descriptor = -1},
                        .results = {.folder_lock = -1},
                        .jobs = results_jobs(experiment, request->only_replication),
                        .verdict = {.request = &request->verdict, .results = &lab->results},
                        .started = time(NULL)};
    outcome_columns(&lab->columns);
    clock_gettime(CLOCK_MONOTONIC, &lab->began);
}

void lab_end(struct lab *lab) {
    lab_close_journals(lab);
    lab_free_remarks(lab);
    verdict_close(&lab->verdict);
    vector_free(&lab->todo);
    results_close(&lab->results);
    text_free(&lab->error);
    text_free(&lab->columns);
    mem_free(lab->keys);
    mem_free(lab->points);
    mem_free(lab->values);
    mem_free(lab->workload);
}

static enum lab_exit look_up_and_run(struct lab *lab) {
    struct shard shard = lab->request->shard;
    uint32_t *shards = shard.count > 0 ? lab_deal(lab, shard.count) : NULL;
    enum lab_exit end = open_all(lab) && lab_look_up(lab, shards) ? run_all(lab) : cannot_write(lab);
    mem_free(shards);
    return end;
}

enum lab_exit lab_run(const struct experiment *experiment, const struct lab_request *request) {
    if (!history_is_possible(experiment_facts(experiment), request)) {
        return LAB_USAGE;
    }
    SCOPED_TEXT(folder);
    lab_folder(experiment, request, &folder);
    struct lab lab;
    lab_begin(&lab, experiment, request);
    lab.folder = text_string(&folder);
    signal(SIGXFSZ, SIG_IGN); /* write then fails with an error if a file exceeds the size limit */
    sigset_t before;
    interruptions_hold(&before);
    if (request->server != NULL) {
        lab_recover(lab.folder);
    }

    enum lab_exit end = lab_may_write(&lab) ? look_up_and_run(&lab) : LAB_USAGE;
    if (request->history != NULL) {
        lab_history_sweep(request->history);
    }
    sigprocmask(SIG_SETMASK, &before, NULL);
    end = lab_draw(&lab, end);
    lab_end(&lab);
    return end;
}
