// live.ts - "Watch it run": two algorithms run the same workload side by side, in slow motion.
//
// A frame is a function of a trace and a time. The numbers and the headline come from longer runs without a trace.
import { lectures } from "../runtime/embedded";
import type { Simulator } from "../runtime/simulator";
import { button, choiceSwitch, el, fill } from "../ui/dom";
import { icon } from "../ui/icon";
import type { View } from "../ui/view";
import { SPOTLIGHT } from "./bank";
import { CaptionBar } from "./caption_bar";
import { captionOf } from "./captions";
import { Curve } from "./curve";
import { type Attempt, covers, type Deadlock, deadlocksOf, type Film } from "./film";
import { findingOf, type Side } from "./finding";
import { Lane } from "./lane";
import { type Need, Runs } from "./runs";
import { CLIENTS, type Scene, SCENES } from "./scenes";

/** Real milliseconds. The tour rests at the first stop, climbs to the last, rests there and starts again. */
const TOUR = { first: 4500, step: 450, last: 8500 };
/** A deadlock ends in the instant in which it forms, so the animation stands still for this many real milliseconds. */
const DEADLOCK_HOLD = 2200;

/** The simulated milliseconds by which a loop begins before its deadlock. */
const LEAD = SPOTLIGHT + 1;

/** The deadlock that the loop begins with. A cycle of three whose waits all begin in the spotlight is easiest to follow.
 * The loop should also have a usual number of commits, because a bank with deadlocks commits in bursts. */
function clearest(film: Film, deadlocks: readonly Deadlock[], length: number, loop: number): Deadlock | undefined {
  const scored = deadlocks.map((deadlock) => {
    const { cycle, time } = deadlock;
    const commits = film.commits.filter(({ end }) => covers(time - LEAD, time - LEAD + loop, end)).length;
    const usualRate = (film.commits.length || 1) / length;
    const oddity = Math.abs(commits / loop / usualRate - 1);
    const unseen = cycle.filter(({ asks }) => asks < time - SPOTLIGHT).length;
    return { deadlock, blur: Math.abs(cycle.length - 3.2) + unseen + 5 * oddity };
  });
  return scored.sort((a, b) => a.blur - b.blur)[0]?.deadlock;
}

export class LiveView implements View {
  readonly element: HTMLElement;
  readonly chooser: HTMLElement;
  private readonly scene: Scene;
  private readonly lanes: [Lane, Lane];
  private readonly runs: Runs;
  private readonly curve: Curve;
  /** Only the hot row has captions. */
  private readonly captions: CaptionBar | undefined;
  private readonly headline = el("h1", { id: "finding" });
  private readonly pause = button("", () => this.setPlaying(!this.isPlaying), { id: "pause", title: "Space" });
  private readonly resizes = new ResizeObserver(() => this.update());
  private readonly themes = new MutationObserver(() => this.draw());
  private position: number;
  private isPlaying = !matchMedia("(prefers-reduced-motion: reduce)").matches;
  /** The real time that the tour has spent at this stop. Undefined with captions, and after the user's first touch. */
  private tour = this.isPlaying ? 0 : undefined;
  /** The films on the screen, the ends of their loop, and the deadlocks in it. */
  private films: (Film | undefined)[] = [];
  private start = 0;
  private end = 0;
  private holds: number[] = [];
  private time = 0;
  private holdLeft = 0;
  private frameRequest = 0;

  constructor(
    private readonly simulator: Simulator,
    sceneName: string,
  ) {
    const scene = SCENES.find(({ name }) => name === sceneName) ?? SCENES[0];
    this.scene = scene;
    const config = lectures.find(({ name }) => name === `lecture_${scene.name}.ini`)?.text ?? "";

    const touched = () => {
      this.tour = undefined;
      this.request();
    };
    const lane = (side: 0 | 1) =>
      new Lane(side ? "Right" : "Left", scene, simulator.algorithms, scene.choices[side], touched);
    this.lanes = [lane(0), lane(1)];
    this.position = CLIENTS.indexOf(scene.usual);
    if (scene.name === "hot_row") {
      // The reader sets the pace, so that no caption leaves before it is read.
      this.captions = new CaptionBar((clients) => this.slideTo(CLIENTS.indexOf(clients)));
      this.position = 0;
      this.tour = undefined;
    }
    this.curve = new Curve(scene, (stops) => this.slideTo(this.position + stops));
    this.runs = new Runs(scene, config, simulator.startWorkers(2), () => this.update());

    this.chooser = choiceSwitch(
      "Example",
      SCENES.map(({ name, label }) => [name, label]),
      scene.name,
      (name) => {
        location.hash = `#live=${name}`;
      },
    );
    const lanes = el("div", { class: "lanes" }, ...this.lanes.map(({ element }) => element));
    this.element = el(
      "div",
      { class: "live" },
      el("div", { class: "head" }, this.headline, this.pause),
      this.captions?.element,
      lanes,
      this.curve.element,
    );

    this.curve.input.addEventListener("input", () => this.slideTo(+this.curve.input.value));
    for (const type of ["pointerdown", "focusin"]) {
      for (const part of [lanes, this.curve.element]) part.addEventListener(type, () => (this.tour = undefined));
    }
    this.resizes.observe(this.curve.element);
    this.themes.observe(document.documentElement, { attributeFilter: ["data-theme"] });

    this.setPlaying(this.isPlaying);
    this.request();
    this.headline.textContent = scene.label; // the shell takes the window's title from it
  }

