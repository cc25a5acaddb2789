#include "workloads/sql/sql_jobs.h"

#include <math.h>
#include <sys/param.h>

#include "sim/core/base/histogram.h"
#include "sim/core/store/key_order.h"
#include "sim/sql/session/sql_audit.h"
#include "sim/sql/session/sql_sieve.h"
#include "sim/sql/session/sql_stage.h"
#include "workloads/sql/sql_queue.h"

constexpr int64_t PRECISION = 256;   /* the search for an instant errs by at most one in this many parts of the wait, */
constexpr int64_t INSTANT_NS = 2000; /* or by a tick of the clock to each side */
constexpr uint64_t WORK_MIN = 1000000; /* the counts around the commits may take this much work, */
constexpr uint64_t WORK_FACTOR = 16;   /* and this many times that of the clients */
constexpr uint64_t SCAN_DIVISOR = 16;  /* a count that may save a scan gets this share of the scan's work */

constexpr int64_t DELAY_DIVISOR = 4; /* a delay is long if it exceeds this part of the run so far */
constexpr int64_t DELAY_MAX_NS = 900 * INT64_C(1000000000); /* convention: later jobs are another time's load */
constexpr double DELAYED_SHARE = 0.03; /* of the taken jobs. Less further load hides in the noise of a run */

struct job_stamp {
    int64_t since_ns;  /* the time up to which the stamp is complete */
    int64_t waited_ns; /* of its job, up to then */
    int64_t taken_ns;  /* when a worker took its job, if the job has not come back. Otherwise 0 */
    bool waits, is_inserted;
};

struct followed_queue {
    const struct sql_queue *line;
    struct sql_sieve sieve;
    struct key_order *stamps;     /* by the key of the row */
    bool is_counted;              /* its rows cannot be followed, so its backlog is counted around each commit */
    uint64_t work;                /* of these counts */
    double backlog;               /* the count before this commit */
    int64_t instant_ns, delay_ns; /* what the latest search has found, and how long after the commit of its row */
    bool has_earlier_jobs;        /* as in struct job_count */

    /* In this window. */
    double taken, waiting_ns;
    double new_rows, direct_rows; /* the latter are not inserted by a worker of the source */
    double delayed_at_start;      /* see count_delayed */
    double seeded_due;            /* the rows of the set-up that the clock has made due */
    struct histogram waits;       /* of the jobs whose stamps are gone */
};

/* The rows that an attempt has tried to write. */
struct job_write {
    const struct table *table;
    int64_t key;
};
struct job_writes {
    struct job_write *items;
    size_t count, capacity;
    size_t type; /* of its transaction */
};

struct sql_jobs {
    struct sql_server *server;
    const struct runtime *run;
    struct sql_arena arena;
    int64_t origin_ns, start_ns;       /* of the run and of the window, by the clock of the server */
    VECTOR(struct job_writes) clients; /* by the number of the session */
    size_t count;
    struct followed_queue queues[JOB_QUEUES];
    struct job_queue shown[JOB_QUEUES];
};

static bool sets_key(const struct sql_query *query, const struct sql_relation *relation) {
    bool sets = false;
    for (size_t i = 0; i < query->with.count; i++) {
        sets |= sets_key(query->with.items[i].query, relation);
    }

    const struct sql_numbers *key = &sql_rows_of(relation)->columns;
    bool may_be_target = query->target == NULL || sql_same_name(query->target->name, relation->name);
    for (size_t i = 0; i < query->assignments.count && may_be_target; i++) {
        sets |= sql_numbers_have(key, key->count, sql_column_find(relation, query->assignments.items[i].name));
    }
    return sets;
}

/* A row with a new key would seem to be a new job. */
static bool can_follow_rows(const struct sql_script *script, const struct sql_sieve *sieve) {
    for (size_t i = 0; i < script->steps.count; i++) {
        const struct sql_query *query = script->steps.items[i]->query;
        if (query != NULL && sets_key(query, sieve->query->sources.items[0]->relation)) {
            return false;
        }
    }
    return !sieve->needs_others;
}

