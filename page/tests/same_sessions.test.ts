// The scheduler answers a student's clicks as `ccsim play` answers a file that has the statements in that order.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { SqlGame, SqlPlay } from "../runtime/sql";
import { Game } from "../schedule/game";
import { findCycle, isUndone, latestConflicts, remainder } from "../schedule/scene";
import { sqlScene } from "../schedule/scene_sql";
import { parseAddress, scheduleAddress, type ScheduleSetup } from "../ui/address";
import { ccsim, read, root, simulator } from "./module";
import { gameOf, nativePlays } from "./games";
import { HEADER, randomSchedule } from "./random_schedule";
import { picker, randomSql } from "./random_sql";

function play(text: string, algorithm: string, options: string[], order: number[]): SqlGame {
  const game = simulator.playSql(text, algorithm, options, order);
  assert.ok(!("mistake" in game), JSON.stringify(game));
  return game;
}

const withoutLines = (play?: SqlPlay) => JSON.stringify(play, (key, value: unknown) => (key === "line" ? 0 : value));

/** The tables and the arrows are the page's own. The final rows and the certifier check them. */
function checkScene(game: SqlGame, order: number[], text: string): void {
  const rows = game.tables[0]?.rows.map(({ versions }) => versions.filter(({ committed }) => committed).at(-1)?.cells);
  const final = game.play.final.t?.map((row) =>
    (row as (string | number | null)[]).map((cell) => String(cell ?? "NULL")),
  );
  assert.deepEqual(rows?.filter(Boolean), final, text);
  const hasCycle = findCycle(latestConflicts(sqlScene(game, order))).length > 0;
  assert.equal(hasCycle, game.play.serializable === false, text);
}

void test("every SQL example in its written order, under each product that can read it", async () => {
  const texts = readdirSync(join(root, "configs/sql")).map((name) => read("configs/sql", name));
  for (const algorithm of ["postgres", "mysql"]) {
    const own = texts.filter((text) => simulator.sqlAlgorithm(text) === algorithm);
    assert.ok(own.length >= 4);
    for (const level of ["read_committed", "repeatable_read", "serializable"]) {
      const native = await nativePlays(own, algorithm, [`level=${level}`]);
      const written = (text: string) => gameOf(text).script?.written ?? [];
      const plays = own.map((text) => play(text, algorithm, [`level=${level}`], written(text)).play);
      assert.deepEqual(plays, native);
    }
  }
});

void test("1,000 random SQL cases in random orders", async () => {
  const choices = `postgres:rc postgres:rr postgres:ser mysql:rc mysql:rr mysql:ser oracle:rc 2pl occ si`.split(" ");
  const seen = new Set<string>();
  for (const [batch, choice] of choices.entries()) {
    const [algorithm = "", level] = choice.split(":");
    const options = level ? [`level=${level}`] : [];
    const cases = Array.from({ length: 100 }, (_, index) => randomSql(100 * batch + index));
    const texts = cases.map(({ interleaved }) => interleaved);
    const native = await nativePlays(texts, algorithm, options);
    for (const [index, { grouped, interleaved, order }] of cases.entries()) {
      const game = play(grouped, algorithm, options, order);
      assert.equal(withoutLines(game.play), withoutLines(native[index]), interleaved);
      checkScene(game, order, `${choice}\n${interleaved}`);
      for (const kind of [...game.play.events.map(({ kind }) => kind), ...game.play.anomalies]) seen.add(kind);
    }
  }
  for (const kind of ["waits", "deadlock", "put off", "broken", "lost_update"]) assert.ok(seen.has(kind), kind);
});

void test("clicks on a schedule give the play of the schedule in that order, and never take a mark back", () => {
  for (let seed = 0; seed < 120; seed++) {
    const pick = picker(seed);
    const algorithm = pick(["2pl", "postgres", "mysql", "occ", "ssi", "wound-wait", "to"]);
    const game = gameOf(HEADER + randomSchedule(seed), algorithm);
    const { script } = game;
    assert.ok(script);
    while (!game.state.ended) {
      const before = game.scene?.marks ?? [];
      const clicks = game.order.length;
      for (const session of [pick(remainder(script, game.order)), ...script.sessions.keys()])
        if (game.order.length === clicks) game.run(session);
      if (game.order.length === clicks) game.follow(1);
      const briefs = (marks = before) => marks.slice(0, before.length).map(({ session, brief }) => [session, brief]);
      assert.deepEqual(briefs(game.scene?.marks), briefs(), `${seed} ${algorithm}`);
    }
    const queues = script.sessions.map(({ turns }) => turns.map(([step]) => step?.text));
    const written = gameOf(HEADER + game.order.map((session) => queues[session]?.shift()).join(" "), algorithm);
    written.follow(Infinity);
    assert.deepEqual(game.scene?.marks, written.scene?.marks, `${seed} ${algorithm}`);
    assert.deepEqual(game.state, written.state);
  }
});

void test("transactions stay open, and a waiting session cannot run", () => {
  for (const text of ["w1(x,5) w2(x,6)", read("configs/sql/upsert_order.sql").replace("'blue', 1", "'red', 1")]) {
    const game = gameOf(text);
    for (const session of [0, 1, 1]) game.run(session);
    assert.deepEqual(game.order, [0, 1]);
    assert.deepEqual([game.state.commits, game.state.waits, game.state.ended], [0, 1, false]);
    const [row] = game.scene?.tables[0]?.rows ?? [];
    assert.equal(row?.versions.at(-1)?.state, "not committed");
  }
});

