#include "sim/servers/target/server_source.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/servers/driver/server_login.h"
#include "sim/servers/target/server_order.h"
#include "sim/system/platform.h"
#include "sim/system/progress.h"
#include "sim/system/shared_memory.h"

enum { UNASKED_MB = 1000 }; /* the largest database that is copied without --keep-copy */
enum { POLL_MS = 10, MESSAGE_SIZE = 1024 };

/* ---- What the source is like ---- */

/* The names of some columns depend on the version, so they are read through JSON. */
static const char postgres_facts[] =
    "SELECT datname, pg_database_size(oid) / 1000000, format('ENCODING %L LC_COLLATE %L LC_CTYPE %L', "
    "pg_encoding_to_char(encoding), datcollate, datctype) || CASE j->>'datlocprovider' "
    "WHEN 'i' THEN format(' LOCALE_PROVIDER icu ICU_LOCALE %L', coalesce(j->>'datlocale', j->>'daticulocale')) "
    "WHEN 'b' THEN format(' LOCALE_PROVIDER builtin BUILTIN_LOCALE %L', j->>'datlocale') "
    "WHEN 'c' THEN ' LOCALE_PROVIDER libc' ELSE '' END, "
    "(SELECT coalesce(string_agg(format('SELECT set_config(%1$L, %2$L, true); ALTER DATABASE @ SET %1$I FROM CURRENT', "
    "key, substr(line, length(key) + 2)), '; ' ORDER BY setrole), '') "
    "FROM pg_db_role_setting, unnest(setconfig) line, split_part(line, '=', 1) key WHERE setdatabase = d.oid "
    "AND (setrole = 0 OR pg_get_userbyid(setrole) = session_user) "
    "AND NOT EXISTS (SELECT FROM pg_settings WHERE name = key AND context <> 'user')), "
    "(SELECT coalesce(json_object_agg(format('%I.%I', nspname, relname), pg_relation_size(c.oid)), '{}') "
    "FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'r' AND c.oid >= 16384) "
    "FROM pg_database d, to_jsonb(d) j WHERE datname = current_database()";
static const char mysql_facts[] =
    "SELECT database(), (SELECT coalesce(sum(data_length + index_length), 0) DIV 1000000 "
    "FROM information_schema.tables WHERE table_schema = database()), concat('COLLATE ', @@collation_database), '', ''";

static bool read_facts(struct server_source *source, const struct server_target *target, struct text *error) {
    enum { NAME_COLUMN, SIZE_COLUMN, CREATION_COLUMN, SETTINGS_COLUMN, SIZES_COLUMN };
    const struct server_answer *answer = &target->control->answer;
    const char *query = target->driver == &server_postgres ? postgres_facts : mysql_facts;
    if (!server_ask(target->control, query, target->scratch)) {
        text_add(error, "cannot read the size of the database: %s %s", answer->code, text_string(&answer->message));
        return false;
    }

    text_add(&source->name, "%s", server_cell(answer, 1, NAME_COLUMN));
    source->size_mb = strtol(server_cell(answer, 1, SIZE_COLUMN), NULL, 10);
    text_add(&source->creation, "%s", server_cell(answer, 1, CREATION_COLUMN));
    text_add(&source->settings, "%s", server_cell(answer, 1, SETTINGS_COLUMN));
    text_add(&source->sizes, "%s", server_cell(answer, 1, SIZES_COLUMN));
    return true;
}

/* MySQL hides the triggers from a user without this right, and its dump program then succeeds without them. */
static void warn_of_hidden_triggers(struct server_link *link) {
    struct server_names grants = server_names_ask(link, "SHOW GRANTS", "");
    bool may_see = false;
    for (size_t i = 0; i < grants.count; i++) {
        bool has_right = strstr(grants.items[i], "TRIGGER") != NULL || strstr(grants.items[i], "GRANT ALL") != NULL;
        may_see |= has_right && strstr(grants.items[i], " ON `ccsim") == NULL;
    }
    server_names_free(&grants);
    if (!may_see) {
        fputs("ccsim: warning: your user lacks the right TRIGGER on the database, so the copy has no triggers\n",
              stderr);
    }
}