struct sql_jobs *sql_jobs_new(struct sql_server *server, struct runtime *run) {
    const struct sql_queues *lines = &server->script->queues;
    if (lines->count == 0) {
        return NULL;
    }

    struct sql_jobs *jobs = mem_new(1, sizeof *jobs);
    *jobs =
        (struct sql_jobs){.server = server, .run = run, .origin_ns = sql_server_now_ns(server), .count = lines->count};
    for (size_t i = 0; i < lines->count; i++) {
        SCOPED_TEXT(cause);
        const struct sql_queue *line = &lines->items[i];
        jobs->shown[i] = *line->job;
        jobs->queues[i] = (struct followed_queue){.line = line,
                                                  .sieve = sql_sieve_new(server, line->count, &jobs->arena, &cause),
                                                  .stamps = key_order_new(sizeof(struct job_stamp))};
        if (cause.length > 0) {
            sql_refuse(server->mistake, line->place, SQL_QUEUE_FAILURE, line->count->text, cause.bytes);
        } else {
            jobs->queues[i].is_counted = !can_follow_rows(server->script, &jobs->queues[i].sieve);
        }
    }
    run->queues = jobs->shown;
    run->queue_count = jobs->count;
    return jobs;
}

void sql_jobs_free(struct sql_jobs *jobs) {
    if (jobs == NULL) {
        return;
    }
    for (size_t i = 0; i < jobs->count; i++) {
        key_order_free(jobs->queues[i].stamps);
        histogram_free(&jobs->queues[i].waits);
    }
    for (size_t i = 0; i < jobs->clients.count; i++) {
        vector_free(&jobs->clients.items[i]);
    }
    vector_free(&jobs->clients);
    sql_arena_free(&jobs->arena);
    mem_free(jobs);
}

/* ---- One row ---- */

struct committed_row {
    int64_t key, value;
    bool exists;
};

static struct committed_row read_row(const struct followed_queue *queue, int64_t key) {
    const struct table *table = queue->sieve.table;
    const struct record *record = sql_audit_record(table, key);
    struct committed_row row = {.key = key};
    row.exists = record != NULL && store_committed_value(table, record, key, &row.value);
    return row;
}

static bool waits_at(const struct followed_queue *queue, struct committed_row row, int64_t at_ns) {
    return row.exists && sql_sieve_passes(&queue->sieve, row.key, row.value, at_ns, /*deadline_ns=*/NULL);
}

/* The stamp of a row of the set-up that no commit has written yet. */
static struct job_stamp first_stamp(const struct sql_jobs *jobs, const struct followed_queue *queue,
                                    struct committed_row row) {
    return (struct job_stamp){.since_ns = jobs->origin_ns, .waits = waits_at(queue, row, jobs->origin_ns)};
}

static void pass_time(const struct sql_jobs *jobs, struct followed_queue *queue, struct job_stamp *stamp,
                      int64_t at_ns) {
    if (stamp->waits) {
        stamp->waited_ns += at_ns - stamp->since_ns;
        queue->waiting_ns += (double)MAX(at_ns - MAX(stamp->since_ns, jobs->start_ns), 0);
    }
    stamp->since_ns = at_ns;
}

/* Begins or ends a wait. A job that comes back has not been taken after all. */
static void turn(const struct sql_jobs *jobs, struct followed_queue *queue, struct job_stamp *stamp, int64_t at_ns) {
    pass_time(jobs, queue, stamp, at_ns);
    if (stamp->taken_ns > 0 && at_ns >= jobs->start_ns) {
        queue->taken--;
    }
    stamp->waits = !stamp->waits;
    stamp->taken_ns = 0;
}

static int64_t tolerance_ns(int64_t wait_ns) { return MAX(wait_ns / PRECISION, INSTANT_NS); }

/* Returns when the clock has changed the answer for the row. A bisection needs about twelve tests, so the search first looks
 * at both sides of three guesses. The second one suits a clock of whole seconds. */
