// game.ts - the state of the scheduler: a text, an algorithm and the clicks so far. It uses no DOM.
import type { Mistake, Simulator } from "../runtime/simulator";
import { AS_WRITTEN, atLevel, levelValue, type ScheduleSetup } from "../ui/address";
import { parseLesson } from "../ui/lesson_file";
import { canRun, count, remainder, type Scene, type Script } from "./scene";
import { readNotation } from "./scene_notation";
import { readSql } from "./scene_sql";

const NOTATION_ALGORITHMS = ["2pl", "postgres-rc", "si", "ssi", "occ"];
const LOCK_ALGORITHMS = ["2pl", "wait-die", "wound-wait", "no-wait"];
const VALIDATION_ALGORITHMS = ["occ-parallel", "occ", "occ-forward"];
const SQL_ALGORITHMS = ["postgres", "mysql", "sqlserver", "oracle"];
/** Algorithms that differ only in their fixed level. The level menu moves within such a family. */
const FAMILIES: Record<string, string>[] = [
  { read_committed: "postgres-rc", repeatable_read: "postgres-rr", serializable: "postgres-ser" },
  {
    read_uncommitted: "innodb-ru",
    read_committed: "innodb-rc",
    repeatable_read: "innodb-rr",
    serializable: "innodb-ser",
  },
  { read_uncommitted: "lock-ru", read_committed: "lock-rc", repeatable_read: "lock-rr", serializable: "2pl" },
];

/** What has happened so far. */
export interface ScheduleState {
  /** Every session has sent its last statement. */
  ended: boolean;
  /** The names of the broken invariants. */
  broken: string[];
  deadlocks: number;
  /** The statements that have waited. */
  waits: number;
  /** The transactions that the database has rolled back. */
  aborts: number;
  commits: number;
  serializable: boolean | null;
}

export class Game {
  /** Both are missing if there is a mistake. */
  script: Script | undefined;
  scene: Scene | undefined;
  mistakes: Mistake[] = [];
  warnings: Mistake[] = [];
  /** The line of each schedule in the short notation. */
  lines: number[] = [];
  isSql = false;
  /** The text sets the level of every transaction, so the default level has no effect. */
  isLevelFixed = false;
  algorithm = "";
  /** The session of each click. */
  order: number[] = [];
  /** The algorithms for a text that names none. */
  private defaults: string[] = [];

  /** The game keeps `setup` up to date. Call `load` after a change of its text, algorithms, options or index. */
  constructor(
    private readonly simulator: Simulator,
    private readonly setup: ScheduleSetup,
  ) {
    this.load();
  }

  /** The chosen algorithm comes first. */
  get compared(): string[] {
    const { algorithms, text } = this.setup;
    const named = algorithms.length > 0 ? algorithms : parseLesson(text).algorithms;
    return [...new Set(named.length > 1 ? named : [...named, ...this.defaults])];
  }

  get levels(): string[] {
    return this.family ? Object.keys(this.family) : (this.find(this.algorithm)?.levels ?? []);
  }

  /** The levels at which the transactions run. */
  get usedLevels(): string[] {
    const used = new Set(this.script?.levels.map((level) => level ?? this.level));
    return used.size > 0 ? [...used] : [this.level];
  }

  /** The default level. */
  get level(): string {
    return (
      this.levels.find((level) => this.family?.[level] === this.algorithm) ??
      this.scene?.level ??
      this.levelWithoutText()
    );
  }

  /** The default level while the text cannot run: that of the options, or else that of the database. */
  private levelWithoutText(): string {
    const { algorithm, levels, setup } = this;
    if (levels.length === 0) return "";

    const asked = levels.find((level) => setup.options.includes(`level=${level}`));
    if (asked) return asked;

    const answer = this.simulator.playSql("Alice: COMMIT;", algorithm, [], []);
    return "play" in answer ? levelValue(answer.play.level) : "";
  }

  /** `2pl` is a textbook algorithm without levels, unless it is compared with its family. */
  private get family(): Record<string, string> | undefined {
    const names = this.algorithm === "2pl" ? this.compared.slice(1) : [this.algorithm];
    return FAMILIES.find((family) => {
      const members = Object.values(family);
      return members.includes(this.algorithm) && names.some((name) => members.includes(name));
    });
  }

  get state(): ScheduleState {
    const { marks = [], broken = [], deadlocks = [], serializable = null } = this.scene ?? {};
    const waits = marks.filter(({ brief }) => brief === "waits");
    const waitingTurns = new Set(waits.map(({ session, turn }) => `${session} ${turn}`));

    return {
      ended: this.scene !== undefined && this.order.length === this.script?.written.length,
      broken,
      deadlocks: deadlocks.length,
      waits: waitingTurns.size,
      aborts: count(marks, ({ ends }) => ends === "abort"),
      commits: count(marks, ({ ends }) => ends === "commit"),
      serializable,
    };
  }

