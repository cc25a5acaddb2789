/* play_json.c - a played schedule as one JSON object. Steps are numbered from 0, in the order written. */
#include "sim/schedules/show/play.h"

#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/schedules/show/play_statements.h"

static json_t *number_of(const struct play *play, uint32_t txn) { return json_integer(play->schedule->txns[txn]); }

static json_t *reason_name(unsigned reason) { return json_string(reason_texts[reason].name); }

/* Sets the key to the text, and clears the text. */
static void move_text(json_t *object, const char *key, struct text *text) {
    json_object_set_new(object, key, json_string(text_string(text)));
    text_clear(text);
}

static json_t *json_content(const struct play_row *row) { return row->absent ? json_null() : json_integer(row->value); }

static json_t *json_rows(const struct play *play, const struct play_row *rows, size_t count) {
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        const struct play_row *row = &rows[i];
        json_t *pair = json_array();
        json_array_append_new(pair, json_string(play->schedule->rows[row->row].name));
        json_array_append_new(pair, json_content(row));
        json_array_append_new(list, pair);
    }
    return list;
}

static json_t *json_lock(const struct play *play, const struct play_lock *lock) {
    json_t *object = json_object();
    json_t *row = json_null();
    if (lock->level != PLAY_ON_ROW) {
        SCOPED_TEXT(granule);
        play_add_granule(play, lock, &granule);
        json_object_set_new(object, "granule", json_string(text_string(&granule)));
    } else if (lock->row != PLAY_NONE) {
        row = json_string(play->schedule->rows[lock->row].name);
    }

    bool table_has_name = lock->table > 0; /* table 0 is the unnamed one */
    if (table_has_name && lock->level != PLAY_ON_DATABASE) {
        json_object_set_new(object, "table", json_string(play->schedule->tables[lock->table]));
    }
    if (play->has_sites) {
        json_object_set_new(object, "site", json_string(play->schedule->sites[lock->site]));
    }

    json_object_set_new(object, "row", row);
    json_object_set_new(object, "gap", json_boolean(lock->gap));
    json_object_set_new(object, "transaction", number_of(play, lock->txn));
    json_object_set_new(object, "mode", json_string(lock->mode));
    json_object_set_new(object, "granted", json_boolean(!lock->waits));
    return object;
}

static json_t *json_locks(const struct play *play, const struct play_moment *moment) {
    json_t *list = json_array();
    for (size_t i = moment->first_lock; i < moment->first_lock + moment->lock_count; i++) {
        json_array_append_new(list, json_lock(play, &play->locks.items[i]));
    }
    return list;
}

static json_t *json_step(const struct play *play, uint32_t index, bool with_locks) {
    const struct play_step *step = &play->steps[index];
    json_t *object = json_object();
    SCOPED_TEXT(op);
    play_add_op(play, index, &op);
    json_object_set_new(object, "op", json_string(text_string(&op)));
    json_object_set_new(object, "outcome", json_string(play_outcome_names[step->outcome]));

    if (step->waited) {
        json_t *list = json_array();
        for (size_t i = 0; i < step->waits_for.count; i++) {
            json_array_append_new(list, json_integer((json_int_t)step->waits_for.items[i]));
        }
        json_object_set_new(object, "waits_for", list);
    }
    if (step->resumed_after != PLAY_NONE) {
        bool is_wounded = step->reason == REASON_WOUNDED && play->algorithm->distributed != NULL;
        json_object_set_new(object, is_wounded ? "wounded_after" : "resumed_after",
                            json_integer((json_int_t)step->resumed_after));
    }
    if (step->ran_after != PLAY_NONE) {
        json_object_set_new(object, "ran_after", json_integer((json_int_t)step->ran_after));
    }

    if (step->reason != REASON_NONE) {
        json_object_set_new(object, "reason", reason_name(step->reason));
    }
    if (step->has_rows) {
        json_object_set_new(object, "rows", json_rows(play, step->rows.items, step->rows.count));
    }
    if (step->has_count) {
        json_object_set_new(object, "count", json_integer(step->count));
    }
    if (with_locks) {
        json_object_set_new(object, "locks", json_locks(play, &play->moments[index]));
    }
    return object;
}