static int64_t find_instant_ns(struct followed_queue *queue, struct committed_row row, const struct job_stamp *stamp,
                               int64_t deadline_ns, int64_t now_ns) {
    const int64_t guesses_ns[] = {deadline_ns, queue->instant_ns, stamp->since_ns + queue->delay_ns};
    int64_t early_ns = stamp->since_ns, late_ns = now_ns;
    for (size_t test = 0; late_ns - early_ns > tolerance_ns(now_ns - early_ns); test++) {
        int64_t at_ns = (early_ns + late_ns) / 2;
        if (test / 2 < sizeof guesses_ns / sizeof *guesses_ns) {
            int64_t margin_ns = tolerance_ns(now_ns - guesses_ns[test / 2]) / 2;
            at_ns = guesses_ns[test / 2] + (test % 2 == 0 ? margin_ns : -margin_ns);
        }
        if (at_ns <= early_ns || at_ns >= late_ns) {
            continue;
        }
        if (waits_at(queue, row, at_ns) == stamp->waits) {
            early_ns = at_ns;
        } else {
            late_ns = at_ns;
        }
    }

    queue->instant_ns = (early_ns + late_ns) / 2;
    queue->delay_ns = queue->instant_ns - stamp->since_ns;
    return queue->instant_ns;
}

/* Brings the stamp of an existing row up to now. Only the clock has changed since its latest commit. */
static void catch_up(const struct sql_jobs *jobs, struct followed_queue *queue, struct committed_row row,
                     struct job_stamp *stamp) {
    int64_t now_ns = sql_server_now_ns(jobs->server), deadline_ns = 0;
    if (queue->sieve.reads_clock && sql_sieve_passes(&queue->sieve, row.key, row.value, now_ns,
                                                     stamp->waits ? NULL : &deadline_ns) != stamp->waits) {
        turn(jobs, queue, stamp, find_instant_ns(queue, row, stamp, deadline_ns, now_ns));
    }
    pass_time(jobs, queue, stamp, now_ns);
}

static void record_wait(const struct sql_jobs *jobs, struct followed_queue *queue, const struct job_stamp *stamp) {
    if (stamp->taken_ns > 0 && stamp->taken_ns >= jobs->start_ns) {
        histogram_record(&queue->waits, stamp->waited_ns);
    }
}

static struct job_stamp *find_stamp(struct followed_queue *queue, int64_t key) {
    struct key_node *node = key_order_find(queue->stamps, key);
    return node != NULL ? key_node_record(node) : NULL;
}

static struct job_stamp *add_stamp(struct followed_queue *queue, int64_t key, struct job_stamp stamp) {
    struct job_stamp *added = key_node_record(key_order_insert(queue->stamps, key));
    *added = stamp;
    return added;
}

static void before_commit(const struct sql_jobs *jobs, struct followed_queue *queue, int64_t key) {
    struct committed_row row = read_row(queue, key);
    if (!row.exists) {
        return;
    }

    struct job_stamp *stamp = find_stamp(queue, key);
    if (stamp == NULL) {
        stamp = add_stamp(queue, key, first_stamp(jobs, queue, row));
    }
    bool has_waited = stamp->waits;
    catch_up(jobs, queue, row, stamp);
    if (!stamp->is_inserted && !has_waited && stamp->waits) {
        queue->seeded_due++;
    }
}

static bool is_worker(const struct followed_queue *queue, size_t type) {
    return (queue->line->takers >> type & 1) != 0;
}

static void count_new_row(const struct sql_jobs *jobs, struct followed_queue *queue, size_t type) {
    unsigned source = queue->line->job->source;
    queue->new_rows++;
    if (source != 0 && !is_worker(&jobs->queues[__builtin_ctz(source)], type)) {
        queue->direct_rows++;
    }
}

