// schedule.ts - "You are the scheduler": the student clicks which session runs next, in SQL or in the short notation.
import { menuName, type Simulator } from "../runtime/simulator";
import { scheduleAddress, type ScheduleSetup } from "../ui/address";
import { button, choiceSwitch, el, fill, paragraphs, scroller, type Child } from "../ui/dom";
import { icon } from "../ui/icon";
import { Game, type ScheduleState } from "./game";
import type { Scene, Script } from "./scene";
import { comparisonTable } from "./schedule_comparison";
import { describeMistake, Editor } from "./schedule_editor";
import { SESSION_KEYS, sessionCard, withNames } from "./schedule_sessions";
import { database } from "./schedule_tables";
import { timeline } from "./schedule_timeline";

export interface ScheduleHooks {
  /** It stands beside the level switch. */
  headline?: Node;
  /** Called at the start, and after each click or edit. */
  onState?: (state: ScheduleState) => void;
  /** It is shown with the verdict and the comparison. */
  explanation?: () => Child;
}

const levelName = (level: string) => level.replace("_", " ").toUpperCase();

function algorithmMenu(simulator: Simulator, id: string, label: string, onChoose: (name: string) => void) {
  const group = (label: string, engine: boolean) =>
    el(
      "optgroup",
      { label },
      ...simulator.algorithms
        .filter((algorithm) => algorithm.engine === engine)
        .map((each) => el("option", { value: each.name, title: each.summary }, menuName(each))),
    );
  const menu = el("select", { id, "aria-label": label }, group("Databases", true), group("Textbook algorithms", false));
  menu.addEventListener("change", () => {
    onChoose(menu.value);
  });
  return menu;
}

export class ScheduleView {
  readonly element = el("div", { class: "scheduler" });
  readonly editor: Editor;
  private readonly game: Game;
  private readonly menu: HTMLSelectElement;
  private readonly number = el("select", { id: "schedule-number", "aria-label": "Schedule" });
  private readonly levels = el("div", { id: "levels" });
  private readonly warnings = el("div", { class: "note" });
  private readonly stage = el("div", { class: "stage" });
  private readonly cast = el("div", { class: "cast" });
  private readonly sentence = el("p", { id: "sentence", role: "status" });
  private readonly say = el("div", { id: "say" }, this.sentence, el("div"));
  private readonly time = scroller("Timeline");
  private readonly ending = el("section", { id: "ending", tabindex: -1, hidden: true });
  private readonly tools = {
    undo: this.tool("undo", "Undo", "Z", () => {
      this.game.undo(1);
    }),
    restart: this.tool("restart", "Restart", "R", () => {
      this.game.undo(Infinity);
    }),
    next: this.tool("next", "As written", "→", () => {
      this.game.follow(1);
    }),
    last: this.tool("last", "To the end", "", () => {
      this.game.follow(Infinity);
    }),
    edit: button(
      "Edit",
      () => {
        this.editor.toggle();
      },
      { id: "open-editor" },
    ),
    compare: button(
      "Compare",
      () => {
        this.showEnding();
      },
      { id: "compare" },
    ),
  };

  /** The view keeps `setup` up to date. */
  constructor(
    private readonly simulator: Simulator,
    private readonly setup: ScheduleSetup,
    private readonly hooks: ScheduleHooks = {},
  ) {
    this.game = new Game(simulator, setup);
    this.editor = new Editor(setup, () => {
      this.reload();
    });
    this.menu = algorithmMenu(simulator, "algorithm", "Database or algorithm", (name) => {
      this.choose(name);
    });
    this.number.addEventListener("change", () => {
      Object.assign(setup, { index: this.number.selectedIndex, order: undefined });
      this.reload();
    });
    fill(
      this.element,
      el("div", { class: "head" }, hooks.headline, this.number, this.menu, this.levels),
      this.editor.element,
      this.warnings,
      this.stage,
      this.say,
      el("div", { class: "time" }, this.time, el("div", { class: "tools" }, ...Object.values(this.tools))),
      this.ending,
    );
    this.draw();
  }

  /** Call it after a change of the setup. */
  reload(): void {
    this.game.load();
    this.draw();
  }

