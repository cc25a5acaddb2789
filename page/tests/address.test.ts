import assert from "node:assert/strict";
import { test } from "node:test";
import { lessonAddress, parseAddress, scheduleAddress } from "../ui/address";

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

void test("an unknown address leads to the start", () => {
  for (const hash of ["", "#", "#%E0%A4", "#lesson="]) assert.deepEqual(parseAddress(hash), { view: "start" });
  assert.deepEqual(parseAddress("#schedule"), { view: "schedule" });
});
