#include "sim/servers/target/server_process.h"
#include "sim/system/workers.h"

#include <glob.h>
#include <grp.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

enum { START_SECONDS = 120, WORDS_MAX = 20, CONNECTIONS_MIN = 150 /* enough for a calibration */ };
enum { FEW_CPUS = 4 };

/* In a command, @ stands for the folder and # for the number of connections. */
#define INNODB         " --no-defaults --datadir=@/data --tmpdir=@ --character-set-server=utf8mb4"
#define INNODB_NO_SYNC " --innodb-flush-method=nosync --innodb-flush-log-at-trx-commit=0 --innodb-doublewrite=0"
#define INNODB_PREPARE INNODB INNODB_NO_SYNC
#define INNODB_SERVE   INNODB " --skip-networking --socket=@/socket --pid-file=@/pid --max-connections=#"

static const struct server_product {
    const char *variable, *install, *prepare, *serve, *socket;
    int stop_signal; /* SIGKILL would leave PostgreSQL's shared memory behind */
} products[] = {
    [SQL_POSTGRES] =
        {"CCSIM_POSTGRES_PREFIX", "sudo apt-get install postgresql",
         "initdb --no-sync --auth=trust --username=postgres --locale=C --encoding=UTF8 -D @/data",
         "postgres -D @/data -k @ -p 5432 --listen_addresses= --max_connections=# --log_min_messages=fatal",
         ".s.PGSQL.5432", SIGQUIT},
    [SQL_MYSQL] =
        {"CCSIM_MYSQL_PREFIX",
         "micromamba create -p /opt/mysql -c conda-forge mysql-server=8.4 && export CCSIM_MYSQL_PREFIX=/opt/mysql",
         "mysqld" INNODB_PREPARE " --initialize-insecure", "mysqld" INNODB_SERVE " --mysqlx=OFF", "socket", SIGKILL},
    [SQL_MARIADB] = {"CCSIM_MARIADB_PREFIX", "sudo apt-get install mariadb-server",
                     "mariadb-install-db" INNODB_PREPARE " --auth-root-authentication-method=normal --skip-test-db "
                     "--skip-name-resolve",
                     "mariadbd" INNODB_SERVE, "socket", SIGKILL},
};

/* ---- Finding the programs ---- */

/* The folders to search, separated by colons. Debian and Red Hat keep PostgreSQL's programs outside PATH. */
static void list_folders(const struct server_product *product, struct text *folders) {
    const char *prefix = getenv(product->variable), *path = getenv("PATH");
    if (prefix != NULL && *prefix != '\0') {
        text_add(folders, "%s/bin:%s/sbin", prefix, prefix);
        return;
    }
    glob_t found = {0};
    const char *newest = "";
    glob("/usr/lib/postgresql/*/bin/initdb", 0, NULL, &found);
    glob("/usr/pgsql-*/bin/initdb", GLOB_APPEND, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        newest = strverscmp(found.gl_pathv[i], newest) > 0 ? found.gl_pathv[i] : newest;
    }
    text_add(folders, "%s:%.*s:/usr/local/sbin:/usr/sbin:/usr/bin:/usr/libexec", path != NULL ? path : "",
             *newest != '\0' ? (int)(strrchr(newest, '/') - newest) : 0, newest);
    globfree(&found);
}

/* Writes the absolute path of the command's program. MariaDB installs a link named mysqld, which does not count. */
static bool find(const struct server_product *product, const char *command, char path[PATH_MAX], struct text *error) {
    SCOPED_TEXT(folders);
    SCOPED_TEXT(file);
    int length = (int)strcspn(command, " ");
    bool found = false, is_mariadb = false;
    list_folders(product, &folders);
    for (char *rest = folders.bytes; rest != NULL && !found;) {
        const char *folder = strsep(&rest, ":");
        text_clear(&file);
        text_add(&file, "%s/%.*s", folder, length, command);
        found = *folder != '\0' && access(file.bytes, X_OK) == 0 && realpath(file.bytes, path) != NULL;
        if (found && product == &products[SQL_MYSQL] && strcmp(strrchr(path, '/'), "/mariadbd") == 0) {
            found = false;
            is_mariadb = true;
        }
    }
    if (!found) {
        text_add(error, "the program %.*s was not found%s. Set %s to the folder above its bin, or install it: %s",
                 length, command, is_mariadb ? ", except MariaDB's, which is --on mariadb" : "", product->variable,
                 product->install);
    }
    return found;
}

