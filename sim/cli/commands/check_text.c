#include "sim/cli/commands/check_text.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/terminal.h"
#include "sim/schedules/judge/findings.h"
#include "sim/schedules/locks/lock_steps.h"

enum { PIPE_WIDTH = 80, WIDTH_MAX = 110, EDGES_SHOWN = 30, CAVEATS_SHOWN = 10, ORDERS_SHOWN = 24, ORDER_TXNS_MAX = 20 };
enum { REASON_COLUMN = 31, STEPS_COLUMN = 14, SECTION_INDENT = 4 };

static const char *const level_titles[JUDGE_LEVELS] = {"READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ",
                                                       "SNAPSHOT ISOLATION", "SERIALIZABLE"};

enum judge_answer check_level_answer(const struct verdict *verdict, enum judge_level level) {
    if (verdict->broken[level].found) {
        return JUDGE_NO;
    }
    return level >= JUDGE_RR && caveats_leave_open(&verdict->caveats) ? JUDGE_OPEN : JUDGE_YES;
}

/* Returns the phenomenon of the schedule that the level's locks prevent, or ANOMALY_COUNT if there is none. */
static enum anomaly_name breach_as_written(const struct verdict *verdict, enum judge_level level) {
    return verdict_lock_breach(verdict, level, false);
}

static bool is_allowed_with_early_commits(const struct verdict *verdict, enum judge_level level) {
    return verdict_lock_breach(verdict, level, true) == ANOMALY_COUNT;
}

enum judge_answer check_lock_answer(const struct verdict *verdict, enum judge_level level) {
    if (level == JUDGE_SI || breach_as_written(verdict, level) != ANOMALY_COUNT) {
        return JUDGE_NO;
    }
    return level >= JUDGE_RR && caveats_leave_open(&verdict->caveats) ? JUDGE_OPEN : JUDGE_YES;
}

const char *check_reason(const struct verdict *verdict, enum judge_property property) {
    if (verdict_answer(verdict, property) != verdict->properties[property]) {
        return "a step passed over rows, which may hide a conflict";
    }
    return text_string(&verdict->reasons[property]);
}

/* Adds words behind a margin of `indent` columns, `column` of which are used in the first line. */
static void add_wrapped(struct text *out, size_t column, size_t indent, const char *words) {
    size_t width = terminal_width(stdout);
    if (width == TERMINAL_UNLIMITED) {
        width = PIPE_WIDTH;
    }

    if (column < indent) {
        text_add(out, "%*s", (int)(indent - column), "");
    }
    terminal_add_wrapped(out, words, indent, MIN(width, WIDTH_MAX));
    text_add(out, "\n");
}

/* Adds words to a line that is already filled up to `column`. Further lines are indented to that column. */
static void add_at_column(struct text *out, size_t column, const char *words) {
    add_wrapped(out, column, column, words);
}

static void add_order_or_cycle(struct text *out, const struct verdict *verdict) {
    enum { SHOWN_MAX = 20 };
    bool cycle = verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_NO;
    for (size_t i = 0; i < verdict->order_count && i < SHOWN_MAX; i++) {
        if (i > 0) {
            text_add(out, cycle ? " -> " : " ");
        }
        text_add(out, "T%" PRId64, verdict->order[i]);
    }

    if (verdict->order_count > SHOWN_MAX) {
        text_add(out, " ... (%zu in all)", verdict->order_count);
    } else if (cycle) {
        text_add(out, " -> T%" PRId64, verdict->order[0]);
    }
}

static void add_cycle(const struct verdict *verdict, struct text *out) {
    SCOPED_TEXT(name);
    text_add(out, "the cycle ");
    add_order_or_cycle(out, verdict);
    if (findings_name_cycle(verdict, &name)) {
        text_add(out, ": %s, see below", text_string(&name));
    } else {
        text_add(out, ". %s", check_reason(verdict, JUDGE_CONFLICT_SERIALIZABLE));
    }
}