  onKey(event: KeyboardEvent): void {
    const { game, tools } = this;
    const key = event.key.toLowerCase();
    const { target } = event;
    const scrolls =
      target instanceof Element && target.matches("[tabindex='0']") && target.scrollWidth > target.clientWidth;
    if (!this.element.isConnected || (scrolls && key.startsWith("arrow"))) return;
    const tool = { z: tools.undo, arrowleft: tools.undo, r: tools.restart, arrowright: tools.next }[key];
    const level = game.levels[(game.levels.indexOf(game.level) + 1) % game.levels.length];
    if (tool) tool.click();
    else if (key === "l" && level) this.setLevel(level);
    else if (key.length === 1 && SESSION_KEYS.includes(key)) this.run(SESSION_KEYS.indexOf(key));
    else return;
    event.preventDefault();
  }

  private tool(id: string, label: string, key: string, action: () => void): HTMLElement {
    const act = () => {
      action();
      this.draw();
    };
    const element = button(`${label} `, act, { id });
    if (key) element.append(el("kbd", {}, key));
    return element;
  }

  private run(session: number): void {
    this.game.run(session);
    this.draw();
  }

  private setLevel(level: string): void {
    this.game.setLevel(level);
    this.draw(true);
  }

  private choose(algorithm: string): void {
    this.game.choose(algorithm);
    this.draw(true);
  }

  /** With `replays`, the timeline appears mark by mark. */
  private draw(replays = false): void {
    const { game, tools, element } = this;
    const { script, scene, order, state } = game;
    const focused = element.contains(document.activeElement) ? document.activeElement : null;
    const { scrollTop = 0 } = this.stage.querySelector("#tables") ?? {};
    this.drawControls();
    element.classList.toggle("replays", replays);
    // A button with the `disabled` attribute would lose the keyboard focus.
    for (const tool of [tools.undo, tools.restart]) tool.ariaDisabled = String(order.length === 0);
    for (const tool of [tools.next, tools.last]) tool.ariaDisabled = String(!scene || state.ended);
    this.ending.hidden = true;
    this.stage.hidden = !scene;
    fill(this.time, script && scene && timeline(script, scene));
    this.drawSentence();
    if (script && scene) this.drawStage(script, scene);
    this.hooks.onState?.(state);
    if (focused && !focused.isConnected)
      (element.querySelector<HTMLElement>(`[id="${focused.id}"]`) ?? tools.restart).focus({ preventScroll: true });
    this.scrollToLatest(scrollTop);
  }

  private drawControls(): void {
    const { game, setup } = this;
    const choices = game.levels.map((level) => [level, levelName(level)] as const);
    const levels = choiceSwitch("Isolation level", choices, game.level, (level) => {
      this.setLevel(level);
    });
    for (const [index, level] of game.levels.entries()) levels.children[index]?.setAttribute("id", `level-${level}`);
    fill(this.levels, levels).hidden = choices.length < 2;
    this.menu.value = game.algorithm;
    const lines = setup.text.split("\n");
    const label = (line: number, i: number) =>
      `${i + 1} of ${game.lines.length}: ${lines[line - 1]?.slice(0, 80) ?? ""}`;
    fill(this.number, ...game.lines.map((line, i) => el("option", {}, label(line, i))));
    this.number.selectedIndex = setup.index;
    this.number.hidden = game.lines.length < 2;
    this.editor.show(game.mistakes);
    fill(this.warnings, ...paragraphs(game.warnings.map(describeMistake)));
  }

  private drawStage(script: Script, scene: Scene): void {
    const cards = script.sessions.map((_, session) =>
      sessionCard(script, scene, this.game.order, session, () => {
        this.run(session);
      }),
    );
    this.stage.style.setProperty("--sessions", String(cards.length));
    if (cards.length === 2) fill(this.stage, cards[0], database(script, scene), cards[1]);
    else fill(this.stage, fill(this.cast, ...cards), database(script, scene));
  }