static json_t *json_ends(const struct play *play) {
    json_t *list = json_array();
    for (size_t i = 0; i < play->ends.count; i++) {
        json_t *pair = json_array();
        json_array_append_new(pair, number_of(play, play->ends.items[i].txn));
        json_array_append_new(pair, json_string(play_end_names[play->ends.items[i].kind]));
        json_array_append_new(list, pair);
    }
    return list;
}

static json_t *json_killed(const struct play *play) {
    json_t *list = json_array();
    for (size_t i = 0; i < play->killed.count; i++) {
        json_t *triple = json_array();
        json_array_append_new(triple, number_of(play, play->killed.items[i].txn));
        json_array_append_new(triple, json_integer((json_int_t)play->killed.items[i].step));
        json_array_append_new(triple, reason_name(play->killed.items[i].reason));
        json_array_append_new(list, triple);
    }
    return list;
}

static json_t *json_final(const struct play *play) {
    json_t *object = json_object();
    for (size_t i = 0; i < play->schedule->row_count; i++) {
        if (play->final[i].present) {
            json_object_set_new(object, play->schedule->rows[i].name, json_integer(play->final[i].value));
        }
    }
    return object;
}

static json_t *json_printed(const struct play *play) {
    json_t *list = json_array();
    for (size_t i = 0; i < play->printed.count; i++) {
        struct fraction value = play->printed.items[i].value;
        json_t *pair = json_array();
        json_array_append_new(pair, json_integer(play->printed.items[i].written->txn));
        if (value.denominator == 1) {
            json_array_append_new(pair, json_integer(value.numerator));
        } else {
            json_array_append_new(pair, json_real((double)value.numerator / (double)value.denominator));
        }
        json_array_append_new(list, pair);
    }
    return list;
}

static json_t *json_sites(const struct schedule *schedule) {
    json_t *object = json_object();
    for (size_t i = 0; i < schedule->row_count; i++) {
        json_object_set_new(object, schedule->rows[i].name, json_string(schedule->sites[schedule->rows[i].site]));
    }
    return object;
}

json_t *play_json_answer(enum judge_answer answer) {
    return answer == JUDGE_OPEN ? json_null() : json_boolean(answer == JUDGE_YES);
}

static json_t *json_found(const struct verdict *verdict, enum anomaly_name from, enum anomaly_name to,
                          json_t *witnesses) {
    json_t *list = json_array();
    for (enum anomaly_name name = from; name <= to; name++) {
        const struct judge_finding *finding = &verdict->anomalies[name];
        if (finding->found) {
            json_array_append_new(list, json_string(anomaly_texts[name].name));
            json_object_set_new(witnesses, anomaly_texts[name].name, json_string(text_string(&finding->witness)));
        }
    }
    return list;
}

json_t *play_json_add_findings(const struct verdict *verdict, json_t *object) {
    json_t *witnesses = json_object();
    json_object_set_new(object, "phenomena", json_found(verdict, ANOMALY_P0, ANOMALY_A5B, witnesses));
    json_object_set_new(object, "anomalies", json_found(verdict, ANOMALY_G0, ANOMALY_G2, witnesses));
    return witnesses;
}

static json_t *json_verdict(const struct play *play) {
    const struct verdict *verdict = &play->verdict;
    if (!play->judged) {
        return json_null();
    }

    json_t *object = json_object();
    json_t *order = json_array();
    for (enum judge_property p = 0; p < JUDGE_PROPERTIES; p++) {
        json_object_set_new(object, judge_property_keys[p], play_json_answer(verdict_answer(verdict, p)));
    }

    enum judge_answer serializable = verdict_answer(verdict, JUDGE_CONFLICT_SERIALIZABLE);
    if (serializable == JUDGE_YES && play_read_uncommitted_value(play)) {
        serializable = JUDGE_NO; /* the conflict graph does not show reads of values that were never committed */
    }
    json_object_set_new(object, "serializable", play_json_answer(serializable));

    for (size_t i = 0; i < verdict->order_count; i++) {
        json_array_append_new(order, json_integer(verdict->order[i]));
    }
    bool has_serial_order = verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_YES;
    json_object_set_new(object, has_serial_order ? "serial_order" : "cycle", order);
    json_t *witnesses = play_json_add_findings(verdict, object);
    json_object_set_new(object, "witnesses", witnesses);
    return object;
}

