#include "sim/storm/storm_sql.h"

#include <string.h>

#include "sim/sql/play/sql_play.h"
#include "sim/storm/storm_option.h"

enum { TEAMS = 3, MEMBERS = 6, SEATS = 9, SESSIONS_MAX = 4, STEPS_MIN = 20, STEPS_MAX = 60 };

/* ---- The file ---- */

static int64_t placeholder_max(char letter) {
    switch (letter) {
    case 't': return TEAMS + 1; /* the last team does not exist at the start */
    case 'm': return MEMBERS;
    default: return SEATS;
    }
}

/* In a pattern, $t, $m and $s stand for a random team, member and seat. */
static void add_pattern(struct stream *stream, const char *pattern, struct text *out) {
    for (const char *at = pattern; *at != '\0'; at++) {
        if (*at != '$') {
            text_add_bytes(out, at, 1);
            continue;
        }
        at++;
        text_add(out, "%d", (int)storm_between(stream, 1, placeholder_max(*at)));
    }
}

#define PICK(stream, choices) (choices)[stream_below((stream), sizeof(choices) / sizeof *(choices))]

static void add_schema(struct stream *stream, struct text *out) {
    static const char *const keys[] = {"PRIMARY KEY (id)", "PRIMARY KEY (id)", "PRIMARY KEY (id, code)", "UNIQUE (id)"};
    static const char *const actions[] = {"", " ON DELETE CASCADE", " ON DELETE SET NULL"};
    static const char *const seats[] = {"UNIQUE INDEX by_seat ON member (seat)", "INDEX by_seat ON member (seat)",
                                        "INDEX by_seat ON member (seat, code)"};

    text_add(out, "CREATE TABLE team (id integer PRIMARY KEY, total integer NOT NULL);\n");
    text_add(out,
             "CREATE TABLE member (id integer NOT NULL, code varchar(8) NOT NULL, team integer, seat integer,\n"
             "  points integer NOT NULL, %s,",
             PICK(stream, keys));
    text_add(out, " FOREIGN KEY (team) REFERENCES team (id)%s);\n", PICK(stream, actions));
    text_add(out, "CREATE %s;\n", PICK(stream, seats));
    if (storm_chance(stream, 0.7)) {
        text_add(out, "CREATE INDEX by_team ON member (team);\n");
    }

    /* Each team starts with one member. Every second id and seat stays free. */
    for (int id = 1; id <= TEAMS; id++) {
        text_add(out, "INSERT INTO team VALUES (%d, 0);\n", id);
        int member = 2 * id - 1;
        int seat = 2 * id;
        text_add(out, "INSERT INTO member VALUES (%d, 'a', %d, %d, 0);\n", member, id, seat);
    }
    text_add(out, "-- invariant no_orphan: SELECT count(*) = 0 FROM member WHERE team IS NOT NULL AND team NOT IN "
                  "(SELECT id FROM team)\n");
}

static const char *const queries[] = {
    "SELECT points FROM member WHERE id = $m",
    "SELECT count(*) FROM member WHERE team = $t",
    "SELECT sum(points) FROM member WHERE points < $t",
    "SELECT id, points FROM member WHERE seat >= $s ORDER BY seat LIMIT 2",
    "SELECT id, points FROM member WHERE seat <= $s ORDER BY seat DESC LIMIT 1",
    "SELECT max(id) FROM team",
    "SELECT m.id, t.total FROM member m JOIN team t ON t.id = m.team WHERE m.seat > $s",
    "INSERT INTO member VALUES ($m, 'a', $t, $s, 1)",
    "INSERT INTO member VALUES ($m, 'b', $t, NULL, 1), ($m, 'c', NULL, $s, 2)",
    "INSERT INTO team VALUES ($t, 0)",
    "UPDATE member SET points = points + 1 WHERE id = $m",
    "UPDATE member SET points = points + 1 WHERE team = $t AND points < 3",
    "UPDATE member SET seat = $s WHERE id = $m",
    "UPDATE member SET seat = seat + 1 WHERE seat BETWEEN $s AND $s",
    "UPDATE member SET team = $t WHERE seat = $s",
    "UPDATE member SET id = $m WHERE id = $m",
    "UPDATE team SET total = (SELECT count(*) FROM member WHERE team = $t) WHERE id = $t",
    "DELETE FROM member WHERE id = $m",
    "DELETE FROM member WHERE seat = $s",
    "DELETE FROM team WHERE id = $t"};

