/* recording_read.c - reads a history file and replays its events to a certifier.
 *
 * Reads of superseded versions are detected from the earlier commits (lineage.h), even if the file does not mark
 * them `dead`. */
#include <inttypes.h>
#include <string.h>

#include "sim/core/certifier/certifier_search.h"
#include "sim/core/certifier/replay/recording_reader.h"

/* ---- Events ---- */

static bool event_begin(struct reader_state *state) {
    uint64_t id = 0;
    if (!reader_take_number(state, &id, INT64_MAX)) {
        return false;
    }
    if (id <= state->newest_id) {
        return reader_fail(state, "the transaction number is too low. Use rising numbers, from 1");
    }

    struct recorded_attempt *attempt = mem_new(1, sizeof *attempt);
    state->newest_id = id;
    attempt->id = id;
    attempt->begin_seq = state->commits;
    attempt->whole = attempt; /* only a branch points to another attempt */
    attempt->node = certifier_begin(state->certifier, id);

    HASH_ADD(hh, state->attempts, id, sizeof attempt->id, attempt);
    return reader_take_end(state);
}

static bool take_level_name(struct reader_state *state, enum certifier_level *level) {
    const char *word = reader_next_word(state);
    for (int i = 0; i < CERTIFIER_LEVELS; i++) {
        if (strcmp(word, certifier_level_names[i]) == 0) {
            *level = (enum certifier_level)i;
            return true;
        }
    }
    return false;
}

/* Reads the level of one attempt. It is ignored if the caller has overridden the file's level. */
static bool event_level(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    enum certifier_level level = CERTIFIER_SER, holds = CERTIFIER_SER;
    if (attempt == NULL) {
        return false;
    }

    bool has_started = attempt->statement > 0 || attempt->whole->next_branch != NULL;
    if (has_started || !take_level_name(state, &level) || !take_level_name(state, &holds)) {
        return reader_fail(state, "`l' must precede the first statement and name two of RU RC RR SI SER");
    }

    if (!state->held_to_other && level != state->verdict->level) {
        certifier_level(state->certifier, attempt->node, level, holds);
    }
    return reader_take_end(state);
}

static bool event_statement(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    uint32_t statement = 0;
    if (attempt == NULL || !reader_take_uint32(state, &statement)) {
        return false;
    }
    if (statement <= attempt->statement) {
        return reader_fail(state, "the statement number is too low. Use rising numbers in each transaction, from 1");
    }

    attempt->statement = statement;
    if (attempt->passed_rows) { /* the previous scan has no `q` line, so these rows cannot be judged */
        attempt->left_out = true;
    }
    attempt->read_any = false;
    attempt->descends = false;
    attempt->undone = false;
    attempt->passed_rows = false;

    certifier_statement(state->certifier, attempt->node, statement);
    return reader_take_end(state);
}

static bool take_flags(struct reader_state *state, struct certifier_read *read) {
    for (const char *word = reader_next_word(state); word[0] != '\0'; word = reader_next_word(state)) {
        if (strcmp(word, "anew") == 0 && read->writer == 0) {
            read->anew = true;
            if (!reader_take_writer(state, &read->under)) {
                return false;
            }
        } else if (strcmp(word, "dirty") == 0) {
            read->dirty = true;
        } else if (strcmp(word, "dead") == 0) {
            read->dead = true;
        } else if (strcmp(word, "kept") == 0) {
            read->kept = true;
        } else {
            return reader_fail(state, "invalid flag of a read. Use dirty, dead, kept or (with writer 0) anew");
        }
    }
    return true;
}

/* Whether the version read was superseded by a commit before the attempt began. */
static bool is_dead(const struct reader_state *state, const struct recorded_attempt *attempt,
                    const struct certifier_read *read) {
    if (read->dirty || read->writer == attempt->id) {
        return false;
    }
    if (read->anew) {
        return lineage_superseded_beneath(state->lineage, read->table, read->key, read->under, attempt->begin_seq);
    }
    return lineage_superseded(state->lineage, read->table, read->key, read->writer, attempt->begin_seq);
}

