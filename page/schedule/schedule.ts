// schedule.ts - "You are the scheduler": the student clicks which session runs next, in SQL or in the short notation.
import type { Simulator } from "../runtime/simulator";
import { levelName, scheduleAddress, type ScheduleSetup } from "../ui/address";
import { AlgorithmMenu } from "../ui/algorithm_menu";
import { button, el, fill, paragraphs, scroller, type Child } from "../ui/dom";
import { icon } from "../ui/icon";
import { downloadPicture, type PictureFormat } from "../ui/picture_file";
import { Game, type ScheduleState } from "./game";
import { waitForGraph } from "./picture_deadlock";
import { precedenceGraph } from "./picture_graph";
import { indexPicture } from "./picture_index";
import { slideOf } from "./picture_slide";
import { listed, nameOf, type Deadlock, type Scene, type Script } from "./scene";
import { frozenAt, stuckSessions, victimOf, victimReason } from "./scene_deadlock";
import { comparisonTable } from "./schedule_comparison";
import { describeMistake, Editor } from "./schedule_editor";
import { sayingOf, type Saying } from "./schedule_sentence";
import { colourOf, runButton, SESSION_KEYS, sessionCard, withNames } from "./schedule_sessions";
import { database, lockTable } from "./schedule_tables";
import { laterTurns, timeline } from "./schedule_timeline";

export interface ScheduleHooks {
  /** It stands beside the menus. */
  headline?: Node;
  /** Called at once at each edit. */
  onEdit?: () => void;
  /** Called at the start, and after each click or edit. */
  onState?: (state: ScheduleState) => void;
  /** It is shown with the verdict and the comparison. */
  explanation?: () => Child;
}

/** The guess that every session of a deadlock is aborted. */
const ALL_SESSIONS = -1;

function lengthClass(letters: number): string {
  if (letters > 160) return "longest";
  return letters > 90 ? "long" : "";
}

function pictureOf(script: Script, scene: Scene, deadlock?: Deadlock): HTMLElement {
  if (deadlock) return waitForGraph(script, scene, deadlock);
  if (script.sheet === "graph") return precedenceGraph(script, scene);
  if (scene.index && scene.broken.length === 0) return indexPicture(script, scene.index);
  if (script.sheet || scene.locks.length > 0) return lockTable(script, scene);
  return database(script, scene);
}

