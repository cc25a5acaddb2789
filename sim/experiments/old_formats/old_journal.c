#include "sim/experiments/old_formats/old_journal.h"

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"

/* These releases stored text_digest(the size of the program, source) | 1 as their build. */
static const struct old_release by_source[] = {
    {"0.6.0", "e36a194d62ed5c7bb208f6b2a6b11b8cb0f2e6f5564febcc2f7d348091f81a8a"},
    {"0.7.0", "fd41f146024ac96b137d400518f0f12219a9650f592c1cf1338b3eeb6ca6e417"},
    {"0.8.0", "8c6fcd0c3d30242acd00c2f6054e74c6882f39d3061181c9cb060964cb4a60dd"},
    {"1.0.0", "aac34e4f401a6615cb9764b25c90431ba8eed945d31fc824230b23b0c2469669"},
    {"1.1.0", "567111272bad02b5b0baa4044a5c7f0abe443d303bb1cdaa3bb0933279871f88"},
    {"1.2.0", "062f2148d0994ccf38f88a4a8f7054aaf46fea22fe1f5720751fcaf2935de73d"},
    {"1.3.0", "80bae23300f2c36806a0dc8141862eb1efe1e0f11c7a26fa92ac6783fd5a777f"},
    {"1.4.0", "8f1faac70cf77f2ff24a3e9abeb2c5dd52e7b396c39a27388ba7114cd2077ef5"},
};

/* The earlier releases stored a digest of the whole program, which differs from machine to machine. But their config
 * lists every key, and each release added one. The latest release comes first. */
static const struct {
    const char *key;
    struct old_release release;
} by_key[] = {{"\nlonger_above ", {"0.5.0", ""}},
              {"\ncpu_resume ", {"0.4.0", ""}},
              {"\ncpu_message ", {"0.3.0", ""}},
              {"\nprice_error ", {"0.2.0", ""}},
              {"\nseed ", {"0.1.0", ""}}};
#define KEY_OF_0_6_0 "\nrun_length "

/* The inverse of digest_add: returns the digest to which `value` was added. */
static uint64_t digest_remove(uint64_t digest, uint64_t value) {
    const uint64_t inverse_factor = UINT64_C(0xf1de83e19937733d);
    uint64_t x = digest - UINT64_C(0x2545f4914f6cdd1d);
    x ^= (x >> 29) ^ (x >> 58);
    return (x * inverse_factor) ^ value;
}

/* Undoes text_digest. With another source, the result is a random number, and far too large for the size of a program. */
static bool is_digest_of(uint64_t digest, const char *source) {
    uint64_t size = digest_remove(digest, UINT64_MAX);
    for (size_t i = strlen(source); i > 0; i--) {
        size = digest_remove(size, (unsigned char)source[i - 1]);
    }
    return size <= UINT32_MAX;
}

const struct old_release *old_journal_release(uint64_t build, const char *config) {
    for (size_t i = 0; i < sizeof by_source / sizeof *by_source; i++) {
        /* The lowest bit of the digest is lost. */
        if (is_digest_of(build, by_source[i].source) || is_digest_of(build - 1, by_source[i].source)) {
            return &by_source[i];
        }
    }
    if (strstr(config, KEY_OF_0_6_0) != NULL) {
        return NULL;
    }

    for (size_t i = 0; i < sizeof by_key / sizeof *by_key; i++) {
        if (strstr(config, by_key[i].key) != NULL) {
            return &by_key[i].release;
        }
    }
    return NULL;
}

uint64_t old_journal_switches(const char *config) {
    static const char *const keys[] = {"run_length ", "always_flushes ", "setup_timeout "};
    uint64_t digest = 0;
    char *copy = mem_string(config);
    for (char *rest = copy; rest != NULL;) {
        const char *line = strsep(&rest, "\n");
        for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
            if (strstr(line, keys[i]) != NULL) {
                digest = text_digest(digest, line);
            }
        }
    }
    mem_free(copy);
    return digest;
}

bool old_journal_is_outdated(const char *revision, const char *own_algorithms) {
    static const char mark[] = "=file-";
    const char *at = strstr(revision, mark);
    if (at == NULL) {
        return false;
    }

    at += strlen(mark);
    return memmem(own_algorithms, strlen(own_algorithms), at, strcspn(at, ",")) == NULL;
}
