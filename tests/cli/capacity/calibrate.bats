#!/usr/bin/env bats
# ccsim calibrate. The folder pgbench has scripts, reports (NAME.CLIENTS.txt) and logs of a real PostgreSQL 15 server.
# The run of warm with 2 clients is missing, because the server was disturbed during it.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cp "$BATS_TEST_DIRNAME"/pgbench/* .
}

# gives CLIENTS TPS PERCENT: out.ini predicts this throughput.
gives() {
    local fewer=(--set experiment.replications=2)
    [ -z "${CCSIM_LONG:-}" ] || fewer=()
    "$ccsim" run out.ini -q --no-plot --fresh -o out --set "system.terminals=$1" "${fewer[@]}"
    mlr --icsv --onidx stats1 -a mean -f throughput_tps out/runs.csv | awk -v tps="$2" -v most="$3" \
        '{ got = $1 } END { print got, "against", tps; exit (100 * (got / tps - 1)) ^ 2 > most ^ 2 }'
}

# predicts NAME CLIENTS PERCENT
predicts() { gives "$2" "$(awk '/^tps/ { print $3 }' "$1.$2.txt")" "$3"; }

# fails CODE MESSAGE ARGUMENT...: the output file stays empty.
fails() {
    local code=0
    : >out.ini
    "$ccsim" calibrate -o out.ini "${@:3}" 2>errors || code=$?
    cat errors
    [ "$code" -eq "$1" ]
    grep -qF -- "$2" errors
    [ "$(cat out.ini*)" = '' ]
}

# fake_pgbench [SHELL_LINE]: writes ./fake, which answers with the stored runs of hot.sql.
fake_pgbench() {
    mkdir -p tmp
    export TMPDIR=$PWD/tmp
    cat >fake <<SH
#!/bin/bash
echo "\$*" >>calls
${1-}
for word; do
    case \$word in
    --transactions=1) echo 'debug(script=0,command=2): int 0' >&2 ;;
    --client=*) cat "hot.\${word#*=}.txt" ;;
    --log-prefix=*) cp hot.log "\${word#*=}.1" ;;
    esac
done
SH
    chmod +x fake
}

@test "one client predicts 2 to 16 clients within 10%" {
    for name in hot warm pause; do
        "$ccsim" calibrate $name.sql -o out.ini --one $name.1.txt --log $name.log
        predicts $name 1 2
        for clients in 2 4 8 16; do
            [ $name.$clients = warm.2 ] || predicts $name $clients 10
        done
    done
}

@test "one client predicts job queues and a slow network within 10%" {
    for name in lock skip; do
        fails 2 '--rows jobs=NUMBER' $name.sql --one $name.1.txt
        "$ccsim" calibrate $name.sql -o out.ini --one $name.1.txt --rows jobs=10k
        sed -i 's/^duration.*/duration = 3s/' out.ini
        predicts $name 12 10
    done
    "$ccsim" calibrate net.sql --one net.1.txt >out.ini
    predicts net 16 10
}

@test "the price of a waiter is fitted, and the test gives the margin" {
    "$ccsim" calibrate hot.sql -o out.ini --one hot.1.txt --many hot.16.txt --test hot.4.txt >said
    predicts hot 16 0.5
    grep -E '^out.ini is off by 2% with 4 clients \(predicted 45.. a second, measured 44.4\); plan with 4% less capacity.$' said
    grep -F "$(cut -d' ' -f2- said)" out.ini
    grep -x 'price_error  = 4%' out.ini
    grep -F 'round_trip   = lognormal(110us,' out.ini
    grep -F 'log_force    = lognormal(171us,' out.ini
}

@test "a config is replaced until it is edited" {
    for _ in 1 2; do "$ccsim" calibrate hot.sql -o mine.ini --one hot.1.txt; done
    cp mine.ini written
    for edit in 's/^cpus .*/cpus = 8/' '1i; note' "\$a; note"; do
        sed "$edit" written | tee before >mine.ini
        fails 2 'mine.ini exists' hot.sql --one hot.1.txt -o mine.ini
        cmp before mine.ini
    done
}

@test "a loss without waits is reported and not blamed on waiters" {
    sed -i 's/^tps = 712/tps = 400/' pause.16.txt
    "$ccsim" calibrate pause.sql -o out.ini --one pause.1.txt --many pause.16.txt >said 2>&1
    grep 'Locks do not explain' said
    grep 'too uncertain' said
    grep 'cpu_waiter.*not measured' out.ini
}

@test "the spread comes from the log without its slowest 1%" {
    awk 'BEGIN { for (i = 1; i <= 1000; i++) print 0, i, (i > 990 ? 9000000 : i % 2 ? 16000 : 24000), 0, 1, 1 }' >hot.1.77
    "$ccsim" calibrate --one hot.1.txt --log hot.1.* hot.sql | grep -F 'WHERE aid = 1; -- cost: lognormal(448us, 0.200)'
}

