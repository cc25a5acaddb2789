/* profile.c - starts callgrind and reads its dumps. The format is in the Valgrind manual, "Callgrind Format
 * Specification". */
#include "tests/growth/profile.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#include <valgrind/valgrind.h>

#include "sim/core/base/text/text.h"

#define PATH_VARIABLE "CCSIM_PROFILE"

[[noreturn]] static void give_up(const char *what) {
    perror(what);
    exit(2);
}

[[noreturn]] static void become_callgrind(const char *path, char **argv) {
    struct text output = {0};
    text_add(&output, "--callgrind-out-file=%s", path);
    const char *words[16] = {
        "valgrind", "-q", "--tool=callgrind", "--compress-strings=no", "--separate-recs=1", text_string(&output)};
    for (size_t i = 6; *argv != NULL && i + 1 < sizeof words / sizeof words[0]; i++) {
        words[i] = *argv++;
    }
    setenv(PATH_VARIABLE, path, 1);
    execvp(words[0], (char **)words);
    give_up(words[0]);
}

void profile_start(char **argv) {
    if (RUNNING_ON_VALGRIND) {
        return;
    }
    struct text path = {0};
    const char *folder = getenv("TMPDIR");
    text_add(&path, "%s/ccsim_profile_XXXXXX", folder != NULL ? folder : "/tmp");
    char *name = mem_string(text_string(&path));
    if (mkstemp(name) < 0) {
        give_up(name);
    }
    pid_t child = fork();
    if (child == 0) {
        become_callgrind(name, argv);
    }
    int status;
    if (child < 0 || waitpid(child, &status, 0) != child) {
        give_up("fork");
    }
    remove(name);
    exit(WIFEXITED(status) ? WEXITSTATUS(status) : 2);
}

static struct profile_function *find(const struct profile *profile, const char *name) {
    for (size_t i = 0; i < profile->functions.count; i++) {
        struct profile_function *function = &profile->functions.items[i];
        if (function->name[0] == name[0] && strcmp(function->name, name) == 0) {
            return function;
        }
    }
    return NULL;
}

/* Static functions of the same name share one entry. */
static struct profile_function *enter(struct profile *profile, const char *line) {
    struct profile_function fresh = {0};
    snprintf(fresh.name, sizeof fresh.name, "%.*s", (int)strcspn(line, "\n"), line);
    if (find(profile, fresh.name) == NULL) {
        vector_push(&profile->functions, fresh);
    }
    return find(profile, fresh.name);
}

void profile_read(struct profile *profile) {
    static int dumps;
    char path[4096], line[4096];
    snprintf(path, sizeof path, "%s.%d", getenv(PATH_VARIABLE), ++dumps);
    FILE *file = fopen(path, "r");
    if (file == NULL) {
        give_up(path);
    }
    profile->functions.count = 0;
    profile->instructions = 0;
    struct profile_function *function = NULL;
    for (bool is_call = false; fgets(line, sizeof line, file) != NULL; is_call = strncmp(line, "calls=", 6) == 0) {
        bool is_cost = isdigit((unsigned char)line[0]) || strchr("+-*", line[0]) != NULL;
        if (strncmp(line, "fn=", 3) == 0) {
            function = enter(profile, line + 3);
        } else if (is_cost && !is_call && function != NULL) {
            double instructions = (double)strtoull(line + strcspn(line, " "), NULL, 10);
            function->instructions += instructions;
            profile->instructions += instructions;
        }
    }
    fclose(file);
    remove(path);
}

struct profile_function profile_find(const struct profile *profile, const char *name) {
    const struct profile_function *found = find(profile, name);
    return found != NULL ? *found : (struct profile_function){0};
}