/* The table `visit` tests that SIREAD locks survive a page split. It has no unique key, because duplicate keys would
 * abort most transactions before they can form an anomaly. */
static const char visit_table[] = "CREATE TABLE visit (day integer);\nCREATE INDEX by_day ON visit (day);\n";
static const char *const visit_queries[] = {"SELECT count(*) FROM visit WHERE day = $s",
                                            "SELECT day FROM visit WHERE day >= $s ORDER BY day LIMIT 2",
                                            "SELECT day FROM visit WHERE day <= $s ORDER BY day DESC LIMIT 2",
                                            "INSERT INTO visit VALUES ($s)",
                                            "INSERT INTO visit VALUES ($s), ($s)",
                                            "DELETE FROM visit WHERE day = $s"};

/* Half of PostgreSQL's worlds have the pages of a load. These hold only two entries, so leaves split often. */
static int64_t page_bytes_of(const struct storm_subject *subject, enum sql_dialect dialect) {
    enum { TWO_ENTRIES = 44 };
    return dialect == SQL_POSTGRES && subject->number % 4 >= 2 ? TWO_ENTRIES : 0;
}

/* A statement that not every dialect has. add_pattern later replaces $m, $t and $s with a random member, team and
 * seat. */
static const char *dialect_statement(struct stream *stream, enum sql_dialect dialect) {
    static const char *const locking[] = {"SELECT points FROM member WHERE id = $m FOR UPDATE",
                                          "SELECT id FROM member WHERE team = $t FOR UPDATE"};
    static const char *const on_conflict[] = {
        "INSERT INTO member VALUES ($m, 'a', $t, $s, 1) ON CONFLICT DO NOTHING",
        "INSERT INTO team VALUES ($t, 1) ON CONFLICT (id) DO UPDATE SET total = team.total + 1"};
    static const char replace[] = "REPLACE INTO member VALUES ($m, 'a', $t, $s, 1)";
    static const char *const on_duplicate[] = {
        "INSERT INTO member VALUES ($m, 'a', $t, $s, 1) ON DUPLICATE KEY UPDATE points = points + 1", replace};

    bool locks = storm_chance(stream, 0.4);
    uint64_t choice = stream_below(stream, 2);
    if (dialect == SQL_SQLSERVER) {
        const char *plain_read = queries[0];
        return choice == 0 ? "SELECT points FROM member WITH (UPDLOCK) WHERE id = $m" : plain_read;
    }
    bool has_for_update = dialect != SQL_SQLITE;
    if (dialect == SQL_ORACLE) {
        return locking[choice];
    }
    if (locks) {
        return has_for_update ? locking[choice] : replace;
    }
    return sql_is_innodb(dialect) ? on_duplicate[choice] : on_conflict[choice];
}

static const char *begin_statement(enum sql_dialect dialect) {
    switch (dialect) {
    case SQL_ORACLE: return "SET TRANSACTION READ WRITE";
    case SQL_SQLSERVER: return "BEGIN TRANSACTION";
    default: return "BEGIN";
    }
}

enum session_state { SESSION_IDLE, SESSION_BEGUN, SESSION_SAVED };

