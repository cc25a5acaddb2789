/* test_abbreviations.c - every prefix of every flag, against the flags that the releases have recorded. */
#include "sim/cli/abbreviation.h"

#include <string.h>

#include "sim/cli/cli.h"
#include "sim/experiments/config/catalog.h"
#include "sim/system/outfile.h"
#include "tests/support/harness.h"

/* Later releases abbreviate none of their new flags. */
static const char *const releases[] = {"0.1.0", "0.2.0", "0.3.0", "0.4.0"};
enum { RELEASES = sizeof releases / sizeof releases[0] };

/* In the releases, a prefix of one of these flags and of another flag meant the other flag. */
static bool yields(const char *flag) {
    static const char *const flags[] = {
        "existing-tables", "export",   "format", "html",       "isolationtester", "json", "level", "loaded", "man",
        "no-caption",      "no-title", "schema", "show-input", "sites",           "size", "sql",   "step",   "tps"};
    for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++) {
        if (strcmp(flags[i], flag) == 0) {
            return true;
        }
    }
    return false;
}

static void add_flags(const char *release, const char *command, struct catalog_names *flags) {
    char *facts = outfile_load(cli_keep("tests/release/%s/interface.txt", release));
    assert_non_null(facts);
    const char *start = cli_keep("\nflag\t%s\t--", command);
    for (const char *at = strstr(facts, start); at != NULL; at = strstr(at, start)) {
        at += strlen(start);
        vector_push(flags, cli_keep("%.*s", (int)strcspn(at, "\n"), at));
    }
    mem_free(facts);
}

static bool meant(const struct catalog_names *flags, const char *prefix, const char *flag) {
    for (size_t i = 0; i < flags->count; i++) {
        const char *other = flags->items[i];
        bool competes = strcmp(other, flag) != 0 && strncmp(other, prefix, strlen(prefix)) == 0;
        if (competes && (yields(flag) || !yields(other))) {
            return false;
        }
    }
    return true;
}

static size_t check_prefixes(const struct cli_command *command, const struct catalog_names *flags, const char *flag) {
    size_t checked = 0;
    assert_non_null(cli_flag_named(command->parser, flag));
    for (int length = 1; flag[length] != '\0'; length++) {
        const char *prefix = cli_keep("%.*s", length, flag);
        /* --on became a flag. Its value tells whether it abbreviates --only or --one. */
        bool is_on = strcmp(prefix, "on") == 0 && cli_flag_named(command->parser, prefix) != NULL;
        if (meant(flags, prefix, flag) && !is_on) {
            assert_string_equal(abbreviation_expand(cli_keep("ccsim %s", command->name), prefix), flag);
            checked++;
        }
    }
    return checked;
}

static void released_abbreviations_keep_their_meaning(void **state) {
    (void)state;
    size_t checked = 0;
    for (size_t i = 0; i < cli_command_count; i++) {
        struct catalog_names flags = {0};
        for (size_t release = 0; release < RELEASES; release++) {
            add_flags(releases[release], cli_commands[i].name, &flags);
            for (size_t k = 0; k < flags.count; k++) {
                checked += check_prefixes(&cli_commands[i], &flags, flags.items[k]);
            }
        }
        catalog_names_free(&flags);
    }
    assert_true(checked > 2000);
}

static void no_abbreviation_hides_a_flag(void **state) {
    (void)state;
    for (size_t i = 0; i < cli_command_count; i++) {
        const char *command = cli_keep("ccsim %s", cli_commands[i].name);
        for (const struct argp_option *row = cli_commands[i].parser->options; !cli_is_table_end(row); row++) {
            if (row->name != NULL) {
                assert_string_equal(abbreviation_expand(command, row->name), row->name);
            }
        }
    }
}

TEST_GROUP(abbreviations, cmocka_unit_test(released_abbreviations_keep_their_meaning),
           cmocka_unit_test(no_abbreviation_hides_a_flag))