void test("a row has a column that is added later, and SKIP LOCKED does not see a locked row", () => {
  const [migration, queue] = ["migration", "job_queue"].map((name) => {
    const game = gameOf(read(`configs/sql/${name}.sql`));
    game.follow(Infinity);
    return game.scene?.tables[0]?.rows[0]?.versions;
  });
  assert.deepEqual(migration?.at(-1)?.cells, ["1", "lamp", "NULL"]);
  assert.deepEqual(queue?.[0]?.seenBy, [0]);
});

void test("a deadlock is counted, and its victim's steps are undone", () => {
  for (const algorithm of ["postgres", "mysql"]) {
    const game = gameOf(read("configs/sql/opposite_transfers.sql"), algorithm);
    for (const session of [0, 1, 0, 1, 0, 1]) game.run(session);
    const { ended, deadlocks, aborts, commits, broken } = game.state;
    assert.deepEqual([ended, deadlocks, aborts, commits, broken], [true, 1, 1, 1, []]);
    assert.ok(game.scene);
    assert.deepEqual([isUndone(game.scene, 0), isUndone(game.scene, 1)], [false, true]);
    assert.deepEqual(
      game.scene.deadlocks[0]?.cycle.map(({ session, on }) => `${session}: ${on}`),
      ["1: id = 1", "0: id = 2"],
    );
    game.undo(Infinity);
    game.follow(Infinity);
    assert.equal(game.state.commits, 1, "the victim's COMMIT commits nothing");
  }
});

void test("several refusals name each line once, and the first is underlined", () => {
  const refusalOf = (...steps: string[]) =>
    gameOf(["CREATE TABLE t (id int PRIMARY KEY, n int);", ...steps].join("\n")).mistakes[0];

  const typos = refusalOf("A: SELECT nn FROM t;", "B: SELECT mm FROM t;");
  assert.equal(typos?.line, 2);
  assert.match(typos.sentence, /^there is no column nn; did you mean n\?\nLine 3: /);
  assert.equal(refusalOf("A: SELECT foo(1);", "B: SELECT row_number() OVER () FROM t;")?.line, 2);
});

void test("a mistake in SQL has the program's line and sentence, also in a statement that has not run", async () => {
  const text = read("configs/sql/last_seat.sql").replace("(7, 'Bob')", "('größe', colour)");
  const [mistake] = gameOf(text).mistakes;
  assert.ok(mistake);
  const { stderr } = await ccsim(["play", "-"], text);
  assert.match(stderr, new RegExp(`:${mistake.line}:\\d+: `));
  assert.ok(stderr.replace(/\s+/g, " ").includes(mistake.sentence));
  assert.match(String(Buffer.from(text.split("\n")[mistake.line - 1] ?? "").subarray(mistake.column - 1)), /^colour/);
});

void test("an address restores the state, after clicks and after the written order", () => {
  const text = read("configs/sql/gap_deadlock.sql");
  for (const isWritten of [true, false]) {
    const setup: ScheduleSetup = { text, algorithms: [], options: [], index: 0 };
    const game = new Game(simulator, setup);
    for (const session of game.script?.written ?? []) {
      if (isWritten) game.follow(1);
      else game.run(session);
      const address = parseAddress(scheduleAddress(setup));
      assert.ok("setup" in address && address.setup);
      assert.deepEqual(new Game(simulator, address.setup).scene, game.scene);
    }
    assert.equal(game.state.deadlocks, 1);
  }
});

void test("a write keeps its value in the timeline after its rollback", () => {
  const game = gameOf(read("configs/lessons/03_dirty_read.sql"));
  game.follow(Infinity);
  const briefs = game.scene?.marks.map(({ brief }) => brief);
  assert.deepEqual(briefs, ["sets 99", "sees 99", "inserts", "commits", "rolls back"]);
});

void test("the precedence graph has the edges of `ccsim check`, and a cycle exactly if the judge finds one", async () => {
  const texts = Array.from({ length: 60 }, (_, seed) => {
    const pick = picker(seed);
    return Array.from({ length: 8 }, () => `${pick(["r", "w"])}${pick([1, 2, 3, 4])}(${pick(["x", "y", "z"])})`).join(
      " ",
    );
  });
  const checked = (await ccsim(["check", "-", "--json"], texts.join("\n\n"))).stdout.split("\n");
  for (const [index, text] of texts.entries()) {
    for (const algorithm of ["none", "2pl", "occ", "si", "mvto", "to-thomas", "postgres", "mysql"]) {
      const game = gameOf(text, algorithm);
      game.follow(Infinity);
      const { conflicts = [], serializable, marks } = game.scene ?? {};
      assert.equal(findCycle(conflicts).length > 0, serializable === false, `${algorithm}: ${text}`);
      assert.doesNotMatch(JSON.stringify(marks), /\b\d0\d\b/, "an invented value");
      if (algorithm !== "none") continue;
      const native = JSON.parse(checked[index] ?? "") as { conflicts: [number, number][] };
      const edges = conflicts.map(({ first, second }) =>
        [first, second].map((each) => game.script?.sessions[each]?.name).join(),
      );
      assert.deepEqual(new Set(edges), new Set(native.conflicts.map(([from, to]) => `T${from},T${to}`)), text);
    }
  }
});