static void add_reason(const struct verdict *verdict, enum judge_property property, struct text *out) {
    enum judge_answer answer = verdict_answer(verdict, property);
    /* The judge adds the commits that a schedule omits. `otherwise` says how another placing of them would change
     * the answer, such as "yes if T1 commits before T2". */
    const struct text *otherwise = &verdict->otherwise[property];
    bool may_rest_on_assumption = answer == JUDGE_YES || otherwise->length > 0;
    if (may_rest_on_assumption) {
        bool is_added = caveats_add_assumption(&verdict->caveats, out);
        if (is_added) {
            text_add(out, ": ");
        }
    }

    bool fails_with_added_commits = answer == JUDGE_NO && caveats_have_added_commits(&verdict->caveats);
    if (property == JUDGE_CONFLICT_SERIALIZABLE && answer == JUDGE_NO) {
        add_cycle(verdict, out);
        if (fails_with_added_commits) {
            text_add(out, ". This is assuming that all its transactions commit; a rollback of one removes the cycle");
        }
        return;
    }

    if (property == JUDGE_CONFLICT_SERIALIZABLE && answer == JUDGE_YES && verdict->order_count > 0) {
        text_add(out, "in the order ");
        add_order_or_cycle(out, verdict);
        text_add(out, ": ");
    }
    text_add(out, "%s", check_reason(verdict, property));

    bool is_serializability = property == JUDGE_CONFLICT_SERIALIZABLE || property == JUDGE_VIEW_SERIALIZABLE;
    if (otherwise->length > 0) {
        text_add(out, "; %s", text_string(otherwise));
    } else if (fails_with_added_commits && is_serializability) {
        text_add(out, ", assuming that all transactions commit");
    } else if (fails_with_added_commits) {
        text_add(out, "; no other placing of the commits makes it %s", property_texts[property].name);
    }
}

static void add_properties(struct text *out, const struct verdict *verdict, enum judge_property from,
                           enum judge_property to) {
    static const char *const answers[] = {[JUDGE_NO] = "no", [JUDGE_YES] = "yes", [JUDGE_OPEN] = "not judged: "};
    for (enum judge_property p = from; p <= to; p++) {
        SCOPED_TEXT(words);
        add_reason(verdict, p, &words);
        text_add(out, "  %-21s  %-6s", property_texts[p].name, answers[verdict_answer(verdict, p)]);
        add_at_column(out, REASON_COLUMN, text_string(&words));
    }
}

bool check_list_orders(const struct verdict *verdict, struct judge_orders *orders) {
    *orders = (struct judge_orders){0};
    if (verdict_answer(verdict, JUDGE_CONFLICT_SERIALIZABLE) == JUDGE_OPEN || verdict->committed > ORDER_TXNS_MAX) {
        return false;
    }
    verdict_list_orders(verdict, ORDERS_SHOWN, orders);
    return true;
}

static void add_listed(struct text *out, const struct verdict *verdict, const struct judge_orders *orders,
                       size_t order) {
    for (size_t i = 0; i < verdict->committed; i++) {
        text_add(out, "%sT%" PRId64, i > 0 ? " " : "", orders->numbers.items[order * verdict->committed + i]);
    }
}

/* Adds "T1 T2 T3; T1 T3 T2". */
static void add_orders(struct text *out, const struct verdict *verdict, const struct judge_orders *orders,
                       size_t count_max) {
    for (size_t i = 0; i < orders->count && i < count_max; i++) {
        if (i > 0) {
            text_add(out, "; ");
        }
        add_listed(out, verdict, orders, i);
    }
    if (orders->has_more || orders->count > count_max) {
        text_add(out, "; and more");
    }
}

static void add_all_orders(struct text *out, const struct verdict *verdict) {
    struct judge_orders orders;
    if (check_list_orders(verdict, &orders) && orders.count > 0 && verdict->committed > 1) {
        text_add(out, "\nConflict-equivalent serial orders: %s%zu\n", orders.has_more ? "more than " : "",
                 orders.count);
        for (size_t i = 0; i < orders.count; i++) {
            text_add(out, "  ");
            add_listed(out, verdict, &orders, i);
            text_add(out, "\n");
        }
    }
    vector_free(&orders.numbers);
}

static bool rule_holds(const struct lock_verdict *locks, int rule) { return locks->broken_at[rule] == 0; }

static int count_rules(const struct schedule *schedule) {
    return schedule->has_tree ? LOCK_RULES : LOCK_RULE_HIERARCHY;
}

