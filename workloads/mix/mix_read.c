/* mix_read.c - builds a mix from the sections of a config, and reports all errors. It parses tables, then
 * transactions (variables before steps), then invariants, regardless of their order in the file. */
#include "sim/core/base/wrap.h"
#include "workloads/mix/mix.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

enum { SUGGESTION_BYTES = 160 };

/* ---- The keys ---- */

struct table_settings {
    int64_t rows;
    double value;
    int index;
    char place[OPTION_NAME_SIZE];
};
struct type_settings {
    double weight, rollback;
    int isolation, declares, begin;
    int64_t max_attempts;
    struct type_rules rules;
    struct option_call delay;
    int read;
    int64_t staleness_ns;
    char site[OPTION_NAME_SIZE];
};
struct invariant_settings {
    int level;
};

#define VALUE_MAX 1e15
enum { INDEX_NONE, INDEX_ON_VALUE };
static const char *const index_names[] = {OPTION_LABEL("none", ""), OPTION_LABEL("v", "an index on the value"), NULL};
static const char *const place_names[] = {"hash", "range", NULL};
static const struct option table_rows[] = {
    {"rows", OPTION_COUNT, offsetof(struct table_settings, rows), "1000", 0, PROGRAM_ROWS_MAX, NULL, OPTION_REQUIRED,
     "number of rows in the table at the start. They have the ids 1, 2, 3, ..."},
    {"value", OPTION_NUMBER, offsetof(struct table_settings, value), "0", -VALUE_MAX, VALUE_MAX, NULL, 0,
     "initial value of each row of the table, a whole number"},
    {"index", OPTION_CHOICE, offsetof(struct table_settings, index), "none", 0, 0, index_names,
     OPTION_ADDED | OPTION_HAS_LABELS,
     "secondary index of the table. v: a non-unique index on the value. Only the models of real engines use it"},
    {"place", OPTION_NAME, offsetof(struct table_settings, place), "range", 0, 0, place_names,
     OPTION_OPTIONAL | OPTION_ADDED, "where the rows of this table are stored. Overrides sites.place"},
};

static const char *const isolation_names[] = {OPTION_LABEL("own", "the algorithm's own level"),
                                              OPTION_LABEL("ru", ""),
                                              OPTION_LABEL("rc", ""),
                                              OPTION_LABEL("rr", ""),
                                              OPTION_LABEL("si", ""),
                                              OPTION_LABEL("ser", ""),
                                              NULL};
static const char *const declares_names[] = {OPTION_LABEL("nothing", "no declaration"),
                                             OPTION_LABEL("read_only", "READ ONLY"),
                                             OPTION_LABEL("deferrable", "READ ONLY DEFERRABLE"), NULL};
static const char *const begin_names[] = {
    OPTION_LABEL("plain", "a plain BEGIN"),          OPTION_LABEL("immediate", "BEGIN IMMEDIATE"),
    OPTION_LABEL("snapshot", "a snapshot at BEGIN"), OPTION_LABEL("message", "a round trip for BEGIN"),
    OPTION_LABEL("autocommit", "autocommit"),        NULL};
static const char *const read_names[] = {OPTION_LABEL("leader", "reads at the leader"),
                                         OPTION_LABEL("follower", "follower reads"), NULL};
/* The choices of restart.delay in their order, without climb and auto. */
static const char *const delay_choices[] = {"distribution",
                                            "adaptive",
                                            "backoff(duration, number, duration)",
                                            "no_jitter(duration, number, duration)",
                                            "equal_jitter(duration, number, duration)",
                                            "decorrelated(duration, duration)",
                                            "brief",
                                            NULL};
static const char *const level_choices[] = {"ru", "rc", "rr", "si", "ser", NULL};

