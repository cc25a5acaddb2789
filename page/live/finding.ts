// finding.ts - the headline: which lane is faster, and what holds the other lane back. It reads only the runs' counts.
import type { Rates } from "../runtime/live";
import { HOT_ROW, type Scene } from "./scenes";

export interface Side {
  name: string;
  rates: Rates;
  /** The lane's highest throughput with fewer clients. */
  peak: number;
}

/** Throughputs within this factor count as equal, because each comes from one short run. */
const DRAW = 1.05;

export const throughput = ({ commits, seconds }: Rates) => commits / seconds;
export const failedShare = ({ commits, failures }: Rates) => failures / (commits + failures || 1);
export const wastedShare = ({ busyCpus, usefulCpus, failures }: Rates) =>
  failures ? Math.max(0, 1 - usefulCpus / busyCpus) : 0;
export const count = (value: number) => value.toLocaleString("en", { maximumFractionDigits: value < 1 ? 1 : 0 });

/** A share between none and all never reads 0% or 100%. */
export function percent(share: number): string {
  if (share <= 0 || share >= 1) return share > 0 ? "100%" : "0%";
  return `${Math.min(99.9, Math.max(0.1, 100 * share)).toFixed(share < 0.01 || share > 0.99 ? 1 : 0)}%`;
}

/** The larger loss of a lane, as a predicate. Undefined if both losses are small. */
function lossOf(rates: Rates, clients: number): string | undefined {
  const waiting = rates.blocked / clients;
  const failed = failedShare(rates);
  if (Math.max(waiting, failed) < 0.1) return undefined;
  if (waiting < Math.min(failed, 0.5)) return `throws away ${percent(failed)} of its attempts`;
  return `waits ${percent(waiting)} of the time${rates.victims > 0 ? ", and deadlocks" : ""}`;
}

function drawReason(scene: Scene, clients: number, { rates: a }: Side, { rates: b }: Side): string {
  const losses = [lossOf(a, clients), lossOf(b, clients)];
  if (clients === 1) return "There is nobody to collide with.";
  if (scene.name === "hot_row") return "The hot row takes one commit at a time.";
  return losses.some(Boolean) ? "Conflicts cost both about the same." : "Conflicts are rare.";
}

/** Returns the verdict and its reason. */
export function findingOf(scene: Scene, clients: number, left: Side, right: Side): [string, string] {
  const lead = `${clients} ${scene.client}${clients > 1 ? "s" : ""}:`;
  const inSentence = ({ name }: Side) =>
    /^[A-Z][a-z]+\b/.test(name) && !/^(Oracle|Spanner|Thomas)/.test(name)
      ? name.replace(/^./, (letter) => letter.toLowerCase())
      : name;
  const broken = [left, right].filter(({ rates }) => rates.isBroken);
  if (broken[0]) {
    const harm = {
      hot_row: "Updates get lost.",
      bank: "The total of the money changes.",
      job_queue: "Jobs are done twice.",
    };
    return [`${lead} ${broken.length > 1 ? "both are" : `${inSentence(broken[0])} is`} wrong.`, harm[scene.name]];
  }
  const [winner, loser] = throughput(left.rates) > throughput(right.rates) ? [left, right] : [right, left];
  const slow = throughput(loser.rates);
  const factor = throughput(winner.rates) / slow;
  if (!(factor > DRAW)) return [`${lead} a draw.`, drawReason(scene, clients, left, right)];

  const falls =
    slow < 0.6 * loser.peak && `${inSentence(loser)} ${slow < 0.25 * loser.peak ? "collapses" : "falls behind"}`;
  const verdict = `${lead} ${falls || `${inSentence(winner)} wins`}.`;
  if (scene.name === "hot_row") {
    const { cpus } = HOT_ROW;
    const races = ({ rates }: Side) =>
      rates.busyCpus > 0.85 * Math.min(clients, cpus) && rates.blocked < 0.1 * clients && rates.failures > 0;
    if (clients <= cpus && races(winner) && !races(loser))
      return [verdict, "Each has its own CPU, and the fastest commits."];
    if (clients > cpus && races(loser) && !races(winner)) {
      const losers = Math.round((loser.rates.active - loser.rates.blocked) / cpus) - 1;
      if (falls && losers > 0)
        return [verdict, `The winner shares its CPU with ${losers > 1 ? `${losers} losers` : "a loser"}.`];
    }
  }
  const loss = lossOf(loser.rates, clients);
  const gain = factor < 2 ? `${percent(factor - 1)} more` : `${count(factor)} times as much`;
  return [
    verdict,
    loss
      ? `${falls ? "It" : loser.name} ${loss}.`
      : slow > 0
        ? `${falls ? winner.name : "It"} commits ${gain}.`
        : `${loser.name} commits nothing.`,
  ];
}
