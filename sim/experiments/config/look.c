/* look.c - the tables of names and colours. Most colours are those of Okabe and Ito (Color Universal Design, 2008). */
#include "sim/experiments/config/look.h"

#include <string.h>
#include <strings.h>

#include "sim/core/base/text/spelling.h"
#include "sim/core/cc/cc.h"

const struct look_colour look_colours[LOOK_HUES] = {
    [LOOK_BLUE] = {"#0072b2", "#0072b2", "#56b4e9"},   [LOOK_AMBER] = {"#ee9a00", "#9c5c00", "#ffb42e"},
    [LOOK_INK] = {"#1b1f27", "#1b1f27", "#e8eaee"},    [LOOK_GREEN] = {"#009e73", "#007556", "#3fd1a5"},
    [LOOK_PINK] = {"#cc79a7", "#a1467a", "#eda3cc"},   [LOOK_SKY] = {"#56b4e9", "#1c739f", "#b0e0fb"},
    [LOOK_VIOLET] = {"#6236c9", "#6236c9", "#b197ff"}, [LOOK_BROWN] = {"#8a5a33", "#7d4f2a", "#cfa27c"},
    [LOOK_OLIVE] = {"#9aa61f", "#646d0a", "#cbd65a"},  [LOOK_GREY] = {"#8a909b", "#565d69", "#a3abb8"}};

/* The names and colours. An algorithm has the name that the field uses, and an abbreviation such as `occ` has plain words.
 * The entries for single algorithms come first, then the entries for families of algorithms. */
static const struct {
    const char *name;
    struct look look;
} looks[] = {
    {"none", {"No control", LOOK_GREY}},
    {"2pl", {"Locking", LOOK_BLUE}},
    {"2pl-strict", {"Strict locking", LOOK_GREEN}},
    {"2pl-basic", {"Basic locking", LOOK_OLIVE}},
    {"2pl-conservative", {"Conservative locking", LOOK_INK}},
    {"2pl-timeout", {"Locks with timeout", LOOK_VIOLET}},
    {"no-wait", {"No-wait", LOOK_BROWN}},
    {"wait-die", {"Wait-die", LOOK_SKY}},
    {"wound-wait", {"Wound-wait", LOOK_PINK}},
    {"bamboo", {"Bamboo", LOOK_INK}},
    {"escrow", {"Escrow", LOOK_GREEN}},
    {"plor", {"Plor", LOOK_VIOLET}},
    {"wait-depth", {"Wait-depth", LOOK_GREEN}},
    {"mgl", {"Multi-granularity", LOOK_SKY}},
    {"hstore", {"H-Store", LOOK_BROWN}},
    {"vll", {"Lightweight locks", LOOK_SKY}},
    {"calvin", {"Calvin", LOOK_INK}},
    {"lock-rr", {"Repeatable read", LOOK_VIOLET}},
    {"lock-rc", {"Read committed", LOOK_SKY}},
    {"lock-ru", {"Read uncommitted", LOOK_BROWN}},
    {"occ", {"Optimistic", LOOK_AMBER}},
    {"occ-parallel", {"Parallel validation", LOOK_AMBER}},
    {"occ-forward", {"Forward validation", LOOK_BROWN}},
    {"silo", {"Silo", LOOK_GREEN}},
    {"mocc", {"Mostly optimistic", LOOK_PINK}},
    {"polaris", {"Polaris", LOOK_INK}},
    {"tictoc", {"TicToc", LOOK_VIOLET}},
    {"maat", {"MaaT", LOOK_OLIVE}},
    {"aria", {"Aria", LOOK_PINK}},
    {"version-column", {"Version column", LOOK_BROWN}},
    {"si", {"Snapshot isolation", LOOK_GREEN}},
    {"si-fcw", {"First committer wins", LOOK_OLIVE}},
    {"ssi", {"Serializable snapshots", LOOK_VIOLET}},
    {"ssn", {"Serial safety net", LOOK_PINK}},
    {"hekaton", {"Hekaton", LOOK_BROWN}},
    {"mvcc-rc", {"Read committed", LOOK_BLUE}},
    {"to", {"Timestamp ordering", LOOK_OLIVE}},
    {"to-thomas", {"Thomas write rule", LOOK_BROWN}},
    {"mvto", {"Multiversion timestamps", LOOK_INK}},
    {"cicada", {"Cicada", LOOK_SKY}},
    {"postgres", {"PostgreSQL", LOOK_BLUE}},
    {"postgres-rc", {"PostgreSQL", LOOK_BLUE}},
    {"postgres-rr", {"PostgreSQL", LOOK_GREEN}},
    {"postgres-ser", {"PostgreSQL", LOOK_VIOLET}},
    {"mysql", {"MySQL", LOOK_AMBER}},
    {"mariadb", {"MariaDB", LOOK_BROWN}},
    {"innodb-ru", {"InnoDB", LOOK_GREY}},
    {"innodb-rc", {"InnoDB", LOOK_BROWN}},
    {"innodb-rr", {"InnoDB", LOOK_AMBER}},
    {"innodb-ser", {"InnoDB", LOOK_PINK}},
    {"sqlite", {"SQLite", LOOK_SKY}},
    {"sqlite-rollback", {"SQLite", LOOK_SKY}},
    {"sqlite-wal", {"SQLite", LOOK_OLIVE}},
    {"sqlserver", {"SQL Server", LOOK_INK}},
    {"sqlserver-ru", {"SQL Server", LOOK_GREY}},
    {"sqlserver-rc", {"SQL Server", LOOK_INK}},
    {"sqlserver-rcsi", {"SQL Server", LOOK_SKY}},
    {"sqlserver-snapshot", {"SQL Server", LOOK_GREEN}},
    {"sqlserver-rr", {"SQL Server", LOOK_OLIVE}},
    {"sqlserver-ser", {"SQL Server", LOOK_BROWN}},
    {"oracle", {"Oracle", LOOK_PINK}},
    {"oracle-rc", {"Oracle", LOOK_PINK}},
    {"oracle-ser", {"Oracle", LOOK_OLIVE}},
    {"spanner", {"Spanner", LOOK_INK}},
    {"cockroachdb", {"CockroachDB", LOOK_VIOLET}},
    {"cockroachdb-rc", {"CockroachDB", LOOK_SKY}},
    {"tidb-optimistic", {"TiDB", LOOK_BROWN}},
    {"tidb-pessimistic", {"TiDB", LOOK_GREEN}},
    {CC_FAMILY_LOCKING, {"Locking", LOOK_SKY}},
    {CC_FAMILY_OPTIMISTIC, {"Optimistic", LOOK_BROWN}},
    {CC_FAMILY_SNAPSHOTS, {"Snapshots", LOOK_GREEN}},
    {CC_FAMILY_TIMESTAMPS, {"Timestamps", LOOK_OLIVE}},
};
enum { LOOKS = sizeof looks / sizeof looks[0] };