static const char *next_statement(struct stream *stream, enum sql_dialect dialect, bool has_visits,
                                  enum session_state *state) {
    bool is_microsoft = dialect == SQL_SQLSERVER;
    /* One draw serves all tests below. After a BEGIN, for example, 0 to 0.22 commits, 0.22 to 0.25 rolls back, and
     * 0.25 to 0.35 sets a savepoint. */
    double choice = stream_unit(stream);
    if (*state == SESSION_IDLE && choice < 0.8) {
        *state = SESSION_BEGUN;
        return begin_statement(dialect);
    }
    if (*state != SESSION_IDLE && choice < 0.25) {
        *state = SESSION_IDLE;
        return choice < 0.22 ? "COMMIT" : "ROLLBACK";
    }

    if (*state == SESSION_BEGUN && choice < 0.35) {
        *state = SESSION_SAVED;
        return is_microsoft ? "SAVE TRANSACTION p" : "SAVEPOINT p";
    }
    if (*state == SESSION_SAVED && choice < 0.45) {
        return is_microsoft ? "ROLLBACK TRANSACTION p" : "ROLLBACK TO SAVEPOINT p";
    }

    if (has_visits) {
        return PICK(stream, visit_queries);
    }
    if (storm_chance(stream, 0.2)) {
        return dialect_statement(stream, dialect);
    }
    return PICK(stream, queries);
}

/* Adds a schema and the interleaved statements of several sessions. A comment such as `-- T2` names the session. */
static void add_file(const struct storm_subject *subject, enum sql_dialect dialect, struct text *out) {
    struct stream stream;
    stream_open(&stream,
                &(struct stream_key){.seed = subject->seed, .purpose = STREAM_TEST, .number = subject->number});
    add_schema(&stream, out);
    bool has_visits = page_bytes_of(subject, dialect) > 0 && storm_chance(&stream, 0.5);
    if (has_visits) {
        text_add(out, "%s", visit_table);
    }

    enum session_state states[SESSIONS_MAX] = {SESSION_IDLE};
    int sessions = (int)storm_between(&stream, 2, SESSIONS_MAX);
    if (dialect == SQL_SQLITE) {
        for (int i = 0; i < sessions; i++) {
            text_add(out, "PRAGMA foreign_keys = ON; -- T%d\n", i + 1);
        }
    }

    int64_t steps = storm_between(&stream, STEPS_MIN, STEPS_MAX);
    for (int64_t i = 0; i < steps; i++) {
        int session = (int)storm_between(&stream, 0, sessions - 1);
        add_pattern(&stream, next_statement(&stream, dialect, has_visits, &states[session]), out);
        text_add(out, "; -- T%d\n", session + 1);
    }

    for (int i = 0; i < sessions; i++) {
        if (states[i] != SESSION_IDLE) {
            text_add(out, "COMMIT; -- T%d\n", i + 1);
        }
    }
}

/* ---- The play ---- */

bool storm_sql_admits(const struct cc_ops *algorithm) { return (algorithm->flags & CC_NEEDS_FOOTPRINT) == 0; }

/* Draws the options as for any other world, but keeps the defaults if SQL cannot run with them. */
static void draw_options(const struct storm_subject *subject, struct storm_world *world) {
    struct storm_subject at_one_site = *subject;
    at_one_site.sites = STORM_SITES_NEVER;
    at_one_site.workload = workload_find("wild");
    storm_world_draw(world, &at_one_site);

    const struct option_table *table = subject->algorithm->options;
    SCOPED_TEXT(error);
    storm_set(table, "rollback=whole", world->algorithm_options, NULL, &error);
}

void storm_sql_tell(const struct storm_subject *subject, struct text *out) {
    struct storm_world world;
    draw_options(subject, &world);
    text_add(out, "-- %s", subject->algorithm->name);
    storm_option_tell(subject->algorithm->options, world.algorithm_options, "algorithm", out);
    enum sql_dialect dialect = product_dialect(subject->algorithm, world.algorithm_options);
    if (page_bytes_of(subject, dialect) > 0) {
        text_add(out, " (pages of %d bytes)", (int)page_bytes_of(subject, dialect));
    }
    text_add(out, "\n");
    add_file(subject, dialect, out);
    storm_world_free(&world);
}

