#include "sim/cli/objective_flags.h"

#include "sim/cli/cli.h"

static struct objective_flag read_percentile(int percent, const char *time) {
    return (struct objective_flag){cli_keep("--p%d", percent), cli_keep("response_p%d_ms < %s", percent, time)};
}

static struct objective_flag read_abort_rate(const char *command, const char *share) {
    double value;
    if (!text_parse_share(share, &value)) {
        cli_bad_usage(command, "--max-abort-rate: `%s' is not a share such as 5%%", share);
    }
    return (struct objective_flag){"--max-abort-rate", cli_keep("abort_rate <= %s", share)};
}

struct objective_flag objective_flags_read(const char *command, int key, const char *text) {
    switch (key) {
    case OBJECTIVE_KEY_SLO: return (struct objective_flag){"--slo", text};
    case OBJECTIVE_KEY_P50: return read_percentile(50, text);
    case OBJECTIVE_KEY_P95: return read_percentile(95, text);
    case OBJECTIVE_KEY_P99: return read_percentile(99, text);
    case OBJECTIVE_KEY_MAX_ABORT_RATE: return read_abort_rate(command, text);
    default: return (struct objective_flag){0};
    }
}
