// random_sql.ts - makes SQL sessions with many conflicts, and an order for them. The same seed gives the same case.
import { createHash } from "node:crypto";

const SETUP = `CREATE TABLE t (id int PRIMARY KEY, v int, note varchar(9));
CREATE INDEX by_v ON t (v);
INSERT INTO t VALUES (1, 10, 'a"b'), (2, 20, NULL), (4, 30, 'größe');
-- invariant small: SELECT sum(v) < 75 FROM t
`;

// K stands for a key that may be absent, and V for a value.
const STATEMENTS = [
  "SELECT note FROM t WHERE id = K",
  "SELECT v, note FROM t WHERE id = K",
  "SELECT * FROM t WHERE v >= V",
  "SELECT count(*) FROM t",
  "SELECT note FROM t WHERE id = K FOR UPDATE",
  "UPDATE t SET v = v + V WHERE id = K",
  "UPDATE t SET v = V WHERE id = K",
  "UPDATE t SET note = 'x' WHERE id = K",
  "UPDATE t SET note = 'y' WHERE v = V",
  "INSERT INTO t VALUES (K, V, 'new')",
  "DELETE FROM t WHERE id = K",
];

export interface SqlCase {
  /** The sessions one after the other, and in the order of the clicks. */
  grouped: string;
  interleaved: string;
  order: number[];
}

export function picker(seed: number): <T>(items: readonly T[]) => T {
  const bytes = createHash("shake256", { outputLength: 256 }).update(`sql ${seed}`).digest();
  let used = 0;
  return <T>(items: readonly T[]) => items[bytes.readUInt8(used++) % items.length] as T;
}

export function randomSql(seed: number): SqlCase {
  const pick = picker(seed);
  const statement = () =>
    pick(STATEMENTS)
      .replace(/\bK\b/, () => pick(["1", "1", "2", "2", "3"]))
      .replace(/\bV\b/, () => pick(["10", "20"]));
  const sessions = Array.from({ length: pick([2, 2, 3, 4]) }, (_, session) =>
    [...Array.from({ length: pick([1, 2, 3]) }, statement), pick(["COMMIT", "COMMIT", "COMMIT", "ROLLBACK"])].map(
      (text, turn) => `${turn === 0 ? `S${session}: BEGIN;\n` : ""}S${session}: ${text};\n`,
    ),
  );
  const texts = sessions.map((turns) => turns.join(""));
  const order: number[] = [];
  let interleaved = SETUP;
  for (let left = [...sessions.keys()]; left.length > 0; left = left.filter((each) => sessions[each]?.length)) {
    const session = pick(left);
    order.push(session);
    interleaved += sessions[session]?.shift() ?? "";
  }
  // Both files must number the sessions alike: by their first statements.
  const numbers = [...new Set(order)];
  const grouped = SETUP + numbers.map((session) => texts[session]).join("");
  return { grouped, interleaved, order: order.map((session) => numbers.indexOf(session)) };
}