static bool is_successful_commit(const struct sql_play_statement *played) {
    return played->outcome == SQL_PLAY_OK && !played->rolls_back && played->statement->command == SQL_COMMIT;
}

static struct storm_sql_outcome count_outcomes(const struct sql_play *play) {
    struct storm_sql_outcome outcome = {0};
    if (play->judged && !play->serializable) {
        outcome.anomalies = 1;
    }

    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *played = &play->statements.items[i];
        if (is_successful_commit(played)) {
            outcome.commits++;
        }
        if (played->failure.kind == SQL_FAILS_IN_ENGINE) {
            outcome.aborts++;
        }
    }
    return outcome;
}

/* The file's only invariant is the foreign key. */
static bool breaks_foreign_key(const struct sql_play *play) {
    for (size_t i = 0; i < play->events.count; i++) {
        if (play->events.items[i].kind == SQL_PLAY_BROKEN) {
            return true;
        }
    }
    return false;
}

/* Checks the play for violations. The foreign key must hold in a model of a real engine, and under any serializable
 * algorithm. */
static struct storm_sql_outcome judge(const struct sql_play *play, const void *options, struct text *wrong) {
    struct storm_sql_outcome outcome = count_outcomes(play);
    bool models_real_engine = play->algorithm->engine != NULL;
    bool must_keep_foreign_key = models_real_engine || cc_level(play->algorithm, options) == LEVEL_SER;
    bool has_orphan = must_keep_foreign_key && breaks_foreign_key(play);
    bool is_wrong_index = play->audit.length > 0;
    outcome.broken = play->promise_broken || has_orphan || is_wrong_index;

    if (play->lost_wake.length > 0) {
        text_add(wrong, "loses a wake-up in SQL: %s\n", text_string(&play->lost_wake));
    }
    bool is_unsafe_on_purpose =
        (play->algorithm->flags & CC_NO_CERTIFICATE) != 0 || cc_is_unrecoverable(play->algorithm, options);
    if (is_unsafe_on_purpose) {
        return outcome;
    }

    if (play->promise_broken) {
        text_add(wrong, "breaks what it promises in SQL: %s\n", text_string(&play->witness));
    }
    if (is_wrong_index) {
        text_add(wrong, "leaves an index that disagrees with its table: %s\n", text_string(&play->audit));
    }
    if (has_orphan) {
        text_add(wrong, "commits a row whose foreign key refers to no row\n");
    }
    return outcome;
}

struct storm_sql_outcome storm_sql_play(const struct storm_subject *subject, struct text *wrong) {
    struct storm_world world;
    draw_options(subject, &world);
    enum sql_dialect dialect = product_dialect(subject->algorithm, world.algorithm_options);
    SCOPED_TEXT(file);
    add_file(subject, dialect, &file);

    struct sql_script script;
    struct sql_mistake mistake = {0};
    struct storm_sql_outcome outcome = {0};
    if (sql_script_read(&script, text_string(&file), file.length, dialect, &mistake)) {
        struct sql_play play;
        /* The engine's purge keeps up in every second world, and lags behind in the others. */
        struct sql_play_request request = {.script = &script,
                                           .algorithm = subject->algorithm,
                                           .options = world.algorithm_options,
                                           .page_bytes = page_bytes_of(subject, dialect),
                                           .purges = subject->number % 2 == 0};
        if (sql_play_run(&play, &request, &mistake)) {
            outcome = judge(&play, world.algorithm_options, wrong);
        }
        sql_play_free(&play);
    }

    if (mistake.found) {
        /* Add 1 to the line, because the user sees the file from storm_sql_tell, which prints one line above it. */
        text_add(wrong, "refuses line %u of its SQL: %s\n", (unsigned)mistake.place.line + 1,
                 text_string(&mistake.message));
    }

    text_free(&mistake.message);
    sql_script_free(&script);
    storm_world_free(&world);
    return outcome;
}
