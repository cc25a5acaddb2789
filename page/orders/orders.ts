// orders.ts - the view "All orders": what `ccsim explore --fix` finds, as a map of each level beside the cures.
import { scheduleAddress, type ScheduleSetup, setupOf } from "../ui/address";
import { AlgorithmMenu } from "../ui/algorithm_menu";
import { button, el, fill } from "../ui/dom";
import { sqlExamples } from "../runtime/embedded";
import {
  type Cure,
  type Cures,
  type Level,
  type Orders,
  type Refusal,
  type Search,
  type Tile,
  WALKS,
} from "../runtime/orders";
import { changedLines, cureCards } from "./orders_cures";
import { OrdersMap, problemOf } from "./orders_map";
import { playedSetup, searchSetup, withFlags } from "./orders_setup";
import { capital, faultsOf, headline } from "./orders_words";
import type { JobWorker } from "../runtime/runner";
import type { Simulator } from "../runtime/simulator";
import type { View } from "../ui/view";
import { keep, pushAddress, visit } from "../ui/visit";

type Entry = "orders" | "cures";

const FIRST = "doctors.sql";
/** Each click on "Search further" multiplies the budget, up to a limit that the worker's memory sets. */
const FURTHER = 5;
const WALKS_MAX = WALKS * FURTHER ** 3;

function offer(menu: HTMLSelectElement, choices: (readonly [string, string])[], chosen: string): void {
  fill(menu, ...choices.map(([value, text]) => el("option", { value, selected: value === chosen }, text)));
}

const exampleOf = (file: string) => setupOf(sqlExamples.find(({ name }) => name === file)?.text ?? "");

export class OrdersView implements View {
  readonly element: HTMLElement;
  readonly chooser = el("select", { "aria-label": "Example" });
  private readonly databases: AlgorithmMenu;
  setup = setupOf("");
  private readonly title = el("h1", { "aria-live": "polite" });
  private readonly map = new OrdersMap();
  private readonly change = el("div", { class: "change card", hidden: true });
  private readonly notes = el("div", { class: "notes" });
  private readonly fixes = el("div", { class: "fixes" });
  private readonly load = el("span");
  private readonly edit = el("a");
  private walks = WALKS;
  /** The maps so far, by the number of their card. */
  private maps: (Orders | Refusal | undefined)[] = [];
  /** The running searches. */
  private readonly workers = new Map<Entry, JobWorker>();

  constructor(
    private readonly simulator: Simulator,
    given = exampleOf(FIRST),
  ) {
    // The view stays, so that a menu keeps the focus while the arrow keys pass through it.
    const go = (setup: ScheduleSetup) => {
      pushAddress(scheduleAddress(setup, "orders"));
      this.open(setup);
    };
    this.chooser.addEventListener("change", () => {
      go(exampleOf(this.chooser.value));
    });
    this.databases = new AlgorithmMenu("Database or algorithm", [], (name) => {
      go({ ...setupOf(this.setup.text), algorithms: [name] });
    });

    this.element = el(
      "div",
      { class: "orders" },
      el("div", { class: "head" }, this.title, this.map.spelled),
      el(
        "div",
        { class: "atlas" },
        el("div", {}, this.change, this.map.bands, this.notes, this.map.legend),
        el(
          "div",
          { class: "cures" },
          el("h2", {}, "What does a fix cost? ", el("span", {}, "transactions/s")),
          this.fixes,
          el("div", { class: "foot" }, this.databases.element, this.load, this.edit),
        ),
      ),
    );
    this.open(given);
  }

  stop(): void {
    this.end("orders");
    this.end("cures");
  }

  private open(given: ScheduleSetup): void {
    const { simulator } = this;
    this.setup = searchSetup(simulator, given);
    const { text, algorithms } = this.setup;
    const [algorithm = ""] = algorithms;
    const isSql = simulator.sqlAlgorithm(text) !== null;

    const example = sqlExamples.find((file) => file.text === text)?.name ?? "";
    const titleOf = (file: string) => capital(file.slice(0, -".sql".length).replaceAll("_", " "));
    const examples = sqlExamples.map(({ name }) => [name, titleOf(name)] as const);
    offer(this.chooser, example ? examples : [["", "Your own"], ...examples], example);

    const offered = simulator.algorithms.filter(
      ({ name, levels }) => !isSql || levels.length > 0 || name === algorithm,
    );
    this.databases.show(algorithm, offered);

    this.edit.textContent = isSql ? "Edit the SQL" : "Edit the schedule";
    this.walks = WALKS;
    void this.begin();
  }

  private end(entry: Entry): void {
    this.workers.get(entry)?.stop();
    this.workers.delete(entry);
  }

