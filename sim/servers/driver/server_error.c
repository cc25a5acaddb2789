#include "sim/servers/driver/server_error.h"

#include <string.h>

static const struct server_error {
    const char *code, *words; /* the message must contain `words` */
    enum reason reason;       /* REASON_NONE stands for SERVER_REFUSAL */
} errors[] = {
    /* PostgreSQL */
    {"40P01", "", REASON_DEADLOCK},
    {"40001", "read/write", REASON_SSI_PIVOT},
    {"40001", "", REASON_WRITE_CONFLICT},
    {"55P03", "timeout", REASON_TIMEOUT},
    {"55P03", "", REASON_NOWAIT},
    {"57014", "timeout", REASON_TIMEOUT},
    {"44000", "", REASON_NONE},
    {"P0001", "", REASON_NONE},
    /* MySQL and MariaDB */
    {"1213", "", REASON_DEADLOCK},
    {"1205", "", REASON_TIMEOUT},
    {"3024", "", REASON_TIMEOUT},
    {"1969", "", REASON_TIMEOUT},
    {"3572", "", REASON_NOWAIT},
    {"1020", "", REASON_WRITE_CONFLICT},
    {"1048", "", REASON_NONE},
    {"1062", "", REASON_NONE},
    {"1216", "", REASON_NONE},
    {"1217", "", REASON_NONE},
    {"1364", "", REASON_NONE},
    {"1369", "", REASON_NONE},
    {"1451", "", REASON_NONE},
    {"1452", "", REASON_NONE},
    {"1643", "", REASON_NONE},
    {"1644", "", REASON_NONE},
    {"1761", "", REASON_NONE},
    {"1762", "", REASON_NONE},
    {"3819", "", REASON_NONE},
    {"4025", "", REASON_NONE},
    /* SQLite */
    {"SQLITE_BUSY", "", REASON_BUSY},
    {"SQLITE_BUSY_SNAPSHOT", "", REASON_BUSY_SNAPSHOT},
};

/* lc_messages translates PostgreSQL's words, but not the name of the source file that raises an error. */
static enum reason reason_of_source(const char *code, const char *message, const char *source) {
    if (strcmp(code, "40001") == 0 && strcmp(source, "predicate.c") == 0) {
        return REASON_SSI_PIVOT;
    }

    /* Only the words tell pg_cancel_backend from a statement's timeout. */
    bool may_be_timeout = strcmp(code, "55P03") == 0 || strcmp(code, "57014") == 0;
    if (may_be_timeout && strcmp(source, "postgres.c") == 0 && strstr(message, "user request") == NULL) {
        return REASON_TIMEOUT;
    }
    return REASON_NONE;
}

enum server_verdict server_error_judge(const char *code, const char *message, const char *source, enum reason *reason) {
    *reason = source != NULL ? reason_of_source(code, message, source) : REASON_NONE;
    if (*reason != REASON_NONE) {
        return SERVER_CONFLICT;
    }

    for (size_t i = 0; i < sizeof errors / sizeof *errors; i++) {
        const struct server_error *error = &errors[i];
        if (strcmp(code, error->code) == 0 && strstr(message, error->words) != NULL) {
            *reason = error->reason;
            return error->reason != REASON_NONE ? SERVER_CONFLICT : SERVER_REFUSAL;
        }
    }

    /* An SQLSTATE has five characters, and its class 23 holds the violations of constraints. */
    bool is_postgres_constraint = strlen(code) == 5 && strncmp(code, "23", 2) == 0;
    bool is_sqlite_constraint = strstr(code, "SQLITE_CONSTRAINT") == code;
    return is_postgres_constraint || is_sqlite_constraint ? SERVER_REFUSAL : SERVER_MISTAKE;
}

static const struct server_shortage {
    const char *code;
    const char *words; /* the message must contain them */
} shortages[] = {
    /* PostgreSQL */
    {"53000", ""}, /* insufficient resources */
    {"53100", ""}, /* disk full */
    {"53200", ""}, /* out of memory */
    {"53300", ""}, /* too many connections */
    {"53400", "temp_file_limit"},
    {"58030", ""}, /* I/O error */
    {"XX000", "Disk quota exceeded"},
    /* MySQL and MariaDB */
    {"3", ""},    /* error writing a file */
    {"1004", ""}, /* cannot create a file */
    {"1005", "No more room"},
    {"1005", "No space left"},
    {"1006", ""}, /* cannot create a database */
    {"1021", ""}, /* disk full */
    {"1026", ""}, /* error writing a file */
    {"1030", ""}, /* the storage engine has failed */
    {"1037", ""}, /* out of memory */
    {"1041", ""}, /* out of memory */
    {"1114", ""}, /* the table is full */
    {"1180", "No space left"},
    {"1206", ""}, /* the lock table is full */
    {"1598", ""}, /* cannot write the binary log */
    {"3675", ""}, /* no disk space for a new table */
    /* SQLite */
    {"SQLITE_FULL", ""},
    {"SQLITE_IOERR", ""},
};

bool server_error_is_shortage(const char *code, const char *message) {
    for (size_t i = 0; i < sizeof shortages / sizeof *shortages; i++) {
        if (strcmp(code, shortages[i].code) == 0 && strstr(message, shortages[i].words) != NULL) {
            return true;
        }
    }
    return false;
}

static bool begins_with(const char *text, const char *start) { return strncmp(text, start, strlen(start)) == 0; }

static const char *next_line(const char *line) {
    const char *end = strchr(line, '\n');
    return end != NULL ? end + 1 : "";
}

/* libpq's own words are English, because ccsim never calls setlocale. An indented line continues its entry. */
const char *server_error_find_cause(const char *message) {
    for (const char *line = message; *line != '\0'; line = next_line(line)) {
        bool has_no_server = begins_with(next_line(line), "\tIs the server running") ||
                             begins_with(line, "could not translate host name");
        if (*line != '\t' && !has_no_server) {
            return line;
        }
    }
    return message;
}
