#include "sim/servers/copy/server_dumper.h"

#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/servers/target/server_source.h"
#include "sim/system/platform.h"
#include "sim/system/progress.h"

constexpr int POLL_MS = 10;
constexpr size_t MESSAGE_SIZE = 1024;

/* With these options, the program locks no row. Events stay out, because they would run by themselves. */
#define INNODB_OPTIONS                                                                            \
    " --no-defaults --single-transaction --skip-add-locks --no-tablespaces --routines --hex-blob" \
    " --default-character-set=utf8mb4 --max-allowed-packet=1G"

/* A subscription would take rows away from the real subscriber. Comments need rights that a copy does not. */
static const char *const commands[] = {
    [SQL_POSTGRES] = "pg_dump --no-password --encoding=UTF8 --no-comments --no-security-labels "
                     "--no-publications --no-subscriptions --no-tablespaces "
                     "--lock-wait-timeout=" SERVER_SOURCE_LOCK_TIMEOUT,
    [SQL_MYSQL] = "mysqldump" INNODB_OPTIONS " --set-gtid-purged=OFF --column-statistics=0",
    [SQL_MARIADB] = "mariadb-dump" INNODB_OPTIONS,
};

/* ---- The login ---- */

static void add_option(struct server_names *words, const char *name, const char *value) {
    if (value != NULL) {
        struct text word = {0};
        text_add(&word, "--%s=%s", name, value);
        vector_push(words, word.bytes);
    }
}

bool server_dumper_add_tls(enum sql_dialect dialect, const struct server_login *login, struct server_names *words,
                           struct text *error) {
    static const char *const modes[] = {[SERVER_TLS_DISABLED] = "DISABLED",
                                        [SERVER_TLS_PREFERRED] = "PREFERRED",
                                        [SERVER_TLS_REQUIRED] = "REQUIRED",
                                        [SERVER_TLS_VERIFY_CA] = "VERIFY_CA",
                                        [SERVER_TLS_VERIFY_IDENTITY] = "VERIFY_IDENTITY"};
    static const char *const names[SERVER_LOGIN_FIELDS] = {[SERVER_LOGIN_CA] = "ssl-ca",
                                                           [SERVER_LOGIN_CA_FOLDER] = "ssl-capath",
                                                           [SERVER_LOGIN_CRL] = "ssl-crl",
                                                           [SERVER_LOGIN_CRL_FOLDER] = "ssl-crlpath",
                                                           [SERVER_LOGIN_CERTIFICATE] = "ssl-cert",
                                                           [SERVER_LOGIN_KEY] = "ssl-key",
                                                           [SERVER_LOGIN_CIPHER] = "ssl-cipher",
                                                           [SERVER_LOGIN_TLS_VERSION] = "tls-version"};
    bool may_encrypt = login->mode != SERVER_TLS_DISABLED;
    for (size_t field = SERVER_LOGIN_CA; field < SERVER_LOGIN_FIELDS && may_encrypt; field++) {
        if (login->values[field] != NULL && names[field] == NULL) {
            text_add(error, "ccsim cannot pass %s on to the dump program. Use ssl-ca, and a key without a passphrase",
                     login->places[field]);
            return false;
        }
        add_option(words, names[field], login->values[field]);
    }

    if (dialect == SQL_MYSQL) {
        add_option(words, "ssl-mode", modes[login->mode]);
        return true;
    }

    /* mariadb-dump has no mode REQUIRED. It uses TLS if the server offers it, and ccsim's own connection has checked
     * that. Its verification includes the host name. */
    add_option(words, "ssl", may_encrypt ? "1" : "0");
    add_option(words, "ssl-verify-server-cert", login->mode >= SERVER_TLS_VERIFY_CA ? "1" : "0");
    return true;
}

/* The program reads no option file, so it goes to the server that ccsim has reached. */
static bool add_mysql_login(const struct server_target *target, struct server_names *words, struct text *error) {
    const struct server_link *link = target->control;
    struct server_login login;
    if (!server_login_read(&login, target->url.bytes, /* reads_files */ true, error) ||
        !server_dumper_add_tls(target->driver->dialect, &login, words, error)) {
        return false;
    }

    if (link->host[0] == '/') {
        add_option(words, "protocol", "socket");
        add_option(words, "host", "localhost");
        add_option(words, "socket", link->host);
    } else {
        char port[16];
        snprintf(port, sizeof port, "%u", server_link_port(link));
        add_option(words, "protocol", "tcp");
        add_option(words, "host", link->host);
        add_option(words, "port", port);
    }

    add_option(words, "user", login.values[SERVER_LOGIN_USER]);
    if (login.values[SERVER_LOGIN_PASSWORD] != NULL) {
        setenv("MYSQL_PWD", login.values[SERVER_LOGIN_PASSWORD], /* overwrite */ 1);
    }
    vector_push(words, mem_string("--"));
    vector_push(words, target->source->name.bytes);
    return true;
}

