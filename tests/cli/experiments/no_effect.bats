#!/usr/bin/env bats
# An option without effect gets a note, and the note is true: the results are the same without the option.
load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    printf '[experiment]\nalgorithm = 2pl\nreplications = 1\nwarmup = 0\nduration = 300ms\n[system]\nterminals = 8\n[workload]\nname = hot_row\n' >one.ini
}

notes() { "$ccsim" run one.ini --dry-run "${@/#/--set=}" 2>&1 | grep 'has no effect' || true; }

# simulate FOLDER SETTING...: replaces FOLDER/runs.csv. A run that breaks an invariant exits with 1, and counts too.
simulate() {
    local settings=("${@:2}")
    "$ccsim" run one.ini -q -j1 --no-plot --fresh -o "$1" "${settings[@]/#/--set=}" >said 2>&1 || [ $? -eq 1 ]
}

@test "each condition gives a note, and the option then changes no result" {
    # The first setting of a line has no effect beside the others.
    open=system.arrival_rate=200/s
    while read -ra line; do
        echo "${line[*]}"
        simulate without "${line[@]:1}"
        simulate with "${line[@]}"
        grep -q -- "--set ${line[0]}: note: .*has no effect" said
        cmp {with,without}/runs.csv
    done <<END
si.vacuum=every(10ms) experiment.algorithm=si
to.recoverable=no experiment.algorithm=to
occ.check=version
mgl.escalation_retry=1 experiment.algorithm=mgl mgl.escalation=0
mocc.cooling=1ms experiment.algorithm=mocc mocc.threshold=0 workload.hot_access=read_write
sqlserver-rr.escalation_retry=1 experiment.algorithm=sqlserver-rr sqlserver-rr.escalation=0
innodb-rr.snapshot_isolation=yes experiment.algorithm=innodb-rr innodb-rr.flavour=mysql
cockroachdb.parallel_commits=no experiment.algorithm=cockroachdb cost.log_force=1ms
tidb-optimistic.async_commit=no experiment.algorithm=tidb-optimistic cost.log_force=1ms
tidb-optimistic.timestamps_per_tick=1 experiment.algorithm=tidb-optimistic
tidb-pessimistic.async_commit_keys=1 experiment.algorithm=tidb-pessimistic cost.log_force=1ms workload.write_fraction=50%
tidb-pessimistic.async_commit_keys=1 experiment.algorithm=tidb-pessimistic tidb-pessimistic.async_commit=no sites.count=2 sites.round_trip=1ms
experiment.replications_max=7
system.think_time=1s $open
system.start_within=1s $open
system.disks=1
system.disk_queues=shared cost.io_access=1ms
system.disk_queues=shared cost.io_access=exp(1ms) system.disks=1
system.io_miss=10%
system.log_devices=1
system.log_group=yes cost.log_force=1ms
system.log_group=yes system.log_devices=1
system.connections=2 workload.hot_access=read_write
system.connection_timeout=1ms
system.connection_timeout=1ms system.mpl=8
cost.latch=yes
cost.cpu_switch=exp(1ms)
cost.cpu_crowd=exp(1ms)
cost.begin_trip=yes workload.hot_access=read_write
restart.delay=1s restart.max_attempts=1 workload.hot_access=read_write
restart.keeps_slot=no restart.delay=0 workload.hot_access=read_write
restart.keeps_slot=no restart.max_attempts=1 system.mpl=4 workload.hot_access=read_write
sites.round_trip=1s sites.count=1
sites.replicas=3 cost.log_force=1ms
sites.replicas_at=others sites.count=2 sites.round_trip=1ms cost.log_force=1ms
sites.oracle=s2 sites.count=2 sites.round_trip=1ms
sites.clock_sync=1ms sites.count=2 sites.round_trip=1ms
workload.hot_position=last workload.order=by_key
workload.hot_position=random workload.hot_rows=0
workload.hot_position=random workload.accesses=1
workload.hot_access=increment workload.hot_rows=0
workload.producers=2 workload.name=job_queue $open
workload.poll=1s workload.name=job_queue workload.jobs=0 $open
workload.retry_delay=1s workload.name=job_queue workload.claim=nowait $open
workload.post_every=1s workload.name=job_queue
workload.post_fraction=1% workload.name=job_queue
workload.reporters=3 workload.name=report $open
workload.report_fraction=90% workload.name=report
workload.deferrable=yes workload.name=report workload.reporters=0 experiment.algorithm=ssi
workload.transaction=whole workload.name=edit_form workload.editing=1ms $open
workload.transaction=whole workload.name=edit_form workload.editing=1ms workload.protection=lock
workload.insert_fraction=1% workload.name=phantom workload.sum_fraction=100%
workload.repeats=3 workload.name=phantom workload.sum_fraction=0
workload.pause=1s workload.name=phantom workload.sum_fraction=0
workload.theta=0.9 workload.name=seats workload.rollback=30%
workload.access=for_update workload.name=doctors workload.leave_fraction=0
workload.app_time=1s workload.name=doctors workload.leave_fraction=0
workload.scan_length=3 workload.name=ycsb
workload.hot_fraction=1% workload.name=smallbank workload.hot_customers=0
workload.write_check=promote workload.name=smallbank workload.checks=0
workload.remote_lines=90% workload.name=tpcc workload.scale=1%
workload.remote_payments=90% workload.name=tpcc workload.scale=1%
workload.remote_payments=90% workload.name=tpcc workload.scale=1% workload.warehouses=2 workload.payment=0
workload.by_name=1% workload.name=tpcc workload.scale=1% workload.payment=0 workload.order_status=0
workload.keying_time=1s workload.name=tpcc workload.scale=1% $open
workload.think_time=1s workload.name=tpcc workload.scale=1% $open
workload.think=1s workload.name=idle system.think_time=1ms
END
}