/* Names the transactions after the first that are not two-phase. */
static void add_further_not_two_phase(struct text *out, const struct lock_verdict *locks) {
    size_t end = MIN(locks->not_two_phase.count, 1 + EDGES_SHOWN);
    for (size_t i = 1; i < end; i++) {
        const char *separator = i == 1 ? ". Also not two-phase: " : ", ";
        text_add(out, "%sT%" PRId64, separator, locks->not_two_phase.items[i]);
    }
    if (end < locks->not_two_phase.count) {
        text_add(out, ", ...");
    }
}

static void add_locking(struct text *out, const struct schedule *schedule) {
    struct lock_verdict locks;
    lock_steps_judge(&locks, schedule);
    text_add(out, "\nDo the lock steps follow the rules of locking?\n");

    /* The rules before LOCK_RULE_LEGAL are its two parts. They are shown only if it is broken. */
    bool is_legal = rule_holds(&locks, LOCK_RULE_LEGAL);
    int first_rule = is_legal ? LOCK_RULE_LEGAL : LOCK_RULE_WELL_FORMED;
    for (int rule = first_rule; rule < count_rules(schedule); rule++) {
        SCOPED_TEXT(reason);
        if (rule == LOCK_RULE_LEGAL && !is_legal) {
            text_add(&reason, "it needs both lines above");
        } else {
            text_add(&reason, "%s", text_string(&locks.reasons[rule]));
        }
        if (rule == LOCK_RULE_TWO_PHASE) {
            add_further_not_two_phase(&reason, &locks);
        }

        text_add(out, "  %-21s  %-6s", lock_rule_names[rule], rule_holds(&locks, rule) ? "yes" : "no");
        add_at_column(out, REASON_COLUMN, text_string(&reason));
    }
    lock_verdict_free(&locks);
}

struct edges {
    struct text *out;
    size_t count;
    bool has_steps; /* whether the summary shows the steps */
    int64_t from;   /* the transaction at which the summary's last edge starts */
};

static void add_edge(int64_t from, int64_t to, const char *steps, void *user) {
    struct edges *edges = user;
    edges->count++;
    if (edges->count <= EDGES_SHOWN) {
        SCOPED_TEXT(arrow);
        text_add(&arrow, "  T%" PRId64 " -> T%" PRId64, from, to);
        text_add(edges->out, "%s", text_string(&arrow));
        add_wrapped(edges->out, arrow.length, MAX(arrow.length + 1, STEPS_COLUMN), steps);
    }
}

static void add_graph(struct text *out, const struct schedule *schedule) {
    struct edges edges = {.out = out};
    text_add(out, "\nConflict graph: the order that conflicts require");
    if (schedule->step_count > JUDGE_PAIRS_MAX) {
        text_add(out, " (adjacent conflicts only)");
    }
    text_add(out, "\n");

    judge_each_conflict(schedule, add_edge, &edges);
    if (edges.count == 0) {
        text_add(out, "  no conflicts\n");
    } else if (edges.count > EDGES_SHOWN) {
        text_add(out, "  and %zu more; --dot prints all edges\n", edges.count - EDGES_SHOWN);
    }
}

/* Adds each line of `lines` as an indented paragraph, and frees them. */
static void add_section(struct text *out, const char *title, struct text *lines) {
    text_add(out, "\n%s\n", title);
    if (lines->length == 0) {
        text_add(out, "  none\n");
    }

    for (char *rest = lines->bytes; rest != NULL;) {
        const char *line = strsep(&rest, "\n");
        if (line[0] == '\0') {
            break;
        }
        text_add(out, "  ");
        add_wrapped(out, SECTION_INDENT, SECTION_INDENT, line);
    }
    text_free(lines);
}

/* Adds the levels that have this answer, and returns their number. */
static size_t list_levels(struct text *out, const struct verdict *verdict, check_level_test *test,
                          enum judge_answer answer) {
    size_t count = 0;
    for (enum judge_level level = 0; level < JUDGE_LEVELS; level++) {
        if (test(verdict, level) == answer) {
            text_add(out, "%s%s", count > 0 ? ", " : "", level_titles[level]);
            count++;
        }
    }
    return count;
}

