#!/bin/bash
# check_pgbench.sh BUILD: checks that `ccsim run --on` measures the same throughput as pgbench, within 20%.
# Both cases depend on the state of the tables after the set-up. The programs alternate, and each run has new tables.
# The server is temporary. It does not flush commits, because a slow disk would hide a bad query plan.
# PGBENCH_SECONDS is the length of a run, and PGBENCH_PAIRS the odd number of pairs. Other load can make the check fail.
set -euo pipefail
shopt -s inherit_errexit

ccsim=$(realpath "${1:?usage: scripts/check_pgbench.sh BUILD}")/ccsim
seconds=${PGBENCH_SECONDS:-4}
pairs=${PGBENCH_PAIRS:-5}
clients=4
export LC_ALL=C
# shellcheck source=scripts/postgres.sh
source "$(dirname "$0")/postgres.sh"
trap postgres_remove EXIT
trap 'exit 130' INT TERM

postgres_create
postgres_start -c fsync=off -c client_min_messages=warning
cd "$folder"

cat >shop.setup <<'END'
CREATE TABLE customer (id int PRIMARY KEY, name text);
CREATE TABLE item (id int PRIMARY KEY, stock int);
CREATE TABLE orders (id bigserial PRIMARY KEY, customer int REFERENCES customer);
CREATE TABLE line (order_id bigint REFERENCES orders, item int REFERENCES item);
INSERT INTO customer SELECT i, 'customer ' || i FROM generate_series(1, 10000) i;
INSERT INTO item SELECT i, 1000000 FROM generate_series(1, 10000) i;
END
cat >shop.load <<'END'
\set customer random(1, 10000)
\set item random(1, 9999)
BEGIN;
INSERT INTO orders (customer) VALUES (:customer) RETURNING id AS new_order \gset
INSERT INTO line VALUES (:new_order, :item), (:new_order, :item + 1);
UPDATE item SET stock = stock - 1 WHERE id = :item;
COMMIT;
END
cat >covering.setup <<'END'
CREATE TABLE sale (id int PRIMARY KEY, shop int, amount int, note text);
INSERT INTO sale SELECT i, i % 200, i, repeat('x', 100) FROM generate_series(1, 100000) i;
CREATE INDEX ON sale (shop) INCLUDE (amount);
END
cat >covering.load <<'END'
\set shop random(0, 199)
SELECT sum(amount) FROM sale WHERE shop = :shop;
END

# ccsim_rate CASE. It has no warm-up, because pgbench has none.
ccsim_rate() {
    cat "$1.setup" <(echo '-- transaction load') "$1.load" >"$1.sql"
    rm -rf out
    "$ccsim" run "$1.sql" --on "postgresql://ccsim@/postgres?host=$folder" --skip-simulation --no-plot -o out \
        --set system.terminals=$clients --set experiment.replications=1 --set experiment.warmup=0 \
        --set "experiment.duration=${seconds}s" --table csv --metrics throughput_tps |
        mlr --icsv --onidx cut -f throughput_tps
}

# pgbench_rate CASE LOADED_TABLES
pgbench_rate() {
    "${psql[@]}" -v ON_ERROR_STOP=1 -f "$1.setup" -c "VACUUM ANALYZE $2"
    "${pgbench[@]}" --no-vacuum --client $clients --time "$seconds" --file "$1.load" postgres | awk '$1 == "tps" { print $3 }'
    "${psql[@]}" -c 'DROP SCHEMA public CASCADE; CREATE SCHEMA public'
}

# compare CASE LOADED_TABLES: prints a line for each pair. The programs take turns to run first.
compare() {
    local pair ours theirs
    for ((pair = 1; pair <= pairs; pair++)); do
        if ((pair % 2 == 1)); then
            ours=$(ccsim_rate "$1")
            theirs=$(pgbench_rate "$@")
        else
            theirs=$(pgbench_rate "$@")
            ours=$(ccsim_rate "$1")
        fi
        echo "$1 $ours $theirs" | awk '{ printf "%-9s %8.0f %8.0f %6.3f\n", $1, $2, $3, $2 / $3 }' | tee -a "$1.pairs"
    done
}

printf '%-9s %8s %8s %6s\n' commits/s ccsim pgbench ratio
compare shop 'customer, item'
compare covering sale

status=0
for name in shop covering; do
    median=$(awk '{ print $4 }' "$name.pairs" | sort -n | sed -n "$(((pairs + 1) / 2))p")
    if awk -v ratio="$median" 'BEGIN { exit !(ratio >= 0.8 && ratio <= 1.2) }'; then
        echo "ok   $name: the median ratio is $median"
    else
        echo "FAIL $name: the median ratio is $median"
        status=1
    fi
done
exit $status
