// picture_deadlock.ts - the wait-for graph. A wait has the waiter's colour, and passes a lock in its holder's colour.
import type { Child } from "../ui/dom";
import {
  along,
  arrow,
  between,
  box,
  colour,
  drawing,
  figure,
  glyph,
  INK,
  LETTER,
  line,
  node,
  onRing,
  text,
  type Point,
} from "./picture";
import { lastMark, nameOf, type Deadlock, type Scene, type Script } from "./scene";
import { victimOf } from "./scene_deadlock";

export function waitForGraph(script: Script, scene: Scene, deadlock: Deadlock): HTMLElement {
  const { waits } = deadlock;
  const victim = victimOf(scene, deadlock);
  const count = waits.length;
  const start = waits.findIndex(({ session }) => waits.every((other) => other.session >= session));
  const radius = count === 2 ? 142 : 70 + 32 * count;
  const points: Point[] = [];
  const spoken: string[] = [];
  const nodes: Child[] = [];
  const edges = waits.flatMap(({ session, on, isQueued }, i): Child[] => {
    const holder = waits[(i + 1) % count]?.session;
    const [a, b] = [onRing(i - start, count, radius), onRing(i + 1 - start, count, radius)];
    const lock = onRing(i + 0.5 - start, count, count === 2 ? 122 : radius);
    const via = between(between(a, b, 0.5), lock, 1.55);
    const isVictim = victim?.session === session;
    const stillWaits = !isVictim && lastMark(scene, session)?.kind === "waits";
    const owner = stillWaits || isVictim ? holder : session;
    const width = Math.min(count === 2 ? 210 : 140, 66 + 20 * LETTER * on.length);
    const other = nameOf(script, holder);
    const words = `${nameOf(script, session)} ${stillWaits ? `waits ${isQueued ? `behind ${other}` : `for ${other}’s lock`}` : isVictim ? "no longer waits" : "goes on"}`;
    spoken.push(words);
    points.push(a, [lock[0] + Math.sign(lock[0]) * (width / 2 - 44), lock[1] * (count === 2 ? 1.05 : 0.9)]);
    nodes.push(node(a, 46, nameOf(script, session), session, isVictim && victim.ends === "abort"));
    return [
      stillWaits
        ? arrow(along(a, via, 52), via, along(b, via, 52), colour(session), 4, "dashed")
        : line(`M${(isVictim ? b : a).join()}L${lock.join()}`, colour(owner), 4),
      box(lock, width, colour(owner), isQueued && stillWaits),
      glyph("lock", [lock[0] - width / 2 + 22, lock[1]], colour(owner)),
      text([lock[0] + 14, lock[1]], on, 20, INK, "mono", width - 44),
      count === 2 && text([0, lock[1] * 1.34], words, 17, colour(session), "", 380),
    ];
  });
  const shapes = [...edges, ...nodes, !victim && text([0, 0], "deadlock", 25, INK, "bold")];
  return figure("deadlock", "Wait-for graph", drawing(spoken.join(", "), points, 54, shapes));
}
