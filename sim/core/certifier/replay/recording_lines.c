/* recording_lines.c - splits a history file into lines. They may end with LF, CR LF or CR. */
#include "sim/core/certifier/recording.h"

#include "sim/core/base/text/encoding.h"

/* Returns the next byte. CR and CR LF become LF. */
static int next_byte(FILE *file) {
    int byte = getc(file);
    if (byte != '\r') {
        return byte;
    }
    byte = getc(file);
    if (byte != '\n' && byte != EOF) {
        ungetc(byte, file);
    }
    return '\n';
}

static void skip_line(FILE *file) {
    int byte = next_byte(file);
    while (byte != '\n' && byte != EOF) {
        byte = next_byte(file);
    }
}

/* Reads the line that begins with `byte`, without its comment and with one blank between words. Returns its length,
 * or RECORDING_LINE_BYTES if it is too long. */
static size_t read_words(FILE *file, int byte, char *line) {
    size_t length = 0;
    for (; byte != '\n' && byte != EOF; byte = next_byte(file)) {
        bool blank = byte == ' ' || byte == '\t';
        bool between_words = length == 0 || line[length - 1] == ' ';
        if (byte == '#' && between_words) {
            skip_line(file);
            break;
        }
        if (blank && between_words) {
            continue;
        }

        if (length + 1 == RECORDING_LINE_BYTES) {
            line[length] = '\0';
            return RECORDING_LINE_BYTES;
        }
        line[length++] = (char)(blank ? ' ' : byte);
        length -= encoding_mark_length(line, length); /* drops a byte order mark */
    }

    if (length > 0 && line[length - 1] == ' ') {
        length--;
    }
    line[length] = '\0';
    return length;
}

size_t recording_next_line(FILE *file, char line[RECORDING_LINE_BYTES], uint64_t *number) {
    for (int byte = next_byte(file); byte != EOF; byte = next_byte(file)) {
        ++*number;
        size_t length = read_words(file, byte, line);
        if (length > 0) {
            return length;
        }
    }
    return 0;
}