static void add_definition(struct text *out, const struct verdict *verdict, const char *name, check_level_test *test) {
    SCOPED_TEXT(assumption);
    SCOPED_TEXT(open);
    text_add(out, "%s: ", name);
    if (list_levels(out, verdict, test, JUDGE_YES) == 0) {
        text_add(out, "none");
    } else if (test == check_level_answer && caveats_add_assumption(&verdict->caveats, &assumption)) {
        text_add(out, " (%s)", text_string(&assumption));
    }
    text_add(out, ".");

    if (list_levels(&open, verdict, test, JUDGE_OPEN) > 0) {
        text_add(out, " Levels not judged: %s.", text_string(&open));
    }
}

/* Names the weakest level whose locks would have stopped the schedule. Then lists the levels that would allow it if
 * each transaction committed right after its last step. */
static void add_lock_reason(struct text *out, const struct verdict *verdict) {
    SCOPED_TEXT(with_early_commits);
    bool is_explained = false;
    for (enum judge_level level = 0; level < JUDGE_LEVELS; level++) {
        if (level == JUDGE_SI) {
            continue; /* it has no definition by locks */
        }
        enum anomaly_name breach = breach_as_written(verdict, level);
        bool locks_allow_it = breach == ANOMALY_COUNT;
        if (locks_allow_it) {
            continue;
        }

        if (!is_explained) {
            text_add(out, " The locks of %s prevent the ", level == JUDGE_RU ? "every level" : level_titles[level]);
            anomaly_add_name(breach, out);
            text_add(out, ".");
            is_explained = true;
        }

        bool is_undecided = level >= JUDGE_RR && caveats_leave_open(&verdict->caveats);
        if (!is_undecided && is_allowed_with_early_commits(verdict, level)) {
            text_add(&with_early_commits, "%s%s", with_early_commits.length > 0 ? ", " : "", level_titles[level]);
        }
    }

    if (with_early_commits.length > 0) {
        text_add(out,
                 " This assumes that the commits come last. If each transaction commits right after its last step, "
                 "these allow it: %s.",
                 text_string(&with_early_commits));
    }
}

static void add_levels(struct text *out, const struct verdict *verdict, int required) {
    struct text lines = {0};
    add_definition(&lines, verdict, "by locks (Berenson et al.)", check_lock_answer);
    add_lock_reason(&lines, verdict);
    text_add(&lines, "\n");

    add_definition(&lines, verdict, "by outcome (Adya)", check_level_answer);
    if (verdict->broken[JUDGE_SI].needs_late_commits) {
        text_add(&lines, " SNAPSHOT ISOLATION allows it only if the writers commit before the next snapshot is taken.");
    } else if (verdict->broken[JUDGE_SI].found && !verdict->broken[JUDGE_SER].found) {
        text_add(&lines, " SNAPSHOT ISOLATION forbids reading or overwriting a concurrent transaction's write.");
    }

    /* Without a required level there is nothing to report, just as with a level that allows the schedule. */
    enum judge_answer answer =
        required == CHECK_NO_LEVEL ? JUDGE_YES : check_level_answer(verdict, (enum judge_level)required);
    if (answer == JUDGE_NO) {
        text_add(&lines, "\nBy outcome, %s, as required, does not allow it: %s", level_titles[required],
                 text_string(&verdict->broken[required].witness));
    } else if (answer == JUDGE_OPEN) {
        text_add(&lines, "\n%s is required, but was not judged.", level_titles[required]);
    }
    add_section(out, "Isolation levels that allow it", &lines);
}

static void add_caveats(struct text *out, const struct caveats *caveats) {
    for (size_t i = 0; i < caveats->count && i < CAVEATS_SHOWN; i++) {
        text_add(out, "Note: ");
        add_at_column(out, strlen("Note: "), text_string(&caveats->items[i].sentence));
    }
    if (caveats->count > CAVEATS_SHOWN) {
        size_t omitted = caveats->count - CAVEATS_SHOWN;
        text_add(out, "%zu more %s listed with --json.\n", omitted, omitted == 1 ? "note is" : "notes are");
    }
}

