#include "sim/cli/on_offer.h"

#include <string.h>

#include "sim/servers/guard/server_offer.h"
#include "sim/servers/target/server_order.h"
#include "workloads/sql/sql_bundle.h"
#include "workloads/sql/sql_load.h"

enum { FILES_BYTES_MAX = 240 }; /* a longer list of files would bury the message */

static bool server_can_help(const struct on_offer *offer, const struct sql_mistake *refusal) {
    bool is_wrong = refusal->kind == SQL_MISTAKE_WRONG || refusal->kind == SQL_MISTAKE_FAILED;
    if (refusal->server == NULL || is_wrong) {
        return false;
    }

    const struct server_driver *driver = server_order_driver(&(struct server_order){.word = refusal->server});
    struct sql_script script;
    struct sql_mistake mistake = {0};
    offer->read(offer->input, driver->dialect, &script, &mistake);
    bool can_run = !mistake.found && server_offer_is_valid(driver, &script);
    sql_script_free(&script);
    text_free(&mistake.message);
    return can_run;
}

void on_offer_add(const struct on_offer *offer, const struct sql_mistake *refusal, struct text *out) {
    if (!server_can_help(offer, refusal)) {
        return;
    }

    bool ends_with_question = out->length > 0 && out->bytes[out->length - 1] == '?';
    if (!ends_with_question) {
        text_add(out, ".");
    }

    /* Only the server knows its functions and settings, so the sentence promises no success. */
    text_add(out,
             " %s it on a real server: ", refusal->kind == SQL_MISTAKE_UNREAD ? "If the SQL is valid, try" : "Try");
    if (strlen(offer->files) > FILES_BYTES_MAX) {
        text_add(out, "add --on %s", refusal->server);
    } else {
        text_add(out, "ccsim %s %s --on %s", offer->command, offer->files, refusal->server);
    }
}

static void read_load(const void *input, enum sql_dialect dialect, struct sql_script *script,
                      struct sql_mistake *mistake) {
    const struct sql_load_options *options = input;
    struct sql_bundle bundle = *options->bundle;
    bundle.source.is_verbatim = true;
    sql_bundle_read(&bundle, dialect, &options->variables, script, mistake);
    sql_pieces_attach(&options->bundle->files, script); /* the copy ends with this function */
    sql_bundle_check_pgbench_tables(script, mistake);
}

void on_offer_add_for_load(const void *options, const struct sql_mistake *refusal, struct text *out) {
    const struct sql_bundle *bundle = ((const struct sql_load_options *)options)->bundle;
    struct on_offer offer = {
        .command = "run", .files = text_string(&bundle->source.arguments), .read = read_load, .input = options};
    on_offer_add(&offer, refusal, out);
}
