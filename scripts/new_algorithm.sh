#!/bin/bash
# Starts a new algorithm: copies a skeleton to sim/core/cc/FAMILY/, registers it and writes its first test.
# See docs/contributing/new-algorithm.md.
set -euo pipefail
export LC_ALL=C
cd "$(dirname "$0")/.."
usage='Usage: scripts/new_algorithm.sh NAME locking|optimistic|snapshots|timestamps'

refuse() {
    echo "$1" >&2
    exit 2
}

[ "${1-}" != --help ] || { echo "$usage" && exit 0; }
[ $# -eq 2 ] || refuse "$usage"
name=$1 family=$2
symbol=${name//-/_}
source=sim/core/cc/$family/$symbol.c test=tests/cc/$family/test_$symbol.c registry=sim/core/cc/registry.c

case $family in
locking | optimistic | snapshots | timestamps) ;;
*) refuse "There is no skeleton '$family'. $usage" ;;
esac
[[ $name =~ ^[a-z][a-z0-9_-]{0,23}$ ]] ||
    refuse "'$name' is not a valid name. Use up to 24 lower-case letters, digits, - and _, and start with a letter."
case $name in
all | algorithm | cost | experiment | figure | invariant | restart | sites | sweep | system | table | transaction | workload)
    refuse "'$name' has a meaning in configs or commands. Choose another name."
    ;;
esac
for file in $(find sim workloads tests -name "$symbol.[ch]" -o -name "test_$symbol.c") \
    $(grep -rlw --include='*.[ch]' "cc_$symbol" sim tests/skeletons); do
    [ ! -e "$file" ] || refuse "The name '$name' is already used by $file. Choose another name."
done

sed "s/skeleton-$family/$name/; s/skeleton_$family/$symbol/" "tests/skeletons/$family.c" >"$source"
cat >"$test" <<END
/* test_$symbol.c - schedules under $name, with the facts that must hold (sim/schedules/show/facts.h). */
#include "tests/support/harness.h"
#include "tests/support/trial.h"

static void plays_its_schedules(void **state) {
    (void)state;
    static const struct trial trials[] = {
        {"$name", "w1(x,5) c1 r2(x) c2", "3 reads x=5; serial order T1 T2"},
        {"$name", "r1(x) r2(x) w1(x,1) w2(x,2) c1 c2", "no P4"}, /* no lost update */
    };
    TRIAL_TRY(trials);
}

TEST_GROUP($symbol, cmocka_unit_test(plays_its_schedules))
END
# The declaration follows the last declaration, and the entry ends the array.
last=$(grep -n '^extern ' $registry | tail -n 1 | cut -d: -f1)
sed -i -e "${last}a extern const struct cc_ops cc_$symbol;" -e "/built_in\[\] = {/,/^};/s/^};/    \&cc_$symbol,\n};/" $registry
echo "Wrote $source and $test, and added $name to $registry."
echo "Next: make && build/ccsim storm --algorithm $name"
