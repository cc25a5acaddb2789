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
  const [cycle, fresh] = [findCycle(conflicts), freshConflicts(scene)];
  const joins =
    (a: number, b: number) =>
    ({ first, second }: Arrow) =>
      first === a && second === b;
  const pairs = [...new Map([...conflicts, ...undone].map((each) => [`${each.first} ${each.second}`, each])).values()];
  const edges = pairs.map(({ first, second }) => {
    const [a, b, isOwn] = [at(first), at(second), joins(first, second)];
    const isFaint = !conflicts.some(isOwn);
    const breaksRule = cycle.some(isOwn) || (scene.serializable === false && abortedReads.some(isOwn));
    let tone: string | undefined;
    if (breaksRule) tone = RED;
    else if (fresh.some(isOwn)) tone = INK;

    const bend = pairs.some(joins(second, first)) ? 44 : 0;
    const via = between(a, b, 0.5, bend);
    const own = (isFaint ? undone : conflicts).filter(isOwn);
    const rows = [...new Set(own.map(({ row }) => row))].join(", ");
    // Diagonals cross in their middles. Among many edges, a label stands on its own.
    const share = count % 2 === 0 && count > 2 && Math.abs(first - second) === count / 2 ? 0.34 : 0.48;
    return {
      spoken: `${nameOf(script, first)} before ${nameOf(script, second)}${isFaint ? " (rolled back)" : ""}`,
      shape: svg(
        "g",
        { class: isFaint && "faint" },
        arrow(
          along(a, via, 52),
          via,
          along(b, via, 52),
          tone ?? "var(--waste)",
          tone ? 5 : 3,
          cycle.some(isOwn) ? "cycle" : "",
        ),
      ),
      label: text(
        between(a, b, share, count > 4 ? bend / 2 : 22 + 0.7 * bend),
        rows,
        28,
        tone ?? SOFT,
        "bold halo",
        110,
      ),
    };
  });
  const nodes = script.sessions.map(({ name }, session) => {
    const last = marks.map((mark) => mark.kind !== "skipped" && mark.session).lastIndexOf(session);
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
