// One order has one result: by the sessions' buttons, by "Next step", and in `ccsim play`. No click changes earlier steps.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Game } from "../schedule/game";
import { canRun } from "../schedule/scene";
import { gameOf, nativePlays } from "./games";
import { simulator } from "./module";
import { picker } from "./random_sql";

const ORDERS = process.env.CCSIM_LONG ? 200 : 6;

const SETUP = `CREATE TABLE accounts (id INT PRIMARY KEY, balance INT);
CREATE TABLE notes (id INT PRIMARY KEY, amount INT);
INSERT INTO accounts VALUES (1, 500), (2, 300);
`;

/** The turns of a transfer. Its INSERT shows whether a deadlock's victim goes on. */
function transfer(session: number, from: number, to: number, ending = ["COMMIT"]): string[] {
  const amount = 100 - 25 * session;
  const line = (sql: string) => `T${session + 1}: ${sql};\n`;
  return [
    line("BEGIN") + line(`UPDATE accounts SET balance = balance - ${amount} WHERE id = ${from}`),
    line(`UPDATE accounts SET balance = balance + ${amount} WHERE id = ${to}`),
    line(`INSERT INTO notes VALUES (${session}, ${amount})`),
    ...ending.map(line),
  ];
}

/** Two or three transfers. One that lacks its COMMIT lets the others wait until a timer ends their waits. */
function randomSessions(pick: ReturnType<typeof picker>): string[][] {
  return Array.from({ length: pick([2, 2, 3]) }, (_, session) => {
    const from = session < 2 ? session + 1 : pick([1, 2]);
    const ending = pick([["COMMIT"], ["COMMIT"], ["COMMIT"], ["COMMIT"], ["ROLLBACK"], []]);
    return transfer(session, from, 3 - from, ending);
  });
}

function fileOf(sessions: string[][], order: number[]): string {
  const left = sessions.map((turns) => [...turns]);
  return SETUP + order.map((session) => left[session]?.shift()).join("");
}

const stepsOf = ({ scene, script }: Game) =>
  scene?.marks.map(({ session, brief }) => `${script?.sessions[session]?.name} ${brief}`) ?? [];

/** The committed rows that the page draws, in the form of `ccsim play --json`. */
function tablesOf({ scene }: Game): Record<string, number[][]> {
  const tables = scene?.tables.map(({ name, rows }) => {
    const newest = rows.map(({ versions }) => versions.findLast(({ state }) => state === "committed")?.cells);
    return [name, newest.flatMap((cells) => (cells ? [cells.map(Number)] : [])).sort()] as const;
  });
  return Object.fromEntries(tables ?? []);
}

/** Sends one turn, and checks that the steps before it have stayed. */
function step(game: Game, send: () => void, context: string): void {
  const before = stepsOf(game);
  send();
  assert.deepEqual(stepsOf(game).slice(0, before.length), before, context);
}

/** Clicks a random session that can run. If all wait, only "Next step" is left. */
function clickToEnd(game: Game, pick: ReturnType<typeof picker>, context: string): void {
  while (!game.state.ended) {
    const { script, scene, order } = game;
    assert.ok(script && scene, context + JSON.stringify(game.mistakes));
    const ready = [...script.sessions.keys()].filter((session) => canRun(script, scene, order, session));
    step(game, () => (ready.length > 0 ? game.run(pick(ready)) : game.follow(1)), context);
  }
}

const readsSql = (algorithm: string) => gameOf(fileOf([transfer(0, 1, 2)], [0, 0, 0, 0]), algorithm).script;
const models = simulator.algorithms.filter(({ name, engine }) => engine && readsSql(name)).map(({ name }) => name);

void test("the models of all products take part", () => {
  for (const name of ["postgres", "mysql", "mariadb", "sqlserver", "oracle", "sqlite"]) {
    assert.ok(models.includes(name), name);
  }
});

for (const [batch, algorithm] of models.entries()) {
  void test(`${algorithm}: ${ORDERS} random orders give the same tables in all three ways`, async () => {
    const cases = Array.from({ length: ORDERS }, (_, index) => {
      const pick = picker(1000 * batch + index);
      const sessions = randomSessions(pick);
      const grouped = SETUP + sessions.flat().join("");
      const clicked = gameOf(grouped, algorithm);
      clickToEnd(clicked, pick, grouped);

      const text = fileOf(sessions, clicked.order);
      const followed = gameOf(text, algorithm);
      for (let turn = 0; turn < clicked.order.length; turn++) step(followed, () => followed.follow(1), text);
      assert.deepEqual(stepsOf(followed), stepsOf(clicked), text);
      assert.deepEqual(tablesOf(followed), tablesOf(clicked), text);
      return { text, tables: tablesOf(clicked) };
    });

    const texts = cases.map(({ text }) => text);
    const native = await nativePlays(texts, algorithm, []);
    for (const [index, { text, tables }] of cases.entries()) {
      const final = Object.entries(native[index]?.final ?? {}).map(([name, rows]) => [name, rows.sort()]);
      assert.deepEqual(tables, Object.fromEntries(final), text);
    }
  });
}

void test("a victim's committed INSERT stays when a button follows Next step", () => {
  const text = fileOf([transfer(0, 1, 2), transfer(1, 2, 1)], [0, 1, 0, 1, 0, 1, 0, 1]);
  for (const last of [0, 1]) {
    const game = gameOf(text, "mysql");
    game.follow(6);
    assert.deepEqual(tablesOf(game).notes, [[1, 75]]);
    step(game, () => game.run(last), text);
    assert.deepEqual(tablesOf(game).notes?.at(-1), [1, 75]);
  }
});

void test("a file's early BEGIN and its pauses apply as long as the clicks follow the file", () => {
  const early = `${SETUP}T1: BEGIN;\nT2: BEGIN;\nT2: UPDATE accounts SET balance = 2 WHERE id = 1;
T1: UPDATE accounts SET balance = 1 WHERE id = 1;\nT2: COMMIT;\nT1: COMMIT;\n`;
  const game = gameOf(early, "wait-die");
  for (const session of [1, 0]) game.run(session);
  assert.deepEqual(stepsOf(game), ["T2 sets 2", "T1 waits"], "T1 is the older transaction");

  const paused = `${SETUP}-- pace: T1 pauses after 1 step
T1: UPDATE accounts SET balance = 2 ORDER BY id;
T2: UPDATE accounts SET balance = 3 ORDER BY id DESC;
-- pace: T1 goes on
-- pace: T2 goes on
T3: INSERT INTO notes VALUES (1, 1);\n`;
  const followed = gameOf(paused, "mysql");
  followed.follow(Infinity);
  assert.equal(followed.state.deadlocks, 1);

  const left = gameOf(paused, "mysql");
  left.follow(1);
  step(left, () => left.run(2), paused);
  left.follow(Infinity);
  assert.deepEqual([left.state.deadlocks, left.state.commits], [0, 3]);
});