/* Each row that existed before the commit has a stamp. So a row without one is new. */
static void after_commit(const struct sql_jobs *jobs, struct followed_queue *queue, int64_t key, size_t type) {
    int64_t now_ns = sql_server_now_ns(jobs->server);
    struct committed_row row = read_row(queue, key);
    struct job_stamp *stamp = find_stamp(queue, key);
    if (stamp == NULL) {
        stamp = add_stamp(queue, key, (struct job_stamp){.since_ns = now_ns, .is_inserted = true});
        if (row.exists) {
            count_new_row(jobs, queue, type);
        }
    }

    bool has_waited = stamp->waits;
    if (waits_at(queue, row, now_ns) != has_waited) {
        turn(jobs, queue, stamp, now_ns);
    }
    if (has_waited && !stamp->waits && is_worker(queue, type)) {
        stamp->taken_ns = now_ns;
        queue->taken++;
    }
    if (stamp->waits) {
        return;
    }

    if (!row.exists) {
        record_wait(jobs, queue, stamp);
        key_order_remove(queue->stamps, key_node_of(stamp));
    } else if (!stamp->is_inserted) {
        record_wait(jobs, queue, stamp);
        *stamp = (struct job_stamp){.since_ns = now_ns};
    }
}

/* ---- A transaction ---- */

/* Returns NaN once the counts have taken too much work. */
static double count_backlog(const struct sql_jobs *jobs, struct followed_queue *queue) {
    uint64_t work_max = WORK_MIN + WORK_FACTOR * *jobs->run->work;
    if (queue->work >= work_max) {
        return (double)NAN;
    }

    bool is_cut_off;
    jobs->server->invariant_work = 0;
    double count = sql_server_watch(jobs->server, queue->line->count, work_max - queue->work, &is_cut_off);
    queue->work = is_cut_off ? UINT64_MAX : queue->work + jobs->server->invariant_work;
    return count;
}

static struct job_writes *rows_of(struct sql_jobs *jobs, const struct sql_session *client) {
    while (jobs->clients.count <= (size_t)client->number) {
        vector_push(&jobs->clients, (struct job_writes){0});
    }
    return &jobs->clients.items[client->number];
}

void sql_jobs_begin(struct sql_jobs *jobs, const struct sql_session *client, size_t type) {
    struct job_writes *rows = rows_of(jobs, client);
    rows->count = 0;
    rows->type = type;
}

/* A program writes only by key. */
void sql_jobs_note_step(struct sql_jobs *jobs, const struct sql_session *client, const struct step *step) {
    if (step_accesses_rows(step) && step->kind != STEP_SELECT) {
        struct job_writes *rows = rows_of(jobs, client);
        vector_push(rows, ((struct job_write){step->table, step->first}));
    }
}

void sql_jobs_note_commit(struct sql_jobs *jobs, const struct sql_session *client, bool is_done) {
    const struct job_writes *rows = rows_of(jobs, client);
    for (struct followed_queue *queue = jobs->queues; queue < jobs->queues + jobs->count && rows->count > 0; queue++) {
        if (queue->is_counted && !is_done) {
            queue->backlog = is_worker(queue, rows->type) ? count_backlog(jobs, queue) : 0;
        } else if (queue->is_counted && queue->backlog != 0) {
            double drop = queue->backlog - count_backlog(jobs, queue);
            queue->taken += drop < 0 ? 0 : drop; /* NaN stays */
        }

        for (size_t i = 0; i < rows->count && !queue->is_counted; i++) {
            if (rows->items[i].table == queue->sieve.table && is_done) {
                after_commit(jobs, queue, rows->items[i].key, rows->type);
            } else if (rows->items[i].table == queue->sieve.table) {
                before_commit(jobs, queue, rows->items[i].key);
            }
        }
    }
}

/* ---- A window ---- */

/* Counts the inserted rows that become jobs only after a long delay. A clean-up need not ever get its rows. */
static double count_delayed(const struct sql_jobs *jobs, const struct followed_queue *queue) {
    uint64_t busy_workers = queue->line->job->workers & ~sql_queue_idle_types(jobs->server->script);
    if (!queue->sieve.reads_clock || busy_workers == 0) {
        return 0;
    }

    int64_t now_ns = sql_server_now_ns(jobs->server);
    int64_t soon_ns = now_ns + (now_ns - jobs->origin_ns) / DELAY_DIVISOR;
    double count = 0;
    for (struct key_node *node = key_order_from(queue->stamps, INT64_MIN); node != NULL; node = node->links.next) {
        const struct job_stamp *stamp = key_node_record(node);
        struct committed_row row = read_row(queue, node->key);
        if (stamp->is_inserted && waits_at(queue, row, soon_ns + DELAY_MAX_NS) && !waits_at(queue, row, soon_ns)) {
            count++;
        }
    }
    return count;
}

