/* pgbench_process.h - runs the user's pgbench, without a shell. Its output and logs go to a temporary folder. */
#ifndef CCSIM_CAPACITY_CALIBRATION_PGBENCH_TOOL_PGBENCH_PROCESS_H
#define CCSIM_CAPACITY_CALIBRATION_PGBENCH_TOOL_PGBENCH_PROCESS_H

#include "sim/capacity/calibration/pgbench/tool/pgbench_report.h"

struct pgbench_words {
    char **items;
    size_t count, capacity;
};

struct pgbench_process {
    const char *program, *database; /* `database` may be NULL */
    struct pgbench_words flags;     /* the user's flags */
    VECTOR(const char *) defines;   /* NAME=VALUE */
    int64_t scale;
    struct text folder;
    struct text output, messages, probe; /* paths in the folder: stdout, stderr, and a script of one statement */
};

struct pgbench_job {
    const char *title; /* for the progress and for messages */
    int clients, seconds;
    const struct pgbench_script *scripts;
    size_t script_count;
    const char *sql; /* if not NULL, it runs instead of the scripts */
};

/* Parses the user's command. Refuses flags that would change the database (-i) or falsify the measurement. */
bool pgbench_process_parse(struct pgbench_process *process, char *const *words, struct text *errors);

/* Creates the folder. Until pgbench_process_close, a signal stops pgbench and makes its job fail. */
bool pgbench_process_open(struct pgbench_process *process, struct text *errors);
bool pgbench_process_interrupted(void);
void pgbench_process_close(struct pgbench_process *process);

/* Runs the job and reads its report. With one client, it reads the log too. */
bool pgbench_process_measure(struct pgbench_process *process, const struct pgbench_job *job,
                             struct pgbench_report *report, struct text *errors);
/* Runs a query whose result is one whole number. */
bool pgbench_process_ask(struct pgbench_process *process, const char *query, int64_t *answer, struct text *errors);
/* Runs PL/pgSQL that fills the text `answer`. The result stays empty if pgbench prints no answer. */
bool pgbench_process_ask_text(struct pgbench_process *process, const char *declarations, const char *body,
                              struct text *answer, struct text *errors);

#endif
