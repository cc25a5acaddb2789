#include "sim/servers/script/server_owner.h"

#include <string.h>

#include "sim/servers/guard/server_dump.h"

/* Through this role, the owner may switch to other roles. It does not inherit their rights, or their policies. */
#define ROLES "ccsim_roles"

/* @ is the scratch. The schema public is new if ccsim has emptied the scratch. */
static const char promotion[] =
    "DO $$ BEGIN IF to_regrole('" SERVER_OWNER "') IS NULL THEN "
    "CREATE ROLE " SERVER_OWNER " LOGIN; CREATE ROLE " ROLES " NOINHERIT ROLE " SERVER_OWNER "; END IF; "
    "ALTER ROLE " SERVER_OWNER " SUPERUSER; ALTER DATABASE @ OWNER TO " SERVER_OWNER "; "
    "IF EXISTS (SELECT FROM pg_namespace WHERE nspname = 'public' AND nspowner = '" SERVER_SUPERUSER "'::regrole) THEN "
    "ALTER SCHEMA public OWNER TO " SERVER_OWNER "; END IF; END $$";

/* @ lists the settings that the sessions may make. Before version 15, only a superuser may make them.
 *
 * The owner inherits from each role to which the set-up has given a table. It gets no role that is its own member, and
 * each superuser counts as such a member. */
static const char demotion[] =
    "DO $$ DECLARE command text; BEGIN IF current_setting('server_version_num')::int < 150000 THEN "
    "IF EXISTS (SELECT FROM pg_class WHERE relforcerowsecurity) THEN "
    "RAISE 'FORCE ROW LEVEL SECURITY needs PostgreSQL 15 or later on a temporary server'; END IF; RETURN; END IF; "
    "ALTER ROLE " SERVER_OWNER " NOSUPERUSER; "
    "FOR command IN SELECT format('GRANT SET ON PARAMETER %I TO PUBLIC', unnest(string_to_array('@', ' '))) "
    "UNION ALL SELECT format('GRANT %I TO %s', rolname, "
    "CASE WHEN oid IN (SELECT relowner FROM pg_class) THEN '" SERVER_OWNER "' ELSE '" ROLES "' END) FROM pg_roles "
    "WHERE rolname NOT IN ('" ROLES "', 'pg_database_owner') AND NOT pg_has_role(oid, '" SERVER_OWNER "', 'MEMBER') "
    "LOOP EXECUTE command; END LOOP; END $$";

/* A view reads with the rights of its owner, so a forced policy would hide rows from an invariant too. These views read
 * with the rights of their user instead. That changes nothing for the sessions, unless they switch roles. The first
 * statement keeps the set-up's event triggers from firing. */
static const char opening_of_views[] =
    "SET session_replication_role = replica; DO $$ DECLARE name regclass; BEGIN "
    "FOR name IN SELECT oid FROM pg_class WHERE relkind = 'v' AND relowner = '" SERVER_OWNER "'::regrole "
    "AND EXISTS (SELECT FROM pg_class WHERE relforcerowsecurity) "
    "LOOP EXECUTE format('ALTER VIEW %s SET (security_invoker)', name); END LOOP; END $$";

static void run_as_superuser(struct server_script *instance, const char *sql, const char *word) {
    struct server_link *link = server_connect(instance->target, /* in_scratch */ true, &instance->mistake.message);
    if (link == NULL) {
        instance->mistake.found = true;
        instance->is_lost = true;
        return;
    }

    server_lift_timeouts(instance->target, link);
    server_ask(link, sql, word);
    server_script_take_error(instance, link, (struct sql_place){0});
    server_disconnect(link);
}

static bool is_role(const struct server_setting *setting) {
    return strcmp(setting->name, "role") == 0 || strcmp(setting->name, "session_authorization") == 0;
}

void server_owner_promote(struct server_script *instance) {
    if (!instance->mistake.found && server_has_owner(instance->target)) {
        run_as_superuser(instance, promotion, instance->target->scratch);
    }
}

void server_owner_demote(struct server_script *instance) {
    if (instance->mistake.found || !server_has_owner(instance->target)) {
        return;
    }

    const struct server_state *inherited = &instance->inherited;
    SCOPED_TEXT(settings);
    text_add(&settings, "deadlock_timeout");
    for (size_t i = 0; i < inherited->count; i++) {
        if (!is_role(&inherited->items[i])) {
            text_add(&settings, " %s", inherited->items[i].name);
        }
    }

    SCOPED_TEXT(sql);
    text_add(&sql, "%s", demotion);
    if (!server_dump_switches_role(instance->target, &instance->script)) {
        text_add(&sql, "; %s", opening_of_views);
    }
    run_as_superuser(instance, sql.bytes, settings.bytes);
}

struct server_names server_owner_list_settings(const struct server_state *inherited, bool has_owner, bool is_session) {
    struct server_names statements = {0};
    const char *role = SERVER_OWNER;
    for (size_t i = 0; i < inherited->count; i++) {
        const struct server_setting *setting = &inherited->items[i];
        if (has_owner && is_role(setting)) {
            role = setting->value; /* `role` follows session_authorization, and overrides it */
        } else {
            vector_push(&statements, mem_string(setting->sql));
        }
    }

    SCOPED_TEXT(sql);
    if (has_owner && !is_session) {
        /* The path must lead to the sessions' tables. Where a policy would still hide rows, as in a function with
         * SECURITY DEFINER, row_security = off causes an error. */
        text_add(&sql,
                 "SET row_security = off; SELECT set_config('search_path', "
                 "replace(current_setting('search_path'), '\"$user\"', quote_ident($role$%s$role$)), false)",
                 role);
    } else if (strcmp(role, SERVER_OWNER) != 0) {
        /* SET SESSION AUTHORIZATION would need a superuser. */
        text_add(&sql, "SELECT set_config('role', $role$%s$role$, false)", role);
    }
    if (sql.length > 0) {
        vector_push(&statements, mem_string(sql.bytes));
    }
    return statements;
}
