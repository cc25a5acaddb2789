/* seal.c - a sealed file is a body and a tail. The tail depends only on the format and on the body's digest, and its
 * length only on the format. The tails must not change, or existing files would count as edited. */
#include "sim/system/seal.h"

#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/system/outfile.h"

enum { SEALED_BYTES_MAX = 256 << 20 };

static const char png_end[] = "\0\0\0\0IEND\xae\x42\x60\x82";
static const char svg_end[] = "</svg>";

static void add_big_endian(uint32_t number, struct text *out) {
    for (int shift = 24; shift >= 0; shift -= 8) {
        char byte = (char)(number >> shift);
        text_add_bytes(out, &byte, 1);
    }
}

static uint32_t crc32_of(const char *bytes, size_t count) {
    const uint32_t polynomial = 0xedb88320U;
    uint32_t crc = UINT32_MAX;
    for (size_t i = 0; i < count; i++) {
        crc ^= (unsigned char)bytes[i];
        for (int bit = 0; bit < 8; bit++) {
            bool is_odd = (crc & 1) != 0;
            crc >>= 1;
            if (is_odd) {
                crc ^= polynomial;
            }
        }
    }
    return ~crc;
}

/* A chunk is its length, its type, its data, and the CRC-32 of the type and the data. */
static void add_png_comment(const struct text *words, struct text *out) {
    static const char start[] = "tEXtComment"; /* with its terminator */
    add_big_endian((uint32_t)(sizeof start - strlen("tEXt") + words->length), out);
    size_t from = out->length;
    text_add_bytes(out, start, sizeof start);
    text_add_bytes(out, words->bytes, words->length);
    add_big_endian(crc32_of(out->bytes + from, out->length - from), out);
}

/* Adds the body's checksum as a comment in the syntax of the format. */
static void add_tail(const char *format, const char *body, size_t length, struct text *out) {
    SCOPED_TEXT(words);
    text_add(&words, "ccsim checksum %016" PRIx64, outfile_digest_bytes(0, body, length));

    if (strcmp(format, "png") == 0) {
        add_png_comment(&words, out);
        text_add_bytes(out, png_end, sizeof png_end - 1);
    } else if (strcmp(format, "svg") == 0) {
        text_add(out, "<!-- %s -->\n%s\n", words.bytes, svg_end);
    } else if (strcmp(format, "html") == 0) {
        text_add(out, "<!-- %s -->\n", words.bytes);
    } else if (strcmp(format, "pdf") == 0) {
        text_add(out, "%% %s\n", words.bytes);
    } else if (strcmp(format, "sql") == 0) {
        text_add(out, "\n-- %s\n", words.bytes);
    } else if (strcmp(format, "txt") == 0) {
        text_add(out, "\n# %s\n", words.bytes);
    } else { /* ini */
        text_add(out, "\n; %s\n", words.bytes);
    }
}

/* Returns the position of the last `end` in the content, or the content's length. */
static size_t length_before(const struct text *content, const char *end, size_t count) {
    for (size_t after = content->length; after >= count; after--) {
        if (memcmp(content->bytes + after - count, end, count) == 0) {
            return after - count;
        }
    }
    return content->length;
}

void seal_add(struct text *content, const char *format) {
    /* The tails of PNG and SVG bring their own end marker. */
    size_t length = content->length;
    if (strcmp(format, "png") == 0) {
        length = length_before(content, png_end, sizeof png_end - 1);
    } else if (strcmp(format, "svg") == 0) {
        length = length_before(content, svg_end, sizeof svg_end - 1);
    }

    struct text sealed = {0};
    text_add_bytes(&sealed, text_string(content), length);
    add_tail(format, text_string(content), length, &sealed);
    text_free(content);
    *content = sealed;
}

static bool has_tail(const struct text *content, const char *format) {
    SCOPED_TEXT(tail);
    add_tail(format, "", 0, &tail); /* only to learn the length of the tail */
    if (content->length <= tail.length) {
        return false;
    }

    size_t body_length = content->length - tail.length;
    text_clear(&tail);
    add_tail(format, content->bytes, body_length, &tail);
    return memcmp(content->bytes + body_length, tail.bytes, tail.length) == 0;
}

bool seal_is_intact(const char *path) {
    static const char *const formats[] = {"svg", "png", "pdf", "ini", "sql", "txt", "html"};
    struct stat facts;
    if (stat(path, &facts) != 0 || !S_ISREG(facts.st_mode) || facts.st_size > SEALED_BYTES_MAX) {
        return false;
    }
    SCOPED_TEXT(content);
    if (!outfile_load_bytes(path, &content)) {
        return false;
    }

    for (size_t i = 0; i < sizeof formats / sizeof *formats; i++) {
        if (has_tail(&content, formats[i])) {
            return true;
        }
    }
    return false;
}
