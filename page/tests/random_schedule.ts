// random_schedule.ts - makes valid schedules with many conflicts. The same seed gives the same schedule.
import { createHash } from "node:crypto";

export const HEADER = "init x=10 y=20 z=5\npred P: v>=10\n";

// # stands for the transaction, R for a row that may be absent, and V for a value.
const STEPS = `r#(R) r#(R) r#(R) r#(x,y) w#(R) w#(R,V) w#(R,V) w#(R,+=V) w#(R,@y+1) w#(R,V,if=10) u#(R) s#(R)
  u#(R):nowait u#(P):skip:1 q#(P) w#(P,V) d#(P) i#(R,V) d#(R)`.split(/\s+/);
const PHRASES = [...STEPS, "r#(x) w#(R,$x+1)", "p#(s) w#(R,V) f#(s)"];

export function randomSchedule(seed: number): string {
  const bytes = createHash("shake256", { outputLength: 256 }).update(String(seed)).digest();
  let used = 0;
  const pick = <T>(items: readonly T[]) => items[bytes.readUInt8(used++) % items.length] as T;
  let programs = Array.from({ length: pick([2, 2, 3, 4]) }, (_, index) =>
    [...Array.from({ length: pick([1, 2, 3]) }, () => pick(PHRASES)), ...pick([["c#"], ["c#"], ["c#"], ["a#"], []])]
      .join(" ")
      .replaceAll("#", String(index + 1))
      .replaceAll("R", () => pick(["x", "x", "y", "y", "z", "n"]))
      .replaceAll("V", () => pick(["1", "10", "30", "5000000000"]))
      .split(" "),
  );
  const steps = [];
  while (programs.length > 0) {
    steps.push(pick(programs).shift());
    programs = programs.filter((program) => program.length > 0);
  }
  return steps.join(" ");
}