bool server_source_open(struct server_target *target, struct text *error) {
    if (!target->order.existing_tables || server_is_in_place(&target->order)) {
        return true;
    }

    target->source = shared_memory_new(sizeof *target->source);
    if (target->driver == &server_sqlite) { /* its copies are on the user's own machine, so any size will do */
        struct stat facts = {0};
        text_add(&target->source->name, "%s", server_order_file(target->order.word));
        target->is_bad_usage = stat(target->source->name.bytes, &facts) != 0;
        target->source->size_mb = (long)(facts.st_size / 1000000);
        if (target->is_bad_usage) {
            text_add(error, "%s: %s", target->source->name.bytes, strerror(errno));
        }
        return !target->is_bad_usage;
    }
    if (!read_facts(target->source, target, error)) {
        return false;
    }

    if (sql_is_innodb(target->driver->dialect)) {
        warn_of_hidden_triggers(target->control);
    }

    /* SQL cannot tell how much room the server has. If its disk fills up, the real database stops too. */
    if (target->has_proxy) {
        text_add(error, "the URL leads to a connection pooler or a proxy. A copy needs the server's own address");
    } else if (target->source->size_mb > UNASKED_MB && !target->order.keeps_copy) {
        text_add(error,
                 "the database %s has %ld MB. If the server's disk has room for three times as much, add --keep-copy. "
                 "If this database is only for tests, --in-place changes it without a copy",
                 target->source->name.bytes, target->source->size_mb);
    }
    target->is_bad_usage = error->length > 0;
    return !target->is_bad_usage;
}

void server_source_discard_dump(struct server_source *source) {
    for (size_t i = 0; i < SERVER_SOURCE_PARTS; i++) {
        if (source->parts[i] != NULL) {
            fclose(source->parts[i]);
        }
        source->parts[i] = NULL;
    }
}

void server_source_close(struct server_target *target) {
    struct server_source *source = target->source;
    if (source == NULL) {
        return;
    }

    server_source_discard_dump(source);
    text_free(&source->name);
    text_free(&source->creation);
    text_free(&source->settings);
    text_free(&source->sizes);
    shared_memory_free(source, sizeof *source);
    target->source = NULL;
}

/* ---- The dump program ---- */

/* A subscription would take rows away from the real subscriber. Owners and comments need rights that a copy does not. */
#define PG_DUMP                                                                                            \
    "pg_dump --no-password --encoding=UTF8 --no-owner --no-privileges --no-comments --no-security-labels " \
    "--no-publications --no-subscriptions --no-tablespaces"

/* With these options, the program locks no table. Events stay out, because they would run by themselves. */
#define INNODB_DUMP \
    " --no-defaults --single-transaction --skip-add-locks --no-tablespaces --default-character-set=utf8mb4"
#define INNODB_PARTS(program)                                                                                 \
    {program " --no-data --skip-triggers --routines", program " --no-create-info --skip-triggers --hex-blob", \
     program " --no-data --no-create-info --triggers"}

static const char *const commands[][SERVER_SOURCE_PARTS] = {
    [SQL_POSTGRES] = {PG_DUMP " --section=pre-data", PG_DUMP " --section=data", PG_DUMP " --section=post-data"},
    [SQL_MYSQL] = INNODB_PARTS("mysqldump" INNODB_DUMP " --set-gtid-purged=OFF --column-statistics=0"),
    [SQL_MARIADB] = INNODB_PARTS("mariadb-dump" INNODB_DUMP),
};

static void add_option(struct server_names *words, const char *name, const char *value) {
    struct text word = {0};
    if (value != NULL) {
        text_add(&word, "--%s=%s", name, value);
        vector_push(words, word.bytes);
    }
}

/* Returns false if the program cannot be told to protect its connection as ccsim does. */
static bool add_tls(const struct server_target *target, const struct server_login *login, struct server_names *words) {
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
    for (size_t field = SERVER_LOGIN_CA; field < SERVER_LOGIN_FIELDS && login->mode != SERVER_TLS_DISABLED; field++) {
        if (login->values[field] != NULL && names[field] == NULL) {
            return false;
        }
        add_option(words, names[field], login->values[field]);
    }

    /* mariadb-dump insists on TLS only if it also verifies the server. */
    if (target->driver == &server_mysql) {
        add_option(words, "ssl-mode", modes[login->mode]);
    } else {
        add_option(words, "ssl", login->mode != SERVER_TLS_DISABLED ? "1" : "0");
        add_option(words, "ssl-verify-server-cert", login->mode >= SERVER_TLS_REQUIRED ? "1" : "0");
    }
    return true;
}

/* The program reads no option file, so it goes to the server that ccsim has reached. */
static bool add_mysql_login(const struct server_target *target, struct server_names *words) {
    const struct server_link *link = target->control;
    struct server_login login;
    SCOPED_TEXT(ignored);
    if (!server_login_read(&login, target->url.bytes, /* reads_files */ true, &ignored) ||
        !add_tls(target, &login, words)) {
        fputs("ccsim cannot pass a fingerprint or a passphrase of TLS on to it", stderr);
        return false;
    }

    bool is_socket = link->host[0] == '/';
    char port[16];
    snprintf(port, sizeof port, "%u", link->port);
    add_option(words, "protocol", is_socket ? "socket" : "tcp");
    add_option(words, "host", is_socket ? "localhost" : link->host);
    add_option(words, is_socket ? "socket" : "port", is_socket ? link->host : port);
    add_option(words, "user", login.values[SERVER_LOGIN_USER]);
    if (login.values[SERVER_LOGIN_PASSWORD] != NULL) {
        setenv("MYSQL_PWD", login.values[SERVER_LOGIN_PASSWORD], /* overwrite */ 1);
    }
    vector_push(words, mem_string("--"));
    vector_push(words, target->source->name.bytes);
    return true;
}