static const struct option type_rows[] = {
    {"weight", OPTION_NUMBER, offsetof(struct type_settings, weight), "1", 0, 1e9, NULL, 0,
     "frequency of this transaction type, relative to the weights of the other types"},
    {"rollback", OPTION_SHARE, offsetof(struct type_settings, rollback), "0", 0, 0, NULL, 0,
     "share of this type's transactions that end with a rollback instead of a commit"},
    {"isolation", OPTION_CHOICE, offsetof(struct type_settings, isolation), "own", 0, 0, isolation_names,
     OPTION_LEVEL | OPTION_HAS_LABELS,
     "isolation level that this transaction type requests. Under a product such as postgres, rr means the level that "
     "the product calls REPEATABLE READ, and so on. own: the algorithm's own level"},
    {"declares", OPTION_CHOICE, offsetof(struct type_settings, declares), "nothing", 0, 0, declares_names,
     OPTION_HAS_LABELS,
     "what this transaction type declares when it begins. read_only: it will not write. deferrable: it is "
     "read-only and waits for a safe snapshot instead of risking an abort"},
    {"begin", OPTION_CHOICE, offsetof(struct type_settings, begin), "plain", 0, 0, begin_names,
     OPTION_ADDED | OPTION_HAS_LABELS,
     "how this transaction type begins. immediate: SQLite's BEGIN IMMEDIATE. snapshot: InnoDB's START TRANSACTION "
     "WITH CONSISTENT SNAPSHOT. message: BEGIN costs a round trip. autocommit: neither BEGIN nor COMMIT costs a "
     "round trip"},
    {"connections", OPTION_COUNT, offsetof(struct type_settings, rules.connections), "2", 1, 16, NULL,
     OPTION_OPTIONAL | OPTION_ADDED,
     "number of connections that a transaction of this type takes from the pool. The transaction begins with one "
     "connection. It takes the others at its step `connect`, or after its first step if it has no `connect`. "
     "Overrides system.connections"},
    {"mpl", OPTION_COUNT, offsetof(struct type_settings, rules.mpl), "1", 1, 1e9, NULL,
     OPTION_OPTIONAL | OPTION_MAY_BE_UNLIMITED | OPTION_ADDED,
     "size of a pool of connections for this transaction type alone. The type then does not use the pool of system.mpl"},
    {"at", OPTION_DURATION, offsetof(struct type_settings, rules.start_ns), "10min", 0, 0, NULL,
     OPTION_OPTIONAL | OPTION_ADDED,
     "this transaction type runs once, at this time after the start of the run, warm-up included. It gets a client of "
     "its own, and its weight is ignored"},
    {"lock_timeout", OPTION_DURATION, offsetof(struct type_settings, rules.lock_timeout_ns), "3s", 0, 0, NULL,
     OPTION_OPTIONAL | OPTION_ADDED,
     "how long a transaction of this type waits for a lock. Overrides the algorithm's lock_timeout, or SQLite's "
     "busy_timeout"},
    {"max_attempts", OPTION_COUNT, offsetof(struct type_settings, max_attempts), "3", 1, 1e9, NULL,
     OPTION_OPTIONAL | OPTION_MAY_BE_UNLIMITED,
     "number of attempts after which a transaction of this type gives up. Overrides restart.max_attempts"},
    {"delay", OPTION_CALL, offsetof(struct type_settings, delay), "10ms", 0, 0, delay_choices, OPTION_OPTIONAL,
     "time before an aborted transaction of this type is retried. Overrides restart.delay"},
    {"site", OPTION_NAME, offsetof(struct type_settings, site), "eu", 0, 0, NULL, OPTION_OPTIONAL | OPTION_ADDED,
     "site of the clients that run this transaction type. Overrides sites.clients"},
    {"read", OPTION_CHOICE, offsetof(struct type_settings, read), "leader", 0, 0, read_names,
     OPTION_ADDED | OPTION_HAS_LABELS,
     "where this transaction type reads. follower: the transaction is read-only and accepts slightly old data, which "
     "a replica at the client's site can serve. Only the distributed databases have followers"},
    {"staleness", OPTION_DURATION, offsetof(struct type_settings, staleness_ns), "5s", 1e-9, 3600, NULL, OPTION_ADDED,
     "age of the data that this transaction type reads with read = follower"},
    {"let NAME", OPTION_TEXT, 0, "uniform(account)", 0, 0, NULL, OPTION_OPTIONAL,
     "a variable that each transaction draws before its first step. A random row of table T is uniform(T), zipf(T, "
     "0.9) or hot(T, 90%, 1%). A number is 5, uniform(1, 10) or chance(50%). sequence(T) is a new id, and last(T) is "
     "the latest new id. `let NAME[3]` draws three different rows. Append `not a` to exclude the row of variable a, "
     "or `sorted` to sort the rows"},
    {"steps", OPTION_TEXT, 0, "r(account a) w(account a, $a+1)", 0, 0, NULL, OPTION_REQUIRED,
     "the steps that a transaction of this type runs, in order. See docs/lookup/transactions.md"},
};
static const struct option invariant_rows[] = {
    {"level", OPTION_CHOICE, offsetof(struct invariant_settings, level), "ser", 0, 0, level_choices, 0,
     "weakest isolation level that guarantees the invariants and the expect() steps"},
    {"NAME", OPTION_TEXT, 0, "sum(account) constant", 0, 0, NULL, OPTION_OPTIONAL,
     "a condition that must hold at the end of a run. Its left side adds or subtracts the terms sum(T), count(T), "
     "min(T), max(T) and commits(TRANSACTION), where T is a table. Then follows `constant` or a comparison with a "
     "number, as in min(account) >= 0"},
};
static const struct option_table table_table = OPTION_TABLE(table_rows, struct table_settings);
static const struct option_table type_table = OPTION_TABLE(type_rows, struct type_settings);
static const struct option_table invariant_table = OPTION_TABLE(invariant_rows, struct invariant_settings);

