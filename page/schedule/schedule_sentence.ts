// schedule_sentence.ts - what the bar below the stage says about a scene.
import { freshConflicts } from "./picture_graph";
import { findCycle, listed, nameOf, abortsBeforeStrays, type Scene, type Script } from "./scene";
import { victimOf } from "./scene_deadlock";

export interface Saying {
  lead?: string;
  words: string;
  /** A rule is broken. */
  isBad?: boolean;
}

const OPENINGS = {
  graph: "Two steps conflict if they use the same row and one of them writes.",
  locks: "A request is granted if it fits the holders and the queue.",
};

function sharedRead({ tables }: Scene): string | undefined {
  for (const { columns, rows } of tables) {
    for (const { versions } of rows) {
      const [seen, ...later] = versions.filter(({ state }) => state === "committed");
      if (seen?.seenBy.length !== 2) continue;

      const bothWrote = seen.seenBy.every((reader) => later.some(({ writer }) => writer === reader));
      const changed = columns.findIndex((_, k) => seen.cells?.[k] !== later[0]?.cells?.[k]);
      if (!bothWrote || changed < 0) continue;

      const value = seen.cells?.[changed] ?? "";
      return `Both saw ${columns[changed]}\u00a0=\u00a0${value}, and both changed that row.`;
    }
  }
  return undefined;
}

function blockedInsert(script: Script, { index, marks, fresh }: Scene): string | undefined {
  const insert = index?.locks.find(({ inserts, session }) => inserts && session === marks[fresh]?.session);
  if (!index || !insert?.inserts) return undefined;

  const gapLocks = index.locks.filter(({ gap, waits, place }) => gap && !waits && place === insert.place);
  const holders = new Set(gapLocks.map(({ session }) => session));
  const isShared = holders.has(insert.session);
  holders.delete(insert.session);
  if (holders.size === 0) return undefined;

  const owners = listed([...holders].map((session) => `${nameOf(script, session)}’s`));
  let lead = "The gap is locked.";
  if (isShared) lead = holders.size > 1 ? "All locked the gap." : "Both locked the gap.";
  return `${lead} ${nameOf(script, insert.session)}’s ${insert.inserts.join(", ")} cannot get past ${owners} lock.`;
}

/** Keeps the conclusion of the program's long reason for an abort under SSI. The reads stay unless the graph shows them. */
function shortened(sentence: string, { undoneConflicts }: Scene): string {
  const plain = sentence.replace(/; T\d+ is refused\.$/, ".");
  const parts =
    /^(.*\. )(.*); neither reader saw the change, so a serial order needs ([^;,.]*)(, which is impossible)?/.exec(
      plain,
    );
  if (!parts) return plain;

  const [, refusal = "", reads = "", order = "", isCycle] = parts;
  const evidence = undoneConflicts.length > 0 ? "" : `${reads}. `;
  const danger = isCycle ? "is impossible" : "risks a cycle";
  return `${refusal}${evidence}A serial order needs ${order}, which ${danger}.`;
}

/** The verdict that follows the sentence of the last step. */
function sheetVerdict(script: Script, { abortedReads: [read], marks, fresh, serializable, verdict }: Scene): string {
  if (read && serializable === false) {
    const source = `${nameOf(script, read.first)}’s ${read.row ?? ""}`;
    return `The result is not serializable: ${nameOf(script, read.second)} read ${source}, which was never committed.`;
  }
  const explainsAbort = marks.slice(fresh).some(({ ends }) => ends === "abort");
  return explainsAbort && serializable ? "The rest is serializable." : verdict;
}

/** Tells of each victim that has gone on without its transaction. It is "" if there is none. */
function strayWords(script: Script, scene: Scene): string {
  const sentences = script.sessions.flatMap(({ name }, session) => {
    const aborts = abortsBeforeStrays(scene, session);
    const { length } = aborts;
    if (length === 0) return [];

    const isVictim = scene.deadlocks.some((deadlock) => victimOf(scene, deadlock) === aborts[0]);
    const writes =
      length > 1 ? `${length} later statements committed by themselves` : "a later statement committed by itself";
    return `${name} was rolled back${isVictim ? " in a deadlock" : ""}. No transaction was open then, so ${writes}.`;
  });
  return sentences.join(" ");
}

/** A run that ends well owes that to its last abort, or else to its last failure. A victim's COMMIT can fail too. */
function lastWords(script: Script, scene: Scene, isBad: boolean): string {
  const strays = strayWords(script, scene);
  if (strays) return isBad ? `${scene.verdict} ${strays}` : strays;

  const failures = scene.marks.filter(({ kind }) => kind === "failed");
  const failure = (failures.findLast(({ ends }) => ends === "abort") ?? failures.at(-1))?.sentence;
  if (!failure || isBad) return scene.verdict;
  return shortened(failure, scene);
}

export const withFullStop = (sentence: string) => sentence.replace(/[^.!?]$/u, "$&.");

function brokenSentence({ verdicts }: Script, invariant: string): string {
  const verdict = verdicts?.get(invariant);
  return verdict ? withFullStop(verdict) : `You broke “${invariant}”.`;
}

export function sayingOf(script: Script, scene: Scene, hasEnded: boolean): Saying {
  const { marks, broken, invariants, serializable, verdict } = scene;
  const latest = scene.sentences.map((sentence) => shortened(sentence, scene)).join(" ");
  if (marks.length === 0 && !latest)
    return { words: script.sheet ? OPENINGS[script.sheet] : "Who runs next? You decide." };

  if (broken.length > 0) {
    const leads = broken.map((name) => brokenSentence(script, name));
    const words = serializable === false ? (sharedRead(scene) ?? verdict) : latest;
    return { lead: leads.join(" "), words: strayWords(script, scene) || words, isBad: true };
  }

  const cycle = script.sheet === "graph" ? findCycle(scene.conflicts) : [];
  if (cycle.length > 0) {
    const demands = cycle.map(({ first, second }, index) => {
      const relation = index === 0 ? "must come before" : "before";
      return `${nameOf(script, first)} ${relation} ${nameOf(script, second)}`;
    });
    return {
      lead: scene.endsWell ? "Not conflict-serializable if all commit." : "Not conflict-serializable.",
      words: `${listed(demands)}.`,
      isBad: !scene.endsWell,
    };
  }

  const isBad = invariants.length === 0 && serializable === false;
  const hasVerdict = script.sheet !== "locks" || serializable !== null;
  if (hasEnded && hasVerdict) {
    const words = script.sheet ? `${latest} ${sheetVerdict(script, scene)}` : lastWords(script, scene, isBad);
    return { lead: invariants.length > 0 ? "The rule holds." : "", words, isBad };
  }

  const blocked = blockedInsert(script, scene);
  if (blocked) return { words: blocked, isBad };

  const reasons = freshConflicts(scene)
    .slice(0, 2)
    .map(({ sentence }) => sentence)
    .join(" ");
  const reasonsSuffice = reasons && scene.sentences.length === 1 && !marks.at(-1)?.ends;
  return { words: reasonsSuffice ? reasons : `${latest} ${reasons}`.trim(), isBad };
}
