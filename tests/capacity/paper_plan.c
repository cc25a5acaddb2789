#include "tests/capacity/paper_plan.h"

#include <math.h>
#include <string.h>

#include "sim/capacity/plan/answer/plan_result.h"
#include "sim/capacity/plan/setup/plan_points.h"

static void write_config(const char *sql, const char *workload, struct text *out) {
    text_add(out,
             "defaults = none\n"
             "[experiment]\nreplications = 2\nwarmup = 100ms\nduration = 1s\ncertify = no\nalgorithm = %s\n",
             sql != NULL ? "postgres" : "2pl");
    text_add(out, "[system]\nterminals = 8\ncpus = unlimited\n[cost]\ncpu_access = 0\nlog_force = 1ms\n[workload]\n");
    if (sql != NULL) {
        text_add(out,
                 "name = sql\n[sql]\nCREATE TABLE t (id int PRIMARY KEY, n int);\nINSERT INTO t VALUES (1, 0);\n%s",
                 sql);
    } else if (workload != NULL) {
        text_add(out, "name = %s\n", workload);
    } else {
        text_add(out, "name = mix\n[table T]\nrows = 1\n[transaction buy]\nlet a = uniform(T)\nsteps = w(T a, +=1)\n");
    }
}

struct plan *paper_open(struct paper_plan *paper, struct paper_question question) {
    static const char *const files[] = {"paper.ini"};
    *paper = (struct paper_plan){.question = question};
    write_config(question.sql, question.workload, &paper->config);
    paper->experiment = (struct experiment_request){
        .files = files, .file_count = 1, .text = paper->config.bytes, .sets = paper->question.sets};
    for (size_t i = 0; i < sizeof question.sets / sizeof question.sets[0]; i++) {
        if (question.sets[i] != NULL) {
            paper->experiment.set_count++;
        }
    }

    SCOPED_TEXT(error);
    const char *objective = question.objective != NULL ? question.objective : "response_p99_ms < 100";
    assert_true(planner_objective_parse(objective, 0, &paper->objective, &error));
    paper->request = (struct planner_request){.experiment = &paper->experiment,
                                              .vary = question.vary,
                                              .key = question.key,
                                              .objectives = &paper->objective,
                                              .objective_count = 1,
                                              .workers = 1,
                                              .quiet = true,
                                              .command = "ccsim run",
                                              .calibration = ""};

    struct plan *plan = &paper->plan;
    *plan = plan_of(&paper->request);
    assert_true(plan_load(plan, &paper->experiments));
    assert_true(plan_open_answers(plan));
    plan->min = plan->floor = 1;
    plan->max = plan->ceiling = 1000;
    return plan;
}

void paper_close(struct paper_plan *paper) {
    plan_free(&paper->plan);
    plan_experiments_free(&paper->experiments);
    objective_free(&paper->objective);
    text_free(&paper->config);
}

struct probe *paper_add_probes(struct plan *plan, size_t point, double value, double result) {
    struct probe probe = {.point = point, .value = value, .outcome.keeps_up = true};
    probe.outcome.metrics[plan->request->objectives[0].slot] = result;
    for (probe.replication = 1; probe.replication <= 2; probe.replication++) {
        vector_push(&plan->probes, probe);
    }
    return &plan->probes.items[plan->probes.count - 2];
}

struct answer *paper_set_answer(struct plan *plan, size_t point, const struct answer *given) {
    struct answer *answer = &plan->answers.items[point];
    struct answer names = *answer;
    *answer = *given;
    answer->point = point;
    answer->algorithm = names.algorithm;
    answer->place = names.place;
    answer->label = names.label;
    if (answer->value == 0) {
        answer->value = 100;
    }
    if (answer->estimate == 0) {
        answer->estimate = answer->low = answer->high = answer->value;
    }

    answer->metrics[plan->request->objectives[0].slot] = 50;
    answer->metrics[metric_number("response_mean_ms")] = 10;
    answer->metrics[metric_number("jobs_tps")] = (double)NAN;
    paper_add_probes(plan, point, answer->value, 50);
    if (plan_planned_value(plan, answer) != answer->value) {
        paper_add_probes(plan, point, plan_planned_value(plan, answer), 30);
    }
    return answer;
}

void paper_expect(const struct text *text, const char *wanted, const char *unwanted) {
    if (wanted != NULL && strstr(text_string(text), wanted) == NULL) {
        fail_msg("`%s' is missing in: %s", wanted, text_string(text));
    }
    if (unwanted != NULL && strstr(text_string(text), unwanted) != NULL) {
        fail_msg("`%s' is wrong in: %s", unwanted, text_string(text));
    }
}
