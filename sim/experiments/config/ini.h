/* ini.h - a config file as a list of sections and entries with their line numbers.
 *
 * The grammar is libinih's: `[section]`, `key = value`, comments from `;` after a blank and from `#` or `;` at the
 * start of a line, a value that goes on in indented lines (joined here by one blank). A quoted value may contain
 * `;`. Our reader counts the lines for libinih and reports what the library would ignore: invalid bytes, lines without
 * `=` and repeated keys. The reader also keeps the value, because the library's buffer holds only 200 bytes.
 *
 * The section [sql] has no keys. Its lines are kept as they are, up to the next line that starts with `[`. */
#ifndef CCSIM_EXPERIMENTS_CONFIG_INI_H
#define CCSIM_EXPERIMENTS_CONFIG_INI_H

#include <stddef.h>
#include <stdio.h>

#include "sim/experiments/config/mistakes.h"

enum {
    INI_LINE_BYTES = 65536, /* the longest line, not counting its comment */
    INI_NAME_BYTES = 49,    /* the longest name that libinih accepts */
    INI_LINES_MAX = 200000,
    INI_NAMES_MAX = 10000 /* keys and section headers together; they are found by linear search */
};

struct ini_section {
    char *name;
    size_t line;
};

/* One line's part of a value. The byte at `offset` in the value is at this line and column (from 1) of the file. */
struct ini_piece {
    size_t offset, line, column;
};
struct ini_pieces {
    struct ini_piece *items;
    size_t count, capacity;
};

struct ini_entry {
    size_t section; /* index of the header above the entry; a section may have several headers */
    char *key, *value;
    size_t line;
    struct ini_pieces pieces;
};

struct ini {
    struct {
        struct ini_section *items;
        size_t count, capacity;
    } sections;
    struct {
        struct ini_entry *items;
        size_t count, capacity;
    } entries;
    struct text sql;
    size_t sql_line;         /* the line of the header [sql]; 0: there is none */
    struct text description; /* the comment before the first section, without its comment marks */
};

/* Reads the file ("-": standard input) into the zeroed `ini`. Mistakes are reported under `source`. Valid lines are
 * kept even if others are wrong. */
void ini_read(struct ini *ini, const char *path, size_t source, struct mistakes *mistakes);
void ini_read_bytes(struct ini *ini, const char *bytes, size_t length, size_t source, struct mistakes *mistakes);
void ini_read_text(struct ini *ini, const char *text, size_t source, struct mistakes *mistakes);
void ini_free(struct ini *ini);

#endif