static void add_count(struct text *out, size_t count, const char *what, bool *first) {
    if (count > 0) {
        text_add(out, "%s%zu %s", *first ? "" : ", ", count, what);
        *first = false;
    }
}

void check_text(const struct schedule *schedule, const char *written, const struct verdict *verdict, int required,
                struct text *out) {
    bool first = true;
    add_at_column(out, 0, written);
    add_count(out, verdict->committed, "committed", &first);
    add_count(out, verdict->rolled_back, "rolled back", &first);
    add_count(out, verdict->unfinished, "unfinished (left out like those rolled back)", &first);
    text_add(out, "\n");
    add_caveats(out, &verdict->caveats);

    if (schedule->lock_count > 0) {
        add_locking(out, schedule);
    }
    text_add(out, "\nIs the schedule equivalent to running the transactions one after another?\n");
    add_properties(out, verdict, JUDGE_CONFLICT_SERIALIZABLE, JUDGE_VIEW_SERIALIZABLE);
    text_add(out, "\nAre rollbacks safe for other transactions? (each line implies the one above)\n");
    add_properties(out, verdict, JUDGE_RECOVERABLE, JUDGE_RIGOROUS);
    add_graph(out, schedule);
    add_all_orders(out, verdict);

    struct text lines = {0}; /* each add_section empties it */
    findings_add_anomalies(verdict, &lines);
    add_section(out, "Anomalies: harm done to committed transactions", &lines);
    findings_add_phenomena(verdict, &lines);
    add_section(out, "Phenomena: patterns of steps that can cause anomalies", &lines);
    add_levels(out, verdict, required);
}

/* --- --brief --- */

static void add_brief_order(struct text *out, const struct verdict *verdict) {
    enum { BRIEF_ORDERS = 4 };
    enum judge_answer answer = verdict_answer(verdict, JUDGE_CONFLICT_SERIALIZABLE);
    struct judge_orders orders;
    SCOPED_TEXT(assumption);
    if (answer == JUDGE_OPEN) {
        text_add(out, "not judged: %s", check_reason(verdict, JUDGE_CONFLICT_SERIALIZABLE));
        return;
    }

    if (answer == JUDGE_NO) {
        text_add(out, "no, cycle ");
    } else if (verdict->committed > 0) {
        text_add(out, "yes, as ");
    } else {
        text_add(out, "yes, no transaction commits");
    }

    if (check_list_orders(verdict, &orders) && orders.count > 0) {
        add_orders(out, verdict, &orders, BRIEF_ORDERS);
    } else {
        add_order_or_cycle(out, verdict);
    }

    if (answer == JUDGE_NO && verdict_answer(verdict, JUDGE_VIEW_SERIALIZABLE) == JUDGE_YES) {
        text_add(out, " (but view-serializable)");
    } else if (answer == JUDGE_YES && !caveats_have_added_commits(&verdict->caveats)) {
        if (caveats_add_assumption(&verdict->caveats, &assumption)) {
            text_add(out, " (%s)", text_string(&assumption));
        }
    }
    vector_free(&orders.numbers);
}

/* Lists the classes from `recoverable` upwards, and stops at the first that the schedule fails, because it fails all
 * stricter ones too. Returns that class, or JUDGE_PROPERTIES if it fails none. */
static enum judge_property add_brief_rollbacks(struct text *out, const struct verdict *verdict) {
    enum judge_property broken = JUDGE_PROPERTIES;
    bool depends_on_commits = false;
    for (enum judge_property property = JUDGE_RECOVERABLE; property < JUDGE_PROPERTIES; property++) {
        if (verdict->otherwise[property].length > 0) {
            depends_on_commits = true;
        }

        if (property > JUDGE_RECOVERABLE) {
            text_add(out, ", ");
        }
        if (verdict->properties[property] != JUDGE_YES) {
            text_add(out, "not %s", property_texts[property].name);
            broken = property;
            break;
        }
        text_add(out, "%s", property_texts[property].name);
    }

    if (depends_on_commits) {
        text_add(out, " (assuming that the commits come last)");
    }
    return broken;
}