  /** Scrolling forces a layout, so it comes after all changes. */
  private scrollToLatest(tablesTop: number): void {
    this.stage.querySelector("#tables")?.scrollTo(0, tablesTop);
    for (const turn of this.stage.querySelectorAll<HTMLElement>("li.latest"))
      turn.parentElement?.scrollTo(0, turn.offsetTop - 60);
    const newest = Array.from(this.time.querySelectorAll(".mark")).at(-1);
    if (newest)
      this.time.scrollLeft += newest.getBoundingClientRect().right + 8 - this.time.getBoundingClientRect().right;
  }

  private drawSentence(): void {
    const { script, scene, order, state } = this.game;
    const isBad = state.broken.length > 0 || (scene?.invariants.length === 0 && state.serializable === false);
    let [lead, words] = ["", scene?.sentences.join(" ") ?? "The text cannot run. See the message below the editor."];
    if (scene && order.length === 0) words = "Who runs next? You decide.";
    if (scene && state.broken.length > 0) {
      lead = `You broke “${state.broken.join("” and “")}”.`;
      words = state.serializable === false ? scene.verdict : words;
    } else if (scene && state.ended) {
      lead = scene.invariants.length > 0 ? "The rule holds." : "";
      const failure = scene.marks.filter(({ kind }) => kind === "failed").at(-1)?.sentence;
      words = failure && !isBad ? failure : scene.verdict;
    }
    fill(this.sentence, lead && el("b", {}, lead, " "), ...(script && !isBad ? withNames(words, script) : [words]));
    const letters = lead.length + words.length;
    this.sentence.className = letters > 200 ? "longest" : letters > 90 ? "long" : "";
    this.element.classList.toggle("broken", isBad);
    this.say.lastElementChild?.replaceWith(el("div", {}, (isBad || state.ended) && this.onward(isBad)));
  }

  /** The next experiment. */
  private onward(isBad: boolean): HTMLElement {
    const { levels, level, algorithm } = this.game;
    const stronger = isBad ? levels[levels.indexOf(level) + 1] : undefined;
    const href = scheduleAddress({ ...this.setup, algorithms: [algorithm] }, "orders");
    const onward = stronger
      ? button(
          `Try it at ${levelName(stronger)} `,
          () => {
            this.setLevel(stronger);
          },
          { id: "onward" },
        )
      : el("a", { id: "onward", href }, isBad ? "Which orders break it? " : "Can any order break it? ");
    onward.append(icon("next"));
    return onward;
  }

  /** Plays the remaining turns, so that each algorithm has a verdict. */
  private showEnding(): void {
    const { game } = this;
    game.follow(Infinity);
    this.draw();
    const { script, scene } = game;
    if (!script || !scene) return;
    const frame = scroller("Comparison");
    const compare = (...more: string[]) => {
      const scenes = new Map<string, Scene>();
      const refusals = [];
      for (const name of new Set([...game.compared, ...more])) {
        const other = game.sceneUnder(name);
        if (Array.isArray(other)) refusals.push(...other.map((mistake) => `${name}: ${describeMistake(mistake)}`));
        else scenes.set(name, other);
      }
      const choose = (name: string) => {
        this.choose(name);
        this.menu.focus();
      };
      fill(frame, comparisonTable(script, game.order, scenes, choose), ...paragraphs(refusals));
    };
    // Arrow keys pass over the menu's entries, so a choice replaces the previous one until it is kept.
    const menu = algorithmMenu(this.simulator, "compare-with", "Compare with", compare);
    const keep = button("Keep it and add another", () => {
      if (menu.value) this.setup.algorithms = [...game.compared, menu.value];
      menu.selectedIndex = -1;
      menu.focus();
    });
    menu.selectedIndex = -1;
    compare();
    fill(
      this.ending,
      el("h2", {}, `Result under ${game.algorithm}`),
      el("p", { id: "verdict" }, scene.verdict),
      el("div", { class: "note" }, ...paragraphs(scene.notes)),
      scene.sql && el("details", {}, el("summary", {}, "The same steps in SQL"), el("pre", {}, scene.sql)),
      this.hooks.explanation?.(),
      el("h2", {}, "The same order under other algorithms"),
      frame,
      el("div", { class: "bar note" }, el("label", { class: "field" }, "Compare with", menu), keep),
    ).hidden = false;
    this.ending.focus({ preventScroll: true });
    this.ending.scrollIntoView();
  }
}
