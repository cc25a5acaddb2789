"""Generates the SQL of small applications, each with an invariant.

A *family* is one task, such as a transfer. Its function draws a *style*, which may or may not prevent the task's race.
It writes the tables and the transactions into the load, and returns the style.
"""
from __future__ import annotations

import random


class Load:
    """The choices and the text of one file."""

    def __init__(self, seed: int, number: int) -> None:
        self.pick = random.Random(f"{seed}/{number}").choice
        self.product = self.pick(["postgres", "mysql"])
        self.level = self.pick(["read committed"] * 3 + ["repeatable read"] * 3 + ["serializable"])
        self.rows = self.pick([10, 20, 50, 200])

        size = self.pick([2, 5, 10])
        self.groups = self.rows // size
        divide = "/" if self.product == "postgres" else "DIV"
        self.group = self.pick([f"i % {self.groups} + 1", f"(i - 1) {divide} {size} + 1"])  # of row i

        self.lines: list[str] = []
        family = FAMILIES[number % len(FAMILIES)]
        style = family(self)
        self.name = f"{number} {family.__name__}/{style}, {self.product}, {self.level}"

    def sql(self) -> str:
        return "\n".join(self.lines) + "\n"

    def drop_invariant(self) -> None:
        self.lines = [line for line in self.lines if not line.startswith("-- invariant")]

    def table(self, name: str, columns: str, rows: int = 0, values: str = "", index: str = "") -> None:
        """`values` may use the row's number i. A table without rows generates its keys."""
        generated = "serial" if self.product == "postgres" else "int AUTO_INCREMENT"
        self.lines.append(f"CREATE TABLE {name} (id {'int' if rows else generated} PRIMARY KEY, {columns});")
        if index:
            self.lines.append(f"CREATE INDEX {name}_index ON {name} ({index});")
        if rows and self.product == "postgres":
            self.lines.append(f"INSERT INTO {name} SELECT i, {values} FROM generate_series(1, {rows}) AS i;")
        elif rows:
            series = f"WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < {rows})"
            self.lines.append(f"INSERT INTO {name} {series} SELECT i, {values} FROM s;")

    def invariant(self, condition: str) -> None:
        self.lines.append(f"-- invariant sound: SELECT {condition}")

    def transaction(self, name: str, draws: dict[str, int], *body: str) -> None:
        """`draws` has the highest value of each random variable. Empty statements are left out."""
        self.lines.append(f"-- transaction {name}")
        self.lines += [f"\\set {variable} random(1, {high})" for variable, high in draws.items()]
        self.lines += ["BEGIN;", *filter(None, body), "COMMIT;"]


def only_if(condition: bool, sql: str) -> str:
    return sql if condition else ""


def when(condition: str, *body: str) -> str:
    return "\n".join([f"\\if {condition}", *body, "\\endif"])


def counter(load: Load) -> str:
    style = load.pick(["plain", "locked", "arithmetic", "version"])
    load.table("page", "hits int", load.rows, "0")
    load.table("visit", "page int")
    load.invariant("(SELECT sum(hits) FROM page) = (SELECT count(*) FROM visit)")

    read = f"SELECT hits FROM page WHERE id = :p{only_if(style == 'locked', ' FOR UPDATE')} \\gset"
    write = f"UPDATE page SET hits = :hits + 1 WHERE id = :p{only_if(style == 'version', ' AND hits = :hits')};"
    body = ["UPDATE page SET hits = hits + 1 WHERE id = :p;"] if style == "arithmetic" else [read, write]
    load.transaction("hit", {"p": load.rows}, *body, when(":ROW_COUNT = 1", "INSERT INTO visit (page) VALUES (:p);"))
    return style


