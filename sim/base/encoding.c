/* encoding.c - see encoding.h. */
#include "sim/base/encoding.h"

#include <stdbool.h>
#include <string.h>

enum { SAMPLE_BYTES = 256 };

size_t encoding_mark_length(const char *bytes, size_t length) {
    return length >= 3 && memcmp(bytes, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
}

/* In UTF-16 an ASCII character is a pair of bytes, and the zero byte is always on the same side. The text counts as
 * UTF-16 if it begins with such a pair, and either the second pair or most pairs have the same form. */
static bool has_ascii_pairs(const char *bytes, size_t length, size_t zero_side) {
    size_t pairs = (length < SAMPLE_BYTES ? length : SAMPLE_BYTES) / 2;
    size_t ascii = 0;
    for (size_t i = 0; i < pairs; i++) {
        unsigned char letter = (unsigned char)bytes[2 * i + 1 - zero_side];
        ascii += bytes[2 * i + zero_side] == 0 && letter >= '\t' && letter <= '~';
        if (ascii == 0 || (i == 1 && ascii == 2))
            return ascii != 0;
    }
    return 2 * ascii > pairs;
}

const char *encoding_problem(const char *bytes, size_t length) {
    bool marked = length >= 2 && (memcmp(bytes, "\xff\xfe", 2) == 0 || memcmp(bytes, "\xfe\xff", 2) == 0);
    if (marked || has_ascii_pairs(bytes, length, 0) || has_ascii_pairs(bytes, length, 1))
        return "the file is in UTF-16. Save it as UTF-8, or convert it with iconv -f UTF-16 -t UTF-8";
    return NULL;
}
