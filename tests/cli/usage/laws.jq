# Prints each law that a run of an open system breaks. The series has intervals of half a second.
def distance(a; b): a - b | fabs;
def in_numbers: map(with_entries(.value as $text | {key, value: ($text | try tonumber catch $text)}));

($runs | in_numbers) as $runs
| ($series | in_numbers) as $series
| $runs[]
| .replication as $replication
| ($series | map(select(.replication == $replication))) as $own
| ($own | map(.arrivals_tps) | add / 2) as $arrivals
| ($own | map(.backlog_mean) | add / length) as $backlog
| ($arrivals - .commits - .rollbacks - .gave_up) as $unended
| ($given.rate * .sim_seconds) as $expected
| (to_entries | map(select(.key | startswith("time_")).value) | add) as $parts
| {
    "the rate arrives": (distance($arrivals; $expected) < 5 * ($expected | sqrt)),
    "each request ends once or is left": ($unended > -0.5 and $unended < .backlog_growth_tps * .sim_seconds + 0.5),
    "Little's law": (.commits == 0 or distance(.in_system_ms * .throughput_tps / 1000 / $backlog; 1) < 0.01),
    "the times add up": (distance($parts; .in_system_ms) <= 0.001 * $parts),
    "the series adds up": (($own | map(.commits) | add) == .commits),
    "the pool holds": ($given.pool == 0 or .active_mean <= $given.pool + 1e-6),
    "late commits have timed out": (.late_commits <= .client_timeouts),
    "answers are in time": ($given.patience_ms == 0 or .response_max_ms <= $given.patience_ms + 0.001),
    "a system that recovers serves again":
        (any($runs[]; .rollbacks > 0) or all($recovery | in_numbers[]; .recovers != "yes" or .end_tps >= .before_tps / 2))
  }
| to_entries[]
| select(.value | not).key