const struct workload_section mix_sections[] = {
    {"table", true, &table_table, "a table of the workload mix"},
    {"transaction", true, &type_table, "a kind of transaction of the workload mix"},
    {"invariant", false, &invariant_table, "what must hold at the end of a run of the workload mix"},
    {NULL, false, NULL, NULL},
};

static const char let_prefix[] = "let ";

static bool is_let(const char *key) { return strncmp(key, let_prefix, strlen(let_prefix)) == 0; }

const struct option *mix_section_option(const char *section, const char *key) {
    if (strcmp(section, "table") == 0) {
        return option_find(&table_table, key);
    }
    if (strcmp(section, "transaction") == 0) {
        return option_find(&type_table, is_let(key) ? "let NAME" : key);
    }
    return option_find(&invariant_table, strcmp(key, "level") == 0 ? "level" : "NAME");
}

/* ---- Reading one section's settings ---- */

struct mix_reading {
    struct mix_reader reader;
    const struct workload_entry *entries;
    size_t count;
};

/* Points the reader at the start of the entry's value. */
static struct mix_reader *open_entry(struct mix_reading *reading, size_t entry) {
    reading->reader.entry = entry;
    reading->reader.text = reading->reader.at = reading->entries[entry].value;
    reading->reader.failed = false;
    return &reading->reader;
}

/* Returns NAME if `section` has the form `word NAME`, otherwise NULL. */
static const char *section_name(const char *section, const char *word) {
    size_t length = strlen(word);
    if (strncmp(section, word, length) != 0 || section[length] != ' ') {
        return NULL;
    }
    return section + length + strspn(section + length, " ");
}

static size_t section_end(const struct mix_reading *reading, size_t header) {
    size_t end = header + 1;
    while (end < reading->count && reading->entries[end].key != NULL) {
        end++;
    }
    return end;
}

