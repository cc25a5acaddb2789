#!/bin/sh
# Prints the benchmark `inserts`: inserts.sh ROWS
rows=${1:?usage: inserts.sh ROWS}
echo "-- A set-up with one INSERT for each row, as pg_dump --inserts writes it, and one short transaction."
echo "CREATE TABLE member (id int PRIMARY KEY, mail varchar(60) NOT NULL UNIQUE, points int NOT NULL);"
seq "$rows" | awk '{ printf "INSERT INTO member VALUES (%d, \047m%d@example.org\047, %d);\n", $1, $1 * 7919 % 50021, $1 % 100 }'
cat <<END

-- transaction reward, weight 1
\\set m random(1, $rows)
BEGIN;
SELECT mail FROM member WHERE id = :m;
UPDATE member SET points = points + 1 WHERE id = :m;
COMMIT;
END
