/* live_server.c - a temporary PostgreSQL from the installed programs. It listens only on a socket in a private folder,
 * and ends with ccsim. */
#include <fcntl.h>
#include <glob.h>
#include <grp.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/live/driver/live_link.h"

/* Debian keeps the server's programs outside PATH. */
static void extend_path(void) {
    glob_t found;
    if (glob("/usr/lib/postgresql/*/bin", 0, NULL, &found) == 0) {
        struct text path = {0};
        text_add(&path, "%s:%s", getenv("PATH") != NULL ? getenv("PATH") : "", found.gl_pathv[found.gl_pathc - 1]);
        setenv("PATH", text_string(&path), 1);
    }
}

/* PostgreSQL refuses to run as root. A change of the user clears the signal at the parent's death. */
static pid_t spawn(const struct live_target *target, const char *const *words) {
    pid_t process = fork();
    if (process != 0) {
        return process;
    }
    const struct passwd *nobody = geteuid() == 0 ? getpwnam("nobody") : NULL;
    if (chdir(target->folder.bytes) != 0 ||
        (nobody != NULL && (chown(".", nobody->pw_uid, nobody->pw_gid) != 0 || setgroups(0, NULL) != 0 ||
                            setgid(nobody->pw_gid) != 0 || setuid(nobody->pw_uid) != 0))) {
        _exit(1);
    }
    int log = open("log", O_WRONLY | O_CREAT | O_APPEND, 0600);
    dup2(log, STDOUT_FILENO);
    dup2(log, STDERR_FILENO);
    setsid();
    sigprocmask(SIG_SETMASK, &target->signals, NULL);
    prctl(PR_SET_PDEATHSIG, SIGQUIT);
    extend_path();
    execvp(words[0], (char *const *)words);
    _exit(127);
}

bool live_server_start(struct live_target *target, struct text *error) {
    const char *init[] = {"initdb", "-N", "-Atrust", "-Upostgres", "--locale=C", "-EUTF8", "-Ddata", NULL};
    const char *serve[] = {"postgres", "-Ddata", "-k",    target->folder.bytes,       "-p5432",
                           "-h",       "",       "-N300", "--log_min_messages=fatal", NULL};
    int status = 1;
    pid_t process = spawn(target, init);
    if (process < 0 || waitpid(process, &status, 0) < 0 || status != 0) {
        text_add(error, WEXITSTATUS(status) == 127 ? "initdb is missing. Install it: sudo apt-get install postgresql"
                                                   : "initdb failed");
        return false;
    }
    process = spawn(target, serve);
    target->server = process > 0 ? process : 0;
    text_add(&target->url, "postgresql://postgres@/postgres?port=5432&host=%s", target->folder.bytes);
    for (int tries = 0; tries < 400; tries++, usleep(25000)) {
        text_clear(error);
        struct live_link *link = live_connect(target, false, error);
        if (link != NULL) {
            live_disconnect(link);
            return true;
        }
    }
    return false;
}

void live_server_stop(struct live_target *target) {
    if (target->server != 0) {
        kill(target->server, SIGQUIT);
        waitpid(target->server, NULL, 0);
    }
}