  /** The answer is undefined if the search is ended before. */
  private async search<Answer>(entry: Entry, { text, algorithms, options }: ScheduleSetup) {
    const [worker] = this.simulator.startWorkers(1) as [JobWorker];
    this.workers.set(entry, worker);
    const values = [text, algorithms.join("\n"), options.join("\n"), this.walks];
    const reply = await worker.call({ entry, values });
    if (this.workers.get(entry) !== worker) return undefined;

    this.end(entry);
    return ("problem" in reply ? { error: reply.problem } : reply.answer) as Answer | Refusal;
  }

  private async begin(): Promise<void> {
    this.stop();
    this.maps = [];
    this.element.dataset.cures = "searching";
    fill(this.title, "Searching all orders…");
    for (const part of [this.fixes, this.notes, this.load]) fill(part);

    const orders = await this.showMap(0);
    if (!orders) return;
    const main = "levels" in orders ? orders.levels.find(({ main }) => main) : undefined;

    const isSearched = main !== undefined && !("error" in main);
    if (isSearched && main.findings.length + main.warnings.length > 0) {
      fill(this.fixes, el("p", {}, "Trying the usual fixes…"));
      const cures = await this.search<Cures>("cures", this.setup);
      if (!cures) return;
      this.showCures(cures, main);
    } else if (isSearched) {
      fill(this.fixes, el("p", {}, main.safe ? "There is nothing to fix." : "No fault is known, so no fix was tried."));
    }
    this.element.dataset.cures = "done";
  }

  private showCures(answer: Cures | Refusal, main: Search & { tiles: Tile[] }): void {
    if ("error" in answer) {
      fill(this.fixes, el("p", { class: "problem" }, problemOf(answer)));
      return;
    }
    const cards = cureCards(answer, main, (card) => {
      for (const [index, other] of cards.entries()) other.ariaPressed = String(index === card);
      // The browser's Back button returns from the scheduler to this card.
      keep({ card });
      void this.showMap(card, answer.cures[card - 1]);
      // On a phone, the map is above the cards.
      this.title.scrollIntoView({ block: "nearest" });
    });

    this.fixes.className = `fixes ${faultsOf(main)[0]?.kind ?? ""}`;
    const isHopeless = answer.cures.every(({ unsafe }) => unsafe);
    const needsOnlyRetries = faultsOf(main).length + main.warnings.length === 0;
    const lack = needsOnlyRetries ? "None of the usual fixes avoids the retries." : "None of the usual fixes is safe.";
    fill(this.fixes, ...cards, isHopeless && el("p", {}, lack));
    this.load.textContent =
      answer.speed && "clients" in answer.speed ? `simulated, ${answer.speed.clients} clients` : "";
    this.load.title = answer.costs?.replace(/ --costs.*/, "") ?? "";

    const earlier = visit().card;
    if (earlier) cards[earlier]?.click();
  }

  private async showMap(card: number, cure?: Cure): Promise<Orders | Refusal | undefined> {
    const setup = cure ? withFlags({ ...this.setup, text: cure.source }, cure) : this.setup;
    this.edit.href = scheduleAddress(setup);
    this.element.dataset.map = "searching";
    this.end("orders");
    const answer = this.maps[card] ?? (await this.search<Orders>("orders", setup));
    if (!answer) return undefined;
    this.maps[card] = answer;
    this.element.dataset.map = "done";

    const changes = cure ? changedLines(cure) : [];
    fill(this.change, ...changes);
    this.change.hidden = changes.length === 0;

    const levels = "levels" in answer ? answer.levels : [];
    const main = "error" in answer ? answer : (levels.find(({ main }) => main) ?? { error: "" });
    this.map.show("error" in main ? [] : levels, (level, order) =>
      scheduleAddress(playedSetup(this.simulator, setup, level, order)),
    );
    if ("error" in main) {
      fill(this.title, "The orders cannot be searched.");
      fill(this.notes, el("p", { class: "problem" }, problemOf(main)));
    } else {
      const isComplete = levels.every((level) => "error" in level || !level.stopped);
      this.showVerdict(main, isComplete);
    }
    if (this.element.isConnected) document.title = `${this.title.textContent} · ccsim`;
    return answer;
  }

  private showVerdict(main: Search & Level, isComplete: boolean): void {
    const [fault] = [...faultsOf(main), ...main.warnings];
    const why = fault && main.why?.[fault.kind];
    const [stressed, rest] = headline(main);
    fill(this.title, el("b", { class: faultsOf(main)[0]?.kind }, stressed), rest);

    const notes = [];
    if (why) notes.push(`Why: ${why}`);
    if (main.bounds !== null) notes.push(main.bounds);
    if (main.note !== null) notes.push(main.note && `${capital(main.note)}.`);
    fill(this.notes, ...notes.map((words) => el("p", {}, words)));
    if (isComplete) return;

    const further = button("Search further", () => {
      this.walks *= FURTHER;
      this.title.focus();
      void this.begin();
    });
    const stopped = `The search is not complete: it stopped after ${this.walks.toLocaleString("en")} plays. `;
    const advice = this.walks < WALKS_MAX ? further : "The command ccsim explore can search further.";
    this.notes.append(el("p", {}, stopped, advice));
  }
}
