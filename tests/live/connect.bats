#!/usr/bin/env bats
# TLS with MySQL's protocol, and the URLs of ORMs and hosted services. CCSIM_TLS_PRODUCT=mysql tests MySQL itself.
# shellcheck disable=SC2154

load common

setup_file() {
    start_server "${CCSIM_TLS_PRODUCT:-mariadb}"
    sql "CREATE USER ann IDENTIFIED BY 'sesame'; GRANT ALL ON *.* TO ann;
         CREATE USER bob IDENTIFIED BY 'sesame' REQUIRE X509; GRANT ALL ON *.* TO bob"
    export tcp="mysql://ann:sesame@127.0.0.1:$port/shop" ca=$server_folder/cert.pem other_ca=$BATS_FILE_TMPDIR/other.pem
    openssl req -x509 -newkey ed25519 -nodes -subj /CN=other -keyout /dev/null -out "$other_ca" 2>/dev/null
}

# connects CODE URL
connects() {
    echo "T1: SHOW STATUS LIKE 'Ssl_version';" >tls.sql
    DB=$2 run "$ccsim" play tls.sql --on env:DB
    echo "$2: $output"
    [[ $status -eq $1 && $output != *sesame* ]]
}
encrypted() { connects 0 "$1" && [[ $output == *TLSv1* ]]; }
plain() { connects 0 "$1" && [[ $output != *TLSv1* ]]; }
refused() { connects 3 "$2" && [[ $output == *"$1"* ]]; }
# That version checks no name on 127.0.0.1, and always checks it on localhost.
has_library_3_4() { refused 'libmariadb 3.4' "$url&ssl-mode=VERIFY_IDENTITY&ssl-ca=$ca"; }
options() { printf '%s\n' '[client]' "$@" >.my.cnf; }

# start_mock plain|stalling: sets $mock. The file `received` gets the bytes that clients send.
start_mock() {
    in_background python3 "$BATS_TEST_DIRNAME/mock_mysql.py" "$1"
    eventually test -s out
    mock="mysql://ann:sesame@127.0.0.1:$(<out)/"
}

@test "TCP is encrypted by default, and a socket on demand" {
    encrypted "$tcp"
    plain "$url"
    encrypted "$url&ssl-mode=REQUIRED"
    options skip-ssl
    plain "$tcp"
    options ssl-mode=VERIFY_CA "ssl-ca=$other_ca" ssl-verify-server-cert=1
    plain "$tcp?ssl-mode=DISABLED"
}

@test "a size with a unit in an option file limits no answer" {
    echo "T1: SELECT repeat('x', 100000) AS long_text;" >long.sql
    for lines in '[client]|max_allowed_packet = 64M' '[client-server]|max-allowed-packet=1G' \
        '[client-mariadb]|max_allowed_packet=16384k' '[client]|max_allowed_packet=16M|net_buffer_length=16K'; do
        tr '|' '\n' <<<"$lines" >.my.cnf
        for DB in "$url" "$tcp"; do
            DB=$DB run -0 "$ccsim" play long.sql --on env:DB
        done
    done
}

@test "an option file gives the whole login and the database" {
    options 'user = ann # staging' 'password = "sesame" # staging' host=127.0.0.1 "port=$port" database=shop
    encrypted mysql://
    options user=ann password=sesame "socket=$server_folder/socket" database=missing
    refused missing mysql://
    connects 0 mysql:///shop
}

@test "VERIFY_CA checks the CA, and VERIFY_IDENTITY also the name" {
    local other_name=${tcp/127.0.0.1/localhost}
    if ! has_library_3_4; then
        encrypted "$tcp?ssl-mode=VERIFY_IDENTITY&ssl-ca=$ca"
        SSL_CERT_FILE=$ca encrypted "$tcp?ssl-mode=VERIFY_IDENTITY"
        encrypted "$other_name?ssl-mode=VERIFY_CA&ssl-ca=$ca"
    fi
    refused 'the given CA' "$tcp?ssl-mode=VERIFY_CA&ssl-ca=$other_ca"
    refused 'the given CA' "$tcp?ssl-ca=$other_ca"
    refused 'ssl-ca=FILE' "$tcp?ssl-mode=VERIFY_CA"
    for demand in sslMode=VERIFY_IDENTITY sslmode=verify-full tls=true sslaccept=strict 'ssl={"rejectUnauthorized":true}'; do
        refused 'this host name' "$other_name?$demand&ssl_ca=$ca"
    done
    for demand in ssl-verify-server-cert ssl_verify_server_cert=ON ssl-mode=verify_identity; do
        options "$demand" "loose-ssl-ca = '$ca' # ours"
        refused 'this host name' "$other_name?ssl=true"
    done
}