@test "scripts are weighted, and keep their isolation levels" {
    sed -i 's/BEGIN/BEGIN ISOLATION LEVEL SERIALIZABLE/' net.sql net.1.txt
    "$ccsim" calibrate net.sql@3 pause.sql -o out.ini --one net.1.txt --one pause.1.txt --isolation rr
    grep 'algorithm *= postgres-rr' out.ini
    grep '^BEGIN ISOLATION LEVEL SERIALIZABLE;' out.ini
    gives 1 57.97 2 # 4000 / (3 * 15.974 + 21.079)
}

@test "files saved on Windows give the same config" {
    "$ccsim" calibrate hot.sql --one hot.1.txt --log hot.log >clean
    sed -i '1s/^/\xef\xbb\xbf/; s/$/\r/' hot.sql hot.1.txt hot.log
    "$ccsim" calibrate hot.sql --one hot.1.txt --log hot.log | cmp - clean
}

@test "a command may continue on the next line of the script and the report" {
    "$ccsim" calibrate warm.sql --one warm.1.txt >clean
    sed -i 's/random(1, 10)/random(1, \\\n10)/' warm.sql warm.1.txt
    "$ccsim" calibrate warm.sql --one warm.1.txt | cmp - clean
}

@test "a config that misses the run with one client is not written" {
    sed -i 's/^tps = 45/tps = 43/' hot.1.txt
    fails 1 'exceeds 2%' hot.sql --one hot.1.txt
}

@test "a config that the user wrote is not replaced" {
    echo mine >mine.ini
    fails 2 'mine.ini exists' hot.sql --one hot.1.txt -o mine.ini
    [ "$(cat mine.ini)" = mine ]
}

@test "unsuitable files are refused with their line" {
    fails 2 'hot.8.txt:5: the latencies of 8 clients' hot.sql --one hot.8.txt
    fails 2 'warm.1.txt:14: the report has 7' hot.sql --one warm.1.txt
    fails 2 'lock.12.txt:16: this command differs from hot.sql:2' hot.sql --one hot.1.txt --many lock.12.txt
    fails 2 'hot.8.txt:5: the fit' hot.sql --one hot.1.txt --many hot.8.txt --test hot.8.txt
    fails 2 'hot.2.txt:1: this is not a line' hot.sql --one hot.1.txt --log hot.2.txt
    fails 2 'one report for each script' hot.sql warm.sql --one hot.1.txt
    fails 2 'tables pgbench_accounts' hot.sql --one hot.1.txt --rows account=5
    fails 2 'replace this input' hot.sql --one hot.1.txt -o ./hot.sql
    fails 2 'absent: No such file' hot.sql --one absent
    fails 2 'with -r' hot.sql --one <(head -n 13 hot.1.txt)
    fails 2 ':15: the latency is invalid' hot.sql --one <(sed 's/0.110/0,110/' hot.1.txt)
    fails 2 ':24: a second report' hot.sql --one <(cat hot.1.txt hot.2.txt)
    fails 2 UTF-16 hot.sql --one <(iconv -t UTF-16 hot.1.txt)
}

@test "only a config is replaced" {
    fails 2 'name of a script' hot.sql --one hot.1.txt -o warm.sql
    fails 2 'not a config' hot.sql --one hot.1.txt -o warm.log
}

@test "a log without transactions is reported" {
    printf '\n' >blank.log
    for log in /dev/null blank.log; do
        "$ccsim" calibrate hot.sql --one hot.1.txt --log $log | grep '275 transactions, but its log has 0'
    done
}

@test "reports and logs may be pasted with Unicode blanks" {
    "$ccsim" calibrate hot.sql --one hot.1.txt --log hot.log >plain
    for blank in '\xc2\xa0' '\xe2\x80\xaf' '\xe2\x80\x87'; do
        for file in hot.1.txt hot.log; do sed "s/ /$blank/g" "$BATS_TEST_DIRNAME/pgbench/$file" >$file; done
        "$ccsim" calibrate hot.sql --one hot.1.txt --log hot.log | cmp - plain
    done
}

@test "measurements that are damaged or do not belong together are reported" {
    fails 2 ':13: the line is cut off' hot.sql --one hot.1.txt --test <(head -n 12 hot.8.txt && printf 'tps = 4')
    fails 2 ':11: the number has a decimal comma' hot.sql --one <(tr . , <hot.1.txt)
    fails 2 ':4: the query mode' hot.sql --one hot.1.txt --many <(sed s/prepared/simple/ hot.16.txt)
    "$ccsim" calibrate hot.sql --one hot.1.txt --log warm.log | grep '275 transactions, but its log has 268'
    "$ccsim" calibrate hot.sql --one hot.1.txt --level rr --test hot.8.txt | grep 'fail, but 0%'
    [ "$("$ccsim" calibrate hot.sql --one hot.1.txt --log hot.log --test hot.8.txt | grep -c '^;.*Check the')" -eq 0 ]
}

