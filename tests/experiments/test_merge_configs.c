/* test_merge_configs.c - what a merge advises if the configs of its shards differ. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "sim/experiments/results/journal.h"
#include "sim/experiments/run/runner.h"
#include "tests/support/harness.h"

#define CONFIG     "[experiment]\nalgorithm = 2pl\n[workload]\nname = hot_row\n[system]\nterminals = 1\n"
#define CONFIG_0_7 CONFIG "keeps_cpu = no\n"
#define CONFIG_0_8 CONFIG "keeps_cpu = yes\nshares_cpu_after = 1ms\n"
#define ASSUMED    "[{\"kind\": \"default_costs\", \"severity\": \"note\", \"points\": [], \"sentence\": \"\"}]"

static void write_shard(const char *folder, uint32_t number, const char *config, const char *notes) {
    struct journal_header header = {.build = 1,
                                    .sweep = text_digest(0, config),
                                    .shard = {number, 3},
                                    .name = "shop",
                                    .command = "ccsim run shop",
                                    .config = config,
                                    .columns = "commits",
                                    .notes = notes};
    SCOPED_TEXT(path);
    SCOPED_TEXT(error);
    text_add(&path, "%s/", folder);
    journal_name(header.shard, &path);
    struct journal journal;
    assert_true(journal_open(&journal, path.bytes, &header, /*fresh=*/false, &error));
    journal_close(&journal);
}

/* Merges a new shard between two old ones, and returns the message. */
static const char *merge(const char *notes) {
    const char *folder = test_directory();
    write_shard(folder, 1, CONFIG_0_7, notes);
    write_shard(folder, 2, CONFIG_0_8, notes);
    write_shard(folder, 3, CONFIG_0_7, notes);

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

static void only_shards_with_former_costs_are_repeated(void **state) {
    (void)state;
    const char *message = merge(ASSUMED);
    assert_non_null(strstr(message, "runs-2-of-3.part: keeps_cpu"));
    assert_non_null(strstr(message, "runs-1-of-3.part is from ccsim 0.7.0 or earlier, and the assumed costs"));
    assert_non_null(strstr(message, "ccsim run shop --shard 1/3 -o "));
    assert_null(strstr(message, "--shard 2/3"));
    assert_non_null(strstr(message, "--shard 3/3"));
}

static void an_edited_config_repeats_all_shards(void **state) {
    (void)state;
    const char *message = merge("");
    assert_null(strstr(message, "assumed costs"));
    assert_non_null(strstr(message, "--shard 1/3"));
    assert_non_null(strstr(message, "--shard 2/3"));
}

TEST_GROUP(merge_configs, cmocka_unit_test(only_shards_with_former_costs_are_repeated),
           cmocka_unit_test(an_edited_config_repeats_all_shards))
