// picture_deadlock.ts - the wait-for graph. A wait has the waiter's colour, and passes a lock in its holder's colour.
// The waits of the cycle are thick. They stay faintly after they have ended.
import { svg } from "../ui/dom";
import { arrow, box, colour, drawing, figure, glyph, INK, LETTER, node, onRing, text, type Point } from "./picture";
import { NODE_RADIUS, Router } from "./picture_routes";
import { lastMark, nameOf, type Deadlock, type Scene, type Script, type Wait } from "./scene";
import { isSameEdge, victimOf } from "./scene_deadlock";

const MARGIN = 54;

/** The cycle comes first, from its lowest session on. */
function sessionsOf({ cycle, waits }: Deadlock, scene: Scene): number[] {
  const members = cycle.map(({ session }) => session);
  const start = members.indexOf(Math.min(...members));
  const others = [...waits, ...scene.waits].flatMap(({ session, blocker }) => [session, blocker]);
  return [...new Set([...members.slice(start), ...members, ...others])];
}

function waitWords(script: Script, { session, blocker, isQueued }: Wait): string {
  if (isQueued) return `${nameOf(script, session)} waits behind ${nameOf(script, blocker)}`;
  return `${nameOf(script, session)} waits for ${nameOf(script, blocker)}’s lock`;
}

/** What has become of a session whose wait in the cycle has ended. */
function endWords(script: Script, scene: Scene, { session, blocker }: Wait): string {
  const name = nameOf(script, session);
  if (lastMark(scene, session)?.kind === "waits") return `${name} is no longer blocked by ${nameOf(script, blocker)}`;

  const hasFailed = scene.marks.slice(scene.fresh).some((mark) => mark.session === session && mark.kind === "failed");
  return hasFailed ? `${name} no longer waits` : `${name} goes on`;
}

function drawLock({ blocker, on, isQueued }: Wait, [x, y]: Point, width: number): SVGElement {
  return svg(
    "g",
    {},
    box([x, y], width, colour(blocker), isQueued),
    glyph("lock", [x - width / 2 + 22, y], colour(blocker)),
    text([x + 14, y], on, 20, INK, "mono", width - 44),
  );
}

function captionOf(hasEnded: boolean, isOnlyCycle: boolean): string {
  if (hasEnded) return "Wait-for graph. Faint waits have ended.";
  return isOnlyCycle ? "Wait-for graph" : "Wait-for graph. The cycle is bold.";
}

export function waitForGraph(script: Script, scene: Scene, deadlock: Deadlock): HTMLElement {
  const { cycle } = deadlock;
  const sessions = sessionsOf(deadlock, scene);
  const isPair = sessions.length === 2;
  const radius = isPair ? 142 : 70 + 32 * sessions.length;
  const at = (session: number) => onRing(sessions.indexOf(session), sessions.length, radius);

  // The cycle is routed first, so its arrows keep their places after the abort.
  const inCycle = cycle.map((edge) => scene.waits.find((wait) => isSameEdge(wait, edge)) ?? edge);
  const waits = [...new Set([...inCycle, ...scene.waits])];
  const ended = waits.filter((wait) => !scene.waits.includes(wait));
  const isOpen = ended.length === 0 && !victimOf(scene, deadlock);
  const router = new Router(sessions.map(at));

  const extent = sessions.map(at);
  const arrows: SVGElement[] = [];
  const labels: SVGElement[] = [];
  const spoken: string[] = [];
  for (const wait of waits) {
    const width = Math.min(isPair ? 210 : 140, 66 + 20 * LETTER * wait.on.length);
    const { from, via, to, label, hasRoom } = router.add(at(wait.session), at(wait.blocker), width);
    const [x, y] = label;
    extent.push([x + Math.sign(x) * (width / 2 - 44), y * (isPair ? 1.05 : 0.9)]);

    let words = waitWords(script, wait);
    if (ended.includes(wait)) {
      words = endWords(script, scene, wait);
      arrows.push(arrow(from, via, to, "var(--waste)", 2.5, "dashed faint"));
    } else {
      const isBold = isOpen && inCycle.includes(wait);
      arrows.push(arrow(from, via, to, colour(wait.session), isBold ? 5 : 2.5, "dashed"));
      if (hasRoom) labels.push(drawLock(wait, label, width));
    }
    spoken.push(words);
    if (isPair) labels.push(text([0, y * 1.36], words, 17, colour(wait.session), "", 380));
  }

  const isOnlyCycle = waits.length === cycle.length;
  if (isOpen && isOnlyCycle) labels.push(text([0, 0], "deadlock", 25, INK, "bold"));

  const aborted = scene.marks
    .slice(deadlock.at)
    .filter(({ ends }) => ends === "abort")
    .map(({ session }) => session);
  const nodes = sessions.map((session) =>
    node(at(session), NODE_RADIUS, nameOf(script, session), session, aborted.includes(session)),
  );
  return figure(
    "deadlock",
    captionOf(!isOpen, isOnlyCycle),
    drawing(spoken.join(", "), extent, MARGIN, [...arrows, ...labels, ...nodes]),
  );
}
