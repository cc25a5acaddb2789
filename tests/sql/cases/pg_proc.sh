#!/bin/sh
# Prints pg_proc.txt: what PostgreSQL's catalog says about the functions that ccsim accepts, but does not compute.
# Usage: pg_proc.sh PROGRAM [OPTIONS OF psql]. The database needs the extension pgcrypto.
# A line has the name, the least and the most arguments (100: any number), provolatile, proisstrict and proretset.
set -eu
names=$("$1" help --functions-markdown | sed -n '/^## Accepted, but not computed/,$p' | awk '/^```/ { on = !on; next } on')
shift
psql -X -At -F ' ' -v names="$names" "$@" <<'SQL'
SELECT DISTINCT proname, pronargs - pronargdefaults, CASE WHEN provariadic <> 0 THEN 100 ELSE pronargs END,
       provolatile, proisstrict, proretset
FROM pg_proc WHERE proname = ANY (regexp_split_to_array(:'names', '\s+')) ORDER BY 1, 2, 3, 4, 5, 6;
SQL