static void unknown_key(struct mix_reading *reading, size_t entry, const struct option_table *table) {
    char suggestion[SUGGESTION_BYTES];
    const char *names[sizeof type_rows / sizeof type_rows[0]]; /* type_rows is the longest table of options */
    size_t count = 0;
    for (size_t i = 0; i < table->count; i++) {
        names[count++] = table->options[i].name;
    }
    const char *key = reading->entries[entry].key;
    text_suggestion(suggestion, sizeof suggestion, key, names, count);
    mix_fail(open_entry(reading, entry), NULL, "unknown key `%s` in [%s]%s", key, reading->entries[entry].section,
             suggestion);
}

/* Parses a section's options into `values`. The caller parses the options of type OPTION_TEXT. */
static void read_options(struct mix_reading *reading, size_t header, const char *word, const struct option_table *table,
                         void *raw_options) {
    options_default(table, raw_options);
    for (size_t i = header + 1; i < section_end(reading, header); i++) {
        const struct option *option = mix_section_option(word, reading->entries[i].key);
        SCOPED_TEXT(error);
        if (option == NULL) {
            unknown_key(reading, i, table);
        } else if (option->type != OPTION_TEXT &&
                   !option_parse(option, reading->entries[i].value, raw_options, &error)) {
            struct mix_reader *reader = open_entry(reading, i);
            mix_fail(reader, reader->text, "%s: %s", option->name, text_string(&error));
        }
    }
}

enum { NO_ENTRY = 0 }; /* entry 0 is a section's header, so no key has this index */

/* Returns the index of the section's entry with this key, or NO_ENTRY. */
static size_t find_key(const struct mix_reading *reading, size_t header, const char *key) {
    for (size_t i = header + 1; i < section_end(reading, header); i++) {
        if (strcmp(reading->entries[i].key, key) == 0) {
            return i;
        }
    }
    return NO_ENTRY;
}

static bool check_name(struct mix_reading *reading, size_t header, const char *name) {
    size_t length = mix_name_length(name);
    if (length == 0 || length > MIX_NAME_MAX || name[length] != '\0') {
        return mix_fail(open_entry(reading, header), NULL,
                        "[%s]: a name has 1 to %d letters, digits and `_`, a letter first",
                        reading->entries[header].section, MIX_NAME_MAX);
    }
    return true;
}

/* ---- Tables ---- */

/* Parses a section [table NAME]. `header` is the index of the entry with that heading. A table with a faulty option
 * is still added, so that the steps can name it. */
static void read_table(struct mix_reading *reading, size_t header, const char *name) {
    struct mix *mix = reading->reader.mix;
    struct table_settings settings = {.rows = 1000}; /* lets parsing continue if `rows` is missing */
    read_options(reading, header, "table", &table_table, &settings);
    if (!check_name(reading, header, name)) {
        return;
    }
    if (mix->tables.count == MIX_TABLES_MAX) {
        mix_fail(open_entry(reading, header), NULL, "a mix has at most %d tables", MIX_TABLES_MAX);
        return;
    }

    size_t value_entry = find_key(reading, header, "value");
    if (find_key(reading, header, "rows") == NO_ENTRY) {
        mix_fail(open_entry(reading, header), NULL, "[table %s] needs `rows`", name);
    }
    bool is_whole = settings.value == (double)(int64_t)settings.value;
    if (value_entry != NO_ENTRY && !is_whole) {
        struct mix_reader *reader = open_entry(reading, value_entry);
        mix_fail(reader, reader->text, "value: expected a whole number");
    }

    struct mix_table table = {.name = mem_string(name),
                              .rows = settings.rows,
                              .value = (int64_t)settings.value,
                              .indexed = settings.index != INDEX_NONE};
    memcpy(table.place, settings.place, sizeof table.place);
    vector_push(&mix->tables, table);
}

/* ---- Transactions ---- */

