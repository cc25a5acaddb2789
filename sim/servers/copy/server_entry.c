#include "sim/servers/copy/server_entry.h"

#include <stdlib.h>
#include <string.h>

/* ---- Lines ---- */

static bool read_line(struct server_entry *entry) {
    if (entry->keeps_line) {
        entry->keeps_line = false;
        return true;
    }
    ssize_t length = getline(&entry->line, &entry->line_capacity, entry->file);
    entry->line_length = length > 0 ? (size_t)length : 0;
    return length > 0;
}

/* Returns the rest of the text if it begins with the prefix, and otherwise NULL. */
static const char *behind(const char *text, const char *prefix) {
    size_t length = strlen(prefix);
    return strncmp(text, prefix, length) == 0 ? text + length : NULL;
}

static bool line_starts(const struct server_entry *entry, const char *prefix) {
    return behind(entry->line, prefix) != NULL;
}

static bool line_ends(const struct server_entry *entry, const char *suffix) {
    size_t length = strlen(suffix);
    return entry->line_length >= length && strcmp(entry->line + entry->line_length - length, suffix) == 0;
}

static void add_line(const struct server_entry *entry, struct text *out) {
    text_add_bytes(out, entry->line, entry->line_length);
}

static void set_heading(struct server_entry *entry, const char *type, size_t type_length, const char *name,
                        size_t name_length) {
    text_clear(&entry->type);
    text_clear(&entry->name);
    text_add_bytes(&entry->type, type, type_length);
    text_add_bytes(&entry->name, name, name_length);
}

/* ---- PostgreSQL ---- */

/* A heading is such a line as "-- Name: item; Type: TABLE; Schema: public; Owner: -". */
static bool is_postgres_heading(const struct server_entry *entry) {
    bool has_name = line_starts(entry, "-- Name: ") || line_starts(entry, "-- Data for Name: ");
    return has_name && strstr(entry->line, "; Type: ") != NULL && strstr(entry->line, "; Schema: ") != NULL;
}

static void take_postgres_heading(struct server_entry *entry) {
    const char *name = strstr(entry->line, "Name: ") + strlen("Name: ");
    const char *name_end = strstr(name, "; Type: ");
    const char *type = name_end + strlen("; Type: ");
    set_heading(entry, type, strcspn(type, ";"), name, (size_t)(name_end - name));
    entry->is_data = line_starts(entry, "-- Data for ");
}

/* Reads the next rows of the COPY in entry->sql. */
static void read_batch(struct server_entry *entry) {
    entry->is_in_copy = false;
    while (read_line(entry) && strcmp(entry->line, "\\.\n") != 0) {
        add_line(entry, &entry->rows);
        if (entry->rows.length >= SERVER_ENTRY_BATCH_BYTES) {
            entry->is_in_copy = true;
            return;
        }
    }
}

static bool is_only_for_psql(const struct server_entry *entry) {
    return line_starts(entry, "\\restrict ") || line_starts(entry, "\\unrestrict ");
}

static bool is_between_statements(const struct server_entry *entry) {
    return entry->sql.length == 0 && (line_starts(entry, "\n") || line_starts(entry, "--"));
}

static void read_postgres(struct server_entry *entry) {
    while (read_line(entry)) {
        if (is_postgres_heading(entry) && entry->sql.length > 0) {
            entry->keeps_line = true;
            return;
        }
        if (is_postgres_heading(entry)) {
            take_postgres_heading(entry);
        }
        if (is_between_statements(entry) || is_only_for_psql(entry)) {
            continue;
        }

        add_line(entry, &entry->sql);
        bool is_in_head = entry->type.length == 0;
        if ((entry->is_data || is_in_head) && line_ends(entry, ";\n")) {
            if (behind(entry->sql.bytes, "COPY ") != NULL) {
                read_batch(entry);
            }
            return;
        }
    }
}

/* ---- MySQL ---- */

static void take_mysql_comment(struct server_entry *entry) {
    const char *name = behind(entry->line, "-- Table structure for table ");
    if (name == NULL) {
        name = behind(entry->line, "-- Sequence structure for ");
    }

    if (name != NULL) {
        set_heading(entry, "TABLE", strlen("TABLE"), name, strcspn(name, "\n"));
    } else if (strstr(entry->line, " structure for view ") != NULL || line_starts(entry, "-- Dumping routines ")) {
        set_heading(entry, "OTHER", strlen("OTHER"), "", 0);
    }
}

/* The dump wraps a trigger in executable comments, and a comment in its body would seem to end them. So this leaves a
 * plain CREATE TRIGGER, without its definer. */
static void unwrap_trigger(struct text *sql) {
    const char *wrapped = behind(sql->bytes, "/*!50003 CREATE*/");
    const char *start = wrapped != NULL ? strstr(wrapped, "/*!50003 ") : NULL;
    const char *end = start != NULL ? strrchr(start, '*') : NULL;
    if (end == NULL || strcmp(end, "*/") != 0) {
        return;
    }

    start += strlen("/*!50003 ");
    struct text plain = {0};
    text_add(&plain, "CREATE ");
    text_add_bytes(&plain, start, (size_t)(end - start));
    text_free(sql);
    *sql = plain;
}

static void read_mysql(struct server_entry *entry) {
    while (read_line(entry)) {
        if (is_between_statements(entry)) {
            take_mysql_comment(entry);
            continue;
        }

        bool is_first_line = entry->sql.length == 0;
        if (is_first_line && line_starts(entry, "DELIMITER ")) {
            entry->has_double_delimiter = line_ends(entry, ";;\n");
            continue;
        }
        if (is_first_line && line_starts(entry, "/*M!999999")) { /* a command for MariaDB's client */
            continue;
        }
        if (is_first_line) {
            entry->is_data = line_starts(entry, "INSERT INTO `");
        }

        const char *end = entry->has_double_delimiter ? ";;\n" : ";\n";
        if (line_ends(entry, end)) {
            text_add_bytes(&entry->sql, entry->line, entry->line_length - strlen(end));
            unwrap_trigger(&entry->sql);
            return;
        }
        add_line(entry, &entry->sql);
    }
}

/* ---- Both ---- */

bool server_entry_read(struct server_entry *entry) {
    text_clear(&entry->rows);
    if (entry->is_in_copy) {
        read_batch(entry);
        return true;
    }

    text_clear(&entry->sql);
    if (entry->dialect == SQL_POSTGRES) {
        read_postgres(entry);
    } else {
        read_mysql(entry);
    }
    return entry->sql.length > 0;
}

void server_entry_free(struct server_entry *entry) {
    text_free(&entry->sql);
    text_free(&entry->rows);
    text_free(&entry->type);
    text_free(&entry->name);
    free(entry->line); /* lint: free, getline allocated it */
}