/* Runs in the child, which frees nothing. The password goes into the environment, which other users cannot read. */
static void exec_dump(const struct server_target *target, enum server_source_part part, const char *program) {
    struct server_names words = {0};
    char *rest = mem_string(commands[target->driver->dialect][part]);
    while (rest != NULL) {
        vector_push(&words, strsep(&rest, " "));
    }

    if (target->driver == &server_postgres) {
        SCOPED_TEXT(name);
        text_add(&name, "%s client", target->scratch); /* so the end of ccsim also ends this connection */
        target->driver->export_login(target->control);
        setenv("PGAPPNAME", name.bytes, /* overwrite */ 1);
    } else if (!add_mysql_login(target, &words)) {
        return;
    }

    vector_push(&words, NULL);
    execv(program, words.items);
    perror(program);
}

static pid_t start_dump(const struct server_target *target, enum server_source_part part, const char *program,
                        FILE *log) {
    fflush(NULL);
    pid_t parent = getpid();
    pid_t child = fork();
    if (child != 0) {
        return child;
    }

    setsid(); /* the parent handles Ctrl-C */
    server_restore_signals();
    if (dup2(fileno(target->source->parts[part]), STDOUT_FILENO) >= 0 && dup2(fileno(log), STDERR_FILENO) >= 0 &&
        platform_die_with(parent, SIGKILL)) {
        exec_dump(target, part, program);
    }
    _exit(1);
}

static bool await_dump(pid_t child, FILE *dump) {
    struct progress progress;
    progress_start(&progress, 0, /* quiet */ false);
    int status = 1;
    while (waitpid(child, &status, WNOHANG) == 0) {
        struct stat facts;
        if (!server_pause(POLL_MS, (struct server_deadline){0})) {
            kill(child, SIGKILL);
        } else if (fstat(fileno(dump), &facts) == 0 && progress_begin_line(&progress)) {
            fprintf(stderr, "reading the database: %lld MB", (long long)facts.st_size / 1000000);
        }
    }
    progress_clear(&progress);
    return status == 0;
}

/* Joins the first lines of the program's messages. */
static void explain_failure(const char *program, FILE *log, struct text *error) {
    char message[MESSAGE_SIZE] = "";
    rewind(log);
    size_t length = fread(message, 1, sizeof message - 1, log);
    for (size_t i = 0; i < length; i++) {
        message[i] = message[i] == '\n' ? ' ' : message[i];
    }

    text_add(error, "%s failed: %s", program, text_trim(message));
    if (strstr(message, "version mismatch") != NULL) {
        text_add(error, ". Install a newer pg_dump, or set CCSIM_POSTGRES_PREFIX to the folder above its bin");
    }
}

static bool dump_part(const struct server_target *target, enum server_source_part part, struct text *error) {
    SCOPED_TEXT(program);
    if (!server_process_find(target->driver, commands[target->driver->dialect][part], &program, error)) {
        return false;
    }
    FILE *dump = target->source->parts[part] = server_folder_open_nameless(error);
    FILE *log = dump != NULL ? server_folder_open_nameless(error) : NULL;
    if (log == NULL) {
        return false;
    }

    pid_t child = start_dump(target, part, program.bytes, log);
    if (child < 0) {
        text_add(error, "cannot start %s: %s", program.bytes, strerror(errno));
    } else if (!await_dump(child, dump)) {
        explain_failure(program.bytes, log, error);
    }
    fclose(log);
    return error->length == 0;
}

/* A plain copy of the file would lack the rows in its write-ahead log. */
static bool copy_sqlite(const struct server_target *target, struct text *error) {
    SCOPED_TEXT(path);
    for (const char *at = target->url.bytes; *at != '\0'; at++) {
        text_add(&path, *at == '\'' ? "'%c" : "%c", *at);
    }

    server_folder_empty(&target->folder);
    struct server_address address = {.url = target->source->name.bytes, .only_reads = true};
    struct server_link *link = server_link_open(&server_sqlite, &address, (struct server_deadline){0}, error);
    if (link != NULL && !server_ask(link, "PRAGMA busy_timeout = 5000; VACUUM INTO '@'", path.bytes)) {
        text_add(error, "%s", text_string(&link->answer.message));
    }
    server_disconnect(link);
    return error->length == 0;
}

bool server_source_dump(const struct server_target *target, struct text *error) {
    if (target->driver == &server_sqlite) {
        return copy_sqlite(target, error);
    }
    return dump_part(target, SERVER_SOURCE_TABLES, error) && dump_part(target, SERVER_SOURCE_ROWS, error) &&
           dump_part(target, SERVER_SOURCE_REST, error);
}