/* Sets what the type requests when it begins. */
static void set_requests(const struct type_settings *settings, struct mix_type *type) {
    /* isolation_names has `own` first, and then the levels. */
    type->isolation = settings->isolation == 0 ? LEVEL_OWN : settings->isolation - 1;

    int declares = settings->declares;
    bool reads_at_follower = settings->read != 0;
    if (reads_at_follower) {
        type->staleness_ns = settings->staleness_ns;
        if (declares == DECLARES_NOTHING) {
            declares = DECLARES_READ_ONLY;
        }
    }

    /* In the order of begin_names. */
    static const int begins[] = {DECLARES_NOTHING, DECLARES_IMMEDIATE, DECLARES_SNAPSHOT, DECLARES_BEGIN_TRIP,
                                 DECLARES_NO_BEGIN_TRIP};
    type->declares = (enum declaration)(declares | begins[settings->begin]);
    type->autocommit = begins[settings->begin] == DECLARES_NO_BEGIN_TRIP;
}

static void set_type(struct mix_reading *reading, size_t header, const struct type_settings *settings,
                     struct mix_type *type) {
    type->rules = settings->rules;
    type->rules.has_start = find_key(reading, header, "at") != NO_ENTRY;
    type->rules.has_lock_timeout = find_key(reading, header, "lock_timeout") != NO_ENTRY;
    type->weight = type->rules.has_start ? 0 : settings->weight;
    type->rollback = settings->rollback;
    type->draws_rollback = find_key(reading, header, "rollback") != NO_ENTRY;
    memcpy(type->site, settings->site, sizeof type->site);
    set_requests(settings, type);

    type->delay = settings->delay;
    type->has_delay = find_key(reading, header, "delay") != NO_ENTRY;
    type->retry.max_attempts = settings->max_attempts;
}

static void check_declaration(struct mix_reading *reading, size_t header, const struct mix_type *type) {
    const char *key = type->staleness_ns > 0 ? "read" : "declares";
    size_t entry = find_key(reading, header, key);
    bool is_read_only = (type->declares & (DECLARES_READ_ONLY | DECLARES_DEFERRABLE)) != 0;
    if (is_read_only && type->writes && entry != NO_ENTRY) {
        struct mix_reader *reader = open_entry(reading, entry);
        mix_fail(reader, reader->text, "%s: the steps of `%s` write or lock rows", key, type->name);
    }
}

/* Parses a section [transaction NAME]. `header` is the index of the entry with that heading. mix_fail only records
 * an error, so parsing goes on and finds further ones. */
static void read_type(struct mix_reading *reading, size_t header, const char *name) {
    struct mix *mix = reading->reader.mix;
    struct type_settings settings = {0};
    read_options(reading, header, "transaction", &type_table, &settings);
    if (!check_name(reading, header, name)) {
        return;
    }
    if (mix->types.count == MIX_TYPES_MAX) {
        mix_fail(open_entry(reading, header), NULL, "a mix has at most %d kinds of transaction", MIX_TYPES_MAX);
        return;
    }

    vector_push(&mix->types, ((struct mix_type){.name = mem_string(name)}));
    struct mix_type *type = &mix->types.items[mix->types.count - 1];
    set_type(reading, header, &settings, type);

    for (size_t i = header + 1; i < section_end(reading, header); i++) {
        if (is_let(reading->entries[i].key)) {
            mix_read_variable(open_entry(reading, i), type, reading->entries[i].key + strlen(let_prefix));
        }
    }

    size_t steps = find_key(reading, header, "steps");
    if (steps != NO_ENTRY) {
        mix_read_steps(open_entry(reading, steps), type);
    } else {
        mix_fail(open_entry(reading, header), NULL, "[transaction %s] needs `steps`", name);
    }
    check_declaration(reading, header, type);

    mix->value_count += type->value_count;
    mix->value_count_max = MAX(mix->value_count_max, type->value_count);
    mix->seen_count_max = MAX(mix->seen_count_max, type->seen_count);
    mix->weight += type->weight;
}

/* ---- Invariants ---- */

