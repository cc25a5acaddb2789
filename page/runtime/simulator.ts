// simulator.ts - the simulator as the views see it: it plays schedules and opens experiments. It uses no DOM.
import { Instance, messageOf } from "./instance";
import type { Gap, Rates } from "./live";
import type { Outline, Play } from "./play";
import { Experiment, type Facts, type JobWorker, type StartWorker } from "./runner";
import type { SqlAnswer } from "./sql";

export type { Experiment, Facts, Figure, Row, Summary, Table } from "./runner";

export interface Algorithm {
  name: string;
  summary: string;
  /** Whether it models a real database engine. */
  engine: boolean;
  /** The name in a sentence, such as "Optimistic" or "Wait-die". */
  title: string;
  /** The name in a legend, such as "Optimistic (occ)" or "Wait-die". */
  legend: string;
  /** For lines on light paper, for text on light paper, and for both on dark paper. */
  colour: string;
  colourText: string;
  colourDark: string;
  /** The values of a product's option `level`, the weakest first. */
  levels: string[];
  /** The names of its options. */
  options: string[];
}

/** Lines and columns count from 1. Line 0 is the whole input, and column 0 is the whole line. */
export interface Mistake {
  line: number;
  column: number;
  sentence: string;
}

export interface Played {
  /** If there is a mistake, `schedules` is empty. A failure of the simulator is a mistake in line 0. */
  mistakes: Mistake[];
  warnings: Mistake[];
  schedules: {
    line: number;
    outline: Outline;
    /** The option `victim` of the first algorithm. */
    victimRule: string | null;
    /** The output of `ccsim play --json --sql` for each algorithm that can run the schedule. */
    plays: Play[];
    /** The other algorithms, each with the step that it does not support. */
    unsupported: (Mistake & { algorithm: string })[];
  }[];
}

export interface Opened {
  mistakes: Mistake[];
  warnings: Mistake[];
  /** Missing if there is a mistake. */
  experiment?: Experiment;
}

/** A key of a config, as the simulator reads it. */
export interface Key {
  /** In full: "system.terminals", "algorithm.NAME.type", "figure.NAME.x". */
  name: string;
  /** What a line without a section calls the key: "clients". */
  word: string;
  value: string;
  /** From 1. It is 0 if the value is a default. */
  line: number;
  /** Whether it is an axis with several values. */
  varies: boolean;
}

export class Simulator {
  readonly algorithms: Algorithm[];
  private readonly instance: Instance;

  constructor(
    private readonly module: WebAssembly.Module,
    private readonly startWorker: StartWorker,
    private readonly cores: number,
  ) {
    this.instance = new Instance(module);
    this.algorithms = this.instance.call("algorithms") as Algorithm[];
  }

  /** `options` are written as for --set: "victim=oldest" or "2pl.victim=oldest". With `only`, one schedule is played.
   * `order` then has the number of a transaction for each of its steps. */
  play(
    text: string,
    algorithms: readonly string[],
    options: readonly string[] = [],
    only = -1,
    order: number[] = [],
  ): Played {
    try {
      return this.instance.call(
        "play",
        text,
        algorithms.join("\n"),
        options.join("\n"),
        only,
        order.join(" "),
      ) as Played;
    } catch (error) {
      return { mistakes: [failure(error)], warnings: [], schedules: [] };
    }
  }

  /** For many short calls. The caller stops the workers. */
  startWorkers(count: number): JobWorker[] {
    return Array.from({ length: count }, () => this.startWorker(this.module));
  }

  /** Compares the throughputs of two runs by the rules of the program's findings. */
  gap(rates: Rates, other: Rates): Gap {
    return this.instance.call("gap", rates.throughput, rates.halfWidth, other.throughput, other.halfWidth) as Gap;
  }

  /** The default algorithm for SQL, or null if the text is not SQL. */
  sqlAlgorithm(text: string): string | null {
    return this.instance.call("sql_algorithm", text) as string | null;
  }

  /** `order` has the number of a session for each click. */
  playSql(text: string, algorithm: string, options: readonly string[], order: number[]): SqlAnswer {
    try {
      return this.instance.call("sql", text, algorithm, options.join("\n"), order.join(" ")) as SqlAnswer;
    } catch (error) {
      return { mistake: failure(error) };
    }
  }

  /** Reads and checks a config. Nothing is computed before `experiment.run`. */
  open(config: string): Opened {
    const { instance, module, cores } = this;
    try {
      const { errors, notes, facts } = instance.call("open", config) as {
        errors: string;
        notes: string;
        facts?: Facts;
      };

      const opened: Opened = { mistakes: readMistakes(errors), warnings: readMistakes(notes) };
      if (facts) opened.experiment = new Experiment(config, facts, instance, () => this.startWorker(module), cores);
      return opened;
    } catch (error) {
      return { mistakes: [failure(error)], warnings: [] };
    }
  }

  /** The keys that a config or its defaults set. The config may have mistakes, which `open` reports. */
  keys(config: string): Key[] {
    try {
      return this.instance.call("keys", config) as Key[];
    } catch {
      return [];
    }
  }

  /** The label of a column on an axis: "response time, 99th percentile (ms)" for response_p99_ms. */
  label(column: string, workload: string): string {
    return this.instance.call("label", column, workload) as string;
  }

  /** Whether the column holds fractions, which are shown as percentages. */
  isShare(column: string, workload: string): boolean {
    return this.instance.call("is_share", column, workload) as boolean;
  }
}

function failure(error: unknown): Mistake {
  return { line: 0, column: 0, sentence: messageOf(error) };
}

/** Reads lines of the form `experiment.ini[:LINE[:COLUMN]]: sentence`. A sentence can continue on further lines. */
function readMistakes(lines: string): Mistake[] {
  const found = lines.matchAll(/^(?:experiment\.ini(?::(\d+))?(?::(\d+))?: )?(.+(?:\n(?!experiment\.ini).+)*)/gm);
  return Array.from(found, ([, line = 0, column = 0, sentence = ""]) => ({ line: +line, column: +column, sentence }));
}