json_t *play_json_caveats(const struct caveats *caveats) {
    json_t *list = json_array();
    for (size_t i = 0; i < caveats->count; i++) {
        const struct caveat *caveat = &caveats->items[i];
        json_t *object = json_pack("{s:s}", "kind", caveat_kind_names[caveat->kind]);
        if (caveat_has_txn(caveat)) {
            json_object_set_new(object, "transaction", json_integer(caveat->txn));
        }
        json_object_set_new(object, "message", json_string(text_string(&caveat->sentence)));
        json_array_append_new(list, object);
    }
    return list;
}

static json_t *json_caveats(const struct play *play) {
    json_t *list = play_json_caveats(&play->verdict.caveats);
    SCOPED_TEXT(note);
    if (product_add_caveat(play->product, &note)) {
        const char *kind = caveat_kind_names[CAVEAT_MODEL_DIFFERENCE];
        json_array_append_new(list, json_pack("{s:s, s:s}", "kind", kind, "message", note.bytes));
    }
    return list;
}

static json_t *json_chances(const struct play *play) {
    json_t *list = json_array();
    for (enum play_chance chance = 0; chance < PLAY_CHANCES; chance++) {
        if (play->depends_on[chance].length > 0) {
            SCOPED_TEXT(message);
            text_add(&message, "The outcome depends on %s.", text_string(&play->depends_on[chance]));
            json_array_append_new(
                list, json_pack("{s:s, s:s}", "kind", play_chance_names[chance], "message", text_string(&message)));
        }
    }
    return list;
}

/* ---- The story: events, states and conflicts ---- */

static json_t *json_program(const struct play *play, struct text *words) {
    json_t *list = json_array();
    for (uint32_t i = 0; i < play->step_count; i++) {
        json_t *object = json_object();
        play_add_op(play, i, words);
        move_text(object, "op", words);
        json_object_set_new(object, "transaction", number_of(play, play->step_txns[i]));
        play_add_words(play, i, words);
        move_text(object, "words", words);
        json_array_append_new(list, object);
    }
    return list;
}

static void set_outcome(const struct play *play, const struct play_event *event, json_t *object) {
    json_object_set_new(object, "outcome", json_string(play_outcome_names[event->outcome]));
    if (event->reason != REASON_NONE) {
        json_object_set_new(object, "reason", reason_name(event->reason));
    }

    if (event->outcome == PLAY_ABORT) {
        json_object_set_new(object, "ends", json_string(play_end_names[PLAY_ABORTED]));
    } else if (event->outcome == PLAY_OK && play_step_commits(play, event->step)) {
        json_object_set_new(object, "ends", json_string(play_end_names[PLAY_COMMIT]));
    } else if (event->outcome == PLAY_OK && play_step_kind(play, event->step) == SCHEDULE_ROLLBACK) {
        json_object_set_new(object, "ends", json_string(play_end_names[PLAY_ROLLBACK]));
    }

    if (play_event_writes(play, event)) {
        bool is_change = event->rows.count > 0 && event->rows.items[0].is_change;
        json_object_set_new(object, is_change ? "added" : "wrote",
                            json_rows(play, event->rows.items, event->rows.count));
    }
}