def transfer(load: Load) -> str:
    style = load.pick(["plain", "locked", "late_lock", "unordered"])
    load.table("account", "balance int", load.rows, load.pick(["20", "100", "1000"]))
    load.invariant("min(balance) >= 0 FROM account")

    lock = f"SELECT id FROM account WHERE id IN (:a, :b){only_if(style != 'unordered', ' ORDER BY id')} FOR UPDATE;"
    read = load.pick(["SELECT count(*) AS ok FROM account WHERE id = :a AND balance >= :m \\gset",
                      "SELECT balance - :m + 1 AS ok FROM account WHERE id = :a \\gset"])
    start = {"plain": [read], "locked": [lock, read], "late_lock": [read, lock], "unordered": [lock, read]}[style]
    load.transaction("pay", {"a": load.rows, "b": load.rows, "m": load.pick([10, 50])}, *start,
                     when(":ok > 0", "UPDATE account SET balance = balance - :m WHERE id = :a;",
                          "UPDATE account SET balance = balance + :m WHERE id = :b;"))
    return style


def stock(load: Load) -> str:
    style = load.pick(["plain", "exists", "locked", "guarded"])
    load.table("item", "stock int", load.rows, load.pick(["1", "10", "100", "i % 7 * 5"]))
    load.invariant("min(stock) >= 0 FROM item")

    read = f"SELECT stock - :q + 1 AS ok FROM item WHERE id = :i{only_if(style == 'locked', ' FOR UPDATE')} \\gset"
    if style == "exists":
        read = "SELECT count(*) AS ok FROM item WHERE id = :i AND stock >= :q \\gset"
    write = f"UPDATE item SET stock = stock - :q WHERE id = :i{only_if(style == 'guarded', ' AND stock >= :q')};"
    body = [write] if style == "guarded" else [read, when(":ok > 0", write)]
    load.transaction("buy", {"i": load.rows, "q": load.pick([1, 3, 5])}, *body)
    return style


def seats(load: Load) -> str:
    style = load.pick(["plain", "unique", "locked"])
    width = load.pick([1, 2, 3])
    load.table("hall", "name int", load.groups, "i")
    load.table("booking", "hall int, seat int" + only_if(style == "unique", ", UNIQUE (hall, seat)"), index="hall")
    load.invariant("count(*) = 0 FROM booking a JOIN booking b ON a.hall = b.hall AND a.id < b.id "
                   f"AND abs(a.seat - b.seat) < {width}")

    load.transaction("book", {"h": load.groups, "s": load.pick([10, 30])},
                     only_if(style == "locked", "SELECT id FROM hall WHERE id = :h FOR UPDATE;"),
                     f"SELECT count(*) AS n FROM booking WHERE hall = :h AND abs(seat - :s) < {width} \\gset",
                     when(":n = 0", insert_once(load, "booking (hall, seat) VALUES (:h, :s)")))
    return style


def insert_once(load: Load, rest: str) -> str:
    if load.product == "postgres":
        return f"INSERT INTO {rest} ON CONFLICT DO NOTHING;"
    return f"INSERT IGNORE INTO {rest};"


def join_team(load: Load, style: str) -> list[str]:
    """Adds members in teams. Returns the statements that find the team of member :m, and take the style's lock."""
    load.table("team", "used int", load.groups, "0")
    load.table("person", "team int, active int", load.rows, f"{load.group}, 1", index="team")
    return [f"SELECT team FROM person WHERE id = :m{only_if(style in ('own_lock', 'both_locks'), ' FOR UPDATE')} \\gset",
            only_if(style in ("team_lock", "both_locks"), "SELECT id FROM team WHERE id = :team FOR UPDATE;")]


def on_call(load: Load) -> str:
    style = load.pick(["plain", "own_lock", "team_lock", "both_locks"])
    start = join_team(load, style)
    load.invariant(f"count(DISTINCT team) = {load.groups} FROM person WHERE active = 1")

    load.transaction("go_home", {"m": load.rows}, *start,
                     "SELECT count(*) AS n FROM person WHERE team = :team AND active = 1 AND id <> :m \\gset",
                     when(":n > 0", "UPDATE person SET active = 0 WHERE id = :m;"))
    return style


