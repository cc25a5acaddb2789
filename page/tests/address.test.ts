import assert from "node:assert/strict";
import { test } from "node:test";
import { experimentAddress, lessonAddress, parseAddress, scheduleAddress } from "../ui/address";

void test("a schedule survives its trip through an address", () => {
  const setup = {
    text: "# 座席 & مقعد 100% 🚆\nw1(x,+=1) c1",
    algorithms: ["2pl", "si"],
    options: ["victim=oldest"],
    index: 2,
    order: ["alice", "bob"],
  };
  assert.deepEqual(parseAddress(new URL(scheduleAddress(setup), "file:///page").hash), { view: "schedule", setup });
  assert.deepEqual(parseAddress(scheduleAddress(setup, "orders")), { view: "orders", setup });
  assert.deepEqual(parseAddress(lessonAddress("a&b +.txt")), { view: "lesson", name: "a&b +.txt" });
});

void test("a typed address keeps its plus and percent signs", () => {
  const text = "pred P: v%3=0; w1(x,+=1)";
  assert.deepEqual(parseAddress(`#schedule=${text}&number=-4`), {
    view: "schedule",
    setup: { text, algorithms: [], options: [], index: 0 },
  });
});

void test("a config survives its trip through an address, and a released link stays valid", () => {
  const config = "; 座席 & 100% 🚆 #1+1\n[system]\ncpus = 16\n";
  const { hash } = new URL(experimentAddress(config) ?? "", "file:///page");
  assert.deepEqual(parseAddress(hash), { view: "experiment", config });
  assert.deepEqual(parseAddress("#experiment=foobar&check=bf9cf968"), { view: "experiment", config: "foobar" });
  assert.deepEqual(parseAddress("#experiment"), { view: "experiment" });

  const figure = "Response time & more";
  assert.deepEqual(parseAddress(experimentAddress(config, figure) ?? ""), { view: "experiment", config, figure });
  assert.deepEqual(parseAddress(experimentAddress(undefined, figure) ?? ""), { view: "experiment", figure });
});

void test("a link to a config is refused if it is cut anywhere, changed or too long", () => {
  const problemOf = (hash: string): string => {
    const address = parseAddress(hash);
    assert.ok(address.view === "experiment" && address.config === undefined, hash);
    return address.problem ?? "";
  };
  const whole = experimentAddress("[system]\ncpus = 16") ?? "";
  for (let end = "#experiment=".length + 1; end < whole.length; end++) {
    assert.match(problemOf(whole.slice(0, end)), /cut off or changed/);
  }
  assert.match(problemOf(whole.replace("16", "32")), /cut off or changed/);
  assert.match(problemOf(`#experiment=${"x".repeat(60_000)}`), /more than 60,000 characters/);
  assert.equal(experimentAddress("x".repeat(60_000)), undefined);
});

void test("an unknown address leads to the start", () => {
  for (const hash of ["", "#", "#%E0%A4", "#lesson="]) assert.deepEqual(parseAddress(hash), { view: "start" });
  assert.deepEqual(parseAddress("#schedule"), { view: "schedule" });
});
