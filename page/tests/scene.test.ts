// Tests what the scheduler shows about aborts and isolation levels.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Arrow } from "../schedule/scene";
import { sayingOf } from "../schedule/schedule_sentence";
import { gameOf } from "./games";
import { read } from "./module";

const WRITE_SKEW = "r1(x) r1(y) r2(x) r2(y) w1(x) w2(y) c1 c2";

function played(text: string, algorithm: string, steps = Infinity) {
  const game = gameOf(text, algorithm);
  game.follow(steps);
  assert.ok(game.script && game.scene);
  return { ...game.scene, ...sayingOf(game.script, game.scene, game.state.ended) };
}

const edges = (arrows: Arrow[]) =>
  arrows.map(({ first, second, row = "" }) => `${first + 1}${row}${second + 1}`).sort();

void test("a victim keeps its edges for one step, also those of its private or refused writes", () => {
  for (const algorithm of ["ssi", "occ", "postgres-ser"]) {
    const { conflicts, undoneConflicts } = played(WRITE_SKEW, algorithm);
    assert.deepEqual([conflicts, edges(undoneConflicts)], [[], ["1y2", "2x1"]], algorithm);
    assert.deepEqual(played(`${WRITE_SKEW} r3(z) c3`, algorithm, 9).undoneConflicts, []);
  }
  assert.deepEqual(edges(played("r1(y) r2(x) w1(x)", "to", 3).undoneConflicts), ["2x1"]);
});

void test("a write skew that SSI stops has its cycle and a short sentence, also in SQL", () => {
  for (const text of [WRITE_SKEW, read("configs/sql/doctors.sql")]) {
    const { undoneConflicts, words } = played(text, "postgres-ser");
    assert.equal(undoneConflicts.length, 2);
    assert.ok(words.split(" ").length <= 25, words);
  }
});

void test("a read of a write that was rolled back keeps its edge until the verdict", () => {
  for (const sequel of ["c2 a1", "a1 c2 r3(x) c3"]) {
    const { abortedReads, words } = played(`w1(x) r2(x) ${sequel}`, "none");
    assert.deepEqual(edges(abortedReads), ["1x2"]);
    assert.match(words, /T2 read T1’s x, which was never committed/);
  }
  const { abortedReads, undoneConflicts } = played("w1(x) r2(x) a1 c2", "2pl", 3);
  assert.deepEqual([abortedReads, undoneConflicts], [[], []]);
});

void test("the levels are those that the transactions ask for", () => {
  const sql = (...levels: string[]) =>
    [
      "CREATE TABLE t (v int);",
      ...levels.map((level, i) => `T${i}: BEGIN ${level && "ISOLATION LEVEL"} ${level};\nT${i}: SELECT v FROM t;`),
    ].join("\n");
  const cases = [
    [sql("", ""), "read_committed", false],
    [sql("SERIALIZABLE", "SERIALIZABLE"), "serializable", true],
    [sql("READ COMMITTED", "READ COMMITTED"), "read_committed", true],
    [sql("", "SERIALIZABLE"), "read_committed,serializable", false],
    ["b1:ser b2:ser r1(x) r2(x)", "serializable", true],
    ["r1(x) b2:ser r2(x)", "read_committed,serializable", false],
  ] as const;
  for (const [text, used, isFixed] of cases) {
    const game = gameOf(text, "postgres");
    assert.deepEqual([game.usedLevels.join(), game.isLevelFixed], [used, isFixed], text);
  }
});