static bool read_type_name(struct mix_reader *reader, int *type) {
    char name[MIX_NAME_MAX + 1], suggestion[SUGGESTION_BYTES];
    const char *names[MIX_TYPES_MAX];
    size_t count = reader->mix->types.count;
    mix_skip_blanks(reader);
    const char *at = reader->at;
    if (!mix_read_name(reader, "a transaction", name)) {
        return false;
    }

    for (size_t i = 0; i < count; i++) {
        names[i] = reader->mix->types.items[i].name;
        if (strcmp(names[i], name) == 0) {
            *type = (int)i;
            return true;
        }
    }
    return mix_fail(reader, at, "unknown transaction `%s`%s", name,
                    text_suggestion(suggestion, sizeof suggestion, name, names, count));
}

static bool read_measured_name(struct mix_reader *reader, struct mix_invariant_term *term) {
    if (term->measure == MIX_COMMITS) {
        return read_type_name(reader, &term->of);
    }
    return mix_read_table_name(reader, &term->of);
}

static bool read_measure(struct mix_reader *reader, struct mix_invariant_term *term) {
    /* In the order of enum mix_measure. */
    static const char *const words[] = {"sum", "count", "min", "max", "commits"};
    enum { WORDS = sizeof words / sizeof words[0] };
    char word[MIX_NAME_MAX + 1], suggestion[SUGGESTION_BYTES];
    mix_skip_blanks(reader);
    const char *at = reader->at;
    if (!mix_read_name(reader, "sum(T), count(T), min(T), max(T) or commits(TRANSACTION)", word)) {
        return false;
    }

    size_t measure = 0;
    while (measure < WORDS && strcasecmp(words[measure], word) != 0) {
        measure++;
    }
    if (measure == WORDS) {
        return mix_fail(reader, at, "unknown measure `%s`%s", word,
                        text_suggestion(suggestion, sizeof suggestion, word, words, WORDS));
    }
    term->measure = (enum mix_measure)measure;

    return mix_expect(reader, "(") && read_measured_name(reader, term) && mix_expect(reader, ")");
}

static int64_t term_at_start(const struct mix *mix, const struct mix_invariant_term *term) {
    if (term->measure == MIX_COMMITS) {
        return 0;
    }

    const struct mix_table *table = &mix->tables.items[term->of];
    switch (term->measure) {
    case MIX_SUM: return wrap_multiply(table->rows, table->value);
    case MIX_COUNT: return table->rows;
    default: return table->value; /* all rows start with it, so it is the minimum and the maximum */
    }
}

static int64_t at_start(const struct mix *mix, const struct mix_invariant *invariant) {
    int64_t total = 0;
    for (size_t i = 0; i < invariant->term_count; i++) {
        const struct mix_invariant_term *term = &invariant->terms[i];
        total = wrap_add(total, wrap_multiply(term->sign, term_at_start(mix, term)));
    }
    return total;
}

static bool read_relation(struct mix_reader *reader, struct mix_invariant *invariant) {
    if (mix_take_word(reader, "constant")) {
        invariant->operator = CONDITION_EQ;
        invariant->constant = at_start(reader->mix, invariant);
        return true;
    }
    mix_skip_blanks(reader);
    if (strchr("=<>!", *reader->at) == NULL || *reader->at == '\0') {
        return mix_fail(reader, reader->at, "expected `constant`, or one of = != < <= > >= and a number");
    }
    return mix_read_operator(reader, &invariant->operator) &&
           mix_read_integer(reader, "a whole number", &invariant->constant);
}

static bool read_invariant(struct mix_reader *reader, struct mix_invariant *invariant) {
    int sign = 1;
    do {
        if (invariant->term_count == MIX_TESTS_MAX) {
            return mix_fail(reader, reader->at, "an invariant has at most %d terms", MIX_TESTS_MAX);
        }
        struct mix_invariant_term *term = &invariant->terms[invariant->term_count++];
        term->sign = sign;
        if (!read_measure(reader, term)) {
            return false;
        }
        sign = mix_sees(reader, "-") ? -1 : 1;
    } while (mix_take(reader, "+") || mix_take(reader, "-"));

    SCOPED_TEXT(text);
    text_add_bytes(&text, reader->text, (size_t)(reader->at - reader->text));
    invariant->text = mem_string(text_trim(text.bytes));
    return read_relation(reader, invariant) && mix_expect_end(reader);
}