static bool take_row(struct reader_state *state, uint16_t *table, int64_t *key) {
    return reader_take_table(state, table) && reader_take_integer(state, key);
}

/* Reads the fields ID STATEMENT TABLE KEY WRITER VERSION, and any flags. */
static bool event_read(struct reader_state *state, enum certifier_sight sight) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    struct certifier_read read = {.sight = (uint8_t)sight};
    uint32_t statement;
    if (attempt == NULL || !reader_take_statement(state, attempt, &statement)) {
        return false;
    }
    if (!take_row(state, &read.table, &read.key) || !reader_take_writer(state, &read.writer)) {
        return false;
    }
    if (!reader_take_uint32(state, &read.number) || !take_flags(state, &read)) {
        return false;
    }

    const struct recorded_attempt *writer = reader_find_attempt(state, read.writer);
    bool writer_has_aborted = writer != NULL && writer->node == NULL;
    if (writer_has_aborted) {
        return reader_fail(state, "the version was rolled back before this read");
    }
    if (sight != SIGHT_OWN_VERSION && read.writer == attempt->id) {
        return reader_fail(state, "the transaction reads its own version. Remove the line, or use `o' in a scan");
    }

    read.dirty = writer != NULL && writer != attempt->whole && !writer->committed;
    read.dead |= is_dead(state, attempt, &read);

    /* These notes matter if the statement turns out to be a scan: see event_scan. */
    if (attempt->read_any && read.key < attempt->last_key) {
        attempt->descends = true;
    }
    attempt->read_any = true;
    if (sight == SIGHT_NO_MATCH) {
        attempt->passed_rows = true;
    }
    attempt->last_key = read.key;
    certifier_read(state->certifier, attempt->node, statement, &read);
    return true;
}

static bool take_condition(struct reader_state *state, struct condition *condition) {
    condition->of_id = strcmp(reader_next_word(state), "id") == 0;
    const char *sign = reader_next_word(state);
    size_t at = 0;
    while (at < CONDITION_OPERATORS && strcmp(condition_signs[at], sign) != 0) {
        at++;
    }
    if (at == CONDITION_OPERATORS) {
        return reader_fail(state, "unknown operator. Use one of true = != < <= > >=");
    }

    condition->operator = (enum condition_operator)at;
    return reader_take_integer(state, &condition->modulus) && reader_take_integer(state, &condition->constant);
}

/* Reads the `q` line that ends a scan: ID STATEMENT TABLE FIRST LAST and a condition. The number of a search
 * may follow, and a word for the kind of scan with a second condition. */
static bool event_scan(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    struct certifier_scan scan = {0};
    uint32_t statement;
    if (attempt == NULL || !reader_take_statement(state, attempt, &statement)) {
        return false;
    }
    if (!take_row(state, &scan.table, &scan.first) || !reader_take_integer(state, &scan.last) ||
        !take_condition(state, &scan.condition)) {
        return false;
    }

    const char *word = reader_next_word(state);
    if (strcmp(word, "search") == 0) {
        if (!reader_take_uint32(state, &scan.search)) {
            return false;
        }
        word = reader_next_word(state);
    }
    scan.snapshot = strcmp(word, "snapshot") == 0;
    scan.stepwise = strcmp(word, "stepwise") == 0;
    scan.unordered = scan.snapshot || scan.stepwise || strcmp(word, "unordered") == 0;
    if (scan.unordered && !take_condition(state, &scan.also)) {
        return false;
    }
    if (!scan.unordered && word[0] != '\0') {
        return reader_fail(state, "the line has too many fields");
    }

    bool breaks_order = attempt->descends && !scan.unordered;

    /* A statement that has failed or was rolled back cannot end as a scan either. */
    if (attempt->undone || breaks_order) {
        return reader_fail(state, "a scan's reads must come in ascending order of their keys");
    }
    attempt->passed_rows = false; /* the certifier can judge them now */
    certifier_scan(state->certifier, attempt->node, statement, &scan);
    return reader_take_end(state);
}

