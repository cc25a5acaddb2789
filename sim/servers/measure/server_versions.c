#include "sim/servers/measure/server_versions.h"

#include <string.h>

#include "sim/core/base/digest.h"
#include "sim/servers/guard/server_fence.h"
#include "workloads/sql/sql_load.h"

struct server_version_digests {
    uint64_t sent, skipped;
};

static uint64_t add_statement(uint64_t digest, const struct sql_statement *statement, enum sql_dialect dialect) {
    struct sql_lexer lexer = {
        .at = statement->text, .end = statement->text + strlen(statement->text), .dialect = dialect};
    SCOPED_TEXT(words);
    struct sql_token token;
    while (sql_token_read(&lexer, &token)) {
        bool is_for_server = strncmp(token.start, "/*+", 3) == 0 || strncmp(token.start, "/*!", 3) == 0;
        if (token.kind != SQL_TOKEN_COMMENT || is_for_server) {
            text_add(&words, "%.*s ", (int)token.length, token.start);
        }
    }
    if (statement->is_copy) {
        digest = text_digest(digest, statement->setting);
    }
    return text_digest(digest, text_string(&words));
}

static struct server_version_digests digests_of(const struct point *point, const struct server_target *target) {
    const struct sql_load_options *options = point->workload_options;
    enum sql_dialect dialect = target->driver->dialect;
    struct sql_script script;
    struct sql_mistake ignored = {0}; /* the admission of the files reports it */
    sql_bundle_read(options->bundle, dialect, &options->variables, &script, &ignored);

    struct server_version_digests digests = {
        .sent = option_digest(point->spec.algorithm->options, point->spec.algorithm_options, 0)};
    for (size_t i = 0; i < script.setup.count; i++) {
        if (server_fence_skips(target, script.setup.items[i])) {
            digests.skipped = add_statement(digests.skipped, script.setup.items[i], dialect);
        } else if (script.setup.items[i]->place.line > 0) { /* not the default of a variable */
            digests.sent = add_statement(digests.sent, script.setup.items[i], dialect);
        }
    }
    for (size_t i = 0; i < script.steps.count; i++) {
        const struct sql_statement *step = script.steps.items[i];
        digests.sent = digest_add(digests.sent, (uint64_t)step->session);
        digests.sent = digest_add(digests.sent, (uint64_t)script.sessions.items[step->session].weight);
        digests.sent = add_statement(digests.sent, step, dialect);
    }

    text_free(&ignored.message);
    sql_script_free(&script);
    return digests;
}

bool server_versions_differ_only_in_skipped(const struct experiment *experiment, const struct server_target *target) {
    const struct experiment_facts *facts = experiment_facts(experiment);
    if (!target->order.existing_tables || facts->compare == NULL) {
        return false;
    }

    struct server_version_digests first = {0};
    bool found = false;
    for (size_t i = 0; i < facts->points && !found; i++) {
        struct point point;
        experiment_point(experiment, i, &point);
        struct server_version_digests digests = digests_of(&point, target);
        point_free(&point);

        if (i == 0) {
            first = digests;
        }
        found = digests.sent == first.sent && digests.skipped != first.skipped;
    }
    return found;
}