static void read_invariants(struct mix_reading *reading, size_t header) {
    struct mix *mix = reading->reader.mix;
    struct invariant_settings settings = {0};
    read_options(reading, header, "invariant", &invariant_table, &settings);
    mix->level = settings.level;

    for (size_t i = header + 1; i < section_end(reading, header); i++) {
        if (strcmp(reading->entries[i].key, "level") != 0) {
            struct mix_invariant invariant = {.name = mem_string(reading->entries[i].key)};
            read_invariant(open_entry(reading, i), &invariant);
            vector_push(&mix->invariants, invariant);
        }
    }
}

/* ---- The whole mix ---- */

static void each_section(struct mix_reading *reading, const char *word,
                         void (*read)(struct mix_reading *reading, size_t header, const char *name)) {
    for (size_t i = 0; i < reading->count; i = section_end(reading, i)) {
        const char *name = section_name(reading->entries[i].section, word);
        if (name != NULL) {
            read(reading, i, name);
        }
    }
}

static void fail_without_entry(struct mix_reading *reading, const char *sentence) {
    reading->reader.has_errors = true;
    reading->reader.faults->add(reading->reader.faults->context, WORKLOAD_NO_ENTRY, WORKLOAD_WHOLE, sentence);
}

struct mix *mix_read(const struct workload_entry *entries, size_t count, const struct workload_faults *faults) {
    struct mix *mix = mem_new(1, sizeof *mix);
    struct mix_reading reading = {.reader = {.faults = faults, .mix = mix}, .entries = entries, .count = count};
    mix->level = LEVEL_SER;

    each_section(&reading, "table", read_table);
    each_section(&reading, "transaction", read_type);
    for (size_t i = 0; i < count; i = section_end(&reading, i)) {
        if (strcmp(entries[i].section, "invariant") == 0) {
            read_invariants(&reading, i);
        }
    }

    if (mix->types.count == 0) {
        fail_without_entry(&reading, "the workload mix needs a section [transaction NAME]");
    } else if (mix->weight <= 0 && !reading.reader.has_errors) {
        fail_without_entry(&reading, "all transactions have the weight 0 or a start time (`at`)");
    }
    if (reading.reader.has_errors) {
        mix_free(mix);
        return NULL;
    }

    for (size_t i = 0; i < mix->types.count; i++) {
        struct mix_type *type = &mix->types.items[i];
        /* Only now is this pointer safe: the types move while their vector grows. */
        type->retry.delay = type->has_delay ? &type->delay : NULL;
        type->rules.has_own_retry = type->has_delay || type->retry.max_attempts != 0;
        mix_analyze_flow(mix, type);
        type->plannable = mix_is_plannable(type);
    }
    return mix;
}

void mix_free(struct mix *mix) {
    if (mix == NULL) {
        return;
    }

    for (size_t i = 0; i < mix->tables.count; i++) {
        mem_free(mix->tables.items[i].name);
    }

    for (size_t i = 0; i < mix->types.count; i++) {
        struct mix_type *type = &mix->types.items[i];
        for (size_t k = 0; k < type->variables.count; k++) {
            mem_free(type->variables.items[k].name);
        }
        mem_free(type->name);
        vector_free(&type->variables);
        vector_free(&type->terms);
        vector_free(&type->program);
    }

    for (size_t i = 0; i < mix->invariants.count; i++) {
        mem_free(mix->invariants.items[i].name);
        mem_free(mix->invariants.items[i].text);
    }

    vector_free(&mix->tables);
    vector_free(&mix->types);
    vector_free(&mix->invariants);
    mem_free(mix);
}