/* The schedule must have a step with this number. */
static const struct schedule_step *step_numbered(const struct schedule *schedule, uint32_t number) {
    struct schedule_cursor cursor = {0};
    const struct schedule_step *step = schedule_next_step(schedule, &cursor);
    while (step->number < number) {
        step = schedule_next_step(schedule, &cursor);
    }
    return step;
}

/* Names each offending step in brackets, or gives the reasons in further lines. */
static void add_brief_locks(struct text *out, const struct schedule *schedule, const struct verdict *verdict,
                            bool has_reasons) {
    static const char *const names[LOCK_RULES] = {[LOCK_RULE_STRICT] = "strict 2PL",
                                                  [LOCK_RULE_RIGOROUS] = "rigorous 2PL",
                                                  [LOCK_RULE_HIERARCHY] = "following the hierarchy"};
    struct lock_verdict locks;
    SCOPED_TEXT(reasons);
    lock_steps_judge(&locks, schedule);

    for (int rule = LOCK_RULE_LEGAL; rule < count_rules(schedule); rule++) {
        bool requires_locks_to_end = rule == LOCK_RULE_STRICT || rule == LOCK_RULE_RIGOROUS;
        if (requires_locks_to_end && !rule_holds(&locks, rule - 1)) {
            continue; /* the weaker rule before it is broken already */
        }

        if (rule > LOCK_RULE_LEGAL) {
            text_add(out, ", ");
        }
        const char *name = names[rule] != NULL ? names[rule] : lock_rule_names[rule];
        if (rule_holds(&locks, rule)) {
            text_add(out, "%s", name);
            continue;
        }

        text_add(out, "not %s", name);
        if (has_reasons) {
            text_add(&reasons, "\n%s", text_string(&locks.reasons[rule]));
            continue;
        }
        const struct schedule_step *step = step_numbered(schedule, locks.broken_at[rule]);
        text_add(out, " (%.*s, step %" PRIu32 ")", (int)step->length, step->text, step->number);
        if (requires_locks_to_end && caveats_have_added_commits(&verdict->caveats)) {
            text_add(out, ", assuming that the commits come last");
        }
    }

    text_add(out, "%s", text_string(&reasons));
    lock_verdict_free(&locks);
}

static void add_brief_anomalies(struct text *out, const struct verdict *verdict) {
    SCOPED_TEXT(lines);
    findings_add_anomalies(verdict, &lines);
    if (lines.length == 0) {
        text_add(out, "none");
    }

    for (const char *line = text_string(&lines); *line != '\0'; line += strcspn(line, "\n") + 1) {
        if (line > lines.bytes) {
            text_add(out, "; ");
        }
        size_t name_length = strcspn(line, ":\n");
        text_add_bytes(out, line, name_length);
    }
}

void check_brief(const struct schedule *schedule, const struct verdict *verdict, struct text *out) {
    text_add(out, "conflict-serializable: ");
    add_brief_order(out, verdict);
    text_add(out, "\nrollbacks:             ");
    add_brief_rollbacks(out, verdict);
    if (schedule->lock_count > 0) {
        text_add(out, "\nlocking:               ");
        const bool has_reasons = false;
        add_brief_locks(out, schedule, verdict, has_reasons);
    } else {
        text_add(out, "\nanomalies:             ");
        add_brief_anomalies(out, verdict);
    }
    text_add(out, "\n");
}

/* --- the summary --- */

enum { SUMMARY_LINES = 14, SUMMARY_MARGIN = 23 }; /* the command adds a 15th line */

/* How much the summary says. Each level adds to the one before it, and the highest level that fits is printed. */
enum detail { DETAIL_ANSWERS, DETAIL_INPUT, DETAIL_LOCKS, DETAIL_ANOMALIES, DETAIL_ROLLBACKS, DETAIL_EDGES };

/* Adds the lines of `words` beside the label, and frees them. */
static void add_row(struct text *out, const char *label, struct text *words) {
    for (char *rest = words->bytes; rest != NULL;) {
        const char *line = strsep(&rest, "\n");
        if (line[0] == '\0') {
            break;
        }
        text_add(out, "%s", label);
        add_wrapped(out, strlen(label), SUMMARY_MARGIN, line);
        label = "";
    }
    text_free(words);
}

