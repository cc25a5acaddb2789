import assert from "node:assert/strict";
import { test } from "node:test";
import { linesOf } from "../schedule/schedule_sessions";

/** Stands in for an element of the browser. Its text shows each box in brackets. */
function createElement(tag: string) {
  let content = "";
  return {
    setAttribute: () => undefined,
    replaceChildren: (...children: string[]) => (content = children.join("")),
    toString: () => (tag === "span" ? `[${content}]` : content),
  };
}

void test("no box of a statement spans two lines", () => {
  Object.assign(globalThis, { document: { createElement } });
  const lines: unknown = linesOf([{ text: "UPDATE t SET n = 1\n  WHERE id = 2 AND n = 0", isMinor: false }], false);
  assert.equal(String(lines), "UPDATE t [SET n = 1]\nWHERE id = 2 [AND n = 0]");
});