@test "pgbench gets a script without its byte order mark" {
    cp hot.sql plain.sql
    sed -i '1s/^/\xef\xbb\xbf/' hot.sql
    # shellcheck disable=SC2016
    fake_pgbench 'for word; do [[ $word != --file=*hot.sql@1 ]] || { word=${word#*=}; cp "${word%@1}" sent.sql; }; done'
    "$ccsim" calibrate hot.sql -o out.ini -- ./fake
    cmp sent.sql plain.sql
    rmdir tmp
}

@test "the command announces its runs, makes them in order and removes their files" {
    fake_pgbench
    "$ccsim" calibrate hot.sql -o out.ini -- ./fake -d shop -Uclerk 2>said
    head -n 1 said | grep 'about 90 s'
    [ "$(sed -n 's/.*client=\([0-9]*\).*time=\([0-9]*\).*/\1x\2/p' calls | xargs)" = '1x30 8x8 16x15 8x8 1x30' ]
    [ "$(grep -vc -- '^-n -r -M prepared .* --username=clerk shop$' calls)" -eq 0 ]
    predicts hot 16 1
    rmdir tmp
}

@test "a machine that changes its speed is reported, and a slow commit is tested for group commit" {
    fake_pgbench "[[ \$* != *client=16* ]] || sed -i 's/0.281/2.281/; s/45.630703/41.815/' hot.1.txt"
    "$ccsim" calibrate hot.sql -o out.ini -- ./fake
    grep '45.6 a second at the start and 41.8 at the end' out.ini
    grep 'log_group *= no' out.ini
    for case in '160:log_group *= yes' '320:log_devices *= unlimited'; do
        sed -i "s/^tps = [0-9]*/tps = ${case%:*}/" hot.8.txt
        "$ccsim" calibrate hot.sql -- ./fake | grep "${case#*:}"
    done
}

@test "a disk that is slow only after a pause gets the log force of its busy state" {
    sed -i 's/0.281/2.281/; s/45.630703/41.815/' hot.1.txt
    fake_pgbench "[[ \$* != *time=5* ]] || exec sed 's/41.815/2000/' hot.1.txt"
    "$ccsim" calibrate hot.sql -o out.ini -- ./fake
    grep -F 'log_force    = lognormal(390us,' out.ini
    predicts hot 1 1
}

@test "pgbench does not start after a mistake" {
    fake_pgbench
    fails 2 "-i' cannot be passed" hot.sql -- ./fake -i shop
    fails 2 'choose another file' hot.sql -o absent/out.ini -- ./fake
    echo 'VACUUM;' >bad.sql
    fails 2 bad.sql:1: bad.sql -- ./fake
    [ ! -e calls ]
}

@test "a failed or interrupted pgbench leaves nothing behind" {
    fake_pgbench 'echo no connection >&2; exit 1'
    fails 3 'no connection' hot.sql -- ./fake
    fails 3 'cannot run ./absent' hot.sql -- ./absent
    fake_pgbench "kill \$PPID; exec sleep 100"
    fails 130 interrupted hot.sql -- ./fake
    rmdir tmp
}

@test "a misplaced connection string is not printed" {
    local url=postgresql://user:sesame@/db
    for words in "$url -- ./absent" "-- ./absent db $url" "-- $url" "--one $url"; do
        # shellcheck disable=SC2086
        fails 2 'connection string' hot.sql $words
        absent sesame errors
    done
}

@test "unlimited tries apply only to timed runs, and a variable in quotes gets advice" {
    fake_pgbench "[[ \$* != *--time=* ]] || { echo 'ERROR:  bind message supplies 1 parameters' >&2; exit 2; }"
    fails 3 'add -M simple' hot.sql -- ./fake --max-tries=0
    grep -- '--time=.*--max-tries=0' calls
    absent -- '--transactions=.*--max-tries' calls
}

@test "pgbench ends when ccsim is killed" {
    fake_pgbench "exec 9>alive; flock 9; kill -9 \$PPID; exec sleep 100 3>&-"
    run -137 "$ccsim" calibrate hot.sql -- ./fake
    flock -w 50 alive true
}

@test "a trigger is the first suspect if the prediction is too high" {
    "$ccsim" calibrate hot.sql --on hot.1.txt | sed -n '/^CREATE TABLE/,/;$/p' >schema.sql
    echo '-- ccsim does not model the triggers of a table' >>schema.sql
    sed -i 's/^tps = [0-9]*/tps = 4/' hot.8.txt
    "$ccsim" calibrate hot.sql --schema schema.sql --one hot.1.txt --test hot.8.txt --json | grep 'A trigger may be the cause'
}
