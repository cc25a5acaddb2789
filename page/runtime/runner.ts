// runner.ts - distributes the runs of an experiment over workers and assembles the result files.
//
// A job is one run. Its number is (replication - 1) * points + point, as in sim/experiments. Rows are kept in job order, so the
// files have the same bytes as those of `ccsim run`.
import { type Call, type Instance, messageOf, type Reply } from "./instance";

type RunTable = "runs.csv" | "types.csv" | "series.csv" | "histograms.csv" | "batches.csv";
export type Table = RunTable | "summary.csv";

/** The unquoted cells of a CSV row, by column. */
export type Row = Record<string, string>;

/** See `struct figure` in sim/experiments/sweep/experiment.h. */
export interface Figure {
  kind: "curves" | "map";
  name: string;
  title: string;
  source: "summary" | "series" | "histograms";
  x: string;
  y: string | null;
  group: string | null;
  value: string | null;
  lowest: boolean;
  log_x: boolean;
  log_y: boolean;
  x_label: string | null;
  y_label: string | null;
  /** ccsim has added the figure. */
  standard?: boolean;
  /** The column whose values get a panel each, or "none". */
  panel?: string | null;
  only?: string | null;
  names?: string | null;
  finding?: string | null;
  caption?: string | null;
  /** The sections `[algorithm NAME]`. */
  variants?: { name: string; type: string }[];
}

export interface Facts {
  title: string;
  /** The swept keys, without the algorithm and the workload. */
  axes: string[];
  workloads: string[];
  figures: Figure[];
  /** The colours of curves, in the order of their use. A curve with one of the `settings` always gets that colour. */
  colours: { colour: string; colourText: string; colourDark: string; settings?: { column: string; value: string }[] }[];
  points: number;
  replications: number;
  headers: Record<Table, string>;
}

export interface Summary {
  point: number;
  /** The point's row of summary.csv, from the runs that have finished. */
  cells: Row;
  /** "nothing committed, because ...", or "" if the point does not starve. */
  starvation: string;
  /** The metrics that no chart may show, because the point is overloaded. */
  hidden: string[];
}

/** What `ccsim run` says about the whole experiment. Each text can be empty. */
export interface Conclusions {
  /** The title of the overview. */
  finding: string;
  /** The finding compares jobs, so the overview shows them in place of the commits. */
  counts_jobs: boolean;
  /** What limits the throughput: a heading, and a line for each cause. */
  limits: string;
  /** A line for each warning about the numbers. */
  warnings: string;
  /** The line that states the model, for the `only` of each figure. */
  premises: Record<string, string>;
}

export interface Job {
  config: string;
  point: number;
  replication: number;
  /** In nanoseconds, from an earlier run of the point. It saves the pilot of `warmup = auto`. "-1": not known. */
  warmup: string;
}

export interface Outcome {
  rows: Partial<Record<RunTable | "waits.csv", string>>;
  warmup: string;
  /** Why the run has no rows, or which promise it broke. Otherwise "". */
  problem: string;
}

export interface JobWorker {
  run(job: Job): Promise<Outcome>;
  call(call: Call): Promise<Reply>;
  /** The running job is rejected, and the running call gets a problem as its reply. */
  stop(): void;
}
export type StartWorker = (module: WebAssembly.Module) => JobWorker;

/** Computes one run in a worker. */
export function runJob(instance: Instance, { config, point, replication, warmup }: Job): Outcome {
  try {
    return instance.call("run", config, point, replication, BigInt(warmup)) as Outcome;
  } catch (error) {
    return { rows: {}, warmup, problem: messageOf(error) };
  }
}

interface Point {
  /** The number of replications that the point should have. A precision raises it. */
  wanted: number;
  finished: number;
  warmup: string;
  row: string;
  summary?: Summary;
}

// Each worker has its own copy of the tables, so their number is limited.
const WORKERS_MAX = 8;

export class Experiment {
  /** The number of finished runs. */
  done = 0;
  /** The number of planned runs. It can grow if the config asks for a precision. */
  total: number;
  /** They are known when all runs have finished. */
  conclusions: Conclusions | undefined;
  private readonly points: Point[];
  private readonly outcomes: (Outcome | undefined)[] = [];
  private readonly workers: JobWorker[] = [];
  private cancelled = false;

  constructor(
    readonly config: string,
    readonly facts: Facts,
    private readonly instance: Instance,
    private readonly startWorker: () => JobWorker,
    private readonly cores: number,
  ) {
    const point = { wanted: facts.replications, finished: 0, warmup: "-1", row: "" };
    this.points = Array.from({ length: facts.points }, () => ({ ...point }));
    this.total = facts.points * facts.replications;
  }