/* ---- Running them ---- */

/* Changing the user clears the signal that a child gets when its parent dies. So that signal is set after the
 * change. */
static _Noreturn void become(const struct server_process *server, pid_t parent, char **words) {
    if ((geteuid() == 0 && (setgroups(0, NULL) != 0 || setgid(SERVER_NOBODY) != 0 || setuid(SERVER_NOBODY) != 0)) ||
        chdir(server->folder) != 0 || !freopen("/dev/null", "r", stdin) || !freopen("log", "w", stdout) ||
        dup2(STDOUT_FILENO, STDERR_FILENO) < 0) {
        perror("ccsim: the server's user cannot work in its folder");
        _exit(1);
    }
    setsid();
    signal(SIGQUIT, SIG_DFL);
    server_restore_signals();
    prctl(PR_SET_PDEATHSIG, products[server->driver->dialect].stop_signal);
    setenv("TMPDIR", server->folder, 1);
    if (getppid() == parent) {
        execv(words[0], words);
        fprintf(stderr, "error: the user %d cannot run %s: ", (int)geteuid(), words[0]);
        perror(NULL);
    }
    _exit(1);
}

static bool spawn(struct server_process *server, char *program, const char *command, size_t connections) {
    SCOPED_TEXT(line);
    for (const char *at = strchr(command, ' ') + 1; *at != '\0'; at++) {
        if (*at == '#') {
            text_add(&line, "%zu", connections > CONNECTIONS_MIN ? connections : CONNECTIONS_MIN);
        } else {
            text_add_bytes(&line, *at == '@' ? server->folder : at, *at == '@' ? strlen(server->folder) : 1);
        }
    }
    if (server->skips_sync && command == products[server->driver->dialect].serve) {
        text_add(&line,
                 server->driver == &server_postgres ? " -F" : INNODB_NO_SYNC " --sync-binlog=0 --loose-debug-no-sync");
    }

    /* MySQL's log writer threads spin while they wait. On few CPUs, that makes the throughput jump between runs. */
    if (command == products[SQL_MYSQL].serve && workers_default() <= FEW_CPUS) {
        text_add(&line, " --loose-innodb-log-writer-threads=OFF");
    }

    char *words[WORDS_MAX] = {program}, *rest = line.bytes;
    for (size_t i = 1; rest != NULL && i < WORDS_MAX - 1; i++) {
        words[i] = strsep(&rest, " ");
    }
    fflush(NULL);
    pid_t parent = getpid(), process = fork();
    if (process == 0) {
        become(server, parent, words);
    }
    server->process = process > 0 ? process : 0;
    return process > 0;
}

static bool has_ended(struct server_process *server, int *status) {
    server->process = waitpid(server->process, status, WNOHANG) == 0 ? server->process : 0;
    return server->process == 0;
}

/* Adds the first error of the log, or else its last line. */
static void explain(const struct server_process *server, const char *program, struct text *error) {
    char line[PATH_MAX];
    snprintf(line, sizeof line, "%s/log", server->folder);
    FILE *log = fopen(line, "r");
    line[0] = '\0';
    while (log != NULL && fgets(line, sizeof line, log) != NULL && !strcasestr(line, "error") &&
           !strstr(line, "FATAL")) {}
    text_add(error, "%s failed: %.*s", program, (int)strcspn(line, "\n"), line);
    if (log != NULL) {
        fclose(log);
    }
}

/* PostgreSQL is also ready if it rejects only this client, as with a mistake in PGOPTIONS. The caller's own connection
 * then reports the reason. A server that is still starting speaks of "the database system". */