static bool event_skip(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    uint16_t table;
    int64_t key;
    if (attempt == NULL || !take_row(state, &table, &key)) {
        return false;
    }
    certifier_skip(state->certifier, attempt->node, table, key);
    return reader_take_end(state);
}

static bool event_unread(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    if (attempt == NULL) {
        return false;
    }
    certifier_unread(state->certifier, attempt->node);
    return reader_take_end(state);
}

/* Reads an event whose only field is the attempt. The reads of a scan come after it. */
static bool event_of_attempt(struct reader_state *state, void (*report)(struct certifier *, struct node *)) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    if (attempt == NULL) {
        return false;
    }
    attempt->read_any = attempt->descends = false;
    report(state->certifier, attempt->node);
    return reader_take_end(state);
}

static bool event_skip_locked(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    if (attempt == NULL) {
        return false;
    }
    attempt->left_out = true;
    return reader_take_end(state);
}

static bool event_fail(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    uint32_t statement = 0;
    if (attempt == NULL || !reader_take_uint32(state, &statement)) {
        return false;
    }
    if (statement == 0 || statement < attempt->statement) {
        return reader_fail(state, "that is not the transaction's current statement");
    }

    /* An engine can refuse a statement before its `s` line. The preceding statement then still counts. */
    if (attempt->passed_rows && statement > attempt->statement) {
        attempt->left_out = true;
    }
    certifier_fail(state->certifier, attempt->node, statement);
    attempt->passed_rows = false;
    attempt->undone = true; /* rejects a later `q` line for the failed statement */
    return reader_take_end(state);
}

static bool event_rollback(struct reader_state *state, void (*report)(struct certifier *, struct node *, uint32_t)) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    uint32_t mark = 0;
    if (attempt == NULL || !reader_take_uint32(state, &mark)) {
        return false;
    }

    report(state->certifier, attempt->node, mark);
    attempt->passed_rows = false;
    attempt->undone = true;
    return reader_take_end(state);
}

/* Reads the fields ID TABLE KEY BEHIND UNDER VERSION BEFORE AFTER. BEHIND wrote the previous version of the row.
 * UNDER wrote the next newer version, or is 0. */
static bool event_install(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    struct certifier_install install = {0};
    if (attempt == NULL || !take_row(state, &install.table, &install.key)) {
        return false;
    }
    if (!reader_take_writer(state, &install.behind) || !reader_take_writer(state, &install.under) ||
        !reader_take_uint32(state, &install.number)) {
        return false;
    }
    if (!reader_take_image(state, &install.before, &install.before_absent) ||
        !reader_take_image(state, &install.after, &install.after_absent)) {
        return false;
    }
    if (install.behind == attempt->id || install.under == attempt->id) {
        return reader_fail(state, "the version has a neighbour from the same transaction. Install each row only once");
    }

    certifier_install(state->certifier, attempt->node, &install);
    vector_push(&attempt->whole->versions,
                ((struct pending_version){.key = install.key, .under = install.under, .table = install.table}));
    return reader_take_end(state);
}

static bool event_overwrite(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    uint64_t writer = 0;
    if (attempt == NULL || !reader_take_writer(state, &writer)) {
        return false;
    }
    if (attempt->whole->versions.count == 0) {
        return reader_fail(state, "the transaction has installed no version. Put `over' after its `i' line");
    }

    certifier_overwrite(state->certifier, attempt->node, writer);
    return reader_take_end(state);
}

static void commit_versions(struct reader_state *state, const struct recorded_attempt *attempt) {
    state->commits++;
    for (size_t i = 0; i < attempt->versions.count; i++) {
        const struct pending_version *pending_version = &attempt->versions.items[i];
        lineage_add(state->lineage, pending_version->table, pending_version->key, attempt->id, pending_version->under,
                    state->commits);
    }
}

