// runs.ts - computes a scene's traces and rates in workers, and keeps them. The view says what it needs first.
import { type Kind, type LiveAnswer, liveCall, type Rates } from "../runtime/live";
import type { JobWorker } from "../runtime/runner";
import { type Film, filmOf } from "./film";
import { type Choice, type Scene, setsOf } from "./scenes";

export type Need = [kind: Kind, choice: Choice, clients: number];

function resultOf(answer: LiveAnswer): Film | Rates | string {
  if ("problem" in answer) return answer.problem;
  return "numbers" in answer ? filmOf(answer) : answer;
}

export class Runs {
  /** By the job's arguments. A running job has no value yet. A string is the reason why a run failed. */
  private readonly results = new Map<string, Film | Rates | string | undefined>();
  private readonly idle: JobWorker[];
  private needs: readonly Need[] = [];
  private isStopped = false;

  constructor(
    private readonly scene: Scene,
    private readonly config: string,
    private readonly workers: readonly JobWorker[],
    private readonly onResult: () => void,
  ) {
    this.idle = [...workers];
  }

  /** Replaces the list of runs that the workers take from its front. Traces that it does not name are dropped. */
  want(needs: readonly Need[]): void {
    this.needs = needs;
    const keys = new Set(needs.map((need) => this.keyOf(need)));
    for (const key of this.results.keys()) {
      if (key.startsWith("trace") && !keys.has(key)) this.results.delete(key);
    }

    while (this.idle.length > 0 && this.next()) void this.work(this.idle.pop() as JobWorker);
  }

  get isDone(): boolean {
    return this.idle.length === this.workers.length;
  }

  film(choice: Choice, clients: number): Film | undefined {
    const result = this.results.get(this.keyOf(["trace", choice, clients]));
    return typeof result === "object" ? (result as Film) : undefined;
  }

  rates(choice: Choice, clients: number): Rates | undefined {
    const result = this.results.get(this.keyOf(["rates", choice, clients]));
    return typeof result === "object" ? (result as Rates) : undefined;
  }

  problem(choice: Choice, clients: number): string | undefined {
    const results = (["rates", "trace"] as const).map((kind) => this.results.get(this.keyOf([kind, choice, clients])));
    return results.find((result) => typeof result === "string");
  }

  stop(): void {
    this.isStopped = true;
    for (const worker of this.workers) worker.stop();
  }

  private keyOf([kind, { algorithm, way }, clients]: Need): string {
    return [kind, algorithm, way, clients].join();
  }

  private next(): Need | undefined {
    return this.needs.find((need) => !this.results.has(this.keyOf(need)));
  }

  private async work(worker: JobWorker): Promise<void> {
    for (let need = this.next(); need; need = this.next()) {
      const [kind, choice, clients] = need;
      this.results.set(this.keyOf(need), undefined);
      const call = liveCall(kind, this.config, setsOf(this.scene, choice, clients, kind));
      const reply = await worker.call(call);
      const outcome = "answer" in reply ? (reply.answer as LiveAnswer) : reply;
      if (this.isStopped) return;

      this.results.set(this.keyOf(need), resultOf(outcome));
      if (this.next()) this.onResult();
    }

    this.idle.push(worker);
    this.onResult();
  }
}