void sql_jobs_start(struct sql_jobs *jobs) {
    jobs->start_ns = sql_server_now_ns(jobs->server);
    for (struct followed_queue *queue = jobs->queues; queue < jobs->queues + jobs->count; queue++) {
        queue->has_earlier_jobs |= queue->taken > 0;
        queue->taken = queue->waiting_ns = queue->new_rows = queue->direct_rows = queue->seeded_due = 0;
        queue->delayed_at_start = count_delayed(jobs, queue);
        histogram_clear(&queue->waits);
    }
}

/* A lease delays its row too, but only until the job is done, so such rows do not pile up. */
bool sql_jobs_defers_load(const struct sql_jobs *jobs, size_t number) {
    const struct followed_queue *queue = &jobs->queues[number];
    double delayed = count_delayed(jobs, queue);
    double due = queue->delayed_at_start + queue->seeded_due;
    double rise = delayed - due;
    bool exceeds_chance = rise * rise > 4 * (delayed + due); /* two standard deviations of the counts */
    return rise > DELAYED_SHARE * fmax(queue->taken, 0) && exceeds_chance;
}

/* ---- The end of the run ---- */

/* A job that no worker ever takes must show too. So each job that still waits goes into `open`, with its age. */
static void close_stamp(const struct sql_jobs *jobs, struct followed_queue *queue, struct committed_row row,
                        struct job_stamp stamp, struct histogram *open) {
    catch_up(jobs, queue, row, &stamp);
    record_wait(jobs, queue, &stamp);
    if (stamp.waits) {
        histogram_record(open, stamp.waited_ns);
    }
}

static void close_stamps(const struct sql_jobs *jobs, struct followed_queue *queue, struct histogram *open) {
    for (struct key_node *node = key_order_from(queue->stamps, INT64_MIN); node != NULL; node = node->links.next) {
        close_stamp(jobs, queue, read_row(queue, node->key), *(struct job_stamp *)key_node_record(node), open);
    }

    /* The other rows are often a long history. With an index, a count shows that none of them waits. */
    bool is_cut_off;
    uint64_t work_max = 1 + (uint64_t)queue->sieve.table->committed_rows / SCAN_DIVISOR;
    if (sql_server_watch(jobs->server, queue->line->count, work_max, &is_cut_off) == (double)open->count) {
        return;
    }
    struct committed_row row = {.key = STORE_KEY_BEFORE_ROWS, .exists = true};
    for (; sql_audit_next(jobs->server->store, queue->sieve.table, &row.key, &row.value); row.key++) {
        if (find_stamp(queue, row.key) == NULL && waits_at(queue, row, sql_server_now_ns(jobs->server))) {
            close_stamp(jobs, queue, row, first_stamp(jobs, queue, row), open);
        }
    }
}

struct job_count sql_jobs_count(struct sql_jobs *jobs, size_t number) {
    struct followed_queue *queue = &jobs->queues[number];
    if (queue->is_counted) {
        return (struct job_count){.taken = queue->taken, .waiting_s = (double)NAN, .wait_p99_s = (double)NAN};
    }

    /* The young among the open jobs must not lower the percentile. */
    struct histogram all = {0};
    close_stamps(jobs, queue, &all);
    histogram_merge(&all, &queue->waits);
    int64_t p99_ns = MAX(histogram_quantile_ns(&queue->waits, 0.99), histogram_quantile_ns(&all, 0.99));
    histogram_free(&all);
    return (struct job_count){.taken = fmax(queue->taken, 0),
                              .waiting_s = queue->waiting_ns / 1e9,
                              .wait_p99_s = p99_ns >= 0 ? (double)p99_ns / 1e9 : (double)NAN,
                              .direct_share = queue->direct_rows / fmax(queue->new_rows, 1),
                              .has_earlier_jobs = queue->has_earlier_jobs,
                              .defers_load = sql_jobs_defers_load(jobs, number)};
}
