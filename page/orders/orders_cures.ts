// orders_cures.ts - the cards of the cures with their throughput, and the lines that a cure changes.
import { button, el, fill } from "../ui/dom";
import { icon } from "../ui/icon";
import type { Cure, Cures, Search, Speed, Tile } from "../runtime/orders";
import { capital, effectOf, faultsOf, tally } from "./orders_words";

const rateOf = (speed?: Speed) => (speed && "throughput" in speed ? speed.throughput : 0);

/** A search that is not complete can be neither safe nor unsafe. */
export function verdictIcon({ safe, unsafe }: Pick<Cure, "safe" | "unsafe">): SVGElement {
  if (unsafe) return icon("no");
  return icon(safe ? "yes" : "wait");
}

/** The unchanged text is judged as a cure is, so a warning counts against it. */
function verdictOf(search: Search & { tiles: Tile[] }) {
  const isFaulty = faultsOf(search).length > 0;
  if (!isFaulty && search.warnings.length > 0) {
    return { safe: false, unsafe: true, effect: "not safe if a session runs twice at once" };
  }
  return { safe: search.safe, unsafe: isFaulty, effect: tally(search, search.tiles).join("") };
}

/** The first card is the unchanged text, whose search is `main`. `choose` gets the number of a card. */
export function cureCards(
  { cures, speed }: Cures,
  main: Search & { tiles: Tile[] },
  choose: (card: number) => void,
): HTMLElement[] {
  const all = [
    { title: "No fix", ...verdictOf(main), advice: "", speed },
    ...cures.map((cure) => ({ ...cure, effect: effectOf(cure) })),
  ];
  const maxRate = Math.max(...all.map(({ speed }) => rateOf(speed)));

  return all.map(({ title, safe, unsafe, effect, advice, speed }, index) => {
    const rate = rateOf(speed);
    const card = button(
      "",
      () => {
        choose(index);
      },
      { class: `fix card${unsafe ? " unsafe" : ""}`, "aria-pressed": String(index === 0) },
    );

    return fill(
      card,
      el("b", {}, capital(title)),
      rate > 0 && el("span", { class: "length", style: `width:${(100 * rate) / maxRate}%` }),
      // Two digits, because the timed rounds are a sample.
      rate > 0 && el("span", { class: "rate" }, rate.toLocaleString("en", { maximumSignificantDigits: 2 })),
      el("small", {}, verdictIcon({ safe, unsafe }), " ", effect),
      safe && advice !== "" && el("small", {}, advice),
      speed && "missing" in speed && el("small", {}, `No throughput is known, because ${speed.missing}.`),
    );
  });
}

export function changedLines({ change }: Cure): HTMLElement[] {
  return change.map(({ line, added, text }) =>
    el(added ? "ins" : "del", {}, el("span", {}, `${line} ${added ? "+" : "−"}`), text),
  );
}