/* ---- The dump program ---- */

/* Runs in the child, which frees nothing. The password goes into the environment, which other users cannot read. */
static void exec_program(const struct server_target *target, const char *program) {
    struct server_names words = {0};
    char *rest = mem_string(commands[target->driver->dialect]);
    while (rest != NULL) {
        vector_push(&words, strsep(&rest, " "));
    }

    SCOPED_TEXT(error);
    if (target->driver == &server_postgres) {
        SCOPED_TEXT(name);
        text_add(&name, "%s client", target->scratch); /* so the clean-up also ends this connection */
        if (!target->source->keeps_owners) {
            vector_push(&words, mem_string("--no-owner"));
        }
        target->driver->export_login(target->control);
        setenv("PGAPPNAME", name.bytes, /* overwrite */ 1);
    } else if (!add_mysql_login(target, &words, &error)) {
        fputs(error.bytes, stderr);
        return;
    }

    vector_push(&words, NULL);
    execv(program, words.items);
    perror(program);
}

static pid_t start_program(const struct server_target *target, const char *program, FILE *dump, FILE *log) {
    fflush(NULL);
    pid_t parent = getpid();
    pid_t child = fork();
    if (child != 0) {
        return child;
    }

    setsid(); /* the parent handles Ctrl-C */
    server_restore_signals();
    if (dup2(fileno(dump), STDOUT_FILENO) >= 0 && dup2(fileno(log), STDERR_FILENO) >= 0 &&
        platform_die_with(parent, SIGKILL)) {
        exec_program(target, program);
    }
    _exit(1);
}

static void show_progress(struct progress *progress, const struct stat *written) {
    if (progress_begin_line(progress)) {
        fprintf(stderr, "reading the database: %lld MB", (long long)written->st_size / 1000000);
    }
}

/* Returns the status of waitpid. */
static int await_program(const struct server_target *target, pid_t child, FILE *dump) {
    struct progress progress;
    progress_start(&progress, 0, target->order.quiet);
    int status = 1;
    while (waitpid(child, &status, WNOHANG) == 0) {
        struct stat written;
        if (!server_pause(POLL_MS, (struct server_deadline){0})) {
            kill(child, SIGKILL);
        } else if (fstat(fileno(dump), &written) == 0) {
            show_progress(&progress, &written);
        }
    }
    progress_clear(&progress);
    return status;
}

/* Joins the first lines of the program's messages. */
static void explain_failure(const char *program, int status, FILE *log, struct text *error) {
    if (WIFSIGNALED(status)) {
        text_add(error, "%s was ended by a signal: %s", program, strsignal(WTERMSIG(status)));
        return;
    }

    char message[MESSAGE_SIZE] = "";
    ssize_t length = pread(fileno(log), message, sizeof message - 1, 0);
    for (ssize_t i = 0; i < length; i++) {
        if (message[i] == '\n') {
            message[i] = ' ';
        }
    }
    text_add(error, "%s failed: %s", program, text_trim(message));
}

static bool write_dump(const struct server_target *target, const char *program, FILE *dump, struct text *error) {
    FILE *log = server_folder_open_nameless(error);
    if (log == NULL) {
        return false;
    }

    pid_t child = start_program(target, program, dump, log);
    int status = 1;
    if (child < 0) {
        text_add(error, "cannot start %s: %s", program, strerror(errno));
    } else {
        status = await_program(target, child, dump);
        if (status != 0) {
            explain_failure(strrchr(program, '/') + 1, status, log, error);
        }
    }
    fclose(log);
    return status == 0;
}

FILE *server_dumper_run(const struct server_target *target, struct text *error) {
    SCOPED_TEXT(program);
    if (!server_process_find_client(target->driver, commands[target->driver->dialect], &program, error)) {
        return NULL;
    }

    FILE *dump = server_folder_open_nameless(error);
    if (dump != NULL && !write_dump(target, program.bytes, dump, error)) {
        fclose(dump);
        return NULL;
    }
    return dump;
}

