# shellcheck shell=bash
# A temporary PostgreSQL server, for scripts to source. It listens only on a socket in its own folder.
# CCSIM_POSTGRES_PREFIX names another installation. A script calls postgres_remove from its trap on EXIT.

folder=

# server PROGRAM ARGUMENT...: runs a program of PostgreSQL on the data folder.
server() { (cd "$folder" && "${owner[@]}" "$bin/$1" -D "$folder/data" "${@:2}" >/dev/null); }

# postgres_create INITDB_FLAG...: sets $folder, and the commands $pgbench and $psql.
# shellcheck disable=SC2034,SC2120
postgres_create() {
    local initdb
    initdb=$(compgen -G "${CCSIM_POSTGRES_PREFIX:-/usr/lib/postgresql/*}/bin/initdb" | sort -V | tail -n 1 || command -v initdb) ||
        { echo "PostgreSQL is not installed; run scripts/setup.sh postgres" >&2 && exit 3; }
    bin=$(dirname "$initdb")
    # The user's environment must not lead to another server.
    unset "${!PG@}"
    folder=$(mktemp -d -t ccsim-postgres-XXXXXX)
    pgbench=("$bin/pgbench" -h "$folder" -U ccsim)
    psql=("$bin/psql" -qX -h "$folder" -U ccsim postgres)
    # PostgreSQL refuses to run as root.
    owner=()
    [ "$(id -u)" -ne 0 ] || { owner=(runuser -u postgres --) && chown postgres "$folder"; }
    server initdb --no-sync --auth=trust --username=ccsim "$@"
}

# postgres_start SERVER_FLAG...
# shellcheck disable=SC2120
postgres_start() {
    server pg_ctl start -l "$folder/log" -o "-c listen_addresses='' -k $folder $*" || { cat "$folder/log" >&2 && exit 3; }
}

postgres_remove() {
    [ -n "$folder" ] || return 0
    [ ! -e "$folder/data/postmaster.pid" ] || server pg_ctl stop -m immediate
    rm -rf "$folder"
}