  /** Computes all runs and calls `onProgress` after each. Returns false if cancelled. Rejects if a worker fails. */
  async run(onProgress?: () => void): Promise<boolean> {
    try {
      while (!this.cancelled) {
        const jobs = this.openJobs();
        if (jobs.length === 0) break;

        while (this.workers.length < Math.min(this.cores, WORKERS_MAX, jobs.length)) {
          this.workers.push(this.startWorker());
        }
        // The workers share one iterator, so each job is taken once.
        const queue = jobs.values();
        await Promise.all(this.workers.map((worker) => this.work(worker, queue, onProgress)));
      }
      await this.conclude();
    } catch (error) {
      if (!this.cancelled) throw error;
    } finally {
      this.stopWorkers();
    }
    return !this.cancelled;
  }

  cancel(): void {
    this.cancelled = true;
    this.stopWorkers();
  }

  /** The points that have a finished run, in the order of summary.csv. */
  summaries(): Summary[] {
    return this.points.flatMap(({ summary }) => summary ?? []);
  }

  /** The points that a figure draws, and its finding if these points bear it out. */
  select({ only, finding }: Pick<Figure, "only" | "finding">): { summaries: Summary[]; finding: string | null } {
    const all = this.summaries();
    if (!all[0] || !(only ?? finding)) return { summaries: all, finding: null };

    const header = Object.keys(all[0].cells);
    const lines = [...header, ...all.flatMap(({ cells }) => Object.values(cells))].join("\n");
    const answer = this.instance.call("select", lines, header.length, only ?? "", finding ?? "");
    const selected = answer as { rows: number[]; finding: string | null };
    return { summaries: selected.rows.flatMap((row) => all[row] ?? []), finding: selected.finding };
  }

  /** The messages of runs that were stopped or broke a promise. */
  problems(): string[] {
    return [...new Set(this.outcomes.flatMap((outcome) => (outcome?.problem ? [outcome.problem] : [])))];
  }

  /** The file with the rows of all finished runs. */
  csv(table: Table): string {
    const rows =
      table === "summary.csv" ? this.points.map(({ row }) => row) : this.outcomes.map((run) => run?.rows[table]);
    return this.facts.headers[table] + rows.join("");
  }

  rows(table: Table): Row[] {
    return readCsv(this.csv(table));
  }

  private stopWorkers(): void {
    for (const worker of this.workers.splice(0)) worker.stop();
  }

  /** A worker does this, because finding a limit can take further runs. */
  private async conclude(): Promise<void> {
    const [worker] = this.workers;
    const summary = this.points.map(({ row }) => row).join("");
    if (!worker || summary === "") return;

    const files = ["runs.csv", "types.csv", "waits.csv"] as const;
    const tables = files.map((file) => this.outcomes.map((run) => run?.rows[file]).join(""));
    const reply = await worker.call({ entry: "conclusions", values: [this.config, summary, ...tables] });
    if ("problem" in reply) throw new Error(reply.problem);
    this.conclusions = reply.answer as Conclusions;
  }

  private jobsOf(point: number, { wanted }: Point): number[] {
    return Array.from({ length: wanted }, (_, index) => index * this.facts.points + point);
  }

  private openJobs(): [number, Point][] {
    return this.points
      .flatMap((state, point) => this.jobsOf(point, state).map((job): [number, Point] => [job, state]))
      .filter(([job]) => !this.outcomes[job])
      .sort(([a], [b]) => a - b);
  }

  private async work(worker: JobWorker, queue: Iterable<[number, Point]>, onProgress?: () => void): Promise<void> {
    for (const [job, state] of queue) {
      const point = job % this.facts.points;
      const replication = Math.floor(job / this.facts.points) + 1;
      const outcome = await worker.run({ config: this.config, point, replication, warmup: state.warmup });
      if (this.cancelled) return;

      this.outcomes[job] = outcome;
      this.done++;
      state.finished++;
      state.warmup = outcome.warmup;
      this.summarize(point, state, outcome.rows["batches.csv"] ?? "");
      onProgress?.();
    }
  }

  private summarize(point: number, state: Point, batches: string): void {
    const jobs = this.jobsOf(point, state);
    const rowsOf = (table: RunTable) => jobs.map((job) => this.outcomes[job]?.rows[table]).join("");
    const runs = rowsOf("runs.csv");
    if (runs === "") return;

    const answer = this.instance.call("summary", this.config, point, state.wanted, runs, rowsOf("types.csv"), batches);
    const { row, starvation, hidden, wanted } = answer as Summary & { row: string; wanted: number };
    const [cells = {}] = readCsv(this.facts.headers["summary.csv"] + row);
    state.row = row;
    state.summary = { point, cells, starvation, hidden };

    if (state.finished === state.wanted) {
      this.total += wanted - state.wanted;
      state.wanted = wanted;
    }
  }
}

/** Reads a table that the simulator wrote. Its cells contain no line breaks. */
function readCsv(text: string): Row[] {
  const split = (line: string) =>
    Array.from(
      `${line},`.matchAll(/(?:"((?:[^"]|"")*)"|([^,]*)),/g),
      ([, quoted, plain = ""]) => quoted?.replaceAll('""', '"') ?? plain,
    );
  const [header = [], ...records] = text.split("\n").slice(0, -1).map(split);
  return records.map((cells) => Object.fromEntries(header.map((column, index) => [column, cells[index] ?? ""])));
}