  onKey(event: KeyboardEvent): void {
    if (event.key === "ArrowLeft" || event.key === "ArrowRight") {
      this.slideTo(this.position + (event.key === "ArrowLeft" ? -1 : 1));
    } else if (event.key === " ") {
      // A clicked button keeps the focus, and Space must not press it again. Enter presses it.
      this.setPlaying(!this.isPlaying);
    } else if (event.key === ".") {
      this.setPlaying(false);
      this.holdLeft = 0;
      this.advance(120);
    } else return;
    event.preventDefault();
  }

  stop(): void {
    cancelAnimationFrame(this.frameRequest);
    this.runs.stop();
    this.resizes.disconnect();
    this.themes.disconnect();
  }

  private get clients(): number {
    return CLIENTS[this.position] ?? 1;
  }

  private slideTo(position: number): void {
    this.tour = undefined;
    this.position = Math.max(0, Math.min(CLIENTS.length - 1, position));
    this.request();
  }

  /** Asks for the current stop first, then for the curves, then for the other stops' traces. */
  private request(): void {
    const needs = (kind: Need[0], stops: number[]) =>
      stops.flatMap((clients) => this.lanes.map(({ choice }): Need => [kind, choice, clients]));
    const { clients } = this;
    const nearby = [
      ...CLIENTS.filter((other) => other > clients),
      ...CLIENTS.filter((other) => other < clients).reverse(),
    ];

    this.runs.want([
      ...needs("trace", [clients, this.scene.usual]),
      ...needs("rates", [clients, ...nearby]),
      ...needs("trace", nearby),
    ]);
    this.update();
  }

  /** Shows the results that have arrived. */
  private update(): void {
    const { runs, clients, lanes } = this;
    const [left, right] = lanes;
    const lines = lanes.map((lane) => ({
      name: lane.nameBeside(lane === left ? right : left),
      style: lane.style,
      isDashed: lane === left && left.style === right.style,
      values: CLIENTS.map((stop) => runs.rates(lane.choice, stop)).map((rates) => rates?.throughput),
    }));

    const [a, b] = lanes.map((lane, index): Side | undefined => {
      const rates = runs.rates(lane.choice, clients);
      lane.showRates(clients, rates, runs.problem(lane.choice, clients));
      if (!rates) return undefined;

      const earlier = CLIENTS.slice(0, this.position).flatMap((stop) => runs.rates(lane.choice, stop) ?? []);
      return { name: lines[index]?.name ?? "", rates, earlier };
    });
    this.showHeadline(a, b);
    this.captions?.show(captionOf(clients, [left.choice, right.choice]));

    this.curve.input.ariaValueText = `${clients} clients`;
    if (this.element.isConnected) this.curve.draw(lines, this.position);
    this.loadFilms();
    for (const lane of lanes) lane.fitHeader();

    let state = "waiting";
    if (runs.isDone) state = "done";
    else if (this.films.length > 0 && a && b) state = "shown";
    this.element.dataset.state = state;
    this.draw();
  }

  private showHeadline(left: Side | undefined, right: Side | undefined): void {
    const { runs, clients, scene, headline } = this;
    const hasProblem = this.lanes.some(({ choice }) => runs.problem(choice, clients));
    let verdict = `${scene.label}.`;
    let reason = hasProblem ? "One of the runs is not possible." : "The simulator is running.";
    if (left && right) [verdict, reason] = findingOf(this.simulator, scene, clients, left, right);

    const isBroken = left?.rates.isBroken || right?.rates.isBroken;
    fill(headline, el("b", { class: isBroken && "broken" }, verdict), ` ${reason}`);
    headline.style.setProperty("--letters", String(verdict.length + reason.length));
  }

