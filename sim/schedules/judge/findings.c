/* findings.c - lists each anomaly of a verdict once, under its most specific name (findings.h). */
#include "sim/schedules/judge/findings.h"

#define STALE_READ ANOMALY_COUNT       /* verdict->stale_read, which has no code */
#define REREAD     (ANOMALY_COUNT + 1) /* the G-single cycle, if it repeats a read. It has no code of its own either */

/* The anomalies from the most specific to the most general. A finding states the cycles of the classes in `covers` if
 * they have the same transactions. */
static const struct finding_kind {
    enum anomaly_name name;
    enum anomaly_name cycle; /* for a pattern of steps: the class of the cycle that it causes; otherwise `name` */
    unsigned covers;
} entries[] = {
    {ANOMALY_P4, ANOMALY_G_SINGLE,
     1u << ANOMALY_G_SINGLE | 1u << ANOMALY_G2_ITEM | 1u << ANOMALY_G2 | 1u << STALE_READ | 1u << REREAD},
    {STALE_READ, ANOMALY_G_SINGLE, 1u << ANOMALY_G_SINGLE | 1u << ANOMALY_G2_ITEM | 1u << ANOMALY_G2 | 1u << REREAD},
    {REREAD, ANOMALY_G_SINGLE, 1u << ANOMALY_A5A | 1u << ANOMALY_G_SINGLE | 1u << ANOMALY_G2_ITEM | 1u << ANOMALY_G2},
    {ANOMALY_A5A, ANOMALY_G_SINGLE, 1u << ANOMALY_G_SINGLE | 1u << ANOMALY_G2_ITEM | 1u << ANOMALY_G2},
    {ANOMALY_A5B, ANOMALY_G2_ITEM, 1u << ANOMALY_G2_ITEM | 1u << ANOMALY_G2},
    {ANOMALY_G0, ANOMALY_G0, 1u << ANOMALY_G1C},
    {ANOMALY_G1A, ANOMALY_G1A, 0},
    {ANOMALY_G1B, ANOMALY_G1B, 0},
    {ANOMALY_G1C, ANOMALY_G1C, 0},
    {ANOMALY_G_SINGLE, ANOMALY_G_SINGLE, 1u << ANOMALY_G2_ITEM | 1u << ANOMALY_G2},
    {ANOMALY_G2_ITEM, ANOMALY_G2_ITEM, 1u << ANOMALY_G2},
    {ANOMALY_G2, ANOMALY_G2, 0},
};
enum { ENTRIES = sizeof entries / sizeof entries[0] };

static const struct judge_finding *finding_of(const struct verdict *verdict, const struct finding_kind *entry) {
    static const struct judge_finding not_found = {0};
    if (entry->name == REREAD) {
        const struct judge_finding *cycle = &verdict->anomalies[ANOMALY_G_SINGLE];
        return cycle->rereads ? cycle : &not_found;
    }
    return entry->name == STALE_READ ? &verdict->stale_read : &verdict->anomalies[entry->name];
}

/* Returns the most specific entry that states the cycle of `entry`. */
static const struct finding_kind *closest_entry(const struct verdict *verdict, const struct finding_kind *entry) {
    const struct judge_finding *finding = finding_of(verdict, entry);
    for (const struct finding_kind *closer = entries; closer < entry; closer++) {
        const struct judge_finding *other = finding_of(verdict, closer);
        bool covers_entry = (closer->covers & (1u << entry->name)) != 0;
        if (covers_entry && other->found && other->members == finding->members) {
            return closer;
        }
    }
    return entry;
}

static bool is_stated(const struct verdict *verdict, const struct finding_kind *entry) {
    const struct judge_finding *finding = finding_of(verdict, entry);
    return finding->found && !finding->has_closer_name && closest_entry(verdict, entry) == entry;
}

/* A pattern does no harm without a cycle, for example if one of its transactions rolls back. */
static bool is_harm(const struct verdict *verdict, const struct finding_kind *entry) {
    return entry->cycle == entry->name || verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_NO;
}

static void add_title(const struct verdict *verdict, const struct finding_kind *entry, struct text *out) {
    const struct judge_finding *finding = finding_of(verdict, entry);
    if (entry->name == STALE_READ) {
        text_add(out, ANOMALY_STALE_READ_TITLE);
    } else if (finding->is_phantom) {
        anomaly_add_title(ANOMALY_P3, out);
    } else if (entry->name == REREAD) {
        anomaly_add_title(ANOMALY_P2, out);
    } else {
        anomaly_add_title(entry->name, out);
    }
}

static void add_name(const struct verdict *verdict, const struct finding_kind *entry, struct text *out) {
    const struct judge_finding *cycle = &verdict->anomalies[entry->cycle];
    bool has_code = entry->name < ANOMALY_COUNT;
    bool has_cycle =
        entry->cycle != entry->name && cycle->found && cycle->members == finding_of(verdict, entry)->members;

    add_title(verdict, entry, out);
    if (has_code && has_cycle) {
        text_add(out, " (%s, %s)", anomaly_texts[entry->name].name, anomaly_texts[entry->cycle].name);
    } else if (has_code) {
        text_add(out, " (%s)", anomaly_texts[entry->name].name);
    } else if (has_cycle) {
        text_add(out, " (%s)", anomaly_texts[entry->cycle].name);
    }
}

static void add_entry(const struct verdict *verdict, const struct finding_kind *entry, struct text *out) {
    add_name(verdict, entry, out);
    text_add(out, ": %s", text_string(&finding_of(verdict, entry)->witness));
}

void findings_add_anomaly(const struct verdict *verdict, enum anomaly_name name, struct text *out) {
    for (const struct finding_kind *entry = entries; entry < entries + ENTRIES; entry++) {
        if (entry->name == name) {
            add_entry(verdict, closest_entry(verdict, entry), out);
        }
    }
}

static void add_entries(const struct verdict *verdict, bool harm, struct text *out) {
    for (const struct finding_kind *entry = entries; entry < entries + ENTRIES; entry++) {
        if (is_stated(verdict, entry) && is_harm(verdict, entry) == harm) {
            add_entry(verdict, entry, out);
            text_add(out, "\n");
        }
    }
}

void findings_add_anomalies(const struct verdict *verdict, struct text *out) { add_entries(verdict, true, out); }

void findings_add_first_anomaly(const struct verdict *verdict, struct text *name, struct text *line) {
    for (const struct finding_kind *entry = entries; entry < entries + ENTRIES; entry++) {
        if (is_stated(verdict, entry) && is_harm(verdict, entry)) {
            add_title(verdict, entry, name);
            add_entry(verdict, entry, line);
            return;
        }
    }
}

void findings_add_phenomena(const struct verdict *verdict, struct text *out) {
    for (enum anomaly_name name = ANOMALY_P0; name <= ANOMALY_P3; name++) {
        const struct judge_finding *finding = &verdict->anomalies[name];
        if (finding->found) {
            anomaly_add_name(name, out);
            text_add(out, ": %s", text_string(&finding->witness));
            if (finding->needs_late_commits) {
                text_add(out, ", assuming that the commits come last");
            }
            text_add(out, "\n");
        }
    }
    add_entries(verdict, false, out);
}

bool findings_name_cycle(const struct verdict *verdict, struct text *out) {
    if (verdict->cycle_members == 0) {
        return false;
    }

    for (const struct finding_kind *entry = entries; entry < entries + ENTRIES; entry++) {
        if (is_stated(verdict, entry) && finding_of(verdict, entry)->members == verdict->cycle_members) {
            add_name(verdict, entry, out);
            return true;
        }
    }
    return false;
}