  /** Reads the text again, and replays the clicks that still fit. */
  load(): void {
    const { setup, simulator } = this;
    const product = simulator.sqlAlgorithm(setup.text);
    this.isSql = product !== null;

    const book = this.isSql ? undefined : simulator.play(setup.text, []);
    this.lines = book?.schedules.map(({ line }) => line) ?? [];
    this.warnings = book?.warnings ?? [];
    if (this.lines.length > 0) setup.index = Math.min(setup.index, this.lines.length - 1);

    const { hasLocks, hasValidation } = book?.schedules[setup.index]?.outline ?? {};
    if (product) this.defaults = [product, ...SQL_ALGORITHMS];
    else if (hasLocks) this.defaults = LOCK_ALGORITHMS;
    else if (hasValidation) this.defaults = VALIDATION_ALGORITHMS;
    else this.defaults = NOTATION_ALGORITHMS;
    this.algorithm = this.compared[0] ?? "";

    const script = this.read(this.algorithm);
    if (Array.isArray(script)) {
      this.script = undefined;
      this.scene = undefined;
      this.isLevelFixed = false;
      this.mistakes = script;
      return;
    }

    this.script = script;
    this.replay(script);
    this.isLevelFixed = this.setsAllLevels(script);
  }

  private replay(script: Script): void {
    const clicks = this.setup.order ?? [];
    const order = clicks.join() === AS_WRITTEN ? [...script.written] : [];
    for (const name of clicks) {
      const session = script.sessions.findIndex((each) => each.name === name);
      if (remainder(script, order).includes(session)) order.push(session);
    }
    this.play(order);
  }

  run(session: number): void {
    const { script, scene, order } = this;
    if (script && scene && canRun(script, scene, order, session)) this.play([...order, session]);
  }

  /** Sends the earliest turns of the text that are left. A waiting session puts its turn off. */
  follow(turns: number): void {
    if (!this.script) return;
    this.play([...this.order, ...remainder(this.script, this.order).slice(0, turns)]);
  }

  undo(clicks: number): void {
    this.play(this.order.slice(0, -clicks));
  }

  setLevel(level: string): void {
    if (this.isLevelFixed) return;
    const sibling = this.family?.[level];
    if (sibling) {
      this.choose(sibling);
      return;
    }
    this.setup.options = atLevel(this.setup, level).options;
    this.load();
  }

  /** A level that the new algorithm lacks is dropped. */
  choose(algorithm: string): void {
    const { setup } = this;
    const levelOptions = this.find(algorithm)?.levels.map((level) => `level=${level}`) ?? [];
    setup.algorithms = [...new Set([algorithm, ...this.compared])];
    setup.options = setup.options.filter((option) => !option.startsWith("level=") || levelOptions.includes(option));
    this.load();
  }

  /** The same clicks under another algorithm. */
  sceneUnder(algorithm: string): Scene | Mistake[] {
    const script = this.read(algorithm);
    return Array.isArray(script) ? script : script.play(this.order);
  }

  private play(order: number[]): void {
    const { script } = this;
    if (!script) return;

    this.order = order;
    this.setup.order = order.length > 0 ? order.map((session) => script.sessions[session]?.name ?? "") : undefined;

    const result = script.play(order);
    if (Array.isArray(result)) {
      this.scene = undefined;
      this.mistakes = result;
    } else {
      this.scene = result;
      this.mistakes = [];
    }
  }

  private setsAllLevels({ levels }: Script): boolean {
    if (levels.length === 0) return false;
    if (!levels.includes(null)) return true;

    // SQL may ask for the level that is also the default. A play with another default shows that.
    const other = this.levels.find((level) => !this.usedLevels.includes(level));
    if (!other || !this.isSql || !/isolation/i.test(this.setup.text)) return false;
    const sibling = this.family?.[other];
    const script = sibling ? this.read(sibling) : this.read(this.algorithm, atLevel(this.setup, other));
    return !Array.isArray(script) && !script.levels.includes(null);
  }

  private find(algorithm: string) {
    return this.simulator.algorithms.find(({ name }) => name === algorithm);
  }

  /** An option that no compared algorithm has is passed on, so that the simulator reports it. */
  private read(algorithm: string, setup = this.setup): Script | Mistake[] {
    const { text, index } = setup;
    const applies = (option: string, name: string) => {
      const written = option.split("=")[0]?.trim();
      return this.find(name)?.options.some((key) => written === key || written === `${name}.${key}`);
    };
    const options = setup.options.filter((option) => {
      if (applies(option, algorithm)) return true;
      return algorithm === this.algorithm && !this.compared.some((name) => applies(option, name));
    });

    if (this.isSql) return readSql(this.simulator, text, algorithm, options);
    return readNotation(this.simulator, text, algorithm, options, index);
  }
}