static void add_summary_edge(int64_t from, int64_t to, const char *steps, void *user) {
    struct edges *edges = user;
    edges->count++;
    if (edges->count > EDGES_SHOWN) {
        if (edges->count == EDGES_SHOWN + 1) {
            text_add(edges->out, " ... (--dot prints all edges)");
        }
    } else if (edges->has_steps) {
        text_add(edges->out, "T%" PRId64 " -> T%" PRId64 ": %s\n", from, to, steps);
    } else if (edges->count > 1 && from == edges->from) {
        text_add(edges->out, ",T%" PRId64, to);
    } else {
        text_add(edges->out, "%sT%" PRId64 "->T%" PRId64, edges->count > 1 ? "; " : "", from, to);
    }
    edges->from = from;
}

static void add_summary(struct text *out, const struct schedule *schedule, const struct verdict *verdict, int required,
                        enum detail detail) {
    static const char *const answers[] = {[JUDGE_NO] = "no", [JUDGE_YES] = "yes", [JUDGE_OPEN] = "not judged"};
    struct text words = {0}; /* each add_row empties it */
    add_brief_order(&words, verdict);
    add_row(out, "conflict-serializable", &words);

    enum judge_answer by_view = verdict_answer(verdict, JUDGE_VIEW_SERIALIZABLE);
    bool is_only_by_view = by_view == JUDGE_YES && verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_NO;
    text_add(&words, "%s", answers[by_view]);
    if (is_only_by_view && verdict->view_order.length > 0) {
        text_add(&words, ", as%s", verdict->view_order.bytes); /* the order begins with a blank */
    }
    add_row(out, "view-serializable", &words);

    enum judge_property broken = add_brief_rollbacks(&words, verdict);
    bool has_broken_class = broken < JUDGE_PROPERTIES;
    if (has_broken_class && detail >= DETAIL_ROLLBACKS) {
        text_add(&words, "\n%s", check_reason(verdict, broken));
    }
    add_row(out, "rollbacks", &words);

    if (schedule->lock_count > 0) {
        add_brief_locks(&words, schedule, verdict, detail >= DETAIL_LOCKS);
        add_row(out, "locking", &words);
    }

    struct edges edges = {.out = &words, .has_steps = detail >= DETAIL_EDGES};
    judge_each_conflict(schedule, add_summary_edge, &edges);
    if (words.length == 0) {
        text_add(&words, "no conflicts");
    }
    add_row(out, schedule->step_count > JUDGE_PAIRS_MAX ? "adjacent conflicts" : "conflict graph", &words);

    if (detail >= DETAIL_ANOMALIES) {
        findings_add_anomalies(verdict, &words);
    }
    if (words.length == 0) {
        add_brief_anomalies(&words, verdict);
    }
    add_row(out, "anomalies", &words);

    if (required != CHECK_NO_LEVEL) {
        static const char *const endings[] = {
            [JUDGE_NO] = "does not allow it", [JUDGE_YES] = "allows it", [JUDGE_OPEN] = "was not judged"};
        text_add(&words, "%s %s", level_titles[required],
                 endings[check_level_answer(verdict, (enum judge_level)required)]);
        add_row(out, "required level", &words);
    }
}

static size_t count_lines(const struct text *text) {
    size_t count = 0;
    for (size_t i = 0; i < text->length; i++) {
        if (text->bytes[i] == '\n') {
            count++;
        }
    }
    return count;
}

void check_summary(const struct schedule *schedule, const char *written, const struct verdict *verdict, int required,
                   struct text *out) {
    /* Each try searches the conflicts again, and the steps of a long schedule never fit. */
    int detail = schedule->step_count > JUDGE_PAIRS_MAX ? DETAIL_ANSWERS : DETAIL_EDGES;
    for (; detail >= DETAIL_ANSWERS; detail--) {
        text_clear(out);
        if (detail >= DETAIL_INPUT) {
            add_at_column(out, 0, written);
        }
        add_summary(out, schedule, verdict, required, (enum detail)detail);
        if (detail >= DETAIL_INPUT) {
            add_caveats(out, &verdict->caveats);
        }

        if (count_lines(out) <= SUMMARY_LINES) {
            return;
        }
    }
}
