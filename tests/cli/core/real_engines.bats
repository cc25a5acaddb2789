#!/usr/bin/env bats
# occ, 2pl and si against the stored measurements of RocksDB and Berkeley DB. No test here needs those libraries.
bats_require_minimum_version 1.5.0
load ../common

# conclude FACTOR BUSY_SHARE [OCC_FACTOR]: the end of make check-engines, with the stored predictions times FACTOR, and
# the measurements of OCC with 64 clients times OCC_FACTOR.
conclude() {
    PYTHONPATH=$root/tests/engines python3 -B - "$root/results/reference/engines/engines.csv" "$1" "$2" "$ccsim" "${3:-1}" <<'PYTHON'
import pathlib, sys
from compare import conclude, read_stored
path, factor, busy_share = sys.argv[1], float(sys.argv[2]), float(sys.argv[3])
simulated = {point: [factor * value for value in values] for point, values in read_stored(path, "simulated_").items()}
measured = read_stored(path, "measured_")
for point, values in measured.items():
    if (point.engine, point.clients) == ("rocksdb-occ", "64"):
        values[0] *= float(sys.argv[5])
sys.exit(conclude(sys.argv[4], pathlib.Path("out"), measured, simulated, busy_share))
PYTHON
}

@test "occ, 2pl and si agree with the stored measurements" {
    python3 "$root/tests/engines/compare.py" stored "$ccsim" "$root/results/reference/engines/engines.csv"
}

@test "the comparison fails for wrong predictions, and gives no verdict on a busy machine" {
    run -0 conclude 1 0
    [[ $output == *Passed* ]]
    grep -q 'optimistic collapses' out/overview.svg
    run -1 conclude 1.3 0
    [[ $output == *Failed* ]]
    run -0 conclude 1.3 0.2
    [[ $output == *'no verdict'* && $output != *Failed* ]]
    grep -q 'busy machine' out/overview.svg
}

@test "the picture states the collapse only if the measurements show it" {
    run conclude 1 0 10
    grep -q '>A hot row on RocksDB<' out/overview.svg
    grep -q 'RocksDB: Optimistic' out/overview.svg
}
