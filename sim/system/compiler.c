#include "sim/system/compiler.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/system/outfile.h"
#include "sim/system/platform.h"

extern char **environ; /* NOLINT(readability-redundant-declaration): only some systems declare it */

/* The language and the arithmetic are those of the Makefile, so a result does not depend on the processor. */
/* clang-format off */
static const char *const flags[] = {
    "-std=c23", "-D_GNU_SOURCE", "-D_FILE_OFFSET_BITS=64", "-ffp-contract=off",
#ifdef __i386__
    "-msse2", "-mfpmath=sse",
#endif
    "-O2", "-Wall", "-Wextra", "-Werror=implicit-function-declaration", "-Werror=incompatible-pointer-types",
    "-Werror=return-type", "-fPIC", "-shared",
    PLATFORM_LOADABLE_FLAGS,
    "-MMD", "-MT", "library",
};
/* clang-format on */

struct job {
    const char *source, *include;
    struct text library, rule; /* the paths of the two temporary files */
    sigset_t usual_signals;
};

static const char *variable_or(const char *name, const char *fallback) {
    const char *value = getenv(name);
    return value != NULL && value[strspn(value, " ")] != '\0' ? value : fallback;
}

/* Returns 0 or an errno. The child gets neither standard input nor standard output, which belong to the command. */
static int spawn(const struct job *job, const char **words, pid_t *child) {
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_adddup2(&actions, STDERR_FILENO, STDOUT_FILENO);

    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigmask(&attributes, &job->usual_signals);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);

    int failure = posix_spawnp(child, words[0], &actions, &attributes, (char *const *)words, environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    return failure;
}

static bool compile(const struct job *job, struct text *error) {
    SCOPED_TEXT(compiler);
    text_add(&compiler, "%s", variable_or("CC", "cc"));
    VECTOR(const char *) words = {0};
    char *rest = NULL;
    for (char *word = strtok_r(compiler.bytes, " ", &rest); word != NULL; word = strtok_r(NULL, " ", &rest)) {
        vector_push(&words, word);
    }
    for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++) {
        vector_push(&words, flags[i]);
    }

    /* A compiler reads a word that begins with - or @ as a flag. */
    SCOPED_TEXT(source);
    text_add(&source, "%s%s", strspn(job->source, "-@") > 0 ? "./" : "", job->source);
    const char *files[] = {"-MF",        job->rule.bytes, "-I", job->include, "-o", job->library.bytes,
                           source.bytes, "-lm",           NULL};
    for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
        vector_push(&words, files[i]);
    }

    pid_t child = 0;
    int status = 0;
    int failure = spawn(job, words.items, &child);
    if (failure != 0) {
        text_add(error, "cannot start the C compiler `%s': %s. Install GCC 16 or clang 22, or set CC to your compiler",
                 words.items[0], strerror(failure));
    } else if (waitpid(child, &status, 0) != child || status != 0) {
        text_add(error, "%s could not compile it. If that compiler does not know C23, set CC to GCC 16 or clang 22",
                 words.items[0]);
    }
    vector_free(&words);
    return error->length == 0;
}

/* Reads one file name of a rule for make, and returns the position behind it. */
static const char *read_name(const char *at, struct text *name) {
    for (; *at != '\0' && *at != ' ' && *at != '\n'; at++) {
        bool is_escape = (at[0] == '\\' && (at[1] == ' ' || at[1] == '#')) || (at[0] == '$' && at[1] == '$');
        if (is_escape) {
            at++;
        }
        text_add_bytes(name, at, 1);
    }
    return at;
}

/* The compiler has written a rule for make: `library: SOURCE HEADER...`. */
static bool read_headers(const struct job *job, struct compiled *compiled, struct text *error) {
    enum { WORDS_BEFORE_HEADERS = 2 };
    SCOPED_TEXT(rule);
    if (!outfile_load_bytes(job->rule.bytes, &rule)) {
        text_add(error, "the compiler has not listed its headers. Set CC to gcc or clang");
        return false;
    }

    size_t count = 0;
    for (const char *at = text_string(&rule); *at != '\0'; at += strspn(at, " \n")) {
        SCOPED_TEXT(name);
        at = read_name(at, &name);
        bool continues_line = strcmp(text_string(&name), "\\") == 0;
        if (!continues_line && ++count > WORDS_BEFORE_HEADERS) {
            vector_push(&compiled->headers, mem_string(text_string(&name)));
        }
    }
    return true;
}

static bool open_library(const struct job *job, struct compiled *compiled, struct text *error) {
    compiled->library = dlopen(job->library.bytes, RTLD_NOW | RTLD_LOCAL);
    if (compiled->library != NULL) {
        return true;
    }

    const char *cause = dlerror();
    const char *undefined = strstr(cause, "undefined symbol");
    if (undefined != NULL) {
        text_add(error, "%s. Neither the file nor ccsim defines it", undefined);
    } else {
        text_add(error, "cannot load the compiled code: %s. If that folder allows no programs, set TMPDIR", cause);
    }
    return false;
}

static bool load_in_new_folder(struct job *job, struct compiled *compiled, struct text *error) {
    SCOPED_TEXT(folder);
    if (!outfile_make_temporary_folder(&folder, error)) {
        return false;
    }

    text_add(&job->library, "%s/algorithm.so", folder.bytes);
    text_add(&job->rule, "%s/algorithm.d", folder.bytes);
    bool is_loaded = compile(job, error) && read_headers(job, compiled, error) && open_library(job, compiled, error);

    unlink(job->library.bytes);
    unlink(job->rule.bytes);
    rmdir(folder.bytes);
    text_free(&job->library);
    text_free(&job->rule);
    return is_loaded;
}

bool compiler_load(const char *source, const char *include, struct compiled *compiled, struct text *error) {
    *compiled = (struct compiled){0};
    bool is_static_program = dlopen(NULL, RTLD_NOW) == NULL;
    if (is_static_program) {
        text_add(error,
                 "this static ccsim cannot load code. Install the Debian or conda package, or build from source");
        return false;
    }

    /* An interruption ends the compiler at once, and this process after the temporary files are deleted. */
    struct job job = {.source = source, .include = include};
    sigset_t endings;
    sigemptyset(&endings);
    sigaddset(&endings, SIGINT);
    sigaddset(&endings, SIGTERM);
    sigaddset(&endings, SIGHUP);
    sigprocmask(SIG_BLOCK, &endings, &job.usual_signals);
    bool is_loaded = load_in_new_folder(&job, compiled, error);
    sigprocmask(SIG_SETMASK, &job.usual_signals, NULL);
    return is_loaded;
}

void compiled_free(struct compiled *compiled) {
    for (size_t i = 0; i < compiled->headers.count; i++) {
        mem_free(compiled->headers.items[i]);
    }
    vector_free(&compiled->headers);
}
