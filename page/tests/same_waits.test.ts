// The wait-for graph has the waits of `ccsim play`, at each deadlock and after each step.
import assert from "node:assert/strict";
import { test } from "node:test";
import { after, type Play } from "../runtime/play";
import type { SqlEvent } from "../runtime/sql";
import type { Game } from "../schedule/game";
import { lastMark, type Scene, type Wait } from "../schedule/scene";
import { isSameEdge } from "../schedule/scene_deadlock";
import { gameOf, nativePlays } from "./games";
import { ccsim } from "./module";
import { picker } from "./random_sql";

/** Four transactions on three rows deadlock often, and have waiters outside the cycle. */
function crowdedSchedule(seed: number): string {
  const pick = picker(seed);
  const steps = Array.from({ length: 12 }, () => `${pick(["s", "w"])}${pick([1, 2, 3, 4])}(${pick(["x", "y", "z"])})`);
  return steps.join(" ");
}

function inSql(schedule: string): string {
  const lines = Array.from(schedule.matchAll(/(\w)(\d)\((\w)\)/g), ([, kind, number = "", row = ""]) => {
    if (kind === "w") return `T${number}: UPDATE t SET v = v + 1 WHERE id = '${row}';`;
    return `T${number}: SELECT v FROM t WHERE id = '${row}' FOR SHARE;`;
  });
  const all = (statement: string) => [1, 2, 3, 4].map((number) => `T${number}: ${statement};`);
  const setup = "CREATE TABLE t (id varchar(1) PRIMARY KEY, v int); INSERT INTO t VALUES ('x', 0), ('y', 0), ('z', 0);";
  return [setup, ...all("BEGIN"), ...lines, ...all("COMMIT")].join("\n");
}

function edgesOf({ script }: Game, waits: Wait[] = []): string[] {
  return waits
    .map(({ session, blocker }) => [session, blocker].map((each) => script?.sessions[each]?.name).join(">"))
    .sort();
}

/** Follows the text. In each scene, exactly the waiting sessions have edges, and no edge leads to an ended transaction. */
function* scenesOf(game: Game, context: string): Generator<Scene> {
  while (!game.state.ended) {
    game.follow(1);
    const { scene, script } = game;
    assert.ok(scene && script, context);
    const waiters = [...script.sessions.keys()].filter((session) => lastMark(scene, session)?.kind === "waits");
    assert.deepEqual(new Set(scene.waits.map(({ session }) => session)), new Set(waiters), context);
    for (const { blocker } of scene.waits) assert.equal(lastMark(scene, blocker)?.ends, undefined, context);
    yield scene;
  }
}

void test("random schedules", async () => {
  const texts = Array.from({ length: 40 }, (_, seed) => crowdedSchedule(seed));
  let outsideCycles = 0;
  for (const algorithm of ["2pl", "postgres", "mysql", "sqlserver"]) {
    const lines = (await ccsim(["play", "-", "--json", "-a", algorithm], texts.join("\n\n"))).stdout.split("\n");
    for (const [index, text] of texts.entries()) {
      const context = `${algorithm}: ${text}`;
      const { events, states } = JSON.parse(lines[index] ?? "") as Play;
      const graphs = events.map((_, now) =>
        after(states.waits, now)
          .map((wait) => `T${wait.transaction}>T${wait.for}`)
          .sort(),
      );
      const game = gameOf(text, algorithm);
      for (const scene of scenesOf(game, context)) {
        const ofClick = graphs.filter((_, now) => events[now]?.during === game.order.length - 1);
        assert.ok(ofClick.map(String).includes(String(edgesOf(game, scene.waits))), context);
      }

      const deadlocks = game.scene?.deadlocks ?? [];
      assert.deepEqual(
        deadlocks.map(({ waits }) => edgesOf(game, waits)),
        graphs.filter((_, now) => events[now]?.cycle),
        context,
      );
      outsideCycles += deadlocks.filter(({ cycle, waits }) => waits.length > cycle.length).length;
    }
  }
  assert.ok(outsideCycles > 20);
});

void test("random SQL", async () => {
  const texts = Array.from({ length: 40 }, (_, seed) => inSql(crowdedSchedule(seed)));
  let outsideCycles = 0;
  for (const algorithm of ["2pl", "postgres", "mysql"]) {
    const plays = await nativePlays(texts, algorithm, []);
    for (const [index, text] of texts.entries()) {
      const context = `${algorithm}: ${text}`;
      const events = plays[index]?.events as (SqlEvent & { session: string; waits_for?: string[] })[];
      const native = events.filter(({ kind }) => kind === "waits");
      const game = gameOf(text, algorithm);
      for (const { marks, fresh, waits } of scenesOf(game, context)) {
        // The program names the blockers when a wait begins.
        const newest = marks.slice(fresh).at(-1);
        if (newest?.kind !== "waits") continue;
        const event = native[marks.filter(({ kind }) => kind === "waits").length - 1];
        const own = waits.filter(({ session }) => session === newest.session);
        assert.deepEqual(
          edgesOf(game, own),
          event?.waits_for?.map((name) => `${event.session}>${name}`),
          context,
        );
      }

      for (const { cycle, waits } of game.scene?.deadlocks ?? []) {
        assert.ok(
          cycle.every((edge) => waits.some((wait) => isSameEdge(edge, wait))),
          context,
        );
        if (waits.length > cycle.length) outsideCycles++;
      }
    }
  }
  assert.ok(outsideCycles > 20);
});

void test("the survivor of a deadlock waits for the third holder", () => {
  const schedule = "s1(x) s2(x) s3(x) w1(x) w2(x)";
  const cases = [
    [schedule, "T1>T2,T1>T3,T2>T1,T2>T3"],
    // An UPDATE first asks for an update lock, which T3's shared lock does not block.
    [inSql(schedule), "T1>T2,T1>T3,T2>T1"],
  ] as const;
  for (const [text, atDeadlock] of cases) {
    const game = gameOf(text, "2pl");
    game.follow(5);
    assert.equal(edgesOf(game, game.scene?.deadlocks[0]?.waits).join(), atDeadlock);
    assert.deepEqual(edgesOf(game, game.scene?.waits), ["T1>T3"]);
  }
});
