/* recording.c - writes the certifier's events to a history file, one per line (docs/lookup/history-format.md). */
#include "sim/core/certifier/recording.h"

#include <inttypes.h>
#include <stdarg.h>

#include "sim/core/base/assertion.h"
#include "sim/core/certifier/certifier_private.h"

const char recording_magic[] = "ccsim-history 1";
const char recording_magic_distributed[] = "ccsim-history 2";
const char recording_sights[] = "rnpo";

void recording_start(struct certifier *certifier) {
    fprintf(certifier->record, "%s\nlevel %s\n", certifier->distributed ? recording_magic_distributed : recording_magic,
            certifier_level_names[certifier->promise]);
    if (certifier->distributed) {
        fprintf(certifier->record, "real-time %s %" PRId64 "\n", certifier_real_time_names[certifier->real_time],
                certifier->lookback_ns);
    }

    fputs("sealed\n", certifier->record); /* certifier_finish adds the `eof` line that this one announces */
    if (certifier->excuses_aborted) {
        fputs("excused\n", certifier->record);
    }

    for (size_t i = 0; i < certifier->tables.count; i++) {
        recording_table(certifier, (int)i);
    }
    certifier->recorded_ns = 0;
}

void recording_table(struct certifier *certifier, int table) {
    if (certifier->tables.items[table] != NULL) {
        fprintf(certifier->record, "table %d %s\n", table, certifier->tables.items[table]);
    }
}

static void add_time(struct certifier *certifier) {
    if (*certifier->now_ns != certifier->recorded_ns) {
        certifier->recorded_ns = *certifier->now_ns;
        fprintf(certifier->record, "t %" PRId64 "\n", certifier->recorded_ns);
    }
}

const char *recording_name(struct certifier *certifier, const struct node *txn) {
    char *name = certifier->recorded_name;
    if (txn->whole != NULL) {
        snprintf(name, sizeof certifier->recorded_name, "%" PRIu64 "@%" PRIu32, txn->id, txn->site);
    } else {
        snprintf(name, sizeof certifier->recorded_name, "%" PRIu64, txn->id);
    }
    return name;
}

void recording_line(struct certifier *certifier, const char *format, ...) {
    add_time(certifier);
    va_list arguments;
    va_start(arguments, format);
    vfprintf(certifier->record, format, arguments);
    va_end(arguments);
    fputc('\n', certifier->record);
}

void recording_read(struct certifier *certifier, const struct node *txn, uint32_t statement,
                    const struct certifier_read *read) {
    add_time(certifier);
    fprintf(certifier->record, "%c %s %" PRIu32 " %u %" PRId64 " %" PRIu64 " %" PRIu32, recording_sights[read->sight],
            recording_name(certifier, txn), statement, (unsigned)read->table, read->key, read->writer, read->number);

    if (read->dirty) {
        fputs(" dirty", certifier->record);
    }
    if (read->dead) {
        fputs(" dead", certifier->record);
    }
    if (read->kept) {
        fputs(" kept", certifier->record);
    }
    if (read->anew) {
        fprintf(certifier->record, " anew %" PRIu64, read->under);
    }
    fputc('\n', certifier->record);
}

static void add_condition(const struct condition *condition, struct text *out) {
    CHECK_MSG(condition->operator != CONDITION_CALL, "a history file cannot hold a condition of SQL");
    const char *column = condition->of_id ? "id" : "v";
    const char *sign = condition_signs[(condition->operator)];
    text_add(out, "%s %s %" PRId64 " %" PRId64, column, sign, condition->modulus, condition->constant);
}

static const char *unordered_word(const struct certifier_scan *scan) {
    if (scan->snapshot) {
        return "snapshot";
    }
    return scan->stepwise ? "stepwise" : "unordered";
}

void recording_scan(struct certifier *certifier, const struct node *txn, uint32_t statement,
                    const struct certifier_scan *scan) {
    SCOPED_TEXT(conditions);
    add_condition(&scan->condition, &conditions);
    if (scan->search != 0) {
        text_add(&conditions, " search %" PRIu32, scan->search);
    }
    if (scan->unordered) {
        text_add(&conditions, " %s ", unordered_word(scan));
        add_condition(&scan->also, &conditions);
    }
    recording_line(certifier, "q %s %" PRIu32 " %u %" PRId64 " %" PRId64 " %s", recording_name(certifier, txn),
                   statement, (unsigned)scan->table, scan->first, scan->last, text_string(&conditions));
}

void recording_skip_locked(struct certifier *certifier, const struct node *txn) {
    if (certifier->record != NULL) {
        recording_line(certifier, "j %s", recording_name(certifier, txn));
    }
}

void recording_waive(struct certifier *certifier) {
    if (certifier->record != NULL) {
        fputs("waived\n", certifier->record);
    }
}

static void add_image(FILE *file, int64_t value, bool absent) {
    if (absent) {
        fputs(" -", file);
    } else {
        fprintf(file, " %" PRId64, value);
    }
}

void recording_install(struct certifier *certifier, const struct node *txn, const struct certifier_install *install) {
    add_time(certifier);
    fprintf(certifier->record, "i %s %u %" PRId64 " %" PRIu64 " %" PRIu64 " %" PRIu32, recording_name(certifier, txn),
            (unsigned)install->table, install->key, install->behind, install->under, install->number);
    add_image(certifier->record, install->before, install->before_absent);
    add_image(certifier->record, install->after, install->after_absent);
    fputc('\n', certifier->record);
}