static bool is_partly_judged(const struct recorded_attempt *member) {
    while (member != NULL && !member->left_out && !member->passed_rows) {
        member = member->next_branch;
    }
    return member != NULL;
}

static bool event_commit(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_whole(state, READER_RUNNING);
    if (attempt == NULL) {
        return false;
    }

    certifier_commit(state->certifier, attempt->node);
    if (is_partly_judged(attempt)) {
        state->verdict->partly_judged++;
    }
    commit_versions(state, attempt);
    attempt->committed = true;

    /* A distributed attempt stays until its `end` line. */
    if (!state->verdict->distributed) {
        reader_free_attempt(state, attempt);
    }
    return reader_take_end(state);
}

static bool event_abort(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_whole(state, READER_RUNNING);
    if (attempt == NULL) {
        return false;
    }

    certifier_abort(state->certifier, attempt->node);
    attempt->node = NULL;
    state->verdict->aborts++;
    return reader_take_end(state);
}

static bool event_time(struct reader_state *state) {
    int64_t now_ns;
    if (!reader_take_integer(state, &now_ns)) {
        return false;
    }
    if (now_ns < state->now_ns) {
        return reader_fail(state, "time runs backwards");
    }
    state->now_ns = now_ns;
    return reader_take_end(state);
}

static bool event_table(struct reader_state *state) {
    uint16_t table;
    if (!reader_take_table(state, &table)) {
        return false;
    }
    certifier_table(state->certifier, table, reader_next_word(state));
    return reader_take_end(state);
}

static bool event_index(struct reader_state *state) {
    uint16_t table = 0, owner = 0;
    if (!reader_take_table(state, &table) || !reader_take_table(state, &owner)) {
        return false;
    }
    certifier_index(state->certifier, table, owner);
    return reader_take_end(state);
}

/* An `excused` line allows reads of aborted writes, unless the caller chose the level. */
static bool event_excused(struct reader_state *state) {
    if (!state->level_asked) {
        certifier_excuse_aborted_reads(state->certifier);
    }
    return reader_take_end(state);
}

static bool event_waived(struct reader_state *state) {
    state->verdict->is_waived = true;
    return reader_take_end(state);
}

static bool event_assignments(struct reader_state *state) {
    certifier_expect_assignments(state->certifier);
    return reader_take_end(state);
}

static bool event_set(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    struct certifier_assignment set = {0};
    if (attempt == NULL || !reader_take_statement(state, attempt, &set.statement) ||
        !take_row(state, &set.table, &set.key)) {
        return false;
    }
    if (!reader_take_uint32(state, &set.changed) || !reader_take_uint32(state, &set.replaced) ||
        !reader_take_uint32(state, &set.informed_before)) {
        return false;
    }

    certifier_assign(state->certifier, attempt->node, &set);
    return reader_take_end(state);
}

static bool event_unused(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    uint32_t statement = 0;
    if (attempt == NULL || !reader_take_statement(state, attempt, &statement)) {
        return false;
    }
    certifier_drop_source(state->certifier, attempt->node, statement);
    return reader_take_end(state);
}

static bool event_withdrawn(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    uint32_t from = 0, to = 0;
    uint16_t table = 0;
    int64_t key = 0;
    if (attempt == NULL || !reader_take_uint32(state, &from) || !reader_take_uint32(state, &to)) {
        return false;
    }
    if (!take_row(state, &table, &key)) {
        return false;
    }

    certifier_withdraw(state->certifier, attempt->node, from, to, table, key);
    return reader_take_end(state);
}

static bool event_omitted(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    uint32_t search = 0;
    int64_t key = 0;
    if (attempt == NULL || !reader_take_uint32(state, &search) || !reader_take_integer(state, &key)) {
        return false;
    }
    certifier_search_omit(state->certifier, attempt->node, search, key);
    return reader_take_end(state);
}