def quota(load: Load) -> str:
    style = load.pick(["plain", "own_lock", "team_lock", "both_locks", "guarded"])
    limit = load.pick([1, 3, 10, 50])
    start = join_team(load, style)
    load.table("upload", "team int", index="team")
    load.invariant(f"count(*) = 0 FROM (SELECT team FROM upload GROUP BY team HAVING count(*) > {limit}) AS t")

    add = "INSERT INTO upload (team) VALUES (:team);"
    body = load.pick([["SELECT count(*) AS n FROM upload WHERE team = :team \\gset", when(f":n < {limit}", add)],
                      [f"SELECT count(*) < {limit} AS ok FROM upload WHERE team = :team \\gset", when(":ok", add)]])
    if style == "guarded":
        body = [f"UPDATE team SET used = used + 1 WHERE id = :team AND used < {limit};", when(":ROW_COUNT = 1", add)]
    load.transaction("store", {"m": load.rows}, *start, *body)
    return style


def get_or_create(load: Load) -> str:
    style = load.pick(["plain", "locked", "upsert", "two_upserts"])
    if "upsert" in style:
        load.table("tag", "name int UNIQUE")
    else:
        load.table("tag", "name int", index="name")
    load.lines.append(load.pick(["", "INSERT INTO tag (name) VALUES (1), (2), (3);"]))
    load.invariant("count(*) = count(DISTINCT name) FROM tag")

    draws = dict.fromkeys("ab" if style == "two_upserts" else "a", load.rows)
    body = [insert_once(load, f"tag (name) VALUES (:{variable})") for variable in draws]
    if "upsert" not in style:
        body = [f"SELECT id FROM tag WHERE name = :a{only_if(style == 'locked', ' FOR UPDATE')};", when(":ROW_COUNT = 0", *body)]
    load.transaction("label", draws, *body)
    return style


def parent_and_child(load: Load) -> str:
    style = load.pick(["child_first", "parent_first", "recount"])
    load.table("cart", "total int", load.groups, str(load.rows // load.groups))
    key = load.pick(["", ", FOREIGN KEY (cart) REFERENCES cart (id)"])
    load.table("line", "cart int, amount int" + key, load.rows, f"{load.group}, 1", index="cart")
    load.invariant("(SELECT sum(total) FROM cart) = (SELECT sum(amount) FROM line)")

    body = ["UPDATE line SET amount = amount + 1 WHERE id = :l;", "UPDATE cart SET total = total + 1 WHERE id = :cart;"]
    if style == "recount":
        body[1] = "UPDATE cart SET total = (SELECT sum(amount) FROM line WHERE cart = :cart) WHERE id = :cart;"
    load.transaction("edit", {"l": load.rows}, "SELECT cart FROM line WHERE id = :l \\gset",
                     *(reversed(body) if style == "parent_first" else body))
    if load.pick([False, True]):
        load.transaction("clear", {"c": load.groups}, "UPDATE cart SET total = 0 WHERE id = :c;",
                         "UPDATE line SET amount = 0 WHERE cart = :c;")
    return style


def queue(load: Load) -> str:
    locks = {"plain": "", "locked": " FOR UPDATE", "skip_locked": " FOR UPDATE SKIP LOCKED", "guarded": ""}
    style = load.pick(list(locks))
    load.table("job", "queue int, done int, runs int", load.rows, f"{load.group}, {load.pick(['0', 'i % 2'])}, 0",
               index=load.pick(["queue", "queue, done"]))
    load.invariant("max(runs) <= 1 FROM job")

    first = f"SELECT id FROM job WHERE queue = :q AND done = 0 ORDER BY id LIMIT 1{locks[style]}"
    claim = f"UPDATE job SET done = 1, runs = runs + 1 WHERE id = :j{only_if(style == 'guarded', ' AND done = 0')};"
    load.transaction("work", {"q": load.groups}, f"SELECT coalesce(({first}), 0) AS j \\gset", when(":j > 0", claim))
    return style


FAMILIES = [counter, transfer, stock, seats, on_call, quota, get_or_create, parent_and_child, queue]
