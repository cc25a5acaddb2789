#!/usr/bin/env bats
# The first cure of each file in tests/explore/cures/kinds runs under load on a temporary server.

load common

# holds PRODUCT KIND: the invariant holds, no transaction fails, and only a higher level needs retries.
holds() {
    "$ccsim" explore "$root/tests/explore/cures/kinds/$1_$2.sql" -a "$1" --fix --json >cures.json
    jq -er --arg kind "$2" '.cures[0] | select(.safe and .kinds == [$kind] and .level == null) | .source' cures.json >cured.sql
    "$ccsim" run cured.sql --on "$1" "${briefly[@]}" --set system.terminals=6 --set experiment.duration=1500ms --skip-simulation -o out
    mlr --icsv --ojson cut -r -f '^(audit|commits|rollbacks|aborts|aborts_deadlock)$' out/measured/runs.csv | tee run.json
    jq -e --arg kind "$2" '.[0] | .audit == "ok" and .commits > 0 and .rollbacks == 0 and .aborts_deadlock == 0 and
        (.aborts == 0 or $kind == "raise-level")' run.json
}

@test "the cure index holds on a real server" { holds mariadb index; }
@test "the cure arithmetic holds on a real server" { holds postgres arithmetic; }
@test "the cure commit holds on a real server" { holds postgres commit; }
@test "the cure for-update holds on a real server" { holds postgres for-update; }
@test "the cure guard holds on a real server" { holds postgres guard; }
@test "the cure lock-tables holds on a real server" { holds postgres lock-tables; }
@test "the cure lower-level holds on a real server" { holds postgres lower-level; }
@test "the cure order holds on a real server" { holds postgres order; }
@test "the cure prelock holds on a real server" { holds postgres prelock; }
@test "the cure raise-level holds on a real server" { holds postgres raise-level; }
@test "the cure skip-locked holds on a real server" { holds postgres skip-locked; }
@test "the cure upsert holds on a real server" { holds postgres upsert; }
@test "the cure immediate holds on a real server" { holds sqlite immediate; }
@test "the cure advisory-lock holds on PostgreSQL" { holds postgres advisory-lock; }
@test "the cure advisory-lock holds on MariaDB" { holds mariadb advisory-lock; }