static bool is_ready(const struct server_process *server, const char *url) {
    SCOPED_TEXT(error);
    struct server_address address = {.url = url, .is_temporary = true};
    struct server_link *link = server_link_open(server->driver, &address, (struct server_patience){0}, &error);
    const char *said = text_string(&error);
    bool ready = link != NULL || (strstr(said, "FATAL") != NULL && strstr(said, "the database system") == NULL);
    server_disconnect(link);
    return ready;
}

bool server_process_start(struct server_process *server, size_t connections, struct text *url, struct text *error) {
    const struct server_product *product = &products[server->driver->dialect];
    char prepare[PATH_MAX], serve[PATH_MAX];
    if (!find(product, product->prepare, prepare, error) || !find(product, product->serve, serve, error)) {
        return false;
    }
    if (server->driver == &server_postgres) { /* the URL overrides PGHOSTADDR and the like */
        /* A URL cannot switch off a service, and libpq before version 16 refuses the parameter require_auth. */
        unsetenv("PGSERVICE");
        unsetenv("PGREQUIREAUTH");
        text_add(url,
                 "postgresql://postgres@/postgres?host=%s&hostaddr=&port=5432&target_session_attrs=any"
                 "&channel_binding=disable&gssencmode=disable&requirepeer=",
                 server->folder);
    } else {
        text_add(url, "mysql://root:@/?socket=%s/socket", server->folder);
    }
    struct server_patience patience = {.until_ns = server_now_ns() + START_SECONDS * SERVER_SECOND_NS};
    int status = 1;
    bool runs = spawn(server, prepare, product->prepare, 0);
    while (runs && !has_ended(server, &status) && server_pause(10, patience)) {}
    runs = status == 0 && spawn(server, serve, product->serve, connections);
    while (runs && !has_ended(server, &(int){0}) && server_pause(20, patience)) {
        if (is_ready(server, url->bytes)) {
            return true;
        }
    }
    if (server->process != 0) {
        text_add(error, server_interrupted() ? "interrupted" : "the server did not start in time");
    } else {
        explain(server, status == 0 ? serve : prepare, error);
    }
    return false;
}

/* The signal goes to the process group, because the program that prepares the data has children. */
void server_process_stop(struct server_process *server) {
    if (server->process != 0) {
        int stop_signal = products[server->driver->dialect].stop_signal;
        struct server_patience patience = {server_now_ns() + 10 * SERVER_SECOND_NS, true};
        pid_t group = server->process;
        prctl(PR_SET_CHILD_SUBREAPER, 1); /* to wait for those children too */
        kill(kill(-group, 0) == 0 ? -group : group, stop_signal);
        while (!has_ended(server, &(int){0})) {
            if (!server_pause(5, patience)) {
                kill(group, SIGKILL);
            }
        }
        while (waitpid(-group, NULL, WNOHANG) >= 0 && server_pause(5, patience)) {}
        prctl(PR_SET_CHILD_SUBREAPER, 0);
    }
}

/* The server's process id is taken from its socket. An id from a file might belong to another process by now. */
void server_process_stop_orphan(const char *folder) {
    for (int i = 0; i < 2; i++) {
        enum sql_dialect dialect = i == 0 ? SQL_POSTGRES : SQL_MYSQL;
        struct sockaddr_un address = {.sun_family = AF_UNIX};
        struct ucred peer;
        snprintf(address.sun_path, sizeof address.sun_path, "%s/%s", folder, products[dialect].socket);
        int probe = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
        if (connect(probe, (struct sockaddr *)&address, sizeof address) == 0 &&
            getsockopt(probe, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}) == 0 && peer.pid > 0 &&
            peer.uid == (geteuid() == 0 ? SERVER_NOBODY : geteuid())) {
            struct server_patience patience = {.until_ns = server_now_ns() + 2 * SERVER_SECOND_NS};
            kill(peer.pid, products[dialect].stop_signal);
            while (kill(peer.pid, 0) == 0 && server_pause(10, patience)) {}
        }
        close(probe);
    }
}