@test "under every algorithm, the noted costs change no result" {
    costs=(cost.{cpu_lock,cpu_detect,cpu_validate,cpu_hop,cpu_purge,deadlock}'=exp(100us)' 'system.rows_per_page=2')
    count=0
    mapfile -t algorithms < <(sed -n '/^# Algorithms/,$s/^## \[\(.*\)\]$/\1/p' "$root/docs/lookup/options.md")
    workloads=('ycsb workload.rows=40 workload.requests=4 workload.scan_fraction=10% workload.scan_length=5')
    [ -z "${CCSIM_LONG:-}" ] || workloads+=('phantom workload.keys=4')
    for algorithm in "${algorithms[@]}"; do
        for workload in "${workloads[@]}"; do
            read -ra base <<<"experiment.algorithm=$algorithm workload.name=$workload restart.delay=1ms"
            mapfile -t noted < <(notes "${base[@]}" "${costs[@]}" | sed "s/^--set \(.*\): note.*/\1/")
            [ ${#noted[@]} -gt 0 ] || continue
            echo "${base[*]} ${noted[*]}"
            simulate without "${base[@]}"
            simulate with "${base[@]}" "${noted[@]}"
            cmp {with,without}/runs.csv
            count=$((count + 1))
        done
    done
    [ $count -gt $((30 * ${#workloads[@]})) ]
}

@test "an option that has an effect at some point gets no note" {
    [ -z "$(notes system.io_miss=10% 'cost.io_access=0 1ms')" ]
    [ -z "$(notes cost.cpu_validate=1ms 'experiment.algorithm=2pl occ')" ]
    [ -z "$(notes system.connection_timeout=1ms system.mpl=8 'system.terminals=8 9')" ]
    [ -z "$(notes restart.keeps_slot=no restart.delay=1ms)" ]
    [ -z "$(notes system.io_miss=100%)" ]
    [ -z "$(notes cost.cpu_hop=1ms 2pl.read_only=snapshot)" ]
    [ -z "$(notes cost.cpu_hop=1ms experiment.algorithm=sqlserver sqlserver.read_committed_snapshot=yes)" ]
    [ -z "$(notes cost.cpu_purge=1ms experiment.algorithm=sqlserver sqlserver.level=snapshot)" ]
    [ -n "$(notes 'system.io_miss=10% 20%')" ]
    "$ccsim" run one.ini --dry-run --only cost.io_access=0 --set system.io_miss=10% --set 'cost.io_access=0 1ms' >/dev/null 2>said
    [ ! -s said ]
    "$ccsim" plan one.ini --vary cost.io_access --slo 'response_p99_ms < 500' --set system.io_miss=10% >said 2>&1
    [ "$(grep -c 'has no effect' said)" -eq 0 ]
}

@test "a transaction's own setting can give an option its effect" {
    cp "$BATS_TEST_DIRNAME/symptoms/pool.ini" one.ini
    [ -z "$(notes system.connection_timeout=1ms system.mpl=100)" ]
    [ -n "$(notes restart.max_attempts=1 restart.delay=1ms)" ]
    [ -z "$(notes restart.max_attempts=1 restart.delay=1ms transaction.signup.max_attempts=3)" ]
}

@test "no shipped config gets a note on its settings" {
    find "$configs" -name '*.ini' | while read -r config; do "$ccsim" run "$config" --dry-run 2>&1 || true; done >said
    sed -i '/was not measured on a server/d' said
    run grep 'note:' said
    [ "$status" -eq 1 ]
}