@test "a server without TLS gets no byte if TLS is demanded" {
    start_mock plain
    for demand in ssl-mode=REQUIRED sslmode=require ssl=1 useSSL=true tls=skip-verify "ssl-ca=$ca"; do
        refused "offers no TLS, but ${demand%%=*} in the URL" "$mock?$demand"
    done
    mkdir 'more [1]'
    printf '[client-server]\r\nssl-mode=REQUIRED\r\n' >'more [1]/tls.cnf'
    for demand in ssl ssl=1 enable-ssl 'ssl_mode = "required"' loose-ssl-mode=VERIFY_CA ssl-verify-server-cert \
        "!include $PWD/more [1]/tls.cnf" "!includedir $PWD/more [1]"; do
        options "$demand" '[mysqldump]' ssl-mode=DISABLED
        refused '.cnf:2 demands it' "$mock"
    done
    [ ! -s received ]
}

@test "a server without TLS gets no password as plain text" {
    start_mock plain
    options ssl-mode=PREFERRED "ssl-ca=$ca" '[mysqld]' ssl
    connects 3 "$mock"
    grep -q ann received
    run ! grep -q sesame received
}

@test "Ctrl-C ends a handshake that hangs" {
    start_mock stalling
    echo 'T1: SELECT 1;' >one.sql
    DB=$mock in_background timeout -s KILL 60 "$ccsim" play one.sql --on env:DB
    eventually test -s received
    kill "$job"
    ends_with 130
}

@test "the client's certificate reaches the server" {
    refused 'denied' "${tcp/ann/bob}"
    encrypted "${tcp/ann/bob}?sslcert=$ca&sslkey=$server_folder/key.pem"
    options "ssl-cert=$ca" "ssl-key=$server_folder/key.pem"
    encrypted "${tcp/ann/bob}"
}

@test "the URLs of ORMs connect to MySQL" {
    encrypted "${tcp/mysql/mysql+pymysql}?charset=utf8mb4"
    encrypted " \"${tcp/mysql/mysql2}?reconnect=true&pool=5\""$'\r'
    has_library_3_4 || encrypted "$tcp?sslaccept=strict&sslcert=$ca&connection_limit=5"
    encrypted "jdbc:mysql://127.0.0.1:$port/shop?user=ann&password=sesame&useSSL=true&requireSSL=false&serverTimezone=UTC"
    plain "mysql://root@${server_folder//\//%2F}%2Fsocket/shop"
}

@test "a client that waits for a lock does not stop the others over TLS" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' 'T1: BEGIN;' 'T1: INSERT INTO t VALUES (1);' \
        'T2: INSERT INTO t VALUES (1);' 'T1: ROLLBACK;' >wait.sql
    DB="$tcp?ssl-mode=REQUIRED" run -0 "$ccsim" play wait.sql --on env:DB
    [[ $output == *'waits for T1'* ]]
}

@test "a text that is larger than the socket's buffers travels both ways over TLS" {
    cat >big.sql <<'END'
CREATE TABLE t (n int);
SELECT concat(uuid(), repeat('x', 6000000)) AS big \gset
INSERT INTO t VALUES (length(:big));
T1: SELECT n FROM t;
END
    DB="$tcp?ssl-mode=REQUIRED" run -0 "$ccsim" play big.sql --on env:DB
    [[ $output == *'n = 6000036'* ]]
}

@test "a variable keeps a floating-point number of MySQL and SQLite" {
    floats_are_found sqlite real 0.1 'x + 0.2' '-x / 7e30' 'x * 1e300' 1234567890123456.0
    floats_are_found "$url" double 0.1 'x + 0.2' '-x / 7e30' 'x / 1e30' 'x * 1e150' 'x * 1e200'
    floats_are_found "$url" 'float(9, 2)' 19.99
    floats_are_found "$url" float 19.99 0
    [[ $output == *'CAST(x AS DOUBLE)'* ]]
}

@test "VERIFY_IDENTITY refuses a wrong name on 127.0.0.1 too" {
    only mariadb
    cp "$ca" right.pem
    openssl req -x509 -key "$server_folder/key.pem" -subj /CN=elsewhere | tee wrong.pem >"$ca"
    sql 'FLUSH SSL'
    cp right.pem "$ca"
    encrypted "$tcp?ssl-mode=VERIFY_CA&ssl-ca=$PWD/wrong.pem"
    refused 'this host name' "$tcp?ssl-mode=VERIFY_IDENTITY&ssl-ca=$PWD/wrong.pem"
    sql 'FLUSH SSL'
}