static bool event_resumed(struct reader_state *state) {
    struct recorded_attempt *attempt = reader_take_member(state, READER_RUNNING);
    uint32_t statement = 0, from = 0;
    uint16_t table = 0;
    if (attempt == NULL || !reader_take_statement(state, attempt, &statement)) {
        return false;
    }
    if (!reader_take_uint32(state, &from) || !reader_take_table(state, &table)) {
        return false;
    }
    if (from <= attempt->resumed_in || from >= statement) {
        return reader_fail(state, "the scan must begin before this statement, and after the previous `resumed' line");
    }

    attempt->resumed_in = statement;
    certifier_resume_scan(state->certifier, attempt->node, from, statement, table);
    return reader_take_end(state);
}

static const struct {
    const char *word;
    bool (*take)(struct reader_state *state);
} named_events[] = {
    {"set", event_set},         {"table", event_table},         {"over", event_overwrite},
    {"excused", event_excused}, {"waived", event_waived},       {"assignments", event_assignments},
    {"unused", event_unused},   {"withdrawn", event_withdrawn}, {"resumed", event_resumed},
    {"omitted", event_omitted}, {"index", event_index},
};

static bool take_event(struct reader_state *state, const char *word) {
    if (state->ended) {
        return reader_fail(state, "a line follows `eof'. Keep each history in its own file");
    }

    /* `sealed` announces that the file ends with `eof`. This reveals a truncated file. */
    if (strcmp(word, "sealed") == 0 || strcmp(word, "eof") == 0) {
        state->sealed = true;
        state->ended = strcmp(word, "eof") == 0;
        return reader_take_end(state);
    }

    if (strcmp(word, "delayed") == 0) {
        return event_of_attempt(state, certifier_delay_snapshot);
    }
    if (strcmp(word, "scanning") == 0) {
        return event_of_attempt(state, certifier_start_scan);
    }
    if (strcmp(word, "aside") == 0) {
        return event_of_attempt(state, certifier_set_aside);
    }

    bool is_one_letter = word[0] != '\0' && word[1] == '\0';
    if (is_one_letter) {
        switch (word[0]) {
        case 't': return event_time(state);
        case 'b': return event_begin(state);
        case 'l': return event_level(state);
        case 's': return event_statement(state);
        case 'q': return event_scan(state);
        case 'k': return event_skip(state);
        case 'j': return event_skip_locked(state);
        case 'x': return event_unread(state);
        case 'f': return event_fail(state);
        case 'u': return event_rollback(state, certifier_rollback);
        case 'g': return event_rollback(state, certifier_back);
        case 'i': return event_install(state);
        case 'c': return event_commit(state);
        case 'a': return event_abort(state);
        default: break;
        }

        /* The letter of a read says what it saw. The letters stand in the order of enum certifier_sight. */
        const char *sight = strchr(recording_sights, word[0]);
        if (sight != NULL) {
            return event_read(state, (enum certifier_sight)(sight - recording_sights));
        }
    }

    for (size_t i = 0; i < sizeof named_events / sizeof named_events[0]; i++) {
        if (strcmp(word, named_events[i].word) == 0) {
            return named_events[i].take(state);
        }
    }
    return reader_take_distributed_event(state, word);
}

/* ---- The file ---- */

/* Returns false at the end of the file or if the line is too long. */
static bool next_line(struct reader_state *state, FILE *file, char *line) {
    size_t length = recording_next_line(file, line, &state->line);
    state->rest = line;
    if (length >= RECORDING_LINE_BYTES) {
        return reader_fail(state, "the line is too long");
    }
    return length > 0;
}

/* Like reader_fail, but keeps the error that next_line may have reported. */
static bool fail_once(struct reader_state *state, const char *sentence) {
    if (state->error->length > 0) {
        return false;
    }
    return reader_fail(state, sentence);
}

static bool take_level(struct reader_state *state, enum certifier_level *level) {
    bool named = strcmp(reader_next_word(state), "level") == 0;
    if (!named || !take_level_name(state, level)) {
        return reader_fail(state, "the second line must be `level' and one of RU RC RR SI SER");
    }
    return reader_take_end(state);
}

