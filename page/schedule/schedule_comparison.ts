// schedule_comparison.ts - the same order under several algorithms, with a column for each.
import { button, el, type Child } from "../ui/dom";
import { sentTurns, type Scene, type Script } from "./scene";

const TURNS_COMPARED = 200;

function resultOf({ marks }: Scene, session: number, turn: number): HTMLElement {
  const own = marks.filter((mark) => mark.session === session && mark.turn === turn);
  const briefs = [...new Set(own.map(({ brief }) => brief))];
  return el(own.at(-1)?.kind === "failed" ? "b" : "span", {}, briefs.join(", then ") || "put off");
}

function answer(isGood: boolean | null, words: string): Child {
  return isGood === null ? "not judged" : el("b", { class: !isGood && "problem" }, words);
}

export function comparisonTable(
  { sessions }: Script,
  order: number[],
  scenes: Map<string, Scene>,
  onChoose: (algorithm: string) => void,
): HTMLElement {
  const row = (head: string, cell: (scene: Scene) => Child) =>
    el(
      "tr",
      {},
      el("th", { scope: "row" }, head),
      ...Array.from(scenes.values(), (scene) => el("td", {}, cell(scene))),
    );
  const heads = Array.from(scenes.keys(), (algorithm) =>
    el(
      "th",
      { scope: "col" },
      button(algorithm, () => {
        onChoose(algorithm);
      }),
    ),
  );

  const turns = order.slice(0, TURNS_COMPARED).map((session, index) => {
    const turn = sentTurns(order.slice(0, index), session);
    const text = sessions[session]?.turns[turn]?.find(({ isMinor }) => !isMinor)?.text ?? "";
    return row(`${sessions[session]?.name ?? ""}: ${text}`, (scene) => resultOf(scene, session, turn));
  });

  const aborted = ({ marks }: Scene) =>
    marks.flatMap(({ session, ends }) => (ends === "abort" ? (sessions[session]?.name ?? []) : [])).join(", ");

  return el(
    "table",
    { id: "comparison" },
    el(
      "caption",
      {},
      "Choose an algorithm to play it.",
      turns.length < order.length && ` The first ${turns.length} steps are shown.`,
    ),
    el("thead", {}, el("tr", {}, el("th", { scope: "col" }, "Step"), ...heads)),
    el("tbody", {}, ...turns),
    el(
      "tfoot",
      {},
      row("Aborted", (scene) => aborted(scene) || "none"),
      row("Rows at the end", ({ final }) => final || "no rows"),
      [...scenes.values()].some(({ invariants }) => invariants.length > 0) &&
        row("Invariants", ({ broken }) => answer(broken.length === 0, broken.length > 0 ? "broken" : "hold")),
      row("Serializable", ({ serializable }) => answer(serializable, serializable ? "yes" : "no")),
    ),
  );
}