  private loadFilms(): void {
    const { runs, clients, scene, lanes } = this;
    const films = lanes.map(({ choice }) => runs.film(choice, clients));
    const usual = lanes.map(({ choice }) => runs.film(choice, scene.usual));
    const isReady = lanes.every(({ choice }, index) => {
      const hasFilms = films[index] && usual[index];
      return hasFilms || runs.problem(choice, clients) || runs.problem(choice, scene.usual);
    });
    if (!isReady || films.every((film, index) => film === this.films[index])) return;

    const asked = scene.trace(clients);
    const length = Math.min(asked.length, ...films.flatMap((film) => film?.length ?? []));
    const margin = (asked.margin * length) / asked.length;
    const loop = (asked.loop * length) / asked.length;

    const deadlocks = films.map((film) => (film && scene.name === "bank" ? deadlocksOf(film) : []));
    const isInside = ({ time }: Deadlock) => margin < time && time < length - margin;
    const [first] = films.flatMap((film, index) => {
      if (!film) return [];
      const candidates = deadlocks[index]?.filter(isInside) ?? [];
      return clearest(film, candidates, length, loop) ?? [];
    });
    const start = first ? first.time - LEAD : margin;

    const isInLoop = ({ end }: Attempt) => start <= end && end < start + loop;
    const piles = films.map((film) => ({
      commits: film?.commits.filter(isInLoop) ?? [],
      failures: film?.failures.filter(isInLoop) ?? [],
    }));
    const maxCount = (pile: "commits" | "failures") => Math.max(...piles.map((lane) => lane[pile].length));
    const scale = { commitsMax: maxCount("commits"), failuresMax: maxCount("failures"), flight: 420 / scene.slower };
    for (const [index, lane] of lanes.entries()) {
      const [film, pile] = [films[index], piles[index]];
      if (film && pile)
        lane.showFilm(film, usual[index] ?? film, clients, deadlocks[index] ?? [], { ...pile, ...scale });
    }

    // The piles are partly filled at once, except where the loop begins with a deadlock.
    if (first) this.time = this.isPlaying ? start : first.time;
    else if (start !== this.start) this.time = start + loop * (this.isPlaying ? 0.27 : 0.77);

    this.holds = deadlocks
      .flat()
      .map(({ time }) => time)
      .sort((a, b) => a - b);
    this.holdLeft = 0;
    this.films = films;
    this.start = start;
    this.end = start + loop;
  }

  private setPlaying(isPlaying: boolean): void {
    this.isPlaying = isPlaying;
    fill(
      this.pause,
      icon(isPlaying ? "pause" : "play"),
      el("span", { class: "wide" }, ` ${this.scene.slower}× slower`),
    );
    this.pause.ariaLabel = `${isPlaying ? "Pause" : "Play"}, ${this.scene.slower}× slower`;

    cancelAnimationFrame(this.frameRequest);
    let before: number | undefined;
    const frame = (now: number) => {
      const passed = Math.min(100, now - (before ?? now));
      before = now;
      this.frameRequest = requestAnimationFrame(frame);
      if (this.films.length === 0) return;
      this.advance(passed);
      this.travel(passed);
    };
    if (isPlaying) this.frameRequest = requestAnimationFrame(frame);
  }

  /** `passed` is real time. */
  private advance(passed: number): void {
    if (this.holdLeft > 0) {
      this.holdLeft -= passed;
      return;
    }

    const next = this.time + passed / this.scene.slower;
    const hold = this.holds.find((time) => this.time < time && time <= next);
    if (hold === undefined) {
      this.time = next < this.end ? next : this.start;
    } else {
      this.time = hold;
      this.holdLeft = DEADLOCK_HOLD;
    }
    this.draw();
  }

  /** Moves the slider by itself. It waits for results that are missing, and stays longer at each stop of the bank. */
  private travel(passed: number): void {
    if (this.tour === undefined) return;

    const home = CLIENTS.indexOf(this.scene.usual);
    const isAtEnd = this.position === CLIENTS.length - 1;
    let rest = TOUR.step;
    if (isAtEnd || this.holds.length > 0) rest = TOUR.last;
    else if (this.position === home) rest = TOUR.first;
    this.tour += passed;
    if (this.tour < rest || this.holdLeft > 0) return;

    const next = isAtEnd ? home : this.position + 1;
    const clients = CLIENTS[next] ?? 1;
    if (!this.lanes.every(({ choice }) => this.runs.film(choice, clients) && this.runs.rates(choice, clients))) return;

    this.tour = 0;
    this.position = next;
    this.request();
  }

  private draw(): void {
    if (!this.element.isConnected) return;
    for (const lane of this.lanes) lane.draw(this.time);
  }
}