static bool take_header(struct reader_state *state, FILE *file, char *line, enum certifier_level *level) {
    bool has_line = next_line(state, file, line);
    state->verdict->distributed = has_line && strcmp(line, recording_magic_distributed) == 0;
    bool is_single_site = has_line && strcmp(line, recording_magic) == 0;
    if (!state->verdict->distributed && !is_single_site) {
        return fail_once(state,
                         "this is not a history file: it does not begin with `ccsim-history 1' or `ccsim-history 2'");
    }

    if (!next_line(state, file, line)) {
        return fail_once(state, "the history ends after its first line");
    }
    return take_level(state, level);
}

/* Whether the line that was just read is complete. */
static bool has_line_end(FILE *file) {
    if (!feof(file)) {
        return true;
    }

    /* After a final CR, the search for an LF meets the end of the file too. A pipe cannot be checked for this. */
    if (fseek(file, -1, SEEK_END) != 0) {
        return true;
    }
    return getc(file) == '\r';
}

static bool expects_eof(const struct reader_state *state) { return state->sealed && !state->ended; }

static bool take_events(struct reader_state *state, FILE *file, char *line) {
    static const char cut_off[] = "the history is cut off before the end of its last line, `eof'. Record it again";
    bool has_events = false;
    while (next_line(state, file, line)) {
        if (!has_line_end(file) && expects_eof(state)) {
            return reader_fail(state, cut_off);
        }
        if (!take_event(state, reader_next_word(state))) {
            return false;
        }
        has_events = true;
    }

    bool line_was_too_long = state->error->length > 0;
    if (line_was_too_long) {
        return false;
    }
    if (expects_eof(state)) {
        return reader_fail(state, cut_off);
    }
    if (!has_events) {
        return reader_fail(state, "the history is cut off after its header. Record it again");
    }
    return true;
}

/* Reads everything after the second line. */
static bool take_body(struct reader_state *state, FILE *file, char *line) {
    if (state->verdict->distributed) {
        if (!next_line(state, file, line)) {
            return fail_once(state, "the history ends after its second line");
        }
        if (!reader_take_real_time(state)) {
            return false;
        }
    }
    return take_events(state, file, line);
}

static void free_attempts(struct reader_state *state) {
    while (state->attempts != NULL) {
        struct recorded_attempt *attempt = state->attempts;
        if (attempt->node != NULL && !attempt->committed) {
            state->verdict->unfinished++;
        }
        reader_free_attempt(state, attempt);
    }
}

bool certifier_judge_history(FILE *file, const char *source, enum certifier_level level,
                             struct recording_verdict *verdict, struct text *error) {
    *verdict = (struct recording_verdict){0};
    struct reader_state state = {.verdict = verdict, .error = error, .source = source};
    char line[RECORDING_LINE_BYTES];
    if (!take_header(&state, file, line, &verdict->level)) {
        return false;
    }

    bool caller_chose_level = level < CERTIFIER_LEVELS;
    if (caller_chose_level) {
        state.level_asked = true;
        state.held_to_other = level != verdict->level;
        verdict->level = level;
    }

    state.certifier = certifier_new(verdict->level, &state.now_ns);
    state.lineage = lineage_new();
    bool good = take_body(&state, file, line);
    certifier_finish(state.certifier);

    verdict->counts = *certifier_counts(state.certifier);
    if (verdict->is_waived) { /* the unnamed anomalies only depart from a snapshot */
        verdict->counts.anomalies = verdict->counts.named;
    }
    text_add(&verdict->witness, "%s", certifier_witness(state.certifier));
    text_add(&verdict->real_time_witness, "%s", certifier_real_time_witness(state.certifier));

    free_attempts(&state);
    lineage_free(state.lineage);
    certifier_free(state.certifier);
    return good;
}

void recording_verdict_free(struct recording_verdict *verdict) {
    text_free(&verdict->witness);
    text_free(&verdict->real_time_witness);
}