export class ScheduleView {
  readonly element = el("div", { class: "scheduler" });
  readonly editor: Editor;
  private readonly game: Game;
  private readonly menu: AlgorithmMenu;
  private readonly number = el("select", { id: "schedule-number", "aria-label": "Schedule" });
  private readonly levels = el("select", { id: "levels", "aria-label": "Isolation level" });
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
    edit: button(
      "Edit",
      () => {
        this.editor.toggle();
      },
      { id: "open-editor" },
    ),
    svg: this.downloadButton("svg"),
    png: this.downloadButton("png"),
  };

  /** The view keeps `setup` up to date. */
  constructor(
    private readonly simulator: Simulator,
    private readonly setup: ScheduleSetup,
    private readonly hooks: ScheduleHooks = {},
  ) {
    this.game = new Game(simulator, setup);
    this.editor = new Editor(setup, { onEdit: hooks.onEdit, onPause: () => this.reload() }, this.tools.edit);

    const onChoose = (name: string) => {
      if (name === "compare") this.showEnding();
      else this.choose(name);
    };
    this.menu = new AlgorithmMenu(
      "Database or algorithm",
      simulator.algorithms,
      onChoose,
      el("option", { value: "compare" }, "Compare…"),
    );
    this.menu.element.id = "algorithm";

    this.levels.addEventListener("change", () => {
      this.setLevel(this.levels.value);
    });
    this.number.addEventListener("change", () => {
      Object.assign(setup, { index: this.number.selectedIndex, order: undefined });
      this.reload();
    });

    fill(
      this.element,
      el("div", { class: "head" }, hooks.headline, this.number, this.menu.element, this.levels),
      this.editor.element,
      this.warnings,
      this.stage,
      this.say,
      el("div", { class: "time" }, this.time, el("div", { class: "tools" }, ...Object.values(this.tools))),
      this.ending,
    );
    this.draw(setup.guess);
  }

  get played(): ScheduleSetup {
    return { ...this.setup, algorithms: [this.game.algorithm] };
  }

  /** The answer to "Who is aborted?": a session, or ALL_SESSIONS. */
  private get guess(): ScheduleSetup["guess"] {
    return this.setup.guess;
  }

  /** The deadlock that the latest click has caused. */
  private get deadlock(): Deadlock | undefined {
    const { scene } = this.game;
    return scene?.deadlocks.find(({ at }) => at >= scene.fresh);
  }

  /** Call it after a change of the setup. */
  private reload(): void {
    this.game.load();
    this.draw();
  }

  onKey(event: KeyboardEvent): void {
    const { game, tools } = this;
    const key = event.key.toLowerCase();
    const { target } = event;
    const scrolls =
      target instanceof Element && target.matches("[tabindex='0']") && target.scrollWidth > target.clientWidth;
    if (!this.element.isConnected) return;
    if (scrolls && key.startsWith("arrow")) return;

    const level = game.levels[(game.levels.indexOf(game.level) + 1) % game.levels.length];
    if (key === "z" || key === "arrowleft") tools.undo.click();
    else if (key === "r") tools.restart.click();
    else if (key === "arrowright") this.run();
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

  private downloadButton(format: PictureFormat): HTMLElement {
    const save = () => {
      const picture = this.stage.querySelector("figure");
      if (!picture) return;
      downloadPicture(picture.id, format, slideOf(picture), (sentence) => {
        fill(this.warnings, el("p", { class: "problem", role: "alert" }, sentence));
      });
    };
    const name = format.toUpperCase();
    return button(`${name} ↓`, save, { "data-download": format, title: `Download the picture as ${name}` });
  }

  /** Without a session, the next written turn runs. At a deadlock, only the step that caused it is finished. */
  private run(session?: number): void {
    const { game } = this;
    const clicks = game.order.length;
    const awaitsGuess = this.deadlock && this.guess === undefined;
    if (!awaitsGuess) {
      if (session === undefined) game.follow(1);
      else game.run(session);
    }

    // An open editor would push the picture of this step off the screen.
    if (game.scene) this.editor.close();
    if (game.order.length > clicks) this.draw();
    else this.draw(this.guess ?? "skipped");
  }

  private setLevel(level: string): void {
    this.game.setLevel(level);
    this.draw();
  }

  private choose(algorithm: string): void {
    this.game.choose(algorithm);
    this.draw();
  }

  private draw(guess?: number | "skipped"): void {
    this.setup.guess = guess;
    const { game, tools, element, deadlock } = this;
    const { script, order, state } = game;
    const isFrozen = deadlock && guess === undefined;
    const scene = game.scene && isFrozen ? frozenAt(game.scene, deadlock) : game.scene;

    // Drawing replaces elements, which lose their focus and their scroll position.
    const focused = element.contains(document.activeElement) ? document.activeElement : null;
    const { scrollTop = 0 } = this.stage.querySelector("#tables") ?? {};

    this.drawControls();
    element.classList.toggle("textbook", script?.sheet !== undefined);
    // A button with the `disabled` attribute would lose the keyboard focus.
    for (const tool of [tools.undo, tools.restart]) tool.ariaDisabled = String(order.length === 0);
    this.ending.hidden = true;
    for (const part of [this.stage, tools.svg, tools.png]) part.hidden = !scene;

    const hasTimeline = script && scene && !script.sheet;
    fill(this.time, hasTimeline && timeline(script, scene));
    this.time.hidden = !hasTimeline;
    this.drawSentence();
    if (script && scene) this.drawStage(script, scene);
    this.hooks.onState?.(state);

    if (focused && !focused.isConnected) {
      const replacement = element.querySelector<HTMLElement>(`[id="${focused.id}"]`);
      const target = replacement ?? this.say.querySelector("button") ?? tools.undo;
      target.focus({ preventScroll: true });
    }
    this.scrollToLatest(scrollTop);
  }

  /** The menu sets the default level, but its chosen entry names the levels that the transactions really have. */
  private drawLevels(): void {
    const { levels, level, usedLevels, isLevelFixed } = this.game;
    const used = listed(usedLevels.map(levelName));
    const menu = this.levels;
    if (isLevelFixed) {
      fill(menu, el("option", { value: usedLevels.join() }, used));
    } else {
      fill(menu, ...levels.map((value) => el("option", { value }, value === level ? used : levelName(value))));
      menu.value = level;
    }

    menu.disabled = isLevelFixed;
    menu.title = isLevelFixed ? "Each transaction sets its own level. Change it under “Edit”." : "";
    menu.hidden = levels.length < 2;
  }

  private drawControls(): void {
    const { game, setup } = this;
    this.drawLevels();
    this.menu.show(game.algorithm);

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
    const cardOf = script.sheet ? runButton : sessionCard;
    const cards = script.sessions.map((_, session) =>
      cardOf(script, scene, this.game.order, session, () => this.run(session)),
    );
    this.stage.style.setProperty("--sessions", String(cards.length));

    // After the answer, the lock table shows where the victim's locks went.
    const showsLocks = script.sheet === "locks" && this.guess !== undefined;
    const picture = pictureOf(script, scene, showsLocks ? undefined : this.deadlock);

    if (script.sheet) {
      const steps = timeline(script, scene, cards, laterTurns(script, scene, this.game.order));
      fill(this.stage, el("div", { id: "sheet", class: "card" }, steps), picture);
    } else if (cards.length === 2) fill(this.stage, cards[0], picture, cards[1]);
    else fill(this.stage, fill(this.cast, ...cards), picture);
  }

  /** Scrolling forces a layout, so it comes after all changes. */
  private scrollToLatest(tablesTop: number): void {
    this.stage.querySelector("#tables")?.scrollTo(0, tablesTop);
    for (const turn of this.stage.querySelectorAll<HTMLElement>("li.latest"))
      turn.parentElement?.scrollTo(0, turn.offsetTop - 60);

    const sheet = this.stage.querySelector("#sheet");
    const step = Array.from(this.stage.querySelectorAll<HTMLElement>(".mark:not(.later)")).at(-1);
    if (step) sheet?.scrollTo(step.offsetLeft - sheet.clientWidth / 2, step.offsetTop - 0.7 * sheet.clientHeight);

    const newest = Array.from(this.time.querySelectorAll(".mark")).at(-1);
    if (newest)
      this.time.scrollLeft += newest.getBoundingClientRect().right + 8 - this.time.getBoundingClientRect().right;
  }

  private saying(script: Script, scene: Scene): Saying {
    const { deadlock, guess, game } = this;
    if (!deadlock) return sayingOf(script, scene, game.state.ended);
    if (guess === undefined) return { words: `${stuckSessions(script, deadlock)} can go on. ` };

    const { session, code } = victimOf(scene, deadlock) ?? {};
    let victim = nameOf(script, session) || "none";
    if (code) victim += ` (error ${code})`;
    const words = `${victim}. ${victimReason(script, scene, deadlock, game.algorithm)}`;

    if (guess === "skipped") return { lead: "The victim:", words };
    return { lead: guess === session ? "Yes:" : "No:", words };
  }

  private drawSentence(): void {
    const { script, scene } = this.game;
    const asked = this.guess === undefined && this.deadlock;
    let saying: Saying = { words: "The text cannot run. See the message below the editor." };
    if (script && scene) saying = this.saying(script, scene);
    const { lead = "", words, isBad = false } = saying;

    fill(
      this.sentence,
      lead && el("b", {}, lead, " "),
      ...(script && !isBad ? withNames(words, script) : [words]),
      asked && el("b", {}, "Who is aborted?"),
    );
    this.sentence.className = lengthClass(lead.length + words.length);
    this.element.classList.toggle("broken", isBad);
    this.say.className = asked ? "ask" : "";

    let buttons: HTMLElement[] = [];
    if (script && asked) buttons = this.answers(script, asked);
    else if (script && scene) buttons = this.onward(script, scene, isBad);
    this.say.lastElementChild?.replaceWith(el("div", {}, ...buttons));
  }

  private answers(script: Script, { cycle }: Deadlock): HTMLElement[] {
    const answer = (guess: number, words: string, style?: string) =>
      button(words, () => this.draw(guess), { id: `answer-${guess}`, style });
    const sessions = cycle.map(({ session }) => session).sort((a, b) => a - b);
    return [
      ...sessions.map((session) => answer(session, nameOf(script, session), colourOf(session))),
      answer(ALL_SESSIONS, cycle.length > 2 ? "All" : "Both"),
    ];
  }

  /** The next step, and the next experiment. */
  private onward(script: Script, scene: Scene, isBad: boolean): HTMLElement[] {
    const { state, order } = this.game;
    const ways: HTMLElement[] = [];
    const isWorthContinuing = !isBad || laterTurns(script, scene, order).length > 0;
    if (!state.ended && isWorthContinuing) ways.push(button("Next step ", () => this.run(), { id: "next" }));

    const experiment = this.nextExperiment(script, isBad);
    if (experiment) ways.push(experiment);

    for (const way of ways) way.append(icon("next"));
    return ways;
  }

  private nextExperiment(script: Script, isBad: boolean): HTMLElement | undefined {
    const { levels, level, isLevelFixed, algorithm, state } = this.game;
    if (!isBad && !state.ended) return undefined;

    const id = "onward";
    if (isBad) {
      const stronger = levels[levels.indexOf(level) + 1];
      if (stronger && !isLevelFixed) {
        return button(`Try ${levelName(stronger)} `, () => this.setLevel(stronger), { id });
      }
      if (algorithm === "none") return button("Try locking ", () => this.choose("2pl"), { id });
    }

    if (script.sheet === "locks") return undefined;
    const href = scheduleAddress(this.played, "orders");
    return el("a", { id, href }, isBad ? "Which orders break it? " : "Can any order break it? ");
  }

  /** Plays the remaining turns, so that each algorithm has a verdict. */
  private showEnding(): void {
    const { game } = this;
    game.follow(Infinity);
    this.draw("skipped");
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
        this.menu.element.focus();
      };
      fill(frame, comparisonTable(script, game.order, scenes, choose), ...paragraphs(refusals));
    };

    // Arrow keys pass over the menu's entries, so a choice replaces the previous one until it is kept.
    const menu = new AlgorithmMenu("Compare with", this.simulator.algorithms, compare).element;
    menu.id = "compare-with";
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
    );
    this.ending.hidden = false;
    this.ending.focus({ preventScroll: true });
    this.ending.scrollIntoView();
  }
}
