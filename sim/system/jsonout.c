#include "sim/system/jsonout.h"

#include <stdlib.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"

json_t *jsonout_string(const char *words) {
    json_t *value = json_string(words);
    if (value == NULL) {
        char *plain = mem_string(words);
        for (char *p = plain; *p != '\0'; p++) {
            bool is_ascii = (unsigned char)*p < 0x80;
            if (!is_ascii) {
                *p = '?';
            }
        }
        value = json_string(plain);
        mem_free(plain);
    }
    CHECK(value != NULL);
    return value;
}

json_t *jsonout_lines(const char *lines) {
    json_t *list = json_array();
    char *copy = mem_string(lines);
    char *rest = NULL;
    for (char *line = strtok_r(copy, "\n", &rest); line != NULL; line = strtok_r(NULL, "\n", &rest)) {
        json_array_append_new(list, jsonout_string(line));
    }
    mem_free(copy);
    return list;
}

static int add_bytes(const char *bytes, size_t count, void *out) {
    text_add_bytes(out, bytes, count);
    return 0;
}

bool jsonout_add(const json_t *value, size_t flags, struct text *out) {
    return json_dump_callback(value, add_bytes, out, flags) == 0;
}

void jsonout_print(json_t *value) {
    CHECK(value != NULL);
    json_dumpf(value, stdout, JSONOUT_FLAGS);
    putchar('\n');
    json_decref(value);
}

void jsonout_files_open(struct jsonout_files *files, bool as_json) {
    files->stream = stdout;
    if (as_json) {
        files->stream = open_memstream(&files->bytes, &files->length);
    }
    CHECK(files->stream != NULL);
}

void jsonout_files_close(struct jsonout_files *files) {
    if (files->stream != stdout) {
        CHECK(fclose(files->stream) == 0);
        jsonout_print(json_pack("{so}", "files", jsonout_lines(files->bytes)));
        free(files->bytes); /* lint: free, because the C library allocated the buffer */
    }
}
