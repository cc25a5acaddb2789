// The page's searches against `ccsim explore`, and its tiles against the counts of the search.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { playedSetup, type Playable, searchSetup } from "../orders/orders_setup";
import { faultsOf, groupsOf, headline, tally, total } from "../orders/orders_words";
import type { NamedText } from "../runtime/embedded";
import { Instance } from "../runtime/instance";
import { type Cures, type Kind, type Orders, type Refusal, type Search, type Tile, WALKS } from "../runtime/orders";
import { Game } from "../schedule/game";
import { parseAddress, scheduleAddress, setupOf } from "../ui/address";
import { ccsim, embedded, module, simulator } from "./module";
import { HEADER, randomSchedule } from "./random_schedule";

const instance = new Instance(module);
const examples = embedded("SQL") as NamedText[];
const TABLE = "CREATE TABLE t (id int PRIMARY KEY, v int);\nINSERT INTO t VALUES (1, 1), (2, 1);\n";

function levelsOf(text: string, algorithm: string, options = "", walks = WALKS) {
  return (instance.call("orders", text, algorithm, options, walks) as Orders).levels.map((level) => {
    assert.ok(!("error" in level), `${JSON.stringify(level)}\n${text}`);
    return level;
  });
}

async function explored(text: string, ...flags: string[]): Promise<object> {
  const { status, stdout, stderr } = await ccsim(["explore", "-", "--json", "-j1", ...flags], text);
  assert.equal(status, 0, stderr);
  return without(JSON.parse(stdout) as object, "file");
}

function without(object: object, ...keys: string[]): object {
  return Object.fromEntries(Object.entries(object).filter(([key]) => !keys.includes(key)));
}

/** The search counts paths for each finding, and the map lists them, so each checks the other. */
function assertAddsUp(level: Search & { tiles: Tile[] }, context: string): void {
  const { tiles, findings, orders } = level;
  assert.equal(total(tiles), orders, context);
  assert.equal(total(groupsOf(tiles)), orders, context);
  for (const kind of new Set([...findings.map(({ kind }) => kind), ...tiles.flatMap(({ kinds }) => kinds)])) {
    const counts = findings.filter((finding) => finding.kind === kind).map(({ orders }) => orders);
    const drawn = total(tiles.filter(({ kinds }) => kinds.includes(kind)));
    // An order can have several findings of one kind, such as two errors.
    assert.ok(Math.max(0, ...counts) <= drawn && drawn <= counts.reduce((a, b) => a + b, 0), `${kind}: ${context}`);
  }
  if (level.all_orders && orders <= 100) assert.equal(tiles.length, orders, context);
  const different = new Set(tiles.map(({ turns, example }) => JSON.stringify([turns, example])));
  assert.equal(different.size, tiles.length, context);
}

/** The scheduler's state after it has opened the order's address. */
function opened(text: string, { algorithm, level }: Search, order: Playable) {
  const address = parseAddress(
    scheduleAddress(playedSetup(simulator, { ...setupOf(text), algorithms: [algorithm] }, { level }, order)),
  );
  assert.ok(address.view === "schedule" && address.setup);
  return new Game(simulator, address.setup).state;
}

function assertEndsAsDrawn(text: string, level: Search, tile: Tile): void {
  const { ended, broken, deadlocks, aborts, serializable } = opened(text, level, tile);
  const has = (kind: Kind) => tile.kinds.includes(kind);
  const context = `${level.algorithm} ${level.level ?? ""} ${JSON.stringify(tile)}\n${text}`;
  assert.deepEqual([ended, broken.length > 0, deadlocks > 0], [true, has("broken"), has("deadlock")], context);
  if (!has("error") && !has("hang")) assert.equal(aborts > 0, has("retry") || has("deadlock"), context);
  if (has("unserializable")) assert.equal(serializable, false, context);
}

