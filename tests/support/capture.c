#include "tests/support/capture.h"

#include <unistd.h>

#include "tests/support/harness.h"

struct captured_stderr capture_begin(void) {
    struct captured_stderr capture = {tmpfile(), dup(STDERR_FILENO)};
    assert_non_null(capture.file);
    assert_true(dup2(fileno(capture.file), STDERR_FILENO) >= 0);
    return capture;
}

void capture_end(struct captured_stderr capture, struct text *out) {
    fflush(stderr);
    assert_true(dup2(capture.original, STDERR_FILENO) >= 0);
    close(capture.original);

    assert_int_equal(fseek(capture.file, 0, SEEK_SET), 0);
    char line[256];
    while (fgets(line, sizeof line, capture.file) != NULL) {
        text_add(out, "%s", line);
    }
    fclose(capture.file);
}