/* ---- SQLite ---- */

/* Like server_run. It shows how the scratch's file grows. */
static bool run_with_progress(const struct server_target *target, struct server_link *link, const char *sql) {
    struct progress progress;
    progress_start(&progress, 0, target->order.quiet);
    bool is_done = server_send(link, sql);
    while (!is_done && server_pause(POLL_MS, (struct server_deadline){0})) {
        struct stat written;
        if (stat(target->url.bytes, &written) == 0) {
            show_progress(&progress, &written);
        }
        is_done = link->driver->resume(link);
    }
    progress_clear(&progress);
    return is_done && !server_answer_is_error(&link->answer);
}

/* A plain copy of the file would lack the rows in its write-ahead log, and could be torn by a writer. */
static bool vacuum_into_scratch(const struct server_target *target, const struct server_address *address,
                                struct text *error) {
    SCOPED_TEXT(sql);
    text_add(&sql, "VACUUM INTO '");
    for (const char *at = target->url.bytes; *at != '\0'; at++) {
        text_add(&sql, *at == '\'' ? "'%c" : "%c", *at);
    }
    text_add(&sql, "'");

    server_folder_empty(&target->folder);
    struct server_link *link = server_link_open(&server_sqlite, address, (struct server_deadline){0}, error);
    if (link == NULL) {
        return false;
    }

    bool good = server_run(link, "PRAGMA busy_timeout = 30000") && run_with_progress(target, link, sql.bytes);
    if (!good) {
        text_add(error, "%s", text_string(&link->answer.message));
    }
    server_disconnect(link);
    return good;
}

/* If no program has a file in WAL mode open, a connection creates two files beside it. Only a connection that may write
 * removes them again, and those of another user would lock the owner out. */
bool server_dumper_copy_sqlite(const struct server_target *target, struct text *error) {
    char path[PATH_MAX];
    struct stat facts;
    if (realpath(target->source->name.bytes, path) == NULL || stat(path, &facts) != 0) {
        text_add(error, "%s", strerror(errno));
        return false;
    }

    SCOPED_TEXT(log);
    text_add(&log, "%s-wal", path);
    bool creates_files = target->source->has_wal && access(log.bytes, F_OK) != 0;
    if (creates_files && access(path, W_OK) != 0 && facts.st_uid != geteuid()) {
        text_add(error, "a reader of this file in WAL mode would lock its owner out. Run ccsim as that user");
        return false;
    }
    return vacuum_into_scratch(target, &(struct server_address){.url = path, .only_reads = !creates_files}, error);
}

/* ---- Advice ---- */

const char *server_dumper_advice(const char *message) {
    static const char needs_room[] = "The temporary folder needs room for the database. TMPDIR chooses another one";
    static const struct {
        const char *pattern, *advice;
    } causes[] = {
        {"version mismatch", "Install a newer pg_dump, or set CCSIM_POSTGRES_PREFIX to the folder above its bin"},
        {"row-level security", "Your user needs the right BYPASSRLS, because the copy must have all rows"},
        {"permission denied for large object", "Your user needs the right SELECT on all large objects"},
        {"failed: pg_dump: *permission denied",
         "Your user needs the right SELECT on all tables and sequences, as the role pg_read_all_data has it"},
        {"timeout*LOCK TABLE", "Another session has locked that table for " SERVER_SOURCE_LOCK_TIMEOUT},
        {"insufficient privileges to SHOW CREATE",
         "Your user needs the right SHOW_ROUTINE in MySQL, or SELECT on mysql.proc in MariaDB"},
        {"mariadb-dump failed: *2026", "mariadb-dump verifies a certificate only together with its host name"},
        {"dump failed: *denied", "Your user needs the rights SELECT, SHOW VIEW and TRIGGER on the database"},
        {"says: 1419", "With a binary log, a trigger needs the right SUPER, or log_bin_trust_function_creators = ON"},
        {"dump failed: *No space left", needs_room},
        {"dump failed: *errno 28", needs_room},
        {"dump was ended by a signal: File size", needs_room},
        {"database or disk is full", needs_room},
    };
    for (size_t i = 0; i < sizeof causes / sizeof *causes; i++) {
        SCOPED_TEXT(pattern);
        text_add(&pattern, "*%s*", causes[i].pattern);
        if (fnmatch(pattern.bytes, message, 0) == 0) {
            return causes[i].advice;
        }
    }
    return "";
}