function randomSql(seed: number): string {
  const bytes = createHash("shake256", { outputLength: 64 }).update(String(seed)).digest();
  let used = 0;
  const pick = <T>(items: readonly T[]) => items[bytes.readUInt8(used++) % items.length] as T;
  const statements = [
    "SELECT sum(v) FROM t",
    "SELECT v FROM t WHERE id = # FOR UPDATE",
    "UPDATE t SET v = v - 1 WHERE id = #",
    "UPDATE t SET v = v - 1 WHERE id = #",
    "DELETE FROM t WHERE id = #",
    "INSERT INTO t VALUES (3, #)",
  ];
  const sessions = ["a", "b"].flatMap((name) => {
    const body = Array.from({ length: pick([1, 2, 2]) }, () => pick(statements).replace("#", pick(["1", "2"])));
    return ["BEGIN", ...body, ...pick([["COMMIT"], ["COMMIT"], ["COMMIT"], []])].map((sql) => `${name}: ${sql};\n`);
  });
  return `${TABLE}${sessions.join("")}-- invariant some is left: SELECT sum(v) > 0 FROM t\n`;
}

test("each SQL example has the program's findings and cures, and the scheduler ends each tile as drawn", async () => {
  for (const { name, text } of examples) {
    const algorithm = simulator.sqlAlgorithm(text) ?? "";
    const expected = explored(text, "--fix");
    assert.deepEqual(instance.call("cures", text, algorithm, "", WALKS), await expected, name);
    const levels = levelsOf(text, algorithm);
    for (const level of levels) {
      assert.deepEqual(
        without(level, "title", "tiles", "main", "sets_level", "why", "stopped"),
        await explored(text, "--level", level.level ?? ""),
      );
      assertAddsUp(level, name);
      for (const tile of level.tiles) assertEndsAsDrawn(text, level, tile);
    }
    const { stdout } = await ccsim(["explore", "-", "-q", "-j1"], text);
    assert.deepEqual(
      levels.map(({ level }) => level),
      stdout.match(/^[A-Z]+( [A-Z]+)?/gm),
      name,
    );
  }
});

test("the tiles of random SQL and random schedules add up, and the answers are the program's", async () => {
  const kinds = new Set<string>();
  let groups = 0;
  for (let seed = 0; seed < 240; seed++) {
    const isSql = seed % 2 === 0;
    const text = isSql ? randomSql(seed) : HEADER + randomSchedule(seed);
    const algorithms = isSql ? ["postgres", "mysql"] : ["2pl", "occ", "none", "postgres-rc"];
    const algorithm = algorithms[(seed >> 1) % algorithms.length] ?? "";
    // The budget ends the search of a long schedule early.
    for (const level of levelsOf(text, algorithm, "", isSql ? WALKS : 300)) {
      assertAddsUp(level, text);
      for (const kind of level.tiles.flatMap(({ kinds }) => kinds)) kinds.add(kind);
      if (level.tiles.length < level.orders) groups++;
      if (level.main) for (const tile of groupsOf(level.tiles)) assertEndsAsDrawn(text, level, tile);
      if (level.main && level.complete) {
        assert.deepEqual(
          without(level, "title", "tiles", "main", "sets_level", "why", "stopped"),
          await explored(text, "-a", algorithm),
          text,
        );
      }
    }
  }
  assert.deepEqual([...kinds].sort(), ["broken", "deadlock", "error", "hang", "retry", "unserializable"]);
  assert.ok(groups > 20);
});

test("a tile whose victim would go on without its transaction plays its own file, and any other the student's", () => {
  const transfer = (name: string, from: number, to: number) =>
    [
      "BEGIN",
      `UPDATE t SET v = v - 1 WHERE id = ${from}`,
      `UPDATE t SET v = v + 1 WHERE id = ${to}`,
      `UPDATE t SET v = v + 1 WHERE id = ${from}`,
      "COMMIT",
    ].map((sql) => `${name}: ${sql};\n`);
  const text = TABLE + [...transfer("a", 1, 2), ...transfer("b", 2, 1)].join("");
  for (const algorithm of ["postgres", "mysql", "oracle"]) {
    const level = levelsOf(text, algorithm).find(({ main }) => main);
    assert.ok(level?.tiles.some(({ kinds }) => kinds.includes("deadlock")));
    for (const tile of level?.tiles ?? []) {
      const played = playedSetup(simulator, { ...setupOf(text), algorithms: [algorithm] }, {}, tile);
      const goesOn = algorithm !== "postgres" && tile.kinds.includes("deadlock");
      assert.equal(played.text, goesOn ? tile.example : text, algorithm);
      const { commits } = new Game(simulator, played).state;
      assert.equal(commits, tile.kinds.includes("deadlock") ? 1 : 2, algorithm);
    }
  }
});