static const char *family_of(const struct cc_ops *algorithm) {
    const char *family = algorithm->engine != NULL ? algorithm->engine->name : algorithm->family;
    return family != NULL ? family : algorithm->name;
}

size_t look_rank(const struct cc_ops *algorithm) {
    for (size_t i = 0; i < LOOKS; i++) {
        if (strcmp(looks[i].name, algorithm->name) == 0 || strcmp(looks[i].name, family_of(algorithm)) == 0) {
            return i;
        }
    }
    return LOOKS;
}

struct look look_of(const struct cc_ops *algorithm) {
    size_t rank = look_rank(algorithm);
    if (rank == LOOKS) {
        return (struct look){family_of(algorithm), LOOK_INK};
    }
    return looks[rank].look;
}

void look_add_legend(const struct cc_ops *algorithm, struct text *out) {
    const char *title = look_of(algorithm).title;
    text_add(out, "%s", title);
    if (algorithm->engine != NULL || !spelling_same_name(title, algorithm->name)) {
        text_add(out, " (%s)", algorithm->name);
    }
}

size_t look_title_length(const char *list) {
    size_t longest = 0;
    for (size_t i = 0; i < cc_registry_count; i++) {
        const char *title = look_of(cc_registry[i]).title;
        size_t length = strlen(title);
        bool starts_list = strncasecmp(list, title, length) == 0 && strcspn(list + length, " ,") == 0;
        if (starts_list && length > longest) {
            longest = length;
        }
    }
    return longest;
}

bool look_suggest(const char *word, struct text *out) {
    const char *names[LOOKS];
    size_t count = 0;
    for (size_t i = 0; i < LOOKS; i++) {
        if (strcasecmp(word, looks[i].look.title) != 0 || cc_find(looks[i].name) == NULL) {
            continue;
        }

        /* postgres stands for postgres-rc and its other levels. */
        bool extends_first = count > 0 && strncmp(looks[i].name, names[0], strlen(names[0])) == 0;
        if (!extends_first) {
            names[count++] = looks[i].name;
        }
    }
    if (count == 0) {
        return false;
    }

    text_add(out, "; did you mean ");
    for (size_t i = 0; i < count; i++) {
        text_add(out, "%s%s", text_separator(i, count, " or "), names[i]);
    }
    text_add(out, "?");
    return true;
}

const struct look_setting look_settings[] = {
    {"variables.optimistic", "0", LOOK_BLUE},
    {"variables.optimistic", "1", LOOK_AMBER},
    {"workload.booking", "for_update", LOOK_BLUE},
    {"workload.booking", "version", LOOK_AMBER},
    {"workload.protection", "lock", LOOK_BLUE},
    {"workload.protection", "version", LOOK_AMBER},
    {0},
};

static const struct {
    const char *metric;
    enum look_hue hue;
} causes[] = {
    {"time_useful_ms", LOOK_GREEN},     {"time_aborted_ms", LOOK_PINK},     {"time_restart_ms", LOOK_SKY},
    {"time_lock_wait_ms", LOOK_VIOLET}, {"time_validation_ms", LOOK_BROWN}, {"time_log_ms", LOOK_OLIVE},
    {"time_admission_ms", LOOK_GREY},   {"time_messages_ms", LOOK_BLUE},    {"time_replicas_ms", LOOK_AMBER},
    {"time_timestamps_ms", LOOK_INK},
};

enum look_hue look_of_cause(const char *metric) {
    for (size_t i = 0; i < sizeof causes / sizeof causes[0]; i++) {
        if (strcmp(causes[i].metric, metric) == 0) {
            return causes[i].hue;
        }
    }
    return LOOK_HUES;
}

/* Full pink is as dark as green, so wasted and useful work would look alike in grey. */
const char *look_fill(enum look_hue hue) { return hue == LOOK_PINK ? "#e8c3d7" : look_colours[hue].light; }