/* `scratch` is an empty text to work in. move_text empties it again. */
static json_t *json_event(const struct play *play, const struct play_event *event, struct text *scratch) {
    static const char *const kinds[] = {[PLAY_DONE] = "done",         [PLAY_WAITS] = "waits",
                                        [PLAY_PUT_OFF] = "put_off",   [PLAY_RESUMED] = "resumed",
                                        [PLAY_LATE] = "late",         [PLAY_LATE_WAITS] = "late_waits",
                                        [PLAY_KILLED] = "killed",     [PLAY_BACK] = "back",
                                        [PLAY_DEADLOCK] = "deadlock", [PLAY_TIMER] = "timer"};

    json_t *object = json_object();
    json_object_set_new(object, "kind", json_string(kinds[event->kind]));
    json_object_set_new(object, "during", json_integer(event->during));
    if (event->step != PLAY_NONE) {
        json_object_set_new(object, "step", json_integer(event->step));
    }

    if (event->txn != PLAY_NONE) {
        json_object_set_new(object, "transaction", number_of(play, event->txn));
        if (event->kind != PLAY_BACK) {
            set_outcome(play, event, object);
        }
        play_add_result(play, event, scratch);
        move_text(object, "result", scratch);
    }

    if (event->kind == PLAY_DEADLOCK) {
        json_t *cycle = json_array();
        for (uint32_t i = 0; i < event->count; i++) {
            json_array_append_new(cycle, number_of(play, play->cycles.items[event->first + i]));
        }
        json_object_set_new(object, "cycle", cycle);
    }

    play_add_sentence(play, event, scratch);
    move_text(object, "sentence", scratch);
    return object;
}

/* `scratch` is an empty text to work in. move_text empties it again. */
static json_t *json_span(const struct play *play, enum play_topic topic, const struct play_span *span,
                         struct text *scratch) {
    json_t *object = topic == PLAY_TOPIC_LOCKS ? json_lock(play, &span->lock) : json_object();
    if (topic == PLAY_TOPIC_LOCKS) {
        play_add_resource(play, &span->lock, scratch);
        move_text(object, "on", scratch);
    } else if (topic == PLAY_TOPIC_WAITS) {
        json_object_set_new(object, "transaction", json_integer(span->wait.waiter));
        json_object_set_new(object, "for", json_integer(span->wait.blocker));
    } else {
        const struct play_version *version = &span->version;
        json_object_set_new(object, "row", json_string(play->schedule->rows[version->content.row].name));
        json_object_set_new(object, version->content.is_change ? "change" : "value", json_content(&version->content));
        json_object_set_new(object, "writer", version->txn == PLAY_NONE ? json_null() : number_of(play, version->txn));
        json_object_set_new(object, "state", json_string(play_version_state_names[version->state]));
    }

    json_object_set_new(object, "from", json_integer(span->from));
    json_object_set_new(object, "until", json_integer(span->until));
    return object;
}

static json_t *json_states(const struct play *play, struct text *words) {
    static const char *const keys[PLAY_TOPICS] = {"waits", "locks", "versions"};
    json_t *object = json_object();
    json_object_set_new(object, "recorded", json_integer((json_int_t)play->recorded_events));
    for (enum play_topic topic = 0; topic < PLAY_TOPICS; topic++) {
        json_t *list = json_array();
        for (size_t i = 0; i < play->spans[topic].count; i++) {
            json_array_append_new(list, json_span(play, topic, &play->spans[topic].items[i], words));
        }
        json_object_set_new(object, keys[topic], list);
    }
    return object;
}

static json_t *json_conflicts(const struct play *play) {
    json_t *list = json_array();
    for (size_t i = 0; i < play->conflicts.count; i++) {
        const struct judge_conflict *conflict = &play->conflicts.items[i];
        json_t *object = json_object();
        json_t *ops = json_array();
        json_object_set_new(object, "from", json_integer(conflict->from));
        json_object_set_new(object, "to", json_integer(conflict->to));
        json_object_set_new(object, "kind", json_string(conflict->kind));
        json_object_set_new(object, "row", json_string(play->schedule->rows[conflict->row].name));
        json_array_append_new(ops, json_string(text_string(&conflict->ops[0])));
        json_array_append_new(ops, json_string(text_string(&conflict->ops[1])));
        json_object_set_new(object, "ops", ops);
        json_object_set_new(object, "sentence", json_string(text_string(&conflict->sentence)));
        json_array_append_new(list, object);
    }
    return list;
}

