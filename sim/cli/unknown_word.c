#include "sim/cli/unknown_word.h"

#include "sim/cli/cli.h"
#include "sim/cli/manual/manual.h"
#include "sim/cli/preset.h"
#include "sim/experiments/config/short_key.h"

static const struct short_key_words commands[] = {
    {{"explain", "describe", "info", "man", "doc", "docs"}, ". To explain a word, use: ccsim help occ"},
    {{"compare", "diff"}, ". One run compares algorithms: ccsim run --workload bank -a 2pl,occ --compare 2pl"},
    {{"sweep", "bench", "benchmark", "simulate", "sim", "demo"},
     ". Use: ccsim run --workload hot_row -a 2pl,occ -c 1,8,64"},
    {{"slides", "graph", "chart", "draw", "figure", "figures", "render"},
     ". To draw the results in DIR, use: ccsim plot DIR -f pdf"},
    {{"show", "summary", "table", "export", "results", "view", "open"},
     ". To show the results in DIR, use: ccsim report DIR, or ccsim report DIR --table md"},
    {{"capacity", "size", "tune"}, ". Use: ccsim plan --workload hot_row -a 2pl --p99 100ms"},
    {{"timeline", "animate"},
     ". Use: ccsim trace --workload bank -a 2pl -c 3. For a schedule, use: ccsim play 'r1(x) w2(x)'"},
    {{"init", "new", "config"}, ". For a config to edit, use: ccsim copy --workload bank"},
    {{"prepare", "cleanup"}, ". A run makes its own tables: ccsim run --workload bank"},
    {{"quiz", "homework"}, ". Use: ccsim exercises"},
    {{"algorithms", "algos"}, ". Use: ccsim list algorithms"},
    {{"workloads"}, ". Use: ccsim list workloads"},
    {{"metrics"}, ". Use: ccsim list metrics"},
    {{"options", "keys"}, ". Use: ccsim list options"},
    {{"ls", "experiments", "examples"}, ". Use: ccsim list experiments"},
    {{"version"}, ". Use: ccsim --version"},
    {{NULL}, NULL},
};

static const struct short_key_words workloads[] = {
    {{"write_skew", "on_call"}, "doctors"},
    {{"tpcb", "tpc_b", "tpcb_like", "pgbench", "simple_update", "transfer", "transfers", "bank_transfer", "banking",
      "deadlock"},
     "bank"},
    {{"oltp", "oltp_read_write", "sysbench", "kv", "ycsb_a", "ycsba"}, "ycsb"},
    {{"ycsb_b", "ycsbb", "read_heavy", "read_mostly"}, "ycsb --read-fraction 95%"},
    {{"oltp_read_only", "oltp_point_select", "select_only", "read_only", "ycsb_c", "ycsbc"},
     "ycsb --read-fraction 100%"},
    {{"oltp_write_only", "oltp_update_index", "oltp_update_non_index", "write_only"}, "ycsb --read-fraction 0"},
    {{"queue", "jobs", "skip_locked"}, "job_queue"},
    {{"counter", "hotspot", "hot", "hot_key"}, "hot_row"},
    {{"lost_update"}, "hot_row --hot-access read_write"},
    {{"booking", "tickets", "reservation"}, "seats"},
    {{NULL}, NULL},
};

const char *unknown_word_as_command(const char *word) {
    const char *workload = preset_workload(word);
    if (workload != NULL) {
        return cli_keep(". Use: ccsim run --workload %s", workload);
    }
    return short_key_look_up(commands, word);
}

const char *unknown_word_as_workload(const char *word) {
    const char *nearest = short_key_look_up(workloads, word);
    if (nearest == NULL) {
        return NULL;
    }
    return cli_keep(". The nearest is --workload %s", nearest);
}

const char *unknown_word_in_manual(const char *word) {
    SCOPED_TEXT(entry);
    bool has_entry = manual_entry(word, &entry);
    if (!has_entry) {
        return NULL;
    }
    return cli_keep(". `ccsim help %s' explains the term", word);
}
