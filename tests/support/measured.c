#include "tests/support/measured.h"

#include <stdio.h>
#include <stdlib.h>

#include "sim/core/cc/cc.h"
#include "tests/support/harness.h"

void measured_visit(size_t stride, void (*visit)(json_t *measured, void *context), void *context) {
    const char *unpack =
        "python3 -c 'import lzma, sys\nfor f in sys.argv[1:]: sys.stdout.buffer.write(lzma.open(f).read())' "
        "tests/sql/cases/*.xz";
    FILE *lines = popen(unpack, "r"); /* NOLINT(cert-env33-c) */
    assert_non_null(lines);

    char *line = NULL;
    size_t size = 0, count = 0;
    for (; getline(&line, &size, lines) > 0; count++) {
        if (count % stride == 0 || test_long()) {
            json_t *measured = json_loads(line, 0, NULL);
            visit(measured, context);
            json_decref(measured);
        }
    }
    free(line);
    assert_int_equal(pclose(lines), 0);
    assert_true(count > 4000);
}

void measured_add_file(const json_t *measured, struct text *out) {
    size_t i;
    json_t *item;
    json_array_foreach(json_object_get(measured, "setup"), i, item) { text_add(out, "%s;\n", json_string_value(item)); }
    json_array_foreach(json_object_get(measured, "steps"), i, item) {
        text_add(out, "%s; -- %s\n", json_string_value(json_object_get(item, "sql")),
                 json_string_value(json_object_get(item, "session")));
    }
}

const struct cc_ops *measured_algorithm(const json_t *measured) {
    return cc_find(json_string_value(json_object_get(measured, "engine")));
}
