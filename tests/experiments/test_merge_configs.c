/* test_merge_configs.c - what a merge advises if the configs of its shards differ. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "sim/experiments/results/journal.h"
#include "sim/experiments/run/runner.h"
#include "tests/support/harness.h"

#define CONFIG "[experiment]\ndefaults = none\nalgorithm = 2pl\n[workload]\nname = hot_row\n[system]\nterminals = 1\n"
#define EDITED_CONFIG CONFIG "keeps_cpu = yes\n"

static void write_shard(const char *folder, uint32_t number, const char *config) {
    struct journal_header header = {.sweep = text_digest(0, config),
                                    .shard = {number, 3},
                                    .name = "shop",
                                    .command = "ccsim run shop",
                                    .config = config,
                                    .columns = "commits"};
    SCOPED_TEXT(path);
    SCOPED_TEXT(error);
    text_add(&path, "%s/", folder);
    journal_name(header.shard, &path);
    struct journal journal;
    assert_true(journal_open(&journal, path.bytes, &header, /*fresh=*/false, &error));
    journal_close(&journal);
}

/* Merges three shards, of which the second has an edited config. Returns the message. */
static const char *merge(void) {
    const char *folder = test_directory();
    write_shard(folder, 1, CONFIG);
    write_shard(folder, 2, EDITED_CONFIG);
    write_shard(folder, 3, CONFIG);

    FILE *output = tmpfile();
    int terminal = dup(STDERR_FILENO);
    assert_true(output != NULL && terminal >= 0);
    dup2(fileno(output), STDERR_FILENO);
    enum exit_code end = runner_merge(&(struct merge_request){.folders = &folder, .folder_count = 1});
    dup2(terminal, STDERR_FILENO);
    close(terminal);
    assert_int_equal(end, EXIT_CODE_USAGE);

    static char message[4096];
    assert_int_equal(fseek(output, 0, SEEK_SET), 0);
    message[fread(message, 1, sizeof message - 1, output)] = '\0';
    fclose(output);
    return message;
}

static void an_edited_config_repeats_all_shards(void **state) {
    (void)state;
    const char *message = merge();
    assert_non_null(strstr(message, "runs-2-of-3.part: keeps_cpu"));
    assert_non_null(strstr(message, "--shard 1/3"));
    assert_non_null(strstr(message, "--shard 2/3"));
}

TEST_GROUP(merge_configs, cmocka_unit_test(an_edited_config_repeats_all_shards))
