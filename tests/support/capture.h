/* capture.h - collects what the code under test prints to stderr. */
#ifndef CCSIM_TESTS_SUPPORT_CAPTURE_H
#define CCSIM_TESTS_SUPPORT_CAPTURE_H

#include <stdio.h>

#include "sim/core/base/text/text.h"

struct captured_stderr {
    FILE *file;
    int original;
};

struct captured_stderr capture_begin(void);
void capture_end(struct captured_stderr capture, struct text *out);

#endif