static void set_lines(json_t *object, const char *key, const struct text *lines) {
    json_t *list = json_array();
    for (const char *line = text_string(lines); *line != '\0'; line = strchr(line, '\n') + 1) {
        json_array_append_new(list, json_stringn(line, strcspn(line, "\n")));
    }
    json_object_set_new(object, key, list);
}

static void set_display(const struct play *play, size_t event, json_t *object, struct text *words) {
    if (play->algorithm->display != NULL) {
        set_lines(object, "remarks", &play->events.items[event].remarks);
        play_display_add_state(play, event, words);
        set_lines(object, "state", words);
        text_clear(words);
    }
}

static void set_story(const struct play *play, json_t *object) {
    SCOPED_TEXT(words);
    json_t *events = json_array();
    for (size_t i = 0; i < play->events.count; i++) {
        json_t *event = json_event(play, &play->events.items[i], &words);
        set_display(play, i, event, &words);
        json_array_append_new(events, event);
    }

    json_object_set_new(object, "program", json_program(play, &words));
    json_object_set_new(object, "events", events);
    json_object_set_new(object, "states", json_states(play, &words));
    json_object_set_new(object, "conflicts", json_conflicts(play));
    play_add_conclusion(play, &words);
    move_text(object, "conclusion", &words);
}

/* ---- The whole play ---- */

json_t *play_json(const struct play *play, bool locks) {
    json_t *object = json_object();
    json_t *steps = json_array();
    json_object_set_new(object, "algorithm", json_string(play->algorithm->name));
    for (uint32_t i = 0; i < play->written_count; i++) {
        json_array_append_new(steps, json_step(play, i, locks));
    }
    json_object_set_new(object, "steps", steps);

    json_object_set_new(object, "product", play->product != NULL ? json_string(play->product) : json_null());
    json_object_set_new(object, "level",
                        play->algorithm->product != NULL ? json_string(level_sql_names[play->level]) : json_null());
    json_object_set_new(object, "ends", json_ends(play));
    json_object_set_new(object, "killed", json_killed(play));
    json_object_set_new(object, "final", json_final(play));
    json_object_set_new(object, "printed", json_printed(play));
    json_object_set_new(object, "ran", json_string(text_string(&play->ran)));
    json_object_set_new(object, "verdict", json_verdict(play));
    json_object_set_new(object, "caveats", json_caveats(play));
    json_object_set_new(object, "depends_on", json_chances(play));

    if (play->has_sites) {
        json_object_set_new(object, "sites", json_sites(play->schedule));
    }
    if (play->mixed) {
        json_object_set_new(object, "levels_broken", json_boolean(play->levels_broken));
    }
    if (play->has_story) {
        set_story(play, object);
    }
    return object;
}

/* Adds the SQL to an object that play_json has returned. */
void play_json_add_sql(const struct play *play, json_t *object) {
    SCOPED_TEXT(sql);
    play_sql_add_setup(play, &sql);
    json_object_set_new(object, "sql_setup", json_string(text_string(&sql)));

    for (uint32_t i = 0; i < play->written_count; i++) {
        json_t *step = json_array_get(json_object_get(object, "steps"), i);
        const struct engine_error *error = play_sql_error(play, i, play->steps[i].reason);
        text_clear(&sql);
        play_sql_add_step(play, i, &sql);
        json_object_set_new(step, "sql", json_string(text_string(&sql)));
        if (play_sql_after(play, i) != NULL) {
            json_object_set_new(step, "sql_after", json_string(play_sql_after(play, i)));
        }
        if (error != NULL) {
            json_object_set_new(step, "error_code", json_string(error->code));
            json_object_set_new(step, "error_text", json_string(error->text));
        }
    }

    if (!play->has_story) {
        return;
    }
    text_clear(&sql);
    /* A story also has the array "program". move_text clears `sql` after each step. */
    for (uint32_t i = 0; i < play->step_count; i++) {
        play_sql_add_step(play, i, &sql);
        move_text(json_array_get(json_object_get(object, "program"), i), "sql", &sql);
    }
}