test("a tile of a schedule ends in the scheduler as drawn", () => {
  const text = "r1(x) w1(x) c1 b2 r2(x) w2(x) c2";
  const [level] = levelsOf(text, "2pl");
  assert.equal(level?.tiles.length, 20);
  for (const tile of level.tiles) assertEndsAsDrawn(text, level, tile);
});

test("the search takes the chosen schedule of a text, with the header lines above it", () => {
  const text = "init x=1\nr1(x)\n# on\n  c1\ninit y=2\nw1(y)\n  w2(y)\ninit z=3\nr3(z)\n";
  const chosen = (index: number) => searchSetup(simulator, { ...setupOf(text), index }).text;
  assert.equal(chosen(0), "init x=1\nr1(x)\n# on\n  c1\n");
  assert.equal(chosen(1), "init x=1\n\n\n\ninit y=2\nw1(y)\n  w2(y)\n");
});

test("a search that uses up its budget says so, and is not safe", () => {
  const text = examples.find(({ name }) => name === "doctors.sql")?.text ?? "";
  const strongest = levelsOf(text, "postgres", "level=serializable", 3).find(({ main }) => main);
  assert.equal(strongest?.level, "SERIALIZABLE");
  assertAddsUp(strongest, text);
  assert.match(headline(strongest).join(""), /^Nothing found in \d+ orders?; not complete\.$/);
  assert.match(tally(strongest, strongest.tiles).join(""), /not complete$/);
  const { cures } = instance.call("cures", text, "postgres", "", 4) as Cures;
  assert.ok(cures.length > 0 && cures.every(({ safe }) => !safe));
});

test("a finding that needs a switch inside a statement makes a level of safe tiles unsafe", () => {
  const text = `${TABLE}a: UPDATE t SET v = 2 ORDER BY id;\nb: UPDATE t SET v = 3 ORDER BY id DESC;\n`;
  const level = levelsOf(text, "mysql").find(({ main }) => main);
  assert.deepEqual(
    level?.tiles.map(({ kinds }) => kinds),
    [[], []],
  );
  assert.deepEqual(
    faultsOf(level).map(({ kind, orders }) => [kind, orders]),
    [["deadlock", 0]],
  );
  assert.equal(headline(level).join(""), "Some orders deadlock, but only with a switch inside a statement.");
  assert.equal(tally(level, level.tiles)[0], "not safe");
  assert.deepEqual(
    faultsOf(level).map(({ example }) => opened(text, level, { example }).deadlocks),
    [1],
  );
});

test("an order of transaction types has its own file, with the drawn values", () => {
  const text = `${TABLE}-- transaction pay\n\\set id random(1, 2)\nUPDATE t SET v = v - 1 WHERE id = :id;\n`;
  const [level] = levelsOf(text, "postgres");
  assert.equal(level?.orders, 8);
  assertAddsUp(level, text);
  for (const tile of level.tiles) {
    assert.match(tile.example, /\\set id [12] -- .*pay_2/);
    assertEndsAsDrawn(text, level, tile);
  }
});

test("a mistake has its line, and a wrong option its cause", () => {
  const { levels } = instance.call("orders", `${TABLE}a: SELECT w FROM t;`, "postgres", "", WALKS) as Orders;
  assert.deepEqual(
    levels.map((level) => "error" in level && level.line),
    [3],
  );
  assert.match((instance.call("cures", "r1(x)", "2pl", "victim=me", WALKS) as Refusal).error, /option victim/);
});
