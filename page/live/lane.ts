// lane.ts - one of the two cards: the choice of an algorithm, its throughput, and its animation.
import type { Rates } from "../runtime/live";
import type { Algorithm } from "../runtime/simulator";
import { AlgorithmMenu } from "../ui/algorithm_menu";
import { el, fill } from "../ui/dom";
import { bankStage } from "./bank";
import type { Deadlock, Film } from "./film";
import { count, percent, wastedShare } from "./finding";
import { hotRowStage } from "./hot_row";
import { claimTime, jobQueueStage } from "./job_queue";
import { Pen } from "./pen";
import { drawPiles, type Piles, type Stage } from "./piles";
import { type Choice, HOT_ROW, type Scene } from "./scenes";
import { firstWork, gatesOf, mottoOf } from "./track";

/** A list that looks like a heading. The native list lies invisibly over its words. */
function picker(kind: string, select: HTMLSelectElement) {
  const words = el("span", { "aria-hidden": "true" });
  return { select, words, element: el("span", { class: `picker ${kind}` }, words, select) };
}

function footOf(scene: Scene, rates: Rates, small: boolean): string {
  // The attempts that are running at the end of a run count as wasted, so a tiny share is not exact.
  if (scene.name === "hot_row" && rates.aborts > 0 && wastedShare(rates) < 0.01) return "under 1% of work";
  if (scene.name === "hot_row") return `${percent(wastedShare(rates))} of ${small ? "" : "all "}work`;

  const isByDeadlock = scene.name === "bank" && rates.victims === rates.aborts;
  if (isByDeadlock) return `${count(rates.victims / rates.seconds)} deadlocks/s`;
  return `${percent(rates.abortRate)} of ${small ? "tries" : "attempts"}`;
}

export class Lane {
  readonly element: HTMLElement;
  private readonly canvas = el("canvas", { role: "img", "aria-label": "The simulator is running." });
  private readonly motto = el("span", { class: "motto" });
  private readonly rate = el("output", { "aria-live": "off" });
  private readonly problem = el("p", { class: "problem" });
  private readonly menu;
  private readonly algorithmPicker;
  private readonly wayPicker;
  private rates: Rates | undefined;
  private shown: { stage: Stage; piles: Omit<Piles, "foot"> } | undefined;

  constructor(
    side: string,
    private readonly scene: Scene,
    private readonly algorithms: readonly Algorithm[],
    public choice: Choice,
    onChoice: () => void,
  ) {
    const pick = (change: Partial<Choice>) => {
      this.choice = { ...this.choice, ...change };
      this.shown = undefined;
      onChoice();
    };

    const { ways } = scene;
    this.menu = new AlgorithmMenu(`${side} algorithm`, algorithms, (algorithm) => pick({ algorithm }));
    this.algorithmPicker = picker(ways ? "minor" : "major", this.menu.element);
    if (ways) {
      const options = Object.entries(ways.names).map(([value, words]) => el("option", { value }, words));
      const select = el("select", { "aria-label": `${side}: ${ways.label}` }, ...options);
      select.addEventListener("change", () => pick({ way: select.value }));
      this.wayPicker = picker("major", select);
    }

    const header = el(
      "div",
      { class: "lane-head" },
      this.wayPicker?.element,
      this.algorithmPicker.element,
      !ways && this.motto,
      this.rate,
    );
    this.element = el(
      "section",
      { class: "lane card own", "aria-label": `${side} lane` },
      header,
      this.problem,
      this.canvas,
    );
  }

  get algorithm(): Algorithm {
    return this.algorithms.find(({ name }) => name === this.choice.algorithm) as Algorithm;
  }

  private get isFirstOfTitle(): boolean {
    const { name, title } = this.algorithm;
    return this.algorithms.find((other) => other.title === title)?.name === name;
  }

  /** CSS for an element of the class `own`. */
  get style(): string {
    const { colour, colourText, colourDark } = this.algorithm;
    return `--light:${colour};--light-text:${colourText};--dark:${colourDark}`;
  }

  /** Names each setting in which this lane differs from the other. Equal lanes get their first setting. */
  nameBeside(other: Lane): string {
    const { name, title, engine } = this.algorithm;
    const way = this.scene.ways?.names[this.choice.way ?? ""];
    if (name === other.algorithm.name) return way ?? title;

    // "PostgreSQL" would hide the level of postgres-ser.
    const hidesLevel = engine && !this.isFirstOfTitle;
    const algorithm = hidesLevel || title === other.algorithm.title ? name : title;
    return this.choice.way === other.choice.way ? algorithm : `${algorithm}, ${way}`;
  }

  showRates(clients: number, rates: Rates | undefined, problem = ""): void {
    const { scene, choice, algorithmPicker, wayPicker } = this;
    this.rates = rates;
    this.element.setAttribute("style", this.style);
    this.menu.show(choice.algorithm);

    const { name, title } = this.algorithm;
    algorithmPicker.words.textContent = this.isFirstOfTitle ? title : `${title} (${name})`;
    if (wayPicker && choice.way) {
      wayPicker.select.value = choice.way;
      wayPicker.words.textContent = scene.ways?.names[choice.way] ?? "";
    }

    this.problem.textContent = problem;
    if (problem) this.shown = undefined;
    this.rate.className = rates?.isBroken ? "broken" : "";
    fill(this.rate, el("b", {}, rates ? count(rates.throughput) : "…"), ` ${scene.unit}`);
    if (!rates) return;
    this.canvas.ariaLabel = `On average, ${count(rates.blocked)} of ${clients} wait. ${percent(rates.abortRate)} of the attempts are thrown away.`;
  }

  /** `usual` is the film with the scene's usual number of clients. It shows the gates that one client never meets. */
  showFilm(film: Film, usual: Film, clients: number, deadlocks: Deadlock[], piles: Omit<Piles, "foot">): void {
    const { name } = this.scene;
    const gates =
      name === "hot_row" ? gatesOf([film, usual], firstWork, HOT_ROW.accesses) : gatesOf([film, usual], claimTime);
    const failsAtEntry = gates.before && !gates.after && usual.failures.length > 0;
    this.motto.textContent = failsAtEntry ? "get the row, or try again" : mottoOf(gates);

    let stage: Stage;
    if (name === "bank") stage = bankStage(film, deadlocks);
    else if (name === "hot_row") stage = hotRowStage(film, clients, gates);
    else stage = jobQueueStage(film, clients, gates);
    this.shown = { stage, piles };
  }

  /** The motto leaves if it would be cut. A name that still lacks room gets small letters and two lines. */
  fitHeader(): void {
    const isCut = ({ scrollWidth, clientWidth }: HTMLElement) => scrollWidth > clientWidth;
    const { element, words } = this.wayPicker ?? this.algorithmPicker;
    this.motto.hidden = false;
    element.classList.remove("tight");
    this.motto.hidden = isCut(this.motto);
    element.classList.toggle("tight", isCut(words));
  }

  draw(time: number): void {
    const pen = new Pen(this.canvas);
    if (!this.shown || pen.width < 100) return; // a hidden or squeezed frame has no room for a layout
    const foot = this.rates ? footOf(this.scene, this.rates, pen.small) : "";
    drawPiles(pen, { ...this.shown.piles, foot }, time, this.shown.stage(pen, time));
  }
}
