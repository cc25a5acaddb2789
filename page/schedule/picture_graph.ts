// picture_graph.ts - the precedence graph. Its nodes never move. A new edge is black, and a cycle is red.
// The edges of a transaction that has just been rolled back are faint.
import { el, svg } from "../ui/dom";
import { along, arrow, between, drawing, figure, INK, node, onRing, RED, SOFT, text } from "./picture";
import { findCycle, isUndone, nameOf, type Arrow, type Scene, type Script } from "./scene";

export const freshConflicts = ({ conflicts, fresh }: Scene) => conflicts.filter(({ since = -1 }) => since >= fresh);

export function precedenceGraph(script: Script, scene: Scene): HTMLElement {
  const { conflicts, abortedReads, marks, bookkeeping } = scene;
  const undone = [...scene.undoneConflicts, ...abortedReads];
  const count = script.sessions.length;
  const at = (session: number) => onRing(session, count, Math.max(140, 40 * count));
  const cycle = findCycle(conflicts);
  const fresh = freshConflicts(scene);

  const byPair = new Map([...conflicts, ...undone].map((each) => [`${each.first} ${each.second}`, each]));
  const edges = Array.from(byPair.values(), ({ first, second }) => {
    const isOwn = (other: Arrow) => other.first === first && other.second === second;
    const isFaint = !conflicts.some(isOwn);
    const isInCycle = cycle.some(isOwn);
    const isDirtyRead = scene.serializable === false && abortedReads.some(isOwn);
    let tone: string | undefined;
    if (isInCycle || isDirtyRead) tone = RED;
    else if (fresh.some(isOwn)) tone = INK;

    const [a, b] = [at(first), at(second)];
    const hasOpposite = byPair.has(`${second} ${first}`);
    const bend = hasOpposite ? 44 : 0;
    const via = between(a, b, 0.5, bend);
    const width = tone ? 5 : 3;
    const kind = isInCycle ? "cycle" : "";
    const line = arrow(along(a, via, 52), via, along(b, via, 52), tone ?? "var(--waste)", width, kind);

    const own = (isFaint ? undone : conflicts).filter(isOwn);
    const rows = [...new Set(own.map(({ row }) => row))].join(", ");
    // Diagonals cross in their middles, so their labels stand earlier. Among many edges, a label lies on its edge.
    const isDiagonal = count > 2 && Math.abs(first - second) === count / 2;
    const share = isDiagonal ? 0.34 : 0.48;
    const aside = count > 4 ? bend / 2 : 22 + 0.7 * bend;
    const label = text(between(a, b, share, aside), rows, 28, tone ?? SOFT, "bold halo", 110);

    let spoken = `${nameOf(script, first)} before ${nameOf(script, second)}`;
    if (isFaint) spoken += " (rolled back)";
    return { spoken, shape: svg("g", { class: isFaint && "faint" }, line), label };
  });

  const nodes = script.sessions.map(({ name }, session) => {
    const last = marks.findLastIndex((mark) => mark.session === session && mark.kind !== "skipped");
    return node(at(session), 45, name, session, last >= 0 && isUndone(scene, last));
  });

  const spoken = edges.map((edge) => edge.spoken);
  const shapes = [...edges.map(({ shape }) => shape), ...edges.map(({ label }) => label), ...nodes];
  return figure(
    "graph",
    undone.length > 0 ? "Precedence graph. Faint edges are rolled back." : "Precedence graph",
    drawing(
      spoken.join(", ") || "No edges",
      nodes.map((_, session) => at(session)),
      74,
      shapes,
    ),
    bookkeeping.length > 0 && el("pre", {}, bookkeeping.join("\n")),
  );
}
